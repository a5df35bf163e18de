"""What one address can store, and what one class can. The real size of their rooms counts."""

import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from click.testing import CliRunner

from engine.model.commands import Gossip, Write
from engine.model.outcomes import Refused
from tests.support.assignments import EXERCISE, Assigned
from tests.support.classroom import Person, chapter_of, post
from tests.support.clients import Raw
from tests.support.http_client import fetch
from tests.support.links import log
from tests.support.rooms import Site
from tests.support.server import UNLIMITED, Server
from webapp.cli import main
from webapp.server.limits.rates import Limits
from webapp.server.limits.storage import StorageLimits
from webapp.server.limits.usage import Sender, visitor
from webapp.settings import ServerSettings
from webapp.store.log_store import Entry

HERE, ELSEWHERE = "192.0.2.1", "192.0.2.2"
EXERCISE_ITEM = {"kind": "exercise", "name": "one-node"}
GOSSIP = '{"type":"gossip"}'


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    site = Site(tmp_path)
    limits = Limits(ServerSettings(megabytes_stored="3/hour"))
    site.rooms.admit_storage = StorageLimits(site.store.database, limits.count_stored, 0).admit_to_room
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
    with Server(tmp_path, **UNLIMITED | {"QUORUMSCOPE_MEGABYTES_STORED": "1/hour"}) as server, Raw(server) as stranger:
        for pauses in (2_000, 200, 20, 0):
            packed = log(*[{"type": "pause"}, {"type": "run"}] * pauses)
            while (answer := stranger.ask("unpack", {"packed": packed}))["accepted"]:
                pass
            assert answer["error"]["code"] == "too_much_stored"
        while (answer := stranger.ask("command", {"command": {"type": "gossip"}}))["accepted"]:
            pass
        assert answer["error"]["code"] == "too_much_stored"

        teach(Assigned(server, [EXERCISE_ITEM]))


def teach(assigned: Assigned) -> None:
    """Let a student join, hand in, vote, and work in their own copy."""
    token = assigned.known.join("Mia")
    assert assigned.hand_in(token, EXERCISE, {"type": "code", "source": "x" * 20_000, "passes": True})["receipt"]
    assigned.known.go_live()
    with Person(assigned.known.server, assigned.known.token) as teacher, Person(assigned.known.server, token) as mia:
        teacher.does("ask_question", text="Which?")
        mia.does("vote", number=1, choice=0)
        teacher.mode("solo")
        mia.takes_place()
        mia.do("write", client="A", key="x", value="x" * 60)


@pytest.mark.slow
@pytest.mark.server
def test_the_reserve_is_for_lectures_votes_joins_and_hand_ins(tmp_path: Path) -> None:
    server = Server(tmp_path)
    with server, Raw(server) as stranger:
        assigned = Assigned(server, [EXERCISE_ITEM])
        sandbox = stranger.ask("open", {})["room"]
        assert stranger.ask("command", {"command": {"type": "pause"}})["accepted"]
        assert "disk's reserve" not in CliRunner().invoke(main, ["doctor"], env=server.environment).output

    # A third of the reserve is gone now.
    reserve_mb = 3 * shutil.disk_usage(tmp_path).free // 2_000_000
    if reserve_mb > 1_000_000:
        pytest.skip("this disk is larger than any reserve")
    with Server(tmp_path, QUORUMSCOPE_DISK_RESERVE=str(reserve_mb)) as server, Raw(server) as stranger:
        known = assigned.known
        known.server = server
        assert stranger.ask("join", {"room": sandbox})["accepted"]
        answers = [
            stranger.ask("command", {"command": {"type": "gossip"}}),
            stranger.ask("copy", {"room": sandbox}),
            stranger.ask("open", {}),
            known.ask("POST", "chapters", chapter_of(EXERCISE_ITEM)),
            post(server, "classes", {"title": "Empty"}),
            post(server, "classes", {"title": "Next term", "copy_of": known.token}),
        ]
        assert [answer["error"]["code"] for answer in answers] == ["disk_low"] * 6

        teach(assigned)
        # A proxy would take the server out.
        assert fetch(server, "readyz").status == 200
        assert "refused code=disk_low" in server.errors
        assert "Only the disk's reserve is left" in CliRunner().invoke(main, ["doctor"], env=server.environment).output


def test_each_class_has_its_own_limit() -> None:
    limits = Limits(ServerSettings(megabytes_stored="1/hour"))
    limits.count_stored(HERE, "greedy", 1_000_000)
    with pytest.raises(Refused, match="class_stored_too_much"):
        limits.count_stored(ELSEWHERE, "greedy", 1)
    limits.count_stored(HERE, "innocent", 1_000_000)
    limits.count_stored(HERE, None, 1_000_000)


def test_the_counted_size_is_that_of_the_file(site: Site) -> None:
    counted: list[int] = []
    site.rooms.admit_storage = lambda _realm, size: counted.append(size)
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
