"""The ``quorumscope`` command. Each subcommand has its own module."""

import gc
import os
import sys
import traceback
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from importlib import import_module
from types import ModuleType
from typing import Any, NamedTuple, NoReturn

import click

from webapp import __version__, system
from webapp.cli.console import fail
from webapp.cli.status import Status


class Subcommand(NamedTuple):
    """A command's module in this package, and its line in the help."""

    module: str
    summary: str


# Modules are imported only when needed. This makes commands start faster, and ``serve`` has to patch the standard
# library before other modules create locks.
COMMANDS = {
    "serve": Subcommand("serve", "Start the site."),
    "build-site": Subcommand("build", "Build a site that needs no server."),
    "doctor": Subcommand("doctor", "Check the site, and say how to fix what's wrong."),
    "run": Subcommand("run", "Run a scenario or a room's log."),
    "scenarios": Subcommand("run", "List the scenarios, and what each one shows."),
    "lessons": Subcommand("lessons", "Create and check your own lessons."),
    "lab": Subcommand("lab", "Write a protocol, and find out how it breaks."),
    "check": Subcommand("check", "Check whether a history or a run keeps a guarantee."),
    "find": Subcommand("run", "Find a run that violates a guarantee."),
    "staleness": Subcommand("staleness", "Measure how often reads are stale."),
    "export": Subcommand("admin", "Print a room's log."),
    "rooms": Subcommand("admin", "List and delete rooms."),
    "classes": Subcommand("admin", "Manage classes, their links, and their students' data."),
    "backup": Subcommand("admin", "Back up the site while it runs."),
    "restore": Subcommand("admin", "Restore a backup into a new site."),
    "accounts": Subcommand("admin", "Manage the teachers' accounts."),
    "lti": Subcommand("lti", "Register Moodle or another learning platform."),
}


def _import(module: str) -> ModuleType:
    """Import a module without searching it for garbage, now or at exit. That would take a third of a command's time."""
    gc.disable()
    try:
        return import_module(module)
    finally:
        gc.freeze()
        gc.enable()


def _drop_output() -> None:
    """Discard the output that can't be written. Otherwise, Python would complain at exit, and change the status."""
    for stream in filter(None, (sys.stdout, sys.stderr)):
        try:
            stream.flush()
        except OSError:
            os.dup2(os.open(os.devnull, os.O_WRONLY), stream.fileno())


@contextmanager
def _exit_statuses() -> Iterator[None]:
    """Give each error its status. Python and Click would exit with 1, which means a violation."""
    try:
        try:
            yield
        finally:
            # If the reader only misses the last lines, the command has finished, and keeps its status.
            with suppress(BrokenPipeError):
                if sys.stdout:  # None if the command was started without one
                    sys.stdout.flush()
    except click.exceptions.Exit, click.ClickException, click.Abort:
        raise
    except BrokenPipeError:
        sys.exit(Status.PIPE_CLOSED)
    except SystemExit as error:
        _fail_if_from_protocol(error)
        raise
    except Exception as error:
        _fail_if_from_protocol(error)
        _report_crash(error)


def _fail_if_from_protocol(error: BaseException) -> None:
    # Only commands that load protocols have this module.
    plugins = sys.modules.get("webapp.server.jobs.plugins")
    if plugins and (place := plugins.where(error)):
        fail(f"the protocol failed in {place}: {type(error).__name__}: {error}", Status.CANNOT_RUN)


def _report_crash(error: Exception) -> NoReturn:
    if isinstance(error, OSError):
        fail(f"couldn't finish: {error}", Status.CRASHED)
    traceback.print_exception(error)
    fail("something went wrong on our end. Please report it, with the lines above.", Status.CRASHED)


class Commands(click.Group):
    """The group of all commands. It imports them on demand, and prints errors on one line. Click uses three."""

    def list_commands(self, _context: click.Context) -> list[str]:
        return list(COMMANDS)

    def get_command(self, _context: click.Context, name: str) -> click.Command | None:
        if name not in COMMANDS:
            return None
        module = f"{__name__}.{COMMANDS[name].module}"
        command: click.Command = getattr(sys.modules.get(module) or _import(module), name.replace("-", "_"))
        return command

    def format_commands(self, _context: click.Context, formatter: click.HelpFormatter) -> None:
        with formatter.section("Commands"):
            formatter.write_dl([(name, command.summary) for name, command in COMMANDS.items()])

    def make_context(self, *args: Any, **extra: Any) -> click.Context:
        with _exit_statuses():
            return super().make_context(*args, **extra)

    def invoke(self, context: click.Context) -> Any:
        with _exit_statuses():
            return super().invoke(context)

    def main(self, *args: Any, **extra: Any) -> Any:
        system.prepare_streams()
        try:
            status = super().main(*args, **(extra | {"standalone_mode": False}))
        except click.exceptions.NoArgsIsHelpError as error:
            with _exit_statuses():
                click.echo(error.format_message())
            sys.exit(Status.BAD_INPUT)
        except click.ClickException as error:
            from webapp.cli.usage import usage_sentence

            fail(usage_sentence(error))
        except click.Abort:
            sys.exit(Status.INTERRUPTED)
        finally:
            _drop_output()
        sys.exit(status or Status.OK)


@click.group(cls=Commands, context_settings={"help_option_names": ["-h", "--help"]})
@click.version_option(__version__, prog_name="quorumscope")
def main() -> None:
    """Run a replicated database, break it, and see why.

    The docs are at /docs/ on every site. To read them here, run `quorumscope serve`.
    """
