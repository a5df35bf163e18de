"""Deeply nested packets are refused cheaply."""

import gc
from collections.abc import Iterator

import pytest

from webapp.server.transport.codec import Json

DEEP = 900


def depth_left(so_far: int = 0) -> int:
    """Return how many more nested calls are possible."""
    try:
        return depth_left(so_far + 1)
    except RecursionError:
        return so_far


@pytest.fixture
def left_to_collections() -> Iterator[list[int]]:
    """Record how many nested calls are left when garbage collection starts, because finalizers run there."""
    left: list[int] = []

    def heed(phase: str, _info: dict[str, int]) -> None:
        if phase == "start":
            left.append(depth_left())

    thresholds = gc.get_threshold()
    gc.collect()
    gc.callbacks.append(heed)
    gc.set_threshold(DEEP // 2)
    yield left
    gc.set_threshold(*thresholds)
    gc.callbacks.remove(heed)


def test_garbage_collection_does_not_start_inside_nested_json(left_to_collections: list[int]) -> None:
    here = depth_left()
    read = Json.loads("[" * DEEP + "]" * DEEP)
    gc.collect()
    assert len(read) == 1
    assert left_to_collections
    assert min(left_to_collections) > here - 50


def test_deeply_nested_json_is_refused() -> None:
    with pytest.raises(ValueError, match="nested"):
        # The limit is the size of the stack.
        Json.loads("[" * 1_000_000)
    with pytest.raises(ValueError, match=r"nested|truncated"):
        Json.loads("[" * 100_000)


def test_a_packet_cannot_have_any_number_of_lists() -> None:
    with pytest.raises(ValueError, match="too many"):
        Json.loads(f"[{'[],' * 200_000}[]]")
