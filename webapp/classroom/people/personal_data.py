"""Everything that a class stores about one student: export it, or erase it.

After that, the student has a number instead of a name. Results that the class has seen don't change.
"""

import re
from collections.abc import Callable, Iterable, Iterator
from contextlib import nullcontext
from functools import partial
from itertools import chain
from typing import TYPE_CHECKING, Any

import msgspec
from msgspec import Struct, structs

from engine.model.commands import Read
from engine.model.outcomes import Refused
from webapp.classroom.model import commands, events
from webapp.classroom.model.chapters import PACKED_MAX, QuestionItem, SandboxItem
from webapp.classroom.model.events import EVENTS_AT_ONCE, Event, read_event
from webapp.classroom.model.people import anonymous_name
from webapp.classroom.model.state import ClassState
from webapp.classroom.people import anonymity
from webapp.classroom.people.anonymity import KEY_MAX, VALUE_MAX, change_value
from webapp.i18n.text_validation import each_text
from webapp.runs.replay import pack, unpack
from webapp.store.log_store import NOBODY, ClassEntry, Entry, LogStore, RoomRow, Step

if TYPE_CHECKING:
    from webapp.store.sql_store import SqlClassStore, SqlLogStore

# The version of the export format (docs/reference/files.md).
EXPORT_VERSION = 2

# How many of a student's writes an erasure keeps in memory. Each takes up to 600 bytes.
WRITES_AT_ONCE = 5_000


# The fields that contain what people typed, at any depth of an event. A value must still fit into a command afterward.
_TYPED: dict[str, int | None] = {
    **dict.fromkeys(("text", "notes", "alt", "choices", "values")),
    "title": commands.QUESTION_MAX,
    "value": VALUE_MAX,
}
# With another word in them, these parts of a chapter would have other results.
_EXACT = ("content.items.custom.space", "content.items.custom.best", "content.items.operation")
# The fields of a question's card that repeat what was typed into its cluster. A record's ID ends with its key.
_REPEATED = ("key", "keys", "id", "expected", "value", "values", "choices")
# Another try must not find the name "Student" in these.
_PSEUDONYM = re.compile(r"(student[-_]\d+)")

# These have nothing personal, and what the class has seen depends on them.
_KEPT = events.MemberRemoved | events.MemberRestored | events.MemberLinkReplaced | events.Voted | events.GroupJoined
_NAMING = events.MemberJoined | events.MemberEdited


def read_log(store: SqlClassStore, class_id: str, step: Step = nullcontext) -> Iterator[ClassEntry]:
    """Yield a class's log, and read it in batches."""
    return chain.from_iterable(_batches(partial(store.class_entries, class_id), step))


def read_room_log(logs: LogStore, room_id: str, step: Step = nullcontext) -> Iterator[Entry]:
    return chain.from_iterable(_batches(partial(logs.entries, room_id), step))


def log_lines(store: SqlClassStore, class_id: str, step: Step = nullcontext) -> Iterator[bytes]:
    """Yield each entry of a class's log as JSON. While an export waits, texts could take four times the memory."""
    for entries in _batches(partial(store.class_entries, class_id), step):
        lines = [msgspec.json.encode(log_line(entry)) for entry in entries]
        entries.clear()
        yield from lines


def _batches[E: (Entry, ClassEntry)](read: Callable[[int, int], list[E]], step: Step) -> Iterator[list[E]]:
    """Yield the batches of a log. ``read`` returns the entries after a seq, up to a count."""
    seq = 0
    while True:
        with step():
            entries = read(seq, EVENTS_AT_ONCE)
        if not entries:
            return
        seq = entries[-1].seq
        yield entries
        entries.clear()


def _identities(state: ClassState, member: str) -> set[str]:
    """Return all IDs of a student, also from before a merge. Raises Refused("unknown_member")."""
    if member not in state.people.members:
        raise Refused("unknown_member", "member")
    return set(state.people.identities(state.people.merged(member)))


def _platform_users(state: ClassState, member_ids: set[str]) -> set[str]:
    return {user for user, member_id in state.people.users.items() if member_id in member_ids}


class _Subject(Struct):
    type: str
    member: str | None = None
    user: object = None


class _People(Struct):
    """The actor of an entry in a class's log, and who its event is about."""

    actor: str
    event: _Subject


def student_export(
    state: ClassState, class_id: str, member: str, log: Iterable[bytes], rooms: Iterable[tuple[str, Iterable[Entry]]]
) -> dict[str, Any]:
    """Return a student's part of the ``log_lines`` and of the rooms' logs, for ``json_pieces``.

    Raises:
        Refused: unknown_member.
    """
    member_ids = _identities(state, member)
    users = _platform_users(state, member_ids)

    def is_own(line: bytes) -> bool:
        people = msgspec.json.decode(line, type=_People)
        if people.event.type == "staff_seen" and people.event.member is None:
            return people.event.user in users
        return people.actor in member_ids or people.event.member in member_ids

    def own_rooms() -> Iterator[dict[str, Any]]:
        for room, entries in rooms:
            own_lines = (log_line(entry) for entry in entries if entry.actor in member_ids)
            if first_line := next(own_lines, None):
                yield {"id": room, "log": chain([first_line], own_lines)}

    return {
        "quorumscope_student": EXPORT_VERSION,
        "class": class_id,
        "member": state.people.merged(member),
        "log": map(msgspec.Raw, filter(is_own, log)),
        "rooms": own_rooms(),
    }


class StudentData:
    """What to erase of one student in a class, also from before a merge. Raises Refused("unknown_member")."""

    def __init__(self, state: ClassState, log: Iterable[ClassEntry], member: str) -> None:
        self._member_ids = _identities(state, member)
        self._users = _platform_users(state, self._member_ids)
        self.member = state.people.merged(member)
        self._pseudonym = anonymous_name(self.member)
        # Each name that they've had, by the seq of the event that gave it to them, or gave them a new ID.
        self.names: dict[int, str] = {}
        # Each room that they were given, with the seq of the first such event.
        self.places: dict[str, int] = {}
        stages: set[str] = set()
        student_ids: set[str] = set()
        for entry in log:
            event = read_event(entry.event)
            stages.add(entry.room)
            if not self._is_about(event):
                continue
            if isinstance(event, events.MemberEdited):
                if event.name in self.names.values() and event.student_id in student_ids:
                    continue
                student_ids.add(event.student_id)
            if isinstance(event, _NAMING):
                self.names[entry.seq] = event.name
            elif isinstance(event, events.MemberPlaced):
                self.places.setdefault(event.room, entry.seq)
        self._name_pattern = _pattern_for(set(self.names.values()))
        names = set(self.names.values()) - {self._pseudonym}
        words = [word for name in names for word in anonymity.spellings(name, "")]
        words += anonymity.spellings("", " ".join(student_ids))
        self._pseudonyms = dict.fromkeys(map(str.casefold, words), self._pseudonym)
        self._line_pseudonyms = anonymity.for_lines(self._pseudonyms)
        # The texts that the student has typed with a part of their name or ID. Others may have used them, too.
        self._signed: set[str] = set()
        # The values that the student has written, each with its times.
        self._written: dict[str, set[int]] = {}
        # The chapter and the key of each item whose sandbox had such a value.
        self._changed_items: set[tuple[str, str]] = set()
        # The class may still need a copy that the teacher has shown to everyone.
        self.copies = self.places.keys() - stages

    def _is_about(self, event: Event) -> bool:
        if isinstance(event, events.StaffSeen) and event.member is None:
            return event.user in self._users
        return getattr(event, "member", None) in self._member_ids

    def without_name(self, typed: str) -> str:
        return self._name_pattern.sub(self._pseudonym, typed)

    def _without_words(self, text: str, pseudonyms: dict[str, str]) -> str:
        """Replace each word of the student's names and IDs."""
        pieces = _PSEUDONYM.split(text)
        pieces[::2] = [anonymity.replace_names(piece, pseudonyms) for piece in pieces[::2]]
        return "".join(pieces)

    def _erased_from_typed(self, text: str, scenario: str, pseudonyms: dict[str, str], *, is_own: bool = False) -> str:
        """Erase the student from a key, a value, or a piece of a line.

        One word of a name can be an ordinary word, so a text of someone else only changes if it has the whole name.
        """
        names_them = is_own or text in self._signed or self._name_pattern.search(text)
        if not names_them or anonymity.is_provided(text, scenario):
            return text
        return self._without_words(text, pseudonyms)

    def _erased_from_command(self, entry: Entry, scenario: str, *, is_own: bool = False) -> Entry:
        """Return a command without the student's data.

        A key is renamed in everyone's commands, so the run stays the same, unless the ring gives it to other replicas.
        """
        erase = partial(self._erased_from_typed, scenario=scenario, is_own=is_own)
        in_line = partial(erase, pseudonyms=self._line_pseudonyms)
        return anonymity.change_typed(entry, partial(erase, pseudonyms=self._pseudonyms), in_line)

    def erased_from_class(self, entry: ClassEntry, step: Step) -> ClassEntry:
        """Return an entry of the class log without the student's data. Call it in each of the ``rounds``."""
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
                erased = [self._erased_from_packed(entry, row.scenario) for entry in entries]
                if isinstance(item, QuestionItem) and item.operation:
                    key = self._erased_from_typed(item.operation["key"], row.scenario, self._pseudonyms)
                    items[place] = structs.replace(item, operation=item.operation | {"key": key[:KEY_MAX]})
                if erased != entries:
                    self._changed_items.add((event.chapter, item.key))
                    items[place] = structs.replace(items[place], packed=_packed_to_fit(row, erased))
        return structs.replace(event, content=structs.replace(event.content, items=tuple(items)))

    def _erased_from_packed(self, entry: Entry, scenario: str) -> Entry:
        """A packed log has no actors, so recognize the student's writes by their value and their time."""

        def erased(value: str) -> str:
            return self._pseudonym if entry.at_us in self._written.get(value, ()) else self.without_name(value)

        return self._erased_from_command(change_value(entry, erased), scenario)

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
        fields = each_text(msgspec.to_builtins(event), erase)
        if isinstance(event, events.QuestionAsked) and event.card:
            fields = each_text(fields, self._erased_from_card)
        return msgspec.convert(fields, Event)

    def _erased_from_card(self, text: str, path: str) -> str:
        """Erase the student from the keys and values of a question about a cluster."""
        field = path.rpartition(".")[2]
        if field not in _REPEATED:
            return text
        if field == "id":
            owner, slash, key = text.rpartition("/")
            return owner + slash + self._erased_from_card(key, "key") if slash else text
        erased = self._erased_from_typed(text, "", self._pseudonyms)
        return text if erased == text else erased[: KEY_MAX if field.startswith("key") else VALUE_MAX]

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

    def erased_from_room(self, entry: Entry, scenario: str) -> Entry:
        """Return the entry of a room's log without the student's data."""
        if entry.actor in self._member_ids:
            own = structs.replace(change_value(entry, lambda _: self._pseudonym), actor=NOBODY)
            return self._erased_from_command(own, scenario, is_own=True)
        return self._erased_from_command(change_value(entry, self.without_name), scenario)

    def rounds(self, room_entries: Iterable[Entry]) -> Iterator[None]:
        """Note what the student has written, and yield whenever it's time to erase that. Usually, that's once."""
        writes = 0
        for entry in room_entries:
            if entry.actor not in self._member_ids:
                continue
            for text in anonymity.typed_in(entry):
                if len(self._signed) < WRITES_AT_ONCE and self._without_words(text, self._pseudonyms) != text:
                    self._signed.add(text)
            if value := msgspec.json.decode(entry.command).get("value"):
                self._written.setdefault(value, set()).add(entry.at_us)
                writes += 1
                if writes % WRITES_AT_ONCE == 0:
                    yield
                    self._written.clear()
        yield


def _pattern_for(names: set[str]) -> re.Pattern[str]:
    """Return a pattern that finds any of these names as whole words, in any case."""
    # Also case-folded, because regular expressions treat Weiß and WEISS as different names.
    spellings = names | {name.casefold() for name in names}
    # A long name may start with a shorter one.
    longest_first = sorted(spellings, key=len, reverse=True)
    alternatives = "|".join(map(re.escape, longest_first))
    return re.compile(rf"(?<!\w)(?:{alternatives})(?!\w)", re.IGNORECASE)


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
    store: SqlClassStore, logs: SqlLogStore, class_id: str, state: ClassState, member: str, step: Step = nullcontext
) -> None:
    """Erase a student's data in small steps. If it's interrupted, start again.

    Processes that have the class or its rooms in memory lose them, and read the new logs.

    Raises:
        Refused: unknown_member, or unknown_class if that's deleted in the meantime.
    """
    data = StudentData(state, read_log(store, class_id, step), member)
    removed = _json(events.MemberRemoved(data.member))

    def erase(entry: ClassEntry) -> None:
        erased = data.erased_from_class(entry, step)
        if erased != entry:
            with step():
                store.rewrite_class(class_id, [erased])

    def entry_at(seq: int) -> ClassEntry:
        with step():
            entries = store.class_entries(class_id, seq - 1, 1)
        if not entries:
            raise Refused("unknown_class", "class")
        return entries[0]

    with step():
        # First keep the student from adding more.
        if not state.people.members[data.member].removed:
            store.append_as_operator(class_id, [removed])
        room_ids = store.class_room_ids(class_id)
    # Another try would need the student's values, then their rooms, and then their names. So those go in that order.
    room_entries = chain.from_iterable(read_room_log(logs, room_id, step) for room_id in room_ids)
    needed_seqs = {*data.names, *data.places.values()}
    for _ in data.rounds(room_entries):
        for entry in read_log(store, class_id, step):
            if entry.seq not in needed_seqs:
                erase(entry)
    for room_id in room_ids:
        if room_id in data.copies:
            with step():
                logs.delete_rooms([room_id])
        else:
            with step():
                row = logs.room(room_id)
            if row:
                logs.rewrite(room_id, partial(data.erased_from_room, scenario=row.scenario), data.without_name, step)
    for seq in data.places.values():
        erase(entry_at(seq))
    without_names = [data.erased_from_class(entry_at(seq), step) for seq in data.names]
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
