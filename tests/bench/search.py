"""Print what the search for counterexamples finds, and how long it takes: ``make bench NAME=search``."""

import argparse
import time

from engine.checks.guarantees import RULES
from engine.counterexamples import SearchSpace, find
from engine.model.commands import Configure
from tests.support.delivery_orders import STATE, explore
from tests.support.search_cases import CLASSICS, space_for, unsafe
from webapp.cli.run import parse_operations

FAST_S = 2.0


def row(name: str, space: SearchSpace, **limits: int) -> float | None:
    """Print the result of a search. Return its CPU time in seconds, or None if it found no counterexample."""
    start_s = time.process_time()
    result = find(space, **limits)
    duration_s = time.process_time() - start_s
    found = result.counterexample
    outcome = f"none up to depth {result.depth}"
    if found:
        outcome = f"{found.verdict.kind} at depth {len(found.faults)}{'' if found.has_fewest_faults else ' or less'}"
    print(f"  {name:50} {outcome:38} {result.runs:6,} runs {duration_s:7.3f} s", flush=True)
    return duration_s if found else None


def classics(**limits: int) -> None:
    print("Textbook cases. The depth is the number of faults.")
    for name, (space, _) in CLASSICS.items():
        row(name, space, **limits)
    row("ABD, as deep as it goes", CLASSICS["ABD"][0], faults_max=30, **limits)


def table(**limits: int) -> None:
    print("Ways to break a row of the table of guarantees, with the default operations and limits")
    durations_s = {name: row(name, space, **limits) for name, space in unsafe()}
    found = {name: duration_s for name, duration_s in durations_s.items() if duration_s is not None}
    fast_count = sum(duration_s < FAST_S for duration_s in found.values())
    slowest = max(found, key=found.__getitem__)
    print(f"  Found {len(found)} of {len(durations_s)}, and {fast_count} of them in under {FAST_S:g} s of CPU time.")
    print(f"  The slowest took {found[slowest]:.2f} s: {slowest}.")


def safe(**limits: int) -> None:
    print("Settings that follow a row of the table")
    for number, rule in enumerate(RULES, start=1):
        row(f"{number} {rule.guarantee}", space_for(rule), faults_max=2, **limits)


def orders(*cases: tuple[int, str]) -> None:
    print(f"Every delivery order of an ABD register. {STATE}")
    for nodes, operations in cases:
        start_s = time.process_time()
        found = explore(nodes, Configure(versions="ask", read_repair="blocking"), parse_operations(operations))
        outcome = f"{found.violation or 'no violation'} in {found.states:,} states, {found.stuck} stuck"
        print(f"  {nodes} nodes, {operations}: {outcome}, {time.process_time() - start_s:.1f} s", flush=True)


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--short", action="store_true", help="only check that the benchmark works")
    is_short = options.parse_args().short
    for part in (classics, table, safe):
        part(**({"runs_max": 3} if is_short else {}))
    if is_short:
        orders((2, "A writes a, A reads"))
    else:
        orders((2, "A writes a, A reads, B writes b, B reads"), (3, "A writes a, A reads"))


if __name__ == "__main__":
    main()
