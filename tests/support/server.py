"""A real server in its own process, for tests that need sockets, signals, or a browser."""

import atexit
import contextlib
import functools
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from pathlib import Path
from types import TracebackType
from typing import IO
from urllib.parse import urlsplit

from tools.fork_server import CAN_FORK, Forked, fork_workers, preloaded
from tools.lazy_routes import compile_routes_lazily
from webapp.settings import SETTINGS, SETTINGS_VARIABLE

# The settings on this computer don't apply to tests. Above all, they must never write to the user's DATABASE_URL.
for _name in list(os.environ):
    if _name.startswith("QUORUMSCOPE_") or _name in {setting.variable for setting in SETTINGS.values()}:
        del os.environ[_name]
os.environ[SETTINGS_VARIABLE] = os.devnull
# A proxy can't reach the test servers.
os.environ["no_proxy"] = ",".join(("127.0.0.1", "localhost", os.getenv("no_proxy") or os.getenv("NO_PROXY") or ""))

compile_routes_lazily()
if CAN_FORK:
    fork_workers()

CONSOLE = Path(sys.executable).with_name("quorumscope")
COMMAND = [str(CONSOLE), "serve"]

# Tests wait for a state, not for a time. These limits only end tests that hang, so they're long enough for a busy
# machine.
START_WITHIN_S = STOP_WITHIN_S = 120.0
ANSWER_WITHIN_S = 60.0

# For tests that send faster than the rate limits allow.
UNLIMITED = {
    "QUORUMSCOPE_COMMANDS": "0",
    "QUORUMSCOPE_KILOBYTES": "0",
    "QUORUMSCOPE_NEW_ROOMS": "0",
    "QUORUMSCOPE_MEGABYTES_STORED": "0",
}


class Server:
    """A server for ``data_dir``. ``with Server(data_dir) as server:`` starts it. Its ``address`` ends in a slash.

    After ``kill`` or ``stop``, you can start it again at the same address. ``settings`` are environment variables.
    """

    def __init__(self, data_dir: Path, **settings: str) -> None:
        self.data_dir = data_dir
        self.command = COMMAND
        self._settings = settings
        self.address = ""
        self.exit_code: int | None = None
        self._process: subprocess.Popen[str] | Forked | None = None
        self._out: list[str] = []
        self._errors: list[str] = []
        self._printed = threading.Event()
        self._readers: list[threading.Thread] = []

    @property
    def sandbox(self) -> str:
        """The address of a new sandbox."""
        return f"{self.address}sandbox"

    @property
    def pid(self) -> int:
        assert self._process is not None, "the server has not been started"
        return self._process.pid

    @property
    def output(self) -> str:
        """The server's stdout since its last start."""
        return "".join(self._out)

    @property
    def errors(self) -> str:
        """The server's stderr since its first start."""
        return "".join(self._errors)

    @property
    def complaints(self) -> str:
        """The errors without the messages about starting and stopping. Stalls depend on the machine's speed."""
        return "".join(line for line in self._errors if not re.match(r"\S+Z (info|warning stalled) ", line))

    def wait_for_log(self, word: str) -> None:
        """Wait for this text in the log since the last start."""
        give_up_s = time.monotonic() + STOP_WITHIN_S
        while word not in self.errors.rpartition("info started")[2]:
            assert time.monotonic() < give_up_s, self.errors
            time.sleep(0.01)

    @property
    def is_running(self) -> bool:
        return self._process is not None and self._process.poll() is None

    @property
    def environment(self) -> dict[str, str]:
        """The environment for other commands that use the same data."""
        return (
            os.environ
            | {"PORT": str(urlsplit(self.address).port or 0)}
            | self._settings
            | {
                "HOST": "127.0.0.1",
                "QUORUMSCOPE_DATA": str(self.data_dir),
                "PYTHONUNBUFFERED": "1",
            }
        )

    def start(self) -> Server:
        assert not self.is_running, "the server runs already"
        if "DATABASE_URL" not in self._settings:
            create_database(self.data_dir)
        self._printed = threading.Event()
        self._out.clear()
        self._process = self._start()
        assert self._process.stdout is not None
        assert self._process.stderr is not None
        self._readers = [
            threading.Thread(target=self._read_out, args=(self._process.stdout, self._printed), daemon=True),
            threading.Thread(target=self._read_errors, args=(self._process.stderr,), daemon=True),
        ]
        for reader in self._readers:
            reader.start()
        self._printed.wait(START_WITHIN_S)
        found = re.search(r"http://\S+", "".join(self._out))
        if found is None:
            self.kill()
            raise AssertionError(f"the server did not start; it said: {''.join(self._out)}{self.errors}")
        self.address = found[0]
        return self

    def _start(self) -> subprocess.Popen[str] | Forked:
        is_gevent = self.environment.get("QUORUMSCOPE_ASYNC") == "gevent"
        is_this_checkout = self.command == COMMAND and "PYTHONPATH" not in self._settings
        if CAN_FORK and is_this_checkout and not is_gevent:
            return preloaded("server").serve(self.environment)
        return subprocess.Popen(
            self.command,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            # Use a new process group. Then Ctrl+C only reaches the tests, and they stop the server.
            start_new_session=True,
        )

    def _read_out(self, pipe: IO[str], printed: threading.Event) -> None:
        with contextlib.suppress(ValueError):
            for line in pipe:
                self._out.append(line)
                if "http://" in line:
                    printed.set()
        printed.set()

    def _read_errors(self, pipe: IO[str]) -> None:
        with contextlib.suppress(ValueError):
            self._errors.extend(pipe)

    def kill(self) -> None:
        """Send SIGKILL, so that the process can't clean up."""
        self._end(signal.SIGKILL, STOP_WITHIN_S)

    def stop(self, within_s: float = STOP_WITHIN_S) -> int:
        """Send SIGTERM and return the exit code. Kill the server and fail if it doesn't stop in time."""
        if not self._end(signal.SIGTERM, within_s):
            self.kill()
            raise AssertionError(f"the server did not stop within {within_s} s; it said: {self.errors}")
        assert self.exit_code is not None
        return self.exit_code

    def end(self, within_s: float = STOP_WITHIN_S) -> int:
        """Wait until a stopping server has ended, and return the exit code."""
        assert self._end(None, within_s), self.errors
        assert self.exit_code is not None
        return self.exit_code

    def _end(self, how: signal.Signals | None, within_s: float) -> bool:
        process = self._process
        if process is None:
            return True
        if how is not None:
            process.send_signal(how)
        try:
            self.exit_code = process.wait(within_s)
        except subprocess.TimeoutExpired:
            return False
        for reader in self._readers:
            reader.join(within_s)
        for pipe in (process.stdout, process.stderr):
            if pipe is not None:
                pipe.close()
        return True

    def __enter__(self) -> Server:
        return self if self.is_running else self.start()

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        if not self.is_running:
            return
        if kind is None:
            self.stop()
        else:
            self.kill()


# The type of the fixture ``own_server``.
StartServer = Callable[..., Server]


def until(is_true: Callable[[], object]) -> None:
    give_up_s = time.monotonic() + ANSWER_WITHIN_S
    while not is_true():
        assert time.monotonic() < give_up_s
        time.sleep(0.05)


def create_database(folder: Path) -> None:
    """Create an empty database if there is none, as a server does at its first start.

    The tests need too many databases to create the tables each time. If the folder is read-only, leave the error to
    the server.
    """
    file = folder / "rooms.sqlite3"
    with contextlib.suppress(OSError):
        if not file.exists():
            folder.mkdir(0o700, parents=True, exist_ok=True)
            shutil.copy(_empty_database(), file)


@functools.cache
def _empty_database() -> Path:
    from webapp.store.opening import open_file

    folder = Path(tempfile.mkdtemp())
    atexit.register(shutil.rmtree, folder)
    open_file(folder / "empty.sqlite3").close()
    return folder / "empty.sqlite3"
