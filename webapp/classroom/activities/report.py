"""The results of a class's activities, for its report. Pure."""

from collections.abc import Iterable, Iterator

from msgspec import Struct

from webapp.classroom.activities import events
from webapp.classroom.events import Event


class ReportedGroup(Struct, frozen=True):
    """A group's students, its result, and the settings that it chose in Design it, if any."""

    members: list[str]
    status: events.Status
    design: events.Design | None


class ReportedActivity(Struct, frozen=True):
    """An activity's results. ``winner`` counts the groups from 1."""

    kind: events.Kind
    variant: events.Variant
    groups: list[ReportedGroup]
    winner: int | None


def reported_activities(log: Iterable[Event]) -> Iterator[ReportedActivity]:
    """Yield the activities that the class played up to their results, in order."""
    started: events.ActivityStarted | None = None
    seats: dict[str, int] = {}
    designs: dict[int, events.Design] = {}
    for event in log:
        match event:
            case events.ActivityStarted():
                started, seats, designs = event, {}, {}
            case events.GroupJoined(member, group):
                seats[member] = group
            case events.DesignChosen(group, design):
                designs[group] = design
            case events.ActivityScored(statuses, winner) if started is not None:
                groups = [ReportedGroup([], status, designs.get(group)) for group, status in enumerate(statuses, 1)]
                for member, group in seats.items():
                    groups[group - 1].members.append(member)
                yield ReportedActivity(started.kind, started.variant, groups, winner)
