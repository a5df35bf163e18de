"""Check whether a connection can do what it requests. Only rooms that belong to classes have restrictions."""

from msgspec import Struct

from engine.commands import OperationCommand
from engine.outcomes import Refused
from webapp.classroom.classes import Classes
from webapp.classroom.permissions import Situation, why_not
from webapp.classroom.protocol import Enter, InClass
from webapp.rooms.protocol import Copy, Do, Join, Peek
from webapp.rooms.registry import Rooms
from webapp.server.viewer import Viewer


class Permission:
    def __init__(self, rooms: Rooms, classes: Classes) -> None:
        self._rooms = rooms
        self._classes = classes

    def check(self, viewer: Viewer, event: str, request: Struct) -> None:
        """Raise Refused if the request isn't allowed."""
        room = request.room if isinstance(request, Join | Peek | Copy) else viewer.room
        access = viewer.access
        if isinstance(request, Join | Peek | Copy):
            row = self._rooms.row(request.room)
            if row.class_id is not None and not row.is_recording and row.class_id != viewer.class_id:
                raise no_stranger()
            if isinstance(request, Peek) and row.is_recording:
                return  # recordings are public
            if isinstance(request, Copy) and access is not None and not row.is_recording:
                self._classes.allow(access, "peek", room)
        if access is None:
            if isinstance(request, InClass):
                raise Refused(why_not("anonymous", f"class.{_kind(request.command)}", Situation()))
        elif isinstance(request, InClass):
            self._classes.allow(access, f"class.{_kind(request.command)}")
        elif isinstance(request, Do):
            client = request.command.client if isinstance(request.command, OperationCommand) else None
            self._classes.allow(access, f"command.{_kind(request.command)}", room, client)
        elif not isinstance(request, Enter):
            self._classes.allow(access, event, room)

    def may_watch(self, viewer: Viewer, room: str) -> None:
        """Raise Refused if the viewer may not watch the room, or not anymore, because their class has changed."""
        if self._rooms.row(room).class_id not in (None, viewer.class_id):
            raise no_stranger()
        if viewer.access is not None:
            self._classes.allow(viewer.access, "join", room)


def no_stranger() -> Refused:
    return Refused(why_not("anonymous", "join", Situation()))


def _kind(command: Struct) -> str:
    return str(command.__struct_config__.tag)
