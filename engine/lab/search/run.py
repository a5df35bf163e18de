"""A run is a list of actions, such as starting an operation, delivering a message, or restarting a node.

A call is one request to some nodes, with their replies. It's open for as long as its caller waits for them.
"""

from collections.abc import Sequence
from typing import Literal, NamedTuple

from engine.lab.runtime.data import Payload
from engine.lab.runtime.exercise import Check, Fault, Rubric
from engine.lab.runtime.process import NOTHING, Event
from engine.lab.runtime.process_group import ProcessGroup
from engine.lab.runtime.program import Program


class Action(NamedTuple):
    """One choice of a scheduler.

    A message is named after its cause, not its position, so that its name still fits once other actions are removed.

    Attributes:
        root: The number of the operation, the timer, or the fault that has led to this action.
        call: Numbers the calls that have this root. It's 0 if the action isn't about a call.
        message: The type of that call's request. Without one, it's the function of asyncio that waits.
        copy: Tells the replies to duplicates apart.
        operation: The payload of an ``invoke``.
    """

    kind: Literal["invoke", "timer", "restart", "crash", "request", "reply", "timeout", "wake", "loss"]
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

    def is_like(self, other: Action) -> bool:
        """Return whether two actions have the same kind, source, target, and type of message."""
        has_same_route = self.source == other.source and self.target == other.target
        return has_same_route and self.kind == other.kind and self.message == other.message

    def as_loss(self) -> Action:
        """Return the action that loses this request, instead of delivering it."""
        return self._replace(kind="loss")


class ScheduledRun(ProcessGroup):
    """A cluster with its network. The caller chooses each action, within the bounds of the check.

    Attributes:
        in_flight: The messages that haven't arrived, and the timeouts and wakes that can happen, from the oldest on.
        arrived: The actions that have reached their processes. Taking a message again makes it a duplicate.
        actions: Those taken so far. Each has its event in ``events``, and its fault in ``faults``, by its index.
        settles_at: The index of the action from which the run was left to end, without more faults or operations.
            It's None unless the run was judged by that end.
    """

    def __init__(self, program: Program, rubric: Rubric, check: Check, seed: int = 0) -> None:
        super().__init__(program, rubric, check, seed)
        self.in_flight: dict[Action, Event] = {}
        self.arrived: dict[Action, Event] = {}
        self.actions: list[Action] = []
        self.events: list[Event] = []
        self.faults: dict[int, Fault] = {}
        self.settles_at: int | None = None
        self._call_counts_by_root: dict[int, int] = {}
        # From a call's name in events, (caller, number), to its name in actions, (root, call, message).
        self._call_names: dict[tuple[str, int], tuple[int, int, str]] = {}
        self._sent_at: dict[tuple[int, int], int] = {}

    def fresh(self, check: Check | None = None) -> ScheduledRun:
        """Return a run with the same code and seed, in which nothing has happened yet."""
        return ScheduledRun(self.program, self.rubric, check or self.check, self.seed)

    @property
    def schedule(self) -> list[Action]:
        """A new list of the actions that lead to the problem, without those of settling, which follow from these."""
        return self.actions[: self.settles_at]

    @property
    def faults_left(self) -> int:
        return self.check.faults_max - len(self.faults)

    def take(self, action: Action) -> list[Action] | None:
        """Take an action, and return those that it makes possible. Return None if it's impossible or does nothing.

        Raises Undecided, or Mistake if a client can't start or the exercise has an error.
        """
        if action.target in self.down:
            return None
        event = self._message_event(action) if action.call else self._local_event(action)
        if event is None:
            return None

        fault = self._fault_of(action)
        if fault:
            if fault not in self.check.faults or self.faults_left <= 0:
                return None
            self.faults[len(self.actions)] = fault
            # A protocol has to work while a minority is down, so that's no reason for an operation to give up.
            if fault != "crash":
                self.had_fault = True

        self.actions.append(action)
        self.events.append(event)
        if fault == "loss":
            del self.in_flight[action._replace(kind="request")]
            return []
        self.in_flight.pop(action, None)
        self.arrived[action] = event
        outputs = self.handle(event)
        return self._put_in_flight(outputs, action.root)

    def _local_event(self, action: Action) -> Event | None:
        """Return the event of an invoke, a timer, a restart, or a crash, or None if the check doesn't allow it now."""
        event = Event(action.kind, action.target, action.target, action.root, action.operation)  # type: ignore[arg-type]
        if action.kind == "invoke" and not self.history.allows(event, self.check.overlap):
            return None
        if action.kind == "crash" and len(self.down) >= self.check.down_max:
            return None
        return event

    def _message_event(self, action: Action) -> Event | None:
        """Return the message or the timeout that an action is about, or None if it wasn't sent or would be ignored."""
        if action.kind == "loss":
            return self.in_flight.get(action._replace(kind="request"))
        event = self.in_flight.get(action)
        is_duplicate = event is None
        if is_duplicate:
            event = self.arrived.get(action)
        if event is None or action.kind == "request":
            return event

        # Anything but a request needs an open call, and a quorum counts each node once.
        call = self.processes[event.target].calls.get(event.call)
        if call is None or (is_duplicate and call.need):
            return None
        return event

    def _fault_of(self, action: Action) -> Fault | None:
        """Return the fault that a possible action would count as, or None if it's normal."""
        kind = action.kind
        if kind in ("restart", "crash", "loss"):
            return kind
        if kind == "timeout" and self.is_early(action):
            return "timeout"
        if action.call and action not in self.in_flight:
            return "duplicate"
        return None

    def _put_in_flight(self, outputs: list[Event], root: int) -> list[Action]:
        """Send the requests, and the replies that someone waits for. Return their actions, and any new alarms."""
        new_actions = []
        for event in outputs:
            kind, source, target, call = event[:4]
            if kind == "request":
                if (source, call) not in self._call_names:
                    self._name_call(event, root, event.payload.type.__name__)
                    new_actions += self._put_timeout_in_flight(source, call)
                action = Action("request", source, target, *self._call_names[source, call])
            elif kind in ("wake", "timeout"):
                self._name_call(event, root, event.payload.value)
                action = Action(kind, source, target, *self._call_names[source, call])
            elif kind == "reply" and call in self.processes[target].calls:
                action = Action("reply", source, target, *self._call_names[target, call])
                # A request that arrives twice gets two replies.
                while action in self.in_flight or action in self.arrived:
                    action = action._replace(copy=action.copy + 1)
            else:
                continue
            self.in_flight[action] = event
            new_actions.append(action)
        return new_actions

    def _name_call(self, first_output: Event, root: int, message: str) -> None:
        """Give a new call the name that it has in actions."""
        number = self._call_counts_by_root.get(root, 0) + 1
        self._call_counts_by_root[root] = number
        self._call_names[first_output.source, first_output.call] = (root, number, message)
        self._sent_at[root, number] = len(self.actions) - 1

    def _put_timeout_in_flight(self, caller: str, number: int) -> list[Action]:
        """If a new call can time out, put that in flight. Return its action, or none."""
        call = self.processes[caller].calls.get(number)
        if call is None or not call.has_timeout:
            return []
        timeout = Action("timeout", caller, caller, *self._call_names[caller, number])
        self.in_flight[timeout] = Event("timeout", caller, caller, number)
        return [timeout]

    def sent_at(self, action: Action) -> int:
        """Return the index of the action that has made a message's call."""
        return self._sent_at[action.call_id]

    def is_awaited(self, action: Action) -> bool:
        """Return whether a message is in flight, can arrive, and belongs to a call that is still open."""
        event = self.in_flight.get(action)
        if event is None or action.target in self.down:
            return False
        caller = action.source if action.kind == "request" else action.target
        return event.call in self.processes[caller].calls

    def with_written_value(self, requests: list[Action]) -> list[Action]:
        """Return those of some requests that are in flight, and carry a value that a client has written."""
        quoted_values = [repr(value) for value in self.written]
        carriers = []
        for request in requests:
            event = self.in_flight.get(request)
            if event is None:
                continue
            for value in quoted_values:
                if value in event.payload:
                    carriers.append(request)
                    break
        return carriers

    def is_early(self, timeout: Action) -> bool:
        """Return whether replies could still come, because something awaited with the same root is in flight."""
        for action in self.in_flight:
            if action.root != timeout.root or action.kind == "timeout":
                continue
            # A caller that polls is always asleep, and that brings no reply closer.
            is_own_sleep = action.kind == "wake" and action.target == timeout.target
            if not is_own_sleep and self.is_awaited(action):
                return True
        return False

    def play(self, actions: Sequence[Action]) -> ScheduledRun:
        """Take the actions that are possible, up to a problem, and return this run. It raises what ``take`` does.

        The list can be an edited one. If it has a message that wasn't sent in this run, a similar one takes its place.
        """
        planned = set(actions)
        for action in actions:
            if self.problem:
                break
            self.program.work += 1
            is_delivery = action.call and action.kind != "loss"
            if is_delivery and action not in self.in_flight and action not in self.arrived:
                self.take(self._substitute_for(action, planned))
            else:
                self.take(action)
        return self

    def _substitute_for(self, unsent: Action, planned: set[Action]) -> Action:
        """Return the newest message in flight that is like the unsent one and isn't planned, or else the unsent one."""
        for action in reversed(self.in_flight):
            if action.is_like(unsent) and action not in planned:
                return action
        return unsent

    def rows(self) -> list[int]:
        """Return each action's row in a chart, from 1 on. A row is a call with its replies, a timer, or a fault."""
        rows = []
        row = 0
        previous_topic = None
        for index, action in enumerate(self.actions):
            # Neighbors with the same topic share a row. An action without a call is its own topic.
            if action.call:
                sender_index = self.sent_at(action)
                topic = (sender_index, action.message, action.kind == "loss")
                # An operation or a timer also shares its row with its first call.
                follows_its_sender = action.kind == "request" and previous_topic == sender_index
                if topic != previous_topic and not follows_its_sender:
                    row += 1
            else:
                topic = index
                row += 1
            rows.append(row)
            previous_topic = topic
        return rows
