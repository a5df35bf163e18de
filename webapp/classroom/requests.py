"""The socket events and the error codes of classes."""

from typing import Annotated

from msgspec import Meta, Struct

from webapp.classroom.model.commands import TOKEN_MAX, AnswerMessage, ClassCommand, RaiseHand, ShareView, Vote
from webapp.classroom.people.permissions import Role
from webapp.server.requests import SocketRequest, register_status

register_status(403, "door_closed", "class_full", "not_admitted", "id_is_fixed")
register_status(403, "bad_token", "revoked", "unknown_student", "removed", "merged", "not_in_class", "not_your_room")
register_status(403, "teachers_only", "students_only", "viewers_cannot_act", "not_local", "forwarded_port")
register_status(403, "signed_out", "link_ended")
register_status(404, "unknown_code", "unknown_class", "unknown_chapter", "unknown_overlay")
register_status(409, "class_outdated", "name_taken", "id_taken", "stale_chapter")
register_status(429, "too_many_guesses")


class Enter(SocketRequest, frozen=True):
    """Event `enter`: enter a class with an access token."""

    token: Annotated[str, Meta(min_length=1, max_length=TOKEN_MAX)]


class InClass(SocketRequest, frozen=True):
    """Event `class`: send a command to the current class."""

    command: ClassCommand

    @property
    def needs_disk(self) -> bool:
        # These come in floods during a lecture, and earn no points.
        return not isinstance(self.command, Vote | RaiseHand | AnswerMessage | ShareView)


class Entered(Struct, frozen=True):
    """The answer to `enter`. Then come the events `class`, `own_view`, `teacher_view`, and, for teachers, `roster`."""

    class_id: str
    role: Role
    accepted: bool = True


CLASS_REQUESTS: dict[str, type[SocketRequest]] = {"enter": Enter, "class": InClass}
