"""A class's page for teachers and for students, and their requests. Those need an access token, as in the classroom."""

from functools import partial
from typing import Any

from flask import Response
from msgspec import Struct

from engine.model.outcomes import Refused
from webapp.accounts.views import with_account
from webapp.assignments import answers, lectures, results
from webapp.assignments.hand_ins import HandIns, Proof, TicketWork, WorksheetWork
from webapp.assignments.question_clusters import QuestionClusters
from webapp.assignments.results import DecimalMark
from webapp.classroom.model.chapters import BUILT_IN, ExerciseItem
from webapp.classroom.model.state import ClassState, ReadState
from webapp.classroom.own_chapters.pictures import item_with_pictures
from webapp.classroom.registry import Classes
from webapp.classroom.views import (
    allowed,
    chapter_title,
    class_page,
    keep_private,
    listed_lectures,
    poll_texts,
    refused,
    titles,
    why_not_create,
)
from webapp.course.views import reviews
from webapp.i18n.languages import current_language
from webapp.rooms.registry import Rooms
from webapp.server.endpoints import Cost, costs
from webapp.server.feature import Feature
from webapp.server.http import responses
from webapp.server.http.responses import JsonResponse
from webapp.server.pieces import lazy
from webapp.server.requests import register_status
from webapp.server.site import Site, arguments, body, site

register_status(404, "not_assigned", "unknown_lecture", "unknown_poll")
register_status(403, "not_open")
register_status(409, "already_answered")

feature = Feature("assignments")
feature.after_request(keep_private)
feature.register_error_handler(Refused, refused)


class HandIn(Struct, frozen=True, forbid_unknown_fields=True):
    proof: Proof


class CsvArguments(Struct, frozen=True, forbid_unknown_fields=True):
    decimal: DecimalMark = "point"


@feature.setup
def _set_up(site: Site) -> None:
    site.add(HandIns(site[Classes], site[Classes].run_job, site.secret("questions")))
    site.add(QuestionClusters(site[Rooms], site.policy.anonymized, site.secret("recordings")))


# Students


@feature.get("/class/<class_id>")
def student_page(class_id: str) -> str:
    return class_page("assignments/assignments", class_id)


@feature.get("/class/<class_id>/questions/<chapter>")
def questions_page(class_id: str, chapter: str) -> str:
    return class_page("assignments/questions", class_id, {"chapter": chapter, "reviews": reviews()})


@feature.get("/classes/<class_id>/assignments")
def own_assignments(class_id: str) -> JsonResponse[answers.AssignmentSheet]:
    """Return a student's assignments, with the results that they may know."""
    access = allowed(class_id, "hand_in")
    classes = site()[Classes]
    # The first hand-in then needn't wait for a process to start.
    site().reserved_pool.warm()
    classroom = classes.read(class_id)
    now_ms = classes.wall_ms()
    state = classroom.state
    member = classroom.state.people.members[access.actor]
    claimed = state.people.claimed_by(member)
    describe = partial(_assigned_chapter, classes.reader(class_id), member.id, now_ms)
    return responses.large_json(
        answers.AssignmentSheet(
            title=state.title,
            name=member.name,
            student_id=member.student_id,
            is_unconfirmed=claimed is not None,
            can_confirm=claimed is not None and not claimed.was_link_replaced,
            claimants=[
                answers.StudentIdentity(other.id, other.name, other.joined_ms)
                for other in state.people.claimants(member)
            ],
            may_set_id=state.people.may_set_id(member),
            is_taught=classroom.is_taught,
            now_ms=now_ms,
            assignments=lazy(map(describe, list(state.coursework.chapters))),
            closed=_closed_chapters(state, member.id, now_ms),
            lectures=listed_lectures(classes.reader(class_id), member.id),
        )
    )


def _closed_chapters(state: ClassState, member_id: str, now_ms: int) -> list[answers.ClosedChapter]:
    closed = []
    for chapter, assignment in state.coursework.assignments.items():
        if not state.is_open(chapter, member_id, now_ms):
            will_open = state.is_open(chapter, member_id, assignment.opens_ms)
            closed.append(answers.ClosedChapter(chapter, assignment.opens_ms if will_open else None))
    return closed


def _assigned_chapter(
    read_state: ReadState, member_id: str, now_ms: int, chapter: str
) -> answers.AssignedChapter | None:
    state = read_state()
    if not state.is_open(chapter, member_id, now_ms):
        return None
    member = state.people.members[member_id]
    items = state.coursework.assigned(chapter)
    reasons = {key: results.why_no_point(state, member, chapter, item, now_ms) for key, item in items.items()}
    own_results = results.results(state, member, chapter, items, now_ms)

    def described(key: str) -> answers.AssignedItem:
        coursework = read_state().coursework
        item = coursework.known_items[chapter][key]
        title = titles().of_assigned(coursework, chapter, key, own_results[key].at_ms if key in own_results else None)
        return answers.AssignedItem(key, item.kind, title, item.path, item.is_graded, reasons[key])

    return answers.AssignedChapter(
        chapter=chapter,
        title=chapter_title(chapter, state.coursework.chapters[chapter]),
        due_ms=state.coursework.assignments[chapter].due_ms,
        items=lazy(map(described, list(items))),
        results=own_results,
    )


@feature.get("/classes/<class_id>/assignments/<chapter>/<key>")
def own_item(class_id: str, chapter: str, key: str) -> JsonResponse[answers.AssignedQuestion] | Response:
    """Return a student's question. Once they've made their ``choice``, the ``answer`` follows if they may see it.

    For an exercise, return the code that counts, so that they can continue on another device.
    """
    access = allowed(class_id, "hand_in")
    hand_ins = site()[HandIns]
    classes = site()[Classes]
    if isinstance(hand_ins.item(access, chapter, key), ExerciseItem):
        state = classes.state(class_id)
        decisive_code = results.decisive(state, state.people.members[access.actor], chapter, key)
        source = classes.with_code(class_id, decisive_code).answer if decisive_code else ""
        return Response(source, mimetype="text/plain")

    question, _seed = hand_ins.question(access, chapter, key)
    item = hand_ins.question_item(access, chapter, key)
    earlier = hand_ins.earlier(access, chapter, key)
    choice = earlier[0].answer if earlier else None
    state = classes.state(class_id)
    now_ms = classes.wall_ms()
    is_shown = choice is not None and not results.is_hidden(state, chapter, item, now_ms)
    answer = question["answer"] if is_shown else None
    return JsonResponse(
        answers.AssignedQuestion(
            card=question["card"],
            text=item.title,
            picture=item_with_pictures(item, classes.pictures(class_id)).picture,
            choice=choice,
            answer=answer,
            notes=question["notes"],
            why_no_point=results.why_no_point(state, state.people.members[access.actor], chapter, item, now_ms),
        )
    )


@feature.post("/classes/<class_id>/assignments/<chapter>/<key>")
def hand_in(class_id: str, chapter: str, key: str) -> JsonResponse[answers.HandInReceipt]:
    """Hand in a proof for an item."""
    access = allowed(class_id, "hand_in")
    classes = site()[Classes]
    stored = site()[HandIns].hand_in(access, chapter, key, body(HandIn).proof)
    state = classes.state(class_id)
    member = state.people.members[access.actor]
    item_results = results.results(state, member, chapter, state.coursework.assigned(chapter), classes.wall_ms())
    return JsonResponse(answers.HandInReceipt(stored.receipt if stored else None, item_results.get(key)))


@feature.post("/classes/<class_id>/worksheets/<chapter>/<key>")
@costs(Cost.LONG)
def own_worksheet(class_id: str, chapter: str, key: str) -> JsonResponse[answers.AssignedWorksheet]:
    """Judge a student's taps in a question that's worked by hand. The tap that decides it is a hand-in."""
    access = allowed(class_id, "hand_in")
    hand_ins = site()[HandIns]
    classes = site()[Classes]
    view = hand_ins.worksheet(access, chapter, key, body(WorksheetWork).taps)
    state = classes.state(class_id)
    item = hand_ins.item(access, chapter, key)
    lateness = results.why_no_point(state, state.people.members[access.actor], chapter, item, classes.wall_ms())
    return JsonResponse(answers.AssignedWorksheet(view, lateness))


@feature.post("/classes/<class_id>/tickets/<chapter>/<key>")
def own_ticket(class_id: str, chapter: str, key: str) -> JsonResponse[answers.AssignedTicket]:
    """Replay a student's lines in one of their tickets. Its drill is a hand-in."""
    access = allowed(class_id, "hand_in")
    return JsonResponse(site()[HandIns].ticket(access, chapter, key, body(TicketWork)))


@feature.post("/classes/<class_id>/solutions/<key>")
def solve(class_id: str, key: str) -> JsonResponse[answers.JudgedSolution]:
    """Hand in a solution from the course or the live class."""
    access = allowed(class_id, "hand_in")
    stored = site()[HandIns].solve(access, key, body(HandIn).proof)
    state = site()[Classes].state(class_id)
    member = state.people.members[access.actor]

    # The item can be in several assignments, each with its own deadline.
    item_results: list[results.ItemResult] = []
    for chapter, items in results.assigned(state).items():
        if key in items and state.is_open(chapter, member.id, site()[Classes].wall_ms()):
            item_results += results.results(state, member, chapter, {key: items[key]}).values()
    best = max(item_results, key=lambda result: result.points, default=None)
    return JsonResponse(answers.JudgedSolution(stored.receipt if stored else None, best, won=stored is not None))


@feature.get("/class/<class_id>/lectures/<lecture>")
def student_lecture_page(class_id: str, lecture: str) -> str:
    return _lecture_page(class_id, lecture, {"role": "student"}, home="assignments.student_page")


def _lecture_page(class_id: str, lecture: str, boot: dict[str, Any], home: str) -> str:
    # The script puts it into the path of a request with a token.
    if not lecture.isdecimal():
        raise Refused("unknown_lecture", "lecture")
    return class_page("assignments/lecture", class_id, boot | {"lecture": lecture}, home=home)


@feature.get("/classes/<class_id>/lectures/<lecture>/answers")
def own_answers(class_id: str, lecture: str) -> JsonResponse[answers.LectureSummary]:
    """Return a student's votes in a lecture, with the right answers that they may know."""
    access = allowed(class_id, "hand_in")
    return responses.large_json(lectures.for_student(_summary_context(class_id), lecture, access.actor))


@feature.get("/classes/<class_id>/polls/<number>/cluster")
def question_cluster(class_id: str, number: str) -> JsonResponse[answers.QuestionCluster]:
    """Return the cluster of a question that was asked live, to a teacher or to a student who voted on it."""
    access = allowed(class_id, "review")
    classes = site()[Classes]
    classroom = classes.read(class_id)
    poll, moments = lectures.cluster_of(classroom.state, number, access.member, classes.wall_ms())
    # A class whose logs were rewritten is read again, and its own log is longer then.
    edition = classroom.stored_seq
    clusters = site()[QuestionClusters]
    # Both are JSON already.
    still: Any = moments.still and clusters.still(moments.still, edition)
    replay: Any = moments.end and clusters.link(moments.end, edition)
    operation = poll.asked.operation
    return JsonResponse(answers.QuestionCluster(still, replay, operation.key if operation else None))


def _summary_context(class_id: str) -> lectures.SummaryContext:
    return lectures.SummaryContext(site()[Classes], class_id, titles(), poll_texts(class_id), chapter_title)


# Teachers


@feature.get("/teach/<class_id>")
def teacher_page(class_id: str) -> str:
    boot = with_account({"has_lti": site().has_platforms()})
    return class_page("assignments/class", class_id, boot, chapters=BUILT_IN, cannot_create=why_not_create())


@feature.get("/teach/<class_id>/lectures/<lecture>")
def teacher_lecture_page(class_id: str, lecture: str) -> str:
    return _lecture_page(class_id, lecture, with_account({"role": "teacher"}), home="assignments.teacher_page")


@feature.get("/classes/<class_id>/lectures/<lecture>")
@costs(Cost.LONG)
def lecture_summary(class_id: str, lecture: str) -> JsonResponse[answers.LectureSummary]:
    """Return a lecture's questions with their votes, the hardest first."""
    allowed(class_id, "manage")
    return responses.large_json(lectures.for_teacher(_summary_context(class_id), lecture))


@feature.get("/classes/<class_id>/results")
@costs(Cost.LONG)
def all_results(class_id: str) -> JsonResponse[answers.ClassResults]:
    """Return the results of all students."""
    allowed(class_id, "manage")
    read_state = site()[Classes].reader(class_id)
    state = read_state()
    from_platform = set(state.people.users.values())
    keys = results.assigned_keys(state)
    now_ms = site()[Classes].wall_ms()

    def student_row(member_id: str) -> answers.StudentResults:
        site()[Rooms].yield_control()
        current = read_state()
        member = current.people.members[member_id]
        claimed = current.people.claimed_by(member)
        return answers.StudentResults(
            id=member.id,
            name=member.name,
            joined_ms=member.joined_ms,
            student_id=member.student_id,
            is_linked=member.id in from_platform,
            claims=claimed.id if claimed else None,
            was_link_replaced=member.was_link_replaced,
            attended=member.attended,
            results=results.by_chapter(current, member, keys),
            closed=[chapter for chapter in keys if not current.is_open(chapter, member_id, now_ms)],
        )

    def removed_row(member_id: str) -> answers.RemovedStudent:
        member = read_state().people.members[member_id]
        return answers.RemovedStudent(member.id, member.name, member.joined_ms, member.into)

    student_ids = [member.id for member in results.by_name(state)]
    removed_ids = [member.id for member in state.people.members.values() if member.removed and not member.is_erased]
    students = lazy(map(student_row, student_ids))
    removed = lazy(map(removed_row, removed_ids))
    return responses.large_json(answers.ClassResults(state.seq, students, removed))


@feature.get("/classes/<class_id>/members/<member>/results")
@costs(Cost.LONG)
def student_results(class_id: str, member: str) -> JsonResponse[answers.StudentDetails]:
    """Return a student's live answers, and their access token, in case they've lost it."""
    allowed(class_id, "manage")
    state = site()[Classes].state(class_id)
    token = site()[Classes].link(class_id, state, "student", state.people.student(member).id)
    all_answers = results.live_answers(state, site()[Rooms].yield_control)
    was_right = {poll.number: is_right for voter, poll, is_right in all_answers if voter == member}
    read_state = site()[Classes].reader(class_id)

    def described(number: int) -> answers.LiveAnswer:
        poll = read_state().lectures.polls[number - 1]
        title = poll.asked.text or titles().of_poll(poll) or None
        return answers.LiveAnswer(poll.asked_ms, title, was_right[number])

    return responses.large_json(answers.StudentDetails(lazy(map(described, was_right)), token))


@feature.get("/classes/<class_id>/results.csv")
@costs(Cost.LONG)
def results_table(class_id: str) -> Response:
    allowed(class_id, "manage")
    read_state = site()[Classes].reader(class_id)
    chapter_titles = {name: chapter_title(name, chapter) for name, chapter in read_state().coursework.chapters.items()}
    decimal = arguments(CsvArguments).decimal
    table = results.results_csv(
        read_state,
        chapter_titles,
        titles().of_column,
        decimal,
        current_language(),
        site()[Classes].wall_ms(),
        site()[Rooms].yield_control,
    )
    return responses.download(responses.large(map(str.encode, table), "text/csv"), f"class-{class_id}-results.csv")


@feature.get("/classes/<class_id>/code.zip")
@costs(Cost.LONG)
def code(class_id: str) -> Response:
    """Return the students' code for the lab's exercises."""
    allowed(class_id, "manage")
    classes = site()[Classes]
    archive = results.code_archive(
        classes.reader(class_id), partial(classes.with_code, class_id), site()[Rooms].yield_control
    )
    held_bytes = results.code_archive_bytes(classes.state(class_id))
    return responses.download(responses.large(archive, "application/zip", held_bytes), f"class-{class_id}-code.zip")
