"""A sample of the fuzzer ``truth``, and a check that its judges notice a page that lies."""

import json
import re
from functools import cache

import pytest

from tests.fuzz.truth import findings_of, shown_of
from tests.fuzz.truth_runs import TeacherRun

# After the first three, a cut meets data that moves, and a repair brings two siblings. In the next two, a node stores
# something without a message. Then a wipe takes the only tombstone of a key that never had a value, and a leaving node
# makes a sloppy quorum large enough to overlap.
SAMPLE = (0, 1, 2, 5140, 5192, 100_584, 100_856, 200_973, 416_610_144)


@cache
def drawn(seed: int) -> tuple[TeacherRun, str]:
    run = TeacherRun(seed)
    return run, json.dumps(shown_of(run), ensure_ascii=False)


@pytest.mark.parametrize("seed", SAMPLE)
def test_every_claim_is_true(seed: int) -> None:
    run, shown = drawn(seed)
    findings = list(findings_of(run, json.loads(shown)))
    assert len(findings) > 100
    assert [finding for finding in findings if not finding.is_true] == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "lie", "kind"),
    [
        (r'"kept v\d+"', '"stored"', "ack: stored"),
        ('"stored"', '"kept v1"', "ack: kept"),
        ('"stored"', '"already had it"', "ack: already had it"),
        ("old copy, not a replica", "behind", "node: behind, as a replica"),
        (" behind ", " write in flight ", "node: write in flight"),
        ("home replica ", "", "node: marked before the first write"),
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
