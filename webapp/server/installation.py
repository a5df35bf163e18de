"""Notice when the server's own files are replaced while it runs, as by ``git pull`` or pip.

It keeps running the code that it has loaded, because a lecture may be in progress. But child processes and late imports
get the new code, so some things may fail until it's restarted.
"""

import logging
import zlib
from collections.abc import Callable, Iterator
from pathlib import Path

import engine
import webapp
from engine.model.outcomes import Refused
from webapp.paths import CONTENT, TEMPLATES
from webapp.server import logs

CHECK_EVERY_S = 5.0
# A page repeats a hand-in after this time, until the server has been restarted.
RETRY_S = 10

_log = logging.getLogger(__name__)


class Installation:
    """The files that a server has started with. It notices nothing until ``remember``.

    Attributes:
        is_replaced: Whether any of them had changed at the last ``check``.
    """

    def __init__(self) -> None:
        self.is_replaced = False
        self._checksums: dict[Path, int | None] = {}
        self._stamps: dict[Path, tuple[int, int] | None] = {}
        self._changed: set[Path] = set()

    def remember(self) -> None:
        for file in _own_files():
            self._stamps[file] = _stamp(file)
            self._checksums[file] = _checksum(file)

    def check(self) -> bool:
        """Return True if a file has other content now, or is gone. Log it when that begins."""
        for file, known_stamp in self._stamps.items():
            stamp = _stamp(file)
            if stamp == known_stamp:
                continue
            self._stamps[file] = stamp
            # Git and pip also write files that haven't changed.
            if _checksum(file) == self._checksums[file]:
                self._changed.discard(file)
            else:
                self._changed.add(file)
        if self._changed and not self.is_replaced:
            logs.emit(_log, "restart_needed", logging.WARNING, reason="the server's files have changed")
        self.is_replaced = bool(self._changed)
        return self.is_replaced

    def check_forever(self, sleep: Callable[[float], object]) -> None:
        while True:
            sleep(CHECK_EVERY_S)
            self.check()

    def explained(self, refused: Refused) -> Refused:
        """Return the likely reason for an unexpected error, or else the refusal as it is."""
        return restart_needed() if refused.code == "internal" and self.check() else refused


def restart_needed() -> Refused:
    return Refused("restart_needed", retry_s=RETRY_S)


def _own_files() -> Iterator[Path]:
    """Yield the code, the course, and the templates. Scripts and style sheets alone need no restart."""
    for package in (engine, webapp):
        yield from Path(package.__path__[0]).rglob("*.py")
    for folder in (CONTENT, TEMPLATES):
        # Python and editors put their own files there, too.
        yield from (file for file in folder.rglob("[!.]*.*") if "__pycache__" not in file.parts)


def _stamp(file: Path) -> tuple[int, int] | None:
    try:
        status = file.stat()
    except OSError:
        return None
    return status.st_mtime_ns, status.st_size


def _checksum(file: Path) -> int | None:
    try:
        return zlib.crc32(file.read_bytes())
    except OSError:
        return None


installation = Installation()
