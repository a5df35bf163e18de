"""A table of how each process reacts to each event, so that a search rarely has to run the learner's code.

A coroutine can't be copied, so a process is rebuilt from its inputs. But that happens only once for each pair of state
and input.
"""

from collections import deque
from collections.abc import Hashable
from typing import NamedTuple

from engine.lab.runtime.data import Mistake
from engine.lab.runtime.process import Event, Process
from engine.lab.runtime.program import Program

# Work is counted in the steps of a random run. One takes about as long as visiting this many states of the cluster.
VISITS_PER_STEP = 4
# Visits are so quick that they're charged in batches.
VISITS_PER_BATCH = 400
# A step takes this many times as long here, because the process keeps track of its fingerprint.
STEP_COST = 3


class OutOfSteps(Exception):
    """The search has taken too many steps."""


class Transition(NamedTuple):
    """The state of a process after an event, and what it outputs on the way."""

    state: ProcessState
    outputs: list[Event]


class ProcessState:
    """A state of one process. Equal ones are the same object.

    Attributes:
        inputs: The events that lead to it from the start.
        open_calls: For each call that waits, how many replies it needs, or None if it takes them one by one.
        transitions: What each event does in this state, as far as that's known.
        live_process: A process in this state, until the first transition uses it up. That saves one replay.
    """

    def __init__(self, process: Process, inputs: tuple[Event, ...]) -> None:
        self.name = process.name
        self.inputs = inputs
        self.call_count = process.call_count
        self.open_calls = {number: call.need for number, call in process.calls.items()}
        self.calls_with_timeout = [number for number, call in process.calls.items() if call.has_timeout]
        self.transitions: dict[Event, Transition | Mistake] = {}
        self.live_process: Process | None = process


class ProcessTable:
    """All known states of the processes of a program, in a cluster of these nodes.

    Args:
        budget: How much work the search may add to the program's, before anything raises OutOfSteps.
    """

    def __init__(self, program: Program, nodes: tuple[str, ...], budget: int) -> None:
        self.program = program
        self.nodes = nodes
        self._states_by_fingerprint: dict[Hashable, ProcessState] = {}
        self._visits = 0
        self._work_max = program.work + budget
        # Code with a counter never repeats a state. To give up on it early, running code only gets half of the budget.
        self._code_steps_left = budget // (2 * STEP_COST)

    def count_visit(self) -> None:
        """Count the work for one state of the cluster. Raises OutOfSteps."""
        self._visits += 1
        if self._visits % VISITS_PER_BATCH == 0:
            self._spend(VISITS_PER_BATCH // VISITS_PER_STEP)

    def _spend(self, work: int) -> None:
        self.program.spend(work)
        if self.program.work > self._work_max or self._code_steps_left < 0:
            raise OutOfSteps

    def initial_state(self, name: str) -> ProcessState:
        """Return the state of a process that has just started. Raises Mistake or Opaque."""
        return self._state_of(self._rebuild(name, inputs=()), inputs=())

    def _rebuild(self, name: str, inputs: tuple[Event, ...]) -> Process:
        process = Process(self.program, name, self.nodes, is_comparable=True)
        for event in inputs:
            process.step(event)
        return process

    def _state_of(self, process: Process, inputs: tuple[Event, ...]) -> ProcessState:
        """Return the known state that a process is in, or else add a new one, which these inputs lead to."""
        fingerprint = process.fingerprint()
        if fingerprint not in self._states_by_fingerprint:
            self._states_by_fingerprint[fingerprint] = ProcessState(process, inputs)
        return self._states_by_fingerprint[fingerprint]

    def step(self, state: ProcessState, event: Event) -> Transition | Mistake:
        """Return what an event does in a state. Only the first time runs the code. Raises OutOfSteps or Opaque."""
        if event not in state.transitions:
            work_before = self.program.work
            state.transitions[event] = self._run_code(state, event)
            steps = self.program.work - work_before
            self._code_steps_left -= steps
            # The program has counted each of them once already.
            self._spend((STEP_COST - 1) * steps)
        return state.transitions[event]

    def _run_code(self, state: ProcessState, event: Event) -> Transition | Mistake:
        """Give an event to a real process in this state."""
        try:
            process = state.live_process or self._rebuild(state.name, state.inputs)
            state.live_process = None
            outputs = process.step(event)
            return Transition(self._state_of(process, (*state.inputs, event)), outputs)
        except Mistake as mistake:
            return mistake

    def is_read_only(self, state: ProcessState, request: Event) -> bool:
        """Return whether a request changes nothing, and causes nothing but its own reply."""
        transition = self.step(state, request)
        if isinstance(transition, Mistake) or transition.state is not state:
            return False
        return [output.kind for output in transition.outputs] == ["reply"]

    def stays_read_only(self, states: list[ProcessState], request: Event) -> bool:
        """Return whether a request is read-only in these states, and in every known state that follows them."""
        queue = deque(states)
        seen = set(states)
        while queue:
            state = queue.popleft()
            if not self.is_read_only(state, request):
                return False
            for transition in state.transitions.values():
                if isinstance(transition, Transition) and transition.state not in seen:
                    seen.add(transition.state)
                    queue.append(transition.state)
        return True
