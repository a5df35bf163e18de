"""A run as numbered rows, next to what each node has in its memory and on its disk.

A moment is one action of the run, and a row shows one or more of them. A node's state has a text for each place: an
attribute, or an entry of its disk or of another dict. A run settles when it gets time to end, without more faults.
"""

import ast
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import groupby
from typing import Literal

from msgspec import Struct

from engine.lab.explain.alternatives import Alternative
from engine.lab.explain.cause import Cause, Mark
from engine.lab.explain.narration import TEXT_MAX, Label, label_of, sentences_of, short
from engine.lab.explain.trace import Moment, Place, sending_row, state_of, trace
from engine.lab.runtime.data import mentions, result_text
from engine.lab.runtime.goals import values_in
from engine.lab.runtime.tasks import ALARMS
from engine.lab.search.run import ScheduledRun
from engine.model.changes import Fact
from engine.model.sentence import Sentence

# The page's limits: rows in a chart, and replies, details, and lines of code in a row.
ROWS_MAX = 60
REPLIES_MAX = 8
DETAILS_MAX = 40
LINES_MAX = 200
SETTLING_ROWS_MAX = 8
# A cell has room for this many places. With more, it only shows those that have changed.
PLACES_PER_CELL = 2

_NO_LABEL = Label("", "")
_EMPTY_RECORDS = ("(0, None)", "((0, ''), None)")


class RowReply(Struct, frozen=True):
    """A node's reply. It ``decides`` if the failure depends on it. Without a ``label``, it's an acknowledgment."""

    node: str
    label: Label | None
    decides: bool


class End(Struct, frozen=True):
    """How an operation has ended."""

    text: Sentence
    word: Literal["ok", "wrong", "unknown"]


class StateCell(Struct, frozen=True):
    """A node's memory or disk, from this row on. ``text`` has its contents in Python, and ``label`` sums them up."""

    node: str
    place: Literal["memory", "disk"]
    label: Label
    text: str
    kind: Literal["held", "wiped", "down"]
    is_blamed: bool


class Row(Struct, frozen=True, kw_only=True):
    """A call with its replies, a timer, or a fault.

    Attributes:
        caller: The process that gets the ``replies``.
        end: How an operation ends.
        is_key: Whether the explanation names this row.
        sent_in: If its request is late: the row that has sent it, and its ``target``.
        details: Everything that happens.
    """

    text: Sentence
    detail: Sentence | None
    replies: tuple[RowReply, ...]
    caller: str
    end: End | None
    is_key: bool
    sent_in: int
    target: str
    lines: tuple[int, ...]
    cells: tuple[StateCell, ...]
    details: tuple[Sentence, ...]


class RunChart(Struct, frozen=True, kw_only=True):
    """A run that fails, or one like it that ``passes``. ``origin`` says what it was shrunk from."""

    name: Sentence
    passes: bool
    title: Sentence
    why: tuple[Sentence, ...]
    origin: Sentence | None = None
    marks: tuple[Mark, ...] = ()
    nodes: tuple[str, ...]
    rows: tuple[Row, ...]


def shown_moments(run: ScheduledRun) -> Sequence[Moment]:
    """Trace a run. Of the rows in which it settles, only keep the first few that lead somewhere.

    The remaining rows are numbered without gaps, and the moments of the others get row 0.
    """
    moments = trace(run)
    if not run.settles_at:
        return moments

    last_scheduled_row = moments[run.settles_at - 1].row
    if run.rubric.goal == "convergence":
        useful_rows = _useful_gossip_rows(run, moments)
    else:
        useful_rows = {moment.row for moment in moments}
    settling_rows = sorted(row for row in useful_rows if row > last_scheduled_row)

    kept_rows = [*range(1, last_scheduled_row + 1), *settling_rows[:SETTLING_ROWS_MAX]]
    new_numbers = {row: number for number, row in enumerate(kept_rows, 1)}
    for moment in moments:
        moment.row = new_numbers.get(moment.row, 0)
    return moments


def _useful_gossip_rows(run: ScheduledRun, moments: Sequence[Moment]) -> set[int]:
    """Return the rows in which something changes or an operation ends, and those that have sent their messages."""
    useful_moments = [moment for moment in moments if moment.changes or moment.outputs("return")]

    # Also show the first time that the missing value is sent to a node that lacks it in the end.
    missing_value = run.problem.missing if run.problem else ""
    lacking_nodes = [node for node in run.nodes if not values_in(run.processes[node].disk, [missing_value])]
    for moment in moments:
        if moment.actor in lacking_nodes and mentions(moment.event.payload, missing_value):
            useful_moments.append(moment)
            break

    sending_moments = [moments[moment.sent_at] for moment in useful_moments]
    return {moment.row for moment in useful_moments + sending_moments}


def failing_chart(run: ScheduledRun, moments: Sequence[Moment], cause: Cause, operations_before: int) -> RunChart:
    """Draw a failure, which had this many operations before it was shrunk."""
    assert run.problem is not None
    rows = _RowBuilder(run, moments, cause).rows()
    operation_count = len(run.history.operations)
    if len(rows) > ROWS_MAX:
        origin = Sentence("exercise.chart.cut", {"count": len(rows), "shown": ROWS_MAX})
    elif operation_count < operations_before:
        origin = Sentence("exercise.chart.shortened", {"before": operations_before, "count": operation_count})
    else:
        origin = None

    return RunChart(
        name=Sentence("exercise.chart.failing"),
        passes=False,
        title=Sentence(run.problem.code, {name: _short_fact(fact) for name, fact in run.problem.facts.items()}),
        why=(*cause.sentences, *_circumstances(run)),
        origin=origin,
        marks=tuple(cause.marks),
        nodes=run.nodes,
        rows=rows[:ROWS_MAX],
    )


def _circumstances(run: ScheduledRun) -> Iterator[Sentence]:
    """Say what was unusual about the random numbers and the clocks that the code has used."""
    if run.had_bad_luck:
        yield Sentence("exercise.chart.bad_luck")
    if sum(process.environment.has_read_clock for process in run.processes.values()) > 1:
        yield Sentence("exercise.chart.clocks")


def passing_chart(failure: ScheduledRun, row: int, alternative: Alternative) -> RunChart:
    """Draw a run that differs from the failure in this row."""
    assert failure.problem is not None
    run = alternative.run
    difference = alternative.name.code.removeprefix("exercise.chart.")
    why = Sentence(f"exercise.chart.why.{difference}", alternative.name.facts | {"row": row})
    title = _passing_title(run, failure.problem.operation)
    rows = _RowBuilder(run, trace(run), cause=None).rows()
    return RunChart(name=alternative.name, passes=True, title=title, why=(why,), nodes=run.nodes, rows=rows[:ROWS_MAX])


def _passing_title(run: ScheduledRun, failed_operation: int | None) -> Sentence:
    """Say that a run passes. If a read or a proposal went wrong in the failure, say what it returns here."""
    operation = None if failed_operation is None else run.history.operations.get(failed_operation)
    if operation is None or operation.method == "write":
        return Sentence("exercise.chart.passing")
    value = short(result_text(operation.result))
    facts: dict[str, Fact] = {"client": operation.client, "method": operation.method, "value": value}
    return Sentence("exercise.chart.passing_with", facts)


def _short_fact(fact: Fact) -> Fact:
    return short(fact) if isinstance(fact, str) else fact


class _RowBuilder:
    """Turns a run's moments into rows. In its methods, a ``row`` is the list of the moments that share one.

    Args:
        cause: The explanation, which says what to highlight. A run that passes has none.
    """

    def __init__(self, run: ScheduledRun, moments: Sequence[Moment], cause: Cause | None) -> None:
        self.run = run
        self.moments = moments
        self.written = run.written
        self.keys = run.keys
        self.explained_rows = cause.rows if cause else set()
        self.deciding_rows = {reply.row for reply in cause.deciding_replies} if cause else set()
        self.blamed = cause.blamed if cause else None
        self.missing_value = cause.missing_value if cause else ""

    def rows(self) -> tuple[Row, ...]:
        """Return all rows, each with cells for what has changed on the nodes since the row before."""
        states = {node: state_of(process) for node, process in self.run.fresh().processes.items()}
        # These begin empty, so that the first row shows what a node has from the start.
        drawn_states: dict[str, dict[Place, str]] = {node: {} for node in self.run.nodes}
        visible_moments = [moment for moment in self.moments if moment.row]

        rows = []
        for _, moments in groupby(visible_moments, lambda moment: moment.row):
            row = list(moments)
            for moment in row:
                states[moment.actor] = moment.after
            cells: list[StateCell] = []
            for node in self.run.nodes:
                cells += self._cells(row, node, drawn_states[node], states[node])
                drawn_states[node] = states[node]
            rows.append(self._build_row(row, cells))
        return tuple(rows)

    def _build_row(self, row: list[Moment], cells: list[StateCell]) -> Row:
        first = row[0]
        sent_in = sending_row(self.moments, first.sent_at, first.action.message)
        is_late = first.kind == "request" and sent_in < first.row
        replies = [moment for moment in row if moment.kind == "reply"]
        lines = dict.fromkeys(line.number for moment in row for line in moment.lines)
        details = [sentence for moment in row for sentence in _details(moment)]

        heading = self._heading(row, sent_in)
        remark = _remark_code(row, is_late)
        return Row(
            text=heading,
            detail=Sentence(f"exercise.row.{remark}", heading.facts) if remark else self._caption(replies),
            replies=tuple(self._reply(reply) for reply in replies[:REPLIES_MAX]),
            caller=replies[0].actor if replies else "",
            end=self._end(row),
            is_key=first.row in self.explained_rows,
            sent_in=sent_in if is_late else 0,
            target=first.actor if is_late else "",
            lines=tuple(lines)[:LINES_MAX],
            cells=tuple(cells),
            details=tuple(details[:DETAILS_MAX]),
        )

    # What happens in a row

    def _heading(self, row: list[Moment], sent_in: int) -> Sentence:
        """Say what a row is about, which its first moment decides. ``sent_in`` is the row that has sent its call."""
        first = row[0]
        receivers = dict.fromkeys(moment.actor for moment in row if moment.kind == "request")
        facts: dict[str, Fact] = {
            "source": first.action.source,
            "target": first.action.target,
            "row": sent_in,
            "message": self._message_name(row),
            "nodes": ", ".join(receivers),
        }

        code = first.kind
        if first.kind == "invoke":
            operation = self.run.history.operations[first.event.call]
            facts |= {"method": operation.method, "key": operation.key, "value": operation.value or ""}
            if len(self.keys) > 1:
                code = "invoke_key"
        elif first.kind == "timer" and first.outputs("request"):
            code = "timer_sends"
            # The name is empty if none of its requests arrives in this row.
            if not facts["message"]:
                facts["message"] = first.outputs("request")[0].payload.type.__name__
        elif first.kind == "request" and sent_in < first.row:
            code = "duplicate" if first.step.fault else "late"
        return Sentence(f"exercise.row.{code}", facts)

    def _message_name(self, row: list[Moment]) -> str:
        """Name a row's type of message. If a request arrives or is lost there, add its value, as in "Put apple"."""
        request = next((moment for moment in row if moment.kind in ("request", "loss")), None)
        if request is None:
            return row[0].action.message

        name = request.action.message
        message = request.event.payload.value
        value = label_of(message, self.written, self.keys).value
        if value:
            return f"{name} {value}"
        if None in vars(message).values():
            return f"{name} None"
        return name

    def _caption(self, replies: list[Moment]) -> Sentence | None:
        """Return the words that introduce a row's replies, if any is more than an acknowledgment."""
        if all(reply.event.is_acknowledgment for reply in replies):
            return None
        # In consensus, "decided" would mean something else.
        is_deciding = replies[0].row in self.deciding_rows and self.run.rubric.goal != "agreement"
        code = "exercise.row.decided" if is_deciding else "exercise.row.replies"
        return Sentence(code, {"message": replies[0].action.message})

    def _reply(self, reply: Moment) -> RowReply:
        node = reply.action.source
        if reply.event.is_acknowledgment:
            return RowReply(node, label=None, decides=False)
        data = reply.event.payload.value
        # The exercises' record for "no value yet" just shows as None. The row's details have all of it.
        is_placeholder = reply.event.payload in _EMPTY_RECORDS
        label = label_of(None if is_placeholder else data, self.written, self.keys)
        return RowReply(node, label, decides=reply.row in self.deciding_rows)

    def _end(self, row: list[Moment]) -> End | None:
        """Return how an operation ends in a row, if one does."""
        returns = [event for moment in row for event in moment.outputs("return")]
        if not returns:
            return None
        operation = self.run.history.operations[returns[0].call]
        facts: dict[str, Fact] = {"method": operation.method, "value": short(result_text(operation.result))}
        text = Sentence(f"exercise.end.{operation.outcome}", facts)

        if self.run.problem and self.run.problem.operation == operation.number:
            return End(text, "wrong")
        return End(text, "ok" if operation.outcome == "ok" else "unknown")

    # What the nodes have

    def _cells(
        self, row: list[Moment], node: str, old_state: Mapping[Place, str], new_state: Mapping[Place, str]
    ) -> Iterator[StateCell]:
        """Yield a cell for a node's memory and one for its disk, each only if it changes in this row or is blamed."""
        action_kinds = {moment.kind for moment in row if moment.actor == node}
        is_blamed = self.blamed is not None and self.blamed.actor == node and self.blamed.row == row[0].row

        for storage in ("memory", "disk"):
            before = _places_in(storage, old_state)
            after = _places_in(storage, new_state)
            if "crash" in action_kinds:
                yield StateCell(node, storage, _NO_LABEL, text="", kind="down", is_blamed=False)
            elif "restart" in action_kinds and before and not after:
                yield StateCell(node, storage, _NO_LABEL, text="", kind="wiped", is_blamed=is_blamed)
            elif before != after or (is_blamed and after):
                label = self._cell_label(before, after)
                yield StateCell(
                    node, storage, label, text=_python_text(before, after), kind="held", is_blamed=is_blamed
                )

    def _cell_label(self, before: Mapping[Place, str], after: Mapping[Place, str]) -> Label:
        """Sum up a memory or a disk: its most important value, and a line for each place that has changed."""
        changed = {place: text for place, text in after.items() if before.get(place) != text}
        values = self._written_values_in(after)
        new_values = self._written_values_in(changed)
        if self.missing_value in values:
            main_value = self.missing_value
        elif new_values:
            main_value = new_values[-1]
        else:
            main_value = values[-1] if values else ""

        # What hasn't changed would seem to be gone, so it's repeated if there's room.
        listed = changed if changed and len(after) > PLACES_PER_CELL else after
        lines = [self._place_line(place, text, is_alone=len(after) == 1) for place, text in listed.items()]
        return Label(main_value, short("\n".join(line for line in lines if line)))

    def _written_values_in(self, state: Mapping[Place, str]) -> list[str]:
        text = " ".join(state.values())
        return [value for value in self.written if mentions(text, value)]

    def _place_line(self, place: Place, text: str, *, is_alone: bool) -> str:
        """Return a place's name and its text. If it's alone and has the run's only key, the label is enough."""
        key = place.key.strip("'")
        if is_alone and self.keys == {key}:
            # The text of a learner's own object isn't a literal.
            with suppress(ValueError, SyntaxError, RecursionError, MemoryError, TypeError):
                return label_of(ast.literal_eval(text), self.written, self.keys).rest
        # A lane is too narrow for the quotes around a key.
        return f"{key}: {text}" if place.is_on_disk else _entry_text(place, text)


def _entry_text(place: Place, text: str) -> str:
    """Write a place as an entry of the disk's dict, or as an assignment to the memory."""
    return f"{place.key}: {text}" if place.is_on_disk else f"{str(place).removeprefix('self.')} = {text}"


def _python_text(before: Mapping[Place, str], after: Mapping[Place, str]) -> str:
    """Write a disk as a dict, or a memory as assignments. If that's too long, leave out what hasn't changed."""
    entries = [_entry_text(place, text) for place, text in after.items()]
    changed = [_entry_text(place, text) for place, text in after.items() if before.get(place) != text]
    if len(", ".join(entries)) > TEXT_MAX and 0 < len(changed) < len(entries):
        entries = [*changed, "…"]
    is_disk = any(place.is_on_disk for place in after)
    return short("{" + ", ".join(entries) + "}" if is_disk else "; ".join(entries))


def _places_in(storage: Literal["memory", "disk"], state: Mapping[Place, str]) -> dict[Place, str]:
    wants_disk = storage == "disk"
    return {place: text for place, text in state.items() if place.is_on_disk == wants_disk}


def _remark_code(row: list[Moment], is_late: bool) -> str | None:
    """Choose the remark below the heading of the row with these moments, if it needs one."""
    kinds = [moment.kind for moment in row]
    first_kind, *later_kinds = kinds
    if "timeout" in later_kinds:
        return "times_out"
    if first_kind == "restart":
        return "disk_survives"
    # These refer to the row in which their call was sent.
    has_request = row[0].action.message not in ALARMS
    if is_late or (first_kind in ("loss", "timeout") and has_request):
        return "sent"
    if any(moment.step.fault == "duplicate" for moment in row):
        return "twice"
    # Without replies, nothing else would show which nodes got the request.
    if "request" in kinds and "reply" not in kinds:
        return "reaches" if first_kind == "invoke" else "arrives"
    return None


def _details(moment: Moment) -> Iterator[Sentence]:
    """Yield everything that happens in a moment: its step, what its lines put in memory, and what they print."""
    yield from sentences_of(moment.step)
    for change in moment.changes:
        if not change.place.is_on_disk and change.line and change.new:
            place = short(str(change.place))
            yield Sentence("exercise.step.sets", {"line": change.line, "place": place, "payload": short(change.new)})
    for text in moment.step.printed:
        yield Sentence("exercise.step.prints", {"target": moment.actor, "text": text})
