"""The runs that a search tries: a cluster, a few operations, and the faults that may happen."""

from collections.abc import Iterator
from typing import Literal, TypeAlias, get_args

import msgspec
from msgspec import Struct, structs

from engine.cluster import first_settings, protocol_of
from engine.kernel.network import Envelope
from engine.model.commands import (
    AddItem,
    CompareAndSet,
    Configure,
    Delete,
    Increment,
    OperationCommand,
    Read,
    RemoveItem,
    Write,
)
from engine.model.guarantees import SearchableGuarantee
from engine.model.outcomes import Refused, validated
from engine.model.scenario import Scenario
from engine.model.settings import Count
from engine.model.values import Value

FaultKind: TypeAlias = Literal[
    "loss", "delay", "link_delay", "node_delay", "crash", "partition", "reroute", "skew", "wipe"
]
FAULT_KINDS: tuple[FaultKind, ...] = get_args(FaultKind)
LASTING_DELAYS: tuple[FaultKind, ...] = ("link_delay", "node_delay")

Program: TypeAlias = tuple[OperationCommand, ...]
"""Operations that take turns: each starts after the one before it has ended or timed out."""

_UNSCRIPTED = Scenario(name="counterexample", title="Counterexample", claim="")
_A_WRITES = Write("A", "x", "apple")
_B_WRITES = Write("B", "x", "pear")
_A_READS = Read("A", "x")
_B_READS = Read("B", "x")
_A_BOOKS = CompareAndSet("A", "x", "apple")

PROGRAMS: dict[SearchableGuarantee, tuple[Program, ...]] = {
    "linearizability": ((_A_WRITES, _B_READS), (_A_WRITES, _B_READS, _B_READS), (_A_WRITES, _B_WRITES, _A_READS)),
    "fresh_reads": ((_A_WRITES, _B_READS), (_B_WRITES, _A_WRITES, _B_READS)),
    "no_inversions": ((_A_WRITES, _B_READS, Read("C", "x")), (_A_WRITES, _B_WRITES, _A_READS, _B_READS)),
    "monotonic_reads": ((_A_WRITES, _B_READS, _B_READS), (_A_WRITES, _B_WRITES, _A_READS, _A_READS)),
    "read_your_writes": ((_A_WRITES, _A_READS), (_A_WRITES, _B_WRITES, _B_READS)),
    # B comes first, because it wins if two versions have the same counter.
    "no_lost_writes": ((_A_WRITES,), (_B_WRITES, _A_WRITES)),
    "stays_deleted": ((_A_WRITES, Delete("A", "x")),),
    "one_winner": ((_A_BOOKS,), (_A_BOOKS, CompareAndSet("B", "x", "pear"))),
    "changes_count_once": (),
    "convergence": ((_A_WRITES,), (_A_WRITES, _B_WRITES)),
}
_ADD = AddItem("A", "x", "apple")
_REMOVE = RemoveItem("A", "x", "apple")
# The same for every guarantee that counters and sets can have.
MERGING_PROGRAMS: dict[str | None, tuple[Program, ...]] = {
    "counter": ((Increment("A", "x"),), (Increment("A", "x"), Increment("B", "x"))),
    "set": ((_ADD, _B_READS, _REMOVE, AddItem("B", "x", "pear")), (_REMOVE, AddItem("B", "x", "apple"))),
}


class InjectedFault(Struct, frozen=True, gc=False):
    """One fault. ``target`` is a message, a node, or a client, and ``turn`` is the index of an operation.

    - loss: the message is dropped during that operation.
    - delay: the message is held, and arrives before that operation, or at the end if there is none.
    - link_delay: the message is held until the end, and so is everything that follows it on its link.
    - node_delay: the same, but for everything that's sent to its receiver.
    - crash: the node is down during that operation, and then restarts.
    - partition: the node is on the far side of a partition from that operation on. Clients reach both sides. For a
      whole data center, the target has its nodes, with spaces between them.
    - reroute: the client sends that operation to this node, whichever it would have picked.
    - skew: the clock of the node or client is 10 s ahead from the start.
    - wipe: the node loses its disk after that operation.
    """

    kind: FaultKind
    target: str
    turn: int

    @property
    def is_of_message(self) -> bool:
        return self.kind in ("loss", "delay", *LASTING_DELAYS)


class SearchSpace(Struct, frozen=True, kw_only=True, repr_omit_defaults=True):
    """What to search. ``operations`` must share one key. Without any, the search tries a few short ones.

    Messages take 1 ms, unless the settings name a latency profile. ``seed`` decides everything that the cluster picks
    at random, such as coordinators and gossip peers. The search does not vary it.

    With an ``old_value``, the first client writes it before any fault. Otherwise, a stale read may find nothing.
    """

    nodes: Count = 3
    settings: Configure = Configure()
    guarantee: SearchableGuarantee = "linearizability"
    operations: Program = ()
    old_value: Value | None = None
    faults: tuple[FaultKind, ...] = tuple(kind for kind in FAULT_KINDS if kind != "wipe")
    seed: int = 1

    @property
    def programs(self) -> tuple[Program, ...]:
        if self.operations:
            return (self.operations,)
        return MERGING_PROGRAMS.get(self.settings.datatype) or PROGRAMS[self.guarantee]

    @property
    def checks_disks(self) -> bool:
        """Whether the guarantee depends on what happens after the last operation."""
        return self.guarantee in ("no_lost_writes", "stays_deleted", "changes_count_once", "convergence")

    @property
    def resends(self) -> bool:
        """Whether the cluster sends things again, so that a lost message may not stay lost."""
        return bool(self.settings.retries or self.settings.gossip_every_us or self.settings.failover_us)

    def validated(self) -> SearchSpace:
        """Return the space with its declared types.

        Raises:
            Refused: A field is invalid, the operations have several keys, or the guarantee doesn't fit the datatype.
        """
        space = validated(msgspec.to_builtins(self), SearchSpace)
        if len({operation.key for operation in space.operations}) > 1:
            raise Refused("invalid", "operations", reason="Expected the same key in all operations")
        fits_any_datatype = space.guarantee in ("linearizability", "convergence")
        is_counter_or_set = space.settings.datatype in MERGING_PROGRAMS
        needs_counter_or_set = space.guarantee == "changes_count_once"
        if not fits_any_datatype and is_counter_or_set != needs_counter_or_set:
            raise Refused("invalid", "guarantee", reason="Expected one that applies to this datatype")
        return space

    def rivals(self, program: Program) -> Program:
        """Return what starts together with a single compare-and-set. A race needs no fault."""
        is_alone = self.guarantee == "one_winner" and len(program) == 1
        return (CompareAndSet("B", program[0].key, "pear"),) if is_alone else ()

    def scenario(self, program: Program) -> Scenario:
        """Return the cluster, with the clients of a program."""
        clients = tuple(sorted({operation.client for operation in program + self.rivals(program)}))
        settings = structs.replace(self.settings, latency=self.settings.latency or "EVEN")
        return structs.replace(_UNSCRIPTED, nodes=self.nodes, clients=clients, settings=settings)

    def actor_faults(self, program: Program) -> tuple[InjectedFault, ...]:
        """Return the faults of nodes and clients by turn, except those that have no effect with these settings."""
        targets = _fault_targets(self.scenario(program))
        faults: list[InjectedFault] = []
        for turn in range(len(program)):
            for kind, actors in targets.items():
                is_possible_now = kind != "skew" or turn == 0  # A clock is wrong from the start.
                if kind in self.faults and is_possible_now:
                    faults += [InjectedFault(kind, actor, turn) for actor in actors]
        return tuple(faults)

    def message_faults(self, message: Envelope, turn: int, turns: int) -> Iterator[InjectedFault]:
        """Yield the faults of a message that is sent during an operation.

        Reading doesn't change a replica. So losing the request stands for losing the reply, and for delaying the
        request past the end of its operation. No delay begins with a reply.
        """
        body = message.body
        if "loss" in self.faults and body.type != "get_reply":
            yield InjectedFault("loss", message.id, turn)
        if "delay" in self.faults and body.role == "request" and body.type != "get_request":
            # For clients, a message that arrives after the last operation is the same as a lost one.
            may_arrive_last = "loss" not in self.faults or self.checks_disks
            latest_turn = turns if may_arrive_last else turns - 1
            for later in range(turn + 1, latest_turn + 1):
                yield InjectedFault("delay", message.id, later)
        # Lasting delays double the choices. Unless the cluster sends things again, a loss does almost the same.
        if body.role == "request" and (self.resends or "loss" not in self.faults):
            yield from (InjectedFault(kind, message.id, turn) for kind in LASTING_DELAYS if kind in self.faults)


def _fault_targets(scenario: Scenario) -> dict[FaultKind, tuple[str, ...]]:
    """Return the nodes or clients on which each kind of fault has an effect in this cluster."""
    settings = first_settings(scenario)
    nodes = tuple(f"n{place + 1}" for place in range(scenario.nodes))
    has_coordinator = protocol_of(settings).has_coordinator

    # Clients reach both sides of a partition, so it only matters if nodes send messages to each other.
    nodes_talk = has_coordinator or settings.sloppy or settings.gossip_every_us or settings.catch_up_on_restart
    # A data center that is cut off is one fault, however many nodes it has.
    remote = [datacenter.nodes for datacenter in settings.datacenters[1:]]
    whole_datacenters = tuple(" ".join(members) for members in remote if len(members) > 1)

    if settings.datatype == "set" and settings.merge == "timestamps":
        clock_owners = scenario.clients
    elif settings.versions != "clock":
        clock_owners = ()
    elif has_coordinator and settings.timestamps == "coordinator":
        clock_owners = nodes
    else:
        clock_owners = scenario.clients

    return {
        "crash": nodes,
        "partition": whole_datacenters + nodes if nodes_talk else (),
        "reroute": nodes if has_coordinator else (),
        "skew": clock_owners,
        "wipe": nodes,
    }
