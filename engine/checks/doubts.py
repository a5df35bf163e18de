"""Report the rows of the card that the settings promise, but that don't hold for the data on the disks right now.

A row's ✓ assumes that each write was made with the current settings, and that the disks have kept it. After a change
of the quorums or the nodes, or a lost disk, a write can be on too few nodes. No operation has to show that yet, so
this only looks at the disks. The doubt ends as soon as enough nodes have the write, or a newer one.

Whatever the card promises, it also reports a write that no node has. Then the highest version isn't the newest write.
"""

from collections.abc import Iterator

from msgspec import Struct, structs

from engine.checks.conditions import KINDS, LiveConditions
from engine.checks.guarantees import CardRow, card_rows
from engine.checks.stale_copies import StaleCopies
from engine.cluster import has_siblings, protocol_of
from engine.model.changes import Change, DoubtState, HintState, MissingState, OperationState, RecordState
from engine.model.guarantees import Guarantee
from engine.model.operations import TOMBSTONE, reads
from engine.model.values import Version

_OBSERVED = KINDS - {"client", "link", "partition"} | {"operation", "record", "hint"}
_ROWS: tuple[Guarantee, ...] = ("fresh_reads", "monotonic_reads", "no_lost_writes")


class _Read(Struct, frozen=True, gc=False):
    """What a read has returned. If it ``may_vanish``, after a delete or a TTL, a node can be right to have nothing."""

    value: str
    version: Version
    may_vanish: bool


class LiveDoubts:
    """A live check of the disks against the card. It needs all changes of a run from the start, in order."""

    def __init__(self) -> None:
        self._conditions = LiveConditions()
        self._copies = StaleCopies()
        self._rows: dict[Guarantee, CardRow] | None = None
        # By key, and then by node, or by the hint's ID.
        self._records: dict[str, dict[str, RecordState]] = {}
        self._hints: dict[str, dict[str, HintState]] = {}
        self._highest_read: dict[str, _Read] = {}
        # By key, for the keys that have any.
        self._doubts: dict[str, dict[Guarantee, DoubtState]] = {}
        self._reported: dict[Guarantee, Change] = {}
        self._missing: dict[str, Change] = {}

    def watch(self, changes: list[Change]) -> list[Change]:
        """Return the changes, each followed by every ``doubt`` and ``missing`` that it raises, changes, or ends."""
        watched: list[Change] = []
        for change in changes:
            watched.append(change)
            if change.kind in _OBSERVED and (keys := self._observe(change)):
                for key in keys:
                    self._judge(key)
                    watched += self._missing_update(change.at_us, key)
                if self._doubts or self._reported:
                    watched += self._updates(change.at_us)
        return watched

    def present(self) -> list[Change]:
        """Return the doubts and the missing writes that there are now."""
        return [*self._reported.values(), *self._missing.values()]

    def _observe(self, change: Change) -> list[str]:
        """Add a change, and return the keys whose doubts it may affect."""
        state = change.fields
        if type(state) is OperationState:
            has_new_write = self._copies.observe(change, state, self._conditions.settings)
            return [state.key] if has_new_write or self._observe_read(state) else []
        if type(state) is RecordState:
            records = self._records.setdefault(state.key, {})
            # A former leader can go back to an earlier record.
            is_rollback = state.node in records and records[state.node].version > state.version
            records[state.node] = state
            return [state.key] if is_rollback else self._after_new_copy(state.key)
        if type(state) is HintState:
            self._hints.setdefault(state.key, {})[change.id] = state
            return self._after_new_copy(state.key)
        if change.kind == "record":
            node, key = change.id.split("/", 1)
            self._records.get(key, {}).pop(node, None)
            return [key]
        if change.kind == "hint":
            _, _, key = change.id.split("/", 2)
            self._hints.get(key, {}).pop(change.id, None)
            return [key]
        return self._observe_conditions(change)

    def _after_new_copy(self, key: str) -> list[str]:
        """Return the key if one more copy matters: it may end a doubt, or be an old value on an empty disk."""
        write = self._copies.last_ok(key)
        return [key] if key in self._doubts or key in self._missing or (write and write.may_vanish) else []

    def _observe_conditions(self, change: Change) -> list[str]:
        before = self._conditions.nodes.get(change.id)
        self._conditions.observe(change)
        if change.kind == "replicas":
            return [change.id]
        if change.kind == "cluster":
            self._rows = None
        elif change.fields and before and before.status != "joining":
            return []  # A node that's down keeps its disk, and can be back for the next read.
        return list(self._records | self._hints)

    def _observe_read(self, state: OperationState) -> bool:
        """Add a state of an operation. Return True if it has read a higher version than any read before."""
        if state.outcome != "ok" or not state.version or not reads(state.type):
            return False
        highest = self._highest_read.get(state.key)
        if highest and highest.version >= state.version:
            return False
        value = state.value or TOMBSTONE
        has_ttl = any(record.expires_us for record in self._records.get(state.key, {}).values())
        self._highest_read[state.key] = _Read(value, state.version, value == TOMBSTONE or has_ttl)
        return True

    def _judge(self, key: str) -> None:
        if doubts := dict(self._doubts_about(key)):
            self._doubts[key] = doubts
        else:
            self._doubts.pop(key, None)

    def _doubts_about(self, key: str) -> Iterator[tuple[Guarantee, DoubtState]]:
        if self._rows is None:
            rows = card_rows(self._conditions.settings)
            self._rows = {name: row for name, row in rows.items() if row.holds == "yes"}
        rows = self._rows
        if "fresh_reads" in rows and (doubt := self._about_fresh_reads(key)):
            yield "fresh_reads", doubt
        # A session remembers what it has read, however few nodes have that.
        needs_copies = "monotonic_reads" in rows and rows["monotonic_reads"].reason != "session"
        if needs_copies and (doubt := self._about_monotonic_reads(key)):
            yield "monotonic_reads", doubt
        if "no_lost_writes" in rows and (doubt := self._about_copies(key, rows["no_lost_writes"].count)):
            yield "no_lost_writes", doubt

    def _about_fresh_reads(self, key: str) -> DoubtState | None:
        """Return a doubt if a read can miss the last OK write, or prefer an older one."""
        write = self._copies.last_ok(key)
        if write is None:
            return None
        replicas = self._on_replicas(key)
        settings = self._conditions.settings
        stale = {node: record for node, record in replicas.items() if self._copies.is_stale(key, record, settings)}
        if not stale:
            return None

        # An empty disk isn't stale after a delete, but it doesn't beat another node's old value either.
        lacking = [node for node, record in replicas.items() if node in stale or record is None]
        count = len(replicas) - len(lacking)
        versions = [record.version for record in stale.values() if record]
        if self._has_order and write.version and any(version > write.version for version in versions):
            return DoubtState("outranked", key, write.value, count)
        return DoubtState("few_replicas", key, write.value, count) if self._can_miss(key, lacking) else None

    def _about_monotonic_reads(self, key: str) -> DoubtState | None:
        """Return a doubt if a read can miss what an earlier one has returned."""
        read = self._highest_read.get(key)
        if read is None or not self._has_order:
            return None
        replicas = self._on_replicas(key)
        lacking = [node for node, record in replicas.items() if record is None or record.version < read.version]
        has_older_value = any(replicas[node] for node in lacking)
        last_write = self._copies.last_ok(key)
        may_vanish = read.may_vanish or (last_write is not None and last_write.may_vanish)
        if (has_older_value or not may_vanish) and self._can_miss(key, lacking):
            return DoubtState("few_replicas", key, read.value, len(replicas) - len(lacking))
        return None

    def _about_copies(self, key: str, promised: int) -> DoubtState | None:
        """Return a doubt if the last OK write is on fewer disks than the card says."""
        write = self._copies.last_ok(key)
        if write is None or write.may_vanish:
            return None
        settings = self._conditions.settings
        hints = [(hint.holder, hint) for hint in self._hints.get(key, {}).values()]
        copies = [*self._records.get(key, {}).items(), *hints]
        disks = {node for node, copy in copies if not self._copies.is_stale(key, copy, settings)}
        return DoubtState("few_disks", key, write.value, len(disks)) if len(disks) < promised else None

    def _missing_write(self, key: str) -> MissingState | None:
        write = self._copies.last_ok(key)
        settings = self._conditions.settings
        # A protocol from a file may store its writes in any form.
        if write is None or settings.datatype != "register" or protocol_of(settings).guarantees is None:
            return None
        records = self._records.get(key, {}).values()
        if (write.may_vanish and not records) or not all(self._copies.is_stale(key, r, settings) for r in records):
            return None
        hints = self._hints.get(key, {}).values()
        return MissingState(write.value, not all(self._copies.is_stale(key, hint, settings) for hint in hints))

    def _missing_update(self, at_us: int, key: str) -> list[Change]:
        state = self._missing_write(key)
        reported = self._missing.get(key)
        if state == (reported and reported.fields):
            return []
        update = Change(at_us, MissingState.kind, key, state)
        if state:
            self._missing[key] = update
        else:
            del self._missing[key]
        return [update]

    @property
    def _has_order(self) -> bool:
        """Whether a read returns the highest version that it finds."""
        settings = self._conditions.settings
        return not has_siblings(settings) and not protocol_of(settings).has_leader

    def _on_replicas(self, key: str) -> dict[str, RecordState | None]:
        """Return the record of each node that answers reads of a key."""
        records = self._records.get(key, {})
        return {node: records.get(node) for node in self._conditions.nodes if self._conditions.is_replica(node, key)}

    def _can_miss(self, key: str, lacking: list[str]) -> bool:
        settings = self._conditions.settings
        table = protocol_of(settings).guarantees
        n, r = self._conditions.read_sizes(key)
        return table is not None and table.can_read_from(lacking, structs.replace(settings, n=n, r=r))

    def _updates(self, at_us: int) -> list[Change]:
        """Return a change for each row whose first doubt isn't the one that was last reported."""
        updates = []
        for name in _ROWS:
            doubt = next((doubts[name] for doubts in self._doubts.values() if name in doubts), None)
            reported = self._reported.get(name)
            if doubt == (reported and reported.fields):
                continue
            updates.append(Change(at_us, DoubtState.kind, name, doubt))
            if doubt:
                self._reported[name] = updates[-1]
            else:
                del self._reported[name]
        return updates
