"""Could a single copy have given all answers? (Herlihy and Wing, "Linearizability", 1990)

Try every order in which no call comes before one that had ended before it began. A value may vanish at any moment after
its TTL is over.
"""

from collections.abc import Iterator
from math import inf
from typing import Any, NamedTuple

from tests.judge.observations import Call


class State(NamedTuple):
    """The calls that are left, the copy's value, and when its TTL is over."""

    left: frozenset[Call]
    value: Any = None
    due: float = inf


def is_linearizable(calls: list[Call], datatype: str = "register") -> bool:
    """Judge the calls on one key. Reads that got siblings are left out."""
    empty, parse = {"register": (None, str), "counter": (0, int), "set": (frozenset(), items)}[datatype]
    calls = [call for call in calls if len(call.versions) < 2]
    answers = {call: empty if call.value is None else parse(call.value) for call in calls if not call.writes}
    untried = [State(frozenset(calls), empty)]
    seen = set(untried)
    while untried:
        state = untried.pop()
        if all(call.end == inf for call in state.left):
            return True
        new = [successor for successor in _next(state, answers) if successor not in seen]
        seen.update(new)
        untried += new
    return False


def _next(state: State, answers: dict[Call, Any]) -> Iterator[State]:
    left, value, due = state
    deadline = min(call.end for call in left)
    ready = sorted((call for call in left if call.start <= deadline), key=lambda call: (-call.end, call.name))
    # Two shortcuts, for runs with hundreds of calls. A read that's right now has no reason to wait.
    if right := {call for call in ready if not call.writes and answers[call] == value}:
        yield State(left - right, value, due)
        return
    # And a write whose value no one asks for may as well happen just before another one.
    asked = {call.expected if call.writes else call.value for call in left if call.kind in ("read", "cas")}
    unseen = {call for call in ready if call.kind == "write" and call.value not in asked and call.due == inf}
    if due <= deadline:
        yield State(left)
    for call in ready:
        match call.kind:
            case "write" | "delete":
                yield State(left - unseen - {call}, call.value, call.due)
            case "cas" if call.expected == value:
                yield State(left - {call}, call.value)
            case "increment":
                yield State(left - {call}, value + int(call.value))
            case "add_item":
                yield State(left - {call}, value | {call.value})
            case "remove_item":
                yield State(left - {call}, value - {call.value})
            case "clear":
                yield State(left - {call}, frozenset())
            case kind:
                assert kind in ("read", "cas"), f"The judge doesn't know {kind}."


def items(text: str | None) -> frozenset[str]:
    """Return the items of a set, such as {a, b}."""
    return frozenset(item.strip() for item in (text or "").strip("{}").split(",")) - {""}
