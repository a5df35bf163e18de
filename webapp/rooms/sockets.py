"""Where a viewer's clicks arrive on a server: the socket events about rooms, with their access checks and limits."""

from collections.abc import Iterable

from msgspec import Struct, structs

from engine.model.outcomes import Refused
from webapp.rooms import requests
from webapp.rooms.answers import Joined, Peeked
from webapp.rooms.broadcast import Broadcaster, EncodedEvent, Viewer
from webapp.rooms.registry import Rooms
from webapp.runs.frames import Frame
from webapp.server.limits.usage import visitor_realm
from webapp.server.listeners import Listeners
from webapp.server.policy import Policy
from webapp.server.requests import Done
from webapp.server.site import Site


class RoomSockets(requests.RoomRequests[Viewer]):
    """The viewers of this process's rooms. Before one moves, ``on_move`` gets it, the room, and whether that's new."""

    def __init__(self, site: Site, rooms: Rooms, feeds: Broadcaster) -> None:
        super().__init__(rooms, anonymize=site.policy.anonymized)
        self.feeds = feeds
        self.viewers: dict[str, Viewer] = site.sockets.connections
        self.on_move: Listeners[[Viewer, str, bool]] = Listeners()
        self._policy: Policy[Viewer] = site.policy
        self._site = site
        self._accepted = site.metrics.counter("requests_accepted", "Accepted Socket.IO requests.")
        site.metrics.gauge("viewers", "Connections that watch a room.", self._count_viewers)
        for request in requests.ROOM_REQUESTS.values():
            site.sockets.on(request, self._on_seen if request is requests.Seen else self.answer)
        site.sockets.replies.add("seen")
        site.sockets.on_disconnect.append(self.leave)
        rooms.on_lost.append(self._on_lost)
        feeds.on_too_large.append(site.sockets.ask_to_reconnect)

    def answer(self, viewer: Viewer, request: Struct) -> requests.RoomAnswer:
        """Answer a request, with what only a server needs: access checks and limits."""
        # The policy has seen the requests from inside a realm. Others can name one of its rooms, too.
        if viewer.realm is None and isinstance(request, requests.Join | requests.Peek | requests.Copy):
            row = self.rooms.row(request.room)
            if row.realm is not None and not row.is_recording:
                self._policy.check_watch(viewer, row)
        if isinstance(request, requests.CREATING):
            self.count_created(viewer)
        if isinstance(request, requests.Join):
            viewer.check_shard(request.room)
        answer = super().answer(viewer, request)
        if isinstance(answer, Peeked):
            return structs.replace(answer, frame=self.feeds.encoded(answer.frame))
        if isinstance(request, requests.SendCommand):
            self._accepted.inc()
        return answer

    def count_created(self, viewer: Viewer) -> None:
        self._site.limits.count_created(viewer.address, viewer.realm or visitor_realm())

    def send(self, rooms: list[str], event: str, value: Struct) -> None:
        message = EncodedEvent(event, value)
        for viewer in self.feeds.viewers(rooms):
            message.send(viewer)

    def watch(self, viewer: Viewer, room: str, *, is_new: bool) -> Joined:
        self.on_move(viewer, room, is_new)
        return super().watch(viewer, room, is_new=is_new)

    def subscribe(self, viewer: Viewer, keyframe: Frame) -> None:
        self.feeds.prepare(keyframe)
        # That and loading the room may have taken a while. The viewer may have disconnected or lost access.
        if viewer.sid not in self.viewers:
            raise Refused("not_in_a_room")
        self.check_watch(viewer, keyframe.room)
        self.feeds.join(viewer, keyframe)

    def check_watch(self, viewer: Viewer, room: str) -> None:
        """Raise Refused if a viewer may not watch a room."""
        row = self.rooms.cached_row(room)
        if row.realm is not None or viewer.realm is not None:
            self._policy.check_watch(viewer, row)

    def leave(self, viewer: Viewer) -> None:
        """Stop sending a viewer its room."""
        with self.rooms.lock:
            if viewer.room is not None:
                self.rooms.leave(viewer.room)
                self.feeds.leave(viewer)

    def _on_seen(self, viewer: Viewer, seen: requests.Seen) -> Done:
        if self.feeds.seen(viewer, seen.epoch, seen.number) and viewer.room is not None:
            try:
                self.answer(viewer, requests.Resync())
            except Refused:
                # The page expects no answer to this event, and would wait for its keyframe forever.
                self._site.sockets.ask_to_reconnect([viewer])
        return Done()

    def _on_lost(self, rooms: Iterable[str]) -> None:
        """Ask viewers to reconnect, because other processes have their rooms now."""
        viewers = self.feeds.viewers(rooms)
        self._site.sockets.ask_to_reconnect(viewers)
        for viewer in viewers:
            self.leave(viewer)

    def _count_viewers(self) -> int:
        return sum(viewer.room is not None for viewer in list(self.viewers.values()))
