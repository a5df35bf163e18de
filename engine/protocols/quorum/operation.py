"""An operation, as the client or coordinator that runs it knows it."""

from typing import Literal

from msgspec import field

from engine.cluster import Message, Placement
from engine.model.units import Us
from engine.model.values import Record, ReplyKind, Siblings, Version
from engine.protocols.quorum.merge import lacks, merge_all
from engine.protocols.quorum.messages import GetRequest, PutRequest, RepairRequest
from engine.protocols.sessions import is_too_old
from engine.protocols.tally import Quorum, TalliedOperation, Tally

Phase = Literal["ask", "put", "get", "write_back"]
"""A write may *ask* for the latest version, and then *puts*. A read *gets*, and may *write back* what it found."""


class QuorumOperation(TalliedOperation, eq=False):
    """An operation, as the client or node that sends it to the replicas knows it.

    Attributes:
        placements: Where the key is stored. While that changes, there are two: the old replicas, which reads ask, and
            the new ones, which get all writes as well.
        record: What a write stores, once it has its version.
        replies: The records that each node has replied with.
        found: The newest records of all replies.
        winner: The last node whose reply added something to ``found``.
        place: How many operations this client or node had run before it.
    """

    placements: tuple[Placement, ...] = ()
    record: Record | None = None
    phase: Phase = "put"
    replies: dict[str, Siblings] = field(default_factory=dict)
    found: Siblings = ()
    winner: str | None = None
    place: int = 0

    def start_over(self) -> None:
        """Forget all answers."""
        self.answers = ()
        self.replies = {}
        self.found = ()
        self.winner = None

    def request(self, hint_for: str | None = None) -> Message:
        """Return the current round's request, or the one for a fallback of the replica ``hint_for``."""
        if self.phase == "put":
            return PutRequest(operation=self.id, key=self.key, records=self.result, round=self.round, hint_for=hint_for)
        if self.phase == "write_back":
            return RepairRequest(operation=self.id, key=self.key, records=self.found, round=self.round)
        return GetRequest(operation=self.id, key=self.key, round=self.round)

    @property
    def read_from(self) -> str:
        return "one" if self.asks_one else self.settings.read_from

    @property
    def counter(self) -> int:
        return self.record.version.counter if self.record else 0

    @property
    def result(self) -> Siblings:
        if self.record:
            return (self.record,)
        return self.found if self.code == "quorum_reached" else ()

    @property
    def version(self) -> Version | None:
        if self.type.writes:
            return self.record.version if self.record else None
        return self.found[-1].version if self.found and not self.pending else None

    @property
    def is_too_old(self) -> bool:
        """Whether the replies so far are older than what this read's session has seen."""
        at_least = self.options.at_least
        return bool(at_least and is_too_old(self.found, at_least, merge_all(self.found, at_least)))

    def quorums(self, phase: Phase) -> tuple[Quorum, ...]:
        """Return the quorums that a phase needs.

        Reads rely on the replicas that have the data. Writes, and what a read writes back, also go to those that are
        about to answer reads.
        """
        if phase == "get" and self.options.replica:
            return (Quorum((self.options.replica,), 1),)
        writes = phase in ("put", "write_back")
        placements = self.placements if writes else self.placements[:1]
        return tuple([Quorum(placement.replicas(self.key), self._needed(phase, placement)) for placement in placements])

    def _needed(self, phase: Phase, placement: Placement) -> int:
        """Return how many of a placement's replicas have to answer in a phase."""
        # An own quorum was chosen for one n. For the replicas before or after a change of n, it could be too small.
        own_quorum = None
        if self.quorum and (placement.n, placement.w, placement.r) == self.settings.quorums:
            own_quorum = self.quorum
        match phase:
            case "put":
                return own_quorum or placement.w
            case "write_back":
                return placement.repaired
            case "get" if own_quorum:
                return own_quorum
            case "get" if self.read_from == "one":
                return 1
        return placement.r

    def holders(self) -> Tally | None:
        """Count the replicas that have what this read found. Return None if no later read can miss it."""
        if not self.found:
            return None
        holders = tuple(node for node in self.tally.yes if not self.lags(node))
        tally = type(self.tally)(self.quorums("write_back"), asked=holders)
        tally.fallback_for = self.tally.fallback_for
        for node in holders:
            tally.count(node, positive=True)
        return None if tally.verdict == "reached" else tally

    def begin_round(self, phase: Phase, number: int, tally: Tally) -> None:
        self.phase = phase
        self.round = number
        self.tally = tally

    def answer(self, node: str, reply_kind: ReplyKind, round_number: int, records: Siblings, at_us: Us) -> bool:
        """Record an answer. Return False if it says nothing new: a duplicate, or from a node that wasn't asked."""
        if round_number == self.round:
            if not self.tally.count(node, positive=reply_kind in ("ack", "value")):
                return False
        elif any(earlier.node == node and earlier.round == round_number for earlier in self.answers):
            return False
        self.add_answer(node, at_us, round_number, reply_kind, records)
        if reply_kind == "value" and self.pending and round_number == self.round:
            self.replies[node] = records
            merged = merge_all(self.found, records)
            if merged is not self.found:
                self.found = merged
                self.winner = node
        return True

    def lags(self, node: str) -> bool:
        """Return True if a node's reply lacks something that another one had."""
        return lacks(self.replies[node], self.found)
