"""Long work in the server's process takes turns, and has a time limit."""

import threading
from collections.abc import Iterator
from itertools import count

import pytest

from engine.model.outcomes import Refused
from tests.support.jobs import wait_until
from webapp.server.limits.scheduling import PROCESSOR_S_MAX, LongWork
from webapp.server.limits.usage import Sender, Usage, visitor


@pytest.fixture
def work() -> Iterator[LongWork]:
    """Each piece of work takes a second."""
    token = visitor.set(Sender("hall", "unpack"))
    yield LongWork(Usage(1), lambda: None, count().__next__)
    visitor.reset(token)


def pieces_done(work: LongWork, *, can_stop: bool) -> int:
    with work.turn(can_stop=can_stop):
        for done in range(100):
            try:
                work.yield_control()
            except Refused as refused:
                assert refused.code == "took_too_long"  # noqa: PT017
                return done
    return 100


def test_work_stops_at_its_time_limit_unless_a_room_is_loading(work: LongWork) -> None:
    assert pieces_done(work, can_stop=True) == PROCESSOR_S_MAX
    assert pieces_done(work, can_stop=False) == 100


def test_a_room_keeps_loading_if_its_visitor_leaves_before_it_turns_out_to_be_slow(work: LongWork) -> None:
    has_left = threading.Event()
    visitor.set(Sender("hall", "join", has_left.is_set))
    with work.turn(can_stop=False):
        has_left.set()
        for _ in range(3):
            work.yield_control()
    with pytest.raises(Refused, match="canceled"), work.turn(can_stop=False):
        pytest.fail("Work that no one waits for must not begin.")


def test_similar_requests_wait_until_the_first_one_turns_out_to_be_slow(work: LongWork) -> None:
    done: list[str] = []

    def request(group: str) -> threading.Thread:
        def answer() -> None:
            visitor.set(Sender("hall", group))
            with work.turn():
                done.append(group)

        thread = threading.Thread(target=answer, daemon=True)
        thread.start()
        return thread

    with work.turn():
        request("unpack").join(0.05)
        request("class")
        wait_until(lambda: bool(done))
        assert done == ["class"]
        work.yield_control()
        work.yield_control()
        wait_until(lambda: done == ["class", "unpack"])
