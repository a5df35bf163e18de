"""The socket events about rooms, on a server."""

from collections.abc import Callable, Iterable
from functools import partial

from msgspec import Struct

from engine.outcomes import Refused
from webapp.rooms.broadcast import Broadcaster, Viewer
from webapp.rooms.frames import Frame, Joined
from webapp.rooms.protocol import ROOM_REQUESTS, Join, Seen, SendCommand
from webapp.rooms.registry import Rooms
from webapp.rooms.requests import CREATING, RoomAnswer, RoomRequests
from webapp.server.protocol import Done
from webapp.server.site import Site


class RoomSockets(RoomRequests[Viewer]):
    """The viewers of this process's rooms.

    Attributes:
        check_watch: Raises Refused if a viewer may not watch a room. By default, anyone may.
        on_move: Called before a viewer moves to a room, and with whether that's new.
    """

    def __init__(self, site: Site, rooms: Rooms, feeds: Broadcaster) -> None:
        super().__init__(rooms)
        self.feeds = feeds
        self.viewers: dict[str, Viewer] = site.sockets.connections
        self.check_watch: Callable[[Viewer, str], None] = lambda _viewer, _room: None
        self.on_move: Callable[[Viewer, str, bool], None] = lambda _viewer, _room, _is_new: None
        self._site = site
        self._accepted = site.metrics.counter("requests_accepted", "Accepted Socket.IO requests.")
        site.metrics.gauge("viewers", "Connections that watch a room.", self._count_viewers)
        site.sockets.connection_class = Viewer
        for request in ROOM_REQUESTS.values():
            site.sockets.on(request, self._on_seen if request is Seen else self.answer)
        site.sockets.replies.add("seen")
        site.sockets.on_disconnect.append(self.leave)
        rooms.on_lost = self._on_lost

    def answer(self, viewer: Viewer, request: Struct) -> RoomAnswer:
        if isinstance(request, CREATING):
            self._site.limits.count_created(viewer.address)
        if isinstance(request, Join):
            viewer.check_shard(request.room)
        answer = super().answer(viewer, request)
        if isinstance(request, SendCommand):
            self._accepted.inc()
        return answer

    def send(self, rooms: list[str], event: str, value: Struct) -> None:
        self.feeds.send(rooms, event, value)

    def watch(self, viewer: Viewer, room: str, *, is_new: bool) -> Joined:
        self.on_move(viewer, room, is_new)
        return super().watch(viewer, room, is_new=is_new)

    def subscribe(self, viewer: Viewer, keyframe: Frame) -> None:
        # Loading the room may have taken a while. The viewer may have disconnected or lost access.
        if viewer.sid not in self.viewers:
            raise Refused("not_in_a_room")
        self.check_watch(viewer, keyframe.room)
        self.feeds.join(viewer, keyframe)

    def leave(self, viewer: Viewer) -> None:
        """Stop sending a viewer its room."""
        with self.rooms.lock:
            if viewer.room is not None:
                self.rooms.leave(viewer.room)
                self.feeds.leave(viewer)

    def _on_seen(self, viewer: Viewer, seen: Seen) -> Done:
        if self.feeds.seen(viewer, seen.epoch, seen.number) and viewer.room is not None:
            self.rooms.resync(viewer.room, partial(self.subscribe, viewer))
        return Done()

    def _on_lost(self, rooms: Iterable[str]) -> None:
        """Ask viewers to reconnect, because other processes have their rooms now."""
        viewers = self.feeds.viewers(rooms)
        self._site.sockets.ask_to_reconnect(viewers)
        for viewer in viewers:
            self.leave(viewer)

    def _count_viewers(self) -> int:
        return sum(viewer.room is not None or viewer.is_relayed for viewer in list(self.viewers.values()))
