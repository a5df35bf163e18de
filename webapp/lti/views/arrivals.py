"""Look at the platform before someone comes into a class: for signs of a reset, and for what they can open.

Call everything here without the lock.
"""

from contextlib import suppress

from engine.model.outcomes import Refused
from webapp.classroom.registry import Classes
from webapp.lti import activities, comparison, roster, terms
from webapp.lti.comparison import Reading
from webapp.lti.grades import Reconciler
from webapp.lti.launches import Launch
from webapp.lti.readings import KeptReading, Readings
from webapp.lti.services import Unavailable
from webapp.lti.views import connections
from webapp.server.requests import register_status
from webapp.server.site import site

# For a launch, a reading of this age is enough.
FRESH_MS = 3_000
# How long someone waits for a reading. If they were here before, the class already knows most of what it would say.
NEWCOMER_WAIT_S = 25
WAIT_S = 5

register_status(409, "new_term_pending")
register_status(503, "platform_unavailable")


def check_for_teacher(class_id: str) -> None:
    """Read the course, because a teacher may just have changed it. A large one is finished in the background."""
    if not connections.state_of(class_id).platform.new_term_sign:
        with suppress(Unavailable):
            if site()[Readings].new(class_id, WAIT_S, may_be_partial=True).reading.is_partial:
                site()[Reconciler].check_now(class_id)
    _assign_saved(class_id)


def check_for_student(class_id: str, launch: Launch) -> Reading | None:
    """Return a reading that says who can open what, unless the launch needs none or the platform fails.

    While a deadline is still ahead, an outage keeps no one out. Grades are only sent after another reading.

    Raises:
        Refused: new_term_pending or platform_unavailable, only for a newcomer.
    """
    classes = site()[Classes]
    state = connections.state_of(class_id)
    is_newcomer = roster.is_newcomer(state, launch)
    reading = None
    is_down = False
    if (is_newcomer or state.platform.services.members) and not state.platform.new_term_sign:
        try:
            reading = _recent_reading(class_id, launch.sub, NEWCOMER_WAIT_S if is_newcomer else WAIT_S)
        except Unavailable as outage:
            is_down = outage.status != "denied"

    with connections.changing(class_id) as state:
        # The teacher may have made a choice during the reading.
        if reading and state.platform.course == launch.course and reading.seq >= state.grades.course_seq:
            news = terms.suspect(state, reading, classes.wall_ms(), for_newcomer=True) if is_newcomer else []
            with suppress(Refused):
                classes.record(class_id, "class", [*news, *comparison.new_resource_ids(state, reading)])
    if is_newcomer:
        if state.platform.new_term_sign or state.platform.course != launch.course:
            raise Refused("new_term_pending")
        if is_down and terms.is_over(state, classes.wall_ms()):
            raise Refused("platform_unavailable")
    _assign_saved(class_id)
    if reading and reading.is_partial:
        site()[Reconciler].wake(class_id)
        latest = site()[Readings].latest(state)
        return latest.reading if latest else None
    return reading


def _recent_reading(class_id: str, user: str, wait_s: float) -> Reading:
    """Return a reading that's a few seconds old at most. Raises Unavailable."""

    def is_enough(snapshot: KeptReading) -> bool:
        is_fresh = snapshot.is_fresh(connections.state_of(class_id), site()[Classes].wall_ms(), FRESH_MS)
        # They may have been enrolled since.
        return is_fresh and snapshot.reading.is_enrolled(user) is not False

    return site()[Readings].recent(class_id, is_enough, wait_s, may_be_partial=True).reading


def _assign_saved(class_id: str) -> None:
    """A launch shows that its activity was saved, even if there's no reading."""
    classes = site()[Classes]
    with suppress(Refused), connections.changing(class_id) as state:
        if not state.platform.new_term_sign:
            classes.record(class_id, "class", activities.assign_saved(state, classes.wall_ms()))
