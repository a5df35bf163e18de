"""Real incidents, each a case to solve: first its cause, then its fix. Each is a file in webapp/content/incidents.

Every choice is a variation of the incident's run, and only that run decides whether the choice is right.
"""

import re
from collections.abc import Iterable
from functools import cache
from typing import Annotated, Literal

from msgspec import Meta, Struct
from msgspec.structs import replace

from engine.model.changes import OperationState
from engine.model.commands import Configure, OperationCommand, combined
from engine.model.operations import reads
from engine.model.scenario import Scenario, timed
from engine.model.settings import Count, named
from engine.model.units import MS
from engine.protocols.cassandra.defaults import CASSANDRA
from webapp.course.decisions import Decision, Option
from webapp.i18n.catalog import ENGLISH
from webapp.lessons.experiment import Cue, Ms, read_yaml
from webapp.lessons.outline import ReportSource
from webapp.lessons.prose import TERMS
from webapp.lessons.question import FinishedRun, QuestionCard, RightAnswer, read_result
from webapp.paths import CONTENT
from webapp.runs.scenarios import RoomStart

SEED = 1

# Cassandra's waits are short enough to watch here, and it only keeps hints if an incident is about them.
_CASSANDRA = replace(CASSANDRA, timeout_us=8 * MS, speculate_after_us=3 * MS, handoff_every_us=2 * MS, hint_window_us=0)


class Variation(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """What goes differently than in an incident.

    Attributes:
        script: Its commands replace the incident's at the same time.
        without_ms: The times of commands that are left out.
    """

    settings: Configure = Configure()
    script: tuple[Cue, ...] = ()
    without_ms: tuple[Ms, ...] = ()


_AS_REPORTED = Variation()


class CaseChoice(Variation, frozen=True, kw_only=True):
    """A possible cause, whose run shows what it would lead to, or a possible fix. ``why`` explains that run."""

    label: str
    why: str


class CaseQuestion(Struct, frozen=True, forbid_unknown_fields=True):
    """A question. The right choice's run ``ends`` with these results of operations (see ``results``)."""

    asks: str
    situation: str
    ends: Annotated[tuple[str, ...], Meta(min_length=1)]
    choices: dict[str, CaseChoice]

    def is_met_by(self, run: FinishedRun) -> bool:
        return results(run)[-len(self.ends) :] == self.ends


class ReportedRun(ReportSource, frozen=True, kw_only=True):
    """A public report, and a run with its symptom. Settings and script are as in a lesson.

    Attributes:
        title: The symptom. It mustn't give the cause away.
        report: Two sentences that say no more than the ``source`` does.
        text: Where the run differs from the real system.
        preset: The system whose defaults the ``settings`` change.
        ends_after_ms: How long the run continues after its last command.
    """

    title: str
    report: str
    text: str = ""
    nodes: Count = 3
    preset: Literal["cassandra"] | None = None
    settings: Configure = Configure()
    script: Annotated[tuple[Cue, ...], Meta(min_length=1)]
    ends_after_ms: Ms = 6

    def scenario(self, name: str, variation: Variation = _AS_REPORTED) -> Scenario:
        """Return the run. Its texts are translated like those of any scenario."""
        dropped_ms = {*variation.without_ms, *(cue.at_ms for cue in variation.script)}
        kept_cues = [cue for cue in self.script if cue.at_ms not in dropped_ms]
        cues = sorted([*kept_cues, *variation.script], key=lambda cue: cue.at_ms)
        defaults = replace(_CASSANDRA if self.preset else Configure(), latency="EVEN")
        settings = combined(self.settings, named(variation.settings))
        return Scenario(
            name=f"incident-{name}",
            title=self.title,
            claim=self.report,
            text=self.text,
            nodes=self.nodes,
            clients=tuple(sorted({cue.command.client for cue in cues if isinstance(cue.command, OperationCommand)})),
            settings=combined(defaults, named(settings)),
            script=timed(*((cue.at_ms, cue.command) for cue in cues)),
            ends_us=round((cues[-1].at_ms + self.ends_after_ms) * MS),
        )


class Incident(ReportedRun, frozen=True, kw_only=True):
    """An incident's file. The ``situation`` of its ``cause`` is the symptom."""

    cause: CaseQuestion
    fix: CaseQuestion

    def questions(self, name: str) -> dict[str, CaseQuestion]:
        """Return both questions by their topics, as in ``Decision``."""
        return {f"{name}.cause": self.cause, f"{name}.fix": self.fix}


INCIDENTS = {path.stem: read_yaml(path, Incident)[0] for path in sorted((CONTENT / "incidents").glob("*.yaml"))}
RUNS = {name: incident.scenario(name) for name, incident in INCIDENTS.items()}


def results(run: FinishedRun) -> tuple[str, ...]:
    """Return what the clients got: what a read or a rejected compare-and-set found, or else an outcome."""
    return tuple(map(_result, run.operations))


def _result(operation: OperationState) -> str:
    if reads(operation.type):
        return read_result(operation)
    return str(operation.found) if operation.applied is False else operation.outcome


def _option(name: str, scenario: Scenario) -> Option:
    return Option(name, FinishedRun(RoomStart(scenario=scenario, seed=SEED)))


def decisions_of(name: str) -> list[Decision]:
    """Run every choice of an incident. Raises ValueError unless each question has exactly one that's right."""
    incident = INCIDENTS[name]
    decisions = []
    for topic, question in incident.questions(name).items():
        options = [_option(key, incident.scenario(name, choice)) for key, choice in question.choices.items()]
        (right,) = (option for option in options if question.is_met_by(option.run))
        decisions.append(Decision(topic, {}, options, right))
    return decisions


@cache
def case_of(name: str) -> list[dict[str, QuestionCard | RightAnswer]]:
    """Return the ``card`` and the ``answer`` of both questions. Each card shows the symptom, where the run ends."""
    reported = _option(name, RUNS[name])
    symptom = {"at_us": reported.until_us, "changes": reported.run.changes}
    return [{"card": replace(decision.card, **symptom), "answer": decision.answer} for decision in decisions_of(name)]


def texts_of_case(name: str) -> dict[str, str]:
    """Return the English texts of an incident's questions, by the codes that ``Decision`` gives them."""
    texts = {}
    for topic, question in INCIDENTS[name].questions(name).items():
        texts[f"question.{topic}.asks"] = question.asks
        texts[f"question.{topic}.situation"] = question.situation
        for key, choice in question.choices.items():
            texts[f"question.{topic}.choice.{key}"] = choice.label
            texts[f"question.{topic}.why.{key}"] = choice.why
    return texts


def terms_in(texts: Iterable[str]) -> set[str]:
    """Return the glossary's terms that English texts use, also in the plural."""
    rest = "\n".join(texts)
    words = {term: ENGLISH.words[f"term.{term}.word"] for term in TERMS}
    found = set()
    # A "version vector" is no use of "version".
    for term in sorted(TERMS, key=lambda term: -len(words[term])):
        word = re.escape(words[term])
        rest, count = re.subn(rf"\b({word}s?|{word.removesuffix('y')}ies)\b", "", rest, flags=re.IGNORECASE)
        if count:
            found.add(term)
    return found
