"""Describe operations and violations as text, for the command line and for Python programs."""

from collections.abc import Callable, Iterable, Sequence

from engine.changes import OperationState
from engine.checks import History, HistoryError, Operation, Verdict
from engine.checks.history import INITIAL, Note, quoted
from engine.operations import OPERATION_TYPES, reads
from webapp.histories.verdicts import Coverage
from webapp.i18n.catalog import counted, sentence

# Unix times in nanoseconds are larger. No one can compare these by eye, so they count from the first operation.
_EPOCH = 10**15


def covered(coverage: Coverage) -> str:
    """Say how many operations a verdict covers, such as ``9 operations checked, including 2 failed``."""
    kinds = {"failed": coverage.failed, "unanswered": coverage.unanswered}
    some = " and ".join(f"{count:,} {kind}" for kind, count in kinds.items() if count)
    return f"{counted(coverage.operations, 'operation')} checked{f', including {some}' if some else ''}"


def note_sentence(note: Note) -> str:
    return sentence(f"check.note.{note.code}", note.facts)


def error_sentence(file: str, line: int, error: HistoryError) -> str:
    """Say where a file can't be read, why, and how often that happens."""
    reason = sentence(f"check.refused.{error.code}", error.facts)
    repeated = f" {sentence('history.repeated', {'count': error.count})}" if error.count > 1 else ""
    return f"{file}, line {line}: {reason}{repeated}"


def operation_rows(history: History, operations: Iterable[Operation]) -> list[tuple[str, ...]]:
    """Return the operations as rows: when, who, and what."""
    return row_maker(history)(operations)


def row_maker(history: History) -> Callable[[Iterable[Operation]], list[tuple[str, ...]]]:
    """Return ``operation_rows`` for one history. Several tables then only go through the history once."""
    starts = [operation.start_us for operation in history.operations if operation.id != INITIAL]
    first = min(starts, default=0)
    unit = "ns" if first > _EPOCH else history.unit
    zero, sign = (first, "+") if first > _EPOCH else (0, "")
    failed = {operation.id for operation in history.failed}

    def time(at: int) -> str:
        if unit is None:
            return f"{at:,}"
        return f"{sign}{(at - zero) / (1_000_000 if unit == 'ns' else 1000):,.3f}"

    return lambda operations: [
        ("at the start", "", f"{op.key} = {op.label}")
        if op.id == INITIAL
        else (
            f"{time(op.start_us)} – {'?' if op.end_us is None else time(op.end_us)}{' ms' if unit else ''}",
            f"client {op.client}",
            f"{describe_operation(op)}{': failed' if op.id in failed else ''}",
        )
        for op in sorted(operations, key=lambda op: op.start_us)
        # Keys of a key-value store begin empty, as everyone expects.
        if op.id != INITIAL or op.value != ""
    ]


def run_rows(states: Iterable[OperationState]) -> list[tuple[str, ...]]:
    """Return the operations of a run as rows, with their outcomes."""
    return [
        (
            f"{op.invoked_us / 1000:,.3f} – {'?' if op.responded_us is None else f'{op.responded_us / 1000:,.3f}'} ms",
            f"client {op.client}",
            _request(op),
            _outcome(op),
        )
        for op in states
    ]


def _request(op: OperationState) -> str:
    if not (reads(op.type) or OPERATION_TYPES[op.type].takes_value):
        return f"{op.type} {op.key}"
    if op.value is None and not op.siblings:
        return f"{op.type} {op.key}{': nothing' if op.outcome == 'ok' else ''}"
    return f"{op.type} {op.key} = {' or '.join(str(one.value) for one in op.siblings or (op,))}"


def _outcome(op: OperationState) -> str:
    word = sentence(f"operation.{op.outcome}")
    return f"{word}: {sentence(f'reason.{op.code}')}" if op.outcome == "fail" else word


def violation_sentence(verdict: Verdict) -> str:
    """Say what's wrong in a counterexample. There, siblings are a violation, although their verdict is unknown."""
    if verdict.code == "siblings":
        return "Client {reader} got {count} values for {key}, but this guarantee needs one.".format_map(verdict.facts)
    return sentence(f"check.{verdict.code}", verdict.facts)


def describe_operation(op: Operation) -> str:
    """Describe what an operation did, such as ``write x = 1``."""
    if op.siblings > 1:
        return f"read {op.key}: {op.siblings} values"
    if op.reads and op.value in (None, ""):
        return f"{op.kind} {op.key}: nothing"
    if op.kind in OPERATION_TYPES:
        return f"{op.kind} {op.key}{'' if op.value is None else f' = {op.label}'}"
    if op.kind == "cas":
        return f"change {op.key} from {'nil' if op.expected is None else quoted(op.expected)} to {op.label}"
    if op.kind == "append":
        return f"append {op.label} to {op.key}"
    version = "" if op.expected is None else f", if the version is {op.expected}"
    answer = {"put": "", "refused": ": refused", "maybe": ": no clear answer"}[op.kind]
    return f"write {op.key} = {op.label}{version}{answer}"


def aligned(rows: Sequence[Sequence[str]]) -> list[str]:
    """Return rows of cells as lines with straight columns. The first one, with the times, is aligned to the right."""
    if not rows:
        return []
    first, *widths = (max(map(len, column)) for column in zip(*rows, strict=True))
    return ["  ".join((when.rjust(first), *map(str.ljust, cells, widths))).rstrip() for when, *cells in rows]
