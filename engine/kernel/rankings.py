"""Put the versions and the ballots of each key in order, so that no viewer has to compare them."""

from collections import defaultdict

from msgspec import Struct

from engine.model.changes import AcceptorState, Change, CoordinationState, OperationState, RankingState, RecordState
from engine.model.operations import writes
from engine.model.values import Version

# In addition to those that are held, this many recent versions keep their true rank.
RECENT_MAX = 32

RANKED_KINDS = frozenset({"record", "operation", "acceptor", "coordination"})


class _Ranking(Struct):
    """The ranks of some versions, in the order in which it first saw them.

    Attributes:
        count: How many it has seen, including those that it has forgotten.
        held: What each record, acceptor, or transaction in progress has, by its ID.
        listed: Those in its last state.
    """

    ranks: dict[Version, int] = {}
    count: int = 0
    held: dict[str, tuple[Version, ...]] = {}
    listed: tuple[Version, ...] = ()

    def show(self, version: Version) -> RankingState | None:
        """Return the next state, or None if the last one already lists this version."""
        if version in self.listed:
            return None
        held = set().union(*self.held.values())
        moved = [] if version in self.ranks else self._insert(version)
        self.listed = tuple(sorted({version, *moved, *(held & self.ranks.keys())}, reverse=True))
        state = RankingState(self.listed, tuple(self.ranks[listed] for listed in self.listed))
        for old in [*self.ranks][:-RECENT_MAX]:
            if old not in self.listed:
                del self.ranks[old]
        return state

    def _insert(self, version: Version) -> list[Version]:
        """Rank a new version. Return the higher ones, which have moved up."""
        self.count += 1
        higher = [other for other in self.ranks if other > version]
        self.ranks[version] = min((self.ranks[other] for other in higher), default=self.count)
        for other in higher:
            self.ranks[other] += 1
        return higher


class Rankings:
    """The rankings of a run. It needs all changes of the ``RANKED_KINDS`` from the start, in order."""

    def __init__(self) -> None:
        self._versions: defaultdict[str, _Ranking] = defaultdict(_Ranking)
        self._ballots: defaultdict[str, _Ranking] = defaultdict(_Ranking)

    def observe(self, change: Change) -> Change | None:
        """Add a change. If it brings a version or a ballot that isn't listed, return the change of that ranking."""
        match change.fields:
            case RecordState(key=key, version=version):
                self._versions[key].held[change.id] = (version,)
                return _change(change, f"versions/{key}", self._versions[key].show(version))
            case OperationState(key=key, version=version) as state if state.responded_us == change.at_us:
                # If its coordinator has crashed, a transaction has no other end.
                if key in self._ballots:
                    self._ballots[key].held.pop(change.id, None)
                # A write may end although no node has stored it.
                if version and writes(state.effect.type):
                    return _change(change, f"versions/{key}", self._versions[key].show(version))
            case CoordinationState(outcome="pending", operation=operation, key=key, ballots=(*_, ballot)):
                self._ballots[key].held[operation] = (ballot,)
                return _change(change, f"ballots/{key}", self._ballots[key].show(ballot))
            case CoordinationState(operation=operation, key=key, ballots=tuple()):
                self._ballots[key].held.pop(operation, None)
            case AcceptorState(key=key, promised=promised, accepted=accepted):
                self._ballots[key].held[change.id] = (promised, accepted or promised)
            case None if change.kind in ("record", "acceptor"):
                rankings = self._versions if change.kind == "record" else self._ballots
                _, _, key = change.id.partition("/")
                rankings[key].held.pop(change.id, None)
        return None


def _change(cause: Change, name: str, state: RankingState | None) -> Change | None:
    return Change(cause.at_us, state.kind, name, state) if state else None
