"""A log from another engine is replayed as far as it applies, with a note, and stays as it is."""

import json
from collections.abc import Callable
from pathlib import Path

import msgspec
import pytest
from click.testing import CliRunner
from msgspec.structs import replace

import quorumscope
from engine import ENGINE_VERSION, Scripted
from engine.checks.history import Note
from engine.model.commands import Crash, Write
from engine.model.outcomes import Refused
from tests.support.rooms import Site
from webapp.cli import main
from webapp.i18n.catalog import explain
from webapp.player.embed import EmbedRequest
from webapp.player.jobs import StreamEmbed
from webapp.runs.replay import pack, replay, unpack
from webapp.runs.scenarios import entries_of
from webapp.static_site.browser.host import BrowserHost
from webapp.static_site.browser.memory_logs import SavedRoom
from webapp.store.log_file import write_log
from webapp.store.log_store import Entry, RoomRow

ROW = RoomRow("old", ENGINE_VERSION, "five-masters", 42, 300_000)
ENTRIES = entries_of([Scripted(50_000, Write("A", "x", "apple")), Scripted(100_000, Crash("n1"))])
OLD = replace(ROW, engine_version=ENGINE_VERSION - 1)

NO_LONGER_APPLY = [
    '{"type":"levitate"}',
    '{"type":"crash","node":"n1"}',
    '{"type":"crash","node":"n2","loudly":true}',
    '{"type":"configure","warp":true}',
    '{"type":"compare","settings":{"w":40}}',
]

OTHER_VERSIONS = pytest.mark.parametrize("version", [-(2**62), 1, ENGINE_VERSION - 1, ENGINE_VERSION + 1])


def ways_to_replay(site: Site) -> list[Callable[[], object]]:
    return [
        lambda: site.rooms.join("old", lambda frame: None),
        lambda: site.rooms.peek("old"),
        lambda: site.rooms.submit("old", "t", Write("A", "x", "plum")),
        lambda: site.sharing.copy("old", None, "t"),
        lambda: site.sharing.fork("old", "t", ROW.clock_us),
        lambda: site.sharing.share("old", None),
    ]


def with_command(command: str) -> list[Entry]:
    """Return a log with this command at 150 ms, and a write after it."""
    later = entries_of([Scripted(200_000, Write("A", "x", "pear"))], 4)
    return [*ENTRIES, Entry(3, 150_000, "t", command), *later]


def codes(notes: list[Note]) -> list[str]:
    return [note.code for note in notes]


@OTHER_VERSIONS
def test_a_room_of_another_version_opens_with_a_note_and_never_changes(site: Site, version: int) -> None:
    row = replace(ROW, engine_version=version, root="old")
    site.store.create(row, ENTRIES)
    assert codes(site.rooms.join("old", lambda frame: None).notes) == ["other_engine"]
    assert site.outcomes("old") == [("apple", "ok")]
    with pytest.raises(Refused, match="is_recording"):
        site.rooms.submit("old", "t", Write("A", "x", "plum"))
    site.pass_time(5)
    assert (site.store.room("old"), site.store.entries("old")) == (row, ENTRIES)


@pytest.mark.parametrize("command", NO_LONGER_APPLY)
def test_every_copy_ends_before_a_command_that_no_longer_applies_and_can_go_on(site: Site, command: str) -> None:
    site.store.create(OLD, with_command(command))
    for copy in (
        site.sharing.copy("old", None, "t"),
        site.sharing.fork("old", "t", OLD.clock_us),
        site.sharing.unpack(site.sharing.share("old", None).packed or "", "t"),
    ):
        assert codes(site.rooms.join(copy, lambda frame: None).notes) == ["other_engine", "stopped_early"]
        assert site.outcomes(copy) == [("apple", "ok")]
        assert site.rooms.submit(copy, "t", Write("A", "x", "plum")).at_us == 150_000
        again = replay(*site.rooms.log(copy))
        assert (again.digest(), again.notes) == (site.rooms.digest(copy).digest, [])
    assert site.store.entries("old") == with_command(command)


def test_a_scenario_opens_without_the_parts_that_no_longer_apply(site: Site) -> None:
    script = [
        {"at_us": 80_000, "command": {"type": "levitate"}},
        {"at_us": 0, "command": {"type": "write", "client": "B", "key": "x", "value": "nut"}},
    ]
    settings = {"type": "configure", "w": 1, "warp": True, "read_repair": "psychic"}
    scenario = {"name": "a", "title": "", "claim": "", "settings": settings, "script": script, "goals": [{"old": 1}]}
    row = replace(OLD, scenario=json.dumps(scenario))
    copy = site.sharing.unpack(pack(row, ENTRIES) or "", "t")
    run = site.rooms.current_run(copy)
    assert run.notes[1:] == [Note("left_out", {"names": "read_repair, warp"}), Note("stopped_early")]
    assert (run.now_us, run.scenario.settings.w) == (80_000, 1)
    assert site.outcomes(copy) == [("nut", "ok"), ("apple", "ok")]
    assert replay(*site.rooms.log(copy)).digest() == run.digest()
    with pytest.raises(Refused, match="bad_log"):
        site.sharing.unpack(pack(replace(row, engine_version=ENGINE_VERSION), ENTRIES) or "", "t")


def test_a_reader_can_act_in_an_embedded_run_that_stops_early() -> None:
    options = {"run": pack(OLD, with_command(NO_LONGER_APPLY[0])) or "", "controls": "crash"}
    ending = StreamEmbed(EmbedRequest(options, (Scripted(150_001, Crash("n2")),))).run(lambda _: None)
    assert codes(ending.notes) == ["other_engine", "stopped_early"]
    assert replay(*unpack(ending.packed)).seq == 3


def test_the_commands_and_python_read_a_file_of_another_version(tmp_path: Path) -> None:
    file = tmp_path / "other.jsonl"
    file.write_bytes(b"".join(write_log(OLD, with_command(NO_LONGER_APPLY[0]))))
    (history,) = quorumscope.read_histories(file)
    assert len(history.operations) == 1
    outputs = [" ".join(quorumscope.check(history).notes)]
    for command in ("run", "check"):
        done = CliRunner().invoke(main, [command, str(file)])
        assert done.exit_code == 0, done.output
        outputs.append(done.output)
    for output in outputs:
        assert "may end differently" in output
        assert "no longer applies" in output


def test_a_room_in_a_browsers_database_continues_in_a_branch() -> None:
    host = BrowserHost(lambda name: b"[]", lambda *event: None)
    host.restore(msgspec.json.encode(SavedRoom(OLD, ENTRIES)).decode())
    assert json.loads(host.on_request(1, "en", "join", '{"room": "old"}'))["notes"][0]["code"] == "other_engine"
    branch = json.loads(host.on_request(1, "en", "command", '{"command": {"type": "run"}}'))["room"]
    assert [saved["id"] for saved in json.loads(host.unsaved())] == [branch] != ["old"]


@pytest.mark.parametrize(("command", "reason"), [(ENTRIES[1].command, "n1 is"), ('{"type":"levitate"}', "levitate")])
def test_a_room_of_this_engine_with_a_command_that_is_refused_now_names_it(
    site: Site, command: str, reason: str
) -> None:
    entries = [*ENTRIES, replace(ENTRIES[1], seq=3, command=command)]
    site.store.create(ROW, entries)
    for attempt in ways_to_replay(site):
        with pytest.raises(Refused, match="log_outdated") as raised:
            attempt()
        assert reason in explain(raised.value).partition("Command 3 is refused now")[2]
    # With an owner, it would never expire.
    assert (site.count("rooms"), site.store.entries("old"), site.store.owner_of("old")) == (1, entries, None)
