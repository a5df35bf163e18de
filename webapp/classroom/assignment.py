"""Find each student a place to work: a group's cluster and a client in it, or their own copy."""

import threading
from collections import Counter
from collections.abc import Callable, Sequence
from functools import lru_cache
from typing import TypeAlias
from weakref import WeakValueDictionary

from engine.changes import ClientState
from engine.commands import AddClient
from engine.outcomes import Refused
from engine.settings import CLIENTS_MAX
from engine.units import Us
from webapp.classroom import poll_handlers
from webapp.classroom.commands import SetMode
from webapp.classroom.events import Event, MemberPlaced, ModeChanged
from webapp.classroom.state import ClassState, Member
from webapp.classroom.tokens import Access, actor, check
from webapp.rooms.registry import Rooms
from webapp.rooms.sharing import Sharing

# How many starting points of copies to keep in memory. Hundreds of students may start from the same one.
ORIGINALS_MAX = 20

# Stores and applies events. Gets the class's ID, the actor, and the events. Raises Refused.
Record: TypeAlias = Callable[[str, str, Sequence[Event]], None]

# Returns a class's state by its ID. Raises Refused.
StateOf: TypeAlias = Callable[[str], ClassState]


class Assignment:
    """The assignment of students to rooms and clients.

    Copying or loading a room happens without the rooms' lock, so the class can change in the meantime. Each method
    checks the state again once it has the lock.
    """

    def __init__(self, rooms: Rooms, state_of: StateOf, record: Record) -> None:
        self._rooms = rooms
        self._state_of = state_of
        self._record = record
        self._sharing = Sharing(rooms)
        self._original = lru_cache(ORIGINALS_MAX)(self._sharing.checkpoint)
        # A lock for each class, so that its students get their places one after another.
        self._placing: WeakValueDictionary[str, threading.Lock] = WeakValueDictionary()

    def change_mode(self, access: Access, command: SetMode) -> None:
        """Change the student mode. Groups get their clusters now, other places are made on request. Raises Refused."""
        class_id = access.class_id
        stage = self._state_of(class_id).stage
        run = self._rooms.current_run(stage)
        at_us, seq = run.now_us, run.seq
        groups: tuple[str, ...] = ()
        if command.mode == "together" and command.groups > 1:
            groups = tuple(self._copy(stage, at_us, seq, class_id) for _ in range(command.groups))
        event = ModeChanged(command.mode, stage, at_us, command.control, groups, command.fresh, seq)
        with self._rooms.lock:
            state = self._state_of(class_id)
            check(access, state)
            if state.ended:
                raise Refused("class_ended")
            # Students who work solo also answer the lesson's questions alone.
            is_alone = command.mode == "solo" and state.poll is not None and state.poll.asked.slug is not None
            closing = poll_handlers.closing(state) if is_alone else []
            self._record(class_id, actor(access), [*closing, event])

    def place(self, access: Access) -> None:
        """Find a place for a student who has none, but only one, even if two tabs ask. Raises Refused."""
        class_id, member_id = access.class_id, access.member
        assert member_id is not None
        with self._placing.setdefault(class_id, threading.Lock()):
            state = self._state_of(class_id)
            member = state.members[member_id]
            if state.room_of(member) is not None:
                return
            assignment_seq, origin = state.assignment_seq, state.origin
            if state.mode == "solo" and origin is not None:
                placed = MemberPlaced(member_id, self._copy(origin.room, origin.at_us, origin.seq, class_id))
            else:
                placed = self._place_at_client(state, member)
            with self._rooms.lock:
                state = self._state_of(class_id)
                check(access, state)
                # The mode may have changed in the meantime. Then this place is no longer needed.
                if state.assignment_seq == assignment_seq and state.room_of(state.members[member_id]) is None:
                    self._record(class_id, member_id, [placed])

    def forget_copies(self) -> None:
        """Forget all starting points, because a class was deleted. The others are read from their logs again."""
        self._original.cache_clear()

    def _copy(self, room: str, at_us: Us, seq: int | None, class_id: str) -> str:
        """Create a room that starts from another room's state at this time."""
        return self._sharing.open_checkpoint(self._original(room, at_us, seq, class_id))

    def _place_at_client(self, state: ClassState, member: Member) -> MemberPlaced:
        """Pick the student's group or the smallest one, and a free client there, or else the least used one."""
        rooms = state.group_rooms or (state.stage,)
        with self._rooms.lock:
            others = [other for other in state.students if other.room in rooms]
        sizes = Counter(other.room for other in others)
        room = rooms[member.group - 1] if member.group else min(rooms, key=lambda each: sizes[each])
        taken = Counter(other.client for other in others if other.room == room)
        clients = self._clients(room)
        if all(taken[client] for client in clients) and len(clients) < CLIENTS_MAX:
            self._rooms.submit(room, "class", AddClient())
            clients = self._clients(room)
        # If several are equally free, pick the one that the student had before.
        client = min(clients, key=lambda each: (taken[each], each != member.client))
        return MemberPlaced(member.id, room, rooms.index(room) + 1 if state.group_rooms else None, client)

    def _clients(self, room: str) -> list[str]:
        return [change.id for change in self._rooms.peek(room).changes if isinstance(change.fields, ClientState)]
