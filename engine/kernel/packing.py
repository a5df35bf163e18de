"""Compress values that never change and are rarely read, such as the operations that only a new viewer needs.

That makes them about ten times smaller. The bytes never leave the process.
"""

import pickle
import zlib
from collections.abc import Iterable
from functools import lru_cache
from typing import Any

from msgspec import Struct


class Pack[T](Struct, frozen=True, gc=False):
    """Some values, in order. The more they are, and the more alike, the less each one takes."""

    data: bytes

    @classmethod
    def of(cls, values: Iterable[T]) -> Pack[T]:
        return cls(zlib.compress(pickle.dumps(tuple(values), pickle.HIGHEST_PROTOCOL)))

    @property
    def values(self) -> tuple[T, ...]:
        return _decompress(self.data)


class Packed[T](Struct, frozen=True, gc=False):
    """What stands in for one value of a pack. The pack is freed with the last of these."""

    pack: Pack[T]
    index: int


def packed[T](values: Iterable[T | Packed[T]]) -> list[T | Packed[T]]:
    """Return a stand-in for each value. Those that weren't packed yet share a new pack."""
    stand_ins: list[Any] = list(values)
    places = [place for place, value in enumerate(stand_ins) if type(value) is not Packed]
    pack = Pack.of(stand_ins[place] for place in places)
    for index, place in enumerate(places):
        stand_ins[place] = Packed(pack, index)
    return stand_ins


def unpacked[T](value: T | Packed[T]) -> T:
    """Return the value itself, whether or not it's packed."""
    return value.pack.values[value.index] if isinstance(value, Packed) else value


# The values of a pack are mostly read one after another.
@lru_cache(maxsize=16)
def _decompress(data: bytes) -> tuple[Any, ...]:
    values: tuple[Any, ...] = pickle.loads(zlib.decompress(data))
    return values
