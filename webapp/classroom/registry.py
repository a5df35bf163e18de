"""The classes of this process: create, find, join, and act.

A class is in memory while someone is connected. Its state is computed from its log, and every event is stored there
before it takes effect. Only the process that owns the class can change it, as with rooms. Other processes can read it.

Only ``preload`` reads a long log: once for everyone who needs it, and in small batches, so that others can run.
Locks are taken in this order: a class's ``_scanning``, its ``_preloading``, and the rooms' lock.
"""

import logging
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import lru_cache, partial
from typing import TYPE_CHECKING

import msgspec
from msgspec import Struct

from engine import SCENARIOS
from engine.model.outcomes import Refused
from engine.model.units import Us
from webapp.classroom import handlers
from webapp.classroom.classroom import Classroom
from webapp.classroom.lecture.live import LiveClasses
from webapp.classroom.lecture.overlays import EncodedContent
from webapp.classroom.model import commands, events
from webapp.classroom.model.chapters import ClassChapter, LessonItem
from webapp.classroom.model.commands import TITLE_MAX, ClassCommand
from webapp.classroom.model.events import EVENTS_AT_ONCE, Event, read_event
from webapp.classroom.model.memory import added_bytes
from webapp.classroom.model.people import CodeInLog
from webapp.classroom.model.state import ClassState, ReadState
from webapp.classroom.own_chapters import editing
from webapp.classroom.own_chapters.own_lessons import ParsedLessons, class_of
from webapp.classroom.own_chapters.pictures import ReadPicture, chapter_with_pictures, without_pictures
from webapp.classroom.people import admission, sessions
from webapp.classroom.people.access import TOKEN_SECRET, Access, Tokens, allow, check, current, first_link
from webapp.classroom.people.admission import new_token_id
from webapp.classroom.people.permissions import Role
from webapp.classroom.wording import Titles
from webapp.i18n.text_validation import line
from webapp.lessons.lesson import Lesson
from webapp.rooms.ownership import UNLOAD_AFTER_S, Owned
from webapp.rooms.registry import Rooms, new_id
from webapp.server.jobs import Answer, Job
from webapp.server.listeners import Listeners
from webapp.server.locks import LocksByKey
from webapp.server.memory import CLASS, Reservation, memory_full
from webapp.store.log_store import ClassEntry, ClassRow, CodeTaken, SeqTaken, StoreFailed

if TYPE_CHECKING:
    from webapp.store.session_store import SessionStore
    from webapp.store.sql_store import SqlClassStore

# In events. A term of 300 students has about half as many. Hand-ins have their own limits, and are never refused here.
LOG_MAX = 200_000

# Reserved for teachers, so that they can still remove students who have filled the log.
LOG_OF_TEACHERS = 10_000

# Keeps one student from filling the log for everyone. A lecture takes a few dozen events.
EVENTS_OF_MEMBER_MAX = 2_000

# Each save stores the whole chapter again, except for its pictures.
TEACHER_MEGABYTES_MAX = 30

# Even if chapters have used all of that, a term can continue with this much for questions, assignments, and merges.
TEACHING_BYTES = 3_000_000


# A class that no one is in becomes evictable this long after a request has used it.
IN_USE_S = 5

# How long an export or an erasure waits for the one before it.
SCAN_WAIT_S = 20

# Without these, students couldn't come from a platform, or would get chapters and grades that it keeps from them.
_FROM_PLATFORMS = (
    events.CourseDescribed | events.ColumnFound | events.ActivityFound | events.ActivityDescribed | events.AccessChanged
    | events.NewTermSuspected
)  # fmt: skip
_CHANGES_ACCESS = events.MemberRemoved | events.MemberRestored | events.LinkReplaced | events.MemberLinkReplaced

_log = logging.getLogger(__name__)


@dataclass(eq=False)
class Classes:
    """All classes. They share the rooms' lock and clock.

    Args:
        lesson: Returns a lesson by its slug.
        run_job: Runs a job in a child process.
        wall_ms: Returns the time of day in ms since 1970.
        unload_after_s: How long a class stays in memory after the last person has left.
        time_slice: Lets other tasks run if it's time.
        spare_reserve: Raises Refused if this many bytes would need the disk's reserve.

    Attributes:
        emit: Called with an event for members, its value, and who gets it.
        on_lost: Called with the connections of a class that should move to the process that has it.
        on_moved: Called with connections that may have to leave the room that they're watching.
        on_access_ended: Called to disconnect someone from a class.
        on_account_removed: Called to take the class with this ID out of its account.
    """

    store: SqlClassStore
    session_store: SessionStore
    rooms: Rooms
    lesson: Callable[[str], Lesson]
    run_job: Callable[[Job], Answer]
    wall_ms: Callable[[], int]
    unload_after_s: float = UNLOAD_AFTER_S
    time_slice: Callable[[], None] = lambda: None
    spare_reserve: Callable[[int], None] = lambda _size: None

    def __post_init__(self) -> None:
        self.emit: Listeners[[str, Struct, str]] = Listeners()
        self.on_lost: Listeners[[list[str]]] = Listeners()
        self.on_moved: Listeners[[list[str]]] = Listeners()
        self.on_access_ended: Listeners[[str, Access, Refused]] = Listeners()
        self.on_account_removed: Listeners[[str]] = Listeners()
        self.tokens = Tokens(self.store.secret(TOKEN_SECRET))
        self.sessions = sessions.Sessions(self.session_store, self.rooms.lock)
        self._picture_secret = self.store.secret("pictures")
        self._own_lessons = ParsedLessons()
        self.loaded = Owned[Classroom](self.store, self.rooms.lock)
        # The classes that this process has read, perhaps only in part, but doesn't own.
        self._cached: dict[str, Classroom] = {}
        # A copy shares its texts with its original, so it needs no extra memory while it's being made.
        self._creating: set[str] = set()
        self._preloading = LocksByKey()
        self._scanning = LocksByKey()
        self._exists_in = lru_cache(maxsize=1_024)(self._exists)
        self.live_classes = LiveClasses(
            self.rooms,
            lambda class_id: self._own(class_id).state,
            handlers.decide,
            self.record,
            self.lesson,
            self.run_job,
        )

    # Create and find

    def create(
        self, title: str, shard: str = "", chapters: Iterable[tuple[str, ClassChapter]] = ()
    ) -> tuple[ClassRow, str]:
        """Create a class with copies of these chapters, which keep their IDs. Returns it with its teachers' token.

        Raises:
            Refused: empty_text, long_text, or hidden_text for the title, or like ``save_chapter``.
        """
        title = line(title, "title", TITLE_MAX)
        class_id = new_id(shard)
        while True:
            # Try join codes until one is free.
            row = ClassRow(class_id, admission.new_code())
            with suppress(CodeTaken), self.storage() as store:
                self.spare_reserve(0)
                store.create_class(row)
                break
        access = Access(class_id, "teacher", token_id=new_token_id())
        self._creating.add(class_id)
        try:
            room = self.rooms.open(next(iter(SCENARIOS)), None, class_id)
            first = [events.ClassNamed(title), events.StageChanged(room), events.LinkReplaced(access.token_id)]
            self.record(class_id, "teacher", first)
            for chapter_id, original in chapters:
                chapter, pictures = without_pictures(original, self._picture_secret)
                saved = editing.save(self._own(class_id).state, class_id, chapter_id, chapter, None)
                self.record(class_id, "teacher", saved, pictures)
                self.time_slice()
        except Refused:
            with suppress(Refused):
                self.delete(class_id)
            raise
        finally:
            self._creating.remove(class_id)
        return row, self.tokens.sign(access)

    def join(self, class_id: str, request: admission.JoinRequest) -> str:
        """Return a student's access token. Raises what ``admission.join`` raises."""
        with self.rooms.lock:
            classroom = self.use(class_id)
            state = classroom.state
            now_s = self.rooms.clock()
            member, join_events = admission.join(
                state, classroom.waiting, request, now_s, is_taught=classroom.is_taught
            )
            self.record(class_id, member, join_events)
            return self.link(class_id, state, "student", member)

    def link(self, class_id: str, state: ClassState, role: Role, member: str | None = None) -> str:
        """Return the token of the link that works now for a role or a student. Raises StoreFailed."""
        return self.tokens.sign(next(self.sessions.links(first_link(class_id, state, role, member))))

    def new_session(self, class_id: str, state: ClassState, role: Role, member: str | None = None) -> str:
        """Return a token for one browser. Signing out ends it, even if it has stayed in the browser's history."""
        return self.tokens.sign(sessions.begin(first_link(class_id, state, role, member)))

    def by_code(self, code: str) -> str:
        """Return the ID of the class with this join code. Raises Refused("unknown_code")."""
        typed = admission.as_typed(code)
        with self.storage() as store:
            row = store.class_by_code(typed) if len(typed) == admission.CODE_LENGTH else None
        if row is None:
            raise Refused("unknown_code", "code")
        self.visit(row.id)
        return row.id

    def access(self, token: str) -> Access:
        """Return the access that a token gives. Call this without the lock.

        Raises:
            Refused: bad_token, or like ``verified``.
        """
        return self.verified(self.tokens.read(token))

    def verified(self, access: Access) -> Access:
        """Return what a token's access is now. Call this without the lock.

        Raises:
            Refused: like ``preload``, ``access.check``, and ``Sessions.check``.
        """
        access = current(access, self.preload(access.class_id).state)
        self.sessions.refresh([access])
        self.sessions.check(access)
        return access

    def principal(self, access: Access) -> str:
        """Return whose time and memory an access uses, or "" if it has ended.

        This loads no class. So while its class isn't in memory, a revoked token passes.
        """
        classroom = self.loaded.get(access.class_id)
        if classroom is None:
            minute = int(self.rooms.clock() // 60)
            return access.principal if self._exists_in(minute, access.class_id) else ""
        try:
            current(access, classroom.state)
            self.sessions.check(access)
        except Refused:
            return ""
        return access.principal

    def _exists(self, _minute: int, class_id: str) -> bool:
        try:
            self.row(class_id)
        except Refused as refused:
            return isinstance(refused, StoreFailed)
        return True

    # Load and unload

    @contextmanager
    def storage(self) -> Iterator[SqlClassStore]:
        """Use the store under the lock. Raises StoreFailed."""
        with self.rooms.lock:
            yield self.store

    @contextmanager
    def step(self) -> Iterator[SqlClassStore]:
        """Use the store for one short step of long work, and then let others run. Call it without the lock."""
        with self.storage() as store:
            yield store
        self.time_slice()

    @contextmanager
    def scanning(self, class_id: str) -> Iterator[None]:
        """Go through all of a class's data, to export or erase it. That takes much memory, so only one request may.

        Raises:
            Refused: busy.
        """
        lock = self._scanning[class_id]
        if not lock.acquire(timeout=SCAN_WAIT_S):
            raise Refused("busy", retry_s=SCAN_WAIT_S)
        try:
            yield
        finally:
            lock.release()

    def row(self, class_id: str) -> ClassRow:
        """Return the class's row. Raises Refused("unknown_class")."""
        with self.storage() as store:
            row = store.class_row(class_id)
        if row is None or row.is_deleted:
            raise Refused("unknown_class", "class")
        return row

    def visit(self, class_id: str) -> None:
        """Start a class's retention period again, because someone opens a part of it. Raises like ``row``."""
        with self.storage() as store:
            self.row(class_id)
            # A class that's loaded is in use anyway.
            if class_id not in self.loaded:
                store.mark_used(class_id)

    def preload(self, class_id: str) -> Classroom:
        """Return the class in order to read it, however long its log is. Call this without the lock.

        Raises:
            Refused: unknown_class, class_outdated, or memory_full.
        """
        with self._preloading[class_id]:
            classroom = self._catch_up(class_id)
            while classroom is None:
                with self.step():
                    if class_id not in self._cached and class_id not in self.loaded:
                        # It was deleted, or evicted. Don't take its memory back.
                        self.row(class_id)
                        raise memory_full()
                    classroom = self._catch_up(class_id)
            classroom.idle_since_s = self.rooms.clock()
            return classroom

    def read(self, class_id: str) -> Classroom:
        """Return the class in order to read it, without waiting. Raises Refused: busy if it needs ``preload``."""
        if (classroom := self._catch_up(class_id)) is None:
            raise Refused("busy", retry_s=1)
        return classroom

    def _catch_up(self, class_id: str) -> Classroom | None:
        """Read the next batch of a class's events. Return the class if that was the last one."""
        with self.rooms.lock:
            if classroom := self.loaded.get(class_id):
                classroom.reservation.keep()
                return classroom
            try:
                return self._read_batch(class_id)
            except BaseException:
                # The cache must have no class that's half updated, or deleted.
                self._uncache(class_id)
                raise

    def _read_batch(self, class_id: str) -> Classroom | None:
        row = self.row(class_id)
        now_s = self.rooms.clock()
        length = self.store.class_length(class_id)
        if class_id not in self._cached:
            reservation = Reservation(self.rooms.quotas.memory, CLASS, self.rooms.quotas.address())
            self._cached[class_id] = Classroom(row, length, self.emit, now_s, reservation, self.wall_ms)
        classroom = self._cached[class_id]
        entries = self.store.class_entries(class_id, classroom.state.seq, EVENTS_AT_ONCE)
        new_events = [read_event(entry.event) for entry in entries]
        for entry, event in zip(entries, new_events, strict=True):
            if isinstance(event, events.LogRewritten) and entry.seq > classroom.stored_seq:
                # The events that were read earlier are outdated, so start over.
                self._uncache(class_id)
                return self._read_batch(class_id)
        classroom.apply(entries, new_events)
        classroom.idle_since_s = now_s
        classroom.reservation.keep()
        self._count_growth(classroom)
        return classroom if classroom.state.seq >= length else None

    def _uncache(self, class_id: str) -> None:
        if classroom := self._cached.pop(class_id, None):
            classroom.reservation.release()

    def _in_memory(self) -> list[Classroom]:
        classrooms = self._cached | self.loaded
        return [classroom for class_id, classroom in classrooms.items() if class_id not in self._creating]

    def _count_growth(self, classroom: Classroom) -> None:
        """Count a class's memory as in use. Needs the lock."""
        reservation = classroom.reservation
        reservation.move(reservation.network, classroom.row.id)
        if reservation.size != classroom.memory_bytes:
            reservation.record(classroom.memory_bytes)

    def _unload(self, classroom: Classroom) -> None:
        self._uncache(classroom.row.id)
        self.loaded.unload([classroom.row.id])
        if classroom.here:
            self.on_lost(list(classroom.here))

    def _count_memory(self, wall_s: float) -> None:
        """Update the reservations of all classes, and unload the evicted ones. Needs the lock."""
        for classroom in self._in_memory():
            reservation = classroom.reservation
            if reservation.is_evicted:
                self._unload(classroom)
            if reservation.size == 0 or not reservation.is_in_use:
                continue
            is_idle = classroom.is_unused and classroom.idle_since_s < wall_s - IN_USE_S
            # The people at the door aren't in the log. And on a busy server, each step of a load can wait for long.
            if is_idle and not classroom.waiting.requests and not self._preloading[classroom.row.id].locked():
                reservation.offer(classroom.memory_bytes)
            else:
                self._count_growth(classroom)

    def state(self, class_id: str) -> ClassState:
        return self.read(class_id).state

    def reader(self, class_id: str) -> ReadState:
        return lambda: self.preload(class_id).state

    def with_code(self, class_id: str, hand_in: events.HandedIn) -> events.HandedIn:
        """Return a hand-in of a class's state as it is in the log. If it has just been erased, it has no code."""
        if not isinstance(hand_in, CodeInLog):
            return hand_in
        with self.storage() as store:
            stored = store.class_event(class_id, hand_in.seq)
        event = read_event(stored) if stored else None
        return event if isinstance(event, events.HandedIn) else hand_in

    def pictures(self, class_id: str) -> ReadPicture:
        """Return a function that reads a class's pictures. It raises Refused("unknown_class") after a deletion."""

        def read(digest: str) -> str | None:
            with self.storage() as store:
                url = store.picture(class_id, digest)
            if url is None:
                self.row(class_id)
            return url

        return read

    def chapter_files(self, class_id: str) -> Iterator[tuple[str, ClassChapter]]:
        """Yield a teacher's own chapters with their IDs and pictures, one at a time. Call this without the lock."""
        for chapter_id, chapter in self.preload(class_id).state.coursework.own_chapters.items():
            yield chapter_id, chapter_with_pictures(chapter, self.pictures(class_id))

    def own_lesson(self, slug: str) -> Lesson | None:
        """Return a lesson that a teacher has added to a chapter. Raises Refused("unknown_class")."""
        if (class_id := class_of(slug)) is None:
            return None
        state = (self.loaded.get(class_id) or self.preload(class_id)).state
        for chapter_id in state.coursework.own_chapters:
            for item in state.coursework.known_items[chapter_id].values():
                if isinstance(item, LessonItem) and item.name == slug and item.files:
                    self.visit(class_id)
                    return self._own_lessons.get(slug, item.files, self.pictures(class_id))
        return None

    def lesson_of(self, class_id: str, item: LessonItem) -> Lesson:
        """Return an item's lesson. A teacher's own is as in this item, even after an edit. Raises like ``lesson``."""
        if item.files is None:
            return self.lesson(item.name)
        return self._own_lessons.get(item.name, item.files, self.pictures(class_id))

    def _own(self, class_id: str) -> Classroom:
        """Return the class in order to change it, and become its owner if necessary. Raises Refused."""
        with self.rooms.lock:
            if class_id not in self.loaded:
                self.loaded[class_id] = self.loaded.claim(class_id, partial(self.read, class_id))
                del self._cached[class_id]
            self.loaded[class_id].reservation.keep()
            return self.loaded[class_id]

    def use(self, class_id: str) -> Classroom:
        """Return the class, and keep it in memory for a while, although no one is connected. Raises Refused."""
        classroom = self._own(class_id)
        classroom.idle_since_s = self.rooms.clock()
        return classroom

    def tick(self) -> None:
        """Send updates to all classes. Unload those that no one is in, or that another process has taken over."""
        with self.rooms.lock:
            wall_s = self.rooms.clock()
            for class_id, classroom in list(self.loaded.items()):
                try:
                    with suppress(Refused):  # Try again next time.
                        due = [*classroom.due(wall_s, self.wall_ms()), *self.live_classes.due(classroom.state)]
                        self.record(class_id, "class", due)
                    if moved := classroom.tick(wall_s):
                        self.on_moved(moved)
                except Exception:
                    # A failure in one class must not affect other classes or rooms.
                    _log.exception("cannot send updates to a class")
            self.loaded.unload(self.loaded.idle(wall_s - self.unload_after_s))
            for class_id, classroom in list(self._cached.items()):
                if classroom.idle_since_s < wall_s - UNLOAD_AFTER_S:
                    self._uncache(class_id)
            self._count_memory(wall_s)
            if self.loaded.is_check_due(wall_s):
                self._reconnect(self.loaded.forget_lost())
                self.disconnect_signed_out()

    def _reconnect(self, lost: dict[str, Classroom]) -> None:
        """Ask everyone to reconnect who is in a class that this process no longer has."""
        for classroom in lost.values():
            self.on_lost(list(classroom.here))

    def close(self) -> None:
        """Release all classes to other processes. Call this last, but before the rooms' ``close``."""
        self.loaded.unload(self.loaded)

    def delete(self, class_id: str) -> None:
        """Permanently delete the class and everything in it. Call this without the lock.

        Raises:
            Refused: unknown_class.
        """
        with self.storage() as store:
            self.row(class_id)
            here = self.loaded[class_id].here if class_id in self.loaded else {}
            room_ids = store.class_room_ids(class_id)
            store.mark_deleted(class_id)
            self._exists_in.cache_clear()
            for sid, access in list(here.items()):
                self.on_access_ended(sid, access, Refused("unknown_class", "class"))
            self.rooms.owned.forget(room_ids)
            self._uncache(class_id)
            self.loaded.forget([class_id])
            self.live_classes.forget_copies()
        self.store.delete_class(class_id, self.step)

    def reload(self, class_id: str) -> None:
        """Read the class and its rooms again, because their logs were rewritten. Everyone reconnects."""
        self.live_classes.forget_copies()
        with self.rooms.lock:
            self._reconnect(self.loaded.forget([class_id]))
        self.rooms.unload_lost()

    # Connect and disconnect

    def arrive(self, access: Access, sid: str) -> None:
        """Add a connection to the class. To send it the current state, call ``Classroom.send_overview``."""
        with self.rooms.lock:
            self._own(access.class_id).arrive(access, sid)

    def depart(self, access: Access, sid: str) -> None:
        if (classroom := self.loaded.get(access.class_id)) is not None:
            classroom.depart(sid, self.rooms.clock())

    # Act

    def allow(self, access: Access, action: str, room: str | None = None, client: str | None = None) -> None:
        """Raise Refused if an action isn't allowed. For the arguments, see ``access.allow``."""
        self.sessions.check(access)
        allow(self.state(access.class_id), self.rooms, access, action, room, client)

    def do(self, access: Access, command: ClassCommand) -> str | None:
        """Carry out a command that ``allow`` has accepted. Return the new access token, if any.

        Raises:
            Refused: One of the codes in the command's docstring.
        """
        classroom = self._own(access.class_id)
        match command:
            case commands.Admit(numbers, admit):
                classroom.waiting.answer(numbers, admit)
            case commands.RaiseHand(up):
                classroom.set_hand(access.actor, up)
            case commands.LowerHand(member):
                classroom.set_hand(member, False)
            case commands.ShareView():
                classroom.share_view(command)
            case commands.ReplaceLink():
                return self._replace_link(access, command)
            case commands.ReplaceMemberLink(member):
                with self.rooms.lock:
                    self.record(access.class_id, access.actor, admission.replace_links(classroom.state, member))
            case _:
                self.live_classes.do(access, command)
                self.record(access.class_id, "class", classroom.newly_shown())
        return None

    def share_overlay(self, access: Access, content: EncodedContent) -> None:
        """Hold the content of the teacher's overlay for the class, in place of the last one. Raises Refused."""
        with self.rooms.lock:
            self.allow(access, "share_overlay")
            self._own(access.class_id).overlay = content

    def _replace_link(self, access: Access, command: commands.ReplaceLink) -> str:
        """Revoke the teachers' link, and return a new token. A ``next_token`` from the summary keeps working."""
        with self.rooms.lock:
            state = self.state(access.class_id)
            check(access, state)
            token_id = new_token_id()
            if command.next_token:
                successor = self.tokens.read(command.next_token)
                if successor.class_id != access.class_id or not successor.next_id:
                    raise Refused("bad_token", "next_token")
                check(successor, state)
                token_id = successor.next_id
            if command.account and state.was_added_to_account:
                self.on_account_removed(access.class_id)
            ended = admission.end_leaked_access(state, command)
            self.record(access.class_id, access.actor, [events.LinkReplaced(token_id), *ended])
            return self.link(access.class_id, state, "teacher")

    def save_chapter(
        self, access: Access, chapter_id: str | None, checked: ClassChapter, version: int | None = None
    ) -> str:
        """Replace a ``version`` of a teacher's own chapter, or add one (None). Return its ID.

        Raises:
            Refused: unknown_chapter, stale_chapter, too_many_chapters, or like ``allow`` and ``record``.
        """
        chapter, pictures = without_pictures(checked, self._picture_secret)
        with self.rooms.lock:
            self.allow(access, "manage")
            state = self._own(access.class_id).state
            if chapter_id is not None and chapter_id not in state.coursework.own_chapters:
                raise Refused("unknown_chapter", "chapter")
            chapter_id = chapter_id or state.coursework.next_chapter_id
            saved = editing.save(state, access.class_id, chapter_id, chapter, version)
            self.record(access.class_id, access.actor, saved, pictures)
        return chapter_id

    def record(self, class_id: str, actor: str, new_events: Sequence[Event], pictures: Mapping[str, str] = {}) -> None:
        """Store events with their pictures, then apply them. After an error, nothing has changed.

        Raises:
            Refused: chapters_full, member_full, log_full, disk_low, moved (another process has it), or a StoreFailed.
        """
        if not new_events:
            return
        with self.storage() as store:
            classroom = self._own(class_id)
            state = classroom.state
            _check_size(classroom, actor, new_events)
            # Log the new class cluster with the event that sets it.
            stage = next(
                (event.room for event in new_events if isinstance(event, events.StageChanged)), state.lectures.stage
            )
            wall_ms = self.wall_ms()
            at_us = self.rooms.clock_us(stage)
            new_events = [Titles(self.lesson).added_to(event, state.coursework) for event in new_events]
            new_events = [self._with_stage(event, stage, at_us) for event in new_events]
            entries = [
                ClassEntry(seq, wall_ms, actor, stage, at_us, msgspec.json.encode(event).decode())
                for seq, event in enumerate(new_events, start=state.seq + 1)
            ]
            if _saves_chapter(new_events[0]):
                texts = [*(entry.event for entry in entries), *pictures.values()]
                self.spare_reserve(sum(map(len, texts)))
            try:
                store.append_to_class(class_id, entries, pictures)
            except SeqTaken:
                self._reconnect(self.loaded.forget([class_id]))
                raise Refused("moved") from None
            classroom.apply(entries, new_events)
            if any(isinstance(event, _CHANGES_ACCESS) for event in new_events):
                self._disconnect_revoked(classroom)

    def _with_stage(self, event: Event, room: str, at_us: Us) -> Event:
        """Add the class cluster's moment to a question's event, so that the lecture's summary can show it."""
        if not isinstance(event, events.QuestionAsked | events.QuestionAdvanced):
            return event
        return msgspec.structs.replace(event, stage=events.RoomMoment(room, at_us, self.rooms.log_length(room)))

    def sign_out(self, class_id: str, accesses: Iterable[Access]) -> None:
        """End links and sessions of a class, and close their connections. Raises StoreFailed."""
        with self.rooms.lock:
            self.sessions.end(accesses)
            if classroom := self.loaded.get(class_id):
                self._disconnect_revoked(classroom)

    def disconnect_signed_out(self) -> None:
        """Disconnect everyone whose session has ended, in this process or in another."""
        # If the store fails, the next tick tries again.
        with self.rooms.lock, suppress(StoreFailed):
            classrooms = list(self.loaded.values())
            if self.sessions.refresh(access for classroom in classrooms for access in classroom.here.values()):
                for classroom in classrooms:
                    self._disconnect_revoked(classroom)

    def _disconnect_revoked(self, classroom: Classroom) -> None:
        """Disconnect everyone whose access token is no longer valid."""
        for sid, access in list(classroom.here.items()):
            try:
                check(access, classroom.state)
                self.sessions.check(access)
            except Refused as refused:
                self.on_access_ended(sid, access, refused)


def _saves_chapter(event: Event) -> bool:
    return isinstance(event, events.ChapterSaved) and event.content is not None


def _fits(classroom: Classroom, event: Event) -> bool:
    """Return False if a teacher's event can be large, and would take the class over its megabytes."""
    match event:
        case events.ChapterSaved(content=ClassChapter()) | events.LateWorkCounted():
            has_reserve = False
        case events.QuestionAsked() | events.Assigned() | events.MemberEdited() | events.MemberRemoved(into=str()):
            has_reserve = classroom.teaching_bytes < TEACHING_BYTES
        case _:
            return True
    new_pictures = classroom.new_pictures(msgspec.json.encode(event).decode())
    new_bytes = added_bytes(classroom.state, event) + sum(new_pictures.values())
    return has_reserve or classroom.teacher_bytes + new_bytes <= TEACHER_MEGABYTES_MAX * 1_000_000


def _check_size(classroom: Classroom, actor: str, new_events: Sequence[Event]) -> None:
    """Raise Refused if the log has no room. Other students can't keep one from joining or handing in."""
    first = new_events[0]
    is_delivery = isinstance(first, events.GradeOffered | events.GradeSent | events.GradeRefused)
    if is_delivery or isinstance(first, events.HandedIn | events.MemberJoined):
        return

    if actor == "teacher" and not all(_fits(classroom, event) for event in new_events):
        raise Refused("chapters_full", max=TEACHER_MEGABYTES_MAX)

    is_student = actor in classroom.state.people.members
    if is_student and classroom.event_counts[actor] + len(new_events) > EVENTS_OF_MEMBER_MAX:
        raise Refused("member_full", max=EVENTS_OF_MEMBER_MAX)

    # Removing students makes room.
    if isinstance(first, _FROM_PLATFORMS | events.MemberRemoved):
        return
    if isinstance(first, events.StaffSeen) or (isinstance(first, events.MemberEdited) and first.by == "platform"):
        return
    size_max = LOG_MAX if actor == "teacher" else LOG_MAX - LOG_OF_TEACHERS
    room_before = size_max - len(new_events)
    # The size takes a look at every student, so first see whether the log is long at all.
    if classroom.state.seq > room_before and classroom.size > room_before:
        raise Refused("log_full", max=LOG_MAX)
