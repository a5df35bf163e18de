"""The socket events of classes. ``policy`` checks each event of a connection that has entered one."""

from collections.abc import Iterable

from engine.model.outcomes import Refused
from webapp.classroom.classroom import everyone, teachers
from webapp.classroom.model.commands import creates_room
from webapp.classroom.people.access import Access, current
from webapp.classroom.registry import Classes
from webapp.classroom.requests import Enter, Entered, InClass
from webapp.rooms.broadcast import Viewer
from webapp.rooms.sockets import RoomSockets
from webapp.server.requests import Done, rejected
from webapp.server.site import Site
from webapp.store.log_store import StoreFailed


class ClassSockets:
    """The connections in a class, with their ``access``."""

    def __init__(self, site: Site, classes: Classes) -> None:
        self._site = site
        self._classes = classes
        self._room_sockets = site[RoomSockets]
        self._rooms = self._room_sockets.rooms
        self.access: dict[str, Access] = {}
        site.sockets.on(Enter, self._enter)
        site.sockets.on(InClass, self._do)
        site.sockets.on_disconnect.append(self._leave)
        self._room_sockets.on_move.append(self._on_move)
        classes.emit.append(lambda event, value, to: site.socketio.emit(event, value, to=to))
        classes.on_access_ended.append(self._remove)
        classes.on_lost.append(self._on_lost)
        classes.on_moved.append(self._stop_watching)

    def _enter(self, viewer: Viewer, request: Enter) -> Entered:
        """Move a connection into the class of a token."""
        access = self._classes.access(request.token)
        viewer.check_shard(access.class_id)
        # A viewer can watch an old cluster, too.
        if access.role != "viewer":
            self._classes.live_classes.renew_stage(access.class_id)
        # Hold the lock, so that access can't be revoked between the check and entering.
        with self._rooms.lock:
            access = current(access, self._classes.state(access.class_id))
            self._classes.sessions.check(access)
            # This can be refused, so do it before the connection changes.
            self._classes.use(access.class_id)
            if viewer.sid not in self._room_sockets.viewers:
                raise Refused("not_in_a_room")
            self._leave(viewer)
            self.access[viewer.sid] = access
            viewer.actor = access.actor
            viewer.realm = access.class_id
            viewer.role = access.role
            viewer.socket.count_for(access.principal)
            for audience in _audiences(access):
                self._site.socketio.server.enter_room(viewer.sid, audience)
            self._classes.arrive(access, viewer.sid)
            self._classes.read(access.class_id).send_overview(access, viewer.sid)
        return Entered(access.class_id, access.role)

    def _do(self, viewer: Viewer, request: InClass) -> Done:
        access = self.access.get(viewer.sid)
        command = request.command
        if access is None:
            raise Refused("not_in_class")
        if creates_room(command):
            self._site.limits.count_created(viewer.address, access.class_id)
        return Done(self._classes.do(access, command))

    def _on_move(self, viewer: Viewer, room: str, is_new: bool) -> None:
        if access := self.access.get(viewer.sid):
            self._classes.live_classes.moved(access, viewer.room, room, is_new=is_new)
            # The class's log refers to its earlier clusters, such as the one that the students' copies come from.
            if access.role == "teacher":
                viewer.replaceable = None

    def _leave(self, viewer: Viewer) -> None:
        with self._rooms.lock:
            if (access := self.access.pop(viewer.sid, None)) is None:
                return
            viewer.actor = viewer.own_name
            viewer.realm = None
            viewer.role = ""
            viewer.socket.count_for("")
            self._classes.depart(access, viewer.sid)
            for audience in _audiences(access):
                self._site.socketio.server.leave_room(viewer.sid, audience, namespace="/")
            self._room_sockets.leave(viewer)

    def _remove(self, sid: str, _access: Access, refused: Refused) -> None:
        """Remove a viewer from the class, and tell them why."""
        for viewer in self._connected([sid]):
            self._leave(viewer)
            self._site.socketio.emit("access_ended", rejected(refused, viewer.language).error, to=sid)

    def _on_lost(self, sids: Iterable[str]) -> None:
        """Ask viewers to reconnect, because another process has their class now."""
        viewers = self._connected(sids)
        self._site.sockets.ask_to_reconnect(viewers)
        for viewer in viewers:
            self._leave(viewer)

    def _stop_watching(self, sids: Iterable[str]) -> None:
        """Stop sending rooms to people who may no longer watch them. Their pages will request another room."""
        for viewer in self._connected(sids):
            try:
                if viewer.room is not None:
                    self._room_sockets.check_watch(viewer, viewer.room)
            except StoreFailed:
                pass  # The class hasn't forbidden it.
            except Refused:
                self._room_sockets.leave(viewer)

    def _connected(self, sids: Iterable[str]) -> list[Viewer]:
        return [viewer for sid in sids if (viewer := self._room_sockets.viewers.get(sid))]


def _audiences(access: Access) -> list[str]:
    """Return the Socket.IO rooms whose events someone gets."""
    if access.role == "teacher":
        return [everyone(access.class_id), teachers(access.class_id)]
    return [everyone(access.class_id)]
