"""What one address can store: the real size of everything that's written counts."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from engine.model.commands import Gossip, Write
from engine.model.outcomes import Refused
from tests.support.assignments import EXERCISE, Assigned
from tests.support.classroom import Person, chapter_of, new_class, post
from tests.support.rooms import Site
from tests.support.server import Server
from webapp.server.limits.rates import Limits
from webapp.server.limits.scheduling import Sender, visitor
from webapp.server.limits.storage import StorageLimits
from webapp.settings import ServerSettings
from webapp.store.log_store import Entry

HERE, ELSEWHERE = "192.0.2.1", "192.0.2.2"
GOSSIP = '{"type":"gossip"}'


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    site = Site(tmp_path)
    StorageLimits(site.store.database, Limits(ServerSettings(megabytes_stored="2/hour")).count_stored, 0)
    yield site
    visitor.set(None)
    site.rooms.close()


@pytest.mark.slow
def test_a_copy_costs_as_much_as_its_log(site: Site) -> None:
    # Background tasks have no limit.
    row = site.rooms.row(site.rooms.open("five-masters", 1))
    entries = [Entry(seq, 0, "t", GOSSIP) for seq in range(1, 10_001)]
    visitor.set(Sender(HERE))
    for number in range(3):
        site.sharing.store_recording(f"{number:022}", row, entries)
    with pytest.raises(Refused) as refused:
        site.sharing.store_recording("refused", row, [*entries, *entries])
    assert (refused.value.code, refused.value.facts["retry_min"]) == ("too_much_stored", 60)
    assert site.store.room("refused") is None
    # What's refused doesn't count, so others at the same address can continue.
    site.rooms.submit(row.id, "t", Gossip())
    visitor.set(Sender(ELSEWHERE))
    site.sharing.store_recording("elsewhere", row, entries)


@pytest.mark.server
def test_a_class_goes_on_when_its_address_can_store_no_more(tmp_path: Path) -> None:
    limits = {"QUORUMSCOPE_MEGABYTES_STORED": "1/hour", "QUORUMSCOPE_NEW_ROOMS": "60/hour"}
    with Server(tmp_path, **limits) as server:
        innocent = Assigned(server, [{"kind": "exercise", "name": "one-node"}])
        greedy = new_class(server)
        for count, size in ((10, 20_000), (2, 10_000), (1, 3_000), (1, 1)):
            chapter = chapter_of(*[{"kind": "question", "title": "Why?", "packed": "x" * size}] * count)
            while "error" not in (answer := greedy.ask("POST", "chapters", chapter)):
                pass
            assert answer["error"]["code"] == "too_much_stored"
        for number in range(5):
            greedy.do("rename_class", title=str(number))
        while (code := post(server, "classes", {"title": "More"})["error"]["code"]) != "too_many_rooms":
            assert code == "too_much_stored"

        token = innocent.known.join("Mia")
        assert innocent.hand_in(token, EXERCISE, {"type": "code", "source": "x" * 20_000, "passes": True})["receipt"]
        innocent.known.go_live()
        with Person(server, innocent.known.token) as teacher, Person(server, token) as mia:
            teacher.mode("solo")
            mia.takes_place()
            mia.do("write", client="A", key="x", value="x" * 60)


def test_the_allowances_of_classes_have_limits_too() -> None:
    limits = Limits(ServerSettings(megabytes_stored="1/hour"))
    for _ in range(21):
        limits.count_stored(HERE, 1_000_000, "greedy")
    with pytest.raises(Refused, match="too_much_stored"):
        limits.count_stored(HERE, 1, "greedy")
    limits.count_stored(HERE, 1, "innocent")


def test_the_counted_size_is_that_of_the_file(site: Site) -> None:
    counted: list[int] = []
    StorageLimits(site.store.database, lambda _address, size, _allowance: counted.append(size), 0)
    visitor.set(Sender(HERE))
    row = site.rooms.row(site.rooms.open("five-masters", 1))
    site.store.database.erase_deleted()
    before = site.path.stat().st_size
    del counted[:]
    site.sharing.store_recording(f"{1:022}", row, [Entry(seq, 0, "t", GOSSIP) for seq in range(1, 5_001)])
    site.store.database.erase_deleted()
    assert sum(counted) == pytest.approx(site.path.stat().st_size - before, rel=0.2)
    del counted[:]
    site.rooms.submit(row.id, "t", Write("A", "x", "é" * 50))
    assert sum(counted) > 100
