"""The commands to a room: those to its cluster, and those to its clock and its comparison.

Each docstring ends with the codes of its command's refusals. These are common to all commands: ``invalid``,
``log_full``, ``is_recording``, and ``moved``. A room can also refuse an operation with ``too_many_keys``, a
larger ring with ``too_many_vnodes``, and any command to its cluster with ``protocol_failed``.
"""

from typing import Annotated, TypeAlias, get_args

from msgspec import Meta, Struct, json, structs

from engine.model.commands import COMMANDS, Command, Configure
from engine.model.goals import GOALS_MAX, GoalId

SPEED_MIN = 0.0001
SPEED_MAX = 1.0
SPEED_DEFAULT = 0.001

STOPS_MAX = 20

RoomId: TypeAlias = Annotated[str, Meta(min_length=1, max_length=32, pattern=r"^[A-Za-z0-9_-]+\Z")]
Speed: TypeAlias = Annotated[
    float,
    Meta(ge=SPEED_MIN, le=SPEED_MAX, description="Virtual seconds in a second of wall time: 0.001 shows 1 ms in 1 s."),
]
# The goals that must all be met before the clock stops.
Stop: TypeAlias = Annotated[tuple[GoalId, ...], Meta(max_length=GOALS_MAX)]


class _PaceCommand(Struct, frozen=True, tag_field="type", forbid_unknown_fields=True):
    pass


class RunClock(_PaceCommand, frozen=True, tag="run"):
    """Start the room's clock.

    Refusals: ``already_running``.
    """


class Pause(_PaceCommand, frozen=True, tag="pause"):
    """Pause the room's clock. Commands are still accepted, but their effects wait.

    Refusals: ``already_paused``.
    """


class Step(_PaceCommand, frozen=True, tag="step"):
    """Pause, and advance to the next moment at which something happens.

    Refusals: ``nothing_scheduled``.
    """


class SetSpeed(_PaceCommand, frozen=True, tag="set_speed"):
    """Set the speed of the room's clock. Traffic multiplies it while it's on.

    A speed that is set during a fast-forward ends with it.

    Refusals: only the common ones.
    """

    speed: Speed


class SetStops(_PaceCommand, frozen=True, tag="set_stops"):
    """Make the room pause its own clock, once for each list of goals, in order.

    It pauses when they are all met, before anything else happens. A `pause` from a viewer could arrive too late.

    Refusals: ``invalid``.
    """

    stops: Annotated[tuple[Stop, ...], Meta(max_length=STOPS_MAX)]


PaceCommand: TypeAlias = RunClock | Pause | Step | SetSpeed | SetStops


class Pace(Struct, frozen=True):
    """Whether the room's clock is running, and its speed in virtual seconds per second of wall-clock time.

    `stops_left` is how many more times the room will pause its own clock.
    """

    running: bool = True
    speed: Speed = SPEED_DEFAULT
    stops_left: int = 0

    def after(self, command: PaceCommand) -> Pace:
        match command:
            case RunClock():
                return structs.replace(self, running=True)
            case Pause() | Step():
                return structs.replace(self, running=False)
            case SetSpeed():
                return structs.replace(self, speed=command.speed)
            case SetStops():
                return structs.replace(self, stops_left=len(command.stops))


class Compare(Struct, frozen=True, tag_field="type", tag="compare", forbid_unknown_fields=True, omit_defaults=True):
    """Compare the cluster with a second one that has other settings.

    The second cluster has the same scenario, randomness, and commands from the start. It keeps these settings, whatever
    is configured later. It replaces an earlier one. If ``settings`` is null, the comparison ends.

    It skips a command that it would refuse. If only the first cluster would refuse ``promote``, ``gossip``, ``repair``,
    ``compact``, or ``skip_time``, that one skips it instead.

    Refusals: ``nothing_compared``, ``nothing_to_change``, ``too_long``, and any that configuring these settings would
    get.
    """

    settings: Configure | None = None


RoomCommand: TypeAlias = Command | PaceCommand | Compare
ROOM_COMMANDS: tuple[type[RoomCommand], ...] = (*COMMANDS, *get_args(PaceCommand), Compare)
COMMAND_DECODER: json.Decoder[RoomCommand] = json.Decoder(RoomCommand)
