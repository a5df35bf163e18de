"""Endpoints about runs: their changes, logs, and histories, the data inside a node, and what can go wrong in them."""

import json
from collections.abc import Callable
from typing import Annotated

from msgspec import Meta, Struct, structs

from engine.checks.guarantees import CardRow, QuorumSum, card_rows, lost_by_reading_one, promised_by, quorum_sum, winner
from engine.cluster import changed_settings
from engine.model.changes import ClusterState
from engine.model.commands import Configure
from engine.model.guarantees import Guarantee
from engine.model.inspection import Inspection, RingWalk
from engine.model.outcomes import Refused, validated
from engine.model.settings import Count, Settings, named
from engine.model.units import SECOND, Us
from engine.model.values import Key
from engine.simulation import SEED_MAX
from webapp.i18n.catalog import Language
from webapp.rooms import jobs
from webapp.rooms.embed import EmbedRequest
from webapp.rooms.player_options import PlayerOptions
from webapp.rooms.registry import Rooms
from webapp.rooms.requests import Moment
from webapp.rooms.run import WORK_MAX
from webapp.rooms.scenarios import row_of
from webapp.rooms.searching import FindCounterexample
from webapp.server.endpoints import ApiCall, Arguments, Attachment, Cost, Endpoints, JobStream, costs, parse_json
from webapp.store.log_file import write_log
from webapp.store.log_store import Entry, RoomRow

# Without new commands, a run has nothing new to show after this time.
UNTIL_MAX_US: Us = 3600 * SECOND
# With nine nodes, this many trials take a few seconds.
TRIALS_MAX = 100_000
MAP_NODES_MAX = 9
PACKED_BYTES_MAX = 1_000_000

Seq = Annotated[int, Meta(ge=0, le=2**31)]
Seed = Annotated[int, Meta(ge=0, le=SEED_MAX)]
Copies = Annotated[int, Meta(ge=1, le=MAP_NODES_MAX)]


endpoints = Endpoints()


class BlankPlayers(Struct, frozen=True):
    """The source of each language's ``BlankPlayer``. A server renders it, and a static site has it as a file."""

    json_for: Callable[[Language], bytes]


class HistoryArguments(Arguments, frozen=True):
    seq: Seq | None = None
    until: Moment | None = None


class ScenarioArguments(Arguments, frozen=True):
    seed: Seed = 1
    until: Annotated[int, Meta(ge=0, le=UNTIL_MAX_US)] | None = None


class UntilArguments(Arguments, frozen=True):
    until: Moment | None = None


class PlayerArguments(PlayerOptions, frozen=True, forbid_unknown_fields=True):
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
    trials: Annotated[int, Meta(ge=1, le=TRIALS_MAX)] = 20_000
    seed: Seed = 1
    room: Annotated[str, Meta(max_length=32)] | None = None


@endpoints.route("GET", "/r/<room>/history", HistoryArguments)
def room_history(call: ApiCall, query: HistoryArguments, room: str) -> JobStream[jobs.StreamHistory]:
    """Stream all changes of a room's run, one per line."""
    return JobStream(lambda: jobs.StreamHistory(*_log(call, room, query.until), query.seq), _is_short(call, room))


@endpoints.route("GET", "/scenarios/<name>/history", ScenarioArguments)
def scenario_history(_call: ApiCall, query: ScenarioArguments, name: str) -> JobStream[jobs.StreamHistory]:
    """Stream a scenario's run without creating a room. By default, it ends with the scenario."""
    row = row_of(name, query.seed, query.until)
    return JobStream(lambda: jobs.StreamHistory(row, []), is_short=query.until is None)


@endpoints.route("POST", "/history")
def packed_history(call: ApiCall, _query: Arguments) -> JobStream[jobs.StreamPackedHistory]:
    """Stream the run of a packed log from the request body."""
    packed = call.body(PACKED_BYTES_MAX, Refused("too_long", "packed", max=WORK_MAX)).decode(errors="replace")
    return JobStream(lambda: jobs.StreamPackedHistory(packed.strip()), is_short=True)


@endpoints.route("POST", "/embed-history")
def embed_history(call: ApiCall, _: Arguments) -> JobStream[jobs.StreamEmbed]:
    """Stream the run of an embedded cluster, with the reader's commands."""
    request = parse_json(call.body(PACKED_BYTES_MAX, Refused("too_long", "run", max=WORK_MAX)), EmbedRequest)
    return JobStream(lambda: jobs.StreamEmbed(request), is_short=True)


@endpoints.route("GET", "/r/<room>/log.jsonl", UntilArguments)
@costs(Cost.LONG)
def log_file(call: ApiCall, query: UntilArguments, room: str) -> Attachment:
    """Return a room's log for ``quorumscope run``."""
    lines = []
    for line in write_log(*_log(call, room, query.until, "download")):
        lines.append(line)
        call.parts[Rooms].yield_control()
    return Attachment(f"{room}.log.jsonl", b"".join(lines))


@endpoints.route("GET", "/r/<room>/operations.jsonl", UntilArguments)
def operations_file(call: ApiCall, query: UntilArguments, room: str) -> Attachment:
    """Return a room's history for ``quorumscope check``."""
    is_short = _is_short(call, room)
    job = JobStream(lambda: jobs.ExportOperations(*_log(call, room, query.until, "download")), is_short)
    return Attachment(f"{room}.operations.jsonl", call.result(job)["history"].encode())


@endpoints.route("GET", "/r/<room>/player.html", PlayerArguments)
def player_file(call: ApiCall, query: PlayerArguments, room: str) -> Attachment:
    """Return a room's run as a page that plays offline."""

    def job() -> jobs.ExportPlayer:
        row, entries = _log(call, room, query.until, "download")
        return jobs.ExportPlayer(row, entries, query, call.parts[BlankPlayers].json_for(call.language))

    page = call.result(JobStream(job, _is_short(call, room)))["page"]
    return Attachment(f"{room}.player.html", page.encode(), "text/html")


@endpoints.route("GET", "/r/<room>/inspect", InspectArguments)
def inspect(call: ApiCall, query: InspectArguments, room: str) -> Inspection:
    """Return the data inside a node, now or at an earlier moment."""
    is_short = _is_short(call, room)
    job = JobStream(lambda: jobs.InspectNode(*_log(call, room, query.at_us), query.node, query.seq), is_short)
    return call.result(job)["inspection"]


@endpoints.route("GET", "/r/<room>/ring", RingArguments)
def ring(call: ApiCall, query: RingArguments, room: str) -> RingWalk:
    """Return a key's nodes on the hash ring, now or at an earlier moment."""
    job = JobStream(lambda: jobs.WalkRing(*_log(call, room, query.at_us), query.key), _is_short(call, room))
    return call.result(job)["walk"]


@endpoints.route("GET", "/staleness", StalenessArguments)
def staleness(call: ApiCall, query: StalenessArguments) -> JobStream[jobs.PredictStaleness]:
    """Predict how stale reads are. With a room, also measure its actual reads."""

    def job() -> jobs.PredictStaleness:
        row, entries = _log(call, query.room) if query.room is not None else (None, [])
        return jobs.PredictStaleness(query.latency, query.n, query.r, query.w, query.trials, query.seed, row, entries)

    return JobStream(job)


def _log(call: ApiCall, room: str, until_us: Us | None = None, action: str = "history") -> tuple[RoomRow, list[Entry]]:
    """Return a room and its log, up to a time or until now. Raises Refused if the request has no access to it."""
    rooms = call.parts[Rooms]
    if (row := rooms.row(room)).realm is not None:
        call.policy.check_log(row, action, call.token)
    return rooms.log(room, until_us)


def _is_short(call: ApiCall, room: str) -> bool:
    """Return True if a room is known to replay in a few seconds at most."""
    rooms = call.parts[Rooms]
    return rooms.is_loaded(room) and rooms.current_run(room).work <= WORK_MAX


class ClusterArguments(Settings, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """A cluster's settings. By default, it has n nodes. ``datacenters`` is JSON."""

    nodes: Count | None = None
    datacenters: Annotated[str, Meta(max_length=4000)] = "[]"  # type: ignore[bad-override]


class CounterexampleArguments(ClusterArguments, frozen=True, kw_only=True):
    guarantee: Guarantee
    caveat: Annotated[str, Meta(max_length=64)] | None = None
    scenario: Annotated[str, Meta(max_length=64)] = ""


class GuaranteeTable(Struct, frozen=True):
    """The guarantees card of a cluster's settings. ``winner`` is an extra row about compare-and-set."""

    rows: list[CardRow]
    winner: CardRow | None
    quorums: QuorumSum | None
    lost_by_reading_one: list[Guarantee]
    promised: dict[str, tuple[Guarantee, ...]]


@endpoints.route("GET", "/guarantees", ClusterArguments)
def guarantees(_call: ApiCall, query: ClusterArguments) -> GuaranteeTable:
    """Return the rows of the card, and whether the quorums overlap."""
    settings = _cluster_of(query)
    rows = list(card_rows(settings).values())
    promised: dict[str, tuple[Guarantee, ...]] = {row.guarantee: promised_by(row.guarantee, settings) for row in rows}
    return GuaranteeTable(rows, winner(settings), quorum_sum(settings), lost_by_reading_one(settings), promised)


@endpoints.route("GET", "/guarantees/counterexample", CounterexampleArguments)
def counterexample(_call: ApiCall, query: CounterexampleArguments) -> JobStream[jobs.BreakGuarantee]:
    """Stream the search for a run that breaks one row of the card."""
    job = jobs.BreakGuarantee(query.guarantee, _cluster_of(query), query.caveat, query.scenario)
    return JobStream(lambda: job)


@endpoints.route("POST", "/search", json=FindCounterexample)
def search(_call: ApiCall, job: FindCounterexample) -> JobStream[FindCounterexample]:
    """Stream the search that the request body describes."""
    return JobStream(lambda: job)


def _cluster_of(query: ClusterArguments) -> ClusterState:
    """Return the settings of the cluster that a query describes. Raises Refused if they're invalid, or conflict."""
    fields = {name: value for name, value in structs.asdict(query).items() if name in Settings.__struct_fields__}
    try:
        datacenters = json.loads(query.datacenters)
    except (ValueError, RecursionError):
        raise Refused("invalid", "datacenters", reason="Expected JSON") from None
    changes = named(validated(fields | {"datacenters": datacenters}, Configure))
    node_count = query.nodes or query.n
    settings = ClusterState(nodes=node_count, overlap=False, n=query.n, w=query.w, r=query.r)

    # Once nodes have joined or left, they can have any names.
    node_names = [node for datacenter in changes["datacenters"] for node in datacenter.nodes]
    if len(node_names) != node_count:
        node_names = [f"n{number}" for number in range(1, node_count + 1)]
    return changed_settings(settings, changes, node_names)
