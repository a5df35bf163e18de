"""Keep the class cluster in step with the class: it waits while students predict what it will do."""

from collections.abc import Iterator
from contextlib import contextmanager, suppress

import msgspec

from engine.changes import NodeState
from engine.commands import Deliver
from engine.outcomes import Refused
from webapp.classroom import poll_handlers
from webapp.classroom.assignment import Record, StateOf
from webapp.classroom.commands import AskQuestion
from webapp.classroom.state import ClassState
from webapp.classroom.tokens import Access, actor, check
from webapp.rooms.commands import Pause, RoomCommand, RunClock, Step
from webapp.rooms.registry import Rooms
from webapp.rooms.run import Run

# The actor in a room's log that pauses and resumes it for a question.
_QUESTION = "question"


class Lecture:
    """The commands that affect both the class and its cluster. They may load rooms, so call them without the lock."""

    def __init__(self, rooms: Rooms, state_of: StateOf, record: Record) -> None:
        self._rooms = rooms
        self._state_of = state_of
        self._record = record

    def ask(self, access: Access, command: AskQuestion) -> None:
        """Ask a question about the class cluster. Raises Refused."""
        nodes = nodes_of(self._rooms.look_at(self._state_of(access.class_id).stage))
        with self._teaching(access) as state:
            asked = poll_handlers.question(f"q{len(state.polls) + 1}", command, nodes)
            self._record(access.class_id, actor(access), poll_handlers.asking(state, asked))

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
        """Pause the class cluster if the code inside starts a prediction, and resume it if that ends one."""
        before = self._waiting_room(class_id)
        yield
        after = self._waiting_room(class_id)
        if after is not None and after != before and self._rooms.look_at(after).pace.running:
            try:
                self._rooms.submit(after, _QUESTION, Pause())
            except Refused:
                self._close(class_id, "owner")
                raise
        elif after is None and before == self._state_of(class_id).stage and self._was_running(before):
            with suppress(Refused):  # The teacher can still start it.
                self._rooms.submit(before, _QUESTION, RunClock())

    def notice(self, access: Access | None, room: str, command: RoomCommand) -> None:
        """End the vote if a command that a room has accepted lets the run continue. Raises Refused."""
        if access and isinstance(command, RunClock | Step | Deliver) and room == self._waiting_room(access.class_id):
            self._close(access.class_id, actor(access))

    def _close(self, class_id: str, who: str) -> None:
        with self._rooms.lock:
            self._record(class_id, who, poll_handlers.closing(self._state_of(class_id)))

    def _waiting_room(self, class_id: str) -> str | None:
        state = self._state_of(class_id)
        return state.stage if state.poll and state.poll.asked.predicts and state.poll.is_waiting else None

    def _was_running(self, room: str) -> bool:
        """Return whether a question paused the room, and not the teacher or a lesson."""
        for entry in reversed(self._rooms.log(room)[1]):
            if isinstance(msgspec.json.decode(entry.command, type=RoomCommand), RunClock | Pause | Step):
                return entry.actor == _QUESTION
        return False


def nodes_of(run: Run) -> tuple[str, ...]:
    nodes = (change.id for change in run.present()[0] if isinstance(change.fields, NodeState))
    return tuple(sorted(nodes, key=lambda node: (len(node), node)))
