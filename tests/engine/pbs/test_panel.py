"""The staleness curve and map agree with single measurements."""

import pytest

from engine.model.outcomes import Refused
from engine.pbs import CURVE_CAP_MS, CURVE_POINTS, QuorumStaleness, cells, staleness

TRIALS = 2_500


def test_the_curve_rises_from_the_commit_until_nearly_all_reads_are_fresh() -> None:
    found = staleness("LNKD-DISK", n=3, r=1, w=1, trials=TRIALS, at_ms=None)
    times = [float(at) for at in found.consistent_at]
    shares = list(found.consistent_at.values())
    assert len(times) == CURVE_POINTS
    assert times[0] == 0
    assert times == sorted(set(times))
    assert shares == sorted(shares)
    assert shares[-1] >= 0.9999
    assert times[-1] <= CURVE_CAP_MS
    assert staleness("LNKD-DISK", n=3, r=1, w=1, trials=TRIALS, at_ms=times) == found


def test_with_overlapping_quorums_every_point_is_1() -> None:
    assert {*staleness("WAN", n=5, r=3, w=3, trials=TRIALS, at_ms=None).consistent_at.values()} == {1.0}


@pytest.mark.slow
@pytest.mark.parametrize("profile", ["WAN"])
def test_every_cell_agrees_with_a_separate_measurement(profile: str) -> None:
    found = list(cells(profile, n=3, trials=TRIALS))
    assert [(cell.r, cell.w) for cell in found] == [(r, w) for r in range(1, 4) for w in range(1, 4)]
    for cell in found:
        single = staleness(profile, n=3, r=cell.r, w=cell.w, trials=TRIALS, at_ms=(0,))
        times_ms = single.t_visibility_ms, single.read_ms, single.write_ms
        assert cell == QuorumStaleness(cell.r, cell.w, single.consistent_at["0"], *times_ms, cell.overlaps)
        assert cell.overlaps == (single.k_staleness["1"] == 1)
        if cell.r + cell.w > 3:
            assert (cell.fresh, cell.t_visibility_ms) == (1.0, 0.0)


def test_progress_counts_every_trial() -> None:
    done: list[int] = []
    staleness("EVEN", trials=TRIALS, progress=done.append)
    assert sum(done) == TRIALS
    list(cells("EVEN", trials=TRIALS, progress=done.append))
    assert sum(done) == 2 * TRIALS


def test_an_argument_out_of_range_is_named() -> None:
    with pytest.raises(Refused) as refused:
        next(cells("NO-SUCH", n=3))
    assert (refused.value.code, refused.value.field) == ("unknown_latency", "profile")
