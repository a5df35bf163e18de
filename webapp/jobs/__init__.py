"""Run slow jobs in child processes, so that the server stays responsive.

These are the jobs. Each is sent to a process as one line of JSON.
"""

from collections.abc import Generator
from typing import Annotated, TypeAlias

import msgspec
from msgspec import Meta, Struct

from engine.changes import ClusterState
from engine.checks.promises import PromiseName
from engine.commands import Read, Write
from engine.counterexamples import InjectedFault, SearchSpace
from engine.outcomes import Refused
from webapp.rooms.figure import FigureRequest
from webapp.rooms.prepared_cluster import PreparedCluster
from webapp.store.log_store import Entry, RoomRow

SEARCH_FAULTS_MAX = 10
SEARCH_RUNS_MAX = 20_000


class Failure(Struct, frozen=True):
    """The reason why a job failed. The caller translates it."""

    code: str
    facts: dict[str, str | int]
    field: str | None = None


def refusal_in(line: bytes) -> Refused | None:
    """Return the error in a line of a job's output, or None."""
    if not line.startswith(b'{"error"'):
        return None
    error = msgspec.json.decode(line, type=dict[str, Failure])["error"]
    return Refused(error.code, error.field, **error.facts)


def first(lines: Generator[bytes, None, None]) -> bytes:
    """Return the first line of a job's output. Raises Refused if it's an error."""
    line = next(lines)
    if refused := refusal_in(line):
        # Free the child process now. Garbage collection might take a while.
        lines.close()
        raise refused
    return line


class _Job(Struct, frozen=True, tag=True):
    pass


class StreamHistory(_Job, frozen=True):
    """Return all changes of a run: the log entries up to ``seq``, then everything until the room's current time."""

    row: RoomRow
    entries: list[Entry]
    seq: int | None = None


class StreamPackedHistory(_Job, frozen=True):
    """Return all changes of the run in a packed log."""

    packed: str


class StreamFigure(_Job, frozen=True):
    """Return all changes of an embedded cluster, then its checked ``options``, and the ``packed`` log for a copy."""

    request: FigureRequest


class ExportOperations(_Job, frozen=True):
    """Return the operations of a run as a history for the consistency check."""

    row: RoomRow
    entries: list[Entry]


class CheckHistories(_Job, frozen=True):
    """Return a chart with a verdict for each history in a text. ``initial`` is a value as someone typed it."""

    text: str
    initial: str = ""


class InspectNode(_Job, frozen=True):
    """Return the data inside a node after the log entries up to ``seq``, at the room's current time."""

    row: RoomRow
    entries: list[Entry]
    node: str
    seq: int | None = None


class DescribeCluster(_Job, frozen=True):
    """Replay a cluster of a plan, check the ``action`` of its question, and return a ``description``."""

    cluster: PreparedCluster
    action: Read | Write | None


class PredictStaleness(_Job, frozen=True):
    """Predict how stale reads are: a curve for r and w, and a map of all their combinations.

    With a ``row``, also measure the reads in that room.
    """

    latency: str
    n: int
    r: int
    w: int
    trials: int
    seed: int = 1
    row: RoomRow | None = None
    entries: list[Entry] = []


class FindCounterexample(_Job, frozen=True, forbid_unknown_fields=True):
    """Search for the run with the fewest faults that violates a guarantee."""

    space: SearchSpace
    faults_max: Annotated[int, Meta(ge=0, le=SEARCH_FAULTS_MAX)] = SEARCH_FAULTS_MAX
    runs_max: Annotated[int, Meta(ge=1, le=SEARCH_RUNS_MAX)] = SEARCH_RUNS_MAX


class BreakPromise(_Job, frozen=True):
    """Show how a promise of the guarantees card fails with these settings, and how to fix it."""

    promise: PromiseName
    settings: ClusterState


class PlayAttack(_Job, frozen=True, forbid_unknown_fields=True):
    """Judge an attempt at a "Break it" challenge."""

    space: SearchSpace
    faults: Annotated[tuple[InjectedFault, ...], Meta(max_length=SEARCH_FAULTS_MAX)]


class AssessDesign(_Job, frozen=True, forbid_unknown_fields=True):
    """Judge an attempt at the "Build it" challenge with this slug."""

    challenge: str
    design: dict[str, bool | int | str]


class HashPassword(_Job, frozen=True):
    """Hash a new password."""

    password: str


class CheckPassword(_Job, frozen=True):
    """Compare a password with a stored hash. Without a hash, this takes just as long."""

    password: str
    hashed: str | None


Job: TypeAlias = (
    StreamHistory
    | StreamPackedHistory
    | StreamFigure
    | ExportOperations
    | CheckHistories
    | InspectNode
    | DescribeCluster
    | PredictStaleness
    | FindCounterexample
    | BreakPromise
    | PlayAttack
    | AssessDesign
    | HashPassword
    | CheckPassword
)
