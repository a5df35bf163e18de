"""Check the table of guarantees with a few runs. ``make fuzz`` uses thousands."""

from itertools import combinations, product

import pytest
from msgspec import structs

from engine import Scenario, Simulation
from engine.checks.guarantees import NEEDS, RULES, missing, rules_for, survives
from engine.cluster import first_settings
from engine.model.changes import OperationState
from engine.model.commands import (
    Command,
    Configure,
    Crash,
    Delete,
    Mishandle,
    Partition,
    Promote,
    Read,
    RemoveNode,
    Restart,
    Skew,
    SkipTime,
    Traffic,
    Wipe,
    Write,
)
from engine.model.guarantees import Rule
from engine.model.units import MS
from tests.engine.properties.guarantees import TRIES, broken, changes, find, has_known_violation, name_of
from tests.engine.properties.violations import VIOLATIONS
from tests.support.random_runs import CLUSTER_COMMANDS, Run
from tests.support.scripts import Script


@pytest.mark.slow
@pytest.mark.parametrize("rule", RULES, ids=lambda rule: f"{rule.guarantee}-{rule.strategies[-1]}")
def test_a_guarantee_holds_when_all_needs_are_met(rule: Rule) -> None:
    assert find(rule, range(2)) is None


def test_a_delete_that_never_learned_its_version_explains_a_read_of_nothing() -> None:
    rule = next(rule for rule in RULES if name_of(rule) == "monotonic_reads (leader) with session")
    script = Script(
        nodes=5,
        settings={
            "latency": "LNKD-DISK",
            "strategy": "leader",
            "follower_reads": True,
            "session": "version",
            "handoff_every_us": 5 * MS,
            "failover_us": 50 * MS,
            "timeout_us": 5 * MS,
            "retries": 2,
        },
        steps=[
            Crash("n1", disk="lost"),
            10 * MS,
            Restart("n1"),
            Delete("B", "x", via="n1"),
            Read("B", "x", via="n4"),
            60 * MS,
            Traffic("steady"),
            12 * MS,
            Traffic("off"),
            Read("B", "y"),
            Read("A", "x", via="n1"),
            Partition((("n1", "n5"), ("A", "B", "n2", "n3", "n4"))),
            Delete("A", "x", via="n2"),
            RemoveNode("n3"),
            Read("A", "x"),
            Traffic("steady"),
            4 * MS,
            Partition((("n2", "n4", "n5"), ("n1", "n3"))),
            Delete("B", "x"),
            10 * MS,
            Read("A", "x", via="n2"),
            10 * MS,
            Crash("n2", disk="lost"),
            60 * MS,
        ],
        seed=100915039,
    )
    assert list(broken(script.play(rule))) == []


GAPS = [pytest.param(rule, change, id=f"{name_of(rule)}: {change}") for rule in RULES for change in changes(rule)]
FAULT_COMMANDS = {
    "lost_disks": Wipe,
    "promotions": Promote,
    "broken_rules": Mishandle,
    "early_expiry": Skew,
    "wrong_clock": Skew,
    "expired_hints": SkipTime,
    "expired_proposal": SkipTime,
    "late_write": SkipTime,
    "unmoved_data": Configure,
    "plain_writes": Write,
}


@pytest.mark.parametrize(("rule", "change"), GAPS)
def test_each_need_is_necessary_and_each_uncovered_fault_matters(rule: Rule, change: str) -> None:
    advice = "If that's intended, `python -m tests.fuzz.shrink` prints a new script."
    assert has_known_violation(rule, change), advice
    if change in FAULT_COMMANDS:
        script = VIOLATIONS[name_of(rule)][change]
        harmless = [step for step in script.steps if not isinstance(step, FAULT_COMMANDS[change])]
        run = structs.replace(script, steps=harmless).play(rule)
        run.faults.add(change)
        assert rule.guarantee not in broken(run)


def test_no_script_is_left_over() -> None:
    expected = {name_of(rule): set(changes(rule)) for rule in RULES}
    assert {name: set(scripts) for name, scripts in VIOLATIONS.items()} == expected


@pytest.mark.release("random-runs")
@pytest.mark.parametrize(("rule", "change"), GAPS)
def test_the_random_runs_are_nasty_enough_to_find_each_violation(rule: Rule, change: str) -> None:
    assert find(rule, range(TRIES), change) is not None


@pytest.mark.release("random-runs")
def test_the_random_runs_really_use_every_command() -> None:
    unused = set(CLUSTER_COMMANDS)
    with_leader = next(rule for rule in RULES if "leader" in rule.strategies)
    with_purges = next(rule for rule in RULES if "skipped_days" in rule.faults)
    with_paxos = next(rule for rule in RULES if rule.guarantee == "one_winner")
    kinds = [(rule, {"fault": changes(rule)[-1]}) for rule in (RULES[0], with_leader, with_purges, with_paxos)]
    kinds += [(RULES[0], {"fixed": {"datatype": datatype}}) for datatype in ("counter", "set")]
    for seed, (rule, options) in product(range(100), kinds):
        unused -= {type(command) for _, command in Run(rule, seed, **options).log}
        if not unused:
            break
    assert not unused


def test_every_need_is_used() -> None:
    assert {need for rule in RULES for need in rule.needs} == set(NEEDS)


def test_settings_have_one_rule_for_each_guarantee() -> None:
    def lacks(**settings: object) -> dict[str, tuple[str, ...]]:
        scenario = Scenario(name="t", title="", claim="", nodes=3, settings=Configure(**settings))
        state = first_settings(scenario)
        return {guarantee: missing(rule, state) for guarantee, rule in rules_for(state).items()}

    assert lacks(read_repair="blocking", gossip_every_us=1000) == {
        "linearizability": (),
        "monotonic_reads": (),
        "fresh_reads": (),
        "read_your_writes": (),
        "no_lost_writes": (),
        "stays_deleted": (),
        "convergence": (),
    }
    assert lacks(versions="vector", w=1)["no_lost_writes"] == ()
    assert lacks(strategy="leader", failover_us=1000) == {
        "linearizability": ("same_leader",),
        "monotonic_reads": ("same_leader",),
        "fresh_reads": ("same_leader",),
        "read_your_writes": ("same_leader",),
        "no_lost_writes": (),
        "convergence": (),
    }


def succeeds(scenario: Scenario, command: Command, down: tuple[str, ...]) -> bool:
    sim = Simulation(scenario, 1)
    sim.apply(Write("A", "x", "apple"))
    sim.run_until(5_000)
    for node in down:
        sim.apply(Crash(node))
    sim.run_until(400_000)
    sim.apply(command)
    sim.run_until(2_000_000)
    operation = sim.get("operation", "op2")
    assert isinstance(operation, OperationState)
    return operation.outcome == "ok"


LEADERLESS = [
    {"strategy": strategy, "versions": versions, "sloppy": sloppy, "read_from": read_from, "write_to": write_to}
    for strategy, versions, sloppy, read_from, write_to in (
        ("client", "counter", False, "all", "all"),
        ("client", "counter", False, "exact", "exact"),
        ("client", "ask", False, "one", "all"),
        ("client", "ask", True, "all", "exact"),
        ("coordinator", "counter", True, "one", "all"),
        ("coordinator", "ask", False, "exact", "all"),
        ("coordinator", "ask", True, "exact", "exact"),
    )
]
LEADERLESS += [
    {"read_repair": "blocking", "r": 1},
    {"read_from": "exact", "write_to": "exact", "retries": 1},
    {"read_from": "one", "write_to": "exact", "retries": 1, "strategy": "coordinator"},
]
WITH_LEADER = [
    {"strategy": "leader", "follower_reads": follower_reads, "failover_us": failover_us}
    for follower_reads, failover_us in product((False, True), (0, 20_000))
]
WITH_LEADER.append({"strategy": "leader", "confirmed_reads": True, "failover_us": 20_000})


@pytest.mark.slow
@pytest.mark.parametrize("settings", [*LEADERLESS, *WITH_LEADER], ids=str)
def test_reads_and_writes_survive_exactly_this_many_crashes(settings: dict[str, object]) -> None:
    for nodes, n, w, r in ((3, 3, 2, 2), (4, 3, 1, 2)):
        quorum = {"n": nodes if settings.get("strategy") == "leader" else n, "w": w, "r": r}
        scenario = Scenario(
            name="t",
            title="",
            claim="",
            nodes=nodes,
            settings=Configure(**(quorum | settings), suspect_after_us=5_000, latency="EVEN"),
        )
        stated = survives(first_settings(scenario))
        for crashes, command in ((stated.reads, Read("A", "x")), (stated.writes, Write("A", "x", "pear"))):
            names = [f"n{place + 1}" for place in range(nodes)]
            assert all(succeeds(scenario, command, down) for down in combinations(names, crashes))
            assert not all(succeeds(scenario, command, down) for down in combinations(names, crashes + 1))
