"""Check whether one key is linearizable, with a search that supports repeated values, compare-and-set, and appends.

This is the search of Wing and Gong, "Testing and Verifying Concurrent Objects" (JPDC 17, 1993), in the form of Lowe,
"Testing for Linearizability" (Concurrency and Computation 29(4), 2017). It goes through the history in order of time
and keeps every *configuration* that explains it so far: the state of the key, and which of the pending operations took
effect. An operation takes effect as late as possible, when something that needs it has ended. If no configuration is
left, nothing explains the last response.

Four things limit the number of configurations. A read takes effect as soon as the state is right, because that rules
out nothing. States that no operation can tell apart count as one (see ``models``). Of several equal writes, the one
that ends first takes effect first. And of two configurations that differ only in writes that may never happen, the one
that used fewer is enough.

Appends need a fifth, or there would be a configuration for each set of them that no one saw. An append that leads to
unobserved text waits until it ends. If a write replaces the text in the meantime, that write *hides* the append: it may
have happened just before, so from then on it doesn't have to happen.

An operation's *place* is its index in the list of operations. While it's pending, it also has a *bit*, so that a set of
pending operations is a number. An *optional* write may never happen. Here, anything that doesn't write is a *read*.
"""

from collections import Counter, deque
from collections.abc import Sequence
from dataclasses import dataclass
from operator import attrgetter, itemgetter
from typing import Any, TypeAlias

import msgspec

from engine.checks.history import INITIAL, TIME_MAX, Operation, WriteId, quoted
from engine.checks.linearizability.models import (
    UNOBSERVED,
    Budget,
    OverBudget,
    State,
    Step,
    effects,
    has_appends,
    has_versions,
    model,
    visible_values,
)
from engine.checks.linearizability.zones import LINEARIZABLE, from_nowhere
from engine.checks.verdict import Verdict, distinct, initial, undecidable
from engine.model.changes import Fact
from engine.model.units import Us

# The limits of a search: a few seconds, and its memory at any time.
BUDGET = 20_000_000
BYTES_MAX = 100_000_000

# A configuration with its place in a dict and a queue, without its bits. And one link of a trail.
_CONFIGURATION_BYTES = 500
_TRAIL_BYTES = 64
# Storing a configuration, or preparing an operation for a sweep, takes as long as this many steps.
_STEPS_TO_STORE = 8
# Python stores 30 bits of a large number in 4 bytes.
_BITS_PER_BYTE = 7
# Calculating with this many bits counts as one more step.
_BITS_PER_STEP = 500
# A proof is often among this many latest operations. Trying them first saves the long sweeps.
_LIKELY_PROOF = 2

# The writes that led to a configuration, as a linked list: where its last link begins in ``_Sweep._links``. Nested
# tuples would be freed recursively, and those of a long history overflow the stack of a browser.
_Trail: TypeAlias = int | None
# A configuration is a state, and the pending operations that took effect, as bits: those that must happen, and those
# that may. The first two lead to all choices of the third. An append that can be hidden is in both sets once it took
# effect, and only in the first while it's hidden.
_Configurations: TypeAlias = dict[tuple[State, int], dict[int, _Trail]]
# A pending write: its bit, those of the writes that come first, its step, the bits that it adds to each of the two
# sets, whether it may never happen, and its place.
_PendingWrite: TypeAlias = tuple[int, int, Step, int, int, bool, int]


def search(history: Sequence[Operation], budget: int = BUDGET) -> Verdict:
    """Check the operations of one key. The verdict is unknown after ``budget`` steps, or at BYTES_MAX bytes."""
    operations, start = _relevant(history)
    remaining = Budget(budget, BYTES_MAX)
    try:
        offending = _Sweep(operations, start, remaining).offending()
    except OverBudget:
        if remaining.steps < 0:
            return Verdict("unknown", "undecided", {"key": history[0].key, "count": budget})
        return Verdict("unknown", "too_large", {"key": history[0].key, "megabytes": BYTES_MAX // 10**6})
    if offending is not None:
        return _explain(offending, _witness(operations, start, offending, remaining), history)
    read_of_siblings = next((operation for operation in history if operation.siblings > 1), None)
    return undecidable(read_of_siblings) if read_of_siblings else LINEARIZABLE


def search_order(history: Sequence[Operation], budget: int = BUDGET) -> list[Operation] | None:
    """Return the operations of one key in an order that explains them, or None if the budget doesn't find one."""
    operations, start = _relevant(history)
    try:
        sweep = _Sweep(operations, start, Budget(budget, BYTES_MAX), keeps_trails=True)
        if sweep.offending():
            return None
        return [op for op in history if op.id == INITIAL] + sweep.order()
    except OverBudget:
        return None


def _relevant(history: Sequence[Operation]) -> tuple[list[Operation], WriteId | None]:
    """Return the operations that the search has to explain, and the key's initial value."""
    start = next((operation.value for operation in history if operation.id == INITIAL), None)
    informative = (op for op in history if op.writes or op.end_us is not None)
    operations = [op for op in informative if op.siblings == 1 and op.id != INITIAL]
    if has_appends(operations):
        return operations, start
    return _without_useless_writes(operations), start


def _without_useless_writes(operations: list[Operation], optional: frozenset[str] = frozenset()) -> list[Operation]:
    """A write that may never happen only helps if something asks for its value, its version, or its expiry."""
    if has_versions(operations):
        return operations
    visible = visible_values(operations)
    writes_with_ttl = {op.expires for op in operations}
    useful = [
        op
        for op in operations
        if (op.end_us is not None and op.id not in optional) or op.value in visible or op.id in writes_with_ttl
    ]
    # Without its appends, a key would be a register, where empty text isn't the same as no value.
    return useful if has_appends(useful) or not has_appends(operations) else operations


@dataclass
class _Sweep:
    """One pass through the operations of a key. All methods may raise OverBudget.

    The writes in ``optional`` may not have happened. An order needs ``keeps_trails``, which costs memory.
    """

    operations: Sequence[Operation]
    start: WriteId | None
    budget: Budget
    optional: frozenset[str] = frozenset()
    keeps_trails: bool = False

    def __post_init__(self) -> None:
        self.budget.bytes_retained = 0
        self._steps, self._initial_state = model(self.operations, self.start, self.budget)
        self._deadlines_us = [TIME_MAX + 1 if op.end_us is None else op.end_us for op in self.operations]
        self._effects = effects(self.operations)
        self._is_optional = [op.end_us is None or op.id in self.optional for op in self.operations]
        self._hideable = self._hideable_appends()
        self._configurations: _Configurations = {(self._initial_state, 0): {0: None}}
        # By place: the bit and the step of each pending read, and the bit of each pending write.
        self._reads: dict[int, tuple[int, Step]] = {}
        self._writes: dict[int, int] = {}
        # Three items for each link of a trail: a write's place, when it took effect, and the trail before it.
        self._links: list[Any] = []
        self._used_bits = 0
        self._hideable_bits = 0
        # During a response: how many configurations are in memory, and the steps and bytes that each one costs.
        self._stored_count = 0
        self._step_weight = 1
        self._bytes_each = 0

    def _hideable_appends(self) -> set[int]:
        """Return the places of the appends that a write can hide.

        Equal appends already take turns, and an optional one needn't be hidden. A version would give it away.
        """
        appends = [place for place, op in enumerate(self.operations) if op.kind == "append"]
        if not appends or has_versions(self.operations):
            return set()
        count_of = Counter(self._effects)
        return {place for place in appends if count_of[self._effects[place]] == 1 and not self._is_optional[place]}

    def offending(self) -> Operation | None:
        """Return the first operation whose response no order explains, or None."""
        operations = self.operations
        events = [(operation.start_us, False, place) for place, operation in enumerate(operations)]
        events += [(op.end_us, True, place) for place, op in enumerate(operations) if op.end_us is not None]
        events.sort()
        for at_us, has_ended, place in events:
            if not has_ended:
                self._invoke(place)
                continue
            self._respond(place, at_us)
            if not self._configurations:
                return operations[place]
        return None

    def order(self) -> list[Operation]:
        """Return an order that explains the operations, after ``offending`` has found none."""
        trail = next(trail for choices in self._configurations.values() for trail in choices.values())
        writes: list[tuple[Us, int]] = []
        placed_appends: set[int] = set()
        while trail is not None:
            place, at_us, trail = self._links[trail : trail + 3]
            # An append that was hidden may have taken effect later after all.
            if place not in placed_appends:
                writes.append((at_us, place))
            if place in self._hideable:
                placed_appends.add(place)
        reads = [(op.start_us, place) for place, op in enumerate(self.operations) if not op.writes]
        # Replay the writes. As in the search, each read takes effect as soon as the state is right.
        state = self._initial_state
        steps = self._steps
        order: list[int] = []
        waiting_reads: list[int] = []
        for _, place in sorted([*reads, *reversed(writes)], key=itemgetter(0)):
            if self.operations[place].writes:
                self.budget.spend(len(waiting_reads))
                state = steps[place](state)
                order.append(place)
                order += [read for read in waiting_reads if steps[read](state) is not None]
                waiting_reads = [read for read in waiting_reads if steps[read](state) is None]
            elif steps[place](state) is None:
                waiting_reads.append(place)
            else:
                order.append(place)
        return [self.operations[place] for place in order]

    def _invoke(self, place: int) -> None:
        """Make an operation pending. A read immediately takes effect in each configuration with the right state."""
        bit = ~self._used_bits & (self._used_bits + 1)  # The lowest free one.
        self._used_bits |= bit
        self.budget.bytes_retained += bit.bit_length() // _BITS_PER_BYTE
        self.budget.spend(len(self._configurations) * self._weight())
        if self.operations[place].writes:
            self._writes[place] = bit
            if place in self._hideable:
                self._hideable_bits |= bit
            return
        step = self._steps[place]
        self._reads[place] = bit, step
        self._configurations = {
            (state, must if step(state) is None else must | bit): choices
            for (state, must), choices in self._configurations.items()
        }

    def _pending_writes(self) -> list[_PendingWrite]:
        """Return the pending writes. An equal one that ends earlier can always take a write's turn, so it comes first.

        The exception is one that may never happen: it can't stand in for one that must.
        """
        count = len(self._writes)
        self.budget.spend(_STEPS_TO_STORE * count * self._step_weight, count * self._used_bits.bit_length() // 4)
        writes: list[_PendingWrite] = []
        # For each effect, the bits of the writes so far that must happen, and of all of them.
        earlier: dict[int, tuple[int, int]] = {}
        for place in sorted(self._writes, key=self._deadlines_us.__getitem__):
            operation = self.operations[place]
            effect = self._effects[place]
            # An expiry can't happen twice anyway, so configurations needn't remember it.
            bit = 0 if operation.expires else self._writes[place]
            is_optional = self._is_optional[place]
            required_bits, all_bits = earlier.get(effect, (0, 0))
            predecessors = all_bits if is_optional else required_bits
            must_bits = 0 if is_optional else bit
            may_bit = bit if is_optional else bit & self._hideable_bits
            if self._hideable_bits and _replaces_any_value(operation):
                must_bits |= self._hideable_bits
            writes.append((bit, predecessors, self._steps[place], must_bits, may_bit, is_optional, place))
            if not is_optional:
                required_bits |= bit
            earlier[effect] = (required_bits, all_bits | bit)
        return writes

    def _weight(self) -> int:
        """Return how many steps each one counts for. With very many pending operations, the bits are long numbers."""
        return 1 + self._used_bits.bit_length() // _BITS_PER_STEP

    def _respond(self, place: int, at_us: Us) -> None:
        """Keep the configurations in which an operation took effect, if necessary after other pending writes."""
        bit = self._writes.get(place) or self._reads[place][0]
        is_optional = self._is_optional[place]
        self._stored_count = 0
        self._step_weight = self._weight()
        self._bytes_each = _CONFIGURATION_BYTES + self._used_bits.bit_length() // 2

        unhideable = ~self._hideable_bits
        explained: _Configurations = {}
        unexplained: _Configurations = {}
        for (state, must), choices in self._configurations.items():
            for may, trail in choices.items():
                self._stored_count += 1
                if is_optional or must & bit:
                    self._store(explained, state, must & ~bit, may & ~bit, trail)
                done = (must & unhideable) | may
                if not done & bit:
                    unexplained.setdefault((state, must), {})[may] = trail
        if unexplained:
            self._try_writes(unexplained, explained, bit, at_us)
        self._configurations = explained

        # The operation is no longer pending, so another one can have its bit.
        if place in self._writes:
            del self._writes[place]
        else:
            del self._reads[place]
        self._used_bits &= ~bit
        self._hideable_bits &= ~bit
        self.budget.bytes_retained -= bit.bit_length() // _BITS_PER_BYTE

    def _try_writes(self, unexplained: _Configurations, explained: _Configurations, bit: int, at_us: Us) -> None:
        """Continue each unexplained configuration with pending writes, until the operation with ``bit`` took effect.

        Add the results to ``explained``, and the configurations on the way to ``unexplained``.
        """
        writes = self._pending_writes()
        # Breadth first, so that a configuration with fewer optional writes usually comes before those that it replaces.
        queue: deque[tuple[State, int, int, _Trail]] = deque()
        for (state, must), choices in unexplained.items():
            for may, trail in choices.items():
                queue.append((state, must, may, trail))
        reads_by_state: dict[State, int] = {}
        hideable = self._hideable_bits

        while queue:
            self.budget.spend(len(writes) * self._step_weight)
            state, must, may, trail = queue.popleft()
            done = (must & ~hideable) | may
            # The operation that has ended, unless it's hidden.
            due = bit & ~must
            can_wait = hideable & ~due
            for write_bit, predecessors, step, must_bits, may_bit, is_optional, place in writes:
                if done & write_bit or predecessors & ~done:
                    continue
                new_state = step(state)
                if new_state is None:
                    continue
                if new_state == UNOBSERVED and (is_optional or write_bit & can_wait):
                    continue
                if is_optional and new_state == state and not must_bits & ~must:
                    continue

                if new_state not in reads_by_state:
                    reads_by_state[new_state] = self._reads_explained_by(new_state)
                new_must = must | must_bits | reads_by_state[new_state]
                new_may = may | may_bit
                new_trail = self._continued(trail, place, new_must & ~must, at_us) if self.keeps_trails else None

                took_effect = ((new_must & ~hideable) | new_may) & bit
                # If the operation has only been hidden, that explains it, but it may also take effect after this write.
                if took_effect or new_must & due:
                    self._store(explained, new_state, new_must & ~bit, new_may & ~bit, new_trail)
                if not took_effect and self._store(unexplained, new_state, new_must, new_may, new_trail):
                    queue.append((new_state, new_must, new_may, new_trail))

    def _continued(self, trail: _Trail, place: int, new_bits: int, at_us: Us) -> _Trail:
        """Return a trail with one more write, after the appends among ``new_bits`` that it hides."""
        if hidden_bits := new_bits & self._hideable_bits:
            for append, bit in self._writes.items():
                if bit & hidden_bits and append != place:
                    trail = self._linked(append, at_us, trail)
        return self._linked(place, at_us, trail)

    def _linked(self, place: int, at_us: Us, earlier: _Trail) -> _Trail:
        self.budget.bytes_retained += _TRAIL_BYTES
        self._links += (place, at_us, earlier)
        return len(self._links) - 3

    def _reads_explained_by(self, state: State) -> int:
        """Return the bits of the pending reads that can take effect in a state."""
        self.budget.spend(len(self._reads) * self._step_weight)
        bits = 0
        for bit, step in self._reads.values():
            if step(state) is not None:
                bits |= bit
        return bits

    def _store(self, configurations: _Configurations, state: State, must: int, may: int, trail: _Trail) -> bool:
        """Add a configuration, unless an otherwise equal one needs only a subset of its optional writes.

        It replaces those that need a superset. Return True if it was added.
        """
        choices = configurations.get((state, must))
        if choices is None:
            configurations[state, must] = {may: trail}
        else:
            self.budget.steps -= len(choices) * self._step_weight
            for other in choices:
                if other & may == other:
                    return False
            supersets = [other for other in choices if other & may == may]
            for superset in supersets:
                del choices[superset]
            choices[may] = trail

        self._stored_count += 1
        self.budget.spend(_STEPS_TO_STORE * self._step_weight, self._stored_count * self._bytes_each)
        return True


def _replaces_any_value(write: Operation) -> bool:
    return write.kind != "append" and not write.compares and not write.expires


def _witness(
    operations: Sequence[Operation], start: WriteId | None, offending: Operation, budget: Budget
) -> list[Operation]:
    """Return a minimal set of operations that proves that nothing explains ``offending``, the latest first.

    They prove it whichever of the other writes happened: each of those may have taken effect while it was pending, or
    not at all. So they also prove it alone. The algorithm is QuickXplain (Junker, AAAI 2004).
    """
    prefix = _history_until(offending.end_us or 0, operations)
    ended = [op for op in prefix if op.end_us is not None and op.id != offending.id]
    ended.sort(key=attrgetter("end_us"), reverse=True)

    def is_proof(chosen: list[Operation]) -> bool:
        budget.steps -= _STEPS_TO_STORE * len(prefix)
        needed_ids = {offending.id, *(operation.id for operation in chosen)}
        reduced_history = [op for op in prefix if op.id in needed_ids or op.writes]
        optional = frozenset(op.id for op in reduced_history if op.id not in needed_ids and op.end_us is not None)
        useful = _without_useless_writes(reduced_history, optional)
        try:
            return _Sweep(useful, start, budget, optional).offending() is not None
        except OverBudget:
            return False

    def fewest(given: list[Operation], candidates: list[Operation], has_grown: bool) -> list[Operation]:
        """Return the candidates that ``given`` needs to be a proof. Unless it has grown, it isn't one yet."""
        if has_grown and is_proof(given):
            return []
        if len(candidates) < 2 or budget.steps < 0:
            return candidates
        middle = len(candidates) // 2 if given else min(len(candidates) // 2, _LIKELY_PROOF)
        late = candidates[:middle]
        early = candidates[middle:]
        from_early = fewest(given + late, early, has_grown=True)
        from_late = fewest(given + from_early, late, has_grown=bool(from_early))
        return from_late + from_early

    return fewest([], ended, has_grown=True)


def _history_until(now_us: Us, operations: Sequence[Operation]) -> list[Operation]:
    """Return the history as it was at a time: the operations that had begun, without the responses that came later."""
    begun = [op for op in operations if op.start_us <= now_us]
    return [
        op if op.end_us is None or op.end_us <= now_us else msgspec.structs.replace(op, end_us=None) for op in begun
    ]


def _explain(offending: Operation, others: Sequence[Operation], history: Sequence[Operation]) -> Verdict:
    """Return the verdict on an operation that ``others`` contradict. Its witness also has the write that it found."""
    source = _source(offending, history)
    if offending.reads and not others and source is None:
        return from_nowhere(offending, (op for op in history if op.writes))

    if offending.reads:
        code, facts = _reason_for_read(offending, others)
    elif offending.compares:
        code, facts = _reason_for_cas(offending, others)
    else:
        code, facts = _reason_for_put(offending, others)
    witness = distinct(offending.id, *(op.id for op in others), source.id if source else None)
    return Verdict("violated", code, {"key": offending.key, **facts}, witness)


def _reason_for_read(read: Operation, others: Sequence[Operation]) -> tuple[str, dict[str, Fact]]:
    """Return the code and the facts for a read. They're specific if a single earlier operation contradicts it."""
    found_nothing = read.value in (None, "")
    facts: dict[str, Fact] = {} if found_nothing else {"value": read.label}
    other = others[0] if len(others) == 1 else None
    same_values = (None, "") if found_nothing else (read.value,)
    if other is None or not other.precedes(read) or other.value in same_values:
        return initial(f"unexplained_{read.kind}", found_nothing), facts | {"client": read.client}

    facts["reader"] = read.client
    if other.kind == "append":
        return initial("missing_append", found_nothing), facts | {"newer": other.label, "writer": other.client}
    if other.reads and other.value is None:
        return "vanished", facts | {"other": other.client}
    return initial("changed_back", found_nothing), facts | {"newer": other.label}


def _reason_for_cas(cas: Operation, others: Sequence[Operation]) -> tuple[str, dict[str, Fact]]:
    """Return the code and the facts for a compare-and-set that can't have found the value that it expected."""
    # Like the label: a run's values are shown as they are, and a file's in quotes.
    expected = quoted(cas.expected) if cas.shown is None else cas.expected or ""
    facts: dict[str, Fact] = {"client": cas.client, "value": cas.label, "expected": expected}
    if len(others) == 1:
        rival = others[0]
        if rival.compares and rival.expected == cas.expected and rival.client != cas.client:
            return "both_applied", facts | {"other": rival.client, "newer": rival.label}
    return f"unexplained_{cas.kind}", facts


def _reason_for_put(put: Operation, others: Sequence[Operation]) -> tuple[str, dict[str, Fact]]:
    """Return the code and the facts for a write whose success or refusal doesn't fit the key's version."""
    for rival in others:
        if rival.kind == put.kind == "put" and rival.expected == put.expected:
            return "same_version", {"writer": put.client, "other": rival.client, "version": put.expected or 0}
    return f"unexplained_{put.kind}", {"client": put.client, "value": put.label, "expected": quoted(put.expected)}


def _source(offending: Operation, history: Sequence[Operation]) -> Operation | None:
    """Return the write that most likely created the value that the offending operation found: the last to begin."""
    if not offending.reads and not offending.compares:
        return None
    value = offending.expected if offending.compares else offending.value

    def can_create_value(write: Operation) -> bool:
        if write.id == offending.id or write.expires or offending.precedes(write):
            return False
        if write.kind == "append":
            return str(value).endswith(str(write.value))
        return write.value == value

    sources = [op for op in history if op.writes and can_create_value(op)]
    return max(sources, key=attrgetter("start_us"), default=None)
