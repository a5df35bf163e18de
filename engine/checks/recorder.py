"""Turn the changes of a run into what its clients saw. Every check of a run gets its operations from here."""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from operator import attrgetter
from typing import Literal, TypeAlias

from engine.checks.forgetting import Needed
from engine.checks.history import READS, TAKES_VALUE, WRITES, Operation
from engine.model.changes import Change, ClusterState, NoteState, OperationState
from engine.model.outcomes import OUTCOMES
from engine.model.units import Us

Event: TypeAlias = tuple[Literal["invoke", "ok", "fail", "info"], Operation]
"""As in Jepsen: a write begins, and then ends with OK, definitely has no effect, or may take effect at any later time.

A read only has an event if it ends with OK. Otherwise, it says nothing.
"""


class Recorder:
    """Report the events of a run. It needs all changes from the start, in order.

    A value's expiry is a delete by the client TTL. It begins when the TTL is over, counted from the start of the write.
    It never ends, because each node has its own clock. It's reported before the first response that it could explain.
    """

    def __init__(self) -> None:
        self._pending_writes: dict[str, Operation] = {}
        self._ended: set[str] = set()
        self._purged_keys: set[object] = set()
        self._skipped_us = 0
        # By key: the time of the latest OK, and when each value expires whose expiry hasn't been reported.
        self._answered_us: dict[str, Us] = {}
        self._due_us: defaultdict[str, dict[str, Us]] = defaultdict(dict)

    def observe(self, change: Change) -> Sequence[Event]:
        """Add any change, and return its events."""
        state = change.fields
        if type(state) is OperationState:
            return () if change.id in self._ended else self._events(change.id, state)
        if type(state) is ClusterState:
            return self._skip(change.at_us, state.skipped_us - self._skipped_us)
        if type(state) is NoteState and state.code in ("purged", "tombstone_omitted"):
            self._purged_keys.add(state.facts["key"])
        return ()

    def forget(self, needed: Needed) -> None:
        for due_by_write in self._due_us.values():
            needed.operations.update(due_by_write)
        self._ended = self._ended & needed.operations

    def _events(self, name: str, state: OperationState) -> list[Event]:
        """Return the events that a new state of the operation with the ID ``name`` stands for."""
        events: list[Event] = []
        if WRITES[state.type] and name not in self._pending_writes:
            self._pending_writes[name] = self._operation(name, state)
            events.append(("invoke", self._pending_writes[name]))
            if state.ttl_us:
                self._due_us[state.key][name] = state.invoked_us + state.ttl_us
        if state.outcome == "pending":
            return events

        self._ended.add(name)
        write = self._pending_writes.pop(name, None)
        if write and _has_no_effect(state):
            events.append(("fail", write))
            if state.ttl_us:
                events += self._cancel_expiry(write)
        elif write and state.outcome != "ok":
            events.append(("info", self._operation(name, state)))
        if state.outcome == "ok":
            self._answered_us[state.key] = state.responded_us or 0
            events += self._expiries(state.key)
            events.append(("ok", self._operation(name, state.effect, state.responded_us)))
        return events

    def _operation(self, name: str, state: OperationState, end_us: Us | None = None) -> Operation:
        value = state.value if state.type in READS or state.type in TAKES_VALUE else None
        return Operation(
            id=name,
            client=state.client,
            kind=state.type,
            key=state.key,
            value=value,
            start_us=state.invoked_us,
            end_us=end_us,
            shown=value,
            version=state.version,
            siblings=len(state.siblings) or 1,
            expected=state.expected or None,
            may_purge=state.key in self._purged_keys,
            source=state.write if state.type in READS else name,
        )

    def _skip(self, at_us: Us, duration_us: Us) -> list[Event]:
        """Skip time: each future expiry comes that much sooner, but not before now. Return those to report."""
        self._skipped_us += duration_us
        events: list[Event] = []
        for key, due_by_write in self._due_us.items():
            for write, due_us in due_by_write.items():
                if due_us > at_us:
                    due_by_write[write] = max(at_us, due_us - duration_us)
            events += self._expiries(key)
        return events

    def _expiries(self, key: str) -> list[Event]:
        """Report the expiries that were due by the time of a key's latest OK. Each is only reported once."""
        due_by_write = self._due_us.get(key)
        if not due_by_write or key not in self._answered_us:
            return []
        expired_writes = [write for write, due_us in due_by_write.items() if due_us <= self._answered_us[key]]
        return [("invoke", _expiry(key, write, due_by_write.pop(write))) for write in expired_writes]

    def _cancel_expiry(self, write: Operation) -> list[Event]:
        """Forget the TTL of a write that had no effect. If its expiry was already reported, that fails, too."""
        if write.id in self._due_us[write.key]:
            del self._due_us[write.key][write.id]
            return []
        return [("fail", _expiry(write.key, write.id, write.start_us))]


def _has_no_effect(write: OperationState) -> bool:
    """Return True if its client knows that a write stored nothing. In round 0, it has only asked for versions."""
    if write.outcome == "fail":
        return OUTCOMES[write.code].definite or write.round == 0
    return write.applied is False


def _expiry(key: str, write: str, due_us: Us) -> Operation:
    return Operation(f"{write}:ttl", "TTL", "delete", key, None, due_us, None, expires=write)


def from_events(events: Iterable[Event]) -> list[Operation]:
    """Return a history, in order of invocation. Writes that definitely had no effect are left out."""
    operations: dict[str, Operation] = {}
    for kind, operation in events:
        operations[operation.id] = operation
        if kind == "fail":
            del operations[operation.id]
    return sorted(operations.values(), key=attrgetter("start_us"))


def from_changes(changes: Iterable[Change]) -> list[Operation]:
    """Return the history of a run, like ``from_events``."""
    recorder = Recorder()
    return from_events(event for change in changes for event in recorder.observe(change))
