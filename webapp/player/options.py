"""The options that the player has everywhere: in ``<quorum-scope>``, in Python, and on the command line."""

from typing import Annotated, Any, Literal, TypeAlias, get_args

from msgspec import Meta, Struct

from engine.model.outcomes import Refused
from engine.model.spelling import suggestion
from engine.model.units import MS, Us
from webapp.arguments import checked_fields
from webapp.runs.commands import SPEED_DEFAULT, Speed

_View: TypeAlias = Literal["stage", "spacetime", "both"]
_Theme: TypeAlias = Literal["auto", "light", "dark"]
_Ms: TypeAlias = Annotated[float, Meta(ge=0, le=3_600_000)]

VIEWS = get_args(_View)
THEMES = get_args(_Theme)


class PlayerOptions(Struct, frozen=True, rename={"from_ms": "from", "to_ms": "to"}):
    """Which part of a run to show, how, and in how many pixels."""

    from_ms: _Ms = 0.0
    to_ms: _Ms | None = None
    view: _View = "stage"
    theme: _Theme = "auto"
    width: Annotated[int, Meta(ge=320, le=4_000)] | None = None
    height: Annotated[int, Meta(ge=240, le=2_000)] | None = None

    def range_us(self, end_us: Us) -> tuple[Us, Us]:
        """Return the first and the last moment to show of a run that ends at ``end_us``."""
        to_us = end_us if self.to_ms is None else min(end_us, round(self.to_ms * MS))
        return round(self.from_ms * MS), to_us


class PlaybackOptions(PlayerOptions, frozen=True):
    """How a run plays, too. An embed and a file from Share have these in common."""

    speed: Speed = SPEED_DEFAULT
    running: bool = False
    paused: bool = False
    loop: bool = False


DEFAULT_OPTIONS = PlayerOptions()


def player_options(**given: Any) -> PlayerOptions:
    """Check the options of a program or a command. Raises Refused("invalid") with the wrong one."""
    names = PlayerOptions.__struct_fields__
    for name in given:
        if name not in names:
            raise Refused("invalid", name, reason=f"Unknown option. {suggestion(name, names)}")
    options = checked_fields(PlayerOptions(**given))
    if options.to_ms is not None and options.to_ms < options.from_ms:
        raise Refused("invalid", "to_ms", reason=f"That's before the start, which is at {options.from_ms:g} ms.")
    return options
