"""Take what students hand in, for an assignment or live. No result comes from a browser, except that of the lab.

A student sends a *proof*, which the server judges. After a merge, ``access.actor`` is the student who remains, and
``access.author`` is the student whose token was used.
"""

import hashlib
import hmac
import secrets
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from itertools import chain, takewhile
from typing import Annotated, TypeAlias, cast

from msgspec import Meta, Struct, json, structs

from engine.model.outcomes import Refused
from engine.worksheets.worksheet import TapsText, WorksheetView, work
from webapp.assignments.answers import AssignedTicket
from webapp.classroom.jobs import CHALLENGES, JudgeChallenge, JudgePuzzle, PoseQuestion, Solution
from webapp.classroom.model import chapters, events
from webapp.classroom.model.chapters import Item
from webapp.classroom.model.events import ANY_CHAPTER, HandedIn, Outcome
from webapp.classroom.model.people import CodeInLog
from webapp.classroom.own_chapters.own_lessons import class_of
from webapp.classroom.people.access import Access
from webapp.classroom.people.admission import CODE_LETTERS
from webapp.classroom.registry import Classes
from webapp.content.worksheets import problems_of
from webapp.course.on_call import STREAK, Lines, TicketView, WorkTicket
from webapp.lessons.lesson import Lesson
from webapp.lessons.puzzle import puzzle_of
from webapp.lessons.solutions import as_proof
from webapp.server.jobs import Answer, Job
from webapp.server.locks import LocksByKey

# In characters.
LOG_MAX = 100_000
CODE_MAX = 20_000

# How much code one student can store in a class, in bytes. Code that doesn't pass only gets half of it.
CODE_BYTES_MAX = 120_000

RECEIPT_LENGTH = 8

# How many tickets a student gets in an assignment. More would help guessers, and fewer would punish slips.
TICKETS_MAX = 9


# How many questions about sandboxes stay in memory. Each takes a few kilobytes.
QUESTIONS_KEPT = 200


class _Proof(Struct, frozen=True, forbid_unknown_fields=True, tag_field="type"):
    pass


class LogProof(_Proof, frozen=True, tag="log"):
    """The log of a room with a lesson's puzzle, as in its file."""

    log: Annotated[str, Meta(max_length=LOG_MAX)]


class TapsProof(_Proof, frozen=True, tag="taps"):
    """The taps in a lesson's puzzle that's a worksheet."""

    taps: TapsText


class SolutionProof(_Proof, frozen=True, tag="solution"):
    solution: Solution


class ChoiceProof(_Proof, frozen=True, tag="choice"):
    """The ID of one of a question's choices."""

    choice: Annotated[str, Meta(max_length=1_000)]


class CodeProof(_Proof, frozen=True, tag="code"):
    """A protocol for the lab, and whether it has passed in the student's browser. The server never runs it."""

    source: Annotated[str, Meta(max_length=CODE_MAX)]
    passes: bool


Proof: TypeAlias = LogProof | TapsProof | SolutionProof | ChoiceProof | CodeProof


class TicketWork(Struct, frozen=True, forbid_unknown_fields=True):
    """A student's lines in a ticket. Without a ``number``, it's their open one."""

    number: Annotated[int, Meta(ge=1)] | None = None
    lines: Lines = ()
    runs_drill: bool = False


class WorksheetWork(Struct, frozen=True, forbid_unknown_fields=True):
    """A student's taps in a question that's a worksheet."""

    taps: TapsText = ""


@dataclass
class HandIns:
    """The hand-ins of all classes. Call its methods without the lock, because they wait for jobs.

    Attributes:
        run: Runs a job in a child process.
        secret: Keeps students from computing the seeds of their questions and tickets.
    """

    classes: Classes
    run: Callable[[Job], Answer]
    secret: bytes

    def __post_init__(self) -> None:
        # By the digest of their job, the least recently used first.
        self._questions: dict[bytes, Answer] = {}
        self._posing = LocksByKey()

    def item(self, access: Access, chapter: str, key: str) -> Item:
        """Return an item of an assignment that's open to a student. Raises Refused: not_open or not_assigned."""
        self._check_open(access, chapter)
        items = self.classes.state(access.class_id).coursework.assigned(chapter)
        if key not in items:
            raise Refused("not_assigned", "item")
        return items[key]

    def _check_open(self, access: Access, chapter: str) -> None:
        """Raise Refused("not_open") if a chapter is assigned, but a student doesn't get it."""
        state = self.classes.state(access.class_id)
        is_assigned = chapter in state.coursework.assignments
        if is_assigned and not state.is_open(chapter, access.actor, self.classes.wall_ms()):
            raise Refused("not_open", "chapter")

    def earlier(self, access: Access, chapter: str, key: str) -> list[HandedIn]:
        """Return what a student has already handed in for an item, the earliest first."""
        return self.classes.state(access.class_id).people.members[access.actor].attempts(chapter, key)

    def question_item(self, access: Access, chapter: str, key: str) -> chapters.QuestionItem:
        """Return a question with choices. After a student has answered it, no edit changes it for them.

        Raises:
            Refused: not_assigned, or wrong_proof if the item isn't such a question.
        """
        item = self.item(access, chapter, key)
        if earlier := self.earlier(access, chapter, key):
            item = self.classes.state(access.class_id).coursework.item_at(chapter, key, earlier[0].at_ms)
        if not isinstance(item, chapters.QuestionItem) or item.is_by_hand:
            raise Refused("wrong_proof", "type")
        return item

    def question(self, access: Access, chapter: str, key: str) -> tuple[Answer, int]:
        """Return what ``PoseQuestion`` returns for a student's question, and its seed. That never changes.

        Raises:
            Refused: Like ``question_item``.
        """
        item = self.question_item(access, chapter, key)
        seed = self._question_seed(access, chapter, key)
        if item.operation is None:
            return self.run(PoseQuestion(item, seed)), seed
        # A question about a sandbox is the same for everyone, and can take seconds to work out.
        return self._posed(PoseQuestion(item)), seed

    def _question_seed(self, access: Access, chapter: str, key: str) -> int:
        if earlier := self.earlier(access, chapter, key):
            # After a merge, the answer may be from the student's other name.
            return earlier[0].seed
        return self._seed(access, chapter, key, length=4)

    def worksheet(self, access: Access, chapter: str, key: str, taps: str) -> WorksheetView:
        """Judge a student's taps in a question. The tap that decides it is a hand-in, and later ones are ignored.

        Raises:
            Refused: not_assigned, wrong_proof if the item isn't a worksheet, or invalid for a tap that isn't offered.
        """
        at_ms = self.classes.wall_ms()
        item = self.item(access, chapter, key)
        if not isinstance(item, chapters.QuestionItem) or not item.is_by_hand:
            raise Refused("wrong_proof", "type")
        seed = self._question_seed(access, chapter, key)
        problems = problems_of(item.name, seed)
        if earlier := self.earlier(access, chapter, key):
            return work(problems, earlier[0].answer, is_check=True)
        view = work(problems, taps, is_check=True)
        if view.state in ("solved", "failed"):
            self._store(access, chapter, item, at_ms, "solved" if view.state == "solved" else "wrong", view.taps, seed)
        return view

    def _posed(self, job: PoseQuestion) -> Answer:
        digest = hashlib.sha256(job.encode()).digest()
        with self._posing[digest]:
            question = self._questions.pop(digest, None) or self.run(job)
            self._questions[digest] = question
        if len(self._questions) > QUESTIONS_KEPT:
            del self._questions[next(iter(self._questions))]
        return question

    def _seed(self, access: Access, chapter: str, key: str, length: int) -> int:
        """Return a student's secret seed for an item. Its ``length`` is in bytes."""
        digest = hmac.digest(self.secret, f"{access.class_id}/{access.author}/{chapter}/{key}".encode(), "sha256")
        return int.from_bytes(digest[:length])

    def ticket(self, access: Access, chapter: str, key: str, ticket_work: TicketWork) -> AssignedTicket:
        """Replay a student's lines in a ticket. Only its first drill counts, because that reveals the cause.

        Raises:
            Refused: not_assigned, wrong_proof if the item has no tickets, or not_now for a later ticket.
        """
        at_ms = self.classes.wall_ms()
        item = self.item(access, chapter, key)
        if not isinstance(item, chapters.TicketsItem):
            raise Refused("wrong_proof", "type")
        open_number = len(self.earlier(access, chapter, item.ticket_outcomes_key)) + 1
        number = ticket_work.number or open_number
        if number > open_number:
            raise Refused("not_now")

        # Each verdict says something about the seed, so there must be too many to try them all.
        seed = self._seed(access, chapter, key, length=7)
        view = self.run(WorkTicket(seed, number, ticket_work.lines, ticket_work.runs_drill))
        self.classes.preload(access.class_id)
        if ticket_work.runs_drill:
            outcome = "solved" if view["verdict"] == "closed" else "wrong"
            attempt = HandedIn(access.author, chapter, item.ticket_outcomes_key, at_ms, _new_receipt(), outcome)
            self._record_ticket_outcome(access, item, number, attempt)
        outcomes = self.earlier(access, chapter, item.ticket_outcomes_key)
        return AssignedTicket(cast(TicketView, view), number, _streak(outcomes), max(0, TICKETS_MAX - len(outcomes)))

    def _record_ticket_outcome(self, access: Access, item: Item, number: int, attempt: HandedIn) -> None:
        """Record the outcome of a ticket that's still open, and the item's hand-in if that decides it."""
        with self.classes.storage():
            self.classes.allow(access, "hand_in")
            outcomes = [*self.earlier(access, attempt.chapter, attempt.key), attempt]
            is_open = number == len(outcomes)
            if not is_open or self.earlier(access, attempt.chapter, item.key):
                return
            new: list[events.Event] = [attempt]
            is_passed = _streak(outcomes) >= STREAK
            if is_passed or number >= TICKETS_MAX:
                outcome = "solved" if is_passed else "wrong"
                new.append(structs.replace(attempt, key=item.key, receipt=_new_receipt(), outcome=outcome))
            self.classes.record(access.class_id, access.actor, new)

    def hand_in(self, access: Access, chapter: str, key: str, proof: Proof) -> HandedIn | None:
        """Judge a proof, store it, and return it with its receipt. Return None for a solution that doesn't win.

        It counts from when this is called, however long it waits for its job. A repeated one gets the same receipt.

        Raises:
            Refused: not_assigned, wrong_proof, unknown_choice, already_answered, too_much_code, or the reason why the
                proof can't be replayed, such as bad_log.
        """
        at_ms = self.classes.wall_ms()
        item = self.item(access, chapter, key)
        outcome: Outcome

        if isinstance(item, chapters.ExerciseItem) and isinstance(proof, CodeProof):
            outcome = "self_reported" if proof.passes else "not_passing"
            return self._store(access, chapter, item, at_ms, outcome, proof.source)

        if isinstance(proof, ChoiceProof):
            question, seed = self.question(access, chapter, key)
            if proof.choice not in dict(question["card"]["choices"]):
                raise Refused("unknown_choice", "choice")
            outcome = "solved" if proof.choice == question["answer"]["right"] else "wrong"
            return self._store(access, chapter, item, at_ms, outcome, proof.choice, seed)

        if not self._judge(item, proof)["won"]:
            return None
        return self._store(access, chapter, item, at_ms, "solved")

    def _store(
        self, access: Access, chapter: str, item: Item, at_ms: int, outcome: Outcome, answer: str = "", seed: int = 0
    ) -> HandedIn:
        """Record a hand-in, and return it. If it repeats an earlier one, return that one instead."""
        # Only a teacher's own items have content.
        counts_anywhere = isinstance(item, chapters.LessonItem | chapters.ChallengeItem) and not item.content
        stored_under = ANY_CHAPTER if counts_anywhere else chapter
        receipt = _new_receipt()

        # The class may have been evicted while the job was running.
        self.classes.preload(access.class_id)
        with self.classes.storage():
            # The student may have been removed while the job was running.
            self.classes.allow(access, "hand_in")
            was_shown = self.classes.state(access.class_id).coursework.was_shown_elsewhere(chapter, item, at_ms)
            new = HandedIn(access.author, stored_under, item.key, at_ms, receipt, outcome, answer, seed, was_shown)
            earlier = self.earlier(access, chapter, item.key)
            if isinstance(item, chapters.ExerciseItem):
                # Only compare it with the last one, because earlier code can become the latest again.
                last = self.classes.with_code(access.class_id, earlier[-1]) if earlier else None
                if last and _repeats(new, last) and last.outcome == outcome:
                    return last
                self._check_code_limit(access, new)
            else:
                for hand_in in earlier:
                    if _repeats(new, hand_in):
                        return hand_in
                if earlier and earlier[0].answer != answer:
                    raise Refused("already_answered", "choice")
            self.classes.record(access.class_id, access.actor, [new])
        return new

    def _check_code_limit(self, access: Access, new: HandedIn) -> None:
        """Raise Refused("too_much_code") if new code would take a student over their limit."""
        member = self.classes.state(access.class_id).people.members[access.actor]
        hand_ins = chain(*member.hand_ins.values())
        stored_bytes = sum(hand_in.event_bytes for hand_in in hand_ins if isinstance(hand_in, CodeInLog))
        bytes_max = CODE_BYTES_MAX if new.outcome == "self_reported" else CODE_BYTES_MAX // 2
        if stored_bytes + len(json.encode(new)) > bytes_max:
            raise Refused("too_much_code", "source")

    def solve(self, access: Access, key: str, proof: Proof) -> HandedIn | None:
        """Judge and store a solution to a lesson or a challenge of the class or the site, like ``hand_in``.

        The item needn't be assigned. It gives its point once it is. If students are trying it in the live class, this
        also records the student's best score, which is their lowest.

        Raises:
            Refused: not_assigned if there's no such item, not_open if the teacher wrote it and its chapter is
                closed (unless it's live), wrong_proof, or the reason why the proof can't be replayed.
        """
        at_ms = self.classes.wall_ms()
        state = self.classes.state(access.class_id)
        chapter, item = self._find(access, key)
        # The class may move on while the job is running.
        live = state.live
        step_at_arrival = live.step
        is_tried_live = item is live.item and live.mode == "solo"
        if is_tried_live and isinstance(item, chapters.LessonItem):
            # The class may be trying an earlier goal.
            is_tried_live = live.step == self.classes.lesson(item.name).experiment.steps[-1].id

        verdict = self._judge(item, proof)
        if not verdict["won"]:
            return None
        hand_in = self._store(access, chapter, item, at_ms, "solved")

        if isinstance(proof, SolutionProof):
            solution = json.encode(proof.solution).decode()
        else:
            solution = as_proof(verdict["solution"])
        with self.classes.storage():
            self.classes.allow(access, "hand_in")
            is_at_same_step = self.classes.state(access.class_id).live is live and live.step == step_at_arrival
            best_so_far = live.solutions.get(access.actor)
            is_better = best_so_far is None or verdict["score"] < best_so_far.score
            if is_tried_live and is_at_same_step and is_better:
                solved = events.Solved(access.actor, verdict["score"], solution)
                self.classes.record(access.class_id, access.actor, [solved])
        return hand_in

    def _find(self, access: Access, key: str) -> tuple[str, Item]:
        """Return the chapter in which a solution counts, and the item with this key.

        A teacher's own item, which has ``content``, only counts in its chapter. One of the site's counts in any.
        """
        state = self.classes.state(access.class_id)
        live = state.live
        if live.chapter and live.item and live.item.key == key:
            chapter = live.chapter if live.item.content else ANY_CHAPTER
            return chapter, live.item
        now_ms = self.classes.wall_ms()
        open_chapters = [name for name in state.coursework.assignments if state.is_open(name, access.actor, now_ms)]
        # The live class may have moved on from it.
        for chapter in (live.chapter or "", *open_chapters, *state.coursework.own_chapters):
            item = state.coursework.known_items.get(chapter, {}).get(key)
            if item and item.content:
                if chapter != live.chapter:
                    self._check_open(access, chapter)
                return chapter, item
        return ANY_CHAPTER, self._site_item(key)

    def _site_item(self, key: str) -> Item:
        """Return one of the site's challenges or lessons, but never a teacher's own. Raises Refused("not_assigned")."""
        kind, _, name = key.partition("-")
        if kind == "challenge" and name in CHALLENGES:
            return chapters.ChallengeItem(name=name)
        if kind == "lesson" and class_of(name) is None:
            with suppress(Refused):
                return chapters.LessonItem(name=name, has_puzzle=self.classes.lesson(name).experiment.is_graded)
        raise Refused("not_assigned", "item")

    def _judge(self, item: Item, proof: Proof) -> Answer:
        """Judge a solution. Return whether it has ``won``, and its ``score``."""
        match item, proof:
            case chapters.LessonItem(has_puzzle=True), LogProof() | TapsProof():
                return self._judge_puzzle(self.classes.lesson(item.name), proof)
            case chapters.ChallengeItem(), SolutionProof(solution):
                return self.run(JudgeChallenge(item, solution))
        raise Refused("wrong_proof", "type")

    def _judge_puzzle(self, lesson: Lesson, proof: LogProof | TapsProof) -> Answer:
        experiment = lesson.experiment
        if isinstance(proof, LogProof) and (experiment.has_puzzle or experiment.former_puzzle):
            return self.run(JudgePuzzle(puzzle_of(lesson), proof.log))
        if isinstance(proof, TapsProof) and (name := experiment.steps[-1].worksheet):
            return {"won": work(problems_of(name), proof.taps).state == "solved", "score": 0, "solution": []}
        raise Refused("wrong_proof", "type")


def _new_receipt() -> str:
    return "".join(secrets.choice(CODE_LETTERS) for _ in range(RECEIPT_LENGTH))


def _streak(outcomes: list[HandedIn]) -> int:
    return len(list(takewhile(lambda attempt: attempt.outcome == "solved", reversed(outcomes))))


def _repeats(new: HandedIn, earlier: HandedIn) -> bool:
    return new.member == earlier.member and new.answer == earlier.answer
