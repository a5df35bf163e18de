"""Random runs ignore a new setting, and can be kept as short scripts."""

import pytest

from engine.checks.guarantees import RULES
from engine.model.changes import operations_in
from engine.model.commands import (
    Heal,
    Hold,
    Read,
    Wipe,
    Write,
)
from engine.model.units import DAY, MS
from tests.engine.properties.guarantees import shortest
from tests.support import random_runs
from tests.support.random_runs import Run
from tests.support.scripts import Script, script_of


def test_a_setting_that_nothing_reads_changes_no_random_run(monkeypatch: pytest.MonkeyPatch) -> None:
    def outcome() -> object:
        run = Run(RULES[0], seed=1, steps_max=10)
        for _ in range(30):
            run.do(random_runs._other_settings(run))
        return operations_in(run.changes), len(run.log), run.settings.timeout_us, run.rng.random()

    before = outcome()
    # Only a leader reads this one.
    monkeypatch.setattr(random_runs, "SETTINGS", {"confirmed_reads": (False, True)} | random_runs.SETTINGS)
    assert outcome() == before


@pytest.mark.parametrize("seed", range(3))
def test_a_script_repeats_a_random_run(seed: int) -> None:
    run = Run(RULES[0], seed, fault="broken_rules", steps_max=10)
    assert script_of(run).play(run.rule).sim.digest() == run.sim.digest()


def test_a_script_tells_equal_messages_apart() -> None:
    steps = [Read("A", "x"), Read("A", "y"), Hold("get_request A>n1 #2")]
    run = Script(nodes=1, settings={}, steps=steps).play(RULES[0])
    assert [run.messages[message].key for message in run.held] == ["y"]
    assert script_of(run).steps == steps


def test_a_shrunk_script_has_only_what_its_violation_needs() -> None:
    steps = [Read("B", "y"), Write("A", "x", "apple", ttl_us=DAY), 7_123, Heal(), Wipe("n1"), MS]
    run = Script(nodes=1, settings={"read_repair": "blocking", "retries": 2}, steps=steps, seed=7).play(RULES[0])
    assert str(shortest(run, "linearizability", "lost_disks")) == (
        "Script(nodes=1, settings={'read_repair': 'blocking'}, steps=[Write('A', 'x', 'apple'), 10 * MS, Wipe('n1')])"
    )
