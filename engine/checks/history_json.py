"""Read and write a history as a line of JSON."""

from collections.abc import Iterable

import msgspec
from msgspec import UNSET, Struct, UnsetType

from engine.checks.history import (
    DIGITS_MAX,
    INITIAL,
    ONLY_KEY,
    READS,
    TIME_MAX,
    WRITES,
    History,
    HistoryError,
    Kind,
    Note,
    Operation,
    WriteId,
    beginning_with,
    check_digits,
    clipped,
)
from engine.operations import OPERATION_TYPES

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
    shown: int | str | None = None
    siblings: int = 1


class _Line(Struct, frozen=True, forbid_unknown_fields=True):
    id: int | str
    ops: list[_Op]
    initial: int | str | None = None
    # Another checker's verdict, in files for comparing checkers. It's ignored.
    linearizable: bool | None = None


_decoder = msgspec.json.Decoder(_Line)


def from_json(line: bytes | str, initial: WriteId | None = None) -> History:
    """Read a history from a line of JSON: ``{"id", "ops": [{"client", "op", "value", "start", "end"}]}``.

    ``op`` is the letter of an operation, such as ``r`` or ``w``. It can also be ``append``, ``cas`` with the ``value``
    [old, new], or ``put`` with a ``version``.

    Times are whole numbers from -TIME_MAX to TIME_MAX, in any unit. ``type`` is how an operation ended: ``ok``,
    ``fail`` if it definitely didn't happen, or ``info`` if no one knows. Optional are ``key``, ``shown`` (the value in
    sentences), ``siblings`` (how many values a read returned), and the register's ``initial`` value, which the argument
    replaces.

    Raises HistoryError, which names the field.
    """
    try:
        decoded = _decoder.decode(line)
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as error:
        raise json_error(error, _Line.__struct_fields__, _Op.__struct_fields__) from None
    check_digits("initial", decoded.initial)
    operations: list[Operation] = []
    failed: list[Operation] = []
    for index, op in enumerate(decoded.ops):
        name = f"ops[{index}]"
        try:
            operation = _operation(name, op)
        except HistoryError as error:
            raise error.within(name) from None
        (failed if op.type == "fail" else operations).append(operation)
    initial = decoded.initial if initial is None else initial
    if initial is not None:
        # A read of null found the initial value, unless an operation can leave its key without a value.
        emptied = {op.key for op in operations if op.writes and op.value is None}
        found_initial = {op.id for op in operations if op.value is None and op.key not in emptied}
        operations = [msgspec.structs.replace(op, value=initial) if op.id in found_initial else op for op in operations]
    return History(decoded.id, beginning_with(initial, operations), failed, notes=_gaps(decoded.ops))


def _gaps(ops: list[_Op]) -> list[Note]:
    """Name the operations without an optional field that the others have. It may have been lost."""
    notes: list[Note] = []
    keys = {op.key for op in ops}
    if UNSET in keys and len(keys) > 1 and ONLY_KEY not in keys:
        places = [place for place, op in enumerate(ops) if op.key is UNSET]
        notes.append(Note("no_key", {"count": len(places), "first": f"ops[{places[0]}]", "key": ONLY_KEY}))
    unversioned = (_OPS[op.op] in READS and op.version is None and op.end is not None for op in ops)
    places = [place for place, is_unversioned in enumerate(unversioned) if is_unversioned]
    if places and any(op.version is not None for op in ops):
        notes.append(Note("no_version", {"count": len(places), "first": f"ops[{places[0]}]"}))
    return notes


def json_error(error: Exception, outer: Iterable[str] = (), inner: Iterable[str] = ()) -> HistoryError:
    """Convert an error of msgspec, and name the field as in the input.

    ``outer`` are the fields that the whole input may have, and ``inner`` those of the objects in it.
    """
    if isinstance(error, RecursionError):
        return HistoryError("too_deep", "")
    if not isinstance(error, msgspec.ValidationError):
        return HistoryError("not_utf8" if isinstance(error, UnicodeDecodeError) else "not_json", "")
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
    return HistoryError(_EXPECTED.get(name.partition("`")[0].removesuffix(" | null"), "not_number_or_text"), field)


def _operation(name: str, op: _Op) -> Operation:
    """Convert one of the ``ops``. Raises HistoryError, which names a field of the op."""
    kind = _OPS.get(op.op)
    if kind is None:
        raise HistoryError("unknown_op", "op", value=clipped(op.op), known=", ".join(_OPS))
    if op.type is not None and op.type not in _TYPES:
        raise HistoryError("unknown_op", "type", value=clipped(op.type), known=", ".join(_TYPES))
    if op.type == "ok" and op.end is None:
        raise HistoryError("ok_without_end", "end")
    if isinstance(op.value, tuple) != (kind == "cas"):
        raise HistoryError("not_old_and_new", "value")
    if kind in ("put", "refused", "maybe") and op.version is None:
        raise HistoryError("no_version", "version")
    expected, value = op.value if isinstance(op.value, tuple) else (op.version, op.value)
    check_digits("value" if kind == "cas" else "version", expected)
    check_digits("value", value)
    if op.siblings < 1 or (op.siblings > 1 and kind not in READS):
        raise HistoryError("out_of_range", "siblings", value=op.siblings, min=1, max=TIME_MAX if kind in READS else 1)
    key = ONLY_KEY if op.key is UNSET else op.key
    operation = Operation(
        name, str(op.client), kind, key, value, op.start, op.end, op.shown, siblings=op.siblings, expected=expected
    )
    return operation if op.type != "info" else msgspec.structs.replace(operation, end_us=None)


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
