"""The slow work about runs: replays, and staleness predictions."""

from collections.abc import Iterable, Sequence

from msgspec import UNSET, Struct, UnsetType

from engine.checks import from_changes, to_json
from engine.checks.history import Note
from engine.checks.stale_reads import LiveStaleReads
from engine.model.changes import Change
from engine.model.outcomes import Refused
from engine.model.units import Us
from engine.pbs import Distance, QuorumStaleness, cells, checked, staleness
from webapp.runs import replay
from webapp.runs.commands import Pace
from webapp.runs.replay import numbering_refusals, unpack
from webapp.runs.run import WORK_MAX, Run
from webapp.runs.scenarios import is_from_other_engine
from webapp.server.jobs import Answer, Emit, Job
from webapp.store.log_store import Entry, RoomRow

# The map shows its values as colors, so it needs fewer trials.
MAP_TRIALS_MAX = 20_000


class HistoryPart(Struct, frozen=True):
    """The next changes of a run, and those of its comparison cluster, if it has one.

    If the history leaves out the start of the run, its first line has the full state at ``snapshot_us``.
    """

    changes: list[Change]
    comparison: list[Change] | None
    snapshot_us: Us | UnsetType = UNSET


class HistoryEnd(Struct, frozen=True):
    """The last line of a history. The ``notes`` say how it may differ from the original run."""

    digest: str
    at_us: Us
    pace: Pace
    scenario: str
    title: str
    seed: int
    notes: list[Note]


class TrialProgress(Struct, frozen=True):
    """The share of the trials that are done, from 0 to 1."""

    progress: float


class MapCells(Struct, frozen=True):
    """More cells for the map of all r and w."""

    cells: list[QuorumStaleness]


class StalenessCurve(Struct, frozen=True):
    """The prediction for one r and w. A point has the ms since the commit, the share of fresh reads, and its margin."""

    curve: list[tuple[float, float, float]]
    t_visibility_ms: float
    read_ms: float
    write_ms: float


class MeasuredRead(Struct, frozen=True):
    """A room's ``read``, which began ``since_us`` after a write was acknowledged."""

    since_us: Us
    fresh: bool
    read: str


class MeasuredReads(Struct, frozen=True):
    """The reads of a room that follow an acknowledged write."""

    measured: list[MeasuredRead]


class StalenessEnd(Struct, frozen=True):
    """The last line of a prediction. The earlier ones have everything."""


class StreamHistory(Job, frozen=True):
    """Return all changes of a run: the log entries up to ``seq``, then everything until the room's current time.

    With ``from_us``, the state at that time replaces the changes up to it.
    """

    row: RoomRow
    entries: list[Entry]
    seq: int | None = None
    from_us: Us | None = None

    def run(self, emit: Emit[HistoryPart]) -> HistoryEnd:
        entries = self.entries[: self.seq]
        # A run from another engine may end before that time.
        if not self.from_us or is_from_other_engine(self.row):
            return emit_history(self.row, entries, emit)
        run = replay.replay(self.row, entries, until_us=min(self.from_us, self.row.clock_us))
        emit(HistoryPart(*run.present(), snapshot_us=run.now_us))
        return emit_history(self.row, entries[run.seq :], emit, run=run)


class StreamPackedHistory(Job, frozen=True):
    """Return all changes of the run in a packed log."""

    packed: str

    def run(self, emit: Emit[HistoryPart]) -> HistoryEnd:
        row, entries = unpack(self.packed)
        with numbering_refusals(entries) as numbered:
            return emit_history(row, numbered, emit, WORK_MAX)


class ExportOperations(Job, frozen=True):
    """Return the operations of a run as a history for the consistency check."""

    row: RoomRow
    entries: list[Entry]

    def run(self, emit: Emit) -> Answer:
        operations = from_changes(replay.stream(self.row, self.entries))
        return {"history": to_json(self.row.id, operations).decode()}


class InspectNode(Job, frozen=True):
    """Return the data inside a node after the log entries up to ``seq``, at the room's current time."""

    row: RoomRow
    entries: list[Entry]
    node: str
    seq: int | None = None

    def run(self, emit: Emit) -> Answer:
        run = replay.replay(self.row, self.entries[: self.seq])
        return {"inspection": run.first.simulation.inspect(self.node)}


class WalkRing(Job, frozen=True):
    """Return a key's nodes on the hash ring, at the room's current time."""

    row: RoomRow
    entries: list[Entry]
    key: str

    def run(self, emit: Emit) -> Answer:
        return {"walk": replay.replay(self.row, self.entries).first.simulation.walk_ring(self.key)}


class PredictStaleness(Job, frozen=True):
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
    entries: Sequence[Entry] = ()
    distance: Distance | None = None

    def run(self, emit: Emit[TrialProgress | MapCells | StalenessCurve | MeasuredReads]) -> StalenessEnd:
        try:
            checked(self.latency, self.n, self.r, self.w, self.trials, self.seed, distance=self.distance)
        except Refused as refused:
            field = "latency" if refused.field == "profile" else refused.field
            raise Refused(refused.code, field, **refused.facts) from None
        map_trials = min(self.trials, MAP_TRIALS_MAX)
        trials_total = self.trials + map_trials
        done = 0

        def progress(count: int) -> None:
            nonlocal done
            done += count
            emit(TrialProgress(round(done / trials_total, 4)))

        # Start with the map: it's fast, and already gives a rough answer.
        for cell in cells(
            self.latency, n=self.n, trials=map_trials, seed=self.seed, distance=self.distance, progress=progress
        ):
            emit(MapCells([cell]))
        prediction = staleness(
            self.latency,
            n=self.n,
            r=self.r,
            w=self.w,
            trials=self.trials,
            seed=self.seed,
            at_ms=None,
            distance=self.distance,
            progress=progress,
        )
        curve = [(float(at_ms), share, prediction.margin[at_ms]) for at_ms, share in prediction.consistent_at.items()]
        emit(StalenessCurve(curve, prediction.t_visibility_ms, prediction.read_ms, prediction.write_ms))
        if self.row is not None:
            emit(MeasuredReads(_measured(list(replay.stream(self.row, self.entries)))))
        return StalenessEnd()


def emit_history(
    row: RoomRow, entries: Iterable[Entry], emit: Emit[HistoryPart], work_max: int | None = None, run: Run | None = None
) -> HistoryEnd:
    """Emit a run's changes in batches, and return the facts about its end. ``run`` is one to continue."""
    run = run or Run(row)
    for changes, comparison in replay.run_of(row, entries, run=run, work_max=work_max):
        emit(HistoryPart(changes, comparison))
    return history_end(run)


def history_end(run: Run) -> HistoryEnd:
    return HistoryEnd(
        digest=run.digest(),
        at_us=run.now_us,
        pace=run.pace,
        scenario=run.scenario.name,
        title=run.scenario.title,
        seed=run.first.simulation.seed,
        notes=run.notes,
    )


def _measured(changes: list[Change]) -> list[MeasuredRead]:
    """Judge each read that follows an acknowledged write."""
    check = LiveStaleReads()
    by_read = {read.operation.id: check.staleness(read) for change in changes for read in check.observe(change)}
    return [
        MeasuredRead(staleness.since_us, not staleness.missed, read)
        for read, staleness in by_read.items()
        if staleness.since_us is not None
    ]
