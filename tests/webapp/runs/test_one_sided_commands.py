"""In a comparison, a command that only the second cluster has is run there alone."""

import pytest

from engine import ENGINE_VERSION
from engine.model.commands import Configure, Crash, Promote
from engine.model.outcomes import Refused
from webapp.runs.commands import Compare
from webapp.runs.replay import replay
from webapp.runs.run import Run
from webapp.store.log_store import RoomRow


def test_only_the_side_with_a_leader_gets_a_promotion() -> None:
    row = RoomRow("r", ENGINE_VERSION, "five-nodes", 1)
    run = Run(row)
    entries = [run.apply("t", command) for command in (Compare(Configure(strategy="leader")), Crash("n1"))]
    before = run.digest()
    with pytest.raises(Refused) as refused:
        run.apply("t", Promote("n1"))
    assert refused.value.code == "node_down"

    entries.append(run.apply("t", Promote("n2")))
    assert run.digest() == before
    assert run.comparison.simulation.get("node", "n2").role == "leader"
    assert replay(row, entries).comparison.simulation.digest() == run.comparison.simulation.digest()

    # The log still replays once the comparison has ended.
    entries.append(run.apply("t", Compare()))
    assert replay(row, entries).digest() == before
    with pytest.raises(Refused) as refused:
        run.apply("t", Promote("n3"))
    assert refused.value.code == "no_leader_here"
