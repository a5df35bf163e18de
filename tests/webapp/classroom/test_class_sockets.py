"""Members of a class join, leave, move between clusters, and always see the current state."""

import csv
import io
import threading
from collections import Counter
from collections.abc import Callable

from tests.support.classroom import Class, Person, call, code_of, new_class
from tests.support.server import Server
from webapp.lessons.lesson import built_in

Make = Callable[..., Person]


def members(one: Class, count: int) -> list[str]:
    return [one.join(f"Student {number}") for number in range(1, count + 1)]


def at_once(acts: list[Callable[[], object]]) -> None:
    """Run all functions at the same time."""
    threads = [threading.Thread(target=act) for act in acts]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(30)
        assert not thread.is_alive()


def test_two_tabs_are_one_member(server: Server, person: Make) -> None:
    one = new_class(server)
    owner, token = person(one.token), one.join("Anna")
    tabs = [person(token), person(token)]
    owner.until(lambda: [row["here"] for row in owner.rows] == [True])
    owner.until(lambda: (owner.view["members"], owner.view["here"]) == (1, 1))
    tabs[0].does("raise_hand", up=True)
    tabs[1].until(lambda: tabs[1].own["hand"])
    tabs[0].close()
    tabs[1].does("raise_hand", up=False)
    owner.until(lambda: [(row["here"], row["hand"]) for row in owner.rows] == [(True, None)])
    tabs[1].close()
    owner.until(lambda: [row["here"] for row in owner.rows] == [False])
    owner.until(lambda: (owner.view["members"], owner.view["here"]) == (1, 0))
    again = person(token)
    owner.until(lambda: [row["here"] for row in owner.rows] == [True])
    assert again.own["name"] == "Anna"


def test_latecomers_see_the_current_state(server: Server, person: Make) -> None:
    one = new_class(server)
    owner = person(one.token)
    stage = owner.view["stage"]
    owner.does("share_view", at_us=1500, kind="node", id="n2")
    owner.does("ask_question", question="Which value?", choices=["old", "new"])
    owner.does("pause_students", on=True)
    owner.does("send_comment", text="Welcome")
    late = person(one.join("Anna"))
    late.until(lambda: bool(late.teacher_views))
    assert (late.teacher_views[-1]["room"], late.teacher_views[-1]["view"]["at_us"]) == (stage, 1500)
    assert (late.view["paused"], late.view["poll"]["question"]) == (True, "Which value?")
    assert (late.own["mode"], late.own["room"], late.own["answer"]) == ("watch", stage, None)
    # Latecomers don't get earlier messages to the class.
    assert late.own["comment"] is None
    late.does("answer_question", poll="q1", choice=1)
    again = person(one.token)
    again.until(lambda: bool(again.rows))
    assert (again.view["poll"]["answers"], again.view["poll"]["tally"]) == (1, None)
    assert again.rows[0]["answered"]


def test_only_the_teacher_sees_the_roster(server: Server, person: Make) -> None:
    one = new_class(server)
    owner, anna, ben = person(one.token), person(one.join("Anna")), person(one.join("Ben"))
    viewer = person(str(owner.does("invite", link="viewer")["token"]))
    owner.until(lambda: len(owner.rows) == 2)
    owner.does("send_comment", text="Well done", member="m1")
    anna.until(lambda: anna.own["comment"] is not None)
    for other in (anna, ben, viewer):
        assert other.rows == []
    assert ben.own["comment"] is None
    assert "Anna" not in str([ben.view, ben.own, viewer.view, viewer.own])


def test_thirty_students_in_two_groups_each_have_a_client(server: Server, person: Make) -> None:
    one = new_class(server)
    owner = person(one.token)
    students = [person(token) for token in members(one, 30)]
    owner.mode("together", groups=2)
    for student in students:
        student.until(lambda student=student: student.own["mode"] == "together")
    at_once([student.takes_place for student in students])
    # The list may still be from before the change.
    owner.until(lambda: sum(row["group"] is not None for row in owner.rows) == 30)
    sizes = Counter(row["group"] for row in owner.rows)
    assert sizes == {1: 15, 2: 15}
    assert len({(row["room"], row["client"]) for row in owner.rows}) == 30
    assert len({row["room"] for row in owner.rows}) == 2
    assert owner.view["stage"] not in {row["room"] for row in owner.rows}
    # A latecomer joins the smallest group. A removed student's client becomes free.
    freed = next(row for row in owner.rows if row["id"] == "m7")
    owner.does("remove_member", member="m7")
    owner.does("set_waiting_room", on=False)
    late = person(one.join("Late"))
    late.takes_place()
    assert (late.own["group"], late.own["client"]) == (freed["group"], freed["client"])
    mine = students[0].command("write", client=students[0].own["client"], key="x", value="mine")
    assert mine["accepted"]
    theirs = next(row["client"] for row in owner.rows if row["client"] != students[0].own["client"])
    assert code_of(students[0].command("read", client=theirs, key="x")) == "not_your_client"


def test_if_there_are_too_few_clients_students_share_them_evenly(server: Server, person: Make) -> None:
    one = new_class(server)
    owner = person(one.token)
    owner.mode("together")
    for token in members(one, 29):
        person(token).does("request_place")
    owner.until(lambda: sum(row["room"] is not None for row in owner.rows) == 29)
    shared = Counter(row["client"] for row in owner.rows)
    assert len(shared) == 26
    assert sorted(shared.values())[-4:] == [1, 2, 2, 2]


def test_two_tabs_that_ask_together_get_one_copy(server: Server, person: Make) -> None:
    one = new_class(server)
    owner, token = person(one.token), one.join("Anna")
    tabs = [person(token) for _ in range(4)]
    owner.mode("solo")
    at_once([lambda tab=tab: tab.does("request_place") for tab in tabs])
    for tab in tabs:
        tab.until(lambda tab=tab: tab.own["room"] is not None)
    assert len({tab.own["room"] for tab in tabs}) == 1
    owner.until(lambda: [row["copy"] for row in owner.rows] == [tabs[0].own["room"]])


def test_copies_start_from_the_moment_of_the_switch(server: Server, person: Make) -> None:
    one = new_class(server)
    owner = person(one.token)
    owner.join(owner.view["stage"])
    owner.do("pause")
    owner.do("crash", node="n1")
    owner.mode("solo")
    early = person(one.join("Early"))
    early.takes_place()
    owner.do("crash", node="n2")
    late = person(one.join("Late"))
    late.takes_place()
    for student in (early, late):
        down = [key[1] for key, fields in student.world().items() if key[0] == "node" and fields["status"] == "down"]
        assert down == ["n1"]
    # Copies keep their changes while the class watches.
    late.do("crash", node="n3")
    copy = late.own["room"]
    owner.mode("watch")
    late.until(lambda: late.own["mode"] == "watch")
    assert code_of(late.command("crash", node="n4")) == "watch_only"
    owner.mode("solo", fresh=False)
    late.until(lambda: late.own["mode"] == "solo")
    assert late.own["room"] == copy
    owner.mode("watch")
    owner.mode("solo", fresh=True)
    late.until(lambda: late.own["mode"] == "solo" and late.own["room"] is None)


def places(owner: Person) -> set[tuple[str, str]]:
    return {(row["id"], row["room"]) for row in owner.rows}


def test_the_mode_can_change_while_students_are_being_placed(server: Server, person: Make) -> None:
    one = new_class(server)
    owner = person(one.token)
    students = [person(token) for token in members(one, 12)]

    def switch() -> None:
        for mode, groups in (("solo", 1), ("together", 3), ("solo", 1), ("watch", 1), ("together", 2)):
            owner.does("set_mode", mode=mode, groups=groups)

    def ask(student: Person) -> None:
        for _ in range(6):
            student.does("request_place")

    at_once([switch, *(lambda student=student: ask(student) for student in students)])
    for student in students:
        student.does("request_place")
    # Older messages may still arrive.
    owner.until(lambda: {row["group"] for row in owner.rows} == {1, 2} and all(row["client"] for row in owner.rows))
    for student in students:
        student.until(lambda student=student: (student.own["member"], student.own["room"]) in places(owner))
        student.join(student.own["room"])
    assert Counter(row["group"] for row in owner.rows) == {1: 6, 2: 6}
    assert len({(row["room"], row["client"]) for row in owner.rows}) == 12


def test_the_class_follows_the_teacher_to_a_branch(server: Server, person: Make) -> None:
    one = new_class(server)
    owner, student = person(one.token), person(one.join("Anna"))
    stage = owner.join(owner.view["stage"])["room"]
    owner.do("pause")
    student.join(stage)
    assert code_of(student.ask("fork", {"at_us": 0})) == "teachers_only"
    branch = owner.enter("fork", at_us=0, command={"type": "crash", "node": "n1"})["room"]
    student.until(lambda: student.own["room"] == branch)
    student.join(branch)
    owner.join(stage)
    student.until(lambda: student.own["room"] == stage)
    # When the teacher looks at a copy, the class doesn't follow.
    owner.mode("solo")
    copy = student.takes_place()
    owner.join(copy)
    assert owner.enter("fork", at_us=0)["room"] != copy
    owner.does("rename_class", title="Copies")
    student.until(lambda: student.view["title"] == "Copies")
    assert (student.view["stage"], student.own["room"]) == (stage, copy)
    # It does if the teacher shows the copy to the class.
    owner.does("set_stage", room=copy)
    student.until(lambda: student.view["stage"] == copy)
    assert student.own["room"] == copy


def test_after_the_end_the_class_cluster_stays_the_same(server: Server, person: Make) -> None:
    one = new_class(server)
    owner = person(one.token)
    stage = owner.join(owner.view["stage"])["room"]
    owner.does("end_class")
    assert owner.enter("fork", at_us=0)["room"] != stage
    assert person(one.token).view["stage"] == stage


def test_students_keep_their_client_in_the_next_class_cluster(server: Server, person: Make) -> None:
    one = new_class(server)
    owner = person(one.token)
    students = [person(token) for token in members(one, 4)]
    owner.join(owner.view["stage"])
    owner.do("pause")
    owner.mode("together")
    for student in students:
        student.takes_place()
    before = [student.own["client"] for student in students]
    assert before == ["A", "B", "C", "D"]
    branch = owner.enter("fork", at_us=10_000_000)["room"]
    for student in reversed(students):
        student.until(lambda student=student: student.own["room"] is None)
        assert student.takes_place() == branch
    assert [student.own["client"] for student in students] == before


def test_students_who_change_the_past_of_their_copy_continue_in_a_branch(server: Server, person: Make) -> None:
    one = new_class(server)
    owner, token = person(one.token), one.join("Anna")
    student, other_tab = person(token), person(token)
    stage = owner.view["stage"]
    owner.mode("solo")
    copy = student.takes_place()
    other_tab.join(copy)
    branch = student.enter("fork", at_us=0, command={"type": "crash", "node": "n1"})["room"]
    other_tab.until(lambda: other_tab.own["room"] == branch)
    owner.until(lambda: [row["copy"] for row in owner.rows] == [branch])
    # Students can look at the class cluster without losing their copy, but they can't change it.
    student.join(stage)
    assert code_of(student.command("crash", node="n2")) == "not_your_room"
    other_tab.does("change_name", name="Anne")
    student.until(lambda: student.own["name"] == "Anne")
    assert student.own["room"] == branch
    student.join(copy)
    student.until(lambda: student.own["room"] == copy)
    assert owner.view["stage"] == stage


def test_names_and_locks(server: Server, person: Make) -> None:
    one = new_class(server)
    owner = person(one.token)
    student = person(one.join("Anna"))

    def joins(name: str) -> str:
        answer = call(server, "POST", f"classes/{one.id}/members", {"code": one.code, "name": name})
        return "" if answer.status == 200 else str(answer.error["code"])

    assert joins("anna") == "name_taken"
    assert joins("\u202eannA") == "hidden_text"
    owner.does("rename_member", member="m1", name="Zoe")
    student.until(lambda: student.own["name"] == "Zoe")
    assert joins("Anna") == ""
    assert student.refused("change_name", name="ANNA") == "name_taken"
    owner.does("lock_class", on=True)
    assert joins("Ben") == "class_locked"
    owner.does("lock_class", on=False)
    assert joins("Ben") == ""
    owner.does("end_class")
    assert joins("Cleo") == "unknown_code"
    owner.until(lambda: owner.view["ended"] and owner.view["code"] == "")


def test_a_class_with_a_question_from_a_lesson(server: Server, person: Make) -> None:
    one = new_class(server)
    owner, student = person(one.token), person(one.join("Anna"))
    owner.does("go_to_step", slug="one-leader")
    student.until(lambda: student.view["slug"] == "one-leader")
    assert owner.refused("go_to_step", slug="one-leader", step="none") == "unknown_step"
    assert owner.refused("go_to_step", slug="no-such-lesson") == "unknown_lesson"
    student.does("report_progress", slug="one-leader", place=1, reached=2)
    owner.until(lambda: [(row["place"], row["reached"]) for row in owner.rows] == [(1, 2)])
    assert owner.rows[0]["steps"] > 2
    assert student.refused("report_progress", slug="one-leader", place=100, reached=0) == "unknown_step"
    owner.does("go_to_step")
    student.until(lambda: student.view["slug"] is None)


def test_progress_needs_a_lesson_that_has_begun_and_cannot_be_taken_back(server: Server, person: Make) -> None:
    one = new_class(server)
    owner, anna, ben = person(one.token), person(one.join("Anna")), person(one.join("Ben"))
    last = len(built_in().get("one-leader").experiment.steps) - 1
    end = {"slug": "one-leader", "place": last, "reached": last}
    owner.does("go_to_step", slug="five-masters")
    assert anna.refused("report_progress", **end, finished=True) == "lesson_not_begun"
    owner.does("go_to_step", slug="one-leader")
    assert anna.refused("report_progress", slug="one-leader", place=0, reached=0, finished=True) == "invalid"
    anna.does("report_progress", **end, watched=True)
    ben.does("report_progress", **end, finished=True)
    ben.does("report_progress", slug="one-leader", place=0, reached=0, watched=True)
    # A report can arrive late.
    owner.does("go_to_step")
    anna.does("report_progress", **end, finished=True)
    table = call(server, "GET", f"classes/{one.id}/report.csv", token=one.token).content.decode("utf-8-sig")
    ends = (": step reached", ": finished", ": watched solution")
    rows = [[cell for name, cell in row.items() if name.endswith(ends)] for row in csv.DictReader(io.StringIO(table))]
    assert rows == [[str(last + 1), "1", "1"], [str(last + 1), "1", "0"]]
