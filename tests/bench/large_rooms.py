"""How long does a hand-in take while a stranger repeats a request about a room with a full log?

``make bench NAME=large_rooms``, or with ``ARGS='copy peek'`` for the requests that contain these words.
"""

import http.client
import json
import sys
import tempfile
import threading
import time
import timeit
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from functools import partial
from pathlib import Path
from urllib.parse import urlsplit

import psutil
import websocket

from engine import ENGINE_VERSION, Scenario, Scripted
from engine.model.commands import Write
from engine.model.settings import NODES_MAX
from engine.model.units import MS
from tests.bench.measuring import cpu_s, table
from tests.support.assignments import ATTACK, BEST_ATTACK, Assigned
from tests.support.rooms import Site
from tests.support.server import UNLIMITED, Server
from webapp.lessons.lesson import built_in
from webapp.runs.replay import pack
from webapp.runs.run import KEYS_MAX, LOG_MAX
from webapp.runs.scenarios import entries_of, text_of
from webapp.store.log_store import Entry, RoomRow

REPEATS = 100
# Joining takes so long that the first of a hundred idle connections would time out.
VIEWERS = 4
# A hundred replays take minutes, so stop once a few of them have ended.
MEASURE_S = 12
LOAD_WITHIN_S = 300

ROOM = RoomRow("large", ENGINE_VERSION, text_of(Scenario(name="large", title="", claim="", nodes=NODES_MAX)), 1)
CLOSED = (ConnectionError, websocket.WebSocketConnectionClosedException)
Request = Callable[[], object]


def pauses(seqs: range, at_us: int = 0) -> list[Entry]:
    return [Entry(seq, at_us, "", '{"type":"pause"}' if seq % 2 else '{"type":"run"}') for seq in seqs]


def full_log() -> list[Entry]:
    """Return a log that writes the longest value to every key. It has room for the stranger's commands."""
    writes = (Write("A", f"{number:032}", f"{number:064}") for number in range(KEYS_MAX))
    entries = entries_of(Scripted(number * 20 * MS, write) for number, write in enumerate(writes))
    return entries + pauses(range(KEYS_MAX + 1, LOG_MAX - REPEATS + 1), entries[-1].at_us)


def get(server: Server, path: str) -> None:
    with closing(http.client.HTTPConnection(urlsplit(server.address).netloc)) as connection:
        connection.request("GET", f"/{path}", headers={"Accept-Encoding": "gzip, br"})
        answer = connection.getresponse()
        assert answer.status in (200, 429, 503), answer.read()
        while answer.read(1_000_000):
            pass


class Stranger:
    """A connection that doesn't decode frames, so that it takes little time from the measurement."""

    def __init__(self, server: Server) -> None:
        address = f"{server.address.replace('http', 'ws')}socket.io/?EIO=4&transport=websocket"
        self._socket = websocket.create_connection(address, LOAD_WITHIN_S, skip_utf8_validation=True)
        self._reading = threading.Lock()
        self._socket.send("40")
        self._receive("40")

    def ask(self, event: str, arguments: dict[str, object]) -> None:
        """Send a request, and wait for an answer. Several threads can do that at the same time."""
        self._socket.send(f"421{json.dumps([event, arguments])}")
        with self._reading:
            answer = self._receive("431")
        assert any(word in answer for word in ('"accepted":true', '"busy"', '"too_many_branches"')), answer

    def _receive(self, answer: str) -> str:
        while not (received := str(self._socket.recv())).startswith(answer):
            if not received:
                raise ConnectionError
            if received == "2":
                self._socket.send("3")
        return received


def joined(server: Server) -> Stranger:
    """Join the room. Like a page, try again if the connection times out while the room loads."""
    while True:
        stranger = Stranger(server)
        with suppress(*CLOSED):
            stranger.ask("join", {"room": ROOM.id})
            stranger.ask("digest", {})
            return stranger


def events() -> dict[str, dict[str, object]]:
    room: dict[str, object] = {"room": ROOM.id}
    return {
        "join": room,
        "peek": room,
        "copy": room,
        "unpack": {"packed": pack(ROOM, pauses(range(1, 14_000)))},
        "lesson": {"slug": "how-stale", "step": built_in().get("how-stale").experiment.steps[-2].id},
        "resync": {},
        "digest": {},
        "share": {},
        "fork": {"at_us": 0},
        "command": {"command": {"type": "compare", "settings": {"w": 1}}},
    }


INSIDE_THE_ROOM = ("resync", "digest", "share", "fork", "command")
PATHS = (
    *(
        f"r/{ROOM.id}/{path}"
        for path in ("log.jsonl", "history", "operations.jsonl", "player.html", "inspect?node=n1&seq=1")
    ),
    f"r/{ROOM.id}/ring?key=x&at_us=0",
    f"staleness?room={ROOM.id}",
    "question?kind=newest_reply&seed=1",
)


def requests(server: Server, name: str) -> Iterator[Request]:
    if name in PATHS:
        yield from [partial(get, server, name)] * REPEATS
        return
    arguments = events()[name]
    connections = VIEWERS if name in INSIDE_THE_ROOM else REPEATS
    for _ in range(connections):
        stranger = joined(server) if name in INSIDE_THE_ROOM else Stranger(server)
        yield from [partial(stranger.ask, name, arguments)] * (REPEATS // connections)


def measure(folder: Path, name: str) -> tuple[str, int, str, str, str]:
    """Send all requests at the same time, and hand in until they have ended."""
    with closing(Site(folder).store) as store:
        store.create(ROOM, full_log())
    with ThreadPoolExecutor(REPEATS) as threads, Server(folder, **UNLIMITED) as server:
        assigned, process = Assigned(server), psutil.Process(server.pid)
        hand_in = partial(assigned.hand_in, assigned.known.join("Mia"), ATTACK, BEST_ATTACK)
        hand_in()
        alone_s = max(timeit.repeat(hand_in, number=1, repeat=20))
        sent = [threads.submit(request) for request in list(requests(server, name))]
        until_s = time.monotonic() + MEASURE_S
        wall_s = processor_s = 0.0
        while True:
            began_s, spent_s = time.monotonic(), cpu_s(process)
            assert "error" not in hand_in()
            wall_s = max(wall_s, time.monotonic() - began_s)
            processor_s = max(processor_s, cpu_s(process) - spent_s)
            ended = [request.exception() for request in sent if request.done()]
            assert all(error is None or isinstance(error, CLOSED) for error in ended), ended
            if len(ended) == REPEATS or (ended and time.monotonic() > until_s):
                break
        server.kill()
    return name, ended.count(None), f"{alone_s:.2f}", f"{wall_s:.2f}", f"{processor_s:.2f}"


def main() -> None:
    rows = []
    for name in (*events(), *PATHS):
        if any(word in name for word in sys.argv[1:] or [""]):
            with tempfile.TemporaryDirectory() as folder:
                rows.append(measure(Path(folder), name))
            print(*rows[-1], file=sys.stderr)
    print(table(("Request", "Answered", "Slowest hand-in before (s)", "During (s)", "Server CPU in it (s)"), rows))


if __name__ == "__main__":
    main()
