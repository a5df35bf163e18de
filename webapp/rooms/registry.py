"""The rooms of this process: create, load, watch, control, and unload them. ``clock.py`` advances them.

``ownership.py`` says what happens if several processes want the same room.

A *moment* is everything that happens at one virtual time. A *keyframe* has a room's full state. A *realm* is a class
that rooms belong to.
"""

import secrets
import threading
from collections.abc import Callable, Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from dataclasses import dataclass, field
from functools import partial
from weakref import WeakValueDictionary

import msgspec

from engine import ENGINE_VERSION
from engine.model.commands import Traffic
from engine.model.outcomes import Refused
from engine.model.units import Us
from engine.scenarios.starts import in_sandbox
from webapp.rooms.answers import Accepted, Digest, Joined
from webapp.rooms.ownership import Owned
from webapp.rooms.quotas import NEW_ROOM_BYTES, Quotas, RunCache
from webapp.rooms.room import Audience, Room
from webapp.runs.commands import Compare, Pause, RoomCommand
from webapp.runs.frames import Frame
from webapp.runs.replay import Checkpoint, CommonPrefix, never_yield, replay, replay_stored
from webapp.runs.run import Run, comparison_for
from webapp.runs.scenarios import RoomStart, built_in, is_from_other_engine, text_of
from webapp.server.listeners import Listeners
from webapp.server.locks import LocksByKey
from webapp.server.memory import memory_full
from webapp.store.log_store import Entry, LogStore, RoomRow, SeqTaken, StoreFailed

# Limit for the rooms in a branch tree. All of it is sent whenever one of its rooms is created or renamed.
BRANCHES_MAX = 100

# Read or store this many entries of a log at a time, and let others have the lock in between.
ENTRIES_PER_READ = 500
ENTRIES_PER_WRITE = 100

# How often a request checks whether the task that was interrupted in its room has finished.
INTERRUPTED_WAIT_S = 0.02


def new_id(shard: str = "") -> str:
    """Return an ID that no one can guess.

    It begins with the same character as ``shard``, if that's given. If a site has several workers, this character
    decides which of them serves the room. An ID never begins with a dash, because a command line would take it for an
    option.
    """
    random_id = secrets.token_urlsafe(9)
    while random_id.startswith("-"):
        random_id = secrets.token_urlsafe(9)
    return shard[0] + random_id[1:] if shard else random_id


@dataclass(eq=False, repr=False)
class Rooms:
    """The rooms of this process.

    Args:
        publish: Gets each frame once, in order, for all viewers of its room.
        clock: Returns wall-clock time in seconds.
        yield_control: Called repeatedly during long work, so that other rooms continue.
        yield_now: Called between two slices of work that people are waiting for.
        admit_storage: Gets a room's realm and the bytes that it's about to store. Raises Refused.
        interruptible: Returns a context in which long work may yield and release the lock, after entering the guard
            that it's given. See ``webapp.server.limits.interrupts``.

    Attributes:
        lock: One lock for everything, also for the store. Work under it is short, and Python runs one thread at a time
            anyway.
        owned: The rooms in memory.
        on_lost: Called with the rooms that another process has taken.
    """

    store: LogStore
    publish: Callable[[Frame], None]
    clock: Callable[[], float]
    yield_control: Callable[[], None] = never_yield
    yield_now: Callable[[], None] = never_yield
    interruptible: Callable[..., AbstractContextManager[object]] = field(default=nullcontext, kw_only=True)
    quotas: Quotas = field(default_factory=Quotas, kw_only=True)
    lock: AbstractContextManager[object] = field(default_factory=threading.RLock, kw_only=True)
    admit_storage: Callable[[str | None, int], None] = field(default=lambda _realm, _size: None, kw_only=True)

    def __post_init__(self) -> None:
        self.on_lost: Listeners[[list[str]]] = Listeners()
        self.owned = Owned[Room](self.store, self.lock)
        # By room ID. Held while the room is being loaded or created.
        self._loading = LocksByKey()
        # By realm, scenario, and seed.
        self._prefixes = RunCache[CommonPrefix](self.quotas)
        # Likewise: where the latest copies began, so that a student's undo needn't replay the whole lesson. The cache
        # that holds a checkpoint also counts its memory.
        self.checkpoints = WeakValueDictionary[tuple[str | None, str, int], Checkpoint]()
        # By room ID. Readers of a lesson mostly watch a room that rests, and that needs no memory.
        self._audiences = Owned[Audience](self.store, self.lock)

    # Create rooms

    def open(self, scenario: str, seed: int | None, realm: str | None = None, shard: str = "") -> str:
        """Create a room and return its ID.

        The ID begins like the ID of its realm, or like ``shard``. A name and a seed always mean the same run. Without a
        seed, it's a new sandbox: see ``in_sandbox``.

        Raises:
            Refused: unknown_scenario, or like ``create``.
        """
        setup = built_in(scenario)
        if seed is None:
            setup = in_sandbox(setup)
            seed = secrets.randbits(53)
        row = RoomRow(new_id(realm or shard), ENGINE_VERSION, text_of(setup), seed, realm=realm)
        with self.quotas.reserving_memory(realm, is_new=True):
            self.create(row)
        return row.id

    def begin(self, start: RoomStart, realm: str | None = None, shard: str = "") -> str:
        """Create a room that begins in the middle of a scenario, and return its ID. Raises Refused."""
        row, entries = start.log()
        row = msgspec.structs.replace(row, id=new_id(realm or shard), realm=realm)
        with self.quotas.reserving_memory(realm, is_new=True), self.quotas.turn():
            run = replay(row, entries, yield_control=self.yield_control)
        self.create(row, entries, run)
        return row.id

    def create(self, row: RoomRow, entries: Iterable[Entry] = (), run: Run | None = None) -> None:
        """Store a new room with its log. With ``run``, a replay of the log, the room is also loaded.

        Raises:
            Refused: memory_full, too_many_branches, like ``admit_storage``, or a StoreFailed.
        """
        log = list(entries)
        size = row.stored_bytes + sum(entry.stored_bytes for entry in log)
        # A branch is listed before its log is complete, but no one must load it yet.
        with self._loading[row.id]:
            with self.lock:
                self.quotas.check(run.memory_bytes if run else 0, row.realm)
                if row.parent is not None and len(self.store.branch_tree(row.tree_id)) >= BRANCHES_MAX:
                    raise Refused("too_many_branches", max=BRANCHES_MAX)
                self.admit_storage(row.realm, size)
                self.store.create(row, log[:ENTRIES_PER_WRITE], claim=run is not None)
            self._store_rest(row.id, log[ENTRIES_PER_WRITE:])
            if run is not None:
                self._add(self._room(row, run))

    def _room(self, row: RoomRow, run: Run) -> Room:
        return Room(row, run, partial(self._append, row), self.clock(), self.quotas.reservation(row.realm))

    def _append(self, row: RoomRow, entry: Entry) -> None:
        self.admit_storage(row.realm, entry.stored_bytes)
        self.store.append(row.id, entry)

    def _store_rest(self, room_id: str, entries: list[Entry]) -> None:
        """Complete the log of a new room. If that fails, delete the room."""
        try:
            for start in range(0, len(entries), ENTRIES_PER_WRITE):
                self.yield_control()
                with self.lock:
                    self.store.extend(room_id, entries[start : start + ENTRIES_PER_WRITE])
        except BaseException:
            with self.lock, suppress(StoreFailed):
                self.store.discard(room_id)
            raise

    def is_private(self, room_id: str) -> bool:
        """Return True if a room has exactly one viewer, and no branches. Raises Refused("unknown_room")."""
        with self.lock:
            room = self.owned.get(room_id) or self._audiences.get(room_id)
            return room is not None and room.viewers == 1 and len(self.branch_tree(room_id)) == 1

    def discard(self, room_id: str) -> None:
        """Delete a room that no one needs anymore. If the store fails, the room expires like any other."""
        with self._loading[room_id], self.lock, suppress(StoreFailed):
            self.owned.unload([room_id])
            self.store.discard(room_id)
        # Someone may have joined at the last moment.
        self.on_lost([room_id])

    # Read rooms

    def row(self, room_id: str) -> RoomRow:
        """Return the row of a room or recording, with its current clock. Raises Refused("unknown_room")."""
        with self.lock:
            row = self.store.room(room_id)
            if row is None:
                raise Refused("unknown_room", "room")
            return self._with_current_clock(row)

    def cached_row(self, room_id: str) -> RoomRow:
        """Like ``row``, but a loaded room needs no query. Its clock and its name may be out of date."""
        room = self.owned.get(room_id)
        return room.row if room else self.row(room_id)

    def clock_us(self, room_id: str) -> Us:
        """Return a room's virtual time. If it's loaded, that needs no query. Raises Refused("unknown_room")."""
        with self.lock:
            room = self._loaded(room_id)
            return room.now_us if room else self.row(room_id).clock_us

    def log_length(self, room_id: str) -> int:
        """Return the number of a room's log entries, without loading it. Raises Refused("unknown_room")."""
        with self.lock:
            if room := self.owned.get(room_id):
                return room.run.seq
            return next(length for row, length in self.branch_tree(room_id) if row.id == room_id)

    def log(self, room_id: str, until_us: Us | None = None) -> tuple[RoomRow, list[Entry]]:
        """Return a room or recording and its log, up to a time or until now. Raises Refused("unknown_room")."""
        entries: list[Entry] = []
        while True:
            with self.lock:
                page = self.store.entries(room_id, after_seq=len(entries), limit=ENTRIES_PER_READ)
                entries += page
                if len(page) < ENTRIES_PER_READ:
                    # Under the same lock as the last entries, so that the clock fits them.
                    row = self.row(room_id)
                    break
            self.yield_control()
        if until_us is None or until_us >= row.clock_us:
            return row, entries
        entries_until_then = [entry for entry in entries if entry.at_us <= until_us]
        return msgspec.structs.replace(row, clock_us=until_us), entries_until_then

    def branch_tree(self, room_id: str) -> list[tuple[RoomRow, int]]:
        """Return the rooms of a branch tree with their current clocks, and the length of each log.

        Raises:
            Refused: unknown_room.
        """
        with self.lock:
            tree = self.store.branch_tree(self.row(room_id).tree_id)
            return [(self._with_current_clock(row), log_length) for row, log_length in tree]

    def _with_current_clock(self, row: RoomRow) -> RoomRow:
        room = self._loaded(row.id)
        return msgspec.structs.replace(row, clock_us=max(row.clock_us, room.now_us)) if room else row

    def peek(self, room_id: str) -> Frame:
        """Return a keyframe of a room without watching it. Raises Refused.

        If another process has loaded the room, it stays there, and the keyframe shows the state in the store.
        """
        if not self.is_loaded(room_id):
            row = self.row(room_id)
            if not row.is_recording and self._is_owned_elsewhere(room_id):
                with self.quotas.turn():
                    return self._replayed(room_id).keyframe()
        with self._locked(room_id) as room:
            self.publish_changes(room)
            return room.keyframe()

    def _is_owned_elsewhere(self, room_id: str) -> bool:
        with self.lock:
            return self.store.owner_of(room_id) not in (None, self.store.owner)

    def current_run(self, room_id: str) -> Run:
        """Return the current run of a room. Read it before you yield to other tasks. Raises Refused."""
        with self._locked(room_id) as room:
            return room.run

    def is_read_only(self, room_id: str) -> bool:
        """Return True if another engine made a room. Only a branch or a copy can continue it. Raises Refused."""
        with self.lock:
            room = self.owned.get(room_id)
            row = room.row if room else self.store.room(room_id)
        return row is not None and is_from_other_engine(row)

    def digest(self, room_id: str) -> Digest:
        with self._between_moments(room_id) as room:
            return Digest(room.run.digest(), room.run.seq, room.now_us)

    # Load and unload

    def is_loaded(self, room_id: str) -> bool:
        return room_id in self.owned

    def is_interrupted(self, room_id: str) -> bool:
        """Return True if another task has yielded in the middle of a room's run."""
        room = self.owned.get(room_id)
        return room is not None and room.is_interrupted

    @property
    def loaded(self) -> list[Room]:
        return list(self.owned.values())

    def load(self, room_id: str) -> None:
        """Load a room, once for everyone who needs it.

        Never call this under the lock. Other rooms need it while this one loads, and so does the thread that loads it.

        Raises:
            Refused: unknown_room, log_outdated, memory_full, busy, or canceled.
        """
        with self._loading[room_id]:
            if room_id not in self.owned:
                with self.quotas.reserving_memory(self.row(room_id).realm, is_new=False):
                    self._add(self._claim(room_id))

    def _add(self, room: Room) -> None:
        with self.lock:
            self.owned[room.row.id] = room
            if audience := self._audiences.pop(room.row.id, None):
                for frame in room.resume(audience):
                    self.publish(frame)
            room.reservation.record(room.run.memory_bytes)

    def count_memory(self, room: Room) -> None:
        """Update a room's reservation. If no one needs the room now, it's evictable until it's used again."""
        if self.owned.get(room.row.id) is not room or room.is_interrupted:
            return
        reservation = room.reservation
        if room.is_evictable:
            reservation.offer(room.run.memory_bytes)
        else:
            reservation.move(reservation.network, room.principal)
            reservation.record(room.run.memory_bytes)

    def unload_evicted(self) -> None:
        """Unload the rooms whose memory others need. Those with viewers keep their owner. Needs the lock."""
        evicted = [room for room in self.loaded if room.reservation.is_evicted]
        self.save_clocks(evicted)
        audiences = {room.row.id: room.audience() for room in evicted if room.viewers}
        self._audiences.update(audiences)
        self.owned.forget(audiences)
        self.owned.unload(room.row.id for room in evicted)

    def _claim(self, room_id: str) -> Room:
        """Take ownership of a room, and only then read its log. A recording has no owner."""
        row = self.row(room_id)
        # A page gives up before a very long log has loaded, and tries again. So that must not stop the replay.
        with self.quotas.turn(can_stop=False):
            read = partial(self._replayed, room_id)
            return read() if row.is_recording else self.owned.claim(room_id, read)

    def _replayed(self, room_id: str) -> Room:
        """Build a room by replaying its stored log."""
        row, entries = self.log(room_id)
        if is_from_other_engine(row):
            run = replay_stored(row, entries, self.yield_control)
            # Its clock is stored, too, and so it has to stay where it is.
            run.pause_unlogged()
        elif row.realm:
            # Only a realm has many copies of one room. Elsewhere, sharing their beginning isn't worth the memory.
            run = self._replay_with_prefix(row, entries)
        else:
            run = replay_stored(row, entries, self.yield_control)
        # ``reserving_memory`` has already reserved enough for a small room.
        if run.memory_bytes > NEW_ROOM_BYTES:
            self.quotas.check(run.memory_bytes, row.realm)
        return self._room(row, run)

    def _replay_with_prefix(self, row: RoomRow, entries: list[Entry]) -> Run:
        key = row.realm, row.scenario, row.seed
        prefix = self._prefixes.get(key) or CommonPrefix()
        # Before, for the rooms that load at the same time, and afterward for its new size.
        self._prefixes.put(key, prefix, prefix.memory_bytes)
        try:
            return prefix.replay(row, entries, self.yield_control)
        finally:
            self._prefixes.put(key, prefix, prefix.memory_bytes + len(row.scenario))

    def _reload(self, room_id: str) -> None:
        """Reload a room after another process has added to its log, and show the new state to all viewers."""
        loading = self._loading[room_id]
        if not loading.acquire(blocking=False):
            return  # Another thread is already doing that.
        try:
            outdated = self.owned.get(room_id)
            if outdated is None or not outdated.is_outdated:
                return
            room = self._claim(room_id)
            with self.lock:
                if self.owned.get(room_id) is outdated:
                    room.viewers = outdated.viewers
                    room.idle_since_s = outdated.idle_since_s
                    outdated.reservation.release()
                    self._add(room)
                    self.publish(room.keyframe())
        finally:
            loading.release()

    def _loaded(self, room_id: str) -> Room | None:
        """Return a room if it's loaded, with its clock up to date. Use this whenever you read or change a room."""
        room = self.owned.get(room_id)
        if room is None:
            return None
        room.reservation.move(room.reservation.network, room.principal)
        room.reservation.keep()
        if room.idle_until_s:
            room.sync_clock(self.clock())
            room.idle_until_s = 0.0
        return room

    @contextmanager
    def _locked(self, room_id: str) -> Iterator[Room]:
        """Lock a room, and load it if necessary. Under the lock, it must be loaded and not interrupted.

        Raises:
            Refused: Like ``load``.
        """
        while True:
            with self.lock:
                room = self._loaded(room_id)
                if room and not room.is_interrupted:
                    with self.interruptible(room.interruption):
                        yield room
                    return
            if room:
                self._wait_for(room)
            else:
                self.load(room_id)

    def _wait_for(self, room: Room) -> None:
        """Wait until a room is no longer interrupted. Its clock stops, or it might be interrupted again each time."""
        room.waiting += 1
        try:
            while room.is_interrupted:
                self.quotas.sleep(INTERRUPTED_WAIT_S)
        finally:
            room.waiting -= 1

    @contextmanager
    def _between_moments(self, room_id: str) -> Iterator[Room]:
        """Lock a room at a time when it can accept a command: between two moments. Raises Refused."""
        # More than one if the room is reloaded in the meantime.
        waited: set[Room] = set()
        try:
            while True:
                with self._locked(room_id) as room:
                    if room not in waited:
                        # The clock stops until then. Otherwise, the moment might never end.
                        room.waiting += 1
                        waited.add(room)
                    if room.is_outdated or room.advance(room.now_us) is None:
                        yield room
                        return
                self.yield_now()
        finally:
            for room in waited:
                room.waiting -= 1

    def close(self) -> None:
        """Save all clocks, release all rooms, and close the store. Don't use the rooms after that."""
        with self.lock:
            self.save_clocks(self.loaded)
            self.owned.unload(self.owned)
            self._audiences.unload(self._audiences)
            self.store.close()

    def save_clocks(self, rooms: list[Room]) -> None:
        """Save the time of these rooms. Needs the lock."""
        for room in rooms:
            room.sync_clock(self.clock())
        moved = [room for room in rooms if room.saved_us != room.now_us]
        # It's a cache: the next save is enough, or a replay from the last command.
        with suppress(StoreFailed):
            self.store.mark_clocks({room.row.id: room.now_us for room in moved})
            for room in moved:
                room.saved_us = room.now_us

    def unload_lost(self) -> None:
        """Unload the rooms that another process has taken, and notify their viewers."""
        if lost := self.owned.forget_lost() | self._audiences.forget_lost():
            self.on_lost(list(lost))

    # Watch

    def join(self, room_id: str, enter: Callable[[Frame], None]) -> Joined:
        """Start to watch a room. ``enter`` gets a keyframe, between two frames.

        Raises:
            Refused: is_recording, or like ``load``.
        """
        if self.cached_row(room_id).is_recording:
            raise Refused("is_recording", "room")
        with self._locked(room_id) as room:
            # In this order, because ``enter`` refuses people who have left, and they must not count as viewers.
            joined = self._resync(room, enter)
            if room.viewers == 0:
                room.anchor(self.clock())  # The clock didn't run without viewers.
                room.principal = self.quotas.principal()
                room.reservation.move(self.quotas.address(), room.principal)
                room.payer = msgspec.structs.replace(room.payer, address=self.quotas.address())
            room.viewers += 1
            return joined

    def leave(self, room_id: str) -> None:
        with self.lock:
            if room := self._loaded(room_id):
                room.viewers -= 1
                room.idle_since_s = self.clock()
            elif audience := self._audiences.get(room_id):
                audience.viewers -= 1
                # If it's being loaded, this process has to stay its owner.
                if audience.is_unused and self._loading[room_id].locked():
                    self._audiences.forget([room_id])
                elif audience.is_unused:
                    self._audiences.unload([room_id])

    def resync(self, room_id: str, enter: Callable[[Frame], None]) -> Joined:
        """Send another keyframe to a viewer who missed a frame. Raises Refused."""
        with self._locked(room_id) as room:
            return self._resync(room, enter)

    def _resync(self, room: Room, enter: Callable[[Frame], None]) -> Joined:
        self.publish_changes(room)
        keyframe = room.keyframe()
        # That may have been interrupted.
        if self.owned.get(room.row.id) is not room:
            raise Refused("moved")
        enter(keyframe)
        scenario = room.run.scenario
        return Joined(room.row.id, scenario.name, scenario.title, room.row.seed, room.run.notes)

    def publish_changes(self, room: Room) -> None:
        """Send what's new to all viewers. Needs the lock."""
        for frame in room.new_frames():
            self.publish(frame)

    # Commands

    def submit(self, room_id: str, actor: str, command: RoomCommand) -> Accepted:
        """Run a command in a room.

        Raises:
            Refused: is_recording, log_full, moved if another process has the room, one of the codes in the command's
                docstring, or like ``load``.
        """
        if self.is_read_only(room_id):
            raise Refused("is_recording", "room")
        # A paused room is evictable, so that makes room.
        stops_traffic = isinstance(command, Traffic) and command.pace == "off"
        needs_memory = not isinstance(command, Pause) and not stops_traffic
        loaded_room = self.owned.get(room_id)
        if needs_memory and loaded_room and not loaded_room.reservation.is_in_use:
            self.quotas.wait_for_memory(loaded_room.row.realm)
        compared_run = comparison = None
        if isinstance(command, Compare):
            # Create the comparison cluster while the room and all others continue.
            compared_run = self.current_run(room_id)
            with self.quotas.turn():
                comparison = comparison_for(compared_run, command, self.yield_control)
        with self._locked(room_id) as room:
            if needs_memory and not (room.has_memory or room.can_finish):
                raise memory_full()
            if not room.is_outdated:
                room.advance(room.due_us(self.clock()))
        try:
            with self._between_moments(room_id) as room:
                if room.is_outdated:
                    raise SeqTaken
                if compared_run not in (None, room.run):
                    # The room was reloaded while its comparison cluster was being created.
                    raise Refused("moved")
                try:
                    room.submit_due(self.clock())
                    return room.submit(actor, command, self.clock(), comparison)
                except SeqTaken:
                    room.is_outdated = True
                    raise
                finally:
                    if not room.is_outdated:
                        room.reservation.record(room.run.memory_bytes)
                        self.publish_changes(room)
        except SeqTaken:
            # Don't take the room back, or two processes would take it from each other with every command.
            self.unload_lost()
            self._reload(room_id)
            raise Refused("moved") from None
