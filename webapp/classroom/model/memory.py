"""Estimate how much memory a class's state takes, one event at a time. Pure.

The length of an event's JSON says little. One emoji makes Python use four bytes for each character of a text, ``{}``
takes 64, and a merge is tiny, but copies all of a student's hand-ins. The tests compare this with ``tracemalloc``.
"""

from sys import getsizeof

from msgspec import Struct, json, structs

from webapp.classroom.model import events
from webapp.classroom.model.chapters import ClassChapter, ExerciseItem, Item
from webapp.classroom.model.events import Event, HandedIn
from webapp.classroom.model.lectures import Lectures
from webapp.classroom.model.people import Member
from webapp.classroom.model.state import ClassState

EMPTY_CLASS_BYTES = 20_000
# Each group in Be the node runs its own cluster.
_GROUP_BYTES = 120_000
# An item that the class has left, and each student's place in it.
_SUSPENDED_BYTES = 800
_PLACE_BYTES = 160
# A class only holds the digest of a picture.
PICTURE_BYTES = 200

# What the state builds around the contents of an event.
_MEMBER_BYTES = 700
_VERSION_BYTES = 400
_ITEM_BYTES = 500
_POLL_BYTES = 560
# A prediction notes the steps that have shown it.
_PREDICTION_BYTES = 300
_LECTURE_BYTES = 500
_HAND_IN_BYTES = 300
_DELIVERY_BYTES = 590
_ACCESS_BYTES = 290
# An entry of a dictionary or a set, or a number in a list.
_ENTRY_BYTES = 40
# A student's list of hand-ins for one item.
_ATTEMPTS_BYTES = 135
_POINTER_BYTES = 9

# In decoded JSON: a list or a dictionary, and each key or value in it.
_CONTAINER_BYTES = 180
_VALUE_BYTES = 64

# These replace something that's already counted with the class, a student, an item, a poll, or a group.
_REPLACING = (
    events.ClassNamed | events.DoorSet | events.LinkReplaced | events.MemberLinkReplaced | events.ClaimChanged
    | events.LiveChanged | events.StepChanged | events.StageChanged | events.ModeChanged
    | events.MemberPlaced | events.ActivityAdvanced | events.GroupJoined
    | events.MessageAnswered | events.WhatIfChanged | events.QuestionResumed
)  # fmt: skip


def added_bytes(state: ClassState, event: Event) -> int:
    """Return about how much a state will grow if it applies an event."""
    match event:
        case events.Voted() | events.Attended():
            return _ENTRY_BYTES
        case HandedIn():
            return _hand_in_bytes(state, event)
        case events.LiveChanged(is_on=True) | events.ItemStarted() if not state.live.is_on:
            return _LECTURE_BYTES
        case events.ItemStarted():
            return _POINTER_BYTES
        case _ if isinstance(event, _REPLACING):
            return 0
        case events.MemberJoined():
            return _MEMBER_BYTES + size_of(event)
        case events.MemberRemoved(member_id, into=str()):
            return _merge_bytes(state.people.members[member_id])
        case events.ChapterSaved(content=ClassChapter() as chapter):
            return _VERSION_BYTES + size_of(event) + sum(map(_item_bytes, chapter.items))
        case events.QuestionAsked():
            return _POLL_BYTES + size_of(event) + (_PREDICTION_BYTES if event.step else 0)
        case events.QuestionAdvanced(stage=stage):
            return size_of(stage)
        case events.LateWorkCounted(receipts=receipts):
            return size_of(event) + 2 * _ENTRY_BYTES * len(receipts)
        case events.GradeOffered() | events.GradeSent() | events.GradeRefused() | events.GradeReleased():
            return 0 if (event.user, event.line_item) in state.grades.own else _DELIVERY_BYTES + size_of(event.user)
        case events.AccessChanged(_, user, resource_link):
            return 0 if user in state.platform.access.get(resource_link, ()) else _ACCESS_BYTES + size_of(user)
        case events.ActivityDescribed(resource_link):
            return 0 if resource_link in state.platform.activities else _ACCESS_BYTES + size_of(event)
        case events.Launched(line_item=line_item) if line_item is None or line_item in state.platform.columns:
            return 0
    return _ENTRY_BYTES + size_of(event)


def live_bytes(lectures: Lectures) -> int:
    """Return about how much the live class takes until it ends: its activities, and the items that it has left."""
    activities = [live.activity for live in (lectures.live, *lectures.suspended) if live.activity]
    groups = sum(len(activity.groups) + 1 for activity in activities)
    places = sum(len(live.copies) + len(live.clients) for live in lectures.suspended)
    return _GROUP_BYTES * groups + _SUSPENDED_BYTES * len(lectures.suspended) + _PLACE_BYTES * places


def _hand_in_bytes(state: ClassState, hand_in: HandedIn) -> int:
    size = _HAND_IN_BYTES + _ATTEMPTS_BYTES
    if not hand_in.is_code:
        size += size_of(hand_in.answer)
    member = state.people.members[hand_in.member]
    while member.merge:
        size += _ATTEMPTS_BYTES
        member = state.people.members[member.merge.into]
    return size


def _merge_bytes(member: Member) -> int:
    pointers = sum(map(len, member.hand_ins.values())) + 2 * len(member.attended)
    return _MEMBER_BYTES + _ATTEMPTS_BYTES * len(member.hand_ins) + _POINTER_BYTES * pointers


def _item_bytes(item: Item) -> int:
    if isinstance(item, ExerciseItem) and item.file:
        # It caches its link. If the file can't be compressed, that has about three characters for every two bytes.
        return 2 * _ITEM_BYTES + len(item.file.encode()) * 3 // 2
    return _ITEM_BYTES


def size_of(value: object) -> int:
    """Return about how many bytes a value takes, with everything in it."""
    match value:
        case None | bool() | "":
            return 0
        case str() if not value.isascii():
            # Once a text has been sent as JSON, Python also keeps its UTF-8. So measure a copy, which has none yet.
            encoded = value.encode()
            return getsizeof(encoded.decode()) + len(encoded)
        case Struct():
            return getsizeof(value) + sum(map(size_of, structs.astuple(value)))
        case tuple() | list():
            return getsizeof(value) + sum(map(size_of, value))
        case dict():
            return _decoded_bytes(json.encode(value))
    return getsizeof(value)


def _decoded_bytes(encoded: bytes) -> int:
    """Estimate free-form JSON by its punctuation. Visiting each of its values could block the server."""
    containers = encoded.count(b"{") + encoded.count(b"[")
    values = encoded.count(b",") + encoded.count(b":")
    bytes_per_character = 1 if encoded.isascii() else 5
    return _CONTAINER_BYTES * containers + _VALUE_BYTES * values + bytes_per_character * len(encoded)
