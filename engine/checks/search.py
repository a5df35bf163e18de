"""Check whether one key is linearizable, with a search that supports repeated values, compare-and-set, and appends.

This is the search of Wing and Gong, "Testing and Verifying Concurrent Objects" (JPDC 17, 1993), in the form of Lowe,
"Testing for Linearizability" (Concurrency and Computation 29(4), 2017). It goes through the history in order of time
and keeps every *configuration* that explains it so far: the state of the key, and which of the pending operations took
effect. An operation takes effect as late as possible, when something that needs it has ended. If no configuration is
left, nothing explains the last response.

Three things limit the number of configurations. A read takes effect as soon as the state is right, because that rules
out nothing. States that no operation can tell apart count as one: if no read returned 7 or 8, it doesn't matter which
of them the key has. And of two configurations that differ only in writes that may never happen, the one that used fewer
is enough.
"""

from bisect import bisect_left
from collections.abc import Callable, Hashable, Sequence
from operator import attrgetter, itemgetter
from typing import Any, TypeAlias

import msgspec

from engine.changes import Fact
from engine.checks.history import INITIAL, Operation, WriteId, quoted
from engine.checks.linearizable import LINEARIZABLE, from_nowhere, undecidable
from engine.checks.verdict import Verdict, initial, once
from engine.units import Us

# Limit for steps from one configuration to another: about ten seconds, and less than 500 MB of memory.
BUDGET = 10_000_000

State: TypeAlias = Hashable
Model: TypeAlias = Callable[[Any, Operation], tuple[State, ...]]

# These never change the state.
PASSIVE = ("read", "refused")

# Stands for all values that no operation asks for.
_OTHER: State = ()

# The state, and the pending operations that took effect, as bits: those that must happen, and those that may.
_Configuration: TypeAlias = tuple[State, int, int]
# The writes that led to a configuration, as a linked list: the latest, when it took effect, and the ones before it.
_Trail: TypeAlias = "tuple[Operation, Us, _Trail] | None"


class _Spent(Exception):
    """The budget is used up."""


class _Budget:
    def __init__(self, left: int) -> None:
        self.left = left

    def spend(self, steps: int) -> None:
        self.left -= steps
        if self.left < 0:
            raise _Spent


def search(history: Sequence[Operation], budget: int = BUDGET) -> Verdict:
    """Check the operations of one key. The verdict is unknown if that takes more than ``budget`` steps."""
    operations, start = _relevant(history)
    allowed = _Budget(budget)
    try:
        offending, _ = _sweep(operations, start, allowed)
    except _Spent:
        return Verdict("unknown", "undecided", {"key": history[0].key, "count": budget})
    if offending is not None:
        return _explain(offending, _witness(operations, start, offending, allowed), history)
    several = next((operation for operation in history if operation.siblings > 1), None)
    return undecidable(several) if several else LINEARIZABLE


def search_order(history: Sequence[Operation], budget: int = BUDGET) -> list[Operation] | None:
    """Return the operations of one key in an order that explains them, or None if ``budget`` steps don't find one."""
    operations, start = _relevant(history)
    try:
        offending, trail = _sweep(operations, start, _Budget(budget), records=True)
    except _Spent:
        return None
    if offending is not None:
        return None
    writes: list[tuple[Us, Operation]] = []
    while trail:
        write, at_us, trail = trail
        writes.append((at_us, write))
    reads = [(op.start_us, op) for op in operations if op.kind in PASSIVE]
    # Replay the writes. As in the search, each read takes effect as soon as the state is right.
    step, state = _model(operations, start)
    order = [op for op in history if op.id == INITIAL]
    waiting: list[Operation] = []
    for _, operation in sorted([*reads, *reversed(writes)], key=itemgetter(0)):
        if operation.kind in PASSIVE:
            waiting.append(operation)
        else:
            order.append(operation)
            (state,) = step(state, operation)
        order += [read for read in waiting if step(state, read)]
        waiting = [read for read in waiting if not step(state, read)]
    return order


def _relevant(history: Sequence[Operation]) -> tuple[list[Operation], WriteId | None]:
    """Return the operations that the search has to explain, and the key's initial value."""
    start = next((operation.value for operation in history if operation.id == INITIAL), None)
    return [op for op in history if op.siblings == 1 and op.id != INITIAL and not _says_nothing(op)], start


def _says_nothing(operation: Operation) -> bool:
    return operation.end_us is None and operation.kind in PASSIVE


def _sweep(
    operations: Sequence[Operation],
    start: WriteId | None,
    budget: _Budget,
    optional: frozenset[str] = frozenset(),
    *,
    records: bool = False,
) -> tuple[Operation | None, _Trail]:
    """Return the first operation whose response no order explains, or else None and the writes of an order that works.

    The writes in ``optional`` may not have happened. Only with ``records`` is there an order, which costs memory.
    """
    step, state = _model(operations, start)
    events = [(operation.start_us, 0, place) for place, operation in enumerate(operations)]
    events += [(op.end_us, 1, place) for place, op in enumerate(operations) if op.end_us is not None]
    events.sort()
    configurations: dict[_Configuration, _Trail] = {(state, 0, 0): None}
    # Pending operations, each with its bit.
    passive: dict[int, int] = {}
    active: dict[int, int] = {}
    # Equal writes that never ended are interchangeable. So a later one can only be used after the earlier one, whose
    # bit is here.
    first: dict[int, int] = {}
    latest: dict[tuple[str, WriteId | None, WriteId | None], int] = {}
    used = 0

    def settle(state: State, must: int) -> int:
        """Add the passive operations that this state explains."""
        for place, bit in passive.items():
            if not must & bit and step(state, operations[place]):
                must |= bit
        return must

    for at_us, has_ended, place in events:
        operation = operations[place]
        if not has_ended:
            bit = ~used & (used + 1)
            used |= bit
            if operation.kind in PASSIVE:
                passive[place] = bit
                configurations = {
                    (state, must | bit if step(state, operation) else must, may): trail
                    for (state, must, may), trail in configurations.items()
                }
            else:
                active[place] = bit
                if operation.end_us is None:
                    effect = (operation.kind, operation.value, operation.expected)
                    first[place] = latest.get(effect, 0)
                    latest[effect] = bit
            continue
        is_optional = operation.id in optional
        bit = passive.get(place) or active[place]
        explained: dict[_Configuration, _Trail] = {}
        seen: dict[_Configuration, _Trail] = {}
        for configuration, trail in configurations.items():
            state, must, may = configuration
            if (may if is_optional else must) & bit:
                explained[state, must & ~bit, may & ~bit] = trail
            else:
                seen[configuration] = trail
                if is_optional:
                    explained[configuration] = trail
        left = list(seen)
        # With very many pending operations, a configuration is larger, and a step checks more reads.
        cost = len(active) * max(1, len(active) // 64, len(passive) // 8)
        while left:
            budget.spend(cost)
            state, must, may = configuration = left.pop()
            trail = seen[configuration] if records else None
            for other, its_bit in active.items():
                if (must | may) & its_bit or first.get(other, 0) & ~may:
                    continue
                write = operations[other]
                is_free = write.end_us is None or write.id in optional
                for after in step(state, write):
                    if is_free and after == state:
                        continue
                    now = settle(after, must if is_free else must | its_bit)
                    then = may | its_bit if is_free else may
                    if (now | then) & bit:
                        explained[after, now & ~bit, then & ~bit] = (write, at_us, trail) if records else None
                    elif (reached := (after, now, then)) not in seen:
                        seen[reached] = (write, at_us, trail) if records else None
                        left.append(reached)
        if not explained:
            return operation, None
        configurations = _fewest(explained)
        (passive if place in passive else active).pop(place)
        used &= ~bit
    return None, next(iter(configurations.values()))


def _fewest(configurations: dict[_Configuration, _Trail]) -> dict[_Configuration, _Trail]:
    """Drop each configuration that used more optional writes than another one that is otherwise the same."""
    groups: dict[tuple[State, int], list[int]] = {}
    for state, must, may in configurations:
        groups.setdefault((state, must), []).append(may)
    if len(groups) == len(configurations):
        return configurations
    kept: dict[_Configuration, _Trail] = {}
    for (state, must), group in groups.items():
        fewest: list[int] = []
        for may in sorted(group, key=int.bit_count):
            if not any(less & may == less for less in fewest):
                fewest.append(may)
        kept |= {(state, must, may): configurations[state, must, may] for may in fewest}
    return kept


def _witness(
    operations: Sequence[Operation], start: WriteId | None, offending: Operation, budget: _Budget
) -> list[Operation]:
    """Return a minimal set of operations that proves that nothing explains ``offending``, the latest first.

    They prove it whichever of the other writes happened: each of those may have taken effect while it was pending, or
    not at all. So they also prove it alone. The algorithm is QuickXplain (Junker, AAAI 2004).
    """
    end_us = offending.end_us or 0
    known = [
        op if op.end_us is not None and op.end_us <= end_us else msgspec.structs.replace(op, end_us=None)
        for op in operations
        if op.start_us <= end_us
    ]
    ended = [op for op in known if op.end_us is not None and op.id != offending.id]
    ended.sort(key=attrgetter("end_us"), reverse=True)

    def is_proof(chosen: list[Operation]) -> bool:
        needed = {offending.id, *(operation.id for operation in chosen)}
        left = [op for op in known if op.id in needed or op.kind not in PASSIVE]
        optional = frozenset(op.id for op in left if op.id not in needed and op.end_us is not None)
        try:
            return _sweep(left, start, budget, optional)[0] is not None
        except _Spent:
            return False

    def fewest(given: list[Operation], among: list[Operation], has_grown: bool) -> list[Operation]:
        """Return what ``given`` still lacks to be a proof."""
        if has_grown and is_proof(given):
            return []
        if len(among) < 2 or budget.left < 0:
            return among
        late, early = among[: len(among) // 2], among[len(among) // 2 :]
        from_early = fewest(given + late, early, True)
        return fewest(given + from_early, late, bool(from_early)) + from_early

    return fewest([], ended, True)


def _explain(offending: Operation, others: Sequence[Operation], history: Sequence[Operation]) -> Verdict:
    """Return the reason and the witness, with the write that the offending operation depends on."""
    source = _source(offending, history)
    if offending.kind == "read" and not others and source is None:
        return from_nowhere(offending, (op for op in history if op.kind not in PASSIVE))
    facts: dict[str, Fact] = {"key": offending.key}
    code = f"unexplained_{offending.kind}"
    twin = next((op for op in others if op.kind == offending.kind == "put" and op.expected == offending.expected), None)
    if twin:
        code = "same_version"
        facts |= {"writer": offending.client, "other": twin.client, "version": offending.expected or 0}
    elif offending.kind == "read":
        found_nothing = offending.value in (None, "")
        if not found_nothing:
            facts["value"] = offending.says
        if len(others) == 1 and (others[0].end_us or 0) < offending.start_us and others[0].value != offending.value:
            facts |= {"reader": offending.client, "newer": others[0].says}
            code = initial("changed_back", found_nothing)
            if others[0].kind == "append":
                facts["writer"] = others[0].client
                code = initial("missing_append", found_nothing)
        else:
            facts["client"] = offending.client
            code = initial(code, found_nothing)
    else:
        facts |= {"client": offending.client, "value": offending.says, "expected": quoted(offending.expected)}
    witness = once(offending.id, *(op.id for op in others), source.id if source else None)
    return Verdict("violated", code, facts, witness)


def _source(offending: Operation, history: Sequence[Operation]) -> Operation | None:
    """Return the write that most likely created the value that the offending operation found."""
    found = offending.expected if offending.kind == "cas" else offending.value
    writes = [
        op
        for op in history
        if op.kind not in PASSIVE
        and op.id != offending.id
        and op.start_us <= (offending.end_us or 0)
        and (op.value == found or (op.kind == "append" and str(found).endswith(str(op.value))))
    ]
    return max(writes, key=attrgetter("start_us"), default=None) if offending.kind in ("read", "cas") else None


# Models. Each maps a state and an operation to the next states. There are none if the operation can't have happened in
# that state.


def _model(operations: Sequence[Operation], start: WriteId | None) -> tuple[Model, State]:
    """Return the model that fits the operations of a key, and the key's initial state."""
    has_appends = any(operation.kind == "append" for operation in operations)
    empty = "" if has_appends else None
    step, state = _register(operations, empty), empty if start is None else start
    if any(operation.kind != "cas" and operation.expected is not None for operation in operations):
        return _versioned(step), (state, 0)
    return step, state


def _register(operations: Sequence[Operation], empty: str | None = None) -> Model:
    """Return the model of a value with reads, writes, appends, and compare-and-set. None stands for ``empty``."""

    def of(value: WriteId | None) -> WriteId | None:
        return empty if value is None else value

    asked = {of(operation.value) for operation in operations if operation.kind == "read"}
    asked |= {of(operation.expected) for operation in operations if operation.kind == "cas"}
    texts = [] if empty is None else sorted(value for value in asked if isinstance(value, str))

    def fold(value: WriteId | None) -> State:
        if value in asked:
            return value
        # Appends can still turn it into what a read returned.
        place = bisect_left(texts, value) if isinstance(value, str) else len(texts)
        return value if place < len(texts) and texts[place].startswith(str(value)) else _OTHER

    def step(state: State, operation: Operation) -> tuple[State, ...]:
        if operation.kind == "read":
            return (state,) if state == of(operation.value) else ()
        if operation.kind == "cas" and state != of(operation.expected):
            return ()
        if operation.kind == "append":
            return (_OTHER if state == _OTHER else fold(f"{state}{operation.value}"),)
        return (fold(operation.value),)

    return step


def _versioned(model: Model) -> Model:
    """Add a version that every write increases by one, as in the key-value service of MIT 6.5840 since 2025."""

    def step(state: tuple[State, int], operation: Operation) -> tuple[State, ...]:
        value, version = state
        is_there = operation.kind == "cas" or operation.expected in (None, version)
        if operation.kind == "read":
            return (state,) if is_there and model(value, operation) else ()
        if operation.kind == "refused" or (operation.kind == "maybe" and not is_there):
            return () if is_there else (state,)
        return tuple((after, version + 1) for after in model(value, operation)) if is_there else ()

    return step
