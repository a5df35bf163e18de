"""A class in memory: its state, its connections, and the updates they get."""

from collections import Counter
from collections.abc import Callable, Sequence
from typing import TypeAlias

from msgspec import Struct, structs

from webapp.classroom.lecture.overlays import EncodedContent
from webapp.classroom.lecture.projections import ClassView, OwnView, Roster, TeacherView, class_view, own_view, roster
from webapp.classroom.model.commands import ShareView
from webapp.classroom.model.events import LECTURE_MS, AnswerShown, Attended, ChapterSaved, Event, LiveChanged
from webapp.classroom.model.memory import EMPTY_CLASS_BYTES, PICTURE_BYTES, added_bytes, live_bytes
from webapp.classroom.model.state import ClassState
from webapp.classroom.own_chapters.pictures import picture_sizes
from webapp.classroom.people.access import Access
from webapp.classroom.people.admission import PendingJoin, WaitingRoom
from webapp.rooms.ownership import Loaded
from webapp.server.memory import Reservation
from webapp.store.log_store import ClassEntry, ClassRow

# How often to send updates. Many answers within this time make one update. After a quiet period, updates are immediate.
UPDATE_EVERY_S = 0.1

# How many updates per second a class sends to its connections. In large classes, each one gets them less often.
UPDATES_PER_S = 2_000

# The same for updates that only tell students how many have come, voted, or solved. Those would take most of a slow
# server's time, just when everyone is waiting for it.
COUNTS_PER_S = 250

# How often to send teachers the list of students.
ROSTER_EVERY_S = 0.25

# Sends an event with a value to a connection, or to all connections in a Socket.IO room.
Emit: TypeAlias = Callable[[str, Struct, str], None]


class Classroom(Loaded):
    """A class and its connections. Times are wall-clock seconds from the caller's clock.

    Attributes:
        stored_seq: How long the log was when this process began to read it.
        event_counts: The number of events by actor.
        teacher_bytes: The size of teachers' events in the log or in memory, whichever is larger, and of each picture.
        teaching_bytes: The memory for their events that don't save a chapter.
        gradebook_bytes: The memory for the latest reading of its platform's gradebook.
        overlay: The content of the latest overlay on the teacher's stage. That isn't stored.
        here: Each connection's access.
        raised_hands: The students whose hand is up, the earliest first. That isn't stored.
    """

    def __init__(
        self,
        row: ClassRow,
        stored_seq: int,
        emit: Emit,
        wall_s: float,
        reservation: Reservation,
        wall_ms: Callable[[], int],
    ) -> None:
        self.reservation = reservation
        self.row = row
        self.state = ClassState()
        self.waiting = WaitingRoom()
        self.raised_hands: dict[str, None] = {}
        self.stored_seq = stored_seq
        self.event_counts = Counter[str]()
        self.teacher_bytes = 0
        self.teaching_bytes = 0
        self.gradebook_bytes = 0
        self.overlay: EncodedContent | None = None
        self._state_bytes = EMPTY_CLASS_BYTES
        self._picture_digests: set[str] = set()
        self.here: dict[str, Access] = {}
        self.idle_since_s = wall_s
        self._emit = emit
        self._wall_ms = wall_ms
        self._teacher_view: TeacherView | None = None
        # The latest updates sent, to the whole class and to each connection.
        self._sent_class_view: ClassView | None = None
        self._sent_own_views: dict[str, OwnView] = {}
        # What all students have, apart from the counts, and when they last got those.
        self._sent_without_counts: ClassView | None = None
        self._counts_sent_s = 0.0
        self._has_unsent_counts = False
        self._sent_stage = self.state.lectures.stage
        self._sent_waiting: list[PendingJoin] = []
        self._has_changed = self._has_roster_changed = False
        self._updated_s = self._roster_updated_s = 0.0

    @property
    def is_unused(self) -> bool:
        return not self.here

    @property
    def memory_bytes(self) -> int:
        """About how much memory the class takes, without its connections and rooms. It errs on the high side."""
        picture_bytes = PICTURE_BYTES * len(self._picture_digests)
        overlay_bytes = len(self.overlay.text) if self.overlay else 0
        lecture_bytes = live_bytes(self.state.lectures) + overlay_bytes
        return self._state_bytes + lecture_bytes + picture_bytes + self.gradebook_bytes

    @property
    def members_here(self) -> set[str]:
        return {access.member for access in self.here.values() if access.member is not None}

    @property
    def size(self) -> int:
        """The number of events, except those of removed students. Otherwise, they could fill the log for everyone."""
        removed = (member.id for member in self.state.people.members.values() if member.removed)
        return self.state.seq - sum(self.event_counts[member_id] for member_id in removed)

    @property
    def has_teacher(self) -> bool:
        return any(access.role == "teacher" for access in self.here.values())

    @property
    def is_taught(self) -> bool:
        return self.state.live.is_on and self.has_teacher

    def newly_shown(self) -> list[Event]:
        """Return an event if students are seeing the answer to a teacher's own question. A rehearsal doesn't count."""
        live = self.state.live
        item = live.own_question
        poll = live.poll
        if not live.chapter or item is None or poll is None:
            return []

        is_recorded = (live.chapter, item.key) in self.state.coursework.shown_live
        if poll.is_voting or is_recorded:
            return []
        is_rehearsal = not self.members_here and not poll.choices
        return [] if is_rehearsal else [AnswerShown(live.chapter, item.key)]

    def apply(self, entries: Sequence[ClassEntry], events: Sequence[Event]) -> None:
        """Apply events that have been stored."""
        for entry, event in zip(entries, events, strict=True):
            self._count(entry, event)
            self.state.apply(event, entry.wall_ms)
            if isinstance(event, LiveChanged):
                self.raised_hands.clear()
                self._clear_teacher_view()
        self._has_changed = self._has_roster_changed = True

    def _count(self, entry: ClassEntry, event: Event) -> None:
        """Count an event toward the limits, before the state applies it."""
        self.event_counts[entry.actor] += 1
        memory_bytes = added_bytes(self.state, event)
        self._state_bytes += memory_bytes
        if entry.actor != "teacher":
            return
        self.teacher_bytes += max(len(entry.event), memory_bytes)
        if isinstance(event, ChapterSaved):
            new_pictures = self.new_pictures(entry.event)
            self.teacher_bytes += sum(new_pictures.values())
            self._picture_digests.update(new_pictures)
        else:
            self.teaching_bytes += memory_bytes

    def new_pictures(self, event_json: str) -> dict[str, int]:
        """Return the bytes of each picture that an event adds to the class, by its digest."""
        sizes = picture_sizes(event_json)
        return {digest: size for digest, size in sizes.items() if digest not in self._picture_digests}

    def set_hand(self, member: str, up: bool) -> None:
        # Raising a raised hand doesn't lose the place in line.
        if up:
            self.raised_hands[member] = None
        else:
            self.raised_hands.pop(member, None)
        self._has_changed = self._has_roster_changed = True

    def arrive(self, access: Access, sid: str) -> None:
        self.here[sid] = access
        self._has_changed = self._has_roster_changed = True

    def depart(self, sid: str, wall_s: float) -> None:
        self.here.pop(sid, None)
        self._sent_own_views.pop(sid, None)
        self.idle_since_s = wall_s
        self._has_changed = self._has_roster_changed = True

    def share_view(self, view: ShareView) -> None:
        """Show everyone where the teacher is looking."""
        self._teacher_view = TeacherView(self.state.lectures.stage, view)
        self._emit("teacher_view", self._teacher_view, everyone(self.row.id))

    def _clear_teacher_view(self) -> None:
        """End an overlay or a blank projector with its lecture, because the teacher's page is gone."""
        self.overlay = None
        if self._teacher_view is not None:
            self.share_view(ShareView())

    def send_overview(self, access: Access, sid: str) -> None:
        """Send a connection everything that it can see of the class."""
        for event, value in self.overview(access):
            if isinstance(value, OwnView):
                self._sent_own_views[sid] = value
            self._emit(event, value, sid)

    def overview(self, access: Access) -> list[tuple[str, Struct]]:
        """Return everything that someone with this access can see of the class, as events."""
        view = self._view()
        if view != self._sent_class_view:
            # If the state changes back before the next update, this connection still needs that update.
            self._sent_class_view = None
        if _without_counts(view) != self._sent_without_counts:
            self._sent_without_counts = None
        own = own_view(self.state, access.role, access.member, self.raised_hands)
        events: list[tuple[str, Struct]] = [("class", view), ("own_view", own)]
        if self._teacher_view is not None:
            events.append(("teacher_view", self._teacher_view))
        if access.role == "teacher":
            events.append(("roster", self._roster()))
        return events

    def due(self, wall_s: float, wall_ms: int) -> list[Event]:
        """Return the events to record before the next update: who has come, and what follows in Be the node."""
        if not (self._is_update_due(wall_s) and self.state.live.is_on):
            return []
        connected = self.members_here
        students_here = [member for member in self.state.people.students if member.id in connected]

        events: list[Event] = []
        if self.has_teacher:
            for member in students_here:
                is_new_lecture = not member.attended or member.attended[-1] < wall_ms - LECTURE_MS
                if is_new_lecture:
                    events.append(Attended(member.id))
        if activity := self.state.live.activity:
            events += activity.due([member.id for member in students_here])
        return events + self.newly_shown()

    def _is_update_due(self, wall_s: float) -> bool:
        interval_s = max(UPDATE_EVERY_S, len(self.here) / UPDATES_PER_S)
        has_news = self._has_changed or self._are_counts_due(wall_s)
        return has_news and wall_s - self._updated_s >= interval_s

    def _are_counts_due(self, wall_s: float) -> bool:
        return self._has_unsent_counts and wall_s - self._counts_sent_s >= len(self.here) / COUNTS_PER_S

    def tick(self, wall_s: float) -> list[str]:
        """Send updates if they're due. Return the connections for which the rooms of the class may have changed."""
        moved: list[str] = []
        if self._is_update_due(wall_s):
            self._has_changed = False
            self._updated_s = wall_s
            moved = self._update()
        if wall_s - self._roster_updated_s >= ROSTER_EVERY_S:
            self.waiting.expire(wall_s)
            self._update_roster(wall_s)
        return moved

    def _update_roster(self, wall_s: float) -> None:
        """Send teachers the list of students, if it or the people at the door have changed."""
        waiting = self.waiting.requests
        if not self._has_roster_changed and waiting == self._sent_waiting:
            return
        self._has_roster_changed = False
        self._roster_updated_s = wall_s
        self._sent_waiting = waiting
        if self.has_teacher:
            self._emit("roster", self._roster(), teachers(self.row.id))

    def _update(self) -> list[str]:
        """Send each connection only what changed for it. When a student answers, most others just get a new count.

        Return the connections whose room or mode has changed, or all of them if there's a new class cluster.
        """
        moved: list[str] = []
        view = self._view()
        self._update_class_view(view, self._updated_s)
        # Sending can reveal that a connection is dead, which removes it from ``here``.
        for sid, access in list(self.here.items()):
            own = own_view(self.state, access.role, access.member, self.raised_hands)
            sent = self._sent_own_views.get(sid)
            if sent != own:
                self._sent_own_views[sid] = own
                self._emit("own_view", own, sid)
            if sent is None or (sent.room, sent.mode) != (own.room, own.mode):
                moved.append(sid)
        if view.stage != self._sent_stage:
            self._sent_stage = view.stage
            return list(self.here)
        return moved

    def _update_class_view(self, view: ClassView, wall_s: float) -> None:
        """Send a new view of the class. If only its counts are new, students may have to wait for them."""
        is_new = view != self._sent_class_view
        self._sent_class_view = view
        if is_new:
            self._has_unsent_counts = True

        without_counts = _without_counts(view)
        if without_counts != self._sent_without_counts or self._are_counts_due(wall_s):
            self._sent_without_counts = without_counts
            self._counts_sent_s = wall_s
            self._has_unsent_counts = False
            self._emit("class", view, everyone(self.row.id))
        elif is_new:
            for sid, access in list(self.here.items()):
                if access.role != "student":
                    self._emit("class", view, sid)

    def _view(self) -> ClassView:
        here = len(self.members_here)
        return class_view(self.state, self.row.id, self.row.code or "", here, self.has_teacher, self._wall_ms())

    def _roster(self) -> Roster:
        return roster(self.state, self.members_here, [*self.raised_hands], self.waiting.requests)


def _without_counts(view: ClassView) -> ClassView:
    poll = structs.replace(view.poll, votes=0) if view.poll else None
    return structs.replace(view, members=0, here=0, poll=poll, scores=[])


def everyone(class_id: str) -> str:
    """Return the Socket.IO room with everyone in a class."""
    return f"class:{class_id}"


def teachers(class_id: str) -> str:
    return f"teachers:{class_id}"
