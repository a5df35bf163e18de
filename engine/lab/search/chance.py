"""The search's source of randomness."""

from collections.abc import Iterable, Sequence

from engine.kernel.rng import Streams


class Chance:
    """Random choices that are the same on every computer. ``random()`` returns a number from 0 to just below 1."""

    def __init__(self, seed: int, name: str) -> None:
        self.random = Streams(seed).endless(("lab", name)).__next__

    def pick[T](self, options: Sequence[T]) -> T:
        return options[int(self.random() * len(options))]

    def shuffled[T](self, items: Iterable[T]) -> list[T]:
        return sorted(items, key=lambda _: self.random())
