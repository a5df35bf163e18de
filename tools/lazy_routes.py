"""Halve the time that the tests need for each new app and server."""

from functools import cache
from typing import Any

from werkzeug.routing import Rule


@cache
def compile_routes_lazily() -> None:
    """Let Werkzeug compile the function that builds a route's address when it's first called. Most never are."""
    compile_builder = Rule._compile_builder

    def lazy_builder(rule: Rule, append_unknown: bool = True) -> Any:
        builder = cache(lambda: compile_builder(rule, append_unknown))
        return lambda self, /, **values: builder()(self, **values)

    Rule._compile_builder = lazy_builder  # type: ignore[method-assign]
