"""Choose the actions of a run at random: operations, deliveries, timers, and faults.

Most bugs need few events in a special order, and a uniform choice among all messages rarely finds it. So this delivers
a call to just enough nodes, and leaves the rest in flight, or stalls it halfway. Only then does it choose what's next.
Each run draws its own rates, as in swarm testing (Groce et al. 2012).

A new message is either *urgent* or *held*. Urgent ones arrive next, the newest first. A held one waits until it's
chosen. A message is *awaited* while its caller still waits for the replies to that call.

A *call* is one request to some nodes, with their replies. An action's *root* is the number of the operation, the timer,
or the fault that has led to it.
"""

from collections import defaultdict
from collections.abc import Callable, Sequence
from itertools import groupby
from operator import attrgetter
from typing import Literal

from engine.lab.runtime.process import Event
from engine.lab.search.chance import Chance
from engine.lab.search.run import Action, ScheduledRun
from engine.lab.search.settling import settle

STEPS_PER_OPERATION = 60
# A run ends after this many choices in a row that weren't possible.
MISSES_MAX = 60
# The roots of timers and faults start this far above the run's, so that they never collide with an operation's.
ROOT_GAP = 1000

# All numbers below were tuned by hand. After a change, `make bench NAME=lab` shows which wrong protocols pass.
# How many of the latest held messages count as recent.
HELD_WINDOW = 32
# How many of the latest actions count, to find a busy node, a call that is counting, and a request to duplicate.
BUSY_NODE_WINDOW = 8
COUNTING_WINDOW = 4
DUPLICATE_WINDOW = 24
# If operations may overtake each other, any of this many can start next.
OVERTAKING_WINDOW = 4

# How often all nodes restart: before the last operation, and in place of one node's fault.
FINAL_RESTART_RATE = 0.3
RESTART_ALL_RATE = 0.15
# How often a late request follows a restart, is picked from the recent ones, and is picked from those with a value.
LATE_AFTER_RESTART_RATE = 0.5
LATE_RECENT_RATE = 0.7
LATE_WITH_VALUE_RATE = 0.7
# How often a loss hits a request that its sender waits for, if there's no other.
AWAITED_LOSS_RATE = 0.2
# How often other things can happen during a sleep.
LONG_SLEEP_RATE = 0.5

# A run picks one option from each of these. A repeated option is more likely.
# How often a call reaches too few nodes, or all of them.
STALL_RATES = (0, 0.05, 0.2, 0.4, 0.7)
REACH_ALL_RATES = (0, 0, 0.15, 0.5)
# How often something else goes before an urgent message, and how often a reply is held.
INTERRUPT_RATES = (0.01, 0.01, 0.1, 0.3)
SLOW_REPLY_RATES = (0, 0, 0.2)
# How many choices follow the last operation.
EXTRA_CHOICES = (0, 10, 50)
# How likely each kind of action is, compared with the others.
INVOKE_WEIGHTS = (2, 5, 20)
AWAITED_MESSAGE_WEIGHTS = (0.3, 2)
LATE_REQUEST_WEIGHTS = (0.5, 2, 5)
TIMER_WEIGHTS = (1, 3, 6)
TIMEOUT_WEIGHTS = (0.5, 3)
NODE_FAULT_WEIGHTS = (0.3, 1, 4)
MESSAGE_FAULT_WEIGHTS = (1, 3)


class Scheduler:
    """Continues a run at random.

    Args:
        invokes: The operations that haven't started yet.
        may_overtake: Whether an operation can start before an earlier one of a client that is busy.
    """

    def __init__(self, run: ScheduledRun, invokes: Sequence[Event], chance: Chance, *, may_overtake: bool) -> None:
        self.run = run
        self.invokes = list(invokes)
        self.chance = chance
        self.may_overtake = may_overtake
        self._urgent: list[Action] = []
        self._held = list(run.in_flight)
        self._last_root = max((action.root for action in run.actions), default=0) + ROOT_GAP
        self._node_faults: list[Literal["restart", "crash"]] = [
            fault for fault in ("restart", "crash") if fault in run.check.faults
        ]
        self._message_faults = [fault for fault in ("duplicate", "loss") if fault in run.check.faults]

        self._stall_rates_by_message = defaultdict[str, float](lambda: chance.pick(STALL_RATES))
        self._reach_all_rate = chance.pick(REACH_ALL_RATES)
        self._interrupt_rate = chance.pick(INTERRUPT_RATES)
        self._slow_reply_rate = chance.pick(SLOW_REPLY_RATES)
        self._weights = self._draw_weights()
        self._total_weight = sum(self._weights.values())

        self._extra_choices = chance.pick(EXTRA_CHOICES)
        # Only gossip and invariants depend on what happens after the last operation.
        if run.rubric.goal != "convergence" and not run.rubric.invariants:
            self._extra_choices = 0
        # Until the faults are used up, an outage cuts off these nodes: none, one, or all of them.
        outages = [(), (), *((node,) for node in run.nodes), run.nodes]
        self._cut_off_nodes = chance.pick(outages) if "loss" in run.check.faults else ()

    def _draw_weights(self) -> dict[Callable[[], Action | None], float]:
        """Return the methods that can choose an action in this run, each with a random weight."""
        pick = self.chance.pick
        weights: dict[Callable[[], Action | None], float] = {
            self._choose_invoke: pick(INVOKE_WEIGHTS),
            self._choose_awaited_message: pick(AWAITED_MESSAGE_WEIGHTS),
            self._choose_late_request: pick(LATE_REQUEST_WEIGHTS),
            self._choose_timer: pick(TIMER_WEIGHTS),
            self._choose_timeout: pick(TIMEOUT_WEIGHTS),
            self._choose_node_fault: pick(NODE_FAULT_WEIGHTS),
            self._choose_message_fault: pick(MESSAGE_FAULT_WEIGHTS),
        }
        if not self.run.program.has_timer:
            del weights[self._choose_timer]
        if not self._node_faults:
            del weights[self._choose_node_fault]
        if not self._message_faults:
            del weights[self._choose_message_fault]
        return weights

    def complete(self) -> None:
        """Explore, and then let the run settle. Can raise Undecided."""
        self.explore(STEPS_PER_OPERATION * len(self.invokes))
        if self._cut_off_nodes and self.run.program.has_timer:
            self._prolong_outage()
        settle(self.run)

    def _prolong_outage(self) -> None:
        """Let the timers fire during the outage, for as long as it can last. That outlasts a node that stops trying."""
        run = self.run
        for _ in range(run.faults_left):
            timers = [Action("timer", node, node, self._new_root()) for node in run.nodes]
            for action in [*run.in_flight, *timers]:
                if run.problem or run.faults_left == 0:
                    return
                run.take(action.as_loss() if self._is_lost_in_outage(action) else action)

    def _is_lost_in_outage(self, action: Action) -> bool:
        """Return whether the outage hits a message. It spares what a client waits for, so that writes still begin."""
        if action.kind != "request" or action.target not in self._cut_off_nodes or self.run.faults_left == 0:
            return False
        return action.source in self.run.nodes or not self.run.is_awaited(action)

    def explore(self, steps: int) -> None:
        """Continue until the operations end, nothing can happen, or the steps are used up. Can raise Undecided."""
        run = self.run
        actions_max = len(run.actions) + steps
        misses = 0
        while not run.problem and misses < MISSES_MAX and len(run.actions) < actions_max:
            if not self.invokes and not run.history.open:
                if self._extra_choices == 0:
                    return
                self._extra_choices -= 1

            action = self._choose()
            new_actions = run.take(action) if action else None
            if action is None or new_actions is None:
                misses += 1
                continue

            misses = 0
            if new_actions:
                self._plan(new_actions)
            elif action.kind == "restart" and self.chance.random() < LATE_AFTER_RESTART_RATE:
                late_request = self._choose_late_request()
                if late_request:
                    self._urgent.append(late_request)

    # New messages

    def _plan(self, new_actions: list[Action]) -> None:
        """Decide which new messages are urgent, and hold the others."""
        for (kind, _), actions in groupby(new_actions, attrgetter("kind", "call")):
            hold_rate = LONG_SLEEP_RATE if kind == "wake" else self._slow_reply_rate
            if kind == "request":
                self._plan_requests(list(actions))
            elif kind == "timeout" or self.chance.random() < hold_rate:
                self._held.extend(actions)
            else:
                self._urgent.extend(actions)

    def _plan_requests(self, requests: list[Action]) -> None:
        """Decide which nodes one call reaches promptly: usually just enough, and sometimes too few, or all."""
        if self._cut_off_nodes:
            lost = [request for request in requests if self._is_lost_in_outage(request)]
            self._urgent += [request.as_loss() for request in lost]
            requests = [request for request in requests if request not in lost]
            if not requests:
                return

        run = self.run
        first = requests[0]
        open_call = run.processes[first.source].calls.get(run.in_flight[first].call)
        majority = len(run.nodes) // 2 + 1
        enough = open_call.need if open_call and open_call.need else min(len(requests), majority)
        if self.chance.random() < self._stall_rates_by_message[first.message]:
            too_few = self.chance.pick((0, 1, 1, enough - 1))
            count = min(too_few, enough - 1)
        elif self.chance.random() < self._reach_all_rate:
            count = len(requests)
        else:
            count = enough

        shuffled = self.chance.shuffled(requests)
        self._urgent += shuffled[:count]
        self._held += shuffled[count:]

    def _release_any(self, candidates: list[Action]) -> Action | None:
        """Pick one of some held messages, and stop holding it."""
        if not candidates:
            return None
        action = self.chance.pick(candidates)
        self._held.remove(action)
        return action

    # Choices. Each returns an action for the caller to take, or None if it finds none.

    def _choose(self) -> Action | None:
        """Usually choose the newest urgent action. Otherwise, pick a kind of action by its weight."""
        if self._urgent and self.chance.random() > self._interrupt_rate:
            return self._urgent.pop()
        remaining_weight = self.chance.random() * self._total_weight
        for choose, weight in self._weights.items():
            remaining_weight -= weight
            if remaining_weight < 0:
                return choose()
        return None

    def _choose_invoke(self) -> Action | None:
        """Choose the next operation that can start. Before the last one, sometimes restart all nodes instead."""
        history = self.run.history
        self.invokes = [invoke for invoke in self.invokes if not history.has_retired(invoke.source)]

        # The last operation is often a read, which can show what has survived.
        is_last = len(self.invokes) == 1 and not history.open
        if is_last and self.chance.random() < FINAL_RESTART_RATE and self._can_restart_all():
            return self._restart_all()

        window = OVERTAKING_WINDOW if self.may_overtake else 1
        # Each client's own operations stay in their order.
        blocked_clients: set[str] = set()
        for invoke in self.invokes[:window]:
            client = invoke.source
            if client not in blocked_clients and history.allows(invoke, self.run.check.overlap):
                self.invokes.remove(invoke)
                return Action("invoke", client, client, invoke.call, operation=invoke.payload)
            blocked_clients.add(client)
        return None

    def _choose_awaited_message(self) -> Action | None:
        """Choose a recent held message that someone waits for, so that a stalled call continues."""
        recent = self._held[-HELD_WINDOW:]
        awaited = [action for action in recent if action.kind != "timeout" and self.run.is_awaited(action)]
        return self._release_any(awaited)

    def _choose_late_request(self) -> Action | None:
        """Choose a held request that is likely to do harm, or else the oldest held action."""
        run = self.run
        held = self._held[-HELD_WINDOW:] if self.chance.random() < LATE_RECENT_RATE else self._held
        requests = [action for action in held if action.kind == "request"]

        # A late request matters most if its node has just restarted, or if it has a value.
        if run.actions and run.actions[-1].kind == "restart":
            restarted_node = run.actions[-1].target
            requests = [request for request in requests if request.target == restarted_node]
        if self.chance.random() < LATE_WITH_VALUE_RATE and requests:
            requests = run.with_written_value(requests) or requests
        return self._release_any(requests or self._held[:1])

    def _choose_timeout(self) -> Action | None:
        """Choose the timeout of a recent call that is still open. It stays held, since the run may refuse it now."""
        recent = self._held[-HELD_WINDOW:]
        timeouts = [action for action in recent if action.kind == "timeout" and self.run.is_awaited(action)]
        return self.chance.pick(timeouts) if timeouts else None

    def _choose_timer(self) -> Action:
        node = self.chance.pick(self.run.nodes)
        return Action("timer", node, node, self._new_root())

    def _choose_node_fault(self) -> Action:
        """Choose a restart or a crash, most likely of a node that has just handled a request, or restart all nodes."""
        root = self._new_root()
        if self.chance.random() < RESTART_ALL_RATE and self._can_restart_all():
            return self._restart_all()

        # A node that has done nothing has nothing to lose.
        busy_nodes = [action.target for action in self.run.actions[-BUSY_NODE_WINDOW:] if action.kind == "request"]
        any_node = self.chance.pick(self.run.nodes)
        node = self.chance.pick([*busy_nodes, any_node])
        return Action(self.chance.pick(self._node_faults), node, node, root)

    def _choose_message_fault(self) -> Action | None:
        fault = self.chance.pick(self._message_faults)
        return self._choose_duplicate() if fault == "duplicate" else self._choose_loss()

    def _choose_duplicate(self) -> Action | None:
        """Choose a message that has arrived recently, so that it arrives again."""
        run = self.run
        # A duplicate matters most while its call is counting replies.
        counting_calls = {action.call_id for action in self._held[-COUNTING_WINDOW:] if run.is_awaited(action)}
        latest_messages = [action for action in run.actions[-COUNTING_WINDOW:] if action.kind in ("request", "reply")]
        candidates = [message for message in latest_messages if message.call_id in counting_calls]
        if not candidates:
            # An older request can undo something newer.
            candidates = [action for action in run.actions[-DUPLICATE_WINDOW:] if action.kind == "request"]
        return self.chance.pick(candidates or [None])

    def _choose_loss(self) -> Action | None:
        """Choose the loss of a held request. It's rarely an awaited one, since its client could then do no more."""
        requests = [action for action in self._held if action.kind == "request"]
        candidates = [request for request in requests if not self.run.is_awaited(request)]
        if not candidates and self.chance.random() < AWAITED_LOSS_RATE:
            candidates = requests[:1]
        request = self._release_any(candidates)
        return request.as_loss() if request else None

    def _can_restart_all(self) -> bool:
        return "restart" in self.run.check.faults and self.run.faults_left >= len(self.run.nodes)

    def _restart_all(self) -> Action:
        """Return one node's restart, and make those of all others urgent. That erases what was only in memory."""
        for node in self.run.nodes:
            self._urgent.append(Action("restart", node, node, self._new_root()))
        return self._urgent.pop()

    def _new_root(self) -> int:
        """Return an unused number to identify a timer or a fault, and the messages that it causes."""
        self._last_root += 1
        return self._last_root
