"""Compare the card and the reports on reads with the second judge. ``make fuzz`` uses thousands."""

from collections import Counter

import pytest

from engine.checks.broken_guarantees import LiveGuarantees
from engine.checks.copies import CopyTracker
from tests.engine.properties.card import compare


def test_no_broken_row_shows_a_check_mark() -> None:
    runs = 40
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
