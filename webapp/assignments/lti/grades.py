"""Send points to the platforms, in the background.

There's no queue. A grade is waiting whenever a student's points differ from the last ones that the class's log has as
sent. So a restart loses nothing, and a moved deadline needs no special case.

A *line item* is the URL of a column in the platform's gradebook, and a *user* is the platform's ID for a student.
"""

import logging
import math
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from datetime import UTC, datetime

from pylti1p3.exception import LtiServiceException
from pylti1p3.grade import Grade
from pylti1p3.lineitem import LineItem

from webapp.assignments import results
from webapp.assignments.lti.platforms import Platforms
from webapp.classroom.model.events import GradeSent, PlatformConnected, snake_case
from webapp.classroom.model.state import ClassState
from webapp.classroom.registry import Classes

ROUND_S = 1.0
# The pause after a failure starts at the minimum, and doubles up to the maximum.
RETRY_MIN_MS = 2_000
RETRY_MAX_MS = 900_000

_log = logging.getLogger(__name__)


@dataclass
class _NextCheck:
    """When to look at a class again: after its event ``seq``, or at ``due_ms``. ``pause_ms`` follows a failure."""

    seq: int = 0
    due_ms: float = 0
    pause_ms: int = RETRY_MIN_MS


@dataclass
class GradeSender:
    """Sends the grades of all classes, except those that another worker has. ``worker`` is this one's letter."""

    classes: Classes
    platforms: Platforms
    worker: str
    _next_checks: dict[str, _NextCheck] = field(default_factory=dict)

    def __post_init__(self) -> None:
        with self.classes.storage() as store:
            connected = store.classes_with(snake_case(PlatformConnected.__name__))
            self._next_checks = {class_id: _NextCheck() for class_id in connected}

    def tick(self) -> None:
        """Make each class due that has a platform and new events.

        This is separate from sending, because a class may have been unloaded by the time a slow platform has answered.
        """
        for class_id, classroom in list(self.classes.loaded.items()):
            if classroom.state.platform:
                next_check = self._next_checks.setdefault(class_id, _NextCheck())
                if next_check.seq != classroom.state.seq:
                    next_check.seq = classroom.state.seq
                    next_check.due_ms = 0

    def send_forever(self, sleep: Callable[[float], object] = time.sleep) -> None:
        while True:
            self.send_due()
            sleep(ROUND_S)

    def send_due(self) -> None:
        """Send the grades of each class that's due. If that fails, it's due again after a pause."""
        for class_id, next_check in list(self._next_checks.items()):
            if next_check.due_ms > self.classes.wall_ms():
                continue
            # Before sending, because ``tick`` may notice another change in the meantime.
            next_check.due_ms = math.inf
            try:
                is_done = self._check_class(class_id, next_check)
            except Exception as error:
                # The error's text can have a user's ID.
                _log.warning("cannot send grades, and will try again: %s", type(error).__name__)
                is_done = False

            if is_done:
                next_check.pause_ms = RETRY_MIN_MS
            else:
                next_check.due_ms = min(next_check.due_ms, self.classes.wall_ms() + next_check.pause_ms)
                next_check.pause_ms = min(2 * next_check.pause_ms, RETRY_MAX_MS)

    def _check_class(self, class_id: str, next_check: _NextCheck) -> bool:
        """Send a class's waiting grades, and schedule its next deadline. Return False if some still wait."""
        with self.classes.storage() as store:
            if store.class_row(class_id) is None:
                return True

        self.classes.preload(class_id)
        with self.classes.storage() as store:
            state = self.classes.state(class_id)
            now_ms = self.classes.wall_ms()
            is_ours = class_id in self.classes.loaded or class_id.startswith(self.worker)
            if not is_ours and store.owner_of(class_id):
                return False
            # Right after a deadline, grades change without any event.
            for assignment in state.coursework.assignments.values():
                if now_ms <= assignment.due_ms:
                    next_check.due_ms = min(next_check.due_ms, assignment.due_ms + 1)
        return self._send_waiting(class_id, state, now_ms)

    def _send_waiting(self, class_id: str, state: ClassState, now_ms: int) -> bool:
        """Send the waiting grades, and record each one that arrives. Return False if the platform has refused any."""
        service = None
        all_arrived = True
        for grade in waiting_grades(state, now_ms):
            assert state.platform
            # This asks the platform for an access token, so wait until there's something to send.
            service = service or self.platforms.grade_service(state.platform.course)
            try:
                service.put_grade(_as_lti_grade(grade), LineItem().set_id(grade.line_item))
            except LtiServiceException as error:
                # One student may have left the platform's course. That must not hold up the others.
                _log.warning("a platform refused a grade with status %d", error.response.status_code)
                all_arrived = False
            else:
                self.classes.record(class_id, "class", [grade])
        return all_arrived


def _as_lti_grade(grade: GradeSent) -> Grade:
    return (
        Grade()
        .set_user_id(grade.user)
        .set_score_given(grade.points)
        .set_score_maximum(grade.points_max)
        .set_activity_progress("Submitted")
        .set_grading_progress("FullyGraded")
        .set_timestamp(datetime.now(UTC).isoformat(timespec="milliseconds"))
    )


def waiting_grades(state: ClassState, now_ms: int) -> Iterator[GradeSent]:
    """Return the grades to send. Like a student's own page, they don't show hidden results.

    After the deadline, a student without a hand-in gets 0. Platforms leave empty grades out of their totals.
    """
    for chapter, items in results.assigned(state).items():
        line_item = state.line_items.get(chapter)
        points_max = results.points_max(items)
        if not line_item or points_max == 0:
            continue

        for user, member_id in list(state.people.users.items()):
            time.sleep(0)  # Let other tasks run. They may withdraw the assignment.
            member = state.people.members[member_id]
            assignment = state.coursework.assignments.get(chapter)
            if member.removed or assignment is None:
                continue
            item_results = results.results(state, member, chapter, items, now_ms)
            points = results.points(item_results)
            last_sent = state.grades_sent.get((user, line_item))
            needs_grade = item_results or last_sent or now_ms > assignment.due_ms
            if needs_grade and last_sent != (points, points_max):
                yield GradeSent(member_id, user, line_item, points, points_max)
