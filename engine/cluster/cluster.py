"""The nodes, the clients, and the network between them, and how they carry out commands."""

from functools import singledispatchmethod
from string import ascii_uppercase

from msgspec import structs

from engine import commands
from engine.changes import ClientState, ClusterState, LinkState, PartitionState
from engine.cluster.actor import Actor, Outbox, Wake
from engine.cluster.client import Client
from engine.cluster.configuration import first_settings, told
from engine.cluster.connections import ClientConnections
from engine.cluster.messages import ClientRequest, Refusal
from engine.cluster.replica import Replica
from engine.cluster.topology import Topology
from engine.cluster.workload import ArrivalDue, Load
from engine.journal import Journal
from engine.kernel.links import Faults, Groups
from engine.kernel.network import MESSAGES_MAX, Body, Envelope, Network
from engine.kernel.rng import Streams
from engine.kernel.schedule import Schedule
from engine.scenario import Scenario
from engine.settings import named
from engine.snapshot import without


class Cluster:
    """All nodes and clients, and their settings.

    Attributes:
        members: The nodes that will share the keys when all changes are done.
        replicas: All nodes by name, including those that are leaving.
        is_changing: Whether nodes are joining or leaving, or the replicas of keys are changing.
    """

    def __init__(self, scenario: Scenario, schedule: Schedule, streams: Streams, journal: Journal) -> None:
        """Create a cluster. Raises Refused if the scenario's settings conflict."""
        self.actors: dict[str, Actor] = {}
        self.settings = first_settings(scenario)
        self.operations = 0
        self._joined = scenario.nodes
        self.members = tuple(f"n{place + 1}" for place in range(scenario.nodes))
        self._topology = Topology(self.members, self.settings)
        known = self._topology.placements, self.settings
        self.replicas = {node: Replica(node, place, *known) for place, node in enumerate(self.members)}
        self.clients = {client: Client(client, *known) for client in scenario.clients}
        self.is_changing = False
        self.load = Load()
        self._connections = ClientConnections()
        self._shown_faults: dict[str, LinkState | PartitionState] = {}
        self.network = Network(self.settings.latency)
        self.attach(schedule, streams, journal)
        journal.show(0, "cluster", self.settings)
        for client in self.clients:
            self._show_client(client)
        for replica in self.replicas.values():
            replica.start()

    def attach(self, schedule: Schedule, streams: Streams, journal: Journal) -> None:
        """Connect the cluster to the simulation, before the first event."""
        self._schedule, self._streams, self._journal = schedule, streams, journal
        self.network.attach(schedule, streams, journal)
        # Nodes come first, whenever they joined, so that a copy goes through the actors in the same order.
        self.actors = {**self.replicas, **self.clients}
        for actor in self.actors.values():
            self._connect(actor)

    def _connect(self, actor: Actor) -> None:
        actor.attach(Outbox(actor, self._schedule, self._streams, self.network, self._journal))

    def __del__(self) -> None:
        # Actors and their roles refer to each other. Break these cycles, because the garbage collector rarely runs when
        # there is much in memory. ``actors`` doesn't exist if the cluster was never attached.
        for actor in vars(self).get("actors", {}).values():
            actor.end()

    def _show_client(self, client: str) -> None:
        place = list(self.clients).index(client)
        state = ClientState(place, self.clients[client].skew_us)
        self._journal.show(self._schedule.now_us, client, state)

    def _note(self, code: str, /, **facts: str | int) -> None:
        next(iter(self.clients.values())).out.note(code, **facts)

    # Events

    def is_expected(self, event: object) -> bool:
        """Return False if an event is void, such as a timer from before a crash."""
        if isinstance(event, Envelope):
            return self.network.is_due(event)
        if isinstance(event, Wake):
            actor = self.actors.get(event.owner)
            return actor is not None and event.incarnation == actor.incarnation and actor.expects(event.timer)
        return not isinstance(event, ArrivalDue) or self.load.expects(event)

    def deliver(self, envelope: Envelope) -> None:
        if self._connections.is_full:
            self._connections.forget_finished(self.network, self.replicas.values(), self.clients.values())
        if not self.network.take(envelope):
            return
        actor = self.actors.get(envelope.target)
        if type(envelope.body) is ClientRequest and not self._connections.admit(envelope.target, envelope.body):
            self.network.end(envelope, "lost")
            self._note(
                "copy_ignored", node=envelope.target, client=envelope.source, operation=envelope.body.operation or ""
            )
        elif actor is not None and actor.listens:
            self.network.end(envelope, "delivered")
            actor.receive(envelope.source, envelope.body)
        elif isinstance(actor, Replica) and actor.frozen and len(actor.waiting) < MESSAGES_MAX:
            self.network.end(envelope, "delivered")
            actor.waiting.append((envelope.source, envelope.body))
        elif envelope.body.role == "request" and not (isinstance(actor, Replica) and actor.frozen):
            # The process is down but its host is up, so the host refuses the connection, as in TCP.
            self.network.end(envelope, "refused")
            self._refuse(envelope.target, envelope.source, envelope.body)
        else:
            self.network.end(envelope, "lost")

    def _refuse(self, target: str, source: str, body: Body) -> None:
        self.network.send(target, source, Refusal(operation=body.operation, key=body.key, request=body))

    def wake(self, wake: Wake) -> None:
        actor = self.actors[wake.owner]
        if isinstance(actor, Replica) and actor.frozen:
            actor.waiting.append(wake.timer)
        else:
            actor.on_timer(wake.timer)

    def arrive(self) -> None:
        """Start the workload's next operation."""
        self.load.arrive(self, self._schedule, self._streams)

    # Commands, which ``preconditions.check`` has already allowed

    @singledispatchmethod
    def do(self, command: object) -> None:
        raise NotImplementedError(f"no way to carry out {type(command).__name__}")

    @do.register
    def _(self, command: commands.Write | commands.Read) -> None:
        client = self.clients[command.client]
        value = command.value if isinstance(command, commands.Write) else None
        client.begin(self.next_operation(), command.kind, command.key, value, command.via, command.own_quorum)

    def next_operation(self) -> str:
        self.operations += 1
        return f"op{self.operations}"

    @do.register
    def _(self, command: commands.Workload) -> None:
        self.load.begin(command, self._schedule, self._streams)
        if self.load.workload is not None:
            self._journal.show(self._schedule.now_us, "workload", self.load.workload)
            percent = round(command.read_share * 100)
            self._note("workload_runs", rate=command.rate, percent=percent, keys=command.keys)
        else:
            self._journal.gone(self._schedule.now_us, "workload", "workload")
            self._note("workload_stops", invoked=self.load.invoked, skipped=self.load.skipped)

    @do.register
    def _(self, command: commands.AddClient) -> None:
        name = next(letter for letter in ascii_uppercase if letter not in self.clients)
        client = Client(name, self._topology.placements, self.settings)
        self.clients[name] = client
        self.actors[name] = client
        self._connect(client)
        self._note("client_joins", client=name)
        self._show_client(name)

    @do.register
    def _(self, command: commands.Crash) -> None:
        replica = self.replicas[command.node]
        waiting, replica.waiting = replica.waiting, []
        replica.crash(command.disk)
        for one in waiting:
            if isinstance(one, tuple) and one[1].role == "request":
                self._refuse(command.node, *one)

    @do.register
    def _(self, command: commands.Restart) -> None:
        self.replicas[command.node].restart()

    @do.register
    def _(self, command: commands.Wipe) -> None:
        self.replicas[command.node].wipe()

    @do.register
    def _(self, command: commands.Freeze) -> None:
        self.replicas[command.node].freeze()

    @do.register
    def _(self, command: commands.Thaw) -> None:
        self.replicas[command.node].thaw()

    @do.register
    def _(self, command: commands.Slow) -> None:
        replica = self.replicas[command.node]
        replica.slow = command.factor
        self.network.slow.pop(command.node, None)
        if command.factor > 1:
            self.network.slow[command.node] = command.factor
        replica.show()
        self._note("node_slow", node=command.node, factor=command.factor)

    @do.register
    def _(self, command: commands.Skew) -> None:
        actor = self.actors[command.actor]
        actor.skew_us = command.skew_us
        if isinstance(actor, Replica):
            actor.show()
        else:
            self._show_client(command.actor)
        self._note("skewed", actor=command.actor, skew_us=command.skew_us)

    @do.register
    def _(self, command: commands.Partition) -> None:
        groups = tuple(group for group in command.groups if group)
        self._change_links(self.network.links.faults, groups)
        if groups:
            self._note("partitioned", groups=" | ".join(" ".join(group) for group in groups))
        else:
            self._note("healed")

    @do.register
    def _(self, command: commands.Link) -> None:
        source, target = command.source, command.target
        faults = self.network.links.faults | {(source, target): command}
        is_whole = command == commands.Link(source, target)
        if is_whole:
            del faults[source, target]
        self._change_links(faults, self.network.links.groups)
        kind = "link_whole" if is_whole else "link_cut" if command.cut else "link_faulty"
        self._note(kind, source=source, target=target)

    @do.register
    def _(self, command: commands.Heal) -> None:
        self._change_links({}, ())
        self._note("healed")

    def _change_links(self, faults: Faults, groups: Groups) -> None:
        self.network.links.change(self._schedule.now_us, self.actors, faults, groups)
        self._show_faults()

    def _show_faults(self) -> None:
        """Show the partition and the links that have changed."""
        now_us, before = self._schedule.now_us, self._shown_faults
        self._shown_faults = self.network.links.states(self.actors)
        for entity, state in self._shown_faults.items():
            if before.get(entity) != state:
                self._journal.show(now_us, entity, state)
        for entity, state in before.items():
            if entity not in self._shown_faults:
                self._journal.gone(now_us, state.kind, entity)

    @do.register
    def _(self, command: commands.Hold) -> None:
        self._note_message("held", command.message)
        self.network.hold(command.message)

    @do.register
    def _(self, command: commands.Release) -> None:
        self._note_message("released", command.message)
        self.network.release(command.message)

    @do.register
    def _(self, command: commands.Drop) -> None:
        self._note_message("dropped", command.message)
        self.network.drop(command.message)

    @do.register
    def _(self, command: commands.Duplicate) -> None:
        self._note_message("duplicated", command.message)
        self.network.duplicate(command.message)

    @do.register
    def _(self, command: commands.Deliver) -> None:
        self._note_message("delivered_by_hand", command.message)
        self.deliver(self.network.pull_forward(command.message))

    @do.register
    def _(self, command: commands.Mishandle) -> None:
        envelope = self.network.pull_forward(command.message)
        if self.network.take(envelope):
            self.network.end(envelope, "delivered")
            self.replicas[envelope.target].mishandle(envelope.source, envelope.body, command.mistake)

    def _note_message(self, code: str, message: str) -> None:
        envelope = self.network.find(message)
        assert envelope is not None
        self._note(code, message=message, type=envelope.body.type, source=envelope.source, target=envelope.target)

    @do.register
    def _(self, command: commands.Gossip) -> None:
        for node, replica in list(self.replicas.items()):
            if replica.up and not replica.frozen and command.node in (None, node):
                replica.step()

    @do.register
    def _(self, command: commands.Promote) -> None:
        replica = self.replicas[command.node]
        self._note("promoted", node=command.node)
        replica.leadership.lead(replica.election.next_ballot)

    @do.register
    def _(self, command: commands.AddNode) -> None:
        self._joined += 1
        node = f"n{self._joined}"
        replica = Replica(node, self._joined - 1, self._topology.placements, self.settings)
        self.replicas[node] = replica
        self.actors = {**self.replicas, **self.clients}
        self._connect(replica)
        self._note("node_joins", node=node)
        replica.start()
        self._change_members((*self.members, node))

    @do.register
    def _(self, command: commands.RemoveNode) -> None:
        replica = self.replicas[command.node]
        if replica.up or self.settings.strategy == "leader":
            replica.leave()
        else:
            self._remove(command.node)
        self._change_members(tuple(node for node in self.members if node != command.node))

    def _change_members(self, members: tuple[str, ...]) -> None:
        self.members = members
        n = len(members) if self.settings.strategy == "leader" else self.settings.n
        self._set(structs.replace(self.settings, nodes=len(members), n=n))

    @do.register
    def _(self, command: commands.Configure) -> None:
        before = self.settings
        self._set(structs.replace(before, **named(command)))
        for code, facts in told(before, self.settings):
            self._note(code, **facts)

    def _set(self, settings: ClusterState) -> None:
        self.settings = structs.replace(settings, overlap=settings.w + settings.r > settings.n)
        if self.settings.latency != self.network.profile.name:
            self.network.use(self.settings.latency)
        self._journal.show(self._schedule.now_us, "cluster", self.settings)
        before = self._topology.placements
        # A term is data, too: after an election, other members could give an old leader a second majority.
        has_data = self.operations > 0 or any(replica.election.term > 1 for replica in self.replicas.values())
        self._topology.change(self.members, self.settings, self.replicas, has_data=has_data)
        self._configure()
        if self._topology.placements != before and (self._topology.is_changing or len(before) > 1):
            self._rebalance()

    def _configure(self) -> None:
        for actor in self.actors.values():
            actor.configure(self.settings, self._topology.placements)

    def _rebalance(self) -> None:
        for replica in self.replicas.values():
            replica.rebalancing.receive(self._topology.epoch, self._topology.transfers)
            if replica.up:
                replica.rebalancing.hand_over()

    def settle(self) -> None:
        """Finish the changes of members and replicas that are complete."""
        joined = self._topology.finish(self.settings, self.replicas)
        if joined is not None:
            self._configure()
            self._rebalance()
            for node in joined:
                self.replicas[node].joined()
        for node in [node for node, replica in self.replicas.items() if replica.has_left]:
            self._remove(node)
        self.is_changing = self._topology.is_changing or any(replica.leaving for replica in self.replicas.values())

    def _remove(self, node: str) -> None:
        replica = self.replicas.pop(node)
        replica.vanish()
        replica.end()
        del self.actors[node]
        self.network.slow.pop(node, None)
        self._show_faults()

    def replicas_of(self, key: str) -> tuple[str, ...]:
        """Return the nodes that answer reads of a key."""
        return self._topology.placements[0].replicas(key)

    def __getstate__(self) -> dict[str, object]:
        """Leave out what ``attach`` adds."""
        return without(self, "actors", "_schedule", "_streams", "_journal")
