"""``quorumscope run``, ``scenarios``, and ``find``: run a scenario or a log, or find a run that goes wrong."""

import math
import re
import sys
from collections.abc import Callable, Iterable
from functools import partial
from itertools import groupby
from pathlib import Path
from string import ascii_uppercase
from typing import get_args

import click
import msgspec
from msgspec import structs

from engine import SCENARIOS
from engine.checks import from_changes
from engine.checks.formats.jepsen import write_edn
from engine.checks.guarantees import NEEDS, missing, rules_for
from engine.cluster import first_settings
from engine.counterexamples import (
    FAULT_KINDS,
    FAULTS_DEFAULT,
    RUNS_DEFAULT,
    Counterexample,
    SearchResult,
    SearchSpace,
    search,
)
from engine.counterexamples.space import FaultKind, Program
from engine.model import commands
from engine.model.changes import (
    BrokenGuaranteeState,
    Change,
    GoalState,
    LineState,
    MeasureState,
    NoteState,
    OperationState,
    ReadReportState,
    SessionState,
    StaleReadState,
    VerdictState,
    WriteReportState,
    is_logged_again,
    operations_in,
)
from engine.model.commands import Configure, OperationCommand
from engine.model.guarantees import SearchableGuarantee
from engine.model.outcomes import Refused
from engine.model.settings import NODES_MAX, named
from engine.model.spelling import nearest
from webapp.cli.console import (
    OneOf,
    ProgressBar,
    fail,
    json_option,
    loads_protocols,
    settings_or_fail,
    warn,
)
from webapp.cli.options import (
    neither_scenario_nor_file,
    refusal_of_option,
    seed_option,
    takes_player_options,
    takes_settings,
)
from webapp.cli.status import Status, status_help
from webapp.histories.shiviz import write_shiviz
from webapp.histories.verdicts import aligned, note_sentence, violation_sentence
from webapp.i18n.catalog import ENGLISH, counted, narrate, sentence
from webapp.player import images
from webapp.player.files import standalone_page
from webapp.player.options import PlayerOptions
from webapp.player.standalone import Playable, ShownVerdict, shown_counterexample
from webapp.runs import replay
from webapp.runs.operation_rows import run_rows
from webapp.runs.run import Run
from webapp.runs.scenarios import log_of, row_of, text_of
from webapp.store.log_file import LogFileError, read_log, write_log
from webapp.store.log_store import Entry, RoomRow

html_option = click.option(
    "--html", type=click.Path(dir_okay=False, path_type=Path), help="Also save the run as a page that plays offline."
)


def _checked_output(_context: click.Context, _option: click.Parameter, path: Path | None) -> Path | None:
    """Refuse an unknown format. --html has always taken any name, so it can't be an alias of --output."""
    if path and path.suffix.casefold() not in (*images.IMAGE_SUFFIXES, *images.PAGE_SUFFIXES):
        raise click.BadParameter(images.WRONG_SUFFIX)
    return path


output_option = click.option(
    "-o",
    "--output",
    type=click.Path(dir_okay=False, path_type=Path),
    callback=_checked_output,
    help="Also save the run as .png, .svg, .gif, or .html. Images need Playwright, and Chrome, Edge, or Chromium.",
)


@click.command(
    epilog=status_help(ok="it has run. For a verdict, use `quorumscope check`", cannot_run="your --protocol crashed")
)
@click.argument("what", metavar="SCENARIO|LOG")
@click.option("--until", metavar="MS", type=click.FloatRange(0, 1e9), help="Stop at this virtual time, in ms.")
@takes_settings
@seed_option
@click.option("--digest", is_flag=True, help="Print only the run's digest.")
@click.option("--json", "as_json", is_flag=True, help="Print all changes as JSON lines.")
@click.option("--edn", "export", flag_value="edn", help="Print the history of operations for Jepsen.")
@click.option("--shiviz", "export", flag_value="shiviz", help="Print all messages for ShiViz.")
@html_option
@output_option
@takes_player_options
@loads_protocols
def run(
    what: str,
    until: float | None,
    seed: int | None,
    settings: Configure,
    nodes: int | None,
    digest: bool,
    as_json: bool,
    export: str | None,
    html: Path | None,
    output: Path | None,
    player: PlayerOptions,
) -> None:
    """Run a scenario or a room's log.

    This prints what happens, step by step. The run uses virtual time, so it's as fast as your computer. The same
    scenario, seed, and settings give the same run on every computer. To compare runs, print their digests.

    --set changes a setting before the run starts. You can use it several times. The settings include n, w, r,
    strategy (client, coordinator, leader), versions (counter, ask, clock, vector), read_repair (off, async,
    blocking), sloppy, and latency. Times are in microseconds. For all settings, see
    /docs/reference/python/#configure.

    \b
      quorumscope run sleeping-node
      quorumscope run sleeping-node --w 1 --r 1 --set read_repair=off --seed 7
      quorumscope run sleeping-node --html slide.html
      quorumscope run sleeping-node -o figure.svg --view spacetime
      quorumscope export ROOM > room.jsonl; quorumscope run room.jsonl --json
      quorumscope run sleeping-node --edn | quorumscope check -
    """
    if sum(map(bool, (digest, as_json, export))) > 1:
        fail("Use only one of --digest, --json, --edn, and --shiviz.")
    row, entries = _source(what, seed, nodes)
    for option, path in ("--html", html), ("--output", output):
        if path and what not in SCENARIOS and path.resolve() == Path(what).resolve():
            fail(f"{option} would overwrite the log. Choose another file.")
    if until is not None and math.isnan(until):
        fail("--until must be a number.")  # NaN isn't outside of any range, so click accepts it.
    until_us = None if until is None else round(until * 1000)
    try:
        played = Run(row, settings)
        with ProgressBar("Running", len(entries)) as progress:
            counted_entries = progress.over(entries)
            changes = replay.stream(row, counted_entries, until_us, played)
            if digest:
                click.echo(replay.replay(row, counted_entries, until_us=until_us, run=played).digest())
            elif export:
                lines = write_edn(from_changes(changes)) if export == "edn" else write_shiviz(changes)
                for line in lines:
                    click.echo(line)
            elif as_json:
                _print_changes(changes)
            else:
                print_run(changes)
        for path in filter(None, (html, output)):
            _save_run(path, Playable(row, entries, played.now_us, partial(Run, row, settings)), player)
        for note in played.notes:
            warn(f"{what}: {note_sentence(note)}")
        played.raise_if_protocol_failed()
    except Refused as refused:
        fail(f"{what}: {refusal_of_option(refused)}", Status.of_refusal(refused.code))
    except msgspec.ValidationError as error:
        fail(f"{what}: the log has an unknown command: {error}")


def _print_changes(changes: Iterable[Change]) -> None:
    """Print changes as JSON lines."""
    # These aren't part of the run. The digest doesn't include them either.
    results_of_checks = (
        VerdictState,
        StaleReadState,
        ReadReportState,
        WriteReportState,
        BrokenGuaranteeState,
        SessionState,
        GoalState,
        MeasureState,
    )
    for change in changes:
        if not isinstance(change.fields, results_of_checks):
            sys.stdout.buffer.write(msgspec.json.encode(change) + b"\n")


def print_run(changes: Iterable[Change]) -> None:
    """Print the narration of a run, and then the table of its operations."""
    operations: dict[str, OperationState] = {}
    for at_us, changes_then in groupby(changes, key=lambda change: change.at_us):
        moment = list(changes_then)
        for change in moment:
            for text in _texts_of(change, moment):
                click.echo(f"{at_us / 1000:12.3f} ms  {text}")
            operations |= operations_in([change])
    if operations:
        click.echo("\n".join(["", sentence("operations.title"), *aligned(run_rows(operations.values()))]))


def _texts_of(change: Change, moment: list[Change]) -> list[str]:
    """Return the lines about one of a moment's changes."""
    match change.fields:
        case NoteState() as note if is_logged_again(note, moment):
            return [sentence("log.retried", note.facts)]
        case NoteState() as note:
            return [narrate(note.code, note.facts)]
        case LineState() as line:
            return _console_texts(line)
        case _:
            return []


def _console_texts(line: LineState) -> list[str]:
    """Return what was typed, or once the line is finished, its reply and our note."""
    if not line.is_finished:
        return [f"{line.prompt} {line.text}"]
    texts = line.reply.splitlines()
    if line.note:
        label = "Not run." if line.shape == "not_run" else "Note:"
        note = sentence(f"console.note.{line.note}", line.facts)
        texts.append(f"{label} {note}")
    return texts


def _source(what: str, seed: int | None, nodes: int | None) -> tuple[RoomRow, list[Entry]]:
    """Return the log to run: a new one for a scenario's name, or the one in a file. Otherwise, exit with an error."""
    if what in SCENARIOS:
        row = row_of(what, 1 if seed is None else seed)
        if nodes and nodes > NODES_MAX:
            fail(f"--nodes: The limit is {NODES_MAX}.")
        scenario = text_of(structs.replace(SCENARIOS[what], nodes=nodes)) if nodes else what
        return structs.replace(row, scenario=scenario), []
    if not Path(what).is_file():
        fail(neither_scenario_nor_file(what))
    if seed is not None or nodes:
        fail(f"--{'nodes' if nodes else 'seed'} only works with a scenario. A log has its own.")
    try:
        with Path(what).open("rb") as file:
            return read_log(file, what)
    except (LogFileError, OSError) as error:
        fail(str(error))


@click.command()
@click.option("--json", "as_json", is_flag=True, help="Print a JSON array with their names, titles, and claims.")
def scenarios(as_json: bool) -> None:
    """List the scenarios, and what each one shows. To run one, use `quorumscope run NAME`."""
    if as_json:
        summaries = [
            {"name": scenario.name, "title": scenario.title, "claim": scenario.claim} for scenario in SCENARIOS.values()
        ]
        click.echo(msgspec.json.format(msgspec.json.encode(summaries), indent=2).decode())
        return
    width = max(map(len, SCENARIOS))
    for scenario in SCENARIOS.values():
        click.echo(f"{scenario.name:{width}}  {scenario.claim}")


@click.command(
    epilog=status_help(
        ok="no run of this search violates the guarantee",
        violated="there's a counterexample",
        unknown="the search stopped at --max-runs",
        cannot_run="your --protocol crashed",
    )
)
@takes_settings
@click.option("--guarantee", type=OneOf(get_args(SearchableGuarantee)), default="linearizability", show_default=True)
@click.option("--operations", help='Such as "Ada writes apple, Ben reads". [default: a few short sequences]')
@click.option(
    "--fault",
    "faults",
    type=OneOf(FAULT_KINDS),
    multiple=True,
    default=SearchSpace().faults,
    help="A kind of fault to try. You can use it several times. [default: all but wipe]",
)
@click.option(
    "--max-faults", type=click.IntRange(0, 100), help=f"By default, {FAULTS_DEFAULT}, except in known violations."
)
@click.option("--max-runs", type=click.IntRange(1), default=RUNS_DEFAULT, show_default=True)
@seed_option
@click.option("--log", type=click.Path(dir_okay=False, path_type=Path), help="Save the counterexample's log.")
@html_option
@output_option
@takes_player_options
@json_option
@loads_protocols
def find(
    nodes: int | None,
    settings: Configure,
    guarantee: SearchableGuarantee,
    operations: str | None,
    faults: tuple[FaultKind, ...],
    max_faults: int | None,
    max_runs: int,
    seed: int | None,
    log: Path | None,
    html: Path | None,
    output: Path | None,
    player: PlayerOptions,
    as_json: bool,
) -> None:
    """Find a run that violates a guarantee.

    Clients run a few operations, one after another. The search first tries the known ways to violate the guarantee.
    Then it tries the operations without faults, with each single fault, with each pair, and so on. Once there are too
    many runs for that, it tries random ones. A counterexample says whether it has the fewest faults for these
    operations and this seed. Each of these is one fault:

    \b
      loss        a message is dropped during an operation
      delay       a request arrives after its operation, or after a later one
      link_delay  from some request on, a link holds all messages until the end
      node_delay  the same, for all messages to a node
      crash       a node is down during one operation
      partition   a node is split off until the last operation ends
      reroute     an operation goes to another node than its client would pick
      skew        a clock is 10 s ahead
      wipe        a node loses its disk after an operation

    By default, there are three nodes, n is all of them, and w and r are majorities.
    `quorumscope run --help` explains --set.

    In --operations, a client reads, writes VALUE, or deletes. For a compare-and-set, it claims VALUE if there is none,
    or swaps OLD for NEW. With a counter, it increments. With a set, it adds ITEM, removes ITEM, or clears.

    Finding nothing doesn't prove that the settings are safe. For the exact limits, see /docs/guides/python/.

    \b
      quorumscope find --n 3 --w 1 --r 1 --log stale.jsonl
      quorumscope find --set versions=clock --guarantee no_lost_writes
      quorumscope find --fault loss --fault wipe
    """
    if nodes and nodes > NODES_MAX:
        fail(f"--nodes: The limit is {NODES_MAX}.")
    space = SearchSpace(
        nodes=nodes or settings.n or 3,
        settings=settings,
        guarantee=guarantee,
        operations=() if operations is None else parse_operations(operations),
        faults=faults,
        seed=1 if seed is None else seed,
    )
    site = settings_or_fail().address
    result = _search_or_fail(space, max_faults, max_runs)
    _print_result(space, result, site, as_json)
    if result.counterexample and log:
        _save_log(result.counterexample, log)
    if result.counterexample:
        for path in filter(None, (html, output)):
            _save_counterexample(result.counterexample, space.guarantee, path, player)
    sys.exit({"found": Status.VIOLATED, "out_of_runs": Status.UNKNOWN}.get(result.status, Status.OK))


def _search_or_fail(space: SearchSpace, max_faults: int | None, max_runs: int) -> SearchResult:
    """Search with a progress bar, and return the final result. If that's refused, exit with an error message."""
    try:
        with ProgressBar("Searching", max_runs) as progress:
            results = progress.over(search(space, max_faults, max_runs))
            return next(result for result in results if result.status != "searching")
    except Refused as refused:
        fail(refusal_of_option(refused))


def _print_result(space: SearchSpace, result: SearchResult, site: str, as_json: bool) -> None:
    """Print what the search found. A counterexample comes with its run, and a link that plays it on the ``site``."""
    counterexample = result.counterexample
    link = None
    if counterexample:
        link = f"{site}/run#{replay.pack(*log_of(counterexample.scenario, counterexample.seed))}"

    if as_json:
        click.echo(msgspec.json.encode(structs.asdict(result) | {"link": link}))
    elif counterexample:
        print_run(replay.stream(*log_of(counterexample.scenario, counterexample.seed)))
        click.echo(f"\n{violation_sentence(counterexample.verdict)}\n")
        _print_search(space, result)
        _print_needs(space)
        click.echo(f"\nTo watch it, start `quorumscope serve` and open this link:\n{link}")
    else:
        _print_search(space, result)
        _print_needs(space)


def _save_log(counterexample: Counterexample, path: Path) -> None:
    row, entries = log_of(counterexample.scenario, counterexample.seed)
    try:
        path.write_bytes(b"".join(write_log(row, entries)))
    except OSError as error:
        fail(f"Couldn't save the log: {error}", Status.VIOLATED)


def _save_counterexample(counterexample: Counterexample, guarantee: str, path: Path, player: PlayerOptions) -> None:
    row, entries = log_of(counterexample.scenario, counterexample.seed)
    verdict = shown_counterexample(counterexample, guarantee, from_changes(replay.stream(row, entries)), row.clock_us)
    _save_run(path, Playable(row, entries, row.clock_us, partial(Run, row)), player, verdict)


def _save_run(path: Path, playable: Playable, player: PlayerOptions, verdict: ShownVerdict | None = None) -> None:
    # As always, bad input doesn't hide a violation.
    status = Status.VIOLATED if verdict else Status.BAD_INPUT
    try:
        if path.suffix.casefold() not in images.IMAGE_SUFFIXES:
            path.write_text(_page_of(playable, player, verdict), encoding="utf-8", newline="\n")
        elif warning := images.save_image(path, playable, verdict, player):
            warn(f"{warning} To choose a part, use --from and --to.")
    except images.CannotDraw as error:
        fail(str(error), status)
    except Refused as refused:
        fail(refusal_of_option(refused), status)
    except OSError as error:
        fail(f"Couldn't save the run: {error}", status)


def _page_of(playable: Playable, player: PlayerOptions, verdict: ShownVerdict | None) -> str:
    part = playable.record_both(verdict, player)
    return standalone_page(part, playable.until_us, verdict, part.table(), player)


# What follows a client's name in --operations. Each {field} is one word.
_PHRASES: dict[str, Callable[..., OperationCommand]] = {
    "reads": commands.Read,
    "writes {value}": commands.Write,
    "deletes": commands.Delete,
    "claims {value}": commands.CompareAndSet,
    "swaps {expected} for {value}": commands.CompareAndSet,
    "increments": commands.Increment,
    "adds {value}": commands.AddItem,
    "removes {value}": commands.RemoveItem,
    "clears": commands.Clear,
}


def parse_operations(text: str) -> Program:
    """Return the operations from ``--operations``."""
    return tuple(_operation(" ".join(part.split())) for part in text.split(","))


def _operation(text: str) -> OperationCommand:
    name, _, action = text.partition(" ")
    client = _client_named(name)
    for phrase, kind in _PHRASES.items():
        # Each {field} becomes a group with that name.
        pattern = re.sub(r"{(\w+)}", r"(?P<\1>\\w+)", phrase)
        if match := re.fullmatch(pattern, action):
            return kind(client=client, key="x", **match.groupdict())
    verb = nearest(action.partition(" ")[0], [phrase.split()[0] for phrase in _PHRASES])
    phrases = [phrase for phrase in _PHRASES if not verb or phrase.startswith(verb)]
    forms = ", ".join(re.sub(r"{(\w+)}", lambda field: field[1].upper(), phrase) for phrase in phrases)
    return fail(
        f"--operations: {text!r} isn't an operation. After the client, write: {forms}. Use commas between them."
    )


def _client_named(name: str) -> str:
    """Return a client's letter, for itself or for its name on the stage, such as Ada."""
    letters = {
        ENGLISH.words[f"name.{letter}"]: letter for letter in ascii_uppercase if f"name.{letter}" in ENGLISH.words
    }
    letter = letters.get(name.capitalize(), name.upper())
    if not re.fullmatch("[A-Z]", letter):
        fail(f"--operations: {name!r} isn't a client. Begin with a letter, or with {', '.join(letters)}.")
    return letter


def _phrase(operation: OperationCommand) -> str:
    """Return an operation as ``--operations`` has it."""
    fields = named(operation)
    phrases = [phrase for phrase, kind in _PHRASES.items() if type(operation) is kind]
    # A compare-and-set has two: "claims", and "swaps" if it expects a value.
    phrase = phrases[1] if "expected" in fields else phrases[0]
    return f"{operation.client} {phrase.format(**fields)}"


def _print_search(space: SearchSpace, result: SearchResult) -> None:
    """Print the result, and what it applies to."""
    name = space.guarantee.replace("_", " ")
    if counterexample := result.counterexample:
        faults = ", ".join(f"{fault.kind}: {fault.target}" for fault in counterexample.faults)
        fewer = "No run of this search does it with fewer"
        if not counterexample.has_fewest_faults:
            fewer = (
                f"Another run may do it with fewer. To look for one, use --max-faults {len(counterexample.faults) - 1}"
            )
        details = f" ({faults}). {fewer}" if faults else ""
        click.echo(f'This run violates "{name}" with {counted(len(counterexample.faults), "fault")}{details}.')
    elif result.depth >= 0:
        click.echo(f'No run of this search violates "{name}" with up to {counted(result.depth, "fault")}.')
    if result.status == "out_of_runs":
        unfinished = counted(result.depth + 1, "fault")
        click.echo(f"The search stopped before it had tried all runs with {unfinished}. Try a higher --max-runs.")
    click.echo(f"Tried {counted(result.runs, 'run')} with seed {space.seed}.\n  Faults: {', '.join(space.faults)}")
    for program in space.programs:
        click.echo(f"  Operations: {', '.join(map(_phrase, program))}")


def _print_needs(space: SearchSpace) -> None:
    """Print what the guarantee takes."""
    settings = first_settings(space.scenario(space.programs[0]))
    rule = rules_for(settings).get(space.guarantee)
    needs = missing(rule, settings) if rule else ()
    if needs:
        click.echo("\nTo get this guarantee, change the settings so that the following is true:")
        for need in needs:
            click.echo(f"  {NEEDS[need].meaning}")
