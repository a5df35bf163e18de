"""Check the table in ``engine/checks/guarantees.py`` with random runs.

For each rule, clients compete for two keys while nodes, links, and clocks fail in all the ways that the rule covers. No
run may violate the guarantee, or one of the ``INVARIANTS``. Then each required setting is removed, and each other fault
is added, and one run has to violate the guarantee.

    python -m tests.engine.properties.guarantees          # 2,000 runs for each rule
    python -m tests.engine.properties.guarantees 10000
    python -m tests.engine.properties.guarantees 2000 cassandra   # only the rules with this in their name

If a run breaks a rule, it's made as short as possible, and printed.
"""

import json
import sys
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ProcessPoolExecutor
from itertools import combinations
from pathlib import Path

from engine import operations
from engine.changes import MessageState, OperationState, RecordState
from engine.checks import converged, durable, from_changes, linearizable, sessions, stays_deleted
from engine.checks.guarantees import NEEDS, RULES
from engine.checks.verdict import Verdict
from engine.commands import Compact, Configure, Read, Repair, SkipTime
from engine.datatypes import items_of
from engine.guarantees import Guarantee, Rule
from engine.outcomes import OUTCOMES
from engine.protocols.quorum.merge import has_seen
from engine.units import DAY, MS
from engine.values import Version
from tests.support.random_runs import KEYS, Run, has_levels

VIOLATIONS = Path(__file__).with_name("violations.json")
RUNS = 2_000
TRIES = 20_000


# The guarantees, checked after the faults have ended


def _linearizability(run: Run) -> Verdict:
    return linearizable(from_changes(run.changes))


def _one_winner(run: Run) -> Verdict:
    """Plain reads may be stale, so they're left out."""
    states = {change.id: change.fields for change in run.changes if isinstance(change.fields, OperationState)}
    plain = {name for name, state in states.items() if operations.reads(state.type)}
    return linearizable(operation for operation in from_changes(run.changes) if operation.id not in plain)


def _monotonic_reads(run: Run) -> Verdict:
    return sessions(from_changes(run.changes))["monotonic_reads"]


def _read_your_writes(run: Run) -> Verdict:
    return sessions(from_changes(run.changes))["read_your_writes"]


def _no_lost_writes(run: Run) -> Verdict:
    """The value at the end has to be from the last write, or from one that overlapped with it."""
    run.do(Configure(gossip_every_us=20 * MS))
    _convergence(run)
    written = [operation for operation in from_changes(run.changes) if operation.writes]
    if run.settings.versions == "vector" and run.settings.strategy != "leader":
        snapshot = run.sim.snapshot()
        verdicts = [durable([w for w in written if w.key == key], snapshot, _has_seen(run, key)) for key in KEYS]
        return max(verdicts, key=lambda verdict: verdict.word != "ok")
    for _ in range(20):  # An election may be in progress.
        before = len(run.changes)
        run.do(*(Read("A", key) for key in KEYS), 20 * MS + 4 * run.settings.far_us * bool(run.settings.datacenters))
        reads = [operation for operation in from_changes(run.changes[before:]) if operation.reads]
        if len(reads) == len(KEYS):
            return linearizable([*written, *reads])
    return Verdict("unknown", "no_versions")  # A value that no one can read is lost, too.


def _stays_deleted(run: Run) -> Verdict:
    run.do(SkipTime(11 * DAY), Compact(), Repair(), 50 * MS, Compact(), Repair(), 50 * MS)
    return stays_deleted(from_changes(run.changes), run.sim.snapshot(), run.sim.replicas_of)


def _changes_count_once(run: Run) -> Verdict:
    run.do(Configure(gossip_every_us=20 * MS))
    if (verdict := _convergence(run)).word != "ok":
        return verdict
    is_right = has_right_sum(run, once=True) if run.settings.datatype == "counter" else has_right_items(run)
    return verdict if is_right else Verdict("violated", "not_merged")


def _merged(run: Run) -> tuple[str | None, list[OperationState]]:
    """Return the value of x, and its operations."""
    record = run.sim.get("record", f"{run.sim.replicas_of('x')[0]}/x")
    last = {change.id: change.fields for change in run.changes if isinstance(change.fields, OperationState)}
    return record.value if record else None, [state for state in last.values() if state.key == "x"]


def has_right_sum(run: Run, *, once: bool) -> bool:
    """Check that each acknowledged increment counts, and that none counts more than once, or once per attempt."""
    value, changes = _merged(run)
    low = high = 0
    for one in changes:
        if one.type == "increment":
            most = one.attempt if one.via and not once else 1
            ends = int(one.value) * (one.outcome == "ok"), int(one.value) * most
            low, high = low + min(ends), high + max(ends)
    return low <= int(value or 0) <= high


def has_right_items(run: Run) -> bool:
    """Check that a set has the adds that no remove can have seen, and none that a remove must have seen."""
    value, changes = _merged(run)

    def is_right(item: str | None) -> bool:
        adds = [one for one in changes if one.type == "add_item" and one.value == item]
        removals = [one for one in changes if one.type in ("remove_item", "clear") and one.value in (item, None)]
        if item not in items_of(value):
            last_us = max((one.invoked_us for one in removals), default=-1)
            return all(add.invoked_us <= last_us for add in adds if add.outcome == "ok")
        # A client has seen its own acknowledged adds.
        done = [one for one in removals if one.outcome == "ok"]
        return any(
            add.outcome != "ok" or all(one.client != add.client or one.invoked_us <= add.responded_us for one in done)
            for add in adds
        )

    return all(map(is_right, {*items_of(value), *(one.value for one in changes if one.type == "add_item")}))


def _has_seen(run: Run, key: str) -> Callable[[Version, Version], bool]:
    """Return a function that tells if the writer of one version had seen another. Only the disks know that."""
    replicas = run.sim._cluster.nodes.values()
    past = {record.version: record.context for node in replicas for record in node.storage.records.get(key, ())}
    return lambda held, lost: has_seen(past[held], lost)


def _convergence(run: Run) -> Verdict:
    for _ in range(100):
        verdict = converged(run.sim.snapshot(), run.sim.replicas_of)
        if verdict.word == "ok":
            break
        run.wait(100 * MS)
    return verdict


CHECKS: dict[Guarantee, Callable[[Run], Verdict]] = {
    "linearizability": _linearizability,
    "monotonic_reads": _monotonic_reads,
    "read_your_writes": _read_your_writes,
    "no_lost_writes": _no_lost_writes,
    "stays_deleted": _stays_deleted,
    "one_winner": _one_winner,
    "changes_count_once": _changes_count_once,
    "convergence": _convergence,
}


# What holds in every run, whatever its rule is


def _writes_take_effect_once(run: Run) -> bool:
    """Check that no write has two versions. With counters it may (decision 5), and a new leader may number it again."""
    if run.settings.versions == "counter" or run.settings.strategy == "leader":
        return True
    messages = (change.fields for change in run.changes if isinstance(change.fields, MessageState))
    sent = {(message.operation, message.version) for message in messages if message.type == "put_request"}
    return len(sent) == len(dict(sent))


def _refused_writes_never_take_effect(run: Run) -> bool:
    states = {change.id: change.fields for change in run.changes if isinstance(change.fields, OperationState)}
    refused = {name for name, state in states.items() if state.outcome == "fail" and OUTCOMES[state.code].definite}
    return not any(change.fields.write in refused for change in run.changes if isinstance(change.fields, RecordState))


def _logs_match(run: Run) -> bool:
    """Check Raft's Log Matching Property. Without it, a follower acknowledges entries that it doesn't have."""
    cluster = run.sim._cluster
    logs = [node.storage.log for node in cluster.nodes.values() if cluster.protocol.has_leader]
    entries = (pair for one, other in combinations(logs, 2) for pair in zip(one, other, strict=False))
    return all(mine == theirs for mine, theirs in entries if mine.ballot == theirs.ballot)


def _changes_come_to_an_end(run: Run) -> bool:
    """Check that no hint, joining node, or leaving node is left. A cluster that has lost its leader needs a new one."""
    for _ in range(20):
        has_hints = any(change.kind == "hint" for change in run.sim.snapshot())
        if not has_hints and all(node.status == "up" for node in run.nodes.values()):
            return True
        run.wait(100 * MS)
    return run.settings.strategy == "leader" and "lost_disks" in run.faults and not run.leaders


def _no_quorum_can_miss_a_value(run: Run) -> bool:
    return not run.was_at_risk


INVARIANTS = (
    _no_quorum_can_miss_a_value,
    _changes_come_to_an_end,
    _writes_take_effect_once,
    _refused_writes_never_take_effect,
    _logs_match,
)


def broken(run: Run) -> Iterator[str]:
    """End the faults, and yield the name of each invariant that doesn't hold, and of the guarantee if it doesn't."""
    run.end_faults()
    yield from (holds.__name__.lstrip("_") for holds in INVARIANTS if not holds(run))
    # If a read returns several values, there isn't one newest value, so that's a violation too.
    if CHECKS[run.rule.guarantee](run).word != "ok":
        yield run.rule.guarantee


def violates(rule: Rule, seed: int, change: str | None = None) -> bool:
    """Run a cluster that a rule applies to, and return True if the guarantee is violated.

    Args:
        change: A need that the cluster lacks, or a fault that the rule doesn't cover. Without one, the invariants
            count, too.
    """
    need, fault = (change, None) if change in rule.needs else (None, change)
    found = set(broken(Run(rule, seed, need, fault)))
    return rule.guarantee in found if change else bool(found)


def changes(rule: Rule) -> tuple[str, ...]:
    """Return everything that breaks a guarantee: each missing need, and each fault that isn't covered."""
    faults = ["lost_disks"]
    if "leader" in rule.strategies:
        faults.append("promotions")
    elif rule.guarantee == "one_winner":
        faults.append("plain_writes")
    elif rule.guarantee != "convergence":
        faults.append("broken_rules")
    if rule.is_local:
        faults = ["far_coordinators"]  # Other faults break it just as they break the rule for all places.
    elif has_levels(rule) and any(need.endswith("_overlap") for need in rule.needs):
        faults.insert(0, "unmoved_data")
    return (*rule.needs, *(fault for fault in faults if fault not in rule.faults))


def find(rule: Rule, seeds: Iterable[int], change: str | None = None) -> int | None:
    """Return the first of these seeds that violates the guarantee."""
    return next((seed for seed in seeds if violates(rule, seed, change)), None)


def shortest(rule: Rule, seed: int) -> str:
    """Leave out each step that a failing run doesn't need, and return the rest as text."""
    run = Run(rule, seed)
    name = next(broken(run))
    skipped: list[int] = []
    for step in [*reversed(range(run.steps))] * 2:
        if step not in skipped and name in broken(shorter := Run(rule, seed, skipped=[*skipped, step])):
            run = shorter
            skipped.append(step)
    lines = [f"{name}, seed {seed}, {run.scenario.nodes} nodes, {run.scenario.settings}"]
    return "\n".join(lines + [f"{at_us:>9} {command}" for at_us, command in run.log])


def name_of(rule: Rule) -> str:
    return f"{rule.guarantee} ({', '.join(rule.strategies)}) with {', '.join(rule.needs)}"


def known_violations() -> list[dict[str, int]]:
    """Return a seed for each way to violate each rule, in the order of RULES."""
    stored = json.loads(VIOLATIONS.read_bytes())
    return [stored.get(name_of(rule), {}) for rule in RULES]


def main(runs: int, only: str = "") -> int:
    """Check the rules, print the results, and save the seeds that violate. Return the number of wrong claims."""
    wrong = 0
    start_s = time.monotonic()
    parts = [range(start, min(start + 100, runs)) for start in range(0, runs, 100)]
    found = dict(zip(map(name_of, RULES), known_violations(), strict=True))
    rules = [rule for rule in RULES if only in name_of(rule)]
    with ProcessPoolExecutor() as pool:
        holding = [[pool.submit(find, rule, part) for part in parts] for rule in rules]
        violating = [
            {change: pool.submit(find, rule, [known.get(change, 0), *range(TRIES)], change) for change in changes(rule)}
            for rule, known in ((rule, found[name_of(rule)]) for rule in rules)
        ]
        for rule, held, violated in zip(rules, holding, violating, strict=True):
            seeds = [seed for part in held if (seed := part.result()) is not None]
            wrong += bool(seeds)
            result = f"VIOLATED: {shortest(rule, seeds[0])}" if seeds else f"holds in {runs} runs"
            print(f"{name_of(rule)}: {result}", flush=True)
            found[name_of(rule)] = {}
            for change, search in violated.items():
                seed = search.result()
                wrong += seed is None
                if seed is not None:
                    found[name_of(rule)][change] = seed
                result = "NO VIOLATION FOUND" if seed is None else f"violated by seed {seed}"
                print(f"    {'without' if change in NEEDS else 'with'} {change}: {result}", flush=True)
    VIOLATIONS.write_text(json.dumps(found, indent=1) + "\n")
    print(f"{time.monotonic() - start_s:.0f} s")
    return wrong


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1]) if len(sys.argv) > 1 else RUNS, *sys.argv[2:]))
