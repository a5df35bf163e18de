"""What the HTTP requests about a class return. Times are in milliseconds since 1970."""

from typing import Any

from msgspec import Struct

from engine.model.sentence import Sentence
from webapp.classroom.model.chapters import QuestionPicture
from webapp.classroom.model.events import Door
from webapp.classroom.model.lectures import Bookmark
from webapp.classroom.people.admission import PendingJoin
from webapp.classroom.people.permissions import Role


class CreatedClass(Struct, frozen=True, omit_defaults=True):
    """A new class, its join code, and its teachers' token. If the site has accounts, it belongs to ``account``."""

    class_id: str
    code: str
    token: str
    account: str | None = None


class ListedClass(Struct, frozen=True):
    """One of a teacher's classes, with its number of students."""

    id: str
    title: str
    members: int


class TokenIdentity(Struct, frozen=True):
    """The person that a token lets into the class with this ``title``. Only a student has a ``name``."""

    title: str
    role: Role
    name: str


class AnswerKey(Struct, frozen=True):
    """The label of a question's ``right`` choice. The rest is as in ``RightAnswer``."""

    right: Sentence
    why: Sentence | None
    possible: tuple[Sentence, ...]


class ItemSummary(Struct, frozen=True):
    """An item of a chapter, for teachers. Results are stored under its ``key``. A lesson's ``name`` is its slug."""

    key: str
    kind: str
    name: str
    title: str
    notes: str
    is_optional: bool
    is_graded: bool
    can_be_assigned: bool


class ChapterSummary(Struct, frozen=True):
    """A chapter, for teachers.

    Attributes:
        number: Its place in the course, from 1, or null for a teacher's own.
        items: What the live class goes through. Those that are ``assigned`` can differ.
        planned: If it isn't assigned, the items that its assignment would get.
        short_plan: The places of its items for a lecture of 50 minutes, if it has such a plan.
        extras: The items that a teacher can add to the assignment.
        saved_ms: When each version of a teacher's own chapter was saved.
        suspended: The places of the items that the live class has left. They continue as they were.
        due_ms: The deadline, or null if it isn't assigned.
        opens_ms: When students get the assignment, or 0.
    """

    id: str
    title: str
    number: int | None
    items: list[ItemSummary]
    assigned: list[ItemSummary]
    planned: list[ItemSummary]
    short_plan: tuple[int, ...]
    extras: list[ItemSummary]
    saved_ms: list[int]
    is_live: bool
    progress: Bookmark | None
    suspended: list[int]
    due_ms: int | None
    opens_ms: int


class ListedLecture(Struct, frozen=True):
    """A lecture, with the IDs of its chapters."""

    id: str
    began_ms: int
    chapters: list[str]


class ClassSummary(Struct, frozen=True):
    """A class, for its teachers.

    Attributes:
        seq: The number of its events so far.
        asks_homework: Whether showing the live question's answer ends its points in an assignment.
        platform: The title of its course on a learning platform, if it's connected.
        platform_name: What people call that platform, such as "Canvas".
        may_be_new_term: Whether that course seems to have been reset, so that the teacher has to choose.
        other_account: The name of someone else's account that has added the class with the link for teachers.
        link: The token of the link for teachers.
        projector: The token of the link for the projector.
        own_projector: A projector's token that ends when this teacher signs out.
        next_token: The teachers' token if they replace their link.
        deleted_chapters: The titles of the chapters that can be restored, by ID.
        kept_days: How long the class stays if no one uses it.
    """

    title: str
    seq: int
    now_ms: int
    asks_homework: bool
    has_live_sandbox: bool
    code: str
    door: Door
    waiting: list[PendingJoin]
    platform: str | None
    platform_name: str
    may_be_new_term: bool
    other_account: str | None
    link: str
    projector: str
    own_projector: str
    next_token: str
    deleted_chapters: dict[str, str]
    kept_days: int
    chapters: list[ChapterSummary]
    lectures: list[ListedLecture]


class LiveItem(Struct, frozen=True):
    """The item that the live class is at. A ``challenge`` is as in its link, without its best solution."""

    key: str
    title: str
    path: str
    picture: QuestionPicture | None
    challenge: dict[str, Any] | None


class FoundClass(Struct, frozen=True):
    """The class that has a join code."""

    class_id: str


class Admitted(Struct, frozen=True):
    """The class that a student has joined, and their access token."""

    class_id: str
    title: str
    token: str


class AwaitingAdmission(Struct, frozen=True):
    """A student has to wait. They repeat their request with the ``ticket``, and the teacher sees the ``number``."""

    ticket: str
    number: int


class Saved(Struct, frozen=True):
    """The ID of the chapter or the overlay that was saved, or of the class that was added to an account."""

    id: str


class Deleted(Struct, frozen=True):
    """The ID of the class or the student that was deleted."""

    deleted: str


class PackedSandbox(Struct, frozen=True):
    """A sandbox for a chapter: its log as in a shared link, and its title."""

    packed: str
    title: str


class SignedIn(Struct, frozen=True):
    """The account that is signed in."""

    id: str
    name: str


class ClassToken(Struct, frozen=True):
    """A class, and an access token for its teachers."""

    id: str
    token: str


class SessionToken(Struct, frozen=True):
    """The access token for one browser."""

    token: str


class OwnLinks(Struct, frozen=True):
    """The token of someone's ``link``, and of the one that works after a sign-out. It may be the same."""

    link: str
    next_link: str


class AccountClasses(Struct, frozen=True):
    """An account and its classes, newest first."""

    account: SignedIn
    classes: list[ClassToken]
