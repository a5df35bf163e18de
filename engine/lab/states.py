"""The states of a cluster that runs a learner's protocol, and the moves between them.

A coroutine can't be copied, so a process is rebuilt from its inputs. But that happens only once for each pair of state
and input. What a process can do with its inbox is computed only once, too. So a move of the cluster is a few look-ups.

Two reductions keep the states few. A quorum of replies arrives in one move, since the code can't see a part of it. And
a request that no one waits for anymore is dropped if it would change nothing. That's an assumption about the node's
later states, which ``wrongly_dropped`` checks.
"""

import math
from collections import defaultdict
from collections.abc import Hashable, Iterator
from itertools import combinations
from typing import Any, NamedTuple, TypeAlias

from engine.lab.check import KEY, Check, Fault, History, Problem, appended, pending
from engine.lab.process import Event, Process
from engine.lab.program import Mistake, Program, text_of

CallId: TypeAlias = tuple[str, int]


class OverBudget(Exception):
    """The learner's code has run too often."""


class ProcessState:
    """A state of one process. ``inputs`` lead to it, and ``steps`` are its known successors with their outputs."""

    def __init__(self, process: Process, inputs: tuple[Event, ...]) -> None:
        self.name, self.inputs, self.count = process.name, inputs, process.count
        self.needs = {number: call.need for number, call in process.calls.items()}
        self.timeouts = [number for number, call in process.calls.items() if call.has_timeout]
        self.stored = text_of(process.disk.get(KEY), sorts_dicts=True)
        self.steps: dict[Event, tuple[ProcessState, list[Event]] | Mistake] = {}
        # The first step from here needs no replay.
        self.process: Process | None = process


class Processes:
    """All known states of the processes of a program, in a cluster of these nodes.

    Attributes:
        budget: How many more steps of the learner's code may run, before ``step`` raises OverBudget.
    """

    def __init__(self, program: Program, nodes: tuple[str, ...]) -> None:
        self.program, self.nodes = program, nodes
        self.budget = math.inf
        self._states: dict[Hashable, ProcessState] = {}

    def first(self, name: str) -> ProcessState:
        return self._state_of(Process(self.program, name, self.nodes), ())

    def _state_of(self, process: Process, inputs: tuple[Event, ...]) -> ProcessState:
        fingerprint = process.fingerprint()
        if fingerprint not in self._states:
            self._states[fingerprint] = ProcessState(process, inputs)
        return self._states[fingerprint]

    def step(self, state: ProcessState, event: Event) -> tuple[ProcessState, list[Event]] | Mistake:
        """Return the next state and the outputs, or what went wrong."""
        if event not in state.steps:
            self.budget -= 1 if state.process else 1 + len(state.inputs)
            if self.budget < 0:
                raise OverBudget
            process, state.process = state.process, None
            try:
                if process is None:
                    process = Process(self.program, state.name, self.nodes)
                    for earlier in state.inputs:
                        process.step(earlier, is_known=True)
                outputs = process.step(event)
                state.steps[event] = self._state_of(process, (*state.inputs, event)), outputs
            except Mistake as mistake:
                state.steps[event] = mistake
        return state.steps[event]

    def is_idle(self, state: ProcessState, request: Event) -> bool:
        """Return True if a request changes nothing, and causes nothing but its own reply."""
        found = self.step(state, request)
        return not isinstance(found, Mistake) and found[0] is state and [one.kind for one in found[1]] == ["reply"]


class Move(NamedTuple):
    """What one process does next: it handles ``events``, which is a ``fault`` unless that's None.

    ``effects`` are the places of other processes, each with a message that it gets or a call that has ended.
    ``history`` is what the clients see of it.
    """

    place: int
    events: tuple[Event, ...]
    fault: Fault | None
    after: "Local"
    effects: tuple[tuple[int, int], ...] = ()
    history: tuple[int, ...] = ()
    mistake: Mistake | None = None


class Moves(NamedTuple):
    """The moves of a process, by what allows them. ``timeouts`` need no fault if nothing else can happen."""

    deliveries: list[Move]
    faults: list[Move]
    timeouts: list[Move]
    timers: list[Move]


class Local:
    """A process with the messages that are on their way to it. No one waits for the ``late`` ones anymore.

    ``state`` is None if the node stays down. Equal ones are the same object, so that they're quick to compare.
    """

    __slots__ = ("affected", "inbox", "invokes", "late", "moves", "state")

    def __init__(self, state: ProcessState | None, inbox: tuple[int, ...], late: frozenset[int]) -> None:
        self.state, self.inbox, self.late = state, inbox, late
        self.affected: dict[int, Local] = {}
        self.invokes: dict[int, Move] = {}
        self.moves: Moves | None = None


class Progress:
    """A history, with what follows from it. Equal ones are the same object."""

    __slots__ = ("following", "history", "is_complete", "problem", "startable")

    def __init__(self, history: History, startable: list[tuple[int, int]], problem: Problem | None) -> None:
        self.history, self.startable, self.problem = history, startable, problem
        self.is_complete = not startable and not pending(history)
        self.following: dict[int, Progress] = {}


State: TypeAlias = tuple[Any, ...]
"""A Local for each actor of the check, then the Progress, and then how many faults may still happen."""


class StateSpace:
    """The states of one check. Events and ended calls have numbers here, because these are quick to hash.

    Args:
        kept: The late requests that must not be dropped. With None, none is dropped.
    """

    def __init__(self, processes: Processes, check: Check, kept: set[Event] | None) -> None:
        self.processes, self.check, self.kept = processes, check, kept
        self._places = {name: place for place, name in enumerate(check.actors)}
        self._numbers: dict[Event | CallId, int] = {}
        self._numbered: list[Any] = []
        self._locals: dict[Hashable, Local] = {}
        self._progress: dict[History, Progress] = {}
        self._dropped: defaultdict[Event, set[ProcessState]] = defaultdict(set)
        self._down = Local(None, (), frozenset())
        first = [self._local(processes.first(name), (), frozenset()) for name in check.actors]
        self.first: State = (*first, self._progress_of((), None), check.faults_max if check.faults else 0)

    # The cluster

    def moves(self, state: State) -> list[Move]:
        """Return what can happen next without a fault or a timer, apart from timeouts."""
        found: list[Move] = []
        for local in state[:-2]:
            found += (local.moves or self._moves_of(local)).deliveries
        for place, invoke in state[-2].startable:
            local = state[place]
            found.append(local.invokes.get(invoke) or self._invoke(local, invoke))
        return found

    def special(self, state: State, kind: str) -> list[Move]:
        """Return the ``faults``, ``timeouts``, or ``timers`` of all processes."""
        if kind == "faults" and not state[-1]:
            return []
        return [move for local in state[:-2] for move in getattr(local.moves or self._moves_of(local), kind)]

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

    def stored(self, state: State) -> dict[str, str]:
        """Return what each node that is up has on its disk for the key."""
        return {local.state.name: local.state.stored for local in state[: self.check.size] if local.state}

    def wrongly_dropped(self) -> set[Event]:
        """Return the dropped requests that would have had an effect on a later state of their node."""
        found = set()
        for request, first in self._dropped.items():
            states, seen = list(first), set(first)
            for state in states:
                if not self.processes.is_idle(state, request):
                    found.add(request)
                    break
                following = {step[0] for step in state.steps.values() if not isinstance(step, Mistake)}
                states += following - seen
                seen |= following
        return found

    def _number(self, thing: Event | CallId) -> int:
        if thing not in self._numbers:
            self._numbers[thing] = len(self._numbered)
            self._numbered.append(thing)
        return self._numbers[thing]

    # Histories

    def _progress_of(self, history: History, problem: Problem | None) -> Progress:
        if history not in self._progress:
            startable = [(self._places[one.target], self._number(one)) for one in self.check.startable(history)]
            self._progress[history] = Progress(history, startable, problem)
        return self._progress[history]

    def _follow(self, progress: Progress, number: int) -> Progress:
        event = self._numbered[number]
        problem = self.check.judge((*progress.history, event)) if event.kind == "return" else None
        after = self._progress_of(appended(progress.history, event._replace(line=0)), problem)
        progress.following[number] = after
        return after

    # One process

    def _local(self, state: ProcessState, inbox: tuple[int, ...], late: frozenset[int]) -> Local:
        inbox = tuple(sorted(number for number in inbox if self._matters(state, number, number in late)))
        key = state, inbox, late.intersection(inbox)
        if key not in self._locals:
            self._locals[key] = Local(*key)
        return self._locals[key]

    def _matters(self, state: ProcessState, number: int, is_late: bool) -> bool:
        message = self._numbered[number]
        if message.kind == "reply":
            return message.call in state.needs
        if not is_late or self.kept is None or message in self.kept or not self.processes.is_idle(state, message):
            return True
        self._dropped[message].add(state)
        return False

    def _affect(self, local: Local, effect: int) -> Local:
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

    def _invoke(self, local: Local, number: int) -> Move:
        local.invokes[number] = self._move(local, (self._numbered[number],))
        return local.invokes[number]

    def _moves_of(self, local: Local) -> Moves:
        moves = Moves([], [], [], [])
        if state := local.state:
            name = state.name
            moves.deliveries.extend(self._move(local, events) for events in self._deliverable(state, local.inbox))
            moves.timeouts.extend(self._move(local, (Event("timeout", name, name, call),)) for call in state.timeouts)
            if name in self.check.nodes and self.processes.program.has_timer:
                moves.timers.append(self._move(local, (Event("timer", name, name),)))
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

    def _faults(self, local: Local, moves: Moves, fault: Fault) -> Iterator[Move]:
        assert local.state is not None
        name, nodes = local.state.name, self.check.nodes
        if fault == "timeout":
            yield from (move._replace(fault=fault) for move in moves.timeouts)
        elif fault == "restart" and name in nodes:
            yield self._move(local, (Event("restart", name, name),), fault)
        elif fault == "crash" and name in nodes:
            yield Move(self._places[name], (Event("crash", name, name),), fault, self._down)
        elif fault in ("duplicate", "loss"):
            for message in (self._numbered[number] for number in dict.fromkeys(local.inbox)):
                if fault == "loss" and name in nodes:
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

    def _move(self, local: Local, events: tuple[Event, ...], fault: Fault | None = None) -> Move:
        before = state = local.state
        assert before is not None and state is not None
        place, outputs = self._places[state.name], []
        for event in events:
            found = self.processes.step(state, event)
            if isinstance(found, Mistake):
                return Move(place, events, fault, local, mistake=found)
            state = found[0]
            outputs += found[1]
        effects = [(self._places[one.target], self._number(one)) for one in outputs if one.kind != "return"]
        calls = (*before.needs, *range(before.count + 1, state.count + 1))
        ended = [self._number((state.name, call)) for call in calls if call not in state.needs]
        effects += [(node, call) for call in ended for node in range(self.check.size)]
        history = tuple(self._number(one) for one in (*events, *outputs) if one.kind in ("invoke", "return"))
        inbox = local.inbox if fault == "duplicate" else self._without(local.inbox, events)
        return Move(place, events, fault, self._local(state, inbox, local.late), tuple(effects), history)
