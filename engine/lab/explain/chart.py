"""A run as numbered rows, next to what each node has in its memory and on its disk."""

import ast
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import groupby
from typing import Literal

from msgspec import Struct

from engine.lab.explain.cause import Alternative, Cause, Mark
from engine.lab.explain.narration import Label, label_of, sentences_of, short
from engine.lab.explain.trace import Moment, Place, texts_of, trace
from engine.lab.runtime.data import mentions
from engine.lab.runtime.goals import values_in
from engine.lab.runtime.process import Event
from engine.lab.search.run import ScheduledRun
from engine.model.changes import Fact
from engine.model.sentence import Sentence

# The page takes no more than these.
ROWS_MAX = 60
REPLIES_MAX = 8
DETAILS_MAX = 40
LINES_MAX = 200
SETTLING_ROWS_MAX = 8


class RowReply(Struct, frozen=True):
    """Without a ``label``, it's an acknowledgment."""

    node: str
    label: Label | None
    decides: bool


class End(Struct, frozen=True):
    text: Sentence
    word: Literal["ok", "wrong", "unknown"]


class StateCell(Struct, frozen=True):
    """What a node has in a place, from this row on. ``label`` has its value and what has changed, and ``text`` all."""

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
    """Trace a run. Of the rows in which it settles, only keep the first few that lead somewhere."""
    moments = trace(run)
    if run.settles_at is not None and run.rubric.goal == "convergence":
        useful = [one for one in moments if one.changes or any(event.kind == "return" for event in one.step.outputs)]
        # So does the first time that a node doesn't take the value that it lacks in the end.
        missing = run.problem.missing if run.problem else ""
        lacking = [node for node in run.nodes if not values_in(run.processes[node].disk, [missing])]
        useful += [one for one in moments if one.actor in lacking and mentions(one.event.payload, missing)][:1]
        rows = {row for one in useful for row in (one.row, moments[one.sent_at].row)}
    else:
        rows = {one.row for one in moments}
    first = moments[run.settles_at - 1].row if run.settles_at else len(moments)
    kept = sorted({*range(1, first + 1), *sorted(row for row in rows if row > first)[:SETTLING_ROWS_MAX]})
    numbers = {row: number for number, row in enumerate(kept, 1)}
    for one in moments:
        one.row = numbers.get(one.row, 0)
    return moments


def failing_chart(run: ScheduledRun, moments: Sequence[Moment], cause: Cause, operations: int) -> RunChart:
    """Draw a failure, which had this many ``operations`` before it was shrunk."""
    assert run.problem is not None
    count, rows = len(run.history.operations), tuple(_rows(run, moments, cause))
    origin = (
        Sentence("exercise.chart.shortened", {"before": operations, "count": count}) if count < operations else None
    )
    if len(rows) > ROWS_MAX:
        origin, rows = Sentence("exercise.chart.cut", {"count": len(rows), "shown": ROWS_MAX}), rows[:ROWS_MAX]
    return RunChart(
        name=Sentence("exercise.chart.failing"),
        passes=False,
        title=Sentence(run.problem.code, {name: _short(fact) for name, fact in run.problem.facts.items()}),
        why=(*cause.sentences,),
        origin=origin,
        marks=(*cause.marks,),
        nodes=run.nodes,
        rows=rows,
    )


def passing_chart(failure: ScheduledRun, row: int, alternative: Alternative) -> RunChart:
    """Draw a run that differs from the failure in this row."""
    run, number = alternative.run, failure.problem.operation if failure.problem else None
    title = Sentence("exercise.chart.passing")
    if number is not None and (one := run.history.operations.get(number)) and one.method != "write":
        facts: dict[str, Fact] = {"client": one.client, "method": one.method, "value": short(str(one.result))}
        title = Sentence("exercise.chart.passing_with", facts)
    why = Sentence(
        f"exercise.chart.why.{alternative.name.code.rpartition('.')[2]}", alternative.name.facts | {"row": row}
    )
    rows = tuple(_rows(run, trace(run), None))[:ROWS_MAX]
    return RunChart(name=alternative.name, passes=True, title=title, why=(why,), nodes=run.nodes, rows=rows)


def _short(fact: Fact) -> Fact:
    return short(fact) if isinstance(fact, str) else fact


def _rows(run: ScheduledRun, moments: Sequence[Moment], cause: Cause | None) -> Iterator[Row]:
    # What a node has from the start shows in the first row.
    states = {node: texts_of(process) for node, process in run.again().processes.items()}
    drawn: dict[str, dict[Place, str]] = {node: {} for node in run.nodes}
    keys = {one.key for one in run.history.operations.values()}
    for number, group in groupby((one for one in moments if one.row), lambda one: one.row):
        row = list(group)
        first, replies = row[0], [one for one in row if one.action.kind == "reply"]
        sent_in = _sent_in(first, moments)
        is_late = first.action.kind == "request" and sent_in < number
        states |= {one.actor: one.after for one in row if one.actor in run.nodes}
        cells = [cell for node in run.nodes for cell in _cells(run, node, row, drawn[node], states[node], cause)]
        drawn = dict(states)
        decides = [one for one in replies if cause and any(one is other for other in cause.deciding)]
        text, detail = _heading(run, row, sent_in, keys)
        if replies and not is_late and not all(one.event.is_acknowledgment for one in replies):
            code = "exercise.row.decided" if decides and run.rubric.goal != "agreement" else "exercise.row.replies"
            detail = detail or Sentence(code, {"message": replies[0].action.message})
        yield Row(
            text=text,
            detail=detail,
            replies=tuple(_reply(run, one, bool(decides), keys) for one in replies[:REPLIES_MAX]),
            caller=replies[0].actor if replies else "",
            end=next((_end(run, event) for one in row for event in one.step.outputs if event.kind == "return"), None),
            is_key=bool(cause and number in cause.rows),
            sent_in=sent_in if is_late else 0,
            target=first.actor if is_late else "",
            lines=tuple(dict.fromkeys(line for one in row for line, _ in one.lines))[:LINES_MAX],
            cells=(*cells,),
            details=tuple(sentence for one in row for sentence in _details(one))[:DETAILS_MAX],
        )


def _sent_in(moment: Moment, moments: Sequence[Moment]) -> int:
    """Return the row that shows the sending of a call. That's the next one, if it's the first about this call."""
    row = moments[moment.sent_at].row
    same = (
        one
        for one in moments
        if one.row and (one.sent_at, one.action.message) == (moment.sent_at, moment.action.message)
    )
    first = next(same)
    return first.row if first.row == row + 1 and first.action.kind == "request" else row


def _heading(
    run: ScheduledRun, row: list[Moment], sent_in: int, keys: Collection[str]
) -> tuple[Sentence, Sentence | None]:
    """Return what a row is about, and a remark."""
    first = row[0]
    action, kind = first.action, str(first.action.kind)
    requests = [one for one in row if one.action.kind == "request"]
    facts: dict[str, Fact] = {"source": action.source, "target": action.target, "row": sent_in}
    facts |= {"message": action.message, "nodes": ", ".join(dict.fromkeys(one.actor for one in requests))}
    if carrier := next((one for one in row if one.action.kind in ("request", "loss")), None):
        message = carrier.event.payload.value
        value = label_of(message, run.written, keys).value or ("None" if None in vars(message).values() else "")
        facts["message"] = f"{carrier.action.message} {value}".strip()
    remark = ""
    if kind == "invoke":
        method, key, *value = first.event.payload.value
        facts |= {"method": method, "key": key, "value": "".join(value)}
        kind = "invoke_key" if len(keys) > 1 else kind
    elif kind == "timer" and (sent := [event for event in first.step.outputs if event.kind == "request"]):
        kind, facts["message"] = "timer_sends", facts["message"] or sent[0].payload.type.__name__
    elif kind == "request":
        kind = "request" if sent_in == first.row else "duplicate" if first.step.fault else "late"
        remark = "" if kind == "request" else "sent"
    elif kind in ("restart", "loss", "timeout"):
        remark = "disk_survives" if kind == "restart" else "sent"
    if any(one.action.kind == "timeout" for one in row[1:]):
        remark = "times_out"
    elif not remark and any(one.step.fault == "duplicate" for one in row):
        remark = "twice"
    elif not remark and requests and all(one.action.kind != "reply" for one in row):
        remark = "reaches" if kind.startswith("invoke") else "arrives"
    return Sentence(f"exercise.row.{kind}", facts), Sentence(f"exercise.row.{remark}", facts) if remark else None


def _reply(run: ScheduledRun, moment: Moment, decides: bool, keys: Collection[str]) -> RowReply:
    if moment.event.is_acknowledgment:
        return RowReply(moment.action.source, None, False)
    data = moment.event.payload.value
    # A record without a value is usually a placeholder. The row's details have all of it.
    is_empty = isinstance(data, tuple) and None in data and not values_in(data, run.written)
    return RowReply(moment.action.source, label_of(None if is_empty else data, run.written, keys), decides)


def _end(run: ScheduledRun, event: Event) -> End:
    one = run.history.operations[event.call]
    is_wrong = run.problem is not None and run.problem.operation == one.number
    facts: dict[str, Fact] = {"method": one.method, "value": short(str(one.result))}
    return End(
        Sentence(f"exercise.end.{one.outcome}", facts),
        "wrong" if is_wrong else "ok" if one.outcome == "ok" else "unknown",
    )


def _cells(
    run: ScheduledRun,
    node: str,
    row: list[Moment],
    old: Mapping[Place, str],
    new: Mapping[Place, str],
    cause: Cause | None,
) -> Iterator[StateCell]:
    kinds = {one.action.kind for one in row if one.actor == node}
    is_blamed = bool(cause and cause.blamed and cause.blamed.actor == node and cause.blamed.row == row[0].row)
    keys = {one.key for one in run.history.operations.values()}
    for name in ("memory", "disk"):
        before, after = (
            {at: text for at, text in one.items() if at.is_on_disk == (name == "disk")} for one in (old, new)
        )
        if "crash" in kinds:
            yield StateCell(node, name, Label("", ""), "", "down", False)
        elif before and not after and "restart" in kinds:
            yield StateCell(node, name, Label("", ""), "", "wiped", is_blamed)
        elif before != after or (is_blamed and after):
            changed = {at: text for at, text in after.items() if before.get(at) != text} or after
            text = "\n".join(f"{at} = {text}" for at, text in after.items())
            yield StateCell(
                node,
                name,
                _label(changed, after, run.written, keys, cause.value if cause else ""),
                short(text),
                "held",
                is_blamed,
            )


def _label(
    changed: Mapping[Place, str], state: Mapping[Place, str], written: list[str], keys: Collection[str], missing: str
) -> Label:
    """Name the value that a place holds, and say what has changed. The ``missing`` value wins over others."""
    held, new = ([value for value in written if mentions(" ".join(one.values()), value)] for one in (state, changed))
    value = missing if missing in held else new[-1] if new else held[-1] if held else ""
    parts = []
    # What hasn't changed would seem to be gone, so it's repeated if there's room.
    for place, text in (state if len(state) <= 2 else changed).items():
        try:
            label = label_of(ast.literal_eval(text), written, keys)
            rest = f"{label.value} {label.rest}".strip() if len(held) > 1 else label.rest
        except (ValueError, SyntaxError, RecursionError, MemoryError, TypeError):
            rest = text
        name = place.key.strip("'") or place.attribute
        parts.append(rest if name in keys and len(keys) == 1 else f"{name} {rest}".strip())
    return Label(value, short("\n".join(filter(None, parts))))


def _details(moment: Moment) -> Iterator[Sentence]:
    yield from sentences_of(moment.step)
    for change in moment.changes:
        if not change.place.is_on_disk and change.line and change.new:
            facts: dict[str, Fact] = {
                "line": change.line,
                "place": short(str(change.place)),
                "payload": short(change.new),
            }
            yield Sentence("exercise.step.sets", facts)
    for text in moment.step.printed:
        yield Sentence("exercise.step.prints", {"target": moment.actor, "text": text})
