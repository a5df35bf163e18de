"""``quorumscope run`` and ``quorumscope scenarios``: run a scenario or a log, and list the scenarios."""

import math
import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path

import click
import msgspec

from engine import SCENARIOS
from engine.changes import Change, GoalState, MeasureState, NoteState, OperationState, StaleReadState, VerdictState
from engine.checks import from_changes
from engine.commands import Configure
from engine.outcomes import Refused
from engine.simulation import SEED_MAX
from webapp.cli.console import Progress, fail
from webapp.cli.table import aligned, run_rows
from webapp.histories.files import facts_of_stop
from webapp.histories.jepsen import write_edn
from webapp.histories.shiviz import write_shiviz
from webapp.i18n.catalog import explain, narrate, sentence
from webapp.rooms import replay
from webapp.rooms.figure_options import parse_settings
from webapp.rooms.run import Run
from webapp.rooms.scenarios import row_of
from webapp.store.log_file import LogFileError, read_log
from webapp.store.log_store import Entry, RoomRow


@click.command()
@click.argument("what", metavar="SCENARIO|LOG")
@click.option("--until", metavar="MS", type=click.FloatRange(0, 1e9), help="Stop at this virtual time, in ms.")
@click.option("--seed", type=click.IntRange(0, SEED_MAX), help="The random seed of a scenario. [default: 1]")
@click.option("--set", "settings", metavar="NAME=VALUE", multiple=True, help="Change a setting, such as w=1.")
@click.option("--digest", is_flag=True, help="Print only the run's digest.")
@click.option("--json", "as_json", is_flag=True, help="Print all changes as JSON lines.")
@click.option("--edn", "export", flag_value="edn", help="Print the history of operations for Jepsen.")
@click.option("--shiviz", "export", flag_value="shiviz", help="Print all messages for ShiViz.")
def run(
    what: str,
    until: float | None,
    seed: int | None,
    settings: tuple[str, ...],
    digest: bool,
    as_json: bool,
    export: str | None,
) -> None:
    """Run a scenario or a room's log.

    This prints what happens, step by step. The run uses virtual time, so it's as fast as your computer. The same
    scenario, seed, and settings give the same run on every computer. To compare runs, print their digests.

    --set changes a setting before the run starts. You can use it several times. The settings include n, w, r,
    strategy (client, coordinator, leader), versions (counter, ask, clock, vector), read_repair (off, async,
    blocking), sloppy, and latency. Times are in microseconds. For all settings, see the command `configure` in
    docs/PROTOCOL.md.

    \b
      quorumscope run sleeping-node
      quorumscope run sleeping-node --set w=1 --set r=1 --seed 7
      quorumscope export ROOM > room.jsonl; quorumscope run room.jsonl --json
      quorumscope run sleeping-node --edn | quorumscope check -
    """
    row, entries = _source(what, seed)
    if until is not None and math.isnan(until):
        fail("--until must be a number.")  # NaN isn't outside of any range, so click accepts it.
    until_us = None if until is None else round(until * 1000)
    with replaying(what, row, settings_from(settings)) as played, Progress("Running", len(entries)) as progress:
        watched = progress.over(entries)
        changes = replay.stream(row, watched, until_us, played)
        if digest:
            click.echo(replay.replay(row, watched, until_us=until_us, run=played).digest())
        elif export:
            for line in write_edn(from_changes(changes)) if export == "edn" else write_shiviz(changes):
                click.echo(line)
        elif as_json:
            for change in changes:
                # These aren't part of the run. The digest doesn't include them either.
                if not isinstance(change.fields, VerdictState | StaleReadState | GoalState | MeasureState):
                    sys.stdout.buffer.write(msgspec.json.encode(change) + b"\n")
        else:
            print_run(changes)


def print_run(changes: Iterable[Change]) -> None:
    """Print the narration of a run, and then the table of its operations."""
    operations: dict[str, OperationState] = {}
    for change in changes:
        if isinstance(change.fields, NoteState):
            click.echo(f"{change.at_us / 1000:12.3f} ms  {narrate(change.fields.code, change.fields.facts)}")
        elif isinstance(change.fields, OperationState):
            operations[change.id] = change.fields
    if operations:
        click.echo("\n".join(["", sentence("operations.title"), *aligned(run_rows(operations.values()))]))


@contextmanager
def replaying(file: str, row: RoomRow, settings: Configure | None = None) -> Iterator[Run]:
    """Provide a run for replaying a log. If the log is invalid, exit with an error message.

    Afterward, print a warning if the log is from an older version, and this one couldn't replay all of it.
    """
    try:
        run = Run(row, settings)
        yield run
    except Refused as refused:
        fail(f"{file}: {explain(refused)}")
    except msgspec.ValidationError as error:
        fail(f"{file}: the log has an unknown command: {error}")
    if run.stopped:
        click.echo(f"{file}: {sentence('older.stopped', facts_of_stop(run.stopped))}", err=True)


def _source(what: str, seed: int | None) -> tuple[RoomRow, list[Entry]]:
    if what in SCENARIOS:
        return row_of(what, 1 if seed is None else seed), []
    if not Path(what).is_file():
        fail(f"{what!r} is neither a scenario (`quorumscope scenarios` lists them) nor a file")
    if seed is not None:
        fail("--seed only works with a scenario. A log has its own seed.")
    try:
        with Path(what).open("rb") as file:
            return read_log(file, what)
    except (LogFileError, OSError) as error:
        fail(str(error))


def settings_from(options: Iterable[str]) -> Configure:
    """Return the settings from ``--set``. If one is invalid, exit with an error message."""
    try:
        return parse_settings(options)
    except Refused as refused:
        fail(explain(refused).replace("settings.", "--set ", 1).replace("settings: ", "--set: ", 1))


@click.command()
@click.option("--json", "as_json", is_flag=True, help="Print a JSON array with their names, titles, and claims.")
def scenarios(as_json: bool) -> None:
    """List the scenarios, and what each one shows. To run one, use `quorumscope run NAME`."""
    if as_json:
        told = [{"name": one.name, "title": one.title, "claim": one.claim} for one in SCENARIOS.values()]
        click.echo(msgspec.json.format(msgspec.json.encode(told), indent=2).decode())
        return
    width = max(map(len, SCENARIOS))
    for scenario in SCENARIOS.values():
        click.echo(f"{scenario.name:{width}}  {scenario.claim}")
