"""The search's models of a key: a register, text with appends, or either of them with versions.

A state is a small number, or a pair of them, however long the values are. States that no operation can tell apart are
the same: if no read returned 7 or 8, it doesn't matter which of them the key has.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Hashable, Sequence
from itertools import pairwise
from operator import itemgetter
from typing import Any, TypeAlias

from engine.checks.history import COMPARES, READS, Operation, WriteId

State: TypeAlias = Hashable
# Returns the state after an operation, or None if the operation can't have happened in this state.
Step: TypeAlias = Callable[[Any], State | None]

_ASKING = READS | COMPARES
# Stands for all values that no operation asks for.
UNOBSERVED = -1
# Copying or comparing this much text takes about as long as a step.
_CHARACTERS_PER_STEP = 500
# Searching this much text for a written value takes about as long as the rest of the work on its write.
_SEARCHED_TEXT_MAX = 20_000
# What an append needs to remember one state and the next.
_APPEND_BYTES = 300


class OverBudget(Exception):
    """The budget is used up."""


class Budget:
    """How many steps a search may still take, and how many bytes it may use at a time."""

    def __init__(self, steps: int, bytes_max: int) -> None:
        self.steps = steps
        self.bytes_max = bytes_max
        # What the current sweep keeps until it ends.
        self.bytes_retained = 0

    def spend(self, steps: int, bytes_used: int = 0) -> None:
        """Count steps, while ``bytes_used`` are needed in addition to ``bytes_retained``. Raises OverBudget."""
        self.steps -= steps
        if self.steps < 0 or self.bytes_retained + bytes_used > self.bytes_max:
            raise OverBudget


def model(operations: Sequence[Operation], start: WriteId | None, budget: Budget) -> tuple[list[Step], State]:
    """Return the step of each operation on a key, and the key's initial state. All of it may raise OverBudget."""
    observed_values = observed(operations)
    states = _TextStates(observed_values, budget) if has_appends(operations) else _RegisterStates(observed_values)
    steps = [
        _only_in(states.state(op.expected), states.step(op)) if op.compares else states.step(op) for op in operations
    ]
    initial_state = states.state(start)

    if has_versions(operations):
        steps = [_versioned(op, step) for op, step in zip(operations, steps, strict=True)]
        initial_state = (initial_state, 0)

    writes_with_ttl = {op.expires for op in operations if op.expires}
    if writes_with_ttl:
        steps = [_expiring(op, step, op.id in writes_with_ttl) for op, step in zip(operations, steps, strict=True)]
        initial_state = (initial_state, None)
    return steps, initial_state


def effects(operations: Sequence[Operation]) -> list[int]:
    """Return a number for each operation. Writes that no operation can tell apart have the same one."""
    observed_values = set(observed(operations))
    writes_with_ttl = {op.expires for op in operations}
    every_value_matters = has_appends(operations)
    number_of: dict[object, int] = {}
    numbers: list[int] = []
    for op in operations:
        value = op.value if every_value_matters or op.value in observed_values else ()
        expiring_write = op.id if op.id in writes_with_ttl else op.expires
        effect = (op.kind, value, op.expected, expiring_write)
        numbers.append(number_of.setdefault(effect, len(number_of)))
    return numbers


def visible_values(operations: Sequence[Operation]) -> set[WriteId | None]:
    """Return the values that operations ask for. With appends, add each written value that may be a part of one."""
    visible = set(observed(operations))
    if not has_appends(operations):
        return visible
    written = {op.value for op in operations if op.writes}
    texts = sorted({str(value) for value in visible})
    # Most texts are the beginning of the next one, which has all their parts.
    longest = " ".join(text for text, following in pairwise([*texts, ""]) if not following.startswith(text))
    if len(longest) > _SEARCHED_TEXT_MAX:
        return visible | written
    return visible | {value for value in written if value is None or str(value) in longest}


def observed(operations: Sequence[Operation]) -> list[WriteId | None]:
    """Return the values that operations ask for."""
    return [op.expected if op.kind in COMPARES else op.value for op in operations if op.kind in _ASKING]


def has_appends(operations: Sequence[Operation]) -> bool:
    return any(op.kind == "append" for op in operations)


def has_versions(operations: Sequence[Operation]) -> bool:
    """Return True if an operation names a version. Only for a compare-and-set is ``expected`` a value instead."""
    return any(op.expected is not None and not op.compares for op in operations)


def _only_in(expected: State, step: Step) -> Step:
    """Return a step that can only happen in the expected state, as for a compare-and-set."""
    return lambda state: step(state) if state == expected else None


def _expiring(operation: Operation, step: Step, has_ttl: bool) -> Step:
    """Add the ID of the latest write if it has a TTL. Writing the same value again cancels an expiry, too."""

    def expiring(state: tuple[State, str | None]) -> State | None:
        value, expiring_write = state
        if operation.expires not in (None, expiring_write):
            return None
        new_value = step(value)
        if new_value is None:
            return None
        if operation.writes:
            expiring_write = operation.id if has_ttl else None
        return new_value, expiring_write

    return expiring


class _RegisterStates:
    """The states of a register: a number for each value that an operation asks for."""

    def __init__(self, observed: Sequence[WriteId | None]) -> None:
        self._numbers = {value: number for number, value in enumerate(observed)}

    def state(self, value: WriteId | None) -> State:
        return self._numbers.get(value, UNOBSERVED)

    def step(self, operation: Operation) -> Step:
        """Return an operation's step. A read needs the state of its value, and a write leads to it from any state."""
        after = self.state(operation.value)
        if operation.reads:
            return {after: after}.get
        return lambda _: after


class _TextStates(_RegisterStates):
    """The states of a key with appends. None is the empty text.

    Text only matters while appends can still turn it into what an operation asks for. So its state is the range of the
    sorted texts that begin with it, and its length. No state has a copy of the text.
    """

    def __init__(self, observed: Sequence[WriteId | None], budget: Budget) -> None:
        super().__init__([value for value in observed if isinstance(value, int)])
        self._digits = {state: str(value) for value, state in self._numbers.items()}
        self._texts = sorted({value or "" for value in observed if not isinstance(value, int)})
        self._budget = budget

    def state(self, value: WriteId | None) -> State:
        if isinstance(value, int) and value in self._numbers:
            return self._numbers[value]
        # The last field keeps the number 1 apart from the text "1", until something is appended.
        return self._extended((0, len(self._texts), 0), "" if value is None else str(value), isinstance(value, int))

    def step(self, operation: Operation) -> Step:
        if operation.kind != "append":
            return super().step(operation)
        text = str(operation.value)
        next_states: dict[State, State] = {UNOBSERVED: UNOBSERVED}

        def append(state: Any) -> State:
            if state not in next_states:
                self._budget.bytes_retained += _APPEND_BYTES
                before = self.state(self._digits[state]) if state in self._digits else state
                next_states[state] = self._extended(before, text, False)
            return next_states[state]

        return append

    def _extended(self, state: Any, text: str, is_number: bool) -> State:
        """Return the state after appending text: the range narrows to the texts that continue with it."""
        if state == UNOBSERVED or not self._texts:
            return UNOBSERVED
        low, high, length = state[:3]
        end = length + len(text)
        self._budget.spend(2 * (high - low).bit_length() * (1 + len(text) // _CHARACTERS_PER_STEP))
        # Usually, all of them continue in the same way.
        first = self._texts[low][length:end]
        last = self._texts[high - 1][length:end]
        if not first <= text <= last:
            return UNOBSERVED
        if first != last:
            continuation = itemgetter(slice(length, end))
            low = bisect_left(self._texts, text, low, high, key=continuation)
            high = bisect_right(self._texts, text, low, high, key=continuation)
        return (low, high, end, is_number) if low < high else UNOBSERVED


def _versioned(operation: Operation, step: Step) -> Step:
    """Add a version that every write increases by one, as in the key-value service of MIT 6.5840 since 2025."""
    kind = operation.kind
    expected = None if operation.compares else operation.expected

    def versioned(state: tuple[State, int]) -> State | None:
        value, version = state
        if expected not in (None, version):
            return state if kind in ("refused", "maybe") else None
        if kind == "refused":
            # At the expected version, it would have succeeded.
            return None
        after = step(value)
        if after is None:
            return None
        return state if operation.reads else (after, version + 1)

    return versioned
