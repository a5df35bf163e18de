"""A room's memory stops growing while its traffic goes on, and its estimate says so."""

import pytest

from tests.support.long_runs import SITUATIONS, allocated_bytes, run_to_beat, running, tracing
from webapp.runs.run import Run

# Remembering every operation takes over 5,000 bytes for each beat. What's left is the compressed history of the first
# 2,000 operations, and a leader's log.
BYTES_PER_BEAT_MAX = 250
LOG_BYTES_PER_BEAT_MAX = 350
# Each link gets its random streams when it's first used. With many nodes, that takes over a thousand beats.
STREAM_BYTES = 650


def smallest_size(run: Run, beats: range) -> int:
    """Return the real size after forgetting. Check the estimate after each beat."""
    sizes = []
    for beat in beats:
        run_to_beat(run, beat)
        sizes.append(allocated_bytes())
        assert sizes[-1] <= run.memory_bytes < 1.5 * sizes[-1]
    return min(sizes)


@pytest.mark.release("benchmarks")
@pytest.mark.parametrize("situation", SITUATIONS)
def test_the_size_levels_off(situation: str) -> None:
    run_to_beat(running(situation), 20)  # This fills caches.
    with tracing():
        run = running(situation)
        before = smallest_size(run, range(120, 128))
        streams_before = run.first.simulation.counts()["streams"]
        after = smallest_size(run, range(220, 228))
    new_streams = run.first.simulation.counts()["streams"] - streams_before
    has_log = SITUATIONS[situation][0] == "one-leader"
    allowed = BYTES_PER_BEAT_MAX * len(run.clusters) + (LOG_BYTES_PER_BEAT_MAX if has_log else 0)
    assert (after - before - STREAM_BYTES * new_streams) / 100 < allowed
