"""A finished run as an SVG, a PNG, or a GIF, for Python and the command line.

The site's own code draws it (static/js/player/image_page.js) in a hidden browser. That needs the extra ``images``.
"""

import atexit
import base64
import logging
import os
import subprocess
import sys
import threading
from contextlib import ExitStack, closing, suppress
from importlib.util import find_spec
from pathlib import Path
from typing import Any

import msgspec
from msgspec import Struct, structs

from engine.model.units import MS, Us
from webapp import system
from webapp.bundles import bundles_of
from webapp.extras import install_command
from webapp.i18n.catalog import ENGLISH, all_words
from webapp.paths import STATIC
from webapp.player.options import PlayerOptions
from webapp.player.standalone import Playable, RunPart, ShownVerdict
from webapp.server.jobs.plugins import described_protocols

IMAGE_SUFFIXES = (".svg", ".png", ".gif")
PAGE_SUFFIXES = (".html", ".htm")
WRONG_SUFFIX = "The name has to end in .png, .svg, .gif, or .html."

# Starting a browser takes longer than drawing. So a notebook's browser waits this long for the next cell.
_LINGER_S = 20
_CLOSE_TIMEOUT_S = 10


class CannotDraw(Exception):
    """There's no Playwright or no browser, or it has failed. The message says what to do."""


class DrawnImage(Struct, frozen=True):
    """An image as a data URL. ``small_url`` is a notebook's copy for its HTML, and ``from_us`` a GIF's start."""

    url: str
    small_url: str = ""
    from_us: Us = 0

    @property
    def in_base64(self) -> str:
        return self.url.partition(",")[2]


def save_image(path: Path, playable: Playable, verdict: ShownVerdict | None, options: PlayerOptions) -> str:
    """Save the moment ``to_ms``, or else the verdict's, or else the last. A GIF leads up to it.

    Returns:
        A warning if a GIF has no room for the start, or else "".

    Raises:
        CannotDraw, OSError, or Refused if the run ends before ``from_ms``.
    """
    part = _part_up_to_moment(playable, verdict, options)
    with closing(_HiddenBrowser()) as browser:
        image = browser.draw(_image_request(path.suffix.casefold().removeprefix("."), part, verdict, options))
    path.write_bytes(base64.b64decode(image.in_base64))
    if image.from_us <= options.range_us(playable.until_us)[0]:
        return ""
    return f"The run is too long for a GIF. {path} shows only {image.from_us / MS:g} ms to {part.to_us / MS:g} ms."


def _part_up_to_moment(playable: Playable, verdict: ShownVerdict | None, options: PlayerOptions) -> RunPart:
    """Return a part of the run that ends at the image's moment."""
    from_us, to_us = options.range_us(playable.until_us)
    if verdict and options.to_ms is None and verdict.at_us >= from_us:
        to_us = verdict.at_us
    shortened = structs.replace(playable, until_us=to_us)
    part = shortened.record_with(None, options)
    while part.to_us < to_us:
        length_us = part.to_us - part.from_us
        part = shortened.record(to_us - length_us // 2)
    return part


def _image_request(kind: str, part: RunPart, verdict: ShownVerdict | None, options: PlayerOptions) -> dict[str, Any]:
    """Return what the page needs to draw the end of a part. A verdict about a later moment stays secret."""
    return {
        "format": kind,
        "part": part,
        "verdict": verdict if verdict and verdict.at_us <= part.to_us else None,
        "note": "",
        "options": options,
        "protocols": described_protocols(),
    }


class _HiddenBrowser:
    """A browser that runs from its first image until it's closed."""

    def __init__(self) -> None:
        self._process: subprocess.Popen[bytes] | None = None
        self._cleanup = ExitStack()

    def draw(self, request: dict[str, Any]) -> DrawnImage:
        """Return the image. Raises CannotDraw."""
        lines = [request]
        if self._process is None:
            self._process = self._start()
            lines.insert(0, {"bundles": str(bundles_of(STATIC)), "words": all_words(ENGLISH)})
        process = self._process
        assert process.stdin and process.stdout and process.stderr
        try:
            # If it has ended, its last words say why.
            with suppress(OSError):
                process.stdin.write(msgspec.json.Encoder().encode_lines(lines))
                process.stdin.flush()
            if answer := process.stdout.readline():
                return msgspec.json.decode(answer, type=DrawnImage)
            reason = process.stderr.read().decode(errors="replace").strip()
            raise CannotDraw(reason or "The browser has stopped. Try again.")
        except BaseException:
            # Also after Ctrl+C, or the next image would get this one's answer.
            self._kill()
            raise

    def close(self) -> None:
        if self._process:
            # An empty line ends it, even if a fork of this program keeps the pipe open.
            with suppress(subprocess.TimeoutExpired):
                self._process.communicate(b"\n", timeout=_CLOSE_TIMEOUT_S)
            self._kill()

    def _start(self) -> subprocess.Popen[bytes]:
        # A notebook's Python is often not the one in PATH.
        python = subprocess.list2cmdline([sys.executable])
        if not find_spec("playwright"):
            raise CannotDraw(
                "Images need Playwright, and Chrome, Edge, or Chromium. A name that ends in .html needs neither."
                f" Run: {install_command('images')}"
            )
        arguments = ["-P", str(Path(__file__).with_name("image_browser.py")), python]
        environment = os.environ | {"PYTHONIOENCODING": "utf-8"}
        pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        return self._cleanup.enter_context(system.process_group(arguments, environment, **pipes))

    def _kill(self) -> None:
        self._process = None
        # Closing a pipe tries to send what's left in it.
        with suppress(OSError):
            self._cleanup.close()


class _NotebookStills:
    """Draws the stills of a notebook's outputs, with one browser for cells that follow each other."""

    def __init__(self) -> None:
        self._browser = _HiddenBrowser()
        self._lock = threading.Lock()
        self._closer: threading.Timer | None = None
        # Looking for a browser that isn't there would slow down every cell.
        self._has_just_failed = False
        self._has_warned = False
        atexit.register(self._close)

    def draw(self, playable: Playable, verdict: ShownVerdict | None, options: PlayerOptions) -> DrawnImage | None:
        """Return a still, or None if this computer can't draw one."""
        if self._has_just_failed or not find_spec("playwright"):
            return None
        request = _still_request(playable, verdict, options)
        with self._lock:
            if self._closer:
                self._closer.cancel()
            try:
                still = self._browser.draw(request)
            except (CannotDraw, OSError) as error:
                self._warn_once(error)
                still = None
                self._has_just_failed = True
            self._closer = threading.Timer(_LINGER_S, self._close)
            self._closer.daemon = True
            self._closer.start()
            return still

    def _warn_once(self, error: Exception) -> None:
        # A filter could turn a Python warning into an error, and then the player would be missing, too.
        if not self._has_warned:
            logging.getLogger(__name__).warning("This run has no picture for PowerPoint, PDF, or GitHub. %s", error)
        self._has_warned = True

    def _close(self) -> None:
        with self._lock:
            self._browser.close()
            self._has_just_failed = False


def _still_request(playable: Playable, verdict: ShownVerdict | None, options: PlayerOptions) -> dict[str, Any]:
    if verdict or options.to_ms is not None:
        return _image_request("notebook", _part_up_to_moment(playable, verdict, options), verdict, options)
    # Stop where the player does. To get to the end of a long run, the cell would take twice as long.
    part = playable.record_with(None, options)
    request = _image_request("notebook", part, None, options)
    if part.to_us < playable.until_us:
        request["note"] = f"This is {part.to_us / MS:,.0f} ms into a run of {playable.until_us / MS:,.0f} ms."
    return request


notebook_still = _NotebookStills().draw
