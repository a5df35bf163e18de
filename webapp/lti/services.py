"""Read and write a course on a platform, with LTI's services for grades (AGS) and for members (NRPS)."""

from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from functools import cached_property
from typing import Any
from urllib.parse import urlencode

import requests
from msgspec import Struct, ValidationError, convert, structs
from pylti1p3.assignments_grades import AssignmentsGradesService
from pylti1p3.exception import LtiException, LtiServiceException
from pylti1p3.grade import Grade
from pylti1p3.lineitem import LineItem
from werkzeug.http import parse_date

from engine.model.outcomes import Refused
from webapp.assignments.answers import PlatformFailure
from webapp.classroom.model.events import PlatformCourse, PlatformServices, Score
from webapp.lti import canvas
from webapp.lti.comparison import Column, Reading, Result, for_display, maximum_tag
from webapp.lti.launches import SCORE_SCOPE, TEST_USER
from webapp.lti.outgoing import is_same_origin, platform_session
from webapp.lti.platforms import Connector, Platforms

RESULTS_SCOPE = "https://purl.imsglobal.org/spec/lti-ags/scope/result.readonly"
MEMBERS_SCOPE = "https://purl.imsglobal.org/spec/lti-nrps/scope/contextmembership.readonly"
_MEMBERS_TYPE = "application/vnd.ims.lti-nrps.v2.membershipcontainer+json"
_COLUMN_TYPE = "application/vnd.ims.lis.v2.lineitem+json"

_RETRY_AFTER_MAX_S = 3_600
# A platform may send fewer. Unless we ask, Canvas sends 10.
_PAGE_SIZE = 1_000
# How Moodle and Canvas answer a request for the members of an activity that's gone.
_DELETED_STATUSES = (404, 400)


class Unavailable(Exception):
    """A platform doesn't work at the moment, or doesn't let us in. The text names no one."""

    def __init__(
        self, text: str, status: PlatformFailure = "unreachable", http_status: int | None = None, wait_s: float = 0
    ) -> None:
        super().__init__(text)
        self.status: PlatformFailure = status
        self.http_status = http_status
        self.wait_ms = 1_000 * min(wait_s, _RETRY_AFTER_MAX_S)


class _AgsResult(Struct, frozen=True, rename="camel"):
    user_id: str | int
    result_score: float | None = None
    result_maximum: float | None = None


class _Members(Struct, frozen=True):
    members: list[dict[str, Any]]


class _Member(Struct, frozen=True):
    user_id: str | int
    roles: tuple[str, ...] = ()
    status: str = "Active"
    name: str | None = None

    @property
    def is_learner(self) -> bool:
        has_role = any(role.rpartition("#")[2] == "Learner" for role in self.roles)
        return has_role and self.status == "Active" and TEST_USER not in self.roles


class CourseServices:
    """One batch of requests about a course. Each method can raise Unavailable. Call them without the lock.

    What the platform doesn't let us read is None.
    """

    def __init__(self, platforms: Platforms, course: PlatformCourse, offered: PlatformServices) -> None:
        self._platforms = platforms
        self._course = course
        self._offered = offered
        # Version 3.0 logged no scopes.
        self._scopes = list(offered.scopes or [RESULTS_SCOPE, SCORE_SCOPE])
        self._may_renew_token = True
        # As the platform has sent them for the latest call of ``learners``.
        self.members: list[dict[str, Any]] = []
        # The HTTP status of the latest request for columns or results that the platform has refused.
        self.refusal_status: int | None = None
        self._has_list_failed = False
        self._has_many_members = False

    @property
    def _is_write_only(self) -> bool:
        return self._scopes == [SCORE_SCOPE]

    @property
    def _may_read(self) -> bool:
        if not self._is_write_only:
            self.authorize()  # This may narrow the scopes.
        return not self._is_write_only

    def read(self, opened: Iterable[str], activities: Iterable[str], samples: Sequence[str] | None = None) -> Reading:
        """Read everything, including the columns that launches have named, and who can open these activities.

        With ``samples``, someone is waiting. If the course is so large that its lists have several pages, we then only
        read the results of the first of these columns that still exists.
        """
        self.refusal_status = None
        listed = self.columns()
        list_refusal = self.refusal_status
        columns = {column.id: column for column in listed or ()}
        list_prefix = (self._offered.line_items or "").partition("?")[0] + "/"
        for url in opened:
            if listed is None:
                columns[url] = Column(url)
            # If its own list lacks it, it was deleted. But Open edX has a separate list for each activity.
            elif url not in columns and not url.startswith(list_prefix) and (column := self._column(url)):
                columns[column.id] = column

        learners = self.learners()
        is_partial = samples is not None and self._has_many_members and listed is not None
        results = self.results_of([url for url in samples or () if url in columns][:1] if is_partial else columns)
        if list_refusal and not results:
            # The course may have ended, or a proxy may be wrong. Either way, this isn't about any student.
            raise Unavailable(f"status {list_refusal} for the columns", "unauthorized", list_refusal)
        reading = Reading(list(columns.values()), listed is not None, results, learners, is_partial=is_partial)
        if not is_partial:
            reading = self._with_restrictions(reading, activities)
        return structs.replace(reading, has_list_failed=self._has_list_failed)

    def _with_restrictions(self, reading: Reading, activities: Iterable[str]) -> Reading:
        """Add what the member list says about these activities, and about those of the columns."""
        if reading.learners is None:
            return reading
        with_column = {str(column.resource_link_id) for column in reading.columns if column.resource_link_id}
        excluded = {}
        deleted = set()
        for link in sorted(with_column.union(activities)):
            try:
                admitted = _learners(self._members(link))
            except LtiServiceException as error:
                if error.response.status_code in _DELETED_STATUSES and link not in with_column:
                    deleted.add(link)
            except LtiException, ValidationError:
                continue
            else:
                excluded[link] = frozenset(reading.learners.keys() - admitted.keys())
        return structs.replace(reading, excluded=excluded, deleted=frozenset(deleted))

    def columns(self) -> list[Column] | None:
        url = self._offered.line_items
        if not url or not self._may_read:
            return None
        listed = self._read(lambda: convert(list(self._grades().get_lineitems()), list[Column], strict=False))
        # Our access token must not go to another server.
        return listed and [column for column in listed if is_same_origin(url, column.id)]

    def _column(self, url: str) -> Column | None:
        column = self._read(lambda: convert(self._column_fields(url), Column, strict=False))
        return column if column and is_same_origin(url, column.id) else None

    def _column_fields(self, url: str) -> dict[str, Any]:
        answer = self._connector.make_service_request(self._scopes, url, accept=_COLUMN_TYPE)
        return convert(answer["body"], dict[str, Any])

    def results(self, column: str, user: str | None = None) -> dict[str, Result] | None:
        """Return a column's entries by user. For one ``user``, a platform may leave out the others."""
        self.refusal_status = None
        if not self._may_read:
            return None
        url = _with_query(column, user_id=user) if user else _with_query(column, limit=_PAGE_SIZE)
        line_item = LineItem().set_id(url)
        listed = self._read(lambda: convert(list(self._grades().get_grades(line_item)), list[_AgsResult], strict=False))
        if listed is None:
            return None
        results = {str(result.user_id): Result(result.result_score, result.result_maximum or 1) for result in listed}
        return {user_id: result for user_id, result in results.items() if result != canvas.UNTOUCHED}

    @property
    def may_read_results(self) -> bool:
        return self._may_read and RESULTS_SCOPE in self._scopes

    def results_of(self, columns: Iterable[str]) -> dict[str, dict[str, Result]]:
        return {column: results for column in columns if (results := self.results(column)) is not None}

    def learners(self) -> dict[str, str] | None:
        """Return their names by user."""
        if self._offered.members:
            # Only zeros depend on this list, so even a 500 doesn't stop other grades.
            with suppress(LtiException, ValidationError):
                self.members = self._members()
                return _learners(self.members)
        return None

    def _members(self, link: str | None = None) -> list[dict[str, Any]]:
        """Return the members of the course, or of an activity. Raises LtiException or ValidationError."""
        url = self._offered.members or ""
        if link:
            url = _with_query(url, rlid=link)

        def fetch() -> list[dict[str, Any]]:
            # The library's own function for members follows any number of pages.
            pages = list(self._connector.get_paginated_data([MEMBERS_SCOPE], url, accept=_MEMBERS_TYPE))
            self._has_many_members |= len(pages) > 1
            return [member for page in pages for member in convert(page["body"], _Members).members]

        try:
            return self._request(fetch)
        except LtiServiceException as error:
            self._has_list_failed |= error.response.status_code == 500
            raise

    def send(self, column: str, user: str, score: Score, now_ms: int, is_first_hand_in: bool) -> int | None:
        """Send a score. If it's refused, return the HTTP status."""
        if is_first_hand_in:
            status = self.post(column, user, _as_grade(score), now_ms)
            # They may have used up their attempts before this class sent anything.
            if status != 422:
                return status
        return self.post(column, user, canvas.without_attempt(_as_grade(score)), now_ms)

    def post(self, column: str, user: str, grade: Grade, now_ms: int) -> int | None:
        """Send a message about a cell. If it's refused, return the HTTP status."""

        def post_at(at_ms: float) -> requests.Response | None:
            grade.set_user_id(user).set_timestamp(_iso(at_ms))
            try:
                self._request(lambda: self._grades().put_grade(grade, LineItem().set_id(column)))
            except LtiServiceException as error:
                return error.response
            return None

        refusal = post_at(now_ms)
        if refusal is not None and refusal.status_code == 409:
            # Moodle wants a later second than that of the grade's last change, by its own clock.
            date = parse_date(refusal.headers.get("Date"))
            platform_ms = 1_000 * date.timestamp() if date else 0
            refusal = post_at(max(now_ms, platform_ms) + 1_000)
        if refusal is not None and refusal.status_code == 401:
            # Even a new access token was rejected, so this isn't about one student.
            raise Unavailable("status 401", "unauthorized", 401)
        return None if refusal is None else refusal.status_code

    def set_maximum(self, column: str, points_max: int) -> bool:
        """Return True if a column now has this maximum. The library can't change a column."""

        def put() -> None:
            # The platform deletes the fields that we leave out.
            fields = self._column_fields(column) | {"scoreMaximum": points_max, "tag": maximum_tag(points_max)}
            token = self._connector.get_access_token(self._scopes)
            headers = {"Authorization": f"Bearer {token}", "Content-Type": _COLUMN_TYPE, "Accept": _COLUMN_TYPE}
            with platform_session() as session:
                answer = session.put(column, json=fields, headers=headers)
            if not answer.ok:
                raise LtiServiceException("The column wasn't changed.", answer)

        with suppress(LtiException, ValidationError):
            if self._grades().can_create_lineitem():
                self._request(put)
                return True
        return False

    def authorize(self) -> None:
        """Get an access token, unless we have one."""
        self._grades()

    @cached_property
    def _connector(self) -> Connector:
        # An administrator may have taken scopes away since the last launch, and some platforms then refuse all.
        choices = [self._scopes] if self._is_write_only else [self._scopes, [SCORE_SCOPE]]
        status = None
        for scopes in choices:
            try:
                connector = self._platforms.connector(self._course)
                connector.get_access_token(scopes)
            except Refused:
                raise Unavailable("the platform isn't registered", "denied") from None
            except LtiServiceException as error:
                status = error.response.status_code
                if status == 404:
                    # That's Moodle's answer if it can't fetch our keys.
                    raise Unavailable("status 404 for an access token", "no_keys", status) from None
                if status not in (400, 401, 403) or _is_throttled(error.response):
                    raise _outage(error.response) from None
            except (requests.RequestException, KeyError, TypeError) as error:
                raise Unavailable(type(error).__name__) from None
            else:
                granted = [scope for scope in scopes if scope in connector.granted_scopes]
                self._scopes = granted if SCORE_SCOPE in granted else scopes
                return connector
        raise Unavailable("the platform gives us no access token", "denied", status)

    def _grades(self) -> AssignmentsGradesService:
        connector = self._connector  # First, because this may narrow the scopes.
        columns_url = self._offered.line_items and _with_query(self._offered.line_items, limit=_PAGE_SIZE)
        endpoint: Any = {"scope": self._scopes, "lineitems": columns_url}
        return AssignmentsGradesService(connector, endpoint)

    def _read[T](self, fetch: Callable[[], T]) -> T | None:
        try:
            return self._request(fetch)
        except LtiServiceException as error:
            if error.response.status_code == 500:
                raise _outage(error.response) from None
            self.refusal_status = error.response.status_code
            return None
        except LtiException, ValidationError:
            return None

    def _request[T](self, request: Callable[[], T]) -> T:
        """Make a request, with a new access token if necessary. Raises LtiServiceException if only it is refused."""
        try:
            answer = request()
        except LtiServiceException as error:
            status = error.response.status_code
            if status == 408 or status > 501 or _is_throttled(error.response):
                raise _outage(error.response) from None
            if status != 401 or not self._may_renew_token:
                raise
            self._may_renew_token = False
            del self._connector
            return self._request(request)
        except requests.RequestException as error:
            # Its text can have a user's ID.
            raise Unavailable(type(error).__name__) from None
        self._may_renew_token = True
        return answer


def _with_query(url: str, **parameters: object) -> str:
    return f"{url}{'&' if '?' in url else '?'}{urlencode(parameters)}"


def _is_throttled(answer: requests.Response) -> bool:
    """Canvas can say so with 403."""
    return answer.status_code == 429 or (answer.status_code == 403 and b"rate limit" in answer.content.lower())


def _outage(answer: requests.Response) -> Unavailable:
    retry_after = answer.headers.get("Retry-After", "")
    wait_s = float(retry_after) if retry_after.isdecimal() else 0
    if (until := parse_date(retry_after)) and (now := parse_date(answer.headers.get("Date"))):
        wait_s = (until - now).total_seconds()
    failure = "throttled" if _is_throttled(answer) else "unreachable"
    return Unavailable(f"status {answer.status_code}", failure, answer.status_code, wait_s)


def _learners(listed: list[dict[str, Any]]) -> dict[str, str]:
    """Return their names by user. Raises ValidationError."""
    members = convert(listed, list[_Member])
    return {str(member.user_id): for_display(member.name) for member in members if member.is_learner}


def _as_grade(score: Score) -> Grade:
    grade = Grade()
    if score.submitted_ms is None:
        grade.set_activity_progress("Initialized").set_grading_progress("NotReady")
    else:
        grade.set_activity_progress("Submitted").set_grading_progress("Pending")
        grade.set_submitted_at(_iso(score.submitted_ms))
    if score.points is not None:
        # Even if more points may follow. With any other progress, Moodle erases the grade.
        grade.set_grading_progress("FullyGraded").set_score_given(score.points).set_score_maximum(score.points_max)
    return grade


def _iso(at_ms: float) -> str:
    return datetime.fromtimestamp(at_ms / 1_000, UTC).isoformat(timespec="milliseconds")
