"""Keep an activity going: put students into groups, run the timer, and create the rooms for replays."""

from collections.abc import Callable, Collection
from math import ceil

from webapp.classroom.activities.activity import SEED, Activity
from webapp.classroom.events import Event, GroupsClosed, ReplayStarted, StageChanged
from webapp.classroom.state import ClassState
from webapp.rooms.scenarios import RoomStart

# How long a group waits for a student who has lost their connection. That's enough to reload the page.
GRACE_S = 5.0

# How long students can choose their group. Later, someone who joins again under a new name gets a new group.
CHOOSING_S = 60.0


class ActivityHost:
    """The host of a class's activities. Times are wall-clock seconds.

    Nothing here is stored. After a restart, students get the full time for the current message again.

    Attributes:
        seconds_left: The time until the algorithm answers, or None if no timer is running.
    """

    def __init__(self, wall_s: float) -> None:
        self.seconds_left: int | None = None
        self._loaded_s = self._began_s = wall_s
        self._last_connected_s: dict[str, float] = {}
        self._step: tuple[Activity, int] | None = None
        # A replay's room that isn't in the log yet. If storing fails, the next try uses it again.
        self._unrecorded: dict[tuple[Activity, int], str] = {}

    def due(
        self, state: ClassState, here: Collection[str], wall_s: float, open_room: Callable[[RoomStart], str]
    ) -> list[Event]:
        """Return the events to record now. ``here`` has the connected students. Raises Refused."""
        if (activity := state.activity) is None:
            return []
        self._last_connected_s |= dict.fromkeys(here, wall_s)
        # Students can't answer while they're paused, or while a question covers the activity.
        if self._step != (activity, activity.step) or state.paused or state.poll is not None:
            self._step, self._began_s = (activity, activity.step), wall_s
        limit_s = activity.time_limit_s
        self.seconds_left = None if limit_s is None else max(0, ceil(limit_s - (wall_s - self._began_s)))

        if activity.is_replay_due and activity.replay is not None:
            room = self._room(activity, activity.replay, open_room)
            return [ReplayStarted(room, state.stage), StageChanged(room)]
        self._unrecorded.clear()
        if activity.is_choosing and not activity.is_over and wall_s - self._began_s >= CHOOSING_S:
            return [GroupsClosed()]
        newcomers = [member.id for member in state.students if member.id in here and member.id not in activity.players]
        if newcomers and not activity.is_over:
            return list(activity.assign_groups(newcomers))
        awaited = {
            member
            for member in activity.players
            if wall_s - self._last_connected_s.get(member, self._loaded_s) < GRACE_S
        }
        return list(activity.due(() if self.seconds_left == 0 else awaited) or activity.scoring())

    def _room(self, activity: Activity, group: int, open_room: Callable[[RoomStart], str]) -> str:
        if (activity, group) not in self._unrecorded:
            start = RoomStart(scenario=activity.run(group).scenario, seed=SEED, speed=activity.replay_speed)
            self._unrecorded[activity, group] = open_room(start)
        return self._unrecorded[activity, group]
