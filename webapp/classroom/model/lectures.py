"""What a class is doing live, and what remains of its earlier lectures.

The *stage* is the room of the class cluster, which everyone watches.
"""

from collections.abc import Collection, Mapping
from contextlib import suppress
from itertools import product
from sys import intern

from msgspec import Struct, field

from engine.model.outcomes import Refused
from engine.model.units import Us
from webapp.classroom.model import events
from webapp.classroom.model.be_the_node import BeTheNode
from webapp.classroom.model.chapters import (
    RETIRED,
    SHORT_PLANS,
    WHAT_IF,
    BeTheNodeItem,
    ChallengeItem,
    ClassChapter,
    Item,
    QuestionItem,
)
from webapp.classroom.model.events import LECTURE_MS, Event, MemberPlaced, Mode, ModeChanged, Phase, QuestionAsked

# The events that begin or continue a lecture.
_TEACHING = (
    events.LiveChanged | events.ItemStarted | events.StepChanged | events.WhatIfChanged | events.RunSent | QuestionAsked
)

# How many of the items that a live class has left can be resumed. No chapter of the course has as many.
SUSPENDED_MAX = 20


class Poll(Struct):
    """A question that was asked live, during an ``item``. It has the choices by student, for each of its votes.

    Attributes:
        item_title: As in ``ItemStarted``.
        room: The class cluster when it was asked, if the item had one.
        voted_at: The cluster as the class saw it when it voted. None if there was none, or the log doesn't say.
        answered_at: That cluster when the class got the answer.
        shown_in: The steps of a lesson in which it was on screen.
    """

    number: int
    asked: QuestionAsked
    asked_ms: int
    item: Item | None
    item_title: str = ""
    room: str | None = None
    phase: Phase = "voting"
    votes: list[dict[str, int]] = field(default_factory=lambda: [{}])
    is_answered: bool = False
    voted_at: events.RoomMoment | None = None
    answered_at: events.RoomMoment | None = None
    shown_in: tuple[str, ...] = ()

    @property
    def choices(self) -> dict[str, int]:
        """Each student's final choice. A student who misses the second vote keeps their first."""
        return self.votes[0] | self.votes[-1]

    @property
    def voters(self) -> Collection[str]:
        """The students who have voted in the open vote. Afterward, all whose choice counts."""
        return self.votes[-1] if self.is_voting else self.choices

    @property
    def is_voting(self) -> bool:
        return self.phase in ("voting", "voting_again")

    @property
    def awaits_run(self) -> bool:
        """Whether it's about its cluster's run, which hasn't shown the answer yet."""
        return self.asked.until_us is not None and not self.is_answered

    def has_vote_of(self, member_ids: Collection[str]) -> bool:
        return any(member_id in vote for vote in self.votes for member_id in member_ids)

    def note_stage(self, event: events.QuestionAdvanced) -> None:
        """Remember the class cluster's moment. Call this before the phase changes."""
        # During the vote, an operation's messages set off, and a lesson's cluster arrives at its step. But after a
        # question in the teacher's own words, any change may already be the answer.
        if self.is_voting and (self.asked.card or self.asked.step):
            self.voted_at = event.stage
        if event.phase == "answered":
            self.answered_at = event.stage


def own_choice(choices: Mapping[str, int], own_ids: Collection[str]) -> int | None:
    """Return a student's choice. If they voted on two devices, the same one counts as in ``People.by_student``."""
    own_choices = [choice for member_id, choice in choices.items() if member_id in own_ids]
    return own_choices[-1] if own_choices else None


class Live(Struct):
    """What the class is doing live. Each item begins with a new one, and keeps it while the class is elsewhere.

    Attributes:
        started: The number of the event that began it.
        item: None until the chapter has begun, or if there's only a sandbox.
        item_title: As in ``ItemStarted``.
        is_detour: Whether the item has left the chapter's bookmark where it was.
        room: The class cluster, or None if the item has no cluster.
        branch_us: The virtual time at which “What if?” began in that room, or 0.
        origin: The room and the moment that students' copies start from.
        copies: The students' own rooms. They stay while the students watch.
        clients: The students' clients in Work together.
        predictions: A lesson's latest question for each step that asks one, unless it was canceled.
        removed: The students who were removed since its first one. They lose their vote if that opens again.
        solutions: Each student's best one, in the order in which they were found.
        run: Which run the class cluster replays, as in the command ``ShowRun``.
    """

    is_on: bool = False
    chapter: str | None = None
    started: int = 0
    place: int = 0
    item: Item | None = None
    item_title: str = ""
    is_detour: bool = False
    step: str | None = None
    mode: Mode = "watch"
    room: str | None = None
    branch_us: Us = 0
    origin: tuple[str, ModeChanged] | None = None
    copies: dict[str, str] = {}
    clients: dict[str, str] = {}
    poll: Poll | None = None
    predictions: dict[str, Poll] = {}
    removed: tuple[str, ...] = ()
    solutions: dict[str, events.Solved] = {}
    activity: BeTheNode | None = None
    run: int | None = None
    solution: events.ShownSolution | None = None

    @property
    def is_what_if(self) -> bool:
        return self.item is WHAT_IF

    @property
    def cluster_mode(self) -> Mode:
        """The mode for the class's clusters. A challenge has its own board."""
        return "watch" if isinstance(self.item, ChallengeItem) else self.mode

    @property
    def own_question(self) -> QuestionItem | None:
        """The item, if it's a teacher's own question with a right answer, and they haven't gone on to another one."""
        item = self.item
        asked = self.poll.asked.operation if self.poll else None
        if not (asked and isinstance(item, QuestionItem) and item.operation):
            return None
        # The engine may no longer have its operation.
        with suppress(Refused):
            return item if asked == item.next_operation else None
        return None

    def prediction_in(self, step: str) -> Poll | None:
        """Return the prediction that a step has asked, or else the latest one that it has shown."""
        shown = [poll for poll in self.predictions.values() if step in poll.shown_in]
        return self.predictions.get(step) or max(shown, key=lambda poll: poll.number, default=None)

    def _note_step(self) -> None:
        if self.step and self.poll and self.poll.asked.step and self.step not in self.poll.shown_in:
            self.poll.shown_in += (self.step,)

    def advance_question(self, poll: Poll, event: events.QuestionAdvanced) -> None:
        poll.note_stage(event)
        is_canceled = event.phase == "closed" and poll.is_voting and poll.asked.step == self.step
        if is_canceled and self.step:
            self.predictions.pop(self.step, None)
        poll.phase = event.phase
        if event.phase == "voting_again":
            poll.votes.append({})
        elif event.phase == "answered":
            poll.is_answered = True
            self._note_step()
        elif event.phase == "closed":
            self.poll = None

    def resume_question(self, event: events.QuestionResumed) -> None:
        self.poll = self.predictions[event.step]
        self.poll.phase = event.phase
        self._remove_open_votes(self.removed)

    def _remove_open_votes(self, member_ids: Collection[str]) -> None:
        # Results that everyone has seen don't change.
        if self.poll and self.poll.is_voting:
            for vote, member_id in product(self.poll.votes, member_ids):
                vote.pop(member_id, None)

    def change_step(self, step: str) -> None:
        self._note_step()
        self.step = step
        self.origin = None
        self.solutions = {}
        self.run = self.solution = None

    def remove(self, member_id: str) -> None:
        """Take a student out of what the class is doing."""
        self.solutions.pop(member_id, None)
        self.clients.pop(member_id, None)
        self._remove_open_votes([member_id])
        if self.predictions and member_id not in self.removed:
            self.removed += (member_id,)
        if self.activity:
            self.activity.remove(member_id)


class Bookmark(Struct, frozen=True):
    """Where and when the class stopped in a chapter."""

    place: int
    step: str | None
    at_ms: int


class Plan(Struct, frozen=True):
    """The only items that a lecture goes through, by their `places` in a `chapter`. Any other is a detour."""

    chapter: str
    places: tuple[int, ...]


class SentRun(Struct, frozen=True):
    """A `recording` that the teacher sent to the class at `sent_ms`. It plays from `from_us` on."""

    recording: str
    from_us: Us
    sent_ms: int


class Lecture(Struct):
    """The time from going live until the end. If no one ends it, the next one begins after hours without teaching.

    Attributes:
        id: Its number in the class, from 1.
        latest_ms: When the class last moved on, or when it ended.
        opened: The chapter that it went live with.
        taught: The chapters of its items, apart from detours.
    """

    id: str
    began_ms: int
    latest_ms: int
    opened: str | None
    taught: list[str] = []
    polls: list[Poll] = []
    sent_runs: list[SentRun] = []
    has_ended: bool = False

    @property
    def chapters(self) -> list[str]:
        return self.taught or ([self.opened] if self.opened else [])


class Lectures:
    """The live lecture, where the class stopped in each chapter, and all lectures and questions so far.

    Attributes:
        suspended: The items that this live class has left, the latest last. “What if?” returns to that one.
    """

    def __init__(self, chapters: Mapping[str, ClassChapter]) -> None:
        # Not a copy, because a teacher can edit a chapter during a lecture.
        self._chapters = chapters
        self.stage = ""
        self.live = Live()
        self.suspended: list[Live] = []
        self.plan: Plan | None = None
        self.progress: dict[str, Bookmark] = {}
        self.polls: list[Poll] = []
        self.history: dict[str, Lecture] = {}
        self.latest: Lecture | None = None

    @property
    def ended(self) -> Lecture | None:
        """The latest lecture, unless the class is live."""
        return None if self.live.is_on else self.latest

    @property
    def has_open_vote(self) -> bool:
        """Whether the class is voting, or has interrupted a vote with “What if?”."""
        return self.interrupted_vote is not None or (self.live.poll is not None and self.live.poll.is_voting)

    def sent_runs(self, lecture: Lecture) -> list[SentRun]:
        """Return the runs that students get. During a vote, they could try its question in their copy of one."""
        return [] if self.has_open_vote else lecture.sent_runs

    @property
    def latest_sent_run(self) -> SentRun | None:
        runs = self.sent_runs(self.latest) if self.live.is_on and self.latest else []
        return runs[-1] if runs else None

    @property
    def interrupted_vote(self) -> Poll | None:
        """The question whose vote is still open, if “What if?” has interrupted one."""
        poll = self.suspended[-1].poll if self.live.is_what_if else None
        return poll if poll and poll.is_voting else None

    def leaves_plan(self, chapter_id: str, place: int) -> bool:
        """Return True if the class follows a plan that skips this item."""
        return self.plan is not None and (chapter_id != self.plan.chapter or place not in self.plan.places)

    def room_of(self, member_id: str) -> str | None:
        """Return the room where a student is, or None if they still need a place."""
        if self.live.cluster_mode == "solo":
            return self.live.copies.get(member_id)
        if self.live.cluster_mode == "together" and member_id not in self.live.clients:
            return None
        return self.stage

    def suspended_at(self, chapter_id: str, place: int) -> Live | None:
        """Return a chapter's item as the class left it, or None if it hasn't, or the item has been edited since."""
        return next((live for live in self.suspended if self._place_in(chapter_id, live) == place), None)

    def suspended_places(self, chapter_id: str) -> list[int]:
        """Return the places of a chapter's items that the class can resume."""
        places = (self._place_in(chapter_id, live) for live in self.suspended)
        return [place for place in places if place is not None]

    def _place_in(self, chapter_id: str, live: Live) -> int | None:
        """Return where an item is in a chapter now, or None if it isn't there."""
        chapter = self._chapters[chapter_id]
        if live.chapter != chapter_id or live.item is None or live.item not in chapter.items:
            return None
        return chapter.place_now(live.item.key, live.place)

    def apply(self, event: Event, seq: int, wall_ms: int) -> None:
        """Apply what the event with the number ``seq`` means for the lectures, if anything."""
        live = self.live
        match event:
            case events.LiveChanged(chapter=str(chapter_id)) | events.ItemStarted(chapter_id) if (
                chapter_id not in self._chapters
            ):
                # The course no longer has this chapter.
                self.live = Live(started=seq)
                self.suspended = []
            case events.LiveChanged(is_on, chapter_id, is_short):
                self.live = Live(is_on, chapter_id, seq)
                self.suspended = []
                self.plan = None
                if is_short and chapter_id is not None and chapter_id in SHORT_PLANS:
                    self.plan = Plan(chapter_id, SHORT_PLANS[chapter_id])
                    # A detour before its first item returns to that, and not to where a rehearsal stopped.
                    self.progress[chapter_id] = Bookmark(self.plan.places[0], None, wall_ms)
            case events.MemberRemoved(member_id):
                for item_live in (live, *self.suspended):
                    item_live.remove(member_id)
            case events.WhatIfChanged(is_on=True) if live.is_on:
                self._suspend()
                self.live = Live(True, live.chapter, seq, live.place, WHAT_IF, is_detour=True)
            case events.WhatIfChanged(is_on=False) if live.is_what_if:
                self._resume(self.suspended[-1])
            case events.ItemStarted():
                self._start_item(event, seq, wall_ms)
            case events.StepChanged(step):
                live.change_step(step)
                if not live.is_detour:
                    self.progress[live.chapter or ""] = Bookmark(live.place, step, wall_ms)
            case events.StageChanged(room, run, solution, branch_us):
                self.stage = live.room = room
                live.branch_us = branch_us
                live.run = run
                live.solution = solution
                live.clients = {}
                # A question about the previous cluster's run ends with it.
                if live.poll and live.poll.asked.until_us is not None:
                    live.poll = None
                # After a jump to a prediction, its cluster only begins here.
                if live.poll and live.poll.asked.step and live.poll.is_voting:
                    live.poll.voted_at = None
            case ModeChanged():
                self._change_mode(event)
            case MemberPlaced(member_id, room, None):
                live.copies[member_id] = room
            case MemberPlaced(member_id, _, str(client)):
                live.clients[member_id] = client
            case QuestionAsked():
                live.poll = Poll(len(self.polls) + 1, event, wall_ms, live.item, live.item_title, live.room)
                live.poll.voted_at = event.stage if live.room else None
                self.polls.append(live.poll)
                if event.step:
                    live.predictions[event.step] = live.poll
            case events.QuestionAdvanced() if live.poll:
                live.advance_question(live.poll, event)
            case events.QuestionResumed(step) if step in live.predictions:
                live.resume_question(event)
            case events.Voted(member_id, choice) if live.poll:
                live.poll.votes[-1][intern(member_id)] = choice
            case events.Solved(member_id):
                # Remove it first, so that the new one comes last.
                live.solutions.pop(member_id, None)
                live.solutions[member_id] = event
            case events.ActivityAdvanced() | events.GroupJoined() | events.MessageAnswered() if live.activity:
                live.activity.apply(event)
        if isinstance(event, _TEACHING):
            self._add_to_history(event, wall_ms)

    def _add_to_history(self, event: Event, wall_ms: int) -> None:
        """Begin, continue, or end a lecture, after an event has changed what's live."""
        live = self.live
        lecture = self.latest
        if not live.is_on:
            if lecture and not lecture.has_ended:
                lecture.has_ended = True
                lecture.latest_ms = wall_ms
            return

        if lecture is None or lecture.has_ended or wall_ms - lecture.latest_ms > LECTURE_MS:
            lecture = Lecture(str(len(self.history) + 1), wall_ms, wall_ms, live.chapter)
            self.latest = self.history[lecture.id] = lecture
        lecture.latest_ms = wall_ms
        is_in_chapter = live.item is not None and not live.is_detour
        if is_in_chapter and live.chapter and live.chapter not in lecture.taught:
            lecture.taught.append(intern(live.chapter))
        if isinstance(event, QuestionAsked):
            lecture.polls.append(self.polls[-1])
        if isinstance(event, events.RunSent):
            lecture.sent_runs.append(SentRun(event.recording, event.from_us, wall_ms))

    def _start_item(self, event: events.ItemStarted, seq: int, wall_ms: int) -> None:
        chapter = self._chapters[event.chapter]
        place = chapter.place_now(event.key, event.place)
        self._suspend()
        suspended = self.suspended_at(event.chapter, place)
        if suspended and event.resumes:
            self._resume(suspended)
        else:
            if suspended:
                self._forget_from(event.chapter, place)
            item = chapter.find(event.key, event.place) or RETIRED.get(event.key)
            activity = BeTheNode() if isinstance(item, BeTheNodeItem) else None
            self.live = Live(True, event.chapter, seq, item=item, item_title=intern(event.title), activity=activity)
        self.live.place = place
        self.live.is_detour = event.is_detour
        del self.suspended[:-SUSPENDED_MAX]
        if not event.is_detour:
            self.progress[event.chapter] = Bookmark(place, self.live.step, wall_ms)

    def _suspend(self) -> None:
        if not self.live.is_what_if:
            self.suspended.append(self.live)

    def _resume(self, live: Live) -> None:
        self.suspended = [other for other in self.suspended if other is not live]
        self.live = live
        self.stage = live.room or self.stage

    def _forget_from(self, chapter_id: str, place: int) -> None:
        """Forget an item that starts over, and those after it. They may be left over from a rehearsal."""
        places = [self._place_in(chapter_id, live) for live in self.suspended]
        pairs = zip(self.suspended, places, strict=True)
        self.suspended = [live for live, other in pairs if other is None or other < place]

    def _change_mode(self, event: ModeChanged) -> None:
        live = self.live
        live.mode = event.mode
        live.clients = {}
        if event.mode != "solo":
            return
        if live.step:
            live.run = live.solution = None
        # Students keep their copies, unless the teacher has changed the cluster since.
        if live.origin is not None:
            room, moment = live.origin
            if room == self.stage and moment.seq == event.seq:
                return
        live.origin = (self.stage, event)
        live.copies = {}
