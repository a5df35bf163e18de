"""Compare the card and the reports on reads with the second judge. ``make fuzz`` uses thousands."""

from collections import Counter

import pytest

from engine import Scenario, Simulation
from engine.checks.broken_guarantees import LiveGuarantees
from engine.checks.copies import CopyTracker
from engine.model.commands import Crash, Delete, Wipe, Write
from engine.model.units import SECOND
from tests.engine.properties.card import compare
from tests.judge.disks import is_durable
from tests.judge.observations import observe


def test_no_broken_row_shows_a_check_mark() -> None:
    runs = 20
    counts = Counter[str]()
    for seed in range(runs):
        its_counts, wrong = compare(seed)
        assert not wrong
        counts.update(its_counts)
    assert counts["promised, but broken: fresh_reads"] > runs // 10
    assert all(counts[f"runs with a {move}"] for move in ("switch", "promotion", "skewed clock", "purge"))


@pytest.mark.parametrize(
    ("check", "method", "bug"),
    [(LiveGuarantees, "_add", lambda *_: None), (CopyTracker, "why_lacking", lambda *_: "wiped")],
    ids=["no row is marked", "each lack is blamed on a wipe"],
)
def test_the_judge_finds_a_planted_bug(check: type, method: str, bug: object, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(check, method, bug)
    assert any(compare(seed)[1] for seed in range(40))


@pytest.mark.parametrize("deletes_again", [False, True])
def test_the_judge_only_misses_a_write_that_no_kept_write_has_replaced(deletes_again: bool) -> None:
    """In the end, only n3 has a record: the first tombstone. It reads just like the second one."""
    simulation = Simulation(Scenario(name="wiped", title="Wiped disks", claim="", nodes=3), seed=1)
    second_delete = [Delete("A", "x")] if deletes_again else []
    for command in (Delete("A", "x"), Crash("n3"), Write("A", "x", "pear"), *second_delete, Wipe("n1"), Wipe("n2")):
        simulation.apply(command)
        simulation.run_until(simulation.now_us + SECOND)
    assert is_durable(observe(simulation.take_changes())["x"]) == deletes_again
