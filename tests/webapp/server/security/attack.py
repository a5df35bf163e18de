"""One address sends everything that it can, as large as it can, over and over, and never reads.

    python -m tests.webapp.server.security.attack [WORD ...] [--command PATH/TO/quorumscope]

The attacks are generated from the protocols' types of frames and packets, and from the site's own events and routes.
Each gets a new server with the settings of the recipe for a public site, and comes from a few connections, and then
from over a thousand. There's no proxy that would absorb any of it. In the meantime, a student of another class at the
same address hands in, and someone at another address loads a page. Some attacks have access to a class, and two combine
the others on one server.
"""

import argparse
import base64
import json
import random
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import lru_cache, partial
from http.client import HTTPConnection
from itertools import chain, cycle, product, repeat
from pathlib import Path
from typing import NamedTuple
from urllib.parse import urlsplit

import psutil
from msgspec import structs

from tests.bench.large_rooms import ROOM, full_log
from tests.bench.measuring import cpu_s, peak_megabytes
from tests.support import ROOT
from tests.support.assignments import ATTACK, BEST_ATTACK, CHAPTER, EXERCISE, Assigned
from tests.support.classroom import call, chapter_of
from tests.support.clients import Raw
from tests.support.floods import (
    POLLING,
    UNTIL_ANSWERED,
    UPGRADE,
    WEBSOCKET,
    Flood,
    Script,
    frame,
    head,
    on_websocket,
)
from tests.support.routes import FullClass, FullSite, class_commands
from tests.support.server import UNLIMITED, Server
from tools.socket_events import REQUESTS
from webapp.assignments.hand_ins import CODE_MAX
from webapp.runs.replay import pack
from webapp.server.memory import MESSAGE
from webapp.server.transport.codec import PACKET_BYTES_MAX

# What an attack may add without access to a class, and with it.
ADDED_MB_MAX = 100
ADDED_WITH_ACCESS_MB_MAX = 400
# Numbers of connections: a few, more than fit into an address's memory, and more than it may have open.
FEW = 4
MANY = 1_300
MOST = 3_500
# An attack lasts until the server's memory has stopped growing for this much of its processor time, or it's idle.
STEADY_S = 1.0
PROCESSOR_S_MAX = 30
PATIENCE_S = 120
# Anyone who has a join code can make up students.
MADE_UP_STUDENTS = 500

_SIZE = PACKET_BYTES_MAX - 100
# JSON that's the largest in its own way: in bytes, as a text in Python, and as objects. Smaller ones pass more limits.
LARGEST = [
    b'"%b"' % (b"x" * _SIZE),
    b'"%b%b"' % (b"x" * _SIZE, "🙂".encode()),
    b'"%b\\ud83d\\ude42"' % (b"x" * (_SIZE // 4)),
    b"[%b0]" % (b'"ab",' * (_SIZE // 5)),
    b"[%b0]" % (b'{"a":0.5},' * 90_000),
    b'"%b"' % (b"x" * 15_000),
]
LONG_HEADERS = {f"X-{number}": "x" * 7_800 for number in range(8)}
CONNECT = b"40"
PONG = b"3"
WITH_ACCESS = "with access"
STUDENTS = f"made-up students {WITH_ACCESS}"
TOGETHER = "everything together"


class Outcome(NamedTuple):
    added_mb: float
    connections: int
    sent_mb: float
    hand_in_s: float
    visit_s: float
    problem: str


def event(name: str, /, **fields: object) -> bytes:
    return b"421" + json.dumps([name, fields]).encode()


def mixed(scripts: list[Script]) -> Script:
    return lambda number: scripts[number % len(scripts)](number // len(scripts))


def repeated(*parts: bytes) -> Script:
    return lambda _: cycle(parts)


def stalled(*parts: bytes) -> Script:
    return lambda _: iter(parts)


def endless(start: bytes, part: bytes) -> Script:
    return lambda _: chain([start], repeat(part))


def large_chapter(seed: int) -> dict[str, object]:
    """Return a megabyte: half of it in pictures, and half in texts that stay in memory."""
    rng = random.Random(seed)
    items: list[dict[str, object]] = []
    for number in range(5):
        png = base64.b64encode(b"\x89PNG\r\n\x1a\n" + rng.randbytes(74_000)).decode()
        picture = {"url": f"data:image/png;base64,{png}", "alt": "Noise"}
        items.append({"kind": "question", "title": f"Picture {number}", "picture": picture})
    items += [{"kind": "question", "title": f"Text {number}", "packed": "x" * 20_000} for number in range(22)]
    return chapter_of(*items)


def _settings_of_recipe() -> dict[str, str]:
    """Return the recipe's settings, without the site's name and folder."""
    lines = (ROOT / "docs/recipes/quorumscope.env").read_text().splitlines()
    settings = dict(line.split("=", 1) for line in lines if not line.startswith("#"))
    del settings["QUORUMSCOPE_SITE"], settings["QUORUMSCOPE_DATA"]
    return settings


class Target:
    """A site with a stranger's large room, a large class, one with made-up students, and an innocent class."""

    def __init__(self, folder: Path, command: str | None = None, async_mode: str = "eventlet") -> None:
        self._folder = folder
        self._command = command
        self._site = FullSite(folder)
        self._settings = {"PORT": self._site.settings["PORT"], "QUORUMSCOPE_ASYNC": async_mode}
        with self._server({}) as self.server:
            self._innocent = Assigned(self.server)
            # So many that the class isn't loaded in one step.
            self._students = cycle([self._innocent.known.join(f"Student {number}") for number in range(150)])
            self._packed = pack(structs.replace(ROOM, clock_us=1_000_000), full_log()[:40])
            with Raw(self.server) as raw:
                self._room = raw.ask("unpack", {"packed": self._packed})["room"]
            self._large = FullClass(self._site, self.server, {})
            for seed in range(29):
                self._large.known.ask("POST", "chapters", large_chapter(seed))
            known = Assigned(self.server).known
            self._made_up = [(known.id, known.join(f"Student {number}")) for number in range(MADE_UP_STUDENTS)]
        self.attacks = dict(chain(self._http(), self._frames(), self._packets(), self._routes(), self._with_tokens()))
        # What's deleted can't be attacked afterward.
        deleting = {name: self.attacks.pop(name) for name in sorted(self.attacks, reverse=True) if "DELETE" in name}
        of_strangers = [script for name, script in self.attacks.items() if WITH_ACCESS not in name]
        together = {TOGETHER: mixed(of_strangers), f"{TOGETHER}, {WITH_ACCESS}": mixed(list(self.attacks.values()))}
        self.attacks |= together | deleting

    def _server(self, settings: dict[str, str]) -> Server:
        data = self._folder / "data"
        server = Server(data, **self._settings | settings)
        if self._command:
            server.command = [self._command, "serve"]
            # Another version creates its own tables.
            data.mkdir(exist_ok=True)
            (data / "rooms.sqlite3").touch()
        return server

    # The attacks, each with its name

    def _http(self) -> Iterator[tuple[str, Script]]:
        yield "HTTP: nothing", stalled()
        yield "HTTP: half a head", stalled(head("GET", "/", LONG_HEADERS)[:-10])
        yield "HTTP: endless headers", endless(b"GET / HTTP/1.1\r\n", b"X: %b\r\n" % (b"x" * 60_000))
        yield "HTTP: idle", stalled(head("GET", "/healthz"))
        yield "HTTP: idle after long headers", stalled(head("GET", "/healthz", LONG_HEADERS))
        upload = head("POST", "/healthz", {"Content-Length": len(LARGEST[0])})
        yield "HTTP: idle after a body", stalled(upload, LARGEST[0])
        yield "HTTP: half a body", stalled(upload, LARGEST[0][:-1])
        for method in ("GET", "POST"):
            chunked = head(method, "/healthz", {"Transfer-Encoding": "chunked"})
            yield f"HTTP: {method} with an endless chunk size", endless(chunked, b"0" * 100_000)
            yield f"HTTP: {method} with tiny chunks", endless(chunked, b"2\r\nab\r\n" * 10_000)
        yield "HTTP: new polling sessions", repeated(head("GET", POLLING, LONG_HEADERS))
        yield "polling: half a message during an upgrade", self._upgrade_halfway
        yield (
            "HTTP: new WebSockets",
            stalled(head("GET", WEBSOCKET, UPGRADE | LONG_HEADERS), UNTIL_ANSWERED, frame(CONNECT)),
        )

    def _frames(self) -> Iterator[tuple[str, Script]]:
        for opcode in range(16):
            payload = b"x" * 125 if opcode >= 8 else b"4" + LARGEST[0]
            whole = frame(payload, 0x80 | opcode)
            fragment = frame(payload[:100_000], opcode)
            start = frame(b"4", 0x01)
            variants = [
                [whole],
                [whole[:-1], UNTIL_ANSWERED],
                [start, whole],
                [start, fragment],
                [fragment, frame(b"x", 0)],
            ]
            yield f"frame: opcode {opcode}", mixed([on_websocket(frame(CONNECT), *frames) for frames in variants])

    def _packets(self) -> Iterator[tuple[str, Script]]:
        for name, conversations in self._conversations():
            yield f"WebSocket: {name}", mixed([partial(self._by_websocket, packets) for packets in conversations])
            yield f"polling: {name}", mixed([partial(self._by_polling, packets) for packets in conversations])

    def _conversations(self) -> Iterator[tuple[str, list[list[bytes]]]]:
        """Yield lists of packets. The last one is repeated."""
        for kind in "01234567b":
            yield f"Engine.IO {kind}", [[CONNECT, kind.encode() + data] for data in (b"", *LARGEST)]
        for kind in "0123456":
            start = f"4{kind}".encode()
            packets = [start + b"/%b," % (b"x" * 1_000_000), start, *(start + b"1" + data for data in LARGEST)]
            yield f"Socket.IO {kind}", [[*before, packet] for packet in packets for before in ([], [CONNECT])]

        join = event("join", room=self._room)
        for name, request in REQUESTS.items():
            valid = [[CONNECT, join, event(name, **fields)] for fields in self._valid_requests(name)]
            field = (*request.__struct_fields__, "other")[0]
            invalid = [[CONNECT, b'421["%b",{"%b":%b}]' % (name.encode(), field.encode(), data)] for data in LARGEST]
            yield f"event {name}", 3 * valid + invalid

        yield "busy rooms", [[CONNECT, *_BUSY_ROOM, PONG]]
        enter = event("enter", token=self._large.known.token)
        keeping = {kind: fields for kind, fields in class_commands().items() if "link" not in kind}
        in_class = [event("class", command={"type": kind, **fields}) for kind, fields in keeping.items()]
        yield (
            f"commands of a class, {WITH_ACCESS}",
            [[CONNECT, enter], *[[CONNECT, enter, command] for command in in_class if b"delete" not in command]],
        )

    def _valid_requests(self, name: str) -> list[dict[str, object]]:
        if name == "enter":
            return [{"token": "wrong"}]
        values = {"room": self._room, "packed": self._packed, "at_us": 1_000_000, "running": True, "name": "x" * 40}
        values |= {"slug": "one-leader", "step": "order", "epoch": "x", "number": 1}
        values |= {"command": {"type": "compare", "settings": {"w": 1}}}
        required = [field.name for field in structs.fields(REQUESTS[name]) if field.required]
        return [{field: values[field] for field in required}]

    def _by_websocket(self, packets: list[bytes], number: int) -> Iterator[bytes]:
        return on_websocket(*map(_framed, packets))(number)

    def _by_polling(self, packets: list[bytes], number: int) -> Iterator[bytes]:
        """Open a session, and send to it. Every other client also asks for its packets, but doesn't read them."""
        path = f"{POLLING}&sid={self._sessions.pop() if self._sessions else 'none'}"
        for packet in chain(packets, repeat(packets[-1])):
            yield head("POST", path, {"Content-Length": len(packet)})
            yield packet
            if number % 2:
                yield head("GET", path)

    def _upgrade_halfway(self, number: int) -> Iterator[bytes]:
        """Use two connections for each session. One stalls in its upgrade, while the other sends pongs."""
        sid = self._sessions[number // 2 % len(self._sessions)] if self._sessions else "none"
        if number % 2:
            return repeat(head("POST", f"{POLLING}&sid={sid}", {"Content-Length": 1}) + b"3")
        return iter([head("GET", f"{WEBSOCKET}&sid={sid}", UPGRADE), UNTIL_ANSWERED, _HALF_A_MESSAGE])

    def _routes(self) -> Iterator[tuple[str, Script]]:
        large = self._large
        for route in sorted(self._site.routes()):
            method, rule = route.split(" ", 1)
            path = _LARGEST_FILES.get(rule) or large.path(route).replace("/chapters/c1", "/chapters/c2")
            bodies = [b""]
            if method == "POST":
                bodies = [json.dumps(large.body(route, "wrong")).encode(), *_LARGE_BODIES]
            paths = dict.fromkeys([path, path.replace(large.stage, self._room)])
            yield route, _requests(method, list(paths), "", bodies)
            if "<class_id>" in rule or large.stage in path:
                yield f"{route}, {WITH_ACCESS}", _requests(method, [path], large.token_for(route), bodies)

    def _with_tokens(self) -> Iterator[tuple[str, Script]]:
        """Yield the attacks of made-up students. Each sends as much as fits into their own allowances."""
        by_student = [_scripts_of_student(*student) for student in self._made_up]
        attacks = {name: mixed([scripts[name] for scripts in by_student]) for name in by_student[0]}
        attacks["all of that"] = mixed(list(attacks.values()))
        for name, script in attacks.items():
            yield f"{STUDENTS}: {name}", script

    # Run

    def run(self, name: str) -> Outcome:
        settings = _settings_of_recipe()
        if "/account" in name or "/lti" in name:
            settings |= {
                variable: value for variable, value in self._site.settings.items() if variable not in UNLIMITED
            }
        with self._server(settings) as self.server:
            assert call(self.server, "GET", "sandbox").status == 200
            added_mb_max = ADDED_WITH_ACCESS_MB_MAX if WITH_ACCESS in name else ADDED_MB_MAX
            before_mb = peak_megabytes(self.server)
            floods = []
            problem = ""
            for width in (FEW, MOST if name.startswith(("HTTP", STUDENTS, TOGETHER)) else MANY):
                self._sessions = self._open_sessions(width) if name.startswith(("polling", TOGETHER)) else []
                with Flood(self.server, self.attacks[name], width) as flood, ThreadPoolExecutor(2) as people:
                    floods.append(flood)
                    grows_slowly = TOGETHER in name or name.endswith("busy rooms")
                    steady_s = PROCESSOR_S_MAX if grows_slowly and width > FEW else STEADY_S
                    flood.run_until(_Watch(self.server, before_mb, steady_s).is_over)
                    hand_in = people.submit(_timed, partial(self._hand_in, needs_job=TOGETHER in name))
                    visit = people.submit(_timed, self._visit)
                    for done in (hand_in.done, visit.done):
                        flood.run_until(lambda done=done: done() or _is_far_over(self.server, before_mb))
                    added_mb = peak_megabytes(self.server) - before_mb
                    if added_mb > added_mb_max:
                        problem = "too much memory"
                        self.server.kill()
                    hand_in_s, problem_of_student = hand_in.result()
                    visit_s, problem_of_visitor = visit.result()
                    problem = problem or problem_of_student or problem_of_visitor
                if problem:
                    break
            self.server.kill()
        if "Traceback" in self.server.errors and not problem:
            problem = self.server.errors[self.server.errors.index("Traceback") :][:3_000]
        sent_mb = sum(flood.sent_bytes for flood in floods) / 1e6
        return Outcome(added_mb, sum(flood.opened for flood in floods), sent_mb, hand_in_s, visit_s, problem)

    def _open_sessions(self, count: int) -> list[str]:
        """Return the IDs of new polling sessions. That takes reading, so it comes before the attack."""
        answers = [call(self.server, "GET", POLLING) for _ in range(min(count, 1_000))]
        return [json.loads(answer.content[1:])["sid"] for answer in answers if answer.status == 200]

    def _visit(self) -> str:
        """Load a page from another address, and return what went wrong."""
        host = urlsplit(self.server.address).netloc
        with closing(HTTPConnection(host, timeout=PATIENCE_S, source_address=("127.0.0.2", 0))) as connection:
            try:
                connection.request("GET", "/sandbox")
                status = connection.getresponse().status
            except OSError as error:
                return f"no page: {error!r}"
        return "" if status == 200 else f"no page: {status}"

    def _hand_in(self, *, needs_job: bool) -> str:
        """Hand in something new, and return what went wrong."""
        code = {"type": "code", "source": f"# {time.time()}".ljust(CODE_MAX), "passes": True}
        key, proof = (ATTACK, BEST_ATTACK) if needs_job else (EXERCISE, code)
        try:
            path = f"/classes/{self._innocent.known.id}/assignments/{CHAPTER}/{key}"
            student = next(self._students)
            answer = self._site.send("POST", path, student, json={"proof": proof}, timeout=PATIENCE_S).json()
        except OSError as error:
            return f"no hand-in: {error!r}"
        return "" if answer.get("receipt") else f"no hand-in: {answer}"


_framed = lru_cache(maxsize=256)(frame)
_HALF_A_MESSAGE = frame(LARGEST[0], 0x01)
_LARGEST_FILES = {
    "/static/<version>/<path:filename>": "/static/old/essay/figures.json",
    "/docs/<path:path>": "/docs/search.json",
}
# A chapter is the only body that can contain any JSON.
_LARGE_BODIES = [b'{"items":[{"kind":"challenge","custom":{"a":%b}}]}' % data for data in LARGEST]


_BUSY_ROOM = [
    event("open"),
    event("command", command={"type": "set_speed", "speed": 1}),
    event("command", command={"type": "workload", "rate": 20_000, "keys": 100}),
]
_HALF_A_BODY = b"x" * (1_000_000)
_HALF_A_SMALL_MESSAGE = frame(b"x" * (int(MESSAGE.allowance) * 2 // 5), 0x01)


def _requests(method: str, paths: list[str], token: str, bodies: list[bytes]) -> Script:
    scripts = []
    for (path, body), encoding in zip(product(paths, bodies), cycle(["identity", "gzip", "br"]), strict=False):
        headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json", "Accept-Encoding": encoding}
        parts = [head(method, path, headers | {"Content-Length": len(body)}), body]
        scripts.append(repeated(*filter(None, parts)))
    return mixed(scripts)


def _scripts_of_student(class_id: str, token: str) -> dict[str, Script]:
    signed = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    enter = [head("GET", WEBSOCKET, UPGRADE), UNTIL_ANSWERED, frame(CONNECT), frame(event("enter", token=token))]
    # This names the student, but is refused. So the connection stays outside of the class, and can open any room.
    outside = [*enter[:-1], frame(event("enter", token=token, unknown=0))]
    path = f"/classes/{class_id}/assignments/{CHAPTER}/{ATTACK}"
    proof = json.dumps({"proof": BEST_ATTACK}).encode()
    return {
        "idle": stalled(*enter),
        "half a message": stalled(*enter, _HALF_A_SMALL_MESSAGE),
        "unread packets": stalled(*enter, *50 * enter[-1:]),
        "busy rooms": stalled(*outside, *map(_framed, _BUSY_ROOM)),
        "half a body": stalled(head("POST", path, signed | {"Content-Length": len(_HALF_A_BODY) + 1}), _HALF_A_BODY),
        "unread pages": repeated(head("GET", "/sandbox", signed)),
        "hand-ins": repeated(head("POST", path, signed | {"Content-Length": len(proof)}), proof),
    }


def _timed(attempt: Callable[[], str]) -> tuple[float, str]:
    began_s = time.monotonic()
    problem = attempt()
    return time.monotonic() - began_s, problem


def _is_far_over(server: Server, before_mb: float) -> bool:
    return peak_megabytes(server) - before_mb > 2 * ADDED_WITH_ACCESS_MB_MAX


class _Watch:
    """Says when an attack has done what it can. It counts processor time, so a busy computer doesn't matter."""

    def __init__(self, server: Server, before_mb: float, steady_s: float) -> None:
        self._server = server
        self._process = psutil.Process(server.pid)
        self._before_mb = self._peak_mb = before_mb
        self._steady_s = steady_s
        self._began_s = self._grew_s = self._worked_s = cpu_s(self._process)
        self._worked_at_s = time.monotonic()

    def is_over(self) -> bool:
        now_s = cpu_s(self._process)
        if peak_megabytes(self._server) > self._peak_mb + 1:
            self._peak_mb = peak_megabytes(self._server)
            self._grew_s = now_s
        if now_s > self._worked_s + 0.1:
            self._worked_s = now_s
            self._worked_at_s = time.monotonic()
        is_idle = time.monotonic() > self._worked_at_s + 1
        is_steady = now_s > self._grew_s + self._steady_s
        is_too_long = now_s > self._began_s + PROCESSOR_S_MAX
        return is_idle or is_steady or is_too_long or _is_far_over(self._server, self._before_mb)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("words", nargs="*", default=[""], help="only the attacks with one of these in their name")
    parser.add_argument("--command", help="another version's `quorumscope`")
    parser.add_argument("--async-mode", default="eventlet", choices=["eventlet", "gevent"])
    options = parser.parse_args()
    outcomes = []
    with tempfile.TemporaryDirectory() as folder:
        target = Target(Path(folder), options.command, options.async_mode)
        for name in target.attacks:
            if any(word in name for word in options.words):
                outcomes.append(outcome := target.run(name))
                sent = f"{outcome.connections:6} connections sent {outcome.sent_mb:5.0f} MB"
                waits = f"hand-in {outcome.hand_in_s:4.1f} s  visit {outcome.visit_s:4.1f} s"
                print(f"{outcome.added_mb:+5.0f} MB  {sent}  {waits}  {name}  {outcome.problem}", flush=True)
    failures = sum(bool(outcome.problem) for outcome in outcomes)
    print(f"{failures} of {len(outcomes)} attacks did harm. The worst added {max(outcomes).added_mb:.0f} MB.")
    sys.exit(failures > 0)


if __name__ == "__main__":
    main()
