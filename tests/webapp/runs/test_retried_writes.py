"""A write that an old leader discards isn't lost if the new leader has its retry."""

import pytest

from engine import Scenario
from engine.model.commands import Configure, Heal, Partition, Promote, Write
from engine.model.scenario import timed
from engine.model.units import MS
from webapp.cli.run import print_run
from webapp.guarantees.walkthrough import walkthrough
from webapp.runs.replay import stream
from webapp.runs.scenarios import log_of


@pytest.mark.parametrize("retries", [0, 3])
def test_only_a_write_without_a_retry_is_called_lost(retries: int, capsys: pytest.CaptureFixture[str]) -> None:
    others = ("n2", "n3", "n4", "n5", "B")
    scenario = Scenario(
        name="retry",
        title="A retry",
        claim="The new leader may have it.",
        nodes=5,
        settings=Configure(strategy="leader", w=3, retries=retries, timeout_us=40 * MS),
        script=timed(
            (1, Partition((("n1", "A"), others))),
            (2, Write("A", "x", "apple")),
            (4, Promote("n2")),
            (5, Partition((("n1",), ("A", *others)))),
            (110, Heal()),
            (120, Write("B", "y", "fig", via="n2")),
        ),
        ends_us=160 * MS,
    )
    is_lost = retries == 0

    print_run(stream(*log_of(scenario, 1)))
    printed = capsys.readouterr().out
    assert ("so the write is lost" in printed) is is_lost
    assert ("n1 replaces op1 with its retry" in printed) is not is_lost

    codes = [sentence.code for step in walkthrough(scenario, 1).steps for sentence in step.sentences]
    assert ("note.write_lost" in codes) is is_lost
