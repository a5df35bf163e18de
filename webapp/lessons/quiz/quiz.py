"""The quiz: ten questions from ten lessons, from easy to hard. The same seed always gives the same questions."""

from collections.abc import Callable, Iterable, Mapping
from functools import lru_cache
from itertools import groupby
from random import Random

from msgspec import Struct
from msgspec.structs import replace

from engine.changes import HintState, NodeState, RecordState
from engine.cluster import first_settings, protocol_of
from engine.commands import Command, Crash, Link, OperationCommand, Partition, Skew
from engine.scenario import Scripted
from engine.settings import majority, named
from engine.simulation import Simulation
from engine.units import MS, Us
from webapp.i18n.catalog import rounded
from webapp.lessons.quiz import questions
from webapp.lessons.quiz.questions import KEY, Draft, Question, QuizRun, names, phrase, values
from webapp.rooms.replay import pack
from webapp.rooms.walkthrough import Sentence


class StoryLine(Struct, frozen=True):
    """An event. ``at_us`` is None if it describes a longer period."""

    at_us: Us | None
    sentence: Sentence


class PicturedNode(Struct, frozen=True):
    """A node in the picture.

    Attributes:
        holds: The values that it has for the key.
        hints: The values that it stores for other nodes.
        is_replica: Whether it's a replica of the key.
    """

    id: str
    status: str
    leads: bool
    slow: int
    holds: tuple[str, ...]
    hints: tuple[str, ...]
    is_replica: bool


class ClusterPicture(Struct, frozen=True):
    """The cluster at the time of the question.

    Attributes:
        r: None if there's a leader, or if reads ask only one node.
        rules: A sentence for each of the scenario's other settings.
    """

    at_us: Us
    nodes: tuple[PicturedNode, ...]
    n: int
    w: int
    r: int | None
    rules: tuple[Sentence, ...]


def story(question: Question) -> tuple[tuple[StoryLine, ...], tuple[StoryLine, ...]]:
    """Return what happened before the question, and what happens next."""
    start = question.start
    past = [scripted for scripted in start.scenario.script if scripted.at_us <= start.clock_us]
    return _lines(past, question.past), _lines(start.scenario.script[len(past) :], question.then)


def _lines(script: Iterable[Scripted], summary: tuple[Sentence, ...]) -> tuple[StoryLine, ...]:
    """Describe the events. If the same thing happens to several nodes at one time, that's one sentence."""
    if summary:
        return tuple(StoryLine(None, sentence) for sentence in summary)
    groups = groupby(script, lambda one: (one.at_us, _without_node(one.command)))
    return tuple(StoryLine(at_us, _sentence([one.command for one in group])) for (at_us, _), group in groups)


def _without_node(command: Command) -> Command:
    if isinstance(command, Link):
        # Each client has links to several nodes.
        ends = {end: "" for end in ("source", "target") if getattr(command, end).startswith("n")}
        return replace(command, **ends)
    return replace(command, node="") if hasattr(command, "node") else command


def _sentence(commands: list[Command]) -> Sentence:
    """Describe commands that are the same except for their nodes."""
    first = commands[0]
    code = str(first.__struct_config__.tag)
    match first:
        case Link(cut=cut):
            sources = names(sorted({link.source for link in commands if isinstance(link, Link)}))
            targets = names(sorted({link.target for link in commands if isinstance(link, Link)}))
            return phrase("story.lost" if cut else "story.far", source=sources, target=targets)
        case Partition(groups=(one, other)):
            return phrase("story.cut", one=names(one), other=names(other))
        case Skew(actor=actor, skew_us=skew_us):
            return phrase("story.ahead" if skew_us > 0 else "story.behind", actor=actor, ms=rounded(abs(skew_us) / MS))
        case Crash(disk="lost"):
            code = "disk_lost"
        case _ if isinstance(first, OperationCommand) and first.via:
            code += "_via"
    nodes = [getattr(command, "node", "") for command in commands]
    return Sentence(f"quiz.story.{code}", named(first) | {"nodes": names(nodes), "count": len(nodes)})


def picture(question: Question) -> ClusterPicture:
    """Return the cluster at the time of the question, without the comparison cluster."""
    start = question.start
    sim = Simulation(start.scenario, start.seed)
    sim.run_until(start.clock_us)
    states = [(entity.id, entity.fields) for entity in sim.snapshot()]
    records = {name: state for name, state in states if isinstance(state, RecordState)}
    hints = [state for _, state in states if isinstance(state, HintState)]
    settings = start.scenario.settings
    n = settings.n or start.scenario.nodes
    no_r = "r" not in protocol_of(first_settings(start.scenario)).settings or settings.read_from == "one"
    nodes = tuple(
        PicturedNode(
            id=name,
            status=state.status,
            leads=state.role == "leader",
            slow=state.slow,
            holds=values(records[f"{name}/{KEY}"]) if f"{name}/{KEY}" in records else (),
            hints=tuple(hint.value for hint in hints if hint.holder == name),
            is_replica=name in sim.replicas_of(KEY),
        )
        for name, state in states
        if isinstance(state, NodeState)
    )
    rules = tuple(
        phrase(f"rule.{name}.is_{value}".lower() if isinstance(value, str | bool) else f"rule.{name}", **{name: value})
        for name, value in named(settings).items()
        if name not in ("n", "w", "r")
    )
    w, r = settings.w or majority(n), None if no_r else settings.r or majority(n)
    return ClusterPicture(start.clock_us, nodes, n, w, r, rules)


# Returns None if the random cluster doesn't make a good question. Then it's called again with other random values.
Maker = Callable[[Draft], Question | None]


class Level(Struct, frozen=True):
    """A level of difficulty: how many questions a quiz has of it, and their makers by the slug of their lesson."""

    name: str
    questions: int
    makers: Mapping[str, tuple[Maker, ...]]


# Apply one rule.
_EASY = {
    "five-masters": (questions.some_unreachable,),
    "version-numbers": (questions.missed_versions, questions.newest_reply),
    "sleeping-node": (questions.after_restart,),
    "one-random-node": (questions.random_replica,),
    "how-many-may-fail": (questions.crashes,),
}
# Combine a rule with a fault, or resist a first guess.
_MEDIUM = {
    "one-leader": (questions.after_failover,),
    "tune-w-r-n": (questions.slow_nodes,),
    "fail-is-not-undone": (questions.copies, questions.after_fail),
    "two-writers": (questions.two_clocks, questions.two_versions),
    "gossip-at-scale": (questions.gossip_rounds, questions.compared_keys),
    "leader-or-leaderless": (questions.leader_or_leaderless,),
}
# Follow single messages through time.
_HARD = {
    "read-by-majority": (questions.after_ok,),
    "who-fans-out": (questions.coordinator_crashes,),
    "new-old-inversion": (questions.second_read,),
    "sloppy-quorums": (questions.hinted_handoff, questions.across_partition),
    "how-stale": (questions.stale_reads,),
}
LEVELS = (Level("easy", 3, _EASY), Level("medium", 4, _MEDIUM), Level("hard", 3, _HARD))
MAKERS = {lesson: makers for level in LEVELS for lesson, makers in level.makers.items()}

QUESTIONS = sum(level.questions for level in LEVELS)
DRAFTS_MAX = 100
# Short enough for URLs that people share.
SEED_MAX = 10**9

# The replay starts this long before the first event after the question, and ends this long after the answer is clear.
_MARGIN_US: Us = MS // 5


class Choice(Struct, frozen=True):
    """One of the choices, without whether it's correct."""

    id: str
    sentence: Sentence


class QuestionCard(Struct, frozen=True, kw_only=True):
    """A question for the page. With ``has_comparison``, there's also a leaderless comparison cluster.

    Attributes:
        number: The position in the quiz, from 1.
        past: The events before the question.
        then: The events after it.
    """

    number: int
    lesson: str
    picture: ClusterPicture
    past: tuple[StoryLine, ...]
    then: tuple[StoryLine, ...]
    has_comparison: bool
    asks: Sentence
    choices: tuple[Choice, ...]


class Feedback(Struct, frozen=True):
    """The feedback to an answer, with a recording of the run and the part that's worth watching."""

    right: bool
    correct: str
    why: Sentence
    packed: str
    from_us: Us
    to_us: Us


def lessons_of(seed: int) -> list[str]:
    """Return the lessons that a quiz covers, in order."""
    random = Random(seed)
    return [lesson for level in LEVELS for lesson in random.sample(list(level.makers), level.questions)]


@lru_cache(maxsize=200)
def question_of(seed: int, number: int, yield_control: Callable[[], None] = lambda: None) -> Question:
    """Return a question of the quiz.

    Args:
        number: The position in the quiz, from 1.
        yield_control: Called between runs, to let other tasks run.
    """
    maker = Random(f"{seed} {number}").choice(MAKERS[lessons_of(seed)[number - 1]])
    for draft in range(DRAFTS_MAX):
        question = maker(Draft(f"{seed} {number} {draft}"))
        yield_control()
        if question is not None:
            return question
    raise RuntimeError(f"{maker.__name__} finds nothing to ask in {DRAFTS_MAX} drafts: seed {seed}, question {number}")


def card(seed: int, number: int, yield_control: Callable[[], None] = lambda: None) -> QuestionCard:
    """Return a question without its correct choice."""
    question = question_of(seed, number, yield_control)
    past, then = story(question)
    choices = [Choice(name, sentence) for name, sentence in question.choices.items()]
    if not question.in_order:
        Random(f"{seed} {number}").shuffle(choices)
    return QuestionCard(
        number=number,
        lesson=lessons_of(seed)[number - 1],
        picture=picture(question),
        past=past,
        then=then,
        has_comparison=question.start.comparison is not None,
        asks=question.asks,
        choices=tuple(choices),
    )


def feedback(question: Question, choice: str) -> Feedback:
    start = question.start
    next_us = min(scripted.at_us for scripted in start.scenario.script if scripted.at_us > start.clock_us)
    decided_us = question.decided_us or QuizRun(start).decided_us()
    from_us, to_us = max(0, next_us - _MARGIN_US), min(decided_us + _MARGIN_US, start.scenario.ends_us)
    return Feedback(choice == question.right, question.right, question.why, packed(question), from_us, to_us)


def packed(question: Question) -> str:
    """Return the run in a form that fits into a URL."""
    found = pack(*replace(question.start, clock_us=question.start.scenario.ends_us).log())
    assert found is not None
    return found
