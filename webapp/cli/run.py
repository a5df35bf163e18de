"""``quorumscope run`` and ``quorumscope scenarios``: run a scenario or a log, and list the scenarios."""

import math
import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import click
import msgspec

from engine import SCENARIOS
from engine.changes import Change, GoalState, MeasureState, NoteState, OperationState, StaleReadState, VerdictState
from engine.checks import from_changes
from engine.commands import Configure
from engine.outcomes import Refused, invalid
from engine.simulation import SEED_MAX
from webapp.cli.console import Progress, fail
from webapp.cli.table import aligned, run_rows
from webapp.histories.files import facts_of_stop
from webapp.i18n.catalog import narrate, sentence
from webapp.rooms import replay
from webapp.rooms.run import Run
from webapp.rooms.scenarios import row_of
from webapp.store.log_file import LogFileError, read_log
from webapp.store.log_store import Entry, RoomRow


class Milliseconds(click.FloatRange):
    """A time in milliseconds. NaN isn't less than any limit, so click alone would accept it."""

    def __init__(self) -> None:
        super().__init__(0, 1e9)

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> float:
        found: float = super().convert(value, param, ctx)
        if math.isnan(found):
            self.fail(f"{value!r} isn't a number.", param, ctx)
        return found


@click.command()
@click.argument("what", metavar="SCENARIO|LOG")
@click.option(
    "--until", "until_ms", metavar="MS", type=Milliseconds(), help="Stop at this virtual time, in milliseconds."
)
@click.option("--seed", type=click.IntRange(0, SEED_MAX), help="The random seed of a scenario. [default: 1]")
@click.option("--set", "settings", metavar="NAME=VALUE", multiple=True, help="Change a setting, such as w=1.")
@click.option("--digest", is_flag=True, help="Print only the run's digest.")
@click.option("--json", "as_json", is_flag=True, help="Print all changes as JSON lines.")
@click.option("--edn", "export", flag_value="edn", help="Print the history of operations for Jepsen.")
@click.option("--shiviz", "export", flag_value="shiviz", help="Print all messages for ShiViz.")
def run(
    what: str,
    until_ms: float | None,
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
    until_us = None if until_ms is None else round(until_ms * 1000)
    with replaying(what, row, parse_settings(settings)) as played, Progress("Running", len(entries)) as progress:
        watched = progress.over(entries)
        if digest:
            click.echo(replay.replay(row, watched, until_us=until_us, run=played).digest())
            return
        changes = replay.stream(row, watched, until_us, played)
        if export:
            _export(export, changes)
            return
        operations: dict[str, OperationState] = {}
        for change in changes:
            if isinstance(change.fields, VerdictState | StaleReadState | GoalState | MeasureState):
                continue  # not part of the run; the digest doesn't include them either
            if as_json:
                sys.stdout.buffer.write(msgspec.json.encode(change) + b"\n")
            elif isinstance(change.fields, NoteState):
                text = narrate(change.fields.code, change.fields.facts)
                click.echo(f"{change.at_us / 1000:12.3f} ms  {text}")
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
        field = f"{refused.field}: " if refused.field else ""
        fail(f"{file}: {field}{sentence(f'refused.{refused.code}', refused.facts)}")
    except msgspec.ValidationError as error:
        fail(f"{file}: the log has an unknown command: {error}")
    if run.stopped:
        click.echo(f"{file}: {sentence('older.stopped', facts_of_stop(run.stopped))}", err=True)


def _export(form: str, changes: Iterable[Change]) -> None:
    # Imported here because most runs don't need them.
    from webapp.histories.jepsen import write_edn
    from webapp.histories.shiviz import write_shiviz

    for line in write_edn(from_changes(changes)) if form == "edn" else write_shiviz(changes):
        click.echo(line)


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


def parse_settings(settings: tuple[str, ...]) -> Configure:
    """Return the settings from ``--set``."""
    asked: dict[str, str | int | bool] = {"type": "configure"}
    for setting in settings:
        name, equals, value = setting.partition("=")
        if not equals or name not in Configure.__struct_fields__:
            fail(f"--set {setting!r} is not NAME=VALUE; the names are {', '.join(Configure.__struct_fields__)}")
        words: dict[str, bool] = {"true": True, "on": True, "false": False, "off": False}
        is_switch = name in ("sloppy", "follower_reads")
        asked[name] = words.get(value, value) if is_switch else int(value) if value.lstrip("-").isdigit() else value
    try:
        return msgspec.convert(asked, Configure)
    except msgspec.ValidationError as error:
        refused = invalid(error)
        fail(f"--set {refused.field}: {sentence('refused.invalid', refused.facts)}")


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
