"""A room can contain its own scenario. It's part of every copy and export, and invalid ones are refused."""

import io
import json
import random
from pathlib import Path
from typing import Any

import msgspec
import pytest
from click.testing import CliRunner

from engine import ENGINE_VERSION, SCENARIOS, Scenario
from engine.model.changes import GoalState, MeasureState
from engine.model.commands import Configure, Workload
from engine.model.goals import Goal
from engine.model.outcomes import Refused
from engine.model.scenario import Scripted
from tests.support.custom_scenario import DONE, OWN, goals, row_of
from tests.support.links import HEADER, packed
from tests.support.rooms import Site
from webapp.cli import main
from webapp.runs import replay
from webapp.runs.commands import Compare
from webapp.runs.jobs import StreamHistory
from webapp.runs.scenarios import SCRIPT_MAX, TEXT_MAX, RoomStart, scenario_of, text_of
from webapp.store.log_file import read_log, write_log
from webapp.store.log_store import RoomRow


def test_built_in_scenarios_are_stored_by_name_and_others_as_json() -> None:
    for name, scenario in SCENARIOS.items():
        assert text_of(scenario) == name
        assert scenario_of(name) == scenario
        own = msgspec.structs.replace(scenario, name="own")
        assert scenario_of(text_of(own)) == own
    assert scenario_of(text_of(OWN)) == OWN
    assert type(scenario_of(text_of(OWN))) is Scenario
    changed = msgspec.structs.replace(SCENARIOS["overlap"], nodes=7)
    assert scenario_of(text_of(changed)) == changed


# Copies and exports


def test_a_run_has_its_goals_wherever_it_is_replayed() -> None:
    row = row_of(OWN)
    assert goals(list(replay.stream(row, []))) == DONE
    assert goals(replay.replay(row, []).present()[0]) == DONE
    answers: list[dict[str, Any]] = []
    last = StreamHistory(row, []).run(answers.append)
    assert goals([change for answer in answers for change in answer.changes]) == DONE
    assert (last.scenario, last.title, last.seed) == ("own", OWN.title, 1)


def room_of(site: Site, clock_us: int = 10_000) -> str:
    return site.rooms.begin(RoomStart(scenario=OWN, seed=1, clock_us=clock_us))


def test_branches_copies_and_links_keep_the_goals(site: Site) -> None:
    room = room_of(site)
    joined = site.rooms.join(room, lambda frame: None)
    assert (joined.scenario, joined.title, joined.seed) == ("own", OWN.title, 1)
    before = goals(site.keyframe(room).changes)
    assert before == DONE | {"second": GoalState(None, None, 0, 1), "acks": MeasureState(3, 1)}
    site.pass_time(30.0)
    assert goals(site.keyframe(room).changes) == DONE
    assert goals([change for frame in site.frames for change in frame.changes]) == {
        name: state for name, state in DONE.items() if before[name] != state
    }
    branch = site.sharing.fork(room, "t", 10_000, running=False)
    shared = site.sharing.share(room, None)
    assert shared.packed is not None
    for other, known in (
        (branch, before),
        (site.sharing.copy(room, None, "t"), DONE),
        (site.sharing.unpack(shared.packed, "t"), DONE),
    ):
        assert site.rooms.join(other, lambda frame: None).title == OWN.title
        assert goals(site.keyframe(other).changes) == known
    assert site.rooms.digest(room).digest == shared.digest


def test_the_comparison_cluster_has_its_own_goals(site: Site) -> None:
    room = room_of(site, 40_000)
    site.rooms.submit(room, "t", Compare(Configure(w=3)))
    frame = site.keyframe(room)
    assert frame.comparison is not None
    assert goals(frame.comparison) == DONE
    site.rooms.submit(room, "t", Compare(Configure(latency="LNKD-DISK")))
    comparison = site.keyframe(room).comparison
    assert comparison is not None
    assert goals(comparison) != DONE
    assert goals(site.keyframe(room).changes) == DONE


def test_the_command_line_reads_the_exported_log(tmp_path: Path) -> None:
    row = row_of(OWN)
    file = tmp_path / "own.jsonl"
    file.write_bytes(b"".join(write_log(row, [])))
    again, _ = read_log(io.BytesIO(file.read_bytes()), "room")
    assert again == row
    result = CliRunner().invoke(main, ["run", str(file), "--json"])
    assert result.exit_code == 0, result.output
    kinds = {json.loads(line)["kind"] for line in result.stdout.splitlines()}
    assert "operation" in kinds
    assert not kinds & {"goal", "measure", "verdict"}
    assert CliRunner().invoke(main, ["run", str(file)]).exit_code == 0
    digest = CliRunner().invoke(main, ["run", str(file), "--digest"]).stdout.strip()
    assert digest == replay.replay(row_of(msgspec.structs.replace(OWN, goals=(), measures=())), []).digest()


def test_rooms_can_only_be_opened_by_scenario_name(site: Site) -> None:
    for text in (text_of(OWN), '{"name":"a"}', "{}"):
        with pytest.raises(Refused, match="unknown_scenario"):
            site.rooms.open(text, 1)


# Invalid scenarios

PLAIN = {"name": "a", "title": "", "claim": ""}
READ = {"type": "read", "client": "A", "key": "x"}
NODE = {"id": "g", "kind": "node"}

BROKEN: list[tuple[Any, str]] = [
    ({}, "scenario"),
    ({"name": "a"}, "scenario"),
    (PLAIN | {"name": ""}, "scenario.name"),
    (PLAIN | {"name": "a" * 65}, "scenario.name"),
    (PLAIN | {"title": "a" * 2_001}, "scenario.title"),
    (PLAIN | {"claim": "a" * 2_001}, "scenario.claim"),
    (PLAIN | {"text": "a" * 2_001}, "scenario.text"),
    (PLAIN | {"text": None}, "scenario.text"),
    (PLAIN | {"nodes": 51}, "scenario.nodes"),
    (PLAIN | {"nodes": 2.5}, "scenario.nodes"),
    (PLAIN | {"clients": []}, "scenario.clients"),
    (PLAIN | {"clients": ["A>B"]}, "scenario.clients[0]"),
    (PLAIN | {"clients": ["A\n"]}, "scenario.clients[0]"),
    (PLAIN | {"settings": {"w": 0}}, "scenario.settings.w"),
    (PLAIN | {"settings": {"speed": 1}}, "scenario.settings"),
    (PLAIN | {"settings": {"type": "read"}}, "scenario.settings.type"),
    (PLAIN | {"script": [{"at_us": -1, "command": READ}]}, "scenario.script[0].at_us"),
    (PLAIN | {"script": [{"at_us": 2**53, "command": READ}]}, "scenario.script[0].at_us"),
    (PLAIN | {"script": [{"at_us": 2**70, "command": READ}]}, "scenario.script[0].at_us"),
    (PLAIN | {"script": [{"at_us": 0, "command": {"type": "pause"}}]}, "scenario.script[0].command.type"),
    (PLAIN | {"script": [{"at_us": 0, "command": READ}] * (SCRIPT_MAX + 1)}, "scenario.script"),
    (PLAIN | {"script": [{"at_us": 0, "command": READ, "more": 1}]}, "scenario.script[0]"),
    (PLAIN | {"ends_us": 2**53}, "scenario.ends_us"),
    (PLAIN | {"more": 1}, "scenario"),
    (PLAIN | {"goals": [NODE] * 101}, "scenario.goals"),
    (PLAIN | {"goals": [NODE, NODE]}, "scenario.goals[1].id"),
    (PLAIN | {"goals": [NODE | {"after": "h"}]}, "scenario.goals[0].after"),
    (PLAIN | {"goals": [NODE | {"where": {"__class__": 1}}]}, "scenario.goals[0].where.__class__"),
    (PLAIN | {"goals": [NODE | {"where": {"slow": 2**60}}]}, "scenario.goals[0].where[...]"),
    (PLAIN | {"measures": [NODE | {"what": "mean"}]}, "scenario.measures[0].of"),
    (PLAIN | {"measures": [NODE | {"what": "median"}]}, "scenario.measures[0].what"),
    ([], "scenario"),
]


@pytest.mark.parametrize(("given", "field"), BROKEN, ids=[str(number) for number in range(len(BROKEN))])
def test_an_invalid_scenario_names_its_field(given: Any, field: str) -> None:
    text = json.dumps(given)
    with pytest.raises(Refused) as caught:
        scenario_of(text)
    assert caught.value.code == ("invalid" if text.startswith("{") else "unknown_scenario")
    assert caught.value.field == field
    assert len(str(caught.value.facts.get("reason", ""))) <= 200


NO_JSON = [
    "",
    "five",
    "{",
    '{"name":',
    "{" * 40_000,
    '{"a":' * 9_000,
    '{"a":1e999}',
    '{"a":"\ud800"}',
    r'{"a":"\ud800"}',
]


@pytest.mark.parametrize("text", NO_JSON, ids=[str(number) for number in range(len(NO_JSON))])
def test_invalid_json_is_refused(text: str) -> None:
    with pytest.raises(Refused):
        scenario_of(text)


def test_a_scenario_that_is_too_long_is_refused() -> None:
    words = "é" * 1_999
    long = msgspec.structs.replace(OWN, script=OWN.script * 200, text=words)
    assert scenario_of(text_of(long)) == long
    with pytest.raises(Refused, match="invalid"):
        text_of(msgspec.structs.replace(OWN, script=OWN.script * 300))
    with pytest.raises(Refused) as caught:
        scenario_of(json.dumps(PLAIN) + " " * TEXT_MAX)
    assert str(TEXT_MAX) in str(caught.value.facts["reason"])


def test_in_a_packed_log_the_error_is_in_the_first_line(site: Site) -> None:
    for given, field in [*BROKEN[:-1], (PLAIN | {"clients": ["A", "A"]}, "")]:
        header = HEADER | {"scenario": json.dumps(given)}
        with pytest.raises(Refused) as caught:
            site.sharing.unpack(packed(json.dumps(header).encode() + b"\n"), "guest")
        assert (caught.value.code, caught.value.facts["line"]) == ("bad_log", 1)
        assert field in str(caught.value.facts["reason"])
    assert site.rooms.owned == {}


@pytest.mark.release("server")
def test_many_goals_over_a_long_run_are_too_much_work(site: Site) -> None:
    """The limit also counts the work of checking goals, not only their changes."""
    patterns = [Goal(id=f"g{n}", kind="message", where={"fate": "lost", "key": "y"}) for n in range(100)]
    bare = msgspec.structs.replace(OWN, script=(Scripted(0, Workload(20_000)),), goals=(), measures=())
    row, costly = row_of(bare, 80_000), row_of(msgspec.structs.replace(bare, goals=tuple(patterns)), 80_000)
    site.sharing.unpack(packed(b"".join(write_log(row, []))), "guest")
    with pytest.raises(Refused, match="too_long"):
        site.sharing.unpack(packed(b"".join(write_log(costly, []))), "guest")


def test_random_damage_is_refused_or_harmless() -> None:
    rng, taken, refused = random.Random(5), 0, 0
    whole = text_of(OWN)
    for _ in range(600):
        text = list(whole)
        for _ in range(rng.randint(1, 3)):
            text[rng.randrange(1, len(text))] = rng.choice('{}[]",:0129-.xen \\\u00e9')
        try:
            scenario = scenario_of("".join(text))
            replay.replay(RoomRow("room", ENGINE_VERSION, "".join(text), 1, 50_000), [])
            assert scenario_of(text_of(scenario)) == scenario
            taken += 1
        except Refused:
            refused += 1
    assert taken
    assert refused
