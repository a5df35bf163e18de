"""The permissions in a class, as a table. Pure.

Each rule is YES, the code of a refusal, or a function that returns one of these for a situation. An action is named
like its event. Commands to a room or class add their kind after a dot.
"""

from collections.abc import Callable
from typing import Literal, TypeAlias

from msgspec import Struct

from engine.model.operations import OPERATION_TYPES
from webapp.classroom.model.events import Mode

Role: TypeAlias = Literal["teacher", "student", "viewer"]
Where: TypeAlias = Literal["stage", "branch", "own", "other"]
Hold: TypeAlias = Literal["none", "voting", "running", "interrupted"]


class Situation(Struct, frozen=True):
    """The situation in which someone requests an action.

    Attributes:
        mode: Whether students watch, have their own copies, or work together.
        where: Whether the action is for the class cluster, one of its branches, this student's own copy, or another
            room of the class.
        is_mine: Whether the operation is for this student's own client.
        hold: Whether the class cluster waits for a vote, or is running to show the answer. Or it's free, because
            “What if?” has ``interrupted`` such a vote.
    """

    mode: Mode = "watch"
    where: Where = "stage"
    is_mine: bool = False
    hold: Hold = "none"
    is_live: bool = True


YES = ""


def _try(situation: Situation) -> str:
    """Check a student's change to a cluster."""
    if situation.mode != "solo":
        return "watch_only" if situation.mode == "watch" else "clients_only"
    return YES if situation.where == "own" else "not_your_room"


def _operate(situation: Situation) -> str:
    """Check a student's read or write. When the class works together, they can only use their own client."""
    if situation.mode == "together" and situation.where == "stage":
        return YES if situation.is_mine else "not_your_client"
    return _try(situation)


def _change(situation: Situation) -> str:
    """Check a teacher's change to a cluster. After one, the run could differ from a question's right answer."""
    return "predict_first" if situation.where == "stage" and situation.hold in ("voting", "running") else YES


def _pace(situation: Situation) -> str:
    """Check a teacher's command to a clock. During a vote, running the class cluster would give away the answer."""
    return "predict_first" if situation.where == "stage" and situation.hold == "voting" else YES


def _enter(situation: Situation) -> str:
    return YES if situation.where in ("stage", "own") else "not_your_room"


def _replay(situation: Situation) -> str:
    """Check a request for a room's changes. The teacher may compare the class cluster with one of its branches."""
    return YES if situation.where == "branch" else _enter(situation)


def _export_log(situation: Situation) -> str:
    """Check a request for a room's log. In a copy outside the class, anyone could try what the class is predicting."""
    return _enter(situation) or ("predict_first" if situation.hold == "interrupted" else _pace(situation))


def _live(situation: Situation) -> str:
    return YES if situation.is_live else "not_live"


Rule: TypeAlias = str | Callable[[Situation], str]
Rules: TypeAlias = dict[Role, Rule]


def _each(
    prefix: str, names: str, teacher: Rule, student: Rule, viewer: Rule = "viewers_cannot_act"
) -> dict[str, Rules]:
    """Return the table's rows for several actions with the same rules. Their ``names`` are separated by spaces."""
    return {prefix + name: {"teacher": teacher, "student": student, "viewer": viewer} for name in names.split()}


def _for_teachers(prefix: str, names: str, rule: Rule = YES) -> dict[str, Rules]:
    return _each(prefix, names, rule, "teachers_only")


_OPERATIONS = " ".join(kind for kind, row in OPERATION_TYPES.items() if row.permission == "operate")

TABLE: dict[str, Rules] = {
    # Rooms
    **_each("", "join peek resync branches digest item", YES, _enter, _enter),
    **_each("", "history", YES, _replay, _replay),
    **_each("", "share", YES, _export_log),
    **_each("", "download", YES, _export_log, _export_log),
    **_each("", "open lesson copy unpack", YES, lambda situation: YES if situation.mode == "solo" else "watch_only"),
    **_each("", "fork rewind start_over rename", _change, _try),
    **_each("command.", " ".join(OPERATION_TYPES), _change, _try),
    **_each("command.", _OPERATIONS, _change, _operate),
    **_each("command.", "crash restart restart_all wipe freeze thaw slow skew promote gossip line", _change, _try),
    **_each("command.", "partition link heal hold release drop duplicate deliver mishandle", _change, _try),
    **_each("command.", "repair compact skip_time add_client add_node remove_node workload configure", _change, _try),
    **_each("command.", "traffic", _change, _try),
    **_each("command.", "run pause step set_speed set_stops compare", _pace, _try),
    # The class
    **_for_teachers("class.", "rename_class replace_link set_door admit edit_member remove_members merge_members"),
    **_for_teachers("class.", "replace_member_link restore_member restore_chapter count_late_work"),
    **_for_teachers("class.", "confirm_claims disconnect_platform"),
    **_each("class.", "answer_claim", YES, YES),
    **_for_teachers("class.", "delete_chapter assign start_live end_live go_to_item share_view lower_hand"),
    **_for_teachers("class.", "go_to_step set_mode set_stage ask_question advance_question", _live),
    **_for_teachers("class.", "advance_activity show_run set_what_if send_run", _live),
    **_each("class.", "set_student_id request_place hand_in_goal vote raise_hand answer_message", "students_only", YES),
    # Requests by HTTP
    **_for_teachers("", "manage"),
    **_for_teachers("", "share_overlay", _live),
    **_each("", "identify", YES, YES, YES),
    **_each("", "review", YES, YES),
    **_each("", "hand_in", "students_only", YES),
}


def why_not(role: Role, action: str, situation: Situation) -> str:
    """Return the code of the refusal, or YES if the action is allowed."""
    rule = TABLE[action][role]
    return rule(situation) if callable(rule) else rule
