"""The results of a class's activities, for its report. Pure."""

from collections import Counter
from collections.abc import Iterable, Iterator

from msgspec import Struct

from webapp.classroom.activities import events
from webapp.classroom.events import Event
from webapp.classroom.state import ClassState


class ReportedGroup(Struct, frozen=True):
    """A group's result.

    Attributes:
        members: Its students when it got the result, without removed ones.
        moves: How many moves each of them made, in the same order.
        design: The settings that it chose in Design it, if any.
    """

    members: list[str]
    moves: list[int]
    status: events.Status
    design: events.Design | None


class ReportedActivity(Struct, frozen=True):
    """An activity's results. ``winner`` counts the groups from 1."""

    kind: events.Kind
    variant: events.Variant
    groups: list[ReportedGroup]
    winner: int | None


def reported_activities(log: Iterable[tuple[str, Event]]) -> Iterator[ReportedActivity]:
    """Yield the activities that the class played up to their results, in order. Each event comes with its actor."""
    state = ClassState()
    moves: Counter[str] = Counter()
    designs: dict[int, events.Design] = {}
    for actor, event in log:
        state.apply(event)
        moves[actor] += events.is_move(event)
        match event:
            case events.ActivityStarted():
                moves, designs = Counter(), {}
            case events.DesignChosen(group, design):
                designs[group] = design
            case events.ActivityScored(statuses, winner) if activity := state.activity:
                groups = []
                for group, status in enumerate(statuses, 1):
                    team = list(activity.team(group).values())
                    groups.append(ReportedGroup(team, [moves[member] for member in team], status, designs.get(group)))
                yield ReportedActivity(activity.kind, activity.variant, groups, winner)
