"""``quorumscope find``: what can go wrong with these settings?"""

import re
import sys
from pathlib import Path

import click
import msgspec
from msgspec import structs

from engine import Refused
from engine.checks.guarantees import GUARANTEES, NEEDS, Guarantee, missing, rules_for
from engine.cluster.configuration import first_settings
from engine.commands import Read, Write
from engine.counterexamples import FAULT_KINDS, SearchResult, SearchSpace, search
from engine.counterexamples.deepening import FAULTS_DEFAULT, RUNS_DEFAULT
from engine.counterexamples.space import FaultKind, Program
from engine.settings import NODES_MAX
from engine.simulation import SEED_MAX
from webapp.cli.console import Progress, fail, settings_or_fail
from webapp.cli.run import print_run, settings_from
from webapp.cli.table import violation_sentence
from webapp.i18n.catalog import counted, explain
from webapp.rooms import replay
from webapp.rooms.link_codec import pack
from webapp.rooms.scenarios import log_of
from webapp.store.log_file import write_log

COUNT = click.IntRange(1, NODES_MAX)


@click.command()
@click.option("-n", "--n", type=COUNT, help="The replication factor. [default: all nodes]")
@click.option("-w", "--w", type=COUNT, help="The write quorum. [default: a majority]")
@click.option("-r", "--r", type=COUNT, help="The read quorum. [default: a majority]")
@click.option("--nodes", type=COUNT, help="The number of nodes. [default: n, or 3]")
@click.option("--set", "settings", metavar="NAME=VALUE", multiple=True, help="Change a setting, as in `run`.")
@click.option("--guarantee", type=click.Choice(list(GUARANTEES)), default="linearizability", show_default=True)
@click.option("--operations", help='Such as "A writes apple, B reads". [default: a few short sequences]')
@click.option(
    "--fault",
    "faults",
    type=click.Choice(FAULT_KINDS),
    multiple=True,
    default=SearchSpace().faults,
    help="A kind of fault to try. You can use it several times. [default: all but wipe]",
)
@click.option("--max-faults", type=click.IntRange(0, 100), default=FAULTS_DEFAULT, show_default=True)
@click.option("--max-runs", type=click.IntRange(1), default=RUNS_DEFAULT, show_default=True)
@click.option("--seed", type=click.IntRange(0, SEED_MAX), default=1, help="The random seed. [default: 1]")
@click.option("--log", type=click.Path(dir_okay=False, path_type=Path), help="Save the counterexample's log.")
@click.option("--json", "as_json", is_flag=True, help="Print a JSON object.")
@click.option("--exit-code", is_flag=True, help="Exit with status 1 for a counterexample, or 3 at the limit of runs.")
def find(
    nodes: int | None,
    settings: tuple[str, ...],
    guarantee: Guarantee,
    operations: str | None,
    faults: tuple[FaultKind, ...],
    max_faults: int,
    max_runs: int,
    seed: int,
    log: Path | None,
    as_json: bool,
    exit_code: bool,
    **quorums: int | None,
) -> None:
    """Find a run that violates a guarantee.

    Clients run a few operations, one after another. The search tries them without faults, then with each single
    fault, then with each pair, and so on. So a counterexample has the fewest faults for these operations and this
    seed. Each of these is one fault:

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

    Finding nothing doesn't prove that the settings are safe. For the exact limits, see docs/PYTHON.md.

    \b
      quorumscope find --n 3 --w 1 --r 1 --log stale.jsonl
      quorumscope find --set versions=clock --guarantee no_lost_writes
      quorumscope find --fault loss --fault wipe
    """
    configure = settings_from((*settings, *(f"{name}={size}" for name, size in quorums.items() if size)))
    space = SearchSpace(
        nodes=nodes or configure.n or 3,
        settings=configure,
        guarantee=guarantee,
        operations=() if operations is None else parse_operations(operations),
        faults=faults,
        seed=seed,
    )
    site = settings_or_fail().address
    result = _search(space, max_faults, max_runs)
    found = result.counterexample
    link = f"{site}/run#{pack(*log_of(found.scenario, found.seed))}" if found else None
    if as_json:
        click.echo(msgspec.json.encode(structs.asdict(result) | {"link": link}))
    elif found:
        print_run(replay.stream(*log_of(found.scenario, found.seed)))
        click.echo(f"\n{violation_sentence(found.verdict)}\n")
        _print_search(space, result)
        click.echo(f"\nTo watch it, start `quorumscope serve` and open this link:\n{link}")
    else:
        _print_search(space, result)
    if found and log:
        try:
            log.write_bytes(b"".join(write_log(*log_of(found.scenario, found.seed))))
        except OSError as error:
            fail(f"Couldn't save the log: {error}")
    if exit_code:
        sys.exit({"found": 1, "out_of_runs": 3}.get(result.status, 0))


def parse_operations(text: str) -> Program:
    """Return the operations from ``--operations``."""
    program: list[Write | Read] = []
    for part in map(str.strip, text.split(",")):
        match = re.fullmatch(r"([A-Z]) +(?:reads|writes +(\w+))", part)
        if match is None:
            fail(f'--operations: {part!r} isn\'t an operation. Write them like "A writes apple, B reads".')
        program.append(Write(match[1], "x", match[2]) if match[2] else Read(match[1], "x"))
    return tuple(program)


def _search(space: SearchSpace, faults_max: int, runs_max: int) -> SearchResult:
    try:
        with Progress("Searching", runs_max) as progress:
            results = progress.over(search(space, faults_max, runs_max))
            return next(result for result in results if result.status != "searching")
    except Refused as refused:
        fail(explain(refused))


def _print_search(space: SearchSpace, result: SearchResult) -> None:
    """Print the result, and what it applies to."""
    name = space.guarantee.replace("_", " ")
    if found := result.counterexample:
        kinds = ", ".join(f"{fault.kind}: {fault.target}" for fault in found.faults)
        fewest = f" ({kinds}). No run of this search does it with fewer" if kinds else ""
        click.echo(f'This run violates "{name}" with {counted(len(found.faults), "fault")}{fewest}.')
    elif result.depth >= 0:
        click.echo(f'No run of this search violates "{name}" with up to {counted(result.depth, "fault")}.')
    if result.status == "out_of_runs":
        unfinished = counted(result.depth + 1, "fault")
        click.echo(f"The search stopped before it had tried all runs with {unfinished}. Try a higher --max-runs.")
    click.echo(f"Tried {counted(result.runs, 'run')} with seed {space.seed}.\n  Faults: {', '.join(space.faults)}")
    for program in space.programs:
        steps = (f"{op.client} writes {op.value}" if isinstance(op, Write) else f"{op.client} reads" for op in program)
        click.echo(f"  Operations: {', '.join(steps)}")
    settings = first_settings(space.scenario(space.programs[0]))
    if needs := missing(rules_for(settings)[space.guarantee], settings):
        click.echo("\nTo get this guarantee, change the settings so that the following is true:")
        for need in needs:
            click.echo(f"  {NEEDS[need].meaning}")
