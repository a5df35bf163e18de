"""Turn Jepsen's events into a history, and write a history as ``history.edn``.

Knossos and Maelstrom have the same events. An operation is an invocation and, later, a completion by the same process:
``:ok``, ``:fail`` if it definitely didn't happen, or ``:info`` if no one knows. https://github.com/jepsen-io/history
describes the format. An event's ``:f`` is its function, such as ``:read``.

One event that isn't understood makes the whole history an error. Without it, either verdict could be wrong.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from heapq import heappop, heappush
from typing import Any, TypeAlias

from msgspec import Struct

from engine.checks import History, HistoryError, Operation
from engine.checks.formats.edn import Keyword, Other, is_number, read_forms, written
from engine.checks.history import (
    COMPARES,
    ONLY_KEY,
    READS,
    TAKES_VALUE,
    TIME_MAX,
    Kind,
    Note,
    WriteId,
    beginning_with,
    clipped,
    stray_expiry,
)
from engine.model.operations import OPERATION_TYPES

# The fields by name. "client", "siblings", and "expires" are our own, for what the others can't say.
Event: TypeAlias = Mapping[str, Any]

TYPES = ("invoke", "ok", "fail", "info")
KINDS: dict[str, Kind] = {kind: kind for kind in OPERATION_TYPES}
KINDS |= {"get": "read", "put": "write", "append": "append"}
_VECTOR_FIELDS = ("process", "type", "f", "value")


def events_in_edn(text: str) -> Iterator[tuple[int, object]]:
    """Yield the events of a sequence, also those in a vector or a list, with their lines. Raises HistoryError."""
    for line, form in read_forms(text):
        is_sequence = isinstance(form, list) and not any(type(item) is Keyword for item in form[:2])
        for item in form if is_sequence else (form,):
            event = dict(zip(_VECTOR_FIELDS, item, strict=False)) if _is_event_vector(item) else item
            yield getattr(item, "line", line), event


def _is_event_vector(form: object) -> bool:
    """Return True for an event as in early Knossos files, such as [0 :ok :read 1]."""
    if not isinstance(form, list) or len(form) < 4 or type(form[1]) is not Keyword:
        return False
    has_error = len(form) == 5 and form[1] in ("fail", "info")
    return len(form) == 4 or has_error


def history_of_events(
    events: Iterable[tuple[int, object]], name: str, initial: WriteId | None, notes: list[Note]
) -> History:
    """Return the history of events, each of which comes with its line, and may be an error instead.

    ``notes`` may grow while the events are read. Raises the first HistoryError, with its line and its count.
    """
    builder = _HistoryBuilder()
    first: HistoryError | None = None
    for line, event in events:
        try:
            builder.add(line, event)
        except HistoryError as error:
            if first is None:
                first = error.at(line)
            elif (error.code, error.field) == (first.code, first.field):
                first.count += 1
    if first:
        raise first
    return builder.history(name, initial, notes)


class _JepsenCall(Struct, gc=False):
    """An operation while it's read. ``start`` and ``end`` are places among the events. ``key`` is None without one."""

    line: int
    start: int
    client: str
    f: str
    key: WriteId | None
    value: WriteId | None
    expected: WriteId | None
    expires: WriteId | None
    siblings: int = 1
    end: int | None = None
    has_failed: bool = False


class _HistoryBuilder:
    """Pairs each invocation with its completion."""

    def __init__(self) -> None:
        self._calls: list[_JepsenCall] = []
        self._pending: dict[WriteId, _JepsenCall] = {}
        # The time of each event, and whether it's a completion.
        self._times: list[tuple[Any, bool]] = []
        # The type of the first key, and its line. All operations have such a key, or none has one.
        self._first_key: tuple[type, int] | None = None
        # The first read whose key only came with its result, as [key value]. That could also be a list of two values.
        self._late_key_line: int | None = None
        self._last_index: object = None
        # The lines that deserve a note, by its code.
        self._odd_lines: dict[str, list[int]] = {}

    def add(self, line: int, event: object) -> None:
        """Add the next event. Raises HistoryError."""
        if isinstance(event, HistoryError):
            raise event
        if not isinstance(event, dict):
            raise HistoryError("not_an_event", "", value=_shown(event))
        process = _name(event, "process")
        event_type = _name(event, "type")
        # A nemesis that's made of several has functions such as ["partition" :start].
        f = "" if not isinstance(event.get("f"), str) and "nemesis" in str(process) else _name(event, "f")
        self._check_order(line, event)
        self._times.append((event.get("time"), event_type != "invoke"))
        if isinstance(process, str) and self._is_nemesis(process, event_type, f):
            return
        if event_type not in TYPES:
            raise HistoryError("unknown_op", ":type", value=_shown(event["type"]), known=_listed(TYPES))
        if f not in KINDS:
            raise HistoryError("not_a_register", ":f", value=_shown(event["f"]), known=_listed(KINDS))

        call = self._pending.pop(process, None)
        if event_type == "invoke":
            self._pending[process] = self._invoke(line, event, process, str(f))
            if call:
                raise HistoryError("still_pending", "", process=clipped(str(process)), first=call.line)
        elif call is None:
            raise HistoryError("not_invoked", "", process=clipped(str(process)))
        elif f != call.f or not self._complete(line, event, event_type, call):
            raise HistoryError("other_operation", "", process=clipped(str(process)), first=call.line)

    def _check_order(self, line: int, event: Event) -> None:
        """Note an event whose time or index doesn't follow the previous one. Events may be moved or missing."""
        time = event.get("time")
        index = event.get("index")
        last_time = self._times[-1][0] if self._times else None
        if type(time) is int and type(last_time) is int and time < last_time:
            self._odd_lines.setdefault("time_goes_back", []).append(line)
        if type(index) is int and type(self._last_index) is int and index != self._last_index + 1:
            self._odd_lines.setdefault("index_jumps", []).append(line)
        self._last_index = index

    def _is_nemesis(self, process: str, event_type: WriteId, f: WriteId) -> bool:
        """A nemesis causes faults. Other names are clients, unless they only report something that no client does."""
        only_reports = event_type == "info" and process not in self._pending
        if "nemesis" in process:
            return f not in KINDS or only_reports
        return f not in KINDS and only_reports

    def _invoke(self, line: int, event: Event, process: WriteId, f: str) -> _JepsenCall:
        """Add the call that an invocation begins, and return it. Raises HistoryError."""
        kind = KINDS[f]
        is_read = kind in READS
        is_delete = not is_read and kind not in TAKES_VALUE
        key, value, expected = _arguments(event, kind)
        if kind in TAKES_VALUE and value is None:
            raise HistoryError("write_of_nothing", ":value")
        if is_delete and value is not None:
            raise HistoryError("takes_no_value", ":value", kind=f)
        # A read may name its key only in its completion.
        if not is_read or key is not None:
            self._check_key(line, key)

        call = _JepsenCall(
            line=line,
            start=len(self._times) - 1,
            client=str(process if event.get("client") is None else _name(event, "client")),
            f=f,
            key=key,
            value=None if is_read else value,
            expected=expected,
            expires=_value(event.get("expires"), ":expires") if is_delete else None,
        )
        self._calls.append(call)
        return call

    def _complete(self, line: int, event: Event, event_type: WriteId, call: _JepsenCall) -> bool:
        """Add the completion of a call. Return False if it's about another key or value."""
        if event_type == "info":
            # It may still take effect, so it has no end.
            return True
        call.end = len(self._times) - 1
        if event_type == "fail":
            call.has_failed = True
            return True
        if KINDS[call.f] in READS:
            return self._complete_read(line, event, call)
        return _confirms_write(event, call)

    def _complete_read(self, line: int, event: Event, read: _JepsenCall) -> bool:
        """Store what a read returned. Return False if the completion is about another key."""
        if "value" not in event:
            raise HistoryError("missing", ":value")
        key, read.value, _ = _arguments(event, KINDS[read.f])
        if read.key is None:
            self._check_key(line, key)
            if key is not None and "key" not in event:
                self._late_key_line = self._late_key_line or line
            read.key = key
        siblings = event.get("siblings")
        if type(siblings) is int:
            read.siblings = max(1, siblings)
        return key in (None, read.key)

    def _check_key(self, line: int, key: WriteId | None) -> None:
        """Raise HistoryError unless a key has the same type as the first one: a number, text, or none."""
        if self._first_key is None:
            self._first_key = (type(key), line)
        first_type, first_line = self._first_key
        if type(key) is not first_type:
            raise HistoryError("other_keys", "", first=first_line)

    def history(self, name: str, initial: WriteId | None, notes: list[Note]) -> History:
        """Return the history of all events that were added. Raises HistoryError (not_an_expiry)."""
        # The order of the events is what counts. Without usable times, their places serve as times.
        has_times = self._has_usable_times()
        times = [time for time, _ in self._times] if has_times else range(len(self._times))
        # As in Porcupine's tests, the keys of a key-value store begin as empty text, which nil also stands for.
        empty = "" if any(call.f in ("get", "append") for call in self._calls) else None

        operations = [_operation(call, times, empty) for call in self._calls if not call.has_failed]
        failed = [_operation(call, times, empty) for call in self._calls if call.has_failed]
        if expiry := stray_expiry(operations):
            line = next(call.line for call in self._calls if str(call.start) == expiry.id)
            raise HistoryError("not_an_expiry", ":expires").at(line)

        operations = beginning_with(empty if initial is None else initial, operations)
        return History(name, operations, failed, "ns" if has_times else None, [*notes, *self._notes()])

    def _has_usable_times(self) -> bool:
        """Return True if all events have times, and those say the same as their order."""
        are_numbers = all(type(time) is int and abs(time) < TIME_MAX for time, _ in self._times)
        return are_numbers and self._times == sorted(self._times)

    def _notes(self) -> Iterator[Note]:
        """Yield the signs that events are missing, or may have been misunderstood."""
        lines_by_code = {"no_completion": [call.line for call in self._pending.values()]} | self._odd_lines
        for code, lines in lines_by_code.items():
            if lines:
                yield Note(code, {"count": len(lines), "line": min(lines)})
        if self._late_key_line:
            yield Note("pairs_as_keys", {"line": self._late_key_line})


def _confirms_write(event: Event, write: _JepsenCall) -> bool:
    """Return True unless an ``:ok`` contradicts the write that it completes."""
    reply = event.get("value")
    last_part = reply[-1] if isinstance(reply, list) and reply else reply
    if last_part is False or (isinstance(last_part, Other) and last_part == "false"):
        return False  # It says :ok, but its value says that it didn't happen.

    # Some clients put their database's reply here. But if it's a value, it has to be the one that was sent.
    kind = KINDS[write.f]
    try:
        key, value, expected = _arguments(event, kind)
    except HistoryError:
        return True
    if key not in (None, write.key):
        return False
    is_database_reply = kind == "append" or type(value) is not type(write.value)
    return is_database_reply or (value, expected) == (write.value, write.expected)


def _operation(call: _JepsenCall, times: Sequence[int], empty: str | None) -> Operation:
    """Convert a call. ``times`` has the time of each event, and ``empty`` is the value that nil stands for."""
    return Operation(
        id=str(call.start),
        client=call.client,
        kind=KINDS[call.f],
        key=ONLY_KEY if call.key is None else str(call.key),
        value=empty if call.value is None else call.value,
        start_us=times[call.start],
        end_us=None if call.end is None else times[call.end],
        expires=None if call.expires is None else str(call.expires),
        siblings=call.siblings,
        expected=empty if call.expected is None and call.f in COMPARES else call.expected,
    )


def _name(event: Event, field: str) -> WriteId:
    """Return a field that names something: a number, or a keyword or text without its colon."""
    value = event.get(field)
    if value is None:
        raise HistoryError("missing", f":{field}")
    return _plain_name(value, field)


def _plain_name(value: object, field: str) -> WriteId:
    if type(value) is Keyword or type(value) is str:
        return value.removeprefix(":")
    if is_number(value):
        return value
    raise HistoryError("not_number_or_text", f":{field}")


def _arguments(event: Event, kind: Kind) -> tuple[WriteId | None, WriteId | None, WriteId | None]:
    """Return the key, the value, and what a compare-and-set expects. Raises HistoryError."""
    key = event.get("key")
    value = event.get("value")
    is_cas = kind in COMPARES
    if key is not None:
        key = _plain_name(key, "key")
    elif isinstance(value, list):
        # jepsen.independent tests several keys at a time: [key value], [key [old new]], or [key old new].
        if len(value) == 2 and (not is_cas or isinstance(value[1], list)):
            key = _plain_name(value[0], "key")
            value = value[1]
        elif len(value) == 3 and is_cas:
            key = _plain_name(value[0], "key")
            value = value[1:]

    if not is_cas:
        return key, _value(value, ":value"), None
    if not isinstance(value, list) or len(value) != 2:
        raise HistoryError("not_old_and_new", ":value")
    old, new = value
    return key, _value(new, ":value"), _value(old, ":value")


def _value(value: object, field: str) -> WriteId | None:
    if value is None or type(value) is str or is_number(value):
        return value
    raise HistoryError("not_a_value", field, value=_shown(value))


def _shown(form: object) -> str:
    return clipped(written(form))


def _listed(names: Iterable[str]) -> str:
    return ", ".join(f":{name}" for name in names)


def write_edn(operations: Iterable[Operation]) -> Iterator[str]:
    """Write a run's history as ``history.edn``, line by line. Reading it back gives the same verdict.

    Each process does one thing at a time, so a client with several operations in progress is several processes.
    As in Jepsen, a process whose operation never ended does nothing else.
    """
    history = list(operations)
    has_keys = any(operation.key != ONLY_KEY for operation in history)
    moments = [(op.start_us, False, place) for place, op in enumerate(history)]
    moments += [(op.end_us, True, place) for place, op in enumerate(history) if op.end_us is not None]
    idle_processes = list(range(len(history)))
    processes: dict[int, int] = {}
    invocation_indexes: dict[WriteId, int] = {}
    for index, (at_us, has_ended, place) in enumerate(sorted(moments)):
        operation = history[place]
        if has_ended:
            heappush(idle_processes, processes[place])
        else:
            processes[place] = heappop(idle_processes)
            invocation_indexes[operation.id] = index

        value = None if operation.reads and not has_ended else operation.value
        argument = [operation.expected, value] if operation.compares else value
        event: dict[str, object] = {
            "index": index,
            "time": 1000 * at_us,
            "type": Keyword("ok" if has_ended else "invoke"),
            "process": processes[place],
            "f": Keyword(operation.kind),
            "value": [operation.key, argument] if has_keys else argument,
            "client": operation.client,
        }
        if operation.expires:
            event["expires"] = invocation_indexes[operation.expires]
        if has_ended and operation.siblings > 1:
            event["siblings"] = operation.siblings
        yield written(event)
