"""Anti-entropy: nodes compare versions with random peers, and exchange missing records (Demers et al. 1987).

An exchange starts with the versions of all shared keys. With Merkle trees, it starts with hashes instead, level by
level, until it's clear which keys differ. The peer sends the records that are missing here (pull), and asks for those
that it lacks itself (push). A node doesn't know which peers are down. If a peer's host refuses, it asks another.
"""

from typing import TYPE_CHECKING

from engine.cluster.actor import Role, Timer
from engine.cluster.merkle import LEVELS, Tree, children, leaf
from engine.cluster.messages import GossipDelta, GossipDigest, GossipKept, GossipPush, MerkleDiffers, MerkleHashes
from engine.settings import Settings
from engine.values import Siblings, Version

if TYPE_CHECKING:
    from engine.cluster.replica import Replica

Digest = dict[str, tuple[Version, ...]]


class GossipDue(Timer, frozen=True, gc=False):
    """Time for the next gossip round. A new ``setting`` makes this timer void."""

    setting: int


class AntiEntropy(Role):
    host: "Replica"

    def __init__(self, host: "Replica") -> None:
        super().__init__(host)
        self._setting = 0
        self._asked: list[str] = []
        self._untried: list[str] = []

    def start(self) -> None:
        every_us = self.host.settings.gossip_every_us
        if every_us:
            # Start at a random time in the first period, so that the nodes don't all gossip together.
            self.out.wake_after(1 + self.out.pick(every_us, "gossip phase"), GossipDue(self._setting))

    def stop(self) -> None:
        self._asked, self._untried = [], []

    def configured(self, before: Settings) -> None:
        if before.gossip_every_us != self.host.settings.gossip_every_us:
            self._setting += 1
            if self.host.up:
                self.start()

    def expects(self, timer: GossipDue) -> bool:
        return timer.setting == self._setting

    def on_gossip_due(self, timer: GossipDue) -> None:
        self.host.step()
        self.out.wake_after(self.host.settings.gossip_every_us, timer)

    # Starting a round

    def step(self) -> None:
        """Start a gossip round with ``gossip_fanout`` random peers."""
        self._untried = [node for node in self.host.members if node != self.host.id]
        self._asked = []
        for _ in range(self.host.settings.gossip_fanout):
            self._ask_next()

    def _ask_next(self) -> None:
        if not self._untried:
            if not self._asked:
                self.out.note("gossip_alone", node=self.host.id)
            return
        peer = self._untried.pop(self.out.pick(len(self._untried), "gossip peer"))
        self._asked.append(peer)
        self.out.note("gossip_asks", node=self.host.id, peer=peer)
        if self.host.settings.gossip_digest == "merkle":
            self.out.send(peer, MerkleHashes(level=0, hashes=self._tree(peer).hashes(0, [0])))
        else:
            self._send_digest(peer, self._shared(peer), None)

    def ask_for_change(self, peer: str, change: int) -> None:
        """Ask a peer for everything that this node will store after the replicas change."""
        self.out.send(peer, GossipDigest(versions=self._shared(peer), pull=True, push=False, change=change))

    def on_refusal(self, source: str, request: GossipDigest | MerkleHashes) -> None:
        """Ask another peer, because this one is down. Ignore refusals from earlier rounds."""
        if source in self._asked:
            self._asked.remove(source)
            self.out.note("gossip_refused", node=self.host.id, peer=source)
            self._ask_next()

    def _shared(self, peer: str) -> Digest:
        """Return the versions of the keys that both nodes store."""
        here = self.host.id
        return {
            key: versions
            for key, versions in self.host.storage.versions().items()
            if peer in (replicas := self.host.replicas(key)) and here in replicas
        }

    def _send_digest(self, peer: str, versions: Digest, buckets: tuple[int, ...] | None) -> None:
        mode = self.host.settings.gossip_mode
        self.out.send(peer, GossipDigest(versions=versions, pull=mode != "push", push=mode != "pull", buckets=buckets))

    # Comparing Merkle trees

    def _tree(self, peer: str) -> Tree:
        return Tree(self._shared(peer))

    def on_merkle_hashes(self, source: str, theirs: MerkleHashes) -> None:
        nodes = self._tree(source).differing(theirs.level, theirs.hashes)
        self.out.send(source, MerkleDiffers(level=theirs.level, nodes=nodes))

    def on_merkle_differs(self, source: str, differs: MerkleDiffers) -> None:
        if source not in self._asked:
            return
        if not differs.nodes:
            self._done(source, 0)
        elif differs.level < LEVELS:
            level = differs.level + 1
            hashes = self._tree(source).hashes(level, children(differs.nodes))
            self.out.send(source, MerkleHashes(level=level, hashes=hashes))
        else:
            leaves = set(differs.nodes)
            shared = {key: versions for key, versions in self._shared(source).items() if leaf(key) in leaves}
            self._send_digest(source, shared, differs.nodes)

    # Comparing versions and exchanging records

    def on_gossip_digest(self, source: str, digest: GossipDigest) -> None:
        mine = self._shared(source)
        if digest.buckets is not None:
            leaves = set(digest.buckets)
            mine = {key: versions for key, versions in mine.items() if leaf(key) in leaves}
        records = self.host.storage.records
        missed: dict[str, Siblings] = {}
        wanted: tuple[str, ...] = ()
        if digest.pull:
            theirs = digest.versions
            missed = {key: records[key] for key, held in mine.items() if self._adds(held, theirs.get(key, ()))}
        if digest.push:
            wanted = tuple(
                key
                for key, theirs in digest.versions.items()
                if self.host.id in self.host.replicas(key) and self._adds(theirs, mine.get(key, ()))
            )
        self.out.send(source, GossipDelta(missed=missed, wanted=wanted, change=digest.change))

    def _adds(self, offered: tuple[Version, ...], held: tuple[Version, ...]) -> bool:
        """Return True if a node with the ``held`` versions may lack one of those offered."""
        if self.host.settings.versions == "vector":
            # Dots alone don't show what a record supersedes. An unnecessary record does no harm.
            return any(dot not in held for dot in offered)
        return bool(offered) and (not held or max(offered) > max(held))

    def on_gossip_delta(self, source: str, delta: GossipDelta) -> None:
        pulled = sum(self.host.store(key, records) for key, records in delta.missed.items())
        if delta.change:
            self.host.rebalancing.received(source, delta.change)
        records = self.host.storage.records
        wanted = {key: records[key] for key in delta.wanted if key in records}
        if wanted:
            self.out.note("gossip_pushes", node=self.host.id, peer=source, records=len(wanted))
            self.out.send(source, GossipPush(missed=wanted))
        if pulled or not (wanted or delta.change):
            self._done(source, pulled)

    def on_gossip_push(self, source: str, push: GossipPush) -> None:
        stored = sum(self.host.store(key, records) for key, records in push.missed.items())
        if stored:
            self.out.note("gossip_got", node=self.host.id, peer=source, records=stored)
        if push.moved is not None:
            kept = {key: tuple(record.version for record in records) for key, records in push.missed.items()}
            self.out.send(source, GossipKept(kept=kept, moved=push.moved))

    def _done(self, peer: str, pulled: int) -> None:
        if peer in self._asked:
            self._asked.remove(peer)
        if pulled:
            self.out.note("gossip_pulled", node=self.host.id, peer=peer, records=pulled)
        else:
            self.out.note("gossip_same", node=self.host.id, peer=peer)

    handlers = {  # noqa: RUF012
        GossipDigest: on_gossip_digest,
        GossipDelta: on_gossip_delta,
        GossipPush: on_gossip_push,
        MerkleHashes: on_merkle_hashes,
        MerkleDiffers: on_merkle_differs,
    }
    refusals = {GossipDigest: on_refusal, MerkleHashes: on_refusal}  # noqa: RUF012
    timers = {GossipDue: on_gossip_due}  # noqa: RUF012
