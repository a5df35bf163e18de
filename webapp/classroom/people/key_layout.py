"""Find another spelling of a key that a run can't tell from it.

It lies between the same two tokens of the ring, and if the nodes compare Merkle trees, it shares the same branches with
the other keys. It keeps no more of the key's hashes, because they'd give a name away.
"""

from bisect import bisect_left
from collections.abc import Callable
from typing import Any

from engine.cluster.placement import TOKEN_SPACE, HashRing, token_of
from engine.model.settings import Settings
from engine.protocols.quorum.merkle import BITS_PER_LEVEL, LEVELS, leaf

# A key usually takes a hundred tries. Only a Merkle tree on a ring with thousands of tokens can need more than this.
TRIES_MAX = 1_000_000
_TRIES_AT_ONCE = 1_000

_USUAL_VNODES = Settings(n=1, w=1, r=1).vnodes


class KeyLayout:
    """What a key's spelling decides in a log's run: its place on each ring, and in the Merkle trees."""

    def __init__(
        self,
        scenario: dict[str, Any],
        commands: list[dict[str, Any]],
        keys: set[str],
        yield_control: Callable[[], None],
    ) -> None:
        self._yield_control = yield_control
        nodes = scenario.get("nodes", 0)
        workload_keys = 0
        vnodes = {scenario.get("settings", {}).get("vnodes") or _USUAL_VNODES}
        has_trees = False
        for command in (scenario, *commands):
            nodes += command.get("type") == "add_node"
            workload_keys = max(workload_keys, command.get("keys") or 0)
            # The scenario and a comparison have their settings in a field.
            settings = command.get("settings") or command
            if settings.get("vnodes"):
                vnodes.add(settings["vnodes"])
            has_trees |= settings.get("gossip_digest") == "merkle"

        # Any ring of the run has a part of these tokens. Only a node's single token isn't one of its many.
        members = tuple(f"n{number + 1}" for number in range(nodes))
        rings = (HashRing(members, count) for count in {max(vnodes)} | (vnodes & {1}))
        self._tokens = sorted(token for ring in rings for token in ring.tokens)

        generated = {"x", *(f"k{number + 1}" for number in range(workload_keys))}
        scripted = {command["key"] for command in commands if isinstance(command.get("key"), str)}
        self._leaves = {key: leaf(key) for key in keys | generated | scripted} if has_trees else {}

    def replace(self, key: str, stem: str) -> str:
        """Put the first key with this stem that the run can't tell from ``key`` in its place, and return it.

        If there's none, it's the best one found.
        """
        start, length = self._arc(key)
        leaves = self._leaves_like(self._leaves.pop(key)) if self._leaves else None
        best = stem
        for number in range(TRIES_MAX):
            if number % _TRIES_AT_ONCE == 0:
                self._yield_control()
            candidate = f"{stem}{number:x}"
            if (token_of(candidate) - start) % TOKEN_SPACE < length:
                best = candidate
                if leaves is None or leaf(candidate) in leaves:
                    break
        if leaves is not None:
            self._leaves[best] = leaf(best)
        return best

    def _arc(self, key: str) -> tuple[int, int]:
        """Return the start and the length of the part of the ring that a key is in, between two tokens."""
        if len(self._tokens) < 2:
            return 0, TOKEN_SPACE
        place = bisect_left(self._tokens, token_of(key)) % len(self._tokens)
        before = self._tokens[place - 1]
        return before + 1, (self._tokens[place] - before) % TOKEN_SPACE

    def _leaves_like(self, own_leaf: int) -> set[int]:
        """Return the leaves that share the same branches with the other keys as this one."""
        # A branch is the first bits of its leaves.
        for low_bits in reversed(range(0, LEVELS * BITS_PER_LEVEL, BITS_PER_LEVEL)):
            taken = {other >> low_bits for other in self._leaves.values()}
            if own_leaf >> low_bits not in taken:
                # From here down, the key is alone. So any free branch with the same parent will do.
                size = 1 << (low_bits + BITS_PER_LEVEL)
                first = own_leaf - own_leaf % size
                return {place for place in range(first, first + size) if place >> low_bits not in taken}
        return {own_leaf}
