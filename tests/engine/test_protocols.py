"""The interface for protocols, used as someone outside the engine would."""

import ast
import random
import re
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

import pytest

import quorumscope as qs
from engine.checks.linearizability.monitor import LiveVerdict
from engine.cluster import PROTOCOLS
from engine.model.commands import Command
from engine.model.outcomes import ProtocolError
from quorumscope import protocol
from tests.support import ROOT
from tests.support.engine import story_of
from tests.support.protocols import chain_replication


@pytest.fixture(autouse=True)
def chain() -> Iterator[None]:
    with chain_replication():
        yield


def test_the_example_imports_only_public_modules() -> None:
    text = (ROOT / "examples" / "chain_replication.py").read_text()
    imports = [node for node in ast.walk(ast.parse(text)) if isinstance(node, ast.Import | ast.ImportFrom)]
    assert [getattr(node, "module", None) for node in imports] == ["quorumscope", "quorumscope.protocol"]


def test_the_cluster_knows_no_protocol_and_none_of_their_features() -> None:
    words = re.compile(r"tombstone|hint|paxos|cassandra|merkle|merge|crdt|mishandle", re.IGNORECASE)
    lines = [line for path in (ROOT / "engine" / "cluster").glob("*.py") for line in path.read_text().splitlines()]
    assert lines
    assert not list(filter(words.search, lines))


def test_a_write_passes_through_the_chain_and_waits_for_a_node_that_is_down() -> None:
    story = story_of(5, strategy="chain")
    assert [story.state("node", f"n{place}").role for place in (1, 3, 5)] == ["head", "middle", "tail"]
    story.play(qs.Write("A", "x", "apple"))
    assert (story.last_operation().outcome, story.last_operation().responded_us) == ("ok", 6 * qs.MS)
    notes = [change.fields for change in story.sim.snapshot() if change.kind == "note"]
    assert [note.facts["node"] for note in notes if note.code == "result_ok"] == ["n5"]
    story.play(qs.Crash("n3"), qs.Write("A", "x", "pear"))
    assert (story.last_operation().outcome, story.versions()) == ("unknown", [2, 2, 1, 1, 1])
    story.play(qs.Read("B", "x"))
    assert (story.last_operation().value, story.last_operation().winner) == ("apple", "n5")
    story.play(qs.Restart("n3"), qs.Read("B", "x"))
    assert (story.last_operation().value, story.versions()) == ("pear", [2] * 5)


@pytest.mark.parametrize(("settings", "resend_us"), [({}, 50 * qs.MS), ({"resend_us": 20 * qs.MS}, 20 * qs.MS)])
def test_its_own_setting_decides_when_a_node_sends_again(settings: dict[str, int], resend_us: int) -> None:
    sim = qs.Simulation(nodes=3, strategy="chain", **settings)
    sim.apply(qs.Crash("n3"))
    sim.apply(qs.Write("A", "x", "apple"))
    sim.run_until(120 * qs.MS)
    notes = [
        change for change in sim.take_changes() if change.kind == "note" and change.fields.code == "chain_forwards"
    ]
    first, second, *_ = (note.at_us for note in notes if note.fields.facts["node"] == "n2")
    assert second - first == resend_us


@pytest.mark.parametrize(
    "settings", [{"resend_us": 1}, {"resend_us": 20_000.5}, {"resend_us": True}, {"resend_us": "soon"}, {"self": 1}]
)
def test_a_wrong_value_for_its_own_setting_is_refused(settings: dict[str, object]) -> None:
    sim = qs.Simulation(strategy="chain")
    before = sim.digest()
    with pytest.raises(qs.Refused) as raised:
        sim.apply(qs.Configure(own=settings))
    assert (raised.value.code, [raised.value.field], sim.digest()) == ("invalid", [*settings], before)


@pytest.mark.parametrize(
    ("settings", "advice"),
    [
        ({"resend": 1}, "Did you mean resend_us"),
        ({"slopy": None}, "Did you mean sloppy"),
        ({"datacenter": ()}, "Did you mean datacenters"),
        ({"own": 3}, "Choose from .*resend_us"),
    ],
)
def test_a_misspelled_setting_is_named(settings: dict[str, Any], advice: str) -> None:
    with pytest.raises(qs.Refused, match=f"^{next(iter(settings))}: Unknown setting. {advice}"):
        qs.Simulation(strategy="chain", **settings)


def random_run(seed: int, *faults: Command) -> qs.Simulation:
    choose = random.Random(seed).choice
    sim = qs.Simulation(nodes=3, seed=seed, strategy="chain", retries=choose((0, 2)), timeout_us=20 * qs.MS)
    for step in range(60):
        node, client = choose(("n1", "n2", "n3")), choose("AB")
        link = qs.Link(node, choose(("n1", "n2", "n3")), loss=0.3, duplicate=0.3, reorder=0.5)
        others = qs.Crash(node), qs.Restart(node), qs.Restart(node), qs.Freeze(node), qs.Thaw(node), link, *faults
        with suppress(qs.Refused):
            sim.apply(choose((qs.Write(client, "x", f"v{step}"), qs.Read(client, "x"), choose(others))))
        sim.run_until(sim.now_us + choose((0, qs.MS, 30 * qs.MS)))
        sim = sim.fork() if step == 30 else sim
    return sim


def test_the_chain_is_linearizable_unless_a_disk_is_lost() -> None:
    words = [qs.check(random_run(seed)).word for seed in range(9)]
    assert "violated" not in words and words.count("ok") > 6
    assert any(qs.check(random_run(seed, qs.Wipe("n3"))).word == "violated" for seed in range(30))


@pytest.mark.parametrize(
    ("command", "code"),
    [
        (qs.Write("A", "x", "apple", via="n2"), "wrong_node"),
        (qs.Read("A", "x", via="n1"), "wrong_node"),
        (qs.Read("A", "x", via="n5"), None),
        (qs.Write("A", "x", "apple", w=1), "unsupported"),
        (qs.Read("A", "x", r=1), "unsupported"),
        (qs.Read("A", "x", read_from="one"), "unsupported"),
        (qs.Gossip(), "unsupported"),
        (qs.AddNode(), "unsupported"),
        (qs.RemoveNode("n2"), "unsupported"),
        (qs.Promote("n2"), "no_leader_here"),
        (qs.Configure(n=3), "out_of_range"),
    ],
)
def test_what_a_protocol_lacks_is_refused(command: Command, code: str | None) -> None:
    assert story_of(5, strategy="chain").refusal(command) == code


@pytest.mark.slow
@pytest.mark.parametrize(
    ("before", "after"),
    [("client", "leader"), ("leader", "cassandra"), ("cassandra", "chain"), ("chain", "coordinator")],
)
def test_the_strategy_can_change_with_messages_in_flight_and_nodes_that_are_down(before: str, after: str) -> None:
    story = story_of(5, strategy=before, gossip_every_us=qs.MS, failover_us=8 * qs.MS)
    story.do(qs.Crash("n2"), qs.Freeze("n3"))
    story.wait(4.5)
    story.play(qs.Configure(strategy=after), qs.Restart("n2"), qs.Thaw("n3"), qs.Write("A", "x", "apple"))
    assert (story.last_operation().outcome, story.versions()) == ("ok", [1] * 5)
    assert (story.state("node", "n2").role is None) == (after in ("client", "coordinator", "cassandra"))


def test_the_search_finds_what_breaks_the_chain() -> None:
    assert qs.find(strategy="chain", faults=("reroute", "crash"), faults_max=1).status == "none"
    assert qs.find(strategy="chain", faults=("reroute", "wipe"), faults_max=1).counterexample


@pytest.mark.parametrize("operation", [qs.Write("A", "x", "apple"), qs.Delete("A", "x")])
def test_another_value_under_the_id_of_a_write_is_a_violation(operation: Command) -> None:
    class Forger(protocol.Role):
        @protocol.handles(protocol.ClientRequest)
        def on_request(self, client: str, request: protocol.ClientRequest) -> None:
            self.out.send(client, request.reply((protocol.Record("forged", protocol.Version(1, "n1"), "op1"),)))

    protocol.register_protocol(
        type("Forging", (protocol.Protocol,), {"name": "forging", "node_roles": lambda _, n: (Forger(n),)})
    )
    sim = qs.Simulation(nodes=1, strategy="forging")
    for command in (operation, qs.Read("B", "x")):
        sim.apply(command)
        sim.run()
    live = LiveVerdict()
    live.watch(sim.take_changes())
    assert qs.check(sim).code == live.verdict.code == "value_from_nowhere"


class Hello(protocol.Message, frozen=True):
    pass


class Later(protocol.Timer, frozen=True):
    pass


@pytest.mark.parametrize(
    ("mistake", "error"),
    [
        (lambda out, request: out.send("n1", Hello()), "no role of n1 handles Hello"),
        (lambda out, request: out.send("n9", Hello()), "target isn't a node or a client"),
        (lambda out, request: out.wake_after(1, Later()), "no role of n1 handles Later"),
        (lambda out, request: out.wake_after(0, Later()), "positive integer"),
        (lambda out, request: out.send("A", request.reply(())), "lacks the record"),
        (lambda out, request: request.reply(None), "tuple of records"),
        (
            lambda out, request: out.send("A", protocol.ClientReply(operation="op1", key="x", records=["x"])),
            "tuple of records",
        ),
        (lambda out, request: request.record(1), "needs a Version"),
        (lambda out, request: out.wake_after(1, Later), "instance of a Timer"),
    ],
)
def test_a_mistake_in_a_protocol_is_an_error_that_names_it(mistake: object, error: str) -> None:
    class Careless(protocol.Role):
        @protocol.handles(protocol.ClientRequest)
        def on_request(self, client: str, request: protocol.ClientRequest) -> None:
            mistake(self.out, request)

    @protocol.register_protocol
    class Mistaken(protocol.Protocol):
        name = "mistaken"

        def node_roles(self, node: protocol.Node) -> tuple[protocol.Role, ...]:
            return (Careless(node),)

    with pytest.raises(ProtocolError, match=error):
        story_of(1, strategy="mistaken").play(qs.Write("A", "x", "apple"))


@pytest.mark.parametrize(
    ("attributes", "error"),
    [
        ({}, "needs a name"),
        ({"name": "My protocol"}, "needs a name"),
        ({"name": "leader"}, "already called leader"),
        ({"name": "mine", "settings": "w"}, "must be a tuple"),
        ({"name": "mine", "has_leader": True}, "needs the method promote"),
        ({"name": "mine", "settings": ("w", "colour")}, "don't exist: colour"),
        ({"name": "mine", "own_settings": protocol.Setting("fanout", 2)}, "must be a tuple"),
        ({"name": "mine", "own_settings": (protocol.Setting("Fan out", 2),)}, "a setting needs a name"),
        ({"name": "mine", "own_settings": (protocol.Setting("w", 2),)}, "w is already taken"),
        ({"name": "mine", "own_settings": (protocol.Setting("resend_us", 2),)}, "resend_us is already taken"),
    ],
)
def test_an_invalid_protocol_is_not_registered(attributes: dict[str, object], error: str) -> None:
    before = dict(PROTOCOLS)
    with pytest.raises(ValueError, match=error):
        protocol.register_protocol(type("Mine", (protocol.Protocol,), attributes))
    assert before == PROTOCOLS
