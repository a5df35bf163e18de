"""The socket events and the error codes of classes."""

import time
from typing import Annotated

import msgspec
from msgspec import Meta, Struct

from webapp.classroom.access import TOKEN_MAX
from webapp.classroom.commands import ClassCommand
from webapp.classroom.projections import Role
from webapp.server.protocol import SocketRequest, register_errors

ERRORS = {
    "name_taken": (409, "Another member of the class has this name."),
    "unknown_code": (404, "No current class has this join code."),
    "old_code": (410, "The class has replaced this join code."),
    "unknown_class": (404, "No class has this ID. It may have been deleted."),
    "unknown_member": (400, "The class has no such member."),
    "unknown_choice": (400, "The question has no such choice."),
    "same_choices": (400, "Two of the choices are the same."),
    "few_choices": (400, "The question has fewer than two choices."),
    "not_a_number": (400, "The question needs a number as its answer."),
    "unknown_item": (400, "The plan of the class has no such item."),
    "large_cluster": (400, "The room's log is too long for a plan."),
    "large_plan": (400, "The clusters of the plan are too long together."),
    "no_poll": (400, "No question is open."),
    "poll_closed": (400, "The question no longer accepts answers."),
    "too_many_polls": (400, "The class has reached its limit of questions."),
    "lesson_not_begun": (400, "The class has not begun this lesson."),
    "not_solo": (400, "Students are not working solo."),
    "not_now": (400, "The class has no activity, or its current step does not allow this."),
    "unknown_group": (400, "The activity has no such group."),
    "group_is_final": (400, "The student's group is closed, so they cannot leave it."),
    "group_is_closed": (400, "The group has made a move, or the time for choosing a group is over."),
    "group_full": (400, "The group is full."),
    "teammate_moved": (409, "Another student of the group moved first."),
    "no_faults_left": (400, "The group has used all faults of this attempt."),
    "no_moves_left": (400, "The group has used all moves of this attempt."),
    "other_class": (400, "The room does not belong to the class."),
    "class_locked": (403, "The class is locked, so no one can join."),
    "not_admitted": (403, "The teacher has declined the request to join."),
    "waiting_room_full": (403, "The class's waiting room has reached its limit of people."),
    "unknown_number": (400, "No device with this number is waiting under the student's name."),
    "class_full": (403, "The class has reached its limit of members."),
    "class_ended": (403, "The class has ended."),
    "predict_first": (400, "Students cannot change, share, or download a cluster while it waits for a prediction."),
    "students_paused": (400, "The teacher has paused all students."),
    "bad_token": (403, "The access token is invalid."),
    "revoked": (403, "The class's owner has revoked this link."),
    "removed": (403, "The teacher has removed this member from the class."),
    "not_in_class": (403, "The room belongs to a class, and the connection has no access to it."),
    "not_your_room": (403, "The member cannot use this room now."),
    "not_your_client": (400, "Another member uses this client."),
    "clients_only": (400, "Students can only read and write now, not cause faults."),
    "watch_only": (400, "Students can only watch now."),
    "teachers_only": (403, "Only the class's owner and assistants can do this."),
    "owner_only": (403, "Only the class's owner can do this."),
    "students_only": (403, "Only students can do this."),
    "viewers_cannot_act": (403, "Viewers can only watch."),
    "too_many_guesses": (429, "The IP address has exceeded its limit of wrong join codes."),
    "member_full": (400, "The member has reached the limit of actions in the class."),
}
register_errors(ERRORS)


class Enter(SocketRequest, frozen=True):
    """Event `enter`: enter a class with an access token."""

    token: Annotated[str, Meta(min_length=1, max_length=TOKEN_MAX)]


class InClass(SocketRequest, frozen=True):
    """Event `class`: send a command to the current class."""

    command: ClassCommand


class Entered(Struct, frozen=True):
    """The answer to `enter`. Then come the events `class`, `own_view`, `teacher_view`, and, for staff, `roster`.

    `now_ms` is the server's time in ms since 1970, so that timers do not depend on the clock of a phone.
    """

    class_id: str
    role: Role
    now_ms: int = msgspec.field(default_factory=lambda: time.time_ns() // 1_000_000)
    accepted: bool = True


CLASS_REQUESTS: dict[str, type[SocketRequest]] = {"enter": Enter, "class": InClass}
