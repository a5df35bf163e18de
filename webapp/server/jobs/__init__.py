"""Jobs: slow work that runs in a child process, or in a browser's worker, so that the rooms don't wait for it."""

import traceback
from collections.abc import Callable, Generator
from pkgutil import resolve_name
from typing import Any, TypeAlias, TypeVar

import msgspec
from msgspec import Struct

from engine.model.outcomes import Refused, invalid

P = TypeVar("P")

Answer: TypeAlias = dict[str, Any]
Emit: TypeAlias = Callable[[P], None]
"""Sends a part of a job's answer as a line. ``Emit[Progress]`` says what the parts are."""

# How the last line of a job's output begins. So no one has to parse the other lines, which can be large.
DONE = b'{"done"'
ERROR = b'{"error"'


class JobFailure(Struct, frozen=True):
    """The reason why a job failed. The caller translates it."""

    code: str
    facts: dict[str, str | int]
    field: str | None = None


def refusal_in(line: bytes) -> Refused | None:
    """Return the error in a line of a job's output, or None."""
    if not line.startswith(ERROR):
        return None
    error = msgspec.json.decode(line, type=dict[str, JobFailure])["error"]
    return Refused(error.code, error.field, **error.facts)


def first(lines: Generator[bytes]) -> bytes:
    """Return the first line of a job's output. Raises Refused if it's an error."""
    line = next(lines)
    if refused := refusal_in(line):
        # Free the child process now. Garbage collection might take a while.
        lines.close()
        raise refused
    return line


class Job(Struct, frozen=True):
    """Slow work for a child process. A subclass has the input as its fields, and needs no registration."""

    def run(self, emit: Emit) -> Struct | Answer:
        """Do the work. Call ``emit`` with each partial answer, and return the rest of it. Raises Refused.

        If a page gets them, all are structs. The page's types are generated from this method's annotations.
        """
        raise NotImplementedError

    def encode(self) -> bytes:
        """Return the job as one line for ``last_line``: the name of its class, a space, and its fields as JSON."""
        return f"{type(self).__module__}:{type(self).__name__} ".encode() + msgspec.json.encode(self)


def decoded(line: bytes) -> Job:
    """Return the job that ``Job.encode`` has encoded. This imports its module."""
    name, _, fields = line.partition(b" ")
    return msgspec.json.decode(fields, type=resolve_name(name.decode()))


def last_line(line: bytes, emit: Emit) -> Answer:
    """Run an encoded job, and return the last line of its output. Raises MemoryError."""
    try:
        return {"done": True} | msgspec.to_builtins(decoded(line).run(emit))
    except Refused as error:
        refused = error
    except msgspec.ValidationError as error:
        # The job or a command in its log is invalid.
        refused = invalid(error)
    except MemoryError:
        raise
    except Exception:
        traceback.print_exc()
        refused = Refused("internal")
    return {"error": JobFailure(refused.code, refused.facts, refused.field)}
