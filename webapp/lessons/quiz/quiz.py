"""The quiz: ten questions from ten lessons, from easy to hard. The same seed always gives the same questions."""

from collections.abc import Callable, Mapping
from functools import lru_cache
from random import Random

from msgspec import Struct
from msgspec.structs import replace

from engine.units import MS, Us
from webapp.lessons.quiz import reads, replicas, writes
from webapp.lessons.quiz.draft import Draft, Phrase, Question, QuizRun
from webapp.lessons.quiz.story import ClusterPicture, StoryLine, picture, story
from webapp.rooms.link_codec import pack

# Returns None if the random cluster doesn't make a good question. Then it's called again with other random values.
Maker = Callable[[Draft], Question | None]


class Level(Struct, frozen=True):
    """A level of difficulty: how many questions a quiz has of it, and their makers by the slug of their lesson."""

    name: str
    questions: int
    makers: Mapping[str, tuple[Maker, ...]]


LEVELS = (
    # Apply one rule.
    Level(
        "easy",
        3,
        {
            "five-masters": (writes.some_unreachable,),
            "version-numbers": (replicas.missed_versions, reads.newest_reply),
            "sleeping-node": (replicas.after_restart,),
            "one-random-node": (reads.random_replica,),
            "how-many-may-fail": (writes.crashes,),
        },
    ),
    # Combine a rule with a fault, or resist a first guess.
    Level(
        "medium",
        4,
        {
            "one-leader": (reads.after_failover,),
            "tune-w-r-n": (writes.slow_nodes,),
            "fail-is-not-undone": (replicas.copies, reads.after_fail),
            "two-writers": (replicas.two_clocks, replicas.two_versions),
            "gossip-at-scale": (replicas.gossip_rounds, replicas.compared_keys),
            "leader-or-leaderless": (writes.leader_or_leaderless,),
        },
    ),
    # Follow single messages through time.
    Level(
        "hard",
        3,
        {
            "read-by-majority": (reads.after_ok,),
            "who-fans-out": (writes.coordinator_crashes,),
            "new-old-inversion": (reads.second_read,),
            "sloppy-quorums": (replicas.hinted_handoff, reads.across_partition),
            "how-stale": (reads.stale_reads,),
        },
    ),
)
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
    says: Phrase


class QuestionCard(Struct, frozen=True, kw_only=True):
    """A question for the page. With ``beside``, there's also a leaderless comparison cluster.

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
    beside: bool
    asks: Phrase
    choices: tuple[Choice, ...]


class Feedback(Struct, frozen=True, kw_only=True):
    """The feedback to an answer, with a recording of the run and the part that's worth watching."""

    right: bool
    correct: str
    why: Phrase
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
    choices = [Choice(name, says) for name, says in question.choices.items()]
    if not question.in_order:
        Random(f"{seed} {number}").shuffle(choices)
    return QuestionCard(
        number=number,
        lesson=lessons_of(seed)[number - 1],
        picture=picture(question),
        past=past,
        then=then,
        beside=question.start.beside is not None,
        asks=question.asks,
        choices=tuple(choices),
    )


def feedback(question: Question, choice: str) -> Feedback:
    start = question.start
    next_us = min(scripted.at_us for scripted in start.scenario.script if scripted.at_us > start.clock_us)
    decided_us = question.decided_us or QuizRun(start).decided_us()
    return Feedback(
        right=choice == question.right,
        correct=question.right,
        why=question.why,
        packed=packed(question),
        from_us=max(0, next_us - _MARGIN_US),
        to_us=min(decided_us + _MARGIN_US, start.scenario.ends_us),
    )


def packed(question: Question) -> str:
    """Return the run in a form that fits into a URL."""
    found = pack(*replace(question.start, clock_us=question.start.scenario.ends_us).log())
    assert found is not None
    return found
