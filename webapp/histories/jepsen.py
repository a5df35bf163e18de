"""Read and write Jepsen's histories: ``history.edn``, and the operations in its logs.

Knossos and Maelstrom write them, too. An operation is an invocation and, later, a completion by the same process:
``:ok``, ``:fail`` if it definitely didn't happen, or ``:info`` if no one knows. https://github.com/jepsen-io/history
describes the format.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from heapq import heappop, heappush
from typing import Any, Literal, TypeAlias

import edn_format
import msgspec
from edn_format import Keyword

from engine.checks import History, HistoryError, Operation
from engine.checks.history import ONLY_KEY, TIME_MAX, Kind, beginning_with

_Event: TypeAlias = Mapping[Keyword, Any]

TYPE, F, VALUE, PROCESS = Keyword("type"), Keyword("f"), Keyword("value"), Keyword("process")
TIME, INDEX, KEY = Keyword("time"), Keyword("index"), Keyword("key")
INVOKE, OK, FAIL = Keyword("invoke"), Keyword("ok"), Keyword("fail")
GET, APPEND = Keyword("get"), Keyword("append")
# Our own fields, for what the others can't say. Jepsen ignores them.
CLIENT, SHOWN, SIBLINGS = Keyword("client"), Keyword("shown"), Keyword("siblings")

_KINDS: dict[str, Kind] = {
    "read": "read",
    "write": "write",
    "cas": "cas",
    "get": "read",
    "put": "write",
    "append": "append",
}
_LOGGED = re.compile(r"jepsen\.util\s+(?:-\s+)?(\S+)\s+(:\w+)\s+(:\S+)[ \t]+([^\t\r\n]+)")

# Only the element matters here, not its tag.
for _tag in ("jepsen.history.Op", "error", "object"):
    edn_format.add_tag(_tag, lambda element: element)


def read_edn(text: str, name: str) -> History:
    """Read a vector, a list, or a sequence of events. Raises HistoryError."""
    # Half of a surrogate pair can't be encoded, so keep these escapes as they're written.
    text = re.sub(r"\\\\|\\(?=(?:u|U0000)[dD][89a-fA-F])", r"\\\\", text)
    try:
        # Otherwise, the library saves its parser's tables next to its code, which may be read-only.
        forms: Sequence[Any] = edn_format.loads_all(text.replace("\r", ""), write_ply_tables=False)
    except Exception as error:  # The library passes the values of tags to other parsers without checking them.
        raise HistoryError("no_history", "", reason=_reason(error, text)) from None
    events = forms[0] if len(forms) == 1 and isinstance(forms[0], Sequence) else forms
    if not all(isinstance(event, Mapping) for event in events):
        raise HistoryError("no_history", "", reason="Jepsen's events are maps, such as {:process 0, :type :invoke, …}")
    return _history(events, name)


def read_log(text: str, name: str) -> History:
    """Read the operations in a log of Jepsen. Skip all other lines. Raises HistoryError."""
    events = (
        f"{{:process {process} :type {how} :f {f} :value {value} :index {index}}}"
        for index, (process, how, f, value) in enumerate(_LOGGED.findall(text))
    )
    return read_edn("\n".join(events), name)


def _reason(error: Exception, text: str) -> str:
    token = error.args[0] if error.args else None
    place = getattr(token, "lexpos", None)
    if place is None:
        return f"not valid EDN: {error}"
    return f"not valid EDN in line {text.count(chr(10), 0, place) + 1}, at {token.value!r}"  # type: ignore[union-attr]


def _history(events: Sequence[_Event], name: str) -> History:
    times, unit = _times(events)
    # Each invocation with its completion.
    pairs: dict[int, int | None] = {}
    pending: dict[Any, int] = {}
    for place, event in enumerate(events):
        process = event.get(PROCESS)
        if isinstance(process, Keyword):
            continue  # a nemesis, which causes faults
        if event.get(TYPE) == INVOKE:
            pending[process] = place
            pairs[place] = None
        elif process in pending:
            pairs[pending.pop(process)] = place
    operations: list[Operation] = []
    failed: list[Operation] = []
    for start, end in pairs.items():
        completion = None if end is None else events[end]
        how = completion and completion.get(TYPE)
        try:
            operation = _operation(events[start], completion if how == OK else None)
        except HistoryError as error:
            raise error.within(f"event {start}") from None
        end_us = times[end] if end is not None and how in (OK, FAIL) else None
        operation = msgspec.structs.replace(operation, id=str(start), start_us=times[start], end_us=end_us)
        if how != FAIL:
            operations.append(operation)
        elif operation.kind != "read":
            failed.append(operation)
    if any(event.get(F) in (GET, APPEND) for event in events):
        return History(name, beginning_with("", operations), failed, unit)
    if any(INDEX in event or TIME in event for event in events):
        return History(name, operations, failed, unit)
    return _of_knossos(name, operations, failed)


def _times(events: Sequence[_Event]) -> tuple[Sequence[int], Literal["ns"] | None]:
    """Return the time of each event, and the unit.

    The order of the events is what counts. If they have no times, or times that contradict it, their places serve
    as times.
    """
    times: list[int] = [time for event in events if isinstance(time := event.get(TIME), int)]
    if len(times) == len(events):
        order = [(time, event.get(TYPE) != INVOKE) for time, event in zip(times, events, strict=True)]
        if order == sorted(order):
            return times, "ns"
    return range(len(events)), None


def _operation(invocation: _Event, completion: _Event | None) -> Operation:
    f = invocation.get(F)
    kind = _KINDS.get(f.name) if isinstance(f, Keyword) else None
    if kind is None:
        raise HistoryError("unknown_op", ":f", value=str(f), known=", ".join(f":{name}" for name in _KINDS))
    # For a write, the value of the completion may be an error.
    event = completion if kind == "read" and completion else invocation
    key, value, expected = invocation.get(KEY, ONLY_KEY), event.get(VALUE), None
    if (pair := _pair(value)) and (kind != "cas" or _pair(pair[1])):
        key, value = pair  # jepsen.independent tests several keys at a time
    if kind == "cas":
        expected, value = _pair(value) or (None, None)
    shown, siblings = event.get(SHOWN), event.get(SIBLINGS)
    for one in (value, expected, shown):
        if one is not None and type(one) not in (int, str):
            raise HistoryError("malformed", ":value", reason=f"{one} must be a whole number or text")
    return Operation(
        id="",
        client=str(invocation.get(CLIENT, invocation.get(PROCESS))),
        kind=kind,
        key=str(key),
        value=value,
        start_us=0,
        end_us=None,
        shown=shown,
        siblings=siblings if isinstance(siblings, int) else 1,
        expected=expected,
    )


def _pair(value: object) -> tuple[Any, Any] | None:
    if isinstance(value, Sequence) and not isinstance(value, str) and len(value) == 2:
        return value[0], value[1]
    return None


def _of_knossos(name: str, operations: list[Operation], failed: list[Operation]) -> History:
    """Read a bare history, without indexes and times, as Knossos reads the ones that come with it.

    After a write, a read of nil means that the value is unknown. Some of its registers start at 0 instead of nil.
    """
    changes = [operation for operation in operations if operation.kind != "read"]
    acknowledged = min((op.end_us for op in changes if op.end_us is not None), default=len(operations))
    known = [
        op
        for op in operations
        if op.kind != "read" or op.value is not None or op.end_us is None or op.start_us < acknowledged
    ]
    zero = min((op.start_us for op in (*changes, *failed) if op.value == 0), default=TIME_MAX)
    found = ((op.value if op.kind == "read" else op.expected, op.end_us) for op in known if op.kind in ("read", "cas"))
    starts_at_0 = any(value == 0 and end_us is not None and end_us < zero for value, end_us in found)
    notes = ["nil_is_unknown"] * (len(known) < len(operations)) + ["starts_at_0"] * starts_at_0
    return History(name, beginning_with(0 if starts_at_0 else None, known), failed, notes=notes)


def write_edn(operations: Iterable[Operation]) -> Iterator[str]:
    """Write a run's history as ``history.edn``, line by line. ``read_edn`` reads it back with the same verdict.

    Each process does one thing at a time, so a client with several operations in progress is several processes.
    As in Jepsen, a process whose operation never ended does nothing else.
    """
    history = list(operations)
    has_keys = len({operation.key for operation in history}) > 1
    # If the same text was written twice, only the ID says which write a read returned.
    writes = [(operation.key, operation.shown) for operation in history if operation.kind == "write"]
    is_clear = len(set(writes)) == len(writes)
    moments = [(op.start_us, False, place) for place, op in enumerate(history)]
    moments += [(op.end_us, True, place) for place, op in enumerate(history) if op.end_us is not None]
    free = list(range(len(history)))
    processes: dict[int, int] = {}
    for index, (at_us, has_ended, place) in enumerate(sorted(moments)):
        operation = history[place]
        if not has_ended:
            processes[place] = heappop(free)
        else:
            heappush(free, processes[place])
        value = operation.shown if is_clear else operation.value
        if operation.kind == "read" and not has_ended:
            value = None
        event: dict[Keyword, object] = {
            INDEX: index,
            TIME: 1000 * at_us,
            TYPE: OK if has_ended else INVOKE,
            PROCESS: processes[place],
            F: Keyword(operation.kind),
            VALUE: [operation.key, value] if has_keys else value,
            CLIENT: operation.client,
        }
        if value is not None and not is_clear:
            event[SHOWN] = operation.shown
        if has_ended and operation.siblings > 1:
            event[SIBLINGS] = operation.siblings
        yield edn_format.dumps(event)
