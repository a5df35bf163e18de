"""Check simulations and history files, and say what the verdict means."""

import os
from collections.abc import Iterable
from pathlib import Path
from typing import Literal, TypeAlias, get_args

from msgspec import structs

from engine import checks
from engine.checks import History, HistoryError, Operation
from engine.checks.history import INITIAL, from_state
from quorumscope._simulation import Simulation
from quorumscope._text import Table, as_html, as_text, explained
from webapp.cli.table import operation_rows
from webapp.histories.files import read_file
from webapp.histories.verdicts import verdicts_of, witness_of
from webapp.i18n.catalog import counted, sentence

Condition: TypeAlias = Literal[
    "linearizability",
    "read_your_writes",
    "monotonic_reads",
    "monotonic_writes",
    "writes_follow_reads",
    "convergence",
]


class Verdict(checks.Verdict, frozen=True, kw_only=True):
    """The answer of a check. It is truthy only if the word is ok, so you can ``assert check(sim)``.

    Attributes:
        word: ok, violated, or unknown.
        code: The reason, such as stale_read. ``facts`` has its names and numbers.
        witness: The IDs of the operations that prove a violation, the offending one first.
        sentence: The reason in plain English.
        history: The operations that were checked.
        in_progress: How many operations of the simulation had no outcome yet. They may still change the verdict.
    """

    sentence: str
    history: History
    in_progress: int = 0

    def __bool__(self) -> bool:
        return self.word == "ok"

    def __repr__(self) -> str:
        return f"<Verdict {self._summary()}>"

    def __str__(self) -> str:
        return as_text(*self._description())

    def _repr_html_(self) -> str:
        return as_html(*self._description())

    def _summary(self) -> str:
        count = sum(operation.id != INITIAL for operation in (*self.history.operations, *self.history.failed))
        waiting = f", {self.in_progress} still in progress" if self.in_progress else ""
        return f"{self.word} ({counted(count, 'operation')} checked{waiting}): {self.sentence}"

    def _description(self) -> list[str | Table]:
        notes = (sentence(f"check.note.{note}") for note in self.history.notes)
        rows = operation_rows(self.history, witness_of(self.history, self))
        return [self._summary(), *notes, Table(("Time", "Client", "Operation"), rows)]


def check(subject: Simulation | History | Iterable[Operation], condition: Condition = "linearizability") -> Verdict:
    """Check a simulation as it is now, or a history.

    Reads that failed or are still in progress say nothing, so they don't count. Writes that didn't end with OK may take
    effect at any later time, or never. If no operation has ended with OK, the verdict is unknown.

    Args:
        condition: The condition to check. A history can only be checked for linearizability.

            - linearizability: a single copy of the data could have given all answers (Herlihy and Wing, 1990).
            - read_your_writes, monotonic_reads, monotonic_writes, writes_follow_reads: the session guarantees (Terry et
              al., 1994), for each client and key.
            - convergence: all replicas of each key have the same data.

    Raises:
        TypeError: The subject isn't a simulation, a history, or operations.
        ValueError: The condition is unknown, or it can't be checked on this subject.
    """
    if condition not in get_args(Condition):
        raise ValueError(
            f"Unknown condition {condition!r}. Choose from {', '.join(get_args(Condition))}. To find a lost write, read"
            " its key, and check linearizability."
        )
    history = history_of(subject)
    if condition == "linearizability":
        verdict = checks.most_important(verdicts_of(history), history.operations)
    elif not isinstance(subject, Simulation):
        raise ValueError(f"Only a simulation can be checked for {condition}, because that needs the nodes' versions.")
    elif condition == "convergence":
        verdict = checks.converged(subject.snapshot(), subject.replicas_of)
    elif subject.settings.versions == "vector" and subject.settings.strategy != "leader":
        raise ValueError(f"With version vectors, {condition} can't be checked, because versions have no single order.")
    else:
        verdict = checks.sessions(history.operations)[condition]
    in_progress = len(subject.in_progress) if isinstance(subject, Simulation) else 0
    if condition != "convergence" and all(op.end_us is None or op.id == INITIAL for op in history.operations):
        hint = " To wait for the operations in progress, call run()." if in_progress else ""
        reason = f"No operation has ended with OK, so there’s nothing to check.{hint}"
        return Verdict("unknown", "no_answers", sentence=reason, history=history, in_progress=in_progress)
    reason = sentence(f"check.{verdict.code}", verdict.facts)
    return Verdict(*structs.astuple(verdict), sentence=reason, history=history, in_progress=in_progress)


def history_of(subject: Simulation | History | Iterable[Operation]) -> History:
    """Return what the clients saw. Raises TypeError like ``check``."""
    if isinstance(subject, History):
        return subject
    if isinstance(subject, Simulation):
        seen = (from_state(name, state) for name, state in subject.operations.items())
        return History(subject.scenario.name, [operation for operation in seen if operation], unit="us")
    if isinstance(subject, Iterable) and not isinstance(subject, str | bytes):
        operations = list(subject)
        if all(isinstance(operation, Operation) for operation in operations):
            return History("", operations)
    raise TypeError(
        f"Expected a Simulation, one History, or operations, got {type(subject).__name__}. For a file, write:"
        " [check(history) for history in read_histories(path)]"
    )


@explained()
def read_histories(path: str | os.PathLike[str]) -> list[History]:
    """Return the histories in a file, in any format that ``quorumscope check --help`` lists.

    Raises:
        HistoryError: A history can't be read. The message says where and why.
        Refused: The file is a room's log that can't be replayed.
        OSError: The file can't be opened.
    """
    histories = []
    with Path(path).open("rb") as file:
        for line, found in read_file(file, str(path)):
            if isinstance(found, HistoryError):
                found.args = (f"{path}, line {line}: {sentence(f'check.refused.{found.code}', found.facts)}",)
                raise found
            histories.append(found)
    return histories


def write_history(simulation: Simulation, path: str | os.PathLike[str]) -> None:
    """Save what the clients saw: as .json, or as .edn for Jepsen. This replaces the file.

    As in Jepsen, an .edn file has its times in nanoseconds, and only names the keys if there are several.

    Raises:
        TypeError: The first argument isn't a simulation.
        ValueError: The name has another ending, or there are no operations to save.
        OSError: The file can't be written.
    """
    if not isinstance(simulation, Simulation):
        raise TypeError(f"Expected a Simulation and then a path, got {type(simulation).__name__} first.")
    if Path(path).suffix not in (".edn", ".json", ".jsonl"):
        raise ValueError(f"{path}: the name has to end in .json, .jsonl, or .edn.")
    # The library takes a moment to load.
    from webapp.histories.jepsen import write_edn

    history = history_of(simulation)
    if not history.operations:
        raise ValueError("This simulation has no operations to save.")
    is_edn = Path(path).suffix == ".edn"
    lines = write_edn(history.operations) if is_edn else [checks.to_json(history.id, history.operations).decode()]
    Path(path).write_text("".join(f"{line}\n" for line in lines), encoding="utf-8")
