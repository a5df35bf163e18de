"""An event that several parts of the application can listen to."""

from collections.abc import Callable


class Listeners[**P](list[Callable[P, None]]):
    """A list of functions. Calling it calls them all, in order. If one raises an error, the rest are not called."""

    def __call__(self, *args: P.args, **options: P.kwargs) -> None:
        for listener in self:
            listener(*args, **options)
