"""The states of a cluster that runs a learner's protocol, and the moves between them.

A coroutine can't be copied, so a process is rebuilt from its inputs. But that happens only once for each pair of state
and input. What a process can do with its inbox is computed only once, too. So a move of the cluster is a few look-ups.

Two reductions keep the states few. A quorum of replies arrives in one move, since the code can't see a part of it. And
a request that no one waits for anymore is dropped if it would change nothing. That's an assumption about the node's
later states, which ``wrongly_dropped`` checks.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterator
from functools import partial
from itertools import combinations
from typing import Any, NamedTuple, TypeAlias

from engine.lab.runtime.data import Mistake
from engine.lab.runtime.exercise import Check, Fault, Goal, invokes_of
from engine.lab.runtime.goals import ClientHistory, judge
from engine.lab.runtime.process import Event, Process
from engine.lab.runtime.program import Program

# A step of a random run takes about as long as visiting this many states, or a third as long as a step here.
STATES_PER_STEP = 4
STEP_COST = 3

CallId: TypeAlias = tuple[str, int]


class OutOfSteps(Exception):
    """The search has taken too many steps."""


class ProcessState:
    """A state of one process. ``inputs`` lead to it, and ``steps`` are its known successors with their outputs."""

    def __init__(self, process: Process, inputs: tuple[Event, ...]) -> None:
        self.name, self.inputs, self.count = process.name, inputs, process.count
        self.needs = {number: call.need for number, call in process.calls.items()}
        self.timeouts = [number for number, call in process.calls.items() if call.has_timeout]
        self.steps: dict[Event, tuple[ProcessState, list[Event]] | Mistake] = {}
        # The first step from here needs no replay.
        self.process: Process | None = process


class Processes:
    """All known states of the processes of a program, in a cluster of these nodes.

    Args:
        budget: How much work the search may add to the program's, before anything raises OverBudget.
    """

    def __init__(self, program: Program, nodes: tuple[str, ...], budget: int) -> None:
        self.program, self.nodes = program, nodes
        self._stop, self._visits = program.work + budget, 0
        # Code with a counter never repeats a state. That shows long before the whole budget is spent.
        self._steps_left = budget // (2 * STEP_COST)
        self._states: dict[Hashable, ProcessState] = {}

    def visit(self) -> None:
        """Count the work for one state of the cluster."""
        self._visits += 1
        if not self._visits % (100 * STATES_PER_STEP):
            self._spend(100)

    def _spend(self, work: int) -> None:
        self.program.spend(work)
        if self.program.work > self._stop or self._steps_left < 0:
            raise OutOfSteps

    def first(self, name: str) -> ProcessState:
        return self._state_of(Process(self.program, name, self.nodes, is_comparable=True), ())

    def _state_of(self, process: Process, inputs: tuple[Event, ...]) -> ProcessState:
        fingerprint = process.fingerprint()
        if fingerprint not in self._states:
            self._states[fingerprint] = ProcessState(process, inputs)
        return self._states[fingerprint]

    def step(self, state: ProcessState, event: Event) -> tuple[ProcessState, list[Event]] | Mistake:
        """Return the next state and the outputs, or what went wrong."""
        if event not in state.steps:
            process, state.process, before = state.process, None, self.program.work
            try:
                if process is None:
                    process = Process(self.program, state.name, self.nodes, is_comparable=True)
                    for earlier in state.inputs:
                        process.step(earlier)
                outputs = process.step(event)
                state.steps[event] = self._state_of(process, (*state.inputs, event)), outputs
            except Mistake as mistake:
                state.steps[event] = mistake
            self._steps_left -= self.program.work - before
            self._spend((STEP_COST - 1) * (self.program.work - before))
        return state.steps[event]

    def is_idle(self, state: ProcessState, request: Event) -> bool:
        """Return True if a request changes nothing, and causes nothing but its own reply."""
        found = self.step(state, request)
        return not isinstance(found, Mistake) and found[0] is state and [one.kind for one in found[1]] == ["reply"]


class Move(NamedTuple):
    """What one process does next: it handles ``events``, which is a ``fault`` unless that's None.

    ``effects`` are the places of other processes, each with a message that it gets or a call that has ended.
    ``history`` is what the clients see of it. If it only starts an operation, or answers a request without any change,
    ``asks`` is that call.
    """

    place: int
    events: tuple[Event, ...]
    fault: Fault | None
    after: "ProcessWithInbox"
    effects: tuple[tuple[int, int], ...] = ()
    history: tuple[int, ...] = ()
    asks: CallId | None = None
    is_mistake: bool = False


def _caller_in(move: Move) -> str:
    event = move.events[0]
    return event.source if event.kind == "request" else event.target


class Moves(NamedTuple):
    """The moves of a process, by what allows them. ``timeouts`` need no fault if nothing else can happen."""

    deliveries: list[Move]
    faults: list[Move]
    timeouts: list[Move]


class ProcessWithInbox:
    """A process with the messages that are on their way to it. No one waits for the ``late`` ones anymore.

    ``state`` is None if the node stays down. Equal ones are the same object, so that they're quick to compare.
    """

    __slots__ = ("affected", "inbox", "invokes", "late", "moves", "state")

    def __init__(self, state: ProcessState | None, inbox: tuple[int, ...], late: frozenset[int]) -> None:
        self.state, self.inbox, self.late = state, inbox, late
        self.affected: dict[int, ProcessWithInbox] = {}
        self.invokes: dict[int, Move] = {}
        self.moves: Moves | None = None


class HistoryState:
    """The ``invoke`` and ``return`` events of a run, with what follows from them. Equal ones are the same object."""

    __slots__ = ("events", "following", "is_complete", "is_waiting", "is_wrong", "latest", "needs_fault", "startable")

    def __init__(self, events: tuple[Event, ...], startable: list[tuple[int, int]], waiting: list[bool]) -> None:
        """``waiting`` says for each operation in progress whether it has to end."""
        self.events, self.startable = events, startable
        self.latest = max(events, key=lambda event: event.call).source if events else ""
        # If an operation has given up, the run is only right after a fault.
        self.is_wrong = self.needs_fault = False
        self.is_waiting, self.is_complete = any(waiting), not startable and not waiting
        self.following: dict[int, HistoryState] = {}


def appended(events: tuple[Event, ...], event: Event) -> tuple[Event, ...]:
    """Add an event, in a form that is the same for more runs.

    Neighbors of the same kind are sorted, because their order changes no verdict.
    """
    start = len(events)
    while start and events[start - 1].kind == event.kind:
        start -= 1
    return (*events[:start], *sorted((*events[start:], event._replace(line=0))))


State: TypeAlias = tuple[Any, ...]
"""A Local for each actor of the check, then the Progress, and then how many faults may still happen."""


class StateSpace:
    """The states of one check. Events and ended calls have numbers here, because these are quick to hash.

    Args:
        kept: The late requests that must not be dropped. With None, none is dropped.

    Attributes:
        has_timed_out: Whether a call could time out because no reply can come. That may also happen earlier, while
            other operations have messages in flight, so some orders are missing then.
    """

    def __init__(self, processes: Processes, goal: Goal, check: Check, kept: set[Event] | None) -> None:
        self.processes, self.goal, self.check, self.kept = processes, goal, check, kept
        self.has_timed_out = False
        self._invokes = invokes_of(check.operations)
        actors = dict.fromkeys((*processes.nodes, *(one.source for one in self._invokes)))
        self._places = {name: place for place, name in enumerate(actors)}
        self._numbers: dict[Event | CallId, int] = {}
        self._numbered: list[Any] = []
        self._locals: dict[Hashable, ProcessWithInbox] = {}
        self._progress: dict[tuple[Event, ...], HistoryState] = {}
        # In their order, so that the work is the same in every search.
        self._dropped: defaultdict[Event, dict[ProcessState, None]] = defaultdict(dict)
        self._down = ProcessWithInbox(None, (), frozenset())
        first = [self._local(processes.first(name), (), frozenset()) for name in actors]
        self.first: State = (*first, self._progress_of(()), check.faults_max if check.faults else 0)

    # The cluster

    def moves(self, state: State) -> list[Move]:
        """Return what can happen next without a fault. Calls only time out once all messages have arrived."""
        found: list[Move] = []
        for local in state[:-2]:
            found += (local.moves or self._moves_of(local)).deliveries
        if not found:
            found += self.special(state, "timeouts")
            self.has_timed_out |= bool(found)
        for place, invoke in state[-2].startable:
            local = state[place]
            found.append(local.invokes.get(invoke) or self._invoke(local, invoke))
        return found

    def special(self, state: State, kind: str) -> list[Move]:
        """Return the ``faults`` or the ``timeouts`` of all processes."""
        if kind == "faults" and not state[-1]:
            return []
        moves = [move for local in state[:-2] for move in getattr(local.moves or self._moves_of(local), kind)]
        may_crash = state.count(self._down) < self.check.down_max
        return moves if may_crash else [move for move in moves if move.fault != "crash"]

    def apply(self, state: State, move: Move) -> State:
        parts = list(state)
        parts[move.place] = move.after
        for place, effect in move.effects:
            local = parts[place]
            parts[place] = local.affected.get(effect) or self._affect(local, effect)
        for event in move.history:
            parts[-2] = parts[-2].following.get(event) or self._follow(parts[-2], event)
        if move.fault:
            parts[-1] -= 1
        return tuple(parts)

    def is_current(self, state: State, move: Move, last: Move) -> bool:
        """Return False if a move is about a call that has ended, or about another client's than the last move."""
        caller, nodes = _caller_in(move), self.processes.nodes
        if move.events[0].kind not in ("request", "reply") or caller in nodes:
            return True
        current = state[-2].latest if _caller_in(last) in nodes else _caller_in(last)
        return caller == current and move.events[0].call in state[self._places[caller]].state.needs

    def is_wrong(self, state: State) -> bool:
        progress, faults_left = state[-2:]
        if not progress.needs_fault:
            return bool(progress.is_wrong)
        return bool(progress.is_wrong or self.first[-1] - faults_left == state.count(self._down))

    def is_waiting(self, state: State) -> bool:
        """Return whether an operation is in progress that has to end."""
        return bool(state[-2].is_waiting)

    def is_complete(self, state: State) -> bool:
        return bool(state[-2].is_complete)

    def wrongly_dropped(self) -> set[Event]:
        """Return the dropped requests that would have had an effect on a later state of their node."""
        found = set()
        for request, first in self._dropped.items():
            states, seen = list(first), set(first)
            for state in states:
                if not self.processes.is_idle(state, request):
                    found.add(request)
                    break
                following = dict.fromkeys(step[0] for step in state.steps.values() if not isinstance(step, Mistake))
                states += [one for one in following if one not in seen]
                seen.update(following)
        return found

    def _number(self, thing: Event | CallId) -> int:
        if thing not in self._numbers:
            self._numbers[thing] = len(self._numbered)
            self._numbered.append(thing)
        return self._numbers[thing]

    # Histories

    def _progress_of(self, events: tuple[Event, ...]) -> HistoryState:
        if events not in self._progress:
            history = ClientHistory(events)
            left = [one for one in self._invokes if one.call not in history.operations]
            first = [one for one in left if not history.has_retired(one.source)][:1]
            startable = [
                (self._places[one.target], self._number(one))
                for one in first
                if history.allows(one, self.check.overlap)
            ]
            waiting = [one.method not in self.check.may_wait for one in history.pending]
            self._progress[events] = HistoryState(events, startable, waiting)
        return self._progress[events]

    def _follow(self, progress: HistoryState, number: int) -> HistoryState:
        event, history = self._numbered[number], ClientHistory(progress.events)
        after = progress.following[number] = self._progress_of(appended(progress.events, event))
        if event.kind == "return":
            judged = partial(judge, self.goal, self.check, history, history.add(event))
            after.is_wrong |= bool(judged(had_fault=True))
            after.needs_fault |= event.outcome != "ok" and bool(judged(had_fault=False))
        return after

    # One process

    def _local(self, state: ProcessState, inbox: tuple[int, ...], late: frozenset[int]) -> ProcessWithInbox:
        inbox = tuple(sorted(number for number in inbox if self._matters(state, number, number in late)))
        key = state, inbox, late.intersection(inbox)
        if key not in self._locals:
            self._locals[key] = ProcessWithInbox(*key)
        return self._locals[key]

    def _matters(self, state: ProcessState, number: int, is_late: bool) -> bool:
        message = self._numbered[number]
        if message.kind == "reply":
            return message.call in state.needs
        if not is_late or self.kept is None or message in self.kept or not self.processes.is_idle(state, message):
            return True
        self._dropped[message][state] = None
        return False

    def _affect(self, local: ProcessWithInbox, effect: int) -> ProcessWithInbox:
        after = local
        if local.state and isinstance(self._numbered[effect], Event):
            after = self._local(local.state, (*local.inbox, effect), local.late)
        elif local.state:
            messages = ((number, self._numbered[number]) for number in local.inbox)
            ended = ("request", *self._numbered[effect])
            late = [number for number, one in messages if (one.kind, one.source, one.call) == ended]
            after = self._local(local.state, local.inbox, local.late.union(late))
        local.affected[effect] = after
        return after

    def _invoke(self, local: ProcessWithInbox, number: int) -> Move:
        local.invokes[number] = self._move(local, (self._numbered[number],))
        return local.invokes[number]

    def _moves_of(self, local: ProcessWithInbox) -> Moves:
        moves = Moves([], [], [])
        if state := local.state:
            name = state.name
            moves.deliveries.extend(self._move(local, events) for events in self._deliverable(state, local.inbox))
            moves.timeouts.extend(self._move(local, (Event("timeout", name, name, call),)) for call in state.timeouts)
            moves.faults.extend(move for fault in self.check.faults for move in self._faults(local, moves, fault))
        local.moves = moves
        return moves

    def _deliverable(self, state: ProcessState, inbox: tuple[int, ...]) -> Iterator[tuple[Event, ...]]:
        quorums: defaultdict[tuple[int, int], list[Event]] = defaultdict(list)
        for message in (self._numbered[number] for number in dict.fromkeys(inbox)):
            if message.kind == "reply" and (need := state.needs[message.call]):
                quorums[message.call, need].append(message)
            else:
                yield (message,)
        for (_, need), replies in quorums.items():
            yield from (
                some for some in combinations(sorted(replies), need) if len({one.source for one in some}) == need
            )

    def _faults(self, local: ProcessWithInbox, moves: Moves, fault: Fault) -> Iterator[Move]:
        assert local.state is not None
        name, nodes = local.state.name, self.processes.nodes
        if fault == "timeout":
            yield from (move._replace(fault=fault) for move in moves.timeouts)
        elif fault == "restart" and name in nodes:
            yield self._move(local, (Event("restart", name, name),), fault)
        elif fault == "crash" and name in nodes:
            yield Move(self._places[name], (Event("crash", name, name),), fault, self._down)
        elif fault in ("duplicate", "loss"):
            for message in (self._numbered[number] for number in dict.fromkeys(local.inbox)):
                if fault == "loss" and message.kind == "request":
                    after = self._local(local.state, self._without(local.inbox, (message,)), local.late)
                    yield Move(self._places[name], (message,), fault, after)
                # A quorum counts each node once.
                elif fault == "duplicate" and (message.kind == "request" or not local.state.needs[message.call]):
                    yield self._move(local, (message,), fault)

    def _without(self, inbox: tuple[int, ...], events: tuple[Event, ...]) -> tuple[int, ...]:
        left = list(inbox)
        for event in events:
            if event.kind in ("request", "reply"):
                left.remove(self._numbers[event])
        return tuple(left)

    def _move(self, local: ProcessWithInbox, events: tuple[Event, ...], fault: Fault | None = None) -> Move:
        before = state = local.state
        assert before is not None and state is not None
        place, outputs = self._places[state.name], []
        for event in events:
            found = self.processes.step(state, event)
            if isinstance(found, Mistake):
                return Move(place, events, fault, local, is_mistake=True)
            state = found[0]
            outputs += found[1]
        effects = [(self._places[one.target], self._number(one)) for one in outputs if one.kind != "return"]
        calls = (*before.needs, *range(before.count + 1, state.count + 1))
        ended = [self._number((state.name, call)) for call in calls if call not in state.needs]
        effects += [(node, call) for call in ended for node in range(self.check.nodes)]
        history = tuple(self._number(one) for one in (*events, *outputs) if one.kind in ("invoke", "return"))
        inbox = local.inbox if fault == "duplicate" else self._without(local.inbox, events)
        first = events[0]
        is_idle = first.kind == "request" and state is before and not fault
        asks = (first.source, first.call) if is_idle else (state.name, state.count) if first.kind == "invoke" else None
        return Move(place, events, fault, self._local(state, inbox, local.late), tuple(effects), history, asks)
