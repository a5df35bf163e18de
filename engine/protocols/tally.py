"""Count answers until a quorum is reached, or no longer can be."""

from collections.abc import Collection
from typing import Any, Literal

from msgspec import Struct

from engine.cluster import Actor, ClientReply, Invocation
from engine.model.changes import AnswerState, CoordinationState
from engine.model.outcomes import OUTCOMES
from engine.model.values import Siblings, Version

Verdict = Literal["open", "reached", "impossible"]


class Quorum(Struct, frozen=True, gc=False):
    """How many of these replicas must answer."""

    replicas: tuple[str, ...]
    needed: int


class Tally:
    """The answers to one request, counted by replica. Unless ``asked`` says otherwise, it goes to all replicas.

    A fallback answers for the replica that it fills in for, so the two count once (DeCandia et al. 2007, 4.6). While a
    key's replicas change, a write needs a quorum of the old ones and one of the new ones, so there can be two quorums.

    Attributes:
        yes: The nodes that have answered positively, in order.
        no: The nodes that have refused or rejected the request.
        fallback_for: The replica that each fallback fills in for.
        have: The number of positive answers for the quorum that lacks the most, counted by replica.
        needed: The size of that quorum.
    """

    def __init__(self, quorums: tuple[Quorum, ...], asked: tuple[str, ...] | None = None) -> None:
        self.quorums = quorums
        self.asked = asked if asked is not None else self.replicas
        self.fallback_for: dict[str, str] = {}
        self.yes: list[str] = []
        self.no: list[str] = []
        self.recount()

    @property
    def replicas(self) -> tuple[str, ...]:
        """All replicas that count for one of the quorums."""
        if len(self.quorums) == 1:
            return self.quorums[0].replicas
        return tuple(dict.fromkeys(replica for quorum in self.quorums for replica in quorum.replicas))

    def count(self, node: str, *, positive: bool) -> bool:
        """Count a node's answer. Return False if it has already answered or was never asked."""
        if node in self.yes or node in self.no or node not in self.asked:
            return False
        if positive:
            self.yes.append(node)
        else:
            self.no.append(node)
        if len(self.quorums) > 1 or self.fallback_for:
            self.recount()
        elif positive and node in self.quorums[0].replicas:
            self.have += 1  # The same as a recount, but faster.
        return True

    def recount(self) -> None:
        """Update ``have`` and ``needed``."""
        hardest = self.quorums[0]
        if len(self.quorums) > 1:
            hardest = max(self.quorums, key=lambda quorum: quorum.needed - self.have_of(quorum))
        self.have = self.have_of(hardest) if self.yes else 0
        self.needed = hardest.needed

    def ask(self, nodes: tuple[str, ...]) -> None:
        """Add nodes to those asked."""
        self.asked += tuple(node for node in nodes if node not in self.asked)

    def ask_all(self, quorums: tuple[Quorum, ...]) -> None:
        """Switch to these quorums, and add all of their replicas to those asked."""
        self.quorums = quorums
        self.ask(self.replicas)
        self.recount()

    def ask_more(self, counts: list[int], preferred: Collection[str]) -> tuple[str, ...]:
        """Ask this many more replicas of each quorum, the preferred ones first. Return the new ones."""
        more: dict[str, None] = {}
        for quorum, count in zip(self.quorums, counts, strict=True):
            candidates = [node for node in quorum.replicas if node not in self.asked]
            # A node that was just chosen for another quorum comes first, because its answer counts for both.
            candidates.sort(key=lambda node: (node not in more, node not in preferred))
            more |= dict.fromkeys(candidates[: max(0, count)])
        self.ask(tuple(more))
        return tuple(more)

    def ask_instead(self, nodes: tuple[str, ...], preferred: Collection[str]) -> tuple[str, ...]:
        """Ask another replica instead of each of these nodes. Return the new ones."""
        counts = [sum(node in quorum.replicas for node in nodes) for quorum in self.quorums]
        return self.ask_more(counts, preferred)

    def ask_fallbacks(self, nodes: tuple[str, ...], preference_list: tuple[str, ...]) -> tuple[str, ...]:
        """Choose a fallback for the replica of each node: the next node that wasn't asked. Return the fallbacks."""
        missing = [replica for replica in dict.fromkeys(map(self.replica, nodes)) if not self.is_filled(replica)]
        spare = [node for node in preference_list if node not in self.asked]
        fallbacks = dict(zip(spare, missing, strict=False))
        self.fallback_for |= fallbacks
        self.ask(tuple(fallbacks))
        return tuple(fallbacks)

    def ask_again(self) -> None:
        """Forget the refusals."""
        self.no.clear()

    def replica(self, node: str) -> str:
        """Return the replica that a node answers for."""
        return self.fallback_for.get(node, node)

    def is_filled(self, replica: str) -> bool:
        """Return True if the replica or a fallback has answered positively."""
        return any(self.replica(node) == replica for node in self.yes)

    def is_missing(self, node: str) -> bool:
        """Return True if the node is silent, and no other node has answered for its replica."""
        return node in self.silent and not self.is_filled(self.replica(node))

    def is_lost(self, replica: str) -> bool:
        """Return True if the replica was asked, and it and all of its fallbacks have answered negatively."""
        fallbacks = [node for node, other in self.fallback_for.items() if other == replica]
        return all(node in self.no for node in (replica, *fallbacks))

    @property
    def silent(self) -> tuple[str, ...]:
        """The nodes that were asked and haven't answered."""
        return tuple([node for node in self.asked if node not in self.yes and node not in self.no])

    def have_of(self, quorum: Quorum) -> int:
        """Return how many of the quorum's replicas have a positive answer, from themselves or from a fallback."""
        return len({self.replica(node) for node in self.yes}.intersection(quorum.replicas))

    @property
    def verdict(self) -> Verdict:
        """Whether all quorums are reached, one of them has lost too many replicas, or neither."""
        if self.have >= self.needed:
            # A write becomes OK here, once w replicas have acknowledged its record. A read needs r replies.
            return "reached"
        for quorum in self.quorums:
            lost = sum(map(self.is_lost, quorum.replicas)) if self.no else 0
            if len(quorum.replicas) - lost < quorum.needed:
                return "impossible"
        return "open"

    @property
    def complete(self) -> bool:
        """Whether every node that was asked has answered."""
        return len(self.yes) + len(self.no) == len(self.asked)


class TalliedOperation(Invocation, eq=False):
    """An operation, as the node or client that counts the replicas' answers knows it."""

    tally: Tally = Tally((Quorum((), 1),))
    round: int = 1

    @property
    def result(self) -> Siblings:
        """The records that the operation writes, or that it returns. A read that fails returns nothing."""
        raise NotImplementedError

    @property
    def version(self) -> Version | None:
        """The version that the picture shows."""
        records = self.result
        return records[-1].version if records else None

    def reply(self) -> ClientReply:
        """Return the outcome for the client."""
        return ClientReply(operation=self.id, key=self.key, records=self.result, code=self.code)

    def state_at(self, node: str) -> CoordinationState:
        """Return the view of the node that handles the operation for a client."""
        tally = self.tally
        # Arguments by position are much faster.
        return CoordinationState(
            node,
            self.id,
            self.kind,
            self.key,
            self.value,
            self.version,
            tally.asked,
            tally.needed,
            self.round,
            self.answers,
            OUTCOMES[self.code].word,
            self.code,
            tally.fallback_for.copy(),
            tally.have,
        )

    def show_at(self, node: Actor[Any]) -> None:
        node.out.show(f"{self.id}@{node.id}", self.state_at(node.id))

    def last_answer(self) -> AnswerState:
        """Return what the latest answer adds to ``state_at``."""
        return AnswerState("coordination", self.answers[-1], self.tally.have, self.tally.needed)

    def show_answer_at(self, node: Actor[Any]) -> None:
        """Like ``show_at``, if all that's new is one answer."""
        node.out.show(f"{self.id}@{node.id}", self.last_answer())
