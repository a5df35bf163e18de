"""A loaded room: a run, its log, and its frames. It doesn't depend on Flask or on a real clock."""

import math
import secrets
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from msgspec import structs

from engine.checks.monitored import SLICE
from engine.model.changes import Change
from engine.model.commands import Traffic
from engine.model.outcomes import Refused
from engine.model.units import SECOND, Us
from webapp.rooms.answers import Accepted
from webapp.rooms.ownership import Loaded
from webapp.rooms.summary import Summary
from webapp.runs.commands import Pace, PaceCommand, Pause, RoomCommand, SetStops
from webapp.runs.frames import Awaited, Frame, Stall
from webapp.runs.run import Comparison, Run
from webapp.server.limits.usage import Sender
from webapp.server.memory import Reservation
from webapp.store.log_store import Entry, RoomRow

# Limit for changes per frame in the history of a comparison cluster.
COMPARISON_CHANGES_MAX = 2_000
# Sending a longer history would keep others waiting. Viewers get a keyframe instead, and a job replays the history.
COMPARISON_HISTORY_MAX = 30_000
# If a run with traffic has cost more than this, pages don't load all of its history. That's about 80 beats.
WHOLE_HISTORY_MAX = 10_000

# While a class watches a fast-forward, it gets the counts and a picture at these intervals of wall-clock time.
COUNTS_EVERY_S = 0.1
PICTURE_EVERY_S = 1.0

# If nothing is scheduled, the clock runs on for this many seconds of wall-clock time, and then rests until the next
# command. That leaves a gap between two operations, but doesn't fill the run with a viewer's reading time.
REST_AFTER_S = 1.0

# A realm's resting rooms become evictable once less than this part of their limit is free.
RESTING_MARGIN = 0.25
# Rooms may exceed their share of memory by this part to finish what they do, unless they're larger than a lesson's.
FINISHING_MARGIN = 0.12
FINISHING_BYTES_MAX = 3_000_000


@dataclass
class Audience(Loaded):
    """The viewers of a room that was evicted while nothing happened in it, and the last frame that they have."""

    viewers: int
    epoch: str
    frame_number: int
    seq: int
    now_us: Us
    reservation: Reservation = field(compare=False)

    @property
    def is_unused(self) -> bool:
        return self.viewers == 0


class _Status(NamedTuple):
    """The parts of a frame that aren't changes."""

    next_us: Us | None
    seq: int
    pace: Pace
    awaits: Awaited


class Room(Loaded):
    """A loaded room. All times in seconds are wall-clock times, from whatever clock the caller uses.

    The speed never changes what happens, only when you see it. An outdated room stops, and accepts no commands.

    Attributes:
        principal: The allowance that it uses while it's watched.
        payer: The sender that's charged for the time of its ticks: its class, or else a visitor's network.
        saved_us: The time that this process has last saved in the store.
        idle_until_s: Until then, nothing happens in the room. It's skipped, and its clock is behind until someone needs
            it.
        waiting: How many requests are waiting for the end of the current moment. The clock waits for them.
        last_tick: The number of the tick that has last advanced it.
        stall: Why its clock can't advance, although it isn't paused.
        is_interrupted: Whether a task has yielded in the middle of the run's code. Then only its time may be read.
    """

    def __init__(
        self, row: RoomRow, run: Run, append: Callable[[Entry], None], wall_s: float, reservation: Reservation
    ) -> None:
        """Continue from a replay of the room's log. ``append`` stores a new entry of it."""
        self.row = row
        self.run = run
        self.reservation = reservation
        self.principal = reservation.principal
        self.payer = Sender(reservation.network, "rooms", principal=row.realm or "")
        self.viewers = 0
        self.idle_since_s = wall_s
        self.needs_owner = not row.is_recording
        self.saved_us: Us | None = None
        self.idle_until_s = 0.0
        self.waiting = 0
        self.last_tick = 0
        self.stall: Stall | None = None
        self.is_interrupted = False
        self._append = append
        self.anchor(wall_s)
        self._epoch = secrets.token_urlsafe(6)
        self._frame_number = 0
        # When viewers last got something new.
        self._active_us = run.now_us
        run.drain()
        self._published_status = self._status()
        self._published_comparison = run.comparison
        self._keyframe: Frame | None = None
        # One for each cluster, while a class watches a fast-forward.
        self._summaries: list[Summary] = []
        self._counted_us = run.now_us
        self._follow_fast_forward()

    @property
    def now_us(self) -> Us:
        return self.run.now_us

    @property
    def is_unused(self) -> bool:
        return self.viewers == 0 and not self.waiting and not self.is_interrupted

    @property
    def is_available(self) -> bool:
        """Whether a task that has the lock may continue its run."""
        return not self.is_outdated and not self.is_interrupted

    @property
    def is_evictable(self) -> bool:
        """Whether no one would notice if it had to be loaded again."""
        if self.is_unused:
            return True
        is_resting = self.idle_until_s == math.inf
        if self.row.realm is None:
            return is_resting
        # A whole class never waits for its cluster, and a student only if memory is short.
        return is_resting and self.viewers == 1 and not self.reservation.fits(self.reservation.size, RESTING_MARGIN)

    @property
    def is_running(self) -> bool:
        """Whether something will happen without another command."""
        return not self.is_interrupted and self.viewers > 0 and self.run.pace.running and self._next_us is not None

    @property
    def has_memory(self) -> bool:
        """Whether it may grow. If not, it waits."""
        return self.reservation.fits(self.reservation.size)

    @property
    def can_finish(self) -> bool:
        """Whether it's small enough to continue until it rests, even if it has no memory."""
        size = self.reservation.size
        return size < FINISHING_BYTES_MAX and self.reservation.fits(size, -FINISHING_MARGIN)

    @contextmanager
    def interruption(self) -> Iterator[None]:
        """Keep everyone away from the run, while the task that's in the middle of it waits for its turn."""
        self.is_interrupted = True
        try:
            yield
        finally:
            self.is_interrupted = False

    def audience(self) -> Audience:
        return Audience(self.viewers, self._epoch, self._frame_number, self.run.seq, self.now_us, self.reservation)

    def resume(self, audience: Audience) -> list[Frame]:
        """Take over the viewers from before an eviction. Return a keyframe if the room isn't as they know it."""
        self.viewers = audience.viewers
        self._epoch = audience.epoch
        self._frame_number = audience.frame_number
        return [] if self.audience() == audience else [self.keyframe()]

    def submit(self, actor: str, command: RoomCommand, wall_s: float, comparison: Comparison | None = None) -> Accepted:
        """Log a command, then run it. This is only allowed between two moments.

        If it raises Refused or SeqTaken, nothing has changed.

        Args:
            comparison: The comparison cluster that ``comparison_for`` has created for the command.
        """
        accepted = self._apply(actor, self.run.as_requested(command), wall_s, comparison)
        # The command is accepted, even if the correction isn't. Then the clock tries again.
        with suppress(Refused):
            self._correct_traffic(wall_s)
            if renewal := self.run.traffic_renewal:
                self._apply("room", renewal, wall_s)
        return accepted

    def _correct_traffic(self, wall_s: float) -> None:
        if correction := self.run.traffic_correction:
            self._apply("room", correction, wall_s)

    def _apply(self, actor: str, command: RoomCommand, wall_s: float, comparison: Comparison | None = None) -> Accepted:
        was_resting = self.now_us == self._rests_at_us()
        entry = self.run.apply(actor, command, comparison, self._append)
        if was_resting or isinstance(command, PaceCommand):
            self.anchor(wall_s)
        return Accepted(entry.seq, entry.at_us)

    def stop_traffic(self, wall_s: float) -> None:
        """Turn the traffic off because memory is short, and pause, so that the room rests. Raises like ``submit``."""
        self._apply("room", Traffic("off", reason="memory"), wall_s)
        self._apply("room", Pause(), wall_s)

    def submit_due(self, wall_s: float) -> None:
        """Run the room's own commands that this moment calls for, such as the pause at a stop.

        Raises like ``submit``. At a stop, the clock waits anyway.
        """
        self._correct_traffic(wall_s)
        if self.run.is_at_stop:
            # In this order, a crash in between repeats the stop instead of losing it.
            self.submit("lesson", Pause(), wall_s)
            self.submit("lesson", SetStops(self.run.stops[1:]), wall_s)

    # Time

    @property
    def _next_us(self) -> Us | None:
        """The time of the next stop or event."""
        stop_us = self.run.stop_us
        return self.run.next_event_us if stop_us is None else stop_us

    def anchor(self, wall_s: float) -> None:
        """Make ``due_us`` count from the current virtual time at ``wall_s``. The room won't catch up on lost time."""
        self._anchor_s = wall_s
        self._anchor_us = self.now_us
        self._anchor_speed = self.run.pace.speed

    def _follow_speed(self, wall_s: float) -> None:
        """Continue from here at the new speed, if the traffic has changed it."""
        if self.run.pace.speed != self._anchor_speed:
            self.anchor(wall_s)

    def due_us(self, wall_s: float) -> Us:
        """Return the time to advance to. The clock stops without viewers, and while a request waits for this moment."""
        if self.waiting or not self.viewers or not self.run.pace.running:
            return self.now_us
        self._follow_speed(wall_s)
        elapsed_s = max(0.0, wall_s - self._anchor_s)
        due_us = self._anchor_us + int(elapsed_s * self._anchor_speed * SECOND)
        if rests_at_us := self._rests_at_us():
            due_us = min(due_us, rests_at_us)
        return max(self.now_us, due_us)

    def _rests_at_us(self) -> Us | None:
        """Return where the clock will rest, or None if it's paused or something is scheduled."""
        if not self.run.pace.running or self._next_us is not None:
            return None
        return max(self.now_us, self._active_us + self._virtual_us(REST_AFTER_S))

    def advance(self, until_us: Us) -> int | None:
        """Advance toward a time for a millisecond or two. Return the cost, or None if it can't go further."""
        spent = 0
        for cost in self.run.advance_to_stop(until_us):
            spent += cost
            if spent >= SLICE:
                return spent
        return None

    def skip(self) -> None:
        """Skip the room until the next event is due. All changes must have been published."""
        next_us = self._next_us
        has_new_speed = self.run.pace.running and self.viewers > 0 and self.run.pace.speed != self._anchor_speed
        if self.waiting or has_new_speed or (next_us is not None and next_us <= self.now_us):
            self.idle_until_s = 0.0
        elif next_us is None or not self.viewers or not self.run.pace.running:
            self.idle_until_s = math.inf
        else:
            self.idle_until_s = self._anchor_s + (next_us - self._anchor_us) / (self._anchor_speed * SECOND)

    def sync_clock(self, wall_s: float) -> None:
        """Advance the clock of a skipped room, but stop before the next event."""
        if self.is_interrupted:
            return
        next_us = self._next_us
        until_us = self.due_us(wall_s)
        if next_us is not None:
            until_us = min(until_us, next_us - 1)
        if until_us > self.now_us:
            self.run.skip_to(until_us)

    # Frames

    def new_frames(self) -> list[Frame]:
        """Return the next frames for viewers, or none if nothing is new."""
        changes, comparison_changes = self.run.drain()
        if self._summaries:
            return self._summarized(changes, comparison_changes)
        frames = self._frames_of(changes, comparison_changes)
        self._follow_fast_forward()
        return frames

    def _follow_fast_forward(self) -> None:
        """Begin to summarize, if a class watches a fast-forward. All changes must have been published."""
        if not self._needs_summary:
            return
        self._counted_us = self.now_us
        every_us = self._virtual_us(PICTURE_EVERY_S)
        self._summaries = [Summary(cluster.present(), self.now_us, every_us) for cluster in self.run.clusters]

    @property
    def _needs_summary(self) -> bool:
        return self.row.realm is not None and self.run.is_fast_forwarding and self.run.pace.running

    def _virtual_us(self, wall_s: float) -> Us:
        return int(wall_s * self.run.pace.speed * SECOND)

    def _summarized(self, changes: list[Change], comparison_changes: list[Change] | None) -> list[Frame]:
        """Return the next frames of a fast-forward for a class."""
        has_same_comparison = self._published_comparison is self.run.comparison
        summaries = self._summaries if has_same_comparison else self._summaries[:1]
        news = list(zip(summaries, (changes, comparison_changes or []), strict=False))
        if self._needs_summary and has_same_comparison:
            has_command = self.run.seq != self._published_status.seq
            for summary, new_changes in news:
                summary.add(new_changes, has_command=has_command)
            is_due = self.now_us >= self._counted_us + self._virtual_us(COUNTS_EVERY_S)
            if not is_due and not has_command and self._awaits == self._published_status.awaits:
                return []
            self._counted_us = self.now_us
            first, *compared = [summary.take() for summary in summaries]
        else:
            self._summaries = []
            first, *compared = [summary.finish(new_changes) for summary, new_changes in news]
        frames = self._frames_of(first, compared[0] if compared else comparison_changes)
        return [frame if frame.is_keyframe else structs.replace(frame, is_summary=True) for frame in frames]

    def _frames_of(self, changes: list[Change], comparison_changes: list[Change] | None) -> list[Frame]:
        status = self._status()
        if not changes and not comparison_changes and status == self._published_status:
            return []
        self._active_us = self.now_us
        self._published_status = status
        had_comparison = self._published_comparison is not None
        is_new_comparison = self._published_comparison is not self.run.comparison
        self._published_comparison = self.run.comparison

        if comparison_changes is None:
            return [self._next_frame(changes, None)]
        if is_new_comparison and len(comparison_changes) > COMPARISON_HISTORY_MAX:
            return [self._next_frame(changes, None), self.keyframe()]

        frames = []
        if is_new_comparison and had_comparison:
            # A frame without a comparison tells viewers to drop the previous one.
            frames.append(self._next_frame([], None))
        for start in range(0, max(1, len(comparison_changes)), COMPARISON_CHANGES_MAX):
            frames.append(self._next_frame(changes, comparison_changes[start : start + COMPARISON_CHANGES_MAX]))
            changes = []
        return frames

    def keyframe(self) -> Frame:
        """Return a frame with the full state. All changes must have been published.

        Viewers who join at the same moment get the same frame.
        """
        if self._keyframe is None or self._keyframe.now_us != self.now_us:
            self._keyframe = self._frame(*self.run.present(), is_keyframe=True)
            states = self._keyframe.changes, self._keyframe.comparison
            for summary, state in zip(self._summaries, states, strict=False):
                summary.notice_keyframe(state or [], self.now_us)
        return self._keyframe

    def _status(self) -> _Status:
        return _Status(self._next_us, self.run.seq, self.run.pace, self._awaits)

    @property
    def _awaits(self) -> Awaited:
        if not self.run.pace.running or self._next_us is None:
            return "command"
        return self.stall or "time"

    @property
    def _history_to_load(self) -> Literal["all", "recent", "none"]:
        if not self.run.has_had_traffic:
            return "all"
        if self.row.realm is not None:
            return "none"
        return "recent" if self.run.work > WHOLE_HISTORY_MAX else "all"

    def _next_frame(self, changes: list[Change], comparison: list[Change] | None) -> Frame:
        self._frame_number += 1
        self._keyframe = None
        return self._frame(changes, comparison, is_keyframe=False)

    def _frame(self, changes: list[Change], comparison: list[Change] | None, *, is_keyframe: bool) -> Frame:
        return Frame(
            room=self.row.id,
            epoch=self._epoch,
            number=self._frame_number,
            is_keyframe=is_keyframe,
            now_us=self.now_us,
            quiet_until_us=self._rests_at_us() or self._next_us,
            seq=self.run.seq,
            pace=self.run.pace,
            changes=changes,
            comparison=comparison,
            awaits=self._awaits,
            history=self._history_to_load,
        )
