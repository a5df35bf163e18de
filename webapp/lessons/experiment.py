"""A lesson's experiment: the types of the file ``NN-slug.yaml``, how to read it, and the line of each problem."""

import re
from collections.abc import Callable, Iterator
from itertools import groupby, product
from pathlib import Path
from typing import Annotated, Any, Literal, TypeAlias

import msgspec
from msgspec import UNSET, Meta, Struct, UnsetType, field, structs
from yaml.cyaml import CBaseLoader
from yaml.error import MarkedYAMLError
from yaml.nodes import MappingNode, Node, ScalarNode, SequenceNode

from engine.model.commands import Command, Configure, EnterLine
from engine.model.goals import Goal, Measure, Pattern, Scalar
from engine.model.outcomes import Refused
from engine.model.settings import CLIENTS_MAX, Count
from engine.model.values import ClientId
from webapp.runs.commands import SPEED_DEFAULT, Speed, Stop
from webapp.text_files import NotUtf8, file_text


class LessonProblem(Struct, frozen=True, order=True):
    """A problem. ``file`` is a name without its folder, and ``line`` counts from 1. A warning stops nothing."""

    file: str
    line: int
    reason: str
    is_warning: bool = False

    def __str__(self) -> str:
        prefix = "warning: " if self.is_warning else ""
        return f"{self.file}:{self.line}: {prefix}{self.reason}"


class BrokenLesson(Exception):
    """A lesson that can't be used. ``problems`` has everything that's wrong with it."""

    def __init__(self, *problems: LessonProblem) -> None:
        super().__init__("\n".join(map(str, problems)))
        self.problems = problems


# YAML 1.2 with its core schema. It's read with libyaml for speed, because servers read all lessons when they start.


# Far more than a lesson needs. Without these limits, an alias could contain itself, and a few lines of nested aliases
# could expand to billions of values.
LEVELS_MAX = 100
VALUES_MAX = 100_000

# Matches characters that aren't printable, or that end a line only in YAML 1.1. With those, libyaml's line numbers
# would differ from those in an editor.
_REFUSED = re.compile("[^\t\n\r\x20-\x7e\xa0-\u2027\u202a-\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]")

_TAG = "tag:yaml.org,2002:"
_INT = "[-+]?[0-9]+|0o[0-7]+|0x[0-9a-fA-F]+"
_FLOAT = r"[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?|[-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN)"

# Each type of scalar: what it looks like without quotes, and how to convert it. The first match counts.
_SCALARS: dict[str, tuple[str, Callable[[str], Any]]] = {
    _TAG + "null": ("~|null|Null|NULL|", lambda _: None),
    _TAG + "bool": ("true|True|TRUE|false|False|FALSE", lambda text: text.lower() == "true"),
    _TAG + "int": (_INT, lambda text: int(text, {"0o": 8, "0x": 16}.get(text[:2], 10))),
    _TAG + "float": (_FLOAT, lambda text: float(re.sub(r"\.(?=[in])", "", text.lower()))),
    _TAG + "str": ("(?s:.*)", str),
}

# A name or an index in a path such as ``$.steps[2].tasks[0].where``.
_PATH_PART = re.compile(r"(?<=[.\[])(?:[\w-]+|\.\.\.)")
_UNKNOWN = re.compile(r"unknown field `([^`]+)`")


class _Loader(CBaseLoader):
    def resolve(self, kind: type[Any], value: Any, implicit: Any) -> str:
        """Return the tag of a node that has none. By default, PyYAML follows YAML 1.1."""
        # For a scalar, the first flag says that it has no quotes.
        if kind is ScalarNode and implicit[0]:
            return next(tag for tag, (pattern, _) in _SCALARS.items() if re.fullmatch(pattern, value))
        return str(super().resolve(kind, value, implicit))


class YamlFile(Struct, frozen=True):
    """A YAML file. All problems have its name and their line."""

    name: str
    text: str

    def load(self) -> Any:
        """Return the content as lists, dicts, and scalars, or None if it's empty. Raises BrokenLesson."""
        root: Any = self._parse()
        return None if root is None else self._value(root, iter(range(VALUES_MAX)), 1)

    def convert[S](self, content: object, kind: type[S], path: str = "$") -> S:
        """Return a part of the content, which is at ``path``, as a type. Raises BrokenLesson."""
        try:
            return msgspec.convert(content, kind)
        except msgspec.ValidationError as error:
            message = str(error).replace(" - at `key` in `$", " as a key. Put it in quotes - at `$")
            reason, _, where = message.partition(" - at `$")
            raise BrokenLesson(self.problem(path + where.rstrip("`"), reason)) from None

    def problem(self, path: str, reason: str) -> LessonProblem:
        """Return a problem with its line.

        Args:
            path: The location as in msgspec's errors, such as ``$.steps[2].tasks[0].where``.
        """
        node = start = self._parse()
        for part in (*_PATH_PART.findall(path), *_UNKNOWN.findall(reason)):
            parts = _parts(node)
            if part not in parts:
                break
            start, node = parts[part]
        return LessonProblem(self.name, start.start_mark.line + 1 if start else 1, reason)

    def _parse(self) -> Node | None:
        """Return the root of the file's syntax tree, or None if it's empty. Raises BrokenLesson."""
        if character := _REFUSED.search(self.text):
            line = self.text.count("\n", 0, character.start()) + 1
            raise BrokenLesson(LessonProblem(self.name, line, f"found the character U+{ord(character[0]):04X}"))
        try:
            return _Loader(self.text).get_single_node()
        except MarkedYAMLError as error:
            mark = error.problem_mark or error.context_mark
            # libyaml reports a missing end after the last line.
            line = min(mark.line, self.text.count("\n")) + 1 if mark else 1
            # Include where the problem started, because a missing bracket is only noticed much later.
            start = f"{error.context} (line {error.context_mark.line + 1}), " if error.context_mark else ""
            raise BrokenLesson(LessonProblem(self.name, line, f"{start}{error.problem}")) from None

    def _broken(self, node: Node, reason: str) -> BrokenLesson:
        return BrokenLesson(LessonProblem(self.name, node.start_mark.line + 1, reason))

    def _value(self, node: ScalarNode | SequenceNode | MappingNode, budget: Iterator[int], level: int) -> Any:
        """Convert a node to lists, dicts, and scalars. Each value uses up one item of ``budget``."""
        if next(budget, None) is None:
            raise self._broken(node, f"found more than {VALUES_MAX} values")
        if level > LEVELS_MAX:
            raise self._broken(node, f"found more than {LEVELS_MAX} levels")
        if isinstance(node, SequenceNode) and node.tag == _TAG + "seq":
            return [self._value(item, budget, level + 1) for item in node.value]
        if isinstance(node, MappingNode) and node.tag == _TAG + "map":
            return self._mapping(node, budget, level)
        return self._scalar(node)

    def _mapping(self, node: MappingNode, budget: Iterator[int], level: int) -> dict[Any, Any]:
        content: dict[Any, Any] = {}
        for key_node, value_node in node.value:
            if not isinstance(key_node, ScalarNode):
                raise self._broken(key_node, f"found a {key_node.id} as a key")
            key = self._value(key_node, budget, level + 1)
            if key in content:
                raise self._broken(key_node, f'found duplicate key "{str(key)[:40]}"')
            content[key] = self._value(value_node, budget, level + 1)
        return content

    def _scalar(self, node: ScalarNode | SequenceNode | MappingNode) -> Any:
        if not isinstance(node, ScalarNode) or node.tag not in _SCALARS:
            raise self._broken(node, f"a {node.id} can't have the tag {node.tag[:40]!r}")
        pattern, convert = _SCALARS[node.tag]
        if not re.fullmatch(pattern, node.value):
            raise self._broken(node, f"found {node.value[:40]!r}, which isn't a valid {node.tag.removeprefix(_TAG)}")
        try:
            return convert(node.value)
        except ValueError:
            # Python refuses to parse numbers with thousands of digits.
            raise self._broken(node, f"found a number that is too long: {node.value[:40]!r}...") from None


def _parts(node: Node | None) -> dict[str, tuple[Node, Node]]:
    """Return the parts of a node by their key or index. Each has the node where it starts, and its value."""
    if isinstance(node, MappingNode):
        return {str(key.value): (key, value) for key, value in node.value}
    if isinstance(node, SequenceNode):
        return {str(index): (item, item) for index, item in enumerate(node.value)}
    return {}


# The experiment


Id: TypeAlias = Annotated[str, Meta(pattern=r"^[a-z][a-z0-9-]{0,39}\Z")]
Ms: TypeAlias = Annotated[float, Meta(ge=0, le=600_000)]
Kind: TypeAlias = Literal["claim", "predict", "do", "goal", "number", "change", "example", "by_hand", "why", "puzzle"]
Expected: TypeAlias = float | str | Annotated[tuple[float | str | None, ...], Meta(min_length=1, max_length=50)] | None
Picture: TypeAlias = Literal["stage", "spacetime", "ring"]

# The parts of the page that a step can show. ``settings:<name>`` shows an additional setting.
CONTROLS = (
    "branches",
    "catch-up",
    "clients",
    "compare",
    "conditions",
    "deliveries",
    "gossip",
    "guarantees",
    "hash-ring",
    "how",
    "inspector",
    "lab",
    "log",
    "more-clients",
    "nodes",
    "nodes-count",
    "operations",
    "quorum",
    "read-one",
    "sessions",
    "spacetime",
    "time",
    "verdict",
)
# These are gone from the page, but lessons that name them still load. A step has a button for each of its commands.
FORMER_CONTROLS = ("workload",)

STEPS_MAX = 20

# In ``allowed``, this lets learners enter whatever they like at the console.
ANY_LINE = {"type": "line"}

# “I don't know”, a choice that the page adds to each prediction.
UNSURE = "unsure"


class _Part(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    pass


class LessonCluster(_Part, frozen=True, kw_only=True):
    """The lesson's cluster at the start.

    The commands in ``prepared`` have run before, one after another. ``comparison`` has a comparison cluster's settings.
    With ``has_console``, the nodes, the client, and the settings are the console's.
    """

    nodes: Count = 5
    clients: Annotated[tuple[ClientId, ...], Meta(min_length=1, max_length=CLIENTS_MAX)] = ("A", "B")
    settings: Configure = Configure()
    prepared: Annotated[tuple[Command, ...], Meta(max_length=50)] = ()
    comparison: Configure | None = None
    # Unlike False, UNSET isn't in the fingerprint, so the hints that sites have saved stay valid.
    has_console: bool | UnsetType = UNSET


class Cue(_Part, frozen=True, kw_only=True):
    """A command in a script. ``at_ms`` counts from the start of the step. ``task`` asks the learner for the command."""

    command: Command
    at_ms: Ms = 0
    task: Id | None = None


class NearMiss(Goal, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """A typical mistake. ``example`` makes it, in place of the step's script."""

    example: Annotated[tuple[Cue, ...], Meta(min_length=1)]


class Number(Measure, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """A measure, and its expected value at the end of the step, when the scripts have run.

    Attributes:
        expected: ``is`` in the file: the value, or each one that a learner can get. None if it isn't checked.
        expected_in_comparison: ``comparison`` in the file: the value in the comparison cluster.
    """

    expected: Expected = field(default=None, name="is")
    expected_in_comparison: Expected = field(default=None, name="comparison")


class LessonStep(_Part, frozen=True, kw_only=True):
    """A step of a lesson.

    In a step of the kind ``goal``, the learner finds their own way to meet the tasks, and the script is one solution.
    A puzzle is a goal with limited moves, and its own cluster: ``scenario``, or the lesson's from the start.
    Other steps with tasks are *guided*: the page points at each move.
    An ``example`` goes through a worksheet, and in a step ``by_hand``, the learner does. As the last step, that takes
    the puzzle's place.

    Attributes:
        right: The correct choice.
        proof: A goal that the scripts meet if ``right`` is correct.
        script: Does what the step asks the learner to do.
        lasts_ms: How long the script takes, in virtual time. For a prediction: how long the run continues after it.
        stops: Whether time stops when all tasks are done. The next command or prediction lets it continue.
        near: Typical mistakes. Each has a text that says what to do instead.
        allowed: The commands that learners may use. In each, one field can be a list of options. In a guided step,
            they can take the place of the script's commands of the same type.
        impossible: For a goal: what the text asks for, and no moves can meet. Its tasks are then the closest try.
        situation: Measures that tell situations apart, if the state of the cluster doesn't (see situations.py).
        actions: For a puzzle: how many of these commands they may use. One that allows any line has no limit.
        proofs: Further goals that the script meets. Learners don't see them as tasks.
        view: The view that the step opens.
        cluster: With a comparison: the only cluster to show. Without it, both are shown.
        worksheet: The name of what takes the stage's place. A step of the kind ``why`` shows it solved.
        compares_vectors: Has no effect anymore. Lessons that have it still load.
        select: A goal. Whatever met it is selected, and the view goes back to that moment if it has changed since.
        excerpt: Goals. The space-time diagram shows only what met them, and everything between those of a pair.
        hides_threshold: For a prediction: whether the earlier steps must hide how many answers an operation needs, too.
        lucky_proof: For a prediction: its proof needs the lesson's seed, but its right choice holds with any.
    """

    id: Id
    kind: Kind
    controls: tuple[str, ...] = ()
    choices: tuple[Id, ...] = ()
    right: Id | None = None
    proof: Id | None = None
    tasks: tuple[Goal, ...] = ()
    numbers: tuple[Number, ...] = ()
    proofs: tuple[Goal, ...] = ()
    impossible: tuple[Goal, ...] = ()
    situation: tuple[Measure, ...] = ()
    script: tuple[Cue, ...] = ()
    lasts_ms: Ms = 0
    stops: bool = False
    near: tuple[NearMiss, ...] = ()
    scenario: LessonCluster | None = None
    speed: Speed | None = None
    allowed: tuple[dict[str, Scalar | tuple[Scalar | tuple[str, ...], ...]], ...] = ()
    actions: Annotated[int, Meta(ge=0, le=20)] = 0
    view: Picture | None = None
    cluster: Literal["first", "comparison"] | None = None
    worksheet: str | UnsetType = UNSET
    compares_vectors: bool = False
    select: Id | None = None
    excerpt: Annotated[
        tuple[Id | Annotated[tuple[Id, ...], Meta(min_length=2, max_length=2)], ...], Meta(max_length=8)
    ] = ()
    hides_threshold: bool = False
    lucky_proof: bool = False

    @property
    def excerpt_goals(self) -> list[str]:
        return [goal for entry in self.excerpt for goal in ((entry,) if isinstance(entry, str) else entry)]

    @property
    def only_runs(self) -> bool:
        """Whether it has no moves, and lets time run on to its own stop, as for one round of a protocol."""
        return self.kind == "do" and self.stops and bool(self.tasks) and not self.script

    @property
    def is_goal(self) -> bool:
        """Whether the learner finds their own way."""
        return self.kind in ("goal", "puzzle")

    @property
    def takes_any_line(self) -> bool:
        """Whether learners may enter any line. A guided step never forbids a move."""
        return ANY_LINE in self.allowed if self.is_goal else bool(self.lines)

    @property
    def lines(self) -> list[EnterLine]:
        """The lines of the script and of the typical mistakes. No map can have all lines, so it has these."""
        cues = [*self.script, *(cue for near in self.near for cue in near.example)]
        return list(dict.fromkeys(cue.command for cue in cues if isinstance(cue.command, EnterLine)))

    @property
    def goals(self) -> tuple[Goal, ...]:
        return (*self.tasks, *self.proofs, *self.impossible)

    @property
    def commands(self) -> list[Command]:
        """All commands that ``allowed`` stands for. Raises msgspec.ValidationError."""
        return [command for row in self.options for command in row]

    def equivalents(self, task: str) -> list[Command]:
        """Return the allowed commands that may take the place of those that a guided task asks for."""
        types = {type(command) for move in self.moves(task) for command in move}
        return [command for command in self.commands if type(command) in types]

    def moves(self, task: str) -> list[list[Command]]:
        """Return the moves that a task asks for. Commands at the same time are one move."""
        cues = (cue for cue in self.script if cue.task == task)
        return [[cue.command for cue in move] for _, move in groupby(cues, key=lambda cue: cue.at_ms)]

    @property
    def options(self) -> list[list[Command]]:
        """The commands that each entry of ``allowed`` stands for. Raises msgspec.ValidationError."""
        rows = []
        for rule in self.allowed:
            if rule == ANY_LINE:
                rows.append(msgspec.to_builtins(self.lines))
                continue
            values_by_field: list[tuple[object, ...]] = []
            for name, value in rule.items():
                # The groups of a partition are a list, too, but they're one value.
                if isinstance(value, tuple) and name != "groups":
                    values_by_field.append(value)
                else:
                    values_by_field.append((value,))
            rows.append([dict(zip(rule, values, strict=True)) for values in product(*values_by_field)])
        return msgspec.convert(rows, list[list[Command]])


class Experiment(_Part, frozen=True, kw_only=True):
    """A lesson's file.

    Attributes:
        stated: Maps each number in the text to the measures or settings that it comes from.
        hides_quorums: Whether the picture leaves out the quorums' areas, because no lesson has explained them yet.
        hides_impossible: Whether its goals lack the answer “It can’t be done”, which no lesson has introduced yet.
        former_puzzle: The one that a worksheet has replaced. A browser may have saved its solution, which still counts.
    """

    scenario: LessonCluster = LessonCluster()
    seed: Annotated[int, Meta(ge=0, le=2**53 - 1)] = 1
    speed: Speed = SPEED_DEFAULT
    steps: Annotated[tuple[LessonStep, ...], Meta(min_length=1, max_length=STEPS_MAX)]
    stated: dict[str, str | tuple[str, ...]] = {}
    hides_quorums: bool = False
    hides_impossible: bool = False
    former_puzzle: LessonStep | UnsetType = UNSET

    def place(self, step: str) -> int:
        """Return the position of a step. Raises Refused("unknown_step")."""
        for place, known in enumerate(self.steps):
            if known.id == step:
                return place
        raise Refused("unknown_step", "step")

    def part_of(self, step: str) -> tuple[Experiment, int]:
        """Return the puzzle or the story, whichever has a step, and its position there. Raises like ``place``."""
        if self.has_puzzle and step == self.steps[-1].id:
            return self.puzzle, 0
        return self.story, self.place(step)

    def awaited(self, place: int) -> str | None:
        """Return the goal that the run must meet before a step is shown, because the step tells the result."""
        if place == 0:
            return None
        if claimed := self.closest_try(place):
            return claimed.tasks[-1].id
        if self.steps[place].only_runs:
            return self.steps[place].tasks[-1].id
        previous = self.steps[place - 1]
        return previous.proof if previous.lasts_ms else None

    def closest_try(self, place: int) -> LessonStep | None:
        """Return the impossible goal whose closest try a step is about. The one in between asks for the reason."""
        claimed = self.steps[place - 2] if place >= 2 else None
        return claimed if claimed and claimed.impossible and claimed.tasks else None

    def is_stopped(self, place: int) -> bool:
        """Return True if an earlier step has stopped time, and it hasn't continued before this one."""
        for step in reversed(self.steps[:place]):
            if step.script or step.lasts_ms:
                return step.stops
        return False

    def stops_from(self, place: int) -> tuple[Stop, ...]:
        """Return the tasks of each step that stops time, from this one on."""
        stopping_steps = [step for step in self.steps[place:] if step.stops and step.tasks]
        return tuple(tuple(task.id for task in step.tasks) for step in stopping_steps)

    def hides_threshold(self, place: int) -> bool:
        """Return True if saying how an operation gets its outcome would give a prediction away in this step."""
        this_and_next = self.steps[place : place + 2]
        asks_about_running_operation = any(step.kind == "predict" and step.lasts_ms for step in this_and_next)
        return asks_about_running_operation or any(step.hides_threshold for step in self.steps[place:])

    @property
    def has_puzzle(self) -> bool:
        return self.steps[-1].kind == "puzzle"

    @property
    def is_graded(self) -> bool:
        """Whether its last step earns a point."""
        return self.steps[-1].kind in ("puzzle", "by_hand")

    @property
    def story(self) -> Experiment:
        """The lesson without what happens in its puzzle. The steps stay the same."""
        steps = (
            structs.replace(step, tasks=(), near=(), situation=(), script=(), lasts_ms=0)
            if step.kind == "puzzle"
            else step
            for step in self.steps
        )
        return structs.replace(self, steps=tuple(steps))

    @property
    def puzzle(self) -> Experiment:
        """An experiment whose only step is the puzzle."""
        step = self.steps[-1]
        scenario = step.scenario or self.scenario
        speed = step.speed or self.speed
        return structs.replace(self, scenario=scenario, speed=speed, steps=(step,), stated={})

    @property
    def goals(self) -> tuple[Goal, ...]:
        """The tasks, proofs, and impossible goals of all steps."""
        return tuple(goal for step in self.steps for goal in step.goals)

    @property
    def measures(self) -> tuple[Measure, ...]:
        """The measures of all steps, without their expected values, and how often each typical mistake happens."""
        measures: list[Measure] = []
        for step in self.steps:
            measures += [Measure(**_fields_of(number, Measure)) for number in step.numbers]
            measures += step.situation
            # As goals, they would stay met, but a mistake can be corrected.
            measures += [Measure(id=near.id, what="count", **_fields_of(near, Pattern)) for near in step.near]
        return tuple(measures)


def _fields_of(pattern: Pattern, base: type[Pattern]) -> dict[str, Any]:
    """Return the fields that a pattern has from one of its base classes."""
    return {name: getattr(pattern, name) for name in base.__struct_fields__}


def read_text(path: Path) -> str:
    """Return the text of a file. Raises BrokenLesson."""
    try:
        return file_text(path)
    except OSError as error:
        raise BrokenLesson(LessonProblem(path.name, 1, f"cannot be read: {error.strerror}.")) from None
    except NotUtf8 as error:
        raise BrokenLesson(LessonProblem(path.name, error.line, f"is not UTF-8. {error.advice}")) from None


def read_yaml[S](path: Path, kind: type[S]) -> tuple[S, YamlFile]:
    """Read an experiment or an incident, and return it with its file. Raises BrokenLesson."""
    file = YamlFile(path.name, read_text(path))
    return file.convert(file.load(), kind), file


def experiment_in(file: YamlFile) -> Experiment:
    """Return a file's experiment. Raises BrokenLesson, with the first problem of each step."""
    content = file.load()
    try:
        return file.convert(content, Experiment)
    except BrokenLesson as broken:
        problems = {*broken.problems}

    # msgspec stops at the first problem, so try each step separately.
    steps = content.get("steps") if isinstance(content, dict) else None
    if not isinstance(steps, list):
        steps = []
    for place, step in enumerate(steps[:STEPS_MAX]):
        try:
            file.convert(step, LessonStep, f"$.steps[{place}]")
        except BrokenLesson as broken:
            problems.update(broken.problems)
    raise BrokenLesson(*sorted(problems))
