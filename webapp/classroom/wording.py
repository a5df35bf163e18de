"""The titles of a class's items and the words of its predictions, as they were when the class got them.

The log has them in English. A reader gets the translation for as long as the course still says the same.

Up to version 4.0, the log only had their IDs. The words of those versions are in ``asked_until_4_0.json``, which must
never change.
"""

from collections.abc import Callable, Collection, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from typing import Any

from msgspec import Struct, json, structs

from engine import SCENARIOS
from engine.model.outcomes import Refused
from engine.model.sentence import Sentence
from engine.model.units import MS
from webapp.classroom.jobs import CHALLENGES
from webapp.classroom.model import chapters, events
from webapp.classroom.model.chapters import Item
from webapp.classroom.model.coursework import Coursework
from webapp.classroom.model.lectures import Poll, own_choice
from webapp.classroom.model.state import ReadState
from webapp.classroom.own_chapters.own_lessons import class_of
from webapp.course.question_kinds import ALL_KINDS
from webapp.i18n.catalog import ENGLISH, Language, sentence
from webapp.lab.exercises import exercises
from webapp.lessons.experiment import UNSURE, BrokenLesson
from webapp.lessons.lesson import Lesson
from webapp.lessons.outline import NUMBERS
from webapp.lessons.question import PredictionTexts, QuestionCard, StoryEvent, asks_about
from webapp.lessons.rendering import plain_translation, prediction_texts
from webapp.paths import CONTENT
from webapp.store.log_store import RoomRow

# Before 4.0, only the engine of a question's room shows which version asked it.
_VERSION_BY_ENGINE = {8: "2.0", 9: "3.0", 10: "3.1"}


class _EarlierCourse(Struct):
    """The ``titles`` by key. The ``predictions`` are by "slug/step", and then by each version that changed them."""

    titles: dict[str, str]
    predictions: dict[str, dict[str, PredictionTexts]]


@cache
def _earlier_course() -> _EarlierCourse:
    return json.decode((CONTENT / "asked_until_4_0.json").read_bytes(), type=_EarlierCourse)


@dataclass
class Titles:
    """The titles of items in a ``language``. ``lesson`` returns one of the site's lessons by its slug."""

    lesson: Callable[[str], Lesson]
    language: Language = ENGLISH

    def current(self, item: Item) -> str:
        """Return an item's own title, or else the one that the site has for it today."""
        return self._own(item) or self._of_site(item) or self.language.words[f"item.{item.kind}"]

    def of_poll(self, poll: Poll) -> str:
        """Return the title of the item during which a question was asked, or "" if there was none."""
        return self._as_logged(poll.item, poll.item_title) if poll.item else ""

    def of_assigned(self, coursework: Coursework, chapter_id: str, key: str, at_ms: int | None) -> str:
        """Return the title that an assigned item had for a hand-in at this time, or has for the next one (None)."""
        return self._as_logged(coursework.item_at(chapter_id, key, at_ms), coursework.titles.get((chapter_id, key), ""))

    def of_column(self, coursework: Coursework, chapter_id: str, key: str) -> str:
        """Return an assigned item's title in the results. An edit only shows there once someone has answered it."""
        return self.of_assigned(coursework, chapter_id, key, coursework.handed_in_ms.get((chapter_id, key)))

    def added_to(self, event: events.Event, coursework: Coursework) -> events.Event:
        """Return an event with the titles of the site's items that it gives to the class."""
        match event:
            case events.ItemStarted(key=key):
                return structs.replace(event, title=self._of_site(chapters.course_item(key)))
            case events.Assigned(chapter_id, keys=tuple(keys)):
                new_keys = (key for key in keys if (chapter_id, key) not in coursework.titles)
                titles = {key: title for key in new_keys if (title := self._of_site(chapters.course_item(key)))}
                return structs.replace(event, titles=titles)
        return event

    def _as_logged(self, item: Item, logged: str) -> str:
        if item.title or item.content:
            return self.current(item)
        english = logged or _earlier_course().titles.get(item.key)
        if english and english != Titles(self.lesson)._of_site(item):
            return english
        return self.current(item)

    def _own(self, item: Item) -> str:
        match item:
            case _ if item.title:
                return item.title
            case chapters.ChallengeItem(custom={"title": str(title)}):
                return title
            case chapters.QuestionItem(operation=dict()):
                # The engine may no longer have its operation.
                with suppress(Refused):
                    return _text_of(asks_about(item.next_operation), self.language)
        return ""

    def _of_site(self, item: Item) -> str:
        """Return the title of one of the site's items, or "" if the site has no such item."""
        language = self.language
        match item:
            case chapters.WHAT_IF:
                return language.words["what_if.title"]
            case chapters.LessonItem(name=slug) if class_of(slug) is None:
                with suppress(Refused):
                    lesson = self.lesson(slug)
                    title = plain_translation(lesson.prose.root[0], lesson, language)
                    return f"{NUMBERS.get(slug, '')} {title}".strip()
            case chapters.SandboxItem(name=name, packed="") if name in SCENARIOS:
                return language.title(name, SCENARIOS[name].title)
            case chapters.ExerciseItem(name=name) if name in exercises():
                return language.text("exercise", exercises()[name].title)
            case chapters.ChallengeItem(name=name, custom=None) if name in CHALLENGES:
                return language.words[f"challenge.{name}.title"]
            case chapters.QuestionItem(name=name) if name in ALL_KINDS:
                return language.words[f"question.kind.{name}"]
            case chapters.TicketsItem():
                return language.words["ticket.title"]
        return ""


@dataclass
class PollTexts:
    """The words of live questions in a ``language``.

    Attributes:
        lesson_of: Returns the lesson of an item. For a teacher's own, that's the one in the item's files.
        room: Returns a room by its ID.
    """

    lesson_of: Callable[[chapters.LessonItem], Lesson]
    room: Callable[[str], RoomRow | None]
    language: Language = ENGLISH

    def of(self, poll: Poll) -> PredictionTexts:
        """Return a question's words as it was asked. Only a prediction has a story, and labels for its choices."""
        if poll.asked.step is None:
            return PredictionTexts(poll.asked.text, [], {})
        english = poll.asked.texts or self._from_earlier_version(poll)
        is_unchanged = english is None or english == self._in_lesson(poll, ENGLISH)
        texts = self._in_lesson(poll, self.language) if is_unchanged else english
        texts = texts or PredictionTexts(self.language.words["lecture.lost_question"], [], {})
        return structs.replace(texts, labels=texts.labels | {UNSURE: self.language.words["lesson.unsure"]})

    def for_export(self, read_state: ReadState, member_id: str) -> Iterator[dict[str, Any]]:
        """Yield each question that a student has voted on, with their choice (docs/reference/files.md)."""
        own_ids = read_state().people.identities(read_state().people.merged(member_id))
        for place in range(len(read_state().lectures.polls)):
            if question := self._with_choice(read_state().lectures.polls[place], own_ids):
                yield question

    def _with_choice(self, poll: Poll, own_ids: Collection[str]) -> dict[str, Any] | None:
        if not poll.has_vote_of(own_ids):
            return None
        texts = self.of(poll)
        if card := poll.asked.card:
            labels = {choice: _text_of(label, self.language) for choice, label in card.choices}
            scene = [poll.asked.text] if poll.asked.text else []
            texts = PredictionTexts(_text_of(card.asks, self.language), scene, labels)
        return {
            "wall_ms": poll.asked_ms,
            "question": texts.question,
            "story": texts.story,
            "choices": [texts.labels.get(choice, choice) for choice in poll.asked.choices],
            "choice": own_choice(poll.choices, own_ids),
        }

    def _from_earlier_version(self, poll: Poll) -> PredictionTexts | None:
        """Return a prediction of the course, as the version that asked it had it."""
        name = poll.item.name if poll.item else ""
        by_version = _earlier_course().predictions.get(f"{name}/{poll.asked.step}", {})
        row = self.room(poll.room) if poll.room and not poll.asked.stage else None
        version = _VERSION_BY_ENGINE.get(row.engine_version, "4.0") if row else "4.0"
        until_then = [texts for since, texts in by_version.items() if since <= version and _fits(texts, poll)]
        return until_then[-1] if until_then else None

    def _in_lesson(self, poll: Poll, language: Language) -> PredictionTexts | None:
        """Return a prediction as its lesson has it, or None if that has no such step with these choices."""
        if isinstance(poll.item, chapters.LessonItem) and poll.asked.step:
            with suppress(Refused, BrokenLesson):
                texts = prediction_texts(self.lesson_of(poll.item), poll.asked.step, language)
                return texts if _fits(texts, poll) else None
        return None


def card_of(poll: Poll) -> QuestionCard | None:
    """Return a question's card with the facts that today's sentences have."""
    card = poll.asked.card
    return card and structs.replace(card, past=tuple(map(_with_us, card.past)), then=tuple(map(_with_us, card.then)))


def _with_us(event: StoryEvent) -> StoryEvent:
    """Version 2.0 said in ms how far a clock is ahead."""
    code, facts = event.sentence.code, event.sentence.facts
    if code != "question.event.ahead" or "by_us" in facts:
        return event
    return structs.replace(event, sentence=Sentence(code, {**facts, "by_us": round(float(facts["ms"]) * MS)}))


def _text_of(asked: Sentence, language: Language) -> str:
    """Return a sentence of a question's card, with its client's name as on the stage."""
    facts = dict(asked.facts)
    if client := facts.get("client"):
        facts["client"] = language.words.get(f"name.{client}", client)
    return sentence(asked.code, facts, language)


def _fits(texts: PredictionTexts, poll: Poll) -> bool:
    return {*texts.labels, UNSURE} == {*poll.asked.choices}
