"""Where a viewer's clicks arrive on a server: the socket events about rooms, with their access checks and limits."""

from collections.abc import Iterable

from msgspec import Struct, structs

from engine.model.outcomes import Refused
from webapp.rooms import requests
from webapp.rooms.answers import Joined
from webapp.rooms.broadcast import Broadcaster, EncodedEvent, Viewer
from webapp.rooms.registry import Rooms
from webapp.runs.frames import Frame
from webapp.server.limits.scheduling import WAITING_MAX, FairQueue, Sender, visitor
from webapp.server.listeners import Listeners
from webapp.server.policy import Policy
from webapp.server.requests import Done
from webapp.server.site import Site

# A keyframe is encoded and sent in one piece. So those with more entities than this take turns, and each further
# entity first leaves others a few times as long as it costs.
SMALL_KEYFRAME_MAX = 500
WAIT_PER_ENTITY_S = 0.000_015


class RoomSockets(requests.RoomRequests[Viewer]):
    """The viewers of this process's rooms. Before one moves, ``on_move`` gets it, the room, and whether that's new."""

    def __init__(self, site: Site, rooms: Rooms, feeds: Broadcaster) -> None:
        super().__init__(rooms)
        self.feeds = feeds
        self.viewers: dict[str, Viewer] = site.sockets.connections
        self.on_move: Listeners[[Viewer, str, bool]] = Listeners()
        self._policy: Policy[Viewer] = site.policy
        self._site = site
        self._large_keyframes = FairQueue(places=1, waiting_max=WAITING_MAX)
        self._accepted = site.metrics.counter("requests_accepted", "Accepted Socket.IO requests.")
        site.metrics.gauge("viewers", "Connections that watch a room.", self._count_viewers)
        for request in requests.ROOM_REQUESTS.values():
            site.sockets.on(request, self._on_seen if request is requests.Seen else self.answer)
        site.sockets.replies.add("seen")
        site.sockets.on_disconnect.append(self.leave)
        rooms.on_lost.append(self._on_lost)

    def answer(self, viewer: Viewer, request: Struct) -> requests.RoomAnswer:
        """Answer a request, with what only a server needs: access checks, limits, and turns for large keyframes."""
        # The policy has seen the requests from inside a realm. Others can name one of its rooms, too.
        if viewer.realm is None and isinstance(request, requests.Join | requests.Peek | requests.Copy):
            row = self.rooms.row(request.room)
            if row.realm is not None and not row.is_recording:
                self._policy.check_watch(viewer, row)
        if isinstance(request, requests.CREATING):
            self.count_created(viewer)
        if isinstance(request, requests.Join):
            viewer.check_shard(request.room)
            if self.rooms.is_loaded(request.room) or not self.rooms.row(request.room).is_recording:
                self._wait_for_keyframe(request.room)
        if isinstance(request, requests.Resync) and viewer.room is not None:
            self._wait_for_keyframe(viewer.room)
        answer = super().answer(viewer, request)
        # Only afterward, because a peek must not take a room from another process.
        if isinstance(request, requests.Peek) and self.rooms.is_loaded(request.room):
            self._wait_for_keyframe(request.room)
        if isinstance(request, requests.SendCommand):
            self._accepted.inc()
        return answer

    def count_created(self, viewer: Viewer) -> None:
        self._site.limits.count_created(viewer.address, viewer.realm)

    def _wait_for_keyframe(self, room: str) -> None:
        """Load a room, and wait until the server has time to send its keyframe. Raises Refused."""
        entities = sum(cluster.simulation.counts()["entities"] for cluster in self.rooms.current_run(room).clusters)
        if entities <= SMALL_KEYFRAME_MAX:
            return
        turn = self._large_keyframes.wait(structs.replace(visitor.get() or Sender(), group=room))
        try:
            self._site.socketio.sleep((entities - SMALL_KEYFRAME_MAX) * WAIT_PER_ENTITY_S)
        finally:
            self._large_keyframes.end(turn)

    def send(self, rooms: list[str], event: str, value: Struct) -> None:
        message = EncodedEvent(event, value)
        for viewer in self.feeds.viewers(rooms):
            message.send(viewer)

    def watch(self, viewer: Viewer, room: str, *, is_new: bool) -> Joined:
        self.on_move(viewer, room, is_new)
        return super().watch(viewer, room, is_new=is_new)

    def subscribe(self, viewer: Viewer, keyframe: Frame) -> None:
        # Loading the room may have taken a while. The viewer may have disconnected or lost access.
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
