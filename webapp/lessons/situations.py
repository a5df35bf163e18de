"""Name a situation: what matters about a cluster at rest for the moves that follow.

That's an approximation, because it leaves out versions, times, and finished operations. It's good for hints and for
exploring a lesson. Only the real run decides whether a goal is met.

The page computes the same names in static/js/lessons/situation.js.
"""

from collections.abc import Iterator, Sequence
from typing import TypeAlias

from msgspec import UNSET, Struct

from engine.model.changes import Change, GoalState, OperationState
from engine.model.commands import Configure, Workload
from engine.model.settings import named
from webapp.lessons.experiment import Experiment, LessonStep

# Eight hexadecimal digits.
Situation: TypeAlias = str

_FNV_OFFSET = 0x811C9DC5
_FNV_PRIME = 0x01000193

_SETUP = {
    "goal": ("id",),
    "node": ("id", "status", "role", "slow", "skew_us"),
    "client": ("id", "skew_us"),
    "link": ("id", "cut", "loss"),
    "workload": ("rate",),
}
_DATA = {
    "record": ("id", "value", "siblings"),
    "hint": ("id", "value"),
    "operation": ("client", "type", "value", "have"),
}
_CONSOLE = {
    "console": ("host", "level", "is_connected"),
    "cluster": ("n",),
    "node": ("id", "status", "stores_hints"),
}


class Features(Struct, frozen=True):
    """What tells the situations of a step apart.

    Attributes:
        fields: By kind of entity. Goals only count once they're met, and operations while they're pending.
        measures: The IDs of the measures that count.
    """

    fields: dict[str, tuple[str, ...]]
    measures: tuple[str, ...]


def features_of(part: Experiment, step: LessonStep) -> Features:
    """Return the features for a step of a story or a puzzle."""
    so_far = part.steps[: part.place(step.id) + 1]
    commands = [command for other in so_far for command in (*other.commands, *(cue.command for cue in other.script))]
    settings = {name for command in commands if isinstance(command, Configure) for name in named(command)}
    fields = _SETUP | {"cluster": tuple(sorted(settings)), "measure": ("id", "value")}
    # A workload's data is never the same twice.
    if not any(isinstance(command, Workload) for command in (*part.scenario.prepared, *commands)):
        fields |= _DATA
    if part.scenario.has_console is True:
        fields |= _CONSOLE
    return Features(fields, tuple(measure.id for measure in step.situation))


def describe(clusters: Sequence[Sequence[Change]], features: Features) -> str:
    """Return a line for each entity that matters. ``clusters`` has the entities of each cluster."""
    lines = {f"{side} {line}" for side, entities in enumerate(clusters) for line in _lines(entities, features)}
    # As in JavaScript, which sorts by UTF-16 code units.
    return "\n".join(sorted(lines, key=lambda line: line.encode("utf-16-be")))


def name_of(description: str) -> Situation:
    """Return the 32-bit FNV-1a hash of a description's UTF-8."""
    digest = _FNV_OFFSET
    for byte in description.encode():
        digest = (digest ^ byte) * _FNV_PRIME & 0xFFFFFFFF
    return f"{digest:08x}"


def _lines(entities: Sequence[Change], features: Features) -> Iterator[str]:
    for entity in entities:
        fields = features.fields.get(entity.kind)
        if fields is not None and _matters(entity, features):
            values = (entity.id if name == "id" else getattr(entity.fields, name) for name in fields)
            yield " ".join([entity.kind, *map(_text, values)])


def _matters(entity: Change, features: Features) -> bool:
    state = entity.fields
    if isinstance(state, GoalState):
        return state.done_us is not None
    if isinstance(state, OperationState):
        return state.outcome == "pending"
    return state is not None and (entity.kind != "measure" or entity.id in features.measures)


def _text(value: object) -> str:
    """Write a value as JavaScript does. Only the length of a list counts."""
    match value:
        case str():
            return value
        case bool():
            return str(value).lower()
        case float() if value.is_integer():
            return str(int(value))
        case tuple():
            return str(len(value))
    return "" if value is None or value is UNSET else str(value)
