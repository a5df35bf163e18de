"""The history that the checks use: who invoked what, when, and what came back.

It comes from the changes of a run, or from a file: see ``history_json`` and webapp.histories. Only
times order operations, and times that touch order nothing. Suppose a write ends at 9 and a read begins at 9. Which was
first? A clock can't say, so the two count as concurrent, and no check calls a read stale because of a tie.
"""

import re
from collections.abc import Iterable, Mapping
from typing import Literal, Self, TypeAlias

from msgspec import Struct

from engine.changes import Change, Fact, OperationState
from engine.operations import OPERATION_TYPES, OperationKind, writes
from engine.units import Us
from engine.values import Version

WriteId: TypeAlias = str | int
Kind: TypeAlias = Literal[OperationKind, "cas", "append", "put", "refused", "maybe"]

# Whether each kind can change its key. Those that aren't in the table of operations only occur in files of other tools.
WRITES: dict[Kind, bool] = {kind: row.writes for kind, row in OPERATION_TYPES.items()}
WRITES |= {"cas": True, "append": True, "put": True, "refused": False, "maybe": True}
READS = frozenset[Kind](kind for kind, row in OPERATION_TYPES.items() if row.reads)
TAKES_VALUE = frozenset(WRITES) - {kind for kind, row in OPERATION_TYPES.items() if not row.takes_value}

# Large enough for Unix time in nanoseconds.
TIME_MAX = 2**63 - 1
ONLY_KEY = "x"
# The ID and the client of the write that stands for a register's initial value.
INITIAL = "initial"
SHOWN_MAX = 40
_CONTROL = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]")
# Enough for 64 bits. Larger numbers could be chosen to have the same hash, which makes every dict slow.
DIGITS_MAX = 20


class HistoryError(Exception):
    """The input isn't a history. ``code`` says why: the sentence is ``check.refused.<code>`` in the catalog.

    ``field`` is what's wrong: ``ops[3].end`` of a line of JSON, ``end_us`` of an Operation, or "" if it's
    the whole input. ``facts`` are the numbers and names in the sentence, including ``field``.
    ``line`` is the line in the file, or None if it isn't known. ``count`` is how often the file has this error.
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

    def within(self, name: str) -> "HistoryError":
        """Return the same error, with the part of the input that the field is in."""
        field = {"start_us": "start", "end_us": "end"}.get(self.field, self.field)
        facts = {fact: value for fact, value in self.facts.items() if fact != "field"}
        return HistoryError(self.code, f"{name}.{field}", **facts)

    def at(self, line: int) -> Self:
        """Set the line, and return the error."""
        self.line = line
        return self


REFUSED: dict[str, tuple[str, ...]] = {
    "not_a_log": ("field", "reason"),
    "damaged_gzip": ("field",),
    "not_utf8": ("field",),
    "not_json": ("field",),
    "not_edn": ("field", "value"),
    "odd_map": ("field",),
    "bad_escape": ("field", "value"),
    "too_deep": ("field",),
    "not_a_picture": ("field",),
    "several_pictures": ("field",),
    "not_a_history": ("field",),
    "not_an_event": ("field", "value"),
    "damaged_event": ("field", "value"),
    "other_prefix": ("field", "value"),
    "empty": ("field",),
    "no_operations": ("field",),
    "too_many": ("field", "max"),
    "unknown_format": ("field",),
    "unknown_field": ("field", "known"),
    "missing": ("field",),
    "field_twice": ("field",),
    "not_a_number": ("field",),
    "not_text": ("field",),
    "not_number_or_text": ("field",),
    "not_a_list": ("field",),
    "not_an_object": ("field",),
    "not_true_or_false": ("field",),
    "too_many_digits": ("field", "max"),
    "not_a_register": ("field", "value", "known"),
    "unknown_description": ("field", "value", "known"),
    "not_a_value": ("field", "value"),
    "other_keys": ("field", "first"),
    "not_invoked": ("field", "process"),
    "still_pending": ("field", "process", "first"),
    "other_operation": ("field", "process", "first"),
    "ends_before_start": ("field", "end", "start"),
    "ok_without_end": ("field",),
    "write_of_nothing": ("field",),
    "takes_no_value": ("field", "kind"),
    "not_old_and_new": ("field",),
    "not_drawn": ("field", "value"),
    "no_version": ("field",),
    "written_twice": ("field", "value", "first"),
    "out_of_range": ("field", "value", "min", "max"),
    "unknown_op": ("field", "value", "known"),
    "no_response": ("field",),
    "time_runs_forward": ("field", "value", "min"),
}

# The codes of all notes, with their facts. The sentence is ``check.note.<code>`` in the catalog.
NOTES: dict[str, tuple[str, ...]] = {
    "partly_replayed": ("ms", "command", "reason"),
    "skipped_lines": ("count", "line", "value"),
    "no_line_break": ("line", "value"),
    "no_completion": ("count", "line"),
    "time_goes_back": ("count", "line"),
    "index_jumps": ("count", "line"),
    "no_end": ("count", "line", "value"),
    "empty_row": ("count", "line", "value"),
    "no_key": ("count", "first", "key"),
    "no_version": ("count", "first"),
    "pairs_as_keys": ("line",),
    "all_failed": (),
    "other_initial": ("key", "value"),
}


class Note(Struct, frozen=True):
    """Something to know about a verdict, such as a sign that its file is incomplete. ``code`` is a key of NOTES."""

    code: str
    facts: dict[str, Fact] = {}


class Operation(Struct, frozen=True, gc=False):
    """One operation on one key: the closed interval from ``start_us`` to ``end_us``, in microseconds.

    ``value`` is what it wrote, appended, or read. In a run's own history, that's the ID of the write, and
    ``shown`` is the value for people. None means no value, as before the first write. ``end_us`` is None if the client
    never got an answer: a write may take effect at any later time, or never, and a read says nothing.
    ``version`` is what a write chose, or what a read returned. ``siblings`` is how many values a read
    returned: with more than one, ``value`` is only one of them.

    ``kind`` is one of:

    - an operation of the simulator, such as read or write
    - append
    - cas: compare-and-set, which found the value ``expected``
    - put: a write that succeeded because the key was at version ``expected``; the next version is one higher
    - refused: a put that didn't happen, because the key was at another version
    - maybe: a put that happened if the key was at that version; its client doesn't know

    If versions are checked, a read has the version that it returned in ``expected``.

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

    def __post_init__(self) -> None:
        if self.kind not in WRITES:
            raise HistoryError("unknown_op", "kind", value=str(self.kind), known=", ".join(WRITES))
        if self.value is None and self.kind in TAKES_VALUE:
            raise HistoryError("write_of_nothing", "value")
        if self.value not in (None, "") and self.kind not in TAKES_VALUE and not self.reads:
            raise HistoryError("takes_no_value", "value", kind=self.kind)
        end_us = self.end_us
        if not -TIME_MAX <= self.start_us <= TIME_MAX:
            raise HistoryError("out_of_range", "start_us", value=self.start_us, min=-TIME_MAX, max=TIME_MAX)
        if end_us is not None:
            if end_us < self.start_us:
                raise HistoryError("ends_before_start", "end_us", end=end_us, start=self.start_us)
            if end_us > TIME_MAX:
                raise HistoryError("out_of_range", "end_us", value=end_us, min=-TIME_MAX, max=TIME_MAX)

    @property
    def writes(self) -> bool:
        """Whether it can change its key."""
        return WRITES[self.kind]

    @property
    def reads(self) -> bool:
        """Whether ``value`` is what it found."""
        return self.kind in READS

    @property
    def label(self) -> WriteId:
        """The value as a sentence shows it, or "" if there is none."""
        return quoted(self.value) if self.shown is None else self.shown


def quoted(value: WriteId | None) -> WriteId:
    """A value as a sentence shows it, where 1 and "1" must look different. Long text loses its middle."""
    if not isinstance(value, str):
        return "" if value is None else value
    return f'"{clipped(value)}"'


def clipped(text: str) -> str:
    """Return text for a sentence. If it's long, it loses its middle. A terminal would obey control characters."""
    short = text if len(text) <= SHOWN_MAX else f"{text[:10]}…{text[11 - SHOWN_MAX :]}"
    return _CONTROL.sub("\N{REPLACEMENT CHARACTER}", short)


def check_digits(field: str, *values: object) -> None:
    """Raise HistoryError if a value is a number with more than DIGITS_MAX digits."""
    if any(isinstance(value, int) and abs(value) >= 10**DIGITS_MAX for value in values):
        raise HistoryError("too_many_digits", field, max=DIGITS_MAX)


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


def beginning_with(value: WriteId | None, operations: list[Operation]) -> list[Operation]:
    """Add the initial value of all keys, as a write that ended before everything else."""
    if value is None or not operations:
        return operations
    before_us = min(operation.start_us for operation in operations) - 1
    keys = dict.fromkeys(operation.key for operation in operations)
    return [*(Operation(INITIAL, INITIAL, "write", key, value, before_us, before_us) for key in keys), *operations]


# From the changes of a run


def from_changes(changes: Iterable[Change]) -> list[Operation]:
    """Return the history of a run, in order of invocation. The last state of each operation counts.

    A read that didn't end with OK says nothing, so it's left out. A write that didn't may still take effect, so it
    never ends.
    """
    return from_states({change.id: change.fields for change in changes if isinstance(change.fields, OperationState)})


def from_states(states: Mapping[str, OperationState]) -> list[Operation]:
    """Return the history of a run, given the last state of each operation by its ID."""
    return [operation for name, state in states.items() if (operation := from_state(name, state))]


def from_state(operation: str, state: OperationState) -> Operation | None:
    """Return the current state of one operation, or None for a read that didn't end with OK."""
    ok = state.outcome == "ok"
    if not ok and not writes(state.type):
        return None
    write = operation if writes(state.type) else state.write
    has_value = state.value is not None and (state.type in READS or state.type in TAKES_VALUE)
    return Operation(
        id=operation,
        client=state.client,
        kind=state.type,
        key=state.key,
        value=write if has_value else None,
        start_us=state.invoked_us,
        end_us=state.responded_us if ok else None,
        shown=state.value if has_value else None,
        version=state.version,
        siblings=max(1, len(state.siblings)),
    )
