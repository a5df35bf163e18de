"""The rooms of one address can't take the processor or the memory from others."""

import pytest

from engine.model.commands import Workload, Write
from engine.model.outcomes import Refused
from tests.support.rooms import Site
from webapp.rooms import registry
from webapp.rooms.commands import SetSpeed
from webapp.rooms.registry import CHANGES_PER_TENANT, RoomTicker


def busy_rooms(site: Site, address: str, count: int) -> list[str]:
    site.rooms.quotas.address = lambda: address
    rooms = [site.rooms.open("five-masters", 1) for _ in range(count)]
    for room in rooms:
        site.rooms.join(room, lambda _frame: None)
        site.rooms.submit(room, "t", SetSpeed(1.0))
        site.rooms.submit(room, "t", Workload(20_000))
    return rooms


def work(site: Site, rooms: list[str]) -> list[int]:
    return [site.rooms.current_run(room).work for room in rooms]


def test_many_busy_rooms_share_the_time_of_one_address(site: Site) -> None:
    many, modest = busy_rooms(site, "greedy", 10), busy_rooms(site, "modest", 1)
    site.pass_time(0.25)
    assert sum(work(site, many)) < 5 * 1.5 * CHANGES_PER_TENANT
    assert 1_000 < min(work(site, many)) < max(work(site, many)) * 1.5
    assert work(site, modest)[0] > 5_000


def test_if_memory_is_short_only_the_address_with_too_much_waits(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(registry, "BYTES_PER_TENANT", 900_000)
    is_short = True
    site.ticker = RoomTicker(site.rooms, is_short_of_memory=lambda: is_short)
    modest, (unwatched, *many) = busy_rooms(site, "modest", 1), busy_rooms(site, "greedy", 6)
    site.rooms.leave(unwatched)
    site.pass_time(0.05)
    assert not site.rooms.is_loaded(unwatched)
    before = work(site, many + modest)
    site.pass_time(0.05)
    assert [now > then for now, then in zip(work(site, many + modest), before, strict=True)] == [False] * 5 + [True]
    for request in (
        lambda: site.rooms.open("five-masters", 1),
        lambda: site.rooms.load(unwatched),
        lambda: site.rooms.submit(many[0], "t", Write("A", "x", "pear")),
    ):
        with pytest.raises(Refused, match="memory_full"):
            request()
    assert site.rooms.quotas.over_limit == {("greedy", False)}, "a class at the same address goes on"

    is_short = False
    site.pass_time(2, tick_s=1)
    assert sum(work(site, many)) > sum(before[:5])
