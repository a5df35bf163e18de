"""``quorumscope check``: is a history linearizable, and does a run keep a guarantee?"""

import io
import sys
from collections.abc import Iterator
from pathlib import Path
from shlex import quote
from typing import TYPE_CHECKING

import click
import msgspec

from engine.checks import History, HistoryError, Verdict
from engine.checks.formats import parse_value
from engine.checks.history import WriteId, op_json
from engine.model.changes import Change
from engine.model.guarantees import JudgedGuarantee
from engine.model.outcomes import Refused
from webapp.cli.console import OneOf, ProgressBar, json_option, loads_protocols, warn
from webapp.cli.status import Status, overall, status_help
from webapp.histories import verdicts
from webapp.histories.files import history_files, read_file
from webapp.histories.guarantees import GUARANTEES, Evidence, judge_guarantee
from webapp.i18n.catalog import explain, sentence

if TYPE_CHECKING:
    from webapp.runs.run import Run

STDIN = "-"


@click.command(
    epilog=status_help(
        ok="all histories are ok",
        violated="a history violates the guarantee",
        unknown="a verdict is unknown",
        cannot_run="your --protocol crashed",
    )
)
@click.argument(
    "paths", metavar="FILE|SCENARIO...", nargs=-1, required=True, type=click.Path(readable=False, allow_dash=True)
)
@click.option("--guarantee", type=OneOf(GUARANTEES), default="linearizability", show_default=True)
@click.option("--initial", metavar="VALUE", default="", help="The value that all keys begin with: a number, or text.")
@json_option
@loads_protocols
def check(paths: tuple[str, ...], guarantee: JudgedGuarantee, initial: str, as_json: bool) -> None:
    """Check whether a history or a run keeps a guarantee. By default, that's linearizability.

    A history is linearizable if one order of all its operations explains every answer: each operation takes effect
    at some moment between its start and its end, and each read returns the latest write. So clients can't tell the
    system from a single copy of the data. If there's no such order, you get the operations that prove it.

    FILE can be any of these, also compressed with gzip. Use - for standard input:

    \b
      history.edn, history.txt,  from Jepsen, Maelstrom, or Knossos, also
      or jepsen.log              with the events as JSON
      an HTML picture            from Porcupine, as in the labs of MIT 6.5840
      a room's log               from `quorumscope export`
      a drawing                  A: |--Wx1--|  |--Wx2--|
                                 B:      |----Rx1----|
      JSON lines                 one history per line:

    \b
      {"id": "h1", "ops": [
        {"client": 0, "op": "w", "value": 7, "start": 0, "end": 5},
        {"client": 1, "op": "r", "value": null, "start": 6, "end": 9}]}

    Most other guarantees depend on what the nodes have stored, so they need a room's log, or the name of a scenario.

    For a folder, such as store/latest or all of store, it checks each run of Jepsen or Maelstrom in it, and names the
    file that it read.

    In JSON, "op" is r, w, d, cas (with the value [old, new]), or append. Times are whole numbers in any unit, and
    operations whose times touch are concurrent. A read's value null is the initial value, which "initial" can change.
    "end" is null if the client never got an answer. "type" can say how an operation ended: ok, fail (it definitely
    didn't happen), or info (no one knows). "key" names one of several registers. A delete (d) has the value null. The
    end of a TTL is a delete without an end, whose "expires" is the position of its write in "ops", counted from 0.

    The verdict is ok, violated, or unknown, and says how many operations it covers. It's unknown if there are too many
    possible orders to check them all, or if no operation succeeded. A history gets no verdict if one of its events
    can't be read, if it has no operations, or if it isn't about registers. The others are still checked.
    """
    statuses: set[Status] = set()
    files: list[str] = []
    for path in paths:
        try:
            files += history_files(path) if path != STDIN else [path]
        except OSError as error:
            statuses.add(_complain(str(error)))

    sizes = [Path(file).stat().st_size for file in files if Path(file).is_file()]
    with ProgressBar("Checking", sum(sizes)) as progress:
        for file in files:
            try:
                statuses.update(_check_file(file, guarantee, parse_value(initial), as_json, progress))
            except Refused as refused:
                warn(f"{file}: {explain(refused, with_field=False)}")
                statuses.add(Status.of_refusal(refused.code))
    sys.exit(overall(statuses))


def _complain(why: str) -> Status:
    """Print an error, and return the exit status."""
    warn(why)
    return Status.BAD_INPUT


def _check_file(
    file: str, guarantee: JudgedGuarantee, initial: WriteId | None, as_json: bool, progress: ProgressBar
) -> Iterator[Status]:
    """Print the verdict on each history in a file, and yield its status. Raises Refused for a log."""
    evidence: Evidence | None = None

    def keep_evidence(run: Run, changes: list[Change]) -> None:
        nonlocal evidence
        run.raise_if_protocol_failed()
        evidence = Evidence(run.first.simulation, changes)

    has_size = Path(file).is_file()
    bytes_read = 0
    stream = _open(file)
    if stream is None:
        yield Status.BAD_INPUT
        return
    with stream:
        for line, history in read_file(stream, file, initial, keep_evidence):
            if isinstance(history, HistoryError):
                yield _complain(verdicts.error_sentence(file, line, history))
                continue
            try:
                judgment = judge_guarantee(guarantee, history, evidence)
            except ValueError as error:
                advice = "" if evidence else " Name a room's log or a scenario, or leave out --guarantee."
                yield _complain(f"{file}: --guarantee: {error}{advice}")
                return
            if as_json:
                _print_json(history, judgment)
            else:
                _print_text(history, judgment)
            yield Status.of(judgment.verdict.word)
            if has_size:
                progress.advance(stream.tell() - bytes_read)
                bytes_read = stream.tell()


def _open(file: str) -> io.BufferedReader | None:
    """Open a file, standard input, or the log of a scenario. If that fails, say so, and return None."""
    if file == STDIN:
        # ``sys.stdin`` may be in text mode.
        return open(0, "rb", closefd=False)
    if Path(file).exists():
        try:
            return Path(file).open("rb")
        except OSError as error:
            warn(f"{file}: {error.strerror}.")
            return None

    # Files don't need these, which take longer to import than most histories take to check.
    from engine import SCENARIOS
    from webapp.cli.options import neither_scenario_nor_file
    from webapp.runs.scenarios import row_of
    from webapp.store.log_file import write_log

    if file not in SCENARIOS:
        warn(neither_scenario_nor_file(file))
        return None
    return io.BufferedReader(io.BytesIO(b"".join(write_log(row_of(file, 1), []))))


def _print_json(history: History, judgment: verdicts.Judgment) -> None:
    verdict = judgment.verdict
    answer = {
        "id": click.format_filename(history.id) if isinstance(history.id, str) else history.id,
        "verdict": verdict.word,
        "reason": _reason(verdict),
        **msgspec.structs.asdict(judgment.coverage),
        "notes": [verdicts.note_sentence(note) for note in judgment.notes],
        "keys": {key: key_verdict.word for key, key_verdict in judgment.keys.items()},
        "witness": [{"id": op.id} | op_json(op) for op in verdicts.witness_of(history, verdict)],
    }
    sys.stdout.buffer.write(msgspec.json.encode(answer) + b"\n")


def _print_text(history: History, judgment: verdicts.Judgment) -> None:
    """Print the verdict and its notes. For each key that isn't ok, print why, and the operations that prove it."""
    verdict = judgment.verdict
    click.echo(f"{history.id}: {verdict.word} ({verdicts.covered(judgment.coverage)})")
    for note in judgment.notes:
        text = verdicts.note_sentence(note)
        if note.code == "other_initial":
            text += f" To check that, add --initial {quote(str(note.facts['value']))}"
        click.echo(f"  {text}")

    if verdict.code == "no_answers" or (verdict.word != "ok" and not judgment.keys):
        click.echo(f"  {_reason(verdict)}")
    elif verdict.word != "ok":
        witnesses = verdicts.witnesses_of(history, judgment.keys)
        rows_of = verdicts.row_maker(history)
        for key, key_verdict in judgment.keys.items():
            # A note has named the keys on which nothing succeeded.
            if key_verdict.word != "ok" and key_verdict.code != "no_answers":
                rows = rows_of(witnesses.get(key, []))
                table = [f"    {line}" for line in verdicts.aligned(rows)]
                click.echo("\n".join(["", f"  {_reason(key_verdict)}", *table]))


def _reason(verdict: Verdict) -> str:
    return sentence(f"check.{verdict.code}", verdict.facts)
