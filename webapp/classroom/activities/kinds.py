"""The list of activities, and which one a class plays after an event."""

from collections.abc import Mapping

from webapp.classroom.activities.activity import Activity, Student
from webapp.classroom.activities.be_the_node import BeTheNode
from webapp.classroom.activities.break_it import BreakIt
from webapp.classroom.activities.design_it import DesignIt
from webapp.classroom.activities.events import ActivityEnded, ActivityEvent, ActivityStarted, Kind

KINDS: dict[Kind, type[Activity]] = {each.kind: each for each in (BeTheNode, BreakIt, DesignIt)}


def activity_after(activity: Activity | None, event: ActivityEvent, members: Mapping[str, Student]) -> Activity | None:
    """Apply an event, and return the class's activity from then on."""
    if isinstance(event, ActivityStarted):
        return KINDS[event.kind](event.variant, members)
    if activity is None or isinstance(event, ActivityEnded):
        return None
    activity.apply(event)
    return activity
