"""Runs with gossip, for tests/page/draw/gossip_property.test.js.

Next to the changes, which are the page's only input, a run has what really happened. That comes from inside the engine:
from the bodies of messages, the handlers, and the disks.
Its times are the indexes of *steps*. A step is a command, or all events of one microsecond.
"""

import random
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import partialmethod
from operator import itemgetter
from typing import Any
from unittest.mock import patch

from engine.cluster import Node
from engine.cluster.cluster import Cluster
from engine.kernel.network import Envelope, Network
from engine.model import commands
from engine.model.datatypes import as_shown
from engine.model.scenario import Scenario
from engine.model.units import MS, Us
from engine.model.values import Siblings
from engine.protocols.quorum.anti_entropy import AntiEntropy
from engine.protocols.quorum.merge import lacks, merge_all
from engine.simulation import Simulation
from tests.support.observed_run import ObservedRun
from tests.support.scripts import NO_PROMISE

KEY = "x"
ROUNDS = 5
MODES = ("pull", "push", "push_pull")
DATA: tuple[dict[str, Any], ...] = (
    {"versions": "counter"},
    {"versions": "ask"},
    {"versions": "vector"},
    {"versions": "ask"},
    {"datatype": "counter", "merge": "crdt"},
    {"versions": "clock"},
    {"datatype": "set", "merge": "crdt"},
)
Method = Callable[..., Any]


class Witness:
    """Watch a simulation from the inside.

    Attributes:
        states: Everything that a disk or a message has had for the key. The other facts have its index.
        messages: The facts about each message of gossip. Its ``call`` is the question that it goes back to, and its
            ``start`` is why that was asked. Its ``line`` is the same as its call, unless it goes back to a duplicate.
    """

    sim: Simulation

    def __init__(self) -> None:
        self.steps: list[dict[str, Any]] = []
        self.states: list[Siblings] = [()]
        self.messages: dict[str, dict[str, Any]] = {}
        self._bodies: dict[str, object] = {}
        self._unread: list[str] = []
        self._cause: dict[str, Any] = {}
        self._starts: dict[str, int] = {}

    @contextmanager
    def watching(self) -> Iterator[None]:
        spies: list[tuple[type, str, Method]] = [
            (Network, "send", self._send),
            (Network, "arrive", self._arrive),
            (Network, "drop", self._drop),
            (Cluster, "_refuse", self._refuse),
            (Node, "receive", self._receive),
            (AntiEntropy, "gossip", self._gossip),
            (AntiEntropy, "_ask", self._ask),
        ]
        with ExitStack() as stack:
            for owner, name, spy in spies:
                method = partialmethod(_call, spy, getattr(owner, name))
                stack.enter_context(patch.object(owner, name, method))
            yield

    @property
    def cluster(self) -> Cluster:
        return self.sim._cluster

    def end_step(self, command: commands.Command | None = None) -> None:
        cluster = self.cluster
        records = [record for node in cluster.nodes.values() for record in node.storage.records.get(KEY, ())]
        self.steps.append(
            {
                "at_us": self.sim.now_us,
                "command": command,
                "changes": self.sim.take_changes(),
                "stored": {name: self._stored(name) for name in cluster.nodes},
                "newest": [record.write for record in merge_all((), records)],
                "down": [name for name, node in cluster.nodes.items() if not node.up],
                "frozen": [name for name, node in cluster.nodes.items() if node.frozen],
                "replicas": self.sim.replicas_of(KEY),
                "flying": list(cluster.network.in_flight),
                "mode": cluster.settings.gossip_mode,
            }
        )

    def run_until(self, until_us: Us) -> None:
        while (self.sim.next_event_us or until_us + 1) <= until_us:
            self.sim.step()
            self.end_step()
        self.sim.run_until(until_us)

    def described_states(self) -> list[dict[str, Any]]:
        return [
            {
                "values": [(record.value, record.version.counter) for record in as_shown(state)] if state else [],
                "writes": [record.write for record in state],
                "lacks": [i for i, other in enumerate(self.states) if lacks(state, other)],
            }
            for state in self.states
        ]

    def _index(self, state: Siblings) -> int:
        if state not in self.states:
            self.states.append(state)
        return self.states.index(state)

    def _stored(self, name: str) -> int:
        node = self.cluster.nodes.get(name)
        return self._index(node.storage.records.get(KEY, ())) if node else 0

    def _take(self, body: object) -> dict[str, Any]:
        """Return the facts of the first message with this body that waits at its target."""
        for name in self._unread:
            if self._bodies[name] is body:
                self._unread.remove(name)
                return self.messages[name]
        return {}

    def _gossip(self, gossip: Method, role: AntiEntropy) -> None:
        self._starts[role.host.id] = len(self.steps)
        gossip(role)

    def _ask(self, ask: Method, role: AntiEntropy, peer: str, **flags: object) -> None:
        name = f"m{self.cluster.network._sent + 1}"
        start = len(self.steps) if flags else self._starts[role.host.id]
        with patch.object(self, "_cause", {"call": name, "line": name, "start": start, "isCatchUp": bool(flags)}):
            ask(role, peer, **flags)

    def _send(self, send: Method, network: Network, source: str, target: str, body: Any, is_copy: bool = False) -> None:
        name = f"m{network._sent + 1}"
        if getattr(body, "request", body).type.startswith(("gossip", "merkle")):
            cause = self._cause if getattr(body, "moved", None) is None else {}
            missed = getattr(body, "missed", {})
            facts = {
                **{fact: cause.get(fact) for fact in ("call", "line", "start", "isCatchUp")},
                **{fact: getattr(body, fact, None) for fact in ("type", "pull", "push", "requested")},
                "answers": cause.get("id"),
                "source": source,
                "target": target,
                "count": body.count(),
                "keys": list(missed),
                "carries": self._index(missed.get(KEY, ())),
                "senderHad": self._stored(source),
            }
            if is_copy:
                original = next(self.messages[other] for other, sent in self._bodies.items() if sent is body)
                facts = {fact: original[fact] for fact in facts} | {"line": original["line"] and name}
            self.messages[name] = facts | {"id": name, "sent": len(self.steps)}
            self._bodies[name] = body
        send(network, source, target, body, is_copy)

    def _arrive(self, arrive: Method, network: Network, envelope: Envelope, fate: str) -> bool:
        is_watched = network.is_due(envelope) and envelope.id in self.messages
        has_arrived = arrive(network, envelope, fate)
        if is_watched:
            node = self.cluster.nodes.get(envelope.target)
            is_cut = network.links.is_cut(envelope.source, envelope.target, since_us=envelope.sent_us)
            faults = {
                "cut": is_cut and not has_arrived,
                "lost": not is_cut and not (has_arrived and node),
                "down": not is_cut and not (node and node.up),
                "frozen": has_arrived and node and node.frozen,
            }
            self.messages[envelope.id].update(ended=len(self.steps), faults=[name for name in faults if faults[name]])
            if has_arrived and fate != "lost":
                self._unread.append(envelope.id)
        return has_arrived

    def _drop(self, drop: Method, network: Network, name: str) -> None:
        self.messages.get(name, {}).update(ended=len(self.steps), faults=["lost"])
        drop(network, name)

    def _refuse(self, refuse: Method, cluster: Cluster, target: str, source: str, body: object) -> None:
        with patch.object(self, "_cause", self._take(body)):
            refuse(cluster, target, source, body)

    def _receive(self, receive: Method, node: Node, source: str, body: object) -> None:
        facts = self._take(body)
        disk = dict(node.storage.records)
        facts.update(read=len(self.steps), before=self._stored(node.id))
        with patch.object(self, "_cause", facts):
            receive(node, source, body)
        changed = [key for key, records in node.storage.records.items() if records != disk.get(key)]
        facts.update(after=self._stored(node.id), changed=changed)


def _call(owner: object, spy: Method, original: Method, *arguments: object, **named: object) -> object:
    return spy(original, owner, *arguments, **named)


class Player:
    """Play rounds of gossip, with trouble before them and in their middle.

    Attributes:
        middles_us: A moment in the middle of each round.
    """

    def __init__(self, seed: int) -> None:
        self.rng = rng = random.Random(f"gossip {seed}")
        self.middles_us: list[Us] = []
        nodes = rng.choice((10, 12, 16)) if seed % 5 == 3 else rng.choice((2, 3, 3, 4, 5, 5, 5, 7, 9))
        self.settings: dict[str, Any] = {
            "strategy": rng.choice(("client", "client", "client", "coordinator")),
            "n": rng.choice((nodes, nodes, nodes, max(2, nodes - 2))),
            "w": 1,
            "r": 1,
            "write_to": "exact",
            "timeout_us": 20 * MS,
            "gossip_mode": MODES[seed % len(MODES)],
            "gossip_fanout": rng.choice((1, 1, 1, 2)),
            "catch_up_on_restart": rng.random() < 0.4,
            **({"gossip_digest": "merkle"} if rng.random() < 0.25 else {}),
            **({"latency": "EVEN"} if rng.random() < 0.6 else {}),
            **DATA[seed % len(DATA)],
        }
        self.keys = [f"k{i}" for i in range(rng.choice((0, 0, 0, 1, 3, 20)))]
        self.every_us = 30 * MS if rng.random() < 0.15 else 0
        settings = commands.Configure(**self.settings)
        scenario = Scenario(name="gossip", title="Gossip", claim="It spreads.", nodes=nodes, settings=settings)
        self.run = ObservedRun(NO_PROMISE, scenario, seed)
        self.do = self.run.do
        self.sim = self.run.sim
        self.cluster = self.sim._cluster

    def play(self) -> None:
        rng = self.rng
        # All other keys come first on the disks, so a long batch doesn't name the key on the stage.
        for key in self.keys:
            self.write(key, w=self.settings["n"] - 1)
            self.wait()
        self.write(KEY)
        self.wait()
        if len(self.keys) > ROUNDS:
            self.do(commands.Wipe(self.node()))
        if self.every_us:
            self.do(commands.Configure(gossip_every_us=self.every_us))
        for _ in range(ROUNDS):
            for _ in range(rng.choice((0, 0, 1, 2))):
                self.write(rng.choice((KEY, KEY, KEY, *self.keys[:2])))
            self.wait(rng.choice((2, 999, 999, 999)))
            for _ in range(rng.randrange(3)):
                self.disturb()
                self.wait(rng.choice((0, 999)))
            self.do(commands.Gossip())
            for _ in range(rng.choice((0, 0, 0, 1, 3, 6))):
                self.wait(rng.randrange(5))
                rng.choice((self.disturb, self.disturb, self.meddle))()
            self.wait(rng.randrange(1, 9))
            self.middles_us.append(self.sim.now_us)
            self.wait()

    def wait(self, steps: int = 999) -> None:
        until_us = self.sim.now_us + (40 if self.every_us else 120) * MS
        for _ in range(steps):
            next_us = self.sim.next_event_us or until_us + 1
            self.run.wait(min(next_us, until_us) - self.sim.now_us)
            if next_us > until_us:
                return

    def node(self) -> str:
        return self.rng.choice(list(self.cluster.nodes))

    def write(self, key: str, w: int = 1) -> None:
        client = self.rng.choice("AB")
        value = f"a{len(self.run.log)}"
        item = self.rng.choice(("fig", "kiwi"))
        usual, rare = {
            "register": (commands.Write(client, key, value, w=w), commands.Delete(client, key)),
            "counter": (commands.Increment(client, key, w=w), commands.Increment(client, key, -1)),
            "set": (commands.AddItem(client, key, item, w=w), commands.RemoveItem(client, key, item)),
        }[self.settings.get("datatype", "register")]
        self.do(rare if key == KEY and self.rng.random() < 0.15 else usual)

    def disturb(self) -> None:
        rng = self.rng
        members = self.cluster.nodes
        down = [name for name in members if not members[name].up]
        frozen = [name for name in members if members[name].frozen]
        nodes = tuple(rng.sample(list(members), len(members)))
        node = nodes[0]
        side = rng.randrange(1, len(nodes))
        faults: dict[str, Any] = rng.choice(({"loss": 0.5}, {"duplicate": 0.3}, {"cut": True}, {"reorder": 0.5}))
        choices: list[list[commands.Command]] = [
            *[[commands.Crash(node)], [commands.Freeze(node)], [commands.Heal()]] * 2,
            *[[commands.Restart(name)] for name in down * 4],
            *[[commands.Thaw(name)] for name in frozen * 6 if not self.may_repeat_itself(name)],
            [commands.RestartAll()],
            [commands.Wipe(node)],
            [commands.Partition((nodes[:side], nodes[side:]))],
            [commands.Link(node, other, **faults) for other in nodes[1:5]],
            [commands.Link(other, node, **faults) for other in nodes[1:5]],
            [commands.Gossip()],
            [commands.Gossip(node)],
            [commands.Configure(gossip_mode=rng.choice(MODES), gossip_fanout=rng.choice((1, 2)))],
            [rng.choice((commands.AddNode(), commands.RemoveNode(node), commands.Read("A", KEY)))],
        ]
        for command in rng.choice(choices):
            self.do(command)

    def may_repeat_itself(self, node: str) -> bool:
        """Return True if changes couldn't tell a thawing node's second answer from a link's copy of its first one."""
        cluster = self.cluster
        senders = [source for source, _ in cluster.nodes[node].waiting_messages()]
        links = cluster.network.links.faults.values()
        return any(link.source == node and link.duplicate and senders.count(link.target) > 1 for link in links)

    def meddle(self) -> None:
        network = self.cluster.network
        names = [envelope.id for envelope in network.envelopes()]
        held = [name for name in names if network.is_held(name)]
        if not names or self.rng.random() < 0.15:
            self.write(KEY)
        else:
            toggle = commands.Release if held else commands.Hold
            command = self.rng.choice((toggle, toggle, commands.Drop, commands.Duplicate, commands.Deliver))
            self.do(command(self.rng.choice(held or names)))


def random_run(seed: int) -> tuple[ObservedRun, dict[str, Any]]:
    player = Player(seed)
    player.play()
    return player.run, {"join_us": player.middles_us[seed % (ROUNDS - 1)], "forgets": seed % 11 >= 6}


def describe(run: ObservedRun, join_us: Us | None = None, *, forgets: bool = False) -> dict[str, object]:
    """Repeat a run with a witness. A page joins it at ``join_us``, or ``forgets`` what came before that moment."""
    witness = Witness()
    join = None
    entries = [*run.log, *([] if join_us is None else [(join_us, None)])]
    with witness.watching():
        witness.sim = Simulation(run.scenario, run.sim.seed)
        witness.end_step()
        for at_us, command in sorted(entries, key=itemgetter(0)):
            witness.run_until(at_us)
            if command:
                witness.sim.apply(command)
                witness.end_step(command)
            else:
                join = {"step": len(witness.steps) - 1, "snapshot": None if forgets else witness.sim.snapshot()}
        witness.run_until(run.sim.now_us)
    return {
        "settings": {"strategy": run.settings.strategy, "every_us": run.settings.gossip_every_us},
        "steps": witness.steps,
        "states": witness.described_states(),
        "messages": witness.messages,
        "join": join,
    }
