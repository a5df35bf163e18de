"""Write single cells of a platform's gradebook, unless someone else has changed them, and record what happens."""

from collections.abc import Callable

from msgspec import structs

from webapp.classroom.model.events import Event, GradeOffered, GradeRefused, GradeSent, ScoreRefusal
from webapp.classroom.model.grades import NO_ANSWER, OVERRIDDEN
from webapp.classroom.model.state import ClassState
from webapp.classroom.registry import Classes
from webapp.lti import canvas
from webapp.lti.comparison import RETRY_PAUSES_MS, GradeCell
from webapp.lti.readings import is_same_term, record_in_term
from webapp.lti.services import CourseServices, Unavailable

# The status that we record if a platform's results make no sense.
_BAD_ANSWER = 502


class CellWriter:
    """Writes for one round of a class, and stops if its teacher chooses a term. Call its methods without the lock."""

    def __init__(self, classes: Classes, class_id: str, services: CourseServices) -> None:
        self._classes = classes
        self._class_id = class_id
        self._services = services
        platform = classes.preload(class_id).state.platform
        self._choices = platform.choices
        self._product = platform.product

    def write(self, cell: GradeCell) -> tuple[GradeCell, int | None] | None:
        """Send a score, and return its cell with the status of any refusal. Return None if it isn't ours to write.

        LTI has no conditional write, and a round can take a minute. So we look at each cell again.
        """
        if not self._is_wanted(cell):
            return None
        if not self._services.may_read_results:
            return cell, self._send(cell)

        is_probed = self._needs_probe(cell)
        now_ms = self._classes.wall_ms()
        if is_probed and (status := self._services.post(cell.column, cell.user, canvas.probe(), now_ms)):
            return cell, status
        if current := self._read_again(cell):
            is_unsure = self._needs_probe(current) and not is_probed
            return None if current.is_theirs or is_unsure else (current, self._send(current))

        # We only write blindly if the platform has no results at all: nothing, or something else, is at their address.
        if self._services.refusal_status in (404, None) and not cell.is_readable:
            return cell, self._send(cell)
        return cell, self._services.refusal_status or _BAD_ANSWER

    def confirm(self, sent: GradeCell, cell: GradeCell, status: int | None) -> None:
        """Record the outcome of a ``write``, now that its ``cell`` was read back."""
        if status:
            self._record_outcome(cell, status)
        elif cell.differs:
            # A grade that was typed just now looks the same, and only Moodle would keep us from replacing it.
            is_recalculated = self._product == "Moodle" and _is_recalculated(sent, cell)
            self._record_outcome(cell, OVERRIDDEN, is_recalculated)
        elif cell.was_overridden:
            self._record_outcome(cell, None)

    def _is_wanted(self, cell: GradeCell) -> bool:
        state = self._classes.preload(self._class_id).state
        is_assigned = cell.chapter in state.coursework.assignments
        return is_same_term(state, self._choices) and is_assigned and is_student(state, cell.user)

    def _needs_probe(self, cell: GradeCell) -> bool:
        """Return True if an empty cell may be that of an excused student, and the teacher hasn't released it."""
        return self._product == "Canvas" and cell.found is None and None not in cell.own.grades

    def _read_again(self, cell: GradeCell) -> GradeCell | None:
        results = self._services.results(cell.column, cell.user)
        if results is not None and cell.result and cell.user not in results:
            # Canvas has no entry for a student who has left, unless we ask for the whole column.
            results = self._services.results(cell.column)
        if results is None:
            return None
        return structs.replace(cell, is_readable=True, result=results.get(cell.user), is_stale=False)

    def _send(self, cell: GradeCell) -> int | None:
        # Retries must not fill the log.
        is_retry = cell.last is not None and cell.last.score == cell.score
        if not is_retry:
            self._record(cell, lambda _, member: [GradeOffered(member, cell.user, cell.column, cell.score)])
        now_ms = self._classes.wall_ms()
        try:
            status = self._services.send(cell.column, cell.user, cell.score, now_ms, cell.is_first_hand_in)
        except Unavailable:
            self._record_outcome(cell, NO_ANSWER, is_recalculated=cell.was_recalculated)
            raise
        # Another 200 for an overridden grade says nothing new.
        if status is None and not cell.was_overridden:
            self._record_outcome(cell, None)
        return status

    def _record_outcome(self, cell: GradeCell, status: int | None, is_recalculated: bool = False) -> None:
        def decide(state: ClassState, member: str) -> list[Event]:
            if status is None:
                return [GradeSent(member, *cell.key, **structs.asdict(cell.score), column_max=cell.column_max)]
            refusal = ScoreRefusal(status, cell.found, cell.is_enrolled, is_recalculated)
            event = GradeRefused(member, cell.user, cell.column, cell.score, refusal)
            # However often someone asks for a retry, the log stops growing.
            return [event] if state.grades.repeats(event) <= len(RETRY_PAUSES_MS) else []

        self._record(cell, decide)

    def _record(self, cell: GradeCell, decide: Callable[[ClassState, str], list[Event]]) -> None:
        def decide_for_student(state: ClassState) -> list[Event]:
            # Their data may be being erased.
            if not is_student(state, cell.user):
                return []
            # If a merge is undone, the user's ID must stay with their own data.
            return decide(state, state.people.users_before_merges[cell.user])

        record_in_term(self._classes, self._class_id, self._choices, decide_for_student)


def is_student(state: ClassState, user: str) -> bool:
    member_id = state.people.users.get(user)
    return member_id is not None and not state.people.members[member_id].removed


def _is_recalculated(before: GradeCell, after: GradeCell) -> bool:
    """Return True if a cell's wrong grade comes from our score: it has changed with it, now or the last time."""
    if after.found is None:
        return False
    earlier = before.last and before.last.refusal
    return after.found != before.found or bool(earlier and earlier.is_recalculated and earlier.found == after.found)
