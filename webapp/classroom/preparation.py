"""Check a plan, and get the logs of its clusters. Pure. All functions raise Refused."""

import msgspec
from msgspec import structs

from engine import Scripted
from engine.commands import Read, Write
from engine.outcomes import Refused
from webapp.classroom import plan, poll_handlers
from webapp.classroom.activities.kinds import KINDS
from webapp.classroom.commands import COMMENT_MAX, QUESTION_MAX, TITLE_MAX
from webapp.classroom.handlers import Experiments
from webapp.classroom.plan import NOTES_MAX, ClassPlan, PlanItem, PreparedCluster
from webapp.rooms.commands import RoomCommand
from webapp.rooms.link_codec import blaming_lines, unpack
from webapp.rooms.scenarios import row_of, scenario_of, text_of
from webapp.store.log_store import Entry
from webapp.text_validation import clean, each_text, line

# A scenario in a plan must run the same way in every class.
_SEED = 1


def checked(given: ClassPlan, experiments: Experiments) -> ClassPlan:
    """Return the plan with clean texts. Refusals name a field like ``items[2].choices``. Logs aren't replayed."""
    items = []
    for place, item in enumerate(given.items):
        try:
            items.append(_checked(item, experiments))
        except Refused as refused:
            raise Refused(refused.code, f"items[{place}].{refused.field}", **refused.facts) from None
    return ClassPlan(1, line(given.title, "title", TITLE_MAX), tuple(items))


def _checked(item: PlanItem, experiments: Experiments) -> PlanItem:
    title = item.title
    match item:
        case plan.LessonItem(slug=slug):
            experiments(slug)
        case plan.ActivityItem(activity=kind, variant=variant) if variant not in (None, *KINDS[kind].variants):
            raise Refused("invalid", "variant", reason=f"Expected one of {', '.join(KINDS[kind].variants)}")
        case plan.QuestionItem(ask=ask):
            # Which nodes there are is only known in class.
            asked = poll_handlers.question("", ask, (str(ask.right),))
            each_text(msgspec.to_builtins(ask.action), clean, "action")
            title = title or asked.question
    if (cluster := getattr(item, "cluster", None)) and not cluster.packed:
        PreparedLog(cluster)
    if len(item.notes) > NOTES_MAX:
        raise Refused("long_text", "notes", max=NOTES_MAX)
    return structs.replace(
        item,
        title=line(title, "title", QUESTION_MAX),
        caption=item.caption.strip() and line(item.caption, "caption", COMMENT_MAX),
        notes="\n".join(clean(one, "notes") for one in item.notes.splitlines()),
    )


class PreparedLog:
    """The log of a prepared cluster.

    Attributes:
        operations: All its reads and writes, from the scenario's script and from the log, in order.
        action: The one before which ``row`` and ``entries`` end, if any.
    """

    def __init__(self, cluster: PreparedCluster) -> None:
        self.entries: list[Entry]
        self.row, self.entries = unpack(cluster.packed) if cluster.packed else (row_of(cluster.scenario, _SEED, 0), [])
        scenario = scenario_of(self.row.scenario, self.row.engine_version)
        steps: list[tuple[Scripted | Entry, RoomCommand]] = [(one, one.command) for one in scenario.script]
        with blaming_lines(self.entries) as entries:
            steps += [(entry, msgspec.json.decode(entry.command, type=RoomCommand)) for entry in entries]
        steps.sort(key=lambda step: step[0].at_us)
        found = {place: command for place, (_, command) in enumerate(steps) if isinstance(command, Read | Write)}
        self.operations = [Scripted(steps[place][0].at_us, command) for place, command in found.items()]
        self.action: Read | Write | None = None
        if cluster.before is None:
            return
        if cluster.before >= len(found):
            raise Refused("invalid", "before", reason=f"the cluster has {len(found)} reads and writes")
        end, self.action = list(found.items())[cluster.before]
        script = tuple(step for step, _ in steps[:end] if isinstance(step, Scripted))
        self.entries = [step for step, _ in steps[:end] if isinstance(step, Entry)]
        self.row = structs.replace(
            self.row, scenario=text_of(structs.replace(scenario, script=script)), clock_us=steps[end][0].at_us
        )
