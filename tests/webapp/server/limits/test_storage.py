"""What one address can store: the real size of everything that's written counts."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from engine.model.commands import Gossip, Write
from engine.model.outcomes import Refused
from tests.support.rooms import Site
from webapp.server.limits.rates import Limits
from webapp.server.limits.resources import StorageLimits
from webapp.server.limits.scheduling import Sender, visitor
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


def test_the_counted_size_is_that_of_the_file(site: Site) -> None:
    counted: list[int] = []
    StorageLimits(site.store.database, lambda _, size: counted.append(size), 0)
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
