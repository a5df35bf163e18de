"""A node that handles operations for clients. Any node can do so, for any key."""

from collections.abc import Collection

from engine.changes import CoordinationState
from engine.cluster.actor import Actor
from engine.cluster.messages import ClientReply, ClientRequest
from engine.cluster.operation import QuorumOperation
from engine.cluster.quorum_request import QuorumRequest
from engine.operations import OPERATION_TYPES
from engine.outcomes import OUTCOMES


class Coordinator(QuorumRequest):
    """The coordinator of a node. It remembers its outcomes and versions, so that a retry gets the same ones."""

    def __init__(self, host: Actor) -> None:
        super().__init__(host)
        self._concluded: dict[str, ClientReply] = {}

    def take(self, client: str, request: ClientRequest) -> None:
        """Handle a client's request. A repeated request doesn't start a second operation."""
        operation, key = request.operation, request.key
        assert operation is not None and key is not None
        if operation in self.operations:
            return
        if operation in self._concluded:
            self.out.send(client, self._concluded[operation])
            return
        storage = self.host.storage
        chosen = storage.chosen.get(operation)
        if OPERATION_TYPES[request.kind].writes and not chosen and request.attempt > 1 and storage.disk > 1:
            # The disk that may have known about an earlier attempt is lost. A second version of the same write could
            # replace a newer value with an old one, so the client gets no answer.
            return
        value, past, quorum = request.value, request.past, request.own_quorum(self.host.settings)
        invoked = operation, client, request.kind, key, value, self.host.settings, past, quorum, self.out.now_us
        self.begin(QuorumOperation(*invoked, placements=self.host.placements, record=chosen))

    def choose(self, operation: QuorumOperation) -> None:
        super().choose(operation)
        assert operation.record is not None
        self.host.storage.chosen[operation.id] = operation.record

    def keep_only(self, operations: Collection[str | None]) -> None:
        """Forget the outcomes and versions of all other operations."""
        storage = self.host.storage
        storage.chosen = {name: record for name, record in storage.chosen.items() if name in operations}
        self._concluded = {name: reply for name, reply in self._concluded.items() if name in operations}

    def show(self, operation: QuorumOperation) -> None:
        self.out.show(f"{operation.id}@{self.host.id}", coordination(self.host.id, operation))

    def concluded(self, operation: QuorumOperation) -> None:
        self.note("coordinator_answers", operation, code=operation.code, acks=operation.have)
        reply = ClientReply(operation=operation.id, key=operation.key, records=operation.result, code=operation.code)
        self._concluded[operation.id] = reply
        self.out.send(operation.client, reply)

    def stop(self) -> None:
        super().stop()
        self._concluded = {}


def coordination(node: str, operation: QuorumOperation) -> CoordinationState:
    """Return a node's view of an operation that it handles for a client."""
    return CoordinationState(
        node=node,
        operation=operation.id,
        type=operation.kind,
        key=operation.key,
        value=operation.value,
        version=operation.version,
        asked=operation.tally.asked,
        needed=operation.tally.needed,
        round=operation.round,
        answers=operation.answers,
        outcome=OUTCOMES[operation.code].word,
        code=operation.code,
        fallbacks=operation.tally.fallback_for.copy(),
        have=operation.have,
    )
