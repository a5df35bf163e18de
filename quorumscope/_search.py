"""Search for counterexamples, and return them with a sentence and a simulation."""

from collections import deque
from collections.abc import Iterator

from msgspec import structs

from engine import Refused, counterexamples
from engine.counterexamples import FAULTS_DEFAULT, RUNS_DEFAULT, SearchSpace
from quorumscope._checks import Verdict, history_of
from quorumscope._showing import RunLog, ShowsRun
from quorumscope._simulation import Simulation
from quorumscope._text import Table, explained
from webapp.histories.verdicts import violation_sentence
from webapp.rooms.standalone import ShownVerdict


class Counterexample(counterexamples.Counterexample, ShowsRun, frozen=True):
    """A run that violates the guarantee: its ``faults``, its ``verdict``, and the ``scenario`` and ``seed`` to replay.

    As in the table of guarantees, a read that returns siblings counts. Its verdict is unknown, with the code siblings.
    """

    verdict: Verdict

    def replay(self) -> Simulation:
        """Return the run at its end."""
        return _replay(self)

    def __repr__(self) -> str:
        faults = ", ".join(f"{fault.kind} {fault.target}" for fault in self.faults) or "no fault"
        return f"<Counterexample with {faults}: {self.verdict.sentence}>"

    def _run_log(self) -> RunLog | None:
        return self.verdict._run_log()

    def _shown_verdict(self) -> ShownVerdict:
        return self.verdict._shown_verdict()

    def _description(self) -> list[str | Table]:
        return [repr(self)[1:-1], *self.replay()._description()]


class SearchResult(counterexamples.SearchResult, ShowsRun, frozen=True):
    """How far a search has come. The ``status`` is searching, found, none, or out_of_runs.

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


def find(space: SearchSpace, faults_max: int = FAULTS_DEFAULT, runs_max: int = RUNS_DEFAULT) -> SearchResult:
    """Look for the run with the fewest faults that violates a guarantee. Finding none isn't a proof.

    Args:
        faults_max: The most faults in one run.
        runs_max: Give up after this many runs, with the status out_of_runs.

    Raises:
        Refused: The search space or a limit is invalid, or a single run takes too long ("invalid"). Conflicting
            settings and impossible operations have the codes of their commands.

    Example:
        If w + r isn't more than n, one fault is enough for a stale read.

        >>> import quorumscope as qs
        >>> result = qs.find(qs.SearchSpace(nodes=3, settings=qs.Configure(w=1, r=1)))
        >>> result.status, len(result.counterexample.faults)
        ('found', 1)
        >>> qs.check(result.counterexample.replay()).word
        'violated'
    """
    return deque(search(space, faults_max, runs_max), maxlen=1)[0]


def search(
    space: SearchSpace, faults_max: int = FAULTS_DEFAULT, runs_max: int = RUNS_DEFAULT
) -> Iterator[SearchResult]:
    """Search like ``find``, but yield the progress after each run, and then the result.

    Raises:
        Refused: As in ``find``, but only once you iterate.
    """
    with explained():
        if not isinstance(space, SearchSpace):
            raise Refused("invalid", "space", reason=f"Expected a SearchSpace, got `{type(space).__name__}`")
        for field, value, least in (("faults_max", faults_max, 0), ("runs_max", runs_max, 1)):
            if type(value) is not int or value < least:
                raise Refused("invalid", field, reason=f"Expected `int` >= {least}")
        for result in counterexamples.search(space, faults_max, runs_max):
            counterexample = _with_sentence(result.counterexample) if result.counterexample else None
            yield SearchResult(result.status, result.runs, result.depth, counterexample)


def _with_sentence(run: counterexamples.Counterexample) -> Counterexample:
    """Return the engine's counterexample with a verdict that can describe itself."""
    sentence = violation_sentence(run.verdict)
    replayed = _replay(run)
    history = history_of(replayed)
    verdict = Verdict(*structs.astuple(run.verdict), sentence=sentence, history=history, _log=replayed._run_log())
    return Counterexample(run.scenario, run.seed, run.faults, verdict)


def _replay(run: counterexamples.Counterexample) -> Simulation:
    simulation = Simulation(run.scenario, run.seed)
    simulation.run_until(run.scenario.ends_us)
    return simulation
