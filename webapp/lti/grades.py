"""Keep the platforms' gradebooks equal to the classes' results, in the background.

A *round* reads a gradebook, sends the scores that differ, and reads them back. There's no queue: what waits follows
from the class's log and from the platform. So a restart loses nothing, and a moved deadline needs no special case.
A cell that someone else has changed gets no score until a teacher *releases* it.
"""

import logging
import math
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field

from msgspec import structs

from engine.model.outcomes import Refused
from webapp.assignments.answers import GradebookReport, ReleasedCell
from webapp.classroom.model.events import GradeReleased
from webapp.classroom.model.grades import CellKey
from webapp.classroom.model.state import ClassState
from webapp.classroom.registry import Classes
from webapp.lti import comparison
from webapp.lti.comparison import RETRY_PAUSES_MS, GradeCell, Reading
from webapp.lti.platforms import Platforms
from webapp.lti.readings import Readings, is_same_term
from webapp.lti.report import report_of
from webapp.lti.services import CourseServices, Unavailable
from webapp.lti.writing import CellWriter, is_student

POLL_S = 1.0
# After this many, let the platform's other classes run.
SCORES_AT_ONCE = 250
# The pause between two rounds. Before a large class's deadline, each round then takes many hand-ins.
COOLDOWN_MS_PER_STUDENT = 20

# The pause after an outage starts at the minimum, and doubles up to the maximum.
PAUSE_MIN_MS = 2_000
PAUSE_MAX_MS = 900_000

# A platform changes without telling us. The longer a class has been idle, the less often we look, and finally never.
PERIOD_MIN_MS = 900_000
PERIOD_PER_IDLE_TIME = 1 / 8
IDLE_MAX_MS = 30 * 86_400_000
# A teacher's page asks for a new reading if the last one is older.
FRESH_MIN_MS = 10_000
# The columns of a deep link only appear when the teacher saves the platform's form.
FOLLOW_UPS_MS = (10_000, 30_000, 90_000, 300_000)
# How long a teacher who releases cells waits if the class has no reading, as after a restart.
RELEASE_WAIT_S = 5

_log = logging.getLogger(__name__)


@dataclass
class _Schedule:
    """When a class has its next round, and how its last one went.

    Attributes:
        issuer: Its platform, once we've loaded it.
        cooldown_until_ms: No round starts earlier, whatever happens in the class.
        retry_after_ms: The platform has asked us to wait, so even a teacher can't start one earlier.
        retried_ms: When we last retried all refusals that may pass.
        is_dormant: The class has been idle for so long that it gets no periodic readings.
        asked: Counts the requests for a new reading. ``answered`` catches up with it.
        follow_ups_ms: The times of further readings.
        retries: The refused cells that get one more try.
        refused_maxima: By column, the maximum that the platform didn't take.
    """

    issuer: str | None = None
    changed_seq: int = 0
    due_ms: float = 0
    cooldown_until_ms: float = 0
    retry_after_ms: float = 0
    backoff_ms: int = PAUSE_MIN_MS
    retried_ms: float = -math.inf
    is_dormant: bool = False
    asked: int = 0
    answered: int = 0
    checked_ms: int | None = None
    failure: Unavailable | None = None
    follow_ups_ms: list[int] = field(default_factory=list)
    retries: set[CellKey] = field(default_factory=set)
    refused_maxima: dict[str, int] = field(default_factory=dict)
    running: threading.Lock = field(default_factory=threading.Lock)

    def is_due(self, now_ms: int) -> bool:
        return now_ms >= max(self.due_ms, self.cooldown_until_ms, self.retry_after_ms)

    def wake_at(self, at_ms: float) -> None:
        self.due_ms = min(self.due_ms, at_ms)

    def ask_for_reading(self) -> None:
        self.asked += 1
        self.due_ms = 0

    def follow_up(self, now_ms: int) -> None:
        later_ms = [at_ms for at_ms in self.follow_ups_ms if at_ms > now_ms]
        if later_ms != self.follow_ups_ms:
            self.asked += 1
        self.follow_ups_ms = later_ms
        self.wake_at(min(later_ms, default=math.inf))

    def back_off(self, now_ms: int) -> None:
        self.cooldown_until_ms = now_ms + self.backoff_ms
        # An old term's platform may no longer exist.
        if not self.is_dormant or self.backoff_ms < PAUSE_MAX_MS:
            self.due_ms = 0
        self.backoff_ms = min(2 * self.backoff_ms, PAUSE_MAX_MS)


class Reconciler:
    """Runs the rounds of all classes, except those that another worker has. ``worker`` is this one's letter."""

    def __init__(self, classes: Classes, platforms: Platforms, worker: str, class_ids: Iterable[str] = ()) -> None:
        self.classes = classes
        self.platforms = platforms
        self.readings = Readings(classes, platforms)
        self._worker = worker
        self._schedules = {class_id: _Schedule() for class_id in class_ids}
        self._threads: dict[str | None, threading.Thread] = {}

    def _schedule(self, class_id: str) -> _Schedule:
        if class_id not in self._schedules:
            self._schedules[class_id] = _Schedule()
        return self._schedules[class_id]

    def tick(self) -> None:
        """Make each class due whose grades may have changed. It may be unloaded before a slow platform gets to it."""
        for class_id, classroom in list(self.classes.loaded.items()):
            if course := classroom.state.platform.course:
                schedule = self._schedule(class_id)
                if schedule.changed_seq != classroom.state.grades.changed_seq:
                    schedule.changed_seq = classroom.state.grades.changed_seq
                    schedule.issuer = course.issuer
                    schedule.due_ms = 0

    def check_now(self, class_id: str) -> None:
        """Read a loaded class's gradebook again, and retry whatever was refused."""
        schedule = self._schedule(class_id)
        schedule.refused_maxima.clear()
        if schedule.failure:
            schedule.cooldown_until_ms = 0
        self.retry(class_id)
        schedule.ask_for_reading()

    def wake(self, class_id: str) -> None:
        """Start a round, which reads the course if that's overdue. An idle class may otherwise wait for days."""
        self._schedule(class_id).due_ms = 0

    def expect_columns(self, class_id: str) -> None:
        """Read a class's gradebook a few times in the next minutes."""
        schedule = self._schedule(class_id)
        schedule.follow_ups_ms = [self.classes.wall_ms() + wait_ms for wait_ms in FOLLOW_UPS_MS]
        schedule.ask_for_reading()

    def retry(self, class_id: str, user: str | None = None) -> None:
        """Give the refused scores of a user of a loaded class one more try, or those of all."""
        with self.classes.storage():
            deliveries = self.classes.state(class_id).grades.deliveries
            refused = {key for key, last in deliveries.items() if last.refusal and user in (None, key[0])}
        if refused:
            schedule = self._schedule(class_id)
            schedule.retries |= refused
            schedule.due_ms = 0

    def release(self, class_id: str, cells: Iterable[ReleasedCell]) -> None:
        """Let our scores replace what a teacher has seen in these cells, but nothing newer. Raises Refused."""
        try:
            reading = self.readings.recent(class_id, lambda _: True, RELEASE_WAIT_S).reading
        except Unavailable:
            raise Refused("platform_unavailable") from None
        with self.classes.storage():
            state = self.classes.use(class_id).state
            released = [
                GradeReleased(state.people.users_before_merges[cell.user], cell.user, cell.column, cell.found)
                for cell in dict.fromkeys(cells)
                if is_student(state, cell.user) and reading.has(cell.user, cell.column, cell.found)
            ]
            self.classes.record(class_id, "teacher", released)

    def report(self, class_id: str, yield_control: Callable[[], None] = lambda: None) -> GradebookReport:
        """Compare the class as it is now with the latest reading, and ask for a new one if that's old."""
        state = self.classes.preload(class_id).state
        if state.platform.course is None:
            return GradebookReport("not_connected")
        schedule = self._schedule(class_id)
        if state.platform.new_term_sign:
            return GradebookReport("new_term", schedule.checked_ms)

        now_ms = self.classes.wall_ms()
        snapshot = self.readings.latest(state)
        is_fresh = snapshot is not None and snapshot.is_fresh(state, now_ms, FRESH_MIN_MS)
        if not is_fresh and not schedule.running.locked():
            schedule.ask_for_reading()
        # After a failure, the next round can be minutes away.
        starts_soon = schedule.is_due(now_ms) if schedule.failure else schedule.due_ms <= now_ms
        is_checking = starts_soon or schedule.running.locked()
        report = report_of(class_id, state, snapshot.reading if snapshot else None, now_ms, yield_control)
        if failure := schedule.failure:
            report = structs.replace(report, status=failure.status, http_status=failure.http_status)
        return structs.replace(report, checked_ms=schedule.checked_ms, is_checking=is_checking)

    def run_forever(self, sleep: Callable[[float], object] = time.sleep) -> None:
        while True:
            self.start_due()
            sleep(POLL_S)

    def start_due(self) -> None:
        """Start the due rounds. Each platform has one thread, so it gets one request at a time, and delays no other."""
        for issuer in self._due_issuers():
            if issuer not in self._threads or not self._threads[issuer].is_alive():
                thread = threading.Thread(target=self._run_platform, args=(issuer,), name="grades", daemon=True)
                self._threads[issuer] = thread
                thread.start()

    def run_due(self) -> None:
        """Run the due rounds in this thread."""
        self._run_platform(None)
        for issuer in self._due_issuers():
            self._run_platform(issuer)

    def _due_issuers(self) -> set[str | None]:
        now_ms = self.classes.wall_ms()
        return {schedule.issuer for schedule in list(self._schedules.values()) if schedule.is_due(now_ms)}

    def _run_platform(self, issuer: str | None) -> None:
        for class_id, schedule in list(self._schedules.items()):
            if schedule.issuer != issuer or not schedule.is_due(self.classes.wall_ms()):
                continue
            with schedule.running:
                # Before the round, because ``tick`` may notice another change in the meantime.
                schedule.due_ms = math.inf
                try:
                    self._run_class(class_id, schedule, issuer)
                except Exception as error:
                    self._note_failure(class_id, schedule, error)

    def _note_failure(self, class_id: str, schedule: _Schedule, error: Exception) -> None:
        if isinstance(error, Refused) and error.code == "unknown_class":
            self._schedules.pop(class_id, None)
            return
        outage = error if isinstance(error, Unavailable) else Unavailable(type(error).__name__)
        is_bug = not isinstance(error, Unavailable | Refused)
        _log.warning("cannot reconcile the grades of class %s: %s", class_id, outage, exc_info=is_bug)
        now_ms = self.classes.wall_ms()
        # Without the traceback, which would keep the class in memory.
        schedule.failure = Unavailable(str(outage), outage.status, outage.http_status)
        schedule.back_off(now_ms)
        for other in list(self._schedules.values()):
            if outage.wait_ms and other.issuer == schedule.issuer:
                other.retry_after_ms = now_ms + outage.wait_ms

    def _run_class(self, class_id: str, schedule: _Schedule, issuer: str | None) -> None:
        with self.classes.storage() as store:
            is_ours = class_id in self.classes.loaded or class_id.startswith(self._worker)
            if not is_ours and store.owner_of(class_id):
                schedule.wake_at(self.classes.wall_ms() + schedule.backoff_ms)
                schedule.backoff_ms = min(2 * schedule.backoff_ms, PAUSE_MAX_MS)
                return

        state = self.classes.preload(class_id).state
        course = state.platform.course
        if course and course.issuer != issuer:
            # Leave it to that platform's thread.
            schedule.issuer = course.issuer
            schedule.due_ms = 0
            return
        if course and not state.platform.new_term_sign:
            services = CourseServices(self.platforms, course, state.platform.services)
            _Round(self, class_id, schedule, services).run()
        schedule.failure = None
        schedule.backoff_ms = PAUSE_MIN_MS


class _Round:
    """One round of a class. The class can change, or be unloaded, during each request to the platform."""

    def __init__(self, reconciler: Reconciler, class_id: str, schedule: _Schedule, services: CourseServices) -> None:
        self._classes = reconciler.classes
        self._readings = reconciler.readings
        self._class_id = class_id
        self._schedule = schedule
        self._services = services
        self._now_ms = self._classes.wall_ms()
        state = self._state()
        self._choices = state.platform.choices
        self._writer = CellWriter(self._classes, class_id, services)
        self._snapshot = self._readings.latest(state)
        self._reading = self._snapshot.reading if self._snapshot else comparison.without_reading(state)

    def _state(self) -> ClassState:
        return self._classes.preload(self._class_id).state

    def run(self) -> None:
        schedule = self._schedule
        period_ms = self._plan()
        schedule.follow_up(self._now_ms)
        asked = schedule.asked
        is_stale = self._snapshot is None or self._now_ms - self._snapshot.at_ms >= PERIOD_MIN_MS
        must_read = asked > schedule.answered or schedule.failure or (is_stale and not schedule.is_dormant)
        waiting = [] if must_read else self._waiting()
        is_doubtful = (waiting and is_stale) or self._may_be_excluded(waiting)
        if must_read or is_doubtful or self._new_maxima() or self._may_be_reset(waiting):
            self._read_all()
            waiting = self._waiting()
        if self._retries_refusals:
            schedule.retried_ms = self._now_ms
        if waiting:
            self._deliver(waiting[:SCORES_AT_ONCE])

        schedule.answered = asked
        schedule.wake_at((self._snapshot.at_ms if self._snapshot else self._now_ms) + period_ms)
        if len(waiting) > SCORES_AT_ONCE:
            schedule.due_ms = 0
        else:
            cooldown_ms = COOLDOWN_MS_PER_STUDENT * len(self._state().people.users)
            # The background task sleeps in any case.
            schedule.cooldown_until_ms = self._classes.wall_ms() + cooldown_ms - 1_000 * POLL_S

    def _plan(self) -> float:
        """Schedule the next dates at which grades change without any event. Return the time between readings."""
        state = self._state()
        active_ms = state.grades.changed_ms
        for assignment in list(state.coursework.assignments.values()):
            if assignment.opens_ms > self._now_ms:
                self._schedule.wake_at(assignment.opens_ms)
            if assignment.is_on_time(self._now_ms):
                self._schedule.wake_at(assignment.due_ms + 1)
            else:
                active_ms = max(active_ms, assignment.due_ms)
        idle_ms = self._now_ms - active_ms
        self._schedule.is_dormant = idle_ms > IDLE_MAX_MS
        return math.inf if self._schedule.is_dormant else max(PERIOD_MIN_MS, idle_ms * PERIOD_PER_IDLE_TIME)

    @property
    def _retries_refusals(self) -> bool:
        """Whether it's time to retry the refusals that may pass. In an old term, that takes a teacher's look."""
        schedule = self._schedule
        is_watched = not schedule.is_dormant or schedule.asked > schedule.answered
        return is_watched and self._now_ms - schedule.retried_ms >= PERIOD_MIN_MS

    def _may_write(self, state: ClassState) -> bool:
        return is_same_term(state, self._choices)

    # Read

    def _read_all(self) -> None:
        self._read_course()
        if self._set_maxima():
            self._read_course()
        if self._reading.is_listed or self._reading.results:
            self._schedule.checked_ms = self._now_ms

    def _read_course(self) -> None:
        self._snapshot = self._readings.new(self._class_id)
        self._reading = self._snapshot.reading

    def _read_columns(self, cells: Iterable[GradeCell]) -> Reading:
        """Read the columns of these cells again, and return only their results."""
        columns = {cell.column for cell in cells} & self._reading.results.keys()
        seqs = self._reading.column_seqs | dict.fromkeys(columns, self._state().seq)
        new = self._services.results_of(sorted(columns))
        if len(new) < len(columns):
            self._schedule.ask_for_reading()
        others = {column: results for column, results in self._reading.results.items() if column not in columns}
        self._reading = structs.replace(self._reading, results=others | new, column_seqs=seqs)
        return Reading([], results=new)

    def _may_be_reset(self, cells: list[GradeCell]) -> bool:
        """Return True if these scores could cover up a reset. Checking their columns saves reading all others."""
        if not cells:
            return False
        before = self._reading.results
        _, kept = comparison.lost_grades(self._state(), self._read_columns(cells))
        return not kept or self._reading.results != before

    def _may_be_excluded(self, cells: list[GradeCell]) -> bool:
        """Return True if a first 0 would rest on an old member list. The teacher may have restricted its activity."""
        if self._snapshot is None or self._reading.learners is None:
            return False
        has_new_zero = any(cell.score.points == 0 and cell.found is None for cell in cells)
        return has_new_zero and not self._snapshot.is_fresh(self._state(), self._now_ms, FRESH_MIN_MS)

    def _keep_reading(self) -> None:
        assert self._snapshot
        self._readings.keep(self._class_id, structs.replace(self._snapshot, reading=self._reading))

    # Write

    def _new_maxima(self) -> list[tuple[str, int]]:
        state = self._state()
        maxima = comparison.outdated_maxima(self._class_id, state, self._reading) if self._may_write(state) else {}
        return sorted(maxima.items() - self._schedule.refused_maxima.items())

    def _set_maxima(self) -> bool:
        """Return True if any has changed. The platform then scales its grades."""
        has_changed = False
        for column, points_max in self._new_maxima():
            if self._services.set_maximum(column, points_max):
                has_changed = True
            else:
                self._schedule.refused_maxima[column] = points_max
        return has_changed

    def _waiting(self) -> list[GradeCell]:
        """Return the cells to send now, and schedule the later ones."""
        state = self._state()
        if not self._may_write(state):
            return []
        waiting = []
        for cell in comparison.cells(self._class_id, state, self._reading, self._now_ms, self._classes.time_slice):
            if self._retries_refusals and cell.may_pass:
                self._schedule.retries.add(cell.key)
            is_retried = cell.key in self._schedule.retries and not (cell.is_verified or cell.is_theirs)
            if is_retried or cell.due_ms <= self._now_ms:
                waiting.append(cell)
            else:
                self._schedule.wake_at(cell.due_ms)
        # A score that always times out must not hold up the others.
        return sorted(waiting, key=lambda cell: cell.is_unanswered)

    def _deliver(self, cells: list[GradeCell]) -> None:
        """Send scores, read them back, and record each outcome."""
        self._services.authorize()
        statuses = dict(filter(None, map(self._writer.write, cells)))
        # If this fails, too, a 500 was an outage, and isn't recorded as a refusal.
        self._read_columns(cells)
        refusals = Counter(status for status in statuses.values() if status)
        if refusals:
            self._reading = structs.replace(self._reading, learners=self._services.learners())
        if refusals or len(statuses) < len(cells):
            # The next round schedules the retries, and decides again about the cells that have just changed.
            self._schedule.wake_at(self._classes.wall_ms() + RETRY_PAUSES_MS[0])
        for status, count in refusals.items():
            _log.warning("a platform refused %d of the grades of class %s: status %d", count, self._class_id, status)

        for sent, status in statuses.items():
            self._classes.time_slice()
            self._schedule.retries.discard(sent.key)
            self._writer.confirm(sent, sent.as_in(self._reading), status)
        self._keep_reading()
