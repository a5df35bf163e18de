"""Short scripts of runs. Unlike the seed of a random run, a script means the same after the random runs change.

To keep a random run as a test, paste the output of ``print(shrink(script_of(run), still_fails))``.
"""

from collections.abc import Callable, Iterator
from typing import Any

from msgspec import Struct, structs

from engine import Scenario
from engine.model.commands import Configure, MessageCommand, combined
from engine.model.guarantees import Rule
from engine.model.settings import named
from engine.model.units import DAY, HOUR, MS, SECOND, Us
from tests.support.observed_run import ObservedRun, Step

# Long enough for an operation without faults to end.
_USUAL_PAUSE_US = 10 * MS
# It needs nothing, so it applies to every run.
NO_PROMISE = Rule("convergence", ("client", "coordinator", "leader", "cassandra"), ())


class Script(Struct, frozen=True):
    """A cluster, and what happens to it.

    Attributes:
        settings: Those that differ from the defaults. Without a ``latency``, every message takes 1 ms.
        steps: Commands and pauses. A message is named by its type and route, as in "put_request A>n2". If several
            such messages are in flight or held, "put_request A>n2 #2" is the second oldest.
        seed: For the engine's own choices, such as a coordinator or the winner of an election.
        options: Arguments for the test that judges the run, such as the moment at which a page joins it.
    """

    nodes: int
    settings: dict[str, Any]
    steps: list[Step]
    seed: int = 1
    options: dict[str, Any] = {}

    @property
    def scenario(self) -> Scenario:
        settings = combined(Configure(latency="EVEN"), self.settings)
        return Scenario(name="t", title="", claim="", nodes=self.nodes, settings=settings)

    def play(self, rule: Rule = NO_PROMISE) -> ObservedRun:
        """Return the run at the end of the steps. Refused commands are left out."""
        run = ObservedRun(rule, self.scenario, self.seed)
        for step in self.steps:
            if isinstance(step, MessageCommand):
                ids = {name: message for message, name in _message_names(run).items()}
                if step.message in ids:
                    run.do(structs.replace(step, message=ids[step.message]))
            else:
                run.do(step)
        return run

    def __str__(self) -> str:
        """Return it as Python code."""
        steps = ", ".join(_code(step, "pause_us") for step in self.steps)
        seed = "" if self.seed == 1 else f", seed={self.seed}"
        options = f", options={_dict_code(self.options)}" if self.options else ""
        return f"Script(nodes={self.nodes}, settings={_dict_code(self.settings)}, steps=[{steps}]{seed}{options})"


def script_of(run: ObservedRun, **options: object) -> Script:
    """Return a script that repeats a run exactly."""
    replay = ObservedRun(run.rule, run.scenario, run.sim.seed)
    settings = {"latency": replay.settings.latency} | named(run.scenario.settings)
    steps: list[Step] = []
    for at_us, command in run.log:
        pause_us = at_us - replay.sim.now_us
        replay.wait(pause_us)
        if isinstance(command, MessageCommand):
            steps += [pause_us, structs.replace(command, message=_message_names(replay)[command.message])]
        else:
            steps += [pause_us, command]
        replay.do(command)
    steps.append(run.sim.now_us - replay.sim.now_us)
    return Script(run.scenario.nodes, settings, _join_pauses(steps), run.sim.seed, options)


def _message_names(run: ObservedRun) -> dict[str, str]:
    """Return what a script calls each message that is in flight or held, by ID."""
    names = {}
    counts: dict[str, int] = {}
    for message, state in run.messages.items():
        name = f"{state.type} {state.source}>{state.target}"
        counts[name] = counts.get(name, 0) + 1
        names[message] = name if counts[name] == 1 else f"{name} #{counts[name]}"
    return names


def _join_pauses(steps: list[Step]) -> list[Step]:
    joined: list[Step] = []
    for step in steps:
        if isinstance(step, int) and joined and isinstance(joined[-1], int):
            joined[-1] += step
        elif step != 0:
            joined.append(step)
    return joined


# Shrinking


def shrink(script: Script, still_fails: Callable[[Script], bool]) -> Script:
    """Leave out every step, setting, and option that a script can fail without."""
    while True:
        before = script
        script = _drop_steps(script, still_fails)
        for name in list(script.settings):
            settings = {other: value for other, value in script.settings.items() if other != name}
            if still_fails(simpler := structs.replace(script, settings=settings)):
                script = simpler
        for index in range(len(script.steps)):
            script = next(filter(still_fails, _with_simpler_step(script, index)), script)
        if script.nodes > 1 and still_fails(structs.replace(script, nodes=script.nodes - 1)):
            script = structs.replace(script, nodes=script.nodes - 1)
        if script.seed != 1 and still_fails(structs.replace(script, seed=1)):
            script = structs.replace(script, seed=1)
        if script == before:
            return script


def _drop_steps(script: Script, still_fails: Callable[[Script], bool]) -> Script:
    """Try to leave out each half of the steps, then each quarter, and so on, as in delta debugging."""
    size = len(script.steps) // 2
    while size:
        for start in reversed(range(0, len(script.steps), size)):
            shorter = structs.replace(script, steps=script.steps[:start] + script.steps[start + size :])
            if still_fails(shorter):
                script = shorter
        size //= 2
    return structs.replace(script, steps=_join_pauses(script.steps))


def _with_simpler_step(script: Script, index: int) -> Iterator[Script]:
    """Yield scripts in which a pause is rounder, or a command has one option less."""
    step = script.steps[index]
    if isinstance(step, int):
        candidates = [_USUAL_PAUSE_US, round(step, -4), round(step, -3)]
    else:
        # Without its ``via``, an operation would depend on the seed.
        options = [field for field in structs.fields(step) if not field.required and field.name != "via"]
        candidates = [structs.replace(step, **{field.name: field.default}) for field in options]
    for candidate in candidates:
        if candidate != step:
            yield structs.replace(script, steps=[*script.steps[:index], candidate, *script.steps[index + 1 :]])


# Printing


def _dict_code(values: dict[str, Any]) -> str:
    entries = ", ".join(f"{name!r}: {_code(value, name)}" for name, value in values.items())
    return f"{{{entries}}}"


def _code(value: object, name: str) -> str:
    """Return the value of a field as Python code, without defaults, and with units if the name says it's a time."""
    if isinstance(value, Struct):
        arguments = []
        for field in structs.fields(value):
            argument = getattr(value, field.name)
            if field.required:
                arguments.append(_code(argument, field.name))
            elif argument != field.default:
                arguments.append(f"{field.name}={_code(argument, field.name)}")
        return f"{type(value).__name__}({', '.join(arguments)})"
    if isinstance(value, tuple):
        parts = [_code(part, name) for part in value]
        return f"({parts[0]},)" if len(parts) == 1 else f"({', '.join(parts)})"
    if isinstance(value, int) and name.endswith("_us"):
        return _time_code(value)
    return repr(value)


def _time_code(time_us: Us) -> str:
    for unit, unit_us in (("DAY", DAY), ("HOUR", HOUR), ("SECOND", SECOND), ("MS", MS)):
        if time_us and time_us % unit_us == 0:
            return f"{time_us // unit_us} * {unit}"
    return f"{time_us:_}"
