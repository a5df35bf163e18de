"""The states of a cluster that runs a learner's protocol, and the moves between them.

A process is a node or a client. A call is one request to some nodes, with their replies. The end of a sleep is like a
message from a process to itself.

What a process can do with its inbox is computed only once, so a move of the cluster is a few look-ups. For the same
reason, events and ended calls are replaced by IDs: small numbers, which are quick to hash.

Two reductions keep the states few. A quorum of replies arrives in one move, since the code can't see a part of it. And
a late request, which no one waits for anymore, is dropped if it would change nothing. That's an assumption about the
node's later states, which ``wrongly_dropped`` checks.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterator
from dataclasses import dataclass, field
from itertools import combinations
from typing import Any, NamedTuple, TypeAlias

from engine.lab.runtime.data import Mistake
from engine.lab.runtime.exercise import Check, Fault, Goal, invokes_of
from engine.lab.runtime.goals import ClientHistory, judge
from engine.lab.runtime.process import Event
from engine.lab.search.process_table import ProcessState, ProcessTable

CallId: TypeAlias = tuple[str, int]
"""A caller's name, and the number of one of its calls."""

State: TypeAlias = tuple[Any, ...]
"""A ProcessWithInbox for each node and then each client, the HistoryState, and how many faults may still happen.

It's a flat tuple, because the search spends most of its time copying and hashing these.
"""
PROCESSES = slice(-2)
HISTORY = -2
FAULTS_LEFT = -1


class Move(NamedTuple):
    """What one process does next: it handles ``events``, which is a ``fault`` unless that's None.

    Attributes:
        process_index: Where that process is in a State. ``after`` takes its place there.
        effects: Pairs of a process's index, and the ID of a message that it gets or of a call that has ended.
        history_ids: The IDs of its ``invoke`` and ``return`` events.
        read_only_call: Its call, if it only starts an operation, or answers a request without any change.
    """

    process_index: int
    events: tuple[Event, ...]
    fault: Fault | None
    after: ProcessWithInbox
    effects: tuple[tuple[int, int], ...] = ()
    history_ids: tuple[int, ...] = ()
    read_only_call: CallId | None = None
    is_mistake: bool = False

    @property
    def caller(self) -> str:
        """The process whose call or operation this move is about."""
        event = self.events[0]
        return event.source if event.kind == "request" else event.target


class Moves(NamedTuple):
    """The moves of a process, by what allows them. ``timeouts`` need no fault if nothing else can happen."""

    deliveries: list[Move]
    faults: list[Move]
    timeouts: list[Move]


@dataclass(eq=False, slots=True)
class ProcessWithInbox:
    """A process with the messages in flight to it. Equal ones are the same object, so they're quick to compare.

    Attributes:
        state: Is None if the node stays down.
        inbox: The IDs of the messages. No one waits for the ``late`` ones anymore.
    """

    state: ProcessState | None
    inbox: tuple[int, ...]
    late: frozenset[int]
    # These are caches, which StateSpace fills. Their keys are IDs.
    moves: Moves | None = None
    invoke_moves: dict[int, Move] = field(default_factory=dict)
    after_effect: dict[int, ProcessWithInbox] = field(default_factory=dict)


@dataclass(eq=False, slots=True)
class HistoryState:
    """The ``invoke`` and ``return`` events of a run, with what follows from them. Equal ones are the same object.

    Attributes:
        next_invoke: The operation that can start now, if one can: its client's index, and its event's ID.
        latest_client: The one that has started an operation last.
        is_waiting: Whether an operation is in progress that has to end.
        is_complete: Whether no operation is in progress, and none can start.
        is_wrong: Whether these events violate the goal.
        needs_fault: Whether an operation has given up, so that the run is only right after a fault.
        after_event: A cache of the histories that follow, by the ID of their next event.
    """

    events: tuple[Event, ...]
    next_invoke: tuple[int, int] | None
    latest_client: str
    is_waiting: bool
    is_complete: bool
    is_wrong: bool = False
    needs_fault: bool = False
    after_event: dict[int, HistoryState] = field(default_factory=dict)


def appended(events: tuple[Event, ...], event: Event) -> tuple[Event, ...]:
    """Add an event to a history, in a form that is the same for more runs.

    It loses its line, and neighbors of the same kind are sorted, because neither changes a verdict.
    """
    start = len(events)
    while start > 0 and events[start - 1].kind == event.kind:
        start -= 1
    same_kind = [*events[start:], event._replace(line=0)]
    return (*events[:start], *sorted(same_kind))


class StateSpace:
    """The states of one check. Its methods can raise OutOfSteps, Opaque, and Undecided.

    Args:
        kept_requests: The late requests that must not be dropped. With None, none is dropped.

    Attributes:
        has_timed_out: Whether a call could time out because no reply can come. That may also happen earlier, while
            other operations have messages in flight, so some orders are missing then.
    """

    def __init__(self, table: ProcessTable, goal: Goal, check: Check, kept_requests: set[Event] | None) -> None:
        self.table = table
        self.goal = goal
        self.check = check
        self.kept_requests = kept_requests
        self.has_timed_out = False

        self._invokes = invokes_of(check.operations)
        clients = dict.fromkeys(invoke.source for invoke in self._invokes)
        names = [*table.nodes, *clients]
        self._index_of = {name: index for index, name in enumerate(names)}

        self._ids: dict[Event | CallId, int] = {}
        self._by_id: list[Any] = []
        self._known_processes: dict[Hashable, ProcessWithInbox] = {}
        self._known_histories: dict[tuple[Event, ...], HistoryState] = {}
        # The states in which each request was dropped. A dict keeps their order, so every search does the same work.
        self._dropped_in: defaultdict[Event, dict[ProcessState, None]] = defaultdict(dict)
        self._crashed_node = ProcessWithInbox(None, (), frozenset())

        processes = [self._with_inbox(table.initial_state(name), (), frozenset()) for name in names]
        faults_left = check.faults_max if check.faults else 0
        self.initial: State = (*processes, self._history_state(()), faults_left)

    # The cluster

    def normal_moves(self, state: State) -> list[Move]:
        """Return what can happen next without a fault. Calls only time out once all messages have arrived."""
        moves: list[Move] = []
        for process in state[PROCESSES]:
            process_moves = process.moves or self._cache_moves(process)
            moves += process_moves.deliveries

        if not moves:
            for process in state[PROCESSES]:
                moves += process.moves.timeouts
            if moves:
                self.has_timed_out = True

        if state[HISTORY].next_invoke:
            client_index, invoke_id = state[HISTORY].next_invoke
            client = state[client_index]
            if invoke_id not in client.invoke_moves:
                client.invoke_moves[invoke_id] = self._move(client, (self._by_id[invoke_id],))
            moves.append(client.invoke_moves[invoke_id])
        return moves

    def fault_moves(self, state: State) -> list[Move]:
        """Return the faults that can happen next, within the check's limits."""
        if state[FAULTS_LEFT] == 0:
            return []
        moves: list[Move] = []
        for process in state[PROCESSES]:
            process_moves = process.moves or self._cache_moves(process)
            moves += process_moves.faults
        if state.count(self._crashed_node) >= self.check.down_max:
            return [move for move in moves if move.fault != "crash"]
        return moves

    def apply(self, state: State, move: Move) -> State:
        """Return the state after a move."""
        successor = list(state)
        successor[move.process_index] = move.after
        for index, effect_id in move.effects:
            process = successor[index]
            successor[index] = process.after_effect.get(effect_id) or self._cache_effect(process, effect_id)
        for event_id in move.history_ids:
            history = successor[HISTORY]
            successor[HISTORY] = history.after_event.get(event_id) or self._cache_next_history(history, event_id)
        if move.fault:
            successor[FAULTS_LEFT] -= 1
        return tuple(successor)

    def continues_operation(self, state: State, move: Move, previous: Move) -> bool:
        """Return False for a message of a client's call that has ended, or of another client than the current one."""
        event = move.events[0]
        caller = move.caller
        if event.kind not in ("request", "reply") or caller in self.table.nodes:
            return True

        current_client = previous.caller
        if current_client in self.table.nodes:
            current_client = state[HISTORY].latest_client
        if caller != current_client:
            return False
        client = state[self._index_of[caller]]
        return event.call in client.state.open_calls

    def is_wrong(self, state: State) -> bool:
        """Return whether the history violates the goal, or an operation has given up without a reason."""
        history = state[HISTORY]
        if history.is_wrong:
            return True
        if not history.needs_fault:
            return False
        # Any fault but a crash is a reason.
        fault_count: int = self.initial[FAULTS_LEFT] - state[FAULTS_LEFT]
        crash_count = state.count(self._crashed_node)
        return fault_count == crash_count

    def wrongly_dropped(self) -> set[Event]:
        """Return the dropped requests that would have had an effect on a later state of their node."""
        return {
            request
            for request, states in self._dropped_in.items()
            if not self.table.stays_read_only(list(states), request)
        }

    def _id_of(self, event_or_call: Event | CallId) -> int:
        """Return the ID of an event or a call. A new one gets the next free number."""
        if event_or_call not in self._ids:
            self._ids[event_or_call] = len(self._by_id)
            self._by_id.append(event_or_call)
        return self._ids[event_or_call]

    # Histories

    def _history_state(self, events: tuple[Event, ...]) -> HistoryState:
        """Return the only object for these events. A new one isn't judged yet."""
        if events not in self._known_histories:
            history = ClientHistory(events)
            next_invoke = self._next_invoke(history)
            self._known_histories[events] = HistoryState(
                events=events,
                next_invoke=next_invoke,
                latest_client=max(events, key=lambda event: event.call).source if events else "",
                is_waiting=any(operation.method not in self.check.may_wait for operation in history.pending),
                is_complete=next_invoke is None and not history.pending,
            )
        return self._known_histories[events]

    def _next_invoke(self, history: ClientHistory) -> tuple[int, int] | None:
        """If the check's next operation can start now, return its client's index and its event's ID."""
        for invoke in self._invokes:
            has_started = invoke.call in history.operations
            if has_started or history.has_retired(invoke.source):
                continue
            if not history.allows(invoke, self.check.overlap):
                return None
            return self._index_of[invoke.target], self._id_of(invoke)
        return None

    def _cache_next_history(self, before: HistoryState, event_id: int) -> HistoryState:
        """Return the history after one more event, and cache it. If an operation ends with that event, judge it."""
        event = self._by_id[event_id]
        after = self._history_state(appended(before.events, event))
        before.after_event[event_id] = after

        if event.kind == "return":
            history = ClientHistory(before.events)
            operation = history.add(event)
            # Runs with and without faults share this history, so it gets both verdicts.
            if judge(self.goal, self.check, history, operation, had_fault=True):
                after.is_wrong = True
            if event.outcome != "ok" and judge(self.goal, self.check, history, operation, had_fault=False):
                after.needs_fault = True
        return after

    # Inboxes

    def _with_inbox(self, state: ProcessState, inbox: tuple[int, ...], late: frozenset[int]) -> ProcessWithInbox:
        """Return the only object for a process with this inbox, without the messages that can't matter."""
        kept_ids = [message_id for message_id in inbox if self._keeps(state, message_id, is_late=message_id in late)]
        fields = (state, tuple(sorted(kept_ids)), late.intersection(kept_ids))
        if fields not in self._known_processes:
            self._known_processes[fields] = ProcessWithInbox(*fields)
        return self._known_processes[fields]

    def _keeps(self, state: ProcessState, message_id: int, is_late: bool) -> bool:
        """Return whether a message stays in the inbox. Note each request that doesn't, for ``wrongly_dropped``."""
        message = self._by_id[message_id]
        if message.kind != "request":
            return message.call in state.open_calls

        may_drop = is_late and self.kept_requests is not None and message not in self.kept_requests
        if may_drop and self.table.is_read_only(state, message):
            self._dropped_in[message][state] = None
            return False
        return True

    def _cache_effect(self, process: ProcessWithInbox, effect_id: int) -> ProcessWithInbox:
        """Return a process after an effect, and cache it.

        A message joins its inbox. A call that has ended makes its requests late. A node that is down ignores both.
        """
        effect = self._by_id[effect_id]
        if process.state is None:
            after = process
        elif isinstance(effect, Event):
            after = self._with_inbox(process.state, (*process.inbox, effect_id), process.late)
        else:
            late = set(process.late)
            for message_id in process.inbox:
                message = self._by_id[message_id]
                if message.kind == "request" and (message.source, message.call) == effect:
                    late.add(message_id)
            after = self._with_inbox(process.state, process.inbox, frozenset(late))
        process.after_effect[effect_id] = after
        return after

    def _distinct_messages(self, inbox: tuple[int, ...]) -> list[Event]:
        return [self._by_id[message_id] for message_id in dict.fromkeys(inbox)]

    def _inbox_without(self, inbox: tuple[int, ...], events: tuple[Event, ...]) -> tuple[int, ...]:
        """Remove one copy of each message among the events."""
        remaining = list(inbox)
        for event in events:
            if event.kind in ("request", "reply", "wake"):
                remaining.remove(self._ids[event])
        return tuple(remaining)

    # The moves of one process

    def _cache_moves(self, process: ProcessWithInbox) -> Moves:
        """Return everything that can happen to a process, other than a new operation, and cache it."""
        moves = Moves(deliveries=[], faults=[], timeouts=[])
        state = process.state
        if state is not None:
            for events in self._deliverable(state, process.inbox):
                moves.deliveries.append(self._move(process, events))
            for call in state.calls_with_timeout:
                timeout = Event("timeout", state.name, state.name, call)
                moves.timeouts.append(self._move(process, (timeout,)))
            for fault in self.check.faults:
                moves.faults.extend(self._moves_with_fault(process, fault, moves.timeouts))
        process.moves = moves
        return moves

    def _deliverable(self, state: ProcessState, inbox: tuple[int, ...]) -> Iterator[tuple[Event, ...]]:
        """Yield what can arrive in one move: a single message, or just enough replies for a quorum."""
        quorum_replies: defaultdict[tuple[int, int], list[Event]] = defaultdict(list)
        for message in self._distinct_messages(inbox):
            need = state.open_calls[message.call] if message.kind == "reply" else None
            if need:
                quorum_replies[message.call, need].append(message)
            else:
                yield (message,)

        for (_, need), replies in quorum_replies.items():
            for quorum in combinations(sorted(replies), need):
                # After a duplicate request, one node can have sent two different replies.
                senders = {reply.source for reply in quorum}
                if len(senders) == need:
                    yield quorum

    def _moves_with_fault(self, process: ProcessWithInbox, fault: Fault, timeouts: list[Move]) -> Iterator[Move]:
        """Yield each way in which one kind of fault can hit a process that is up."""
        state = process.state
        assert state is not None
        index = self._index_of[state.name]
        is_node = state.name in self.table.nodes

        match fault:
            case "timeout":
                for timeout in timeouts:
                    yield timeout._replace(fault=fault)
            case "restart" if is_node:
                restart = Event("restart", state.name, state.name)
                yield self._move(process, (restart,), fault)
            case "crash" if is_node:
                crash = Event("crash", state.name, state.name)
                yield Move(index, (crash,), fault, after=self._crashed_node)
            case "loss":
                for message in self._distinct_messages(process.inbox):
                    if message.kind == "request":
                        inbox = self._inbox_without(process.inbox, (message,))
                        yield Move(index, (message,), fault, after=self._with_inbox(state, inbox, process.late))
            case "duplicate":
                for message in self._distinct_messages(process.inbox):
                    # A quorum counts each node once, and a sleep only ends once.
                    is_for_quorum = message.kind != "request" and state.open_calls[message.call]
                    if not is_for_quorum:
                        yield self._move(process, (message,), fault)

    def _move(self, process: ProcessWithInbox, events: tuple[Event, ...], fault: Fault | None = None) -> Move:
        """Return the move in which a process that is up handles these events."""
        assert process.state is not None
        index = self._index_of[process.state.name]

        state = process.state
        outputs: list[Event] = []
        for event in events:
            transition = self.table.step(state, event)
            if isinstance(transition, Mistake):
                return Move(index, events, fault, after=process, is_mistake=True)
            state = transition.state
            outputs += transition.outputs

        first_event = events[0]
        read_only_call = None
        if first_event.kind == "invoke":
            read_only_call = (state.name, state.call_count)
        elif first_event.kind == "request" and state is process.state and not fault:
            read_only_call = (first_event.source, first_event.call)

        effects = self._effects(process.state, state, outputs)
        history_ids = tuple(self._id_of(event) for event in (*events, *outputs) if event.kind in ("invoke", "return"))
        # A duplicate stays in the inbox, so that it arrives again.
        inbox = process.inbox if fault == "duplicate" else self._inbox_without(process.inbox, events)
        after = self._with_inbox(state, inbox, process.late)
        return Move(index, events, fault, after, effects, history_ids, read_only_call)

    def _effects(self, before: ProcessState, after: ProcessState, outputs: list[Event]) -> tuple[tuple[int, int], ...]:
        """Return the effects of a move: each message goes to its target, and each call that has ended to all nodes."""
        messages = [output for output in outputs if output.kind != "return"]
        effects = [(self._index_of[message.target], self._id_of(message)) for message in messages]

        new_calls = range(before.call_count + 1, after.call_count + 1)
        for call in (*before.open_calls, *new_calls):
            if call not in after.open_calls:
                call_id = self._id_of((after.name, call))
                effects += [(node_index, call_id) for node_index in range(self.check.nodes)]
        return tuple(effects)
