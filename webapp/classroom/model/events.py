"""The events of a class. They make up its log, and ``state`` computes its state from them.

Fields in ``_ms`` are in ms since 1970.
"""

import re
from typing import Any, Literal, TypeAlias

import msgspec
from msgspec import Struct

from engine.model.commands import Misbehavior
from engine.model.outcomes import Refused
from engine.model.sentence import Sentence
from engine.model.units import Us
from webapp.classroom.model.chapters import ClassChapter
from webapp.lessons.question import NextOperation, PredictionTexts, QuestionCard

Door: TypeAlias = Literal["open", "ask", "closed"]
Mode: TypeAlias = Literal["watch", "solo", "together"]
Phase: TypeAlias = Literal["voting", "voting_again", "running", "answered", "closed"]
Reply: TypeAlias = Literal["correct", "silent", Misbehavior]
TermSign: TypeAlias = Literal["start_moved", "students_gone", "grades_gone", "columns_replaced"]

Outcome: TypeAlias = Literal["solved", "wrong", "self_reported", "not_passing"]
"""The server has checked that a hand-in is ``solved`` or ``wrong``. For the lab, the student's browser says that the
code passes, or that it doesn't."""


ANY_CHAPTER = ""
"""The chapter of a solution to one of the site's lessons or challenges. It counts wherever that item is assigned."""

# A student who comes back within this time, or a teacher who continues, is still at the same lecture.
LECTURE_MS = 4 * 3_600_000

# How many events to read under the lock. That takes a few milliseconds.
EVENTS_AT_ONCE = 125


def snake_case(name: str) -> str:
    """Return the ``type`` of a command or event in JSON: ``SetDoor`` becomes ``set_door``."""
    return re.sub(r"(?<!^)(?=[A-Z])", "_", name).lower()


class _Event(Struct, frozen=True, tag_field="type", tag=snake_case, omit_defaults=True):
    pass


# The class


class ClassNamed(_Event, frozen=True):
    title: str


class DoorSet(_Event, frozen=True):
    door: Door


class LinkReplaced(_Event, frozen=True):
    """Only the tokens with this ID work for teachers and projectors. Version 2.0 counted them instead."""

    token_id: str = ""


class AddedToAccount(_Event, frozen=True):
    """The class's account didn't create it, but got it with the link for teachers."""


class ChapterSaved(_Event, frozen=True):
    """A teacher's own chapter has new content, or was deleted (None)."""

    chapter: str
    content: ClassChapter | None


class MemberJoined(_Event, frozen=True):
    member: str
    name: str
    token_id: str = ""


class MemberLinkReplaced(_Event, frozen=True):
    member: str
    token_id: str


class ClaimChanged(_Event, frozen=True):
    """A student says that they've joined before, as the student ``earlier``. None: that was rejected.

    Attributes:
        skipped_door: Whether they only got in because of that.
    """

    member: str
    earlier: str | None
    skipped_door: bool = False


class MemberEdited(_Event, frozen=True):
    """A student has a new name or ID. Version 3.0 didn't store who it's ``by``."""

    member: str
    name: str
    student_id: str
    by: Literal["teacher", "platform"] | None = None


class MemberRemoved(_Event, frozen=True):
    """A student was removed. If they had joined twice, the student ``into`` gets their results and their link."""

    member: str
    into: str | None = None


class MemberRestored(_Event, frozen=True):
    """A student's removal or merge was undone."""

    member: str


class ErasureBegan(_Event, frozen=True):
    """A student's data is being erased. Another try needs the same random ``salt``, so this is erased last."""

    member: str
    salt: str


class LogRewritten(_Event, frozen=True):
    """Earlier events have changed, so a process that has read them must start over."""


class DataErased(_Event, frozen=True):
    """Replaces an event with personal data that was deleted.

    Attributes:
        answered: For a hand-in, its chapter and its item's key. Its student may have seen the right answer.
    """

    answered: tuple[str, str] | None = None


# Live


class LiveChanged(_Event, frozen=True):
    """The class has gone live with a chapter, or with only a sandbox (None). Or it has stopped being live.

    If it ``is_short``, the class follows the chapter's plan for 50 minutes.
    """

    is_on: bool
    chapter: str | None = None
    is_short: bool = False


class Attended(_Event, frozen=True):
    member: str


class ItemStarted(_Event, frozen=True):
    """The class has moved to an item of a chapter. Its ``place`` counts from 0.

    If it ``resumes``, the item continues where the class left it. After version 4.0, one of the site's items has its
    English ``title``.
    """

    chapter: str
    place: int
    key: str
    is_detour: bool = False
    resumes: bool = False
    title: str = ""


class WhatIfChanged(_Event, frozen=True):
    """The class has left its item for a branch of its cluster, which ``StageChanged`` names next. Or it's back."""

    is_on: bool


class StepChanged(_Event, frozen=True):
    step: str


class ShownSolution(Struct, frozen=True):
    """A challenge's solution in words: the `story` of its faults and their effect, and the settings of a `design`.

    In a lesson, it only has a student's `moves`. The teacher sends these commands to the class cluster, one by one.
    """

    story: tuple[Sentence, ...]
    design: dict[str, bool | int | str]
    # Not as commands, because a class's log must stay readable if the engine's commands change.
    moves: tuple[dict[str, Any], ...] = ()


class StageChanged(_Event, frozen=True):
    """Everyone now watches another room. If it replays a ``run``, that's as in the command ``ShowRun``.

    The room of “What if?” begins at ``branch_us``. Any later one may have another past, so it has none.
    """

    room: str
    run: int | None = None
    solution: ShownSolution | None = None
    branch_us: Us = 0


class RunSent(_Event, frozen=True):
    """The teacher has sent the class a ``recording`` of its cluster, which plays from ``from_us`` on."""

    recording: str
    from_us: Us = 0


class ModeChanged(_Event, frozen=True):
    """Students watch or try. Their copies start from the class cluster at ``at_us``, after ``seq`` log entries."""

    mode: Mode
    at_us: Us = 0
    seq: int = 0


class MemberPlaced(_Event, frozen=True):
    """A student got their own copy, or a client in the class cluster."""

    member: str
    room: str
    client: str | None = None


class RoomMoment(Struct, frozen=True):
    """A room at a time, after ``seq`` log entries. While its clock rests, many commands have the same time."""

    room: str
    at_us: Us
    seq: int


class QuestionAsked(_Event, frozen=True):
    """A question with a ``card``, the prediction in a lesson's ``step``, or only a teacher's ``text``.

    Attributes:
        choices: The IDs of the choices, or the teacher's texts. ``right`` is the position of one.
        operation: What the class votes on. It starts when the class cluster's log has ``seq`` entries.
        until_us: When the class cluster will have shown the answer. Nothing may change it until then.
        possible: The results that can happen, if the answer is that it depends.
        stage: Where the class cluster was. It's added when the event is stored, since version 4.0.
        texts: A prediction's words in English. Up to version 4.0, they weren't stored.
    """

    choices: tuple[str, ...]
    text: str = ""
    step: str | None = None
    card: QuestionCard | None = None
    right: int | None = None
    why: Sentence | None = None
    operation: NextOperation | None = None
    seq: int = 0
    until_us: Us | None = None
    possible: tuple[Sentence, ...] = ()
    stage: RoomMoment | None = None
    texts: PredictionTexts | None = None


class QuestionAdvanced(_Event, frozen=True):
    """The question has reached a later phase. For ``stage``, see QuestionAsked."""

    phase: Phase
    stage: RoomMoment | None = None


class QuestionResumed(_Event, frozen=True):
    """The class has returned to a step that showed the votes on the prediction in ``step``."""

    step: str
    phase: Phase


class Voted(_Event, frozen=True):
    """A student's choice, which replaces their earlier one."""

    member: str
    choice: int


class Solved(_Event, frozen=True):
    """A student has solved the live goal or challenge. A lower ``score`` is better. ``proof`` is JSON, or empty."""

    member: str
    score: int
    proof: str = ""


class ActivityAdvanced(_Event, frozen=True):
    """Be the node has moved to its next step."""


class GroupJoined(_Event, frozen=True):
    """A student is a node in Be the node. Groups count from 1, and positions from 0."""

    member: str
    group: int
    position: int


class MessageAnswered(_Event, frozen=True):
    """A node has handled the current message. If ``reply`` is None, the algorithm did it."""

    group: int
    node: str
    reply: Reply | None = None


# Assignments


class Assigned(_Event, frozen=True):
    """A chapter is due at a time, or was withdrawn (None). Students get it from ``opens_ms`` on.

    ``keys`` has its items. Version 2.0 only stored the optional ones, as ``extras``. After version 4.0, it has
    the English ``titles`` of the site's items that it assigns for the first time.
    """

    chapter: str
    due_ms: int | None
    extras: tuple[str, ...] = ()
    keys: tuple[str, ...] | None = None
    opens_ms: int = 0
    titles: dict[str, str] = {}


class AnswerShown(_Event, frozen=True):
    """Students have seen the answer to a teacher's own question in the live class."""

    chapter: str
    key: str


class LateWorkCounted(_Event, frozen=True):
    """The hand-ins with these receipts count in an assignment although they're late, or no longer do."""

    chapter: str
    receipts: tuple[str, ...]
    counts: bool


class HandedIn(_Event, frozen=True, gc=False):
    """A student's attempt at an item, which arrived at ``at_ms``.

    ``answer`` is their code, or their choice in the question with this ``seed``. ``was_shown_elsewhere`` says that the
    class had already seen that question's answer in another chapter. It's stored, so that older work keeps its points.
    """

    member: str
    chapter: str
    key: str
    at_ms: int
    receipt: str
    outcome: Outcome
    answer: str = ""
    seed: int = 0
    was_shown_elsewhere: bool = False

    @property
    def is_code(self) -> bool:
        return self.outcome in ("self_reported", "not_passing")


class PlatformCourse(Struct, frozen=True):
    """A course of a learning platform. The ID of its ``context`` is only unique within the rest."""

    issuer: str
    client_id: str
    deployment: str
    context: str


class PlatformUser(Struct, frozen=True):
    """A user of a learning platform, as one of its registrations of this site names them."""

    issuer: str
    client_id: str
    user: str


class PlatformServices(Struct, frozen=True):
    """The URLs of a course's columns and of its members, our scopes for grades, and the ``product``, as in "Canvas"."""

    line_items: str | None = None
    members: str | None = None
    scopes: tuple[str, ...] = ()
    product: str = ""


class PlatformConnected(_Event, frozen=True):
    """A teacher has chosen this class for a course, or has said that its term continues."""

    course: PlatformCourse
    title: str
    start_ms: int | None = None


class PlatformDisconnected(_Event, frozen=True):
    pass


class CourseDescribed(_Event, frozen=True):
    """A launch has said something new about the connected course."""

    title: str
    services: PlatformServices
    start_ms: int | None = None


class ColumnFound(_Event, frozen=True):
    """A launch has shown which chapter a column is for. None: not for one of this class."""

    line_item: str
    chapter: str | None


class ColumnRead(_Event, frozen=True):
    """A found column has this resource ID. If that changes, a teacher has picked another chapter for its activity."""

    line_item: str
    resource_id: str


class ColumnCeded(_Event, frozen=True):
    """A launch has shown that a column is for another class of the same course. Version 3.0 allowed several."""

    line_item: str


class ActivityFound(_Event, frozen=True):
    """Like ``ColumnFound``, for a launch that names no column. Its activity may have several, or get one later."""

    resource_link: str
    chapter: str | None


class PlatformActivity(Struct, frozen=True):
    """One of a course's activities, which LTI calls a resource link.

    Attributes:
        column: The URL of its column, if it has had one since the teacher's latest choice.
        own_maximum: The latest maximum of that column that came from us.
        is_restricted: Whether some of the course's learners can't open it.
    """

    chapter: str | None = None
    column: str | None = None
    own_maximum: float | None = None
    is_restricted: bool = False
    is_deleted: bool = False


class ActivityDescribed(_Event, frozen=True):
    """A launch or a reading has said something new about an activity."""

    resource_link: str
    activity: PlatformActivity


class AccessChanged(_Event, frozen=True):
    """The platform's ``user`` can now open a restricted activity, or has lost the chapter that it gave them."""

    member: str
    user: str
    resource_link: str
    is_open: bool


class ChapterPicked(_Event, frozen=True):
    """A teacher has sent a chapter to the platform's form. It's assigned once the course has a new activity for it."""

    chapter: str
    due_ms: int
    opens_ms: int
    earlier_activities: tuple[str, ...]


class NewTermSuspected(_Event, frozen=True):
    sign: TermSign


class ChapterAliased(_Event, frozen=True):
    """Activities with these references, which were made for other classes, open this chapter."""

    chapter: str
    references: tuple[str, ...]


class TeacherLinked(_Event, frozen=True):
    """A platform's user has proved that they teach this class. That holds until the link for teachers is replaced."""

    user: PlatformUser


class Launched(_Event, frozen=True):
    """Version 3.0 logged each launch. It means the same as ``ColumnFound``."""

    nonce: str
    chapter: str
    line_item: str | None


class StaffSeen(_Event, frozen=True):
    """The platform's ``user`` works for the course. If they had become a ``member``, that one is removed next."""

    user: str
    member: str | None = None


class MemberLinked(_Event, frozen=True):
    """A student is the platform's ``user``."""

    member: str
    user: str


class MemberListed(_Event, frozen=True):
    """The platform lists a student as a learner, for the first time since a teacher connected the class again."""

    member: str


class Score(Struct, frozen=True, gc=False):
    """What a platform should know about an assignment: its visible points, and when it was handed in, if at all."""

    points: int | None
    points_max: int
    submitted_ms: int | None = None


class GradeOffered(_Event, frozen=True):
    """We're about to send a score. After a crash, only this says that the grade may be ours."""

    member: str
    user: str
    line_item: str
    score: Score


class GradeReleased(_Event, frozen=True):
    """A teacher lets us replace the grade that someone else has left in a cell. None: they've cleared it."""

    member: str
    user: str
    line_item: str
    found: float | None


class GradeSent(_Event, frozen=True):
    """The platform has accepted a ``Score`` for a column with this maximum, if we know that."""

    member: str
    user: str
    line_item: str
    points: int | None
    points_max: int
    submitted_ms: int | None = None
    column_max: float | None = None


class ScoreRefusal(Struct, frozen=True, gc=False):
    """Why a score hasn't arrived.

    Attributes:
        status: The platform's HTTP status, or 0 without an answer. With 200, it has kept another grade anyway.
        found: The grade that it had instead.
        is_enrolled: Whether it listed the user as a learner, if it has such a list.
        is_recalculated: Whether it has made that grade from our score. One that was entered by hand wouldn't change.
    """

    status: int
    found: float | None = None
    is_enrolled: bool | None = None
    is_recalculated: bool = False


class GradeRefused(_Event, frozen=True):
    member: str
    user: str
    line_item: str
    score: Score
    refusal: ScoreRefusal


Event: TypeAlias = (
    ClassNamed | DoorSet | LinkReplaced | ChapterSaved | MemberJoined | MemberEdited | MemberRemoved | DataErased
    | MemberLinkReplaced | ClaimChanged | MemberRestored | LogRewritten | ErasureBegan | AddedToAccount
    | LiveChanged | Attended | ItemStarted | StepChanged | StageChanged | ModeChanged | MemberPlaced | QuestionAsked
    | WhatIfChanged | QuestionAdvanced | QuestionResumed | Voted | Solved | RunSent
    | ActivityAdvanced | GroupJoined | MessageAnswered
    | Assigned | AnswerShown | LateWorkCounted | HandedIn
    | PlatformConnected | PlatformDisconnected | CourseDescribed | Launched
    | ColumnFound | ColumnRead | ColumnCeded | ActivityFound | ActivityDescribed | AccessChanged | ChapterPicked
    | NewTermSuspected | ChapterAliased | TeacherLinked | MemberLinked | MemberListed | StaffSeen
    | GradeOffered | GradeSent | GradeRefused | GradeReleased
)  # fmt: skip

_DECODER = msgspec.json.Decoder(Event)


def read_event(text: str) -> Event:
    """Decode an event from JSON. Raises Refused("class_outdated") for one of version 1.0."""
    try:
        return _DECODER.decode(text)
    except msgspec.ValidationError:
        return _without_run(msgspec.json.decode(text))


def _without_run(fields: dict[str, Any]) -> QuestionAsked:
    """Return what results need of a question whose card or operation this engine can't read."""
    if fields.get("type") != snake_case(QuestionAsked.__name__):
        raise Refused("class_outdated")
    return QuestionAsked(tuple(fields["choices"]), fields.get("text", ""), right=fields.get("right"))
