"""A class arrives from Moodle at the same moment. How long does the last student wait, and how often is Moodle read?

The course has seven chapters, and the test platform takes a while for each answer of its services. All students are
new, and come from one address to a server with its default limits. They do that twice, in two courses: before all
deadlines, and after them, when the server also sends zeros. A student is in once they have their assignments.
"""

import argparse
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import requests
from flask import request

from tests.bench.measuring import cores, serving, table
from tests.support.classroom import Class, new_class
from tests.support.lti import launch, register, teacher_page
from tests.support.moodle import Moodle
from tests.support.moodle.model import EDIT_COLUMNS, GRADE_SYNC, READ_MEMBERS, Activity, Tool, User
from tests.support.server import Server, until
from tests.support.services import free_port
from webapp.classroom.model.chapters import BUILT_IN

CHAPTERS = 7
WITHIN_S = 5
READS_MAX = 40
# Long enough for the teacher's reading to be too old.
PAUSE_S = 4
HEADS = ["deadlines", "students", "in", "median, s", "last, s", "reading requests", "access tokens", "scores"]


def prepare(server: Server, moodle: Moodle, tool: Tool, is_over: bool) -> tuple[Class, list[Activity]]:
    """Return a class that's connected to a new course, and the activities of its chapters."""
    known = new_class(server)
    chapters = [*BUILT_IN][:CHAPTERS]
    while len(chapters) < CHAPTERS:
        items = [{"kind": "lesson", "name": "sleeping-node"}]
        chapters.append(known.ask("POST", "chapters", {"quorumscope_chapter": 1, "title": "Own", "items": items})["id"])
    for chapter in chapters:
        known.do("assign", chapter=chapter, due_ms=1 if is_over else 2**42)

    course = moodle.add_course("Databases")
    page = teacher_page(launch(moodle, moodle.deep_linking_claims(moodle.teacher, course, tool)))
    activities = moodle.save_deep_link(course, tool, page.connect(known.token).pick(*chapters))
    until(lambda: not known.ask("GET", "gradebook")["is_checking"])
    return known, activities


def arrive(server: Server, moodle: Moodle, tool: Tool, count: int, is_over: bool) -> list[object]:
    """Let new students launch together, and return a row of the table."""
    known, activities = prepare(server, moodle, tool, is_over)
    students = [moodle.add_user(f"Student {number}") for number in range(count)]
    for student in students:
        moodle.enroll(activities[0].course, student)
    time.sleep(PAUSE_S)

    def enter(student: User) -> float | None:
        """Return how long a student took, or None if they were sent away."""
        answer = launch(moodle, moodle.claims(student, activities[int(student.id) % len(activities)]))
        if answer.status_code != 303:
            return None
        token = answer.headers["Location"].split("#student=")[1]
        address = f"{server.address}classes/{known.id}/assignments"
        sheet = requests.get(address, headers={"Authorization": f"Bearer {token}"}).json()
        return time.monotonic() - began_s if len(sheet.get("assignments", ())) == CHAPTERS else None

    moodle.exchanges.clear()
    began_s = time.monotonic()
    with ThreadPoolExecutor(count) as pool:
        waits_s = sorted(wait_s for wait_s in pool.map(enter, students) if wait_s is not None)
    exchanges = list(moodle.exchanges)

    reads = sum(exchange.method == "GET" and "services.php" in exchange.path for exchange in exchanges)
    tokens = sum(exchange.path.endswith("token.php") for exchange in exchanges)
    times_s = [round(waits_s[place], 1) if waits_s else "" for place in (len(waits_s) // 2, -1)]
    return ["passed" if is_over else "ahead", count, len(waits_s), *times_s, reads, tokens, len(moodle.scores)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--students", type=int, default=100)
    parser.add_argument("--answer-ms", type=int, default=60, help="how long the platform takes for each answer")
    parser.add_argument("--short", action="store_true", help="only check that the benchmark works")
    args = parser.parse_args()
    count = 10 if args.short else args.students

    def answer_slowly() -> None:
        if "services.php" in request.path or request.path.endswith(("token.php", "certs.php")):
            time.sleep(args.answer_ms / 1_000)

    port = free_port()
    with tempfile.TemporaryDirectory() as folder, Moodle() as moodle:
        moodle.intercept = answer_slowly
        tool = moodle.add_tool(f"http://127.0.0.1:{port}")
        tool.scopes = (*GRADE_SYNC, EDIT_COLUMNS, READ_MEMBERS)
        settings = register(Path(folder), moodle.settings(tool))
        with serving(Path(folder) / "data", PORT=str(port), **settings) as server:
            rows = [arrive(server, moodle, tool, count, is_over) for is_over in (False, True)]

    print(table(HEADS, rows))
    print(f"The aim is {WITHIN_S} s, and {READS_MAX} reading requests; {cores()}.")
    if any(row[2] != count for row in rows):
        sys.exit("Some students were sent away.")


if __name__ == "__main__":
    main()
