"""The clusters of a lecture's questions. A whole class asks for them in the same second, so each is replayed once."""

import hmac
from base64 import urlsafe_b64encode
from collections.abc import Callable, Hashable

from msgspec import Raw, json, structs

from engine.model.outcomes import Refused
from webapp.assignments.answers import ClusterStill
from webapp.classroom.model.events import RoomMoment
from webapp.rooms.answers import Shared
from webapp.rooms.quotas import RunCache
from webapp.rooms.registry import Rooms
from webapp.rooms.sharing import Anonymize, Sharing
from webapp.runs.replay import replay_stored
from webapp.runs.scenarios import is_from_other_engine
from webapp.server.locks import LocksByKey
from webapp.store.log_store import Entry, RoomRow

# Stills and links, for the lectures that end at about the same time.
CACHED_MAX = 500
_ENTRY_BYTES = 700

# After these refusals, the next student would get the same.
_LASTING = frozenset({"unknown_room", "unknown_scenario", "log_outdated", "took_too_long"})


class QuestionClusters:
    """Stills and links of moments in rooms, as JSON. It's null if the run can't be shown as it was.

    Each method takes the ``edition`` of the class's logs, because erasing a student rewrites them. All raise Refused if
    the server is busy.
    """

    def __init__(self, rooms: Rooms, anonymize: Anonymize, secret: bytes) -> None:
        self._rooms = rooms
        self._sharing = Sharing(rooms, anonymize=anonymize)
        self._secret = secret
        self._cache = RunCache[Raw](rooms.quotas, CACHED_MAX)
        self._replaying = LocksByKey()

    def still(self, moment: RoomMoment, edition: int) -> Raw:
        """Return the ``ClusterStill`` of a moment."""
        return self._once(("still", moment, edition), lambda: self._still(moment))

    def link(self, moment: RoomMoment, edition: int) -> Raw:
        """Return the ``Shared`` run up to a moment."""
        return self._once(("link", moment, edition), lambda: self._link(moment))

    def _still(self, moment: RoomMoment) -> ClusterStill:
        with self._rooms.quotas.turn():
            run = replay_stored(*self._log(moment), self._rooms.yield_control)
            return ClusterStill(moment.at_us, *run.present())

    def _link(self, moment: RoomMoment) -> Shared:
        with self._rooms.quotas.turn():
            log = self._log(moment)
        return self._sharing.share_log(*log, self._recording_id(moment))

    def _log(self, moment: RoomMoment) -> tuple[RoomRow, list[Entry]]:
        row, entries = self._rooms.log(moment.room)
        # Its run may end differently now, and contradict the right answer.
        if is_from_other_engine(row):
            raise Refused("log_outdated")
        return structs.replace(row, clock_us=moment.at_us), entries[: moment.seq]

    def _recording_id(self, moment: RoomMoment) -> str:
        """Return the same ID each time, so that a long run is stored once. Students must not be able to guess it."""
        signature = hmac.digest(self._secret, json.encode(moment), "sha256")
        # The first character chooses the worker.
        return moment.room[0] + urlsafe_b64encode(signature).decode()[:11]

    def _once(self, key: Hashable, create: Callable[[], object]) -> Raw:
        with self._replaying[key]:
            encoded = self._cache.get(key) or _encoded(create)
            self._cache.put(key, encoded, _ENTRY_BYTES + len(encoded))
            return encoded


def _encoded(create: Callable[[], object]) -> Raw:
    try:
        return Raw(json.encode(create()))
    except Refused as refused:
        if refused.code not in _LASTING:
            raise
        return Raw(b"null")
