"""When a live run stops, what its keyframes say, and which steps of a failure are shown as one."""

import pytest
from msgspec.structs import replace

from engine.lab.explain import recording
from engine.lab.explain.recording import Recording, TimedCommand, record_live
from engine.lab.runtime.exercise import Rubric
from engine.lab.runtime.process import Event
from engine.lab.runtime.process_group import ProcessStep
from engine.lab.runtime.program import Program
from engine.model.commands import Drop, Duplicate, Hold, Partition, Read, Restart, Write
from engine.model.sentence import Sentence
from tests.support.lab_protocols import solution
from webapp.lab.exercises import exercises

pytestmark = pytest.mark.slow

STORE = "self.disk[key] = value"
WRITE = TimedCommand(1, Write("A", "x", "apple"))
READ = TimedCommand(50_000, Read("B", "x"))
REPLY = Event("reply", "n1", "A", 1)
FIRST = ProcessStep(None, (REPLY,))
SECOND = ProcessStep(None, (REPLY._replace(source="n2"),), printed=("done",))


def live(*moves: TimedCommand, on_put: str = STORE) -> Recording:
    return record_live(Program(solution("one-node", STORE, on_put)), Rubric(exercises()["one-node"].file), moves)


def test_moves_are_made_in_the_order_of_their_times_unless_they_are_refused() -> None:
    run = live(READ, TimedCommand(2, Restart("n1")), TimedCommand(3, Drop("m99")), WRITE)
    assert [moment.actor for moment in run.moments] == ["", "A", "n1", "A", "B", "n1", "B"]
    assert [moment.at_us for moment in run.moments[1::3]] == [WRITE.at_us, READ.at_us]
    assert [message.name for message in run.messages] == ["Put", "", "Get", ""]
    assert (run.kind, run.clients, run.problem) == ("live", ("A", "B"), None)
    assert {change.kind for change in run.changes} == {"node", "message"}


@pytest.mark.parametrize(("limit", "moments", "messages"), [("MOMENTS_MAX", 4, 3), ("MESSAGES_MAX", 5, 4)])
def test_a_limit_also_stops_the_run_between_moves(
    monkeypatch: pytest.MonkeyPatch, limit: str, moments: int, messages: int
) -> None:
    monkeypatch.setattr(recording, limit, 4)
    run = live(WRITE, READ, on_put="self.send('n1', Put(key, value))")
    assert run.problem and run.problem.code == "exercise.problem.too_long"
    assert (len(run.moments), len(run.messages)) == (moments, messages)


@pytest.mark.parametrize(
    ("command", "verb"), [(Hold("m1"), "hold"), (Drop("m1"), "drop"), (Duplicate("m1"), "duplicate")]
)
def test_a_command_for_a_message_gets_a_keyframe(command: Hold | Drop | Duplicate, verb: str) -> None:
    moment = live(WRITE, TimedCommand(2, command)).moments[2]
    (sentence,) = moment.sentences
    assert (moment.at_us, moment.actor, moment.line, sentence.code) == (2, "", 0, f"exercise.step.by_hand.{verb}")
    assert sentence.facts == {"payload": "Put(key='x', value='apple')", "source": "A", "target": "n1"}


def test_a_partition_gets_a_keyframe() -> None:
    run = live(TimedCommand(1, Partition((("A", "B"), ("n1",)))))
    assert run.moments[1].sentences == (Sentence("exercise.step.partition", {"groups": "A, B | n1"}),)


def test_a_disk_shows_its_first_entries() -> None:
    node = live(WRITE, on_put="self.disk.update(dict.fromkeys([key, 'other', *range(9)]))").moments[-1].actors[0]
    assert [entry.name for entry in node.entries] == ["", "other", *"012345"]


def test_the_replies_of_a_quorum_arrive_together() -> None:
    together = replace(SECOND, events=FIRST.events + SECOND.events)
    assert recording._merge_quorum_replies([SECOND, FIRST, SECOND]) == [SECOND, together]


@pytest.mark.parametrize(
    "steps",
    [
        [replace(FIRST, outputs=(REPLY,)), SECOND],
        [replace(FIRST, disk="{}"), SECOND],
        [replace(FIRST, fault="loss"), SECOND],
        [FIRST, replace(SECOND, fault="loss")],
        [replace(FIRST, events=(REPLY._replace(target="B"),)), SECOND],
        [replace(FIRST, events=(REPLY._replace(call=2),)), SECOND],
        [replace(FIRST, events=(REPLY._replace(kind="request"),))] * 2,
    ],
)
def test_other_steps_stay_apart(steps: list[ProcessStep]) -> None:
    assert recording._merge_quorum_replies(steps) == steps
