"""The known ways to break a guarantee with consistency levels and with Paxos, scaled to any cluster.

A *plan* is a list of operations and faults. Its operations are called op1, op2, and so on. OLD and NEW are writes of
client A. FIRST is a write of client B, and READ is its read. A plan is only a guess: the caller runs it, and tries the
next seed unless it breaks the guarantee.
"""

from collections.abc import Iterator, Sequence
from itertools import product
from typing import NamedTuple

from msgspec import structs

from engine.model.changes import ClusterState
from engine.model.commands import CompareAndSet, Crash, Delete, Drop, Heal, Hold, Partition, Read, Restart, Skew, Wipe
from engine.model.datacenters import datacenter_of
from engine.model.guarantees import LOST_DISKS_REASON, Attempt
from engine.model.plans import NEW, OLD, READ, STORED, Gap, Overlapping, Plan, intercept, released, via
from engine.model.settings import majority
from engine.model.units import MS
from engine.model.values import Level
from engine.protocols.levels import can_be_left_out, quorums_of
from engine.protocols.paxos.messages import Commit, Prepare, Propose
from engine.protocols.quorum import known_violations as quorum
from engine.protocols.quorum.known_violations import (
    CLOCK_AHEAD_US,
    FIRST,
    distance_us,
    grace_period,
    keep_behind,
    repair,
)
from engine.protocols.quorum.messages import PutRequest, RepairRequest
from engine.protocols.tally import Quorum

READ_ALL = structs.replace(READ, level="ALL")


class _Miss(NamedTuple):
    """How two requests miss each other: the coordinator of each, and the replicas that only the second one reaches."""

    first: str
    second: str
    stale_nodes: list[str]


def plans(attempt: Attempt) -> Iterator[Plan]:
    """Yield the plans for an attempt. Deletes, TTLs, and lost disks work as without levels.

    Raises KeyError for an unknown caveat.
    """
    if attempt.caveat in ("expired_proposal", "unfinished_proposal"):
        return _unfinished_commit(attempt)
    if attempt.caveat == "local_serial_read":
        return _local_serial_read(attempt)
    if attempt.caveat == "wrong_clock" and attempt.guarantee != "monotonic_reads":
        return _fast_clock(attempt)
    if attempt.caveat or attempt.guarantee == "stays_deleted" or attempt.reason == LOST_DISKS_REASON:
        return quorum.plans(attempt)
    if attempt.guarantee == "availability":
        return _one_crash(attempt)
    if attempt.reason == "one_copy":
        return _only_copy_lost(attempt)
    if attempt.reason == "clocks":
        return _fast_clock(attempt)
    if attempt.guarantee == "fresh_reads":
        return _missed_write(attempt)
    if attempt.guarantee == "monotonic_reads":
        return _read_goes_back(attempt)
    return _outranked_write(attempt)


# Paxos


def _unfinished_commit(attempt: Attempt) -> Iterator[Plan]:
    """Let a majority accept a compare-and-set, but lose its commit. It then expires, or is finished much too late."""
    settings = attempt.settings
    # Only the coordinator stores it, and goes down. If a majority needs all replicas, it has to be none of them.
    holders = [attempt.replicas[0]] if len(attempt.replicas) > 2 else []
    coordinators = holders or attempt.others(attempt.replicas)
    if not coordinators:
        return
    coordinator = coordinators[0]
    stale_nodes = [node for node in attempt.replicas if node not in holders]
    claim = [
        *intercept(Drop, Commit.type, stale_nodes, "op1"),
        *keep_behind(stale_nodes, Drop, "op1"),
        CompareAndSet("A", "x", "apple", via=coordinator, level="ONE" if holders else "ANY", serial_level="SERIAL"),
    ]
    crash: Plan = [*map(Crash, holders), _until_detected(settings)]

    if attempt.caveat == "expired_proposal":
        second_claim = CompareAndSet("B", "x", "pear", via=stale_nodes[0], level="ONE")
        yield [*claim, *crash, *grace_period(settings), second_claim]
    else:
        overwrite = [Delete("A", "x")] if attempt.guarantee == "stays_deleted" else [NEW, READ_ALL]
        serial_read = Read("B", "x", stale_nodes[0], level="SERIAL")
        yield [*claim, *overwrite, *crash, serial_read, *map(Restart, holders), *repair(settings), READ]


def _local_serial_read(attempt: Attempt) -> Iterator[Plan]:
    """Keep a proposal from a data center's majority, and read there. After that, a second compare-and-set wins, too."""
    settings = attempt.settings
    left_out = next(datacenter for datacenter in settings.datacenters if can_be_left_out(datacenter, settings))
    local = [node for node in attempt.replicas if node in left_out.nodes][: majority(left_out.n)]
    writer, *rest = (node for node in attempt.replicas if node not in local)
    yield [
        *intercept(Drop, Propose.type, local, "op1"),
        *intercept(Drop, Commit.type, [*local, *rest], "op1"),
        *intercept(Drop, Prepare.type, [writer, *rest], "op2"),
        *keep_behind([*local, *rest], Drop),
        CompareAndSet("A", "x", "apple", via=writer, level="ONE"),
        Crash(writer),
        _until_detected(settings),
        via(READ, local[0]),
        CompareAndSet("B", "x", "pear", via=local[0], level="ONE"),
    ]


# Consistency levels


def _one_crash(attempt: Attempt) -> Iterator[Plan]:
    """Crash a node, and let each client write or read. A level that can never be met needs no crash."""
    settings = attempt.settings
    setup: Plan = []
    if attempt.reason != "never":
        node = _in_turn(attempt, attempt.others())
        setup = [OLD, _until_stored(settings), Crash(node), _until_detected(settings)]
    for client, operation in product(attempt.clients, (NEW, READ)):
        yield [*setup, structs.replace(operation, client=client)]


def _only_copy_lost(attempt: Attempt) -> Iterator[Plan]:
    """Let a write reach only its coordinator, and wipe that node's disk."""
    node = _in_turn(attempt, _coordinators(attempt, "A"))
    yield [OLD, _until_stored(attempt.settings), *keep_behind(attempt.others([node]), Drop), via(NEW, node), Wipe(node)]

    outsiders = attempt.others(attempt.replicas)
    if outsiders and attempt.settings.write_level == "ANY" and not attempt.settings.hint_window_us:
        # There isn't even a hint, so no disk has to be lost.
        yield [*keep_behind(attempt.replicas, Drop), via(NEW, outsiders[0])]
        yield [*_cut_off(attempt, outsiders[:1]), via(NEW, outsiders[0])]


def _fast_clock(attempt: Attempt) -> Iterator[Plan]:
    """Give the earlier of two writes the later timestamp, whether that comes from its client or its coordinator."""
    node = _in_turn(attempt, _coordinators(attempt, "A"))
    ahead_us = CLOCK_AHEAD_US + 10 * distance_us(attempt.settings)
    yield [Skew("B", ahead_us), Skew(node, ahead_us), Gap(MS), via(FIRST, node), NEW, READ_ALL]


def _missed_write(attempt: Attempt) -> Iterator[Plan]:
    """Keep a write from the replicas that the next read asks."""
    settings = attempt.settings
    miss = _find_miss(attempt, settings.write_level)
    if miss is None:
        return
    writes = [via(OLD, miss.first), _until_stored(settings), *keep_behind(miss.stale_nodes), via(NEW, miss.first)]
    yield [*writes, via(READ, miss.second)]
    yield [*writes, *_cut_off(attempt, miss.stale_nodes), via(READ, miss.second)]


def _read_goes_back(attempt: Attempt) -> Iterator[Plan]:
    """Let one read find an unfinished write, and let the next read ask only replicas that lack it."""
    settings = attempt.settings
    # A blocking repair leaves the write on all replicas that the first read asks. Otherwise, one is enough.
    miss = _find_miss(attempt, settings.read_level if settings.read_repair == "blocking" else "ONE")
    if miss is None:
        return
    wait = _until_stored(settings)
    writes = [via(OLD, miss.first), wait, *keep_behind(miss.stale_nodes), Overlapping(via(NEW, miss.first)), wait]
    fresh_read = via(READ, miss.first)
    stale_read = via(READ, miss.second)
    partition = _cut_off(attempt, miss.stale_nodes)
    yield [*writes, fresh_read, stale_read]
    yield [*writes, fresh_read, *partition, stale_read]
    yield [*writes, *partition, fresh_read, stale_read]


def _outranked_write(attempt: Attempt) -> Iterator[Plan]:
    """Keep B's writes from the replicas that A asks for the latest version, so that A's write gets a lower one."""
    settings = attempt.settings
    miss = _find_miss(attempt, settings.write_level)
    if miss is None:
        return
    delays = intercept(Hold, PutRequest.type, miss.stale_nodes, "op1")
    delays += intercept(Hold, PutRequest.type, miss.stale_nodes, "op2")
    delays += [step for step in keep_behind(miss.stale_nodes) if step.type not in (PutRequest.type, RepairRequest.type)]
    first_write = via(FIRST, miss.first)
    later_write = via(NEW, miss.second)

    # After two writes, the counter is higher than the next writer's, however a tie ends.
    two_writes = [*delays, first_write, structs.replace(first_write, value="fig")]
    yield [*two_writes, later_write, READ_ALL]
    yield [*two_writes, *_cut_off(attempt, miss.stale_nodes), later_write, Heal(), Gap(MS), READ_ALL]
    if settings.write_level == "ANY":
        # The earlier write is only a hint, and reaches the replicas after the later one.
        hinted_write = structs.replace(first_write, value="plum")
        yield [*delays, hinted_write, later_write, *released(delays), _until_stored(settings), READ_ALL]


# Steps of plans


def _until_stored(settings: ClusterState) -> Gap:
    return Gap(STORED.us + 5 * distance_us(settings))


def _until_detected(settings: ClusterState) -> Gap:
    return Gap(MS + settings.detect_after_us)


def _cut_off(attempt: Attempt, nodes: list[str]) -> Plan:
    """Separate these nodes from the others, so that a coordinator among them can only ask them."""
    return [Partition((tuple(attempt.others(nodes)), tuple(nodes))), _until_detected(attempt.settings)]


# Choosing nodes


def _in_turn[T](attempt: Attempt, choices: Sequence[T]) -> T:
    """Return the first choice for seed 1, the second for seed 2, and so on, in a cycle."""
    return choices[(attempt.seed - 1) % len(choices)]


def _coordinators(attempt: Attempt, client: str) -> list[str]:
    """Return the first replica of each data center, beginning with the client's, and then the second of each."""
    datacenters = sorted(attempt.settings.datacenters, key=lambda datacenter: client not in datacenter.clients)
    if not datacenters:
        return list(attempt.replicas[:2])
    groups = [[node for node in attempt.replicas if node in datacenter.nodes] for datacenter in datacenters]
    return [group[index] for index in (0, 1) for group in groups if index < len(group)]


def _find_miss(attempt: Attempt, level: Level) -> _Miss | None:
    """Return a way for a read to miss an earlier request at this level, or None. Each seed tries other coordinators."""
    first_client, second_client = ("B", "A") if attempt.guarantee == "no_lost_writes" else ("A", "B")
    first_coordinators = _coordinators(attempt, first_client)
    if level == "ANY":
        # A coordinator that is a replica would store the write.
        first_coordinators += attempt.others(attempt.replicas)[:1]
    misses = []
    for second, first in product(_coordinators(attempt, second_client), first_coordinators):
        stale_nodes = _stale_quorum(attempt, level, first, second)
        if stale_nodes and first not in stale_nodes:
            misses.append(_Miss(first, second, stale_nodes))
    return _in_turn(attempt, misses) if misses else None


def _stale_quorum(attempt: Attempt, level: Level, writer: str, reader: str) -> list[str]:
    """Return replicas that are enough for a read, and that a write at this level can do without, or an empty list.

    ``writer`` and ``reader`` are the coordinators. The reader asks itself, and then the replicas near it.
    """
    write_quorums = () if level == "ANY" else _quorums_via(attempt, level, writer)
    read_quorums = _quorums_via(attempt, attempt.settings.read_level, reader)
    datacenter = datacenter_of(attempt.settings.datacenters, reader)
    near = datacenter.nodes if datacenter else ()

    stale_nodes: set[str] = set()
    for node in sorted(attempt.replicas, key=lambda node: (node != reader, node not in near, node == writer)):
        helps_read = any(node in unmet.replicas for unmet in _unmet(read_quorums, stale_nodes))
        left_for_write = set(attempt.replicas) - stale_nodes - {node}
        if helps_read and not _unmet(write_quorums, left_for_write):
            stale_nodes.add(node)

    if reader not in stale_nodes or _unmet(read_quorums, stale_nodes):
        return []
    return [node for node in attempt.replicas if node in stale_nodes]


def _quorums_via(attempt: Attempt, level: Level, coordinator: str) -> tuple[Quorum, ...]:
    datacenters = attempt.settings.datacenters
    home = datacenter_of(datacenters, coordinator)
    return quorums_of(level, attempt.replicas, datacenters, home.name if home else None)


def _unmet(quorums: tuple[Quorum, ...], nodes: set[str]) -> list[Quorum]:
    """Return the quorums for which these nodes aren't enough."""
    return [required for required in quorums if len(nodes.intersection(required.replicas)) < required.needed]
