"""A node that handles operations for clients. Any node can do so, for any key."""

from collections.abc import Collection
from typing import Any, ClassVar

from engine.cluster import ClientRequest, handles
from engine.protocols.quorum.operation import QuorumOperation
from engine.protocols.quorum.request import QuorumRequest
from engine.protocols.quorum.storage import Replica


class Coordinator[Op: QuorumOperation](QuorumRequest[Op]):
    """The coordinator of a node. It stores its outcomes and versions, so that a retry gets the same ones."""

    host: Replica
    operation_type: ClassVar[type[Any]] = QuorumOperation

    def __init__(self, host: Replica, shared_counter: dict[str, int]) -> None:
        super().__init__(host)
        self.shared_counter = shared_counter

    @handles(ClientRequest)
    def on_client_request(self, client: str, request: ClientRequest) -> None:
        """Handle a client's request. A repeated request doesn't start a second operation."""
        operation = request.operation
        storage = self.host.storage
        if operation in self.operations:
            return
        if operation in storage.replies:
            self.out.send(client, storage.replies[operation])
            return
        earlier_record = storage.chosen.get(operation)
        if request.writes and not earlier_record and request.attempt > 1 and storage.disk > 1:
            # The disk that may have known about an earlier attempt is lost. A second version of the same write could
            # replace a newer value with an old one, so the client gets no answer.
            return
        invocation = request.invocation(client, self.host.settings, self.out.now_us)
        self.run(self.operation_type(*invocation, placements=self.host.placements, record=earlier_record))

    def choose(self, operation: Op) -> None:
        """Give the write its version, and store that on the disk, for a retry after a crash."""
        super().choose(operation)
        assert operation.record is not None
        self.host.storage.chosen[operation.id] = operation.record

    def forget_except(self, operations: Collection[str]) -> None:
        storage = self.host.storage
        storage.chosen = {name: record for name, record in storage.chosen.items() if name in operations}
        storage.replies = {name: reply for name, reply in storage.replies.items() if name in operations}

    def tidy(self, awaited: Collection[str]) -> None:
        super().tidy(awaited)
        self.forget_except(awaited)

    def show(self, operation: Op) -> None:
        operation.show_at(self.host)

    def show_answer(self, operation: Op) -> None:
        operation.show_answer_at(self.host)

    def concluded(self, operation: Op) -> None:
        self.note("coordinator_answers", operation, code=operation.code, acks=operation.tally.have)
        reply = self.host.storage.replies[operation.id] = operation.reply()
        self.out.send(operation.client, reply)
