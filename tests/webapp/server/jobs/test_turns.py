"""Classes go first, and otherwise the account that has used least. No one gets everything."""

import threading
import time

import pytest

from engine.model.outcomes import Refused
from tests.support.connections import new_connection
from tests.support.server import until
from webapp.server.limits import scheduling
from webapp.server.limits.scheduling import FairQueue, Turn
from webapp.server.limits.usage import SERVER, Sender, Usage


class Queue:
    """Jobs that wait in threads. ``started`` has their addresses in the order in which they got a place."""

    def __init__(self, places: int, waiting_max: int = 1_000) -> None:
        self.now_s = 0.0
        self.usage = Usage(half_life_s=10, clock=lambda: self.now_s)
        self.turns = FairQueue(self.usage, places, waiting_max, others_every_s=5, clock=lambda: self.now_s)
        self.started: list[str] = []
        self.running: list[Turn] = []
        self.refused: list[str] = []

    def come(self, address: str, group: str = "", principal: str = "") -> None:
        before = self.known
        threading.Thread(target=self._wait, args=(Sender(address, group, principal=principal),)).start()
        self.settle(before + 1)

    def _wait(self, visitor: Sender) -> None:
        try:
            self.running.append(self.turns.wait(visitor))
            self.started.append(visitor.account + visitor.group)
        except Refused:
            self.refused.append(visitor.account + visitor.group)

    @property
    def known(self) -> int:
        return len(self.started) + len(self.refused) + self.turns.waiting

    def settle(self, count: int) -> None:
        deadline = time.monotonic() + 60
        while self.known != count:
            assert time.monotonic() < deadline
            time.sleep(0.001)

    def end_one(self) -> None:
        count = self.known
        self.turns.end(self.running.pop(0))
        self.settle(count)

    def order(self) -> list[str]:
        """End all turns, and return the order of those after the first."""
        while self.running:
            self.end_one()
        return self.started[1:]


def test_addresses_that_have_used_equally_much_take_turns() -> None:
    queue = Queue(places=2)
    for _ in range(150):
        queue.come("hall")
    assert queue.started == ["hall"], "one process stays free for others"
    for _ in range(3):
        queue.come("stranger")
    assert queue.started == ["hall", "stranger"]
    for _ in range(4):
        queue.end_one()
    assert queue.started[:6] == ["hall", "stranger"] * 3
    while queue.running:
        queue.end_one()
    assert (len(queue.started), queue.turns.waiting) == (153, 0)


def test_a_full_queue_refuses_the_address_with_the_most_jobs() -> None:
    queue = Queue(places=1, waiting_max=3)
    for address in ("greedy", "greedy", "greedy", "greedy", "greedy", "stranger", "another"):
        queue.come(address)
    assert queue.refused == ["greedy"] * 3
    queue.end_one()
    queue.end_one()
    queue.end_one()
    assert queue.started == ["greedy", "greedy", "stranger", "another"]
    queue.come("greedy")
    queue.turns.close()
    queue.settle(queue.known)
    assert queue.turns.waiting == 0


def test_the_groups_of_an_address_take_turns_and_the_largest_loses() -> None:
    queue = Queue(places=2, waiting_max=20)
    for _ in range(25):
        queue.come("hall", " attack")
    queue.come("hall", " history")
    queue.come("hall", " embedded")
    assert queue.refused == ["hall attack"] * 6
    for _ in range(3):
        queue.end_one()
    assert sorted(queue.started[1:]) == ["hall attack", "hall embedded", "hall history"]
    queue.turns.close()


def test_a_visitor_who_leaves_loses_their_place_in_the_queue() -> None:
    turns = FairQueue(Usage(1), places=1, waiting_max=1)
    running = turns.wait(Sender())
    with pytest.raises(Refused, match="canceled"):
        turns.wait(Sender(has_left=lambda: True))
    assert turns.waiting == 0
    turns.end(running)
    # They don't get a free place, either, and it stays free.
    with pytest.raises(Refused, match="canceled"):
        turns.wait(Sender(has_left=lambda: True))
    turns.wait(Sender())


def student(class_id: str, group: str = "") -> Sender:
    return Sender("campus", group, principal=f"{class_id} student/Mia")


@pytest.mark.parametrize(
    ("others_s", "order"),
    [(1, ["", "small", "large", "light", "heavy"]), (0.1, ["", "light", "heavy", "small", "large"])],
    ids=["classes go first", "but others get a tenth"],
)
def test_the_order_of_accounts(others_s: float, order: list[str]) -> None:
    queue = Queue(places=1)
    used = [
        (Sender("heavy"), others_s),
        (student("large"), 3),
        (student("small"), 2),
        (Sender("light"), 0.01),
        (SERVER, 9),
    ]
    queue.come("running")
    for sender, seconds in used:
        queue.usage.charge(sender, seconds)
        queue.come(sender.address, principal=sender.principal)
    # Rooms have no place in the queue, and ask it instead.
    assert [sender.account for sender, _ in used if queue.turns.comes_first(sender)] == [order[1], ""]
    assert queue.order() == order


def test_the_group_that_has_used_least_goes_first() -> None:
    queue = Queue(places=1)
    queue.come("running")
    for group, seconds in ((" export", 2), (" hand-in", 0.1), (" vote", 1)):
        queue.usage.charge(student("class", group), seconds)
        queue.come("campus", group, "class student/Mia")
    assert queue.order() == ["class hand-in", "class vote", "class export"]


def test_earlier_use_counts_less_and_is_forgotten() -> None:
    queue = Queue(places=1)
    queue.usage.charge(Sender("earlier"), 4)
    queue.now_s = 20
    queue.usage.charge(Sender("now"), 2)
    assert [queue.usage.of_account(account) for account in ("earlier", "now")] == [1, 2]
    queue.now_s = 300
    queue.usage.charge(Sender("now"), 2)
    assert queue.usage.of_account("earlier") == 0


def test_a_full_queue_spares_classes() -> None:
    queue = Queue(places=1, waiting_max=3)
    queue.come("running")
    queue.come("campus")
    for _ in range(3):
        queue.come("campus", principal="class student/Mia")
    assert (queue.refused, queue.order()) == (["campus"], ["class"] * 3)


def test_a_turn_is_given_up_as_soon_as_the_server_closes_its_connection(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(scheduling, "CHECK_EVERY_S", 600)
    queue = Queue(places=1)
    queue.come("running")
    connection = new_connection()
    sender = Sender("campus", "", lambda: connection.is_closed, on_close=connection.on_close)
    waiting = threading.Thread(target=queue._wait, args=(sender,), daemon=True)
    waiting.start()
    until(lambda: connection.on_close)
    connection.close()
    waiting.join(60)
    assert (queue.refused, queue.turns.waiting, connection.on_close) == (["campus"], 0, [])


def test_a_class_gets_an_extra_place_if_others_have_them_all() -> None:
    queue = Queue(places=2)
    for address in ("first", "second", "third"):
        queue.come(address)
    for class_id in ("class", "another"):
        queue.come("campus", principal=f"{class_id} teacher/Ada")
    assert queue.started == ["first", "second", "class"]
    queue.turns.close()


def test_others_get_a_turn_now_and_then_whatever_they_have_used() -> None:
    queue = Queue(places=1)
    queue.usage.charge(Sender("flood"), 100)
    for _ in range(3):
        queue.come("campus", principal="class student/Mia")
        queue.come("visitor")
    queue.now_s = 6
    assert queue.order() == ["visitor", "class", "class", "visitor", "visitor"]
