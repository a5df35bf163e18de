"""Keep the clusters in step with their class: they follow the plan, and wait while students predict."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress

import msgspec
from msgspec import structs

from engine.changes import NodeState
from engine.commands import Deliver, Mishandle
from engine.outcomes import Refused
from webapp.classroom import events, handlers, plan, poll_handlers
from webapp.classroom.activities.commands import EndActivity, StartActivity
from webapp.classroom.assignment import Record, StateOf
from webapp.classroom.commands import AskQuestion, ClassCommand, GoToStep, HideQuestion, SetBoard
from webapp.classroom.handlers import Experiments
from webapp.classroom.state import ClassState
from webapp.classroom.tokens import Access, actor, check
from webapp.rooms.commands import Pause, RoomCommand, RunClock, Step
from webapp.rooms.prepared_cluster import PreparedLog, names_in
from webapp.rooms.registry import Rooms
from webapp.rooms.scenarios import RoomStart
from webapp.rooms.sharing import Sharing

# The actor in a room's log that pauses and resumes it for a question.
_QUESTION = "question"


class Lecture:
    """The commands that affect both the class and its cluster. They may load rooms, so call them without the lock.

    Args:
        opening: Returns the start of a lesson's step, like ``Library.opening``.
    """

    def __init__(
        self,
        rooms: Rooms,
        state_of: StateOf,
        record: Record,
        experiments: Experiments,
        opening: Callable[[str, str, bool], RoomStart],
    ) -> None:
        self._rooms = rooms
        self._state_of = state_of
        self._record = record
        self._experiments = experiments
        self._opening = opening

    def go_to_item(self, access: Access, place: int, again: bool) -> None:
        """End what the class is doing, and start an item of its plan. Raises Refused."""
        class_id, who = access.class_id, actor(access)
        state = self._state_of(class_id)
        if place >= len(state.plan):
            raise Refused("unknown_item", "place")
        if state.item and state.item.place == place and not again:
            return
        item = state.plan[place]
        room, start = self._prepare(access, item)
        with self._teaching(access) as state:

            def do(command: ClassCommand) -> None:
                self._record(class_id, who, handlers.decide(state, access, command, self._experiments))

            for ending in (HideQuestion(), EndActivity(), GoToStep()):
                do(ending)
            started: list[events.Event] = [events.StageChanged(room)] if room else []
            if state.mode != "watch":
                started.append(events.ModeChanged("watch", room or state.stage, 0))
            self._record(class_id, who, [*started, events.ItemStarted(place)])
            do(SetBoard("note" if isinstance(item, plan.NoteItem) else "stage"))
            if isinstance(start, GoToStep | StartActivity):
                do(start)
        if isinstance(start, AskQuestion):
            # Without its own cluster, a question may name a node that doesn't exist now. Ask it anyway.
            is_gone = start.kind == "node" and start.right not in names_in(
                self._rooms.current_run(state.stage), NodeState
            )
            self.ask(access, structs.replace(start, right=None) if is_gone else start)

    def _prepare(self, access: Access, item: plan.PlanItem) -> tuple[str | None, ClassCommand | None]:
        """Create an item's room, if it has one. Return it with the command that starts the item."""
        if isinstance(item, plan.NoteItem):
            return None, None
        if isinstance(item, plan.ActivityItem):
            return None, StartActivity(item.activity, item.variant)
        if isinstance(item, plan.LessonItem):
            first = self._experiments(item.slug).steps[0].id
            return self._rooms.begin(self._opening(item.slug, first, False), access.class_id), GoToStep(item.slug)
        ask = item.ask if isinstance(item, plan.QuestionItem) else None
        if item.cluster is None:
            return None, ask
        log = PreparedLog(item.cluster)
        room = Sharing(self._rooms).import_log(log.row, log.entries, actor(access), access.class_id)
        return room, ask and structs.replace(ask, action=log.action or ask.action)

    def ask(self, access: Access, command: AskQuestion) -> None:
        """Ask a question about the class cluster. Raises Refused."""
        nodes = names_in(self._rooms.current_run(self._state_of(access.class_id).stage), NodeState)
        with self._teaching(access) as state:
            asked = poll_handlers.question(f"q{len(state.polls) + 1}", command, nodes)
            self._record(access.class_id, actor(access), poll_handlers.asking(state, asked))

    def run_prediction(self, access: Access) -> None:
        """Close the question, and let the class cluster answer it. Raises Refused."""
        with self._teaching(access) as state:
            poll, room = state.poll, state.stage
            if poll is None or not poll.is_waiting:
                return
            self._close(access.class_id, actor(access))
        try:
            if poll.asked.action is not None:
                self._rooms.submit(room, actor(access), poll.asked.action)
        except Refused:
            self._resume(access.class_id, state.rooms_in_use)
            raise
        finally:
            # If the client is busy, the class sees its current operation end.
            if not self._rooms.current_run(room).pace.running:
                self._rooms.submit(room, actor(access), RunClock())

    @contextmanager
    def _teaching(self, access: Access) -> Iterator[ClassState]:
        """Lock the class, and check the access again, because loading a room takes time."""
        with self._rooms.lock:
            state = self._state_of(access.class_id)
            check(access, state)
            if state.ended:
                raise Refused("class_ended")
            yield state

    @contextmanager
    def pacing(self, class_id: str) -> Iterator[None]:
        """Pause the class's clusters if the code inside starts a prediction, and resume them if it ends one."""
        before = self._waiting_rooms(class_id)
        yield
        after = self._waiting_rooms(class_id)
        self._resume(class_id, before - after)
        self._pause(class_id, after - before)

    def notice(self, access: Access | None, room: str, command: RoomCommand) -> None:
        """End the vote if a command that a room has accepted lets the run continue. Raises Refused."""
        continues = isinstance(command, RunClock | Step | Deliver | Mishandle)
        if access and continues and room in (waiting := self._waiting_rooms(access.class_id)):
            self._close(access.class_id, actor(access))
            self._resume(access.class_id, waiting - {room})

    def _pause(self, class_id: str, rooms: set[str]) -> None:
        stage = self._state_of(class_id).stage
        for room in sorted(rooms, key=lambda each: each != stage):
            try:
                if self._rooms.current_run(room).pace.running and self._state_of(class_id).is_predicting:
                    self._rooms.submit(room, _QUESTION, Pause())
            except Refused:
                # A student who has filled their copy's log must not be able to stop the question.
                if room == stage:
                    self._close(class_id, "owner")
                    raise
            self._rooms.yield_control()

    def _resume(self, class_id: str, rooms: set[str]) -> None:
        state = self._state_of(class_id)
        for room in rooms and rooms & state.rooms_in_use:
            with suppress(Refused):  # People can still start it themselves.
                if not state.is_predicting and self._was_running(room):
                    self._rooms.submit(room, _QUESTION, RunClock())
            self._rooms.yield_control()

    def _close(self, class_id: str, who: str) -> None:
        with self._rooms.lock:
            self._record(class_id, who, poll_handlers.closing(self._state_of(class_id)))

    def _waiting_rooms(self, class_id: str) -> set[str]:
        state = self._state_of(class_id)
        return state.rooms_in_use if state.is_predicting else set()

    def _was_running(self, room: str) -> bool:
        """Return whether a question paused the room, and not the teacher or a lesson."""
        for entry in reversed(self._rooms.log(room)[1]):
            if isinstance(msgspec.json.decode(entry.command, type=RoomCommand), RunClock | Pause | Step):
                return entry.actor == _QUESTION
        return False
