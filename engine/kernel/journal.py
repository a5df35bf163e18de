"""The journal of all changes, and the current state of every entity."""

import hashlib
from collections import deque
from collections.abc import Mapping
from typing import Any, Protocol, TypeAlias, cast

import msgspec
from msgspec import structs

from engine.kernel.packing import Packed, packed, unpacked
from engine.kernel.rankings import RANKED_KINDS, Rankings
from engine.model.changes import (
    AnswerState,
    Change,
    ClusterState,
    CoordinationState,
    Fate,
    MessageState,
    NoteState,
    OperationState,
    State,
)
from engine.model.units import Us

OPERATIONS_KEPT = 100
NOTES_KEPT = 200
# While there's traffic, the strip tells a late viewer what has happened, and a server holds many such runs for hours.
OPERATIONS_KEPT_WITH_TRAFFIC = 12
NOTES_KEPT_WITH_TRAFFIC = 24

# Number of bytes to hash at a time.
BLOCK = 4096

# These follow from the settings, the nodes, their records, and the messages, so the digest leaves them out.
_DERIVED = ("replicas", "superseded", "transfer")

_DEFAULTS = {field.name: field.default for field in structs.fields(ClusterState)}
_encoder = msgspec.json.Encoder()


class _LazyMessage(Protocol):
    """A message in the journal. Its state is built only when someone reads it."""

    @property
    def id(self) -> str: ...

    def state(self, fate: Fate, earlier: MessageState | None = None) -> MessageState: ...


# A new state, a message and its fate, or an entity that is gone and its kind. A note gets its ID later. Lines have no
# lists or dicts, so the garbage collector doesn't keep scanning them.
_Line: TypeAlias = tuple[Us, str, State] | tuple[Us, _LazyMessage, Fate] | tuple[Us, str, str]

_Stored: TypeAlias = Change | Packed[Change]


class World:
    """The current state of every entity, for viewers who join late.

    It keeps only the latest operations and notes, and no messages that have ended. The changes have the full history.

    Attributes:
        messages: Those that are in flight or held, by ID.
        notes: The latest ones. Some may be packed.
    """

    def __init__(self) -> None:
        self.messages: dict[str, Change] = {}
        self._entities: dict[tuple[str, str], _Stored] = {}
        self._operations: dict[str, _Stored] = {}
        # The number of finished operations. If it is 0, there is nothing to forget, even with hundreds of pending ones.
        self._ended = 0
        self._operations_kept = OPERATIONS_KEPT
        self.notes: deque[_Stored] = deque(maxlen=NOTES_KEPT)

    def record(self, change: Change) -> None:
        """Apply a change. A coordinator's view of an operation is only kept as long as that operation."""
        state = change.fields
        if type(state) is MessageState:
            if state.fate in ("in_flight", "held"):
                self.messages[change.id] = change
            else:
                self.messages.pop(change.id, None)
        elif type(state) is NoteState:
            self.notes.append(change)
        elif type(state) is AnswerState:
            self.add_answer(change, state)
        elif type(state) is OperationState:
            if _has_ended(self._operations.get(change.id)):
                self._ended -= 1
            if state.outcome != "pending":
                self._ended += 1
            self._operations[change.id] = change
            if self._ended and len(self._operations) > self._operations_kept:
                self._forget_oldest_operation()
        elif change.kind == "traffic":
            self._follow_traffic(change)
        elif state is None:
            self._entities.pop((change.kind, change.id), None)
        elif type(state) is not CoordinationState or state.operation in self._operations:
            self._entities[change.kind, change.id] = change

    def _follow_traffic(self, change: Change) -> None:
        is_on = change.fields is not None
        if is_on:
            self._entities[change.kind, change.id] = change
        else:
            del self._entities[change.kind, change.id]
        self.notes = deque(self.notes, NOTES_KEPT_WITH_TRAFFIC if is_on else NOTES_KEPT)
        self._operations_kept = OPERATIONS_KEPT_WITH_TRAFFIC if is_on else OPERATIONS_KEPT
        while self._ended and len(self._operations) > self._operations_kept:
            self._forget_oldest_operation()

    def add_answer(self, change: Change, answer: AnswerState) -> Change | None:
        """Apply the change of an answer. Return the new version of its entity, or None if that is forgotten."""
        earlier: Any = self.get(answer.of, change.id)
        if earlier is None:
            return None
        answered = Change(change.at_us, answer.of, change.id, answer.added_to(earlier))
        if answer.of == "operation":
            self._operations[change.id] = answered
        else:
            self._entities[answer.of, change.id] = answered
        return answered

    def _forget_oldest_operation(self) -> None:
        """Forget the oldest operation that has ended, and its coordinator's view of it."""
        for operation, change in self._operations.items():
            state = unpacked(change).fields
            if isinstance(state, OperationState) and state.outcome != "pending":
                del self._operations[operation]
                self._ended -= 1
                self._entities.pop(("coordination", f"{operation}@{state.via}"), None)
                return

    @property
    def count(self) -> int:
        """The number of ``entities``."""
        return len(self._entities) + len(self.messages) + len(self._operations) + len(self.notes)

    def entities(self) -> list[Change]:
        """Return every existing entity once. Within each kind, the oldest version comes first."""
        stored = [*self._entities.values(), *self.messages.values(), *self._operations.values(), *self.notes]
        return [*map(unpacked, stored)]

    def pending(self) -> list[OperationState]:
        """Return the operations in progress."""
        states = (change.fields for change in self._operations.values() if type(change) is Change)
        return [state for state in states if isinstance(state, OperationState) and state.outcome == "pending"]

    def pack(self) -> None:
        """Compress the notes, and the operations that have ended, with their coordinators' views."""
        self.notes = deque(packed(self.notes), self.notes.maxlen)
        ended = {name: change for name, change in self._operations.items() if _has_ended(change)}
        self._operations.update(zip(ended, packed(ended.values()), strict=True))
        views = {entity: change for entity, change in self._entities.items() if entity[0] == "coordination"}
        self._entities.update(zip(views, packed(views.values()), strict=True))

    def has_operation(self, operation: str) -> bool:
        return operation in self._operations

    def get(self, kind: str, entity: str) -> State | None:
        """Return the current state of an entity, or None if it doesn't exist."""
        if kind == "operation":
            change = self._operations.get(entity)
        elif kind == "message":
            change = self.messages.get(entity)
        else:
            change = self._entities.get((kind, entity))
        return unpacked(change).fields if change else None


def _has_ended(operation: _Stored | None) -> bool:
    if isinstance(operation, Packed):
        return True
    fields = operation and operation.fields
    return isinstance(fields, OperationState) and fields.outcome != "pending"


def without_defaults(change: Change, own_defaults: Mapping[str, object]) -> object:
    """Return a change of the settings as the digest sees it. This way, adding a setting changes no digest."""
    settings = change.fields
    assert isinstance(settings, ClusterState)
    values = structs.asdict(settings)
    del values["thresholds"]  # They follow from the other values.
    own = {name: value for name, value in (settings.own or {}).items() if value != own_defaults.get(name)}
    values["own"] = own or msgspec.UNSET
    return change.at_us, {name: value for name, value in values.items() if value != _DEFAULTS[name]}


def _without_keys(change: Change) -> Change:
    """Return a change of a message as the digest sees it. What it leaves out follows from the other changes."""
    message: Any = change.fields
    if message.count is None and not message.kept:
        return change
    unset = msgspec.UNSET
    fields = structs.replace(message, carried=unset, requested=unset, cause=unset, kept=unset)
    return structs.replace(change, fields=fields)


def _without_vectors(change: Change) -> Change:
    """Return a change as the digest sees it. Vectors follow from earlier reads and writes, so it doesn't need them."""
    assert change.fields is not None
    return structs.replace(change, fields=structs.replace(change.fields, vectors=msgspec.UNSET))


class Journal:
    """A log of everything that happens, which also feeds the world and the digest.

    To keep the simulation fast, it only appends lines. They become changes when someone reads them.

    Attributes:
        has_details: Whether it has the messages, the replicas, the rankings, and the notes and answers of operations.
            They are most of a run's changes. Without them, there is no digest.
        keys_to_compare: The keys whose records with version vectors have changed during the current event.
    """

    def __init__(self, own_defaults: Mapping[str, object], *, has_details: bool = True) -> None:
        """Begin a journal. Its digest leaves out a protocol's own setting while it has one of these defaults."""
        self.has_details = has_details
        self._own_defaults = own_defaults
        self._world = World()
        self._rankings = Rankings()
        # Other parts keep a reference to ``lines.append``, so this list is cleared, never replaced.
        self.lines: list[_Line] = []
        self._settled: list[Change] = []
        self.keys_to_compare: dict[str, None] = {}
        self._notes = 0
        # The digest is a chain: each block is hashed together with the previous hash. Unlike an unfinished hash object,
        # such a state can be saved.
        self._hashed = b""
        self._unhashed = b""

    def show(self, at_us: Us, entity: str, state: State) -> None:
        """Record a new version of an entity."""
        self.lines.append((at_us, entity, state))

    def gone(self, at_us: Us, kind: str, entity: str) -> None:
        """Record that an entity is gone."""
        self.lines.append((at_us, entity, kind))

    def _settle(self) -> None:
        """Convert all lines to changes, and update the world and the digest."""
        if not self.lines:
            return
        world = self._world
        messages = world.messages
        changes = self._settled
        # A message's last state includes when it was sent, so the digest skips its state in flight.
        hashed: list[object] = []
        # This loop runs for every line, so it does the world's work for the two most common kinds itself.
        for at_us, entity, content in cast(list[Any], self.lines):
            if type(entity) is not str:
                earlier: Any = messages.pop(entity.id, None)
                change = Change(at_us, "message", entity.id, entity.state(content, earlier and earlier.fields))
                if content in ("in_flight", "held"):
                    messages[entity.id] = change
                if content != "in_flight":
                    hashed.append(_without_keys(change))
            elif type(content) is NoteState:
                self._notes += 1
                change = Change(at_us, "note", f"note{self._notes}", content)
                world.notes.append(change)
                hashed.append(change)
            else:
                state: Any = None if type(content) is str else content
                change = Change(at_us, state.kind if state else content, entity, state)
                world.record(change)
                if type(state) is ClusterState:
                    hashed.append(without_defaults(change, self._own_defaults))
                elif getattr(state, "vectors", None):
                    hashed.append(_without_vectors(change))
                elif change.kind not in _DERIVED:
                    hashed.append(change)
            changes.append(change)
            # A ranking follows from the other changes, so the digest leaves it out.
            if change.kind in RANKED_KINDS and self.has_details and (ranking := self._rankings.observe(change)):
                world.record(ranking)
                changes.append(ranking)
        self.lines.clear()
        if self.has_details:
            self._add_to_digest(hashed)

    def _add_to_digest(self, hashed: list[object]) -> None:
        """Hash each complete block of the encoded changes. The remaining bytes wait for the next call."""
        self._unhashed += _encoder.encode_lines(hashed)
        complete_bytes = len(self._unhashed) // BLOCK * BLOCK
        for start in range(0, complete_bytes, BLOCK):
            self._hashed = hashlib.sha256(self._hashed + self._unhashed[start : start + BLOCK]).digest()
        self._unhashed = self._unhashed[complete_bytes:]

    @property
    def world(self) -> World:
        self._settle()
        return self._world

    def drain(self) -> list[Change]:
        """Return the changes since the last call, in order."""
        self._settle()
        drained = self._settled
        self._settled = []
        return drained

    def digest(self) -> str:
        """Return a digest of all changes so far, in 32 hex digits. It doesn't depend on when they were drained."""
        self._settle()
        assert self.has_details
        in_flight = _encoder.encode_lines(map(_without_keys, self._world.messages.values()))
        return hashlib.sha256(self._hashed + self._unhashed + in_flight).hexdigest()[:32]

    def __getstate__(self) -> dict[str, object]:
        """Leave out changes that aren't drained yet. They stay with the original."""
        self._settle()
        return vars(self) | {"lines": [], "_settled": []}
