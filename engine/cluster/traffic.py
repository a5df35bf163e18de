"""Traffic: on a steady beat, the first client writes, the second one reads right after that, and a node may gossip.

Unlike in a workload, each turn waits for the one before it (closed loop). So people can follow every request.
"""

from collections.abc import Iterator
from typing import Literal, TypeAlias

from msgspec import Struct, structs

from engine.cluster.cluster import Cluster
from engine.cluster.preconditions import check
from engine.cluster.workload import ITEMS
from engine.kernel.journal import Journal
from engine.kernel.schedule import TIMER, Schedule
from engine.model import commands
from engine.model.changes import NoteState
from engine.model.datacenters import datacenter_of
from engine.model.outcomes import Refused
from engine.model.traffic import BEATS_MAX, FAST_BEATS, TrafficState, TrafficStopState, beat_for
from engine.model.units import Us

Turn: TypeAlias = Literal["write", "read", "gossip"]

# From the write's outcome to the read.
READ_AFTER_US = 300
# From the read's outcome to the gossip, and at least from there to the next write.
REST_US = 600
# The result of a request by hand stays on screen for this part of a beat.
BY_HAND_REST = 0.6
# After this many beats, the traffic goes on without a request's outcome. A real timeout can take minutes to watch.
PATIENCE_BEATS = 4

VALUES = ("apple", "plum", "mango", "pear", "berry", "cocoa", "lemon")
# For when a node still has the beat's own value. Clients only see values, so they couldn't tell that it's stale.
SPARE_VALUES = ("fig", "peach", "kiwi")


class TrafficDue(Struct, frozen=True, gc=False):
    """The event of the next turn, or of the end of a wait or a fast-forward. It's void once another has replaced it."""


class TrafficGenerator:
    """The source of the traffic's commands.

    Attributes:
        state: None while it's off.
        is_faithful: Whether the command that has set its pace was ``faithful``.
        awaited: The client of each operation that the next turn waits for, by its ID.
    """

    def __init__(self, cluster: Cluster, schedule: Schedule, journal: Journal) -> None:
        self._cluster = cluster
        self._schedule = schedule
        self._journal = journal
        self.state: TrafficState | None = None
        self.is_faithful = True
        self._had_to_stop = False
        self.awaited: dict[str, str] = {}
        self._turn: Turn = "write"
        self._turn_due: TrafficDue | None = None
        self._beats = 0
        self._beat_began_us = 0
        self._fast_requests_left = 0
        self._fast_end_due: TrafficDue | None = None
        # The nodes that have been down or frozen, and haven't had their turn to gossip since.
        self._missed_out: dict[str, None] = {}
        # The nodes that each client couldn't use at the end of the last beat.
        self._avoided: dict[str, list[str]] = {}

    # Commands

    def check(self, command: commands.Traffic) -> None:
        """Raise Refused if the command can't run."""
        if command.pace == "off" and self.state is None and command.reason is None:
            raise Refused("no_traffic", "pace")
        if command.pace != "off" and self._beats >= BEATS_MAX:
            raise Refused("ran_too_long", max=BEATS_MAX)

    def do(self, command: commands.Traffic) -> None:
        if command.pace == "off":
            if self.state:
                self._stop(command.reason)
            return
        self.is_faithful = command.faithful
        before = self.state
        if before is None:
            self._start()
        writer, *others = self._cluster.clients
        state = TrafficState(
            pace=command.pace,
            key=before.key if before else command.key,
            writer=writer,
            reader=others[0] if others else writer,
            beat_us=beat_for(self._cluster.settings),
            shared_beat_us=command.shared_beat_us,
            by_hand=before.by_hand if before else None,
        )
        self._show(state)
        self._plan_end_of_fast_forward(state)

    def notice(self, command: commands.Command) -> None:
        """React to another command, after it has run."""
        if self.state is None:
            return
        if isinstance(command, commands.Workload):
            self._stop()
            return
        self._find_missing_nodes()
        self._update(beat_us=beat_for(self._cluster.settings))
        if isinstance(command, commands.OperationCommand) and self._is_busy_with(command):
            self._update(by_hand=self._await(command))

    def _is_busy_with(self, command: commands.OperationCommand) -> bool:
        """Return True if the traffic waits for a request by hand. Other clients don't hold it up."""
        assert self.state
        return self.state.pace == "steady" and command.client in (self.state.writer, self.state.reader)

    def _start(self) -> None:
        if self._cluster.generator.workload:
            self._cluster.do(commands.Workload(rate=0))
        if self._had_to_stop:
            self._had_to_stop = False
            self._journal.gone(self._schedule.now_us, "traffic_stop", "traffic")
        self._journal.show(self._schedule.now_us, "", NoteState("traffic_runs", {}))
        self._find_missing_nodes()
        self._find_avoided_nodes()
        self._turn = "write"
        # Operations in the same microsecond would count as concurrent.
        self._turn_due = self._due_in(1)

    def _stop(self, reason: Literal["beats", "memory"] | None = None) -> None:
        now_us = self._schedule.now_us
        self.state = self._turn_due = self._fast_end_due = None
        self.awaited = {}
        self._journal.gone(now_us, "traffic", "traffic")
        self._journal.show(now_us, "", NoteState("traffic_stops", {"reason": reason} if reason else {}))
        if reason:
            self._had_to_stop = True
            self._journal.show(now_us, "traffic", TrafficStopState(reason))

    def _plan_end_of_fast_forward(self, state: TrafficState) -> None:
        """Count its requests. But two clusters have to slow down together, even if one of them skips beats."""
        is_fast = state.pace == "fast"
        shared_beat_us = state.shared_beat_us
        self._fast_requests_left = 2 * FAST_BEATS if is_fast and not shared_beat_us else 0
        self._fast_end_due = self._due_in(FAST_BEATS * shared_beat_us) if is_fast and shared_beat_us else None

    def _update(self, **fields: object) -> None:
        assert self.state
        self._show(structs.replace(self.state, **fields))

    def _show(self, state: TrafficState) -> None:
        if state != self.state:
            self.state = state
            self._journal.show(self._schedule.now_us, "traffic", state)

    # Events

    def _due_in(self, wait_us: Us) -> TrafficDue:
        event = TrafficDue()
        self._schedule.push(self._schedule.now_us + wait_us, TIMER, event)
        return event

    def expects(self, event: TrafficDue) -> bool:
        return event is self._turn_due or event is self._fast_end_due

    def wake(self, event: TrafficDue) -> None:
        if event is self._fast_end_due:
            self._update(pace="steady")
        elif event is self._turn_due and self.awaited:
            self.awaited = {}
            self._plan_turn()
        elif event is self._turn_due:
            self._update(by_hand=None)
            self._take_turn()

    def follow(self) -> None:
        """Plan the next turn, if all awaited operations have their outcomes."""
        clients = self._cluster.clients
        for operation, client in self.awaited.items():
            if operation in clients[client].driver.pending:
                return
        self.awaited = {}
        self._plan_turn()

    def _plan_turn(self) -> None:
        assert self.state
        if self.state.pace == "fast" and not self._fast_requests_left and not self._fast_end_due:
            self._update(pace="steady")
        state = self.state
        now_us = self._schedule.now_us
        wait_us = READ_AFTER_US if self._turn == "read" else REST_US
        if state.by_hand:
            wait_us = round(BY_HAND_REST * state.beat_us)
        due_us = now_us + wait_us
        if self._turn == "write" and state.shared_beat_us:
            due_us += -due_us % state.shared_beat_us
        elif self._turn == "write":
            due_us = max(due_us, self._beat_began_us + state.beat_us)
        self._turn_due = self._due_in(due_us - now_us)

    # Turns

    def _take_turn(self) -> None:
        assert self.state
        if self._turn == "gossip":
            self._turn = "write"
            self._gossip()
        elif self._turn == "read":
            self._turn = "gossip"
            self._request(commands.Read(self.state.reader, self.state.key))
        elif self._beats < BEATS_MAX:
            self._turn = "read"
            self._beat_began_us = self._schedule.now_us
            self._request(self._change(self.state))
            self._beats += 1
        else:
            self._stop("beats")
            return
        if not self.awaited:
            self._plan_turn()

    def _request(self, command: commands.OperationCommand) -> None:
        """Begin an operation, unless the cluster would refuse it."""
        self._fast_requests_left = max(0, self._fast_requests_left - 1)
        with_coordinators = (structs.replace(command, via=node) for node in self._coordinators_for(command.client))
        if allowed := self._first_allowed(*with_coordinators, command):
            assert isinstance(allowed, commands.OperationCommand)
            self._cluster.do(allowed)
            self._await(allowed)

    def _await(self, command: commands.OperationCommand) -> str:
        """Wait for the operation that has just begun, and return its ID."""
        operation = f"op{self._cluster.operations}"
        self.awaited[operation] = command.client
        assert self.state
        self._turn_due = self._due_in(PATIENCE_BEATS * self.state.beat_us)
        return operation

    def _change(self, state: TrafficState) -> commands.OperationCommand:
        """Return the beat's write, as fits the cluster's datatype."""
        beat = self._schedule.now_us // state.shared_beat_us if state.shared_beat_us else self._beats
        match self._cluster.settings.datatype:
            case "counter":
                return commands.Increment(state.writer, state.key)
            case "set":
                lap, place = divmod(beat, len(ITEMS))
                change = commands.RemoveItem if lap % 2 else commands.AddItem
                return change(state.writer, state.key, ITEMS[place])
        disks = (node.storage.records for node in self._cluster.nodes.values())
        stored = {record.value for disk in disks for record in disk.get(state.key, ())}
        value = next(value for value in _values_for(beat) if value not in stored)
        return commands.Write(state.writer, state.key, value)

    def _coordinators_for(self, client: str) -> list[str]:
        """Return the nodes to try first. Like a real driver, a client avoids those that it has lost touch with."""
        cluster = self._cluster
        avoided = self._avoided.get(client)
        picks_any = cluster.protocol.has_coordinator and not cluster.protocol.has_leader
        if not avoided or not picks_any or cluster.settings.session == "sticky":
            return []
        datacenters = cluster.settings.datacenters
        home = (datacenter_of(datacenters, client) or datacenters[0]).nodes if datacenters else cluster.topology.members
        return self._in_turn([node for node in home if node not in avoided])

    def _gossip(self) -> None:
        """Let one node gossip, unless all of them do that by themselves, or none would in the real system."""
        self._find_avoided_nodes()
        may_gossip = self._cluster.protocol.gossips_data or not self.is_faithful
        if self._cluster.settings.gossip_every_us or not may_gossip:
            return
        # The last nodes are the farthest from the writer.
        nodes = [*self._missed_out, *self._in_turn(list(reversed(self._cluster.nodes)))]
        if command := self._first_allowed(*map(commands.Gossip, nodes)):
            assert isinstance(command, commands.Gossip) and command.node
            self._missed_out.pop(command.node, None)
            self._cluster.do(command)

    def _in_turn(self, nodes: list[str]) -> list[str]:
        """Return the nodes, beginning with another one in each beat."""
        first = (self._beats - 1) % len(nodes) if nodes else 0
        return nodes[first:] + nodes[:first]

    def _first_allowed(self, *candidates: commands.Command) -> commands.Command | None:
        for command in candidates:
            try:
                check(command, self._cluster)
            except Refused:
                continue
            return command
        return None

    def _find_missing_nodes(self) -> None:
        nodes = self._cluster.nodes
        missing = [name for name, node in nodes.items() if not node.listens]
        self._missed_out = {name: None for name in (*self._missed_out, *missing) if name in nodes}

    def _find_avoided_nodes(self) -> None:
        cluster = self._cluster
        now_us = self._schedule.now_us
        is_cut = cluster.network.links.is_cut
        for client in list(cluster.clients)[:2]:
            self._avoided[client] = [
                name
                for name, node in cluster.nodes.items()
                if not node.listens or is_cut(client, name, now_us) or is_cut(name, client, now_us)
            ]


def _values_for(beat: int) -> Iterator[str]:
    """Yield the values that a beat can write, the best one first."""
    value = VALUES[beat % len(VALUES)]
    yield value
    yield from SPARE_VALUES
    number = 2
    while True:
        yield f"{value} {number}"
        number += 1
