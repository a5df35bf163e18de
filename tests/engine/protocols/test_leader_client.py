"""How a client finds the leader."""

from typing import Any

from engine.cluster import ClientRequest
from engine.cluster.actor import Refusal
from engine.model.commands import Crash, Link, OperationCommand, Promote, Wipe
from tests.support.traces import KEY, TracedCluster, arrives, read, write


def knowing_the_leader(**settings: Any) -> TracedCluster:
    cluster = TracedCluster(strategy="leader", nodes=5, **settings).run(write("apple"), 5)
    cluster.via = None
    return cluster


def contacts(cluster: TracedCluster, command: OperationCommand) -> set[str]:
    """Return the nodes that client A sends 15 such operations to. That's one node if it knows the leader."""
    return {line.split()[3].removeprefix("node=") for line in cluster.trace(*[command] * 15, only="requests")}


def test_a_client_remembers_the_node_that_has_answered() -> None:
    assert contacts(knowing_the_leader(), read()) == {"n1"}


def test_a_follower_read_goes_anywhere_and_says_nothing_about_the_leader() -> None:
    assert len(contacts(knowing_the_leader(follower_reads=True), read())) > 1
    cluster = knowing_the_leader(follower_reads=True, session="sticky").run(read(via="n3"), 5)
    assert contacts(cluster, write("pear")) == {"n1"}


def test_a_client_believes_a_redirect_and_ignores_its_copy() -> None:
    cluster = knowing_the_leader().run(Promote("n2"), 5, Link("n1", "A", duplicate=1))
    assert cluster.trace(read(), 2, only="redirected outcome") == ["2 redirected client=A node=n1 leader=n2"]
    assert contacts(cluster, read()) == {"n2"}


def test_a_client_forgets_a_leader_that_refuses_but_not_because_a_follower_does() -> None:
    assert len(contacts(knowing_the_leader().run(Crash("n1"), read(), 2), read())) > 1
    assert contacts(knowing_the_leader().run(Crash("n2"), read(via="n2"), 2), read()) == {"n1"}


def test_the_refusal_of_an_earlier_attempt_says_nothing_about_the_leader() -> None:
    refusal = Refusal(request=ClientRequest(operation="op2", key=KEY, kind="read", attempt=0))
    cluster = knowing_the_leader().run(arrives("n1", "A", refusal), read(), arrives("n1", "A", refusal))
    assert contacts(cluster, read()) == {"n1"}


def test_a_client_gives_up_if_it_is_sent_back_to_a_node_that_it_has_tried() -> None:
    cluster = knowing_the_leader().run(Crash("n1"))
    assert cluster.trace(read(), 5, only="outcome") == ["4 outcome op2: no_leader"]


def test_a_client_forgets_a_leader_that_knows_of_none() -> None:
    assert len(contacts(knowing_the_leader().run(Wipe("n1"), read(), 2), read())) > 1


def test_a_write_that_may_have_begun_moves_to_a_new_leader_or_stays_unknown() -> None:
    cluster = knowing_the_leader(retries=1).run(write("pear"), 1, Crash("n1"))
    assert cluster.run(400).state("operation", "op2").code == "no_answer"
    cluster = knowing_the_leader(retries=1).run(write("pear"), 1, Crash("n1"), 5, Promote("n2"))
    assert cluster.run(400).state("operation", "op2").code == "quorum_reached"


def test_without_a_session_or_for_writes_a_client_keeps_to_no_replica() -> None:
    for session, command in (("none", read()), ("sticky", write("apple"))):
        cluster = TracedCluster(strategy="coordinator", nodes=5, session=session)
        cluster.via = None
        assert len(contacts(cluster, command)) > 1
