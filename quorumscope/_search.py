"""Search for counterexamples, and return them with a sentence and a simulation."""

from collections import deque
from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING, Annotated, Any, get_args

from msgspec import Meta, structs

from engine import SCENARIOS, Refused, Scenario, counterexamples
from engine.cluster.protocol import declared_settings
from engine.counterexamples import RUNS_DEFAULT, SearchSpace
from engine.counterexamples.space import FaultKind
from engine.model.changes import ClusterState
from engine.model.commands import Configure, OperationCommand, combined, reconfigured
from engine.model.guarantees import SearchableGuarantee
from engine.model.settings import named
from engine.model.spelling import nearest
from quorumscope._checks import Verdict, history_of
from quorumscope._errors import explain_refusal, explained
from quorumscope._showing import RunLog
from quorumscope._simulation import ShowsReplay, Simulation, scenario_of, settings_from
from quorumscope._text import Table
from webapp.arguments import checked, checked_fields
from webapp.histories.verdicts import violation_sentence

if TYPE_CHECKING:
    from webapp.player.standalone import ShownVerdict

_LISTED_FAULTS_MAX = 4


class Counterexample(counterexamples.Counterexample, ShowsReplay, frozen=True):
    """A run that violates the guarantee: its ``faults``, its ``verdict``, and the ``scenario`` and ``seed`` to replay.

    As in the table of guarantees, a read that returns siblings counts. Its verdict is unknown, with the code siblings.
    If ``has_fewest_faults`` is true, the search has tried all of its runs with fewer faults. If not, one may still do.
    """

    verdict: Verdict

    def replay(self) -> Simulation:
        """Return the run at its end."""
        return _replay(self)

    def __repr__(self) -> str:
        return f"<{self._summary()}>"

    def _summary(self) -> str:
        faults = [f"{fault.kind} {fault.target}" for fault in self.faults]
        if len(faults) > _LISTED_FAULTS_MAX:
            faults[_LISTED_FAULTS_MAX - 1 :] = [f"and {len(faults) - _LISTED_FAULTS_MAX + 1} more"]
        fewest = "the fewest faults" if self.has_fewest_faults else "maybe not the fewest faults"
        details = f"{', '.join(faults)} ({fewest})" if faults else "no fault"
        return f"Counterexample with {details}: {self.verdict.sentence}"

    def _run_log(self) -> RunLog | None:
        return self.verdict._run_log()

    def _shown_verdict(self) -> ShownVerdict:
        from webapp.player.standalone import shown_counterexample

        verdict = self.verdict
        return shown_counterexample(self, verdict._guarantee, verdict.history.operations, self._required_log().until_us)

    def _description(self) -> list[str | Table]:
        return [self._summary(), *self.replay()._description()]


class SearchResult(counterexamples.SearchResult, ShowsReplay, frozen=True):
    """How far a search has come. The ``status`` is searching, found, none, or out_of_runs. Only found is truthy.

    All runs of the search space with up to ``depth`` faults have been tried, and none violates the guarantee. It is -1
    until that is true of the runs without faults.
    """

    counterexample: Counterexample | None = None

    def _run_log(self) -> RunLog | None:
        return self.counterexample._run_log() if self.counterexample else None

    def _shown_verdict(self) -> ShownVerdict | None:
        return self.counterexample._shown_verdict() if self.counterexample else None

    def _description(self) -> list[str | Table]:
        return self.counterexample._description() if self.counterexample else [repr(self)]

    def __bool__(self) -> bool:
        return self.counterexample is not None


@explained("qs.find(nodes=3, w=1, r=1)")
def find(
    scenario: Simulation | Scenario | str | None = None,
    faults_max: int | None = None,
    runs_max: int = RUNS_DEFAULT,
    *,
    guarantee: SearchableGuarantee | None = None,
    nodes: int | None = None,
    operations: Iterable[OperationCommand] | None = None,
    faults: Iterable[FaultKind] | None = None,
    old_value: str | None = None,
    seed: int | None = None,
    **settings: Any,
) -> SearchResult:
    """Look for a run that violates a guarantee: among known violations, and then with more and more faults.

    Finding none isn't a proof.

    Args:
        scenario: A simulation, a scenario, or its name. Only its nodes and settings count. By default, there are ``n``
            nodes, or three.
        faults_max: The most faults in one run. By default, it is 3, except for known violations.
        runs_max: Give up after this many runs, with the status out_of_runs.
        guarantee: By default, linearizability. docs/reference/guarantees.md has the others.
        operations: They take turns, and must share one key. By default, the search tries a few short sequences.
        faults: The kinds of ``InjectedFault`` to try. By default, that's all but wipe.
        old_value: The first client writes this before any fault. Otherwise, a stale read may find nothing.
        seed: Decides what the cluster picks at random, such as coordinators. The search doesn't vary it.
        settings: As for a ``Simulation``, like ``nodes``. But messages take 1 ms, unless you choose a ``latency``.

    Raises:
        Refused: An argument is invalid, or a single run takes too long ("invalid"). Conflicting
            settings and impossible operations have the codes of their commands.

    Example:
        If w + r isn't more than n, one fault is enough for a stale read.

        >>> import quorumscope as qs
        >>> result = qs.find(nodes=3, w=1, r=1)
        >>> result.status, len(result.counterexample.faults)
        ('found', 1)
        >>> qs.check(result.counterexample.replay()).word
        'violated'
    """
    options = {"guarantee": guarantee, "nodes": nodes, "operations": operations, "faults": faults}
    options |= {"old_value": old_value, "seed": seed}
    return deque(search(scenario, faults_max, runs_max, **options, **settings), maxlen=1)[0]


@explained("qs.search(nodes=3, w=1, r=1)")
def search(
    scenario: Simulation | Scenario | str | None = None,
    faults_max: int | None = None,
    runs_max: int = RUNS_DEFAULT,
    **options: Any,
) -> Iterator[SearchResult]:
    """Search like ``find``, with the same arguments, but yield the progress after each run, and then the result.

    Raises:
        Refused: As in ``find``, but possibly only once you iterate.
    """
    guarantees = get_args(SearchableGuarantee)
    for argument in (scenario, faults_max):
        if isinstance(argument, str) and (intended := nearest(argument, [*SCENARIOS, *guarantees])) in guarantees:
            raise Refused("invalid", "guarantee", reason=f'Expected a keyword. Write guarantee="{intended}"')
    if faults_max is not None:
        faults_max = checked("faults_max", faults_max, Annotated[int, Meta(ge=0)])
    runs_max = checked("runs_max", runs_max, Annotated[int, Meta(ge=1)])
    return _results(_space_of(scenario, options), faults_max, runs_max)


def _space_of(scenario: Simulation | Scenario | str | None, keywords: dict[str, Any]) -> SearchSpace:
    """Return what the arguments of ``find`` ask for."""
    fields = [name for name in SearchSpace.__struct_fields__ if name != "settings"]
    options = {name: value for name, value in keywords.items() if name in fields and value is not None}
    others = {name: value for name, value in keywords.items() if name not in fields}
    settings = settings_from(others, ("faults_max", "runs_max", *fields))

    if scenario is None:
        space = SearchSpace(nodes=settings["n"]) if settings.get("n") else SearchSpace()
    elif isinstance(scenario, Simulation):
        space = SearchSpace(nodes=scenario.settings.nodes, settings=_chosen_settings(scenario.settings))
    else:
        scenario = scenario_of(scenario)
        space = SearchSpace(nodes=scenario.nodes, settings=scenario.settings)
    return checked_fields(structs.replace(space, **options, settings=reconfigured(space.settings, settings)))


def _chosen_settings(cluster: ClusterState) -> Configure:
    """Return the quorums, and the settings that aren't defaults. A search has its own defaults, such as the latency."""
    defaults = named(Simulation(nodes=cluster.nodes).settings)
    changed = {name: value for name, value in named(cluster).items() if value != defaults.get(name)}
    chosen = changed | {"n": cluster.n, "w": cluster.w, "r": cluster.r}
    return combined(Configure(), {name: value for name, value in chosen.items() if name in declared_settings()})


def _results(space: SearchSpace, faults_max: int | None, runs_max: int) -> Iterator[SearchResult]:
    try:
        for result in counterexamples.search(space, faults_max, runs_max):
            counterexample = _with_sentence(result.counterexample, space.guarantee) if result.counterexample else None
            yield SearchResult(result.status, result.runs, result.depth, counterexample)
    except Refused as refused:
        explain_refusal(refused, named(space.settings))
        raise


def _with_sentence(run: counterexamples.Counterexample, guarantee: SearchableGuarantee) -> Counterexample:
    """Return the engine's counterexample with a verdict that can describe itself."""
    sentence = violation_sentence(run.verdict)
    replayed = _replay(run)
    history = history_of(replayed)
    verdict = Verdict(
        *structs.astuple(run.verdict),
        sentence=sentence,
        history=history,
        _log=replayed._run_log(),
        _guarantee=guarantee,
    )
    return Counterexample(run.scenario, run.seed, run.faults, verdict, run.has_fewest_faults)


def _replay(run: counterexamples.Counterexample) -> Simulation:
    simulation = Simulation(run.scenario, run.seed)
    simulation.run_until(run.scenario.ends_us)
    return simulation
