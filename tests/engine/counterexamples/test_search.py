import json
from itertools import combinations
from pathlib import Path

import pytest
from click.testing import CliRunner

from engine import Refused, Simulation
from engine.checks import from_changes, linearizable
from engine.checks.guarantees import RULES
from engine.checks.judge import verdict_of
from engine.counterexamples import InjectedFault, SearchResult, SearchSpace, find, search
from engine.counterexamples.deepening import trials
from engine.counterexamples.trial import Trial
from engine.model.commands import Configure, Drop, Hold, Read
from tests.support.delivery_orders import explore
from tests.support.search_cases import CLASSICS, space_for, unsafe
from webapp.cli import main
from webapp.cli.run import parse_operations
from webapp.runs import replay
from webapp.runs.replay import pack, replay_strictly, unpack
from webapp.runs.scenarios import log_of

pytestmark = pytest.mark.slow

UNSAFE = dict(unsafe())
QUICK = (
    "leader_knows_all",
    "gossip",
    "heartbeats",
    "r=1",
    "sloppy quorum",
)


def sampled(names: dict[str, object]) -> list[object]:
    return [
        pytest.param(name, marks=() if name.endswith(QUICK) else pytest.mark.release("counterexamples"))
        for name in names
    ]


@pytest.mark.parametrize("name", sampled(UNSAFE))
def test_unsafe_settings_have_a_counterexample_whose_log_replays(name: str) -> None:
    # A wiped node has to get from a new leader to an old one, which takes up to five faults.
    found = find(UNSAFE[name], faults_max=6, runs_max=100).counterexample
    assert found is not None
    sim = Simulation(found.scenario, found.seed)
    sim.run_until(found.scenario.ends_us)
    changes = list(replay.stream(*unpack(pack(*log_of(found.scenario, found.seed)))))
    assert from_changes(changes) == from_changes(sim.take_changes())
    assert found.verdict.word != "ok"
    assert found.verdict == verdict_of(UNSAFE[name].guarantee, changes, sim)


def test_safe_settings_have_none() -> None:
    result = find(space_for(RULES[0]), 1)
    assert (result.status, result.depth) == ("none", 1)


@pytest.mark.parametrize("name", sampled(CLASSICS))
def test_a_counterexample_has_the_fewest_faults(name: str) -> None:
    space, fewest = CLASSICS[name]
    found = find(space).counterexample
    assert (found and len(found.faults)) == fewest


def test_nodes_that_have_voted_no_longer_acknowledge_the_old_leader() -> None:
    space = space_for(next(rule for rule in RULES if rule.needs == ("leader_knows_all",)))
    # The votes for n2 only arrive after the second write.
    faults = InjectedFault("loss", "m49", 0), InjectedFault("node_delay", "m110", 0)
    assert not Trial(space, space.programs[1], faults).is_violation


def test_delays_alone_make_a_read_stale() -> None:
    found = find(SearchSpace(settings=Configure(w=1, r=1), faults=("delay",))).counterexample
    assert [fault.kind for fault in found.faults] == ["delay"]
    assert linearizable(from_changes(replay.stream(*log_of(found.scenario, found.seed)))) == found.verdict


def test_the_search_tries_as_many_runs_as_there_are_sets_of_lost_messages() -> None:
    space = SearchSpace(
        settings=Configure(versions="counter"), operations=parse_operations("A writes a"), faults=("loss",)
    )
    losses = [InjectedFault("loss", f"m{number}", 0) for number in range(1, 7)]
    scripts = [Trial(space, space.operations, some).script for size in range(7) for some in combinations(losses, size)]
    distinct = {tuple(step for step in script if isinstance(step.command, Drop)) for script in scripts}
    # Each replica loses its request, its acknowledgment, or nothing.
    assert find(space, faults_max=6).runs == len(distinct) == 3**3


SHORTCUTS = {
    "r=1": {"r": 1, "versions": "counter"},
    "clocks": {"versions": "clock", "read_from": "one"},
    "repair": {"w": 1, "read_repair": "async"},
    "sloppy": {"n": 2, "sloppy": True},
    "coordinator": {"strategy": "coordinator", "versions": "vector"},
    "leader": {"strategy": "leader", "follower_reads": True, "w": 1},
    "retries": {"retries": 1, "latency": "UNIFORM", "versions": "counter"},
}


@pytest.mark.release("counterexamples")
@pytest.mark.parametrize("name", SHORTCUTS)
@pytest.mark.parametrize("guarantee", ["linearizability", "no_lost_writes"])
def test_skipping_known_states_loses_no_outcome(name: str, guarantee: str) -> None:
    operations = parse_operations("A writes a, B writes b, A reads")
    space = SearchSpace(settings=Configure(**SHORTCUTS[name]), operations=operations, guarantee=guarantee)

    def outcomes(seen: set | None) -> tuple[dict, int]:
        fewest, runs = {}, 0
        for _, trial in trials(space, 2, seen):
            runs += 1
            if not trial.is_repeat:
                states = [trial.get("operation", f"op{number}") for number in (1, 2, 3)]
                results = tuple((state.outcome == "ok", state.value, state.version) for state in states)
                fewest.setdefault((results, trial.verdict.code), len(trial.faults))
        return fewest, runs

    (skipping, fewer), (complete, more) = outcomes(set()), outcomes(None)
    assert skipping == complete
    assert fewer < more


@pytest.mark.parametrize("kind", ["link_delay", "node_delay"])
def test_one_lasting_delay_holds_up_every_retry(kind: str) -> None:
    settings = Configure(w=2, r=1, versions="counter", retries=3, read_from="one")
    operations = parse_operations("A writes a, B reads")
    space = SearchSpace(nodes=2, settings=settings, operations=operations, faults=(kind,))
    trial = Trial(space, operations, (InjectedFault(kind, "m1", 0),))
    assert InjectedFault(kind, "m1", 0) in Trial(space, operations, ()).further
    assert trial.get("operation", "op1").outcome != "ok"
    assert sum(isinstance(step.command, Hold) for step in trial.script) >= 4


def test_a_delayed_link_needs_fewer_faults_than_losing_every_retry() -> None:
    operations = parse_operations("A writes a, B reads, B reads")
    settings = Configure(versions="counter", retries=3)
    assert find(SearchSpace(settings=settings, operations=operations, faults=("loss",)), 3).status == "none"
    found = find(SearchSpace(settings=settings, operations=operations, faults=("link_delay",))).counterexample
    assert linearizable(from_changes(replay.stream(*log_of(found.scenario, found.seed)))) == found.verdict


def test_random_runs_find_what_takes_more_faults_than_the_search_can_enumerate() -> None:
    space = SearchSpace(nodes=4, settings=Configure(w=1, r=2))
    result = find(space, faults_max=9, runs_max=100)
    assert (result.depth, len(result.counterexample.faults)) == (0, 2)
    assert find(space, faults_max=1, runs_max=100).status == "out_of_runs"


def test_the_limit_stops_a_search_at_the_last_complete_depth() -> None:
    space = SearchSpace(operations=parse_operations("A reads"), faults=("loss",))
    assert [result.runs for result in search(space, 1)] == [1, 2, 3, 4, 4]
    assert find(space, 1, runs_max=3) == SearchResult("out_of_runs", 3, 0)
    assert find(space, 1, runs_max=4) == SearchResult("none", 4, 1)
    assert find(space, 2, runs_max=4) == SearchResult("out_of_runs", 4, 1)


@pytest.mark.parametrize("wrong", [{"faults": ("fire",)}, {"operations": (Read("A", "x"), Read("A", "y"))}])
def test_an_invalid_search_is_refused(wrong: dict) -> None:
    with pytest.raises(Refused):
        find(SearchSpace(**wrong))


def test_the_command_prints_a_run_with_its_link_and_saves_its_log(tmp_path: Path) -> None:
    log, invoke = str(tmp_path / "stale.jsonl"), CliRunner().invoke
    result = invoke(main, ["find", "--n", "3", "--w", "1", "--r", "1", "--log", log])
    assert result.exit_code == 1
    assert 'violates "linearizability" with 1 fault (crash: n2)' in result.stdout
    assert result.stdout.split("\nClient B read x and got nothing")[0] == invoke(main, ["run", log]).stdout
    assert f"{log}: violated" in invoke(main, ["check", log]).stdout
    room = replay_strictly(*unpack(result.stdout.split("/run#")[1].strip()), lambda: None)
    assert room.digest() == invoke(main, ["run", log, "--digest"]).stdout.strip()
    assert json.loads(invoke(main, "find -n 3 -w 1 -r 1 --json").stdout)["link"] == result.stdout.split()[-1]


@pytest.mark.parametrize(
    ("arguments", "status", "text"),
    [
        ("--max-faults 1 --fault crash", 0, "with up to 1 fault.\nTried 27 runs"),
        ("--set read_repair=blocking --max-runs 5", 3, "stopped before it had tried all runs with 1 fault"),
        ("--nodes 7 --w 3 --r 4 --max-runs 5", 1, "may do it with fewer. To look for one, use --max-faults 3."),
        ("--w 1 --r 1 --json", 1, '"has_fewest_faults":true'),
        ("--set versions=vector", 1, "got several values"),
        ("--w 4", 2, "quorumscope: --w: "),
        ("--operations 'A writes a,  A deletes, B reads' --max-faults 0", 0, "A writes a, A deletes, B reads"),
        ("--operations 'A claims a, B swaps a for b' --max-faults 0", 0, "A claims a, B swaps a for b"),
        ("--set datatype=set --operations 'A adds a, A removes a, B clears' --max-faults 0", 0, "removes a, B clears"),
        ("--set datatype=counter --set merge=lww --guarantee changes_count_once", 1, "A increments, B increments"),
        ("--guarantee changes_count_once", 2, "applies to this datatype"),
        ("--set datatype=set --guarantee no_lost_writes", 2, "applies to this datatype"),
        ("--operations 'Ada writes a, ben reads' --max-faults 0", 0, "A writes a, B reads"),
        ("--operations 'A write a'", 2, "write: writes VALUE."),
        ("--operations 'Alice reads'", 2, "Ada, Ben"),
        ("--operations 'A sings'", 2, "isn't an operation"),
    ],
)
def test_the_command_says_how_the_search_ended(arguments: str, status: int, text: str) -> None:
    result = CliRunner().invoke(main, f"find {arguments}")
    assert result.exit_code == status
    assert text in result.output


def test_some_delivery_order_makes_a_read_stale_unless_quorums_overlap() -> None:
    operations = parse_operations("A writes a, A reads")
    assert explore(2, Configure(w=1, r=1), operations).violation
    safe = explore(2, Configure(read_repair="blocking"), operations)
    assert (safe.violation, safe.stuck) == (None, 0)


@pytest.mark.release("counterexamples")
def test_some_delivery_order_causes_an_inversion_unless_reads_write_back() -> None:
    operations = parse_operations("A writes a, B reads, B reads")
    assert explore(2, Configure(versions="counter", w=2, r=1), operations).violation == "new_old_inversion"
    assert explore(2, Configure(versions="counter", w=2, r=1, read_repair="blocking"), operations).violation is None
