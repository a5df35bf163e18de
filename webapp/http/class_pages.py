"""Pages for classes, and the HTTP requests to start and join one."""

import json
from io import BytesIO
from typing import Annotated, Any, TypeAlias

import segno
from flask import Blueprint, Response, request
from msgspec import Meta, Struct, convert

from engine import SCENARIOS
from engine.commands import Read, Write
from engine.outcomes import Refused
from webapp import jobs
from webapp.classroom import commands
from webapp.classroom.codes import as_typed
from webapp.classroom.commands import NAME_MAX, TITLE_MAX
from webapp.classroom.plan import ClassPlan
from webapp.classroom.preparation import checked
from webapp.classroom.waiting_room import MustWait
from webapp.http import responses
from webapp.http.account_classes import start_class
from webapp.http.lesson_pages import lesson_boot, lesson_told
from webapp.http.request_context import body, site
from webapp.http.room_pages import page, sandbox_boot
from webapp.http.room_pages import refused as refused_page
from webapp.http.security import address
from webapp.http.sessions import signed_in, with_account
from webapp.limits.long_work import visitor
from webapp.paths import TEMPLATES
from webapp.rooms.prepared_cluster import ClusterDescription, PreparedCluster

class_pages = Blueprint("classes", __name__)

EXAMPLE_PLAN = TEMPLATES / "class" / "example.plan.json"

# Show at most this much of a code in the URL, which can contain anything.
CODE_SHOWN_MAX = 12

# The longest texts, and the most choices and groups, for the forms.
LIMITS = {
    "title": TITLE_MAX,
    "name": NAME_MAX,
    "question": commands.QUESTION_MAX,
    "choice": commands.CHOICE_MAX,
    "choices": commands.CHOICES_MAX,
    "answer": commands.ANSWER_MAX,
    "comment": commands.COMMENT_MAX,
    "groups": commands.GROUPS_MAX,
}

Code: TypeAlias = Annotated[str, Meta(max_length=40)]


class StartClass(Struct, frozen=True, forbid_unknown_fields=True):
    """A request to start a class, with a ``scenario`` or a copy of a ``room``."""

    title: Annotated[str, Meta(max_length=4 * TITLE_MAX)]
    scenario: Annotated[str, Meta(max_length=64)] = next(iter(SCENARIOS))
    room: commands.RoomId | None = None
    plan: ClassPlan | None = None


class FindClass(Struct, frozen=True, forbid_unknown_fields=True):
    """A request to find a class by its join code."""

    code: Code


class JoinClass(Struct, frozen=True, forbid_unknown_fields=True):
    """A request to join a class. See ``admission.join``."""

    code: Code
    name: Annotated[str, Meta(max_length=4 * NAME_MAX)]
    returning: bool = False
    ticket: Annotated[str, Meta(max_length=40)] = ""


@class_pages.errorhandler(Refused)
def refused(error: Refused) -> Any:
    return refused_page(error) if "text/html" in request.accept_mimetypes.values() else responses.refusal(error)


@class_pages.errorhandler(MustWait)
def waiting(wait: MustWait) -> tuple[Response, int]:
    return responses.json({"ticket": wait.ticket, "number": wait.number}), 202


# Pages. They don't check access, because only the page's script has the access token.


@class_pages.get("/teach")
def mine() -> str:
    """List the plans, classes, and sandboxes that this browser knows."""
    example = json.loads(EXAMPLE_PLAN.read_bytes())
    return page("teach.html", "js/classroom/teach_page.js", with_account({"title_max": TITLE_MAX, "example": example}))


@class_pages.get("/teach/<class_id>")
@class_pages.get("/teach/<class_id>/lesson/<slug>")
def teach(class_id: str, slug: str | None = None) -> str:
    """Show the teacher's page, with or without a lesson."""
    return _class("class/teacher.html", "js/classroom/teacher_page.js", class_id, slug)


@class_pages.get("/class/<class_id>")
@class_pages.get("/class/<class_id>/lesson/<slug>")
def attend(class_id: str, slug: str | None = None) -> str:
    """Show the student's page, with or without a lesson."""
    return _class("class/student.html", "js/classroom/student_page.js", class_id, slug)


@class_pages.get("/class/<class_id>/board")
def board(class_id: str) -> str:
    """Show the page for the projector."""
    return _class("class/board.html", "js/classroom/board_page.js", class_id, None)


@class_pages.get("/join")
@class_pages.get("/join/<code>")
def join(code: str = "") -> str:
    typed = as_typed(code)[:CODE_SHOWN_MAX]
    return page("join.html", "js/classroom/join_page.js", {"code": typed, "name_max": NAME_MAX}, code=typed)


@class_pages.get("/join/<code>/qr.svg")
def qr(code: str) -> Response:
    """Return the join link as a QR code."""
    join_at = address("classes.join", code=as_typed(code)[:CODE_SHOWN_MAX])
    drawn = BytesIO()
    segno.make(join_at, error="m", micro=False).save(
        drawn, kind="svg", border=2, xmldecl=False, svgns=True, omitsize=True, light="#fff", title=join_at
    )
    return Response(drawn.getvalue(), mimetype="image/svg+xml")


# Requests


@class_pages.post("/classes")
def create() -> Response:
    """Start a class. Returns its ID, join code, owner's access token, and account if there is one."""
    asked = body(StartClass)
    if asked.scenario not in SCENARIOS:
        raise Refused("unknown_scenario", "scenario")
    row, token = start_class(asked.title, asked.scenario, asked.room, asked.plan and checked_plan(asked.plan))
    told = {"class_id": row.id, "code": row.code, "key": token}
    account = signed_in()
    return responses.json(told if account is None else told | {"account": account.id})


@class_pages.post("/classes/find")
def find() -> Response:
    """Return the ID of the class with this join code. Any worker can answer; joining needs the class's own worker."""
    asked = body(FindClass)
    with site().limits.in_turn():
        return responses.json({"class_id": site().classes.by_code(asked.code)})


@class_pages.post("/classes/<class_id>/members")
def become_a_member(class_id: str) -> Response:
    """Join the class. Returns the student's access token."""
    asked = body(JoinClass)
    with site().limits.in_turn():
        if site().classes.by_code(asked.code) != class_id:
            raise Refused("unknown_code", "code")
        class_id, token = site().classes.join(asked.code, asked.name, asked.returning, asked.ticket)
    return responses.json({"class_id": class_id, "key": token})


def checked_plan(plan: ClassPlan) -> ClassPlan:
    return checked(plan, lambda slug: site().lessons.get(slug).experiment, described, site().rooms.yield_control)


def described(cluster: PreparedCluster, action: Read | Write | None = None) -> ClusterDescription:
    """Replay a cluster of a plan in a job. Raises Refused."""
    answer = site().pool.result(lambda: jobs.DescribeCluster(cluster, action), visitor.get(), is_short=True)
    return convert(answer["description"], ClusterDescription)


def _class(template: str, entry: str, class_id: str, slug: str | None) -> str:
    """Render a page of a class. Raises Refused: unknown_class or unknown_lesson."""
    site().classes.row(class_id)
    lesson = None if slug is None else site().lessons.get(slug)
    boot = sandbox_boot(scenario=None) | {
        "class_id": class_id,
        "audience": site().relay is not None,
        "limits": LIMITS,
        "lessons": [lesson_told(one) | {"first": one.experiment.steps[0].id} for one in site().lessons],
    }
    # Students get the feedback to a prediction when the class has moved on.
    told = {} if lesson is None else lesson_boot(lesson, feedback=not template.endswith("student.html"))
    return page(template, entry, boot | told.pop("boot", {}), class_id=class_id, **told)
