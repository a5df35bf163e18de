"""The editor for plans, and its requests. The browser stores plans: the server only gets one when a class starts."""

import msgspec
from flask import Blueprint, Response

from engine.outcomes import Refused
from webapp.classroom.activities.kinds import KINDS
from webapp.classroom.commands import ITEMS_MAX, RoomId
from webapp.classroom.plan import NOTES_MAX, ClassPlan
from webapp.http import responses
from webapp.http.class_pages import LIMITS, checked_plan, described, refused
from webapp.http.lesson_pages import lesson_told
from webapp.http.request_context import body, let_see, site
from webapp.http.room_pages import page, sandbox_boot
from webapp.http.sessions import with_account
from webapp.rooms.branches import detached
from webapp.rooms.link_codec import pack
from webapp.rooms.prepared_cluster import PACKED_MAX, PreparedCluster

plan_pages = Blueprint("plans", __name__)
plan_pages.register_error_handler(Refused, refused)


class ClusterSource(PreparedCluster, frozen=True):
    """A cluster for a plan. It can also be the current state of a ``room``."""

    room: RoomId | None = None


@plan_pages.get("/plan")
def editor() -> str:
    boot = {
        "scenarios": sandbox_boot()["scenarios"],
        "lessons": [lesson_told(lesson) for lesson in site().lessons],
        "activities": {name: list(kind.variants) for name, kind in KINDS.items()},
        "limits": LIMITS | {"notes": NOTES_MAX, "items": ITEMS_MAX},
    }
    return page("plan.html", "js/classroom/plan_page.js", with_account(boot))


@plan_pages.post("/plan/check")
def check() -> Response:
    """Return the plan, or say what's wrong with it."""
    given = body(ClassPlan)
    checked_plan(given)
    return responses.json(given)


@plan_pages.post("/plan/cluster")
def describe_cluster() -> Response:
    """Replay a cluster. Return it in the form for a plan, with what a question can be about."""
    source, rooms = body(ClusterSource), site().rooms
    packed = source.packed
    if source.room is not None:
        with rooms.shares.turn():
            row, entries = rooms.log(source.room)
            let_see(row, "download")
            # The ID of a room lets anyone change it, and plans are shared.
            packed = pack(msgspec.structs.replace(detached(row), id="plan", class_id=None), entries)
        if packed is None or len(packed) > PACKED_MAX:
            raise Refused("large_cluster", "room")
    cluster = PreparedCluster(source.scenario, packed, source.before)
    return responses.json({"cluster": cluster} | msgspec.structs.asdict(described(cluster)))
