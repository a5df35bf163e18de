"""What an author can choose for an embedded cluster. docs/EMBEDDING.md explains each option."""

import re
from collections.abc import Collection, Iterable, Mapping
from typing import Annotated, Any, TypeAlias, get_args, get_type_hints

import msgspec
from msgspec import Meta, Struct

from engine import SCENARIOS
from engine.commands import Configure
from engine.goals import Goal, Kind, problems
from engine.outcomes import Refused, invalid
from engine.simulation import SEED_MAX
from webapp.i18n.text_validation import mark_hidden
from webapp.rooms.commands import SPEED_DEFAULT, Speed

ACTIONS = ("write", "read", "crash", "partition", "gossip", "w", "r")
CONTROLS = ("time", "open", *ACTIONS)
VIEWS = ("stage", "spacetime", "both")
THEMES = ("auto", "light", "dark")

# The ID of a task's last goal.
TASK = "task"
# In a goal, these count once they've happened. All other entities must match at the same time.
_EVENTS = ("coordination", "message", "note", "operation", "stale_read")
_SWITCHES = {name for name, kind in get_type_hints(Configure).items() if bool in get_args(kind)}

_Ms: TypeAlias = Annotated[float, Meta(ge=0, le=3_600_000)]
_Text: TypeAlias = Annotated[str, Meta(max_length=300)]


class FigureOptions(Struct, frozen=True, rename={"from_ms": "from", "to_ms": "to"}):
    """The attributes of ``<quorum-scope>``, which are also the parameters of the player's address."""

    scenario: str | None = None
    run: str | None = None
    seed: Annotated[int, Meta(ge=0, le=SEED_MAX)] = 1
    settings: _Text = ""
    from_ms: _Ms = 0.0
    to_ms: _Ms | None = None
    speed: Speed = SPEED_DEFAULT
    paused: bool = False
    loop: bool = False
    view: str = "stage"
    controls: _Text = "time open"
    task: _Text = ""
    goal: _Text = ""
    theme: str = "auto"
    height: Annotated[int, Meta(ge=240, le=2_000)] | None = None

    @property
    def can_act(self) -> bool:
        return any(control in ACTIONS for control in self.controls.split())


def parse_options(given: Mapping[str, str]) -> FigureOptions:
    """Check the options, as far as that's possible without a run. Raises Refused("invalid") with the wrong one."""
    for name in given:
        _check_choice(name[:40], name, FigureOptions.__struct_encode_fields__)
    # In HTML, a switch is on if its attribute is empty, or repeats its name.
    switches = {name: "1" for name in ("paused", "loop") if given.get(name) in ("", name)}
    try:
        options = msgspec.convert({**given, **switches}, FigureOptions, strict=False)
    except msgspec.ValidationError as error:
        raise invalid(error) from None
    if options.scenario is not None:
        _check_choice("scenario", options.scenario, sorted(SCENARIOS))
    _check_choice("view", options.view, VIEWS)
    _check_choice("theme", options.theme, THEMES)
    for control in options.controls.split():
        _check_choice("controls", control, CONTROLS)
    # If readers can act, there doesn't have to be anything to watch first.
    is_empty = options.to_ms == options.from_ms and not options.can_act
    if is_empty or (options.to_ms is not None and options.to_ms < options.from_ms):
        raise Refused("invalid", "to", reason=f"must be more than from, which is {options.from_ms:g}")
    if bool(options.task) != bool(options.goal):
        raise Refused("invalid", "goal" if options.task else "task", reason="use task and goal together")
    return msgspec.structs.replace(options, task=mark_hidden(" ".join(options.task.split())))


def parse_settings(words: Iterable[str]) -> Configure:
    """Parse words such as ``w=1`` and ``sloppy=on``. Raises Refused("invalid")."""
    values = _pairs("settings", words)
    for name, value in values.items():
        _check_choice("settings", name, Configure.__struct_fields__)
        if value in ("on", "off") and name in _SWITCHES:
            values[name] = value == "on"
        elif value is None:
            raise Refused("invalid", f"settings.{name}", reason="expected a value, not null")
    try:
        return msgspec.convert(values, Configure)
    except msgspec.ValidationError as error:
        refused = invalid(error)
        raise Refused("invalid", f"settings.{refused.field}", **refused.facts) from None


def parse_goals(text: str) -> tuple[Goal, ...]:
    """Parse a text such as ``2 node status=down then stale_read``. Raises Refused("invalid").

    Each goal waits for the one before it, and the last one has the ID TASK.
    """
    steps = re.split(r"\s+then\s+", text) if text else []
    goals: list[Goal] = []
    for number, step in enumerate(steps, 1):
        words = step.split()
        count = int(words.pop(0)) if words and words[0].isdecimal() else 1
        kind, *tests = words or [""]
        _check_choice("goal", kind, get_args(Kind))
        fields = {
            "id": TASK if number == len(steps) else f"step-{number}",
            "kind": kind,
            "where": _pairs("goal", tests),
            "at_least": count,
            "after": goals[-1].id if goals else None,
            "together": kind not in _EVENTS,
        }
        try:
            goals.append(msgspec.convert(fields, Goal))
        except msgspec.ValidationError as error:
            raise Refused("invalid", "goal", **invalid(error).facts) from None
    for _, reason in problems(goals, ()):
        raise Refused("invalid", "goal", reason=reason)
    return tuple(goals)


def _pairs(option: str, words: Iterable[str]) -> dict[str, Any]:
    """Parse words such as ``name=value``. A value is JSON, or else plain text."""
    pairs = {}
    for word in words:
        name, _, value = word.partition("=")
        if not value:
            raise Refused("invalid", option, reason=f"expected name=value without spaces, not “{word}”")
        try:
            pairs[name] = msgspec.json.decode(value)
        except (msgspec.DecodeError, UnicodeEncodeError):
            pairs[name] = value
    return pairs


def _check_choice(option: str, value: str, choices: Collection[str]) -> None:
    if value not in choices:
        raise Refused("invalid", option, reason=f"“{value[:40]}” is unknown. Choose from {', '.join(choices)}")
