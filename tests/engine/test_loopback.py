"""A node's message to itself doesn't cross the network."""

from collections import Counter

import pytest

from engine.cluster import ClientRequest, Message, Node, Protocol, Role, handles
from engine.cluster.protocol import PROTOCOLS
from engine.model.changes import CoordinationState, MessageState, with_full_states
from engine.model.commands import Command, CompareAndSet, Crash, Link, Partition, Read, Slow, Write
from engine.model.outcomes import ProtocolError
from tests.support.engine import story_of

OPERATIONS = Write("A", "x", "apple", "n2"), Read("A", "x", "n2"), CompareAndSet("A", "x", "plum", "apple", "n2")


@pytest.mark.parametrize("strategy", ["coordinator", "cassandra"])
@pytest.mark.parametrize(
    "fault",
    [Slow("n2", 10), Link("n2", "n1", loss=0.5, duplicate=1), Partition((("n1",), ("n2", "n3"))), Crash("n3")],
    ids=lambda fault: type(fault).__name__,
)
def test_a_coordinator_has_its_own_answer_first_and_immediately(strategy: str, fault: Command) -> None:
    story = story_of(3, strategy=strategy, versions="clock", read_repair="blocking")
    story.play(fault, *OPERATIONS)
    rounds = Counter[str]()
    began_us: dict[tuple[str, int], int] = {}
    for change in with_full_states(story.sim.take_changes()):
        state = change.fields
        if isinstance(state, MessageState):
            assert state.source != state.target
        elif isinstance(state, CoordinationState):
            began_us.setdefault((change.id, state.round), change.at_us)
            answers = [answer for answer in state.answers if answer.round == state.round]
            # A write back counts the replicas that already have the value, without asking them again.
            if answers and "n2" in state.asked and not (state.type == "read" and state.round > 1):
                assert (answers[0].node, answers[0].at_us) == ("n2", began_us[change.id, state.round])
                rounds[change.id] += 1
    assert len(rounds) == len(OPERATIONS)


def test_a_single_node_runs_all_rounds_of_paxos_in_no_time() -> None:
    story = story_of(1, strategy="cassandra", versions="clock")
    story.play(CompareAndSet("A", "x", "apple"))
    claim = story.last_operation()
    assert (claim.applied, claim.responded_us) == (True, 2_000)


class Echo(Message, frozen=True, kw_only=True):
    pass


class Echoing(Role):
    @handles(ClientRequest, Echo)
    def on_message(self, source: str, message: Message) -> None:
        self.out.send(self.host.id, Echo())


class Endless(Protocol):
    name = "endless"

    def node_roles(self, node: Node) -> tuple[Role, ...]:
        return (Echoing(node),)


def test_a_protocol_cannot_stop_time_by_talking_to_itself(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(PROTOCOLS, Endless.name, Endless)
    with pytest.raises(ProtocolError, match="to itself"):
        story_of(1, strategy=Endless.name).play(Read("A", "x"))
