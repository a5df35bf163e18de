"""Teach a class live: the commands that affect both the class and its rooms."""

import secrets
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from functools import lru_cache

from msgspec import convert, json, structs

from engine import SCENARIOS, Scenario
from engine.model.changes import ClientState
from engine.model.commands import AddClient
from engine.model.outcomes import Refused
from engine.model.settings import CLIENTS_MAX
from engine.model.units import SECOND, Us
from webapp.classroom import be_the_node, commands, events, handlers
from webapp.classroom.access import Access, are_branches, check
from webapp.classroom.chapters import ChallengeItem, Item, LessonItem, QuestionItem, SandboxItem
from webapp.classroom.commands import QUESTION_MAX, ClassCommand
from webapp.classroom.events import Event, ModeChanged, QuestionAsked, StageChanged
from webapp.classroom.jobs import JudgeChallenge, Solution
from webapp.classroom.state import ClassState, Live
from webapp.course.question_kinds import draw
from webapp.i18n.text_validation import line
from webapp.lessons.experiment import UNSURE, BrokenLesson
from webapp.lessons.lesson import Lesson
from webapp.lessons.question import NextOperation, QuestionCard, RightAnswer, ask_next
from webapp.rooms.commands import COMMAND_DECODER, SPEED_DEFAULT, SPEED_MAX, Pause, RunClock
from webapp.rooms.registry import Rooms
from webapp.rooms.scenarios import RoomStart
from webapp.rooms.sharing import Sharing
from webapp.server import jobs
from webapp.server.locks import LocksByKey
from webapp.server.requests import http_status

# How many starting points of copies to keep in memory. Hundreds of students may start from the same one.
CHECKPOINTS_MAX = 20

# A run that the class only watches is sped up if it would take longer than this.
WATCHING_S = 12

# The choices of a question without a run.
LETTERS = ("A", "B", "C", "D")


@dataclass
class Teaching:
    """The live classes of this process.

    Its methods may copy or load rooms, so call them without the lock. The class can change in the meantime, so each
    checks its state again once it has the lock. All of them raise Refused.

    Attributes:
        state_of: Returns a class's state by its ID.
        record: Stores and applies events. Gets the class's ID, the actor, and the events.
        lesson: Returns a lesson by its slug.
        run_job: Runs a job in a child process.
    """

    rooms: Rooms
    state_of: Callable[[str], ClassState]
    record: Callable[[str, str, Sequence[Event]], None]
    lesson: Callable[[str], Lesson]
    run_job: Callable[[jobs.Job], jobs.Answer]

    def __post_init__(self) -> None:
        self._sharing = Sharing(self.rooms)
        self._checkpoint = lru_cache(CHECKPOINTS_MAX)(self._sharing.checkpoint)
        # For each class, one lock for its teachers and one for its students, so that each of them go one at a time.
        self._commanding = LocksByKey()
        # By class ID. Held while its cluster is being replaced after an upgrade.
        self._renewing = LocksByKey()

    def do(self, access: Access, command: ClassCommand) -> None:
        """Carry out a command."""
        if access.member is not None and not isinstance(command, commands.RequestPlace):
            self._decide(access, command)
            return
        self.renew_stage(access.class_id)
        with self._commanding[access.class_id, access.role]:
            state = self.state_of(access.class_id)
            match command:
                case commands.StartLive(chapter_id, room):
                    self._start(access, state, chapter_id, room)
                case commands.GoToItem(after=after) if after not in (None, state.live.started):
                    pass
                case commands.GoToItem():
                    self._go_to_item(access, state, command)
                case commands.GoToStep(step):
                    self._record(access, state.live, self._step(state.live.item, step, state.live))
                case commands.SetMode(mode):
                    self._set_mode(access, state, mode)
                case commands.SetStage(room):
                    self._check_own(access, room)
                    self._record(access, state.live, [StageChanged(room), ModeChanged("watch")])
                case commands.AskQuestion(None, text):
                    asked = QuestionAsked(LETTERS, text.strip() and line(text, "text", QUESTION_MAX))
                    self._advance_question(access, state, "closed")
                    self._record(access, state.live, [ModeChanged("watch"), asked])
                case commands.AskQuestion(operation) if operation:
                    self._ask(access, state, operation)
                case commands.AdvanceQuestion(number=number) if number not in (None, len(state.polls)):
                    pass
                case commands.AdvanceQuestion(phase):
                    self._advance_question(access, state, phase)
                case commands.ShowRun(group):
                    self._show_run(access, state.live, group)
                case commands.RequestPlace():
                    self._place(access, state)
                case _:
                    self._decide(access, command)

    def _decide(self, access: Access, command: ClassCommand) -> None:
        with self._locked(access) as state:
            author = access.author if access.member else None
            self.record(access.class_id, access.actor, handlers.decide(state, author, command))

    def _record(self, access: Access, live: Live, new: Sequence[Event]) -> None:
        """Store events, unless the class has moved on from ``live``."""
        with self._locked(access) as state:
            if state.live is not live:
                raise Refused("not_now")
            self.record(access.class_id, access.actor, new)

    @contextmanager
    def _locked(self, access: Access) -> Iterator[ClassState]:
        """Lock the class, and check the access again, because loading a room takes time."""
        with self.rooms.lock:
            state = self.state_of(access.class_id)
            check(access, state)
            yield state

    # The class cluster

    def _start(self, access: Access, state: ClassState, chapter_id: str | None, room: str | None) -> None:
        if chapter_id is not None:
            state.chapter(chapter_id)
            self._record(access, state.live, [events.LiveChanged(True, chapter_id)])
            return
        if room is None or (row := self.rooms.row(room)).realm is not None:
            raise Refused("invalid", "room", reason="Expected a chapter, or a sandbox outside of any class")
        copy = self._sharing.open_checkpoint(self._sharing.checkpoint(room, row.clock_us, None, access.class_id))
        self._record(access, state.live, [events.LiveChanged(True), StageChanged(copy)])

    def renew_stage(self, class_id: str) -> None:
        """Replace a class cluster that another engine has made, so that the class goes on after an upgrade.

        Students get new copies. An open question about the cluster ends, because its answer may be different now.
        """
        with self._renewing[class_id]:
            state = self.state_of(class_id)
            stage, live = state.stage, state.live
            if not self.rooms.is_read_only(stage):
                return
            room = self._successor(class_id, stage, live)
            run = self.rooms.current_run(room)
            with self.rooms.lock:
                if self.state_of(class_id).stage == stage:
                    changed = StageChanged(room, live.run, live.solution)
                    self.record(class_id, "class", [changed, ModeChanged(live.mode, run.now_us, run.seq)])

    def _successor(self, class_id: str, stage: str, live: Live) -> str:
        """Create a room at the start of the lesson's step, or else a copy of the class cluster, or else a new one."""
        try:
            if isinstance(live.item, LessonItem) and live.step:
                return self.rooms.begin(self.lesson(live.item.name).opening(live.step, show=False), class_id)
            if live.is_on:
                checkpoint = self._sharing.checkpoint(stage, self.rooms.row(stage).clock_us, None, class_id)
                return self._sharing.open_checkpoint(checkpoint)
        except BrokenLesson:
            pass
        except Refused as refused:
            # A busy server can try again. A lesson, a step, or a scenario that's gone won't come back.
            if http_status(refused.code) in (429, 503) or refused.code == "canceled":
                raise
        return self.rooms.open(next(iter(SCENARIOS)), None, class_id)

    def _check_own(self, access: Access, room: str) -> None:
        row = self.rooms.row(room)
        if row.realm != access.class_id:
            raise Refused("other_class", "room")
        if row.is_recording:
            raise Refused("is_recording", "room")

    def moved(self, access: Access, left: str | None, room: str, *, is_new: bool) -> None:
        """Update the class after someone has moved to another room.

        If the teacher leaves the class cluster for a new room or one of its branches, the whole class follows. Other
        rooms are just a visit. A student who tries on their own now has their copy in the new room.
        """
        with self.rooms.lock:
            state = self.state_of(access.class_id)
            if room == state.stage:
                return
            if access.role == "teacher" and left == state.stage and (is_new or are_branches(self.rooms, left, room)):
                self.record(access.class_id, access.actor, [StageChanged(room)])
            elif access.member and state.live.cluster_mode == "solo" and room != state.live.copies.get(access.member):
                self.record(access.class_id, access.actor, [events.MemberPlaced(access.member, room)])

    def _begin(self, access: Access, start: RoomStart, until_us: Us) -> str:
        """Create a room that gets to a moment in a time that a class can wait."""
        speed = min(SPEED_MAX, max(SPEED_DEFAULT, (until_us - start.clock_us) / (WATCHING_S * SECOND)))
        return self.rooms.begin(structs.replace(start, speed=speed), access.class_id)

    def _unpack(self, access: Access, packed: str) -> str:
        """Create a paused room."""
        return self._sharing.unpack(packed, access.actor, access.class_id)

    def _run_clock(self, room: str) -> None:
        if not self.rooms.current_run(room).pace.running:
            self.rooms.submit(room, "teacher", RunClock())

    # Items

    def _go_to_item(self, access: Access, state: ClassState, command: commands.GoToItem) -> None:
        live, items = state.live, state.chapter(command.chapter).items
        if command.place >= len(items):
            raise Refused("unknown_item", "place")
        item = items[command.place]
        started = [events.ItemStarted(command.chapter, command.place, item.key, command.is_detour)]
        begun = self._beginning(access, item, command.step)
        with self._locked(access) as state:
            if state.chapter(command.chapter).items is not items:
                raise Refused("not_now")
            self._record(access, live, [*started, *begun])

    def _beginning(self, access: Access, item: Item, step: str | None) -> list[Event]:
        """Create an item's room, if it has one, and return the events that begin the item."""
        match item:
            case LessonItem(name=slug):
                lesson = self.lesson(slug)
                # The lesson may have changed since the last lecture.
                known = [one.id for one in lesson.experiment.steps]
                step = step if step in known else known[0]
                room = self.rooms.begin(lesson.opening(step, show=False), access.class_id)
                return [StageChanged(room), *self._step(item, step, Live())]
            case SandboxItem(name=name, packed=packed):
                room = self._unpack(access, packed) if packed else self.rooms.open(name, None, access.class_id)
                self._run_clock(room)
                return [StageChanged(room)]
            case QuestionItem(operation=None, name=""):
                return [QuestionAsked(LETTERS, item.title)]
            case QuestionItem(operation=None, name=name):
                # The course tells anyone the answer for a seed.
                drawn = draw(name, secrets.randbits(64), self.rooms.yield_control)
                start, answer = structs.replace(drawn.question.run.start, is_paused=True), drawn.answer
                return [StageChanged(self._begin(access, start, answer.until_us)), _asked(drawn.card, answer)]
            case QuestionItem():
                room = self._unpack(access, item.packed)
                asked = self._about_next(room, item.next_operation)
                return [StageChanged(room), structs.replace(asked, text=item.title)]
            case ChallengeItem():
                return [ModeChanged("solo")]
        return []

    def _step(self, item: Item | None, step_id: str, live: Live) -> list[Event]:
        """Return the events that take the class to a step of its lesson."""
        if not isinstance(item, LessonItem):
            raise Refused("not_now")
        if step_id == live.step:
            return []
        experiment = self.lesson(item.name).experiment
        step = experiment.steps[place := experiment.place(step_id)]
        moved: list[Event] = [events.StepChanged(step.id), ModeChanged("solo" if step.kind == "puzzle" else "watch")]
        if step.kind == "predict":
            right = step.choices.index(step.right) if step.right in step.choices else None
            return [*moved, QuestionAsked((*step.choices, UNSURE), step=step.id, right=right)]
        if live.poll is None or live.poll.phase == "running":
            return moved
        # The steps after a prediction find its answer.
        asked = live.poll.asked.step
        is_next = live.poll.is_voting and asked is not None and experiment.place(asked) < place
        return [*moved, events.QuestionAdvanced("running" if is_next else "closed")]

    def _show_run(self, access: Access, live: Live, group: int) -> None:
        if live.activity and live.activity.is_over and (group == 0 or group in live.activity.groups):
            start = RoomStart(scenario=live.activity.run(group).scenario, seed=be_the_node.SEED)
            shown = StageChanged(self.rooms.begin(start, access.class_id), group)
        elif isinstance(live.item, ChallengeItem) and group == 0:
            best = min(live.solutions.values(), key=lambda one: one.score, default=None)
            solution = json.decode(best.proof, type=Solution) if best else None
            judged = self.run_job(JudgeChallenge(live.item, solution, with_run=True))
            start = RoomStart(scenario=convert(judged["scenario"], Scenario), seed=judged["seed"])
            room = self._begin(access, start, judged["until_us"])
            shown = StageChanged(room, group, convert(judged["shown"], events.ShownSolution))
        else:
            raise Refused("not_now")
        self._record(access, live, [shown, ModeChanged("watch")])

    # Questions

    def _ask(self, access: Access, state: ClassState, operation: NextOperation) -> None:
        """Pause the class cluster, and ask about its next operation."""
        live, room = state.live, state.stage
        if isinstance(live.item, LessonItem) or (live.poll and not live.poll.is_answered):
            raise Refused("not_now")
        # Students who work together mustn't start anything between the pause and the question.
        mode, was_running = live.mode, self.rooms.current_run(room).pace.running
        self.rooms.current_run(room).first.simulation.check(operation)
        self._record(access, live, [] if mode == "watch" else [ModeChanged("watch")])
        if was_running:
            self.rooms.submit(room, access.actor, Pause())
        try:
            asked = self._about_next(room, operation)
            with self.rooms.lock:
                if (state.stage, self.rooms.current_run(room).seq) != (room, asked.seq):
                    raise Refused("not_now")
                self._record(access, live, [asked])
        except Refused:
            if was_running:
                self._run_clock(room)
            if mode != "watch" and state.live is live:
                self._set_mode(access, state, mode)
            raise

    def _about_next(self, room: str, operation: NextOperation) -> QuestionAsked:
        run = self.rooms.current_run(room)
        with self.rooms.quotas.turn():
            seq = run.seq

            def yield_control() -> None:
                self.rooms.yield_control()
                # Another tab may have changed the cluster while it's being copied.
                if run.seq != seq:
                    raise Refused("not_now")

            asked = _asked(*ask_next(run.first, operation, yield_control))
        return structs.replace(asked, operation=operation, seq=seq)

    def _advance_question(self, access: Access, state: ClassState, phase: events.Phase) -> None:
        poll, room = state.live.poll, state.stage
        if poll is None or not (advanced := handlers.advance_question(state, phase)):
            return
        starts = not poll.is_answered and poll.asked.until_us is not None and phase != "voting_again"
        # The operation comes first, and only once. Then a crash can't leave an answer without its run.
        if starts and phase != "closed" and (operation := poll.asked.operation):
            since = (entry.command for entry in self.rooms.log(room)[1][poll.asked.seq :])
            if operation not in map(COMMAND_DECODER.decode, since):
                self.rooms.submit(room, access.actor, operation)
        self._record(access, state.live, advanced)
        if starts:
            self._run_clock(room)

    def due(self, state: ClassState) -> list[Event]:
        """Return the event that shows a question's answer, once the class cluster has got there."""
        poll = state.live.poll
        if not (poll and poll.phase == "running" and poll.asked.until_us and self.rooms.is_loaded(state.stage)):
            return []
        has_passed = self.rooms.current_run(state.stage).now_us >= poll.asked.until_us
        return [events.QuestionAdvanced("answered")] if has_passed else []

    # Places for students

    def _set_mode(self, access: Access, state: ClassState, mode: events.Mode) -> None:
        live = state.live
        is_sandbox = not isinstance(live.item, LessonItem | ChallengeItem)
        is_asking = live.poll is not None and not live.poll.is_answered and live.poll.asked.until_us is not None
        if mode != "watch" and (is_asking or live.activity or (mode == "together" and not is_sandbox)):
            raise Refused("not_now")
        if mode == "together":
            # Students can't start the clock.
            self._run_clock(state.stage)
        run = self.rooms.current_run(state.stage)
        ending = handlers.advance_question(state, "closed") if mode != "watch" else []
        self._record(access, live, [*ending, ModeChanged(mode, run.now_us, run.seq)])

    def _place(self, access: Access, state: ClassState) -> None:
        """Find a place for a student who has none, but only one, even if two tabs ask."""
        live, member = state.live, access.actor
        if state.room_of(member) is not None:
            return
        before = _source(state)
        if live.mode == "solo":
            placed = events.MemberPlaced(member, self._copy(access.class_id, live))
        else:
            placed = events.MemberPlaced(member, state.stage, self._client(state, member))
        with self._locked(access) as state:
            # The class may have moved on. Then this place is no longer needed.
            if _source(state) == before:
                self.record(access.class_id, member, [placed])

    def _copy(self, class_id: str, live: Live) -> str:
        if isinstance(live.item, LessonItem) and live.step:
            lesson = self.lesson(live.item.name)
            if lesson.experiment.steps[lesson.experiment.place(live.step)].kind == "puzzle":
                return self.rooms.begin(lesson.opening(live.step, show=False), class_id)
        assert live.origin is not None
        room, moment = live.origin
        return self._sharing.open_checkpoint(self._checkpoint(room, moment.at_us, moment.seq, class_id))

    def forget_copies(self) -> None:
        """Forget all starting points, because a class was deleted. The others are read from their logs again."""
        self._checkpoint.cache_clear()

    def _client(self, state: ClassState, member: str) -> str:
        """Pick a free client of the class cluster, or a new one, or else the least used one."""
        taken, clients = Counter(state.live.clients.values()), self._clients(state.stage)
        if all(taken[client] for client in clients) and len(clients) < CLIENTS_MAX:
            self.rooms.submit(state.stage, "class", AddClient())
            clients = self._clients(state.stage)
        # If several are equally free, pick the one that the student had before.
        return min(clients, key=lambda each: (taken[each], each != state.members[member].client))

    def _clients(self, room: str) -> list[str]:
        return [change.id for change in self.rooms.peek(room).changes if isinstance(change.fields, ClientState)]


def _source(state: ClassState) -> object:
    """Return what students' places depend on."""
    live = state.live
    return live.started, live.step, live.mode, live.origin if live.mode == "solo" else state.stage


def _asked(card: QuestionCard, answer: RightAnswer) -> QuestionAsked:
    """Return the event for a question about the class cluster. That shows its own state, so the card needs none."""
    choices = tuple(choice for choice, _ in card.choices)
    right, bare = choices.index(answer.right), structs.replace(card, changes=[])
    return QuestionAsked(choices, card=bare, right=right, why=answer.why, until_us=answer.until_us)
