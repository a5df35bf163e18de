"""The history that the checks use: who invoked what, when, and what came back.

It comes from the changes of a run, or from a line of JSON. For the formats of other tools, see webapp.histories. Only
times order operations, and times that touch order nothing. Suppose a write ends at 9 and a read begins at 9. Which was
first? A clock can't say, so the two count as concurrent, and no check calls a read stale because of a tie.
"""

import re
from collections.abc import Iterable
from typing import Annotated, Literal, TypeAlias, get_args

import msgspec
from msgspec import Meta, Struct

from engine.changes import Change, Fact, OperationState
from engine.units import Us
from engine.values import Version

WriteId: TypeAlias = str | int
Kind: TypeAlias = Literal["read", "write", "cas", "append", "put", "refused", "maybe"]

# Large enough for Unix time in nanoseconds.
TIME_MAX = 2**63 - 1
ONLY_KEY = "x"
# The ID and the client of the write that stands for a register's initial value.
INITIAL = "initial"
SHOWN_MAX = 40


class HistoryError(Exception):
    """The input isn't a history. ``code`` says why: the sentence is ``check.refused.<code>`` in the catalog.

    ``field`` is what's wrong: ``ops[3].end`` of a line of JSON, ``end_us`` of an Operation, or "" if it's
    the whole input. ``facts`` are the numbers and names in the sentence, including ``field``.
    """

    def __init__(self, code: str, field: str, **facts: Fact) -> None:
        super().__init__(code, field, facts)
        self.code = code
        self.field = field
        self.facts: dict[str, Fact] = {"field": field, **facts}

    def __reduce__(self) -> tuple[object, ...]:
        # The arguments of __init__ differ from ``args``, so the default would fail in a process pool.
        return type(self).__new__, (type(self), *self.args), vars(self)

    def within(self, name: str) -> "HistoryError":
        """Return the same error, with the part of the input that the field is in."""
        field = {"start_us": "start", "end_us": "end"}.get(self.field, self.field)
        facts = {fact: value for fact, value in self.facts.items() if fact != "field"}
        return HistoryError(self.code, f"{name}.{field}", **facts)


REFUSED: dict[str, tuple[str, ...]] = {
    "malformed": ("field", "reason"),
    "no_history": ("field", "reason"),
    "empty": ("field",),
    "too_many": ("field", "max"),
    "unknown_format": ("field",),
    "unknown_field": ("field", "known"),
    "ends_before_start": ("field", "end", "start"),
    "ok_without_end": ("field",),
    "write_of_nothing": ("field",),
    "not_old_and_new": ("field",),
    "not_drawn": ("field", "value"),
    "no_version": ("field",),
    "written_twice": ("field", "value", "first"),
    "out_of_range": ("field", "value", "min", "max"),
    "unknown_op": ("field", "value", "known"),
    "no_response": ("field",),
    "time_runs_forward": ("field", "value", "min"),
}

# How a file was understood, if that isn't obvious. The sentence is ``check.note.<code>`` in the catalog.
NOTES = ("nil_is_unknown", "starts_at_0", "partly_replayed")


class Operation(Struct, frozen=True, gc=False):
    """One operation on one key: the closed interval from ``start_us`` to ``end_us``, in microseconds.

    ``value`` is what it wrote, appended, or read. In a run's own history, that's the ID of the write, and
    ``shown`` is the value for people. A read's None is the initial value. ``end_us`` is None if the client
    never got an answer: a write may take effect at any later time, or never, and a read says nothing.
    ``version`` is what a write chose, or what a read returned. ``siblings`` is how many values a read
    returned: with more than one, ``value`` is only one of them.

    ``kind`` is one of:

    - read, write, append
    - cas: compare-and-set, which found the value ``expected``
    - put: a write that succeeded because the key was at version ``expected``; the next version is one higher
    - refused: a put that didn't happen, because the key was at another version
    - maybe: a put that happened if the key was at that version; its client doesn't know

    If versions are checked, a read has the version that it returned in ``expected``.

    Raises HistoryError if ``kind`` is unknown, a write has no value, or the times are out of order.
    """

    id: str
    client: str
    kind: Kind
    key: str
    value: WriteId | None
    start_us: Us
    end_us: Us | None
    shown: WriteId | None = None
    version: Version | None = None
    siblings: int = 1
    expected: WriteId | None = None

    def __post_init__(self) -> None:
        if self.kind != "read":
            if self.kind not in _KINDS:
                raise HistoryError("unknown_op", "kind", value=str(self.kind), known=", ".join(_KINDS))
            if self.value is None:
                raise HistoryError("write_of_nothing", "value")
        end_us = self.end_us
        if not -TIME_MAX <= self.start_us <= TIME_MAX:
            raise HistoryError("out_of_range", "start_us", value=self.start_us, min=-TIME_MAX, max=TIME_MAX)
        if end_us is not None:
            if end_us < self.start_us:
                raise HistoryError("ends_before_start", "end_us", end=end_us, start=self.start_us)
            if end_us > TIME_MAX:
                raise HistoryError("out_of_range", "end_us", value=end_us, min=-TIME_MAX, max=TIME_MAX)

    @property
    def says(self) -> WriteId:
        """The value as a sentence shows it; "" for the initial value."""
        return quoted(self.value) if self.shown is None else self.shown


_KINDS: tuple[str, ...] = get_args(Kind)


def quoted(value: WriteId | None) -> WriteId:
    """A value as a sentence shows it, where 1 and "1" must look different. Long text loses its middle."""
    if not isinstance(value, str):
        return "" if value is None else value
    return f'"{value}"' if len(value) <= SHOWN_MAX else f'"{value[:10]}…{value[11 - SHOWN_MAX :]}"'


# From the changes of a run


def from_changes(changes: Iterable[Change]) -> list[Operation]:
    """Return the history of a run, in order of invocation. The last state of each operation counts.

    A read that didn't end with OK says nothing, so it's left out. A write that didn't may still take effect, so it
    never ends.
    """
    last: dict[str, OperationState] = {}
    for change in changes:
        if isinstance(change.fields, OperationState):
            last[change.id] = change.fields
    told = (from_state(operation, state) for operation, state in last.items())
    return [operation for operation in told if operation is not None]


def from_state(operation: str, state: OperationState) -> Operation | None:
    """Return the current state of one operation, or None for a read that didn't end with OK."""
    ok = state.outcome == "ok"
    if not ok and state.type == "read":
        return None
    return Operation(
        id=operation,
        client=state.client,
        kind=state.type,
        key=state.key,
        value=operation if state.type == "write" else state.write,
        start_us=state.invoked_us,
        end_us=state.responded_us if ok else None,
        shown=state.value,
        version=state.version,
        siblings=max(1, len(getattr(state, "siblings", ()))),
    )


# From a line of JSON, and back

_Time: TypeAlias = Annotated[int, Meta(ge=-TIME_MAX, le=TIME_MAX)]
_NAMES: dict[str, str] = {"read": "r", "write": "w"}
_OPS: dict[str, Kind] = {_NAMES.get(kind, kind): kind for kind in get_args(Kind)}


class _Op(Struct, frozen=True, gc=False, forbid_unknown_fields=True):
    client: int | str
    op: str
    value: int | str | tuple[int | str | None, int | str] | None
    start: _Time
    end: _Time | None
    type: Literal["ok", "fail", "info"] | None = None
    key: str = ONLY_KEY
    version: int | None = None
    shown: int | str | None = None
    siblings: Annotated[int, Meta(ge=1)] = 1


class _Line(Struct, frozen=True, forbid_unknown_fields=True):
    id: int | str
    ops: list[_Op]
    initial: int | str | None = None
    # Another checker's verdict, in files for comparing checkers. It's ignored.
    linearizable: bool | None = None


class History(Struct, frozen=True):
    """A history with a name, as in a file. The IDs of its operations are their positions, such as ``ops[0]``.

    ``failed`` are the writes that definitely didn't happen. ``unit`` is the unit of the times, if the format has one.
    ``notes`` are codes of NOTES.
    """

    id: int | str
    operations: list[Operation]
    failed: list[Operation] = []
    unit: Literal["us", "ns"] | None = None
    notes: list[str] = []


_decoder = msgspec.json.Decoder(_Line)


def from_json(line: bytes | str) -> History:
    """Read a history from a line of JSON: ``{"id", "ops": [{"client", "op", "value", "start", "end"}]}``.

    ``op`` is ``r``, ``w``, ``append``, ``cas`` with the ``value`` [old, new], or ``put`` with a ``version``. Times are
    whole numbers from -TIME_MAX to TIME_MAX, in any unit. ``type`` is how an operation ended: ``ok``, ``fail`` if it
    definitely didn't happen, or ``info`` if no one knows. Optional are ``key``, ``shown`` (the value in sentences),
    ``siblings`` (how many values a read returned), and the register's ``initial`` value.

    Raises HistoryError, which names the field.
    """
    try:
        decoded = _decoder.decode(line)
    except (msgspec.DecodeError, UnicodeDecodeError) as error:
        raise _refusal(error) from None
    operations: list[Operation] = []
    failed: list[Operation] = []
    for index, op in enumerate(decoded.ops):
        name = f"ops[{index}]"
        try:
            operation = _operation(name, op)
        except HistoryError as error:
            raise error.within(name) from None
        if op.type != "fail":
            operations.append(operation)
        elif operation.kind != "read":
            failed.append(operation)
    return History(decoded.id, beginning_with(decoded.initial, operations), failed)


def _refusal(error: Exception) -> HistoryError:
    """Convert a msgspec error, and name the field as in the input."""
    reason, _, path = str(error).partition(" - at `")
    field = path.rstrip("`").removeprefix("$").lstrip(".")
    if unknown := re.fullmatch(r"Object contains unknown field `(.*)`", reason, re.DOTALL):
        known = ", ".join((_Op if field else _Line).__struct_fields__)
        return HistoryError("unknown_field", f"{field}.{unknown[1]}".lstrip("."), known=known)
    return HistoryError("malformed" if field else "no_history", field, reason=reason)


def _operation(name: str, op: _Op) -> Operation:
    """Convert one of the ``ops``. Raises HistoryError, which names a field of the op."""
    kind = _OPS.get(op.op)
    if kind is None:
        raise HistoryError("unknown_op", "op", value=op.op, known=", ".join(_OPS))
    if op.type == "ok" and op.end is None:
        raise HistoryError("ok_without_end", "end")
    if isinstance(op.value, tuple) != (kind == "cas"):
        raise HistoryError("not_old_and_new", "value")
    if kind in ("put", "refused", "maybe") and op.version is None:
        raise HistoryError("no_version", "version")
    expected, value = op.value if isinstance(op.value, tuple) else (op.version, op.value)
    operation = Operation(
        name, str(op.client), kind, op.key, value, op.start, op.end, op.shown, siblings=op.siblings, expected=expected
    )
    return operation if op.type != "info" else msgspec.structs.replace(operation, end_us=None)


def beginning_with(value: WriteId | None, operations: list[Operation]) -> list[Operation]:
    """Add the initial value of all keys, as a write that ended before everything else."""
    if value is None or not operations:
        return operations
    before_us = min(operation.start_us for operation in operations) - 1
    keys = dict.fromkeys(operation.key for operation in operations)
    return [
        *(Operation(INITIAL, INITIAL, "write", key, value, before_us, before_us) for key in keys),
        *(
            msgspec.structs.replace(operation, value=value) if operation.value is None else operation
            for operation in operations
        ),
    ]


def to_json(name: int | str, operations: Iterable[Operation]) -> bytes:
    """Return a history as a line of JSON, without the line break. ``from_json`` can read it.

    It omits the IDs of operations, the versions of runs, and fields with default values.
    """
    line: dict[str, object] = {"id": name}
    ops: list[dict[str, object]] = []
    for operation in operations:
        if operation.id == INITIAL:
            line["initial"] = operation.value
        else:
            ops.append(op_json(operation))
    return msgspec.json.encode(line | {"ops": ops})


def op_json(operation: Operation) -> dict[str, object]:
    """Return an operation as one of the ``ops`` of a line of JSON."""
    is_cas = operation.kind == "cas"
    op: dict[str, object] = {
        "client": operation.client,
        "op": _NAMES.get(operation.kind, operation.kind),
        "value": (operation.expected, operation.value) if is_cas else operation.value,
        "start": operation.start_us,
        "end": operation.end_us,
        "key": operation.key,
    }
    if operation.expected is not None and not is_cas:
        op["version"] = operation.expected
    if operation.shown is not None:
        op["shown"] = operation.shown
    if operation.siblings > 1:
        op["siblings"] = operation.siblings
    return op
