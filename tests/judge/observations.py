"""What an outsider sees of a run."""

from collections.abc import Iterable
from dataclasses import dataclass, field
from math import inf
from typing import Any

# The answers that say "Nothing was written".
REFUSALS = ("unavailable", "all_refused", "no_leader")


@dataclass(eq=False, frozen=True)
class Call:
    """A request and its answer. A delete writes None, and a compare-and-set that wasn't applied is a read.

    Attributes:
        end: When the client got OK. Without that, a write may take effect at any later time, or never.
        answered: When the client got any answer.
        versions: Those in the answer, or without one, in the request. There are several if a read got siblings.
        due: When the value's TTL is over.
        is_after_purge: Whether a tombstone of its key had been purged, or left out of a reply, when it ended.
    """

    name: str
    client: str
    kind: str
    key: str
    value: Any
    start: float
    end: float
    answered: float = inf
    versions: tuple[Any, ...] = ()
    expected: Any = None
    due: float = inf
    compares: bool = False
    is_after_purge: bool = False

    @property
    def writes(self) -> bool:
        return self.kind != "read"


@dataclass
class Key:
    """Everything about one key.

    Attributes:
        calls: All but the reads without an OK, and the writes that were refused.
        disks: The value of each version, for each node.
        authors: The name of the call that made each version that has been on a disk, or in a write's answer.
    """

    calls: list[Call] = field(default_factory=list)
    disks: dict[str, dict[Any, Any]] = field(default_factory=dict)
    authors: dict[Any, str] = field(default_factory=dict)


def observe(changes: Iterable[Any]) -> dict[str, Key]:
    """Return the keys of a run, given all of its changes."""
    keys: dict[str, Key] = {}
    # Times, each with how much time had been skipped by then. A date is a time plus that.
    skips: list[tuple[int, int]] = []
    purged_keys: set[str] = set()
    # By the name of an operation.
    operations: dict[str, Any] = {}
    invocations: dict[str, Any] = {}
    start_dates: dict[str, int] = {}
    after_purge: dict[str, bool] = {}
    for change in changes:
        state = change.fields
        if change.kind == "cluster":
            skips.append((change.at_us, state.skipped_us))
        elif change.kind == "operation":
            operations[change.id] = state
            invocations.setdefault(change.id, state)
            start_dates.setdefault(change.id, change.at_us + skips[-1][1])
            if state.outcome != "pending":
                after_purge.setdefault(change.id, state.key in purged_keys)
        elif change.kind == "note" and state.code in ("purged", "tombstone_omitted"):
            purged_keys.add(state.facts["key"])
        elif change.kind == "hint" and state:
            keys.setdefault(state.key, Key()).authors[state.version] = state.write
        elif change.kind == "record":
            node, _, name = change.id.partition("/")
            _store(keys.setdefault(name, Key()), node, state)

    for name, op in operations.items():
        if _says_nothing(op):
            continue
        due = min(max(at, start_dates[name] + op.ttl_us - skipped) for at, skipped in skips) if op.ttl_us else inf
        call = _call(name, invocations[name] if op.outcome == "pending" else op, due, after_purge.get(name, False))
        key = keys.setdefault(op.key, Key())
        key.calls.append(call)
        if call.writes:
            key.authors |= dict.fromkeys(call.versions, name)
    return keys


def _store(key: Key, node: str, state: Any) -> None:
    records = (state.parts or state.siblings or [state]) if state else []
    key.disks[node] = {record.version: _visible(record.value) for record in records}
    key.authors |= {record.version: record.write for record in records}


def _says_nothing(op: Any) -> bool:
    # In round 0, a client only asks for versions.
    is_refused = op.code in REFUSALS or (op.outcome == "fail" and op.round == 0)
    return is_refused or (op.type == "read" and op.outcome != "ok")


def _call(name: str, op: Any, due: float, is_after_purge: bool) -> Call:
    has_only_read = op.applied is False
    answered = inf if op.outcome == "pending" else op.responded_us
    return Call(
        name=name,
        client=op.client,
        kind="read" if has_only_read else op.type,
        key=op.key,
        value=op.found if has_only_read else _visible(op.value),
        start=op.invoked_us,
        end=answered if op.outcome == "ok" else inf,
        answered=answered,
        versions=tuple(record.version for record in op.siblings or [op] if record.version),
        expected=op.expected or None,
        due=due,
        compares=op.type == "cas",
        is_after_purge=is_after_purge,
    )


def _visible(value: str | None) -> str | None:
    return None if value == "∅" else value
