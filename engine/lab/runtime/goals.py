"""What the clients have seen in a run, and whether that meets the goal of an exercise."""

from collections.abc import Iterable, Mapping
from functools import lru_cache
from typing import Any

from msgspec import Struct

from engine import checks
from engine.lab.runtime.data import Mistake, encodable, mentions, shown, text_of
from engine.lab.runtime.exercise import Check, Goal
from engine.lab.runtime.process import Event, Outcome
from engine.model.changes import Fact
from engine.model.sentence import Sentence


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
        """Add an ``invoke`` or a ``return``."""
        self._now += 1
        if event.kind == "invoke":
            method, key, *value = event.payload.value
            one = ClientOperation(event.call, event.source, method, key, value[0] if value else None, self._now)
            self.operations[one.number] = self.open[one.client] = one
            return one
        one, result = self.operations[event.call], event.payload.value
        one.end, one.outcome, one.line = self._now, event.outcome, event.line
        if one.method != "write" and result is not None:
            one.result = encodable(result if isinstance(result, str) else str(event.payload))
        if one.outcome != "unknown":
            del self.open[one.client]
        return one

    @property
    def pending(self) -> list[ClientOperation]:
        return [one for one in self.open.values() if one.outcome == "pending"]

    def has_retired(self, client: str) -> bool:
        return client in self.open and self.open[client].outcome == "unknown"

    def allows(self, invoke: Event, overlap: str) -> bool:
        """Return whether an operation can start now."""
        if invoke.source in self.open:
            return False
        if overlap == "all" or not self.open:
            return True
        methods = {invoke.payload.value[0], *(one.method for one in self.open.values())}
        return overlap == "writes" and "read" not in methods


def judge(
    goal: Goal, check: Check, history: ClientHistory, last: ClientOperation, *, had_fault: bool
) -> LabProblem | None:
    """Return what is wrong right after an operation has ended.

    Args:
        had_fault: Whether there was a fault other than a crash. That's a reason to give up.
    """
    others = [one for one in history.operations.values() if one.key == last.key and one is not last]
    if last.outcome != "ok" and not (had_fault or last.method in check.may_wait or _has_rival(goal, others, last)):
        facts: dict[str, Fact] = {"client": last.client, "method": last.method}
        return LabProblem("exercise.problem.gives_up", facts, line=last.line, operation=last.number)
    if goal == "agreement":
        return _disagreement(others, last)
    if goal == "linearizability" and (last.method, last.outcome) in (("read", "ok"), ("write", "fail")):
        return _wrong_read([*others, last])
    return None


def _has_rival(goal: Goal, others: list[ClientOperation], last: ClientOperation) -> bool:
    # An earlier proposer can have left a higher ballot behind.
    rivals = [one for one in others if one.client != last.client]
    return any(
        goal == "agreement" or one.outcome in ("pending", "unknown") or (one.end or 0) > last.start for one in rivals
    )


@lru_cache(10_000)
def _witness(operations: tuple[tuple[Any, ...], ...]) -> tuple[int, ...]:
    verdict = checks.linearizable(checks.Operation(str(number), *fields) for number, *fields in operations)
    if verdict.word == "unknown":
        raise Undecided
    return tuple(map(int, verdict.witness))


class Undecided(Exception):
    """A run has no verdict, because judging or ending it would take too long."""


def _wrong_read(operations: list[ClientOperation]) -> LabProblem | None:
    counted = [one for one in operations if one.outcome == "ok" or (one.method == "write" and one.outcome != "fail")]
    witness = _witness(
        tuple(
            (one.number, one.client, one.method, "", one.value or one.result, one.start, _end_of(one))
            for one in counted
        )
    )
    if not witness:
        return None
    read = max((one for one in counted if one.number in witness and one.method == "read"), key=lambda one: one.end or 0)
    facts: dict[str, Fact] = {"client": read.client, "value": str(read.result), "key": read.key}
    where: dict[str, Any] = {"line": read.line, "operation": read.number}
    if read.result is not None and all(one.value != read.result for one in counted):
        has_failed = any(one.value == read.result for one in operations)
        return LabProblem("exercise.read.failed" if has_failed else "exercise.read.unwritten", facts, **where)
    earlier = [one for one in counted if (_end_of(one) or read.start) < read.start]
    earlier = [one for one in earlier if (one.value or one.result) not in (None, read.result)]
    if not earlier:
        return LabProblem("exercise.read.no_order", facts, **where)
    proof = max(earlier, key=lambda one: (one.number in witness, one.end))
    missing = str(proof.value or proof.result)
    code = "exercise.read.stale" if proof.value else "exercise.read.went_back"
    facts |= {"other": proof.client, "other_value": missing}
    return LabProblem(code, facts, missing=missing, proof=proof.number, **where)


def _end_of(operation: ClientOperation) -> int | None:
    return operation.end if operation.outcome == "ok" else None


def _disagreement(others: list[ClientOperation], last: ClientOperation) -> LabProblem | None:
    if last.result is None:
        return None
    facts: dict[str, Fact] = {"client": last.client, "value": last.result}
    where: dict[str, Any] = {"line": last.line, "operation": last.number}
    if all(one.value != last.result for one in (*others, last)):
        return LabProblem("exercise.problem.not_proposed", facts, **where)
    for one in others:
        if one.result is not None and one.result != last.result:
            facts |= {"other": one.client, "other_value": one.result}
            return LabProblem("exercise.problem.two_decisions", facts, missing=one.result, proof=one.number, **where)
    return None


def values_in(data: object, values: Iterable[str | None]) -> list[str]:
    """Return those of some written values that are anywhere in some data."""
    text = shown(data)
    return [value for value in dict.fromkeys(values) if value and mentions(text, value)]


def judge_disks(history: ClientHistory, disks: Mapping[str, dict[Any, Any]]) -> LabProblem | None:
    """Return why the disks of the nodes that are up haven't converged on the newest writes.

    A write is outdated if its client has written again, or if all nodes had it when another write started. An entry
    keeps one of the other writes, or, as a set or a list, all of them. Raises Mistake if a disk isn't data.
    """
    keys = dict.fromkeys(one.key for one in history.operations.values())
    for key in keys:
        writes = [one for one in history.operations.values() if one.key == key and one.outcome != "fail"]
        entries = {node: text_of(disk.get(key), sorts_dicts=True) for node, disk in disks.items()}
        held = {node: values_in(disk.get(key), (one.value for one in writes)) for node, disk in disks.items()}
        first, *others = disks
        for node in (node for node in others if entries[node] != entries[first]):
            names = {
                one: ", ".join(held[one]) or "None" if held[first] != held[node] else entries[one] for one in disks
            }
            facts: dict[str, Fact] = {"node": first, "value": names[first], "peer": node, "other_value": names[node]}
            missing = [one.value for one in writes if (one.value in held[first]) != (one.value in held[node])]
            facts["key"] = key if len(keys) > 1 else ""
            return LabProblem("exercise.problem.diverged", facts, missing=str(missing[-1]) if missing else "")
        done = [one for one in writes if one.outcome == "ok"]
        newest = [
            one
            for one in writes
            if not any(
                later.start > one.start and (later.client == one.client or one.value in later.replaces)
                for later in done
            )
        ]
        lost = [one for one in newest if one.outcome == "ok" and one.value not in held[first]]
        entry = disks[first].get(key)
        keeps_all = isinstance(entry, set | frozenset | list) and all(values_in(part, held[first]) for part in entry)
        if lost and ((keeps_all and len(held[first]) > 1) or all(one.value not in held[first] for one in newest)):
            missing = str(lost[-1].value)
            facts = {
                "value": ", ".join(held[first]) or entries[first],
                "other": lost[-1].client,
                "other_value": missing,
            }
            return LabProblem("exercise.problem.outdated", facts, missing=missing)
    return None
