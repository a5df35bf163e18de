"""The clients of leaderless replication. They send their requests to the replicas, or to a coordinator."""

from collections.abc import Collection, Sequence

from msgspec import UNSET, structs

from engine.cluster import Client, ClientRole, Invocation, Request
from engine.model.changes import AnswerState, ClusterState, Fact, OperationState, parts, siblings
from engine.model.commands import NO_OPTIONS, OperationCommand, Options
from engine.model.datatypes import PARTS, Shard, as_read
from engine.model.operations import OPERATION_TYPES
from engine.model.outcomes import OUTCOMES
from engine.model.settings import Settings
from engine.model.values import Context, Siblings
from engine.model.vectors import context_of, joined, vectors_of
from engine.protocols.quorum.merge import merge_all
from engine.protocols.quorum.operation import QuorumOperation
from engine.protocols.quorum.parts import MergingRole, draft
from engine.protocols.quorum.request import QuorumRequest, newest
from engine.protocols.sessions import SessionClient, SessionRPC


class CausalClient(SessionClient, MergingRole):
    """With version vectors, a client remembers which versions of each key it has seen, as its next write's context.

    Of a counter or a set, it remembers the parts.
    """

    merged = staticmethod(merge_all)

    def __init__(self, host: Client) -> None:
        super().__init__(host)
        self._seen: dict[str, Context] = {}
        self._parts: dict[str, Siblings] = {}
        self.has_details = _has_details(host.settings)

    def take_over(self, previous: ClientRole) -> None:
        super().take_over(previous)
        if isinstance(previous, CausalClient):
            self._seen = previous._seen
            self._parts = previous._parts
            self.has_details |= previous.has_details

    def configured(self, before: Settings) -> None:
        super().configured(before)
        # It stays on, because a write in progress has the old settings.
        self.has_details |= _has_details(self.host.settings)

    def with_details(self, operation: Invocation, state: OperationState, result: Siblings) -> OperationState:
        """Add the parts that a read has merged, and the skipped time: at the start of a plain write, or else now."""
        is_plain_write = operation.type.writes and not operation.type.compares
        settings = operation.settings if is_plain_write else self.host.settings
        assert isinstance(settings, ClusterState)
        return structs.replace(
            super().with_details(operation, state, result),
            parts=parts(result) if operation.type.reads else UNSET,
            skipped_us=settings.skipped_us if _shows_dates(settings) else UNSET,
        )

    def learned(self, key: str, records: Siblings) -> None:
        if self.host.settings.datatype != "register":
            self._parts[key] = merge_all(self._parts.get(key, ()), records)
        elif self.host.settings.versions == "vector":
            self._seen[key] = joined(self._seen.get(key, ()), context_of(records))

    def context(self, key: str) -> Context:
        return self._seen.get(key, ())

    def options(self, command: OperationCommand) -> Options:
        """Return an operation's options. A change of a counter or a set gets a draft of the record to store."""
        options = super().options(command)
        settings = self.host.settings
        if settings.datatype == "register" or not OPERATION_TYPES[command.kind].writes:
            return options
        known = self._parts.get(command.key, ())
        clock_us = self.out.clock_us if options.timestamp_us is None else options.timestamp_us
        return structs.replace(options, draft=draft(command, known, settings, clock_us))


def _shows_dates(settings: ClusterState) -> bool:
    return bool(settings.skipped_us) or settings.tombstone_gc != "never"


def _has_details(settings: Settings) -> bool:
    """Return True if operations have to show dates or parts. Otherwise, ``with_details`` can be skipped."""
    assert isinstance(settings, ClusterState)
    return _shows_dates(settings) or settings.datatype != "register"


class CoordinatorClient(CausalClient, SessionRPC):
    """A client that lets a random node coordinate each operation.

    It retries an increment of a CRDT through another node, as Cassandra's Python driver does after a connection
    error. That node can't know whether the first one has counted it.
    """

    _timestamp_us = 0

    def begin(self, operation: str, command: OperationCommand) -> None:
        """Add a timestamp if that's up to the client. Like those of Cassandra's drivers, it never goes back."""
        settings = self.host.settings
        uses_own_clock = settings.timestamps == "client" and settings.versions == "clock"
        # A command that can't have a timestamp, such as a read, lacks the field.
        if uses_own_clock and getattr(command, "timestamp_us", UNSET) is None:
            self._timestamp_us = max(self._timestamp_us + 1, self.out.clock_us)
            command = structs.replace(command, timestamp_us=self._timestamp_us)
        super().begin(operation, command)

    def rounds_max(self, request: Request) -> int:
        """Count the rounds that the settings call for. With sloppy quorums, any other node may be asked after those."""
        settings = request.settings
        if request.writes:
            rounds = 2 if settings.versions == "ask" or request.type.compares else 1
        else:
            rounds = 2 if settings.read_repair == "blocking" else 1
            if settings.session != "none":
                rounds += 1
        # Nodes may have left since the request began.
        fallbacks = max(0, len(self.host.members) - settings.n) if settings.sloppy else 0
        return rounds + fallbacks

    def is_bound(self, request: Request) -> bool:
        """Return True if a retry has to go to the same coordinator."""
        return request.type.writes and not _is_increment(request)

    def untried(self, request: Request) -> Sequence[str]:
        """Return the nodes to ask next. The retry of an increment avoids the coordinator that was silent."""
        nodes = super().untried(request)
        if request.via and _is_increment(request):
            return [node for node in nodes if node != request.via]
        return nodes


def _is_increment(request: Request) -> bool:
    settings = request.settings
    return request.options.draft is not None and PARTS[settings.datatype][settings.merge] is Shard


class FanOutClient(CausalClient, QuorumRequest[QuorumOperation]):
    """The client as its own coordinator."""

    def __init__(self, host: Client, shared_counter: dict[str, int]) -> None:
        super().__init__(host)
        self.shared_counter = shared_counter

    @property
    def pending(self) -> Collection[str]:
        return [name for name, operation in self.operations.items() if operation.pending]

    def interrupt(self, operation: str) -> None:
        self.conclude(self.operations[operation], "interrupted")

    def begin(self, operation: str, command: OperationCommand) -> None:
        self.run(QuorumOperation(*self.invocation(operation, command), placements=self.host.placements))

    def show(self, operation: QuorumOperation) -> None:
        # Show a read's result only once it has its answer. Until then, a newer value may still arrive.
        has_read = operation.type.reads and operation.code == "quorum_reached"
        records_read = as_read(operation.found) if has_read else ()
        write: str | None
        if operation.type.writes:
            record = operation.record
            write = operation.id
        else:
            record = records_read[-1] if records_read else None
            write = record.write if record else None

        tally = operation.tally
        # Arguments by position are much faster.
        state = OperationState(
            operation.client,
            operation.kind,
            operation.key,
            operation.client_value(record) if has_read else operation.value,
            record.version if record else None,
            write,
            tally.asked,
            tally.needed,
            operation.round,
            operation.answers,
            OUTCOMES[operation.code].word,
            operation.code,
            operation.winner if has_read else None,
            operation.invoked_us,
            operation.responded_us,
            operation.attempt,
            None,
            siblings(records_read) if has_read else (),
            tally.fallback_for.copy(),
            tally.have,
        )
        if self.has_details or operation.options is not NO_OPTIONS or operation.type.compares:
            state = self.with_details(operation, state, operation.result)
        if record and record.context is not None:
            state = structs.replace(state, vectors=vectors_of(operation.result))
        self.out.show(operation.id, state)

    def show_answer(self, operation: QuorumOperation) -> None:
        tally = operation.tally
        self.out.show(operation.id, AnswerState("operation", operation.answers[-1], tally.have, tally.needed))

    def concluded(self, operation: QuorumOperation) -> None:
        self.ended(operation, operation.result, operation.tally.yes)
        if operation.type.writes or operation.code == "quorum_reached":
            self.learned(operation.key, operation.result)
        if not self.out.has_details:
            return
        if operation.code == "quorum_reached":
            self._note_success(operation)
        elif operation.code != "interrupted":
            self._note_failure(operation)

    def _note_success(self, operation: QuorumOperation) -> None:
        key = operation.key
        records = as_read(operation.found)
        needed = operation.tally.needed if operation.type.writes else len(operation.replies)
        if operation.type.writes and not operation.record:
            self.note("not_applied", operation, key=key, saw=records[-1].value if records else "")
        elif operation.type.writes:
            self.note("write_ok", operation, key=key, **newest(operation.result), needed=needed)
        elif not records:
            self.note("read_empty", operation, key=key, needed=needed)
        elif len(records) > 1:
            values = ", ".join(record.value for record in records)
            self.note("read_siblings", operation, key=key, values=values, count=len(records))
        else:
            self.note("read_ok", operation, key=key, **newest(records), needed=needed, winner=operation.winner or "")

    def _note_failure(self, operation: QuorumOperation) -> None:
        facts: dict[str, Fact] = {"key": operation.key}
        if operation.type.writes:
            facts["value"] = operation.value or ""
        if operation.phase == "put":
            facts |= {"counter": operation.counter, "acks": operation.tally.have}
        else:
            facts["replies"] = operation.tally.have
        code = {"ask": "ask_fails", "put": "write_fails"}.get(operation.phase, "read_fails")
        self.note(code, operation, **facts, needed=operation.tally.needed, code=operation.code)
