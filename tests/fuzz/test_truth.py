"""A sample of the fuzzer ``truth``, and a check that its judges notice a page that lies."""

import json
import re
from functools import cache

import pytest

from engine.model.commands import (
    Configure,
    Crash,
    Delete,
    Partition,
    Read,
    RemoveNode,
    Restart,
    Wipe,
    Write,
)
from engine.model.units import MS
from tests.fuzz.truth import findings_of, shown_of
from tests.fuzz.truth_runs import RandomTeacherRun, TeacherRun, scripted_run
from tests.support.scripts import Script

ONCE_WRONG = {
    "a cut meets data that moves": Script(
        nodes=4,
        settings={"n": 3, "w": 2},
        steps=[
            Write("A", "x", "plum"),
            10 * MS,
            Partition((("n1", "n2", "A"), ("n3", "n4", "B"))),
            10 * MS,
            Configure(n=4, w=2, r=2),
            10 * MS,
        ],
    ),
    "a repair brings two siblings": Script(
        nodes=5,
        settings={"strategy": "coordinator", "versions": "vector"},
        steps=[
            Write("A", "x", "plum"),
            Crash("n2"),
            Configure(read_repair="blocking"),
            Write("B", "x", "fig"),
            MS,
            Restart("n2"),
            10 * MS,
            Read("A", "x", read_from="one"),
            Delete("B", "x"),
            10 * MS,
        ],
        seed=5192,
    ),
    "a coordinator repairs its own copy after a timeout": Script(
        nodes=5,
        settings={
            "strategy": "coordinator",
            "n": 3,
            "read_repair": "async",
            "sloppy": True,
            "suspect_after_us": 3 * MS,
        },
        steps=[
            Write("A", "x", "plum"),
            10 * MS,
            Read("A", "x"),
            Partition((("n3", "n4", "A"), ("n1", "n2", "n5", "B"))),
            10 * MS,
        ],
        seed=100584,
    ),
    "a node stores its own hint": Script(
        nodes=5,
        settings={"latency": "UNIFORM", "n": 3, "sloppy": True, "handoff_every_us": 9 * MS, "vnodes": 13},
        steps=[Crash("n5"), Crash("n4"), Write("B", "x", "plum"), RemoveNode("n5"), 10 * MS, Restart("n4"), 20 * MS],
    ),
    "a wipe takes the only tombstone of a key that never had a value": Script(
        nodes=2,
        settings={"w": 1, "r": 1, "write_to": "exact"},
        steps=[Delete("A", "x"), 10 * MS, Wipe("n1"), Wipe("n2"), 10 * MS],
    ),
    "a leaving node makes a sloppy quorum large enough to overlap": Script(
        nodes=5,
        settings={},
        steps=[
            Crash("n4"),
            Read("B", "x"),
            Configure(sloppy=True),
            Configure(n=3),
            RemoveNode("n5"),
            Write("A", "x", "plum"),
            10 * MS,
            Configure(w=1),
            Read("A", "x"),
            10 * MS,
        ],
    ),
}


@cache
def drawn(seed: int) -> tuple[TeacherRun, str]:
    run = RandomTeacherRun(seed)
    return run, json.dumps(shown_of(run), ensure_ascii=False)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
def test_every_claim_is_true(seed: int) -> None:
    run, shown = drawn(seed)
    findings = list(findings_of(run, json.loads(shown)))
    assert len(findings) > 100
    assert [finding for finding in findings if not finding.is_true] == []


@pytest.mark.parametrize("name", ONCE_WRONG)
def test_a_run_that_was_once_wrong(name: str) -> None:
    run = scripted_run(ONCE_WRONG[name])
    findings = list(findings_of(run, shown_of(run)))
    assert findings
    assert [finding for finding in findings if not finding.is_true] == []


@pytest.mark.release("tools")
@pytest.mark.parametrize(
    ("words", "lie", "kind"),
    [
        (r'"kept v\d+"', '"stored"', "ack: stored"),
        ('"stored"', '"kept v1"', "ack: kept"),
        ('"stored"', '"already had it"', "ack: already had it"),
        ("old copy, not a replica", "behind", "node: behind, as a replica"),
        (" behind ", " write in flight ", "node: write in flight"),
        ("(?<!not a )(?<!no )replica ", "", "node: marked before the first write"),
        ("enough, with a coordinator on this side", "enough to write", "cut: enough to write"),
        (r'"fresh_reads": "\?"', '"fresh_reads": "✓"', "panel: ✓ of fresh_reads"),
        ('"fresh_reads": "✓"', '"fresh_reads": "?"', "panel: ? of fresh_reads"),
        (r'"no_lost_writes": "\?"', '"no_lost_writes": "✓"', "panel: ✓ of no_lost_writes"),
        ("Sloppy quorums", "Quorums", "panel: a large sum names sloppy quorums"),
        ("this time, ", "", "panel: the caption agrees with the sum"),
        ('"move"', '"gossip"', "transfer: arrow of gossip"),
        ("got it from", "moved from", "transfer: tag of move"),
        (r"has moved to (n\d+)", r"Gossip brought \1 newer records", "transfer: caption of gossip"),
    ],
)
def test_a_judge_finds_a_lie(words: str, lie: str, kind: str) -> None:
    runs = (
        (run, json.loads(re.sub(words, lie, shown))) for run, shown in map(drawn, range(80)) if re.search(words, shown)
    )
    assert any(finding.kind == kind and not finding.is_true for run in runs for finding in findings_of(*run))
