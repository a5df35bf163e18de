"""The nodes, the clients, and the network between them, and how they carry out commands.

An *actor* is a node or a client. To *show* something is to record its new state in the journal, which the page draws.
A *note* is a line in the log panel. The *fate* of a message is how it ends: delivered, refused, or lost.
"""

from collections.abc import Iterable
from string import ascii_uppercase
from typing import Any

from msgspec import UNSET, structs

from engine.cluster.actor import Actor, Outbox, Refusal, Storage, Wake
from engine.cluster.client import Client, ClientRequest
from engine.cluster.connections import ClientConnections
from engine.cluster.node import Node
from engine.cluster.placement import Topology
from engine.cluster.protocol import Protocol, changed_settings, first_settings, protocol_of
from engine.cluster.workload import ArrivalDue, WorkloadGenerator
from engine.kernel.copying import without
from engine.kernel.journal import Journal
from engine.kernel.links import Faults, Groups
from engine.kernel.network import MESSAGES_MAX, Envelope, Message, Network
from engine.kernel.reachability import reachable
from engine.kernel.rng import Streams
from engine.kernel.schedule import Schedule
from engine.model import commands
from engine.model.changes import (
    ClientState,
    ClusterState,
    Fate,
    LinkState,
    PartitionState,
    ReplicasState,
    SupersededState,
)
from engine.model.datacenters import Datacenters, with_node, without_node
from engine.model.distance import are_apart, ends_of
from engine.model.outcomes import ProtocolError
from engine.model.scenario import Scenario
from engine.model.settings import named
from engine.model.vectors import superseded_writes

# The key that a page shows at first. Its replicas are reported from the start, so that a learner can pick one to crash.
FIRST_KEY = "x"


class Cluster:
    """All nodes and clients, their settings, and their protocol.

    Attributes:
        nodes: All nodes by name, including those that are leaving.
        operations: How many have begun so far.
        is_changing: Whether nodes are joining or leaving, or the replicas of keys are changing.
    """

    def __init__(self, scenario: Scenario, schedule: Schedule, streams: Streams, journal: Journal) -> None:
        """Create a cluster. Raises Refused if the scenario's settings conflict."""
        self.settings = first_settings(scenario)
        self.operations = 0
        self._nodes_created = scenario.nodes
        self._has_console = scenario.has_console
        members = tuple(f"n{place + 1}" for place in range(scenario.nodes))
        self.topology = Topology(members, self.settings)
        placements = self.topology.placements
        self.nodes: dict[str, Node[Any]] = {
            node: Node(node, place, placements, self.settings) for place, node in enumerate(members)
        }
        self.clients = {client: Client(client, placements, self.settings) for client in scenario.clients}
        self.is_changing = False
        self.generator = WorkloadGenerator()
        self._connections = ClientConnections()
        self._shown_faults: dict[str, LinkState | PartitionState] = {}
        self._shown_replicas: dict[str, ReplicasState | None] = {}
        self._shown_superseded: dict[str, tuple[str, ...]] = {}
        self.network = Network(self.settings.latency)
        self.attach(schedule, streams, journal)
        self._locate()
        journal.show(0, "cluster", self.settings)
        for client in self.clients:
            self._show_client(client)
        self._start_protocol()
        if journal.has_details:
            self._show_replicas([FIRST_KEY])
        self.settle()

    def attach(self, schedule: Schedule, streams: Streams, journal: Journal) -> None:
        """Connect the cluster to the simulation, before the first event."""
        self._schedule = schedule
        self._streams = streams
        self._journal = journal
        self.network.attach(schedule, streams, journal)
        # Nodes come first, whenever they joined, so that a copy goes through the actors in the same order.
        self.actors: dict[str, Node[Any] | Client] = {**self.nodes, **self.clients}
        for actor in self.actors.values():
            self._connect(actor)

    def _connect(self, actor: Actor[Any]) -> None:
        actor.attach(Outbox(actor, self._schedule, self._streams, self.network, self._journal))

    def _install(self, actor: Node[Any] | Client) -> None:
        """Give an actor its roles in the protocol."""
        protocol = self.protocol
        actor.roles = protocol.node_roles(actor) if isinstance(actor, Node) else (protocol.client_role(actor),)
        if not isinstance(actor.roles, tuple | list):
            raise ProtocolError("node_roles must return a tuple of roles, such as (MyRole(node),)")
        self._connect(actor)

    def _start_protocol(self, previous: Protocol | None = None) -> None:
        """Start all nodes and clients. After a ``previous`` protocol, the nodes keep their records."""
        self.protocol = protocol = protocol_of(self.settings)(self.nodes, self.topology)
        protocol.network = self.network
        for actor in self.actors.values():
            actor.cancel_timers()
            actor.settings = self.settings
            actor.placements = self.topology.placements
            actor.storage = self._new_storage(actor, previous)
        if previous:
            protocol.shared_counter = previous.shared_counter
            protocol.take_over(previous, self.actors.values())

        previous_drivers = {client: client.driver for client in self.clients.values() if previous}
        for actor in self.actors.values():
            self._install(actor)
        for client, driver in previous_drivers.items():
            client.driver.take_over(driver)

        for node in self.nodes.values():
            node.set_up_us = self._schedule.now_us
            node.waiting = []
            node.start()

    def _new_storage(self, actor: Actor[Any], previous: Protocol | None) -> Storage:
        """Return a disk for the current protocol, with everything on the actor's disk that both protocols know."""
        storage = self.protocol.storage()
        if previous and self.operations > 0:
            for name in vars(storage).keys() & vars(actor.storage).keys():
                setattr(storage, name, getattr(actor.storage, name))
        return storage

    def __del__(self) -> None:
        # Actors and their roles refer to each other. Break these cycles, because the garbage collector rarely runs when
        # there is much in memory. ``actors`` doesn't exist if the cluster was never attached.
        for actor in vars(self).get("actors", {}).values():
            actor.end()

    def _show_client(self, client: str) -> None:
        far_nodes = tuple(node for node in self.nodes if are_apart(self.network.ends, client, node))
        state = ClientState(list(self.clients).index(client), self.clients[client].skew_us, far_nodes or UNSET)
        self._journal.show(self._schedule.now_us, client, state)

    def _show_replicas(self, keys: Iterable[str]) -> None:
        """Show the replicas of these keys where they have changed."""
        placements = self.topology.placements
        for key in keys:
            replicas = placements[0].replicas(key)
            pending = tuple(node for node in placements[-1].replicas(key) if node not in replicas)
            old_r = placements[0].r
            state = ReplicasState(replicas, pending, UNSET if old_r == placements[-1].r else old_r)
            shown = self._shown_replicas.setdefault(key, None)
            is_obvious = self.nodes.keys() <= set(replicas) and not state.r
            if state != shown and (shown or not is_obvious):
                self._shown_replicas[key] = state
                self._journal.show(self._schedule.now_us, key, state)

    def _show_superseded(self) -> None:
        """Compare the copies of the keys that have changed, and show their superseded writes."""
        journal = self._journal
        for key in journal.keys_to_compare:
            writes = superseded_writes(node.storage.records.get(key, ()) for node in self.nodes.values())
            if writes == self._shown_superseded.get(key, ()):
                continue
            if writes:
                self._shown_superseded[key] = writes
                journal.show(self._schedule.now_us, key, SupersededState(writes))
            else:
                del self._shown_superseded[key]
                journal.gone(self._schedule.now_us, "superseded", key)
        journal.keys_to_compare.clear()

    def _note(self, code: str, /, **facts: str | int) -> None:
        # A note has no author, so any actor's outbox will do.
        any_client = next(iter(self.clients.values()))
        any_client.out.note(code, **facts)

    # Events

    def undelivered(self) -> list[Message]:
        """Return the messages that a process may still get: in flight, held, or waiting at a frozen node."""
        messages = [envelope.body for envelope in self.network.envelopes()]
        for node in self.nodes.values():
            messages += [message for _, message in node.waiting_messages()]
        return messages

    def tidy(self) -> None:
        """Let all roles free memory. That changes nothing in the run."""
        events = [event for _, event in self._schedule.upcoming()]
        events += [event for node in self.nodes.values() for event in node.waiting]
        timers = [event for event in events if isinstance(event, Wake)]
        parts = reachable((self.undelivered(), timers), self.protocol.archived)
        awaited = {part for part in parts if type(part) is str}
        for client in self.clients.values():
            awaited.update(client.driver.pending)
        for actor in self.actors.values():
            for role in actor.roles:
                role.tidy(awaited)

    def is_expected(self, event: object) -> bool:
        """Return False if an event is void, such as a timer from before a crash."""
        if isinstance(event, Envelope):
            return self.network.is_due(event)
        if isinstance(event, Wake):
            actor = self.actors.get(event.owner)
            return actor is not None and actor.expects(event)
        return not isinstance(event, ArrivalDue) or self.generator.expects(event)

    def deliver(self, envelope: Envelope) -> None:
        """Hand a message to its target, unless its link loses it, or it's a copy of a client's request.

        A frozen node gets it later. A node that is down refuses requests, and loses replies.
        """
        if self._connections.is_full:
            self._connections.forget_finished(self.network, self.nodes.values(), self.clients.values())
        source = envelope.source
        target = envelope.target
        body = envelope.body
        actor = self.actors.get(target)
        request = body if type(body) is ClientRequest else None
        if request and self._connections.is_copy(target, request):
            if self.network.arrive(envelope, "lost"):
                self._note("copy_ignored", node=target, client=source, operation=request.operation)
            return

        fate = "delivered" if actor is not None and actor.listens else self._fate_unheard(envelope)
        if not self.network.arrive(envelope, fate):
            return
        if request:
            self._connections.admit(target, request)
        if actor is not None and actor.listens:
            actor.receive(source, body)
        elif fate == "delivered":
            self.nodes[target].waiting.append((source, body))
        elif fate == "refused":
            self._refuse(target, source, body)

    def _fate_unheard(self, envelope: Envelope) -> Fate:
        """Return what happens to a message for a node that is frozen, down, or gone."""
        node = self.nodes.get(envelope.target)
        if node is None and envelope.target not in (f"n{place + 1}" for place in range(self._nodes_created)):
            raise ProtocolError(f"{envelope.source} sent a message, but its target isn't a node or a client")
        if node is not None and node.frozen:
            return "delivered" if len(node.waiting) < MESSAGES_MAX else "lost"
        # The process is down but its host is up, so the host refuses the connection, as in TCP.
        return "refused" if envelope.body.role == "request" else "lost"

    def _refuse(self, target: str, source: str, body: Message) -> None:
        self.network.send(target, source, Refusal(operation=body.operation, key=body.key, request=body))

    def arrive(self) -> None:
        """Start the workload's next operation."""
        if command := self.generator.arrive(list(self.clients.values()), self._schedule, self._streams):
            self.do(command)

    # Commands

    def do(self, command: commands.Command) -> None:
        """Run a command that ``preconditions.check`` has allowed."""
        if isinstance(command, commands.OperationCommand):
            self.operations += 1
            if self._journal.has_details and command.key not in self._shown_replicas:
                self._show_replicas([command.key])
            self.protocol.admit(command)
            self.clients[command.client].driver.begin(f"op{self.operations}", command)
            return
        match command:
            case commands.Workload():
                self._set_workload(command)
            case commands.AddClient():
                self._add_client()
            case commands.Configure():
                self._change_settings(command)
            case commands.Crash():
                self._crash(command)
            case commands.Restart():
                self.nodes[command.node].restart()
            case commands.RestartAll():
                self._restart_all()
            case commands.Wipe():
                self.nodes[command.node].wipe()
            case commands.Freeze():
                self.nodes[command.node].freeze()
            case commands.Thaw():
                self.nodes[command.node].thaw()
            case commands.Slow():
                self._slow(command)
            case commands.Skew():
                self._skew(command)
            case commands.Partition():
                self._partition(command)
            case commands.Link():
                self._set_link(command)
            case commands.Heal():
                self._change_links({}, ())
                self._note("healed")
            case commands.Hold():
                self._note_message("held", command.message)
                self.network.hold(command.message)
            case commands.Release():
                self._note_message("released", command.message)
                self.network.release(command.message)
            case commands.Drop():
                self._note_message("dropped", command.message)
                self.network.drop(command.message)
            case commands.Duplicate():
                self._note_message("duplicated", command.message)
                self.network.duplicate(command.message)
            case commands.Deliver():
                self._note_message("delivered_by_hand", command.message)
                self.deliver(self.network.pull_forward(command.message))
            case commands.Gossip():
                for node in self.nodes.values():
                    if node.listens and command.node in (None, node.id):
                        node.gossip()
            case commands.SkipTime():
                self._skip_time(command.duration_us)
            case commands.Promote():
                self._note("promoted", node=command.node)
                self.protocol.promote(self.nodes[command.node])
            case commands.AddNode():
                self._add_node(command.datacenter)
            case commands.RemoveNode():
                self._decommission(command)
            case _ if isinstance(command, commands.ProtocolCommand):
                self.protocol.run(command)
        if "detect_after_us" in self.protocol.settings:
            self._detect_failures()
        elif isinstance(command, commands.Configure):
            # After a switch, nothing would ever tell them that a peer is back.
            for node in self.nodes.values():
                node.detect((), recovery_us=0)

    def _add_client(self) -> None:
        name = next(letter for letter in ascii_uppercase if letter not in self.clients)
        self.clients[name] = self.actors[name] = Client(name, self.topology.placements, self.settings)
        self.clients[name].storage = self.protocol.storage()
        self._install(self.clients[name])
        self._locate()
        self._note("client_joins", client=name)
        self._show_client(name)

    def _change_settings(self, command: commands.Configure) -> None:
        before = self.settings
        self._reconfigure(changed_settings(before, named(command), self.topology.members), self.topology.members)
        self._note_settings(before, self.settings)
        if before.datacenters != self.settings.datacenters:
            for node in self.nodes.values():
                node.show()

    def _crash(self, command: commands.Crash) -> None:
        """Crash a node. If it was frozen, its host refuses the requests that were waiting."""
        node = self.nodes[command.node]
        if command.announced and "detect_after_us" in self.protocol.settings:
            for peer in self.nodes.values():
                if node.id not in peer.unreachable:
                    peer.stopped_peers.append(node.id)
        waiting = node.waiting_messages()
        node.waiting = []
        node.crash(command.disk)
        for source, message in waiting:
            if message.role == "request":
                self._refuse(node.id, source, message)

    def _restart_all(self) -> None:
        down = [node for node in self.nodes.values() if not node.up]
        for node in down:
            node.restart()
        self._note("all_up", nodes=", ".join(node.id for node in down), count=len(down))

    def _slow(self, command: commands.Slow) -> None:
        node = self.nodes[command.node]
        node.slow = command.factor
        self.network.slow.pop(command.node, None)
        if command.factor > 1:
            self.network.slow[command.node] = command.factor
        node.show()
        self._note("node_slow", node=command.node, factor=command.factor)

    def _skew(self, command: commands.Skew) -> None:
        actor = self.actors[command.actor]
        actor.skew_us = command.skew_us
        if isinstance(actor, Node):
            actor.show()
        else:
            self._show_client(command.actor)
        self._note("skewed", actor=command.actor, skew_us=command.skew_us)
        if self.protocol.has_dates:
            # What expires when depends on the clock.
            actor.configure(self.settings, self.topology.placements)

    def _partition(self, command: commands.Partition) -> None:
        groups = tuple(group for group in command.groups if group)
        self._change_links(self.network.links.faults, groups)
        if groups:
            self._note("partitioned", groups=" | ".join(" ".join(group) for group in groups))
        else:
            self._note("healed")

    def _decommission(self, command: commands.RemoveNode) -> None:
        node = self.nodes[command.node]
        leaves_later = self.protocol.decommission(node)
        if not leaves_later:
            self._remove(node)
        members = tuple(member for member in self.topology.members if member != command.node)
        self._change_members(members, without_node(self.settings.datacenters, command.node))

    def _skip_time(self, duration_us: int) -> None:
        """Let days pass without moving the clock. Current outages get longer, and past ones are forgotten."""
        for node in self.nodes.values():
            node.unreachable = {peer: since_us - duration_us for peer, since_us in node.unreachable.items()}
            node.last_outages = {}
        self._note("time_skipped", duration_us=duration_us)
        skipped_us = self.settings.skipped_us + duration_us
        self._reconfigure(structs.replace(self.settings, skipped_us=skipped_us), self.topology.members)

    def _detect_failures(self) -> None:
        """Tell each node which others it can't reach."""
        now_us = self._schedule.now_us
        is_cut = self.network.links.is_cut
        recovery_us = self.protocol.recovery_us(self.settings)
        for name, node in self.nodes.items():
            unreachable = (
                peer
                for peer, other in self.nodes.items()
                if peer != name and (not other.listens or is_cut(name, peer, now_us) or is_cut(peer, name, now_us))
            )
            node.detect(unreachable, recovery_us)

    def _locate(self) -> None:
        """Tell the network where each actor is: in which data center, or at which end of the cluster."""
        datacenters = self.settings.datacenters
        places: dict[str, int] = {}
        if len(datacenters) > 1:
            # A leaving node is no longer listed, but it stays where it was.
            places = {name: self.network.places.get(name, 0) for name, node in self.nodes.items() if node.leaving}
            for place, datacenter in enumerate(datacenters):
                for actor in (*datacenter.nodes, *datacenter.clients):
                    places[actor] = place
        self.network.places = places
        self.network.far_us = self.settings.far_us
        self.network.distance_us = self.settings.crossing_us()
        self.network.ends = ends_of(list(self.nodes), list(self.clients)) if self.network.distance_us else {}

    def _relocate(self) -> None:
        """Locate the actors after a change, and show the clients if other nodes may be far from them now."""
        ends_before = self.network.ends
        self._locate()
        if self.network.ends != ends_before:
            for client in self.clients:
                self._show_client(client)

    def _note_settings(self, before: ClusterState, after: ClusterState) -> None:
        """Add the notes about changed settings."""
        if before.quorums != after.quorums and self._has_console:
            # Each request of a console has its own level, so w and r say nothing.
            self._note("copies_set", copies=after.n)
        elif before.quorums != after.quorums:
            self._note("settings", n=after.n, w=after.w, r=after.r, sum=after.w + after.r)
        old_values = {setting.name: setting.default for setting in self.protocol.own_settings} | named(before)
        for field, value in named(after).items():
            has_own_note = field not in ("n", "w", "r", "overlap", "earlier_operations")
            if has_own_note and value != old_values.get(field):
                self._note_setting(field, value)

    def _note_setting(self, field: str, value: Any) -> None:
        match field:
            case "strategy":
                self._note("switched", strategy=value)
            case "datacenters":
                copies = ", ".join(f"{datacenter.name}: {datacenter.n}" for datacenter in value)
                self._note("copies_set", copies=copies or self.settings.n)
            case "gossip_every_us" if value:
                self._note("gossip_runs", every_us=value)
            case "gossip_every_us":
                self._note("gossip_by_hand")
            case "timeout_us" if self.settings.crossing_us():
                self._note("timeout_set_with_distance", timeout_us=value)
            case "timeout_us":
                self._note("timeout_set", timeout_us=value)
            case "distance_us":
                self._note("distance_set", distance_us=value)
            case "latency":
                self._note("latency_set", latency=value)
            case _ if isinstance(value, bool):
                self._note("setting", name=field, value="on" if value else "off")
            case _:
                self._note("setting", name=field, value=value)

    def _set_workload(self, command: commands.Workload) -> None:
        self.generator.begin(command, self._schedule, self._streams)
        if self.generator.workload is not None:
            self._journal.show(self._schedule.now_us, "workload", self.generator.workload)
            percent = round(command.read_share * 100)
            self._note("workload_runs", rate=command.rate, percent=percent, keys=command.keys)
        else:
            self._journal.gone(self._schedule.now_us, "workload", "workload")
            self._note("workload_stops", invoked=self.generator.invoked, skipped=self.generator.skipped)

    def _set_link(self, command: commands.Link) -> None:
        """Replace the faults of one link. A command without any restores it."""
        source, target = command.source, command.target
        faults = dict(self.network.links.faults)
        if command == commands.Link(source, target):
            faults.pop((source, target), None)
            note = "link_restored"
        else:
            faults[source, target] = command
            note = "link_cut" if command.cut else "link_faulty"
        self._change_links(faults, self.network.links.groups)
        self._note(note, source=source, target=target)

    def _change_links(self, faults: Faults, groups: Groups) -> None:
        self.network.links.change(self._schedule.now_us, self.actors, faults, groups)
        self._show_faults()

    def _show_faults(self) -> None:
        """Show the partition and the links that have changed."""
        now_us = self._schedule.now_us
        before = self._shown_faults
        self._shown_faults = self.network.links.states(self.actors)
        for entity, state in self._shown_faults.items():
            if before.get(entity) != state:
                self._journal.show(now_us, entity, state)
        for entity, state in before.items():
            if entity not in self._shown_faults:
                self._journal.gone(now_us, state.kind, entity)

    def _note_message(self, code: str, message: str) -> None:
        envelope = self.network.find(message)
        assert envelope is not None
        # A move or a catch-up only borrows the messages of gossip, so it's named for its cause.
        cause = envelope.body.batch_cause()
        name = f"by.{cause}" if cause else envelope.body.type
        self._note(code, message=message, type=name, source=envelope.source, target=envelope.target)

    def _add_node(self, datacenter: str | None) -> None:
        self._nodes_created += 1
        node: Node[Any] = Node(
            f"n{self._nodes_created}", self._nodes_created - 1, self.topology.placements, self.settings
        )
        self.nodes[node.id] = node
        self.actors = {**self.nodes, **self.clients}
        node.storage = self.protocol.storage()
        self._install(node)
        self._note("node_joins", node=node.id)
        node.start()
        self._change_members(
            (*self.topology.members, node.id), with_node(self.settings.datacenters, node.id, datacenter)
        )
        # Before the first operation, there's no data to wait for.
        if not node.is_joining or self.settings.datacenters:
            node.show()

    def _change_members(self, members: tuple[str, ...], datacenters: Datacenters) -> None:
        n = self.settings.n if "n" in self.protocol.settings else len(members)
        settings = structs.replace(self.settings, nodes=len(members), n=n, datacenters=datacenters)
        self._reconfigure(self.protocol.derive(settings), members)

    def _reconfigure(self, settings: ClusterState, members: tuple[str, ...]) -> None:
        """Switch to these settings and members. This can start another protocol, or begin to move data."""
        is_same_protocol = settings.strategy == self.settings.strategy
        topology = self.topology
        if not is_same_protocol:
            self._interrupt()
            settings = structs.replace(settings, earlier_operations=self.operations)
        self.settings = settings
        self._relocate()
        self.network.use(self.settings.latency)
        self._journal.show(self._schedule.now_us, "cluster", self.settings)

        old_placements = topology.placements
        was_changing = topology.is_changing
        has_data = is_same_protocol and (self.operations > 0 or self.protocol.has_state)
        moves_data = settings.moves_data or "moves_data" not in self.protocol.settings
        topology.change(members, settings, self.nodes, has_data=has_data, moves_data=moves_data)
        if topology.placements != old_placements:
            self._show_replicas(self._shown_replicas)

        if is_same_protocol:
            self._configure_actors()
            if topology.placements != old_placements and (topology.is_changing or was_changing):
                self.protocol.rebalance()
        else:
            self._start_protocol(self.protocol)

    def _interrupt(self) -> None:
        """End all operations and messages, because the roles of another protocol wouldn't know them."""
        for client in self.clients.values():
            for operation in tuple(client.driver.pending):
                client.driver.interrupt(operation)
        for envelope in self.network.envelopes():
            self.network.drop(envelope.id)

    def _configure_actors(self) -> None:
        for actor in self.actors.values():
            actor.configure(self.settings, self.topology.placements)

    def stored_keys(self) -> set[str]:
        """Return the keys that any node has a record of."""
        return {key for node in self.nodes.values() for key in node.storage.records}

    def settle(self) -> None:
        """Finish what an event or a command has begun, and what takes no time."""
        self._deliver_loopback()
        self._finish_changes()
        self._show_superseded()
        if self.network.loopback:
            self.settle()

    def _deliver_loopback(self) -> None:
        """Hand the actors their messages to themselves. Raises ProtocolError if that never ends."""
        loopback = self.network.loopback
        # A handler can add more.
        for count, (name, body) in enumerate(loopback):
            if count == MESSAGES_MAX:
                loopback.clear()
                raise ProtocolError(f"{name} keeps sending messages to itself, so time can't pass. Use a timer")
            actor = self.actors[name]
            if actor.listens:
                actor.receive(name, body)
            elif self.nodes[name].frozen:
                self.nodes[name].waiting.append((name, body))
        loopback.clear()

    def _finish_changes(self) -> None:
        """Finish the changes of members and replicas that are complete."""
        if self.topology.is_changing and self.protocol.is_rebalanced():
            joined = self.topology.finish(len(self.stored_keys()))
            self._show_replicas(self._shown_replicas)
            self._configure_actors()
            self.protocol.rebalance()
            for name in joined:
                node = self.nodes[name]
                node.show()
                self._note("node_joined", node=node.id, records=len(node.storage.records))
        self.is_changing = self.topology.is_changing

        leaving = [node for node in self.nodes.values() if node.leaving]
        for node in leaving:
            if node.is_member(node.id) or self.protocol.is_needed(node):
                self.is_changing = True
            else:
                self._remove(node)

    def _remove(self, node: Node[Any]) -> None:
        name = node.id
        del self.nodes[name], self.actors[name]
        node.lose_disk()
        node.end()
        self._journal.gone(self._schedule.now_us, "node", name)
        self._note("node_gone", node=name)
        self.network.slow.pop(name, None)
        self._relocate()
        self._show_faults()

    def __getstate__(self) -> dict[str, object]:
        """Leave out what ``attach`` adds."""
        return without(self, "actors", "_schedule", "_streams", "_journal")
