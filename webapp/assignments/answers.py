"""What the HTTP requests about assignments return. Times are in milliseconds since 1970."""

from typing import Literal, TypeAlias

from msgspec import Struct

from engine.checks.history import Note
from engine.model.changes import Change
from engine.model.sentence import Sentence
from engine.model.units import Us
from engine.worksheets.worksheet import WorksheetView
from webapp.assignments.results import ItemResult, Lateness
from webapp.classroom.answers import ListedLecture
from webapp.classroom.lecture.projections import VoteCounts
from webapp.classroom.model.chapters import QuestionPicture
from webapp.classroom.model.lectures import SentRun
from webapp.course.on_call import TicketView
from webapp.lessons.question import QuestionCard, RightAnswer
from webapp.rooms.answers import Shared


class StudentIdentity(Struct, frozen=True):
    """What tells two students apart."""

    id: str
    name: str
    joined_ms: int


class AssignedItem(Struct, frozen=True):
    """An item of an assignment. ``path`` is its page, or "" if it has none."""

    key: str
    kind: str
    title: str
    path: str
    is_graded: bool
    why_no_point: Lateness | None


class AssignedChapter(Struct, frozen=True):
    """An assignment, and the ``results`` that its student may know, by the key of the item."""

    chapter: str
    title: str
    due_ms: int
    items: list[AssignedItem]
    results: dict[str, ItemResult]


class ClosedChapter(Struct, frozen=True):
    """An assignment that a student doesn't get before ``opens_ms``. Null: their learning platform keeps them out."""

    chapter: str
    opens_ms: int | None


class AssignmentSheet(Struct, frozen=True):
    """A student's assignments in the class with this ``title``.

    Attributes:
        is_unconfirmed: Whether they claim to be an earlier student, and no one has confirmed that yet.
        can_confirm: Whether that student's first link still works, so that their old device can confirm it.
        claimants: The others who claim to be this student.
        is_taught: Whether the class is live now.
        lectures: Those in which they voted.
    """

    title: str
    name: str
    student_id: str
    is_unconfirmed: bool
    can_confirm: bool
    claimants: list[StudentIdentity]
    may_set_id: bool
    is_taught: bool
    now_ms: int
    assignments: list[AssignedChapter]
    closed: list[ClosedChapter]
    lectures: list[ListedLecture]


class AssignedQuestion(Struct, frozen=True):
    """A student's question, with a teacher's own ``text``. The ``answer`` may stay hidden after a ``choice``.

    A question about a run from another engine version has ``notes``.
    """

    card: QuestionCard
    text: str
    picture: QuestionPicture | None
    choice: str | None
    answer: RightAnswer | None
    notes: list[Note]
    why_no_point: Lateness | None


class AssignedWorksheet(Struct, frozen=True):
    """A student's question that's worked by hand."""

    worksheet: WorksheetView
    why_no_point: Lateness | None


class AssignedTicket(Struct, frozen=True):
    """A student's ticket with this ``number``, how many they've closed in a row, and how many they have ``left``."""

    view: TicketView
    number: int
    streak: int
    left: int


class HandInReceipt(Struct, frozen=True):
    """The ``receipt`` of a proof, if it was stored, and its item's ``result``, if it has one."""

    receipt: str | None
    result: ItemResult | None


class JudgedSolution(HandInReceipt, frozen=True):
    """A hand-in from the course or the live class. If several assignments have its item, the result is the best."""

    won: bool


class StudentResults(StudentIdentity, frozen=True):
    """A student's row in the teacher's table.

    Attributes:
        is_linked: Whether they came from a learning platform.
        claims: The ID of the earlier student who they claim to be.
        attended: When they came to a live class.
        results: By chapter, and then by the key of the item.
        closed: The assigned chapters that they don't get at the moment.
    """

    student_id: str
    is_linked: bool
    claims: str | None
    was_link_replaced: bool
    attended: list[int]
    results: dict[str, dict[str, ItemResult]]
    closed: list[str]


class RemovedStudent(StudentIdentity, frozen=True):
    """A student who can be brought back: they were removed, or merged ``into`` another."""

    into: str | None


class ClassResults(Struct, frozen=True):
    """All students by name, after ``seq`` events of the class."""

    seq: int
    students: list[StudentResults]
    removed: list[RemovedStudent]


GradeReason: TypeAlias = Literal[
    "waiting", "not_enrolled", "refused", "closed", "locked", "changed", "overridden", "not_linked", "removed",
    "two_accounts",
]  # fmt: skip
ColumnReason: TypeAlias = Literal[
    "no_column", "no_known_column", "two_columns", "unknown_column", "withdrawn", "other_grades", "hidden", "scaled",
    "recalculated", "all_closed", "all_locked", "restricted", "not_open", "no_member_list",
]  # fmt: skip
# Why nothing gets through: the platform is down, wants a pause, gives us no access token, can't check our keys, or
# refuses the course's gradebook.
PlatformFailure: TypeAlias = Literal["unreachable", "throttled", "denied", "no_keys", "unauthorized"]


class ReleasedCell(Struct, frozen=True):
    """The cell of a platform's ``user`` in a ``column``, and the grade that someone else has left there."""

    user: str
    column: str
    found: float | None


class GradeDifference(Struct, frozen=True):
    """Why a platform doesn't have a student's points in the ``column`` with this URL, and its HTTP ``status``.

    Attributes:
        release: What the teacher can send back to have the cell written, if someone else has changed it.
    """

    reason: GradeReason
    member: str
    name: str
    chapter: str
    column: str | None = None
    status: int | None = None
    release: ReleasedCell | None = None


class ColumnNote(Struct, frozen=True):
    """Something about whole ``columns`` of a platform's gradebook, with their ``labels`` if we can read them."""

    reason: ColumnReason
    chapter: str | None
    columns: list[str]
    labels: list[str]


class GradebookReport(Struct, frozen=True):
    """How a platform's gradebook differs from the results. Grades have only ``arrived`` if we've read them there.

    Attributes:
        is_checking: Whether a newer report will soon be ready.
        notes: The differences that are intended.
        not_opened: The names of the course's learners who aren't in the class.
        http_status: What the platform has answered, if the ``status`` is a failure.
    """

    status: Literal["checking", "arrived", "differs", "unverified", "new_term", "not_connected", PlatformFailure]
    checked_ms: int | None = None
    is_checking: bool = False
    differences: list[GradeDifference] = []
    warnings: list[ColumnNote] = []
    notes: list[ColumnNote] = []
    not_opened: list[str] = []
    http_status: int | None = None


class LiveAnswer(Struct, frozen=True):
    """A student's answer in a live class. ``is_right`` is null if the question has no right one."""

    at_ms: int
    title: str | None
    is_right: bool | None


class StudentDetails(Struct, frozen=True):
    """A student's live answers, and their access token, in case they've lost it."""

    answers: list[LiveAnswer]
    token: str


class LectureChapter(Struct, frozen=True):
    """A chapter of a lecture. Its ``number`` and ``due_ms`` are as in ``ChapterSummary``."""

    id: str
    title: str
    number: int | None
    can_be_assigned: bool
    due_ms: int | None


class LectureQuestion(Struct, frozen=True):
    """A question of a lecture. Teachers get its ``tally``, and a student their own ``choice`` and ``first_choice``.

    Attributes:
        number: Among all questions of the class, from 1.
        topic: The title of the item during which it was asked, or "".
        story: The paragraphs that lead to a lesson's prediction.
        choices: Their labels, unless there's a ``card``, which has them.
        is_secret: Whether it has a right answer that wasn't shown live, or that an assignment hides. Then only teachers
            get ``right``, ``why``, and ``possible``.
        has_cluster: Whether the reader can request its ``QuestionCluster``, and ``has_replay`` whether that has a link.
    """

    number: int
    asked_ms: int
    topic: str
    text: str
    story: list[str]
    picture: QuestionPicture | None
    card: QuestionCard | None
    choices: list[str]
    is_secret: bool
    right: int | None
    why: Sentence | None
    possible: tuple[Sentence, ...]
    tally: VoteCounts | None = None
    choice: int | None = None
    first_choice: int | None = None
    has_cluster: bool = False
    has_replay: bool = False


class ClusterStill(Struct, frozen=True):
    """The full state of a cluster at a moment, and of its comparison cluster."""

    at_us: Us
    changes: list[Change]
    comparison: list[Change] | None


class QuestionCluster(Struct, frozen=True):
    """A question's cluster as the class saw it when it voted, and its run up to the answer.

    Either is null if it's secret or gone. ``key`` is the key of the operation that the class voted on.
    """

    still: ClusterStill | None
    replay: Shared | None
    key: str | None


class LectureSummary(Struct, frozen=True):
    """A lecture of the class with this ``title``."""

    title: str
    began_ms: int
    now_ms: int
    chapters: list[LectureChapter]
    questions: list[LectureQuestion]
    sent_runs: list[SentRun]
