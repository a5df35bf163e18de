"""When values expire and tombstones are purged, and which write wins if two have the same timestamp.

A tombstone takes up space, so real systems purge it after a grace period: gc_grace_seconds in Cassandra, delete_mode in
Riak. A replica that still has the old value can then bring it back, because nothing says that it was deleted.
"""

from typing import Any

from msgspec import UNSET, structs

from engine.cluster import Actor, Node, Role, Timer, handles
from engine.model.operations import TOMBSTONE
from engine.model.settings import Settings
from engine.model.units import HOUR, Us
from engine.model.values import Record, Siblings, Version
from engine.protocols.quorum.merge import supersedes
from engine.protocols.quorum.storage import QuorumStorage, Replica

# The time that ScyllaDB allows for late messages and wrong clocks (propagation_delay_in_seconds).
PROPAGATION_DELAY_US = HOUR


def dated(record: Record, date_us: Us, ttl_us: Us | None) -> Record:
    """Return a new record with its dates, if it's a tombstone or will become one."""
    if ttl_us:
        return structs.replace(record, deleted_us=date_us, expires_us=date_us + ttl_us)
    return structs.replace(record, deleted_us=date_us) if record.value == TOMBSTONE else record


def with_tie(record: Record) -> Record:
    """Return a dated record with a version that decides ties as in Cassandra's Cells.resolveRegular.

    A tombstone beats a value with a TTL, which beats a plain one. Then the later deletion or expiry wins, then the
    shorter TTL, and then the greater value. After that, no client can tell which write has won.
    """
    if record.value == TOMBSTONE:
        rank = 2
    elif record.expires_us:
        rank = 1
    else:
        rank = 0
    written_us = record.deleted_us or 0
    tie = rank, record.expires_us or written_us, written_us, record.value, position(record.write)
    return structs.replace(record, version=Version(record.version.counter, "", tie))


def position(operation: str) -> int:
    """Return the number in an operation's ID, such as 3 for "op3". Operations are numbered as they begin."""
    return int(operation.removeprefix("op"))


def aged(records: Siblings, date_us: Us) -> Siblings:
    """Return the records with a tombstone in place of each value that has expired."""
    current = []
    for record in records:
        has_expired = record.expires_us and record.expires_us <= date_us
        current.append(structs.replace(record, value=TOMBSTONE) if has_expired else record)
    return tuple(current)


def _grace_ends_us(records: Siblings, settings: Settings) -> Us | None:
    """Return the date at which the grace period of all siblings is over, or None unless all are dated tombstones."""
    dates_us = []
    for record in records:
        if record.value != TOMBSTONE or record.deleted_us is UNSET:
            return None
        dates_us.append(record.deleted_us)
    return max(dates_us) + settings.gc_grace_us if dates_us else None


def is_purgeable(actor: Actor[QuorumStorage], key: str, records: Siblings) -> bool:
    """Return True if these are tombstones that no replica has to keep, as far as this node or client knows.

    ScyllaDB's mode ``repair`` doesn't wait for the grace period, because its repair first delivers all hints. Here,
    they have to expire, as with only_purge_repaired_tombstones in Cassandra.
    """
    mode = actor.settings.tombstone_gc
    if mode == "never":
        return False
    ends_us = _grace_ends_us(records, actor.settings)
    if ends_us is None:
        return False
    if mode == "timeout":
        return ends_us <= actor.out.date_us
    return ends_us + PROPAGATION_DELAY_US <= actor.storage.repaired_us.get(key, 0)


def is_omitted(node: Node[Any], key: str, records: Siblings) -> bool:
    """Return True if these are tombstones that a node treats as purged (ReadCommand.withoutPurgeableTombstones)."""
    return node.storage.omits_old_tombstones and is_purgeable(node, key, records)


def for_reply(node: Node[Any], key: str, records: Siblings) -> Siblings:
    """Return what a read gets of a replica's records, and add a note if it doesn't get a tombstone."""
    if not is_omitted(node, key, records):
        return records
    for tombstone in records:
        node.out.note("tombstone_omitted", node=node.id, key=key, write=tombstone.write)
    return ()


class AgingDue(Timer, frozen=True, gc=False):
    """Time for a key's value to expire, or for its tombstone to be purged."""

    key: str
    date_us: Us


class Compaction(Role):
    """The part of a node that lets values expire, and purges tombstones."""

    host: Replica

    def start(self) -> None:
        """Check all keys for expired values and purgeable tombstones, and set their timers again."""
        if not self.host.listens:
            return
        self.out.cancel(AgingDue)
        for key in list(self.host.storage.records):
            self.age(key)

    def configured(self, before: Settings) -> None:
        self.start()

    def stored(self, key: str) -> None:
        """React to new records of a key."""
        records = self.host.storage.records[key]
        if key in self.host.storage.purged:
            self._note_returning_value(key)
        if any(record.expires_us or record.value == TOMBSTONE for record in records):
            self._start_timer(key)

    def _note_returning_value(self, key: str) -> None:
        """Add a note, once, if the key has a value that a purged tombstone had deleted."""
        storage = self.host.storage
        # Only the narration looks at what was purged. The node has forgotten it.
        tombstones = storage.purged[key]
        for record in storage.records[key]:
            if record.value != TOMBSTONE and any(_deletes(tombstone, record) for tombstone in tombstones):
                del storage.purged[key]
                self.out.note("value_returns", node=self.host.id, key=key, value=record.value)
                return

    def age(self, key: str) -> None:
        """Let a key's values expire, purge its tombstones, or plan that for later."""
        host = self.host
        date_us = self.out.date_us
        before = host.storage.records[key]
        records = aged(before, date_us)
        if host.settings.tombstone_gc != "never":
            # A tombstone may be from a time when none were purged.
            records = tuple(
                dated(record, date_us, None) if record.deleted_us is UNSET else record for record in records
            )
        if records != before:
            host.store(key, records)
        for old, new in zip(before, records, strict=True):
            if old.value != new.value:
                self.out.note("expired", node=host.id, key=key, value=old.value)

        if host.settings.auto_compaction and self._purge(key):
            return
        self._start_timer(key)

    def compact(self) -> None:
        """Purge all tombstones that may be purged."""
        purged_keys = [key for key in list(self.host.storage.records) if self._purge(key)]
        if not purged_keys:
            self.out.note("nothing_to_purge", node=self.host.id)

    def _purge(self, key: str) -> bool:
        """Remove a key if it only has tombstones that may be purged. Return True if it's removed."""
        host = self.host
        storage = self.host.storage
        if not is_purgeable(host, key, storage.records[key]):
            return False
        storage.purged[key] = storage.records[key]
        host.store(key, ())
        if host.settings.versions == "vector" and host.settings.tombstone_gc == "timeout" and key in storage.issued:
            # Before version 2.1, Riak kept its counters only in the record. They start over, so a tombstone that is
            # left on another replica seems to have seen the next write (basho/riak_kv#226).
            del storage.issued[key]
            storage.counter_resets[key] = storage.counter_resets.get(key, 0) + 1
        self.out.note("purged", node=host.id, key=key)
        return True

    def _due_us(self, key: str) -> Us | None:
        """Return the date at which ``age`` has something to do."""
        records = self.host.storage.records.get(key, ())
        settings = self.host.settings
        expiries_us = [record.expires_us for record in records if record.expires_us and record.value != TOMBSTONE]
        if expiries_us:
            return min(expiries_us)
        if settings.tombstone_gc == "never":
            return None
        if any(record.value == TOMBSTONE and record.deleted_us is UNSET for record in records):
            return 0  # A tombstone without a date gets one immediately.
        may_purge = settings.tombstone_gc == "timeout" or is_purgeable(self.host, key, records)
        return _grace_ends_us(records, settings) if settings.auto_compaction and may_purge else None

    def _start_timer(self, key: str) -> None:
        due_us = self._due_us(key)
        if due_us is not None:
            self.out.wake_after(max(1, due_us - self.out.date_us), AgingDue(key, due_us))

    def expects(self, timer: AgingDue) -> bool:
        return self._due_us(timer.key) == timer.date_us

    @handles(AgingDue)
    def on_aging_due(self, timer: AgingDue) -> None:
        self.age(timer.key)


def _deletes(tombstone: Record, record: Record) -> bool:
    # After a purge, versions can start over, so a low one may belong to a new write.
    return supersedes(tombstone, record) and position(record.write) < position(tombstone.write)
