"""A Merkle tree over the versions that a node stores. Two trees differ only where the data differs.

The hash of a key decides which leaf it belongs to. Each node of the tree is the XOR of the hashes of all keys below it,
so their order doesn't matter. In a cluster, a node has 16 children, and there are 4,096 leaves. Learners compare
smaller trees by hand: with ``bits`` per level, a node has 2 ** bits children.
"""

import hashlib
from collections.abc import Iterable

from engine.model.values import Version

LEVELS = 3
BITS_PER_LEVEL = 4


def leaf(key: str, bits: int = BITS_PER_LEVEL, levels: int = LEVELS) -> int:
    """Return the leaf that a key belongs to."""
    digest = hashlib.blake2b(key.encode(), digest_size=2).digest()
    return int.from_bytes(digest, "big") >> (16 - bits * levels)


def children(nodes: Iterable[int], bits: int = BITS_PER_LEVEL) -> list[int]:
    """Return the children of these nodes."""
    return [(node << bits) + child for node in nodes for child in range(1 << bits)]


class Tree:
    """A tree of the keys in ``versions``. Level 0 is the root, and the last of its ``levels`` has the leaves."""

    def __init__(
        self, versions: dict[str, tuple[Version, ...]], bits: int = BITS_PER_LEVEL, levels: int = LEVELS
    ) -> None:
        self._hashes: list[dict[int, int]] = [{} for _ in range(levels + 1)]
        for key, key_versions in versions.items():
            labels = [f"{version.counter}@{version.writer}{version.tie or ''}" for version in key_versions]
            text = "\x1f".join((key, *labels))
            # A 48-bit number in JSON is exact in any language.
            digest = int.from_bytes(hashlib.blake2b(text.encode(), digest_size=6).digest(), "big")
            node = leaf(key, bits, levels)
            for level in range(levels, -1, -1):
                hashes = self._hashes[level]
                hashes[node] = hashes.get(node, 0) ^ digest
                node >>= bits

    def leaves(self) -> dict[int, int]:
        """Return the hashes of all leaves that have keys."""
        return dict(sorted(self._hashes[-1].items()))

    def branches(self) -> dict[str, int]:
        """Return the hashes of all nodes below the root that have keys, by path: one hex digit for each level."""
        levels = range(1, LEVELS + 1)
        return {f"{node:0{level}x}": digest for level in levels for node, digest in sorted(self._hashes[level].items())}

    def hashes(self, level: int, nodes: Iterable[int]) -> dict[int, int]:
        """Return the hashes of these nodes. A node without keys has 0."""
        return {node: self._hashes[level].get(node, 0) for node in nodes}

    def differing(self, level: int, peer_hashes: dict[int, int]) -> tuple[int, ...]:
        """Return the nodes whose hashes differ from those of the other tree."""
        return tuple(node for node, digest in self.hashes(level, peer_hashes).items() if digest != peer_hashes[node])
