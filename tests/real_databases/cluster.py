"""What real clusters have in common: processes on loopback that crash with SIGKILL, and freeze with SIGSTOP."""

import http.client
import os
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Mapping
from contextlib import ExitStack, closing
from pathlib import Path
from typing import NamedTuple

from engine.model.commands import Crash, Delete, Freeze, Read, Restart, Thaw, Write
from tests.real_databases.stories import Action
from tests.support.services import START_WITHIN_S, Service
from tools.programs import program

# How long nodes wait for each other. Only a frozen one should take this long, even on a busy machine.
TIMEOUT_S = 8


class Reply(NamedTuple):
    status: int
    text: str
    headers: http.client.HTTPMessage


def call(
    port: int,
    method: str,
    path: str,
    body: str = "",
    headers: Mapping[str, str] | None = None,
    within_s: float = START_WITHIN_S,
) -> Reply:
    with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=within_s)) as connection:
        connection.request(method, path, body, headers or {})
        reply = connection.getresponse()
        return Reply(reply.status, reply.read().decode(), reply.headers)


def eventually(holds: Callable[[], bool], within_s: float = START_WITHIN_S) -> bool:
    deadline = time.monotonic() + within_s
    while not holds():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.1)
    return True


def run(*command: str, within_s: float = START_WITHIN_S) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=within_s)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


class Process(Service):
    def __init__(self, folder: Path, port: int, command: list[str]) -> None:
        super().__init__(folder)
        self.port, self._command = port, command

    def command(self) -> list[str]:
        # Even if the tests are killed, no node stays behind.
        return [program("setpriv"), "--pdeathsig", "KILL", *self._command]


class RealCluster(ExitStack):
    """A database with one key. Its processes end with the ``with`` block."""

    def __init__(self, executable: str, folder: Path, nodes: int) -> None:
        super().__init__()
        self.executable, self.folder = executable, folder
        self.nodes = [f"n{number + 1}" for number in range(nodes)]
        self.up = set(self.nodes)
        self.processes: dict[str, Process] = {}

    def start(self) -> None:
        raise NotImplementedError

    def request(self, method: str, value: str = "", r: int | None = None) -> Reply:
        """Send a client's request for the key."""
        raise NotImplementedError

    def disk(self, node: str) -> str:
        """Return what one node has stored, without causing a repair."""
        raise NotImplementedError

    def maintain(self, command: Action) -> None:
        """Run a command that's neither an operation nor a fault."""
        raise NotImplementedError

    def may_have_repaired_itself(self) -> bool:
        return False

    def crash(self, node: str) -> None:
        self.processes[node].kill()
        self.up.remove(node)

    def restart(self, node: str) -> None:
        self.processes[node].start()
        self.up.add(node)

    def apply(self, command: Action) -> str | None:
        """Run a command. If it's an operation, return the client's answer."""
        match command:
            case Delete():
                return _answer(self.request("DELETE"), "ok")
            case Write():
                return _answer(self.request("PUT", command.value), "ok")
            case Read():
                reply = self.request("GET", r=command.r)
                return _answer(reply, reply.text or "empty")
            case Crash():
                self.crash(command.node)
            case Restart():
                self.restart(command.node)
            case Freeze():
                os.kill(self.processes[command.node].pid, signal.SIGSTOP)
                os.waitpid(self.processes[command.node].pid, os.WUNTRACED)
                self.up.remove(command.node)
            case Thaw():
                os.kill(self.processes[command.node].pid, signal.SIGCONT)
                self.up.add(command.node)
            case _:
                self.maintain(command)
        return None

    def disks(self) -> list[str]:
        return [self.disk(node) if node in self.up else "." for node in self.nodes]

    def add_process(self, name: str, command: list[str]) -> None:
        self.processes[name] = Process(self.folder / name, self.reserve_port(), command)
        self.callback(self.processes[name].kill)

    def reserve_port(self) -> int:
        """Return a port that no other test gets, even while its node is down."""
        holder = self.enter_context(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        return int(holder.getsockname()[1])


def _answer(reply: Reply, success: str) -> str:
    return success if reply.status < 300 else {404: "nothing", 503: "error"}.get(reply.status, f"HTTP {reply.status}")
