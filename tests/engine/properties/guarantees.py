"""Check the table in ``engine/checks/guarantees.py`` with random runs, and with the second judge.

For each rule, clients compete for two keys while nodes, links, and clocks fail in all the ways that the rule covers. No
run may violate the guarantee, or one of the ``INVARIANTS``. Then each required setting is removed, and each other fault
or caveat is added, and a script in ``violations`` has to violate the guarantee.

``make fuzz`` plays the runs, and ``python -m tests.fuzz.shrink`` prints scripts.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from itertools import combinations, cycle, product

from engine import Refused
from engine.checks.guarantees import CAVEATS, caveats, missing
from engine.cluster import PROTOCOLS
from engine.model.changes import ClusterState, MessageState, NoteState
from engine.model.commands import Command, Compact, Configure, Mishandle, Promote, Read, Repair, SkipTime, Wipe
from engine.model.guarantees import Guarantee, Rule
from engine.model.units import DAY, MS
from tests.engine.properties.violations import VIOLATIONS
from tests.judge import disks, sessions
from tests.judge.linearizability import is_linearizable
from tests.judge.observations import Call, Key, observe
from tests.support.observed_run import ObservedRun, has_levels
from tests.support.random_runs import Run, is_possible, is_same_row
from tests.support.scripts import Script, script_of, shrink

TRIES = 20_000


# The guarantees, checked after the faults have ended


def _everywhere(holds: Callable[[list[Call]], bool], covers: Callable[[Call], bool]) -> Callable[[ObservedRun], bool]:
    """Judge some calls of each key. If a read returns several values, there isn't one newest, so that's a violation."""

    def check(run: ObservedRun) -> bool:
        keys = [list(filter(covers, calls_with_versions(key))) for key in observe(run.changes).values()]
        return all(not any(call.versions[1:] for call in calls) and holds(calls) for calls in keys)

    return check


def _is_plain(call: Call) -> bool:
    """Sessions don't cover what a compare-and-set finds."""
    return call.writes or not call.compares


def _has_a_stated_exception(run: ObservedRun) -> bool:
    """Return True if a later write has got a lower version, and the rule says that this can happen.

    Then only the order of versions counts, unless the run is meant to show that very exception.
    """
    stated = {name for settings in _settings_in(run) for name in caveats(run.rule.guarantee, settings)}
    commands = [command for _, command in run.log]
    if run.settings.versions == "ask" and any(map(_takes_copies_away, commands)):
        stated.add("unseen_write")  # Its text names nodes that haven't kept a write.
    has_leader_session = run.settings.strategy == "leader" and "session" in run.rule.needs
    if has_leader_session and run.settings.versions != "counter" and any(map(_forks_log, commands)):
        stated.add("two_leaders")  # Its text names promotions and lost disks.
    if not (stated - run.faults) & {"wrong_clock", "unseen_write", "two_leaders"}:
        return False
    for key in observe(run.changes).values():
        starts = {call.name: call.start for call in key.calls}
        for known, (version, author) in product(key.calls, key.authors.items()):
            if known.end < starts.get(author, 0) and (version,) < known.versions:
                return True
    return False


def _takes_copies_away(command: Command) -> bool:
    return isinstance(command, Wipe | Mishandle) or getattr(command, "disk", None) == "lost"


def _forks_log(command: Command) -> bool:
    return isinstance(command, Promote) or _takes_copies_away(command)


def _fresh_reads(run: ObservedRun) -> bool:
    """Each client sees all writes as if they were its own."""
    is_excepted = _has_a_stated_exception(run)

    def holds(calls: list[Call]) -> bool:
        if not sessions.reads_highest_own_version([replace(call, client="anyone") for call in calls]):
            return False
        return is_excepted or not any(sessions.is_stale(call, calls) for call in calls if not call.writes)

    return _everywhere(holds, _is_plain)(run) and (is_excepted or not _reads_an_older_write(run, 0))


def _read_your_writes(run: ObservedRun) -> bool:
    holds = sessions.reads_highest_own_version if _has_a_stated_exception(run) else sessions.read_your_writes
    return _everywhere(holds, _is_plain)(run)


def _monotonic_reads(run: ObservedRun) -> bool:
    holds = sessions.versions_never_fall if _has_a_stated_exception(run) else sessions.monotonic_reads
    return _everywhere(holds, _is_plain)(run)


def calls_with_versions(key: Key) -> list[Call]:
    """Return a key's calls. A write that was never told its version gets the one that it has on the disks."""
    stored = {author: (version,) for version, author in key.authors.items()}
    return [replace(call, versions=call.versions or stored.get(call.name, ())) for call in key.calls]


def _reads_an_older_write(run: ObservedRun, from_us: int) -> bool:
    """Return True if a read returns a value that a client had known before a write began that was OK by then."""
    for key in observe(run.changes).values():
        calls = list(filter(_is_plain, calls_with_versions(key)))
        reads = [call for call in calls if not call.writes and call.start >= from_us]
        for read, write in product(reads, calls):
            if write.writes and write.end < read.start and sessions.is_older(read, write, calls):
                return True
    return False


def _one_winner(run: ObservedRun) -> bool:
    """Reads may be stale, unless they're serial."""
    serial = {change.id for change in run.changes if change.kind == "operation" and change.fields.level == "SERIAL"}
    return _everywhere(is_linearizable, lambda call: call.writes or call.compares or call.name in serial)(run)


def _no_lost_writes(run: ObservedRun) -> bool:
    """The value at the end has to be from the last write, or from one that overlapped with it."""
    run.do(Configure(gossip_every_us=20 * MS))
    _convergence(run)
    if run.settings.versions == "vector" and run.settings.strategy != "leader":
        return all(disks.keeps_concurrent_writes(key, run.sim.now_us) for key in observe(run.changes).values())
    names = [*observe(run.changes)]
    for _ in range(20):  # An election may be in progress.
        start_us = run.sim.now_us
        run.do(
            *(Read(client, key) for client, key in zip(cycle("AB"), names)),
            40 * MS + 4 * run.settings.far_us * bool(run.settings.datacenters),
        )
        keys = [
            [
                replace(call, kind="write") if call.writes else call
                for call in key.calls
                if call.writes or call.start == start_us
            ]
            for key in observe(run.changes).values()
        ]
        if sum(not call.writes for calls in keys for call in calls) == len(names):
            is_outranked = _reads_an_older_write(run, start_us) and not _has_a_stated_exception(run)
            return all(map(is_linearizable, keys)) and not is_outranked
    return False  # A value that no one can read is lost, too.


def _stays_deleted(run: ObservedRun) -> bool:
    run.do(SkipTime(11 * DAY), Compact(), Repair(), 50 * MS, Compact(), Repair(), 50 * MS)
    has_vectors, keys = run.settings.versions == "vector", observe(run.changes)
    return all(disks.stays_deleted(keys[name], run.sim.replicas_of(name), has_vectors=has_vectors) for name in keys)


def _changes_count_once(run: ObservedRun) -> bool:
    run.do(Configure(gossip_every_us=20 * MS))
    is_right = disks.has_right_sum if run.settings.datatype == "counter" else disks.has_right_items
    return _convergence(run) and all(is_right(key, run.stored(name)) for name, key in observe(run.changes).items())


def _convergence(run: ObservedRun) -> bool:
    for _ in range(100):
        keys = observe(change for change in run.sim.snapshot() if change.kind == "record")
        if all(disks.have_converged(key, run.sim.replicas_of(name)) for name, key in keys.items()):
            return True
        run.wait(100 * MS)
    return False


CHECKS: dict[Guarantee, Callable[[ObservedRun], bool]] = {
    "linearizability": _everywhere(is_linearizable, lambda _: True),
    "monotonic_reads": _monotonic_reads,
    "fresh_reads": _fresh_reads,
    "read_your_writes": _read_your_writes,
    "no_lost_writes": _no_lost_writes,
    "stays_deleted": _stays_deleted,
    "one_winner": _one_winner,
    "changes_count_once": _changes_count_once,
    "convergence": _convergence,
}


# What holds in every run, whatever its rule is


def _writes_take_effect_once(run: ObservedRun) -> bool:
    """Check that no write has two versions. A new leader may number it again."""
    if run.settings.strategy == "leader":
        return True
    messages = (change.fields for change in run.changes if isinstance(change.fields, MessageState))
    sent = {(message.operation, message.version) for message in messages if message.type == "put_request"}
    return len(sent) == len(dict(sent))


def _refused_writes_never_take_effect(run: ObservedRun) -> bool:
    keys = observe(run.changes).values()
    return all({*key.authors.values()} <= {call.name for call in key.calls if call.writes} for key in keys)


def _logs_match(run: ObservedRun) -> bool:
    """Check Raft's Log Matching Property. Without it, a follower acknowledges entries that it doesn't have."""
    cluster = run.sim._cluster
    logs = [node.storage.log for node in cluster.nodes.values() if cluster.protocol.has_leader]
    entries = (pair for log, other in combinations(logs, 2) for pair in zip(log, other, strict=False))
    return all(entry == other for entry, other in entries if entry.ballot == other.ballot)


def _nodes_vote_once_in_a_term(run: ObservedRun) -> bool:
    """Check what Raft's Election Safety rests on. A node that loses its disk forgets its vote."""
    notes = (change.fields for change in run.changes if isinstance(change.fields, NoteState))
    ballots = (note.facts for note in notes if note.code in ("votes", "campaigns"))
    votes = {((facts["node"], facts["term"]), facts.get("candidate", facts["node"])) for facts in ballots}
    return len(votes) == len(dict(votes)) or any(_takes_copies_away(command) for _, command in run.log)


def _changes_come_to_an_end(run: ObservedRun) -> bool:
    """Check that no hint, joining node, or leaving node is left. A cluster that has lost its leader needs a new one."""
    for _ in range(20):
        has_hints = any(change.kind == "hint" for change in run.sim.snapshot())
        if not has_hints and all(node.status == "up" for node in run.nodes.values()):
            return True
        run.wait(100 * MS)
    return run.settings.strategy == "leader" and "lost_disks" in run.faults and not run.leaders


def _no_quorum_can_miss_a_value(run: ObservedRun) -> bool:
    return not run.was_at_risk


INVARIANTS = (
    _no_quorum_can_miss_a_value,
    _changes_come_to_an_end,
    _writes_take_effect_once,
    _refused_writes_never_take_effect,
    _logs_match,
    _nodes_vote_once_in_a_term,
)


def broken(run: ObservedRun) -> Iterator[str]:
    """End the faults, and yield the name of each invariant that doesn't hold, and of the guarantee if it doesn't."""
    run.end_faults()
    yield from (holds.__name__.lstrip("_") for holds in INVARIANTS if not holds(run))
    if not CHECKS[run.rule.guarantee](run):
        yield run.rule.guarantee


def violates(rule: Rule, seed: int, change: str | None = None) -> bool:
    """Run a cluster that a rule applies to, and return True if the guarantee is violated.

    Args:
        change: A need that the cluster lacks, or a fault that the rule doesn't cover. Without one, the invariants
            count, too.
    """
    failures = set(broken(_random_run(rule, seed, change)))
    return rule.guarantee in failures if change else bool(failures)


def _random_run(rule: Rule, seed: int, change: str | None) -> Run:
    return Run(rule, seed, without=change) if change in rule.needs else Run(rule, seed, fault=change)


def _settings_in(run: ObservedRun) -> list[ClusterState]:
    return [change.fields for change in run.changes if isinstance(change.fields, ClusterState)]


def _differs_only_by(run: ObservedRun, change: str | None) -> bool:
    """Return True if a cluster always had all that its rule needs, apart from this change."""
    rule = run.rule
    unmet = (change,) if change in rule.needs else ()
    history = _settings_in(run)
    if change in CAVEATS and change not in caveats(rule.guarantee, history[0]):
        return False
    return history[0].strategy in rule.strategies and all(
        missing(rule, settings) == unmet and is_possible(settings) and settings.datatype == rule.datatype
        for settings in history
    )


def has_known_violation(rule: Rule, change: str) -> bool:
    """Return True if ``violations`` has a script for this change, and it does violate the guarantee."""
    script = VIOLATIONS.get(name_of(rule), {}).get(change)
    if script is None:
        return False
    run = script.play(rule)
    run.faults.add(change)
    return _differs_only_by(run, change) and rule.guarantee in broken(run)


# The needs with which a caveat can't occur.
_RULED_OUT = {
    "late_write": "keeps_tombstones",
    "expired_hints": "strict_quorums",
    "unseen_write": "version_vectors",
    "two_leaders": "leader_reads",
}


def changes(rule: Rule) -> tuple[str, ...]:
    """Return everything that breaks a guarantee: each missing need, each caveat, and each fault not covered."""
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
    stated = PROTOCOLS[rule.strategies[0]].guarantees.caveats
    possible = (
        name for name in stated if rule.guarantee in stated[name].guarantees and _RULED_OUT.get(name) not in rule.needs
    )
    return (*rule.needs, *possible, *(fault for fault in faults if fault not in rule.faults))


def find(rule: Rule, seeds: Iterable[int], change: str | None = None) -> int | None:
    """Return the first of these seeds that violates the guarantee."""
    return next((seed for seed in seeds if violates(rule, seed, change)), None)


def shortest(run: ObservedRun, failure: str, change: str | None = None) -> Script:
    """Return a short script that breaks the same guarantee or invariant as a run, in the same row of the table."""
    original = _settings_in(run)[0]

    def still_fails(script: Script) -> bool:
        try:
            shorter = script.play(run.rule)
        except Refused:
            return False
        shorter.faults = run.faults
        settings = _settings_in(shorter)[0]
        # Next to other quorums, those of a step could be too small, and be the real cause.
        if _quorums(settings) != _quorums(original) and any(map(_sets_quorum, script.steps)):
            return False
        is_fair = is_same_row(run.rule, original, settings) and _differs_only_by(shorter, change)
        return is_fair and failure in broken(shorter)

    return shrink(script_of(run), still_fails)


def _quorums(settings: ClusterState) -> tuple[object, ...]:
    return *settings.quorums, settings.write_level, settings.read_level


def _sets_quorum(step: object) -> bool:
    return any(getattr(step, field, None) for field in ("n", "w", "r", "level"))


def name_of(rule: Rule) -> str:
    return f"{rule.guarantee} ({', '.join(rule.strategies)}) with {', '.join(rule.needs)}"


def new_violation(rule: Rule, change: str) -> Script | None:
    """Search for a script that violates a rule's guarantee with this change."""
    seed = find(rule, range(TRIES), change)
    return None if seed is None else shortest(_random_run(rule, seed, change), rule.guarantee, change)
