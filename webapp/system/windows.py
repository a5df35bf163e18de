"""Windows. ``webapp.system.posix`` documents each name."""

import ctypes
import errno
import html
import io
import msvcrt
import os
import signal
import socket
import stat
import subprocess
import sys
import time
from array import array
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager
from ctypes import wintypes
from functools import cache
from pathlib import Path
from types import FrameType
from typing import Any

_kernel32 = ctypes.WinDLL("kernel32", use_last_error=True)
_winsock = ctypes.WinDLL("ws2_32", use_last_error=True)

NAME = "Windows"
SUITS_PUBLIC_SITES = False

SUPERUSER = "an administrator"
PYTHON = "python"
SET_CLOCK = "in Settings, under Time & language"

# Every user can create folders in C:\ and in ProgramData, and settings can name code to run.
SETTINGS_FILE = Path(os.environ.get("APPDATA") or sys.prefix, "quorumscope", "quorumscope.env")


# The terminal


STOP_SIGNALS = (signal.SIGTERM, signal.SIGINT, signal.SIGBREAK)

# Windows cuts off longer links on their way to the browser.
_LINK_LENGTH_MAX = 2_000


class _Output(io.FileIO):
    def write(self, data: Any, /) -> int:
        try:
            return super().write(data)
        except OSError as error:
            # That's how Windows reports a pipe without a reader.
            if error.errno == errno.EINVAL:
                raise BrokenPipeError(errno.EPIPE, os.strerror(errno.EPIPE)) from None
            raise


def prepare_streams() -> None:
    if _is_redirected(sys.__stdin__) and isinstance(sys.stdin, io.TextIOWrapper):
        sys.stdin.reconfigure(encoding="utf-8")
    if _is_redirected(sys.stdout):
        sys.stdout = _text_output(sys.stdout.fileno())
    if _is_redirected(sys.stderr):
        sys.stderr = _text_output(sys.stderr.fileno())


def _is_redirected(stream: Any) -> bool:
    """Return True for a pipe, a file, or NUL. A console has another class, and already shows all of Unicode."""
    buffer = getattr(stream, "buffer", None)
    return isinstance(getattr(buffer, "raw", buffer), io.FileIO)


def _text_output(descriptor: int) -> io.TextIOWrapper:
    buffer = io.BufferedWriter(_Output(descriptor, "w", closefd=False))
    return io.TextIOWrapper(buffer, encoding="utf-8", errors="backslashreplace", newline="\n", line_buffering=True)


def command_line(*words: str) -> str:
    return subprocess.list2cmdline(words)


def link_for_browser(link: str, folder: Path) -> str:
    if len(link) <= _LINK_LENGTH_MAX:
        return link
    page = folder / "open.html"
    page.write_bytes(f'<!doctype html><meta http-equiv="refresh" content="0;url={html.escape(link)}">'.encode())
    return str(page)


# Files. A file gets its list of permissions from its folder.


HAS_FILE_MODES = False
NO_FOLLOW = 0


def permissions(file: Path | int) -> int:
    return os.stat(file).st_mode & stat.S_IRWXU  # noqa: PTH116 (Path takes no descriptor)


def make_private(file: Path | int) -> None:
    pass


def give_to_owner_of(folder: Path, descriptor: int) -> None:
    pass


def sync_file(descriptor: int) -> None:
    os.fsync(descriptor)


def try_lock(descriptor: int) -> bool:
    # No one else can read a locked byte, so take one far beyond the end.
    os.lseek(descriptor, 2**30, os.SEEK_SET)
    try:
        msvcrt.locking(descriptor, msvcrt.LK_NBLCK, 1)
    except OSError as error:
        return not isinstance(error, PermissionError)
    return True


def user_name(uid: int) -> str:
    return str(uid)


# Sockets


CAN_SELECT_FILES = False

# The ``array`` type of a socket's handle. It's signed, so that Winsock gets to refuse a closed socket's -1.
_HANDLE = "q" if ctypes.sizeof(wintypes.HANDLE) == 8 else "i"


def select(
    readers: Sequence[int], writers: Sequence[int], others: Sequence[int], timeout_s: float | None
) -> tuple[list[int], list[int], list[int]]:
    """Python's own takes only 512 sockets, and each browser opens up to seven. Winsock takes any number."""
    # An fd_set is a count, padded to the size of a handle, and then the handles.
    sets = [array(_HANDLE, [len(sockets), *sockets]) for sockets in (readers, writers, others)]
    addresses = [ctypes.c_void_p(sockets.buffer_info()[0]) for sockets in sets]
    timeval = None if timeout_s is None else (ctypes.c_long * 2)(*divmod(round(timeout_s * 1e6), 1_000_000))
    if _winsock.select(0, *addresses, timeval) < 0:
        raise ctypes.WinError(ctypes.get_last_error())
    readable, writable, failed = (sockets[1 : 1 + sockets[0]].tolist() for sockets in sets)
    return readable, writable, failed


def open_listener(host: str, port: int, family: socket.AddressFamily, backlog: int, unread_s: int) -> socket.socket:
    # Windows lets one server have a port on all addresses, and another one on 127.0.0.1. Then a teacher and the class
    # would use different servers.
    if other_host := {"0.0.0.0": "127.0.0.1", "127.0.0.1": "0.0.0.0"}.get(host):
        with socket.socket() as probe:
            probe.bind((other_host, port))
    return socket.create_server((host, port), family=family, backlog=backlog)


def is_closed_by_peer(connection: socket.socket) -> bool:
    readable, _, _ = select([connection.fileno()], [], [], 0)
    try:
        return bool(readable) and connection.recv(1, socket.MSG_PEEK) == b""
    except ConnectionError:
        return True


def open_files_max() -> int:
    return -1


def raise_file_limit(needed: int) -> int:
    return needed


# Job objects: groups of processes with limits


_EXTENDED_LIMIT_INFORMATION = 9
_LIMIT_PROCESS_TIME = 0x2
_LIMIT_PROCESS_MEMORY = 0x100
_LIMIT_KILL_ON_JOB_CLOSE = 0x2000
_TICKS_PER_S = 10_000_000

_THIS_PROCESS = wintypes.HANDLE(-1)
_kernel32.CreateJobObjectW.restype = wintypes.HANDLE


class _BasicLimits(ctypes.Structure):
    """JOBOBJECT_BASIC_LIMIT_INFORMATION"""

    _fields_ = (
        ("PerProcessUserTimeLimit", wintypes.LARGE_INTEGER),
        ("PerJobUserTimeLimit", wintypes.LARGE_INTEGER),
        ("LimitFlags", wintypes.DWORD),
        ("MinimumWorkingSetSize", ctypes.c_size_t),
        ("MaximumWorkingSetSize", ctypes.c_size_t),
        ("ActiveProcessLimit", wintypes.DWORD),
        ("Affinity", ctypes.c_size_t),
        ("PriorityClass", wintypes.DWORD),
        ("SchedulingClass", wintypes.DWORD),
    )


class _Limits(ctypes.Structure):
    """JOBOBJECT_EXTENDED_LIMIT_INFORMATION"""

    _fields_ = (
        ("Basic", _BasicLimits),
        ("IoInfo", ctypes.c_uint64 * 6),
        ("ProcessMemoryLimit", ctypes.c_size_t),
        ("JobMemoryLimit", ctypes.c_size_t),
        ("PeakProcessMemoryUsed", ctypes.c_size_t),
        ("PeakJobMemoryUsed", ctypes.c_size_t),
    )


class _JobObject:
    """A process and its descendants. Change ``limits``, and then call ``enable``."""

    def __init__(self, process: wintypes.HANDLE) -> None:
        self.limits = _Limits()
        self._handle = wintypes.HANDLE(_kernel32.CreateJobObjectW(None, None))
        self._has_process = bool(_kernel32.AssignProcessToJobObject(self._handle, process))

    def enable(self, flag: int) -> bool:
        """Apply a limit, and return whether the system has kept it. Wine accepts all of them, and forgets most."""
        self.limits.Basic.LimitFlags |= flag
        kept = _Limits()
        size = ctypes.sizeof(_Limits)
        _kernel32.SetInformationJobObject(self._handle, _EXTENDED_LIMIT_INFORMATION, ctypes.byref(self.limits), size)
        _kernel32.QueryInformationJobObject(self._handle, _EXTENDED_LIMIT_INFORMATION, ctypes.byref(kept), size, None)
        return self._has_process and bool(kept.Basic.LimitFlags & flag)

    def close(self) -> None:
        _kernel32.CloseHandle(self._handle)
        # Windows reuses the number.
        self._handle = wintypes.HANDLE()


# This process


# STATUS_QUOTA_EXCEEDED, and ERROR_NOT_ENOUGH_QUOTA, which the documentation names.
OUT_OF_PROCESSOR_TIME = (0xC0000044, 1816)

# Windows counts processor time in steps of 15.6 ms, which is too coarse for slices of 1 ms. So this is the wall clock.
work_time = time.perf_counter


@cache
def _own_job() -> _JobObject:
    return _JobObject(_THIS_PROCESS)


def return_large_blocks() -> None:
    """Windows does that anyway."""


def limit_memory(megabytes: int, *, is_hard: bool = False) -> bool:
    job = _own_job()
    job.limits.ProcessMemoryLimit = megabytes * 1_000_000
    return job.enable(_LIMIT_PROCESS_MEMORY)


def limit_processor_time(seconds: int) -> bool:
    job = _own_job()
    # Windows counts from the start of the process.
    job.limits.Basic.PerProcessUserTimeLimit = round((os.times().user + seconds) * _TICKS_PER_S)
    return job.enable(_LIMIT_PROCESS_TIME)


@contextmanager
def processor_timer(every_s: float, handle: Callable[[FrameType | None], None]) -> Iterator[None]:
    """Do nothing. Windows has no signals for timers."""
    yield


def trim_heap() -> None:
    """Do nothing. Windows has no glibc."""


def notify_systemd(message: bytes) -> None:
    """Do nothing. Windows has no systemd."""


def become_worker(lifeline: int, niceness: int) -> None:
    for number in (signal.SIGINT, signal.SIGBREAK):
        signal.signal(number, signal.SIG_IGN)
    if niceness > 0:
        _kernel32.SetPriorityClass(_THIS_PROCESS, subprocess.BELOW_NORMAL_PRIORITY_CLASS)


# Child processes


# Without these, Python finds no random numbers, sockets, libraries, or folder for temporary files.
_NEEDED_VARIABLES = ("SYSTEMROOT", "SYSTEMDRIVE", "WINDIR", "PATH", "TEMP", "TMP")
# PROCESS_SET_QUOTA and PROCESS_TERMINATE
_ACCESS_FOR_JOBS = 0x101
_kernel32.OpenProcess.restype = wintypes.HANDLE


def start_python(arguments: Sequence[str], environment: Mapping[str, str], **options: Any) -> subprocess.Popen[bytes]:
    needed = {name: os.environ[name] for name in _NEEDED_VARIABLES if name in os.environ}
    # A virtual environment's python.exe only starts the real one, which ``kill`` wouldn't reach. So skip it, as
    # multiprocessing does.
    python = getattr(sys, "_base_executable", sys.executable)
    if python != sys.executable:
        needed["__PYVENV_LAUNCHER__"] = sys.executable
    return subprocess.Popen([python, *arguments], env=needed | dict(environment), **options)


def start_worker(
    arguments: Sequence[str], environment: Mapping[str, str], **options: Any
) -> tuple[subprocess.Popen[bytes], Callable[[], None]]:
    # The job object is the lifeline, so the child needs none.
    process = start_python([*arguments, "0"], environment, **options)
    return process, _killing_job(process.pid).close


@contextmanager
def process_group(
    arguments: Sequence[str], environment: Mapping[str, str], **options: Any
) -> Iterator[subprocess.Popen[bytes]]:
    with start_python(arguments, environment, **options) as process, closing(_killing_job(process.pid)):
        try:
            yield process
        finally:
            process.kill()


def _killing_job(pid: int) -> _JobObject:
    """Return a job object whose processes end when it's closed. Windows closes it when this process ends."""
    process = wintypes.HANDLE(_kernel32.OpenProcess(_ACCESS_FOR_JOBS, False, pid))
    job = _JobObject(process)
    _kernel32.CloseHandle(process)
    job.enable(_LIMIT_KILL_ON_JOB_CLOSE)
    return job
