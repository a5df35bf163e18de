"""Merkle trees: what a change does to one, how two are compared, and what that costs next to a list of all versions.

The tree for the hand has the levels of a node's tree, but it forks two ways. A *fork* is a place in both trees.
"""

from collections.abc import Iterator, Mapping
from functools import cache, lru_cache
from math import ceil
from typing import Literal, TypeAlias

from msgspec import Struct, json
from msgspec.structs import replace

from engine.model.sentence import Sentence
from engine.model.values import Version
from engine.protocols.quorum import messages
from engine.protocols.quorum.merkle import BITS_PER_LEVEL, LEVELS, Tree, children, leaf
from engine.worksheets.problem import (
    FINISH,
    Feedback,
    Problem,
    Tap,
    TapOption,
    Taps,
    WorksheetDraft,
    finish,
    numbers,
    targets_in,
)

# With one bit for each level, their hashes put one into each leaf, in this order.
RECIPES = ("waffle", "cake", "pie", "roll", "bagel", "bun", "tart", "toast")
KEY_COUNTS = (16, 1024, 65_536, 1_000_000)

# Bits for each level, and levels.
_SHAPES = ((1, 4), (1, 5), (1, 6), (1, 8), (1, 10), (2, 3), (2, 4), (2, 5), (3, 3), (3, 4), (4, 2), (4, 4))
_TOO_LOW = ("only_path", "one_level", "missing_level", "no_root")
_TOO_HIGH = ("extra_level", "both_trees", "all_leaves", "all_hashes")
# With this many keys, a tree's messages are about as large as they get.
_SAMPLE_MAX = 1024

Versions: TypeAlias = dict[str, tuple[Version, ...]]


def _versions(keys: tuple[str, ...], changed: tuple[str, ...] = ()) -> Versions:
    return {key: (Version(2 if key in changed else 1, "A"),) for key in keys}


def _trips(theirs: Tree, own: Tree, bits: int, levels: int) -> Iterator[tuple[dict[int, int], tuple[int, ...]]]:
    """Yield for each level the hashes that are sent, and which of them differ, as in a gossip round."""
    nodes = [0]
    for level in range(levels + 1):
        hashes = theirs.hashes(level, nodes)
        differing = own.differing(level, hashes)
        yield hashes, differing
        nodes = children(differing, bits)


class TreeFork(Struct, frozen=True):
    """The hashes of a fork: ``own``, and ``theirs`` once it's sent. ``parent`` is a target, and a leaf has a ``key``.

    It's ``marked`` if it's known to differ, and ``skipped`` if it's known to match.
    """

    target: str
    parent: str | None
    level: int
    place: int
    key: str | None
    own: int
    theirs: int | None
    state: Literal["open", "marked", "skipped"]


class TreesPicture(Struct, frozen=True, tag="trees"):
    """Two trees, level by level. ``trips`` counts the round trips so far, or is 0 if no one compares them."""

    forks: list[TreeFork]
    compared: int
    trips: int


def _target(level: int, place: int) -> str:
    return str(2**level + place)


# Each tap needs them several times.
@lru_cache(maxsize=128)
def _forks(changed: tuple[str, ...]) -> Mapping[str, TreeFork]:
    """Return all forks by their target, with both hashes. Those that differ are marked."""
    theirs = Tree(_versions(RECIPES, changed), bits=1)
    own = Tree(_versions(RECIPES), bits=1)
    keys = {leaf(key, bits=1): key for key in RECIPES}
    forks = {}
    for level in range(LEVELS + 1):
        hashes = theirs.hashes(level, range(2**level))
        differing = own.differing(level, hashes)
        for place, own_hash in own.hashes(level, hashes).items():
            target = _target(level, place)
            parent = _target(level - 1, place // 2) if level else None
            key = keys[place] if level == LEVELS else None
            state: Literal["marked", "open"] = "marked" if place in differing else "open"
            forks[target] = TreeFork(target, parent, level, place, key, own_hash, hashes[place], state)
    return forks


class ChangeKey(Problem, frozen=True):
    """Watch what a write of one key does to a tree."""

    topic = "change"
    key: str

    def asks(self, done: Taps, is_solved: bool) -> Sentence:
        return self.say("solved" if is_solved else "asks")

    def picture(self, done: Taps, last: Feedback | None, is_check: bool) -> TreesPicture:
        return TreesPicture(list(_forks((self.key,) if done else ()).values()), compared=0, trips=0)

    def claims(self, done: Taps, is_check: bool) -> list[TapOption]:
        return [TapOption(FINISH, self.say("write", key=self.key))]

    def judge(self, done: Taps, tap: Tap, is_check: bool) -> Feedback:
        return self.remark("written", tap, key=self.key)

    def next_tap(self, done: Taps) -> Tap:
        return Tap(FINISH)


class CompareTrees(Problem, frozen=True):
    """Open each fork that differs, down to the ``changed`` keys."""

    topic = "trees"
    changed: tuple[str, ...]

    def _sent(self, done: Taps) -> list[TreeFork]:
        return [fork for fork in _forks(self.changed).values() if fork.parent in (None, *targets_in(done))]

    def asks(self, done: Taps, is_solved: bool) -> Sentence:
        return self.say("solved", count=len(self.changed)) if is_solved else self.say("asks")

    def picture(self, done: Taps, last: Feedback | None, is_check: bool) -> TreesPicture:
        sent = self._sent(done)
        forks = []
        for fork in _forks(self.changed).values():
            is_opened = Tap(fork.target) in done
            is_skipped = fork in sent and Tap(FINISH) in done
            state: Literal["open", "marked", "skipped"] = "marked" if is_opened else "skipped" if is_skipped else "open"
            forks.append(replace(fork, theirs=fork.theirs if fork in sent else None, state=state))
        # The last trip has the versions in the leaves that differ.
        has_leaf = any(fork.key and fork.state == "marked" for fork in forks)
        return TreesPicture(forks, len(sent), trips=max(fork.level for fork in sent) + 1 + has_leaf)

    def targets(self, done: Taps) -> list[str]:
        return [fork.target for fork in self._sent(done)]

    def claims(self, done: Taps, is_check: bool) -> list[TapOption]:
        return [finish()]

    def judge(self, done: Taps, tap: Tap, is_check: bool) -> Feedback:
        if tap.target == FINISH:
            missed = self.next_tap(done).target
            if missed != FINISH:
                return self.wrong("missed", missed)
            return self.right(tap, "complete", compared=len(self._sent(done)))
        if tap in done:
            return self.remark("again")
        fork = _forks(self.changed)[tap.target]
        if fork.state != "marked":
            return self.wrong("same", count=2 ** (LEVELS - fork.level))
        return self.right(tap, "found", key=fork.key) if fork.key else self.right(tap, "differs")

    def next_tap(self, done: Taps) -> Tap:
        differing = (Tap(fork.target) for fork in self._sent(done) if fork.state == "marked")
        return next((tap for tap in differing if tap not in done), Tap(FINISH))


class FanPicture(Struct, frozen=True, tag="fan"):
    """The way to one leaf: the branch that differs on each level. ``is_counted``: show the comparisons of each."""

    branches: int
    path: list[int]
    is_counted: bool


@cache
def _exchange(bits: int, levels: int) -> tuple[tuple[dict[int, int], tuple[int, ...]], ...]:
    """Return the trips that find one changed key in a tree of this shape."""
    theirs, own = (Tree(_versions(RECIPES, changed), bits, levels) for changed in (RECIPES[4:5], ()))
    return tuple(_trips(theirs, own, bits, levels))


class CountComparisons(Problem, frozen=True):
    """Count the hashes that find one changed key, in a tree with 2 ** ``bits`` branches at each fork."""

    topic = "count"
    bits: int
    levels: int
    mistakes: tuple[str, ...] = ("only_path", "one_level", "no_root", "both_trees", "all_leaves")

    def _total(self) -> int:
        return sum(len(hashes) for hashes, _ in _exchange(self.bits, self.levels))

    def _mistakes(self) -> dict[int, str]:
        """Return the wrong answers, each with the mistake that leads to it."""
        branches = 2**self.bits
        leaves = branches**self.levels
        total = self._total()
        results = {
            "only_path": self.levels + 1,
            "one_level": branches + 1,
            "missing_level": total - branches,
            "no_root": total - 1,
            "extra_level": total + branches,
            "both_trees": 2 * total,
            "all_leaves": leaves,
            "all_hashes": (branches * leaves - 1) // (branches - 1),
        }
        return {results[mistake]: mistake for mistake in self.mistakes}

    def introduction(self) -> Sentence:
        return self.say(self.lead, branches=2**self.bits, levels=self.levels, leaves=2 ** (self.bits * self.levels))

    def asks(self, done: Taps, is_solved: bool) -> Sentence:
        return self.say("solved", total=self._total()) if is_solved else self.say("asks")

    def picture(self, done: Taps, last: Feedback | None, is_check: bool) -> FanPicture:
        branches = 2**self.bits
        path = [differing[0] % branches for _, differing in _exchange(self.bits, self.levels)[1:]]
        return FanPicture(branches, path, is_counted=bool(done))

    def options(self, done: Taps) -> list[TapOption]:
        return numbers(sorted({self._total(), *self._mistakes()}), chosen=self._total() if done else None)

    def judge(self, done: Taps, tap: Tap, is_check: bool) -> Feedback:
        if tap == self.next_tap(done):
            return self.right(tap, "sum", branches=2**self.bits, levels=self.levels, total=self._total())
        return self.wrong(self._mistakes()[int(tap.target)], branches=2**self.bits, levels=self.levels)

    def is_solved(self, done: Taps, is_check: bool) -> bool:
        return bool(done)

    def next_tap(self, done: Taps) -> Tap:
        return Tap(str(self._total()))


class ExchangeCost(Struct, frozen=True):
    """The cost of finding one changed key. ``bytes`` counts the messages without the record itself."""

    comparisons: int
    bytes: int
    trips: int


class CostsPicture(Struct, frozen=True, tag="costs"):
    keys: int
    with_list: ExchangeCost
    with_tree: ExchangeCost


def key_name(number: int) -> str:
    """Return a name that's as long as all others, so that each adds the same bytes to a list."""
    return f"recipe{number:07}"


def _list_cost(keys: int) -> ExchangeCost:
    def bytes_of(count: int) -> int:
        versions = _versions(tuple(map(key_name, range(count))))
        return len(json.encode(messages.GossipDigest(versions=versions, pull=True, push=True)))

    return ExchangeCost(keys, bytes_of(1) + (keys - 1) * (bytes_of(2) - bytes_of(1)), trips=1)


@lru_cache(maxsize=len(KEY_COUNTS))
def costs_of(keys: int) -> CostsPicture:
    """Return the costs with the nodes' own trees. Their last trip lists the versions in the leaf that differs."""
    sample = tuple(map(key_name, range(min(keys, _SAMPLE_MAX))))
    theirs, own = Tree(_versions(sample, sample[:1])), Tree(_versions(sample))
    in_leaf = _list_cost(ceil(keys / 2 ** (BITS_PER_LEVEL * LEVELS)))
    comparisons, size, trips = in_leaf.comparisons, in_leaf.bytes, in_leaf.trips
    for level, (hashes, differing) in enumerate(_trips(theirs, own, BITS_PER_LEVEL, LEVELS)):
        comparisons += len(hashes)
        size += len(json.encode(messages.MerkleHashes(level=level, hashes=hashes)))
        size += len(json.encode(messages.MerkleDiffers(level=level, nodes=differing)))
        trips += 1
    return CostsPicture(keys, _list_cost(keys), ExchangeCost(comparisons, size, trips))


class GrowKeys(Problem, frozen=True):
    """Go through the numbers of keys, and compare a list with a tree."""

    topic = "costs"
    stays_open = True

    def _keys(self, done: Taps) -> int:
        return int(done[-1].target) if done else KEY_COUNTS[0]

    def asks(self, done: Taps, is_solved: bool) -> Sentence:
        return self.say("solved" if is_solved else "asks")

    def picture(self, done: Taps, last: Feedback | None, is_check: bool) -> CostsPicture:
        return costs_of(self._keys(done))

    def options(self, done: Taps) -> list[TapOption]:
        return numbers(KEY_COUNTS, chosen=self._keys(done))

    def judge(self, done: Taps, tap: Tap, is_check: bool) -> Feedback:
        return self.remark(f"about.{tap.target}", tap)

    def is_solved(self, done: Taps, is_check: bool) -> bool:
        return Tap(str(KEY_COUNTS[-1])) in done

    def next_tap(self, done: Taps) -> Tap:
        return Tap(str(next(keys for keys in KEY_COUNTS if keys > self._keys(done))))


def draw_trees(draft: WorksheetDraft) -> list[Problem]:
    """Return two trees to compare, and the comparisons of another one to count."""
    changed = draft.shuffled(RECIPES)[: draft.between(2, 3)]
    # The right number can be at any place among the answers.
    too_low = draft.between(0, len(_TOO_LOW))
    mistakes = (*draft.shuffled(_TOO_LOW)[:too_low], *draft.shuffled(_TOO_HIGH)[too_low:])
    return [CompareTrees(tuple(changed)), CountComparisons(*draft.choice(_SHAPES), mistakes)]
