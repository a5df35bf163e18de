"""Clients, and their side of operations that a node handles for them.

The client knows only what it receives. A node that refuses hasn't started the operation, and never will, so the
client can ask another. A silent node may have started it, so if the retries bring no answer, the outcome is UNKNOWN. A
retry is the same write with the same id, never a second write.
"""

from collections.abc import Collection, Sequence
from itertools import repeat
from typing import Any

from msgspec import UNSET, Struct, UnsetType, structs

from engine.cluster.actor import Actor, Outbox, Role, Timer, handles, handles_refusal
from engine.kernel.network import Message
from engine.model.changes import Answer, Fact, OperationState, siblings
from engine.model.commands import NO_OPTIONS, OperationCommand, Options
from engine.model.datatypes import as_read
from engine.model.distance import crossing_us
from engine.model.operations import OPERATION_TYPES, OperationKind, OperationType, visible
from engine.model.outcomes import OUTCOMES, ProtocolError, Refused
from engine.model.settings import ROUNDS_MAX, Settings
from engine.model.units import Us
from engine.model.values import Context, Record, ReplyKind, Siblings, Version
from engine.model.vectors import vectors_of

PENDING_MAX = 20

# A coordinator or leader stops after the timeout. Its client waits 1.5 times as long, so that the outcome can arrive.
CLIENT_TIMEOUT_FACTOR = 1.5


class ClientReply(Message, frozen=True, gc=False, kw_only=True):
    """The outcome of a client's operation, and the records that it read or wrote. Any node can send it.

    ``code`` is a key of OUTCOMES, and means OK by default. With ``not_leader``, the client asks ``leader``.
    """

    leg = "A"
    operation: str
    key: str
    code: str = "quorum_reached"
    leader: str | None = None

    def objection(self) -> str | None:
        return None if self.code == "quorum_reached" else self.code


class ClientRequest(Message, frozen=True, gc=False, kw_only=True):
    """Handle an operation for a client. A retry has the same ``operation``, and must not take effect a second time.

    ``context`` is what the client has seen of the key, and ``attempt`` counts how many times it has sent the operation.
    With ``anyone``, the answer of any one replica is enough, even a follower's. ``quorum`` replaces the cluster's w or
    r, if its n, w, and r are still those of ``chosen_for``.
    """

    operation: str
    key: str
    kind: OperationKind
    value: str | None = None
    context: Context = ()
    attempt: int = 1
    anyone: bool = False
    quorum: int | UnsetType = UNSET
    chosen_for: tuple[int, int, int] | UnsetType = UNSET
    options: Options | UnsetType = UNSET

    @property
    def writes(self) -> bool:
        """Whether the operation gives the key a new version."""
        return OPERATION_TYPES[self.kind].writes

    def crossing_us(self, distance_us: Us) -> Us:
        return crossing_us(distance_us, only_reads=not self.writes)

    def record(self, version: Version) -> Record:
        """Return what an operation that ``writes`` stores, with this version.

        Raises:
            ProtocolError: The version isn't a ``Version``.
        """
        assert self.value is not None
        if not isinstance(version, Version):
            raise ProtocolError("a record needs a Version(counter, writer)")
        return Record(self.value, version, self.operation)

    def reply(self, records: Siblings) -> ClientReply:
        """Return the reply that says OK, with the records that were read or written.

        Raises:
            ProtocolError: The records aren't a tuple of ``Record``, or a write has none.
        """
        _check_records(records, is_required=self.writes)
        return ClientReply(operation=self.operation, key=self.key, records=records)

    def invocation(self, client: str, settings: Settings, now_us: Us) -> tuple[Any, ...]:
        """Return the first fields of the operation's ``Invocation``, as the node that handles it knows them."""
        quorum = self.quorum if isinstance(self.quorum, int) and self.chosen_for == settings.quorums else None
        return (
            self.operation,
            client,
            self.kind,
            OPERATION_TYPES[self.kind],
            self.key,
            self.value,
            settings,
            self.context,
            quorum,
            self.anyone,
            self.options or NO_OPTIONS,
            now_us,
        )


def _check_records(records: object, *, is_required: bool) -> None:
    if not isinstance(records, tuple) or not all(map(isinstance, records, repeat(Record))):
        raise ProtocolError("a reply needs a tuple of records: (record,), or () if there is none")
    if is_required and not records:
        raise ProtocolError("a reply says that a write is OK, but it lacks the record that was written")


class Invocation(Struct, eq=False):
    """An operation that has begun. It keeps the settings that it began with.

    Attributes:
        context: What the client has seen of the key.
        quorum: The operation's own w or r, if it has one.
        asks_one: Whether this read asks only one replica, whatever the settings say.
        extension_us: How much longer it may wait after its timeout, because its requests have a distance to cross.
    """

    id: str
    client: str
    kind: OperationKind
    type: OperationType
    key: str
    value: str | None
    settings: Settings
    context: Context
    quorum: int | None
    asks_one: bool
    options: Options
    invoked_us: Us
    responded_us: Us | None = None
    attempt: int = 1
    answers: tuple[Answer, ...] = ()
    code: str = "pending"
    pending: bool = True
    extension_us: Us = 0

    @property
    def writes(self) -> bool:
        """Whether the operation gives the key a new version."""
        return self.type.writes

    def client_value(self, newest: Record | None) -> str | None:
        """Return the value that the client writes, or that it reads from the newest record that was found."""
        if self.type.writes:
            return self.value
        return visible(newest) if newest else None

    def allows(self, records: Siblings) -> bool:
        """Return True if an operation may write after it has found these records."""
        if not self.type.compares:
            return True
        newest = records[-1] if records else None
        return visible(newest) == self.options.expected

    def add_answer(self, node: str, at_us: Us, number: int, reply_kind: ReplyKind, records: Siblings) -> None:
        """Add a node's answer in the round with this number."""
        if records and reply_kind == "value":
            newest = as_read(records)[-1]
            answer = Answer(node, at_us, number, reply_kind, newest.value, newest.version)
        else:
            answer = Answer(node, at_us, number, reply_kind, None, None)
        self.answers += (answer,)

    def extends(self, timeout: Timer, out: Outbox) -> bool:
        """Set a timeout that is due once more, and return True, if there's an extension to use up."""
        if not self.extension_us:
            return False
        out.wake_after(self.extension_us, timeout)
        self.extension_us = 0
        return True

    def conclude(self, code: str, at_us: Us) -> None:
        self.code = code
        self.pending = False
        self.responded_us = at_us


class OperationRole(Role):
    """A role that runs operations, on a client or a node."""

    def note(self, code: str, operation: Invocation, /, **facts: Fact) -> None:
        """Add a note about an operation."""
        if self.out.has_details:
            self.out.emit(code, {"client": self.host.id, "operation": operation.id, **facts})


class ClientRole(OperationRole):
    """What a client does. It has exactly one role.

    Attributes:
        has_details: Whether every operation needs ``with_details``, and not only one that has options or compares.
    """

    has_details = False

    def begin(self, operation: str, command: OperationCommand) -> None:
        """Begin an operation with this ID."""
        raise NotImplementedError

    @property
    def pending(self) -> Collection[str]:
        """The operations that have no outcome yet."""
        raise NotImplementedError

    def interrupt(self, operation: str) -> None:
        """End a pending operation as UNKNOWN, because the strategy changes. Only if the protocol ``is_portable``."""
        raise NotImplementedError

    def take_over(self, previous: ClientRole) -> None:
        """Keep what the client has learned under another strategy."""

    def check(self, command: OperationCommand) -> None:
        """Raise Refused if this client can't begin an operation. Change nothing."""

    def learned(self, key: str, records: Siblings) -> None:
        """React to records that this client has read or written."""

    def context(self, key: str) -> Context:
        """Return the versions of a key that the next write supersedes, if the protocol keeps track of them."""
        return ()

    def options(self, command: OperationCommand) -> Options:
        """Return an operation's options. A client can add its own to those of the command."""
        return command.options

    def with_details(self, operation: Invocation, state: OperationState, result: Siblings) -> OperationState:
        """Add the fields that only some operations have. ``result`` is what it has written, or else what it returns."""
        options = operation.options
        compares = operation.type.compares
        state = structs.replace(
            state,
            level=options.level or UNSET,
            ttl_us=options.ttl_us or UNSET,
            expected=options.expected if compares else UNSET,
            at_least=options.at_least[-1].version if options.at_least else UNSET,
        )
        if not compares or state.outcome != "ok":
            return state

        # A compare-and-set was applied if its result is its own record.
        if not result:
            return structs.replace(state, applied=False, found=None, write=None, version=None)
        newest = result[-1]
        if newest.write == operation.id:
            return structs.replace(state, applied=True, found=options.expected)
        return structs.replace(state, applied=False, found=visible(newest), write=newest.write, version=newest.version)

    def invocation(self, operation: str, command: OperationCommand) -> tuple[Any, ...]:
        """Return the first fields of an operation's ``Invocation``."""
        return (
            operation,
            self.host.id,
            command.kind,
            OPERATION_TYPES[command.kind],
            command.key,
            command.value,
            self.host.settings,
            self.context(command.key),
            command.own_quorum,
            command.asks_one,
            self.options(command),
            self.out.now_us,
        )


class Client(Actor[Any]):
    """A client in the simulation. Its one role, such as ``ClientRPC``, runs its operations."""

    @property
    def driver(self) -> ClientRole:
        """Its only role."""
        return self.roles[0]  # type: ignore[return-value]


class DeadlineDue(Timer, frozen=True, gc=False):
    operation: str
    attempt: int


class Request(Invocation, eq=False):
    """What a client knows about an operation that a node handles.

    Attributes:
        replied_by: The node that sent the outcome. That may not be ``via``, the one that was asked last.
        may_have_begun: Whether a node that didn't answer may have started the operation.
    """

    via: str = ""
    replied_by: str = ""
    tried: tuple[str, ...] = ()
    may_have_begun: bool = False
    records: Siblings = ()


class ClientRPC(ClientRole):
    """A client that sends each operation to one node as a ``ClientRequest``, and waits for a ``ClientReply``.

    To choose the node, override ``nodes_for``.
    """

    host: Client
    # The outcome if all nodes refuse.
    all_refused = "all_refused"

    def __init__(self, host: Client) -> None:
        super().__init__(host)
        self.requests: dict[str, Request] = {}

    def nodes_for(self, request: Request) -> Sequence[str]:
        """Return the nodes that can handle an operation. The client picks one at random, and another if it refuses.

        A learner can only choose one of these as the operation's ``via``.
        """
        return self.host.members

    def first_node(self, request: Request) -> str:
        return self._another(request) or self.host.members[0]

    def is_bound(self, request: Request) -> bool:
        """Return True if only the node that may have started the operation can continue it.

        That's so for a write, unless all nodes would recognize it. Otherwise, it could get a second version.
        """
        return request.type.writes

    def may_ask_anyone(self, request: Request) -> bool:
        return request.asks_one

    def rounds_max(self, request: Request) -> int:
        """Return how many rounds of requests a node may need for an operation. Each can have a distance to cross."""
        return ROUNDS_MAX

    @property
    def pending(self) -> Collection[str]:
        return self.requests

    def interrupt(self, operation: str) -> None:
        self.conclude(self.requests[operation], "interrupted")

    def check(self, command: OperationCommand) -> None:
        """Raise Refused("wrong_node") if an operation's ``via`` isn't among ``nodes_for``."""
        # A node that is joining or leaving can be chosen, too, if all members can.
        if command.via is not None:
            nodes = self.nodes_for(Request(*self.invocation("", command)))
            if command.via not in nodes and len(nodes) < len(self.host.members):
                raise Refused("wrong_node", "via", nodes=", ".join(nodes))

    def begin(self, operation: str, command: OperationCommand) -> None:
        request = self.requests[operation] = Request(*self.invocation(operation, command))
        self._wait(request)
        self.send(request, command.via or request.options.replica or self.first_node(request))

    def untried(self, request: Request) -> Sequence[str]:
        """Return the nodes that the client can ask next. Raises ProtocolError if ``nodes_for`` returns one name."""
        if request.options.replica:
            return []
        nodes = self.nodes_for(request)
        if isinstance(nodes, str):
            raise ProtocolError("nodes_for must return a list of nodes, not one name")
        return [node for node in nodes if node not in request.tried]

    def _another(self, request: Request) -> str | None:
        """Return a random node that hasn't been tried, or None."""
        untried = self.untried(request)
        return self.out.choose(untried, "contact") if untried else None

    def _wait(self, request: Request) -> None:
        """Set the deadline of the current attempt."""
        timeout_us = round(request.settings.timeout_us * CLIENT_TIMEOUT_FACTOR)
        self.out.wake_after(timeout_us, DeadlineDue(request.id, request.attempt))

    def send(self, request: Request, node: str) -> None:
        request.via = node
        if node not in request.tried:
            request.tried += (node,)
        self._show(request)
        self.note("requests", request, node=node, key=request.key)
        settings = self.host.settings
        request.extension_us += settings.crossing_us(only_reads=not request.writes)
        request.extension_us += self.rounds_max(request) * settings.crossing_us()
        self.out.send(
            node,
            ClientRequest(
                operation=request.id,
                key=request.key,
                kind=request.kind,
                value=request.value,
                context=request.context,
                attempt=request.attempt,
                anyone=self.may_ask_anyone(request),
                quorum=UNSET if request.quorum is None else request.quorum,
                chosen_for=UNSET if request.quorum is None else request.settings.quorums,
                options=UNSET if request.options == NO_OPTIONS else request.options,
            ),
        )

    # Replies

    @handles(ClientReply)
    def on_client_reply(self, node: str, reply: ClientReply) -> None:
        """End an operation with a node's outcome. Raises ProtocolError for records that ``reply`` wouldn't accept."""
        request = self.requests.get(reply.operation)
        if request is None:
            return
        has_written = request.writes and not request.type.compares and reply.code == "quorum_reached"
        _check_records(reply.records, is_required=has_written)
        request.add_answer(node, self.out.now_us, 1, request.type.reply_kind, reply.records)
        request.records = reply.records
        request.replied_by = node
        if reply.code == "quorum_reached":
            self.learned(request.key, reply.records)
        self.conclude(request, reply.code)

    @handles_refusal(ClientRequest)
    def on_refusal(self, node: str, refused: ClientRequest) -> None:
        """Ask another node if that's safe, or else give up. Ignore the refusals of earlier requests."""
        request = self.requests.get(refused.operation)
        if request is None or refused.attempt != request.attempt or node != request.via:
            return
        request.add_answer(node, self.out.now_us, 1, "refused", ())
        self.note("refused", request, node=node)
        must_stay = self.is_bound(request) and request.may_have_begun
        other = None if must_stay else self._another(request)
        if other is not None:
            self.send(request, other)
        elif request.may_have_begun:
            self.conclude(request, "no_answer")
        else:
            self.conclude(request, "all_refused" if request.options.replica else self.all_refused)

    # Timeouts

    def expects(self, timer: DeadlineDue) -> bool:
        request = self.requests.get(timer.operation)
        return request is not None and timer.attempt == request.attempt

    @handles(DeadlineDue)
    def on_deadline_due(self, timer: DeadlineDue) -> None:
        """Send the operation again, or end it as UNKNOWN if no retry is left."""
        request = self.requests[timer.operation]
        if request.extends(timer, self.out):
            return
        if request.attempt > request.settings.retries:
            self.conclude(request, "no_answer")
            return
        request.attempt += 1
        request.may_have_begun = True
        self._wait(request)
        self.note("retries", request, attempt=request.attempt)
        request.tried = ()
        another = None if self.is_bound(request) else self._another(request)
        self.send(request, another or request.via)

    # Outcomes

    def conclude(self, request: Request, code: str) -> None:
        """End an operation with a code of OUTCOMES, add a note about its result, and forget it."""
        request.conclude(code, self.out.now_us)
        state = self._show(request)
        word = OUTCOMES[code].word
        key = request.key
        records = as_read(request.records)
        node = request.replied_by or request.via
        if word == "fail":
            self.note("result_fail", request, key=key, node=node, code=code)
        elif state.applied is False:
            self.note("not_applied", request, key=key, saw=state.found or "")
        elif word != "ok":
            self.note("result_unknown", request, key=key, node=node)
        elif not records:
            self.note("result_empty", request, key=key, node=node)
        elif len(records) > 1:
            values = ", ".join(record.value for record in records)
            self.note("read_siblings", request, key=key, values=values, count=len(records))
        else:
            (record,) = records
            self.note("result_ok", request, key=key, value=record.value, counter=record.version.counter, node=node)
        del self.requests[request.id]

    def _show(self, request: Request) -> OperationState:
        """Report an operation's current state, and return it."""
        records = as_read(request.records) if request.records else ()
        newest = records[-1] if records else None
        newest_write = newest.write if newest else None
        is_read = request.type.reads
        # Arguments by position are much faster.
        state = OperationState(
            self.host.id,
            request.kind,
            request.key,
            request.client_value(newest),
            newest.version if newest else None,
            newest_write if is_read else request.id,
            (request.via,),
            1,
            1,
            request.answers,
            OUTCOMES[request.code].word,
            request.code,
            request.replied_by if is_read and newest else None,
            request.invoked_us,
            request.responded_us,
            request.attempt,
            request.via,
            siblings(records) if is_read else (),
        )
        if self.has_details or request.options is not NO_OPTIONS or request.type.compares:
            state = self.with_details(request, state, request.records)
        if newest and newest.context is not None:
            state = structs.replace(state, vectors=vectors_of(request.records))
        self.out.show(request.id, state)
        return state
