"""Start a room in the middle of a scenario, for example at a step of a lesson."""

import msgspec
from msgspec import Struct

from engine import ENGINE_VERSION, Scenario
from engine.commands import Configure
from engine.units import Us
from webapp.rooms.commands import SPEED_DEFAULT, Compare, Pause, RoomCommand, SetSpeed, Speed
from webapp.rooms.scenarios import text_of
from webapp.store.log_store import Entry, RoomRow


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

    def log(self) -> tuple[RoomRow, list[Entry]]:
        """Return the beginning of the room's log. The row's ID means nothing. Raises Refused like ``text_of``."""
        commands: list[RoomCommand] = [SetSpeed(self.speed)] if self.speed != SPEED_DEFAULT else []
        if self.beside is not None:
            commands.append(Compare(self.beside))
        if self.is_paused:
            commands.append(Pause())
        entries = [Entry(seq, 0, "lesson", msgspec.json.encode(one).decode()) for seq, one in enumerate(commands, 1)]
        return RoomRow(self.scenario.name, ENGINE_VERSION, text_of(self.scenario), self.seed, self.clock_us), entries
