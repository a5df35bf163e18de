"""A coordinator as in Cassandra's StorageProxy: it knows who is down, keeps hints, and reads from as few as it can.

A write may *ask* for the latest version, and then *puts*. A read *gets*, and may *write back* what it found. Each of
these phases has a *tally*, which counts its answers. While replicas change, there's an old and a new *placement*.
"""

from msgspec import structs

from engine.cluster import ClientRequest
from engine.model.changes import AnswerState, CoordinationState
from engine.model.units import Us
from engine.model.values import Level
from engine.protocols.levels import (
    LevelTally,
    counted,
    is_unavailable,
    level_quorums,
    nearest,
    overlaps,
    read_tally,
    surroundings,
    with_counts,
)
from engine.protocols.paxos import Proposer
from engine.protocols.quorum.coordinator import Coordinator
from engine.protocols.quorum.hints import Hints
from engine.protocols.quorum.operation import Phase, QuorumOperation
from engine.protocols.tally import Quorum, Tally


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

    def level_of(self, phase: Phase) -> Level:
        """Return the level of a phase. A write asks for versions at the level of reads."""
        return self.settings.read_level if phase == "ask" else self.level

    def quorums(self, phase: Phase) -> tuple[Quorum, ...]:
        # If no later read may miss what this one found, the replicas that are about to answer reads need it, too.
        writes = phase == "put" or (phase == "write_back" and self._has_to_be_monotonic)
        return level_quorums(self.level_of(phase), self.key, self.placements, self.local, self.down, writes=writes)

    @property
    def _has_to_be_monotonic(self) -> bool:
        """Whether this read found a record during a change of replicas, at a level at which any two reads overlap."""
        if len(self.placements) == 1 or not self.found:
            return False
        old = structs.replace(self.settings, n=self.placements[0].n, datacenters=self.placements[0].datacenters)
        return overlaps(old, self.level, self.level, (self.local,) if self.local else ())

    def required_phases(self) -> list[Phase]:
        """Return the phases that can't succeed without enough live replicas."""
        if self.type.reads:
            return ["get"]
        phases: list[Phase] = []
        if self.record is None and self.settings.versions == "ask":
            phases.append("ask")
        if self.level != "ANY":
            phases.append("put")
        return phases

    def state_at(self, node: str) -> CoordinationState:
        return structs.replace(super().state_at(node), level=self.level_of(self.phase), counted=counted(self.tally))

    def last_answer(self) -> AnswerState:
        return with_counts(super().last_answer(), self)


class CassandraCoordinator(Coordinator[LevelOperation]):
    """The coordinator of a node.

    A write goes to every replica that is up, in all data centers. Its level only says when it's OK. A read goes to as
    many replicas as its level needs, the nearest first. So a blocking repair updates every replica that replied with
    less (BlockingPartitionRepair.java).
    """

    operation_type = LevelOperation

    def on_client_request(self, client: str, request: ClientRequest) -> None:
        """Leave compare-and-set and serial reads to the node's proposer."""
        if request.options and request.options.is_serial:
            self.host.role(Proposer).begin(client, request)
        else:
            super().on_client_request(client, request)

    def run(self, operation: LevelOperation) -> None:
        """Answer Unavailable without sending anything if too few replicas are known to be up."""
        operation.local, operation.down = surroundings(self.host)
        for phase in operation.required_phases():
            if is_unavailable(self, operation, operation.level_of(phase), operation.quorums(phase)):
                operation.phase = phase
                # If the write has a version, this is a retry after a crash, and replicas may have it.
                self.conclude(operation, "quorum_impossible" if operation.record else "unavailable")
                return
        super().run(operation)

    def tally_for(self, operation: LevelOperation, phase: Phase, *, sampled: bool) -> Tally:
        quorums = operation.quorums(phase)
        if phase == "put":
            live = tuple(node for node in self.host.replicas(operation.key) if node not in operation.down)
            return LevelTally(quorums, live)
        return read_tally(self.host, quorums)

    # Replicas that don't answer

    def patience_us(self, operation: LevelOperation) -> Us:
        """Return how long a silent replica has until it gets a hint, or until another is asked. 0: neither happens."""
        settings = operation.settings
        if operation.phase == "put":
            return settings.timeout_us if settings.hint_window_us else 0
        if operation.phase != "write_back" and operation.level_of(operation.phase) == "EACH_QUORUM":
            return 0  # AbstractReadExecutor.getReadExecutor
        return settings.speculate_after_us

    def replace(self, operation: LevelOperation, nodes: tuple[str, ...]) -> None:
        """Keep hints for a write. Otherwise, ask one more replica, once: a speculative retry."""
        tally = operation.tally
        if operation.phase == "put":
            self._keep_hints(operation, nodes)
        elif not operation.pending or not self.patience_us(operation):
            return
        elif operation.phase == "write_back":
            super().replace(operation, nodes)
        elif len(tally.asked) == tally.needed:
            self._speculate(operation, silent_node=nodes[0])

    def _speculate(self, operation: LevelOperation, silent_node: str) -> None:
        """Ask the nearest other replica that counts for the level, if there is one."""
        tally = operation.tally
        unasked = tuple(node for node in tally.replicas if node not in tally.asked)
        for node in nearest(self.host, unasked, 1):
            tally.ask((node,))
            self.note("speculates", operation, node=node, silent=silent_node)
            self.send_to(operation, (node,))

    def send_to(self, operation: LevelOperation, nodes: tuple[str, ...]) -> None:
        """Send the round's request. A write also leaves hints for the replicas that are known to be down."""
        super().send_to(operation, nodes)
        if operation.phase == "put":
            replicas = self.host.replicas(operation.key)
            self._keep_hints(operation, tuple(node for node in replicas if node not in operation.tally.asked))

    def _impossible(self, operation: LevelOperation) -> None:
        """Wait for the timeout. If a replica refuses the connection, Cassandra keeps trying to connect."""

    def time_out(self, operation: LevelOperation) -> None:
        """Keep hints for a write's silent replicas first, because at ANY, that makes it OK."""
        if operation.phase == "put":
            self._keep_hints(operation, operation.tally.silent)
        if operation.pending:
            super().time_out(operation)

    def conclude(self, operation: LevelOperation, code: str) -> None:
        """Conclude an operation. A write at ANY can't fail, even if no node has it or a hint (StorageProxy.mutate)."""
        super().conclude(operation, "quorum_reached" if operation.level == "ANY" and operation.record else code)

    def _keep_hints(self, operation: LevelOperation, nodes: tuple[str, ...]) -> None:
        """Keep hints for replicas that missed a write. A hint counts for no level but ANY, and no read sees it."""
        has_stored = self.host.role(Hints).keep(operation, operation.result, nodes)
        if has_stored and operation.level == "ANY" and operation.pending:
            self.conclude(operation, "quorum_reached")
