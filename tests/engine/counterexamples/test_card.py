"""The guarantees card is true: each ⚠ has a run that breaks the promise, and nothing breaks a ✓."""

import random
from collections.abc import Iterator
from itertools import product
from typing import Any

import pytest
from msgspec import structs

from engine import SCENARIOS, Scenario
from engine.checks.guarantees import CAVEATS, RULES, card_rows, fixes, winner
from engine.cluster import first_settings
from engine.counterexamples import Claim, find
from engine.counterexamples.claim import CardPlayer, breach
from engine.counterexamples.fault_plan import PlannedRun, Replay, faults_in, plan_of
from engine.counterexamples.space import FAULT_KINDS
from engine.model.changes import ClusterState
from engine.model.commands import Configure, Write
from engine.model.datacenters import lay_out
from engine.model.guarantees import KEPT_DISKS, Guarantee
from engine.model.units import DAY
from tests.engine.properties import guarantees
from tests.support import random_runs
from tests.support.card import sentences_of
from tests.support.random_runs import lacks
from tests.support.seeds import IS_FUZZING, each_seed, with_seeds
from webapp.guarantees.counterexamples import break_guarantee
from webapp.i18n.catalog import ENGLISH

pytestmark = pytest.mark.slow

ELECTING_WITH_SESSION = {"strategy": "leader", "w": 1, "failover_us": 50_000, "session": "version"}


def cluster(nodes: int = 3, **settings: Any) -> ClusterState:
    return first_settings(Scenario(name="t", title="", claim="", nodes=nodes, settings=Configure(**settings)))


def random_cluster(seed: int) -> ClusterState:
    pick = random.Random(seed).choice
    n, strategy = pick((1, 2, 3, 3, 4, 5)), pick(("client", "client", "coordinator", "leader"))
    return cluster(
        n if strategy == "leader" else n + pick((0, 0, 1, 2)),
        strategy=strategy,
        n=n,
        w=pick(range(n)) + 1,
        r=pick(range(n)) + 1,
        write_to=pick(("all", "all", "exact")),
        read_from=pick(("all", "all", "exact", "one")),
        follower_reads=pick((False, True)),
        versions=pick(("counter", "ask", "clock", "vector")),
        read_repair=pick(("off", "async", "blocking")),
        sloppy=pick((False, False, True)),
        gossip_every_us=pick((0, 0, 20_000)),
        failover_us=pick((0, 50_000)),
        retries=pick((0, 0, 1)),
        confirmed_reads=pick((False, True)),
        session=pick(("none", "none", "sticky", "version")),
        catch_up_on_restart=pick((False, False, True)),
    )


@each_seed(6, fuzz=10)
def test_a_deleted_value_comes_back_unless_purges_wait_for_a_repair(seed: int) -> None:
    drawn = (
        random_cluster(seed)
        if seed % 2
        else first_settings(
            random_runs.scenario(next(rule for rule in RULES if "cassandra" in rule.strategies), random.Random(seed))
        )
    )
    settings = structs.replace(drawn, tombstone_gc="timeout", auto_compaction=seed % 3 > 0)
    if (promise := card_rows(settings).get("stays_deleted")) and promise.holds == "no":
        answer = break_guarantee(Claim("stays_deleted", settings), print)
        *steps, conclusion = sentences_of(answer.broken)
        assert any("The deleted value is back on" in step for step in steps)
        # The second one concludes a run of the search, which is shown if it has fewer faults than the known one.
        assert "is back on every replica" in conclusion or "outlived the tombstone" in conclusion
        assert "tombstones stay" in sentences_of(answer.fix.run)[-1]


@each_seed(7, fuzz=12)
def test_each_cross_has_a_counterexample_and_a_fix_that_withstands_it(seed: int) -> None:
    settings = random_cluster(seed)
    for name, promise in card_rows(settings).items():
        assert {f"guarantees.{promise.holds}.{name}", f"guarantees.why.{promise.reason}"} <= ENGLISH.words.keys()
        if promise.holds == "no":
            answer = break_guarantee(Claim(name, settings), print)
            assert answer.broken and sentences_of(answer.broken), promise
            assert settings.nodes < 3 or sentences_of(answer.fix.run)[-1].startswith("Same "), promise


@with_seeds(25, fuzz=25)
def test_each_caveat_on_the_card_has_a_run_that_shows_it(seeds: range) -> None:
    sloppy = {"n": 3, "sloppy": True, "versions": "vector", "tombstone_gc": "timeout"}
    clusters = [cluster(5, **sloppy), cluster(strategy="cassandra", versions="clock", tombstone_gc="repair")]
    clusters.append(cluster(**ELECTING_WITH_SESSION))
    for copies in (
        {"us": 1},
        {"us": 1, "eu": 1},
        {"us": 2, "eu": 1},
        {"us": 3, "eu": 3},
        {"us": 3, "eu": 3, "asia": 3},
    ):
        local = {"strategy": "cassandra", "versions": "clock", "read_level": "LOCAL_SERIAL", "tombstone_gc": "repair"}
        clusters.append(cluster(sum(copies.values()), datacenters=lay_out(copies), **local))
    clusters += [first_settings(random_runs.scenario(RULES[seed % len(RULES)], random.Random(seed))) for seed in seeds]
    shown = set()
    for settings in clusters:
        # The known runs need a replica that gets a write in time, and a tombstone that a session can still find.
        if (settings.n, settings.versions) == (1, "vector") or (
            settings.session == "version" and settings.gc_grace_us < DAY
        ):
            continue
        for promise in filter(None, (*card_rows(settings).values(), winner(settings))):
            for caveat in promise.caveats:
                if caveat in shown and not IS_FUZZING:
                    continue
                run = break_guarantee(Claim(promise.guarantee, settings, caveat), print).broken
                assert run and sentences_of(run) and f"guarantees.caveat.{caveat}" in ENGLISH.words, (promise, settings)
                shown.add(caveat)
    # For that one, the card has a row with a cross.
    assert IS_FUZZING or CAVEATS.keys() - shown == {"racing_conditions"}


@each_seed(3, fuzz=2)
def test_the_search_breaks_no_check_mark(seed: int) -> None:
    settings = random_cluster(seed)
    for name, promise in card_rows(settings).items():
        if promise.holds == "yes" and name != "availability":
            assert find(Claim(name, settings).space, runs_max=300 if IS_FUZZING else 50).counterexample is None, promise


@with_seeds(1, fuzz=5)
def test_random_runs_keep_a_guarantee_without_a_waived_need(seeds: range) -> None:
    waived = [
        (structs.replace(rule, faults=KEPT_DISKS), seed, need)  # The card says that it assumes this.
        for rule in RULES
        for need in rule.needs
        if need != "one_value"  # These checks can't judge siblings.
        for seed in seeds
        if lacks(rule.guarantee, first_settings(random_runs.scenario(rule, random.Random(seed), need))) == ()
    ]
    assert waived or IS_FUZZING
    for rule, seed, need in waived:
        if guarantees.violates(rule, seed, need):
            # With ANY, a write can be OK without a copy. The card finds that by counting copies, not from a need.
            row = card_rows(first_settings(random_runs.scenario(rule, random.Random(seed), need)))[rule.guarantee]
            assert (row.holds, row.reason, row.count) == ("no", "one_copy", 0), (rule, seed, need)


def known_violations(settings: ClusterState) -> Iterator[tuple[Guarantee, PlannedRun]]:
    for name, promise in card_rows(settings).items():
        scenario = Claim(name, settings).cluster
        if promise.holds == "no" and name != "availability":
            run = CardPlayer(scenario, name).best_run(name, promise.reason)
            assert run, promise
            yield name, run


@each_seed(6, fuzz=6)
def test_a_known_violation_needs_each_of_its_faults(seed: int) -> None:
    for name, run in known_violations(random_cluster(seed)):
        plan = plan_of(run.scenario, run.simulation.seed)
        for fault in faults_in(plan):
            shorter = PlannedRun(run.scenario, run.simulation.seed, [step for step in plan if step != fault])
            assert breach(name, shorter) is None, (name, fault)


VARIANTS = (
    {},
    {"nodes": 2},
    {"versions": "counter"},
    {"versions": "clock"},
    {"read_repair": "async"},
    {"read_from": "one"},
    {"write_to": "exact"},
    {"strategy": "coordinator"},
    {"strategy": "leader", "follower_reads": True},
)


@pytest.mark.release("counterexamples")
@pytest.mark.parametrize("variant", VARIANTS, ids=str)
def test_the_search_finds_no_run_with_fewer_faults_than_the_known_violation(variant: dict[str, Any]) -> None:
    for w, r in product(range(1, variant.get("nodes", 3) + 1), repeat=2):
        settings = cluster(w=w, r=r, **variant)
        for name, run in known_violations(settings):
            seed = run.simulation.seed
            # The same operations, so that the cluster makes the same random choices.
            space = structs.replace(
                Claim(name, settings).space, seed=seed, old_value=None if name == "no_lost_writes" else "fig"
            )
            if card_rows(settings)[name].reason == "one_copy":
                space = structs.replace(space, operations=(Write("A", "x", "pear"),), faults=FAULT_KINDS)
            fewer = len(faults_in(plan_of(run.scenario, seed))) - 1
            assert find(space, fewer).status == "none", (name, w, r)


def test_in_the_first_sandbox_only_reads_can_go_backward() -> None:
    rows = card_rows(first_settings(SCENARIOS["five-nodes"]))
    assert [name for name, row in rows.items() if row.holds != "yes"] == ["monotonic_reads"]


def test_with_overlapping_quorums_misordered_versions_count_as_lost_writes() -> None:
    assert card_rows(cluster(5, w=2, r=1, versions="counter"))["no_lost_writes"].holds == "yes"
    rows = card_rows(cluster(5, w=2, r=4, versions="clock"))
    assert (rows["fresh_reads"].holds, rows["fresh_reads"].caveats) == ("yes", ("wrong_clock", "early_expiry"))
    assert (rows["no_lost_writes"].holds, rows["no_lost_writes"].reason) == ("no", "clocks")


def test_a_stale_read_is_narrated_step_by_step_and_then_fixed() -> None:
    answer = break_guarantee(Claim("fresh_reads", cluster(w=1, r=1)), print)
    assert sentences_of(answer.broken) == [
        "A writes apple. n2 acknowledges apple. That’s enough: A sees OK.",
        "A writes pear. The message to n2 is delayed (put_request).",
        "n1 acknowledges pear. That’s enough: A sees OK.",
        "B reads. B takes the reply from n2: apple.",
        "That read is stale: pear was already OK when B asked.",
    ]
    assert answer.has_fewest_faults
    assert (answer.fix.settings, answer.fix.price) == ({"w": 2, "r": 2}, ())
    assert sentences_of(answer.fix.run)[1:4] == [
        "A writes pear. The message to n2 is delayed (put_request).",
        "n1, n3 acknowledge pear. That’s enough: A sees OK.",
        "B reads. n2, n1 reply first, and B gets pear.",
    ]


def test_the_card_only_speaks_of_the_fewest_faults_if_the_search_can_tell() -> None:
    assert break_guarantee(Claim("fresh_reads", cluster(9, w=4, r=5)), print).has_fewest_faults is False
    assert break_guarantee(Claim("availability", cluster(w=3)), print).has_fewest_faults is None
    assert break_guarantee(Claim("one_winner", cluster()), print).has_fewest_faults is None


def test_a_large_cluster_gets_its_known_violation_however_many_faults_that_takes() -> None:
    answer = break_guarantee(Claim("fresh_reads", cluster(22, w=11, r=11)), print)
    assert sentences_of(answer.broken)[-1].startswith("That read is stale")


@pytest.mark.parametrize(
    ("guarantee", "caveat", "settings", "operations"),
    [
        ("fresh_reads", "unseen_write", {}, "B:apple B:apple A:pear A:apple"),
        ("no_lost_writes", "unseen_write", {"strategy": "coordinator"}, "B:apple B:apple A:pear A:apple"),
        ("monotonic_reads", "unseen_write", {"w": 1, "r": 1, "session": "version"}, "B:apple A:pear A:pear A:apple"),
        *(
            (
                "monotonic_reads",
                "two_leaders",
                ELECTING_WITH_SESSION | more,
                "A:apple A:plum A:plum A:pear B:pear B:plum",
            )
            for more in ({"w": 2}, {"w": 3}, {"w": 2, "follower_reads": True, "confirmed_reads": True})
        ),
        (
            "monotonic_reads",
            "wrong_clock",
            {"strategy": "cassandra", "versions": "clock", "write_level": "ONE", "read_repair": "blocking"},
            "B:apple A:pear A:pear A:apple",
        ),
    ],
)
def test_the_run_of_a_lower_version_ends_with_the_older_value(
    guarantee: Guarantee, caveat: str, settings: dict[str, Any], operations: str
) -> None:
    found = Claim(guarantee, cluster(**settings), caveat).known_violation().counterexample
    states = Replay(found.scenario, found.seed).operations.values()
    assert " ".join(f"{state.client}:{state.value}" for state in states) == operations


def test_a_lost_write_is_explained_and_survives_the_fix() -> None:
    answer = break_guarantee(Claim("no_lost_writes", cluster(5, w=2, r=2)), print)
    assert sentences_of(answer.broken)[-2].startswith("B reads. To check every copy, this read uses r = 5.")
    assert sentences_of(answer.broken)[-2].endswith("The later pear loses, because it got a lower version.")
    assert sentences_of(answer.fix.run)[-1] == "Same faults, but now the write survives."


@pytest.mark.release("counterexamples")
def test_the_search_takes_over_if_no_known_violation_works() -> None:
    # Operations time out before a silent replica is replaced, so it takes a crash to get a fallback.
    answer = break_guarantee(Claim("fresh_reads", cluster(2, n=1, sloppy=True, suspect_after_us=900_000)), print)
    assert "crashed" in sentences_of(answer.broken)[0]
    assert sentences_of(answer.fix.run)[-1].startswith("Same faults")


@pytest.mark.parametrize(
    ("settings", "fix"),
    [
        ({"datatype": "counter", "merge": "lww"}, {"merge": "crdt"}),
        ({"datatype": "counter", "strategy": "coordinator", "retries": 1}, {"retries": 0}),
        ({"datatype": "counter", "strategy": "coordinator", "retries": 1, "merge": "timestamps"}, {"retries": 0}),
        ({"datatype": "set", "merge": "siblings"}, {"merge": "crdt"}),
        ({"datatype": "set", "merge": "timestamps"}, {"merge": "crdt"}),
    ],
    ids=str,
)
def test_changes_count_once_after_the_fix(settings: dict[str, Any], fix: dict[str, Any]) -> None:
    assert [(name, row.holds) for name, row in card_rows(cluster(**settings)).items()] == [("changes_count_once", "no")]
    answer = break_guarantee(Claim("changes_count_once", cluster(**settings)), print)
    assert answer.fix.settings == fix
    assert "higher version" not in " ".join(sentences_of(answer.broken) + sentences_of(answer.fix.run))
    assert card_rows(cluster(**settings | fix))["changes_count_once"].holds == "yes"


def test_a_client_that_keeps_its_own_sum_may_retry() -> None:
    assert card_rows(cluster(datatype="counter", retries=1))["changes_count_once"].holds == "yes"


def test_paxos_fixes_two_winners() -> None:
    fix = break_guarantee(Claim("one_winner", cluster()), print).fix
    assert fix.settings == {"strategy": "cassandra", "versions": "clock"}
    assert [row.guarantee for row in fix.price] == ["no_lost_writes"]
    assert sentences_of(fix.run)[-2:] == [
        "A finds pear, so apple isn’t applied.",
        "Same race, but now only one compare-and-set wins.",
    ]


def test_a_fix_names_its_price() -> None:
    best, *others = fixes("availability", cluster(strategy="leader"))
    assert (best.settings, best.price) == ({"failover_us": 50_000, "confirmed_reads": True}, ())
    fix = next(fix for fix in others if fix.settings == {"failover_us": 50_000})
    assert [row.guarantee for row in fix.price] == ["fresh_reads", "monotonic_reads"]
