"""What the clients have seen in a run, and whether that meets the goal of an exercise.

An operation's outcome is pending, ok, fail, or unknown. A write that ends with fail must never take effect. One that is
pending or unknown may take effect at any later time. There are three goals:

- linearizability: a single copy of each key could have given all answers.
- agreement: all clients decide the same value for a key, and one of them has proposed it.
- convergence: in the end, all disks have the same entry for a key, and it has the newest writes.

``judge`` checks the first two whenever an operation ends. ``judge_disks`` checks the third at the end of a run.
"""

from collections.abc import Iterable, Mapping
from functools import lru_cache
from operator import attrgetter
from typing import Any

from msgspec import Struct

from engine import checks
from engine.lab.runtime.data import Mistake, encodable, mentions, result_text, shown, text_of
from engine.lab.runtime.exercise import Check, Goal
from engine.lab.runtime.process import Event, Outcome
from engine.model.changes import Fact
from engine.model.sentence import Sentence

# A search reaches the same history through many orders of messages.
_VERDICTS_CACHED = 10_000
# With these mistakes, the lab can't continue, although the protocol may be right.
_CANNOT_RUN = ("builtin", "import", "no_operation", "not_data", "sends_in_start", "threads", "unsupported")


class Undecided(Exception):
    """A run has no verdict, because judging or ending it would take too long."""


class LabProblem(Sentence, frozen=True):
    """The flaw of a run.

    Attributes:
        line: The line of the learner's code that is closest to it, or 0.
        operation: The number of the operation that has gone wrong, if one has.
        missing: The value that should have been there, if one should.
        proof: The number of the operation that had made that value certain.
    """

    line: int = 0
    operation: int | None = None
    missing: str = ""
    proof: int | None = None

    @property
    def cannot_run(self) -> bool:
        """Whether the code needs something that the lab doesn't have, or the other way around."""
        return self.code.removeprefix("exercise.mistake.") in _CANNOT_RUN


def problem_of(mistake: Mistake) -> LabProblem:
    return LabProblem(f"exercise.mistake.{mistake.code}", mistake.facts, line=mistake.line)


class ClientOperation(Struct):
    """An operation of a client. ``start`` and ``end`` count the events of its history.

    Attributes:
        value: What it writes or proposes.
        result: The value that it has read or decided. Anything but a string or None is replaced by its text.
        replaces: In a check of convergence: the values that all nodes had when it started.
    """

    number: int
    client: str
    method: str
    key: str
    value: str | None
    start: int
    end: int | None = None
    outcome: Outcome = "pending"
    result: str | None = None
    line: int = 0
    replaces: tuple[str, ...] = ()


class ClientHistory:
    """The operations of a run.

    Attributes:
        open: By client, those that can still take effect. After a write that ends as unknown, its client does no more,
            as in Jepsen. It couldn't tell which version that write has taken.
    """

    def __init__(self, events: Iterable[Event] = ()) -> None:
        self.operations: dict[int, ClientOperation] = {}
        self.open: dict[str, ClientOperation] = {}
        self._now = 0
        for event in events:
            self.add(event)

    def add(self, event: Event) -> ClientOperation:
        """Add an ``invoke`` or a ``return``, and return its operation."""
        self._now += 1
        return self._begin(event) if event.kind == "invoke" else self._end(event)

    def _begin(self, invoke: Event) -> ClientOperation:
        method, key, *arguments = invoke.payload.value
        value = arguments[0] if arguments else None
        operation = ClientOperation(invoke.call, invoke.source, method, key, value, start=self._now)
        self.operations[operation.number] = operation
        self.open[operation.client] = operation
        return operation

    def _end(self, response: Event) -> ClientOperation:
        operation = self.operations[response.call]
        operation.end = self._now
        operation.outcome = response.outcome
        operation.line = response.line

        result = response.payload.value
        if operation.method != "write" and result is not None:
            operation.result = encodable(result if isinstance(result, str) else str(response.payload))
        if operation.outcome != "unknown":
            del self.open[operation.client]
        return operation

    @property
    def pending(self) -> list[ClientOperation]:
        return [operation for operation in self.open.values() if operation.outcome == "pending"]

    def has_retired(self, client: str) -> bool:
        """Return whether a client does no more, because its last operation has ended as unknown."""
        return client in self.open and self.open[client].outcome == "unknown"

    def allows(self, invoke: Event, overlap: str) -> bool:
        """Return whether an operation can start now. ``overlap`` says which may be concurrent: all, writes, or none."""
        if invoke.source in self.open:
            return False
        if overlap == "all" or not self.open:
            return True
        method, *_ = invoke.payload.value
        involves_read = method == "read" or any(operation.method == "read" for operation in self.open.values())
        return overlap == "writes" and not involves_read


def judge(
    goal: Goal, check: Check, history: ClientHistory, last: ClientOperation, *, had_fault: bool
) -> LabProblem | None:
    """Return what is wrong right after the operation ``last`` has ended, or None.

    Args:
        had_fault: Whether there was a fault other than a crash. That's a reason to give up.
    """
    others = [other for other in history.operations.values() if other.key == last.key and other is not last]
    if last.outcome != "ok":
        may_give_up = had_fault or last.method in check.may_wait or _has_rival(goal, others, last)
        if not may_give_up:
            return _problem_at(last, "exercise.problem.gives_up", {"client": last.client, "method": last.method})

    if goal == "agreement":
        return _disagreement(others, last)
    # Only a new result can spoil a history, or the failure of a write whose value someone may have read.
    if goal == "linearizability" and (last.method, last.outcome) in (("read", "ok"), ("write", "fail")):
        return _wrong_read([*others, last])
    return None


def _problem_at(operation: ClientOperation, code: str, facts: dict[str, Fact]) -> LabProblem:
    return LabProblem(code, facts, line=operation.line, operation=operation.number)


def _contradiction(
    operation: ClientOperation, code: str, facts: dict[str, Fact], proof: ClientOperation, missing: str
) -> LabProblem:
    """Return the problem that an operation lacks the value ``missing``, which ``proof`` had made certain."""
    facts = facts | {"other": proof.client, "other_value": missing}
    return LabProblem(code, facts, line=operation.line, operation=operation.number, missing=missing, proof=proof.number)


def _has_rival(goal: Goal, others: list[ClientOperation], last: ClientOperation) -> bool:
    """Return whether another client's operation on the same key can have been in the way of ``last``."""
    rivals = [other for other in others if other.client != last.client]
    if goal == "agreement":
        # Even a proposer that has long finished can have left a higher ballot behind.
        return bool(rivals)
    return any(rival.end is None or rival.outcome == "unknown" or rival.end > last.start for rival in rivals)


# Linearizability


def _wrong_read(operations: list[ClientOperation]) -> LabProblem | None:
    """If the operations on one key aren't linearizable, return which read is to blame, and why."""
    # A read without a result says nothing, and a failed write must have no effect.
    effective = [
        operation
        for operation in operations
        if operation.outcome == "ok" or (operation.method == "write" and operation.outcome != "fail")
    ]
    witness = _witness(tuple(map(_checker_fields, effective)))
    if not witness:
        return None

    suspects = [operation for operation in effective if operation.number in witness and operation.method == "read"]
    read = max(suspects, key=attrgetter("end"))
    facts: dict[str, Fact] = {"client": read.client, "value": result_text(read.result), "key": read.key}
    if read.result is not None and all(operation.value != read.result for operation in effective):
        is_from_failed_write = any(operation.value == read.result for operation in operations)
        return _problem_at(read, "exercise.read.failed" if is_from_failed_write else "exercise.read.unwritten", facts)

    proof = _missed_operation(read, effective, witness)
    if proof is None:
        return _problem_at(read, "exercise.read.no_order", facts)
    if proof.value:
        return _contradiction(read, "exercise.read.stale", facts, proof, missing=proof.value)
    return _contradiction(read, "exercise.read.went_back", facts, proof, missing=str(proof.result))


def _missed_operation(
    read: ClientOperation, operations: list[ClientOperation], witness: tuple[int, ...]
) -> ClientOperation | None:
    """Return an operation that had written or read another value, and was OK, before a read began.

    If there are several, prefer those in the witness, and of these the one that ended last.
    """
    missed = []
    for operation in operations:
        was_ok_before = operation.outcome == "ok" and operation.end is not None and operation.end < read.start
        value = operation.value or operation.result
        if was_ok_before and value is not None and value != read.result:
            missed.append(operation)
    return max(missed, key=lambda operation: (operation.number in witness, operation.end), default=None)


def _checker_fields(operation: ClientOperation) -> tuple[Any, ...]:
    """Return the fields of a ``checks.Operation``. The key is left empty, so that all keys share the cache."""
    value = operation.value or operation.result
    end = operation.end if operation.outcome == "ok" else None
    return operation.number, operation.client, operation.method, "", value, operation.start, end


@lru_cache(_VERDICTS_CACHED)
def _witness(operations: tuple[tuple[Any, ...], ...]) -> tuple[int, ...]:
    """Return the numbers of the operations that prove a violation of linearizability, if any. Raises Undecided."""
    verdict = checks.linearizable(checks.Operation(str(number), *fields) for number, *fields in operations)
    if verdict.word == "unknown":
        raise Undecided
    return tuple(map(int, verdict.witness))


# Agreement


def _disagreement(others: list[ClientOperation], last: ClientOperation) -> LabProblem | None:
    """Return a problem if ``last`` has decided a value that no one proposed, or that differs from another decision."""
    decision = last.result
    if decision is None:
        return None

    facts: dict[str, Fact] = {"client": last.client, "value": result_text(decision)}
    if all(proposal.value != decision for proposal in (*others, last)):
        return _problem_at(last, "exercise.problem.not_proposed", facts)
    for other in others:
        if other.result is not None and other.result != decision:
            return _contradiction(last, "exercise.problem.two_decisions", facts, proof=other, missing=other.result)
    return None


# Convergence


def values_in(data: object, values: Iterable[str | None]) -> list[str]:
    """Return those of some written values that are anywhere in some data."""
    text = shown(data)
    return [value for value in dict.fromkeys(values) if value and mentions(text, value)]


class _DiskEntry(Struct):
    """What a node's disk has for one key.

    Attributes:
        data: It has any form that the learner has chosen, such as ``(3, "apple")``.
        text: It's the same for the same data.
        values: The written values that are somewhere in the data.
    """

    node: str
    data: object
    text: str
    values: list[str]


def judge_disks(history: ClientHistory, disks: Mapping[str, dict[Any, Any]]) -> LabProblem | None:
    """Return why the disks of the nodes that are up haven't converged on the newest writes, or None if they have.

    Raises Mistake if a disk isn't data.
    """
    operations = history.operations.values()
    keys = dict.fromkeys(operation.key for operation in operations)
    for key in keys:
        writes = [write for write in operations if write.key == key and write.outcome != "fail"]
        first, *others = (_disk_entry(node, disk.get(key), writes) for node, disk in disks.items())
        for other in others:
            if other.text != first.text:
                return _divergence(first, other, writes, shown_key=key if len(keys) > 1 else "")
        if problem := _lost_write(first, writes):
            return problem
    return None


def _disk_entry(node: str, data: object, writes: list[ClientOperation]) -> _DiskEntry:
    text = text_of(data, sorts_dicts=True)
    return _DiskEntry(node, data, text, values_in(data, (write.value for write in writes)))


def _divergence(entry: _DiskEntry, other: _DiskEntry, writes: list[ClientOperation], shown_key: str) -> LabProblem:
    """Describe how two entries differ: by their values, or if those are the same, by their whole text."""
    if entry.values == other.values:
        text = entry.text
        other_text = other.text
        missing = ""
    else:
        text = ", ".join(entry.values) or "None"
        other_text = ", ".join(other.values) or "None"
        on_only_one_disk = set(entry.values) ^ set(other.values)
        missing = next(str(write.value) for write in reversed(writes) if write.value in on_only_one_disk)
    facts: dict[str, Fact] = {
        "node": entry.node,
        "value": text,
        "peer": other.node,
        "other_value": other_text,
        "key": shown_key,
    }
    return LabProblem("exercise.problem.diverged", facts, missing=missing)


def _lost_write(entry: _DiskEntry, writes: list[ClientOperation]) -> LabProblem | None:
    """Return a problem if the entry that all nodes agree on lacks an acknowledged write that it should have.

    Of the writes that aren't superseded, it can keep any one as the winner. If it keeps siblings, it needs them all.
    """
    newest = [write for write in writes if not _is_superseded(write, writes)]
    absent = [write for write in newest if write.outcome == "ok" and write.value not in entry.values]
    if not absent:
        return None
    has_winner = any(write.value in entry.values for write in newest)
    if has_winner and not _has_siblings(entry):
        return None

    lost = absent[-1]
    missing = str(lost.value)
    facts: dict[str, Fact] = {
        "value": ", ".join(entry.values) or entry.text,
        "other": lost.client,
        "other_value": missing,
    }
    return LabProblem("exercise.problem.outdated", facts, missing=missing)


def _is_superseded(write: ClientOperation, writes: list[ClientOperation]) -> bool:
    """Return whether a later write is OK that is from the same client, or began when all nodes had this one."""
    later_writes = (later for later in writes if later.outcome == "ok" and later.start > write.start)
    return any(later.client == write.client or write.value in later.replaces for later in later_writes)


def _has_siblings(entry: _DiskEntry) -> bool:
    """Return whether an entry is a set or a list with several values, and has one in each of its items."""
    if not isinstance(entry.data, set | frozenset | list):
        return False
    return len(entry.values) > 1 and all(values_in(sibling, entry.values) for sibling in entry.data)
