"""Everything that a class stores about one student: export it, or erase it.

After that, the student has a number instead of a name, and their keys and values have stand-ins. Results that the
class has seen don't change.
"""

import re
import secrets
from collections.abc import Callable, Iterable, Iterator
from contextlib import nullcontext
from functools import partial
from itertools import chain, count
from typing import TYPE_CHECKING, Any, TypeAlias

import msgspec
from msgspec import Struct, structs

from engine.model.commands import Read
from engine.model.datatypes import set_text
from engine.model.outcomes import Refused
from webapp.classroom.model import commands, events
from webapp.classroom.model.chapters import PACKED_MAX, Item, QuestionItem, SandboxItem
from webapp.classroom.model.events import EVENTS_AT_ONCE, Event, read_event
from webapp.classroom.model.people import anonymous_name
from webapp.classroom.model.state import ClassState
from webapp.classroom.people import anonymity
from webapp.classroom.people.stand_ins import VALUE_MAX, StandIns, Typed, typed_in
from webapp.i18n.text_validation import each_text
from webapp.runs.replay import pack, unpack
from webapp.store.log_store import NOBODY, ClassEntry, Entry, LogStore, RoomRow, Step

if TYPE_CHECKING:
    from webapp.store.sql_store import SqlClassStore, SqlLogStore

# The version of the export format (docs/reference/files.md).
EXPORT_VERSION = 2

# How many of a student's writes an erasure keeps in memory. Each takes up to 600 bytes.
WRITES_AT_ONCE = 5_000

# Each call stands for up to a millisecond of work.
_CALLS_PER_PAUSE = 10

ReadRoom: TypeAlias = Callable[[str], tuple[RoomRow, list[Entry]] | None]

# The fields that contain what people typed, at any depth of an event. A value must still fit into a command afterward.
_TYPED: dict[str, int | None] = {
    **dict.fromkeys(("text", "notes", "alt", "choices", "values")),
    "title": commands.QUESTION_MAX,
    "value": VALUE_MAX,
}
# With another word in them, these parts of a chapter would have other results.
_EXACT = ("content.items.custom.space", "content.items.custom.best", "content.items.operation")
# A shorter ID in someone else's text is just a number.
_TELLING_ID_MIN = 4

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
        # The salt of each try to erase them, by the seq of its event. Their stand-ins are made with the first.
        self.salts: dict[int, str] = {}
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
            elif isinstance(event, events.ErasureBegan):
                self.salts[entry.seq] = event.salt
        self._name_pattern = _pattern_for(set(self.names.values()))
        names = set(self.names.values()) - {self._pseudonym}
        self._full_names = names | {student_id for student_id in student_ids if len(student_id) >= _TELLING_ID_MIN}
        self._words = anonymity.spellings("", " ".join(student_ids))
        self._words.update(*(anonymity.spellings(name, "") for name in names))
        # The texts that the student has typed with a part of their name or ID. Others may have used them, too.
        self._signed: set[str] = set()
        # The values that the student has written, each with its times.
        self._written: dict[str, set[int]] = {}
        # By the chapter and the key: the stand-ins of each question whose sandbox has some.
        self._changed_items: dict[tuple[str, str], list[StandIns]] = {}
        # The class may still need a copy that the teacher has shown to everyone.
        self.copies = self.places.keys() - stages

    def _is_about(self, event: Event) -> bool:
        if isinstance(event, events.StaffSeen) and event.member is None:
            return event.user in self._users
        return getattr(event, "member", None) in self._member_ids

    def without_name(self, typed: str) -> str:
        return self._name_pattern.sub(self._pseudonym, typed)

    def has_sent(self, entry: Entry) -> bool:
        return entry.actor in self._member_ids

    def _has_part_of_name(self, text: str) -> bool:
        return not self._words.isdisjoint(anonymity.words_in(text))

    def _has_full_name(self, text: str) -> bool:
        has_all_words = any(anonymity.has_all_of(text, name) for name in self._full_names)
        return has_all_words or self._name_pattern.search(text) is not None

    def stand_ins(self, row: RoomRow, entries: list[Entry], step: Step) -> StandIns:
        """Return a log's stand-ins: for the values that the student has written, and the texts that name them.

        One word of a name can be an ordinary word, so a text that only others have typed needs the whole name.
        """
        pause = _pauses(step)
        own: set[Typed] = set()
        for entry in entries:
            pause()
            for typed in typed_in(entry):
                # A log from a chapter has no actors, so recognize the student's writes by their value and their time.
                is_own = self.has_sent(entry) or entry.at_us in self._written.get(typed.text, ())
                if is_own and (typed.kind == "value" or self._has_part_of_name(typed.text)):
                    own.add(typed)
        salt = next(iter(self.salts.values()), "")

        def seed_of(typed: Typed) -> str | None:
            pause()
            is_personal = typed in own or typed.text in self._signed or self._has_full_name(typed.text)
            return salt + typed.text if is_personal else None

        return StandIns(row, entries, seed_of, pause)

    def erased_from_class(self, entry: ClassEntry, step: Step, read_room: ReadRoom = lambda _: None) -> ClassEntry:
        """Return an entry of the class log without the student's data. Call it in each of the ``rounds``."""
        event = erased = read_event(entry.event)
        if isinstance(event, events.ChapterSaved) and event.content:
            items = (self._erased_from_item(event.chapter, item, step) for item in event.content.with_ids().items)
            erased = structs.replace(event, content=structs.replace(event.content, items=tuple(items)))
        elif isinstance(event, events.QuestionAsked) and event.operation and (log := read_room(entry.room)):
            row, entries = log
            erased = _question_with(self.stand_ins(row, [*entries, _as_entry(event.operation)], step), event)
        erased = self._erased(erased)
        return entry if erased == event else structs.replace(entry, event=_json(erased))

    def _erased_from_item(self, chapter_id: str, item: Item, step: Step) -> Item:
        """Erase the student from an item's packed log and its operation, and note if that changes a question."""
        if not (isinstance(item, SandboxItem | QuestionItem) and item.packed):
            return item
        row, entries = unpack(item.packed, partial(_pause, step))
        operation = [_as_entry(item.operation)] if isinstance(item, QuestionItem) and item.operation else []
        stand_ins = self.stand_ins(row, entries + operation, step)
        if not stand_ins:
            return item
        for entry in operation:
            self._changed_items.setdefault((chapter_id, item.key), []).append(stand_ins)
            item = structs.replace(item, operation=msgspec.json.decode(stand_ins.in_entry(entry).command))
        return structs.replace(item, packed=_packed_to_fit(row, list(map(stand_ins.in_entry, entries))))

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
            answer = event.answer
            for stand_ins in self._changed_items.get((event.chapter, event.key), ()):
                answer = _choice_with(stand_ins, answer)
            return structs.replace(event, answer=answer)
        if isinstance(event, events.QuestionAsked) and event.step is not None:
            return event  # Its words come from a lesson.
        if isinstance(event, events.ItemStarted | events.Assigned):
            return event  # Their titles are the site's.
        return msgspec.convert(each_text(msgspec.to_builtins(event), self._erased_from_field), Event)

    def _erased_from_field(self, text: str, path: str) -> str:
        """Replace the student's names in a text, if the field at this path is one that people type."""
        field = path.rpartition(".")[2]
        if field not in _TYPED or path.startswith(_EXACT):
            return text
        length_max = _TYPED[field]
        return self.without_name(text)[:length_max]

    def rounds(self, room_entries: Iterable[Entry]) -> Iterator[None]:
        """Note what the student has written, and yield whenever it's time to erase that. Usually, that's once."""
        writes = 0
        for entry in room_entries:
            if not self.has_sent(entry):
                continue
            for _, text in typed_in(entry):
                if len(self._signed) < WRITES_AT_ONCE and self._has_part_of_name(text):
                    self._signed.add(text)
            if value := msgspec.json.decode(entry.command).get("value"):
                self._written.setdefault(value, set()).add(entry.at_us)
                writes += 1
                if writes % WRITES_AT_ONCE == 0:
                    yield
                    self._written.clear()
        yield


def _as_entry(operation: object) -> Entry:
    """Return a question's operation like an entry of a log. It has no time yet."""
    return Entry(0, -1, NOBODY, _json(operation))


def _question_with(stand_ins: StandIns, asked: events.QuestionAsked) -> Event:
    """Return a question about an operation with the stand-ins of its cluster, also in its card."""

    def replaced(text: str, path: str) -> str:
        match path.rpartition(".")[2]:
            case "key" | "keys":
                return stand_ins.of("key", text)
            case "id" if "/" in text:
                # A record's ID ends with its key.
                owner, _, key = text.partition("/")
                return f"{owner}/{stand_ins.of('key', key)}"
            case "expected" | "value" | "values":
                return _choice_with(stand_ins, text)
            case "choices" if isinstance(asked.operation, Read):
                return _choice_with(stand_ins, text)
        return text

    return msgspec.convert(each_text(msgspec.to_builtins(asked), replaced), Event)


def _choice_with(stand_ins: StandIns, choice: str) -> str:
    """Return a read's result with the stand-ins. It's one value, or several."""
    longest_first = sorted((text for text in stand_ins.replaced if text in choice), key=len, reverse=True)
    if not longest_first:
        return choice
    alternatives = "|".join(map(re.escape, longest_first))
    whole_value = rf"(?:^|(?<=\{{)|(?<=, ))(?:{alternatives})(?=$|\}}|, )"
    changed = re.sub(whole_value, lambda value: stand_ins.of("value", value[0]), choice)
    is_set = changed != choice and changed.startswith("{")
    return set_text(changed[1:-1].split(", ")) if is_set else changed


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


def _pauses(step: Step) -> Callable[[], None]:
    """Return a function that's cheap to call often, and occasionally pauses."""
    calls = count(1)
    return lambda: None if next(calls) % _CALLS_PER_PAUSE else _pause(step)


def erase_student(
    store: SqlClassStore, logs: SqlLogStore, class_id: str, state: ClassState, member: str, step: Step = nullcontext
) -> None:
    """Erase a student's data in small steps. If it's interrupted, start again.

    Processes that have the class or its rooms in memory lose them, and read the new logs.

    Raises:
        Refused: unknown_member, or unknown_class if that's deleted in the meantime.
    """
    _identities(state, member)  # Refuses an unknown one.
    student = state.people.members[state.people.merged(member)]
    # First keep the student from adding more.
    removal = [] if student.removed else [events.MemberRemoved(student.id)]
    with step():
        if store.class_row(class_id) is None:
            raise Refused("unknown_class", "class")
        store.append_as_operator(class_id, map(_json, [*removal, events.ErasureBegan(student.id, secrets.token_hex())]))
    data = StudentData(state, read_log(store, class_id, step), member)

    def read_room(room_id: str) -> tuple[RoomRow, list[Entry]] | None:
        with step():
            row = logs.room(room_id)
        return (row, list(read_room_log(logs, room_id, step))) if row else None

    def erase_from_room(row: RoomRow, entries: list[Entry]) -> None:
        stand_ins = data.stand_ins(row, entries, step)

        def of_others(entry: Entry) -> Entry:
            return entry if data.has_sent(entry) else stand_ins.in_entry(entry)

        def of_all(entry: Entry) -> Entry:
            return structs.replace(stand_ins.in_entry(entry), actor=NOBODY if data.has_sent(entry) else entry.actor)

        # Another try finds the student's texts in their own commands, so those go last.
        for change in (of_others, of_all) if stand_ins else (of_all,):
            logs.rewrite(row.id, change, data.without_name, step)

    def erase(entry: ClassEntry) -> None:
        erased = data.erased_from_class(entry, step, read_room)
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
        room_ids = store.class_room_ids(class_id)
    # Another try would need the student's values, then their rooms, and then their names. So those go in that order.
    room_entries = chain.from_iterable(read_room_log(logs, room_id, step) for room_id in room_ids)
    needed_seqs = {*data.names, *data.salts, *data.places.values()}
    for _ in data.rounds(room_entries):
        for entry in read_log(store, class_id, step):
            if entry.seq not in needed_seqs:
                erase(entry)
    for room_id in room_ids:
        if room_id in data.copies:
            with step():
                logs.delete_rooms([room_id])
        elif log := read_room(room_id):
            erase_from_room(*log)
    for seq in data.places.values():
        erase(entry_at(seq))
    without_names = [data.erased_from_class(entry_at(seq), step) for seq in (*data.names, *data.salts)]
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
