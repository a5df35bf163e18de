"""Describe what happens in a run, and show the cluster at the time of the question."""

from collections.abc import Iterable, Iterator
from itertools import groupby

from msgspec import Struct
from msgspec.structs import replace

from engine.changes import HintState, NodeState, RecordState
from engine.commands import Command, Configure, Crash, Link, OperationCommand, Partition, Skew
from engine.scenario import Scripted
from engine.settings import majority, named
from engine.simulation import Simulation
from engine.units import MS, Us
from webapp.i18n.catalog import rounded
from webapp.lessons.quiz.draft import KEY, Phrase, Question, names, phrase, values


class StoryLine(Struct, frozen=True):
    """An event. ``at_us`` is None if it describes a longer period."""

    at_us: Us | None
    says: Phrase


class PicturedNode(Struct, frozen=True):
    """A node in the picture.

    Attributes:
        holds: The values that it has for the key.
        hints: The values that it stores for other nodes.
        home: Whether it's a replica of the key.
    """

    id: str
    status: str
    leads: bool
    slow: int
    holds: tuple[str, ...]
    hints: tuple[str, ...]
    home: bool


class ClusterPicture(Struct, frozen=True):
    """The cluster at the time of the question.

    Attributes:
        r: None if there's a leader, or if reads ask only one node.
        rules: A sentence for each of the scenario's other settings.
    """

    at_us: Us
    nodes: tuple[PicturedNode, ...]
    n: int
    w: int
    r: int | None
    rules: tuple[Phrase, ...]


def story(question: Question) -> tuple[tuple[StoryLine, ...], tuple[StoryLine, ...]]:
    """Return what happened before the question, and what happens next."""
    start = question.start
    past = [scripted for scripted in start.scenario.script if scripted.at_us <= start.clock_us]
    return _lines(past, question.past), _lines(start.scenario.script[len(past) :], question.then)


def _lines(script: Iterable[Scripted], summary: tuple[Phrase, ...]) -> tuple[StoryLine, ...]:
    """Describe the events. If the same thing happens to several nodes at one time, that's one sentence."""
    if summary:
        return tuple(StoryLine(None, says) for says in summary)
    groups = groupby(script, lambda one: (one.at_us, _without_node(one.command)))
    return tuple(StoryLine(at_us, _sentence([one.command for one in group])) for (at_us, _), group in groups)


def _without_node(command: Command) -> Command:
    if isinstance(command, Link):
        # Each client has links to several nodes.
        ends = {end: "" for end in ("source", "target") if getattr(command, end).startswith("n")}
        return replace(command, **ends)
    return replace(command, node="") if hasattr(command, "node") else command


def _sentence(commands: list[Command]) -> Phrase:
    """Describe commands that are the same except for their nodes."""
    first = commands[0]
    code = str(first.__struct_config__.tag)
    match first:
        case Link(cut=cut):
            sources, targets = (
                names(sorted({getattr(link, end) for link in commands})) for end in ("source", "target")
            )
            return phrase("story.lost" if cut else "story.far", source=sources, target=targets)
        case Partition(groups=(one, other)):
            return phrase("story.cut", one=names(one), other=names(other))
        case Skew(actor=actor, skew_us=skew_us):
            return phrase("story.ahead" if skew_us > 0 else "story.behind", actor=actor, ms=rounded(abs(skew_us) / MS))
        case Crash(disk="lost"):
            code = "disk_lost"
        case _ if isinstance(first, OperationCommand) and first.via:
            code += "_via"
    nodes = [getattr(command, "node", "") for command in commands]
    return Phrase(f"story.{code}", named(first) | {"nodes": names(nodes), "count": len(nodes)})


def picture(question: Question) -> ClusterPicture:
    """Return the cluster at the time of the question, without the comparison cluster."""
    start = question.start
    sim = Simulation(start.scenario, start.seed)
    sim.run_until(start.clock_us)
    states = [(entity.id, entity.fields) for entity in sim.snapshot()]
    records = {name: state for name, state in states if isinstance(state, RecordState)}
    hints = [state for _, state in states if isinstance(state, HintState)]
    settings = start.scenario.settings
    n = settings.n or start.scenario.nodes
    no_r = settings.strategy == "leader" or settings.read_from == "one"
    return ClusterPicture(
        at_us=start.clock_us,
        nodes=tuple(
            PicturedNode(
                id=name,
                status=state.status,
                leads=state.role == "leader",
                slow=state.slow,
                holds=values(records[f"{name}/{KEY}"]) if f"{name}/{KEY}" in records else (),
                hints=tuple(hint.value for hint in hints if hint.holder == name),
                home=name in sim.replicas_of(KEY),
            )
            for name, state in states
            if isinstance(state, NodeState)
        ),
        n=n,
        w=settings.w or majority(n),
        r=None if no_r else settings.r or majority(n),
        rules=tuple(_rules(settings)),
    )


def _rules(settings: Configure) -> Iterator[Phrase]:
    for name, value in named(settings).items():
        if name not in ("n", "w", "r"):
            code = f"{name}.is_{value}".lower() if isinstance(value, str | bool) else name
            yield Phrase(f"rule.{code}", {name: value})
