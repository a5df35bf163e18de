"""Endpoints about a room's run: its changes, its log, its history, the data inside a node, and its staleness."""

from typing import Annotated

from msgspec import Meta

from engine.model.inspection import Inspection, RingWalk
from engine.model.settings import DISTANCE_MAX_US, Count
from engine.model.units import Us
from engine.model.values import Key
from engine.pbs import Distance
from webapp.rooms.registry import Rooms
from webapp.rooms.requests import Moment
from webapp.runs import jobs
from webapp.runs.endpoints import Seed
from webapp.runs.replay import without_actors
from webapp.runs.run import WORK_MAX
from webapp.server.endpoints import ApiCall, Arguments, Attachment, Cost, Endpoints, JobStream, costs
from webapp.store.log_file import write_log
from webapp.store.log_store import Entry, RoomRow

# With nine nodes, this many trials take a few seconds.
TRIALS_MAX = 100_000
MAP_NODES_MAX = 9

Seq = Annotated[int, Meta(ge=0, le=2**31)]
Copies = Annotated[int, Meta(ge=1, le=MAP_NODES_MAX)]


endpoints = Endpoints()


class HistoryArguments(Arguments, frozen=True):
    seq: Seq | None = None
    after: Moment | None = None
    until: Moment | None = None


class UntilArguments(Arguments, frozen=True):
    until: Moment | None = None


class InspectArguments(Arguments, frozen=True):
    node: Annotated[str, Meta(max_length=32)]
    seq: Seq | None = None
    at_us: Moment | None = None


class RingArguments(Arguments, frozen=True):
    key: Key
    at_us: Moment | None = None


class StalenessArguments(Arguments, frozen=True):
    latency: Annotated[str, Meta(max_length=32)] = "LNKD-DISK"
    n: Copies = 3
    r: Copies = 1
    w: Copies = 1
    distance_us: Annotated[Us, Meta(ge=0, le=DISTANCE_MAX_US)] = 0
    nodes: Count | None = None
    trials: Annotated[int, Meta(ge=1, le=TRIALS_MAX)] = 20_000
    seed: Seed = 1
    room: Annotated[str, Meta(max_length=32)] | None = None


@endpoints.route("GET", "/r/<room>/history", HistoryArguments)
def room_history(call: ApiCall, query: HistoryArguments, room: str) -> JobStream[jobs.StreamHistory]:
    """Stream all changes of a room's run, one per line."""
    is_short = replays_quickly(call, room)
    return JobStream(
        lambda: jobs.StreamHistory(*readable_log(call, room, query.until), query.seq, query.after), is_short
    )


@endpoints.route("GET", "/r/<room>/log.jsonl", UntilArguments)
@costs(Cost.LONG)
def log_file(call: ApiCall, query: UntilArguments, room: str) -> Attachment:
    """Return a room's log for ``quorumscope run``."""
    row, entries = readable_log(call, room, query.until, "download")
    lines = []
    for line in write_log(row, entries if row.realm is None else without_actors(entries)):
        lines.append(line)
        call.parts[Rooms].yield_control()
    return Attachment(f"{room}.log.jsonl", b"".join(lines))


@endpoints.route("GET", "/r/<room>/operations.jsonl", UntilArguments)
def operations_file(call: ApiCall, query: UntilArguments, room: str) -> Attachment:
    """Return a room's history for ``quorumscope check``."""
    is_short = replays_quickly(call, room)
    job = JobStream(lambda: jobs.ExportOperations(*readable_log(call, room, query.until, "download")), is_short)
    return Attachment(f"{room}.operations.jsonl", call.result(job)["history"].encode())


@endpoints.route("GET", "/r/<room>/inspect", InspectArguments)
def inspect(call: ApiCall, query: InspectArguments, room: str) -> Inspection:
    """Return the data inside a node, now or at an earlier moment."""
    is_short = replays_quickly(call, room)
    job = JobStream(lambda: jobs.InspectNode(*readable_log(call, room, query.at_us), query.node, query.seq), is_short)
    return call.result(job)["inspection"]


@endpoints.route("GET", "/r/<room>/ring", RingArguments)
def ring(call: ApiCall, query: RingArguments, room: str) -> RingWalk:
    """Return a key's nodes on the hash ring, now or at an earlier moment."""
    is_short = replays_quickly(call, room)
    job = JobStream(lambda: jobs.WalkRing(*readable_log(call, room, query.at_us), query.key), is_short)
    return call.result(job)["walk"]


@endpoints.route("GET", "/staleness", StalenessArguments)
def staleness(call: ApiCall, query: StalenessArguments) -> JobStream[jobs.PredictStaleness]:
    """Predict how stale reads are. With a room, also measure its actual reads."""

    def job() -> jobs.PredictStaleness:
        row, entries = readable_log(call, query.room) if query.room is not None else (None, [])
        distance = Distance(query.distance_us, query.nodes or query.n)
        return jobs.PredictStaleness(
            query.latency, query.n, query.r, query.w, query.trials, query.seed, row, entries, distance
        )

    return JobStream(job)


def readable_log(
    call: ApiCall, room: str, until_us: Us | None = None, action: str = "history"
) -> tuple[RoomRow, list[Entry]]:
    """Return a room and its log, up to a time or until now. Raises Refused if the request has no access to it."""
    rooms = call.parts[Rooms]
    if (row := rooms.row(room)).realm is not None:
        call.policy.check_log(row, action, call.token)
    row, entries = rooms.log(room, until_us)
    return row, call.policy.anonymized(row, entries) if action == "download" else entries


def replays_quickly(call: ApiCall, room: str) -> bool:
    """Return True if a room is known to replay in a few seconds at most."""
    rooms = call.parts[Rooms]
    return rooms.is_loaded(room) and rooms.current_run(room).work <= WORK_MAX
