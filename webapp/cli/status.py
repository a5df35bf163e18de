"""The exit status of every command. docs/reference/commands.md has the same table."""

from collections.abc import Iterable
from enum import IntEnum


class Status(IntEnum):
    """How a command ends. The last three are the usual ones of sysexits.h, SIGINT, and SIGPIPE."""

    OK = 0
    VIOLATED = 1
    BAD_INPUT = 2
    UNKNOWN = 3
    CANNOT_RUN = 4
    CRASHED = 70
    INTERRUPTED = 130
    PIPE_CLOSED = 141

    @classmethod
    def of(cls, verdict: str) -> Status:
        """Return the status for ok, violated, unknown, or cannot_run."""
        return cls[verdict.upper()]

    @classmethod
    def of_refusal(cls, code: str) -> Status:
        """Return the status for the code of a Refused."""
        return cls.CANNOT_RUN if code == "protocol_failed" else cls.BAD_INPUT


def overall(statuses: Iterable[Status]) -> Status:
    """Return the status for several results: the lowest other than OK. So nothing can hide a violation."""
    return min((status for status in statuses if status != Status.OK), default=Status.OK)


def status_help(*, ok: str, violated: str = "", unknown: str = "", cannot_run: str = "") -> str:
    """Return the end of a command's help, from what each status means there. It omits those without a meaning."""
    meanings = {
        Status.OK: ok,
        Status.VIOLATED: violated,
        Status.BAD_INPUT: "bad input, such as a wrong option, or a file that can't be read",
        Status.UNKNOWN: unknown,
        Status.CANNOT_RUN: cannot_run,
    }
    rows = [f"  {status}  {meaning}" for status, meaning in meanings.items() if meaning]
    # Click doesn't wrap a paragraph that begins with \b.
    table = "\n".join(["\b", "Exit status:", *rows])
    return (
        f"{table}\n\nIf several apply, it's the lowest other than 0. It's {Status.CRASHED} if Quorumscope itself fails,"
        f" {Status.INTERRUPTED} after Ctrl+C, and {Status.PIPE_CLOSED} if a closed pipe stops the command."
    )
