"""Learners who make random moves, and then follow the hints.

They judge the saved maps, because they take other ways than exploring did: longer ones, at any pace.
To try one lesson, run ``python -m tests.support.simulated_learner SLUG [COUNT]``.
"""

import sys
from collections import Counter
from math import inf
from random import Random

from msgspec import json

from engine.kernel.copying import fork
from engine.model.commands import Command
from webapp.lessons.checking import ending_problems
from webapp.lessons.experiment import Experiment, LessonStep
from webapp.lessons.lesson import Lesson, Player, built_in
from webapp.lessons.maps import description_of, saved_hints
from webapp.lessons.situations import name_of

RANDOM_MOVES_MAX = 8
HINTS_MAX = 40
THINK_S = (0.1, 0.3, 1, 3)


class SimulatedLearner:
    """A learner. ``take`` raises AssertionError if they get stuck, or if a text or a hint is false."""

    def __init__(self, lesson: Lesson, seed: int, tally: Counter[str]) -> None:
        hints = saved_hints(lesson)
        assert hints, "run `quorumscope lessons check --write-hints`"
        self.maps = hints.steps
        self.lesson = lesson
        self.random = Random(seed)
        self.tally = tally
        self.journal = [f"{lesson.slug}, seed {seed}"]

    def take(self, part: Experiment) -> None:
        self.player = self.lesson.player(part)
        self.player.hand_over(0)
        for step in part.steps:
            self.journal.append(f"{step.id}:")
            if step.kind == "puzzle":
                # Its cluster is new, and even the quickest learner doesn't move in its first microsecond.
                self.player.wait(min(THINK_S))
            if step.is_goal and step.tasks:
                self._reach_goal(step)
            else:
                for task in step.tasks:
                    self._follow_order(step, task.id)
            self.player.leave_step(step, self.random.choice(THINK_S))
            problems = list(ending_problems(self.lesson, step, self.player))
            assert not problems, self._story(f"a text is false: {problems}")

    def _story(self, end: str) -> str:
        return "\n".join([*self.journal, end])

    def _way(self, step: LessonStep) -> tuple[float, list[Command]] | None:
        """Return how many moves the map says are left, and the best ones. None: the situation isn't on it."""
        step_map = self.maps[step.id]
        entry = step_map.situations.get(name_of(description_of(self.player, step_map.features)))
        if entry is None:
            return None
        return (entry[0], [step_map.commands[index] for index in entry[1:]]) if entry else (inf, [])

    def _move(self, command: Command) -> None:
        self.journal.append(f"  {json.encode(command).decode()}")
        self.player.send(command)
        self.player.settle()
        self.player.wait(self.random.choice(THINK_S))
        self.player.settle()

    def _follow_order(self, step: LessonStep, task: str) -> None:
        if not step.equivalents(task):
            self.player.do_task(step, task, self.random.choice(THINK_S))
            return
        for _ in range(HINTS_MAX):
            if self.player.has_met(task):
                return
            if way := self._way(step):
                self._move(self.random.choice(way[1]))
            else:
                self.player.wait(1)
        raise AssertionError(self._story("nothing is highlighted"))

    def _reach_goal(self, step: LessonStep) -> None:
        tasks = [task.id for task in step.tasks]
        actions = step.actions or inf
        before: list[Player] = []
        was_dead_end = False
        # The last step's move may still have effects. The page gives no hint until then.
        self.player.settle()
        for _ in range(self.random.randint(0, step.actions or RANDOM_MOVES_MAX)):
            if self.player.has_met(*tasks) and not step.impossible:
                break
            commands = [command for command in step.commands if self.player.accepts(command)]
            if not commands:
                break
            way = self._way(step)
            was_dead_end |= way is not None and (way[0] == inf or len(before) + way[0] > actions)
            before.append(fork(self.player))
            self._move(self.random.choice(commands))
        if self.player.has_met(*tasks):
            assert not was_dead_end, self._story("a hint would have called this a dead end")
            self.tally["by chance"] += 1

        for _ in range(HINTS_MAX):
            is_done = step.impossible and self.player.has_met(*(goal.id for goal in step.impossible))
            assert not is_done, self._story("it can be done")
            if self.player.has_met(*tasks):
                self.tally["finished"] += 1
                return
            self.tally["hints"] += 1
            way = self._way(step)
            self.tally["not on the map"] += way is None
            if way is None or way[0] == inf or len(before) + way[0] > actions:
                assert before, self._story("there's no hint, and nothing to undo")
                self.journal.append("  undo")
                self.player = before.pop()
            elif way[1]:
                before.append(fork(self.player))
                self._move(way[1][0])
            else:
                self.player.wait(2)
        raise AssertionError(self._story("the hints never reach the goal"))


def simulate(lesson: Lesson, seeds: range) -> Counter[str]:
    """Let a learner for each seed take a lesson and its puzzle. Return how many goals they finished, and how."""
    tally: Counter[str] = Counter()
    for seed in seeds:
        for part in (lesson.experiment.story, lesson.experiment.puzzle):
            SimulatedLearner(lesson, seed, tally).take(part)
    return tally


if __name__ == "__main__":
    print(dict(simulate(built_in().get(sys.argv[1]), range(int(sys.argv[2]) if sys.argv[2:] else 200))))
