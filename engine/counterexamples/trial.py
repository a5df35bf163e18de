"""One run of a search: play a program with some faults, and check the guarantee.

A *program* is a few operations that run one after another. A *turn* is the index of one of them. Each fault has a turn,
and hits either a message or an *actor*, which is a node or a client.
"""

from collections.abc import Hashable, Iterator, Sequence
from contextlib import suppress
from functools import partial
from hashlib import blake2b

import msgspec
from msgspec import Struct, structs

from engine.checks import Verdict, converged, from_changes
from engine.checks.judge import OF_CLIENTS, OF_CLIENTS_AND_DISKS, verdict_of
from engine.cluster import has_siblings
from engine.cluster.actor import Role, Wake
from engine.cluster.cluster import Cluster
from engine.cluster.preconditions import check
from engine.counterexamples.space import FaultKind, InjectedFault, Program, SearchSpace
from engine.kernel.network import Envelope
from engine.kernel.rng import Streams
from engine.kernel.schedule import Schedule
from engine.model import commands
from engine.model.changes import Change
from engine.model.outcomes import Refused
from engine.model.scenario import Scenario, Scripted
from engine.model.units import DAY, MS, SECOND, Us
from engine.protocols.quorum.operation import QuorumOperation
from engine.protocols.quorum.request import QuorumRequest
from engine.simulation import Simulation

SKEW_US = 10 * SECOND
# How long to wait for the last messages of a turn. With frequent gossip, the network is never empty.
QUIET_US = SECOND // 10
# How long to wait for an election, in failover timeouts.
ELECTION_TIMEOUTS = 3
# How many gossip rounds or failover timeouts replicas get to converge, for each node of the cluster.
ROUNDS_PER_NODE = 20
# Limit for the events and changes of one run, because a search can only stop between runs.
TRIAL_WORK_MAX = 200_000
# Creating and judging a cluster takes about as long as this many events for each node.
SETUP_EFFORT_PER_NODE = 12

# These attributes connect the parts, or never change in a search. Any other attribute counts, including future ones.
_WIRING = {"host", "out", "_handlers", "settings", "_froze_with", "placements", "_voters"}
# Void timers are already left out, so it makes no difference how many there were.
_WIRING |= {"generation", "canceled"}


class Counterexample(Struct, frozen=True):
    """A run that violates the guarantee. To replay it, run ``scenario`` with ``seed`` until its ``ends_us``.

    As in the table of guarantees, a read that returns siblings counts. Its verdict is unknown, with the code siblings.

    Attributes:
        has_fewest_faults: Whether the search has tried all of its runs with fewer faults. If not, one of them may do.
    """

    scenario: Scenario
    seed: int
    faults: tuple[InjectedFault, ...]
    verdict: Verdict
    has_fewest_faults: bool = False


def _is_violation(verdict: Verdict) -> bool:
    """Return True if a verdict makes a counterexample. A read that returns siblings counts."""
    return verdict.word == "violated" or verdict.code == "siblings"


class Trial(Simulation):
    """A finished run. It reads the journal's raw lines, because a search needs neither changes nor a digest.

    Attributes:
        script: The commands that replay this run.
        further: The faults of all messages that were sent after the last faulty one.
        earlier: How many of those were sent before the last fault of a node or client.
        later_turns: The operations that it played after the one with the last fault.
        verdict: Whether the guarantee held.
        is_repeat: Whether it stopped early, in a state that another run has already reached. Then it has no verdict.
    """

    def __init__(
        self,
        space: SearchSpace,
        program: Program,
        faults: tuple[InjectedFault, ...],
        seen: set[Hashable] | None = None,
        *,
        has_details: bool = False,
    ) -> None:
        """Play the program. After the last fault, add each state between two operations to ``seen``.

        Raises:
            Refused: The cluster or an operation is invalid, or the run needs more than TRIAL_WORK_MAX.
        """
        self._work_left = TRIAL_WORK_MAX
        super().__init__(space.scenario(program), space.seed, has_details=has_details)
        self._space = space
        self._program = program
        self.faults = faults
        # The faults of messages that haven't been sent yet, by ID.
        self._awaited_faults = {fault.target: fault for fault in faults if fault.is_of_message}
        self._isolated: list[str] = []
        # Delayed messages, each with the turn before which it arrives.
        self._held: list[tuple[Envelope, int]] = []
        # The source and target of each link that holds its messages. Without a source, it's all links to the target.
        self._stalled: set[tuple[str | None, str]] = set()
        self.script: list[Scripted] = []
        self.further: list[InjectedFault] = []
        self.later_turns: list[int] = []
        self.earlier = 0
        self.is_repeat = False

        if space.old_value is not None:
            self._complete(commands.Write(program[0].client, program[0].key, space.old_value))
        self._play(seen)
        if not self.is_repeat:
            self._end_faults()
            self._settle()
            self.verdict = self._verdict_so_far()

    @property
    def is_violation(self) -> bool:
        """Whether the run breaks the guarantee. A read that returns siblings counts."""
        return not self.is_repeat and _is_violation(self.verdict)

    @property
    def effort(self) -> int:
        """A measure of its CPU time that's the same on every machine: its events, and the setup of its nodes."""
        return TRIAL_WORK_MAX - self._work_left + SETUP_EFFORT_PER_NODE * self._space.nodes

    @property
    def recording(self) -> Scenario:
        """The scenario that replays this run."""
        return structs.replace(self.scenario, script=tuple(self.script), ends_us=self.now_us)

    def confirmed(self) -> Counterexample | None:
        """Return the run as a counterexample if it's a violation, also when a new simulation replays its script."""
        if not self.is_violation:
            return None
        recording = self.recording
        replay = Simulation(recording, self.seed)
        replay.run_until(recording.ends_us)
        verdict = verdict_of(self._space.guarantee, replay.take_changes(), replay)
        return Counterexample(recording, self.seed, self.faults, verdict) if _is_violation(verdict) else None

    def _play(self, seen: set[Hashable] | None) -> None:
        """Play each turn. Once all faults are over, stop in any state that another run has ``seen``."""
        last_actor_fault_turn = max((fault.turn for fault in self.faults if not fault.is_of_message), default=-1)
        for turn, operation in enumerate(self._program):
            if turn == last_actor_fault_turn:
                self.earlier = len(self.further)
            is_past_all_faults = turn > last_actor_fault_turn and not self._awaited_faults
            if is_past_all_faults:
                if turn > 0 and seen is not None:
                    state = self._state(turn)
                    if state in seen:
                        self.is_repeat = True
                        return
                    seen.add(state)
                self.later_turns.append(turn)
            self._prepare(turn)
            self._operate(turn, operation)
            self._end_turn(turn)

    def _end_turn(self, turn: int) -> None:
        """Restart the nodes that were down during a turn, and wipe the disks that are lost after it."""
        for node in self._targets("crash", turn):
            self._do(commands.Restart(node))
        for node in self._targets("wipe", turn):
            self._partition(turn + 1)  # Otherwise, it would always recover from the nodes that it was with.
            self._do(commands.Wipe(node))

    def _end_faults(self) -> None:
        """Heal the network, and deliver the messages that were held until the end."""
        if self._isolated:
            self._do(commands.Heal())
        self._stalled.clear()
        self._prepare(len(self._program))

    def _dispatch(self, event: object) -> None:
        """Run an event. Raises Refused once events and journal lines together exceed TRIAL_WORK_MAX."""
        self._work_left -= 1
        if self._work_left < len(self._journal.lines):
            raise Refused("invalid", "settings", reason="Expected fewer nodes, longer intervals, or shorter timeouts")
        super()._dispatch(event)

    def _state(self, turn: int) -> Hashable:
        """Return everything that the rest of the run and its verdict depend on."""
        held = self._held
        if not self._space.checks_disks:
            # No client notices a message that arrives after the last operation.
            held = [(message, until_turn) for message, until_turn in held if until_turn < len(self._program)]
        cluster = _fingerprint(self._cluster, self._schedule, self._streams, [message for message, _ in held])
        release_turns = tuple(until_turn for _, until_turn in held)
        results = tuple(
            (operation.id, operation.value, operation.version, operation.siblings, operation.end_us is None)
            for operation in from_changes(self._changes_of(OF_CLIENTS))
        )
        # A write that was lost stays a violation, whatever the disks have by now.
        may_hide_a_loss = self._space.checks_disks and self._space.guarantee != "convergence" and turn > 1
        so_far = self._verdict_so_far().word if may_hide_a_loss else None
        return self._program, turn, results, so_far, cluster, release_turns, frozenset(self._stalled)

    def _do(self, command: commands.Command) -> None:
        self.run_until(self.now_us)  # A replay also runs all due events before a command.
        check(command, self._cluster)
        self._execute(command)
        self.script.append(Scripted(self.now_us, command))

    def _complete(self, operation: commands.OperationCommand) -> None:
        """Run an operation to its outcome, without faults."""
        self._do(operation)
        while self._cluster.clients[operation.client].driver.pending:
            self.step()

    def _wait(self, duration_us: Us) -> None:
        """Let time pass. While links are stalled, go event by event, so that ``step`` can hold their messages."""
        until_us = self.now_us + duration_us
        while self._stalled:
            next_us = self.next_event_us
            if next_us is None or next_us > until_us:
                break
            self.step()
        self.run_until(until_us)

    def step(self) -> bool:
        """Advance to the next event, but first hold the messages on stalled links."""
        in_flight = self._cluster.network.in_flight.values() if self._stalled else ()
        stalled = [message for message in in_flight if self._is_stalled(message)]
        for message in stalled:
            self._hold(message, len(self._program))
        return bool(stalled) or super().step()

    def _is_stalled(self, message: Envelope) -> bool:
        return (message.source, message.target) in self._stalled or (None, message.target) in self._stalled

    def _hold(self, message: Envelope, until_turn: int) -> None:
        self._do(commands.Hold(message.id))
        self._held.append((message, until_turn))

    def _inject(self, fault: InjectedFault, message: Envelope) -> None:
        if fault.kind == "loss":
            self._do(commands.Drop(message.id))
        elif fault.kind == "delay":
            self._hold(message, fault.turn)
        elif fault.kind == "link_delay":
            self._stalled.add((message.source, message.target))
        else:
            self._stalled.add((None, message.target))

    def _wait_for_messages(self) -> None:
        until_us = self.now_us + QUIET_US
        while self._cluster.network.in_flight and self.now_us < until_us:
            self.step()

    def _targets(self, kind: FaultKind, turn: int) -> list[str]:
        """Return the actors that have this kind of fault in a turn. One fault can name a whole data center's nodes."""
        actors: list[str] = []
        for fault in self.faults:
            if fault.turn == turn and fault.kind == kind:
                actors += fault.target.split()
        return actors

    def _prepare(self, turn: int) -> None:
        """Deliver the delayed messages, start the turn's faults, and leave time for an election."""
        for message, until_turn in self._held:
            if until_turn == turn:
                self._do(commands.Release(message.id))
        self._held = [(message, until_turn) for message, until_turn in self._held if until_turn != turn]
        self._wait_for_messages()
        for actor in self._targets("skew", turn):
            self._do(commands.Skew(actor, SKEW_US))
        for node in self._targets("crash", turn):
            self._do(commands.Crash(node))
        self._partition(turn)
        # Operations whose times touch would count as concurrent.
        self._wait(MS + ELECTION_TIMEOUTS * self._cluster.settings.failover_us)

    def _partition(self, turn: int) -> None:
        """Move the nodes that are cut off in this turn to the far side, where they join those of earlier turns."""
        newly_isolated = [node for node in self._targets("partition", turn) if node not in self._isolated]
        if not newly_isolated:
            return
        self._isolated += newly_isolated
        members = self._cluster.topology.members
        far_side = tuple(node for node in members if node in self._isolated)
        near_side = tuple(node for node in members if node not in self._isolated)
        self._do(commands.Partition((far_side, near_side)))

    def _operate(self, turn: int, operation: commands.OperationCommand) -> None:
        """Run an operation to its outcome, and apply the faults of the messages that are sent until then."""
        in_flight = self._cluster.network.in_flight
        known_ids = set(in_flight)
        rivals = self._space.rivals(self._program) if turn == 0 else ()
        drivers = []
        for command in (self._routed(turn, operation), *rivals):
            self._do(command)
            drivers.append(self._cluster.clients[command.client].driver)

        while True:
            new_messages = [message for message in in_flight.values() if message.id not in known_ids]
            for message in new_messages:
                known_ids.add(message.id)
                if fault := self._fault_of(message, turn):
                    self._inject(fault, message)
                elif not self._awaited_faults and not self._is_stalled(message):
                    self.further += self._space.message_faults(message, turn, len(self._program))
            is_pending = any(driver.pending for driver in drivers)
            if not is_pending or not self.step():
                break
        self._wait_for_messages()

    def _fault_of(self, message: Envelope, turn: int) -> InjectedFault | None:
        """Return the fault of a message that has just been sent, if it has one."""
        return self._awaited_faults.pop(message.id, None)

    def _routed(self, turn: int, operation: commands.OperationCommand) -> commands.OperationCommand:
        """Return an operation with the node that a reroute sends it to, if there is one."""
        for node in self._targets("reroute", turn):
            rerouted = structs.replace(operation, via=node)
            with suppress(Refused):  # In some protocols, only one node can handle it.
                self.check(rerouted)
                operation = rerouted
        return operation

    # Verdicts

    def _verdict_so_far(self) -> Verdict:
        kinds = OF_CLIENTS_AND_DISKS if self._space.checks_disks else OF_CLIENTS
        return verdict_of(self._space.guarantee, self._changes_of(kinds), self)

    def _changes_of(self, kinds: frozenset[str]) -> Iterator[Change]:
        """Yield the changes of some kinds. Do that before ``snapshot``, which clears the journal's lines."""
        for at_us, entity, content in self._journal.lines:
            if isinstance(content, str):
                if content in kinds:
                    yield Change(at_us, content, str(entity), None)
            elif content.kind in kinds:
                yield Change(at_us, content.kind, str(entity), content)

    def _settle(self) -> None:
        """Do what it takes to show the state that the disks end up in."""
        guarantee = self._space.guarantee
        settings = self._cluster.settings
        if not self._space.checks_disks:
            return
        if guarantee == "stays_deleted":
            self._purge_and_repair()
            return
        if settings.sloppy or settings.write_level == "ANY":
            # Wait for the hints.
            self._wait(self._space.nodes * settings.suspect_after_us + 2 * settings.handoff_every_us + QUIET_US)
        if guarantee == "convergence":
            self._wait_for_convergence()
        elif settings.datatype != "register" or not has_siblings(settings):
            self._read_all_replicas()

    def _read_all_replicas(self) -> None:
        settings = self._cluster.settings
        first = self._program[0]
        if settings.follower_reads:
            self._do(commands.Configure(follower_reads=False))
        r = settings.n if "r" in self._cluster.protocol.settings else None
        level = "ALL" if "read_level" in self._cluster.protocol.settings else None
        self._complete(commands.Read(first.client, first.key, r=r, level=level))

    def _purge_and_repair(self) -> None:
        """Let the grace period pass before any hint is delivered, and let a repair spread what's left."""
        settings = self._cluster.settings
        self._do(commands.SkipTime(min(settings.gc_grace_us, 365 * DAY) + DAY))
        if not settings.auto_compaction:
            self._do(commands.Compact())
        self._wait(MS)
        self._do(commands.Repair())
        self._wait_for_messages()

    def _wait_for_convergence(self) -> None:
        """Wait until the replicas agree, or until they've had enough rounds of gossip or heartbeats."""
        settings = self._cluster.settings
        period_us = max(settings.gossip_every_us, settings.failover_us)
        until_us = self.now_us + max(SECOND, ROUNDS_PER_NODE * self._space.nodes * period_us)
        while self.now_us < until_us and converged(self.snapshot(), self.replicas_of).word != "ok":
            self._wait(period_us or SECOND)


def _fingerprint(cluster: Cluster, schedule: Schedule, streams: Streams, held: Sequence[Envelope]) -> bytes:
    """Return a hash of the state of a cluster between two operations: everything that can affect what happens next.

    That's the memory and disk of each actor, the timers and messages that are on their way, and the position in each
    random stream. The time isn't part of it, unless versions come from clocks. Neither are the IDs of messages, or
    ended operations that no timer or message refers to. So runs that got there in different ways have the same state.

    ``held`` has the messages that will be released.
    """
    events = [(at_us - schedule.now_us, event) for at_us, event in schedule.upcoming() if cluster.is_expected(event)]
    events += [(message.due_us - message.sent_us, message) for message in held]
    referred_operations = {_operation_of(event) for _, event in events}

    streams_used = streams.positions()
    if cluster.settings.latency == "EVEN":
        # Every random number gives the same latency.
        streams_used = [(name, position) for name, position in streams_used if name[0] != "latency"]

    state = (
        [(due_in_us, _event_state(event, cluster)) for due_in_us, event in events],
        cluster.actors,
        cluster.network.links.groups,
        sorted(streams_used),
        schedule.now_us if cluster.settings.versions == "clock" else None,
    )
    encoded = msgspec.msgpack.encode(state, enc_hook=partial(_part_state, referred_operations, schedule.now_us))
    return blake2b(encoded, digest_size=16).digest()


def _operation_of(event: object) -> str | None:
    """Return the ID of the operation that a timer or a message is about, if any."""
    if isinstance(event, Wake):
        return getattr(event.timer, "operation", None)
    assert isinstance(event, Envelope)
    return event.body.operation


def _event_state(event: object, cluster: Cluster) -> object:
    """Return what a fingerprint includes of a timer or a message."""
    if isinstance(event, Wake):
        return event.owner, repr(event.timer)
    assert isinstance(event, Envelope)
    is_cut = cluster.network.links.is_cut(event.source, event.target, event.sent_us)
    return event.source, event.target, repr(event.body), is_cut


def _part_state(referred_operations: set[str | None], now_us: Us, part: object) -> object:
    """Return what a fingerprint includes of an actor, a role, or a disk."""
    fields = {name: value for name, value in vars(part).items() if name not in _WIRING and not isinstance(value, Role)}
    if isinstance(part, QuorumRequest):
        fields["operations"] = [
            _operation_state(operation, now_us)
            for operation in part.operations.values()
            if operation.pending or operation.id in referred_operations
        ]
    return fields


def _operation_state(operation: QuorumOperation, now_us: Us) -> object:
    """Return what a fingerprint includes of an operation."""
    if operation.pending:
        return structs.replace(operation, placements=()), now_us
    # A late answer can still cause a repair or a hint, but it doesn't matter who answered when.
    return operation.id, operation.code, operation.phase, operation.round, operation.tally, operation.result
