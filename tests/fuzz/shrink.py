"""Print short scripts that violate a guarantee, to keep them as tests.

With a seed of the fuzzer ``guarantees``, shrink its run. Without one, search for a new script for each one in
``tests/engine/properties/violations`` that's missing or no longer works.
"""

import argparse

from engine.checks.guarantees import RULES
from tests.engine.properties.guarantees import broken, changes, has_known_violation, name_of, new_violation, shortest
from tests.fuzz.simulations import rule_of
from tests.support.random_runs import Run


def print_shortest(seed: int) -> None:
    rule = rule_of(seed)
    if failure := next(broken(Run(rule, seed)), None):
        print(f"{name_of(rule)} breaks {failure}:")
        print(shortest(Run(rule, seed), failure))
    else:
        print("This run breaks nothing.")


def print_missing() -> None:
    missing = [(rule, change) for rule in RULES for change in changes(rule) if not has_known_violation(rule, change)]
    for rule, change in missing:
        print(f"{name_of(rule)}, {change}: {new_violation(rule, change) or 'no violation found'}", flush=True)
    if not missing:
        print("All stored scripts still violate their guarantees.")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("seed", type=int, nargs="?")
    if (seed := parser.parse_args().seed) is None:
        print_missing()
    else:
        print_shortest(seed)
