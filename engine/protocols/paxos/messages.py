"""The messages of Paxos. A ballot is a version: the time on the coordinator's clock, and its name."""

from msgspec import UNSET, Struct, UnsetType

from engine.cluster import Message
from engine.model.units import Us
from engine.model.values import Siblings, Version

NO_BALLOT = Version(0, "")


class Proposal(Struct, frozen=True, gc=False):
    """A record to write. An empty proposal has none: it only keeps earlier ones from being chosen.

    Ballots don't jump when time is skipped, so it takes the cluster's ``skipped_us`` to tell how old a proposal is.
    """

    ballot: Version = NO_BALLOT
    records: Siblings = ()
    skipped_us: Us | UnsetType = UNSET


class PaxosMessage(Message, frozen=True, gc=False, kw_only=True):
    """A request or reply in one round of a transaction."""

    operation: str
    key: str
    round: int
    ballot: Version

    def shown(self) -> tuple[str | None, Version | None]:
        return self.records[-1].value if self.records else None, self.ballot


class Prepare(PaxosMessage, frozen=True, gc=False, kw_only=True):
    """Promise to accept no proposal with a lower ballot."""


class Promise(PaxosMessage, frozen=True, gc=False, kw_only=True):
    """The sender promises. It also reports the last proposals that it has accepted and committed."""

    leg = "A"
    accepted: Proposal
    committed: Proposal


class Reject(PaxosMessage, frozen=True, gc=False, kw_only=True):
    """The sender has ``promised`` a ballot that rules out the request."""

    leg = "A"
    promised: Version


class PaxosRead(PaxosMessage, frozen=True, gc=False, kw_only=True):
    """Ask for the records of a key."""

    leg = "R"


class PaxosValue(PaxosMessage, frozen=True, gc=False, kw_only=True):
    """The sender's records of a key."""

    leg = "S"
    shown = Message.shown


class PaxosRepair(PaxosMessage, frozen=True, gc=False, kw_only=True):
    """Store the newest records that a transaction's read found. It's a read repair, and commits nothing."""


class PaxosRepairAck(PaxosMessage, frozen=True, gc=False, kw_only=True):
    """The sender has the records of a PaxosRepair."""

    leg = "A"


class Propose(PaxosMessage, frozen=True, gc=False, kw_only=True):
    """Accept this proposal, unless you have promised a higher ballot. No plain read sees it yet."""

    skipped_us: Us | UnsetType = UNSET


class Accept(PaxosMessage, frozen=True, gc=False, kw_only=True):
    """The sender has accepted the proposal. It's chosen once a majority has."""

    leg = "A"


class Commit(PaxosMessage, frozen=True, gc=False, kw_only=True):
    """Store these records. The proposal with the ballot ``chosen`` had them."""

    chosen: Version
    skipped_us: Us | UnsetType = UNSET


class CommitAck(PaxosMessage, frozen=True, gc=False, kw_only=True):
    """The records, or newer ones, are on the sender's disk."""

    leg = "A"
