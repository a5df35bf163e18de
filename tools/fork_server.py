"""Start the server, or a process for its jobs, in a tenth of the usual time.

Nine tenths of a start are imports. This process does them once, and becomes a new server or job process with each
``fork``. Everything that those do after their imports, they do as usual. In a test, servers pick no random seeds.

``python -m tools.fork_server server`` (or ``jobs``) reads requests from the socket at stdin, and ends with it.
"""

import atexit
import functools
import gc
import json
import math
import os
import secrets
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from importlib import import_module

# These must be the original functions. The server's imports replace some of them with green ones.
from os import _exit, fork, pipe, waitpid, waitstatus_to_exitcode, write
from pathlib import Path
from random import Random
from select import select
from typing import IO, Any, cast

from tools import ROOT

# In the order in which the server imports them.
SERVER_MODULES = (
    "webapp.server.transport.eventlet_backend",
    "webapp.app",
    "webapp.server.lifecycle",
    "webapp.cli.serve",
)
WORKER = "webapp.server.jobs.worker"
JOB_MODULES = (WORKER, *(f"webapp.{name}.jobs" for name in ("runs", "classroom", "challenges", "histories", "player")))
# On macOS, a process that has used the system's libraries can crash after a fork. There, all start the usual way.
CAN_FORK = sys.platform == "linux"
_REQUEST_BYTES_MAX = 1 << 20
_FILES_MAX = 5


class Forked:
    """A process, with the part of ``subprocess.Popen`` that the tests and the server's pool need."""

    stdin: IO[Any] | None = None
    stdout: IO[Any] | None = None
    stderr: IO[Any] | None = None

    def __init__(self, status: socket.socket) -> None:
        self._status = status
        self.pid = int(status.recv(16))
        status.setblocking(False)

    def poll(self) -> int | None:
        try:
            # The exit code stays in the socket, because several threads may ask for it.
            return int(self._status.recv(16, socket.MSG_PEEK))
        except BlockingIOError:
            return None

    def wait(self, timeout: float | None = None) -> int:
        give_up_s = math.inf if timeout is None else time.monotonic() + timeout
        while (code := self.poll()) is None:
            if time.monotonic() > give_up_s:
                raise subprocess.TimeoutExpired(f"process {self.pid}", timeout or 0)
            time.sleep(0.005)
        return code

    def send_signal(self, number: signal.Signals) -> None:
        if self.poll() is None:
            with suppress(ProcessLookupError):
                os.kill(self.pid, number)

    def kill(self) -> None:
        self.send_signal(signal.SIGKILL)

    def __del__(self) -> None:
        self._status.close()


class Preloaded:
    """A process that has imported everything for a ``server`` or for ``jobs``, and waits to be forked."""

    def __init__(self, kind: str) -> None:
        self._socket, child_socket = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        with child_socket:
            self._process = subprocess.Popen(
                [sys.executable, "-m", "tools.fork_server", kind],
                stdin=child_socket.fileno(),
                cwd=ROOT,
                # The pool sets this for its processes, and only a start reads it.
                env=os.environ | ({"MALLOC_ARENA_MAX": "1"} if kind == "jobs" else {}),
                start_new_session=True,
            )

    def serve(self, environment: Mapping[str, str]) -> Forked:
        """Start ``quorumscope serve`` with this environment."""
        out, child_out = os.pipe()
        err, child_err = os.pipe()
        server = self._fork(environment, [], [child_out, child_err])
        server.stdout = os.fdopen(out, encoding="utf-8")
        server.stderr = os.fdopen(err, encoding="utf-8")
        return server

    def start_worker(self, environment: Mapping[str, str], limits: Sequence[str], lifeline: int) -> Forked:
        """Start a process for jobs. It isn't our child, so it gets a name that says whose it is."""
        child_in, into = os.pipe()
        out, child_out = os.pipe()
        arguments = [worker_name(os.getpid()), *limits]
        worker = self._fork(environment, arguments, [child_in, child_out, os.dup(2), os.dup(lifeline)])
        worker.stdin = os.fdopen(into, "wb")
        worker.stdout = os.fdopen(out, "rb")
        return worker

    def _fork(self, environment: Mapping[str, str], arguments: list[str], files: list[int]) -> Forked:
        """Hand the files over to a new process."""
        status, child_status = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        files = [child_status.detach(), *files]
        request = json.dumps([str(Path.cwd()), dict(environment), arguments])
        try:
            socket.send_fds(self._socket, [request.encode()], files)
        finally:
            for file in files:
                os.close(file)
        return Forked(status)

    def close(self) -> None:
        self._socket.close()
        self._process.wait()


@functools.cache
def preloaded(kind: str) -> Preloaded:
    process = Preloaded(kind)
    atexit.register(process.close)
    return process


def worker_name(server_pid: int) -> str:
    return f"job of {server_pid}"


@functools.cache
def fork_workers() -> None:
    """From now on, let the pools of this process get their processes from a fork."""
    posix: Any = import_module("webapp.system.posix")
    start_python = posix.start_python

    def start(arguments: Sequence[str], environment: Mapping[str, str], **options: Any) -> object:
        if WORKER not in arguments:
            return start_python(arguments, environment, **options)
        *limits, lifeline = arguments[arguments.index(WORKER) + 1 :]
        return preloaded("jobs").start_worker(environment, limits, int(lifeline))

    posix.start_python = start


# The preloaded process


def main(kind: str) -> None:
    requests = socket.socket(fileno=os.dup(0))
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    templates = tempfile.mkdtemp()
    if kind == "server":
        # Before the imports, so that all servers share it, and its socket isn't green.
        preloaded("jobs")
        _prepare_servers(templates)
    else:
        for module in JOB_MODULES:
            import_module(module)
    # The forks don't need to search for garbage among these modules.
    gc.freeze()
    gc.enable()
    while True:
        request, files, _, _ = socket.recv_fds(requests, _REQUEST_BYTES_MAX, _FILES_MAX)
        if not request:
            shutil.rmtree(templates)
            _exit(0)
        if fork() == 0:
            requests.close()
            _watch(_become_server if kind == "server" else _become_worker, request, *files)
        for file in files:
            os.close(file)
        # Forget the watchers that have ended.
        with suppress(ChildProcessError):
            while waitpid(-1, os.WNOHANG)[0]:
                pass


def _prepare_servers(templates: str) -> None:
    # The tests only have addresses on this computer.
    os.environ["EVENTLET_NO_GREENDNS"] = "yes"
    for module in SERVER_MODULES:
        import_module(module)
    import_module("tools.lazy_routes").compile_routes_lazily()
    import_module("webapp.lessons.lesson").built_in()
    # Read the translations that come with the site only once.
    languages: Any = import_module("webapp.i18n.languages")
    languages.read_all = functools.cache(languages.read_all)
    languages.read_all(import_module("webapp.i18n.translations").TRANSLATIONS)
    # Read the scripts of the most common page only once.
    assets = import_module("webapp.server.http.static_files").assets
    script = "js/sandbox/sandbox_page.js"
    assets.modules(script)
    assets.code_prefixes(script)
    assets.code_prefixes(script, at_start=True)
    # Translate each template only once, not in each server.
    cache = import_module("jinja2").FileSystemBytecodeCache(templates)
    import_module("flask").Flask.jinja_options = {"bytecode_cache": cache}


def _watch(become: Callable[..., None], request: bytes, status: int, *files: int) -> None:
    """Fork the new process, and report its ID and then its exit code."""
    # The new process has the only other end of this pipe, so it becomes readable when that ends.
    ended, running = pipe()
    if pid := fork():
        for file in (running, *files):
            os.close(file)
        with suppress(BrokenPipeError):
            write(status, b"%d" % pid)
        # A process for jobs has to notice by itself that its server is gone.
        if become is _become_server:
            # The status socket has something to read only if the tests have ended without stopping the server.
            select([ended, status], [], [])
            os.kill(pid, signal.SIGKILL)
        code = waitstatus_to_exitcode(waitpid(pid, 0)[1])
        with suppress(ConnectionError):
            write(status, b"%d" % code)
        _exit(0)
    os.close(status)
    folder, environment, arguments = json.loads(request)
    os.chdir(folder)
    os.environ.clear()
    os.environ.update(environment)
    become(*files, *arguments)


def _move(file: int, to: int) -> None:
    os.dup2(file, to)
    os.close(file)


def _become_worker(into: int, out: int, err: int, lifeline: int, name: str, *limits: str) -> None:
    for number, file in enumerate((into, out, err)):
        _move(file, number)
    Path("/proc/self/comm").write_bytes(name.encode())
    import_module(WORKER).main(*map(int, limits), lifeline)
    _exit(0)


def _become_server(out: int, err: int) -> None:
    """Run ``quorumscope serve`` in this process, with these outputs."""
    os.setsid()
    _move(out, 1)
    _move(err, 2)
    if "PYTEST_CURRENT_TEST" in os.environ:
        fork_workers()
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
    gc.disable()
    main(sys.argv[1])
