"""How a room starts. Its scenario is stored as the name of a built-in one, or as the JSON of any other."""

from collections.abc import Iterable
from contextlib import suppress
from itertools import takewhile
from typing import Annotated, Any, TypeAlias

import msgspec
from msgspec import Meta, Struct, structs

from engine import ENGINE_VERSION, SCENARIOS, Scenario, Scripted
from engine.model.commands import Configure, reconfigured
from engine.model.goals import problems
from engine.model.outcomes import Refused, invalid
from engine.model.settings import named
from engine.model.units import Us
from webapp.runs.commands import SPEED_DEFAULT, Compare, Pause, RoomCommand, SetSpeed, SetStops, Speed, Stop
from webapp.store.log_store import NOBODY, Entry, RoomRow

# Limits for scenarios in JSON, because they may come from unknown users. The first one is in bytes.
TEXT_MAX = 50_000
SCRIPT_MAX = 500

_Words: TypeAlias = Annotated[str, Meta(max_length=2_000)]
# Names are part of entity IDs, where they are next to characters such as > and /.
_Client: TypeAlias = Annotated[str, Meta(pattern=r"^[A-Za-z][A-Za-z0-9_-]{0,15}\Z")]


class ByValue(Scenario, frozen=True, kw_only=True, omit_defaults=True, forbid_unknown_fields=True):
    """A scenario within the limits of a room."""

    name: Annotated[str, Meta(min_length=1, max_length=64)]
    title: _Words
    claim: _Words
    text: _Words = ""
    clients: Annotated[tuple[_Client, ...], Meta(min_length=1, max_length=26)] = ("A", "B")
    script: Annotated[tuple[Scripted, ...], Meta(max_length=SCRIPT_MAX)] = ()


def is_from_other_engine(row: RoomRow) -> bool:
    """Return True if a log may lead to another run here. It's replayed as far as it applies, and never continued."""
    return row.engine_version != ENGINE_VERSION


def scenario_of(text: str) -> Scenario:
    """Return the scenario for a text from ``text_of``.

    Raises Refused: unknown_scenario, or invalid with the field that is wrong.
    """
    return _decoded(text) if text.lstrip().startswith("{") else built_in(text)


class LogSetup(Struct, frozen=True):
    """A log's scenario, as far as this engine knows its parts.

    Attributes:
        left_out: The names of the settings and fields that no longer apply.
        cutoff_us: The time of the script's first command that no longer applies. The script ends before it.
    """

    scenario: Scenario
    left_out: tuple[str, ...] = ()
    cutoff_us: Us | None = None


def setup_of(row: RoomRow) -> LogSetup:
    """Return how a log begins. Only one from another engine can have unknown parts. Raises like ``scenario_of``."""
    try:
        return LogSetup(scenario_of(row.scenario))
    except Refused:
        if is_from_other_engine(row) and len(row.scenario) <= TEXT_MAX:
            with suppress(msgspec.DecodeError, UnicodeEncodeError, RecursionError):
                return _known_parts(msgspec.json.decode(row.scenario, type=dict[str, Any]))
        raise


class _AnyStep(Struct):
    at_us: Annotated[Us, Meta(ge=0, le=2**53 - 1)]
    command: Any


def _known_parts(fields: dict[str, Any]) -> LogSetup:
    """Return a scenario from another engine without the settings, fields, and commands that this one lacks."""
    settings = msgspec.convert(fields.pop("settings", {}), dict[str, Any])
    known_settings = {name: value for name, value in settings.items() if _fits({name: value}, Configure)}

    steps = msgspec.convert(fields.pop("script", []), list[_AnyStep])
    steps.sort(key=lambda step: step.at_us)
    script = list(takewhile(lambda step: _fits(structs.asdict(step), Scripted), steps))
    cutoff_us = steps[len(script)].at_us if len(script) < len(steps) else None

    # Goals and measures only observe a run, and they may name the parts that are gone.
    fields |= {"goals": [], "measures": []}
    known_fields = {name: value for name, value in fields.items() if name in Scenario.__struct_fields__}
    text = msgspec.json.encode(known_fields | {"settings": known_settings, "script": script}).decode()
    left_out = (settings.keys() - known_settings.keys()) | (fields.keys() - known_fields.keys())
    return LogSetup(_decoded(text), tuple(sorted(left_out)), cutoff_us)


def _fits(value: object, shape: type[Struct]) -> bool:
    try:
        msgspec.convert(value, shape)
    except msgspec.ValidationError:
        return False
    return True


def built_in(name: str) -> Scenario:
    """Return a built-in scenario. Raises Refused("unknown_scenario")."""
    if name not in SCENARIOS:
        raise Refused("unknown_scenario", "scenario")
    return SCENARIOS[name]


def _decoded(text: str) -> Scenario:
    """Parse and check a scenario's JSON. Raises Refused("invalid")."""
    try:
        data = text.encode()
        if len(data) > TEXT_MAX:
            raise _invalid_scenario(f"has more than {TEXT_MAX} bytes")
        scenario = msgspec.json.decode(data, type=ByValue)
    except msgspec.ValidationError as error:
        refused = invalid(error)
        raise _invalid_scenario(str(refused.facts["reason"]), refused.field) from None
    except (msgspec.DecodeError, UnicodeEncodeError, RecursionError) as error:
        raise _invalid_scenario(str(error)[:200]) from None
    for path, reason in problems(scenario.goals, scenario.measures):
        raise _invalid_scenario(reason, path)
    return Scenario(**{field: getattr(scenario, field) for field in Scenario.__struct_fields__})


def text_of(scenario: Scenario) -> str:
    """Return the name of a built-in scenario, or the JSON of any other. Raises Refused if no room can use it."""
    if SCENARIOS.get(scenario.name) == scenario:
        return scenario.name
    text = msgspec.json.encode(scenario).decode()
    scenario_of(text)
    return text


def with_settings(scenario: Scenario, settings: Configure) -> Scenario:
    """Return a scenario in which ``settings`` replace its own. The others stay."""
    return structs.replace(scenario, settings=reconfigured(scenario.settings, named(settings)))


def row_of(name: str, seed: int, until_us: Us | None = None) -> RoomRow:
    """Return a built-in scenario's run, by default to its end. It needs no log. Raises Refused("unknown_scenario")."""
    scenario = built_in(name)
    return RoomRow(name, ENGINE_VERSION, name, seed, scenario.ends_us if until_us is None else until_us)


def entries_of(script: Iterable[Scripted], first_seq: int = 1) -> list[Entry]:
    """Return the steps of a script as entries of a log."""
    numbered = enumerate(script, first_seq)
    return [Entry(seq, step.at_us, NOBODY, msgspec.json.encode(step.command).decode()) for seq, step in numbered]


def log_of(scenario: Scenario, seed: int) -> tuple[RoomRow, list[Entry]]:
    """Return a scenario's run as a room's log: the script becomes its entries."""
    text = text_of(structs.replace(scenario, script=()))
    return RoomRow(scenario.name, ENGINE_VERSION, text, seed, scenario.ends_us), entries_of(scenario.script)


def _invalid_scenario(reason: str, field: str | None = None) -> Refused:
    return Refused("invalid", f"scenario.{field}" if field else "scenario", reason=reason)


class RoomStart(Struct, frozen=True, kw_only=True):
    """How a room starts.

    Everything that the scenario's script does up to ``clock_us`` has already happened. ``comparison`` has the
    settings of a comparison cluster. If the room ``is_paused``, its clock waits. For ``stops``, see SetStops.
    """

    scenario: Scenario
    seed: int
    clock_us: Us = 0
    speed: Speed = SPEED_DEFAULT
    comparison: Configure | None = None
    is_paused: bool = False
    stops: tuple[Stop, ...] = ()

    def log(self) -> tuple[RoomRow, list[Entry]]:
        """Return the beginning of the room's log. The row's ID means nothing. Raises Refused like ``text_of``."""
        commands: list[RoomCommand] = [SetSpeed(self.speed)] if self.speed != SPEED_DEFAULT else []
        if self.comparison is not None:
            commands.append(Compare(self.comparison))
        if self.stops:
            commands.append(SetStops(self.stops))
        if self.is_paused:
            commands.append(Pause())
        entries = [
            Entry(seq, at_us=0, actor="lesson", command=msgspec.json.encode(command).decode())
            for seq, command in enumerate(commands, 1)
        ]
        return RoomRow(self.scenario.name, ENGINE_VERSION, text_of(self.scenario), self.seed, self.clock_us), entries
