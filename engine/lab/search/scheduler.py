"""Random runs.

Most bugs need few events in a special order, and a uniform choice among all messages rarely finds it. So this delivers
a call to just enough nodes, and leaves the rest in flight, or stalls it halfway. Only then does it choose what's next.
Each run draws its own rates, as in swarm testing (Groce et al. 2012).
"""

from collections import defaultdict
from collections.abc import Sequence
from itertools import groupby

from engine.lab.runtime.exercise import Check, Goal, LongRuns, Rubric
from engine.lab.runtime.process import Event
from engine.lab.search.run import Action, Chance, ScheduledRun

# These have colors on the page.
VALUES = ("apple", "plum", "mango", "pear", "berry", "cocoa", "lemon", "fig", "peach", "kiwi")
_MORE_VALUES = tuple(f"{value}{number}" for number in (2, 3) for value in VALUES)
STEPS_PER_OPERATION = 60
# How far back a duplicate, or most late messages, can be from.
RECENT = 8
# A run ends after this many choices in a row that weren't possible.
MISSES_MAX = 60

# These probabilities were tuned by hand. After a change, `make bench NAME=lab` shows which wrong protocols pass.
# The share of long runs that allow crashes, that allow each other fault, and that write the same values again.
CRASH_SHARE = 0.25
FAULT_SHARE = 0.6
REPEATED_VALUES_SHARE = 0.15
# How often all nodes restart: before the last operation, and in place of one node's fault.
FINAL_RESTART_RATE = 0.3
RESTART_ALL_RATE = 0.15
# How often a late request follows a restart, is picked from the recent ones, and is picked from those with a value.
LATE_AFTER_RESTART_RATE = 0.5
LATE_RECENT_RATE = 0.7
LATE_WITH_VALUE_RATE = 0.7
# How often a loss hits a request that its sender waits for, if there's no other.
AWAITED_LOSS_RATE = 0.2


def check_for(long_runs: LongRuns, rubric: Rubric, seed: int, chance: Chance) -> Check:
    """Draw the bounds of one long run."""
    operations = rubric.operations_of(long_runs, seed) if long_runs.workload else _workload(rubric.goal, chance)
    faults = [
        fault for fault in long_runs.faults if chance.number() < (CRASH_SHARE if fault == "crash" else FAULT_SHARE)
    ]
    most = min(long_runs.faults_max, chance.pick((2, 100, 100)))
    nodes = chance.pick(long_runs.nodes)
    return Check(long_runs.name, operations, nodes, faults, most, long_runs.overlap, long_runs.may_wait)


def _workload(goal: Goal, chance: Chance) -> list[str]:
    pick = chance.pick
    clients, values = "ABCD"[: pick((2, 3, 3, 4))], [*chance.shuffled(VALUES), *_MORE_VALUES]
    if goal == "agreement":
        return [f"{pick(clients)} propose x {value}" for value in values[: pick((3, 3, 4, 6))]]
    keys, values = pick(("x", "x", "x", "xy")), values[: pick((3, 4, 4, 5, 5, 6, 6, 8, 12, 25))]
    writes = 1 if goal == "convergence" else pick((0.3, 0.5, 0.7))
    if goal == "linearizability" and chance.number() < REPEATED_VALUES_SHARE:
        values = [pick(values[:2]) for _ in values]
    return [
        # A write at the very end would prove nothing.
        f"{pick(clients)} write {pick(keys)} {value}"
        if chance.number() < writes and (writes == 1 or number < len(values))
        else f"{pick(clients)} read {pick(keys)}"
        for number, value in enumerate(values, 1)
    ]


class Scheduler:
    """Continues a run at random.

    Args:
        may_overtake: Whether an operation can start before an earlier one of a client that is busy.
    """

    def __init__(self, run: ScheduledRun, invokes: Sequence[Event], chance: Chance, *, may_overtake: bool) -> None:
        self.run, self.invokes, self.chance, self.may_overtake = run, list(invokes), chance, may_overtake
        pick, faults = chance.pick, run.check.faults
        # For each type of message, how often a call stalls.
        self._stalls = defaultdict[str, float](lambda: pick((0, 0.05, 0.2, 0.4, 0.7)))
        self._reaches_all = pick((0, 0, 0.15, 0.5))
        self._switches, self._slow_replies = pick((0.01, 0.01, 0.1, 0.3)), pick((0, 0, 0.2))
        self._weights = {
            self._invoke: pick((2, 5, 20)),
            self._resume: pick((0.3, 2)),
            self._late: pick((0.5, 2, 5)),
            self._timer: pick((1, 3, 6)) * run.program.has_timer,
            self._timeout: pick((0.5, 3)),
            self._node_fault: pick((0.3, 1, 4)) * ("restart" in faults or "crash" in faults),
            self._message_fault: pick((1, 3)) * ("duplicate" in faults or "loss" in faults),
        }
        # Gossip and invariants also depend on what happens after the last operation.
        self._afterward = pick((0, 10, 50)) * (run.rubric.goal == "convergence" or bool(run.rubric.invariants))
        # Until the faults are used up, this node gets nothing that its sender doesn't wait for.
        self._cut_off = pick((*run.nodes, "", "")) if "loss" in faults else ""
        self._next: list[Action] = []
        self._held = list(run.in_flight)
        self._root = max((one.root for one in run.actions), default=0) + 1000

    def complete(self) -> ScheduledRun:
        """Explore, and then let the run settle. Can raise Undecided."""
        return self.explore(STEPS_PER_OPERATION * len(self.invokes)).settle()

    def explore(self, steps: int) -> ScheduledRun:
        """Continue until all operations have ended, nothing can happen, or the steps are used up."""
        run, number, history = self.run, self.chance.number, self.run.history
        total, misses = sum(self._weights.values()), 0
        limit = len(run.actions) + steps
        while not run.problem and misses < MISSES_MAX and len(run.actions) < limit:
            if not (self.invokes or history.open):
                if not self._afterward:
                    break
                self._afterward -= 1
            if self._next and number() > self._switches:
                action: Action | None = self._next.pop()
            else:
                luck, action = number() * total, None
                for choose, weight in self._weights.items():
                    if (luck := luck - weight) < 0:
                        action = choose()
                        break
            new = action and run.take(action)
            misses = misses + 1 if new is None else 0
            has_restarted = new is not None and action and action.kind == "restart"
            if new:
                self._sort(new)
            elif has_restarted and number() < LATE_AFTER_RESTART_RATE and (late := self._late()):
                self._next.append(late)
        return run

    def _sort(self, new: list[Action]) -> None:
        """Decide which new messages arrive next, and hold the others."""
        chance = self.chance
        for (kind, _), group in groupby(new, lambda one: (one.kind, one.call)):
            actions = list(group)
            if kind != "request":
                is_held = kind == "timeout" or chance.number() < self._slow_replies
                (self._held if is_held else self._next).extend(actions)
                continue
            call = self.run.processes[actions[0].source].calls.get(self.run.in_flight[actions[0]].call)
            if not call and len(self.run.faults) < self.run.check.faults_max and actions[0].target == self._cut_off:
                self._next.append(actions[0]._replace(kind="loss"))
                continue
            count = (call and call.need) or min(len(actions), len(self.run.nodes) // 2 + 1)
            if chance.number() < self._stalls[actions[0].message]:
                count = chance.pick((0, 1, 1, count - 1)) * (count > 1)
            elif chance.number() < self._reaches_all:
                count = len(actions)
            actions = chance.shuffled(actions)
            self._next += actions[:count]
            self._held += actions[count:]

    def _release(self, options: list[Action]) -> Action | None:
        if not options:
            return None
        self._held.remove(action := self.chance.pick(options))
        return action

    def _invoke(self) -> Action | None:
        history = self.run.history
        self.invokes = [one for one in self.invokes if not history.has_retired(one.source)]
        # The last operation is often a read, which can show what has survived.
        if (
            len(self.invokes) == 1
            and not history.open
            and self.chance.number() < FINAL_RESTART_RATE
            and (restart := self._restart_all())
        ):
            return restart
        waiting: set[str] = set()
        for event in self.invokes[: 4 if self.may_overtake else 1]:
            if event.source not in waiting and history.allows(event, self.run.check.overlap):
                self.invokes.remove(event)
                return Action("invoke", event.source, event.target, event.call, operation=event.payload)
            waiting.add(event.source)
        return None

    def _resume(self) -> Action | None:
        is_awaited = self.run.is_awaited
        return self._release([one for one in self._held[-4 * RECENT :] if one.kind != "timeout" and is_awaited(one)])

    def _late(self) -> Action | None:
        run, number = self.run, self.chance.number
        held = [one for one in self._held[-4 * RECENT if number() < LATE_RECENT_RATE else 0 :] if one.kind == "request"]
        # A late request matters most if it has a value, or if its node has just restarted.
        if run.actions and run.actions[-1].kind == "restart":
            held = [one for one in held if one.target == run.actions[-1].target]
        if number() < LATE_WITH_VALUE_RATE and (written := [repr(value) for value in run.written]):
            held = [
                one
                for one in held
                if one in run.in_flight and any(map(run.in_flight[one].payload.__contains__, written))
            ] or held
        return self._release(held or self._held[:1])

    def _timeout(self) -> Action | None:
        timeouts = [one for one in self._held[-4 * RECENT :] if one.kind == "timeout" and self.run.is_awaited(one)]
        return self.chance.pick(timeouts) if timeouts else None

    def _timer(self) -> Action:
        self._root += 1
        return Action("timer", node := self.chance.pick(self.run.nodes), node, self._root)

    def _restart_all(self) -> Action | None:
        """Restart every node, so that anything that was only in memory is lost. Return the first of these actions."""
        run, first = self.run, self._root + 1
        if "restart" not in run.check.faults or len(run.faults) + len(run.nodes) > run.check.faults_max:
            return None
        self._root += len(run.nodes)
        self._next += [Action("restart", node, node, root) for root, node in enumerate(run.nodes, first)]
        return self._next.pop()

    def _node_fault(self) -> Action:
        self._root += 1
        run, pick = self.run, self.chance.pick
        if self.chance.number() < RESTART_ALL_RATE and (restart := self._restart_all()):
            return restart
        # A node that has done nothing has nothing to lose.
        node = pick([one.target for one in run.actions[-RECENT:] if one.kind == "request"] + [pick(run.nodes)])
        return Action(pick([kind for kind in ("restart", "crash") if kind in run.check.faults]), node, node, self._root)

    def _message_fault(self) -> Action | None:
        run, pick = self.run, self.chance.pick
        if pick([kind for kind in ("duplicate", "loss") if kind in run.check.faults]) == "duplicate":
            arrived = [one for one in run.actions[-RECENT // 2 :] if one.kind in ("request", "reply")]
            # A duplicate matters most while its call is counting, or after something newer has arrived.
            counted = [
                one
                for one in arrived
                if any(run.is_awaited(held) for held in self._held[-4:] if held.call_id == one.call_id)
            ]
            return pick(counted or [one for one in run.actions[-3 * RECENT :] if one.kind == "request"] or [None])
        requests = [one for one in self._held if one.kind == "request"]
        # Without its request, a client can do no more.
        lost = self._release(
            [one for one in requests if not run.is_awaited(one)] or requests[: self.chance.number() < AWAITED_LOSS_RATE]
        )
        return lost and lost._replace(kind="loss")
