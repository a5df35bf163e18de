"""The socket event that opens a lesson."""

from typing import Annotated

from msgspec import Meta

from webapp.server.requests import SocketRequest, register_status

register_status(404, "unknown_lesson")


class OpenLesson(SocketRequest, frozen=True):
    """Event `lesson`: create a room for a step of a lesson, and join it.

    All earlier steps have already happened, and the clock is running. With `show`, the step's tasks are then done
    automatically. With `replaces`, the current room may be deleted, as by `rewind`.
    """

    slug: Annotated[str, Meta(max_length=64, pattern=r"^[a-z][a-z0-9-]*\Z")]
    step: Annotated[str, Meta(min_length=1, max_length=40)]
    show: bool = False
    replaces: bool = False


LESSON_REQUESTS = {"lesson": OpenLesson}
