"""Random runs of the engine. The modules in ``tests/engine/properties`` say what's checked."""

from engine.checks.guarantees import RULES
from engine.model.guarantees import Rule
from tests.engine.properties.card import compare as compare_card
from tests.engine.properties.elections import election_run
from tests.engine.properties.forgetting import compare as compare_with_remembering
from tests.engine.properties.guarantees import broken, name_of
from tests.engine.properties.one_judge import compare as compare_ways_to_ask
from tests.engine.properties.verdicts import compare as compare_verdicts
from tests.support.random_runs import Run


def rule_of(seed: int) -> Rule:
    return RULES[seed % len(RULES)]


def guarantees(seed: int) -> list[str]:
    rule = rule_of(seed)
    advice = f"For a short script: .venv/bin/python -m tests.fuzz.shrink {seed}"
    return [
        f"A run with {' or '.join(rule.strategies)} breaks {failure}.\nThe rule: {name_of(rule)}\n{advice}"
        for failure in broken(Run(rule, seed))
    ]


def elections(seed: int) -> list[str]:
    run = election_run(seed)
    return [f"A run breaks {failure}.\nThe rule: {name_of(run.rule)}" for failure in broken(run)]


def verdicts(seed: int) -> list[str]:
    return compare_verdicts(seed)[1]


def card(seed: int) -> list[str]:
    return compare_card(seed)[1]


def forgetting(seed: int) -> list[str]:
    return compare_with_remembering(seed)


def one_judge(seed: int) -> list[str]:
    return compare_ways_to_ask(seed)
