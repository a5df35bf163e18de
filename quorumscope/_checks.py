"""Check simulations and history files, and say what the verdict means."""

import os
from collections.abc import Iterable
from pathlib import Path
from typing import TYPE_CHECKING

from msgspec import structs

from engine import checks
from engine.checks import History, HistoryError, Operation
from engine.checks.formats.jepsen import write_edn
from engine.checks.history import WriteId
from engine.model.guarantees import JudgedGuarantee
from engine.model.spelling import suggestion
from quorumscope import _advice
from quorumscope._errors import explained, unknown_attribute
from quorumscope._showing import RunLog
from quorumscope._simulation import ShowsReplay, Simulation
from quorumscope._text import Table, as_text
from webapp.arguments import plain
from webapp.histories.files import history_files, read_file
from webapp.histories.guarantees import GUARANTEES, Evidence, judge_guarantee
from webapp.histories.verdicts import (
    NO_ANSWERS,
    coverage_of,
    covered,
    error_sentence,
    note_sentence,
    row_maker,
    witness_of,
)
from webapp.i18n.catalog import sentence

if TYPE_CHECKING:
    from webapp.player.standalone import ShownVerdict


class Verdict(checks.Verdict, ShowsReplay, frozen=True, kw_only=True):
    """The answer of a check. It is truthy only if the word is ok, so you can ``assert check(sim)``.

    Attributes:
        word: ok, violated, or unknown.
        code: The reason, such as stale_read. ``facts`` has its names and numbers.
        witness: The IDs of the operations that prove a violation, the offending one first.
        sentence: The reason in plain English.
        history: The operations that were checked.
        notes: Sentences about what the file's reader skipped or assumed, or about another initial value.
        in_progress: How many operations of the simulation had no outcome yet. They may still change the verdict.
    """

    sentence: str
    history: History
    notes: tuple[str, ...] = ()
    in_progress: int = 0
    # The run as it was checked. Its simulation may have continued since.
    _log: RunLog | None = None
    _guarantee: JudgedGuarantee = "linearizability"

    @property
    def operations(self) -> int:
        """How many operations the verdict covers."""
        return coverage_of(self.history).operations

    def __bool__(self) -> bool:
        return self.word == "ok"

    # Otherwise, type checkers would accept any name.
    if not TYPE_CHECKING:

        def __getattr__(self, name: str) -> object:
            if name == "ok":
                raise AttributeError('Verdict has no attribute ok. Write verdict.word == "ok".')
            raise unknown_attribute(self, name)

    def __repr__(self) -> str:
        return f"<Verdict {self._summary()}>"

    def __str__(self) -> str:
        return as_text(*self._description())

    def _plays_as_result(self) -> bool:
        return self.word == "violated"

    def _run_log(self) -> RunLog | None:
        return self._log

    def _shown_verdict(self) -> ShownVerdict:
        from webapp.player.standalone import shown_verdict

        return shown_verdict(self, self._guarantee, self.history.operations, self._required_log().until_us)

    def _summary(self) -> str:
        waiting = f", {self.in_progress} still in progress" if self.in_progress else ""
        reason = " ".join((self.sentence, *self.notes))
        return f"{self.word} ({covered(coverage_of(self.history))}{waiting}): {reason}"

    def _description(self) -> list[str | Table]:
        rows = row_maker(self.history)(witness_of(self.history, self))
        return [self._summary(), Table(("Time", "Client", "Operation"), rows)]


@explained('qs.check(sim), or qs.check(sim, "no_lost_writes")')
def check(
    subject: Simulation | History | Iterable[Operation], guarantee: JudgedGuarantee = "linearizability"
) -> Verdict:
    """Check a simulation so far, or a history. The guarantees card and ``find`` ask the same judge.

    Reads that failed or are still in progress say nothing, so they don't count. Writes that didn't end with OK may take
    effect at any later time, or never. If no operation succeeded, the verdict is unknown.

    Args:
        guarantee: These are also the names that ``find`` takes. A history can only be checked for linearizability.

            - linearizability: a single copy of the data could have given all answers (Herlihy and Wing, 1990).
            - read_your_writes, monotonic_reads, monotonic_writes, writes_follow_reads: the session guarantees (Terry et
              al., 1994), for each client and key.
            - convergence: all replicas of each key have the same data now. The others are about the whole run.
            - fresh_reads, no_inversions, no_lost_writes, stays_deleted, one_winner, changes_count_once: see
              docs/reference/guarantees.md.

    Raises:
        TypeError: The subject isn't a simulation, a history, or operations.
        ValueError: The guarantee is unknown, or it can't be checked on this subject.

    Example:
        B reads from a follower that was down during A's write.

        >>> import quorumscope as qs
        >>> sim = qs.Simulation(nodes=3, strategy="leader", follower_reads=True)
        >>> sim.crash("n3")
        >>> write = sim.write("x", "apple")
        >>> sim.run()
        >>> sim.partition(["n1", "n2"], ["n3"])
        >>> sim.restart("n3")
        >>> read = sim.read("x", client="B", via="n3")
        >>> sim.run()
        >>> verdict = qs.check(sim)
        >>> verdict.word, verdict.witness
        ('violated', ('op2', 'op1'))
        >>> qs.check(sim, "read_your_writes").word
        'ok'
    """
    if guarantee not in GUARANTEES:
        raise ValueError(f"guarantee: There's no {guarantee!r}. {suggestion(guarantee, GUARANTEES)}")
    history = history_of(subject)
    evidence = Evidence(subject._engine, subject._run.cluster.evidence) if isinstance(subject, Simulation) else None
    judgment = judge_guarantee(guarantee, history, evidence)
    verdict = judgment.verdict
    in_progress = len(subject.in_progress) if isinstance(subject, Simulation) else 0
    hint = " To wait for the operations in progress, call run()." if in_progress and verdict == NO_ANSWERS else ""
    is_busy = isinstance(subject, Simulation) and subject.next_event_us is not None
    if guarantee == "convergence" and verdict.word == "violated" and is_busy:
        hint = f" {_advice.IN_FLIGHT}"
    return Verdict(
        *structs.astuple(verdict),
        sentence=sentence(f"check.{verdict.code}", verdict.facts) + hint,
        history=history,
        notes=tuple(map(note_sentence, judgment.notes)),
        in_progress=in_progress,
        _log=subject._run_log() if isinstance(subject, Simulation) else None,
        _guarantee=guarantee,
    )


def history_of(subject: Simulation | History | Iterable[Operation]) -> History:
    """Return what the clients saw. Raises TypeError like ``check``."""
    if isinstance(subject, History):
        return subject
    if isinstance(subject, Simulation):
        return History(subject.scenario.name, subject._run.cluster.history(), unit="us")
    if isinstance(subject, Iterable) and not isinstance(subject, str | bytes):
        operations = list(subject)
        if all(isinstance(operation, Operation) for operation in operations):
            return History("", operations)
    raise TypeError(
        f"Expected a Simulation, one History, or operations, got {type(subject).__name__}. For a run, write"
        ' qs.check(sim). For a file, write: [qs.check(history) for history in qs.read_histories("history.edn")]'
    )


@explained()
def read_histories(path: str | os.PathLike[str], *, initial: WriteId | None = None) -> list[History]:
    """Return the histories in a file, in any format that ``quorumscope check --help`` lists.

    For a folder, return the history of each run of Jepsen or Maelstrom in it. Its ``id`` is the file that was read.

    Args:
        initial: The value that all keys begin with: a whole number, or text. By default, they begin empty, unless the
            file says otherwise. It doesn't apply to a room's log.

    Raises:
        TypeError: The initial value has another type.
        HistoryError: A history can't be read. The message says where and why.
        Refused: The file is a room's log that can't be replayed.
        OSError: The file can't be opened, or the folder has no run.
    """
    initial = plain(initial)
    if initial is not None and type(initial) not in (int, str):
        raise TypeError(f"The initial value must be a whole number or text, got {type(initial).__name__}.")
    histories = []
    for name in history_files(os.fspath(path)):
        with Path(name).open("rb") as file:
            for line, result in read_file(file, name, initial):
                if isinstance(result, HistoryError):
                    result.args = (error_sentence(name, line, result),)
                    raise result
                histories.append(result)
    return histories


@explained('qs.write_history(sim, "history.edn")')
def write_history(simulation: Simulation, path: str | os.PathLike[str]) -> None:
    """Save what the clients saw: as .json, or as .edn for Jepsen. This replaces the file.

    As in Jepsen, an .edn file has its times in nanoseconds, and doesn't name the key if there is only x.

    Raises:
        TypeError: The first argument isn't a simulation.
        ValueError: The name has another ending, or there are no operations to save.
        OSError: The file can't be written.
    """
    if not isinstance(simulation, Simulation):
        raise TypeError(f"Expected a Simulation and then a path, got {type(simulation).__name__} first.")
    if Path(path).suffix not in (".edn", ".json", ".jsonl"):
        raise ValueError(f"{path}: the name has to end in .json, .jsonl, or .edn.")
    history = history_of(simulation)
    if not history.operations:
        raise ValueError("This simulation has no operations to save.")
    is_edn = Path(path).suffix == ".edn"
    lines = write_edn(history.operations) if is_edn else [checks.to_json(history.id, history.operations).decode()]
    Path(path).write_text("".join(f"{line}\n" for line in lines), encoding="utf-8", newline="\n")
