"""The site's policy: each class is a realm, and the table in ``permissions`` says who may do what in it."""

from collections.abc import Callable
from contextlib import suppress

from flask import url_for
from msgspec import Struct

from engine.model.commands import OperationCommand, Traffic
from engine.model.outcomes import Refused
from webapp.classroom.model.commands import TOKEN_MAX
from webapp.classroom.people.access import Access
from webapp.classroom.people.anonymity import without_names
from webapp.classroom.people.cookies import priority_cookie
from webapp.classroom.registry import Classes
from webapp.classroom.requests import Enter, InClass
from webapp.classroom.sockets import ClassSockets
from webapp.rooms.broadcast import Viewer
from webapp.rooms.registry import Rooms
from webapp.rooms.requests import Copy, Join, Peek, Seen, SendCommand
from webapp.server.endpoints import Parts
from webapp.server.policy import Handler
from webapp.store.log_store import Entry, RoomRow


class ClassPolicy:
    """A ``Policy[Viewer]``. It's created before the site's parts, so it looks them up when it's asked."""

    def __init__(self, site: Parts) -> None:
        self._site = site

    def answer(self, viewer: Viewer, event: str, request: Struct, handle: Handler) -> Struct:
        """Answer a socket event of someone in a class. Raises Refused if it isn't allowed."""
        if isinstance(request, Seen | Enter):
            return handle(viewer, request)
        access = self._site[ClassSockets].access[viewer.sid]
        if access.parents:
            # Any process can end an account's session. This one would only notice within a second.
            self._site[Classes].sessions.refresh([access])
        self._check(access, viewer.room, event, request)
        answer = handle(viewer, request)
        if isinstance(request, SendCommand) and isinstance(request.command, Traffic):
            # The command has run, so its answer stands.
            with suppress(Refused):
                self._site[Classes].live_classes.free_busy_clients(access.class_id)
        return answer

    def _check(self, access: Access, room: str | None, event: str, request: Struct) -> None:
        """Raise Refused if a request isn't allowed. It's about the sender's ``room``, unless it names another."""
        allow = self._site[Classes].allow
        if isinstance(request, Join | Peek | Copy):
            room = request.room
            row = self._site[Rooms].cached_row(request.room)
            if not row.is_recording:
                _check_class(row, access.class_id)
                if isinstance(request, Copy):
                    allow(access, "peek", room)
            elif isinstance(request, Peek):
                return  # recordings are public
        if isinstance(request, InClass):
            allow(access, f"class.{request.command.__struct_config__.tag}")
        elif isinstance(request, SendCommand):
            client = request.command.client if isinstance(request.command, OperationCommand) else None
            allow(access, f"command.{request.command.__struct_config__.tag}", room, client)
        else:
            allow(access, event, room)

    def check_watch(self, viewer: Viewer, row: RoomRow) -> None:
        _check_class(row, viewer.realm)
        if access := self._site[ClassSockets].access.get(viewer.sid):
            self._site[Classes].allow(access, "join", row.id)

    def check_log(self, row: RoomRow, action: str, token: str) -> None:
        if row.is_recording:
            return
        access = request_access(self._site[Classes], token)
        _check_class(row, access.class_id)
        for needed in dict.fromkeys(("history", action)):
            self._site[Classes].allow(access, needed, row.id)

    def anonymized(self, row: RoomRow, entries: list[Entry]) -> list[Entry]:
        # A recording was anonymized when it was made.
        if row.realm is None or row.is_recording:
            return entries
        people = self._site[Classes].state(row.realm).people
        return without_names(people, row, entries, self._site[Rooms].yield_control)

    def page_of(self, realm: str) -> str:
        return url_for("classroom.attend", class_id=realm)

    def principal(self, token: object) -> str:
        return self._principal(self._site[Classes].tokens.read, str(token))

    def principal_of_cookies(self, header: str) -> str:
        cookie = priority_cookie(header)
        return self._principal(self._site[Classes].tokens.read_priority, cookie) if cookie else ""

    def _principal(self, read: Callable[[str], Access], signed: str) -> str:
        try:
            return self._site[Classes].principal(read(signed[:TOKEN_MAX]))
        except Refused:
            return ""


def request_access(classes: Classes, token: str) -> Access:
    """Return the access of an HTTP request. Raises Refused: not_in_class if it has no token, or why that's invalid."""
    if not token:
        raise Refused("not_in_class")
    return classes.access(token)


def _check_class(row: RoomRow, class_id: str | None) -> None:
    """Raise Refused if a room belongs to another class."""
    if row.realm not in (None, class_id):
        raise Refused("not_in_class")
