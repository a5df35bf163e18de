"""Ask about each guarantee in every way, in random runs with every command, and compare with the second judge.

The second judge only knows the records at one moment. So it's asked after each moment, and gets hints and purged
tombstones as further disks. If its definitions leave the answer open, the run is undecided.
"""

from collections.abc import Iterator
from math import inf

from msgspec import structs

import quorumscope as qs
from engine import Scripted
from engine.checks.guarantees import promised_by
from engine.checks.judge import verdict_of
from engine.cluster import first_settings, has_siblings
from engine.counterexamples.claim import breach
from engine.counterexamples.fault_plan import Replay
from engine.model.changes import Change, OperationState, RecordState
from engine.model.guarantees import SearchableGuarantee
from engine.model.operations import writes
from tests.engine.properties.card import checked
from tests.engine.properties.guarantees import calls_with_versions
from tests.engine.properties.verdicts import small_run
from tests.judge import disks, sessions
from tests.judge.linearizability import is_linearizable
from tests.judge.observations import Call, Key, observe
from tests.support.learner_runs import learner_run
from tests.support.observed_run import ObservedRun
from tests.support.protocols import chain_replication

ON_THE_CARD: tuple[SearchableGuarantee, ...] = (
    "fresh_reads",
    "no_inversions",
    "monotonic_reads",
    "no_lost_writes",
    "stays_deleted",
    "one_winner",
    "changes_count_once",
)
PURGED = "purged"
# The disks alone don't show whether a write is lost.
OPEN = "open"


def _with_further_disks(changes: list[Change]) -> Iterator[Change]:
    """Yield what the second judge needs. Each hint and each purged tombstone becomes the record of a made-up node."""
    last_states = {}
    for change in changes:
        state = change.fields
        if change.kind == "hint":
            record = state and RecordState("", state.key, state.value, state.version, state.write, state.siblings or ())
            yield Change(change.at_us, "record", change.id.replace("/", " for ", 1), record)
        elif change.kind == "note" and state.code == "purged":
            tombstone = last_states[f"{state.facts['node']}/{state.facts['key']}"]
            yield Change(change.at_us, "record", f"{PURGED} {change.id}/{tombstone.key}", tombstone)
        elif change.kind in ("record", "operation", "cluster"):
            last_states[change.id] = state or last_states[change.id]
            yield change


def _broken_by_disks(key: Key, now: int, *, has_vectors: bool, has_leader: bool) -> Iterator[str]:
    """Yield the guarantees that are violated if the replicas settle on what the disks have now."""
    records = {record for node, disk in key.disks.items() if not node.startswith(PURGED) for record in disk.items()}
    acknowledged = [call for call in key.calls if call.writes and call.end < inf]
    if has_vectors:
        if not disks.keeps_concurrent_writes(key, now):
            # If only purged tombstones are left, no read can tell whether a later delete was lost.
            is_purged = not records and any(key.disks.values())
            last = max(acknowledged, key=lambda call: call.end)
            yield OPEN if is_purged and last.value is None else "no_lost_writes"
        return
    if not disks.is_durable(key):
        yield "no_lost_writes"
    unexpired = {write.name for write in acknowledged if write.value and write.due > now}
    # A value that expires too early may be purged in the same moment.
    candidates = records or {record for disk in key.disks.values() for record in disk.items()}
    if not candidates:
        return
    version, value = max(candidates, key=lambda record: (record[0], record[1] is None))
    author = key.authors[version]
    if value is None and author in unexpired:
        yield "no_lost_writes" if records else OPEN
    # A purged tombstone only stands for the writes that it could have deleted.
    deleted_by = max(call.end for call in key.calls if call.name == author)
    if not records and any(write.name in unexpired and write.start > deleted_by for write in acknowledged):
        has_later_delete = any(write.value is None and write.start > deleted_by for write in acknowledged)
        yield OPEN if has_later_delete else "no_lost_writes"
    if has_leader or not records:
        return

    # Unlike a client, the disks can tell two writes of one value apart.
    twins = {call.name for call in key.calls if call.writes and call.value == value} - {author}
    calls = [call for call in calls_with_versions(key) if call.name not in twins]
    if not disks.stays_deleted(Key(calls, {"all": {version: value}}), ["all"], has_vectors=False):
        yield "stays_deleted"
    read = Call("final", "anyone", "read", "", value, now + 1, now + 1, versions=(version,))
    purged = [(tombstone,) for node, disk in key.disks.items() if node.startswith(PURGED) for tombstone in disk]
    for write in acknowledged:
        was_deleted = any(tombstone >= write.versions for tombstone in purged)
        # An empty answer could be any expired write. But one that has this version can only be its author's.
        was_known = any(call.versions == (version,) and call.end < write.start for call in calls)
        if write.value != value and (was_known or sessions.is_older(read, write, calls)):
            yield OPEN if was_deleted else "no_lost_writes"


def second_opinions(run: ObservedRun) -> dict[str, bool]:
    """Return whether the second judge finds each guarantee violated, if it can tell."""
    all_settings = [change.fields for change in run.changes if change.kind == "cluster"]
    keys = observe(run.changes).values()
    if run.settings.datatype != "register":
        is_clean = all(is_linearizable(key.calls, run.settings.datatype) and disks.is_durable(key) for key in keys)
        has_removals = any(change.kind in ("record", "hint") and not change.fields for change in run.changes)
        is_certain = (
            is_clean and not has_removals and run.settings.merge == "crdt" and run.settings.write_level != "ANY"
        )
        return {"changes_count_once": False} if is_certain else {}

    opinions = {"one_winner": not all(is_linearizable([call for call in key.calls if call.writes]) for key in keys)}
    reads = [(call, key) for key in keys for call in key.calls if not call.writes]
    staleness = {None if read.versions[1:] else sessions.is_stale(read, key.calls) for read, key in reads}
    if True in staleness or None not in staleness:
        opinions["fresh_reads"] = True in staleness
    if staleness <= {False}:
        opinions["no_inversions"] = False

    kinds = {(has_siblings(settings), settings.strategy == "leader") for settings in all_settings}
    if not any(has_vectors for has_vectors, _ in kinds):
        opinions["monotonic_reads"] = not all(sessions.monotonic_reads(key.calls) for key in keys)
        pairs = ((first, read, key) for read, key in reads for first in key.calls if first.end < read.start)
        if any(not first.writes and sessions.is_older(read, first, key.calls) for first, read, key in pairs):
            opinions["no_inversions"] = True
    if len(kinds) == 1 and not _repeats_a_version(run):
        opinions |= _opinions_on_disks(run, *kinds.pop())
    return opinions


def _repeats_a_version(run: ObservedRun) -> bool:
    """Return True if two writes got the same version, as after a wipe. The second judge can't tell those apart."""
    records = (change.fields for change in run.changes if isinstance(change.fields, RecordState))
    authors = {((record.key, record.version), record.write) for record in records}
    return len(authors) > len(dict(authors))


def _opinions_on_disks(run: ObservedRun, has_vectors: bool, has_leader: bool) -> dict[str, bool]:
    """A guarantee is violated if the disks break it in the end, and holds if they never have."""
    changes = list(_with_further_disks(run.changes))
    ever: set[str] = set()
    latest: set[str] = set()
    for count, change in enumerate(changes, start=1):
        now = change.at_us
        ends_moment = count == len(changes) or changes[count].at_us > now
        # A write can be lost when it gets its OK, and be replaced in the same moment.
        state = change.fields
        is_ok_write = isinstance(state, OperationState) and state.outcome == "ok" and writes(state.type)
        if not ends_moment and not is_ok_write:
            continue
        keys = observe(changes[:count]).values()
        latest = {
            name for key in keys for name in _broken_by_disks(key, now, has_vectors=has_vectors, has_leader=has_leader)
        }
        ever |= latest
    # A write that one follower has discarded may still be on a node that's down.
    if OPEN in ever or any(change.kind == "note" and change.fields.code == "write_lost" for change in run.changes):
        ever.add("no_lost_writes")
    names = ["no_lost_writes"] if has_vectors or has_leader else ["no_lost_writes", "stays_deleted"]
    return {name: name in latest for name in names if name in latest or name not in ever}


def _in_python(run: ObservedRun) -> qs.Simulation:
    sim = qs.Simulation(run.scenario, run.sim.seed)
    for at_us, command in run.log:
        sim.run_until(at_us)
        sim.apply(command)
    sim.run_until(run.sim.now_us)
    return sim


def comparisons(run: ObservedRun) -> Iterator[tuple[str, str]]:
    """Yield the name of each comparison, and its problem, or "" if it has none."""
    card = {change.id: change.fields for change in checked(run.changes) if change.kind == "broken_guarantee"}
    sim = _in_python(run)
    script = tuple(Scripted(*entry) for entry in run.log)
    replay = Replay(structs.replace(run.scenario, script=script, ends_us=run.sim.now_us), run.sim.seed)
    # A search and a challenge call this function themselves.
    verdicts = {name: verdict_of(name, run.changes, run.sim) for name in ON_THE_CARD}
    opinions = second_opinions(run)
    has_compared = any(operation.compares for operation in qs.check(sim).history.operations)

    for name, verdict in verdicts.items():
        is_violated = verdict.word == "violated"
        answers = {"the card": bool(card.get(name) and card[name].operation)}
        if has_compared or name != "one_winner":
            answers["check"] = qs.check(sim, name).word == "violated"
        if promised_by(name, first_settings(run.scenario)) == (name,):
            answers["Show me"] = breach(name, replay) is not None
        if name in opinions and verdict.word != "unknown":
            answers["the second judge"] = opinions[name]
        others = [way for way, answer in answers.items() if answer != is_violated]
        confirmation = "confirmed" if "the second judge" in answers else "undecided"
        yield f"{name}: {verdict.word}, {confirmation}", f"{verdict.code}, unlike {others}" if others else ""


def mixed_run(seed: int) -> ObservedRun:
    return learner_run(seed) if seed % 3 == 0 else small_run(seed)


def compare(seed: int) -> list[str]:
    return disagreements(mixed_run(seed))


def disagreements(run: ObservedRun) -> list[str]:
    with chain_replication():
        return [f"{name}: {problem}" for name, problem in comparisons(run) if problem]
