"""A client. It fans out its requests itself, or sends them to a coordinator or the leader."""

from engine.changes import Fact, OperationState
from engine.cluster.actor import Actor
from engine.cluster.client_rpc import ClientRPC, Request
from engine.cluster.hash_ring import Placement
from engine.cluster.operation import QuorumOperation
from engine.cluster.quorum_request import QuorumRequest, newest
from engine.cluster.versions import context, joined, siblings
from engine.operations import OperationKind
from engine.outcomes import OUTCOMES
from engine.settings import Settings
from engine.values import Past, Siblings

PENDING_MAX = 20


class DirectRequest(QuorumRequest):
    """The client as its own coordinator."""

    host: "Client"

    def show(self, operation: QuorumOperation) -> None:
        # Show a read's result only once it has its answer. Until then, a newer value may still arrive.
        writes = operation.type.writes
        done = not writes and operation.code == "quorum_reached"
        record = operation.result[-1] if operation.result and (writes or done) else None
        self.out.show(
            operation.id,
            OperationState(
                operation.client,
                operation.kind,
                operation.key,
                record.value if record else operation.value,
                record.version if record else None,
                operation.id if writes else record.write if record else None,
                operation.tally.asked,
                operation.tally.needed,
                operation.round,
                operation.answers,
                OUTCOMES[operation.code].word,
                operation.code,
                operation.winner if done else None,
                operation.invoked_us,
                operation.responded_us,
                operation.attempt,
                None,
                siblings(operation.found) if done else (),
                operation.tally.fallback_for.copy(),
                operation.have,
            ),
        )

    def concluded(self, operation: QuorumOperation) -> None:
        if operation.type.writes or operation.code == "quorum_reached":
            self.host.learned(operation.key, operation.result)
        if operation.code == "quorum_reached":
            self._note_success(operation)
        else:
            self._note_failure(operation)

    def _note_success(self, operation: QuorumOperation) -> None:
        facts: dict[str, Fact] = {"key": operation.key}
        needed = operation.tally.needed if operation.type.writes else len(operation.replies)
        if operation.type.writes:
            facts |= {"value": operation.value or "", "counter": operation.counter, "needed": needed}
            self.note("write_ok", operation, **facts)
        elif not operation.found:
            self.note("read_empty", operation, **facts, needed=needed)
        elif len(operation.found) > 1:
            values = ", ".join(record.value for record in operation.found)
            self.note("read_siblings", operation, **facts, values=values, count=len(operation.found))
        else:
            self.note(
                "read_ok", operation, **facts, **newest(operation.found), needed=needed, winner=operation.winner or ""
            )

    def _note_failure(self, operation: QuorumOperation) -> None:
        facts: dict[str, Fact] = {"key": operation.key}
        if operation.type.writes:
            facts["value"] = operation.value or ""
        if operation.phase == "put":
            facts |= {"counter": operation.counter, "acks": operation.have}
        else:
            facts["replies"] = operation.have
        code = {"ask": "ask_fails", "put": "write_fails"}.get(operation.phase, "read_fails")
        self.note(code, operation, **facts, needed=operation.tally.needed, code=operation.code)


class Client(Actor):
    """A client. It remembers which versions of each key it has seen, as the context of its next write."""

    def __init__(self, client: str, placements: tuple[Placement, ...], settings: Settings) -> None:
        super().__init__(client, placements, settings)
        self._seen: dict[str, Past] = {}
        self.direct = DirectRequest(self)
        self.rpc = ClientRPC(self)
        self.roles = (self.direct, self.rpc)

    @property
    def pending(self) -> int:
        """The number of operations that have no outcome yet."""
        asked = sum(operation.pending for operation in self.direct.operations.values())
        return asked + len(self.rpc.requests)

    def begin(
        self,
        operation_id: str,
        kind: OperationKind,
        key: str,
        value: str | None = None,
        via: str | None = None,
        quorum: int | None = None,
    ) -> None:
        past = self._seen.get(key, ())
        invoked = operation_id, self.id, kind, key, value, self.settings, past, quorum, self.out.now_us
        if self.settings.strategy == "client":
            self.direct.begin(QuorumOperation(*invoked, placements=self.placements))
        else:
            self.rpc.begin(Request(*invoked), via)

    def learned(self, key: str, records: Siblings) -> None:
        """Remember records that this client has read or written."""
        if self.settings.versions == "vector":
            self._seen[key] = joined(self._seen.get(key, ()), context(records))
