"""A lesson: its text, its experiment, and their results."""

import re
from functools import cached_property
from pathlib import Path

from msgspec import structs

from engine import Scenario, Scripted
from webapp.i18n.catalog import rounded
from webapp.lessons.experiment import Experiment, read_experiment
from webapp.lessons.problems import BrokenLesson, Problem
from webapp.lessons.prose import Prose
from webapp.lessons.script_run import ScriptRun, begins_us, cue_us, preparation, run_scripts
from webapp.rooms.room_start import RoomStart

# The limit for slugs in the ``lesson`` event and in the browser's storage.
SLUG_MAX = 64

# These URLs below /lessons belong to other pages.
_TAKEN = ("review",)

_NAME = re.compile(r"(?P<number>\d\d)-(?P<slug>[a-z][a-z0-9]*(?:-[a-z0-9]+)*)")


class Lesson:
    """A lesson. Slow results are computed once, when they're first needed."""

    def __init__(self, path: Path) -> None:
        """Read the lesson from ``path``, which can be either of its two files. Raises BrokenLesson."""
        self.number, self.slug = number_and_slug(path.stem)
        self.prose = Prose(path.with_suffix(".html"))
        self.experiment, self.yaml = read_experiment(path.with_suffix(".yaml"))

    @property
    def context(self) -> str:
        """The context of the lesson's texts in the translations."""
        return f"lesson.{self.slug}"

    @property
    def title(self) -> str:
        return self.prose.title

    @cached_property
    def scenario(self) -> Scenario:
        """The lesson's cluster before the first step."""
        return self._scenario(self.experiment.story)

    def _scenario(self, experiment: Experiment) -> Scenario:
        setup = experiment.scenario
        return Scenario(
            name=f"lesson-{self.slug}",
            title=self.title,
            claim=self.prose.claim,
            nodes=setup.nodes,
            clients=setup.clients,
            settings=setup.settings,
            script=preparation(setup)[0],
            ends_us=begins_us(experiment, len(experiment.steps)),
            goals=experiment.goals,
            measures=experiment.measures,
        )

    @cached_property
    def run(self) -> ScriptRun:
        """The run of all the lesson's scripts. Raises RefusedCue or Refused if the lesson hasn't been checked."""
        return run_scripts(self.scenario, self.experiment.story)

    def run_part(self, part: Experiment) -> ScriptRun:
        """Run the puzzle, or a variation of the story. Raises RefusedCue or Refused."""
        return run_scripts(self._scenario(part), part)

    def result(self, name: str, *, beside: bool) -> str:
        """Return the result of a measure as text: the expected one or, if the file doesn't say, that of the run."""
        (number,) = (number for step in self.experiment.steps for number in step.numbers if number.id == name)
        expected = number.expected_beside if beside else number.expected
        if expected is None:
            run = self.run.beside if beside and self.run.beside else self.run
            expected = run.results[-1].measures[name].value
        return shown(expected)

    def opening(self, step: str, *, show: bool) -> RoomStart:
        """Return a room at the start of a step: all earlier ones have happened, or it's the puzzle's own cluster.

        With ``show``, the step's own script then runs, too. Raises Refused("unknown_step").
        """
        part, place = self.experiment.part_of(step)
        bare = self._scenario(part)
        script = tuple(
            Scripted(cue_us(part, number, cue), cue.command)
            for number, earlier in enumerate(part.steps[: place + 1 if show else place])
            for cue in earlier.script
        )
        return RoomStart(
            scenario=structs.replace(bare, script=bare.script + script),
            seed=part.seed,
            clock_us=begins_us(part, place),
            speed=part.speed,
            beside=part.scenario.beside,
            is_paused=part.is_stopped(place) and not show,
        )


def number_and_slug(name: str) -> tuple[int, str]:
    """Split a name like ``17-my-lesson`` into 17 and ``my-lesson``. Raises BrokenLesson."""
    named = _NAME.fullmatch(name)
    if named is None:
        raise BrokenLesson(Problem(name, 1, "a lesson's name must be NN-slug, as in 17-my-lesson"))
    if len(named["slug"]) > SLUG_MAX or named["slug"] in _TAKEN:
        reason = f"a slug can have up to {SLUG_MAX} characters, and can't be {' or '.join(_TAKEN)}"
        raise BrokenLesson(Problem(name, 1, reason))
    return int(named["number"]), named["slug"]


def shown(value: float | str | None) -> str:
    """Format a number for display. Fractions are rounded to three significant digits."""
    if isinstance(value, float):
        return f"{value:.0f}" if value.is_integer() else rounded(value)
    return "–" if value is None else str(value)
