"""The history that the checks use: who invoked what, when, and what came back.

It comes from the ``Recorder`` of a run, or from a file: see ``from_json`` and webapp.histories. Only
times order operations, and times that touch order nothing. Suppose a write ends at 9 and a read begins at 9. Which was
first? A clock can't say, so the two count as concurrent, and no check calls a read stale because of a tie.
"""

import re
from collections.abc import Iterable
from typing import Literal, Self, TypeAlias

import msgspec
from msgspec import UNSET, Struct, UnsetType, structs

from engine.model.changes import Fact
from engine.model.operations import OPERATION_TYPES, OperationKind
from engine.model.units import Us
from engine.model.values import Version

WriteId: TypeAlias = str | int
Kind: TypeAlias = Literal[OperationKind, "append", "put", "refused", "maybe"]

# Whether each kind can change its key. Those that aren't in the table of operations only occur in files of other tools.
WRITES: dict[Kind, bool] = {kind: row.writes for kind, row in OPERATION_TYPES.items()}
WRITES |= {"append": True, "put": True, "refused": False, "maybe": True}
READS = frozenset[Kind](kind for kind, row in OPERATION_TYPES.items() if row.reads)
COMPARES = frozenset[Kind](kind for kind, row in OPERATION_TYPES.items() if row.compares)
TAKES_VALUE = frozenset(WRITES) - {kind for kind, row in OPERATION_TYPES.items() if not row.takes_value}
# The kinds that change a counter or a set, and which of the two.
DATATYPES: dict[Kind, str] = {
    kind: row.datatype for kind, row in OPERATION_TYPES.items() if row.datatype and row.datatype != "register"
}

# Large enough for Unix time in nanoseconds.
TIME_MAX = 2**63 - 1
ONLY_KEY = "x"
# The ID and the client of the write that stands for a register's initial value.
INITIAL = "initial"
# How many characters of a value a sentence shows, and how many of those come before the gap.
SHOWN_MAX = 40
_SHOWN_HEAD = 10
_CONTROL = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]")
# Enough for 64 bits. Larger numbers could be chosen to have the same hash, which makes every dict slow.
DIGITS_MAX = 20


class HistoryError(Exception):
    """The input isn't a history.

    Attributes:
        code: The reason. Its sentence is ``check.refused.<code>`` in the catalog.
        field: What's wrong: ``ops[3].end`` of a line of JSON, ``end_us`` of an Operation, or "" for the whole input.
        facts: The numbers and names in the sentence, including ``field``.
        line: The line in the file, or None if it isn't known.
        count: How often the file has this error.
    """

    def __init__(self, code: str, field: str, **facts: Fact) -> None:
        super().__init__(code, field, facts)
        self.code = code
        self.field = field
        self.facts: dict[str, Fact] = {"field": field, **facts}
        self.line: int | None = None
        self.count = 1

    def __reduce__(self) -> tuple[object, ...]:
        # The arguments of __init__ differ from ``args``, so the default would fail in a process pool.
        return type(self).__new__, (type(self), *self.args), vars(self)

    def within(self, name: str) -> HistoryError:
        """Return the same error, with the part of the input that the field is in."""
        field = {"start_us": "start", "end_us": "end"}.get(self.field, self.field)
        facts = {fact: value for fact, value in self.facts.items() if fact != "field"}
        return HistoryError(self.code, f"{name}.{field}", **facts)

    def at(self, line: int) -> Self:
        """Set the line, and return the error."""
        self.line = line
        return self


class Note(Struct, frozen=True):
    """Something to know about a verdict, such as a sign that its file is incomplete.

    Its sentence is ``check.note.<code>`` in the catalog.
    """

    code: str
    facts: dict[str, Fact] = {}


class Operation(Struct, frozen=True, gc=False, repr_omit_defaults=True):
    """One operation on one key: the closed interval from ``start_us`` to ``end_us``, in microseconds.

    ``value`` is what it wrote, appended, or read. None means no value, as before the first write. ``end_us`` is None if
    the client never got an answer: a write may take effect at any later time, or never, and a read says nothing.
    ``version`` is what a write chose, or what a read returned. ``siblings`` is how many values a read returned: with
    more than one, ``value`` is only one of them.

    Two fields never change a verdict. ``shown`` is the value as sentences show it. In a run, ``source`` is the ID of
    the write that made the value, which makes the check faster.

    ``kind`` is one of:

    - an operation of the simulator, such as read or write
    - append
    - cas: compare-and-set, which found the value ``expected``
    - put: a write that succeeded because the key was at version ``expected``; the next version is one higher
    - refused: a put that didn't happen, because the key was at another version
    - maybe: a put that happened if the key was at that version; its client doesn't know

    If versions are checked, a read has the version that it returned in ``expected``. A delete with a write's ID in
    ``expires`` is the end of its TTL: it only takes effect while that write is the key's latest. ``may_purge`` says
    that a node had purged or omitted a tombstone of the key by the time the operation ended.

    Raises HistoryError if ``kind`` is unknown, ``value`` doesn't fit it, or the times are out of order.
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
    expires: WriteId | None = None
    may_purge: bool = False
    source: str | None = None

    def __post_init__(self) -> None:
        if self.kind not in WRITES:
            raise HistoryError("unknown_op", "kind", value=str(self.kind), known=", ".join(WRITES))
        if self.value is None and self.kind in TAKES_VALUE:
            raise HistoryError("write_of_nothing", "value")
        if self.value not in (None, "") and self.kind not in TAKES_VALUE and not self.reads:
            raise HistoryError("takes_no_value", "value", kind=self.kind)
        if not -TIME_MAX <= self.start_us <= TIME_MAX:
            raise HistoryError("out_of_range", "start_us", value=self.start_us, min=-TIME_MAX, max=TIME_MAX)
        if self.end_us is not None and self.end_us < self.start_us:
            raise HistoryError("ends_before_start", "end_us", end=self.end_us, start=self.start_us)
        if self.end_us is not None and self.end_us > TIME_MAX:
            raise HistoryError("out_of_range", "end_us", value=self.end_us, min=-TIME_MAX, max=TIME_MAX)

    @property
    def writes(self) -> bool:
        """Whether it can change its key."""
        return WRITES[self.kind]

    @property
    def reads(self) -> bool:
        """Whether ``value`` is what it found."""
        return self.kind in READS

    @property
    def compares(self) -> bool:
        """Whether it only takes effect if the key has the value ``expected``."""
        return self.kind in COMPARES

    @property
    def label(self) -> WriteId:
        """The value as a sentence shows it, or "" if there is none."""
        return quoted(self.value) if self.shown is None else self.shown

    def precedes(self, other: Operation) -> bool:
        """Return True if it ended before another one began. Times that touch order nothing."""
        return self.end_us is not None and self.end_us < other.start_us


def quoted(value: WriteId | None) -> WriteId:
    """A value as a sentence shows it, where 1 and "1" must look different. Long text loses its middle."""
    if not isinstance(value, str):
        return "" if value is None else value
    return f'"{clipped(value)}"'


def clipped(text: str) -> str:
    """Return text for a sentence. If it's long, it loses its middle. A terminal would obey control characters."""
    if len(text) > SHOWN_MAX:
        head = text[:_SHOWN_HEAD] + "…"
        tail_length = SHOWN_MAX - len(head)
        text = head + text[-tail_length:]
    return _CONTROL.sub("\N{REPLACEMENT CHARACTER}", text)


class History(Struct, frozen=True):
    """A history with a name, as in a file. The IDs of its operations are their positions, such as ``ops[0]``.

    ``failed`` are the operations that definitely didn't happen. ``unit`` is the unit of the times, if the format has
    one. ``notes`` name what the reader skipped, or had to assume.
    """

    id: int | str
    operations: list[Operation]
    failed: list[Operation] = []
    unit: Literal["us", "ns"] | None = None
    notes: list[Note] = []

    def __repr__(self) -> str:
        return f"<History {self.id}: operations={len(self.operations)}, failed={len(self.failed)}>"


def beginning_with(value: WriteId | None, operations: list[Operation]) -> list[Operation]:
    """Add the initial value of all keys, as a write that ended before everything else."""
    if value is None or not operations:
        return operations
    before_us = min(operation.start_us for operation in operations) - 1
    keys = dict.fromkeys(operation.key for operation in operations)
    return [*(Operation(INITIAL, INITIAL, "write", key, value, before_us, before_us) for key in keys), *operations]


def stray_expiry(operations: list[Operation]) -> Operation | None:
    """Return the first operation that has ``expires``, but isn't a delete without an end that follows its write."""
    expiries = [op for op in operations if op.expires]
    if not expiries:
        return None
    writes: dict[object, Operation] = {(op.key, op.id): op for op in operations if op.kind in TAKES_VALUE}
    for expiry in expiries:
        write = writes.get((expiry.key, expiry.expires))
        is_endless_delete = (expiry.kind, expiry.end_us) == ("delete", None)
        if not is_endless_delete or write is None or expiry.start_us < write.start_us:
            return expiry
    return None


# As a line of JSON

_NAMES: dict[str, str] = {kind: row.letter for kind, row in OPERATION_TYPES.items()}
_OPS: dict[str, Kind] = {_NAMES.get(kind, kind): kind for kind in WRITES}
_TYPES = ("ok", "fail", "info")
# The errors for what msgspec expected.
_EXPECTED = {
    "int": "not_a_number",
    "str": "not_text",
    "array": "not_a_list",
    "object": "not_an_object",
    "bool": "not_true_or_false",
}


class _Op(Struct, frozen=True, gc=False, forbid_unknown_fields=True):
    client: int | str
    op: str
    value: int | str | tuple[int | str | None, int | str] | None
    start: int
    end: int | None
    type: str | None = None
    key: str | UnsetType = UNSET
    version: int | None = None
    siblings: int = 1
    expires: int | None = None


class _Line(Struct, frozen=True, forbid_unknown_fields=True):
    id: int | str
    ops: list[_Op]
    initial: int | str | None = None
    # Another checker's verdict, in files for comparing checkers. It's ignored.
    linearizable: bool | None = None


def from_json(line: bytes | str, initial: WriteId | None = None) -> History:
    """Read a history from a line of JSON: ``{"id", "ops": [{"client", "op", "value", "start", "end"}]}``.

    ``op`` is the letter of an operation, such as ``r`` or ``w``. It can also be ``append``, ``cas`` with the ``value``
    [old, new], or ``put`` with a ``version``.

    Times are whole numbers from -TIME_MAX to TIME_MAX, in any unit. ``type`` is how an operation ended: ``ok``,
    ``fail`` if it definitely didn't happen, or ``info`` if no one knows. Optional are ``key``, ``siblings`` (how many
    values a read returned), ``expires`` (for a delete that is the end of a TTL: the index of its write in ``ops``), and
    the register's ``initial`` value, which the argument replaces.

    Raises HistoryError, which names the field.
    """
    try:
        decoded = msgspec.json.decode(line, type=_Line)
    except (msgspec.DecodeError, RecursionError) as error:
        raise json_error(error, _Line.__struct_fields__, _Op.__struct_fields__) from None
    _check_digits("initial", decoded.initial)
    operations: list[Operation] = []
    failed: list[Operation] = []
    for index, op in enumerate(decoded.ops):
        name = f"ops[{index}]"
        try:
            operation = _operation(name, op)
        except HistoryError as error:
            raise error.within(name) from None
        if op.type == "fail":
            failed.append(operation)
        else:
            operations.append(operation)
    if expiry := stray_expiry(operations):
        raise HistoryError("not_an_expiry", f"{expiry.id}.expires")

    if initial is None:
        initial = decoded.initial
    if initial is not None:
        operations = beginning_with(initial, _null_as_initial(initial, operations))
    return History(decoded.id, operations, failed, notes=_gaps(decoded.ops))


def _null_as_initial(initial: WriteId, operations: list[Operation]) -> list[Operation]:
    """Let each read of null return the initial value, unless an operation can leave its key without a value."""
    deleted_keys = {op.key for op in operations if op.writes and op.value is None}
    return [
        structs.replace(op, value=initial) if op.value is None and op.key not in deleted_keys else op
        for op in operations
    ]


def _check_digits(field: str, value: object) -> None:
    """Raise HistoryError if a value is a number with more than DIGITS_MAX digits."""
    if isinstance(value, int) and abs(value) >= 10**DIGITS_MAX:
        raise HistoryError("too_many_digits", field, max=DIGITS_MAX)


def _gaps(ops: list[_Op]) -> list[Note]:
    """Name the operations without an optional field that the others have. It may have been lost."""
    notes: list[Note] = []
    keys = {op.key for op in ops}
    only_some_have_keys = UNSET in keys and len(keys) > 1
    if only_some_have_keys and ONLY_KEY not in keys:
        without_key = [index for index, op in enumerate(ops) if op.key is UNSET]
        notes.append(Note("no_key", {"count": len(without_key), "first": f"ops[{without_key[0]}]", "key": ONLY_KEY}))

    if any(op.version is not None for op in ops):
        answered_reads = (index for index, op in enumerate(ops) if _OPS[op.op] in READS and op.end is not None)
        without_version = [index for index in answered_reads if ops[index].version is None]
        if without_version:
            notes.append(Note("no_version", {"count": len(without_version), "first": f"ops[{without_version[0]}]"}))
    return notes


def json_error(error: Exception, outer: Iterable[str] = (), inner: Iterable[str] = ()) -> HistoryError:
    """Convert an error of msgspec, and name the field as in the input.

    ``outer`` are the fields that the whole input may have, and ``inner`` those of the objects in it.
    """
    if isinstance(error, RecursionError):
        return HistoryError("too_deep", "")
    if not isinstance(error, msgspec.ValidationError):
        return HistoryError("not_utf8" if str(error).startswith("Invalid UTF-8") else "not_json", "")

    # For example: Expected `int | null`, got `str` - at `$.ops[0].end`
    reason, _, path = str(error).partition(" - at `")
    field = clipped(path.rstrip("`").removeprefix("$").lstrip("."))
    kind, _, name = reason.removesuffix("`").partition("`")
    if kind == "Object contains unknown field ":
        known = ", ".join(inner if field else outer)
        return HistoryError("unknown_field", f"{field}.{clipped(name)}".lstrip("."), known=known)
    if kind == "Object missing required field ":
        return HistoryError("missing", f"{field}.{name}".lstrip("."))
    if not field:
        return HistoryError("not_a_history", "")
    if kind != "Expected ":
        return HistoryError("too_many_digits", field, max=DIGITS_MAX)
    if "of length" in reason:
        return HistoryError("not_old_and_new", field)
    expected_type = name.partition("`")[0].removesuffix(" | null")
    return HistoryError(_EXPECTED.get(expected_type, "not_number_or_text"), field)


def _checked_kind(op: _Op) -> Kind:
    """Return the kind of one of the ``ops``. Raises HistoryError if it's unknown, or the fields don't fit together."""
    kind = _OPS.get(op.op)
    if kind is None:
        raise HistoryError("unknown_op", "op", value=clipped(op.op), known=", ".join(_OPS))
    if op.type is not None and op.type not in _TYPES:
        raise HistoryError("unknown_op", "type", value=clipped(op.type), known=", ".join(_TYPES))
    if op.type == "ok" and op.end is None:
        raise HistoryError("ok_without_end", "end")
    if isinstance(op.value, tuple) != (kind in COMPARES):
        raise HistoryError("not_old_and_new", "value")
    if kind in ("put", "refused", "maybe") and op.version is None:
        raise HistoryError("no_version", "version")
    return kind


def _operation(name: str, op: _Op) -> Operation:
    """Convert one of the ``ops``. Raises HistoryError, which names a field of the op."""
    kind = _checked_kind(op)
    expected, value = op.value if isinstance(op.value, tuple) else (op.version, op.value)
    _check_digits("value" if kind in COMPARES else "version", expected)
    _check_digits("value", value)
    if op.siblings < 1 or (op.siblings > 1 and kind not in READS):
        raise HistoryError("out_of_range", "siblings", value=op.siblings, min=1, max=TIME_MAX if kind in READS else 1)

    operation = Operation(
        id=name,
        client=str(op.client),
        kind=kind,
        key=ONLY_KEY if op.key is UNSET else op.key,
        value=value,
        start_us=op.start,
        end_us=op.end,
        siblings=op.siblings,
        expected=expected,
        expires=None if op.expires is None else f"ops[{op.expires}]",
    )
    return operation if op.type != "info" else structs.replace(operation, end_us=None)


def to_json(name: int | str, operations: Iterable[Operation]) -> bytes:
    """Return a history as a line of JSON, without the line break. ``from_json`` can read it.

    It omits the IDs of operations, the versions of runs, and fields with default values.
    """
    line: dict[str, object] = {"id": name}
    history: list[Operation] = []
    for operation in operations:
        if operation.id == INITIAL:
            line["initial"] = operation.value
        else:
            history.append(operation)

    index_of: dict[WriteId, int] = {op.id: index for index, op in enumerate(history)}
    ops: list[dict[str, object]] = []
    for operation in history:
        op = op_json(operation)
        if operation.expires:
            op["expires"] = index_of[operation.expires]
        ops.append(op)
    return msgspec.json.encode(line | {"ops": ops})


def op_json(operation: Operation) -> dict[str, object]:
    """Return an operation as one of the ``ops`` of a line of JSON."""
    is_cas = operation.compares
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
    if operation.siblings > 1:
        op["siblings"] = operation.siblings
    return op
