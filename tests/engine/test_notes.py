"""The notes of the built-in protocols, and their sentences."""

import pytest
from msgspec.structs import replace

from engine import SCENARIOS, Simulation
from engine.checks.guarantees import RULES
from engine.model.changes import NoteState
from engine.model.commands import Configure, Crash, Delete, Link, Read, SkipTime, Wipe
from engine.model.scenario import timed
from engine.model.units import DAY, MS
from tests.support.observed_run import NOTES
from tests.support.random_runs import Run

FAULTS = (None, "broken_rules", "promotions", "lost_disks")
OLD_TOMBSTONE = replace(
    SCENARIOS["cassandra"],
    settings=replace(SCENARIOS["cassandra"].settings, auto_compaction=False),
    script=timed((0, Delete("A", "x")), (20, SkipTime(11 * DAY)), (21, Read("A", "x"))),
    ends_us=40 * MS,
)


@pytest.mark.release("random-runs")
def test_every_note_occurs_and_has_the_facts_for_its_sentences() -> None:
    """A run checks the facts of each note that it sees."""
    unseen = NOTES.keys() - {"protocol_failed"}
    # Random runs keep a guarantee, so some things only happen in the scenarios.
    for scenario in (*SCENARIOS.values(), OLD_TOMBSTONE):
        sim = Simulation(scenario, 1)
        sim.run_until(scenario.ends_us)
        for note in (change.fields for change in sim.take_changes() if isinstance(change.fields, NoteState)):
            assert note.facts.keys() >= NOTES[note.code]
            unseen.discard(note.code)
    for seed in range(2_000):
        run = Run(RULES[seed % len(RULES)], seed, fault=FAULTS[seed % len(FAULTS)])
        # The random moves rarely or never do these.
        run.do(Link("A", "n1"), Crash("n1"), Wipe("n1"))
        run.do(Configure(session="sticky"), Read("A", "x"), 10_000)
        unseen -= {change.fields.code for change in run.changes if isinstance(change.fields, NoteState)}
        if not unseen:
            break
    assert unseen == set()
