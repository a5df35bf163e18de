"""Notice when the disks lose an acknowledged write, or get a deleted value back, while a run continues.

The *survivors* of a key are the records and hints that its replicas will settle on: the one with the highest version,
or all of them if versions have no order. A write is *kept* while a survivor is that write, or rightly *replaces* it.
Such a write has a higher version, and isn't older in real time. If versions have no order, its client must have seen
the first one. A value that expires before its TTL is over isn't kept. A tombstone that was purged still is.

A delete is *undone* if a survivor is a value that it has replaced, and no other survivor replaces that value.
"""

from collections import Counter, defaultdict

from msgspec import Struct, field, structs

from engine.checks.breaches import Breach, BreachUpdate, GuaranteeCheck
from engine.checks.copies import records_in
from engine.checks.forgetting import Needed
from engine.checks.verdict import Verdict
from engine.cluster import has_siblings, protocol_of
from engine.model.changes import BreachCause, Change, ClusterState, Fact, NoteState, OperationState, Sibling
from engine.model.guarantees import JudgedGuarantee
from engine.model.operations import TOMBSTONE, writes
from engine.model.units import Us
from engine.model.values import Version


class _StoredWrite(Struct, frozen=True, gc=False):
    """A write. ``known_us`` is when a client first got OK for it, or read it. Its client had ``seen`` these writes.

    Its TTL is over at the date ``expires_us``. It descends from ``ancestors`` by way of writes that are forgotten.
    """

    client: str
    key: str
    value: str
    expires_us: Us | None
    began_us: Us
    seen: frozenset[str]
    version: Version | None = None
    known_us: Us | None = None
    ancestors: frozenset[str] = frozenset()


class _Key(Struct):
    """One key.

    Attributes:
        acknowledged: The OK writes that no other OK write replaces.
        deletes: The tombstones of the OK deletes that no other OK delete replaces.
        copies: How many records and hints there are of each write.
        purged: The tombstones that have been purged from some disk, and not replaced by an OK write.
        seen: For each client, those acknowledged, pending, or stored writes that it has written or read.
    """

    acknowledged: dict[str, None] = {}
    deletes: list[Sibling] = []
    pending: set[str] = set()
    copies: Counter[Sibling] = field(default_factory=Counter)
    purged: set[Sibling] = set()
    seen: dict[str, frozenset[str]] = {}


class LiveLostWrites(GuaranteeCheck):
    """A live check of the disks. It takes a breach back if the write turns up again."""

    guarantees = ("no_lost_writes", "stays_deleted", "changes_count_once")
    kinds = ("operation", "record", "hint", "note", "cluster")

    def __init__(self) -> None:
        # By guarantee and write: when it was lost or undone.
        self._breached_us: dict[tuple[JudgedGuarantee, str], Us] = {}
        self._updates: list[BreachUpdate] = []
        self._doubt: Verdict | None = None
        self._now_us = 0
        self._skipped_us = 0
        self._has_leader = False
        self._has_order = True
        self._is_register = True
        self._writes: dict[str, _StoredWrite] = {}
        self._keys: defaultdict[str, _Key] = defaultdict(_Key)
        # By the kind and ID of a record or a hint: its key, and what it has.
        self._stored: dict[tuple[str, str], tuple[str, tuple[Sibling, ...]]] = {}
        self._last_removed: tuple[Sibling, ...] = ()
        self._in_progress: set[str] = set()

    def observe(self, change: Change) -> list[BreachUpdate]:
        self._now_us = change.at_us
        self._updates = []
        state = change.fields
        if change.kind in ("record", "hint"):
            self._observe_disk(change)
        elif type(state) is OperationState:
            self._observe_operation(change.id, state)
        elif type(state) is NoteState and state.code == "purged":
            # The note comes right after the record is gone.
            key = self._keys[str(state.facts["key"])]
            key.purged.update(self._last_removed)
            self._check(key)
        elif type(state) is NoteState and state.code == "write_lost":
            self._observe_discard(str(state.facts["node"]), str(state.facts["key"]), str(state.facts["operation"]))
        elif type(state) is ClusterState:
            self._is_register = state.datatype == "register"
            self._has_order = not has_siblings(state)
            self._has_leader = protocol_of(state).has_leader
            self._skipped_us = state.skipped_us
        return self._updates

    def forget(self, needed: Needed) -> None:
        kept = needed.operations
        for key in self._keys.values():
            kept.update(key.acknowledged, *key.seen.values())
            kept.update(tombstone.write for tombstone in (*key.deletes, *key.purged))
        self._breached_us = {
            (guarantee, write_id): at_us
            for (guarantee, write_id), at_us in self._breached_us.items()
            if write_id in kept
        }

        # For each write, the nearest ancestors that are kept. A write only descends from earlier ones.
        nearest: dict[str, set[str]] = {}
        for write_id, write in self._writes.items():
            parents = write.seen | write.ancestors
            forgotten_parents = parents - kept
            nearest[write_id] = (kept & parents).union(*(nearest[parent] for parent in forgotten_parents))
            if forgotten_parents and write_id in kept:
                seen = write.seen & kept
                self._writes[write_id] = structs.replace(
                    write, seen=seen, ancestors=frozenset(nearest[write_id] - seen)
                )
        self._writes = needed.among(self._writes)

    def verdict_without_breach(self, guarantee: JudgedGuarantee) -> Verdict:
        return self._doubt or Verdict("ok", "stays_deleted" if guarantee == "stays_deleted" else "durable")

    @property
    def _keeps_writes(self) -> JudgedGuarantee:
        return "no_lost_writes" if self._is_register else "changes_count_once"

    def _observe_disk(self, change: Change) -> None:
        entity = change.kind, change.id
        key_name, before = self._stored.pop(entity, ("", ()))
        after = tuple(Sibling(record.value, record.version, record.write) for record in records_in(change.fields))
        if after:
            key_name = getattr(change.fields, "key", key_name)
            self._stored[entity] = key_name, after
        self._last_removed = before

        key = self._keys[key_name]
        new_copies = tuple(copy for copy in after if copy not in key.copies)
        key.copies.update(after)
        key.copies.subtract(before)
        gone_copies = [copy for copy in before if not key.copies[copy]]
        for copy in gone_copies:
            del key.copies[copy]
        for copy in new_copies:
            if (self._keeps_writes, copy.write) in self._breached_us:
                key.acknowledged[copy.write] = None  # A message has brought it back.
        if new_copies or gone_copies:
            self._check(key)

    def _observe_discard(self, node: str, key_name: str, write_id: str) -> None:
        """A follower is about to discard a write that its leader lacks. The other copies will go the same way."""
        key = self._keys[key_name]
        if write_id not in key.acknowledged:
            return
        write = self._writes[write_id]
        _, copies = self._stored.get(("record", f"{node}/{key_name}"), ("", ()))
        # A retry may have got its OK from the new leader, with another version.
        if any((copy.write, copy.version) == (write_id, write.version) for copy in copies):
            del key.acknowledged[write_id]
            self._report(self._keeps_writes, self._loss(write_id, "discarded_write"))

    def _observe_operation(self, operation_id: str, state: OperationState) -> None:
        is_pending = state.outcome == "pending"
        if is_pending and operation_id not in self._in_progress:
            self._in_progress.add(operation_id)
            self._begin(operation_id, state)
        elif not is_pending and operation_id in self._in_progress:
            self._in_progress.remove(operation_id)
            self._end(operation_id, state)

    def _begin(self, operation_id: str, state: OperationState) -> None:
        if writes(state.type):
            key = self._keys[state.key]
            seen = key.seen.get(state.client, frozenset())
            expires_us = state.invoked_us + self._skipped_us + state.ttl_us if state.ttl_us else None
            value = state.value or TOMBSTONE
            self._writes[operation_id] = _StoredWrite(
                state.client, state.key, value, expires_us, state.invoked_us, seen
            )
            key.pending.add(operation_id)

    def _end(self, operation_id: str, state: OperationState) -> None:
        key = self._keys[state.key]
        has_written = writes(state.effect.type)
        if has_written:
            answered = [operation_id]
        else:
            answered = [record.write for record in state.parts or state.siblings or (state,)]
        if state.outcome == "ok" and has_written:
            self._writes[operation_id] = structs.replace(self._writes[operation_id], version=state.version)
            key.acknowledged[operation_id] = None
        key.pending.discard(operation_id)
        for write_id in answered:
            if write_id in self._writes:
                self._learn(key, state, write_id)
        if operation_id in key.acknowledged:
            self._acknowledge(key, operation_id)

    def _learn(self, key: _Key, state: OperationState, write_id: str) -> None:
        """Note that an answer has told its client about a write."""
        write = self._writes[write_id]
        if state.outcome == "ok" and write.known_us is None:
            self._writes[write_id] = structs.replace(write, known_us=state.responded_us)
        if not self._has_order:
            seen = key.seen.get(state.client, frozenset()) | write.seen | {write_id}
            stored = (copy.write for copy in key.copies)
            key.seen[state.client] = seen.intersection([*key.acknowledged, *key.pending, *stored])

    def _acknowledge(self, key: _Key, write_id: str) -> None:
        """Check a write that has just got OK. From now on, it stands for those that it replaces."""
        write = self._writes[write_id]
        if write.version and write.value == TOMBSTONE and self._is_register:
            tombstone = Sibling(TOMBSTONE, write.version, write_id)
            key.deletes = [*(other for other in key.deletes if not self._is_superseded(other, [tombstone])), tombstone]
        self._check(key)
        if write.version is None:
            facts: dict[str, Fact] = {"key": write.key, "client": write.client, "operation": write_id}
            self._doubt = self._doubt or Verdict("unknown", "no_versions", facts, (write_id,))
            return
        copy = Sibling(write.value, write.version, write_id)
        key.acknowledged = {name: None for name in key.acknowledged if not self._replaces(copy, name)}
        if self._has_order:
            key.purged = {tombstone for tombstone in key.purged if tombstone.version >= write.version}

    def _check(self, key: _Key) -> None:
        """Find the acknowledged writes of a key that are lost, and the deletes that are undone."""
        survivors = sorted(key.copies, key=lambda copy: (copy.version, copy.value == TOMBSTONE))
        # Two leaders count on their own, so the highest version needn't win.
        if self._has_order and not self._has_leader:
            survivors = survivors[-1:]
        for write_id in key.acknowledged:
            value = self._writes[write_id].value
            keepers = [copy for copy in survivors if self._keeps(copy, write_id)]
            is_back = any(copy.write == write_id and (copy.value == value or not self._is_register) for copy in keepers)
            if keepers or any(self._keeps(tombstone, write_id) for tombstone in key.purged):
                self._take_back(self._keeps_writes, write_id, is_back=is_back)
            elif (self._keeps_writes, write_id) not in self._breached_us:
                self._report(self._keeps_writes, self._explained_loss(write_id, survivors))
        for tombstone in key.deletes:
            if resurrection := self._resurrection(tombstone, survivors):
                self._report("stays_deleted", resurrection)
            else:
                self._take_back("stays_deleted", tombstone.write, is_back=tombstone in survivors)

    def _report(self, guarantee: JudgedGuarantee, breach: Breach) -> None:
        if (guarantee, breach.operation) not in self._breached_us:
            self._breached_us[guarantee, breach.operation] = self._now_us
            self._updates.append(BreachUpdate(guarantee, breach.operation, breach))

    def _take_back(self, guarantee: JudgedGuarantee, write_id: str, *, is_back: bool) -> None:
        """Take back a breach if the write itself is back, or if it was only missing between two changes of a moment."""
        breached_us = self._breached_us.get((guarantee, write_id))
        if breached_us is not None and (is_back or breached_us == self._now_us):
            del self._breached_us[guarantee, write_id]
            self._updates.append(BreachUpdate(guarantee, write_id, None))

    def _explained_loss(self, write_id: str, survivors: list[Sibling]) -> Breach:
        version = self._writes[write_id].version
        if any(copy.write == write_id for copy in survivors):
            return self._loss(write_id, "expired_write", "expired")
        if self._has_order and not self._has_leader and version and any(copy.version > version for copy in survivors):
            return self._loss(write_id, "outranked_write", "outranked")
        return self._loss(write_id, "lost_from_disk")

    def _loss(self, write_id: str, code: str, cause: BreachCause | None = None) -> Breach:
        write = self._writes[write_id]
        value = "" if write.value == TOMBSTONE else write.value
        facts: dict[str, Fact] = {"key": write.key, "operation": write_id, "writer": write.client, "value": value}
        return Breach(Verdict("violated", code, facts, (write_id,)), write.value, cause)

    def _resurrection(self, tombstone: Sibling, survivors: list[Sibling]) -> Breach | None:
        """Return a breach if a value that a delete has replaced is going to win."""
        delete = self._writes[tombstone.write]
        for copy in survivors:
            was_deleted = copy.value != TOMBSTONE and self._is_superseded(copy, [tombstone])
            if was_deleted and not self._is_superseded(copy, survivors):
                facts: dict[str, Fact] = {"key": delete.key, "client": delete.client, "value": copy.value}
                return Breach(Verdict("violated", "resurrected", facts, (tombstone.write, copy.write)), copy.value)
        return None

    def _is_superseded(self, copy: Sibling, others: list[Sibling]) -> bool:
        """Return True if one of the others replaces a copy, however old that is."""
        if any(self._replaces(other, copy.write, copy.version) for other in others):
            return True
        return any(self._descends_from(other.write, copy.write) for other in others if other != copy)

    def _descends_from(self, write_id: str, ancestor_id: str) -> bool:
        """Return True if a write's client had seen another one, even indirectly. ``seen`` only has recent writes."""
        ancestor = self._writes.get(ancestor_id)
        write = self._writes.get(write_id)
        if write is None or ancestor is None or ancestor.began_us > write.began_us:
            return False
        visited: set[str] = set()
        generation = write.seen | write.ancestors
        while generation and ancestor_id not in generation:
            visited |= generation
            parents = (self._writes[name].seen | self._writes[name].ancestors for name in generation)
            generation = frozenset().union(*parents) - visited
        return bool(generation)

    def _keeps(self, copy: Sibling, write_id: str) -> bool:
        """Return True if a copy is of this write, or replaces it. For a register, any record with its value will do."""
        write = self._writes[write_id]
        if self._is_register and copy.value == write.value:
            return True
        has_expired = write.expires_us is not None and self._now_us + self._skipped_us >= write.expires_us
        if copy.value == TOMBSTONE and has_expired:
            return True
        if copy.write == write_id:
            return copy.value != TOMBSTONE
        return self._replaces(copy, write_id)

    def _replaces(self, copy: Sibling, write_id: str, version: Version | None = None) -> bool:
        """Return True if a copy rightly replaces a write. ``version`` is the write's, in case it got no OK."""
        write = self._writes.get(write_id)
        other = self._writes.get(copy.write)
        if write is None or other is None or write is other:
            return False
        version = write.version or version
        if version is None:
            return True  # Its protocol doesn't say, so it may have been replaced.
        if not self._has_order:
            # Each writer of a counter keeps its own sum.
            has_later_sum = not self._is_register and copy.version.writer == version.writer and copy.version > version
            return write_id in other.seen or has_later_sum
        is_older = other.known_us is not None and other.known_us < write.began_us
        return copy.version > version and not is_older
