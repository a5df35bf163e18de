"""Look at the platform for signs of a reset, before someone new comes into a class."""

from webapp.classroom.registry import Classes
from webapp.lti import terms
from webapp.lti.platforms import Platforms
from webapp.lti.services import CourseServices, Unavailable
from webapp.lti.views import connections
from webapp.server.locks import LocksByKey
from webapp.server.site import site

# If this many students have just passed the check, the rest of the lecture hall doesn't wait for it.
CROWD = 20
CROWD_MS = 600_000
# How long a launch waits for the checks before it.
WAIT_S = 10
READINGS_MAX = 3

_checking = LocksByKey()


def must_newcomer_wait(class_id: str) -> bool:
    """Return True if the course may be in a new term. Call this without the lock.

    While a deadline is still ahead, an outage keeps no one out. Grades are only sent after another check.
    """
    is_checked = check(class_id, for_newcomer=True)
    state = connections.state_of(class_id)
    return bool(state.platform.new_term_sign) or (not is_checked and terms.is_over(state, site()[Classes].wall_ms()))


def check(class_id: str, for_newcomer: bool = False) -> bool:
    """Record a sign of a new term, if there's one. Return False if a later check may know more. Don't hold the lock."""
    lock = _checking[class_id]
    if not lock.acquire(timeout=WAIT_S):
        return False
    try:
        return any(_try_check(class_id, for_newcomer) for _ in range(READINGS_MAX))
    except Unavailable as outage:
        return outage.status == "denied"
    finally:
        lock.release()


def _try_check(class_id: str, for_newcomer: bool) -> bool:
    """Return False if the reading is already outdated. A grade that was sent in the meantime would look lost."""
    classes = site()[Classes]
    state = connections.state_of(class_id)
    platform = state.platform
    now_ms = classes.wall_ms()
    just_joined = sum(student.joined_ms > now_ms - CROWD_MS for student in state.people.students)
    if platform.course is None or platform.new_term_sign or not state.people.users or just_joined >= CROWD:
        return True
    seq = state.seq
    reading = CourseServices(site()[Platforms], platform.course, platform.services).read(list(platform.columns))
    with connections.changing(class_id) as state:
        suspicion = terms.suspect(state, reading, now_ms, for_newcomer)
        if suspicion and state.seq != seq:
            return False
        classes.record(class_id, "class", suspicion)
    return True
