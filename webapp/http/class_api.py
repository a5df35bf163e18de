"""A class's records over HTTP: the teacher's list, report, export, and replay, and deleting the class.

Requests need an access token for the class (``Authorization: Bearer``).
"""

from collections.abc import Iterator
from functools import cache
from typing import Annotated, Any, TypeAlias

import msgspec
from flask import Blueprint, Response
from msgspec import Meta, Struct, structs

from engine.outcomes import Refused
from webapp.classroom.classes import Classes
from webapp.classroom.personal_data import StudentData, erase_student, log_line
from webapp.classroom.replay_timeline import KeyMoment, NameFilter, Outline, outline
from webapp.classroom.report import QuestionTexts, Report, list_rooms, question_texts, read_log, report
from webapp.classroom.report_csv import DecimalMark, report_csv
from webapp.classroom.tokens import TOKEN_MAX, is_staff
from webapp.http import responses
from webapp.http.class_pages import refused
from webapp.http.lesson_pages import lesson_told
from webapp.http.request_context import access, arguments, body, site
from webapp.http.room_pages import page, sandbox_boot
from webapp.i18n.languages import spoken, translating
from webapp.lessons.experiment import UNSURE
from webapp.lessons.rendering import heard
from webapp.retention import DAY_MS
from webapp.rooms.branches import detached
from webapp.rooms.ids import new_id
from webapp.rooms.registry import Rooms
from webapp.rooms.sharing import Sharing
from webapp.store.log_store import RoomRow
from webapp.wire.protocol import rejected

class_documents = Blueprint("class_documents", __name__)

TOKENS_MAX = 100

# The version of the export format (docs/CLASSROOM.md).
EXPORT_VERSION = 1

Token: TypeAlias = Annotated[str, Meta(max_length=TOKEN_MAX)]


class StoredTokens(Struct, frozen=True, forbid_unknown_fields=True):
    """The access tokens that a browser has stored."""

    keys: Annotated[list[Token], Meta(max_length=TOKENS_MAX)]


class CsvArguments(Struct, frozen=True, forbid_unknown_fields=True):
    decimal: DecimalMark = "point"


class_documents.register_error_handler(Refused, refused)


@class_documents.after_request
def not_kept(response: Response) -> Response:
    """Keep personal data out of caches."""
    if response.mimetype != "text/html":
        response.headers["Cache-Control"] = "no-store"
    return response


# Pages


@class_documents.get("/teach/<class_id>/report")
def report_page(class_id: str) -> str:
    site().classes.row(class_id)
    lessons = [
        {
            "slug": lesson.slug,
            "title": _lesson_texts(lesson.slug, None).title,
            "steps": {step.id: _lesson_texts(lesson.slug, step.id).question for step in lesson.experiment.steps},
        }
        for lesson in site().lessons
    ]
    return page("report.html", "js/classroom/report_page.js", {"class_id": class_id, "lessons": lessons})


@class_documents.get("/class-run/<run_id>")
def replay_page(run_id: str) -> str:
    """Show a replay that a teacher has shared: the class's key moments, and recordings of its cluster."""
    with site().classes.storage() as store:
        found = store.class_run(run_id)
    if found is None:
        raise Refused("unknown_class")
    moments = msgspec.json.decode(found, type=Outline).moments
    with_texts = [msgspec.to_builtins(moment) | _texts_of(moment) for moment in moments]
    return page(
        "replay.html", "js/classroom/replay_page.js", sandbox_boot(run=moments[0].room) | {"moments": with_texts}
    )


def _texts_of(moment: KeyMoment) -> dict[str, Any]:
    """Return a moment's texts in the language of the page."""
    if moment.poll is not None:
        question, choices = question_texts(moment.poll, _lesson_texts)
        return {"poll": msgspec.to_builtins(moment.poll) | {"question": question, "choices": choices}}
    if moment.slug is not None:
        texts = _lesson_texts(moment.slug, moment.step)
        return {"title": texts.title, "heading": texts.question}
    return {}


# The teacher's list


@class_documents.post("/classes/mine")
def mine() -> Response:
    """Return the class for each of a browser's access tokens, in the same order."""
    return responses.json([_summary(token) for token in body(StoredTokens).keys])


def _summary(token: str) -> dict[str, Any]:
    """Describe the class that a token gives access to, or say why the token doesn't work."""
    try:
        allowed = site().classes.access(token)
        if not is_staff(allowed):
            raise Refused("teachers_only")
        classroom = site().classes.read(allowed.class_id)
        with site().classes.storage() as store:
            extent = store.class_extent(allowed.class_id)
    except Refused as refused:
        return {"error": rejected(refused, spoken()).error}
    state, kept_days = classroom.state, site().settings.keep_classes_days
    return {
        "id": allowed.class_id,
        "role": allowed.role,
        "title": state.title,
        "code": None if state.ended else classroom.row.code,
        "ended": state.ended,
        "here": len(classroom.members_here),
        "members": len(state.students),
        "opened_ms": extent.first_ms,
        "last_ms": extent.last_ms,
        "kept_until_ms": extent.used_ms + kept_days * DAY_MS if kept_days else None,
        "rooms": extent.rooms,
        "runs": extent.runs,
    }


@class_documents.get("/classes/<class_id>/rooms")
def its_rooms(class_id: str) -> Response:
    with _allowed(class_id, "report").storage() as store:
        return responses.json(list_rooms(read_log(store.class_entries(class_id)), store.class_rooms(class_id)))


# The report


@class_documents.get("/classes/<class_id>/report.json")
def report_json(class_id: str) -> Response:
    return _file(responses.json(_report(class_id)), class_id, "report.json")


@class_documents.get("/classes/<class_id>/report.csv")
def report_table(class_id: str) -> Response:
    table = report_csv(_report(class_id), arguments(CsvArguments).decimal)
    return _file(Response(table, mimetype="text/csv"), class_id, "report.csv")


def _report(class_id: str) -> Report:
    with _allowed(class_id, "report").storage() as store:
        entries, counts = store.class_entries(class_id), store.class_deeds(class_id)
    return report(site().classes.row(class_id), read_log(entries), counts, cache(_lesson_texts))


def _lesson_texts(slug: str, step: str | None) -> QuestionTexts:
    """Return a lesson's texts in the language of the request. If the lesson no longer exists, use its slug."""
    try:
        lesson = site().lessons.get(slug)
    except Refused:
        return QuestionTexts(slug, step or "", {})
    title = lesson_told(lesson)["title"]
    section = lesson.prose.sections.get(step or "")
    if section is None:
        return QuestionTexts(title, step or "", {})
    translate = translating(lesson.context)
    heading = next(section.iter("h2"), None)
    choices = {
        item.get("data-choice"): heard(item, translate) for item in section.iter("li") if item.get("data-choice")
    }
    unsure = {UNSURE: spoken().words["lesson.unsure"]}
    return QuestionTexts(title, heard(heading, translate) if heading is not None else step or "", choices | unsure)


# Export and delete


@class_documents.get("/classes/<class_id>/export")
def export(class_id: str) -> Response:
    """Export the class as one JSON object, which is streamed room by room."""
    with _allowed(class_id, "export").storage() as store:
        head = {
            "quorumscope_class": EXPORT_VERSION,
            "class": site().classes.row(class_id),
            "log": [log_line(entry, "event") for entry in store.class_entries(class_id)],
            "replays": [{"id": run_id, "outline": msgspec.Raw(text)} for run_id, text in store.class_runs(class_id)],
        }
        exported = _exported(head, site().rooms, store.class_rooms(class_id))
    return _file(Response(exported, mimetype="application/json"), class_id, "class.json")


def _exported(head: dict[str, Any], logs: Rooms, rows: list[tuple[RoomRow, str, int]]) -> Iterator[bytes]:
    yield msgspec.json.encode(head)[:-1] + b',"rooms":['
    for place, (row, made_at, _) in enumerate(rows):
        log = [log_line(entry, "command") for entry in logs.log(row.id)[1]]
        exported = structs.asdict(row) | {"created_at": made_at, "log": log}
        if original := logs.originals(row.id):
            exported["original_log"] = original.decode()
        yield (b",\n" if place else b"\n") + msgspec.json.encode(exported)
        logs.yield_control()
    yield b"]}\n"


@class_documents.delete("/classes/<class_id>")
def delete(class_id: str) -> Response:
    """Permanently delete the class and everything in it."""
    _allowed(class_id, "delete").delete(class_id)
    return responses.json({"deleted": class_id})


# One student


@class_documents.get("/classes/<class_id>/members/<member>")
def export_student(class_id: str, member: str) -> Response:
    """Export everything that the class stores about a student."""
    with _allowed(class_id, "export").storage() as store:
        data = StudentData(read_log(store.class_entries(class_id)), member)
        rooms = [row.id for row, _, _ in store.class_rooms(class_id)]
    exported = data.export(class_id, ((room, site().rooms.log(room)[1]) for room in rooms))
    return _file(responses.json(exported), class_id, f"{member}.json")


@class_documents.delete("/classes/<class_id>/members/<member>")
def delete_student(class_id: str, member: str) -> Response:
    """Remove a student, and permanently delete their data. Results that the class has seen don't change."""
    classes, rooms = _allowed(class_id, "delete"), site().rooms
    steps = erase_student(classes.store, rooms.store, class_id, member)
    is_done = False
    while not is_done:
        with classes.storage():
            is_done = next(steps, True) is True
        rooms.yield_control()
    classes.reload(class_id)
    return responses.json({"deleted": member})


# Replays


@class_documents.post("/classes/<class_id>/replay")
def replay(class_id: str) -> Response:
    """Share a replay of the class cluster, without names."""
    with _allowed(class_id, "replay").storage() as store:
        log = read_log(store.class_entries(class_id))
    moments, names, sharing = outline(log).moments, NameFilter(log), Sharing(site().rooms)
    recordings = {room_id: new_id(class_id) for room_id in dict.fromkeys(moment.room for moment in moments)}
    for room_id, recording in recordings.items():
        row, entries = site().rooms.log(room_id)
        row = structs.replace(detached(row), class_id=class_id)
        sharing.seal(recording, row, [names.entry(entry) for entry in entries])
        site().rooms.yield_control()
    public = Outline(1, [structs.replace(moment, room=recordings[moment.room]) for moment in moments])
    run_id = new_id(class_id)
    with site().classes.storage() as store:
        # The class may have been deleted while the replay was made.
        site().classes.row(class_id)
        store.keep_class_run(run_id, class_id, msgspec.json.encode(public).decode())
    return responses.json({"id": run_id})


def _allowed(class_id: str, action: str) -> Classes:
    """Return the classes if the request's access token allows this for the class. Raises Refused."""
    allowed = access()
    if allowed.class_id != class_id:
        raise Refused("bad_key", "key")
    site().classes.allow(allowed, action)
    return site().classes


def _file(response: Response, class_id: str, kind: str) -> Response:
    response.headers.set("Content-Disposition", "attachment", filename=f"class-{class_id}-{kind}")
    return response
