"""Draw the operations, the faults, and the number of nodes for one long run."""

from engine.lab.runtime.exercise import Check, Goal, LongRuns, Rubric
from engine.lab.search.chance import Chance

# These have colors on the page.
VALUES = ("apple", "plum", "mango", "pear", "berry", "cocoa", "lemon", "fig", "peach", "kiwi")
_NUMBERED_VALUES = tuple(f"{value}{number}" for number in (2, 3) for value in VALUES)

# These numbers were tuned by hand. After a change, `make bench NAME=lab` shows which wrong protocols pass.
# The share of long runs that allow crashes, that allow each other fault, and that write the same values again.
CRASH_SHARE = 0.25
FAULT_SHARE = 0.6
REPEATED_VALUES_SHARE = 0.15
# A run picks one option from each of these. A repeated option is more likely.
FAULT_LIMITS = (2, 100, 100)
CLIENT_SETS = ("AB", "ABC", "ABC", "ABCD")
KEY_SETS = ("x", "x", "x", "xy")
PROPOSAL_COUNTS = (3, 3, 4, 6)
OPERATION_COUNTS = (3, 4, 4, 5, 5, 6, 6, 8, 12, 25)
WRITE_SHARES = (0.3, 0.5, 0.7)


def random_check(long_runs: LongRuns, rubric: Rubric, seed: int, chance: Chance) -> Check:
    """Draw the bounds of one long run. Raises Mistake if the exercise has its own workload, and that's wrong."""
    operations = rubric.operations_of(long_runs, seed) if long_runs.workload else _random_workload(rubric.goal, chance)

    faults = []
    for fault in long_runs.faults:
        share = CRASH_SHARE if fault == "crash" else FAULT_SHARE
        if chance.random() < share:
            faults.append(fault)

    return Check(
        name=long_runs.name,
        operations=operations,
        faults=faults,
        faults_max=min(long_runs.faults_max, chance.pick(FAULT_LIMITS)),
        nodes=chance.pick(long_runs.nodes),
        overlap=long_runs.overlap,
        may_wait=long_runs.may_wait,
    )


def _random_workload(goal: Goal, chance: Chance) -> list[str]:
    """Draw proposals for agreement, writes for convergence, or writes and reads for linearizability."""
    clients = chance.pick(CLIENT_SETS)
    all_values = [*chance.shuffled(VALUES), *_NUMBERED_VALUES]
    if goal == "agreement":
        count = chance.pick(PROPOSAL_COUNTS)
        return [f"{chance.pick(clients)} propose x {value}" for value in all_values[:count]]

    keys = chance.pick(KEY_SETS)
    count = chance.pick(OPERATION_COUNTS)
    values = all_values[:count]
    has_reads = goal == "linearizability"
    write_share = chance.pick(WRITE_SHARES) if has_reads else 1
    if has_reads and chance.random() < REPEATED_VALUES_SHARE:
        values = [chance.pick(all_values[:2]) for _ in range(count)]

    operations = []
    for number, value in enumerate(values, 1):
        # A write at the very end would prove nothing.
        must_read = has_reads and number == count
        is_write = chance.random() < write_share and not must_read
        client = chance.pick(clients)
        key = chance.pick(keys)
        operations.append(f"{client} write {key} {value}" if is_write else f"{client} read {key}")
    return operations
