"""The known ways to break a guarantee without a leader, scaled to any cluster.

A *plan* is a list of operations and faults. Its operations are called op1, op2, and so on, and each waits for the one
before, unless that is ``Overlapping``. OLD and NEW are two writes of client A, and READ is a read of client B.
A plan is only a guess: the caller runs it, and keeps it if it breaks the guarantee.
"""

from collections.abc import Iterable, Iterator

from msgspec import structs

from engine.cluster import ClientRequest, protocol_of
from engine.model.changes import ClusterState
from engine.model.commands import (
    AddItem,
    Compact,
    Crash,
    Delete,
    Drop,
    Hold,
    Increment,
    Partition,
    Read,
    Repair,
    Restart,
    Skew,
    SkipTime,
    Wipe,
    Write,
)
from engine.model.guarantees import LOST_DISKS_REASON, Attempt
from engine.model.plans import (
    NEW,
    OLD,
    READ,
    STORED,
    Gap,
    Intercept,
    Overlapping,
    Plan,
    intercept,
    released,
    via,
    wipe_all,
)
from engine.model.units import DAY, MS, SECOND, Us
from engine.protocols.quorum.messages import GetRequest, GossipDelta, GossipPush, Handoff, PutRequest, RepairRequest

# The earlier of two writes. It's from B, who wins if two counters are equal, so it can outrank the later one.
FIRST = Write("B", "x", "apple")
DELETE = Delete("A", "x")
# A clock that is this far ahead gives its write a later timestamp than the next write gets.
CLOCK_AHEAD_US = 50 * MS


def plans(attempt: Attempt) -> Iterator[Plan]:
    """Yield the plans for an attempt. Raises KeyError for an unknown caveat."""
    if attempt.caveat:
        return _with_caveat(attempt)
    if attempt.reason == LOST_DISKS_REASON:
        return _lost_disks(attempt)
    match attempt.guarantee:
        case "stays_deleted":
            return _missed_delete(attempt)
        case "availability":
            return _one_crash(attempt)
        case "monotonic_reads":
            return _read_goes_back(attempt)
        case _ if attempt.reason == "one_copy":
            return _only_copy_lost(attempt)
        case "fresh_reads":
            return _missed_write(attempt)
        case _:
            return _outranked_write(attempt)


def keep_behind(nodes: Iterable[str], action: type[Hold | Drop] = Hold, write: str | None = None) -> list[Intercept]:
    """Stop whatever carries a value to these nodes. With the ID of a ``write``, other writes still get through."""
    return [
        Intercept(action, kind.type, node, write if kind is PutRequest else None)
        for node in nodes
        for kind in (PutRequest, RepairRequest, Handoff, GossipDelta, GossipPush)
    ]


def distance_us(settings: ClusterState) -> Us:
    """Return how much longer a message to a far node takes, or 0 if no node is far."""
    return settings.far_us if len(settings.datacenters) > 1 else 0


def settling(settings: ClusterState) -> Gap:
    """Wait until a write has reached all replicas, also far ones. That takes up to two round trips."""
    return Gap(STORED.us + 4 * distance_us(settings))


def grace_period(settings: ClusterState) -> Plan:
    """Wait until tombstones may be purged."""
    return [settling(settings), SkipTime(min(settings.gc_grace_us, 365 * DAY) + DAY), Gap(MS)]


def repair(settings: ClusterState) -> Plan:
    """Run a repair to its end."""
    return [Gap(MS), Repair(), Gap(2 * settling(settings).us)]


def _with_caveat(attempt: Attempt) -> Iterator[Plan]:
    """Yield the plans that show an exception to a guarantee that the cluster has."""
    settings = attempt.settings
    replicas = attempt.replicas
    settle = settling(settings)
    skip_grace = grace_period(settings)
    run_repair = repair(settings)
    match attempt.caveat:
        case "wrong_clock" if attempt.guarantee != "monotonic_reads":
            yield from _outranked_write(attempt)
        case "wrong_clock" | "unseen_write":
            for holders in _few_nodes(attempt):
                yield from _unseen_write(attempt, holders)
        case "early_expiry":
            fast_clocks = [Skew(node, 30 * SECOND) for node in replicas]
            first_read = [READ] if attempt.guarantee == "monotonic_reads" else []
            yield [structs.replace(OLD, ttl_us=10 * SECOND), settle, *first_read, *fast_clocks, Gap(MS), READ]
        case "expired_hints":
            changes = {"register": OLD, "counter": Increment("A", "x"), "set": AddItem("A", "x", "apple")}
            away = replicas if settings.write_to == "all" else replicas[: settings.w]
            yield [*map(Crash, away), changes[settings.datatype], *skip_grace, *map(Restart, away), settle, READ]
        case "late_write":
            compaction = [] if settings.auto_compaction else [Compact()]
            delete_and_purge = [Delete("B", "x"), *skip_grace, *run_repair, *compaction, Gap(MS)]
            for node in reversed(replicas):
                delay = intercept(Hold, PutRequest.type, [node], "op1")
                yield [*delay, OLD, *run_repair, READ, *delete_and_purge, *released(delay), settle, *run_repair, READ]
            # A single node never misses its own write, but the client's request can be late.
            delay = intercept(Hold, ClientRequest.type, replicas, "op1")
            yield [*delay, OLD, *delete_and_purge, *released(delay), settle, *run_repair, READ]
        case _:
            raise KeyError(attempt.caveat)


def _few_nodes(attempt: Attempt) -> list[tuple[str, ...]]:
    """Return groups of nodes to keep a write to. Their first one coordinates it, and each seed has another."""
    settings = attempt.settings
    # Of two equal counters, that of the higher name wins.
    nodes = sorted(attempt.others(), key=lambda node: (node in attempt.replicas, node), reverse=True)
    first = nodes[(attempt.seed - 1) % len(nodes)]
    near = next((datacenter.nodes for datacenter in settings.datacenters if first in datacenter.nodes), ())
    nodes.sort(key=lambda node: (node != first, node not in attempt.replicas, node not in near))
    after_read_repair = settings.n - settings.r + 1
    return [tuple(nodes[:size]) for size in sorted({1, settings.w, after_read_repair}) if 0 < size < len(nodes)]


def _unseen_write(attempt: Attempt, holders: tuple[str, ...]) -> Iterator[Plan]:
    """Keep a write to a few nodes. A later one gets a lower version, and loses as soon as a read asks those, too."""
    settings = attempt.settings
    protocol = protocol_of(settings)
    others = attempt.others(holders)
    near = holders[0] if protocol.has_coordinator else None
    far = others[(attempt.seed - 1) // 2 % len(others)] if protocol.has_coordinator else None
    read_all = Read("B", "x", level="ALL") if "read_level" in protocol.settings else Read("B", "x", r=settings.n)

    fast_clocks = [Skew(actor, 10 * SECOND) for actor in ("B", holders[0])] if settings.versions == "clock" else []
    delays = [step for step in keep_behind(others, Hold, "op1") if step.type != RepairRequest.type]
    first_write: Plan = [*fast_clocks, Gap(MS), *delays, structs.replace(FIRST, via=near)]
    later: Plan = [structs.replace(NEW, via=far)]
    if attempt.guarantee == "monotonic_reads":
        later.append(Read("A", "x", via=far))

    # If the first write gets no OK, it takes a read to make it known.
    for reads in ([], [Read("B", "x", via=near)], [read_all]):
        no_repairs = intercept(Hold, RepairRequest.type, others, "op2") if reads else []
        later_ids = [f"op{2 + len(reads) + place}" for place in range(len(later))]
        detours = [step for name in later_ids for step in intercept(Hold, GetRequest.type, holders, name)]
        # Without a replica among its holders, the first write has yet to arrive.
        arrival = [] if holders[0] in attempt.replicas else [*released(delays), settling(settings)]
        yield [*first_write, *no_repairs, *reads, *detours, *later, *arrival, structs.replace(read_all, client="A")]


def _missed_delete(attempt: Attempt) -> Iterator[Plan]:
    """Let a replica miss a delete. Once the others have purged the tombstone, a repair brings the value back."""
    settings = attempt.settings
    replicas = attempt.replicas
    settle = settling(settings)
    purge = grace_period(settings)
    if not settings.auto_compaction:
        purge += [Compact(), Gap(MS)]
    delete_and_purge = [DELETE, *purge]
    repair_and_read = [Repair(), settle, READ]

    candidates = [replicas[-1], replicas[0]]
    # A level may only be able to spare a node in one data center, so try one of each.
    for datacenter in settings.datacenters:
        candidates += [node for node in replicas if node in datacenter.nodes][:1]
    for node in dict.fromkeys(candidates):
        yield [OLD, settle, Crash(node), Gap(MS), *delete_and_purge, Restart(node), Gap(MS), *repair_and_read]
    # The delete may need that node to learn the latest version.
    yield [OLD, settle, *keep_behind(replicas[-1:], Drop, "op2"), *delete_and_purge, *repair_and_read]

    outsiders = attempt.others(replicas)
    if outsiders and (settings.sloppy or settings.write_level == "ANY"):
        # The delete is OK without any replica, and its hints expire.
        delete = via(DELETE, outsiders[0]) if protocol_of(settings).has_coordinator else DELETE
        yield [OLD, settle, *keep_behind(replicas, Drop, "op2"), delete, *purge, *repair_and_read]


def _contacted(attempt: Attempt, operations: Plan) -> tuple[list[str], list[str]]:
    """Run operations without faults. Return the nodes that op2 writes to, and those that the last read waits for."""
    write_nodes = attempt.recipients(operations, PutRequest.type, "op2") or list(attempt.replicas)
    read_nodes = attempt.recipients(operations, GetRequest.type, f"op{len(operations)}") or list(attempt.replicas)
    replies = 1 if attempt.settings.read_from == "one" else attempt.settings.r
    return write_nodes, read_nodes[:replies]


def _one_crash(attempt: Attempt) -> Iterator[Plan]:
    """Crash a node that the next write or read needs."""
    write_nodes, read_nodes = _contacted(attempt, [OLD, NEW, READ])
    yield [OLD, Crash(write_nodes[0]), Gap(MS), NEW]
    yield [OLD, Crash(read_nodes[0]), Gap(MS), READ]
    # A blocking read repair has to wait for the node.
    yield [OLD, Crash(attempt.replicas[-1]), Gap(MS), NEW, READ]


def _read_goes_back(attempt: Attempt) -> Iterator[Plan]:
    """Let a write reach only some replicas. The first read asks one of them, and the second read doesn't."""
    settings = attempt.settings
    write_nodes, read_nodes = _contacted(attempt, [OLD, NEW, READ, READ])
    partial_write = [Overlapping(NEW), STORED]

    detour = intercept(Hold, GetRequest.type, read_nodes[:1], "op3") if settings.read_from == "all" else []
    yield [OLD, *keep_behind(read_nodes), *partial_write, *detour, READ, READ]

    if settings.session == "sticky":
        # Only the client's own replica gets the write, and then the client has to switch.
        home = read_nodes[0]
        read_and_switch = [READ, Crash(home), Gap(MS), READ]
        yield [OLD, *keep_behind(attempt.others([home])), *partial_write, *read_and_switch]
        if settings.read_repair == "blocking":
            # The first read repairs most replicas, so the client has to switch to one that it missed.
            for node in attempt.others([home]):
                yield [OLD, *keep_behind([node]), *partial_write, *read_and_switch]

    if settings.write_to == "exact":
        yield [OLD, NEW, READ, *intercept(Hold, GetRequest.type, write_nodes, "op4"), READ]

    other_side = attempt.others(read_nodes)
    if other_side and protocol_of(settings).has_coordinator:
        partition = Partition((tuple(read_nodes), tuple(other_side)))
        write = Overlapping(via(NEW, other_side[0]))
        yield [OLD, partition, Gap(MS), write, STORED, via(READ, other_side[0]), via(READ, read_nodes[0])]

    if settings.sloppy:
        # Even if enough replicas have the write, the second read can get its quorum from the rest and the fallbacks.
        enough = settings.n - len(read_nodes) + 1
        stale_nodes = [*attempt.replicas[enough:], *attempt.others(attempt.replicas)]
        to_fallbacks = intercept(Hold, GetRequest.type, attempt.others(stale_nodes), "op4")
        yield [OLD, *keep_behind(stale_nodes), *partial_write, READ, *to_fallbacks, READ]


def _only_copy_lost(attempt: Attempt) -> Iterator[Plan]:
    """Let a write reach one node, and wipe that node's disk."""
    write_nodes, _ = _contacted(attempt, [OLD, NEW, READ])
    holder = write_nodes[0]
    yield [OLD, *keep_behind(attempt.others([holder]), Drop), NEW, Wipe(holder)]


def _lost_disks(attempt: Attempt) -> Iterator[Plan]:
    """Wipe the disks that have a write. A deleted value only comes back if one replica has missed the delete."""
    if attempt.guarantee != "stays_deleted":
        yield from wipe_all(attempt.guarantee, attempt.replicas)
        return
    for node in reversed(attempt.replicas):
        wipes = [Wipe(other) for other in attempt.replicas if other != node]
        yield [OLD, Crash(node), Gap(MS), DELETE, Restart(node), *wipes, *repair(attempt.settings), READ]


def _missed_write(attempt: Attempt) -> Iterator[Plan]:
    """Keep a write from the nodes that the next read waits for."""
    write_nodes, read_nodes = _contacted(attempt, [OLD, NEW, READ])
    yield [OLD, *keep_behind(read_nodes), NEW, READ]

    # A coordinator never misses its own write, so that needs another one.
    other_side = attempt.others(read_nodes)
    if other_side and protocol_of(attempt.settings).has_coordinator and write_nodes[0] in read_nodes:
        detours = intercept(Hold, GetRequest.type, other_side, "op3")
        yield [OLD, *keep_behind(read_nodes), via(NEW, other_side[0]), *detours, via(READ, read_nodes[0])]


def _outranked_write(attempt: Attempt) -> Iterator[Plan]:
    """Give the later of two writes the lower version: with a fast clock, or by hiding the earlier one from it."""
    settings = attempt.settings
    read_all = structs.replace(READ, r=settings.n)
    if settings.versions == "clock":
        if settings.timestamps == "client" or not protocol_of(settings).has_coordinator:
            yield [Skew("B", CLOCK_AHEAD_US), Gap(MS), FIRST, NEW, read_all]
        else:
            yield [Skew("n1", CLOCK_AHEAD_US), Gap(MS), via(FIRST, "n1"), NEW, read_all]
        return

    # Keep the first write from the nodes that the second one asks for the latest version.
    asked_nodes = attempt.recipients([FIRST, NEW], GetRequest.type, "op2")[: settings.r]
    yield [*intercept(Hold, PutRequest.type, asked_nodes, "op1"), FIRST, NEW, read_all]

    # Or let it reach only w nodes, and keep the second one from asking those.
    holders = attempt.recipients([FIRST, NEW], PutRequest.type, "op1")[: settings.w]
    delays = [step for step in keep_behind(attempt.others(holders), Hold, "op1") if step.type != RepairRequest.type]
    delays += intercept(Hold, GetRequest.type, holders, "op2")
    yield [*delays, FIRST, NEW, read_all]
