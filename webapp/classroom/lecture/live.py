"""Teach a class live: the commands that affect both the class and its rooms.

The *stage* is the room of the class cluster, which everyone watches. A student's *place* is their own copy of it, or a
client in it. A *poll* is the question that's being asked. Each item of a chapter has its own ``Live``, so a
different one means that the class has moved on. An item that the class has left waits, and so does its room's clock.
"""

import secrets
from collections import Counter
from collections.abc import Callable, Hashable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import partial

from msgspec import convert, json, structs

from engine import SCENARIOS, Scenario
from engine.model.changes import ClientState
from engine.model.commands import AddClient, Traffic
from engine.model.outcomes import Refused
from engine.model.settings import CLIENTS_MAX
from engine.model.units import SECOND, Us
from engine.worksheets.worksheet import work
from webapp.classroom.jobs import JudgeChallenge, PickSolution, PoseChallenge, Solution
from webapp.classroom.lecture import polls
from webapp.classroom.model import be_the_node, commands, events
from webapp.classroom.model.chapters import ChallengeItem, Item, LessonItem, QuestionItem, SandboxItem
from webapp.classroom.model.choices import LETTERS
from webapp.classroom.model.commands import ClassCommand
from webapp.classroom.model.events import Event, ModeChanged, QuestionAsked, StageChanged
from webapp.classroom.model.lectures import Live, Poll
from webapp.classroom.model.state import ClassState
from webapp.classroom.people.access import Access, are_branches, check
from webapp.classroom.people.anonymity import without_names
from webapp.content.worksheets import problems_of
from webapp.course.question_kinds import draw
from webapp.i18n.catalog import ENGLISH
from webapp.lessons.experiment import UNSURE, BrokenLesson, LessonStep
from webapp.lessons.lesson import Lesson
from webapp.lessons.question import NextOperation, QuestionCard, RightAnswer, ask_next
from webapp.lessons.rendering import prediction_texts
from webapp.lessons.solutions import Moves, as_proof, has_reached, solution_in
from webapp.rooms.quotas import RunCache
from webapp.rooms.registry import Rooms
from webapp.rooms.sharing import Sharing
from webapp.runs.commands import COMMAND_DECODER, SPEED_DEFAULT, SPEED_MAX, Pause, RunClock, SetStops
from webapp.runs.replay import Checkpoint, replay_stored
from webapp.runs.scenarios import RoomStart
from webapp.server import jobs
from webapp.server.locks import LocksByKey
from webapp.server.requests import http_status

# A run that the class only watches is sped up if it would take longer than this.
WATCHING_S = 12

# How many of the students' solutions to a goal are rehearsed, to find one that the class can watch.
SOLUTIONS_MAX = 5
# No one clicks this often at a goal, and judging a longer log would keep the class waiting.
JUDGED_ENTRIES_MAX = 2_000


@dataclass
class LiveClasses:
    """The live classes of this process.

    Its methods may copy or load rooms, so call them without the lock. The class can change in the meantime, so each
    checks its state again once it has the lock. All of them raise Refused.

    Attributes:
        state_of: Returns a class's state by its ID.
        decide: Returns the events of a command that affects no room. Gets the state, the author, and the command.
        record: Stores and applies events. Gets the class's ID, the actor, and the events.
        lesson: Returns a lesson by its slug.
        run_job: Runs a job in a child process.
    """

    rooms: Rooms
    state_of: Callable[[str], ClassState]
    decide: Callable[[ClassState, str | None, ClassCommand], list[Event]]
    record: Callable[[str, str, Sequence[Event]], None]
    lesson: Callable[[str], Lesson]
    run_job: Callable[[jobs.Job], jobs.Answer]

    def __post_init__(self) -> None:
        self._sharing = Sharing(self.rooms)
        self._checkpoints = RunCache[Checkpoint](self.rooms.quotas)
        # For each class, one lock for its teachers and one for its students, so that each of them go one at a time.
        self._commanding = LocksByKey()
        # By class ID. Held while its cluster is being replaced after an upgrade.
        self._renewing = LocksByKey()

    def do(self, access: Access, command: ClassCommand) -> None:
        """Carry out a command. Raises Refused with one of the codes in its docstring."""
        if access.member is not None and not isinstance(command, commands.RequestPlace | commands.HandInGoal):
            self._decide(access, command)
            return
        self.renew_stage(access.class_id)
        with self._commanding[access.class_id, access.role]:
            state = self.state_of(access.class_id)
            match command:
                case commands.StartLive():
                    self._start(access, state, command)
                case commands.GoToItem(after=after) if after not in (None, state.live.started):
                    pass  # Another teacher has already moved on.
                case commands.GoToItem():
                    self._go_to_item(access, state, command)
                case commands.SetWhatIf(is_on) if is_on == state.live.is_what_if:
                    pass  # Another teacher was faster.
                case commands.SetWhatIf(True, at_us):
                    self._start_what_if(access, state.live, at_us)
                case commands.SetWhatIf(False):
                    self._end_what_if(access, state.live)
                case commands.GoToStep(step):
                    self._record(access, state.live, self._step_events(state.live.item, step, state.live))
                case commands.SetMode(mode):
                    self._set_mode(access, state, mode)
                case commands.SetStage(room):
                    self._check_can_be_stage(access, room)
                    self._record(access, state.live, [StageChanged(room), ModeChanged("watch")])
                case commands.AskQuestion(None):
                    self._ask_text(access, state, command)
                case commands.AskQuestion(choices=choices, right=right) if choices or right is not None:
                    raise Refused("invalid", "operation", reason="Expected an operation or choices, but not both")
                case commands.AskQuestion(operation) if operation:
                    self._ask_about_operation(access, state, operation)
                case commands.AdvanceQuestion(number=number) if not polls.is_current(state, number):
                    pass  # It's about another question.
                case commands.AdvanceQuestion(phase):
                    self._advance_question(access, state, phase)
                case commands.ShowRun(0) if state.live.step:
                    self._show_students_solution(access, state.live)
                case commands.HandInGoal(taps=taps) if taps:
                    self._judge_worksheet(access, state.live, command)
                case commands.HandInGoal():
                    self._judge_goal(access, state, command)
                case commands.ShowRun(group):
                    self._show_run(access, state.live, group)
                case commands.SendRun(at_us):
                    self._send_run(access, state, at_us)
                case commands.RequestPlace():
                    self._place(access, state)
                case _:
                    self._decide(access, command)

    def _decide(self, access: Access, command: ClassCommand) -> None:
        """Carry out a command that only changes the class's log, and no room."""
        with self._locked(access) as state:
            author = access.author if access.member else None
            self.record(access.class_id, access.actor, self.decide(state, author, command))

    def _record(self, access: Access, live: Live, new_events: Sequence[Event]) -> None:
        """Store events, unless the class has moved on from ``live``."""
        with self._locked(access) as state:
            if state.live is not live:
                raise Refused("not_now")
            self.record(access.class_id, access.actor, new_events)

    @contextmanager
    def _locked(self, access: Access) -> Iterator[ClassState]:
        """Lock the class, and check the access again, because loading a room takes time."""
        with self.rooms.lock:
            state = self.state_of(access.class_id)
            check(access, state)
            yield state

    # The class cluster

    def _start(self, access: Access, state: ClassState, command: commands.StartLive) -> None:
        """Go live with a chapter, or else with a copy of the sandbox in a room."""
        if command.chapter is not None:
            state.coursework.chapter(command.chapter)  # Refuses an unknown one.
            self._record(access, state.live, [events.LiveChanged(True, command.chapter, command.is_short)])
            return

        sandbox = None if command.room is None else self.rooms.row(command.room)
        if sandbox is None or sandbox.realm is not None:
            raise Refused("invalid", "room", reason="Expected a chapter, or a sandbox outside of any class")
        checkpoint = self._sharing.checkpoint(sandbox.id, sandbox.clock_us, None, access.class_id)
        copy = self._sharing.open_checkpoint(checkpoint)
        self._record(access, state.live, [events.LiveChanged(True), StageChanged(copy)])

    def renew_stage(self, class_id: str) -> None:
        """Replace a class cluster that another engine has made, so that the class goes on after an upgrade.

        Students get new copies. An open question about the cluster or the lesson ends, because its choices and its
        answer may be different now.
        """
        with self._renewing[class_id]:
            state = self.state_of(class_id)
            stage = state.lectures.stage
            live = state.live
            if not self.rooms.is_read_only(stage):
                return
            room, step_events = self._next_class_cluster(class_id, stage, live)
            run = self.rooms.current_run(room)
            with self.rooms.lock:
                if self.state_of(class_id).lectures.stage == stage:
                    changed = StageChanged(room, live.run, live.solution)
                    same_mode = ModeChanged(live.mode, run.now_us, run.seq)
                    self.record(class_id, "class", [changed, same_mode, *step_events])

    def _next_class_cluster(self, class_id: str, stage: str, live: Live) -> tuple[str, list[Event]]:
        """Create a room at the start of the lesson's step, or else a copy of the class cluster, or else a new one.

        Return it, and the events that bring the class in line with the lesson as it is now.
        """
        try:
            if isinstance(live.item, LessonItem) and live.step:
                return self._restart_step(class_id, live.item, live)
            if live.is_on:
                checkpoint = self._sharing.checkpoint(stage, self.rooms.row(stage).clock_us, None, class_id)
                return self._sharing.open_checkpoint(checkpoint), []
        except BrokenLesson:
            pass
        except Refused as refused:
            # A busy server can try again. A lesson or a scenario that's gone won't come back.
            if http_status(refused.code) in (429, 503) or refused.code == "canceled":
                raise
        return self.rooms.open(next(iter(SCENARIOS)), None, class_id), []

    def _restart_step(self, class_id: str, item: LessonItem, live: Live) -> tuple[str, list[Event]]:
        """Create a room for the class's step. Return it, and the events that replace the lesson's question."""
        lesson = self.lesson(item.name)
        step = _step_or_first(lesson, live.step)
        room = self.rooms.begin(lesson.opening(step.id, show=False), class_id)
        closing_events: list[Event] = [events.QuestionAdvanced("closed")] if live.poll and live.poll.asked.step else []
        if step.id == live.step and step.kind != "predict":
            return room, closing_events
        return room, [*closing_events, *self._step_events(item, step.id, Live())]

    def _check_can_be_stage(self, access: Access, room: str) -> None:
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
            if room == state.lectures.stage:
                return
            if access.role == "teacher" and left == state.lectures.stage:
                if is_new or are_branches(self.rooms, left, room):
                    self.record(access.class_id, access.actor, [StageChanged(room)])
                return
            is_solo = state.live.cluster_mode == "solo"
            if access.member and is_solo and room != state.live.copies.get(access.member):
                self.record(access.class_id, access.actor, [events.MemberPlaced(access.member, room)])

    def _open_sped_up(self, access: Access, start: RoomStart, until_us: Us) -> str:
        """Create a room that gets to a moment in a time that a class can wait."""
        speed_needed = (until_us - start.clock_us) / (WATCHING_S * SECOND)
        speed = min(SPEED_MAX, max(SPEED_DEFAULT, speed_needed))
        return self.rooms.begin(structs.replace(start, speed=speed), access.class_id)

    def _open_replay(self, access: Access, replay: jobs.Answer) -> str:
        """Create a room that repeats the run of a challenge's job."""
        start = RoomStart(scenario=convert(replay["scenario"], Scenario), seed=replay["seed"])
        return self._open_sped_up(access, start, replay["until_us"])

    def _unpack(self, access: Access, packed: str) -> str:
        """Create a paused room."""
        return self._sharing.unpack(packed, access.actor, access.class_id)

    def _run_clock(self, room: str) -> None:
        if not self.rooms.current_run(room).pace.running:
            self.rooms.submit(room, "teacher", RunClock())

    # Items

    def _go_to_item(self, access: Access, state: ClassState, command: commands.GoToItem) -> None:
        live = state.live
        items = state.coursework.chapter(command.chapter).items
        if command.place >= len(items):
            raise Refused("unknown_item", "place")
        item = items[command.place]
        suspended = state.lectures.suspended_at(command.chapter, command.place)
        resumes = suspended is not None and command.step in (None, suspended.step) and not command.starts_over
        is_detour = command.is_detour or state.lectures.leaves_plan(command.chapter, command.place)
        started = events.ItemStarted(command.chapter, command.place, item.key, is_detour, resumes)
        first_events = [] if resumes else self._begin_item(access, item, command.step)
        with self._locked(access) as state:
            # The chapter may have been edited while the item's room was being created.
            if state.coursework.chapter(command.chapter).items is not items:
                raise Refused("not_now")
            self._record(access, live, [started, *first_events])
        self._pause_left_room(live)
        if resumes:
            self._continue_item(access.class_id)
        else:
            self._show_question(access, state)

    def _start_what_if(self, access: Access, live: Live, at_us: Us | None) -> None:
        """Take the class to a branch of its cluster, without the stops of a lesson or a question."""
        if live.room is None:
            raise Refused("not_now")
        run = self.rooms.current_run(live.room)
        # Time would give away the answer, or take away the moment that the teacher has gone back to.
        has_open_vote = live.poll is not None and live.poll.is_voting
        running = run.pace.running and not has_open_vote and at_us is None
        branch_us = self.rooms.clock_us(live.room) if at_us is None else at_us
        branch = self._sharing.rewind(live.room, access.actor, branch_us, None, running=running)
        if self.rooms.current_run(branch).stops:
            self.rooms.submit(branch, access.actor, SetStops(()))
        self._record(access, live, [events.WhatIfChanged(True), StageChanged(branch, branch_us=branch_us)])
        self._pause_left_room(live)

    def _end_what_if(self, access: Access, live: Live) -> None:
        self._record(access, live, [events.WhatIfChanged(False)])
        self._continue_item(access.class_id)

    def _send_run(self, access: Access, state: ClassState, at_us: Us | None) -> None:
        live = state.live
        if live.room is None:
            raise Refused("not_now")
        anonymize = partial(without_names, state.people, yield_control=self.rooms.yield_control)
        # The class's log only has room for an ID, so even a short run becomes a recording.
        shared = Sharing(self.rooms, link_max=0, anonymize=anonymize).share(live.room, at_us)
        assert shared.run
        from_us = live.branch_us if live.branch_us < shared.at_us else 0
        try:
            self._record(access, live, [events.RunSent(shared.run, from_us)])
        except Refused:
            self.rooms.discard(shared.run)
            raise

    def _pause_left_room(self, live: Live) -> None:
        """Stop an item's clock now. Its viewers take a moment to leave, and only a log keeps the time in a crash."""
        # The class has moved, so the command's answer stands.
        with suppress(Refused):
            if live.room and self.rooms.current_run(live.room).pace.running:
                self.rooms.submit(live.room, "class", Pause())

    def _continue_item(self, class_id: str) -> None:
        """Let the clock of a resumed item go on. If that's refused, the teacher can still press Play."""
        with suppress(Refused):
            self.renew_stage(class_id)
            room = self.state_of(class_id).live.room
            if room and self._is_waiting_for_class(room):
                self._run_clock(room)

    def _is_waiting_for_class(self, room: str) -> bool:
        """Return True if a room is paused only because the class has left it."""
        _, entries = self.rooms.log(room)
        last = entries[-1] if entries else None
        return last is not None and last.actor == "class" and COMMAND_DECODER.decode(last.command) == Pause()

    def _begin_item(self, access: Access, item: Item, step_id: str | None) -> list[Event]:
        """Create an item's room, if it has one, and return the events that begin the item."""
        match item:
            case LessonItem(name=slug):
                lesson = self.lesson(slug)
                step_id = _step_or_first(lesson, step_id).id
                room = self.rooms.begin(lesson.opening(step_id, show=False), access.class_id)
                return [StageChanged(room), *self._step_events(item, step_id, Live())]
            case SandboxItem(name=name, packed=packed):
                room = self._unpack(access, packed) if packed else self.rooms.open(name, None, access.class_id)
                self._run_clock(room)
                return [StageChanged(room)]
            case QuestionItem(is_by_hand=True):
                return []
            case QuestionItem(operation=None, name=""):
                return [QuestionAsked(item.choices or LETTERS, item.title, right=item.right)]
            case QuestionItem(operation=None, name=name):
                # The seed must be secret, because the course tells anyone the answer for a seed.
                drawn = draw(name, secrets.randbits(64), self.rooms.yield_control)
                start = structs.replace(drawn.start, is_paused=True)
                room = self._open_sped_up(access, start, drawn.answer.until_us)
                return [StageChanged(room), _question_event(drawn.card, drawn.answer)]
            case QuestionItem():
                room = self._unpack(access, item.packed)
                asked = self._about_next(room, item.next_operation)
                return [StageChanged(room), structs.replace(asked, text=item.title)]
            case ChallengeItem():
                room = self._open_replay(access, self.run_job(PoseChallenge(item)))
                return [StageChanged(room), ModeChanged("solo")]
        return []

    def _step_events(self, item: Item | None, step_id: str, live: Live) -> list[Event]:
        """Return the events that take the class to a step of its lesson."""
        if not isinstance(item, LessonItem):
            raise Refused("not_now")
        if step_id == live.step:
            return []
        lesson = self.lesson(item.name)
        experiment = lesson.experiment
        place = experiment.place(step_id)
        step = experiment.steps[place]
        mode: events.Mode = "solo" if step.kind == "puzzle" else "watch"
        step_events: list[Event] = [events.StepChanged(step.id), ModeChanged(mode)]

        earlier = live.prediction_in(step.id)
        if earlier and mode == "watch" and _is_worth_resuming(earlier, lesson):
            return [*step_events, *_resuming_events(earlier, step, live.poll)]
        if step.kind == "predict":
            return [*step_events, _prediction_event(lesson, step)]
        if live.poll is None or live.poll.phase == "running":
            return step_events

        # The steps after a prediction find its answer. Any other move closes the question.
        asked_at = live.poll.asked.step
        finds_answer = live.poll.is_voting and asked_at is not None and experiment.place(asked_at) < place
        return [*step_events, events.QuestionAdvanced("running" if finds_answer else "closed")]

    def _show_run(self, access: Access, live: Live, group: int) -> None:
        """Let everyone watch a group's run in Be the node, or the best solution to the live challenge.

        Group 0 is the algorithm's run. If no student has solved the challenge, its own best solution is shown.
        """
        if live.activity and live.activity.is_over and (group == 0 or group in live.activity.groups):
            start = RoomStart(scenario=live.activity.run(group).scenario, seed=be_the_node.SEED)
            new_stage = StageChanged(self.rooms.begin(start, access.class_id), group)
        elif isinstance(live.item, ChallengeItem) and group == 0:
            best = min(live.solutions.values(), key=lambda solved: solved.score, default=None)
            solution = json.decode(best.proof, type=Solution) if best else None
            replay = self.run_job(JudgeChallenge(live.item, solution, with_run=True))
            room = self._open_replay(access, replay)
            new_stage = StageChanged(room, group, convert(replay["shown"], events.ShownSolution))
        else:
            raise Refused("not_now")
        self._record(access, live, [new_stage, ModeChanged("watch")])

    # Goals

    def _lesson_step(self, live: Live) -> tuple[Lesson, LessonStep]:
        """Return the class's lesson, and its step. Raises Refused("not_now") outside of a lesson."""
        if not isinstance(live.item, LessonItem) or live.step is None:
            raise Refused("not_now")
        lesson = self.lesson(live.item.name)
        return lesson, lesson.experiment.steps[lesson.experiment.place(live.step)]

    def _judge_goal(self, access: Access, state: ClassState, claim: commands.HandInGoal) -> None:
        """Count a student if their copy proves their claim. A puzzle gives a point, so it's handed in like homework."""
        live = state.live
        _, step = self._lesson_step(live)
        copy = live.copies.get(access.actor)
        if live.mode != "solo" or step.kind != "goal" or step.id != claim.step or copy is None:
            raise Refused("not_now")
        if access.actor in live.solutions:
            return
        before = _what_places_depend_on(state)
        run = self.rooms.current_run(copy)
        is_right = bool(step.impossible) if claim.is_impossible else has_reached(run, step)
        if not is_right or run.seq > JUDGED_ENTRIES_MAX:
            raise Refused("not_solved")

        log = self.rooms.log(copy)
        solutions = (solution_in(start, step, *log) for start in self._starts(access.class_id, live))
        solution = next((solution for solution in solutions if solution is not None), None)
        if solution is None:
            raise Refused("not_solved")
        with self._locked(access) as state:
            if _what_places_depend_on(state) != before:
                raise Refused("not_now")
            self.record(access.class_id, access.actor, [events.Solved(access.actor, len(solution), as_proof(solution))])

    def _judge_worksheet(self, access: Access, live: Live, claim: commands.HandInGoal) -> None:
        """Count a student whose taps solve the class's worksheet. A lesson's point is handed in like homework."""
        if isinstance(live.item, QuestionItem) and live.item.is_by_hand and live.item.name == claim.step:
            problems = problems_of(live.item.name, live.started)
        else:
            _, step = self._lesson_step(live)
            if step.id != claim.step or step.kind != "by_hand" or not step.worksheet:
                raise Refused("not_now")
            problems = problems_of(step.worksheet)
        if work(problems, claim.taps).state != "solved":
            raise Refused("not_solved")
        step_before = live.step
        with self._locked(access) as state:
            if state.live is not live or live.step != step_before:
                raise Refused("not_now")
            if access.actor not in live.solutions:
                self.record(access.class_id, access.actor, [events.Solved(access.actor, score=0)])

    def _show_students_solution(self, access: Access, live: Live) -> None:
        """End the students' turn, and pick a solution for the teacher. Its room has nothing from the student's."""
        lesson, step = self._lesson_step(live)
        if not step.is_goal:
            raise Refused("not_now")
        starts = list(self._starts(access.class_id, live))
        # The shortest solution is the clearest, but the shortest try at an impossible goal shows nothing.
        ideal_length = len(step.script) if step.impossible else 0
        solutions = sorted(live.solutions.values(), key=lambda solved: abs(solved.score - ideal_length))
        if ideal_length > 1:
            # Giving up is allowed after just one move.
            solutions.sort(key=lambda solved: solved.score <= 1)
        proofs = list(dict.fromkeys(solved.proof for solved in solutions if solved.proof))
        solutions = [json.decode(proof, type=Moves) for proof in proofs[:SOLUTIONS_MAX]]
        logs = [(start.row, start.entries) for start in starts]
        picked = self.run_job(PickSolution(lesson.experiment, step.id, logs, solutions))

        room = self._sharing.open_checkpoint(starts[picked["start"]])
        shown = events.ShownSolution((), {}, tuple(picked["moves"])) if picked["moves"] else None
        self._record(access, live, [StageChanged(room, 0, shown), ModeChanged("watch")])

    # Questions

    def _ask_text(self, access: Access, state: ClassState, command: commands.AskQuestion) -> None:
        """Close the current question, and ask one in the teacher's own words."""
        asked = polls.typed_question(command)
        self._advance_question(access, state, "closed")
        self._record(access, state.live, [ModeChanged("watch"), asked])

    def _ask_about_operation(self, access: Access, state: ClassState, operation: NextOperation) -> None:
        """Pause the class cluster, and ask about its next operation. If that's refused, undo the pause."""
        live = state.live
        room = state.lectures.stage
        if isinstance(live.item, LessonItem) or (live.poll and not live.poll.is_answered):
            raise Refused("not_now")
        mode_before = live.mode
        was_running = self.rooms.current_run(room).pace.running
        self.rooms.current_run(room).first.simulation.check(operation)

        # Students who work together mustn't start anything between the pause and the question.
        self._record(access, live, [] if mode_before == "watch" else [ModeChanged("watch")])
        if was_running:
            self.rooms.submit(room, access.actor, Pause())
        try:
            # No one could follow the answer at that speed.
            if self.rooms.current_run(room).is_fast_forwarding:
                self.rooms.submit(room, access.actor, Traffic("steady"))
            asked = self._about_next(room, operation)
            with self.rooms.lock:
                # No one can wait for it under the lock.
                is_available = self.rooms.is_loaded(room) and not self.rooms.is_interrupted(room)
                is_same_run = is_available and self.rooms.current_run(room).seq == asked.seq
                if state.lectures.stage != room or not is_same_run:
                    raise Refused("not_now")
                self._record(access, live, [asked])
        except Refused:
            if was_running:
                self._run_clock(room)
            if mode_before != "watch" and state.live is live:
                self._set_mode(access, state, mode_before)
            raise
        self._show_question(access, state)

    def _show_question(self, access: Access, state: ClassState) -> None:
        """Start the operation that the class votes on, if there is one, and let its messages wait on their way."""
        poll = state.live.poll
        if poll is None or poll.asked.operation is None:
            return
        self._start_operation(access, state.lectures.stage, poll.asked)
        # A stop without goals comes before the next event, so no message arrives.
        self.rooms.submit(state.lectures.stage, access.actor, SetStops(((),)))
        self._run_clock(state.lectures.stage)

    def _start_operation(self, access: Access, room: str, asked: QuestionAsked) -> None:
        """Start a question's operation, unless it has none, or the room already has it."""
        _, entries = self.rooms.log(room)
        commands_since_question = (COMMAND_DECODER.decode(entry.command) for entry in entries[asked.seq :])
        if asked.operation and asked.operation not in commands_since_question:
            self.rooms.submit(room, access.actor, asked.operation)

    def _about_next(self, room: str, operation: NextOperation) -> QuestionAsked:
        """Return a question about a room's next operation. Copies of its cluster run ahead to find the answer."""
        run = self.rooms.current_run(room)
        with self.rooms.quotas.turn():
            seq = run.seq

            def yield_control() -> None:
                self.rooms.yield_control()
                # Another tab may have changed the cluster while it's being copied.
                if run.seq != seq or self.rooms.is_interrupted(room):
                    raise Refused("not_now")

            yield_control()
            card, answer = ask_next(run.first, operation, yield_control)
        return structs.replace(_question_event(card, answer), operation=operation, seq=seq)

    def _advance_question(self, access: Access, state: ClassState, phase: events.Phase) -> None:
        """Take the question to a later phase. If it's about the class cluster and the vote is over, let that run."""
        poll = state.live.poll
        room = state.lectures.stage
        phase_events = polls.advance_question(state, phase)
        if poll is None or not phase_events:
            return

        starts_clock = poll.awaits_run and phase != "voting_again"
        # After a crash, the operation may be missing. It comes first, so that there's no answer without its run.
        if starts_clock and phase != "closed":
            self._start_operation(access, room, poll.asked)

        self._record(access, state.live, phase_events)
        if not starts_clock:
            return
        # A fast teacher ends the vote before the clock has reached its stop.
        if self.rooms.current_run(room).stops:
            self.rooms.submit(room, access.actor, SetStops(()))
        self._run_clock(room)

    def due(self, state: ClassState) -> list[Event]:
        """Return the event that shows a question's answer, once the class cluster has got there."""
        poll = state.live.poll
        if poll is None or poll.phase != "running" or not poll.asked.until_us:
            return []
        has_passed = self.rooms.clock_us(state.lectures.stage) >= poll.asked.until_us
        return [events.QuestionAdvanced("answered")] if has_passed else []

    # Places for students

    def _set_mode(self, access: Access, state: ClassState, mode: events.Mode) -> None:
        """Let students watch or try. Trying closes the question, and must wait if that's about the cluster's run."""
        live = state.live
        students_try = mode != "watch"
        awaits_run = live.poll is not None and live.poll.awaits_run
        if students_try and (awaits_run or live.activity or state.lectures.interrupted_vote):
            raise Refused("not_now")
        if mode == "together":
            if isinstance(live.item, LessonItem | ChallengeItem):
                raise Refused("not_now")
            # Students can't start the clock.
            self._run_clock(state.lectures.stage)

        run = self.rooms.current_run(state.lectures.stage)
        # A lesson's goal can be what answers its prediction.
        awaits_lesson = live.poll is not None and live.poll.phase == "running" and live.poll.asked.step is not None
        closing_events = polls.advance_question(state, "closed") if students_try and not awaits_lesson else []
        self._record(access, live, [*closing_events, ModeChanged(mode, run.now_us, run.seq)])

    def _place(self, access: Access, state: ClassState) -> None:
        """Find a place for a student who has none, but only one, even if two tabs ask."""
        live = state.live
        member = access.actor
        if state.lectures.room_of(member) is not None:
            return
        before = _what_places_depend_on(state)
        if live.mode == "solo":
            start = next(self._starts(access.class_id, live))
            placed = events.MemberPlaced(member, self._sharing.open_checkpoint(start))
        else:
            placed = events.MemberPlaced(member, state.lectures.stage, self._pick_client(state, member))
        with self._locked(access) as state:
            # The class may have moved on. Then this place is no longer needed.
            if _what_places_depend_on(state) == before:
                self.record(access.class_id, member, [placed])

    def _starts(self, class_id: str, live: Live) -> Iterator[Checkpoint]:
        """Yield where students' copies begin: at the class cluster, or if they start over, at the lesson's script.

        The class cluster is of no use for a puzzle, or for a goal that it has already reached.
        """
        if live.origin is None:
            raise Refused("not_now")
        room, moment = live.origin
        key = room, moment.at_us, moment.seq, class_id
        copy_stage = partial(self._sharing.checkpoint, *key)
        if live.step is None:
            yield self._cached(key, copy_stage)
            return

        lesson, step = self._lesson_step(live)
        if step.kind != "puzzle":
            stage = self._cached(key, copy_stage)
            if not (step.is_goal and has_reached(stage.run, step)):
                yield stage
        yield self._cached((key, step.id), partial(self._opening, class_id, lesson, step))

    def _opening(self, class_id: str, lesson: Lesson, step: LessonStep) -> Checkpoint:
        row, entries = lesson.opening(step.id, show=False).log()
        with self.rooms.quotas.turn():
            run = replay_stored(row, entries, self.rooms.yield_control)
        return Checkpoint(structs.replace(row, realm=class_id), entries, run, self.rooms.yield_control)

    def _cached(self, key: Hashable, create: Callable[[], Checkpoint]) -> Checkpoint:
        checkpoint = self._checkpoints.get(key) or create()
        self._checkpoints.put(key, checkpoint, checkpoint.memory_bytes)
        return checkpoint

    def forget_copies(self) -> None:
        """Forget all starting points, because a class was deleted. The others are read from their logs again."""
        self._checkpoints.clear()

    def _pick_client(self, state: ClassState, member: str) -> str:
        """Pick a free client of the class cluster, or a new one, or else the least used one."""
        students_by_client = Counter(state.live.clients.values())
        room = state.lectures.stage
        clients = self._clients(room)
        busy = self._busy_clients(room)
        if all(client in busy or students_by_client[client] for client in clients) and len(clients) < CLIENTS_MAX:
            self.rooms.submit(room, "class", AddClient())
            clients = self._clients(room)
        clients = [client for client in clients if client not in busy]
        # If several are equally free, pick the one that the student had before.
        previous_client = state.people.members[member].client
        return min(clients, key=lambda client: (students_by_client[client], client != previous_client))

    def free_busy_clients(self, class_id: str) -> None:
        """Give students other clients if the class cluster's traffic has begun to use theirs."""
        with self._commanding[class_id, "student"]:
            state = self.state_of(class_id)
            if state.live.cluster_mode != "together":
                return
            before = _what_places_depend_on(state)
            room = state.lectures.stage
            busy = self._busy_clients(room)
            for member in [member for member, client in state.live.clients.items() if client in busy]:
                placed = events.MemberPlaced(member, room, self._pick_client(state, member))
                with self.rooms.lock:
                    state = self.state_of(class_id)
                    if _what_places_depend_on(state) != before:
                        return
                    if member in state.live.clients:
                        self.record(class_id, member, [placed])

    def _busy_clients(self, room: str) -> set[str]:
        """Return the traffic's clients. It would wait for each request that a student gave them."""
        traffic = self.rooms.current_run(room).traffic
        return {traffic.writer, traffic.reader} if traffic else set()

    def _clients(self, room: str) -> list[str]:
        return [change.id for change in self.rooms.peek(room).changes if isinstance(change.fields, ClientState)]


def _step_or_first(lesson: Lesson, step_id: str | None) -> LessonStep:
    """Return a step, or else the first one. The lesson may have changed since the class was there."""
    steps = lesson.experiment.steps
    return next((step for step in steps if step.id == step_id), steps[0])


def _prediction_event(lesson: Lesson, step: LessonStep) -> QuestionAsked:
    right = step.choices.index(step.right) if step.right in step.choices else None
    texts = prediction_texts(lesson, step.id, ENGLISH)
    return QuestionAsked((*step.choices, UNSURE), step=step.id, right=right, texts=texts)


def _is_worth_resuming(poll: Poll, lesson: Lesson) -> bool:
    """Return True if a prediction has votes, and is unchanged in the lesson. A rehearsal has no votes."""
    step = _step_or_first(lesson, poll.asked.step)
    if not any(poll.votes) or step.kind != "predict":
        return False
    current = _prediction_event(lesson, step)
    return structs.replace(poll.asked, stage=None, texts=poll.asked.texts or current.texts) == current


def _resuming_events(poll: Poll, step: LessonStep, current: Poll | None) -> list[Event]:
    """Bring a prediction back. At its own step, a vote that has ended too early opens again."""
    phase: events.Phase = "running"
    if poll.is_answered:
        phase = "answered"
    elif poll.asked.step == step.id:
        phase = "voting_again" if len(poll.votes) > 1 else "voting"

    if current is poll and poll.is_voting and phase == "running":
        # This vote ends like any other, so that the summary gets its cluster.
        return [events.QuestionAdvanced(phase)]
    closing_events = [events.QuestionAdvanced("closed")] if current and current is not poll else []
    return [*closing_events, events.QuestionResumed(poll.asked.step or "", phase)]


def _what_places_depend_on(state: ClassState) -> object:
    """Return what students' places depend on."""
    live = state.live
    cluster = live.origin if live.mode == "solo" else state.lectures.stage
    return live.started, live.step, live.mode, cluster


def _question_event(card: QuestionCard, answer: RightAnswer) -> QuestionAsked:
    """Return the event for a question about the class cluster. That shows its own state, so the card needs none."""
    choices = tuple(choice for choice, _ in card.choices)
    right = choices.index(answer.right)
    card_without_state = structs.replace(card, changes=[])
    return QuestionAsked(
        choices,
        card=card_without_state,
        right=right,
        why=answer.why,
        until_us=answer.until_us,
        possible=answer.possible,
    )
