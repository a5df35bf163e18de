"""Seeds for random tests: the same few in each run of the tests, and new ones in ``make fuzz``."""

import os
from collections.abc import Callable, Iterable

import pytest

VARIABLE = "TEST_FUZZ_SEED"
# New seeds may miss a rare outcome. So a test should only demand one of its fixed seeds.
IS_FUZZING = VARIABLE in os.environ


def with_seeds[Test: Callable[..., None]](count: int, *, fuzz: int) -> Callable[[Test], Test]:
    """Give a test ``seeds``: the first ``count``, or ``fuzz`` new ones, which should take a few seconds."""
    return _parametrize("seeds", [_range(count, fuzz)])


def each_seed[Test: Callable[..., None]](count: int, *, fuzz: int) -> Callable[[Test], Test]:
    """Like ``with_seeds``, but run the test once for each ``seed``."""
    return _parametrize("seed", _range(count, fuzz))


def _range(count: int, fuzz: int) -> range:
    if not IS_FUZZING:
        return range(count)
    seed = int(os.environ[VARIABLE])
    return range(seed * fuzz, (seed + 1) * fuzz)


def _parametrize[Test: Callable[..., None]](name: str, values: Iterable[object]) -> Callable[[Test], Test]:
    def decorate(test: Test) -> Test:
        vars(test)["takes_new_seeds"] = True
        return pytest.mark.parametrize(name, list(values), ids=str)(test)

    return decorate
