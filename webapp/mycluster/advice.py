"""What helps against each ⚠: apply a few changes to the pasted cluster, assess each result, and choose the best.

If none helps, or if we haven't tried its steps on such a cluster, we only explain the problem.
"""

import re
from collections.abc import Iterator
from contextlib import suppress
from itertools import product
from typing import NamedTuple

from msgspec import Struct

from engine.checks.guarantees import CardRow
from engine.model.changes import ClusterState
from engine.model.outcomes import Refused
from engine.model.sentence import Sentence
from engine.model.values import ReadLevel, WriteLevel
from engine.protocols.levels import is_local
from webapp.guarantees.remedies import ENOUGH_COPIES, database_of
from webapp.mycluster.card import GRACE_MIN_S, SHORT_GRACE, causes, reason_of
from webapp.mycluster.cluster import MyCluster, cluster_of
from webapp.mycluster.cql import ANY_TABLE, Keyspace
from webapp.mycluster.effects import Effect, Standing, gains, grade, losses
from webapp.mycluster.layout import is_changing
from webapp.mycluster.procedures import ClusterChange, Migration, ProcedureStep
from webapp.mycluster.summary import phrase

# Cassandra allows no others. That also keeps a stranger's link from adding anything to a command.
_NAME = re.compile(r"\w+", re.ASCII)
# The database chooses the levels for its own keyspaces, so they can't be read at ALL while copies are empty.
_INTERNAL = re.compile(r"(system|dse)(_|$)")


class Procedure(Struct, frozen=True):
    """A change, what gets ``better`` and ``worse``, what must hold ``first``, and what's unsafe ``meanwhile``."""

    title: list[Sentence]
    better: list[Effect]
    worse: list[Effect]
    first: list[Sentence]
    steps: list[ProcedureStep]
    meanwhile: list[Sentence]


class _Trial(NamedTuple):
    migration: Migration
    before: Standing
    after: Standing

    @property
    def is_harmful(self) -> bool:
        """Whether it stops requests that work now, or gives up correct reads or deletes. No gain is worth that."""
        stops_requests = any(cell.kind == "now" for cell in self.after.cells_below(self.before))
        lost = {row.guarantee for row in self.after.rows_below(self.before)}
        revives_deletes = self.after.has_short_grace and not self.before.has_short_grace
        return stops_requests or revives_deletes or bool(lost & {"fresh_reads", "monotonic_reads"})

    def helps(self, row: CardRow) -> bool:
        new = self.after.rows.get(row.guarantee, row)
        change = self.migration.change
        # These two end an acute danger, so they're worth it even without a ✓.
        return grade(new) > grade(row) if change.starts_nodes or change.grace else new.holds == "yes"

    def price(self) -> tuple[bool, int, bool, int]:
        change = self.migration.change
        loses_availability = any(row.guarantee == "availability" for row in self.after.rows_below(self.before))
        return loses_availability, len(self.after.cells_below(self.before)), bool(change.copies), len(change.parts)

    def procedure(self) -> Procedure:
        migration = self.migration
        costs = [Effect("costs", [price]) for price in migration.prices()]
        return Procedure(
            title=migration.title(),
            better=gains(self.before, self.after),
            worse=losses(self.before, self.after) + costs,
            first=list(migration.conditions()),
            steps=list(migration.steps()),
            meanwhile=list(migration.risks()),
        )


class Advisor:
    """The advice for one cluster. ``procedures`` has those that ``advise`` has referred to so far."""

    def __init__(self, cluster: MyCluster, settings: ClusterState) -> None:
        self.cluster = cluster
        self.settings = settings
        self.procedures: list[Procedure] = []
        self._database = database_of(cluster.preset, settings)
        self._obstacle = _obstacle(cluster)
        self._trials: list[_Trial] = []
        if cluster.keyspace and not self._obstacle:
            self._trials = [trial for trial in _trials(cluster, cluster.keyspace) if not trial.is_harmful]

    def advise(self, row: CardRow) -> tuple[list[Sentence], int | None]:
        """Return what to say about a row, and the number of the procedure that helps, counted from 1."""
        if row.holds == "yes" or self._database is None:
            return [], None
        lines = list(causes(row, self.cluster, self.settings, self._database)) or [reason_of(row)]
        best = min((trial for trial in self._trials if trial.helps(row)), key=_Trial.price, default=None)
        if best is None:
            return lines + self._why_none(row), None

        procedure = best.procedure()
        if procedure not in self.procedures:
            self.procedures.append(procedure)
        number = self.procedures.index(procedure) + 1
        return [*lines, phrase("advice.procedure", number=number, reason=row.reason)], number

    def _why_none(self, row: CardRow) -> list[Sentence]:
        is_by_design = row.guarantee in ("no_lost_writes", "stays_deleted") and row.reason != SHORT_GRACE
        if is_by_design and self._database == "cassandra":
            return []
        keyspace = self.cluster.keyspace
        if self._obstacle or not keyspace:
            code = self._obstacle
        elif self.cluster.has_down_nodes:
            code = "down"
        elif ANY_TABLE in keyspace.tables:
            code = "link"
        elif keyspace.features.get("view") and _more_copies(self.cluster, keyspace):
            code = "views"
        else:
            code = "untried"
        return [phrase(f"none.{code}")]


def _obstacle(cluster: MyCluster) -> str | None:
    """Return the code of a reason why no procedure applies to a cluster, if there is one."""
    keyspace = cluster.keyspace
    if cluster.preset != "cassandra" or (keyspace and ("scylladb" in keyspace.dialects or keyspace.rack_lists)):
        return "database"
    if not keyspace or not cluster.status:
        return "paste"
    if any(map(is_changing, cluster.nodes)):
        return "changing"
    if _INTERNAL.match(keyspace.name) or not all(map(_NAME.fullmatch, keyspace.spellings)):
        return "untried"
    # The command line can add settings that the paste doesn't have.
    if cluster_of(cluster.choices, keyspace, cluster.status).scenario != cluster.scenario:
        return "untried"
    # With -pr, a repair would skip the ranges of the nodes that the status leaves out.
    if keyspace.copies.keys() - {"", *cluster.status}:
        return "partial_status"
    if cluster.has_down_nodes:
        can_revive_deletes = sum(keyspace.copies.values()) > 1 and keyspace.weakest.gc_grace_seconds < GRACE_MIN_S
        return "short_grace" if can_revive_deletes else None
    if "new_replicas" in keyspace.notes:
        return "new_replicas"
    return "untried" if cluster.lacks_nodes else None


def _trials(cluster: MyCluster, keyspace: Keyspace) -> Iterator[_Trial]:
    before = Standing(cluster)
    for change in _changes(cluster, keyspace, before.settings):
        if change.parts:
            migration = Migration(cluster, keyspace, change)
            # With more copies, the cluster may be too large to assess.
            with suppress(Refused):
                yield _Trial(migration, before, Standing(migration.result()))


def _changes(cluster: MyCluster, keyspace: Keyspace, settings: ClusterState) -> Iterator[ClusterChange]:
    """Yield the changes that are worth trying. Of two that are equally good, the first one is advised."""
    if cluster.has_down_nodes:
        # Until they're back, Cassandra refuses ALTER KEYSPACE, and repairs fail.
        yield ClusterChange(starts_nodes=True)
        return

    tables = {} if ANY_TABLE in keyspace.tables else keyspace.tables
    yield ClusterChange(grace=[name for name, table in tables.items() if table.gc_grace_seconds < GRACE_MIN_S])

    without_read_repair = [name for name, table in tables.items() if table.read_repair == "none"]
    # A replica updates a view from its own copy of the row, which a new replica doesn't have yet.
    more_copies = {} if keyspace.features.get("view") else _more_copies(cluster, keyspace)
    copies_options = [{}, more_copies] if more_copies else [{}]
    read_repair_options = [[], without_read_repair] if without_read_repair else [[]]
    for copies, read_repair, (write, read) in product(copies_options, read_repair_options, _levels(settings)):
        yield ClusterChange(
            copies=copies,
            read_repair=read_repair,
            write_level=None if write == settings.write_level else write,
            read_level=None if read == settings.read_level else read,
        )


def _more_copies(cluster: MyCluster, keyspace: Keyspace) -> dict[str, int]:
    """Return the replication with enough copies wherever there are nodes for them, or nothing if that adds none."""
    copies = {
        name: max(n, ENOUGH_COPIES) if cluster.nodes_in(name) >= ENOUGH_COPIES else n
        for name, n in keyspace.copies.items()
    }
    return {} if copies == keyspace.copies else copies


def _levels(settings: ClusterState) -> list[tuple[WriteLevel, ReadLevel]]:
    """Return pairs of levels for writes and reads: the current one, and then those with quorums."""
    pairs: list[tuple[WriteLevel, ReadLevel]] = [("QUORUM", "QUORUM"), ("LOCAL_QUORUM", "LOCAL_QUORUM")]
    if is_local(settings.write_level) or is_local(settings.read_level):
        pairs.reverse()
    if len(settings.datacenters) > 1:
        pairs.append(("EACH_QUORUM", "LOCAL_QUORUM"))
    if settings.read_level.endswith("SERIAL"):
        # No other level sees unfinished transactions, and no row would show that loss.
        pairs = [(write, settings.read_level) for write, _ in pairs]
    return [*dict.fromkeys([(settings.write_level, settings.read_level), *pairs])]
