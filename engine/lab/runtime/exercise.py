"""What the file of an exercise defines, and how it's loaded. docs/guides/exercises.md is the guide for its author."""

import builtins
import re
from collections.abc import Callable, Sequence
from difflib import get_close_matches
from functools import lru_cache
from inspect import iscoroutinefunction, isgeneratorfunction
from traceback import walk_tb
from types import FunctionType
from typing import Any, Literal, TypeAlias, get_args

from msgspec import Struct, structs

from engine.lab.runtime.data import LEARNER_MODULE, Mistake, Payload, encodable
from engine.lab.runtime.environment import Environment
from engine.lab.runtime.modules import API, Modules
from engine.lab.runtime.process import Event

FILENAME = "<exercise>"
CHECKS_MAX = 20
NODES_MAX = 7
OPERATIONS_MAX = 100
HINT_STEPS_MAX = 5
_REASON_CHARACTERS_MAX = 400
# From this similarity on, a name counts as a typo. "CHECK" and "CHECKS" have 0.91.
_TYPO_SIMILARITY = 0.85
_KNOWN_NAMES = ("CHECKS", "GOAL", "HINTS", "INVARIANTS", "SOLUTION", "START")
_OPERATION = re.compile(r"[A-H] (read \w{1,20}|(write|propose) \w{1,20} \w{1,20})", re.ASCII)

Goal: TypeAlias = Literal["linearizability", "agreement", "convergence"]
Overlap: TypeAlias = Literal["none", "writes", "all"]
Fault: TypeAlias = Literal["duplicate", "restart", "timeout", "crash", "loss"]
"""A message arrives twice, a node restarts with only its disk, a call times out although replies are on their way, a
node stays down, or a request is lost. Any delay of a message is normal, and not a fault."""

# What a hint can depend on, besides faults and the names of checks: the kind of problem, and how the value was lost.
PROBLEMS = (
    "stale",
    "went_back",
    "unwritten",
    "failed",
    "no_order",
    "not_proposed",
    "stuck",
    "gives_up",
    "two_decisions",
    "diverged",
    "outdated",
    "invariant",
)
CAUSES = ("forgotten", "ignored", "withheld", "overwritten", "not_stored", "outranked", "too_few")


def _require(condition: object, sentence: str) -> None:
    if not condition:
        raise ValueError(sentence)


def _require_choice(name: str, value: object, allowed: Sequence[object]) -> None:
    _require(
        value in allowed and isinstance(value, int | str),
        f"{name} can’t be {value!r}. Choose from {', '.join(map(repr, allowed))}",
    )


def _require_choices(name: str, values: Any, allowed: Sequence[object]) -> None:
    _require(isinstance(values, list | tuple), f"{name} has to be a list, as in [{values!r}]")
    for value in values:
        _require_choice(f"An item of {name}", value, allowed)


def _is_list_of(values: object, kind: Any) -> bool:
    return isinstance(values, list | tuple) and all(isinstance(value, kind) for value in values)


def invokes_of(operations: Sequence[str]) -> list[Event]:
    """Return the events that start some operations. Raises ValueError if they aren't written correctly."""
    is_valid = _is_list_of(operations, str) and 0 < len(operations) <= OPERATIONS_MAX
    _require(is_valid, f"The operations have to be a list of 1 to {OPERATIONS_MAX} strings")
    invokes = []
    for number, text in enumerate(operations):
        client = text[0]
        invokes.append(Event("invoke", client, client, number, _parse_operation(text)))
    return invokes


@lru_cache(1000)
def _parse_operation(text: str) -> Payload:
    """Turn ``"A write x apple"`` into the payload of ``("write", "x", "apple")``. Raises ValueError."""
    is_valid = _OPERATION.fullmatch(text)
    _require(is_valid, f"{text!r} isn’t an operation like 'A write x apple', 'B read x', or 'C propose x pear'")
    return Payload(tuple(text.split()[1:]))


class Check(Struct, frozen=True):
    """A few operations, to be tried in every order of events. If that takes too many steps, random runs decide.

    Attributes:
        operations: Each has a client (A to H), a method, a key, and any value, as in ``"A write x apple"``,
            ``"B read x"``, and ``"C propose x pear"``. They start in this order, and a client does one at a time.
        nodes: How many there are, up to 7.
        faults: Any of ``"restart"``, ``"crash"`` (a minority can stay down), ``"duplicate"``, ``"loss"``, and
            ``"timeout"`` (a call gives up too early). A run has at most ``faults_max`` of them in total.
        overlap: Which operations can be in progress at the same time: ``"all"``, only ``"writes"``, or ``"none"``.
        may_wait: The methods that don't have to end, such as ``["write"]``.
        steps: The budget. A laptop takes about 30,000 steps a second, and a browser fewer.

    Raises:
        ValueError: A field is invalid. The message says which, and why.
    """

    name: str
    operations: Sequence[str]
    nodes: int = 3
    faults: Sequence[Fault] = ()
    faults_max: int = 1
    overlap: Overlap = "all"
    may_wait: Sequence[str] = ()
    steps: int = 40_000

    def __post_init__(self) -> None:
        invokes_of(self.operations)
        _require_choice("nodes", self.nodes, range(1, NODES_MAX + 1))
        _validate_common_fields(self)

    @property
    def down_max(self) -> int:
        """How many nodes can stay down: a minority, but at least one."""
        return max(1, (self.nodes - 1) // 2)

    @property
    def node_names(self) -> tuple[str, ...]:
        """The names of the nodes, from ``n1`` on."""
        return tuple(f"n{number + 1}" for number in range(self.nodes))


class LongRuns(Struct, frozen=True):
    """Random runs. Each has its own operations, number of ``nodes``, and choice of the ``faults``. See ``Check``.

    Attributes:
        workload: A function that returns the operations of one run. It can use ``random``. Without one, up to four
            clients do up to 25 operations on one or two keys.

    Raises:
        ValueError: A field is invalid. The message says which, and why.
    """

    name: str = "Long runs"
    workload: Callable[[], Sequence[str]] | None = None
    nodes: Sequence[int] = (3, 3, 3, 5)
    faults: Sequence[Fault] = ()
    faults_max: int = 10
    overlap: Overlap = "all"
    may_wait: Sequence[str] = ()
    steps: int = 50_000

    def __post_init__(self) -> None:
        if isinstance(self.nodes, int):
            structs.force_setattr(self, "nodes", [self.nodes])
        _require(self.workload is None or callable(self.workload), "The workload has to be a function")
        _require_choices("nodes", self.nodes or [None], range(1, NODES_MAX + 1))
        _validate_common_fields(self)


def _validate_common_fields(check: Check | LongRuns) -> None:
    _require(isinstance(check.name, str) and check.name, "A check needs a name")
    _require_choices("faults", check.faults, get_args(Fault))
    _require_choice("overlap", check.overlap, get_args(Overlap))
    _require_choices("may_wait", check.may_wait, ("read", "write", "propose"))
    _require(type(check.faults_max) is int and check.faults_max >= 0, "faults_max has to be a whole number")
    _require(type(check.steps) is int and check.steps >= 1000, "steps has to be a whole number, and at least 1000")


class Hint(Struct, frozen=True):
    """Help in up to five ``steps``, from a question to the answer. A failure gets the first hint that fits it.

    Attributes:
        when: Conditions that the failing run has to meet: a kind of problem, a cause, a fault, the name of a check,
            or a function that gets the run, as an invariant does. Without any, the hint always fits.

    Raises:
        ValueError: A field is invalid. The message says which, and why.
    """

    steps: Sequence[str]
    when: Sequence[str | Callable[[Any], object]] = ()

    def __post_init__(self) -> None:
        has_valid_steps = _is_list_of(self.steps, str) and 0 < len(self.steps) <= HINT_STEPS_MAX
        _require(has_valid_steps, "A hint needs a list of one to five strings")
        _require(isinstance(self.when, list | tuple), "“when” has to be a list")


def _reject_typos(definitions: dict[str, Any]) -> None:
    """Raise ValueError for a name such as INVARIANT. It would be silently ignored, and wrong code would pass."""
    for name, value in definitions.items():
        if not isinstance(value, list | tuple | str):
            continue
        for intended in get_close_matches(name.upper(), _KNOWN_NAMES, n=1, cutoff=_TYPO_SIMILARITY):
            _require(intended in definitions, f"{name} has to be spelled {intended}")


class Rubric:
    """The part of an exercise that judges a protocol. Loading it runs the file, and raises Mistake if that's wrong."""

    def __init__(self, file: str) -> None:
        self.modules = Modules(lambda *_, **__: None, API | {"Check": Check, "Hint": Hint, "LongRuns": LongRuns})
        replaced = {"__import__": self.modules.load, "print": lambda *_, **__: None}
        self._globals: dict[str, Any] = {"__name__": LEARNER_MODULE, "__builtins__": vars(builtins) | replaced}
        self.run(self._load, file)

    def _load(self, file: str) -> None:
        """Run the text of the file, and read its definitions."""
        # Its assertions are its rules, so they have to stay even if Python optimizes.
        exec(compile(file, FILENAME, "exec", optimize=0), self._globals)
        _reject_typos(self._globals)

        self.goal: Goal = self._globals.get("GOAL", "linearizability")
        self.checks: Sequence[Check | LongRuns] = self._globals.get("CHECKS", ())
        self.hints: Sequence[Hint] = self._globals.get("HINTS", ())
        self.invariants: Sequence[Callable[[Any], object]] = self._globals.get("INVARIANTS", ())
        self.solution: str = self._globals.get("SOLUTION", "")
        self._validate()

    def _validate(self) -> None:
        """Raise ValueError for the first definition that is wrong."""
        _require_choice("GOAL", self.goal, get_args(Goal))
        _require(_is_list_of(self.checks, Check | LongRuns), "CHECKS has to be a list of checks")
        _require(_is_list_of(self.hints, Hint), "HINTS has to be a list of hints")
        _require(_is_list_of(self.invariants, FunctionType), "INVARIANTS has to be a list of invariants")
        for invariant in self.invariants:
            is_plain = not isgeneratorfunction(invariant) and not iscoroutinefunction(invariant)
            _require(is_plain, "An invariant can’t be async, or yield")
        _require(0 < len(self.checks) <= CHECKS_MAX, f"CHECKS needs 1 to {CHECKS_MAX} checks")

        check_names = [check.name for check in self.checks]
        known_conditions = (*PROBLEMS, *CAUSES, *get_args(Fault), *check_names)
        for hint in self.hints:
            named_conditions = [condition for condition in hint.when if not callable(condition)]
            _require_choices("a hint’s “when”", named_conditions, known_conditions)

        for check in self.checks:
            if isinstance(check, Check):
                self._validate_operations(check.operations)

    def _validate_operations(self, operations: Sequence[str]) -> None:
        """Raise ValueError if an operation doesn't fit the goal. Nothing would judge it, so it would always pass."""
        sentence = f"With the GOAL {self.goal!r}, clients can only {' and '.join(self.methods)}"
        for invoke in invokes_of(operations):
            method, *_ = invoke.payload.value
            _require(method in self.methods, sentence)

    @property
    def methods(self) -> tuple[str, ...]:
        """The methods that a client needs for this goal. The first one takes a value."""
        return {"linearizability": ("write", "read"), "agreement": ("propose",), "convergence": ("write",)}[self.goal]

    def run[T](self, function: Callable[..., T], *arguments: object) -> T:
        """Call a function of the exercise. Whatever goes wrong becomes a Mistake that names the exercise's line."""
        try:
            return function(*arguments)
        except KeyboardInterrupt:
            raise
        except BaseException as error:
            raise self.mistake_of(error) from None

    def mistake_of(self, error: BaseException, code: str = "exercise") -> Mistake:
        """Turn an error in the exercise's own code into a Mistake, with the exercise's line that it comes from."""
        if isinstance(error, Mistake):
            reason = f"It can’t use {error.facts.get('name', error.code)}"
        elif type(error) is ValueError:
            # This module's validation raises these, with a whole sentence.
            reason = str(error)
        else:
            reason = f"{type(error).__name__}: {error}"
        lines = [line for frame, line in walk_tb(error.__traceback__) if frame.f_code.co_filename == FILENAME]
        return Mistake(code, at=lines[-1] if lines else 0, reason=encodable(reason)[:_REASON_CHARACTERS_MAX])

    def operations_of(self, long_runs: LongRuns, seed: int) -> Sequence[str]:
        """Return the operations of an exercise's own workload. Raises Mistake if it fails, or they aren't valid."""
        assert long_runs.workload is not None
        self.modules.environment = Environment(seed, name="")
        operations = self.run(long_runs.workload)
        self.run(self._validate_operations, operations)
        return operations

    @property
    def on_call(self) -> Callable[[str, Any], None] | None:
        """The exercise's function that checks each request, if it has one, wrapped so that errors become Mistakes."""

        def guarded(method: str, message: object) -> None:
            try:
                self._globals["on_call"](method, message)
            except AssertionError as error:
                raise Mistake("rule", text=encodable(str(error))) from None
            except Exception as error:
                raise self.mistake_of(error) from None

        return guarded if "on_call" in self._globals else None

    @property
    def first_check(self) -> Check:
        """The cluster and the operations for a live run, and for counting costs."""
        check = self.checks[0]
        if isinstance(check, Check):
            return check

        # Long runs have no fixed operations, so make up two.
        write = self.methods[0]
        first = f"A {write} x apple"
        second = "B read x" if "read" in self.methods else f"B {write} x plum"
        return Check(check.name, [first, second], nodes=check.nodes[0])
