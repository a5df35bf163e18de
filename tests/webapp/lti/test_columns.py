"""Which of Moodle's columns a class writes to, after teachers have changed their activities."""

from collections.abc import Iterator

import pytest

from tests.support.campus import Campus, open_campus
from tests.support.gradebook_oracle import KnownClass
from tests.support.moodle import Moodle
from tests.support.moodle.model import SPEC
from webapp.classroom.model import events
from webapp.classroom.registry import Classes

pytestmark = pytest.mark.slow


@pytest.fixture
def campus() -> Iterator[Campus]:
    with open_campus() as campus:
        yield campus


def warnings_later(known: KnownClass) -> list[str]:
    """Let the next reading and the deadlines of the next minutes pass."""
    for _ in range(2):
        known.campus.now_s += 1_000
        known.campus.work()
    return [f"{note['reason']} {note['chapter']}" for note in known.ask("GET", "gradebook")["warnings"]]


def test_an_address_that_a_teacher_types_as_a_custom_parameter_gets_no_request(campus: Campus) -> None:
    moodle, tool, known = campus.moodle, campus.register_by_hand(), KnownClass.create(campus)
    known.assign("quorums", 60)
    victim = moodle.add_activity(moodle.course, tool, "Quorums", "quorums")
    assert victim.column
    course = moodle.add_course("Of another teacher")
    moodle.enroll(course, moodle.dev)
    ungraded = moodle.add_content_item(course, tool, {"custom": {"chapter": "quorums"}})
    campus.page(moodle.claims(moodle.teacher, ungraded)).connect(known.token)

    column = moodle.urls.column(victim.column)
    with Moodle() as stranger:
        fetched: list[None] = []
        stranger.intercept = lambda: fetched.append(None)
        detour = column.replace(".php/", f".php/{course.id}/lineitems/../../")
        elsewhere = moodle.urls.members(course, tool).replace(moodle.url, stranger.url)
        for url in (column, detour, elsewhere):
            claims = moodle.claims(moodle.dev, ungraded)
            claims[f"{SPEC}/lti-ags/claim/endpoint"]["lineitem"] = url
            claims[f"{SPEC}/lti-nrps/claim/namesroleservice"] = {"context_memberships_url": url}
            assert campus.launch(claims).status_code == 303
        warnings = warnings_later(known)
    assert (moodle.grade(victim, moodle.dev), fetched, warnings) == (None, [], ["no_column quorums"])
    assert campus.site[Classes].preload(known.id).state.platform.services.members is None


def test_a_column_follows_the_latest_change_of_its_activity(campus: Campus) -> None:
    moodle, tool, known = campus.moodle, campus.register_by_address(), KnownClass.create(campus)
    known.assign("quorums", 60)
    known.assign("replication", 86_400)
    page = campus.page(moodle.deep_linking_claims(moodle.teacher, moodle.course, tool)).connect(known.token)
    [activity] = moodle.save_deep_link(moodle.course, tool, page.pick("quorums"))
    campus.launch(moodle.claims(moodle.dev, activity))
    assert (warnings_later(known), moodle.grade(activity, moodle.dev)) == (["no_column replication"], 0)

    # The teacher clicks "Select content" again, and no one opens the activity.
    assert activity.column
    activity.custom["chapter"] = activity.column.resource_id = "replication"
    campus.restart()
    assert (warnings_later(known), moodle.grade(activity, moodle.dev)) == (["no_column quorums"], None)

    # A parameter that's typed by hand doesn't change the resource ID.
    activity.custom["chapter"] = "quorums"
    campus.launch(moodle.claims(moodle.dev, activity))
    assert (warnings_later(known), moodle.grade(activity, moodle.dev)) == (["no_column replication"], 0)


def test_two_classes_of_version_3_0_each_keep_to_their_own_columns(campus: Campus) -> None:
    moodle, tool = campus.moodle, campus.register_by_hand()
    course = events.PlatformCourse(moodle.url, tool.client_id, tool.id, moodle.course.id)
    first, second = KnownClass.create(campus), KnownClass.create(campus)
    activities = []
    for known in (first, second):
        known.assign("quorums", 86_400)
        campus.site[Classes].record(known.id, "teacher", [events.PlatformConnected(course, "Databases")])
        activities.append(moodle.add_activity(moodle.course, tool, "Quorums", f"{known.id}.quorums"))
    campus.restart()
    for activity in activities:
        campus.launch(moodle.claims(moodle.dev, activity))
    assert warnings_later(first) == warnings_later(second) == []

    moved = activities[0]
    moved.custom["chapter"] = f"{second.id}.quorums"
    campus.launch(moodle.claims(moodle.dev, moved))
    first.assign("quorums", 60)
    assert (warnings_later(first), warnings_later(second)) == (["no_column quorums"], ["two_columns quorums"])
    assert moodle.grade(moved, moodle.dev) is None
