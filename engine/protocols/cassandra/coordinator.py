"""A coordinator as in Cassandra's StorageProxy: it knows who is down, keeps hints, and reads from as few as it can."""

from msgspec import structs

from engine.changes import CoordinationState
from engine.cluster import Invocation, Node, Placement, Timer, handles
from engine.datacenters import datacenter_of
from engine.protocols.cassandra.levels import LevelTally, overlaps, quorums_of
from engine.protocols.quorum.coordinator import Coordinator
from engine.protocols.quorum.hints import Hints
from engine.protocols.quorum.operation import Phase, QuorumOperation
from engine.protocols.quorum.request import AttemptTimeout, RetryDue, SuspectDue
from engine.protocols.tally import Quorum, Tally
from engine.units import Us
from engine.values import Level, Siblings


def known_down(node: Node) -> tuple[str, ...]:
    """Return the nodes that a node believes to be down."""
    return tuple(peer for peer in node.unreachable if node.downtime_us(peer) is not None)


def level_quorums(
    level: Level, key: str, placements: tuple[Placement, ...], local: str | None, down: tuple[str, ...], *, writes: bool
) -> tuple[Quorum, ...]:
    """Return the quorums of a request for a key. Only a request that ``writes`` involves pending replicas."""
    old, new = placements[0], placements[-1]
    if not writes or old is new:
        return quorums_of(level, old.replicas(key), old.datacenters, local, down=down)
    # The write needs a quorum before the change and after it. That's the same, unless the number of copies changes.
    needed: dict[frozenset[str], Quorum] = {}
    for own, other in ((old, new), (new, old)):
        replicas = own.replicas(key)
        pending = tuple(node for node in other.replicas(key) if node not in replicas)
        # A node that is joining or leaving only has its place in one of them.
        places = {one.name: one.racks for one in other.datacenters}
        datacenters = tuple(structs.replace(one, racks=one.racks + places[one.name]) for one in own.datacenters)
        for quorum in quorums_of(level, replicas, datacenters, local, pending=pending, down=down):
            known = needed.setdefault(nodes := frozenset(quorum.replicas), quorum)
            needed[nodes] = Quorum(known.replicas, max(known.needed, quorum.needed))
    return tuple(needed.values())


class LevelOperation(QuorumOperation, eq=False):
    """An operation with a consistency level.

    Attributes:
        local: The coordinator's data center.
        down: The nodes that the coordinator believed to be down when it began.
    """

    local: str | None = None
    down: tuple[str, ...] = ()

    @property
    def level(self) -> Level:
        return self.options.level or (self.settings.write_level if self.type.writes else self.settings.read_level)

    def quorums(self, phase: Phase) -> tuple[Quorum, ...]:
        level = self.settings.read_level if phase == "ask" else self.level
        # If no later read may miss what this one found, the replicas that are about to answer reads need it, too.
        writes = phase == "put" or (phase == "write_back" and self._has_to_be_monotonic)
        return level_quorums(level, self.key, self.placements, self.local, self.down, writes=writes)

    @property
    def _has_to_be_monotonic(self) -> bool:
        if len(self.placements) == 1 or not self.found:
            return False
        old = structs.replace(self.settings, n=self.placements[0].n, datacenters=self.placements[0].datacenters)
        return overlaps(old, self.level, self.level, (self.local,) if self.local else ())

    def holders(self) -> Tally | None:
        """Count the replicas that replied with what this read found. Return None if all of them did.

        So a blocking repair updates every replica that replied with less (BlockingPartitionRepair.java).
        """
        holders = tuple(node for node in self.tally.yes if not self.lags(node))
        tally = LevelTally(self.quorums("write_back"), holders)
        for node in holders:
            tally.count(node, positive=True)
        return None if tally.verdict == "reached" else tally


class HintsDue(Timer, frozen=True, gc=False):
    """Time to keep hints for the replicas that haven't acknowledged a write."""

    operation: str


class CassandraCoordinator(Coordinator):
    """The coordinator of a node.

    A write goes to every replica that is up, in all data centers. Its level only says when it's OK. A read goes to as
    many replicas as its level needs, the nearest first.
    """

    operation_type = LevelOperation

    def run(self, operation: QuorumOperation) -> None:
        """Answer Unavailable without sending anything if too few replicas are known to be up."""
        assert isinstance(operation, LevelOperation)
        home = self.host.datacenter
        operation.local, operation.down = home.name if home else None, known_down(self.host)
        asks_first = operation.record is None and operation.settings.versions == "ask"
        phases: list[Phase] = ["get"] if operation.type.reads else ["ask", "put"] if asks_first else ["put"]
        for phase in phases:
            tally = LevelTally(operation.quorums(phase), ())
            if tally.is_unavailable and (operation.level != "ANY" or phase != "put"):
                short = next(quorum for quorum in tally.quorums if len(quorum.replicas) < quorum.needed)
                operation.tally = tally
                self.note("unavailable", operation, level=operation.level, up=len(short.replicas), needed=short.needed)
                # If the write has a version, this is a retry after a crash, and replicas may have it.
                self.conclude(operation, "quorum_impossible" if operation.record else "unavailable")
                return
        super().run(operation)

    def tally_for(self, operation: QuorumOperation, phase: Phase, *, sampled: bool) -> Tally:
        assert isinstance(operation, LevelOperation)
        quorums = operation.quorums(phase)
        if phase == "put":
            live = tuple(node for node in self.host.replicas(operation.key) if node not in operation.down)
            return LevelTally(quorums, live)
        asked = [node for quorum in quorums for node in self._nearest(quorum.replicas, quorum.needed)]
        return LevelTally(quorums, tuple(asked))

    def _nearest(self, nodes: tuple[str, ...], count: int) -> list[str]:
        """Choose this node, then random ones in its data center, then any."""
        local = home.nodes if (home := self.host.datacenter) else nodes
        chosen: list[str] = []
        for near in ((self.host.id,), local, nodes):
            left = [node for node in nodes if node in near and node not in chosen]
            chosen += self.out.sample(left, count - len(chosen), "replicas")
        return chosen

    def state_of(self, operation: QuorumOperation) -> CoordinationState:
        assert isinstance(operation, LevelOperation) and isinstance(operation.tally, LevelTally)
        return structs.replace(super().state_of(operation), level=operation.level, counted=operation.tally.counted)

    # Replicas that don't answer

    def patience_us(self, operation: QuorumOperation) -> Us:
        return 0 if operation.phase == "put" else operation.settings.speculate_after_us

    def replace(self, operation: QuorumOperation, nodes: tuple[str, ...]) -> None:
        """Keep hints for a write. Otherwise, ask one more replica, once: a speculative retry."""
        tally = operation.tally
        if operation.phase == "put":
            self._keep_hints(operation, nodes)
        elif not operation.pending or not operation.settings.speculate_after_us:
            return
        elif operation.phase == "write_back":
            super().replace(operation, nodes)
        elif len(tally.asked) == tally.needed:
            waiting = next(quorum for quorum in tally.quorums if nodes[0] in quorum.replicas)
            for node in self._nearest(tuple(node for node in waiting.replicas if node not in tally.asked), 1):
                tally.ask((node,))
                self.note("speculates", operation, node=node, silent=nodes[0])
                self.show(operation)
                self.send_to(operation, (node,))

    def send_to(self, operation: QuorumOperation, nodes: tuple[str, ...]) -> None:
        assert isinstance(operation, LevelOperation)
        super().send_to(operation, nodes)
        if operation.phase == "put":
            self.out.wake_after(operation.settings.timeout_us, HintsDue(operation.id))
            replicas = self.host.replicas(operation.key)
            self._keep_hints(operation, tuple(node for node in replicas if node not in operation.tally.asked))

    def expects(self, timer: AttemptTimeout | RetryDue | SuspectDue | HintsDue) -> bool:
        if not isinstance(timer, HintsDue):
            return super().expects(timer)
        operation = self.operations.get(timer.operation)
        return operation is not None and bool(operation.settings.hint_window_us and operation.tally.silent)

    @handles(HintsDue)
    def on_hints_due(self, timer: HintsDue) -> None:
        operation = self.operations[timer.operation]
        self._keep_hints(operation, operation.tally.silent)

    def on_attempt_timeout(self, timer: AttemptTimeout) -> None:
        operation = self.operations[timer.operation]
        # At the level ANY, a hint makes the write OK, so it has to come before the outcome.
        if operation.phase == "put":
            self._keep_hints(operation, operation.tally.silent)
        if operation.pending:
            super().on_attempt_timeout(timer)

    def _keep_hints(self, operation: QuorumOperation, nodes: tuple[str, ...]) -> None:
        """Store a write for replicas that missed it, unless they have been down for too long (StorageProxy.shouldHint).

        A hint counts for no level but ANY, and no read sees it.
        """
        assert isinstance(operation, LevelOperation)
        if self.store_hints(operation, operation.result, nodes) and operation.level == "ANY" and operation.pending:
            self.conclude(operation, "quorum_reached")

    def store_hints(self, operation: Invocation, records: Siblings, nodes: tuple[str, ...]) -> bool:
        """Store the hints that are allowed. Return True if there are any."""
        settings, hints, key = operation.settings, self.host.storage.hints, operation.key
        has_stored = False
        # A node that has left in the meantime would never take its hint.
        for node in filter(self.host.is_member, nodes if settings.hint_window_us else ()):
            home = datacenter_of(settings.datacenters, node)
            if (home and not home.gets_hints) or hints.get((node, key)) == records:
                continue
            if (self.host.downtime_us(node) or 0) > settings.hint_window_us:
                self.note("no_hint", operation, node=node)
                continue
            self.host.role(Hints).store(node, key, records)
            self.note("keeps_hint", operation, node=node)
            has_stored = True
        return has_stored
