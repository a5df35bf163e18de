"""The chapters' questions match their runs, their answers follow from what they state, and the right choices vary."""

import re
from collections import Counter
from collections.abc import Iterator
from itertools import groupby

import msgspec
import pytest
from msgspec.structs import replace

from engine.checks.races import lucks
from engine.kernel.copying import forks
from engine.kernel.latency import PROFILES, Profile, Uniform
from engine.model.changes import Change, RecordState, operations_in
from engine.model.commands import Configure, OperationCommand
from engine.model.sentence import Sentence
from engine.model.units import MS
from engine.simulation import Simulation
from tests.support.http_client import fetch
from tests.support.recorded import assert_recorded, checksum
from tests.support.seeds import with_seeds
from tests.support.server import Server
from webapp.course import question_kinds
from webapp.course.predictions import PREDICTIONS, Prediction
from webapp.i18n.catalog import ENGLISH, sentence
from webapp.lessons.lesson import built_in
from webapp.lessons.question import KEY, FinishedRun, Question, answer_of, ask, card_of
from webapp.runs.replay import pack, run_of, unpack
from webapp.runs.scenarios import RoomStart

SEEDS = 30
CHANGES_MAX = 2000

each_kind = pytest.mark.parametrize("kind", PREDICTIONS, scope="module")


def draw(kind: str, seed: int) -> Prediction:
    question = question_kinds.draw(kind, seed)
    assert isinstance(question, Prediction)
    return question


@pytest.fixture(scope="module")
def drawn(kind: str) -> list[Prediction]:
    """With a cache instead of a fixture, tools.mutations would think that only the first test draws questions."""
    return [draw(kind, seed) for seed in range(SEEDS)]


def replayed(start: RoomStart) -> list[Change]:
    """Replay a run as a room does from a link, without the code that made the question."""
    link = pack(*replace(start, clock_us=start.scenario.ends_us).log())
    assert link is not None
    return [change for changes, _ in run_of(*unpack(link)) for change in changes]


def observed(question: Question, changes: list[Change]) -> str:
    """Return the label of the choice that a viewer of these changes would pick."""
    operations = list(operations_in(changes).values())
    last, subject = operations[-1], question.subject
    records = {change.id: change.fields for change in changes if change.kind == "record"}
    stored = {name: record.value for name, record in records.items() if isinstance(record, RecordState)}

    def counted(number: int, noun: str) -> str:
        return f"1 {noun}" if number == 1 else f"{number} {noun}s"

    match question.asks:
        case "read" if last.outcome != "ok":
            return "The read fails"
        case "read" if len(last.siblings) > 1:
            return "Both " + ", ".join(sorted(sibling.value for sibling in last.siblings))
        case "read":
            items = re.findall(r"\w+", str(last.value))
            is_set = str(last.value).startswith("{")
            return ["No items", "Only ", "Both "][len(items)] * is_set + ", ".join(items)
        case "stored":
            return {None: "No value", "∅": "A tombstone"}.get(value := stored.get(f"{subject}/x"), str(value))
        case "outcome":
            return {"ok": "OK", "fail": "FAIL", "unknown": "UNKNOWN: no answer"}[last.outcome]
        case "took":
            return f"{round(((last.responded_us or 0) - last.invoked_us) / MS)} ms"
        case "copies":
            return counted([*stored.values()].count(subject), "node")
        case "stale":
            return counted(
                [operation.value for operation in operations if operation.type == "read"].count(subject), "read"
            )
        case "sold":
            ever_stored = {change.fields.value for change in changes if isinstance(change.fields, RecordState)}
            return ["Neither", "Exactly one", "Both"][len(ever_stored)]
        case "accepted":
            return counted([operation.outcome for operation in operations].count("ok"), "write")
        case "applied":
            winners = {operation.client for operation in operations if operation.applied is True}
            return "Both" if len(winners) == 2 else "Only Ada’s" if winners == {"A"} else "Only Ben’s"
        case "tolerated":
            # After each crash, there's a write and a read.
            failed = [
                place for place, operation in enumerate(operations[1:]) if operation.outcome in ("fail", "unknown")
            ]
            return counted(min(failed, default=len(operations) - 1) // 2, "node")


def text_of(message: Sentence) -> str:
    return sentence(message.code, message.facts)


def right_label(question: Question) -> str:
    return text_of(dict(card_of(question).choices)[question.right])


def as_stated(question: Question, seed: int) -> RoomStart:
    """Return the run with only the settings that the question states. The seed and all other timers are different."""
    card, start = card_of(question), question.run.start
    timers = {"timeout_us": (25, 2000), "suspect_after_us": (5, 500), "handoff_every_us": (2, 1000)}
    settings = {name: ms[seed % 2] * MS for name, ms in timers.items()} | card.quorums
    for rule in card.rules:
        settings |= {name: {"true": True, "false": False}.get(str(fact), fact) for name, fact in rule.facts.items()}
    # The stage shows the data centers.
    stated = Configure(datacenters=start.scenario.settings.datacenters, **settings)
    return replace(start, scenario=replace(start.scenario, settings=stated), seed=seed)


@with_seeds(2, fuzz=25)
@each_kind
def test_the_right_choice_is_what_happens_and_follows_from_what_is_stated(
    monkeypatch: pytest.MonkeyPatch, kind: str, seeds: range
) -> None:
    # Messages still take 1 ms, as stated, but those that would arrive together now do so in random order.
    jitter = Uniform(0.98, 1.02)
    for seed in seeds:
        sample = draw(kind, seed)
        question, right = sample.question, right_label(sample.question)
        changes = replayed(question.run.start)
        script = [step.command for step in question.run.start.scenario.script]
        # A scenario skips a command that's refused. Then the story would be wrong.
        assert len(operations_in(changes)) == sum(isinstance(step, OperationCommand) for step in script), seed
        assert len(changes) < CHANGES_MAX, seed
        until_us = answer_of(question, sample.why).until_us
        assert observed(question, changes) == right, seed
        assert observed(question, [change for change in changes if change.at_us <= until_us]) == right, seed
        assert all("{" not in text_of(said) for said in sentences_of(sample)), seed
        # This one says that its random peers are lucky ones.
        if kind != "gossip_rounds":
            with monkeypatch.context() as patch:
                patch.setitem(PROFILES, "EVEN", Profile("EVEN", jitter, jitter, jitter, jitter))
                assert observed(question, replayed(as_stated(question, seed))) == right, seed


@pytest.mark.release("course")
@with_seeds(1, fuzz=1)
@pytest.mark.parametrize("kind", sorted(PREDICTIONS.keys() - {"gossip_rounds"}))
def test_no_luck_changes_the_right_choice(kind: str, seeds: range) -> None:
    for seed in seeds:
        question = draw(kind, seed).question
        start = question.run.start
        paused = Simulation(start.scenario, start.seed)
        paused.run_until(start.clock_us)
        past = paused.take_changes()
        for luck, copy in zip(lucks(paused.snapshot(), KEY), forks(paused), strict=False):
            copy.reroll(luck)
            copy.run_until(start.scenario.ends_us)
            assert observed(question, past + copy.take_changes()) == right_label(question), seed


def sentences_of(sample: Prediction) -> Iterator[Sentence]:
    card = card_of(sample.question)
    yield from (card.asks, sample.why, *card.rules, *dict(card.choices).values())
    yield from (event.sentence for event in card.past)
    yield from [sample.summary] if sample.summary else (event.sentence for event in card.then)


@pytest.mark.release("course")
@each_kind
def test_there_are_few_choices_and_none_is_nearly_always_right(drawn: list[Prediction]) -> None:
    for sample in drawn:
        labels = [text_of(label) for _, label in sample.card.choices]
        assert 3 <= len(set(labels)) == len(labels) <= 4
    rights = Counter(sample.why.code + text_of(dict(sample.card.choices)[sample.question.right]) for sample in drawn)
    assert max(rights.values()) <= 0.8 * SEEDS
    assert len({msgspec.json.encode(sample.question.run.start.scenario) for sample in drawn}) > SEEDS / 2


@each_kind
def test_the_page_soon_finds_a_question_that_looks_new(drawn: list[Prediction]) -> None:
    cards = [prediction.card for prediction in drawn]
    repeats = groupby(cards, lambda card: (card.quorums, card.rules, card.choices))
    assert max(len(list(same)) for _, same in repeats) <= 10


@each_kind
def test_times_are_whole_milliseconds_and_never_next_to_days(drawn: list[Prediction]) -> None:
    for sample in drawn:
        events = (*sample.card.past, *sample.card.then)
        times_us = [event.at_us for event in events if event.at_us is not None]
        assert all(at_us % MS == 0 for at_us in (*times_us, sample.card.at_us))
        assert not (times_us and any("days" in text_of(event.sentence) for event in events))


@each_kind
def test_a_seed_keeps_its_question(kind: str, drawn: list[Prediction]) -> None:
    """A student's answer is only stored with the seed of its question."""
    questions = [(sample.question.run.start, sample.card, sample.answer) for sample in drawn]
    assert_recorded(__file__, kind, {"first": questions[0], "all": " ".join(map(checksum, questions))})


@pytest.mark.release("course")
def test_every_explanation_and_event_is_used() -> None:
    used = {said.code for kind in PREDICTIONS for seed in range(200) for said in sentences_of(draw(kind, seed))}
    # Only a live class asks about the next operation.
    codes = {
        code
        for code in ENGLISH.words
        if re.match(r"question\.(why(?!\.always|\.depends)|event|asks(?!\.next)|rule)\.", code)
    }
    assert {re.sub(r"\.(one|zero|\w+=\w+)$", "", code) for code in codes} <= used


def test_a_lessons_prediction_is_a_question_too() -> None:
    lesson = built_in().get("values-that-merge")
    question = ask(FinishedRun(lesson.opening("checkout", show=True)), "read", choices=("{plum}", "{}"))
    assert (question.choices, question.right) == (("{plum}", "{}", "{apple, plum}"), "{apple, plum}")
    card = card_of(question)
    assert [text_of(event.sentence) for event in card.then] == ["B adds plum.", "A reads."]


def test_a_question_comes_without_its_answer_or_the_future(server: Server) -> None:
    (card,) = fetch(server, "/question?kind=newest_reply&seed=5").lines
    assert set(card) == {
        "from_us",
        "at_us",
        "changes",
        "quorums",
        "rules",
        "past",
        "then",
        "asks",
        "choices",
        "situation",
    }
    assert max(change["at_us"] for change in card["changes"]) <= card["at_us"]
    (answer,) = fetch(server, "/question/answer?kind=newest_reply&seed=5").lines
    assert card["changes"] == [change for change in answer["changes"] if change["at_us"] <= card["at_us"]]
    assert answer["right"] == draw("newest_reply", 5).question.right in dict(card["choices"])


@pytest.mark.parametrize(
    ("query", "field"),
    [("kind=copies&seed=-1", "seed"), (f"kind=copies&seed={2**32}", "seed"), ("kind=nonsense&seed=1", "kind")],
)
def test_an_invalid_parameter_is_named(server: Server, query: str, field: str) -> None:
    for path in ("/question", "/question/answer"):
        answer = fetch(server, f"{path}?{query}")
        assert (answer.status, answer.error["code"], answer.error["field"]) == (400, "invalid", field)
