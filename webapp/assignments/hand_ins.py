"""Take what students hand in, for an assignment or live. No result comes from a browser, except that of the lab."""

import hmac
import secrets
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import Annotated, TypeAlias

from msgspec import Meta, Struct, json

from engine.model.outcomes import Refused
from webapp.classroom import chapters, events
from webapp.classroom.access import Access
from webapp.classroom.admission import CODE_LETTERS
from webapp.classroom.chapters import Item
from webapp.classroom.events import ANY_CHAPTER, HandedIn, Outcome
from webapp.classroom.jobs import CHALLENGES, JudgeChallenge, JudgePuzzle, PoseQuestion, Solution
from webapp.classroom.own_lessons import class_of
from webapp.classroom.registry import Classes
from webapp.classroom.state import ClassState
from webapp.lessons.puzzle import puzzle_of
from webapp.server.jobs import Answer, Job

# In characters.
LOG_MAX = 100_000
CODE_MAX = 20_000

# How much code one student can store in a class, in bytes. Code that doesn't pass only gets half of it.
CODE_BYTES_MAX = 120_000

RECEIPT_LENGTH = 8


class _Proof(Struct, frozen=True, forbid_unknown_fields=True, tag_field="type"):
    pass


class LogProof(_Proof, frozen=True, tag="log"):
    """The log of a room with a lesson's puzzle, as in its file."""

    log: Annotated[str, Meta(max_length=LOG_MAX)]


class SolutionProof(_Proof, frozen=True, tag="solution"):
    solution: Solution


class ChoiceProof(_Proof, frozen=True, tag="choice"):
    """The ID of one of a question's choices."""

    choice: Annotated[str, Meta(max_length=1_000)]


class CodeProof(_Proof, frozen=True, tag="code"):
    """A protocol for the lab, and whether it has passed in the student's browser. The server never runs it."""

    source: Annotated[str, Meta(max_length=CODE_MAX)]
    passes: bool


Proof: TypeAlias = LogProof | SolutionProof | ChoiceProof | CodeProof


@dataclass
class HandIns:
    """The hand-ins of all classes. Call its methods without the lock, because they wait for jobs. They raise Refused.

    Attributes:
        run: Runs a job in a child process.
        secret: Keeps students from computing the seeds of their questions.
    """

    classes: Classes
    run: Callable[[Job], Answer]
    secret: bytes

    def item(self, access: Access, chapter: str, key: str) -> Item:
        """Return an item of an assignment."""
        if (found := self.classes.state(access.class_id).assigned(chapter).get(key)) is None:
            raise Refused("not_assigned", "item")
        return found

    def earlier(self, access: Access, chapter: str, key: str) -> list[HandedIn]:
        return self.classes.state(access.class_id).members[access.actor].attempts(chapter, key)

    def question(self, access: Access, chapter: str, key: str) -> tuple[Answer, int]:
        """Return what ``PoseQuestion`` returns for a student's question, and its seed. That never changes."""
        if not isinstance(item := self.item(access, chapter, key), chapters.QuestionItem):
            raise Refused("wrong_proof", "type")
        own = hmac.digest(self.secret, f"{access.class_id}/{access.author}/{chapter}/{key}".encode(), "sha256")
        # After a merge, the answer may be from the student's other name.
        seed = next((one.seed for one in self.earlier(access, chapter, key)), int.from_bytes(own[:4]))
        return self.run(PoseQuestion(item, seed)), seed

    def hand_in(self, access: Access, chapter: str, key: str, proof: Proof) -> HandedIn | None:
        """Judge a proof, store it, and return it with its receipt. Return None for a solution that doesn't win.

        It counts from when this is called, however long it waits for its job. A repeated one gets the same receipt.
        """
        at_ms, item = self.classes.wall_ms(), self.item(access, chapter, key)
        outcome: Outcome = "solved"
        answer, seed = "", 0
        match item, proof:
            case chapters.ExerciseItem(), CodeProof(answer, passes):
                outcome = "self_reported" if passes else "not_passing"
            case _, ChoiceProof(answer):
                posed, seed = self.question(access, chapter, key)
                if answer not in dict(posed["card"]["choices"]):
                    raise Refused("unknown_choice", "choice")
                outcome = "solved" if answer == posed["answer"]["right"] else "wrong"
            case _ if not self._judged(item, proof)["won"]:
                return None
        return self._store(access, chapter, item, at_ms, outcome, answer, seed)

    def _store(
        self, access: Access, chapter: str, item: Item, at_ms: int, outcome: Outcome, answer: str = "", seed: int = 0
    ) -> HandedIn:
        is_code = isinstance(item, chapters.ExerciseItem)
        counts_anywhere = isinstance(item, chapters.LessonItem | chapters.ChallengeItem) and not item.content
        stored_under = ANY_CHAPTER if counts_anywhere else chapter
        receipt = "".join(secrets.choice(CODE_LETTERS) for _ in range(RECEIPT_LENGTH))
        new = HandedIn(access.author, stored_under, item.key, at_ms, receipt, outcome, answer, seed)
        with self.classes.storage():
            self.classes.allow(access, "hand_in")
            earlier = self.earlier(access, chapter, item.key)
            # Only the first answer or solution counts, but earlier code can become the latest again.
            for known in earlier[-1:] if is_code else earlier:
                if (known.member, known.answer) == (new.member, answer) and (known.outcome == outcome or not is_code):
                    return known
            if is_code:
                self._check_room_for(access, new)
            elif earlier and earlier[0].answer != answer:
                raise Refused("already_answered", "choice")
            self.classes.record(access.class_id, access.actor, [new])
        return new

    def _check_room_for(self, access: Access, new: HandedIn) -> None:
        member = self.classes.state(access.class_id).members[access.actor]
        stored = [new, *(one for versions in member.hand_ins.values() for one in versions)]
        size = sum(len(json.encode(one)) for one in stored if one.outcome in ("self_reported", "not_passing"))
        if size > CODE_BYTES_MAX // (1 if new.outcome == "self_reported" else 2):
            raise Refused("too_much_code", "source")

    def solve(self, access: Access, key: str, proof: Proof) -> HandedIn | None:
        """Judge and store a solution to a lesson or a challenge of the class or the site, like ``hand_in``.

        The item needn't be assigned. It gives its point once it is.
        """
        at_ms, state = self.classes.wall_ms(), self.classes.state(access.class_id)
        chapter, item = self._find(state, key)
        live = state.live
        step, is_scored = live.step, item is live.item and live.mode == "solo"
        judged = self._judged(item, proof)
        if not judged["won"]:
            return None
        stored = self._store(access, chapter, item, at_ms, "solved")
        solution = json.encode(proof.solution).decode() if isinstance(proof, SolutionProof) else ""
        with self.classes.storage():
            self.classes.allow(access, "hand_in")
            known = live.solutions.get(access.actor)
            is_current = self.classes.state(access.class_id).live is live and live.step == step
            if is_scored and is_current and (known is None or judged["score"] < known.score):
                solved = events.Solved(access.actor, judged["score"], solution)
                self.classes.record(access.class_id, access.actor, [solved])
        return stored

    def _find(self, state: ClassState, key: str) -> tuple[str, Item]:
        """Return an item, and the chapter in which its solution counts. The live class may have moved on from it."""
        live = state.live
        if live.chapter and live.item and live.item.key == key:
            return live.chapter if live.item.content else ANY_CHAPTER, live.item
        for chapter in (live.chapter or "", *state.assignments, *state.own_chapters):
            item = state.known_items.get(chapter, {}).get(key)
            if item and item.content:
                return chapter, item
        return ANY_CHAPTER, self._site_item(key)

    def _site_item(self, key: str) -> Item:
        kind, _, name = key.partition("-")
        if kind == "challenge" and name in CHALLENGES:
            return chapters.ChallengeItem(name=name)
        if kind == "lesson" and class_of(name) is None:
            with suppress(Refused):
                return chapters.LessonItem(name=name, has_puzzle=self.classes.lesson(name).experiment.has_puzzle)
        raise Refused("not_assigned", "item")

    def _judged(self, item: Item, proof: Proof) -> Answer:
        match item, proof:
            case chapters.LessonItem(has_puzzle=True), LogProof(log):
                return self.run(JudgePuzzle(puzzle_of(self.classes.lesson(item.name)), log))
            case chapters.ChallengeItem(), SolutionProof(solution):
                return self.run(JudgeChallenge(item, solution))
        raise Refused("wrong_proof", "type")
