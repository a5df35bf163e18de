"""What a class gets of a fast-forward: the counts, and one picture each second.

All its changes would be a quarter of a megabyte per second for each student. A *picture* has the state before a write,
and all that follows up to the end of the next read, except for messages and notes. So a page can explain that read.
"""

from typing import Any

from msgspec import structs

from engine.model.changes import AnswerState, Change, MessageState, NoteState, OperationState
from engine.model.operations import reads
from engine.model.units import Us

_OF_OPERATIONS = frozenset({"operation", "coordination", "answer", "read_report", "write_report", "stale_read"})
# These kinds also change with every request. All others are sent with the counts.
_OF_CLUSTER = frozenset(
    {
        "record",
        "transfer",
        "superseded",
        "ranking",
        "hint",
        "session",
        "verdict",
        "broken_guarantee",
        "doubt",
        "missing",
    }
)


class Summary:
    """The changes of one cluster that its viewers haven't got yet.

    Args:
        state: What they have, as in a keyframe.
        every_us: The time between two pictures.
    """

    def __init__(self, state: list[Change], now_us: Us, every_us: Us) -> None:
        self._every_us = every_us
        self._picture_us = now_us
        # All changes since the last read ended. The next one decides what becomes of them.
        self._beat: list[Change] = []
        # The beat before it, unless that was a picture. After a pause, the clients' cards show its requests.
        self._previous_beat: list[Change] = []
        # The latest version of each entity that waits for the next picture.
        self._held: dict[tuple[str, str], Change] = {}
        # What's due: the latest version of most entities, and single changes.
        self._due_versions: dict[tuple[str, str], Change] = {}
        self._due: list[Change] = []
        # The IDs of messages and operations that viewers have seen unfinished. They have to learn how those end.
        self._followed: set[str] = set()
        # The IDs of the operations in keyframes. Even those that have ended may still get late replies.
        self._in_keyframes: set[str] = set()
        self.notice_keyframe(state, now_us)

    def notice_keyframe(self, state: list[Change], now_us: Us) -> None:
        """Note that a viewer has got the full state."""
        self._sent_us = now_us
        self._followed.update(_subject_of(change) for change in state if _is_unfinished(change))
        self._in_keyframes.update(_subject_of(change) for change in state if change.kind in _OF_OPERATIONS)
        # From now on, their answers don't wait. So the versions that they add to can't wait either.
        for entity, change in list(self._held.items()):
            if change.kind in _OF_OPERATIONS and _subject_of(change) in self._followed:
                self._due.append(self._held.pop(entity))

    def add(self, changes: list[Change], *, has_command: bool) -> None:
        """Add the next changes. Those of a command don't wait for a read."""
        has_read = False
        for change in changes:
            # The reports on a read follow in the same moment.
            if has_read and change.at_us > self._beat[-1].at_us:
                self._end_beat()
                has_read = False
            self._beat.append(change)
            has_read |= _ends_read(change)
        # Clients may have no node to ask.
        is_endless = bool(self._beat) and self._beat[-1].at_us > self._beat[0].at_us + self._every_us
        if has_command:
            self._leave_out(self._previous_beat)
            self._leave_out(self._beat, has_notes=True)
        elif has_read or is_endless:
            self._end_beat()

    def take(self) -> list[Change]:
        """Return what's due, in time order, and with no time before what viewers have."""
        due = sorted([*self._due, *self._due_versions.values()], key=lambda change: change.at_us)
        changes = [structs.replace(change, at_us=max(change.at_us, self._sent_us)) for change in due]
        self._due = []
        self._due_versions = {}
        if changes:
            self._sent_us = changes[-1].at_us
        return changes

    def finish(self, changes: list[Change]) -> list[Change]:
        """Add the last changes. Return all that viewers need to follow every change from here on."""
        earlier = self.take()
        self._due = [*self._held.values(), *self._previous_beat, *self._beat, *changes]
        return earlier + self.take()

    def _end_beat(self) -> None:
        now_us = self._beat[-1].at_us
        self._leave_out(self._previous_beat)
        # A page would show that read, so it needs the cluster around it.
        ends_followed_read = any(change.id in self._followed and _ends_read(change) for change in self._beat)
        if now_us < self._picture_us + self._every_us and not ends_followed_read:
            self._previous_beat = self._beat
            self._beat = []
            return
        self._picture_us = now_us
        self._due += (change for change in self._held.values() if change.kind != "message")
        self._held = {entity: change for entity, change in self._held.items() if change.kind == "message"}
        shown = (*self._due, *self._beat)
        self._followed.update(_subject_of(change) for change in shown if change.kind in ("operation", "coordination"))
        for change in self._beat:
            if change.kind in _OF_CLUSTER:
                self._due.append(change)
            else:
                self._sort_in(change)
        self._beat = []

    def _leave_out(self, beat: list[Change], *, has_notes: bool = False) -> None:
        for change in beat:
            self._sort_in(change, has_notes=has_notes)
        beat.clear()

    def _sort_in(self, change: Change, *, has_notes: bool = False) -> None:
        """Make a change due, hold it for the next picture, or drop it."""
        state = change.fields
        entity = change.kind, change.id
        if isinstance(state, NoteState):
            if has_notes or state.code == "protocol_failed":
                self._due.append(change)
        elif change.kind in _OF_CLUSTER:
            self._held[entity] = change
        elif change.kind != "message" and change.kind not in _OF_OPERATIONS:
            self._due_versions[entity] = change
        elif _subject_of(change) in self._followed:
            self._held.pop(entity, None)
            self._due.append(change)
        elif isinstance(state, AnswerState):
            self._hold_answer(change, state)
        elif _is_unfinished(change) or self._is_view_of_held_operation(change):
            self._held[entity] = change
        else:
            self._drop_held(change)

    def _is_view_of_held_operation(self, change: Change) -> bool:
        return change.kind == "coordination" and ("operation", _subject_of(change)) in self._held

    def _drop_held(self, ended: Change) -> None:
        """Forget what has ended unseen. An operation takes its coordinators' views with it."""
        self._held.pop((ended.kind, ended.id), None)
        if ended.kind == "operation":
            for kind, name in list(self._held):
                if kind == "coordination" and name.startswith(f"{ended.id}@"):
                    del self._held[kind, name]

    def _hold_answer(self, change: Change, answer: AnswerState) -> None:
        earlier: Any = self._held.get((answer.of, change.id))
        if earlier:
            self._held[answer.of, change.id] = structs.replace(earlier, fields=answer.added_to(earlier.fields))
        elif _subject_of(change) in self._in_keyframes:
            self._due.append(change)


def _subject_of(change: Change) -> str:
    """Return the ID of a message or an operation. A coordinator's view, such as ``op7@n2``, counts as its operation."""
    return change.id.partition("@")[0]


def _is_unfinished(change: Change) -> bool:
    state = change.fields
    if isinstance(state, MessageState):
        return state.fate in ("in_flight", "held")
    return getattr(state, "outcome", None) == "pending"


def _ends_read(change: Change) -> bool:
    state = change.fields
    return isinstance(state, OperationState) and reads(state.type) and state.responded_us == change.at_us
