"""Follow each write to the nodes and off their disks again, to tell why a node doesn't have it."""

from typing import Literal, TypeAlias

from msgspec import Struct

from engine.model.changes import Change, HintState, LackCause, MessageState, NoteState, RecordState, Sibling
from engine.model.units import Us

_Status: TypeAlias = LackCause | Literal["stored"]

_BY_FATE: dict[str, _Status] = {
    "in_flight": "in_flight",
    "held": "in_flight",
    "refused": "down",
    "lost": "lost",
    "delivered": "not_stored",
}
# These notes come right after the records that they're about are gone.
_BY_NOTE: dict[str, _Status] = {"purged": "purged", "disk_lost": "wiped", "disk_wiped": "wiped"}


def records_in(state: object) -> tuple[Sibling | RecordState | HintState, ...]:
    """Return each value that a record or a hint has, with its version and its write. Nothing if it's gone."""
    if isinstance(state, RecordState):
        return state.parts or state.siblings or (state,)
    if isinstance(state, HintState):
        return state.siblings or (state,)
    return ()


class _CopyEvent(Struct, frozen=True, gc=False):
    at_us: Us
    status: _Status


class _Copies(Struct, frozen=True):
    """The events of one write, by node. It's replaced instead of changed, so that the forks of a run can share it."""

    by_node: dict[str, tuple[_CopyEvent, ...]] = {}


class CopyTracker:
    """What became of some writes on each node. It needs all changes of a run from the start, in order."""

    def __init__(self) -> None:
        self._writes: dict[str, _Copies] = {}
        # By the ID of a record: the value of each write in it.
        self._records: dict[str, dict[str, str]] = {}
        # The time, write, and node of each removal since the last note.
        self._removals: list[tuple[Us, str, str]] = []
        # When a node last began to discard writes for a new leader's log, and which node.
        self._discarding: tuple[Us, object] | None = None

    def follow(self, write_id: str) -> None:
        self._writes[write_id] = _Copies()

    def forget(self, write_id: str) -> None:
        del self._writes[write_id]

    def observe(self, change: Change) -> None:
        """Add any change."""
        state = change.fields
        if type(state) is MessageState:
            if state.version and state.role == "request":
                self._add_unless_stored(state.operation, state.target, change.at_us, _BY_FATE[state.fate])
        elif type(state) is NoteState:
            self._observe_note(change.at_us, state)
        elif change.kind == "record":
            self._observe_record(change)
        elif type(state) is HintState:
            for record in records_in(state):
                self._add_unless_stored(record.write, state.holder, change.at_us, "hint")

    def _add_unless_stored(self, write_id: str | None, node: str, at_us: Us, status: _Status) -> None:
        """Note how far a write has come. Once a node has had it, only its disk matters."""
        if write_id not in self._writes:
            return
        events = self._writes[write_id].by_node.get(node)
        if not events or events[-1].status in _BY_FATE.values():
            self._add(write_id, node, _CopyEvent(at_us, status))

    def _add(self, write_id: str, node: str, event: _CopyEvent) -> None:
        by_node = self._writes[write_id].by_node
        self._writes[write_id] = _Copies(by_node | {node: (*by_node.get(node, ()), event)})

    def _observe_note(self, at_us: Us, note: NoteState) -> None:
        if note.code == "write_lost":
            # This one comes before the records change.
            self._discarding = at_us, note.facts["node"]
        elif note.code == "tombstone_omitted" and note.facts["write"] in self._writes:
            self._add(str(note.facts["write"]), str(note.facts["node"]), _CopyEvent(at_us, "omitted"))
        for removed_us, write_id, node in self._removals:
            if removed_us == at_us and note.code in _BY_NOTE and write_id in self._writes:
                self._add(write_id, node, _CopyEvent(at_us, _BY_NOTE[note.code]))
        self._removals.clear()

    def _observe_record(self, change: Change) -> None:
        node, _, _ = change.id.partition("/")
        before = self._records.get(change.id, {})
        after = self._records[change.id] = {record.write: record.value for record in records_in(change.fields)}
        for write_id in (before | after).keys() & self._writes.keys():
            if before.get(write_id) == after.get(write_id):
                continue
            if write_id not in before:
                status = "stored"
            elif write_id in after:
                status = "expired"
            elif self._discarding == (change.at_us, node):
                status = "discarded"
            else:
                status = "replaced" if after else "removed"
            self._add(write_id, node, _CopyEvent(change.at_us, status))
            if status == "removed":
                self._removals.append((change.at_us, write_id, node))

    def why_lacking(self, write_id: str, node: str, replied_us: Us) -> LackCause | None:
        """Return why a node replied without a write at this time, or None if it did have it on its disk."""
        status: _Status = "not_stored"
        for event in self._writes[write_id].by_node.get(node, ()):
            # A write can arrive in the same moment as the read, and still be too late for the reply.
            if event.at_us > replied_us or (event.at_us == replied_us and event.status == "stored"):
                break
            status = event.status
        return None if status == "stored" else status
