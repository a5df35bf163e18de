"""Send points to the platforms, in the background.

There's no queue. A grade is waiting whenever a student's points differ from the last ones that the class's log has as
sent. So a restart loses nothing, and a moved deadline needs no special case.
"""

import logging
import math
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import UTC, datetime

from pylti1p3.exception import LtiServiceException
from pylti1p3.grade import Grade
from pylti1p3.lineitem import LineItem

from webapp.assignments import results
from webapp.assignments.lti.platforms import Platforms
from webapp.classroom.events import GradeSent, PlatformConnected, snake_case
from webapp.classroom.registry import Classes
from webapp.classroom.state import ClassState

ROUND_S = 1.0
# The pause after a failure doubles from the first to the second.
RETRY_MIN_MS, RETRY_MAX_MS = 2_000, 900_000

_log = logging.getLogger(__name__)


@dataclass
class _NextCheck:
    """When to look at a class again: after its event ``seq``, or at ``due_ms``."""

    seq: int = 0
    due_ms: float = 0
    pause_ms: int = RETRY_MIN_MS


@dataclass
class GradeSender:
    """Sends the grades of all classes, except those that another worker has. ``worker`` is this one's letter."""

    classes: Classes
    platforms: Platforms
    worker: str
    _schedules: dict[str, _NextCheck] = field(default_factory=dict)

    def __post_init__(self) -> None:
        with self.classes.storage() as store:
            self._schedules = {one: _NextCheck() for one in store.classes_with(snake_case(PlatformConnected.__name__))}

    def tick(self) -> None:
        """Notice changes. A class may have left the memory again by the time a slow platform has answered."""
        for class_id, classroom in list(self.classes.loaded.items()):
            if classroom.state.platform:
                schedule = self._schedules.setdefault(class_id, _NextCheck())
                if schedule.seq != classroom.state.seq:
                    schedule.seq, schedule.due_ms = classroom.state.seq, 0

    def send_forever(self) -> None:
        while True:
            for class_id, schedule in list(self._schedules.items()):
                if schedule.due_ms > self.classes.wall_ms():
                    continue
                schedule.due_ms = math.inf
                try:
                    is_done = self._send(class_id, schedule)
                except Exception as error:
                    # The error's text can have a user's ID.
                    _log.warning("cannot send grades, and will try again: %s", type(error).__name__)
                    is_done = False
                if not is_done:
                    schedule.due_ms = min(schedule.due_ms, self.classes.wall_ms() + schedule.pause_ms)
                schedule.pause_ms = RETRY_MIN_MS if is_done else min(2 * schedule.pause_ms, RETRY_MAX_MS)
            time.sleep(ROUND_S)

    def _send(self, class_id: str, schedule: _NextCheck) -> bool:
        """Send a class's waiting grades, and schedule its next deadline. Return False if some still wait."""
        with self.classes.storage() as store:
            if store.class_row(class_id) is None:
                return True
        self.classes.preload(class_id)
        with self.classes.storage() as store:
            state, now_ms = self.classes.state(class_id), self.classes.wall_ms()
            is_ours = class_id in self.classes.loaded or class_id.startswith(self.worker)
            if not is_ours and store.owner_of(class_id):
                return False
            deadlines = [one.due_ms + 1 for one in state.assignments.values() if now_ms <= one.due_ms]
            schedule.due_ms = min([schedule.due_ms, *deadlines])
        service, is_done = None, True
        for sent in _waiting(state, now_ms):
            assert state.platform
            service = service or self.platforms.grade_service(state.platform.course)
            grade = Grade().set_user_id(sent.user).set_score_given(sent.points).set_score_maximum(sent.points_max)
            grade.set_activity_progress("Submitted").set_grading_progress("FullyGraded")
            grade.set_timestamp(datetime.now(UTC).isoformat(timespec="milliseconds"))
            try:
                service.put_grade(grade, LineItem().set_id(sent.line_item))
            except LtiServiceException as error:
                # One student may have left the platform's course. That must not hold up the others.
                _log.warning("a platform refused a grade with status %d", error.response.status_code)
                is_done = False
            else:
                self.classes.record(class_id, "class", [sent])
        return is_done


def _waiting(state: ClassState, now_ms: int) -> Iterator[GradeSent]:
    """Return the grades to send. Like a student's own page, they don't show hidden results.

    After the deadline, a student without a hand-in gets 0. Platforms leave empty grades out of their totals.
    """
    for chapter, items in results.assigned(state).items():
        line_item, most = state.line_items.get(chapter), results.points_max(items)
        for user, member_id in list(state.users.items()) if line_item and most else ():
            time.sleep(0)  # Let other tasks run.
            member, assignment = state.members[member_id], state.assignments.get(chapter)
            if member.removed or assignment is None or line_item is None:
                continue
            found, sent = (
                results.results(state, member, chapter, items, now_ms),
                state.grades_sent.get((user, line_item)),
            )
            grade = results.points(found), most
            if (found or sent or now_ms > assignment.due_ms) and grade != sent:
                yield GradeSent(member_id, user, line_item, *grade)
