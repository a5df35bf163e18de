"""Start a room in the middle of a scenario, for example at a step of a lesson."""

import msgspec
from msgspec import Struct

from engine import Scenario
from engine.commands import Configure
from engine.units import Us
from webapp.rooms.commands import SPEED_DEFAULT, Compare, Pause, RoomCommand, SetSpeed, Speed
from webapp.store.log_store import Entry


class RoomStart(Struct, frozen=True, kw_only=True):
    """How a room starts.

    Everything that the scenario's script does up to ``clock_us`` has already happened. ``beside`` has the settings of a
    comparison cluster. If the room ``is_paused``, its clock waits.
    """

    scenario: Scenario
    seed: int
    clock_us: Us = 0
    speed: Speed = SPEED_DEFAULT
    beside: Configure | None = None
    is_paused: bool = False

    def entries(self) -> list[Entry]:
        """Return the beginning of the room's log."""
        commands: list[RoomCommand] = [SetSpeed(self.speed)] if self.speed != SPEED_DEFAULT else []
        if self.beside is not None:
            commands.append(Compare(self.beside))
        if self.is_paused:
            commands.append(Pause())
        return [
            Entry(seq, 0, "lesson", msgspec.json.encode(command).decode())
            for seq, command in enumerate(commands, start=1)
        ]
