"""The summary of a lecture. Teachers get everyone's votes without names, and a student gets only their own."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from math import inf
from typing import NamedTuple

from msgspec import structs

from engine.model.outcomes import Refused
from webapp.assignments import results
from webapp.assignments.answers import LectureChapter, LectureQuestion, LectureSummary
from webapp.classroom.lecture.projections import VoteCounts, vote_counts
from webapp.classroom.model.chapters import (
    ClassChapter,
    Item,
    QuestionItem,
    QuestionPicture,
    chapter_number,
)
from webapp.classroom.model.coursework import has_one_answer
from webapp.classroom.model.events import RoomMoment
from webapp.classroom.model.lectures import Lecture, Poll, own_choice
from webapp.classroom.model.state import ClassState
from webapp.classroom.own_chapters.pictures import item_with_pictures
from webapp.classroom.registry import Classes
from webapp.classroom.wording import PollTexts, Titles, card_of
from webapp.server.pieces import lazy


@dataclass
class SummaryContext:
    """The class that a summary is about, and the words of its reader."""

    classes: Classes
    class_id: str
    titles: Titles
    poll_texts: PollTexts
    chapter_title: Callable[[str, ClassChapter], str]


def for_teacher(context: SummaryContext, lecture_id: str) -> LectureSummary:
    """Return a lecture's questions with their votes, the hardest first. Raises Refused("unknown_lecture")."""
    read_state = context.classes.reader(context.class_id)
    now_ms = context.classes.wall_ms()
    state = read_state()
    lecture = _find(state, lecture_id)
    ranks = {poll.number: _rank(_tally(context, state, poll)) for poll in _polls_to_list(lecture)}

    def described(number: int) -> LectureQuestion:
        current = read_state()
        poll = current.lectures.polls[number - 1]
        question = _question(context, current, poll, now_ms)
        return _with_cluster(structs.replace(question, tally=_tally(context, current, poll)), _moments(poll))

    questions = map(described, sorted(ranks, key=lambda number: ranks[number]))
    chapters = list(_chapters(context, state, lecture))
    return LectureSummary(state.title, lecture.began_ms, now_ms, chapters, lazy(questions), list(lecture.sent_runs))


def for_student(context: SummaryContext, lecture_id: str, member_id: str) -> LectureSummary:
    """Return the questions that a student voted on, and the runs that were sent. Raises Refused("unknown_lecture").

    Other questions stay secret, because the lecture may have been a rehearsal.
    """
    read_state = context.classes.reader(context.class_id)
    now_ms = context.classes.wall_ms()
    state = read_state()
    lecture = _find(state, lecture_id)
    own_ids = set(state.people.identities(member_id))

    def described(number: int) -> LectureQuestion:
        current = read_state()
        poll = current.lectures.polls[number - 1]
        question = _question(context, current, poll, now_ms)
        if question.is_secret:
            # The title of a question's item could give its answer away, too.
            question = structs.replace(question, right=None, why=None, possible=(), topic="")
        question = _with_cluster(question, _moments_for_student(current, poll, now_ms))
        choice = own_choice(poll.choices, own_ids)
        return structs.replace(question, choice=choice, first_choice=own_choice(poll.votes[0], own_ids))

    numbers = [poll.number for poll in lecture.polls if poll.has_vote_of(own_ids)]
    as_assigned_to_them = (
        chapter if state.is_open(chapter.id, member_id, now_ms) else structs.replace(chapter, due_ms=None)
        for chapter in _chapters(context, state, lecture)
    )
    chapters = [chapter for chapter in as_assigned_to_them if chapter.number or chapter.due_ms is not None]
    questions = lazy(map(described, numbers))
    sent_runs = list(state.lectures.sent_runs(lecture))
    return LectureSummary(state.title, lecture.began_ms, now_ms, chapters, questions, sent_runs)


class Moments(NamedTuple):
    """The moment of a question's still, and the end of its replay. None: the reader gets none."""

    still: RoomMoment | None = None
    end: RoomMoment | None = None


def cluster_of(state: ClassState, number: str, member_id: str | None, now_ms: int) -> tuple[Poll, Moments]:
    """Return a question, and what a teacher or a student who voted may see. Raises Refused("unknown_poll")."""
    polls = state.lectures.polls
    is_known = number.isdecimal() and len(number) < 10 and 1 <= int(number) <= len(polls)
    poll = polls[int(number) - 1] if is_known else None
    if poll is None or (member_id and not poll.has_vote_of(state.people.identities(member_id))):
        raise Refused("unknown_poll", "number")
    return poll, _moments_for_student(state, poll, now_ms) if member_id else _moments(poll)


def _moments(poll: Poll) -> Moments:
    if not poll.voted_at:
        return Moments()
    end = poll.answered_at or poll.voted_at
    # A teacher may show the answer, or move on, before the cluster has got there.
    if poll.asked.until_us:
        end = structs.replace(end, at_us=max(end.at_us, poll.asked.until_us))
    return Moments(poll.voted_at, end)


def _moments_for_student(state: ClassState, poll: Poll, now_ms: int) -> Moments:
    """Leave out what could give away an answer. Any link opens a copy, in which a student can try things."""
    if _is_hidden_homework(state, poll.item, now_ms):
        # Not even a still: in a later question about the same cluster, the homework's operation has run.
        return Moments()
    open_polls = [live.poll for live in (state.live, *state.lectures.suspended) if live.poll]
    is_voting_on_run = any(other.is_voting and other.awaits_run for other in open_polls)
    if is_voting_on_run or _is_secret(state, poll, now_ms):
        return Moments(_moments(poll).still)
    return _moments(poll)


def _with_cluster(question: LectureQuestion, moments: Moments) -> LectureQuestion:
    return structs.replace(question, has_cluster=moments.still is not None, has_replay=moments.end is not None)


def _find(state: ClassState, lecture_id: str) -> Lecture:
    if lecture_id not in state.lectures.history:
        raise Refused("unknown_lecture", "lecture")
    return state.lectures.history[lecture_id]


def _polls_to_list(lecture: Lecture) -> Iterator[Poll]:
    """Yield a lecture's questions. Skip one without votes if it was canceled, or if it repeats a prediction.

    A teacher who pages back through a lesson asks its prediction again.
    """

    def identity(poll: Poll) -> object:
        return (poll.item.name, poll.asked.step) if poll.item and poll.asked.step else poll.number

    listed = {identity(poll) for poll in lecture.polls if any(poll.votes)}
    for poll in list(lecture.polls):
        was_canceled = poll.phase == "closed" and not poll.is_answered
        if any(poll.votes) or not (was_canceled or identity(poll) in listed):
            listed.add(identity(poll))
            yield poll


def _tally(context: SummaryContext, state: ClassState, poll: Poll) -> VoteCounts:
    """Count each student once, even if they voted on two devices. Removed students count, as the class saw it."""
    context.classes.rooms.yield_control()
    votes = [poll.votes[0], poll.choices] if len(poll.votes) > 1 else poll.votes
    merged = structs.replace(poll, votes=[state.people.by_student(vote) for vote in votes])
    return vote_counts(merged, poll.asked.right)


def _rank(tally: VoteCounts) -> tuple[bool, float, float]:
    """Sort by the share of right votes in the end, and then at first. Opinions follow, then questions without votes."""

    def right_share(counts: list[int]) -> float:
        return counts[tally.right] / sum(counts) if tally.right is not None and any(counts) else inf

    return not any(tally.counts), right_share(tally.counts), right_share(tally.first_counts or tally.counts)


def _question(context: SummaryContext, state: ClassState, poll: Poll, now_ms: int) -> LectureQuestion:
    """Return a question with its answer, but without votes."""
    context.classes.rooms.yield_control()
    asked = poll.asked
    texts = context.poll_texts.of(poll)
    # The title of a teacher's own question is its text.
    is_own_question = isinstance(poll.item, QuestionItem) and not poll.item.name
    return LectureQuestion(
        number=poll.number,
        asked_ms=poll.asked_ms,
        topic="" if is_own_question else context.titles.of_poll(poll),
        text=texts.question,
        story=texts.story,
        picture=_picture(context, poll),
        card=card_of(poll),
        choices=[texts.labels.get(choice, choice) for choice in asked.choices],
        is_secret=_is_secret(state, poll, now_ms),
        right=asked.right,
        why=asked.why,
        possible=asked.possible,
    )


def _picture(context: SummaryContext, poll: Poll) -> QuestionPicture | None:
    if isinstance(poll.item, QuestionItem) and poll.item.title == poll.asked.text:
        return item_with_pictures(poll.item, context.classes.pictures(context.class_id)).picture
    return None


def _is_secret(state: ClassState, poll: Poll, now_ms: int) -> bool:
    is_homework = poll.asked.operation is not None and _is_hidden_homework(state, poll.item, now_ms)
    return poll.asked.right is not None and (not poll.is_answered or is_homework)


def _is_hidden_homework(state: ClassState, asked: Item | None, now_ms: int) -> bool:
    """Return True if any assignment has the same question, and hides its answer."""
    if asked is None or not has_one_answer(asked):
        return False
    return any(
        item.content == asked.content and results.is_hidden(state, chapter_id, item, now_ms)
        for chapter_id, items in results.assigned(state).items()
        for item in items.values()
    )


def _chapters(context: SummaryContext, state: ClassState, lecture: Lecture) -> Iterator[LectureChapter]:
    """Yield a lecture's chapters, unless they've been deleted."""
    coursework = state.coursework
    for chapter_id in lecture.chapters:
        if chapter := coursework.chapters.get(chapter_id):
            assignment = coursework.assignments.get(chapter_id)
            yield LectureChapter(
                id=chapter_id,
                title=context.chapter_title(chapter_id, chapter),
                number=chapter_number(chapter_id),
                can_be_assigned=bool(coursework.keys_to_assign(chapter_id, chapter, None)),
                due_ms=assignment.due_ms if assignment else None,
            )
