"""Read a class's course on its platform, and record what that says. Everyone who needs a reading shares one."""

import threading
import time
from collections.abc import Callable, Iterable
from concurrent.futures import Future, wait
from contextlib import suppress
from functools import partial
from weakref import WeakKeyDictionary

from msgspec import Struct, structs

from engine.model.outcomes import Refused
from webapp.classroom.model.events import Event
from webapp.classroom.model.memory import size_of
from webapp.classroom.model.state import ClassState
from webapp.classroom.registry import Classes
from webapp.lti import activities, comparison, roster, terms
from webapp.lti.comparison import Reading
from webapp.lti.platforms import Platforms
from webapp.lti.services import CourseServices, Unavailable

# A large course takes longer to read, so its readings last longer.
FRESH_MS_PER_STUDENT = 120

_RESULT_BYTES = 170


class KeptReading(Struct, frozen=True):
    """A reading, and when it was last made in full.

    Attributes:
        course_seq: The class's ``course_seq`` when the reading began.
        covered: The URLs of the columns and the IDs of the activities that it has looked for or found.
    """

    reading: Reading
    at_ms: int
    course_seq: int
    covered: frozenset[str]

    @property
    def memory_bytes(self) -> int:
        reading = self.reading
        result_count = sum(map(len, reading.results.values()))
        return size_of((reading.columns, reading.learners, reading.excluded)) + _RESULT_BYTES * result_count

    def is_fresh(self, state: ClassState, now_ms: int, age_min_ms: int) -> bool:
        return now_ms - self.at_ms <= max(age_min_ms, FRESH_MS_PER_STUDENT * len(state.people.users))


class Readings:
    """The latest reading of each class, and those in progress. Call its methods without the lock.

    A reading counts toward its class's memory, and goes when that's unloaded, as for an erasure.
    """

    def __init__(self, classes: Classes, platforms: Platforms) -> None:
        self._classes = classes
        self._platforms = platforms
        self._snapshots = WeakKeyDictionary[ClassState, KeptReading]()
        # What a launch has read of a large course. It's only good for other launches.
        self._samples = WeakKeyDictionary[ClassState, KeptReading]()
        self._in_progress: dict[str, Future[KeptReading]] = {}
        # By its issuer: until when a platform has asked us to wait.
        self._retry_after_ms: dict[str, float] = {}

    def latest(self, state: ClassState) -> KeptReading | None:
        """Return a class's latest full reading, unless the class has learned of something that it lacks."""
        return _if_current(self._snapshots.get(state), state)

    def latest_for_launch(self, state: ClassState) -> KeptReading | None:
        """Like ``latest``, but the reading may be partial."""
        snapshots = filter(None, (self.latest(state), _if_current(self._samples.get(state), state)))
        return max(snapshots, key=lambda snapshot: snapshot.at_ms, default=None)

    def new(self, class_id: str, wait_s: float | None = None, may_be_partial: bool = False) -> KeptReading:
        """Return a reading that begins after this call. Raises Unavailable, like ``recent``."""
        return self.recent(class_id, lambda _: False, wait_s, may_be_partial)

    def recent(
        self,
        class_id: str,
        is_enough: Callable[[KeptReading], bool],
        wait_s: float | None = None,
        may_be_partial: bool = False,
    ) -> KeptReading:
        """Return the latest reading or the one in progress if it's enough, or else one that begins after this call.

        Raises:
            Unavailable: The platform has failed, or ``wait_s`` has passed.
        """
        until_s = None if wait_s is None else time.monotonic() + wait_s

        def finished(future: Future[KeptReading]) -> KeptReading:
            if not wait([future], None if until_s is None else until_s - time.monotonic()).done:
                raise Unavailable("the reading takes too long")
            return future.result()

        def enough() -> KeptReading | None:
            state = self._classes.preload(class_id).state
            snapshot = self.latest_for_launch(state) if may_be_partial else self.latest(state)
            return snapshot if snapshot and is_enough(snapshot) else None

        earlier = self._in_progress.get(class_id)
        if earlier and not enough():
            finished(earlier)
        snapshot = enough()
        # A launch may start its partial reading just before ours.
        while snapshot is None or (snapshot.reading.is_partial and not may_be_partial):
            snapshot = finished(self._start(class_id, may_be_partial))
        return snapshot

    def _start(self, class_id: str, may_be_partial: bool) -> Future[KeptReading]:
        """Return the reading that's in progress, or else start one."""
        future: Future[KeptReading] = Future()
        in_progress = self._in_progress.setdefault(class_id, future)
        if in_progress is future:
            arguments = class_id, may_be_partial, future
            threading.Thread(target=self._run, args=arguments, name="reading", daemon=True).start()
        return in_progress

    def keep(self, class_id: str, snapshot: KeptReading) -> None:
        """Make a reading the latest one, unless another has begun since."""
        classroom = self._classes.preload(class_id)
        kept = self._snapshots.get(classroom.state)
        if snapshot.reading.is_partial:
            self._samples[classroom.state] = snapshot
        elif kept is None or (kept.reading.seq, kept.at_ms) <= (snapshot.reading.seq, snapshot.at_ms):
            classroom.gradebook_bytes = snapshot.memory_bytes
            self._snapshots[classroom.state] = snapshot

    def _run(self, class_id: str, may_be_partial: bool, future: Future[KeptReading]) -> None:
        try:
            finish = partial(future.set_result, self._read(class_id, may_be_partial))
        except Exception as error:
            finish = partial(future.set_exception, error)
        # First, so that no one who has waited for this reading gets it as a new one.
        del self._in_progress[class_id]
        finish()

    def _read(self, class_id: str, may_be_partial: bool) -> KeptReading:
        state = self._classes.preload(class_id).state
        platform = state.platform
        if platform.course is None:
            raise Unavailable("the class was disconnected")
        seq, course_seq, choices = state.seq, state.grades.course_seq, platform.choices
        opened, links = list(platform.columns), _existing_activities(state)

        issuer = platform.course.issuer
        if self._classes.wall_ms() < self._retry_after_ms.get(issuer, 0):
            raise Unavailable("the platform has asked us to wait", "throttled")
        services = CourseServices(self._platforms, platform.course, platform.services)
        samples = comparison.fullest_columns(state) if may_be_partial else None
        try:
            reading = structs.replace(services.read(opened, links, samples), seq=seq)
            # One column isn't enough to say that the course was reset.
            if reading.is_partial and terms.suspect(state, reading, self._classes.wall_ms()):
                reading = structs.replace(services.read(opened, links), seq=seq)
        except Unavailable as outage:
            self._retry_after_ms[issuer] = self._classes.wall_ms() + outage.wait_ms
            raise
        now_ms = self._classes.wall_ms()

        record = partial(record_in_term, self._classes, class_id, choices)
        # Before any score, which would cover up a reset.
        record(lambda state: terms.suspect(state, reading, now_ms))
        decisions: list[Callable[[ClassState], Iterable[Event]]] = [
            lambda state: comparison.new_resource_ids(state, reading),
            lambda state: activities.from_reading(class_id, state, reading, now_ms),
            lambda state: activities.assign_saved(state, now_ms),
            lambda state: terms.newly_listed(state, reading),
            *(partial(roster.follow_member, listed=member) for member in services.members),
        ]
        for decide in decisions:
            self._classes.time_slice()
            # Even if the log is full, grades are still sent.
            with suppress(Refused):
                record(decide)

        found = [name for column in reading.columns for name in (column.id, str(column.resource_link_id))]
        snapshot = KeptReading(reading, now_ms, course_seq, frozenset([*opened, *links, *found]))
        self.keep(class_id, snapshot)
        return snapshot


def _if_current(snapshot: KeptReading | None, state: ClassState) -> KeptReading | None:
    if snapshot is None or snapshot.course_seq != state.grades.course_seq:
        return None
    known = [*state.platform.columns, *_existing_activities(state)]
    return snapshot if snapshot.covered.issuperset(known) else None


def _existing_activities(state: ClassState) -> list[str]:
    return [link for link, activity in state.platform.activities.items() if not activity.is_deleted]


def is_same_term(state: ClassState, choices: int) -> bool:
    """Return True if a class is connected, has had no more than these ``choices``, and its term isn't in doubt."""
    platform = state.platform
    return platform.course is not None and platform.choices == choices and not platform.new_term_sign


def record_in_term(
    classes: Classes, class_id: str, choices: int, decide: Callable[[ClassState], Iterable[Event]]
) -> None:
    """Record the events that follow from a platform's answer, if ``is_same_term`` still holds. Raises Refused."""
    classes.preload(class_id)
    with classes.storage():
        state = classes.state(class_id)
        if is_same_term(state, choices):
            classes.record(class_id, "class", list(decide(state)))
