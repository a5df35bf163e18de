"""The known ways to break a guarantee with a single leader, scaled to any cluster.

A *plan* is a list of operations and faults. OLD and NEW are two writes of client A, and READ is a read of client B.
"""

from collections.abc import Iterator

from engine.model.commands import Crash, Heal, Hold, Partition, Read, Wipe, Write
from engine.model.guarantees import LOST_DISKS_REASON, Attempt
from engine.model.plans import NEW, OLD, READ, STORED, Gap, Overlapping, Plan, intercept, via, wipe_all
from engine.model.settings import majority
from engine.model.units import MS, SECOND
from engine.protocols.leader.log_replication import Append


def plans(attempt: Attempt) -> Iterator[Plan]:
    """Yield the plans for an attempt. Each begins with a write through n1, which is the first leader."""
    guarantee = attempt.guarantee
    settings = attempt.settings
    nodes = attempt.others()
    follower = nodes[-1]
    first_write = via(OLD, "n1")
    # A follower waits for up to twice the election timeout, and then needs its votes.
    election = Gap(MS + 3 * settings.failover_us)

    def cut_off(count: int) -> Partition:
        """Separate this many nodes, including the leader, from the others."""
        return Partition((tuple(nodes[:count]), tuple(nodes[count:])))

    def make_known(write: Write, node: str) -> Plan:
        """Let a client learn about a write: by its OK, or for monotonic reads, by a read from a node."""
        return [write] if guarantee == "fresh_reads" else [Overlapping(write), STORED, via(READ, node)]

    if attempt.caveat == "two_leaders":
        # The old leader counts to 2, and the new one only to 1.
        second_write = Write("A", "x", "plum", via="n1")
        old_side = [Overlapping(first_write), STORED, Overlapping(second_write), STORED, Read("A", "x", via="n1")]
        new_side = make_known(via(NEW, follower), follower)
        yield [cut_off(1), Gap(MS), *old_side, election, *new_side, via(READ, "n1")]
    elif guarantee == "availability":
        needed_node = follower if settings.w == settings.n else "n1"
        yield [first_write, Crash(needed_node), election, Gap(SECOND // 5), NEW]
    elif attempt.reason == LOST_DISKS_REASON:
        yield from wipe_all(guarantee, nodes)
        # Wiped nodes have forgotten the new leader, so they give the old one its majority back.
        minority = settings.nodes - majority(settings.nodes)
        wipes = [Wipe(node) for node in nodes[minority : majority(settings.nodes)]]
        new_leader = [cut_off(minority), election, *make_known(via(NEW, follower), follower)]
        yield [first_write, *new_leader, cut_off(majority(settings.nodes)), *wipes, STORED, via(READ, "n1")]
    elif attempt.reason == "one_copy":
        yield [first_write, cut_off(1), Gap(MS), NEW, Wipe("n1")]
    elif guarantee == "no_lost_writes":
        yield [first_write, cut_off(settings.w), Gap(MS), NEW, election, Heal(), election, READ]
    elif settings.follower_reads:
        # A follower lags. Only hold the heartbeats, too, if they would let it catch up.
        for operation in ("op2", None):
            lag = intercept(Hold, Append.type, [follower], operation)
            yield [first_write, *lag, *make_known(NEW, "n1"), via(READ, follower)]
    elif settings.confirmed_reads:
        # The new leader lacks a write of the old one.
        yield [first_write, cut_off(settings.w), Gap(MS), via(NEW, "n1"), election, via(READ, follower)]
    else:
        # The old leader still answers reads.
        yield [first_write, cut_off(1), election, *make_known(via(NEW, follower), follower), via(READ, "n1")]
