"""Judge a history and describe the verdict, in the same way for the command line, Python programs, and the page."""

from collections.abc import Callable, Iterable, Mapping, Sequence

from msgspec import Struct

from engine.checks import History, HistoryError, Operation, Verdict
from engine.checks.history import INITIAL, TIME_MAX, Note, WriteId, beginning_with, quoted
from engine.checks.linearizability.monitor import by_key, linearizable_by_key, linearization, most_important
from engine.checks.linearizability.search import BUDGET
from engine.model.operations import OPERATION_TYPES
from webapp.i18n.catalog import counted, key_name, sentence

# How many other initial values to try for a key with a violation. They share a tenth of its budget.
GUESSES_MAX = 4

NO_ANSWERS = Verdict("unknown", "no_answers")


class Coverage(Struct, frozen=True):
    """How many operations a verdict covers, and how many of those definitely failed, or never got an answer."""

    operations: int
    failed: int
    unanswered: int


class Judgment(Struct, frozen=True):
    """The verdict on a whole history and on each key. ``notes`` has the history's own notes first."""

    verdict: Verdict
    keys: dict[str, Verdict]
    coverage: Coverage
    notes: list[Note]


def judge(history: History, budget: int = BUDGET) -> Judgment:
    """Check a history for linearizability. A key's search stops after ``budget`` steps."""
    return judgment_of(history, verdicts_of(history, budget), budget)


def judgment_of(history: History, keys: dict[str, Verdict], budget: int) -> Judgment:
    """Sum up the verdicts on a history's keys. ``budget`` limits the search for another initial value."""
    notes = list(history.notes)
    verdict = most_important(keys, history.operations)
    untested = [key for key in _keys_without_success(history) if key not in keys or keys[key].word != "violated"]
    if verdict.word != "violated" and not has_success(history):
        verdict = NO_ANSWERS
    elif untested:
        # A partition can outlast a key of a Jepsen test, so the other keys still decide.
        notes.append(Note("no_success", {"count": len(untested), "key": untested[0]}))
    if verdict.word == "violated":
        key = str(verdict.facts["key"])
        value = _other_initial([op for op in history.operations if op.key == key], budget // (10 * GUESSES_MAX))
        if value is not None:
            notes.append(Note("other_initial", {"key": key, "value": quoted(value)}))
    return Judgment(verdict, keys | dict.fromkeys(untested, NO_ANSWERS), coverage_of(history), notes)


def has_success(history: History) -> bool:
    """Return True if an operation has ended with OK. Without one, even a dead database would keep every guarantee."""
    return any(map(_is_success, history.operations))


def _is_success(op: Operation) -> bool:
    return op.id != INITIAL and op.end_us is not None and op.kind not in ("refused", "maybe")


def _keys_without_success(history: History) -> list[str]:
    succeeded = {op.key for op in history.operations if _is_success(op)}
    keys = dict.fromkeys(op.key for op in (*history.operations, *history.failed))
    return [key for key in keys if key not in succeeded]


def coverage_of(history: History) -> Coverage:
    """Count the operations of a history."""
    operations = [op for op in history.operations if op.id != INITIAL]
    unanswered = sum(op.end_us is None for op in operations)
    return Coverage(len(operations) + len(history.failed), len(history.failed), unanswered)


def verdicts_of(history: History, budget: int = BUDGET) -> dict[str, Verdict]:
    """Return the verdict on each key. A key's search stops after ``budget`` steps."""
    verdicts = linearizable_by_key(history.operations, budget)
    operations = by_key(history.operations)
    failed = by_key(history.failed)
    return {
        key: _blame(verdict, operations[key], failed.get(key, [])) if verdict.word == "violated" else verdict
        for key, verdict in verdicts.items()
    }


def _blame(verdict: Verdict, operations: list[Operation], failed: list[Operation]) -> Verdict:
    """Improve the reason for a violation with what only a file knows: failed writes, and the initial value."""
    read = next(op for op in operations if op.id == verdict.witness[0])
    start = operations[0]
    got_nothing = read.value is None or (read.value == "" and INITIAL in verdict.witness)
    has_initial_value = start.id == INITIAL and start.value != ""
    if read.reads and got_nothing and has_initial_value:
        facts = {"key": read.key, "client": read.client, "newer": start.label}
        return Verdict("violated", "nothing_after_initial", facts, (read.id, INITIAL))
    if verdict.code == "value_from_nowhere":
        for write in reversed(failed):
            if write.writes and write.value == read.value and write.start_us <= (read.end_us or 0):
                facts = verdict.facts | {"writer": write.client}
                return Verdict("violated", "failed_write", facts, (read.id, write.id))
    return verdict


def _other_initial(operations: list[Operation], budget: int) -> WriteId | None:
    """Return an initial value with which the operations of a key would be linearizable, or None if we find none.

    It only matters if the first operation to take effect finds it, and that one began before any other had ended.
    """
    client_ops = [op for op in operations if op.id != INITIAL]
    if min(op.start_us for op in client_ops) == -TIME_MAX:
        return None  # nothing can come earlier
    first_end_us = min(op.end_us for op in client_ops if op.end_us is not None)
    early_values = dict.fromkeys(
        op.value if op.reads else op.expected
        for op in client_ops
        # In a simulation, keys begin empty.
        if (op.reads or op.compares) and op.start_us <= first_end_us and op.end_us is not None and op.shown is None
    )
    guesses = [value for value in early_values if value not in (None, "")]
    for value in guesses[:GUESSES_MAX]:
        if linearization(beginning_with(value, client_ops), budget) is not None:
            return value
    return None


def witnesses_of(history: History, verdicts: Mapping[str, Verdict]) -> dict[str, list[Operation]]:
    """Return the operations that prove the verdict on each key. Keys without a proof are left out."""
    names = {(key, name) for key, verdict in verdicts.items() for name in verdict.witness}
    operations: Iterable[Operation] = (*history.operations, *history.failed)
    return by_key(op for op in operations if (op.key, op.id) in names)


def witness_of(history: History, verdict: Verdict) -> list[Operation]:
    """Return the operations that prove a verdict."""
    key = str(verdict.facts.get("key"))
    return witnesses_of(history, {key: verdict}).get(key, [])


# Unix times in nanoseconds are larger. No one can compare these by eye, so they count from the first operation.
_EPOCH = 10**15


def covered(coverage: Coverage) -> str:
    """Say how many operations a verdict covers, such as ``9 operations checked, including 2 failed``."""
    kinds = {"failed": coverage.failed, "unanswered": coverage.unanswered}
    special = " and ".join(f"{count:,} {kind}" for kind, count in kinds.items() if count)
    total = f"{counted(coverage.operations, 'operation')} checked"
    return f"{total}, including {special}" if special else total


def note_sentence(note: Note) -> str:
    return sentence(f"check.note.{note.code}", note.facts)


def error_sentence(file: str, line: int, error: HistoryError) -> str:
    """Say where a file can't be read, why, and how often that happens."""
    reason = sentence(f"check.refused.{error.code}", error.facts)
    repeated = f" {sentence('history.repeated', {'count': error.count})}" if error.count > 1 else ""
    return f"{file}, line {line}: {reason}{repeated}"


def row_maker(history: History) -> Callable[[Iterable[Operation]], list[tuple[str, ...]]]:
    """Return a function that turns operations into rows: when, who, and what.

    Several tables then only go through the history once.
    """
    starts = [operation.start_us for operation in history.operations if operation.id != INITIAL]
    first = min(starts, default=0)
    is_unix_time = first > _EPOCH
    unit = "ns" if is_unix_time else history.unit
    units_per_ms = 1_000_000 if unit == "ns" else 1000
    failed_ids = {operation.id for operation in history.failed}

    def time(at: int) -> str:
        if unit is None:
            return f"{at:,}"
        if is_unix_time:
            return f"+{(at - first) / units_per_ms:,.3f}"
        return f"{at / units_per_ms:,.3f}"

    def row(op: Operation) -> tuple[str, ...]:
        if op.id == INITIAL:
            return "at the start", "", f"{key_name(op.key)} = {op.label}"
        end = "?" if op.end_us is None else time(op.end_us)
        suffix = " ms" if unit else ""
        outcome = ": failed" if op.id in failed_ids else ""
        return f"{time(op.start_us)} – {end}{suffix}", f"client {op.client}", describe_operation(op) + outcome

    def rows(operations: Iterable[Operation]) -> list[tuple[str, ...]]:
        by_start = sorted(operations, key=lambda op: op.start_us)
        # Keys of a key-value store begin empty, as everyone expects.
        return [row(op) for op in by_start if op.id != INITIAL or op.value != ""]

    return rows


def violation_sentence(verdict: Verdict) -> str:
    """Say what's wrong in a counterexample. There, siblings are a violation, although their verdict is unknown."""
    if verdict.code == "siblings":
        return sentence("check.several_values", verdict.facts)
    return sentence(f"check.{verdict.code}", verdict.facts)


def describe_operation(op: Operation) -> str:
    """Describe what an operation did, such as ``write x = 1``."""
    key = key_name(op.key)
    if op.siblings > 1:
        return f"read {key}: {op.siblings} values"
    if op.reads and op.value in (None, ""):
        return f"{op.kind} {key}: nothing"
    if op.compares:
        return f"change {key} from {'nil' if op.expected is None else quoted(op.expected)} to {op.label}"
    if op.kind in OPERATION_TYPES:
        return f"{op.kind} {key}" if op.value is None else f"{op.kind} {key} = {op.label}"
    if op.kind == "append":
        return f"append {op.label} to {key}"
    version = "" if op.expected is None else f", if the version is {op.expected}"
    answer = {"put": "", "refused": ": refused", "maybe": ": no clear answer"}[op.kind]
    return f"write {key} = {op.label}{version}{answer}"


def aligned(rows: Sequence[Sequence[str]]) -> list[str]:
    """Return rows of cells as lines with straight columns. The first one, with the times, is aligned to the right."""
    if not rows:
        return []
    first, *widths = (max(map(len, column)) for column in zip(*rows, strict=True))
    padded = ((when.rjust(first), *map(str.ljust, cells, widths, strict=True)) for when, *cells in rows)
    return ["  ".join(cells).rstrip() for cells in padded]
