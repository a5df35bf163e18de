"""A run is a list of actions. This replays such a list, and lets a run come to its end without more faults."""

from collections.abc import Iterable, Sequence
from typing import Literal, NamedTuple, TypeVar

from engine.kernel.rng import Streams
from engine.lab.runtime.data import Mistake, Payload
from engine.lab.runtime.exercise import Check, Fault, Rubric
from engine.lab.runtime.goals import LabProblem, Undecided, judge_disks, problem_of
from engine.lab.runtime.process import NOTHING, Event
from engine.lab.runtime.process_group import ProcessGroup
from engine.lab.runtime.program import Program
from engine.model.changes import Fact

T = TypeVar("T")

# A run fails if it settles for this many steps, and no operation ends or the disks still differ.
PATIENCE = 3_000
# If more messages than this are in flight by then, they multiply, and patience proves nothing.
BACKLOG_MAX = 200
# While a run settles, a timer fires after this many steps for each node, at the latest.
TIMER_EVERY = 12
# After this many steps without an end, the next client gets to go on alone.
TURN = 100
FINISH_STEPS = 20


class Chance:
    """Random choices that are the same on every computer."""

    def __init__(self, seed: int, name: str) -> None:
        self.number = Streams(seed).endless(("lab", name)).__next__

    def pick(self, options: Sequence[T]) -> T:
        return options[int(self.number() * len(options))]

    def shuffled(self, items: Iterable[T]) -> list[T]:
        return sorted(items, key=lambda _: self.number())


class Action(NamedTuple):
    """One choice of a scheduler.

    A message is named after its cause, not its position, so that its name still fits once other actions are removed.

    Attributes:
        root: Numbers the operation, the timer, or the fault with which it all began.
        call: Numbers the calls that have this root. ``message`` is the type of that call's request.
        copy: Tells the replies to duplicates apart.
        operation: The payload of an ``invoke``.
    """

    kind: Literal["invoke", "timer", "restart", "crash", "request", "reply", "timeout", "loss"]
    source: str
    target: str
    root: int
    call: int = 0
    message: str = ""
    copy: int = 0
    operation: Payload = NOTHING

    @property
    def call_id(self) -> tuple[int, int]:
        return self.root, self.call

    def is_like(self, other: "Action") -> bool:
        """Return whether two messages only differ in their calls."""
        return (self.kind, self.source, self.target, self.message) == (
            other.kind,
            other.source,
            other.target,
            other.message,
        )


class ScheduledRun(ProcessGroup):
    """A cluster with its network. The caller chooses each action, within the bounds of the check.

    Attributes:
        in_flight: The messages that haven't arrived, and the timeouts that can happen, from the oldest on.
        actions: Those taken so far. Each has its event in ``events``, and its fault in ``faults``, by its index.
        settles_at: The index of the first action that ``settle`` has chosen, if the problem is about the run's end.
    """

    def __init__(self, program: Program, rubric: Rubric, check: Check, seed: int = 0) -> None:
        super().__init__(program, rubric, check, seed)
        self.in_flight: dict[Action, Event] = {}
        self.arrived: dict[Action, Event] = {}
        self.actions: list[Action] = []
        self.events: list[Event] = []
        self.faults: dict[int, Fault] = {}
        self.settles_at: int | None = None
        self._roots: dict[int, int] = {}
        self._calls: dict[tuple[str, int], tuple[int, int, str]] = {}
        self._sent_at: dict[tuple[int, int], int] = {}

    def again(self, check: Check | None = None) -> "ScheduledRun":
        """Return a run that starts in the same way."""
        return ScheduledRun(self.program, self.rubric, check or self.check, self.seed)

    def take(self, action: Action) -> list[Action] | None:
        """Take an action, and return those that it makes possible. Return None if it's impossible or does nothing."""
        kind, target, fault = action.kind, action.target, None
        if target in self.down:
            return None
        if not action.call:
            event = Event(kind, target, target, action.root, action.operation)  # type: ignore[arg-type]
            if kind == "invoke" and not self.history.allows(event, self.check.overlap):
                return None
            if kind == "crash" and len(self.down) >= self.check.down_max:
                return None
            fault = kind if kind in ("restart", "crash") else None
        else:
            sent = action._replace(kind="request") if kind == "loss" else action
            if (found := self.in_flight.get(sent)) is None:
                found, fault = self.arrived.get(action), "duplicate"
            if found is None or (kind in ("reply", "timeout") and not self._is_expected(found, bool(fault))):
                return None
            event = found
            if kind == "loss" or (kind == "timeout" and self.is_early(action)):
                fault = kind
        if fault:
            if fault not in self.check.faults or len(self.faults) >= self.check.faults_max:
                return None
            self.faults[len(self.actions)] = fault
            self.had_fault |= fault != "crash"
        if action.call:
            self.in_flight.pop(sent, None)
        self.actions.append(action)
        self.events.append(event)
        if kind == "loss":
            return []
        self.arrived[action] = event
        return self._send(action, self.handle(event))

    def _is_expected(self, event: Event, is_duplicate: bool) -> bool:
        call = self.processes[event.target].calls.get(event.call)
        # A quorum counts each node once.
        return call is not None and not (is_duplicate and call.need)

    def _send(self, cause: Action, outputs: list[Event]) -> list[Action]:
        new, calls = [], self._calls
        for event in outputs:
            kind, source, target, number = event[:4]
            if kind == "request":
                if (source, number) not in calls:
                    call = self._roots[cause.root] = self._roots.get(cause.root, 0) + 1
                    calls[source, number] = name = cause.root, call, event.payload.type.__name__
                    self._sent_at[cause.root, call] = len(self.actions) - 1
                    if (waiting := self.processes[source].calls.get(number)) and waiting.has_timeout:
                        new.append(Action("timeout", source, source, *name))
                        self.in_flight[new[-1]] = Event("timeout", source, source, number)
                action = Action("request", source, target, *calls[source, number])
            elif kind == "reply" and number in self.processes[target].calls:
                action = Action("reply", source, target, *calls[target, number])
                while action in self.in_flight or action in self.arrived:
                    action = action._replace(copy=action.copy + 1)
            else:
                continue
            self.in_flight[action] = event
            new.append(action)
        return new

    def sent_at(self, action: Action) -> int:
        """Return the index of the action that has made a message's call."""
        return self._sent_at[action.call_id]

    def is_awaited(self, action: Action) -> bool:
        """Return whether someone waits for a message that is in flight and can arrive, or for its reply."""
        event = self.in_flight.get(action)
        caller = action.source if action.kind == "request" else action.target
        return event is not None and action.target not in self.down and event.call in self.processes[caller].calls

    def is_early(self, timeout: Action) -> bool:
        """Return whether the replies could still come."""
        return any(
            one.root == timeout.root and one.kind != "timeout" and self.is_awaited(one) for one in self.in_flight
        )

    def play(self, actions: Sequence[Action]) -> "ScheduledRun":
        """Take the actions that are possible, up to a problem. For a message that wasn't sent, a similar one does."""
        named = set(actions)
        for action in actions:
            if self.problem:
                break
            self.program.work += 1
            if action.call and action.kind != "loss" and action not in self.in_flight and action not in self.arrived:
                alike = (one for one in reversed(self.in_flight) if one.is_like(action) and one not in named)
                self.take(next(alike, action))
            else:
                self.take(action)
        return self

    def rows(self) -> list[int]:
        """Return the row of each action, from 1 on. A row is a call with its replies, a timer, or a fault."""
        rows, row, last = [], 0, None
        for index, action in enumerate(self.actions):
            name = (self.sent_at(action), action.message, action.kind == "loss") if action.call else (index,)
            # An operation or a timer is in the row of its first call.
            row += name != last and not (last == name[:1] and action.kind == "request")
            rows.append(row)
            last = name
        return rows

    # The end of a run

    def finish(self, steps: int = FINISH_STEPS) -> "ScheduledRun":
        """Let the operations end in few steps: only deliver what someone waits for, the newest first."""
        for _ in range(steps):
            if self.problem or not self.history.pending:
                break
            awaited = [one for one in reversed(self.in_flight) if self.is_awaited(one)]
            awaited.sort(key=lambda one: (one.kind == "timeout", one.kind != "reply"))
            if not any(self.take(one) is not None for one in awaited):
                break
        return self

    def settle(self, patience: int = PATIENCE) -> "ScheduledRun":
        """Give everything its time, without more faults or operations, and judge the end. Can raise Undecided."""
        start, chance = len(self.actions), Chance(self.seed, "settling")
        waiting, idle, next_timer, timers = self.finish().history.pending, 0, TIMER_EVERY, 0
        converges, has_timer, was_converged = self.rubric.goal == "convergence", self.program.has_timer, False
        while not self.problem and idle < patience:
            if not (waiting or converges or (self.rubric.invariants and self.in_flight)):
                return self
            # Clients that keep outbidding each other are only unlucky (Fischer et al. 1985), so they take turns.
            alone = waiting[idle // TURN % len(waiting)].client if idle > TURN and waiting else ""
            is_quiet = not self._deliver(alone, chance)
            idle += 1
            if len(pending := self.history.pending) < len(waiting):
                waiting, idle, next_timer = pending, 0, TIMER_EVERY * len(self.nodes)
            if self.problem or not (is_quiet or idle > next_timer):
                continue
            if is_quiet and not has_timer:
                break
            if timers % len(self.nodes) == 0 and all(one.method in self.check.may_wait for one in waiting):
                # Equal disks have to last for a round of timers.
                is_converged = not converges or self._judge_disks() is None
                if is_converged and was_converged:
                    return self
                was_converged = is_converged
            next_timer = idle + TIMER_EVERY * len(self.nodes)
            if has_timer:
                # Elections need chance, or the nodes would depose each other forever.
                node = self.nodes[timers % len(self.nodes)] if converges else chance.pick(self.nodes)
                self.take(Action("timer", node, node, -1 - len(self.actions)))
                timers += 1
        if not self.problem:
            self.problem = self._judge_end(is_quiet=idle < patience)
            self.settles_at = start
            if self.problem and len(self.in_flight) > BACKLOG_MAX:
                raise Undecided
        return self

    def _deliver(self, alone: str, chance: Chance) -> bool:
        """Deliver the oldest message, or else let a call time out. Other clients than ``alone`` come last."""
        useless, timeouts, later, found = [], [], [], None
        for action in self.in_flight:
            if action.target in self.down or (action.kind != "request" and not self.is_awaited(action)):
                useless.append(action)
            elif action.kind == "timeout":
                timeouts.append(action)
            elif alone and action.target != alone and action.target not in self.nodes:
                later.append(action)
            else:
                found = action
                break
        for action in useless:
            del self.in_flight[action]
        due = [one for one in timeouts if not self.is_early(one)]
        if due and (found is None or chance.number() < 0.2):
            found = chance.pick(due)
        found = found or next(iter(later), None)
        return found is not None and self.take(found) is not None

    def _judge_disks(self) -> LabProblem | None:
        disks = {node: self.processes[node].disk for node in self.nodes if node not in self.down}
        self.program.work += len(disks)
        try:
            return self.program.run(judge_disks, self.history, disks) if disks else None
        except Mistake as mistake:
            return problem_of(mistake)

    def _judge_end(self, *, is_quiet: bool) -> LabProblem | None:
        for one in self.history.pending:
            if one.method not in self.check.may_wait:
                calls = [*self.processes[one.client].calls.values()]
                facts: dict[str, Fact] = {"client": one.client, "method": one.method}
                code = "exercise.problem.stuck" if is_quiet else "exercise.problem.endless"
                return LabProblem(code, facts, line=calls[-1].line if calls else 0, operation=one.number)
        return self._judge_disks() if self.rubric.goal == "convergence" else None
