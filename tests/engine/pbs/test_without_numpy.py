"""Without numpy, as in a browser, the staleness model gives the same results."""

import json
import math
import subprocess
import sys
from bisect import bisect_right

import pytest

from engine.kernel.latency import PROFILES, Constant, Exponential, Profile
from engine.pbs import plain, staleness, vectorized

TRIALS = 4_000
TIES = Profile("ties", Exponential(1.0), Constant(0.0), Constant(0.0), Constant(0.0))
PANEL = """
import sys
sys.modules["numpy"] = None
import msgspec
from webapp.rooms.jobs import PredictStaleness
lines = []
PredictStaleness("LNKD-DISK", 3, 1, 2, 400_000, 1, None, []).run(lines.append)
print(msgspec.json.encode(lines).decode())
"""


@pytest.mark.parametrize("profile", [*PROFILES.values(), TIES], ids=lambda profile: profile.name)
def test_both_samplers_have_the_same_distributions(profile: Profile) -> None:
    samples = []
    for sampler in (plain, vectorized):
        seen, read, write = next(sampler.simulate(profile, 4, [TRIALS], 1))
        visible = [sampler.ordered(row, commit) for row in seen for commit in write]
        samples.append([*visible, *map(sampler.ordered, read + write)])
    for ours, theirs in zip(*samples, strict=True):
        # The Kolmogorov-Smirnov test, at a level of 0.00001.
        distance = max(abs(bisect_right(ours, ms) - bisect_right(theirs, ms)) for ms in ours[::40]) / TRIALS
        assert distance < 2.47 * math.sqrt(2 / TRIALS)


def test_the_panel_gets_its_map_and_curve() -> None:
    lines = json.loads(subprocess.check_output([sys.executable, "-c", PANEL]))
    assert sum("cells" in line for line in lines) == 9
    curve = lines[-1]["curve"]
    exact = staleness("LNKD-DISK", n=3, r=1, w=2, trials=400_000, at_ms=[at for at, _, _ in curve])
    for at, share, margin in curve:
        assert exact.margin[str(at)] < margin < 0.01
        assert share == pytest.approx(exact.consistent_at[str(at)], abs=margin + exact.margin[str(at)])
