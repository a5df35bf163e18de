"""Everything that a class stores about one student: export it, or erase it.

After that, the student has a number instead of a name. Results that the class has seen don't change.
"""

import re
from collections.abc import Callable, Iterable, Iterator
from contextlib import nullcontext
from functools import partial
from typing import TYPE_CHECKING, Any, TypeVar

import msgspec
from msgspec import structs

from engine.model.commands import Read
from engine.model.outcomes import Refused
from webapp.classroom import commands, events
from webapp.classroom.chapters import PACKED_MAX, QuestionItem, SandboxItem
from webapp.classroom.events import Event, read_event
from webapp.classroom.registry import EVENTS_AT_ONCE
from webapp.classroom.state import ClassState, anonymous_name
from webapp.i18n.text_validation import each_text
from webapp.rooms.replay import pack, unpack
from webapp.store.log_store import NOBODY, ClassEntry, Entry, RoomRow, Step

if TYPE_CHECKING:
    from webapp.store.sql_store import SqlClassStore, SqlLogStore

# The version of the export format (docs/reference/files.md).
EXPORT_VERSION = 2

VALUE_MAX = 64

E = TypeVar("E", Entry, ClassEntry)

# The fields that contain what people typed, at any depth of an event. A value must still fit into a command afterward.
_TYPED: dict[str, int | None] = {
    **dict.fromkeys(("text", "notes", "alt", "choices", "values")),
    "title": commands.QUESTION_MAX,
    "value": VALUE_MAX,
}
# With another word in them, these parts of a chapter would have other results.
_EXACT = ("content.items.custom.space", "content.items.custom.best", "content.items.operation")

# These have nothing personal, and what the class has seen depends on them.
_KEPT = events.MemberRemoved | events.MemberRestored | events.MemberLinkReplaced | events.Voted | events.GroupJoined
_NAMING = events.MemberJoined | events.MemberEdited


def read_log(store: "SqlClassStore", class_id: str, step: Step = nullcontext) -> Iterator[ClassEntry]:
    """Yield a class's log, and read it in batches."""
    return _in_batches(partial(store.class_entries, class_id), step)


def _in_batches(read: Callable[[int, int], list[E]], step: Step) -> Iterator[E]:
    """Yield a log. ``read`` returns the entries after a seq, up to a count."""
    seq = 0
    while True:
        with step():
            entries = read(seq, EVENTS_AT_ONCE)
        if not entries:
            return
        yield from entries
        seq = entries[-1].seq


class StudentData:
    """The data of one student in the log of a class, also from before a merge. Raises Refused("unknown_member")."""

    def __init__(self, state: ClassState, log: Iterable[ClassEntry], member: str) -> None:
        if member not in state.members:
            raise Refused("unknown_member", "member")
        self.member = state.merged(member)
        self._member_ids = set(state.identities(self.member))
        self._own_events: list[tuple[ClassEntry, Event]] = []
        stages: set[str] = set()
        for entry in log:
            event = read_event(entry.event)
            stages.add(entry.room)
            if entry.actor in self._member_ids or self._is_about(event):
                self._own_events.append((entry, event))
        self._pseudonym = anonymous_name(self.member)
        # Each name that they've had, by the seq of its event.
        self.names = {
            entry.seq: event.name
            for entry, event in self._own_events
            if isinstance(event, _NAMING) and self._is_about(event)
        }
        self._name_pattern = _pattern_for(set(self.names.values()))
        # The values that the student has written, each with its times.
        self._written: dict[str, set[int]] = {}
        # The chapter and the key of each item whose sandbox had such a value.
        self._changed_items: set[tuple[str, str]] = set()
        # Each room that the student was given, by the seq of its event.
        self.places = {
            entry.seq: event.room for entry, event in self._own_events if isinstance(event, events.MemberPlaced)
        }
        # The class may still need a copy that the teacher has shown to everyone.
        self.copies = set(self.places.values()) - stages

    def _is_about(self, event: Event) -> bool:
        return getattr(event, "member", None) in self._member_ids

    def without_name(self, typed: str) -> str:
        return self._name_pattern.sub(self._pseudonym, typed)

    def export(self, class_id: str, logs: Iterable[tuple[str, list[Entry]]]) -> dict[str, Any]:
        """Return the student's events, and their commands from the logs of the class's rooms."""
        rooms = []
        for room, log in logs:
            own_lines = [log_line(entry) for entry in log if entry.actor in self._member_ids]
            if own_lines:
                rooms.append({"id": room, "log": own_lines})
        return {
            "quorumscope_student": EXPORT_VERSION,
            "class": class_id,
            "member": self.member,
            "log": [log_line(entry) for entry, _ in self._own_events],
            "rooms": rooms,
        }

    def erased_from_class(self, entry: ClassEntry, step: Step) -> ClassEntry:
        """Return an entry of the class's log without the student's data. Call ``note_values`` first."""
        event = read_event(entry.event)
        erased = self._erased(self._erased_from_sandboxes(event, step))
        return entry if erased == event else structs.replace(entry, event=_json(erased))

    def _erased_from_sandboxes(self, event: Event, step: Step) -> Event:
        """If an event saves a chapter, erase the student's values from its packed logs, and note the changed items."""
        if not isinstance(event, events.ChapterSaved) or event.content is None:
            return event
        items = list(event.content.with_ids().items)
        for place, item in enumerate(items):
            if isinstance(item, SandboxItem | QuestionItem) and item.packed:
                row, entries = unpack(item.packed, partial(_pause, step))
                erased = [self._erased_from_packed(entry) for entry in entries]
                if erased != entries:
                    self._changed_items.add((event.chapter, item.key))
                    items[place] = structs.replace(item, packed=_packed_to_fit(row, erased))
        return structs.replace(event, content=structs.replace(event.content, items=tuple(items)))

    def _erased_from_packed(self, entry: Entry) -> Entry:
        """A packed log has no actors, so recognize the student's writes by their value and their time."""

        def erased(value: str) -> str:
            return self._pseudonym if entry.at_us in self._written.get(value, ()) else self.without_name(value)

        return _change_value(entry, erased)

    def _erased(self, event: Event) -> Event:
        """Return an event without the student's data. Most of their own are replaced. In others, only texts change."""
        if isinstance(event, _KEPT):
            return event
        if self._is_about(event):
            if isinstance(event, events.HandedIn):
                return events.DataErased((event.chapter, event.key))
            if isinstance(event, events.MemberJoined):
                return structs.replace(event, name=self._pseudonym)
            return events.DataErased()
        if isinstance(event, events.HandedIn):
            # Another student's answer may be a value that this student has written.
            if (event.chapter, event.key) not in self._changed_items:
                return event
            return structs.replace(event, answer=self._erased_from_choice(event.answer, "value"))
        if isinstance(event, events.QuestionAsked) and event.step is not None:
            return event  # Its choices come from a lesson.
        is_read = isinstance(event, events.QuestionAsked) and isinstance(event.operation, Read)
        erase = self._erased_from_choice if is_read else self._erased_from_field
        return msgspec.convert(each_text(msgspec.to_builtins(event), erase), Event)

    def _erased_from_choice(self, text: str, path: str) -> str:
        """The choices of a question about a read are values that people have written."""
        if path.rpartition(".")[2] in ("choices", "value", "values"):
            values_in_text = [value for value in self._written if value in text]
            for value in sorted(values_in_text, key=len, reverse=True):
                text = re.sub(rf"(?<!\w){re.escape(value)}(?!\w)", self._pseudonym, text)
        return self._erased_from_field(text, path)

    def _erased_from_field(self, text: str, path: str) -> str:
        """Replace the student's names in a text, if the field at this path is one that people type."""
        field = path.rpartition(".")[2]
        if field not in _TYPED or path.startswith(_EXACT):
            return text
        length_max = _TYPED[field]
        return self.without_name(text)[:length_max]

    def erased_from_room(self, entry: Entry) -> Entry:
        """Return the entry of a room's log without the student's data. The run continues in the same way."""
        if entry.actor in self._member_ids:
            return structs.replace(_change_value(entry, lambda _: self._pseudonym), actor=NOBODY)
        return _change_value(entry, self.without_name)

    def note_values(self, log: Iterable[Entry]) -> None:
        """Remember what the student has written in a room."""
        for entry in log:
            if entry.actor not in self._member_ids:
                continue
            if value := msgspec.json.decode(entry.command).get("value"):
                self._written.setdefault(value, set()).add(entry.at_us)


def _pattern_for(names: set[str]) -> re.Pattern[str]:
    """Return a pattern that finds any of these names as whole words, in any case."""
    # Also case-folded, because regular expressions treat Weiß and WEISS as different names.
    spellings = names | {name.casefold() for name in names}
    # A long name may start with a shorter one.
    longest_first = sorted(spellings, key=len, reverse=True)
    alternatives = "|".join(map(re.escape, longest_first))
    return re.compile(rf"(?<!\w)(?:{alternatives})(?!\w)", re.IGNORECASE)


def _change_value(entry: Entry, change: Callable[[str], str]) -> Entry:
    """Change the value that an entry of a room's log writes, if any."""
    # Whatever its type is, because it may be from another version of the engine.
    command = msgspec.json.decode(entry.command)
    match command:
        case {"value": str(value)}:
            new_value = change(value)
            if new_value != value:
                return structs.replace(entry, command=_json({**command, "value": new_value[:VALUE_MAX]}))
    return entry


def _packed_to_fit(row: RoomRow, entries: list[Entry]) -> str:
    """Pack a log for a chapter. Longer values can take it over the limit, and then it loses its last commands."""
    while True:
        packed = pack(row, entries)
        if packed is not None and len(packed) <= PACKED_MAX:
            return packed
        # Drop the last tenth.
        entries = entries[: len(entries) * 9 // 10]


def _pause(step: Step) -> None:
    """Take an empty step, which lets other tasks run."""
    with step():
        pass


def erase_student(
    store: "SqlClassStore", logs: "SqlLogStore", class_id: str, state: ClassState, member: str, step: Step = nullcontext
) -> None:
    """Erase a student's data in small steps. If it's interrupted, start again.

    Processes that have the class or its rooms in memory lose them, and read the new logs.

    Raises:
        Refused: unknown_member.
    """
    data = StudentData(state, read_log(store, class_id, step), member)
    removed = _json(events.MemberRemoved(data.member))
    with step():
        # First keep the student from adding more.
        if not state.members[data.member].removed:
            store.append_as_operator(class_id, [removed])
        room_ids = store.class_room_ids(class_id)
    # Another try would need the student's values, then their rooms, and then their names. So those go in that order.
    for room_id in room_ids:
        data.note_values(_in_batches(partial(logs.entries, room_id), step))
    without_places = []
    without_names = []
    for entry in read_log(store, class_id, step):
        erased = data.erased_from_class(entry, step)
        if entry.seq in data.names:
            without_names.append(erased)
        elif entry.seq in data.places:
            without_places.append(erased)
        elif erased != entry:
            with step():
                store.rewrite_class(class_id, [erased])
    for room_id in room_ids:
        if room_id in data.copies:
            with step():
                logs.delete_rooms([room_id])
        else:
            logs.rewrite(room_id, data.erased_from_room, data.without_name, step)
    for erased in without_places:
        with step():
            store.rewrite_class(class_id, [erased])
    with step():
        store.rewrite_class(class_id, without_names)
        store.append_as_operator(class_id, [_json(events.LogRewritten())])
        store.database.erase_deleted()


def _json(value: Any) -> str:
    return msgspec.json.encode(value).decode()


def log_line(entry: ClassEntry | Entry) -> dict[str, Any]:
    """Return a log entry as an object. Its event or command already is JSON."""
    json_field = "event" if isinstance(entry, ClassEntry) else "command"
    return structs.asdict(entry) | {json_field: msgspec.Raw(getattr(entry, json_field).encode())}
