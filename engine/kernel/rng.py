"""Named streams of random numbers. The seed, a stream's name, and the position determine each number.

Each link and purpose has its own stream, so changing w or the strategy doesn't change the randomness of other links.
The numbers come from SHAKE-128, not from a generator with a state. So a copy only needs a few references, and no two
names share a sequence.
"""

import hashlib
import struct
from array import array
from collections.abc import Iterator, Sequence

_NUMBERS_PER_BLOCK = 32
_BLOCK = struct.Struct(f"<{_NUMBERS_PER_BLOCK}Q")
# A float has 53 bits, so the rest of each 64-bit word is dropped.
_SPARE_BITS = 64 - 53
_UNIT = 2.0**-53


class Streams:
    """All streams of a seed. Every number is in [0, 1), with 53 bits."""

    def __init__(self, seed: int) -> None:
        self.seed = seed
        # How many numbers each stream has given, or has ready.
        self._drawn: dict[tuple[str, ...], int] = {}
        # Each link has its own streams, and an array takes a third of the memory of a list.
        self._ready: dict[tuple[str, ...], array[float]] = {}

    @property
    def count(self) -> int:
        """How many streams were used."""
        return len(self._drawn)

    def uniform(self, name: tuple[str, ...]) -> float:
        """Return the stream's next number."""
        ready = self._ready.get(name)
        if not ready:
            ready = self._ready[name] = self._draw_block(name)
        return ready.pop()

    def pair(self, name: tuple[str, ...]) -> tuple[float, float]:
        """Return the stream's next two numbers. Use a stream for pairs or for single numbers, never for both."""
        ready = self._ready.get(name)
        if not ready:
            ready = self._ready[name] = self._draw_block(name)
        return ready.pop(), ready.pop()

    def below(self, bound: int, name: tuple[str, ...]) -> int:
        """Return the stream's next integer in [0, bound)."""
        return int(self.uniform(name) * bound)

    def choice(self, population: Sequence[str], name: tuple[str, ...]) -> str:
        """Return the stream's next choice of a node."""
        return population[self.below(len(population), name)]

    def happens(self, probability: float, name: tuple[str, ...]) -> bool:
        """Return True with this probability. If it's 0, no number is drawn."""
        return probability > 0 and self.uniform(name) < probability

    def endless(self, name: tuple[str, ...]) -> Iterator[float]:
        """Yield the numbers of a stream that nothing else uses. For many numbers, that's faster than ``uniform``."""
        while True:
            yield from self._draw_block(name)

    def fixed(self, name: tuple[str, ...]) -> float:
        """Return the number that belongs to this name. It's always the same."""
        return self._numbers(name, 0)[0]

    def positions(self) -> list[tuple[tuple[str, ...], int]]:
        """Return the name of each stream that was used, and how many numbers it has given."""
        return [(name, drawn - len(self._ready.get(name, ()))) for name, drawn in self._drawn.items()]

    def tidy(self) -> None:
        """Free the numbers that are ready. They're computed again when they're needed."""
        self._drawn = dict(self.positions())
        self._ready = {}

    def _draw_block(self, name: tuple[str, ...]) -> array[float]:
        """Return the rest of a stream's current block. Its numbers are taken from the end."""
        block, taken = divmod(self._drawn.get(name, 0), _NUMBERS_PER_BLOCK)
        self._drawn[name] = (block + 1) * _NUMBERS_PER_BLOCK
        return array("d", self._numbers(name, block)[: _NUMBERS_PER_BLOCK - taken])

    def _numbers(self, name: tuple[str, ...], block: int) -> list[float]:
        text = "\x1f".join((str(self.seed), *name, str(block)))
        digest = hashlib.shake_128(text.encode()).digest(_BLOCK.size)
        return [(word >> _SPARE_BITS) * _UNIT for word in _BLOCK.unpack(digest)]
