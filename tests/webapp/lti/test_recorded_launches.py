"""Every launch that the real Moodle sent gets the right page."""

import json
import re
from collections.abc import Iterator

import pytest

from tests.support.campus import ADDRESS, Campus, open_campus
from tests.support.classroom import chapter_of
from tests.support.gradebook_oracle import KnownClass
from tests.support.lti_teacher import TeacherPage
from tests.support.moodle.model import RECORDED, Json

pytestmark = pytest.mark.slow

# In this order. Each has a student's address, or some text of the page.
MANUAL = {
    "student": "/class/exampleClass/frame?chapter=replication",
    "teacher": "0 of 1 finished",
    "non_editing_teacher": "“Databases” is connected to a class",
    "administrator": "“Databases” is connected to a class",
    "teacher_switched_to_student": "This is a preview of what students get",
    "student_in_a_new_window": "/class/exampleClass?chapter=replication",
    "student_in_an_original_activity": "/class/exampleClass/frame?chapter=c2",
    "student_in_its_duplicate": "/class/exampleClass/frame?chapter=c2",
    "teacher_after_course_copy": "Choose a class for “Databases, next term”",
}
DYNAMIC = {
    "student": "/class/exampleClass/frame?chapter=quorums",
    "teacher": "0 of 1 finished",
    "deep_linking": "Pick chapters",
    "student_in_an_activity_without_a_grade": "/class/exampleClass/frame?chapter=scale",
    "teacher_after_course_copy": "Choose a class for “Databases, next term”",
    "student_after_course_copy": "Your teacher hasn’t set up this course yet.",
    "teacher_after_restore_as_a_new_course": "Choose a class for “Databases, next term copy 1”",
    "teacher_after_restore_into_an_existing_course": "Choose a class for “Databases, merged”",
    "teacher_after_import": "Choose a class for “Databases, imported”",
    "teacher_after_course_reset": "Has a new term started in “Databases”?",
}


@pytest.fixture
def campus() -> Iterator[Campus]:
    with open_campus() as campus:
        campus.register_by_hand("manualClientId0")
        campus.register_by_address("dynamicClientId")
        yield campus


def replay(known: KnownClass, launch: Json) -> TeacherPage:
    """Launch with the recorded claims. Only the hosts, the class's ID, the times, and the nonce are new."""
    claims = {name: value for name, value in launch["claims"].items() if name not in ("iat", "exp", "nonce")}
    text = json.dumps(known.campus.moodle.localized(claims)).replace("exampleClass", known.id)
    return known.campus.page(json.loads(re.sub(r"https://(quorum|tool)\.example\.org", ADDRESS, text)))


@pytest.mark.parametrize(
    ("tool", "pages", "students"),
    [("manual", MANUAL, ["Dev Test", "Fay Test", "Visitor Test"]), ("dynamic", DYNAMIC, ["Dev Test"])],
    ids=["manual", "dynamic"],
)
def test_each_launch_gets_its_page(campus: Campus, tool: str, pages: dict[str, str], students: list[str]) -> None:
    launches = dict(RECORDED[f"launches_of_the_{tool}_tool"])
    if tool == "dynamic":
        launches["deep_linking"] = {"claims": RECORDED["deep_linking"]["request_claims"]}
    assert pages.keys() == launches.keys()

    known = KnownClass.create(campus)
    for _ in ("c1", "c2"):
        known.ask("POST", "chapters", chapter_of({"kind": "lesson", "name": "sleeping-node"}))
    for chapter in ("replication", "quorums", "scale", "c2"):
        known.assign(chapter, in_s=3_600)
    assert "hasn’t set up this course" in replay(known, launches["student"]).text
    replay(known, launches["teacher"]).connect(known.token)

    for name, expected in pages.items():
        page = replay(known, launches[name])
        if expected.startswith("/"):
            assert page.response.location.startswith(f"{expected.replace('exampleClass', known.id)}#student="), name
            continue
        assert expected in page.text.partition("<main")[2], name
        ancestors = page.response.content_security_policy.frame_ancestors
        assert ancestors is None or campus.moodle.url in ancestors.split(), name
        assert ("#teacher=" in page.text) == (name in ("teacher", "deep_linking")), name
        offered = [known.id] if name.startswith("teacher_after") else []
        assert page.offers("use") == page.offers("plan_term") == offered, name
    assert [student["name"] for student in known.ask("GET", "results")["students"]] == students
