"""Turn a text with histories into charts: bars on the clients' timelines, each chart with its verdict and proof.

A chart's times are columns, as in a drawing. One bar ends before another starts if and only if its operation does.
"""

import io
import re
from collections.abc import Sequence
from itertools import permutations
from typing import Literal, TypeAlias

from msgspec import Struct, structs

from engine.checks import History, HistoryError, Operation, Verdict
from engine.checks.formats import read_histories
from engine.checks.history import INITIAL, Kind, Note, WriteId, clipped, quoted
from engine.checks.linearizability.monitor import linearization, most_important
from engine.checks.linearizability.search import BUDGET
from engine.checks.verdict import Word
from engine.model.changes import Fact
from engine.model.operations import OPERATION_TYPES
from webapp.histories.files import HEADER_BYTES, read_room_log
from webapp.histories.verdicts import Coverage, Judgment, judgment_of, verdicts_of, witness_of
from webapp.runs.run import WORK_MAX
from webapp.store.log_file import is_log

# Enough for every position of a bar in the widest drawing.
HISTORIES_MAX = 200
COLUMNS_MAX = 120
# The chart of a longer history is an excerpt.
BARS_MAX = 40
# How many operations an excerpt shows in addition to those that prove a violation.
CONTEXT = 4
# A longer label doesn't make its bar any wider.
_LABEL_COLUMNS_MAX = 20

_Span: TypeAlias = tuple[int, int | None]


class Bar(Struct, frozen=True):
    """An operation, from column ``start`` to ``end``, which is None without a response.

    ``value`` and ``expected`` are as people read them, "" for none. ``source`` is its place in the text, such as
    ``ops[3]``. The kind ``failed`` is a write that definitely didn't happen.
    """

    lane: int
    kind: Kind | Literal["failed"]
    key: str
    value: str
    expected: str
    start: int
    end: int | None
    source: str


class ChartVerdict(Struct, frozen=True):
    """A verdict that names bars by their index.

    Attributes:
        witness: The bars that prove a violation.
        arrows: Pairs of those that show which value came first: one bar ends before the other starts.
        order: If the verdict is ok, the bars that take effect, in an order that explains them.
        violated: All keys that aren't linearizable.
        coverage: How many operations the verdict covers, with or without a bar.
        notes: What else to know about it. The sentence is ``check.note.<code>`` in the catalog.
    """

    word: Word
    code: str
    facts: dict[str, Fact]
    witness: list[int]
    arrows: list[tuple[int, int]]
    order: list[int]
    violated: list[str]
    coverage: Coverage
    notes: list[Note]


class HistoryChart(Struct, frozen=True):
    """A history as the page shows it.

    Attributes:
        lanes: The client of each timeline. A client has several if its operations overlap.
        bars: Sorted by start, then as in the text.
        omitted: How many operations have no bar.
        is_drawable: Whether a drawing of the bars says everything that the history does, so people can edit it.
    """

    name: str
    lanes: list[str]
    bars: list[Bar]
    omitted: int
    is_drawable: bool
    verdict: ChartVerdict


class Unreadable(Struct, frozen=True):
    """Why a history wasn't checked. The sentence is ``check.refused.<code>`` in the catalog.

    ``count`` is how often the text has this error, and ``line`` is the first place.
    """

    line: int
    code: str
    facts: dict[str, Fact]
    count: int = 1


class CheckedText(Struct, frozen=True):
    """A chart for each history in a text, and why any others weren't checked."""

    charts: list[HistoryChart]
    problems: list[Unreadable]


def charts_of(text: str, initial: WriteId | None = None) -> tuple[list[HistoryChart], list[Unreadable]]:
    """Check the first HISTORIES_MAX histories in a text, in any format of ``quorumscope check``.

    All of their keys share the search budget that the command has for each key. They begin with ``initial``, if it
    isn't None.

    Raises:
        Refused: The text is a room's log that can't be replayed (bad_log), or that takes too long (too_long).
    """
    histories: list[History] = []
    problems: list[Unreadable] = []
    if is_log(text[:HEADER_BYTES].encode()):
        results = iter([read_room_log(io.BytesIO(text.encode()), "", WORK_MAX)])
    else:
        results = read_histories(io.StringIO(text), "", initial)
    for line, result in results:
        if isinstance(result, HistoryError):
            problems.append(Unreadable(line, result.code, result.facts, result.count))
        elif len(histories) < HISTORIES_MAX:
            histories.append(result)
        elif not problems:
            problems.append(Unreadable(line, "too_many", {"field": "", "max": HISTORIES_MAX}))
    share = _share_of_budget(histories)
    charts = [_chart(history, keys, share, initial) for history, keys in _verdicts(histories, share)]
    return charts, problems[:HISTORIES_MAX]


def _verdicts(histories: list[History], share: int) -> list[tuple[History, dict[str, Verdict]]]:
    """Return each history with the verdicts on its keys.

    Each key first gets ``share`` steps. Most need far fewer, so those that need more then share a second budget.
    """
    checked = [(history, verdicts_of(history, share)) for history in histories]
    hard_parts = [_hard_part(history, keys) for history, keys in checked]
    second_share = _share_of_budget(hard_parts)
    if second_share < 2 * share:
        return checked
    return [
        (history, keys | verdicts_of(part, second_share))
        for (history, keys), part in zip(checked, hard_parts, strict=True)
    ]


def _hard_part(history: History, keys: dict[str, Verdict]) -> History:
    """Keep the keys that ran out of steps, and that of the violation to show, whose proof may get shorter."""
    hard = {key for key, verdict in keys.items() if verdict.code == "undecided"}
    shown = most_important(keys, history.operations)
    if shown.word == "violated":
        hard.add(str(shown.facts["key"]))
    return structs.replace(history, operations=[op for op in history.operations if op.key in hard])


def _share_of_budget(histories: list[History]) -> int:
    """Return how many steps each key gets."""
    key_count = sum(len({op.key for op in history.operations}) for history in histories)
    return BUDGET // max(1, key_count)


def _chart(history: History, keys: dict[str, Verdict], budget: int, initial: WriteId | None) -> HistoryChart:
    """Lay out a history's operations. A long one is cut down to those that explain the verdicts on its ``keys``."""
    judgment = judgment_of(history, keys, budget)
    verdict = judgment.verdict
    witness = _visible(witness_of(history, verdict), initial)
    order: list[Operation] = []
    if verdict.word == "ok":
        order = _visible(linearization(history.operations, budget) or [], initial)
    failed = set(history.failed).intersection(witness)
    operations = _visible([*history.operations, *failed], initial)

    shown = operations
    if len(operations) > BARS_MAX:
        shown = order[:BARS_MAX] or _excerpt(operations, verdict, witness)
    omitted = len(operations) - len(shown)

    spans = _as_drawn(shown) or _stretched(shown)
    lanes = _lanes(spans)
    lane_of = {op: number for number, lane in enumerate(lanes) for op in lane}
    by_start = sorted(shown, key=lambda op: op.start_us)
    bar_index = {op: index for index, op in enumerate(by_start)}
    fits = all((end or start + _width(op)) <= COLUMNS_MAX for op, (start, end) in spans.items())
    return HistoryChart(
        # A drawing without a title is named after its line, which only helps on the command line.
        name=re.sub(r"^line \d+$", "", " ".join(str(history.id).split())),
        lanes=[clipped(lane[0].client) for lane in lanes],
        bars=[_bar(op, lane_of[op], spans[op], has_failed=op in failed) for op in bar_index],
        omitted=omitted,
        is_drawable=fits and not omitted and not history.failed and all(map(_is_drawable, operations)),
        verdict=_chart_verdict(judgment, witness, order, bar_index),
    )


def _bar(op: Operation, lane: int, span: _Span, *, has_failed: bool) -> Bar:
    start, end = span
    return Bar(lane, "failed" if has_failed else op.kind, op.key, _value(op), _plain(op.expected), start, end, op.id)


def _chart_verdict(
    judgment: Judgment, witness: list[Operation], order: list[Operation], bar_index: dict[Operation, int]
) -> ChartVerdict:
    """Name a verdict's operations by the index of their bars. Those without a bar are left out."""
    verdict = judgment.verdict
    shown_witness = [op for op in witness if op in bar_index]
    return ChartVerdict(
        verdict.word,
        verdict.code,
        verdict.facts,
        witness=[bar_index[op] for op in shown_witness],
        arrows=[(bar_index[earlier], bar_index[later]) for earlier, later in _arrows(shown_witness)],
        order=[bar_index[op] for op in order if op in bar_index],
        violated=sorted(key for key, key_verdict in judgment.keys.items() if key_verdict.word == "violated"),
        coverage=judgment.coverage,
        notes=judgment.notes,
    )


def _visible(operations: Sequence[Operation], initial: WriteId | None) -> list[Operation]:
    """Leave out the writes that only say that a key begins empty, or with the value that the page already shows."""
    return [op for op in operations if op.id != INITIAL or op.value not in ("", initial)]


def _excerpt(operations: list[Operation], verdict: Verdict, witness: list[Operation]) -> list[Operation]:
    """Return the witness, and the operations on its key that are closest to the offending one."""
    if not witness:
        return operations[:BARS_MAX]
    offending = next(op for op in witness if op.id == verdict.witness[0])
    proof = set(witness)
    nearest = sorted(
        (op for op in operations if op.key == offending.key),
        key=lambda op: (op not in proof, abs(op.start_us - offending.start_us)),
    )
    return nearest[: min(BARS_MAX, len(proof) + CONTEXT)]


def _arrows(witness: list[Operation]) -> list[tuple[Operation, Operation]]:
    """If a witness is about two values, return the closest pair of operations that puts each before the other."""
    if len({op.value for op in witness}) != 2 or any(op.kind not in OPERATION_TYPES or op.compares for op in witness):
        return []
    gaps_us = {
        (earlier, later): later.start_us - earlier.end_us
        for earlier, later in permutations(witness, 2)
        if earlier.value != later.value and earlier.end_us is not None and earlier.end_us < later.start_us
    }
    widest_first = sorted(gaps_us, key=lambda pair: gaps_us[pair], reverse=True)
    # A closer pair replaces a wider one.
    closest_by_value = {earlier.value: (earlier, later) for earlier, later in widest_first}
    return list(closest_by_value.values())


# Layout


def _as_drawn(operations: list[Operation]) -> dict[Operation, _Span] | None:
    """Return the times as columns, without the margin for the clients' names, or None if they don't fit a drawing."""
    names_width = max((len(f"{op.client}: ") for op in operations), default=0)
    margin = min([names_width, *(op.start_us for op in operations)])
    for op in operations:
        earliest_end = op.start_us + _width(op)
        end = earliest_end if op.end_us is None else op.end_us
        if not _is_drawable(op) or not earliest_end <= end <= margin + COLUMNS_MAX:
            return None
    return {op: (op.start_us - margin, None if op.end_us is None else op.end_us - margin) for op in operations}


def _stretched(operations: list[Operation]) -> dict[Operation, _Span]:
    """Give each start and end its own column, with room for the labels. Operations that touch then overlap."""
    events = [(op.start_us, False, op) for op in operations]
    events += [(op.end_us, True, op) for op in operations if op.end_us is not None]
    spans: dict[Operation, _Span] = {}
    column = -1
    for _, has_ended, op in sorted(events, key=lambda event: event[:2]):
        column += 2
        if has_ended:
            start = spans[op][0]
            # "read nothing" and "change 1 to 2" need more room than their values.
            padding = 4 if op.expected is None and _value(op) else 10
            column = max(column, start + min(_width(op), _LABEL_COLUMNS_MAX) + padding)
            spans[op] = start, column
        else:
            spans[op] = column, None
    return {op: spans[op] for op in sorted(operations, key=lambda op: (len(op.client), op.client))}


def _lanes(spans: dict[Operation, _Span]) -> list[list[Operation]]:
    """Put each operation into the first lane of its client that's free."""
    lanes_by_client: dict[str, list[list[Operation]]] = {op.client: [] for op in spans}
    for op in sorted(spans, key=lambda op: op.start_us):
        lanes = lanes_by_client[op.client]
        for lane in lanes:
            busy_until_us = lane[-1].end_us
            if busy_until_us is not None and busy_until_us < op.start_us:
                lane.append(op)
                break
        else:
            lanes.append([op])
    return [lane for lanes in lanes_by_client.values() for lane in lanes]


def _width(op: Operation) -> int:
    """Return the fewest columns from start to end: 4 for ``|Wx1|``."""
    return len(op.key) + len(_value(op)) + 2


def _value(op: Operation) -> str:
    return _plain(op.value) if op.shown is None else clipped(str(op.shown))


def _plain(value: WriteId | None) -> str:
    """Return a value for a label. Text only needs quotes if it isn't a short word."""
    return value if isinstance(value, str) and re.fullmatch(r"|(?!\d+$)\w{1,20}", value) else str(quoted(value))


def _is_drawable(op: Operation) -> bool:
    """Return True if a drawing such as ``A: |Wx1|`` can say everything about an operation."""
    is_plain = op.id != INITIAL and op.value != "" and (op.shown, op.expected, op.siblings) == (None, None, 1)
    parts = f"{op.client} {op.kind} {op.key} {_value(op)}"
    return is_plain and re.fullmatch(r"\w{1,20} (read|write) [a-z] \w*", parts, re.ASCII) is not None
