"""A search begins with the plans that the protocols know. Its result is still a violation, and fits the request."""

import random

import pytest
from msgspec import structs

import quorumscope as qs
from engine import Scenario, Simulation
from engine.checks.guarantees import RULES
from engine.counterexamples import FAULT_KINDS, SearchSpace, find
from engine.counterexamples.deepening import trials
from engine.counterexamples.fitted_plan import known_violation
from engine.counterexamples.trial import Trial
from engine.model.commands import Configure, Drop, OperationCommand
from engine.model.guarantees import Rule
from tests.judge import disks, sessions
from tests.judge.linearizability import is_linearizable
from tests.judge.observations import Key, observe
from tests.support.search_cases import space_for, unsafe
from tests.support.seeds import IS_FUZZING, each_seed
from webapp.cli.run import parse_operations

pytestmark = pytest.mark.slow

UNSAFE = dict(unsafe())
# Without its plan, each of these takes seconds or minutes.
HARD = (
    "8 stays_deleted without strict_quorums",
    "14 monotonic_reads without same_leader",
    "16 linearizability with lost_disks",
    "17 monotonic_reads with lost_disks",
    "24 monotonic_reads without write_back",
    "29 no_lost_writes with lost_disks",
    "33 stays_deleted with lost_disks",
    "37 changes_count_once without on_replica",
)
# That's at most a second.
RUNS_MAX = 100


def judge_objects(space: SearchSpace, scenario: Scenario) -> bool:
    """Replay a run, and ask the judge, which shares no code with the checks, whether it violates the guarantee."""
    simulation = Simulation(scenario, space.seed)
    simulation.run_until(scenario.ends_us)
    key = observe(simulation.take_changes()).get("x", Key())
    replicas = simulation.replicas_of("x")
    datatype = space.settings.datatype or "register"
    has_vectors = space.settings.versions == "vector"
    if not space.checks_disks and any(call.versions[1:] for call in key.calls):
        return True  # A read has returned siblings.

    match space.guarantee:
        case "linearizability" | "one_winner":
            return not is_linearizable(key.calls)
        case "monotonic_reads":
            return not sessions.monotonic_reads(key.calls)
        case "read_your_writes":
            return not sessions.read_your_writes(key.calls)
        case "stays_deleted":
            return not disks.stays_deleted(key, replicas, has_vectors=has_vectors)
        case "convergence":
            return not disks.have_converged(key, replicas)
        case "no_lost_writes" if has_vectors:
            return not disks.keeps_concurrent_writes(key, simulation.now_us)
        case _:
            final_reads = [call for call in key.calls if not call.writes and call.end == simulation.now_us]
            if not final_reads:
                return not disks.is_durable(key)
            return not is_linearizable([call for call in key.calls if call.writes] + final_reads, datatype)


@pytest.mark.parametrize(
    "name",
    [pytest.param(name, marks=() if name in HARD else pytest.mark.release("counterexamples")) for name in UNSAFE],
)
def test_a_few_runs_find_a_counterexample_that_check_and_the_judge_confirm(name: str) -> None:
    space = UNSAFE[name]
    found = find(space, runs_max=1 if name in HARD else RUNS_MAX).counterexample
    assert judge_objects(space, found.scenario)
    if found.verdict.code != "siblings":
        replayed = qs.Simulation(found.scenario, seed=found.seed)
        replayed.run_until(found.scenario.ends_us)
        verdict = qs.check(replayed, space.guarantee)
        assert (verdict.word, verdict.code) == ("violated", found.verdict.code)


@pytest.mark.release("counterexamples")
@pytest.mark.parametrize("rule", RULES, ids=lambda rule: f"{rule.guarantee}-{rule.strategies[0]}")
def test_with_safe_settings_no_plan_works_and_the_judge_accepts_every_run(rule: Rule) -> None:
    space = space_for(rule)
    assert known_violation(space) is None
    assert find(space, 1).status == "none"
    for _, trial in trials(space, 1, None):
        assert not judge_objects(space, trial.recording), trial.faults


def random_space(seed: int) -> SearchSpace:
    """Return quorums that don't overlap, with a caller's own operations, kinds of faults, and seed."""
    generator = random.Random(seed)
    pick = generator.choice
    settings = Configure(
        strategy=pick(("client", "coordinator")), w=pick((2, 3)), r=2, latency=pick(("EVEN", "UNIFORM"))
    )
    operations = pick(("C writes a, D reads", "C writes a, C reads, D writes b", "D reads, C writes a, D reads"))
    kinds = (pick(("loss", "delay")), "reroute", *generator.sample(FAULT_KINDS, 2))
    return SearchSpace(
        nodes=5,
        settings=settings,
        operations=parse_operations(operations),
        old_value=pick((None, "fig")),
        faults=kinds,
        seed=seed,
    )


@each_seed(3, fuzz=40)
def test_a_known_violation_is_a_run_of_the_search_space_with_exactly_its_faults(seed: int) -> None:
    space = random_space(seed)
    known = known_violation(space)
    if known is None and IS_FUZZING:
        return  # With some latencies, no plan fits. Then a search has to try runs instead.
    found = known.counterexample
    commands = [step.command for step in found.scenario.script]
    operations = [structs.replace(command, via=None) for command in commands if isinstance(command, OperationCommand)]
    assert tuple(operations[bool(space.old_value) :]) == space.operations
    assert {fault.kind for fault in found.faults} <= set(space.faults)
    assert found.seed == seed
    assert Trial(space, space.operations, found.faults).recording == found.scenario
    assert judge_objects(space, found.scenario)


def test_a_known_violation_has_more_than_three_faults_unless_the_caller_limits_them() -> None:
    settings = {"strategy": "leader", "failover_us": 50_000, "confirmed_reads": True, "guarantee": "monotonic_reads"}
    found = qs.find(nodes=7, faults=FAULT_KINDS, runs_max=1, **settings).counterexample
    assert 3 < len(found.faults) <= 8
    assert not found.has_fewest_faults
    assert "(maybe not the fewest faults)" in repr(found)
    assert qs.find(nodes=7, faults=FAULT_KINDS, faults_max=3, runs_max=1, **settings).status == "out_of_runs"


def test_a_known_violation_only_has_the_fewest_faults_once_all_runs_with_fewer_are_tried() -> None:
    space = SearchSpace(nodes=4, settings=Configure(w=2, r=2), operations=parse_operations("A writes a, B reads"))
    with_fewer = find(space, faults_max=1)
    assert with_fewer.status == "none"
    complete = find(space, runs_max=with_fewer.runs).counterexample
    assert (len(complete.faults), complete.has_fewest_faults) == (2, True)
    assert find(space, runs_max=with_fewer.runs - 1).counterexample == structs.replace(
        complete, has_fewest_faults=False
    )


def test_a_run_with_fewer_faults_replaces_a_known_violation() -> None:
    space = UNSAFE["28 no_lost_writes without levels_overlap"]
    found = find(space).counterexample
    assert len(found.faults) == 2 < known_violation(space).fault_count
    assert found.has_fewest_faults


def test_a_run_is_no_counterexample_if_its_replay_keeps_the_guarantee() -> None:
    space = SearchSpace(
        settings=Configure(w=1, r=1), operations=parse_operations("A writes a, B reads"), faults=("loss",)
    )
    trial = Trial(space, space.operations, find(space).counterexample.faults)
    assert trial.confirmed()
    trial.script = [step for step in trial.script if not isinstance(step.command, Drop)]
    assert trial.confirmed() is None
