"""Endpoints about guarantees: the card of some settings, and the search for a run that breaks one."""

import json
from typing import Annotated

from msgspec import Meta, Struct, structs

from engine.checks.guarantees import CardRow, QuorumSum, card_rows, lost_by_reading_one, promised_by, quorum_sum, winner
from engine.cluster import changed_settings
from engine.model.changes import ClusterState
from engine.model.commands import Configure
from engine.model.guarantees import Guarantee
from engine.model.outcomes import Refused, validated
from engine.model.settings import Count, Settings, named
from webapp.guarantees import jobs
from webapp.guarantees.searching import FindCounterexample
from webapp.server.endpoints import ApiCall, Endpoints, JobStream

endpoints = Endpoints()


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
    return table_of(_cluster_of(query))


def table_of(settings: ClusterState) -> GuaranteeTable:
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
    except ValueError, RecursionError:
        raise Refused("invalid", "datacenters", reason="Expected JSON") from None
    changes = named(validated(fields | {"datacenters": datacenters}, Configure))
    node_count = query.nodes or query.n
    settings = ClusterState(nodes=node_count, overlap=False, n=query.n, w=query.w, r=query.r)

    # Once nodes have joined or left, they can have any names.
    node_names = [node for datacenter in changes["datacenters"] for node in datacenter.nodes]
    if len(node_names) != node_count:
        node_names = [f"n{number}" for number in range(1, node_count + 1)]
    return changed_settings(settings, changes, node_names)
