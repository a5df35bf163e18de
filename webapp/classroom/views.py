"""The pages of a class, and their HTTP requests.

Pages don't check access, because only scripts have the access token. Requests need it (``Authorization: Bearer``).
"""

from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager, ExitStack, contextmanager, nullcontext, suppress
from functools import partial
from io import BytesIO
from itertools import islice
from typing import Annotated, Any, cast

import msgspec
import segno
from flask import Response, request
from msgspec import Meta, Struct, structs

from engine.model.outcomes import Refused
from webapp.accounts.accounts import Accounts
from webapp.accounts.views import account_session, accounts, require_account, signed_in, with_account
from webapp.classroom import answers
from webapp.classroom.jobs import PoseQuestion, public_challenge
from webapp.classroom.lecture import overlays
from webapp.classroom.model import chapters, commands
from webapp.classroom.model.chapters import BUILT_IN, ITEMS_MAX, PACKED_MAX, ClassChapter, Item
from webapp.classroom.model.choices import CHOICE_MAX, CHOICES_MAX
from webapp.classroom.model.commands import NAME_MAX, TITLE_MAX, TOKEN_MAX
from webapp.classroom.model.events import (
    AddedToAccount,
    Assigned,
    ChapterSaved,
    MemberJoined,
    PlatformConnected,
    snake_case,
)
from webapp.classroom.model.state import ClassState, ReadState
from webapp.classroom.own_chapters.checking import NOTES_MAX, checked
from webapp.classroom.own_chapters.own_lessons import CheckedLesson, CheckLesson
from webapp.classroom.own_chapters.pictures import chapter_with_pictures, item_with_pictures, text_with_pictures
from webapp.classroom.people import cookies, sessions
from webapp.classroom.people.access import Access, check, first_link
from webapp.classroom.people.admission import JoinRequest, MustWait, as_typed, new_token_id
from webapp.classroom.people.personal_data import (
    EXPORT_VERSION,
    erase_student,
    log_line,
    log_lines,
    read_room_log,
    student_export,
)
from webapp.classroom.registry import Classes
from webapp.classroom.requests import CLASS_REQUESTS, InClass
from webapp.classroom.sockets import ClassSockets
from webapp.classroom.wording import PollTexts, Titles
from webapp.i18n.catalog import Language
from webapp.i18n.languages import current_language
from webapp.i18n.text_validation import PICTURE_MAX
from webapp.lessons.lesson import HTML_MAX, SHIPPED, YAML_MAX, Lesson, LessonFiles, Library
from webapp.lessons.question import NextOperation
from webapp.lessons.rendering import render, render_for_students
from webapp.lessons.views import lesson_boot
from webapp.rooms.registry import Rooms
from webapp.rooms.sharing import detached
from webapp.rooms.views import sandbox_boot
from webapp.runs.replay import pack
from webapp.runs.scenarios import setup_of
from webapp.runs.views import scenario_summary
from webapp.server.endpoints import Cost, costs
from webapp.server.feature import Feature
from webapp.server.http import responses
from webapp.server.http.network import is_forwarded, is_local
from webapp.server.http.responses import JsonResponse, page, refused_page
from webapp.server.http.security import shared_address
from webapp.server.jobs import Answer, Job
from webapp.server.limits.rates import Counters, RateLimit, network
from webapp.server.limits.retention import DAY_MS, RetentionRule, wall_ms
from webapp.server.limits.usage import visitor
from webapp.server.pieces import lazy
from webapp.server.requests import Done, ErrorAnswer, http_status, rejected
from webapp.server.site import Site, arguments, bearer_token, body, site
from webapp.settings import ServerSettings
from webapp.store.account_store import AccountRow
from webapp.store.log_store import RoomRow, StoreFailed
from webapp.store.session_store import SessionStore
from webapp.store.sql_store import SqlClassStore

feature = Feature("classroom", requests=CLASS_REQUESTS)

# Show at most this much of a code in the URL, which can contain anything.
CODE_SHOWN_MAX = 12

# An open door lets in this many students from one network in a day, or since it was opened. That's half of a class.
JOINS_PER_NETWORK = 500

# How long a class stays if it has no students, assignments, platform, or chapters of its own.
KEEP_EMPTY_DAYS = 30

# The longest texts, for the forms.
LIMITS = {
    "title": TITLE_MAX,
    "name": NAME_MAX,
    "student_id": commands.STUDENT_ID_MAX,
    "question": commands.QUESTION_MAX,
    "choice": CHOICE_MAX,
    "choices": CHOICES_MAX,
    "notes": NOTES_MAX,
    "items": ITEMS_MAX,
    "picture": PICTURE_MAX,
    "html": HTML_MAX,
    "yaml": YAML_MAX,
}

TOKENS_MAX = 100

# Each session that ends is stored, so one link mustn't make any number of them.
SESSIONS_PER_DAY = 1_000


class CreateClass(Struct, frozen=True, forbid_unknown_fields=True):
    """A new class. With a teacher's token in ``copy_of``, it starts with that class's own chapters."""

    title: Annotated[str, Meta(max_length=4 * TITLE_MAX)]
    copy_of: Annotated[str, Meta(max_length=TOKEN_MAX)] = ""


class ChapterArguments(Struct, frozen=True, forbid_unknown_fields=True):
    """The ``version`` of a teacher's own chapter, counted from 1."""

    version: Annotated[int, Meta(ge=1)] | None = None


class FindClass(Struct, frozen=True, forbid_unknown_fields=True):
    """A request to find a class by its join code."""

    code: Annotated[str, Meta(max_length=40)]


class JoinClass(FindClass, frozen=True):
    """A request to join a class. See ``JoinRequest``."""

    name: Annotated[str, Meta(max_length=4 * NAME_MAX)]
    returning: bool = False
    ticket: Annotated[str, Meta(max_length=40)] = ""
    idempotency_key: Annotated[str, Meta(pattern=r"^([A-Za-z0-9_-]{20,64})?\Z")] = ""


class JoinLimits:
    """The limits for joining a class.

    Only wrong codes count. Otherwise, one student who keeps sending a name that's taken could use up the limits of the
    whole classroom. And a code that's already in use on a network keeps working there, whatever someone else guesses.

    Attributes:
        joins: Counts the students of each class by their network.
    """

    def __init__(self, wrong_codes: str, counters: Counters, lock: AbstractContextManager[object]) -> None:
        self._wrong_codes = RateLimit("too_many_guesses", wrong_codes, counters)
        self.joins = self._codes_in_use = counters
        self._lock = lock

    def note_use(self, address: str, code: str) -> None:
        """Remember for a day that a teacher or a student on this network has the code."""
        self._codes_in_use.incr(f"code/{as_typed(code)}/{network(address)}", DAY_MS // 1000)

    def check_guess(self, address: str, code: str) -> None:
        """Raise Refused("too_many_guesses") if a network may try no more new codes."""
        if not self._codes_in_use.get(f"code/{as_typed(code)}/{network(address)}"):
            self._wrong_codes.check(network(address))

    @contextmanager
    def attempt(self, address: str) -> Iterator[None]:
        """Let people try one after another, so that each wrong code counts before the next attempt."""
        with self._lock:
            try:
                yield
            except Refused as error:
                if http_status(error.code) == 404:
                    self._wrong_codes.count(network(address))
                raise


class StoredTokens(Struct, frozen=True, forbid_unknown_fields=True):
    """The access tokens that a browser has stored."""

    tokens: Annotated[list[Annotated[str, Meta(max_length=TOKEN_MAX)]], Meta(max_length=TOKENS_MAX)]


class SignOut(StoredTokens, frozen=True):
    """The ``tokens`` to end. Their stubs are enough. If it ``keeps_links``, only the sessions among them end."""

    keeps_links: bool = False


class Sandbox(Struct, frozen=True, forbid_unknown_fields=True):
    """A sandbox at a moment, by default now."""

    room: commands.RoomId
    at_us: Annotated[int, Meta(ge=0, le=2**53 - 1)] | None = None


class OwnQuestion(Struct, frozen=True, forbid_unknown_fields=True):
    """A question about the next ``operation`` after a ``packed`` log."""

    packed: chapters.Packed
    operation: NextOperation


@feature.setup
def _set_up(site: Site) -> None:
    settings = site.settings
    lessons = site[Library]

    def run_job(job: Job) -> Answer:
        if isinstance(job, CheckLesson):
            return site.pool.result(lambda: job, visitor.get())
        return site.reserved_pool.quick_result(job, visitor.get())

    store = site.monitored(SqlClassStore(site.store))
    classes = Classes(
        store,
        site.monitored(SessionStore(site.store.database)),
        site[Rooms],
        lessons.get,
        run_job,
        wall_ms,
        settings.unload_after_s,
        site.processor.time_slice,
        site.storage.spare_reserve,
    )
    site.add(classes)
    lessons.finders.append(classes.own_lesson)
    site.add(ClassSockets(site, classes))
    site.add(JoinLimits(settings.wrong_codes, site.limits.addresses, site.lock))
    site.picked_texts["editor.right"] = ["question.choice.", "question.why."]
    if Accounts in site:
        classes.on_account_removed.append(site[Accounts].store.remove_class)
        site[Accounts].on_signed_out.append(classes.disconnect_signed_out)
    site.ticks.append(classes.tick)
    site.closing.callback(classes.close)
    site.metrics.gauge("classes_loaded", "Classes in memory.", lambda: len(classes.loaded))
    site.retention.rules += retention_rules(settings, classes)


def retention_rules(settings: ServerSettings, classes: Classes) -> list[RetentionRule]:
    """Return the rules for deleting classes."""

    def rule(name: str, days: int, unused: Callable[[int, list[str] | None], list[str]]) -> RetentionRule:
        def find(before_ms: int) -> list[str]:
            with classes.storage():
                return unused(before_ms, None)

        def delete(before_ms: int, class_ids: list[str]) -> int:
            with classes.storage() as store:
                # Someone may have opened a class in the meantime, here or in another process.
                expired = [class_id for class_id in unused(before_ms, class_ids) if class_id not in classes.loaded]
                for class_id in expired:
                    store.mark_deleted(class_id)
            for class_id in expired:
                classes.store.delete_class(class_id, classes.step)
            return len(expired)

        # Deleting a class takes long, so it only holds the lock for each of its steps.
        return RetentionRule(name, days, find, delete, 1, nullcontext())

    days = settings.keep_classes_days
    unused = classes.store.unused_classes
    signs_of_use = [snake_case(event.__name__) for event in (MemberJoined, ChapterSaved, Assigned, PlatformConnected)]
    return [
        rule("classes", days, unused),
        rule("empty_classes", min(days, KEEP_EMPTY_DAYS), partial(unused, without=signs_of_use)),
        # No class was last used in 1970, so these are only the interrupted deletions, even if classes stay forever.
        rule("half_deleted_classes", 1, lambda _, among: unused(0, among)),
    ]


@feature.after_request
def keep_private(response: Response) -> Response:
    """Keep personal data out of caches. Pages and QR codes have none."""
    return response if response.mimetype in ("text/html", "image/svg+xml") else responses.no_store(response)


@feature.errorhandler(Refused)
def refused(error: Refused) -> Any:
    return refused_page(error) if "text/html" in request.accept_mimetypes.values() else responses.refusal(error)


@feature.errorhandler(MustWait)
def waiting(wait: MustWait) -> tuple[Response, int]:
    return JsonResponse(answers.AwaitingAdmission(wait.ticket, wait.number)), 202


def allowed(class_id: str, action: str) -> Access:
    """Return the request's access if it allows this for the class.

    Raises:
        Refused: not_in_class, bad_token, unknown_class, why the token is no longer valid, or why its role can't do
            this.
    """
    classes = site()[Classes]
    if not bearer_token():
        raise Refused("not_in_class")
    access = classes.tokens.read(bearer_token())
    if access.class_id != class_id:
        raise Refused("bad_token", "token")
    access = classes.verified(access)
    classes.allow(access, action)
    # Becoming the owner is a write. Results can still be read if the disk is full.
    with suppress(StoreFailed):
        # So the teacher's computer in a lecture hall lets its students join, whatever others there have guessed.
        site()[JoinLimits].note_use(request.remote_addr or "", classes.row(class_id).code or "")
        classes.use(class_id)
    return access


def class_page(name: str, class_id: str, boot: Mapping[str, Any] = {}, **values: Any) -> str:
    """Render a page of a class. Raises Refused("unknown_class")."""
    site()[Classes].visit(class_id)
    return page(name, {**boot, "class_id": class_id, "limits": LIMITS}, class_id=class_id, **values)


def chapter_title(chapter_id: str, chapter: ClassChapter) -> str:
    return chapter.title or current_language().words.get(f"chapter.{chapter_id}.topic", chapter_id)


def listed_lectures(read_state: ReadState, member_id: str | None = None) -> list[answers.ListedLecture]:
    """Return a lazy list of a class's lectures, the latest first.

    A student only gets those with their vote or a sent run.
    """
    own_ids = read_state().people.identities(member_id) if member_id else None

    def described(number: int) -> answers.ListedLecture | None:
        site()[Rooms].yield_control()
        lecture = read_state().lectures.history[str(number)]
        if own_ids and not lecture.sent_runs and not any(poll.has_vote_of(own_ids) for poll in lecture.polls):
            return None
        return answers.ListedLecture(lecture.id, lecture.began_ms, lecture.chapters)

    return lazy(map(described, range(len(read_state().lectures.history), 0, -1)))


def titles() -> Titles:
    """Return the titles of items in the language of the request."""
    return Titles(site()[Library].get, current_language())


def item_title(item: Item) -> str:
    return titles().current(item)


def poll_texts(class_id: str) -> PollTexts:
    """Return the words of a class's live questions in the language of the request."""
    classes = site()[Classes]

    def room(room_id: str) -> RoomRow | None:
        with classes.step():
            return classes.rooms.store.room(room_id)

    return PollTexts(partial(classes.lesson_of, class_id), room, current_language())


# Pages


@feature.get("/teach")
def mine() -> str:
    """List the classes that this browser knows."""
    boot = with_account({"limits": LIMITS, "has_lti": site().has_platforms()})
    return page("classroom/teach", boot, cannot_create=why_not_create())


@feature.get("/teach/<class_id>/live")
@feature.get("/teach/<class_id>/live/<slug>")
def teach(class_id: str, slug: str | None = None) -> str:
    """Show the teacher's live screen, with or without a lesson."""
    return _live_page("classroom/teacher", class_id, slug)


@feature.get("/class/<class_id>/live")
@feature.get("/class/<class_id>/live/<slug>")
def attend(class_id: str, slug: str | None = None) -> str:
    """Show a student's live screen, with or without a lesson."""
    return _live_page("classroom/student", class_id, slug, render_for_students)


@feature.get("/class/<class_id>/projector")
def projector(class_id: str) -> str:
    return _live_page("classroom/projector", class_id, None)


def _live_page(name: str, class_id: str, slug: str | None, renderer: Callable[[Lesson, Language], str] = render) -> str:
    # A teacher's own lesson may have to wait for its class, and a request that waits should hold little.
    template_values = {} if slug is None else lesson_boot(site()[Library].get(slug), renderer=renderer)
    boot = sandbox_boot(scenario=None) | template_values.pop("boot", {})
    return class_page(name, class_id, boot, **template_values)


@feature.get("/teach/<class_id>/chapter")
def editor(class_id: str) -> str:
    """Show the editor of a teacher's own chapter, with everything that the site has to add to it."""
    items = [item for chapter in BUILT_IN.values() for item in chapter.items]
    items += [chapters.LessonItem(name=lesson.slug) for lesson in site()[Library]]
    starting_points = [scenario for scenario in sandbox_boot()["scenarios"] if scenario["is_start"]]
    items += [chapters.SandboxItem(name=scenario["name"]) for scenario in starting_points]
    catalog = [{"item": msgspec.to_builtins(item), "title": item_title(item)} for item in dict.fromkeys(items)]
    skeleton = {kind: (SHIPPED / f"skeleton.{kind}").read_text(encoding="utf-8") for kind in ("html", "yaml")}
    return class_page("classroom/editor", class_id, {"catalog": catalog, "skeleton": skeleton})


@feature.get("/sign-out")
def sign_out() -> str:
    return page("classroom/sign_out", with_account({}))


@feature.get("/join")
@feature.get("/join/<code>")
def join(code: str = "") -> str:
    typed = as_typed(code)[:CODE_SHOWN_MAX]
    return page("classroom/join", {"code": typed, "name_max": NAME_MAX}, code=typed)


@feature.get("/join/<code>/qr.svg")
def qr(code: str) -> Response:
    """Return the join link as a QR code."""
    join_link = shared_address("classroom.join", current_language(), code=as_typed(code)[:CODE_SHOWN_MAX])
    svg = BytesIO()
    segno.make(join_link, error="m", micro=False).save(
        svg, kind="svg", border=2, xmldecl=False, svgns=True, omitsize=True, light="#fff", title=join_link
    )
    return Response(svg.getvalue(), mimetype="image/svg+xml")


# The teacher's classes


def why_not_create() -> str | None:
    """Return None if this visitor can create a class, or else a refusal's code. Platforms have their own way in.

    A class goes first when the server is busy, so a stranger mustn't get one.
    """
    settings = site().settings
    if settings.class_creators == "everyone":
        return None
    if Accounts in site():
        return None if signed_in() else "sign_in_first"
    if is_local():
        return None
    # That's probably a teacher with a container on their laptop, who has no operator to ask.
    if is_forwarded() and not settings.has_proxy:
        return "forwarded_port"
    return "not_local"


@feature.post("/classes")
@costs(Cost.LONG)
def create() -> JsonResponse[answers.CreatedClass]:
    """Create a class. Returns its ID, its join code, and the access token for its teachers.

    If an account is signed in, the class belongs to it, and the answer names it. The token then ends with its session.
    """
    if code := why_not_create():
        raise Refused(code)
    form = body(CreateClass)
    # Only now, and apart from rooms, so that strangers can't use up a teacher's count.
    site().limits.count_created(request.remote_addr or "", f"classes/{network(request.remote_addr or '')}")
    classes = site()[Classes]
    source_id = None
    if form.copy_of:
        source = classes.access(form.copy_of)
        classes.allow(source, "manage")
        source_id = source.class_id
    created = create_class(form.title, source_id, signed_in())
    if created.account:
        created = structs.replace(created, token=_account_token(classes.tokens.read(created.token)))
    return JsonResponse(created)


def create_class(title: str, source_id: str | None, account: AccountRow | None) -> answers.CreatedClass:
    """Create a class for someone who is known to teach, perhaps with another one's chapters. Raises Refused."""
    classes = site()[Classes]
    if source_id:
        classes.visit(source_id)
    aliases = classes.preload(source_id).state.platform.inherited_by_copy(source_id) if source_id else []
    row, token = classes.create(title, site().settings.worker, classes.chapter_files(source_id) if source_id else ())
    code = row.code or ""
    site()[JoinLimits].note_use(request.remote_addr or "", code)
    try:
        classes.record(row.id, "teacher", aliases)
        if account:
            accounts().store.add_class(account.id, row.id)
    except Refused:
        classes.delete(row.id)
        raise
    return answers.CreatedClass(row.id, code, token, account.id if account else None)


@feature.post("/classes/mine")
@costs(Cost.LONG)
def listed() -> JsonResponse[list[answers.ListedClass | ErrorAnswer]]:
    """Return the class for each of a browser's access tokens, in the same order."""
    return JsonResponse([_listed(token) for token in body(StoredTokens).tokens])


def _listed(token: str) -> answers.ListedClass | ErrorAnswer:
    """Describe the class that a token gives access to, or say why the token doesn't work."""
    classes = site()[Classes]
    classes.rooms.yield_control()
    try:
        access = classes.access(token)
        classes.allow(access, "manage")
        state = classes.state(access.class_id)
    except Refused as error:
        return ErrorAnswer(rejected(error, current_language()).error)
    return answers.ListedClass(access.class_id, state.title, len(state.people.students))


@feature.post(cookies.PATH)
def exchange_cookies() -> JsonResponse[list[cookies.KeptToken]]:
    """Set and delete the cookies that keep a browser's tokens. This loads no class, so any worker can answer."""
    settings = site().settings
    is_secure = request.is_secure or (settings.site or "").startswith("https://")
    # A planted cookie can have the name of a real one, and mustn't hide it.
    sent = request.cookies.items(multi=True)
    wanted = body(cookies.WantedCookies).keep
    kept, headers = cookies.exchange(site()[Classes].tokens, sent, wanted, settings.path, is_secure=is_secure)
    response = JsonResponse(kept)
    response.headers.setlist("Set-Cookie", headers)
    return response


@feature.post("/classes/<class_id>/session")
def begin_session(class_id: str) -> JsonResponse[answers.SessionToken]:
    """Trade the token of a link for one that can be signed out alone."""
    access = allowed(class_id, "identify")
    RateLimit("too_many_tries", f"{SESSIONS_PER_DAY}/day", site().limits.addresses).hit(access.principal)
    token = site()[Classes].tokens.sign(sessions.begin(access), like=bearer_token())
    return JsonResponse(answers.SessionToken(token))


@feature.post("/classes/<class_id>/sign-out")
def end_sessions(class_id: str) -> JsonResponse[Done]:
    """End links and sessions. This loads no class, so it also works after one was deleted."""
    form = body(SignOut)
    ended = [access for access in _of_stubs(class_id, form.tokens) if access.session or not form.keeps_links]
    if ended:
        site()[Classes].sign_out(class_id, ended)
    return JsonResponse(Done())


def _of_stubs(class_id: str, stubs: list[str]) -> list[Access]:
    """Return what these stubs stand for in a class. Invalid ones have nothing to end, and mustn't stop a sign-out."""
    accesses = []
    for stub in stubs:
        with suppress(Refused):
            accesses.append(site()[Classes].tokens.read_stub(stub))
    return [access for access in accesses if access.class_id == class_id]


@feature.post("/classes/<class_id>/link")
def own_links(class_id: str) -> JsonResponse[answers.OwnLinks]:
    """Return the link that signs the same person in on another device, now and once these tokens have ended."""
    access = allowed(class_id, "identify")
    ending_keys = {ending.key for ending in _of_stubs(class_id, body(StoredTokens).tokens)}
    classes = site()[Classes]
    state = classes.state(class_id)
    # If a merge is undone, the link mustn't stay with the other student.
    first = first_link(class_id, state, access.role, access.merged_from or access.member)
    # The link may have been replaced while this request was waiting. Then it mustn't get the new one.
    check(access, state)
    link = next(classes.sessions.links(first))
    next_link = next((later for later in classes.sessions.links(first) if later.key not in ending_keys), link)
    return JsonResponse(answers.OwnLinks(classes.tokens.sign(link), classes.tokens.sign(next_link)))


@feature.get("/classes/<class_id>/me")
def identify(class_id: str) -> JsonResponse[answers.TokenIdentity]:
    """Return whose token the request has."""
    access = allowed(class_id, "identify")
    state = site()[Classes].state(class_id)
    name = state.people.members[access.member].name if access.member else ""
    return JsonResponse(answers.TokenIdentity(state.title, access.role, name))


@feature.get("/classes/<class_id>")
def summary(class_id: str) -> JsonResponse[answers.ClassSummary]:
    """Return a class for its teachers: its door, and its chapters with their assignments."""
    access = allowed(class_id, "manage")
    classes = site()[Classes]
    keep_days = site().settings.keep_classes_days
    classroom = classes.read(class_id)
    state = classroom.state
    site()[JoinLimits].note_use(request.remote_addr or "", classroom.row.code or "")
    other_account = _other_account(class_id, state)
    link = classes.link(class_id, state, "teacher")
    projector_link = classes.link(class_id, state, "viewer")
    # The link may have been replaced while this request was waiting. Then it mustn't get the new one.
    check(access, state)
    is_empty = not (state.people.members or state.coursework.known_items or state.platform.course)
    next_access = structs.replace(access, token_id=state.token_id, next_id=new_token_id(), link_number=0)
    own_projector = structs.replace(sessions.begin(first_link(class_id, state, "viewer")), parents=access.keys)
    deleted_titles = {
        chapter_id: versions[-1].chapter.title
        for chapter_id, versions in state.coursework.versions.items()
        if chapter_id not in state.coursework.chapters
    }
    describe = partial(_chapter_summary, classes.reader(class_id))
    return responses.large_json(
        answers.ClassSummary(
            title=state.title,
            seq=state.seq,
            now_ms=classes.wall_ms(),
            asks_homework=state.asks_homework(classes.wall_ms()),
            has_live_sandbox=state.live.is_on and state.live.chapter is None,
            code=classroom.row.code or "",
            door=state.people.door,
            waiting=classroom.waiting.requests,
            platform=state.platform.title if state.platform.course else None,
            platform_name=state.platform.name,
            may_be_new_term=state.platform.new_term_sign is not None,
            other_account=other_account,
            link=link,
            projector=projector_link,
            own_projector=classes.tokens.sign(own_projector),
            next_token=classes.tokens.sign(next_access),
            deleted_chapters=deleted_titles,
            kept_days=min(keep_days, KEEP_EMPTY_DAYS) if is_empty else keep_days,
            chapters=lazy(map(describe, list(state.coursework.chapters))),
            lectures=listed_lectures(classes.reader(class_id)),
        )
    )


def _chapter_summary(read_state: ReadState, chapter_id: str) -> answers.ChapterSummary | None:
    state = read_state()
    if (chapter := state.coursework.chapters.get(chapter_id)) is None:
        return None
    assignment = state.coursework.assignments.get(chapter_id)
    assignable, optional = state.coursework.assignable(chapter_id, chapter)

    def described(item: Item, title: str = "") -> answers.ItemSummary:
        return answers.ItemSummary(
            key=item.key,
            kind=item.kind,
            name=item.name,
            title=title or item_title(item),
            notes=item.notes,
            is_optional=item.key in optional,
            is_graded=item.is_graded,
            can_be_assigned=item.can_be_assigned,
        )

    def described_by_key(key: str) -> answers.ItemSummary:
        coursework = read_state().coursework
        if item := coursework.known_items.get(chapter_id, {}).get(key):
            was_assigned = (chapter_id, key) in coursework.titles
            return described(item, titles().of_column(coursework, chapter_id, key) if was_assigned else "")
        return described(chapters.course_item(key))

    # These include removed items, of which there can be thousands.
    assigned_keys = list(state.coursework.assigned(chapter_id))
    planned_keys = () if assignment else state.coursework.keys_to_assign(chapter_id, chapter, None)
    extra_keys = [key for key in assignable if key in optional]
    return answers.ChapterSummary(
        id=chapter_id,
        title=chapter_title(chapter_id, chapter),
        number=chapters.chapter_number(chapter_id),
        items=[described(item) for item in chapter.items],
        assigned=lazy(map(described_by_key, assigned_keys)),
        planned=lazy(map(described_by_key, planned_keys)),
        short_plan=chapters.SHORT_PLANS.get(chapter_id, ()),
        extras=lazy(map(described_by_key, extra_keys)),
        saved_ms=[version.saved_ms for version in state.coursework.versions.get(chapter_id, ())],
        is_live=state.live.chapter == chapter_id,
        progress=state.lectures.progress.get(chapter_id),
        suspended=state.lectures.suspended_places(chapter_id),
        due_ms=assignment.due_ms if assignment else None,
        opens_ms=assignment.opens_ms if assignment else 0,
    )


@feature.post("/classes/<class_id>/commands")
def command(class_id: str) -> JsonResponse[Done]:
    """Send a command to the class, as with the socket event ``class``."""
    class_command = body(InClass).command
    access = allowed(class_id, f"class.{class_command.__struct_config__.tag}")
    if commands.creates_room(class_command):
        site().limits.count_created(request.remote_addr or "", class_id)
    return JsonResponse(Done(site()[Classes].do(access, class_command)))


@feature.get("/classes/<class_id>/item")
def live_item(class_id: str) -> JsonResponse[answers.LiveItem]:
    """Return the live item's title and page, and its picture or its challenge. Later items stay secret."""
    allowed(class_id, "item")
    if (item := site()[Classes].state(class_id).live.item) is None:
        raise Refused("unknown_item")
    challenge = public_challenge(item) if isinstance(item, chapters.ChallengeItem) else None
    read_picture = site()[Classes].pictures(class_id)
    picture = item_with_pictures(item, read_picture).picture if isinstance(item, chapters.QuestionItem) else None
    return JsonResponse(answers.LiveItem(item.key, item_title(item), item.path, picture, challenge))


@feature.post("/classes/<class_id>/overlays")
@costs(Cost.LONG)
def share_overlay(class_id: str) -> JsonResponse[answers.Saved]:
    """Pass on what an overlay on the teacher's stage shows. Return its ID, for the command ``share_view``."""
    access = allowed(class_id, "share_overlay")
    content = overlays.encoded(body(overlays.OverlayContent))
    site()[Classes].share_overlay(access, content)
    return JsonResponse(answers.Saved(content.id))


@feature.get("/classes/<class_id>/overlays/<content_id>")
def overlay(class_id: str, content_id: str) -> JsonResponse[overlays.OverlayContent]:
    """Return what the latest overlay on the teacher's stage shows. Raises Refused("unknown_overlay")."""
    allowed(class_id, "item")
    content = site()[Classes].read(class_id).overlay
    if content is None or content.id != content_id:
        raise Refused("unknown_overlay", "content")
    return cast(JsonResponse[overlays.OverlayContent], JsonResponse(msgspec.Raw(content.text)))


# Students


@feature.post("/classes/find")
def find() -> JsonResponse[answers.FoundClass]:
    """Return the ID of the class with this join code. Any worker can answer; joining needs the class's own worker."""
    limits = site()[JoinLimits]
    code = body(FindClass).code
    with limits.attempt(request.remote_addr or ""):
        return JsonResponse(answers.FoundClass(_class_with(code)))


def _class_with(code: str) -> str:
    """Return the ID of the class with this join code, unless the network has guessed too often. Raises Refused."""
    limits = site()[JoinLimits]
    source = request.remote_addr or ""
    limits.check_guess(source, code)
    class_id = site()[Classes].by_code(code)
    limits.note_use(source, code)
    return class_id


@feature.post("/classes/<class_id>/members")
def add_member(class_id: str) -> JsonResponse[answers.Admitted | answers.AwaitingAdmission]:
    """Join the class. If the student has to wait, the error handler ``waiting`` answers instead."""
    limits = site()[JoinLimits]
    classes = site()[Classes]
    source = network(request.remote_addr or "")
    form = body(JoinClass)
    with limits.attempt(request.remote_addr or ""):
        if _class_with(form.code) != class_id:
            raise Refused("unknown_code", "code")
    # Not during an attempt, because the students of all other classes would wait.
    state = classes.preload(class_id).state
    with limits.attempt(request.remote_addr or ""):
        counter_key = f"joins/{class_id}/{state.people.door_changes}/{source}"
        members_before = len(state.people.members)
        is_flood = limits.joins.get(counter_key) >= JOINS_PER_NETWORK
        join_request = JoinRequest(form.name, form.returning, form.ticket, source, is_flood, form.idempotency_key)
        token = classes.join(class_id, join_request)
        limits.joins.incr(counter_key, DAY_MS // 1000, len(state.people.members) - members_before)
    return JsonResponse(answers.Admitted(class_id, state.title, token))


# A teacher's own chapters


@feature.get("/classes/<class_id>/chapters/<chapter_id>")
def chapter_file(class_id: str, chapter_id: str) -> JsonResponse[ClassChapter]:
    """Return a chapter as in its file, by default its latest version."""
    state = _managed(class_id).state(class_id)
    chapter = state.coursework.chapter(chapter_id)
    if version := arguments(ChapterArguments).version:
        if version > len(state.coursework.versions.get(chapter_id, ())):
            raise Refused("unknown_chapter", "version")
        chapter = state.coursework.versions[chapter_id][version - 1].chapter
    chapter = chapter_with_pictures(chapter, site()[Classes].pictures(class_id))
    return JsonResponse(structs.replace(chapter, title=chapter_title(chapter_id, chapter)))


@feature.post("/classes/<class_id>/chapters")
@feature.post("/classes/<class_id>/chapters/<chapter_id>")
def save_chapter(class_id: str, chapter_id: str | None = None) -> JsonResponse[answers.Saved]:
    """Check a chapter, and add it to the class or replace one, unless its ``version`` is stale. Returns its ID."""
    access = allowed(class_id, "manage")
    classes = site()[Classes]
    version = arguments(ChapterArguments).version
    chapter = checked(body(ClassChapter), site()[Library].get, classes.run_job)
    # The class may have been evicted during the checks.
    classes.preload(class_id)
    return JsonResponse(answers.Saved(classes.save_chapter(access, chapter_id, chapter, version)))


@feature.post("/classes/<class_id>/lesson")
def check_lesson(class_id: str) -> JsonResponse[CheckedLesson]:
    """Check a teacher's own lesson, without storing it."""
    allowed(class_id, "manage")
    answer = site()[Classes].run_job(CheckLesson(body(LessonFiles)))
    return JsonResponse(msgspec.convert(answer, CheckedLesson))


@feature.post("/classes/<class_id>/question")
def answer_key(class_id: str) -> JsonResponse[answers.AnswerKey]:
    """Return the right answer to a teacher's own question, without storing it."""
    allowed(class_id, "manage")
    asked = body(OwnQuestion)
    item = chapters.QuestionItem(packed=asked.packed, operation=msgspec.to_builtins(asked.operation))
    question = site()[Classes].run_job(PoseQuestion(item))
    answer = question["answer"]
    label = dict(question["card"]["choices"])[answer["right"]]
    return JsonResponse(answers.AnswerKey(label, answer["why"], answer["possible"]))


@feature.post("/classes/<class_id>/sandbox")
def pack_sandbox(class_id: str) -> JsonResponse[answers.PackedSandbox]:
    """Return the title of a sandbox, and its ``packed`` log for a chapter."""
    allowed(class_id, "manage")
    rooms = site()[Rooms]
    with rooms.quotas.turn():
        sandbox = body(Sandbox)
        row, entries = rooms.log(sandbox.room, sandbox.at_us)
        if row.realm not in (None, class_id):
            raise Refused("other_class", "room")
        # The ID of a room lets anyone change it, and chapters are shared.
        packed = pack(structs.replace(detached(row), id="chapter", realm=None), entries, rooms.yield_control)
    if packed is None or len(packed) > PACKED_MAX:
        raise Refused("large_cluster", "room")
    return JsonResponse(answers.PackedSandbox(packed, scenario_summary(setup_of(row).scenario)["title"]))


# Export and delete


@feature.get("/classes/<class_id>/export")
def export(class_id: str) -> Response:
    """Export the class as one JSON object, which is streamed."""
    classes = _managed(class_id)

    def with_pictures(line: bytes) -> msgspec.Raw:
        return msgspec.Raw(text_with_pictures(line.decode(), classes.pictures(class_id)).encode())

    def exported() -> dict[str, Any]:
        return {
            "quorumscope_class": EXPORT_VERSION,
            "class": classes.row(class_id),
            "log": map(with_pictures, log_lines(classes.store, class_id, _export_step)),
            "rooms": map(_exported_room, _room_ids(class_id)),
        }

    return _export_file(class_id, "class.json", exported)


def _export_file(class_id: str, kind: str, exported: Callable[[], object]) -> Response:
    """Stream an export. Until the client has read it, the class allows no other one."""
    with ExitStack() as scanning:
        scanning.enter_context(site()[Classes].scanning(class_id))
        response = responses.large_json(exported())
        if response.is_streamed:
            response.call_on_close(scanning.pop_all().close)
    return responses.download(response, f"class-{class_id}-{kind}")


@contextmanager
def _export_step() -> Iterator[SqlClassStore]:
    # If a chunk takes long, it makes way for the quick work of others.
    site()[Rooms].yield_control()
    with site()[Classes].step() as store:
        yield store


def _room_ids(class_id: str) -> list[str]:
    with _export_step() as store:
        return store.class_room_ids(class_id)


def _exported_room(room_id: str) -> dict[str, Any]:
    rooms = site()[Rooms]
    with _export_step() as store:
        row = rooms.row(room_id)
        created_at, length = store.room_creation_and_length(room_id)
    # Later entries wouldn't fit the row's clock.
    entries = islice(read_room_log(rooms.store, room_id, _export_step), length)
    return msgspec.to_builtins(row) | {"created_at": created_at, "log": map(log_line, entries)}


@feature.delete("/classes/<class_id>")
def delete(class_id: str) -> JsonResponse[answers.Deleted]:
    """Permanently delete the class and everything in it."""
    _managed(class_id).delete(class_id)
    return JsonResponse(answers.Deleted(class_id))


# One student


@feature.get("/classes/<class_id>/members/<member>")
def export_student(class_id: str, member: str) -> Response:
    """Export everything that the class stores about a student."""
    classes = _managed(class_id)

    def exported() -> dict[str, Any]:
        state = classes.preload(class_id).state
        log = log_lines(classes.store, class_id, _export_step)
        rooms = ((room, read_room_log(classes.rooms.store, room, _export_step)) for room in _room_ids(class_id))
        questions = poll_texts(class_id).for_export(classes.reader(class_id), member)
        return student_export(state, class_id, member, log, rooms) | {"questions": questions}

    return _export_file(class_id, f"{member}.json", exported)


@feature.delete("/classes/<class_id>/members/<member>")
def delete_student(class_id: str, member: str) -> JsonResponse[answers.Deleted]:
    """Remove a student, and permanently delete their data. Results that the class has seen don't change."""
    classes = _managed(class_id)
    logs = site().monitored(site().store)
    with classes.scanning(class_id):
        erase_student(classes.store, logs, class_id, classes.preload(class_id).state, member, classes.step)
    classes.reload(class_id)
    return JsonResponse(answers.Deleted(member))


def _managed(class_id: str) -> Classes:
    """Return the classes, if the request has a teacher's token for this one. Raises Refused like ``allowed``."""
    allowed(class_id, "manage")
    return site()[Classes]


# Accounts


@feature.get("/account/classes")
def account_classes() -> JsonResponse[answers.AccountClasses]:
    """Return the account and a teacher's token for each of its classes, newest first. They end with its session."""
    account_store = accounts().store
    account = require_account()
    classes = site()[Classes]
    listed_classes = []
    for class_id in account_store.classes_of(account.id):
        try:
            state = classes.preload(class_id).state
        except Refused as error:
            if error.code not in ("class_outdated", "unknown_class"):
                raise
        else:
            token = _account_token(first_link(class_id, state, "teacher"))
            listed_classes.append(answers.ClassToken(class_id, token))
        classes.time_slice()
    # The account may have lost a class in the meantime, and mustn't get its new link.
    remaining = account_store.classes_of(account.id)
    listed_classes = [listed_class for listed_class in listed_classes if listed_class.id in remaining]
    return JsonResponse(answers.AccountClasses(answers.SignedIn(account.id, account.name), listed_classes))


def _account_token(link: Access) -> str:
    """Return a token that ends with the request's account session. It's the same for all of the browser's tabs."""
    keys = account_session().keys
    return site()[Classes].tokens.sign(structs.replace(link, session=keys[0], parents=keys))


@feature.post("/classes/<class_id>/account")
def add_to_account(class_id: str) -> JsonResponse[answers.Saved]:
    """Add a class to the account. The request needs a teacher's access token."""
    account_store = accounts().store
    account = require_account()
    access = allowed(class_id, "manage")
    classes = site()[Classes]
    with classes.storage():
        # The link may have been replaced while this request was waiting.
        classes.allow(access, "manage")
        if account_store.account_with(class_id) is None:
            classes.record(class_id, access.actor, [AddedToAccount()])
        account_store.add_class(account.id, class_id)
    return JsonResponse(answers.Saved(class_id))


def _other_account(class_id: str, state: ClassState) -> str | None:
    """Return the name of the account that has added a class with its link, unless that's the request's own."""
    if not state.was_added_to_account or Accounts not in site():
        return None
    account = accounts().store.account_with(class_id)
    return account.name if account and account != signed_in() else None
