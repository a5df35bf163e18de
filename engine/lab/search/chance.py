"""The search's source of randomness."""

from collections.abc import Iterable, Sequence
from typing import TypeVar

from engine.kernel.rng import Streams

T = TypeVar("T")


class Chance:
    """Random choices that are the same on every computer. ``random()`` returns a number from 0 to just below 1."""

    def __init__(self, seed: int, name: str) -> None:
        self.random = Streams(seed).endless(("lab", name)).__next__

    def pick(self, options: Sequence[T]) -> T:
        return options[int(self.random() * len(options))]

    def shuffled(self, items: Iterable[T]) -> list[T]:
        return sorted(items, key=lambda _: self.random())
