"""Check linearizability by trying every order. This is slow and simple, and only for short histories."""

from collections.abc import Sequence

import msgspec

from engine.checks import Operation

# A key's value, and how often it was written.
State = tuple[object, int]


def explained(history: Sequence[Operation]) -> bool:
    """Return True if some order of all completed operations, and some pending writes, explains every answer."""
    left = tuple(op for op in history if op.kind not in ("read", "refused") or op.end_us is not None)
    return all(_can_continue(tuple(op for op in left if op.key == key), (None, 0)) for key in {op.key for op in left})


def is_linearization(order: Sequence[Operation], history: Sequence[Operation]) -> bool:
    """Return True if an order has each completed operation once, agrees with the times, and explains every answer."""
    states: dict[str, State] = {}
    for place, op in enumerate(order):
        after = _after(op, states.get(op.key, (None, 0)))
        if after is None or any(later.end_us is not None and later.end_us < op.start_us for later in order[place:]):
            return False
        states[op.key] = after
    return len(set(order)) == len(order) and {op for op in history if op.end_us is not None} <= set(order)


def _can_continue(left: tuple[Operation, ...], state: State) -> bool:
    """Return True if the remaining operations can follow from this state."""
    if all(op.end_us is None for op in left):
        return True
    for op in left:
        if any(other.end_us is not None and other.end_us < op.start_us for other in left):
            continue
        after = _after(op, state)
        if after is not None and _can_continue(tuple(other for other in left if other is not op), after):
            return True
    return False


def _after(op: Operation, state: State) -> State | None:
    """Return the next state, or None if the operation can't happen in this one."""
    value, version = state
    written = op.value, version + 1
    match op.kind:
        case "read":
            return state if op.value == value and op.expected in (None, version) else None
        case "write" | "delete":
            return written
        case "append":
            return f"{value or ''}{op.value}", version + 1
        case "cas":
            return written if op.expected == value else None
        case "put":
            return written if op.expected == version else None
        case "refused":
            return state if op.expected != version else None
        case "maybe":
            return written if op.expected == version else state


def prefix(history: Sequence[Operation], responses: int) -> list[Operation]:
    """Return what was known after this many responses. Later responses are still pending.

    At equal times, invocations come before responses.
    """
    ended = sorted((op for op in history if op.end_us is not None), key=lambda op: op.end_us or 0)[:responses]
    if not ended:
        return []
    now_us = ended[-1].end_us or 0
    known = {op.id for op in ended}
    return [
        op if op.id in known else msgspec.structs.replace(op, end_us=None)
        for op in history
        if op.id in known or op.start_us <= now_us
    ]
