"""Linux and macOS."""

import fcntl
import io
import math
import os
import pwd
import resource
import select as _select
import shlex
import signal
import socket
import stat
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from types import FrameType
from typing import Any

_IS_MAC = sys.platform == "darwin"

NAME = "macOS" if _IS_MAC else "Linux"
SUITS_PUBLIC_SITES = not _IS_MAC

# Words for advice.
SUPERUSER = "root"
PYTHON = "python3"
SET_CLOCK = "in System Settings" if _IS_MAC else "with timedatectl set-ntp true"

# The default file with the settings for the server and all commands.
SETTINGS_FILE = Path("/etc/quorumscope/quorumscope.env")


# The terminal


# The signals that ask a process to stop.
STOP_SIGNALS = (signal.SIGTERM, signal.SIGINT)


def prepare_streams() -> None:
    """Let redirected standard streams use UTF-8 and line feeds, and raise BrokenPipeError if their reader has left."""
    for stream in (sys.stdin, sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper) and stream.encoding != "utf-8" and not stream.isatty():
            stream.reconfigure(encoding="utf-8", errors=stream.errors)


def command_line(*words: str) -> str:
    """Return a command as people type it."""
    return shlex.join(words)


def link_for_browser(link: str, folder: Path) -> str:
    """Return what ``webbrowser.open`` needs to show a link of any length. That may be a new file in ``folder``."""
    return link


# Files


# Whether a file's mode says who can use it.
HAS_FILE_MODES = True
# The flag for ``os.open`` that refuses a symbolic link.
NO_FOLLOW = os.O_NOFOLLOW


def permissions(file: Path | int) -> int:
    """Return the mode of a file or a descriptor, such as 0o644. Without ``HAS_FILE_MODES``, only the owner has bits."""
    return stat.S_IMODE(os.stat(file).st_mode)  # noqa: PTH116 (Path takes no descriptor)


def make_private(file: Path | int) -> None:
    """Try to let only a file's owner use it. Others can't change that, and some file systems have no modes."""
    with suppress(OSError):
        os.chmod(file, 0o600)  # noqa: PTH101 (Path takes no descriptor)


def give_to_owner_of(folder: Path, descriptor: int) -> None:
    """If this process is root's, give a new file to the owner of its folder."""
    status = folder.stat()
    if os.geteuid() == 0 and status.st_uid != 0:
        # Some file systems don't allow it.
        with suppress(PermissionError):
            os.fchown(descriptor, status.st_uid, status.st_gid)


def sync_file(descriptor: int) -> None:
    """Wait until a file's content would survive a power failure. The file must be open for writing."""
    if sys.platform == "darwin":
        # There, fsync only reaches the drive's cache. Some file systems offer nothing better.
        with suppress(OSError):
            fcntl.fcntl(descriptor, fcntl.F_FULLFSYNC)
            return
    os.fsync(descriptor)


def try_lock(descriptor: int) -> bool:
    """Lock a file until it's closed. Return False if another process has the lock. Anyone can still read the file.

    If the file system has no such locks, return True.
    """
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError as error:
        return not isinstance(error, BlockingIOError)
    return True


def user_name(uid: int) -> str:
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)


# Sockets


# Whether ``select`` also waits for pipes and files.
CAN_SELECT_FILES = True
# Like ``select.select``, with descriptors.
select = _select.select

# The socket option whose first byte is the state of a TCP connection, and the states CLOSED and CLOSE_WAIT.
_TCP_INFO, _CLOSED = (0x106, (0, 5)) if _IS_MAC else (getattr(socket, "TCP_INFO", 0), (7, 8))


def open_listener(host: str, port: int, family: socket.AddressFamily, backlog: int, unread_s: int) -> socket.socket:
    """Listen on a port. On Linux, clients that don't read for ``unread_s`` lose their connection. Raises OSError."""
    listener = socket.create_server((host, port), family=family, backlog=backlog)
    if hasattr(socket, "TCP_USER_TIMEOUT"):
        listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 1_000 * unread_s)
    return listener


def is_closed_by_peer(connection: socket.socket) -> bool:
    """Return True if the other side has closed a connection. This never waits. Raises OSError."""
    # Peeking wouldn't find the end of the stream behind data that hasn't been read.
    return connection.getsockopt(socket.IPPROTO_TCP, _TCP_INFO, 1)[0] in _CLOSED


def open_files_max() -> int:
    """Return how many files and sockets this process can open, or -1 if there's no limit."""
    return resource.getrlimit(resource.RLIMIT_NOFILE)[0]


def raise_file_limit(needed: int) -> int:
    """Raise ``open_files_max`` as far as possible, and return it. If there's no limit, return ``needed``."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    if soft == resource.RLIM_INFINITY:
        return needed
    # macOS reports no hard limit, but refuses more than 10,240 files.
    most = max(soft, needed) if hard == resource.RLIM_INFINITY else hard
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, hard))
    return most


# This process


# The exit codes of a process that has reached the limit of ``limit_processor_time``.
OUT_OF_PROCESSOR_TIME = (-signal.SIGXCPU,)

# Returns how many seconds this thread has worked, exact to much less than a millisecond.
work_time = time.thread_time


def return_large_blocks() -> None:
    """Let the system have large blocks of memory back as soon as they're freed.

    glibc stops doing that after the first one. Python's small objects can't use what it keeps (mallopt(3)).
    """
    # Most commands don't need this module.
    import ctypes

    mmap_threshold = -3
    with suppress(AttributeError, OSError):
        ctypes.CDLL(None).mallopt(mmap_threshold, 128 * 1024)


def limit_memory(megabytes: int, *, is_hard: bool = False) -> bool:
    """Let this process get a MemoryError beyond this size. Return False if the system doesn't do that.

    The process can't raise a hard limit again. Windows has no such limits.
    """
    return _set_limit(resource.RLIMIT_AS, megabytes * 1_000_000, is_hard=is_hard)


def limit_processor_time(seconds: int) -> bool:
    """End this process once it has computed for this much longer. Return False if the system doesn't do that."""
    signal.signal(signal.SIGXCPU, signal.SIG_DFL)
    # The kernel counts from the start of the process.
    return _set_limit(resource.RLIMIT_CPU, math.ceil(time.process_time()) + seconds)


def _set_limit(kind: int, most: int, *, is_hard: bool = False) -> bool:
    hard = most if is_hard else resource.getrlimit(kind)[1]
    try:
        resource.setrlimit(kind, (most, hard))
    except OSError, ValueError:
        # The limit is lower already, or the system refuses it, as macOS does for memory.
        return 0 <= resource.getrlimit(kind)[0] <= most
    return True


@contextmanager
def processor_timer(every_s: float, handle: Callable[[FrameType | None], None]) -> Iterator[None]:
    """Interrupt the main thread whenever the process has computed for this long. ``handle`` gets its current frame."""
    signal.signal(signal.SIGVTALRM, lambda _number, frame: handle(frame))
    # Libraries in C needn't expect that their system calls are interrupted.
    signal.siginterrupt(signal.SIGVTALRM, False)
    signal.setitimer(signal.ITIMER_VIRTUAL, every_s, every_s)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_VIRTUAL, 0)


def trim_heap() -> None:
    """Give the gaps in the heap back to the system. Only glibc keeps them until it's asked (malloc_trim(3))."""
    import ctypes

    with suppress(AttributeError, OSError):
        ctypes.CDLL(None).malloc_trim(0)


def notify_systemd(message: bytes) -> None:
    """Send a message to systemd, if it has asked for them (sd_notify(3)). The message may get lost."""
    address = os.environ.get("NOTIFY_SOCKET")
    if not address:
        return
    if address.startswith("@"):
        # A socket without a file.
        address = "\0" + address[1:]
    with suppress(OSError), socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as sender:
        sender.sendto(message, address)


def become_worker(lifeline: int, niceness: int) -> None:
    """Prepare a process from ``start_worker``. A ``niceness`` above 0 lowers its priority."""
    _end_with_parent(lifeline)
    # Ctrl+C also reaches this process, but its parent decides when it ends.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    os.nice(niceness)
    _set_limit(resource.RLIMIT_CORE, 0)


def _end_with_parent(lifeline: int) -> None:
    if hasattr(fcntl, "F_SETSIG"):
        # Linux sends SIGKILL as soon as the pipe closes. PR_SET_PDEATHSIG would also do that if only a thread ends.
        fcntl.fcntl(lifeline, fcntl.F_SETOWN, os.getpid())
        fcntl.fcntl(lifeline, fcntl.F_SETSIG, signal.SIGKILL)
        fcntl.fcntl(lifeline, fcntl.F_SETFL, os.O_ASYNC)

    def wait() -> None:
        os.read(lifeline, 1)
        os._exit(0)

    # This is for macOS, and for a parent that has died already.
    threading.Thread(target=wait, daemon=True).start()


# Child processes


def start_python(arguments: Sequence[str], environment: Mapping[str, str], **options: Any) -> subprocess.Popen[bytes]:
    """Start this Python with ``Popen``'s options. It only gets these variables, and those that the system needs."""
    return subprocess.Popen([sys.executable, *arguments], env=environment, **options)


def start_worker(
    arguments: Sequence[str], environment: Mapping[str, str], **options: Any
) -> tuple[subprocess.Popen[bytes], Callable[[], None]]:
    """Start a Python that ends with this process, even if that's killed.

    It gets one more argument at the end, the ``lifeline`` for ``become_worker``.

    Returns:
        The process, and a function to call after it has ended.
    """
    # Nothing is written to this pipe. The child ends as soon as the parent's end closes.
    child_end, parent_end = os.pipe()
    lifeline = os.fdopen(parent_end, "wb")
    try:
        process = start_python([*arguments, str(child_end)], environment, pass_fds=[child_end], **options)
    finally:
        os.close(child_end)
    return process, lifeline.close


@contextmanager
def process_group(
    arguments: Sequence[str], environment: Mapping[str, str], **options: Any
) -> Iterator[subprocess.Popen[bytes]]:
    """Start a Python. When this context ends, kill it and all processes that it has started."""
    with start_python(arguments, environment, start_new_session=True, **options) as process:
        try:
            yield process
        finally:
            with suppress(OSError):
                os.killpg(process.pid, signal.SIGKILL)
