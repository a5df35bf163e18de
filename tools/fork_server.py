"""Start the server in a tenth of a second.

Nine tenths of a start are imports. This process does them once, and becomes a new server with each ``fork``. Everything
that a server does after its imports, it does as usual. Only in a test, it doesn't pick random seeds.

``python -m tools.fork_server`` reads requests from the socket at stdin, and ends with it.
"""

import atexit
import gc
import json
import os
import secrets
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from contextlib import suppress
from importlib import import_module

# These must be the original functions. The imports below replace some of them with green ones.
from os import _exit, fork, pipe, waitpid, waitstatus_to_exitcode, write
from pathlib import Path
from random import Random
from select import select
from typing import IO, cast

from tools import ROOT

# In the order in which the server imports them.
MODULES = ("webapp.server.transport.eventlet_backend", "webapp.app", "webapp.server.lifecycle", "webapp.cli.serve")
# On macOS, a process that has used the system's libraries can crash after a fork. There, servers start the usual way.
CAN_FORK = sys.platform == "linux"
_REQUEST_BYTES_MAX = 1 << 20


class Preloaded:
    """A process that has imported everything, and waits to be forked."""

    def __init__(self) -> None:
        self._socket, child_socket = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        with child_socket:
            self._process = subprocess.Popen(
                [sys.executable, "-m", "tools.fork_server"],
                stdin=child_socket.fileno(),
                cwd=ROOT,
                start_new_session=True,
            )

    def serve(self, environment: dict[str, str]) -> Forked:
        """Start ``quorumscope serve`` with this environment."""
        return Forked(self._socket, environment)

    def close(self) -> None:
        self._socket.close()
        self._process.wait()


class Forked:
    """A server process, with the part of ``subprocess.Popen`` that the tests need."""

    def __init__(self, preloaded: socket.socket, environment: dict[str, str]) -> None:
        out, child_out = os.pipe()
        err, child_err = os.pipe()
        self._status, child_status = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        child_files = (child_out, child_err, child_status.detach())
        try:
            socket.send_fds(preloaded, [json.dumps([str(Path.cwd()), environment]).encode()], child_files)
        finally:
            for file in child_files:
                os.close(file)
        self.stdout: IO[str] = os.fdopen(out, encoding="utf-8")
        self.stderr: IO[str] = os.fdopen(err, encoding="utf-8")
        self.pid = int(self._status.recv(16))
        self.returncode: int | None = None

    def poll(self) -> int | None:
        try:
            return self.wait(0)
        except subprocess.TimeoutExpired:
            return None

    def wait(self, timeout: float | None = None) -> int:
        if self.returncode is None:
            self._status.settimeout(timeout)
            try:
                self.returncode = int(self._status.recv(16))
            except BlockingIOError, TimeoutError:
                raise subprocess.TimeoutExpired("quorumscope serve", timeout or 0) from None
            self._status.close()
        return self.returncode

    def send_signal(self, number: signal.Signals) -> None:
        if self.poll() is None:
            os.kill(self.pid, number)


def main() -> None:
    requests = socket.socket(fileno=os.dup(0))
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.environ["EVENTLET_NO_GREENDNS"] = "yes"
    for module in MODULES:
        import_module(module)
    import_module("webapp.lessons.lesson").built_in()
    # Read the scripts of the most common page only once.
    assets = import_module("webapp.server.http.static_files").assets
    script = "js/sandbox/sandbox_page.js"
    assets.modules(script)
    assets.code_prefixes(script)
    assets.code_prefixes(script, at_start=True)
    # Translate each template only once, not in each server.
    templates = tempfile.mkdtemp()
    cache = import_module("jinja2").FileSystemBytecodeCache(templates)
    import_module("flask").Flask.jinja_options = {"bytecode_cache": cache}
    # Servers don't need to search for garbage among these modules.
    gc.collect()
    gc.freeze()
    # The kernel forgets the watchers below when they end.
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    while True:
        request, files, _, _ = socket.recv_fds(requests, _REQUEST_BYTES_MAX, 3)
        if not request:
            shutil.rmtree(templates)
            return
        if fork() == 0:
            requests.close()
            _watch(json.loads(request), *files)
        for file in files:
            os.close(file)


def _watch(request: tuple[str, dict[str, str]], out: int, err: int, status: int) -> None:
    """Fork the server, and report its process ID and then its exit code."""
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    # The server has the only other end of this pipe, so it becomes readable when the server ends.
    ended, running = pipe()
    if pid := fork():
        os.close(running)
        os.close(out)
        os.close(err)
        write(status, b"%d" % pid)
        # The status socket has something to read only if the tests have ended without stopping the server.
        select([ended, status], [], [])
        os.kill(pid, signal.SIGKILL)
        with suppress(BrokenPipeError):
            write(status, b"%d" % waitstatus_to_exitcode(waitpid(pid, 0)[1]))
        _exit(0)
    os.close(status)
    _become_server(request, out, err)


def _become_server(request: tuple[str, dict[str, str]], out: int, err: int) -> None:
    """Run ``quorumscope serve`` in this process, with the request's folder and environment, and these outputs."""
    os.setsid()
    os.dup2(out, 1)
    os.dup2(err, 2)
    os.close(out)
    os.close(err)
    folder, environment = request
    os.chdir(folder)
    os.environ.clear()
    os.environ.update(environment)
    if "PYTEST_CURRENT_TEST" in environment:
        # Tests share a server in any order. So all its rooms and questions get the same seed, not the next of a series.
        secrets.randbits = lambda bits: Random(1).getrandbits(bits)  # type: ignore[assignment]
    # The hub's epoll object belongs to the parent. This makes a new one.
    from eventlet import hubs

    hubs.use_hub(type(hubs.get_hub()))
    from webapp.cli import main as quorumscope

    try:
        quorumscope(["serve"])
    except SystemExit as end:
        # Python still waits for the server's threads. But it doesn't free each object, which takes as long as a start.
        atexit.register(_exit, cast(int, end.code))
        raise


if __name__ == "__main__":
    main()
