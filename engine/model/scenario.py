"""Scenarios: a cluster, its settings, and a script."""

from typing import Annotated, TypeAlias

from msgspec import Meta, Struct

from engine.model.commands import Command, Configure
from engine.model.goals import GOALS_MAX, Goal, Measure
from engine.model.settings import CLIENTS_MAX, Count
from engine.model.units import MS, Us
from engine.model.values import ClientId

# JavaScript can't represent larger integers exactly.
_Time: TypeAlias = Annotated[Us, Meta(ge=0, le=2**53 - 1)]


class Scripted(Struct, frozen=True, forbid_unknown_fields=True):
    """A command that the scenario runs at a given time. It is skipped if the cluster refuses it."""

    at_us: _Time
    command: Command


def timed(*steps: tuple[float, Command]) -> tuple[Scripted, ...]:
    """Return a script from pairs of a time in milliseconds and a command."""
    return tuple(Scripted(round(at_ms * MS), command) for at_ms, command in steps)


class Scenario(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True, omit_defaults=True):
    """A cluster and what happens to it.

    ``settings`` has the settings that differ from the defaults. By default, every node stores every key, and w and r
    are a majority of n. ``claim`` is the one thing that the scenario shows, and ``text`` is a paragraph about it. On
    the command line, a run stops at ``ends_us`` by default. ``goals`` and ``measures`` only observe a run and don't
    affect it. If it ``has_console``, it accepts ``EnterLine``, and needs the cluster of the scenario ``console``.
    """

    name: str
    title: str
    claim: str
    text: str = ""
    nodes: Count = 5
    clients: Annotated[tuple[ClientId, ...], Meta(min_length=1, max_length=CLIENTS_MAX)] = ("A", "B")
    settings: Configure = Configure()
    script: tuple[Scripted, ...] = ()
    ends_us: _Time = 0
    goals: Annotated[tuple[Goal, ...], Meta(max_length=GOALS_MAX)] = ()
    measures: Annotated[tuple[Measure, ...], Meta(max_length=GOALS_MAX)] = ()
    has_console: bool = False

    def __repr__(self) -> str:
        return f"<Scenario {self.name}: {self.title}, nodes={self.nodes}, script of {len(self.script)}>"
