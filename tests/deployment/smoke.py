"""Check an installed Quorumscope on any system: ``python -P tests/deployment/smoke.py [-k NAME]``.

This only needs the wheel and its dependencies, so it also runs where the other tests don't, such as on Windows.
"""

import csv
import io
import json
import os
import queue
import re
import signal
import socket
import subprocess
import sys
import sysconfig
import tempfile
import threading
import time
import unittest
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

import psutil
from simple_websocket import Client as WebSocket
from simple_websocket import ConnectionClosed

from engine import SCENARIOS, Simulation
from webapp import system
from webapp.server.jobs.pool import PROCESSOR_S_MAX

IS_WINDOWS = sys.platform == "win32"
QUORUMSCOPE = str(Path(sysconfig.get_path("scripts"), "quorumscope"))
# Their first lines have the digests from Linux.
TRANSCRIPTS = Path(__file__).parents[1] / "engine" / "scenarios"

WITHIN_S = 240
# A job that ends within this time hasn't reached one of its own limits.
BEFORE_LIMITS_S = PROCESSOR_S_MAX / 2
STUDENTS = 100
# A browser keeps this many connections open, besides its WebSocket.
CONNECTIONS_PER_BROWSER = 6

# A search with this protocol stays inside one call into C, so only another process can stop it.
ENDLESS_PROTOCOL = """
import itertools, os, pathlib
from quorumscope.protocol import ClientRPC, Protocol, register_protocol

@register_protocol
class Endless(Protocol):
    name = "endless"

    def node_roles(self, node):
        pathlib.Path(f"{os.getpid()}.pid").touch()
        sum(itertools.repeat(0))

    def client_role(self, client):
        return ClientRPC(client)
"""


def wait_until(holds: Callable[[], object], within_s: float = WITHIN_S) -> None:
    deadline_s = time.monotonic() + within_s
    while not holds():
        assert time.monotonic() < deadline_s, "it took too long"
        time.sleep(0.1)


def is_running(process: psutil.Process) -> bool:
    with suppress(psutil.NoSuchProcess):
        return process.is_running() and process.status() != psutil.STATUS_ZOMBIE
    return False


class Server:
    """``quorumscope serve`` in a folder, with the endless protocol."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.data = str(folder / "quorumscope-data")
        self._log = folder / "server.log"
        (folder / "endless.py").write_text(ENDLESS_PROTOCOL, encoding="utf-8")
        with self._log.open("wb") as log:
            self.process = subprocess.Popen(
                [QUORUMSCOPE, "serve", "--port", "0", "--protocol", "endless.py"],
                cwd=folder,
                env=os.environ | {"QUORUMSCOPE_DATA": self.data},
                stdout=subprocess.PIPE,
                stderr=log,
                creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0),
            )
        assert self.process.stdout
        address = re.search(rb"http://\S+:(\d+)", self.process.stdout.readline())
        assert address, self.log
        self.port = int(address[1])

    @property
    def log(self) -> str:
        return self._log.read_text(encoding="utf-8")

    @property
    def processes(self) -> list[psutil.Process]:
        """On Windows, launchers come before the server. Its workers come after it."""
        first = psutil.Process(self.process.pid)
        return [first, *first.children(recursive=True)]

    def send(self, path: str, body: object = None, token: str = "") -> HTTPConnection:
        connection = HTTPConnection("127.0.0.1", self.port, timeout=WITHIN_S)
        headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})
        connection.request("POST" if body else "GET", path, json.dumps(body) if body else None, headers)
        return connection

    def fetch(self, path: str, body: object = None, token: str = "") -> tuple[str, bytes]:
        """Return the type and the content of a successful answer."""
        with closing(self.send(path, body, token)) as connection:
            answer = connection.getresponse()
            content = answer.read()
        assert answer.status == 200, (path, answer.status, content)
        return answer.headers.get_content_type(), content

    def ask(self, path: str, body: object = None, token: str = "") -> Any:
        """Return the last line of an answer, which is JSON."""
        return json.loads(self.fetch(path, body, token)[1].splitlines()[-1])

    @contextmanager
    def endless_search(self) -> Iterator[tuple[HTTPConnection, psutil.Process]]:
        """Yield the connection that waits for the search, and the worker that runs it."""
        with closing(self.send("/search", {"space": {"settings": {"strategy": "endless"}}})) as connection:
            wait_until(lambda: any(self.folder.glob("*.pid")))
            [file] = self.folder.glob("*.pid")
            file.unlink()
            yield connection, psutil.Process(int(file.stem))

    def close(self) -> None:
        with self.process, suppress(psutil.NoSuchProcess):
            for process in self.processes:
                with suppress(psutil.NoSuchProcess):
                    process.kill()


class Person:
    """A Socket.IO connection in a class. ``latest`` has the last message of each kind."""

    def __init__(self, server: Server, token: str) -> None:
        self.latest: dict[str, Any] = {}
        self._answers: queue.Queue[Any] = queue.Queue()
        self._socket = WebSocket(f"ws://127.0.0.1:{server.port}/socket.io/?EIO=4&transport=websocket")
        threading.Thread(target=self._listen, daemon=True).start()
        self._socket.send("40")
        self._answers.get(timeout=WITHIN_S)
        self.do("enter", token=token)

    def do(self, event: str, **arguments: object) -> None:
        self._socket.send("421" + json.dumps([event, arguments]))
        [answer] = self._answers.get(timeout=WITHIN_S)
        assert answer["accepted"], answer

    def _listen(self) -> None:
        with suppress(ConnectionClosed, OSError):
            while packet := self._socket.receive():
                if packet == "2":
                    self._socket.send("3")
                elif packet.startswith("42"):
                    kind, message = json.loads(packet[2:])
                    self.latest[kind] = message
                elif answer := re.match("40|431", packet):
                    self._answers.put(json.loads(packet[answer.end() :]))
        self._answers.put([{"accepted": False, "error": "the connection was closed"}])

    def close(self) -> None:
        with suppress(OSError):
            self._socket.sock.shutdown(socket.SHUT_RDWR)


def new_folder() -> tempfile.TemporaryDirectory[str]:
    # A user's name can have spaces and any letters.
    return tempfile.TemporaryDirectory(" Zoë 李 #1", ignore_cleanup_errors=True)


class Smoke(unittest.TestCase):
    server: Server

    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(closing(Server(Path(cls.enterClassContext(new_folder())))))

    def setUp(self) -> None:
        self.folder = Path(self.enterContext(new_folder()))

    def tearDown(self) -> None:
        assert "Traceback" not in self.server.log, self.server.log

    def run_command(self, *arguments: str, code: int = 0, stdin: bytes = b"", **settings: str) -> bytes:
        """Run a command between pipes, and return its output. If it fails as expected, add its errors."""
        done = subprocess.run(
            [QUORUMSCOPE, *arguments],
            cwd=self.folder,
            env=os.environ | settings,
            input=stdin,
            capture_output=True,
            timeout=WITHIN_S,
            check=False,
        )
        assert done.returncode == code, (done.returncode, done.stdout[-2000:], done.stderr.decode())
        return done.stdout + done.stderr if code else done.stdout

    def test_a_class_loads_its_pages_and_votes(self) -> None:
        server = self.server
        for path in ("/", "/course", "/join", "/lab", "/docs/", "/sandbox"):
            kind, page = server.fetch(path)
            assert kind == "text/html"
        for suffix, expected in (("js", "text/javascript"), ("css", "text/css")):
            paths = re.findall(rf'"(/static/[^"]+\.{suffix})"', page.decode())
            assert {server.fetch(path)[0] for path in paths} == {expected}

        created = server.ask("/classes", {"title": "Quórum 仲裁"})
        home = f"/classes/{created['class_id']}"
        teacher = self.enterContext(closing(Person(server, created["token"])))
        teacher.do("class", command={"type": "go_to_item", "chapter": "replication", "place": 5})
        teacher.do("class", command={"type": "ask_question", "text": "Which value?"})
        wait_until(lambda: teacher.latest.get("class", {}).get("poll"))
        stage, number = teacher.latest["class"]["stage"], teacher.latest["class"]["poll"]["number"]

        def vote(place: int) -> None:
            for _ in range(CONNECTIONS_PER_BROWSER):
                self.enterContext(socket.create_connection(("127.0.0.1", server.port)))
            member = server.ask(f"{home}/members", {"code": created["code"], "name": f"Zoë {place}"})
            student = self.enterContext(closing(Person(server, member["token"])))
            student.do("join", room=stage)
            wait_until(lambda: "frame" in student.latest)
            student.do("class", command={"type": "vote", "number": number, "choice": place % 2})

        system.raise_file_limit(2 * STUDENTS * CONNECTIONS_PER_BROWSER)
        with ThreadPoolExecutor(10) as students:
            list(students.map(vote, range(STUDENTS)))
        teacher.do("class", command={"type": "advance_question", "phase": "running"})
        wait_until(lambda: teacher.latest["class"]["poll"]["phase"] != "voting")
        assert teacher.latest["class"]["poll"]["tally"]["counts"] == [STUDENTS // 2, STUDENTS // 2, 0, 0]

    def test_a_search_finds_a_counterexample(self) -> None:
        found = self.server.ask("/search", {"space": {"settings": {"w": 1, "r": 1}}})
        assert found["done"] and found["packed"], found

    def test_a_job_that_never_ends_is_stopped_while_others_run(self) -> None:
        with self.server.endless_search() as (connection, worker):
            assert worker.nice() == (psutil.BELOW_NORMAL_PRIORITY_CLASS if IS_WINDOWS else min(19, os.nice(0) + 10))
            assert self.server.ask("/scenarios/five-masters/history")
            assert is_running(worker)
            error = json.loads(connection.getresponse().read().splitlines()[-1])["error"]
        assert error["code"] == "took_too_long", error
        wait_until(lambda: not is_running(worker))

    def test_a_job_ends_when_its_visitor_leaves(self) -> None:
        with self.server.endless_search() as (connection, worker):
            connection.close()
            wait_until(lambda: not is_running(worker), BEFORE_LIMITS_S)

    @unittest.skipIf(sys.platform == "darwin", "there, it runs until its processor time is used up")
    def test_a_job_ends_when_its_server_is_killed(self) -> None:
        with closing(Server(self.folder)) as server, server.endless_search() as (_, worker):
            self.addCleanup(lambda: is_running(worker) and worker.kill())
            worker.parent().kill()
            wait_until(lambda: not is_running(worker), BEFORE_LIMITS_S)

    def test_the_limits_that_doctor_promises_hold(self) -> None:
        # On Windows, it can't check who can read a folder outside the user's own.
        is_unknown = IS_WINDOWS and not Path(self.server.data).resolve().is_relative_to(Path.home().resolve())
        settings = {"PORT": str(self.server.port), "QUORUMSCOPE_DATA": self.server.data}
        findings = self.run_command("doctor", code=3 if is_unknown else 0, **settings).decode()
        assert not IS_WINDOWS or not re.search("chmod|systemd|as root", findings), findings
        assert ("Run a public site on Linux" in findings) == (sys.platform != "linux")
        unenforced = "".join(re.findall("can't limit .* of a calculation", findings))

        def exit_code(code: str) -> int:
            command = [sys.executable, "-P", "-c", f"from webapp import system; import time; {code}"]
            return subprocess.run(command, capture_output=True, timeout=WITHIN_S, check=False).returncode

        assert (exit_code("system.limit_memory(200); bytearray(300_000_000)") == 0) == ("memory" in unenforced)
        # Windows only checks every few seconds.
        seconds = 3 if "processor time" in unenforced else 60
        code = exit_code(f"system.limit_processor_time(1)\nwhile time.process_time() < {seconds}: sum(range(10**6))")
        assert code in ((0,) if "processor time" in unenforced else system.OUT_OF_PROCESSOR_TIME)

    def test_a_second_server_cannot_take_the_port(self) -> None:
        port = str(self.server.port)
        # macOS lets two servers have a port, on different addresses.
        for arguments in ([],) if sys.platform == "darwin" else ([], ["--share"]):
            assert b"the port is in use" in self.run_command("serve", "--port", port, *arguments, code=2)

    def test_the_server_stops_on_a_signal(self) -> None:
        server = self.enterContext(closing(Server(self.folder)))
        assert server.ask("/scenarios/five-masters/history")
        processes = server.processes
        try:
            server.process.send_signal(getattr(signal, "CTRL_BREAK_EVENT", signal.SIGINT))
        except OSError as error:
            # ERROR_INVALID_HANDLE from Windows, or ERROR_INVALID_ACCESS from Wine.
            if getattr(error, "winerror", None) in (6, 12):
                self.skipTest("there's no console to send Ctrl+Break")
            raise
        wait_until(lambda: not any(map(is_running, processes)))
        assert "info stopped" in server.log and "Traceback" not in server.log, server.log

    def test_a_lab_file_is_checked_into_a_pipe(self) -> None:
        solution = self.run_command("lab", "solution", "1")
        (self.folder / "李.py").write_bytes(solution)
        self.run_command("lab", "start", "1", "Zoë.py")
        output = self.run_command("lab", "check", "Zoë.py", code=1).decode()
        assert "✓" in output and "\r" not in output, output

        table = self.run_command("lab", "check", ".", "--csv", code=1).decode()
        results = {row["file"]: row["result"] for row in csv.DictReader(io.StringIO(table))}
        assert results == {"Zoë.py": "violated", "李.py": "ok"}

        (self.folder / "endless.py").write_bytes(solution + b"\nsum(range(10**18))\n")
        assert b",unknown," in self.run_command("lab", "check", "endless.py", "--csv", "--seconds", "5", code=3)

    def test_a_backup_is_restored(self) -> None:
        created = self.server.ask("/classes", {"title": "Quórum 仲裁"})
        (self.folder / "site.gz").touch()
        self.run_command("backup", "site.gz", "--force", QUORUMSCOPE_DATA=self.server.data)
        self.run_command("restore", "site.gz", QUORUMSCOPE_DATA="from file")
        piped = self.run_command("backup", "-", QUORUMSCOPE_DATA="from file")
        self.run_command("restore", "-", stdin=piped, QUORUMSCOPE_DATA="from pipe")
        shown = self.run_command("classes", "show", "--", created["class_id"], QUORUMSCOPE_DATA="from pipe")
        assert "Quórum 仲裁" in shown.decode(), shown

    def test_a_reader_can_leave_early(self) -> None:
        command = [QUORUMSCOPE, "run", "sleeping-node"]
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
            assert process.stdout and process.stderr
            process.stdout.close()
            assert process.stderr.read() == b""

    def test_the_scenarios_have_the_same_digests_as_on_linux(self) -> None:
        for name, scenario in SCENARIOS.items():
            simulation = Simulation(scenario, 1)
            simulation.run_until(scenario.ends_us)
            first_line = (TRANSCRIPTS / f"{name}.txt").read_text(encoding="utf-8").partition("\n")[0]
            assert first_line.endswith(f"digest {simulation.digest()}"), name


if __name__ == "__main__":
    # On a slow computer, the first students' connections would be closed before the last ones come.
    os.environ["QUORUMSCOPE_REQUEST_TIMEOUT"] = "0"
    unittest.main(verbosity=2)
