"""``quorumscope check``: is a history linearizable?"""

import sys
from collections.abc import Iterator
from pathlib import Path
from typing import IO

import click
import msgspec

from engine.checks import History, HistoryError, Verdict, from_changes, most_important
from engine.checks.history import op_json
from webapp.cli.console import Progress, fail
from webapp.cli.run import replaying
from webapp.cli.table import aligned, operation_rows
from webapp.histories import Found
from webapp.histories.files import read_file
from webapp.histories.verdicts import verdicts_of, witness_of
from webapp.i18n.catalog import sentence
from webapp.rooms import replay
from webapp.store.log_file import LogFileError, read_log

STDIN = "-"


@click.command()
@click.argument(
    "files", metavar="FILE...", nargs=-1, required=True, type=click.Path(exists=True, dir_okay=False, allow_dash=True)
)
@click.option("--json", "as_json", is_flag=True, help="Print JSON lines.")
@click.option("--exit-code", is_flag=True, help="Exit with status 1 if a history is violated, for CI.")
def check(files: tuple[str, ...], as_json: bool, exit_code: bool) -> None:
    """Check whether histories are linearizable.

    A history is linearizable if one order of all its operations explains every answer: each operation takes effect
    at some moment between its start and its end, and each read returns the latest write. So clients can't tell the
    system from a single copy of the data. If there's no such order, you get the operations that prove it.

    FILE can be any of these, also compressed with gzip. Use - for standard input:

    \b
      history.edn or jepsen.log  from Jepsen, Maelstrom, or Knossos
      an HTML picture            from Porcupine, as in the labs of MIT 6.5840
      a room's log               from `quorumscope export`
      a drawing                  A: |--Wx1--|  |--Wx2--|
                                 B:      |----Rx1----|
      JSON lines                 one history per line:

    \b
      {"id": "h1", "ops": [
        {"client": 0, "op": "w", "value": 7, "start": 0, "end": 5},
        {"client": 1, "op": "r", "value": null, "start": 6, "end": 9}]}

    In JSON, "op" is r, w, cas (with the value [old, new]), or append. Times are whole numbers in any unit, and
    operations whose times touch are concurrent. A read's value null is the initial value, which "initial" can change.
    "end" is null if the client never got an answer. "type" can say how an operation ended: ok, fail (it definitely
    didn't happen), or info (no one knows). "key" names one of several registers.

    The verdict is ok, violated, or unknown. It's unknown if there are too many possible orders to check them all.

    Exit status: 0, or 2 if something couldn't be read. The other histories are still checked.
    """
    status = 0
    with Progress("Checking", sum(Path(file).stat().st_size for file in files if file != STDIN)) as progress:
        for file in files:
            for line, history in _histories(file, progress):
                if isinstance(history, HistoryError):
                    reason = sentence(f"check.refused.{history.code}", history.facts)
                    click.echo(f"quorumscope: {file}, line {line}: {reason}", err=True)
                    status = 2
                elif _print_verdict(history, as_json) == "violated" and exit_code:
                    status = max(status, 1)
    sys.exit(status)


def _print_verdict(history: History, as_json: bool) -> str:
    verdicts = verdicts_of(history)
    verdict = most_important(verdicts, history.operations)
    if as_json:
        answer = {
            "id": history.id,
            "verdict": verdict.word,
            "reason": _reason(verdict),
            "keys": {key: one.word for key, one in verdicts.items()},
            "witness": [{"id": op.id} | op_json(op) for op in witness_of(history, verdict)],
        }
        sys.stdout.buffer.write(msgspec.json.encode(answer) + b"\n")
        return verdict.word
    click.echo(f"{history.id}: {verdict.word}")
    for note in history.notes:
        click.echo(f"  {sentence(f'check.note.{note}')}")
    for one in verdicts.values():
        if one.word == "ok":
            continue
        click.echo(f"\n  {_reason(one)}")
        for row in aligned(operation_rows(history, witness_of(history, one))):
            click.echo(f"    {row}")
    return verdict.word


def _reason(verdict: Verdict) -> str:
    return sentence(f"check.{verdict.code}", verdict.facts)


def _histories(file: str, progress: Progress) -> Iterator[Found]:
    """Yield the histories in a file. If the file can't be read, that's reported like an error in a history."""
    done = 0
    # ``sys.stdin`` may be in text mode.
    with open(0, "rb", closefd=False) if file == STDIN else Path(file).open("rb") as raw:
        for found in read_file(raw, file, _of_log):
            yield found
            if file != STDIN:
                progress.advance(raw.tell() - done)
                done = raw.tell()


def _of_log(log: IO[bytes], file: str) -> History:
    """Return the history of a room's clients."""
    try:
        row, entries = read_log(log, file)
    except (LogFileError, OSError) as error:
        fail(str(error))
    with replaying(file, row) as run:
        return History(file, from_changes(replay.stream(row, entries, run=run)), unit="us")
