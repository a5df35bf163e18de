"""Search for the input that keeps a real server from everyone else for longest.

For each kind of step, it keeps the input in which that was slowest, and then changes and combines those. The cases of
one worker continue each other's search. To try an input again, pass its file: ``python -m tests.fuzz.stalls FILE``.
"""

import os
import random
import re
import signal
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from itertools import islice
from pathlib import Path
from typing import Any, NamedTuple

import msgspec
import requests
import websocket
from msgspec import structs

from engine import ENGINE_VERSION
from engine.model.outcomes import Refused
from tests.fuzz import timed_server
from tests.fuzz.slow_inputs import Input, InputMaker, Step, numbered
from tests.support.clients import Raw
from tests.support.project import ROOT
from tests.support.routes import FOR_STUDENTS, FullClass, FullSite
from tests.support.server import ANSWER_WITHIN_S, Server
from webapp.runs.commands import COMMAND_DECODER
from webapp.runs.replay import pack
from webapp.runs.run import WORK_MAX, Run
from webapp.runs.scenarios import SCRIPT_MAX
from webapp.store.log_store import NOBODY, RoomRow

STALL_S = 0.1
CASE_S = 40
# A step isn't repeated for longer than this, and a job isn't awaited for longer than a few times that.
STEP_S = 0.7
INPUT_S = 8
WAIT_S = 0.3
# A step isn't repeated after this many refusals in a row.
REFUSALS_MAX = 3
# A busy machine can make anything slow once. A stall counts if it happens again in one of these further tries.
RERUNS = 2
NEW_INPUT_CHANCE = 0.4
# An input fades by this factor each time it's used. It may only have been slow because it was the first of its kind.
FADING = 0.7
# For a server that doesn't answer: how long it gets to say where it is, and how many of its calls to show.
STACK_WITHIN_S = 10
STACK_LINES_MAX = 10

FINDINGS = ROOT / "dist" / "stalls"

# Whatever an input does, the room's clock runs afterward, and someone else comes to watch.
_ENDING = (
    Step("command", {"command": {"type": "set_speed", "speed": 1}}),
    Step("command", {"command": {"type": "run"}}),
    Step("wait"),
    Step("join", {"room": "<room>"}),
)
_LESSON_PAGES = (Step("GET /lessons/<slug>"), Step("lesson", {"slug": "<slug>", "step": "guess"}))


class Stretch(NamedTuple):
    """How long the server ran without a switch, in which code, and during which step."""

    seconds: float
    place: str
    step: str


# By the step that was slowest.
_slowest: dict[str, tuple[Stretch, Input]] = {}


class Target:
    """A server with all features and a class, and the connections of the current input."""

    def __init__(self, site: FullSite, server: Server) -> None:
        self._site = site
        self._server = server
        self._session = site.sign_up("Tess")
        self._open_class()
        self._room = self._packed = ""
        self._sender: Raw | None = None
        self._in_class = self._has_new_lesson = False
        self.examples = {route: self._class.body(route, "<token>") for route in sorted(site.routes())}

    def _open_class(self) -> None:
        self._class = FullClass(self._site, self._server, self._session)
        self._students = [self._class.student]

    def measure(self, tried: Input) -> list[Stretch]:
        """Send an input, and return the longest stretch of each step."""
        # An earlier input may have deleted the class, or ended the teacher's access.
        if self._class.known.call("GET").status != 200:
            self._open_class()
        self._in_class = tried.in_class
        self._has_new_lesson = False
        self._packed = link_of(tried)
        self._room = self._class.stage
        self._take("")
        steps = [Step("open", {}), Step("unpack", {"packed": "<packed>"})]
        steps += [step for step in tried.steps if step.way == "socket"]
        until_s = time.monotonic() + INPUT_S
        stretches = [self._measure_step(step) for step in steps if time.monotonic() < until_s]
        stretches += map(self._measure_step, _ENDING)
        if self._has_new_lesson:
            stretches += map(self._measure_step, _LESSON_PAGES)
        self.disconnect()
        return stretches

    def _measure_step(self, step: Step) -> Stretch:
        until_s = time.monotonic() + STEP_S
        refusals = 0
        for number in range(step.times):
            refusals = 0 if self._send(step, number) else refusals + 1
            if refusals == REFUSALS_MAX or time.monotonic() > until_s:
                break
        return self._take(step.name)

    def _take(self, step: str) -> Stretch:
        try:
            return Stretch(**self._site.send("GET", timed_server.ROUTE, timeout=ANSWER_WITHIN_S).json(), step=step)
        except requests.Timeout:
            raise AssertionError(f"The server doesn't answer after {step!r}.\n{self._whereabouts()}") from None

    def _whereabouts(self) -> str:
        """Return what the server is running, and where its other tasks are waiting."""
        if not hasattr(signal, "SIGUSR1"):
            return ""
        start = len(self._server.errors)
        os.kill(self._server.pid, signal.SIGUSR1)
        until_s = time.monotonic() + STACK_WITHIN_S
        while timed_server.END_OF_TASKS not in self._server.errors[start:] and time.monotonic() < until_s:
            time.sleep(0.05)
        lines = self._server.errors[start:].splitlines()
        running = [line for line in lines if line.startswith("  File ")]
        return "\n".join([*running[:STACK_LINES_MAX], *(line for line in lines if " waiting in " in line)])

    def _send(self, step: Step, number: int) -> bool:
        """Send a step once, and return True if it's accepted."""
        if step.action == "wait":
            time.sleep(WAIT_S)
            return True
        value = self._filled(step.value, number)
        if " " in step.action:
            return self._request(step, value, number)
        if step.action == "class":
            return self._request(structs.replace(step, action="POST /classes/<class_id>/commands"), value, number)
        try:
            answer = self._ask(step.action, value)
        except websocket.WebSocketException, OSError:
            # The server closes a connection that sends too much.
            self.disconnect()
            return False
        self._room = answer.get("room", self._room)
        return bool(answer["accepted"])

    def _filled(self, value: Any, number: int) -> Any:
        known = self._class.known
        names = {"room": self._room, "packed": self._packed, "token": known.token, "code": known.code}
        names |= {"member": f"m{number + 1}", "chapter": "c1", "slug": self._class.slug}
        text = numbered(msgspec.json.encode(value).decode(), number)
        return msgspec.json.decode(re.sub(f'"<({"|".join(names)})>"', lambda name: f'"{names[name[1]]}"', text))

    def _ask(self, event: str, value: Any) -> Any:
        if event == "join":
            with self._connect() as viewer:
                return viewer.ask(event, value)
        self._sender = self._sender or self._connect()
        answer = self._sender.ask(event, value)
        frames = [news[1] for news in self._sender.events if news[0] == "frame"]
        self._sender.events.clear()
        if frames:
            # Otherwise, the server would soon stop sending them.
            self._sender.ask("seen", {name: frames[-1][name] for name in ("epoch", "number")})
        return answer

    def _connect(self) -> Raw:
        connection = Raw(self._server)
        if self._in_class:
            connection.ask("enter", {"token": self._class.known.token})
        return connection

    def disconnect(self) -> None:
        if self._sender:
            self._sender.close()
        self._sender = None

    def _request(self, step: Step, body: Any, number: int) -> bool:
        method, rule = step.action.split(" ", 1)
        is_students = {step.action, step.name.removeprefix("class ")} & FOR_STUDENTS or _is_for_students(body)
        token = self._students[number % len(self._students)] if is_students else self._class.known.token
        path = self._class.path(f"{method} {re.sub('<(room|room_id|run_id)>', self._room, rule)}")
        options: dict[str, Any] = {"data": body.encode()} if isinstance(body, str) else {"json": body}
        options |= {"params": self._filled(step.query, number), "timeout": 4 * STEP_S, "cookies": self._session}
        try:
            answer = self._site.send(method, path, "" if step.is_stranger else token, **options)
        except requests.RequestException:
            return False
        if answer.ok and rule.endswith("/members"):
            self._students += filter(None, [answer.json().get("token")])
        if answer.ok and rule.endswith("<chapter_id>"):
            self._class.slug = self._class.known.ask("GET", "chapters/c1")["items"][-1].get("name", "")
            self._has_new_lesson = True
        return answer.ok


def _is_for_students(body: Any) -> bool:
    command = body.get("command") if isinstance(body, dict) else None
    return isinstance(command, dict) and command.get("type") in FOR_STUDENTS


def link_of(tried: Input) -> str:
    """Pack an input's scenario, and the commands of its script and its log. Leave out those that a room refuses."""
    scenario = tried.scenario
    if isinstance(scenario, dict):
        # All repetitions of a large command wouldn't fit into memory.
        commands = islice(_commands(tried, "script"), SCRIPT_MAX)
        script = [{"at_us": at_us, "command": command} for at_us, command in commands]
        scenario = msgspec.json.encode({"script": script} | scenario).decode()
    row = RoomRow("link", ENGINE_VERSION, scenario, 1)
    entries = []
    with suppress(Refused):
        run = Run(row)
        until_s = time.monotonic() + 2 * STEP_S
        for at_us, command in _commands(tried, "log"):
            if any(run.work > WORK_MAX / 2 or time.monotonic() > until_s for _ in run.advance(max(at_us, run.now_us))):
                break
            with suppress(Refused, msgspec.ValidationError):
                entries.append(run.apply(NOBODY, COMMAND_DECODER.decode(msgspec.json.encode(command))))
            run.drain()
    return pack(row, entries) or ""


def _commands(tried: Input, way: str) -> Iterator[tuple[int, Any]]:
    at_us = 0
    for step in tried.steps:
        for number in range(step.times if step.way == way else 0):
            yield at_us, msgspec.json.decode(numbered(msgspec.json.encode(step.value["command"]).decode(), number))
            at_us += step.gap_us


@contextmanager
def target() -> Iterator[Target]:
    with tempfile.TemporaryDirectory() as folder:
        site = FullSite(Path(folder))
        server = Server(Path(folder) / "data", PYTHONPATH=str(ROOT), **site.settings)
        server.command = [sys.executable, "-m", timed_server.__name__]
        server.start()
        try:
            yield Target(site, server)
        finally:
            server.kill()
        assert "Traceback" not in server.errors, server.errors[server.errors.find("Traceback") :][:3_000]


def search(target: Target, seed: int, seconds: float) -> Iterator[tuple[Stretch, Input]]:
    """Yield each input that stalls the server."""
    maker = InputMaker(seed, target.examples)
    until_s = time.monotonic() + seconds
    while time.monotonic() < until_s:
        if not _slowest or maker.rng.random() < NEW_INPUT_CHANCE:
            tried = maker.input()
        else:
            tried = maker.changed(_pick(maker.rng), _pick(maker.rng))
        # Inputs depend on earlier cases, so a seed can't repeat one that hangs. This file can.
        unfinished = _save(tried, f"{seed}-unfinished")
        stretches = _confirmed(target, tried)
        unfinished.unlink()
        if max(stretches).seconds > STALL_S:
            yield max(stretches), tried
            continue
        for stretch in stretches:
            if stretch.step not in _slowest or stretch > _slowest[stretch.step][0]:
                _slowest[stretch.step] = stretch, tried


def _save(tried: Input, name: str) -> Path:
    FINDINGS.mkdir(parents=True, exist_ok=True)
    file = FINDINGS / f"{name}.json"
    file.write_bytes(msgspec.json.encode(tried))
    return file


def _pick(rng: random.Random) -> Input:
    """Return one of the inputs that were kept, most likely a very slow one."""
    (step,) = rng.choices(list(_slowest), [stretch.seconds**2 for stretch, _ in _slowest.values()])
    stretch, kept = _slowest[step]
    _slowest[step] = stretch._replace(seconds=FADING * stretch.seconds), kept
    return kept


def _confirmed(target: Target, tried: Input) -> list[Stretch]:
    """Return an input's stretches. They only have a stall if that has happened twice."""
    stretches = target.measure(tried)
    if max(stretches).seconds > STALL_S:
        for _ in range(RERUNS):
            stretches = target.measure(tried)
            if max(stretches).seconds > STALL_S:
                break
    return stretches


def stalls(seed: int) -> list[str]:
    problems = []
    with target() as server:
        for stretch, tried in search(server, seed, CASE_S):
            file = _save(tried, f"{seed}-{len(problems)}")
            problems.append(f"{_described(stretch)}\nTo repeat it: .venv/bin/python -m tests.fuzz.stalls {file}")
    return problems


def _described(stretch: Stretch) -> str:
    return f"{stretch.step} holds the server for {stretch.seconds:.3f} s, mostly in {stretch.place}."


if __name__ == "__main__":
    with target() as started:
        for name in sys.argv[1:]:
            print(_described(max(started.measure(msgspec.json.decode(Path(name).read_bytes(), type=Input)))))
