"""The figure with two clusters that run by themselves: one has a leader, and the other has none. In both, n1 crashes.

It's one recording. Each claim of its captions, or of the text around it, is an assertion here.
"""

from typing import Any

import msgspec

from engine import Scripted
from engine.model.changes import Change, NodeState, operations_in, with_full_states
from engine.model.commands import Configure, Crash, Traffic
from engine.model.traffic import SHARED_BEAT_US
from engine.model.units import Us
from engine.scenarios.quorums import FIVE_NODES
from engine.scenarios.starts import in_sandbox
from tools.essay.clips import differences
from webapp.runs.commands import Compare
from webapp.runs.replay import run_of
from webapp.runs.scenarios import RoomStart, entries_of

# The strips have room for ten.
BEATS_BEFORE = 4
BEATS_AFTER = 6
# Each of these moments is at the end of a beat, when the clusters rest.
BEGINS_US = SHARED_BEAT_US - 1
CRASH_US = BEATS_BEFORE * SHARED_BEAT_US - 1
ENDS_US = (BEATS_BEFORE + BEATS_AFTER) * SHARED_BEAT_US - 1

SCRIPT = (
    Scripted(0, Compare(Configure(strategy="leader"))),  # type: ignore[arg-type]
    Scripted(0, Traffic("steady", shared_beat_us=SHARED_BEAT_US)),
    Scripted(CRASH_US, Crash("n1")),
)


def outcomes(changes: list[Change], kind: str, from_us: Us, to_us: Us) -> list[str]:
    operations = operations_in(changes).values()
    return [op.outcome for op in operations if op.type == kind and from_us <= op.invoked_us < to_us]


def check(leaderless: list[Change], with_leader: list[Change]) -> None:
    """Check that both work at first. After the crash, only the one without a leader does."""
    leaders = {
        change.id for change in with_leader if isinstance(change.fields, NodeState) and change.fields.role == "leader"
    }
    assert leaders == {"n1"}
    for kind in ("write", "read"):
        assert outcomes(with_leader, kind, 0, CRASH_US) == ["ok"] * BEATS_BEFORE
        assert outcomes(leaderless, kind, 0, ENDS_US) == ["ok"] * (BEATS_BEFORE + BEATS_AFTER)
        # Each of these waits for its timeout, so there are fewer.
        assert set(outcomes(with_leader, kind, CRASH_US, ENDS_US)) == {"fail"}
    assert not any(change.kind == "stale_read" for change in leaderless)


def running_file() -> str:
    """Return the recording, as static/js/essay/running_page.js reads it."""
    row, _ = RoomStart(scenario=in_sandbox(FIVE_NODES), seed=1).log()
    batches = list(run_of(row, entries_of(SCRIPT), ENDS_US))
    clusters = [
        list(with_full_states([change for batch in batches for change in batch[side] or ()], {})) for side in (0, 1)
    ]
    check(*clusters)
    recording: dict[str, Any] = {
        "header": {"engine_version": row.engine_version, "scenario": row.scenario, "seed": row.seed},
        "log": [(step.at_us, step.command) for step in SCRIPT],
        "begins_us": BEGINS_US,
        "crash_us": CRASH_US,
        "ends_us": ENDS_US,
        "beat_us": SHARED_BEAT_US,
        "clusters": [list(differences(changes, {})) for changes in clusters],
    }
    return msgspec.json.encode(recording).decode() + "\n"
