"""The ring: walk clockwise from a key, and find its three replicas."""

from typing import Literal, TypeAlias

from msgspec import Struct

from engine.cluster.placement import TOKEN_SPACE, Placement, token_of
from engine.model.datacenters import Datacenter
from engine.model.sentence import Sentence
from engine.worksheets.problem import Feedback, Problem, Tap, Taps, WorksheetDraft

COPIES = 3
VNODES = 2
_RACK_NAMES = "ABC"
_NODES = tuple(f"n{number}" for number in range(1, 10))
_KEYS = ("Sam", "Pia", "Lou", "Finn", "Zoe", "Max", "Eva", "Ian", "Joy", "Kim", "Leo", "Mia", "Ned", "Tom", "Uma")

PlaceState: TypeAlias = Literal["open", "chosen", "skipped"]


class RingPlace(Struct, frozen=True):
    """A virtual node. The walk has ``skipped`` it if a later one has got a copy."""

    node: str
    rack: str | None
    state: PlaceState


class RingPicture(Struct, frozen=True, tag="ring"):
    """The ``places`` clockwise from the key, which lies ``degrees`` from the top. A place's target is its position."""

    degrees: int
    places: list[RingPlace]
    copies: int


class PlaceCopies(Problem, frozen=True):
    """Find a key's replicas, in any order. With ``racks``, each of them is in another one."""

    topic = "ring"
    nodes: tuple[str, ...]
    key: str
    racks: tuple[tuple[str, ...], ...] = ()

    def _placement(self) -> Placement:
        datacenters = (Datacenter("", COPIES, self.racks),) if self.racks else ()
        return Placement(self.nodes, VNODES, COPIES, w=COPIES, r=COPIES, datacenters=datacenters)

    def _owners(self) -> list[str]:
        return self._placement().ring.owners_after(self.key)

    def _replica_places(self) -> list[int]:
        return [self._owners().index(node) for node in self._placement().replicas(self.key)]

    def _rack(self, node: str) -> str | None:
        return next((name for name, rack in zip(_RACK_NAMES, self.racks, strict=False) if node in rack), None)

    def _chosen(self, done: Taps) -> list[str]:
        return [self._owners()[int(tap.target)] for tap in done]

    def _chosen_places(self, done: Taps) -> list[int]:
        """Return where the walk first meets each chosen node, whichever of its places was tapped."""
        return [self._owners().index(node) for node in self._chosen(done)]

    def _open_places(self, done: Taps) -> list[int]:
        return [place for place in self._replica_places() if place not in self._chosen_places(done)]

    def asks(self, done: Taps, is_solved: bool) -> Sentence:
        if not is_solved:
            return self.say(f"asks.{len(done) + 1}")
        return self.say("solved.racks" if self.racks else "solved")

    def picture(self, done: Taps, last: Feedback | None, is_check: bool) -> RingPicture:
        chosen = self._chosen_places(done)
        # The walk only gets as far as the first replica that's still open.
        first_open = min(self._open_places(done), default=len(self._owners()))
        walked = max((place for place in chosen if place < first_open), default=0)
        states: dict[int, PlaceState] = dict.fromkeys(range(walked), "skipped")
        for place in chosen:
            states[place] = "chosen"
        places = [
            RingPlace(node, self._rack(node), states.get(place, "open")) for place, node in enumerate(self._owners())
        ]
        return RingPicture(360 * token_of(self.key) // TOKEN_SPACE, places, COPIES)

    def targets(self, done: Taps) -> list[str]:
        return [str(place) for place in range(len(self._owners()))]

    def judge(self, done: Taps, tap: Tap, is_check: bool) -> Feedback:
        owners = self._owners()
        node = owners[int(tap.target)]
        chosen = self._chosen(done)
        if tap in done or int(tap.target) in self._chosen_places(done):
            return self.remark("again", node=node)
        if node in chosen:
            return self.wrong("same_node", node=node)
        if owners.index(node) in self._replica_places():
            return self._confirm(done, tap)
        rack = self._rack(node)
        if neighbor := next((other for other in chosen if rack and self._rack(other) == rack), None):
            return self.wrong("same_rack", rack=rack or "", node=neighbor)
        is_just_before_key = not done and int(tap.target) >= len(owners) - COPIES
        return self.wrong("backward" if is_just_before_key else "walked_past")

    def _confirm(self, done: Taps, tap: Tap) -> Feedback:
        """Say why a replica gets a copy."""
        owners = self._owners()
        node = owners[int(tap.target)]
        place = owners.index(node)
        if place != self._open_places(done)[0]:
            return self.right(tap, "later", node=node)
        if place == 0:
            return self.right(tap, "is_first", node=node)
        before = owners[place - 1]
        if place - 1 in self._replica_places():
            return self.right(tap, "next.rack" if self.racks else "next", node=node)
        if before in self._chosen(done):
            return self.right(tap, "skips.node", node=node, skipped=before)
        return self.right(tap, "skips.rack", node=node, skipped=before, rack=self._rack(before) or "")

    def is_solved(self, done: Taps, is_check: bool) -> bool:
        return len(done) == COPIES

    def next_tap(self, done: Taps) -> Tap:
        return Tap(str(self._open_places(done)[0]))


def draw_rings(draft: WorksheetDraft) -> list[Problem]:
    """Return two rings with racks. On both, the first three nodes aren't the answer."""
    rings: list[Problem] = []
    while len(rings) < 2:
        nodes = draft.shuffled(_NODES)[: 2 * COPIES]
        racks = tuple(tuple(nodes[number::COPIES]) for number in range(COPIES))
        ring = PlaceCopies(tuple(sorted(nodes)), draft.choice(_KEYS), racks)
        placement = ring._placement()
        if placement.replicas(ring.key) != placement.ring.order(ring.key)[:COPIES]:
            rings.append(ring)
    return rings
