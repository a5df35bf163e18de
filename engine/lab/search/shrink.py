"""Make a failing run short and easy to read: delete from it (Zeller and Hildebrandt 2002), vary it, and sort it."""

from collections.abc import Callable, Hashable, Sequence
from contextlib import suppress
from itertools import groupby

from msgspec import structs

from engine.lab.runtime.data import Payload
from engine.lab.runtime.exercise import Check
from engine.lab.runtime.goals import Undecided
from engine.lab.runtime.process import Event
from engine.lab.search.run import Action, Chance, ScheduledRun
from engine.lab.search.scheduler import VALUES, Scheduler

# In steps. A run that has few rows after deleting gets no more work, so that a beginner's first failure shows quickly.
BUDGET = 150_000
STEPS_PER_ROW = 6_000
ROWS_GOOD_ENOUGH = 6
# A run that doesn't end is tried many times, so it gets less time to settle. The final replay has the full patience.
SHORT_PATIENCE = 150


def chosen(run: ScheduledRun) -> list[Action]:
    """Return the actions that lead to a run's problem. If that's about its end, the others follow from these."""
    return run.actions[: run.settles_at]


def _cost(run: ScheduledRun) -> tuple[int, ...]:
    count = len(chosen(run))
    return len(run.nodes), run.rows()[count - 1] if count else 0, len(run.faults), count


def _kind(run: ScheduledRun) -> str:
    """One wrong read is as good as another."""
    code = run.problem.code if run.problem else ""
    return "read" if code.startswith("exercise.read.") else code


class Shrinker:
    """Finds a run with the same kind of problem and fewer rows. Each candidate runs on fresh processes."""

    def __init__(self, run: ScheduledRun, sizes: Sequence[int]) -> None:
        self.best, self.cost, self.sizes = run, _cost(run), sizes
        self._kind, self._settles = _kind(run), run.settles_at is not None
        self._stop = run.program.work + BUDGET

    def shrink(self) -> ScheduledRun:
        self._delete()
        self._sort()
        chance, program = Chance(0, "shrinking"), self.best.program
        since = program.work
        while program.work < min(
            self._stop, since + STEPS_PER_ROW * (self.cost[1] - ROWS_GOOD_ENOUGH + ROWS_GOOD_ENOUGH * self._is_large)
        ):
            with suppress(Undecided):
                self._vary(chance)
        self._stop = program.work + BUDGET // 10
        self._sort()
        self._rename()
        if self._settles:
            self._take_turns()
        return self.best

    @property
    def _is_large(self) -> bool:
        return len(self.best.nodes) > min(self.sizes)

    def _fails(self, run: ScheduledRun) -> bool:
        if not run.problem:
            run.settle(SHORT_PATIENCE) if self._settles else run.finish(12)
        return _kind(run) == self._kind

    def _offer(self, actions: Sequence[Action], *, takes_ties: bool = False) -> bool:
        if self.best.program.work > self._stop:
            return False
        with suppress(Undecided):
            run = self.best.again().play(actions)
            if self._fails(run) and ((cost := _cost(run)) < self.cost or (takes_ties and cost == self.cost)):
                self.best, self.cost = run, cost
                return True
        return False

    def _without(self, group: Callable[[Action], Hashable]) -> None:
        """Remove half of the groups of actions, then a quarter, and so on, down to single ones."""
        names = list(dict.fromkeys(map(group, chosen(self.best))))
        width = max(1, len(names) // 2)
        while width:
            for end in range(len(names), 0, -width):
                gone, actions = set(names[max(0, end - width) : end]), chosen(self.best)
                if len(kept := [one for one in actions if group(one) not in gone]) < len(actions):
                    self._offer(kept)
            left = set(map(group, chosen(self.best)))
            names, width = [name for name in names if name in left], width // 2

    def _delete(self) -> None:
        cost = None
        while cost != self.cost:
            cost = self.cost
            self._without(lambda action: action.root)
            self._without(lambda action: action.call_id)
            for index in reversed(range(len(chosen(self.best)))):
                if index < len(actions := chosen(self.best)):
                    self._offer(actions[:index] + actions[index + 1 :])

    def _vary(self, chance: Chance) -> None:
        """Deleting gets stuck. So change the run in one way, and if it still fails, delete again."""
        best, luck = self.best, chance.number()
        actions, check = chosen(best), best.check
        cut = int(chance.number() * len(actions))
        gone = {chance.pick(actions).root for _ in range(chance.pick((0, 1, 1, 2)))}
        if luck < 0.35 and len(best.nodes) > 1:
            # Two nodes trade places, in one call or from there on.
            one, other = chance.shuffled(best.nodes)[:2]
            names, call = {one: other, other: one}, actions[cut].call_id
            actions[cut:] = [
                each._replace(source=names.get(each.source, each.source), target=names.get(each.target, each.target))
                if luck < 0.15 or each.call_id == call
                else each
                for each in actions[cut:]
            ]
            run = best.again().play([each for each in actions if each.root not in gone])
        else:
            # A new ending, or a whole new run with these operations, perhaps on fewer nodes.
            if self._is_large and luck < 0.8:
                cut, gone, check = 0, set(), structs.replace(check, nodes=min(self.sizes))
            run = self._with_new_ending(check, [each for each in actions[:cut] if each.root not in gone], gone, chance)
        if self._fails(run) and chosen(run) != chosen(best):
            other = Shrinker(run, self.sizes)
            other._stop = self._stop
            if other.cost < self.cost or chance.number() < 0.3:
                other._delete()
                other._sort()
            if other.cost <= self.cost:
                self.best, self.cost = other.best, other.cost

    def _with_new_ending(self, check: Check, start: list[Action], gone: set[int], chance: Chance) -> ScheduledRun:
        run = self.best.again(check).play(start)
        invokes = [
            Event("invoke", one.source, one.target, one.root, one.operation)
            for one in self.best.actions
            if one.kind == "invoke" and one.root not in gone and one.root not in run.history.operations
        ]
        return Scheduler(run, invokes, chance, may_overtake=True).explore(
            2 * (len(chosen(self.best)) - len(start)) + 10
        )

    def _sort(self) -> None:
        """Keep the actions of each call together, and those of each operation."""
        cost = None
        while cost != self.cost:
            cost = self.cost
            self._gather(lambda action: (action.root, max(1, action.call)))
            self._gather(lambda action: action.root)
            self._gather(lambda action: (action.root, max(1, action.call)))
        order = {"request": 1, "reply": 2, "timeout": 3}
        calls = groupby(chosen(self.best), lambda action: action.call_id)
        actions = [
            one
            for _, some in calls
            for one in sorted(some, key=lambda one: (order.get(one.kind, 0), one.source, one.target))
        ]
        self._offer(actions, takes_ties=True)

    def _gather(self, group: Callable[[Action], Hashable]) -> None:
        """Move each stretch of a group up to the stretch before it, or else move that one down."""
        index = 1
        while index < len(stretches := [[*some] for _, some in groupby(chosen(self.best), group)]):
            name = group(stretches[index][0])
            before = next((at for at in reversed(range(index)) if group(stretches[at][0]) == name), None)
            if before is not None:
                head, between, tail = stretches[:before], stretches[before + 1 : index], stretches[index + 1 :]
                both = [stretches[before], stretches[index]]
                orders = (head + both + between + tail, head + between + both + tail)
                if any(self._offer([one for some in order for one in some], takes_ties=True) for order in orders):
                    index -= len([*groupby(chosen(self.best), group)]) < len(stretches)
            index += 1

    def _take_turns(self) -> None:
        """Deleting leaves it to the settling to end the operations. It's clearer if each ends before the next one."""
        with suppress(Undecided):
            run = self.best.again()
            for action in chosen(self.best):
                if not run.problem and action not in run.arrived and run.take(action) and action.kind == "invoke":
                    run.finish()
            if self._fails(run) and len(run.faults) <= len(self.best.faults):
                self.best = run

    def _rename(self) -> None:
        """Use values that have colors, in the same alphabetical order."""
        values = sorted(self.best.written)
        if len(values) <= len(VALUES) and any(value[:-1] in VALUES for value in values):
            names = dict(zip(values, sorted(VALUES[: len(values)]), strict=True))
            actions = [
                one._replace(operation=Payload(tuple(names.get(part, part) for part in one.operation.value)))
                if one.kind == "invoke"
                else one
                for one in chosen(self.best)
            ]
            self._offer(actions, takes_ties=True)
