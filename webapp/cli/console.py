"""What all commands share: errors, settings, and progress bars."""

import os
import sys
import time
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, suppress
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any, NoReturn

import click

from webapp.cli.status import Status

if TYPE_CHECKING:
    from webapp.settings import ServerSettings


# Commands that take less time than this don't show a progress bar.
QUIET_S = 1.0


def warn(text: str) -> None:
    """Print a message to standard error."""
    # Without a reader, the exit status still has to be right.
    with suppress(OSError):
        click.echo(f"quorumscope: {text}", err=True)


def fail(why: str, status: Status = Status.BAD_INPUT) -> NoReturn:
    """Print the message to standard error, and exit."""
    warn(why)
    sys.exit(status)


class OneOf(click.Choice[str]):
    """A choice in which case doesn't count, and hyphens are as good as underscores. Its error suggests one."""

    def normalize_choice(self, choice: object, ctx: click.Context | None) -> str:
        return str(choice).casefold().replace("-", "_")

    def get_metavar(self, param: click.Parameter, ctx: click.Context) -> str:
        return f"[{'|'.join(self.choices)}]"

    def get_invalid_choice_message(self, value: Any, ctx: click.Context | None) -> str:
        # Imported here, so that the list of commands doesn't load the engine.
        from engine.model.spelling import suggestion

        return f"{value!r} is unknown. {suggestion(value, self.choices)}"


json_option = click.option("--json", "as_json", is_flag=True, help="Print JSON.")


def settings_or_fail(**options: str | int | None) -> ServerSettings:
    """Read the settings from their file and the environment. If one is invalid, exit with an error message.

    ``options`` replace variables with the same name, unless they're None.
    """
    # Imported here, so that commands without a server start faster.
    from webapp.server.logs import format_warnings
    from webapp.settings import SettingError, read_settings

    format_warnings()
    try:
        return read_settings(os.environ | {name: str(value) for name, value in options.items() if value is not None})
    except SettingError as error:
        fail(str(error))


protocol_files = partial(
    click.option,
    "--protocol",
    "protocols",
    metavar="FILE",
    multiple=True,
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="Load a protocol that you wrote. You can use this several times. [default: QUORUMSCOPE_PROTOCOLS]",
)


def protocols_or_fail(files: Iterable[Path]) -> list[str]:
    """Load protocols, and return their names. If a file can't be used, exit with an error message."""
    # Imported here, because the server first has to patch the standard library.
    from webapp.server.jobs.plugins import BadProtocol, load_protocols

    try:
        return load_protocols(files)
    except BadProtocol as error:
        fail(f"cannot use the protocol {error}", Status.CANNOT_RUN)


# For commands that need no other settings.
loads_protocols = protocol_files(
    envvar="QUORUMSCOPE_PROTOCOLS",
    expose_value=False,
    callback=lambda _context, _option, files: protocols_or_fail(files) if files else [],
)


class ProgressBar(ExitStack):
    """A progress bar on standard error. It only appears if that's a terminal, and if the command takes a while."""

    def __init__(self, label: str, length: int) -> None:
        super().__init__()
        self._began_s = time.monotonic()
        self._bar = click.progressbar(length=length, label=label, file=sys.stderr)
        self._done = 0
        self._is_shown = False

    def advance(self, steps: int) -> None:
        """Count finished steps."""
        self._done += steps
        if self._is_shown:
            self._bar.update(steps)
        elif sys.stderr.isatty() and time.monotonic() - self._began_s > QUIET_S:
            self._is_shown = True
            self.enter_context(self._bar).update(self._done)

    def over[T](self, items: Iterable[T]) -> Iterator[T]:
        """Yield the items, and count each as a step."""
        for item in items:
            yield item
            self.advance(1)
