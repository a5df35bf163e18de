"""Tests with planted outcomes, for the tests of ``reruns``. Pytest only collects this file if it's named."""

from tests.support.seeds import with_seeds


@with_seeds(1, fuzz=10)
def test_with_a_bad_seed(seeds: range) -> None:
    assert 25 not in seeds


def test_that_is_not_random() -> None:
    raise AssertionError("A fuzzer shouldn't run this.")
