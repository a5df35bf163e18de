"""The changes that we advise for Cassandra, and the steps that make them without losing a row or a read.

tests/real_databases/cassandra/test_procedures.py runs these steps on a real cluster. Don't add one that it doesn't run.
"""

from collections.abc import Iterable, Iterator

from msgspec import Struct, structs

from engine.cluster import first_settings
from engine.model.changes import ClusterState
from engine.model.sentence import Sentence
from engine.model.units import DAY, SECOND
from engine.model.values import ReadLevel, WriteLevel
from engine.protocols.levels import block_for, overlaps
from webapp.mycluster.cluster import MyCluster, cluster_of, copies_in
from webapp.mycluster.cql import CqlTable, Keyspace, replication_map
from webapp.mycluster.status import StatusRow
from webapp.mycluster.summary import NAMES_MAX, listed, phrase

_DEFAULTS = CqlTable()


class ClusterChange(Struct, frozen=True, kw_only=True):
    """What a procedure changes. Whatever is empty stays as it is.

    Attributes:
        starts_nodes: Whether the nodes that are down come back.
        copies: The keyspace's whole replication, as in ``Keyspace``.
        read_repair: The tables that get the default of this option, as with ``grace``.
    """

    starts_nodes: bool = False
    copies: dict[str, int] = {}
    write_level: WriteLevel | None = None
    read_level: ReadLevel | None = None
    read_repair: list[str] = []
    grace: list[str] = []

    @property
    def parts(self) -> list[str]:
        return [name for name, value in structs.asdict(self).items() if value]


class ProcedureStep(Struct, frozen=True):
    """What to do and where, and the exact ``commands``. It has none if they depend on the driver or the platform."""

    text: Sentence
    commands: list[str] = []


class Migration:
    """A change to a cluster whose keyspace and status we know."""

    def __init__(self, cluster: MyCluster, keyspace: Keyspace, change: ClusterChange) -> None:
        self.cluster = cluster
        self.keyspace = keyspace
        self.change = change
        self.old = first_settings(cluster.scenario)
        self.write_level = change.write_level or self.old.write_level
        self.read_level = change.read_level or self.old.read_level

    def result(self) -> MyCluster:
        """Return the cluster after the last step. Raises Refused if it's too large for us."""
        change = self.change
        tables = dict(self.keyspace.tables)
        for name in change.read_repair:
            tables[name] = structs.replace(tables[name], read_repair=_DEFAULTS.read_repair)
        for name in change.grace:
            tables[name] = structs.replace(tables[name], gc_grace_seconds=_DEFAULTS.gc_grace_seconds)
        keyspace = structs.replace(self.keyspace, copies=change.copies or self.keyspace.copies, tables=tables)

        status = self.cluster.status
        if change.starts_nodes:
            status = {name: [structs.replace(row, is_up=True) for row in rows] for name, rows in status.items()}
        choices = structs.replace(self.cluster.choices, write_level=self.write_level, read_level=self.read_level)
        return cluster_of(choices, keyspace, status)

    def title(self) -> list[Sentence]:
        levels = {"write_level": self.write_level, "read_level": self.read_level}
        return [phrase(f"change.{part}", **levels) for part in self.change.parts]

    def conditions(self) -> Iterator[Sentence]:
        """Yield what must hold before the first step."""
        yield phrase("first.levels", write_level=self.old.write_level, read_level=self.old.read_level)
        yield phrase("first.disks" if self.change.starts_nodes else "first.all_up")
        if self.change.starts_nodes and self._needs_repair:
            yield _deadline(self.keyspace.weakest.gc_grace_seconds)
            if not self.keyspace.tables:
                yield phrase("first.default_grace")
        if self.change.starts_nodes:
            yield phrase("first.other_keyspaces")
        if self.change.copies:
            yield phrase("first.replication", replication=replication_map(self.keyspace.copies))
            yield phrase("first.no_transactions")
            yield phrase("first.no_hidden_reads")

    def prices(self) -> Iterator[Sentence]:
        """Yield the costs that neither the card nor the table of failures shows."""
        if self.change.copies:
            yield phrase("price.copies", old=self.old.n, new=sum(self.change.copies.values()))
        yield from (phrase(f"price.{part}") for part in self.change.parts if part in ("read_repair", "grace"))

    def steps(self) -> Iterator[ProcedureStep]:
        change = self.change
        name = self.keyspace.name
        if change.starts_nodes:
            down = [row for row in self.cluster.nodes if not row.is_up]
            yield ProcedureStep(phrase("step.start", nodes=_addresses(down)))
            yield ProcedureStep(phrase("step.wait_for_nodes"), ["nodetool status"])

        interim_level = self._interim_read_level
        if interim_level != self.old.read_level:
            yield ProcedureStep(phrase("step.read_level", name=name, level=interim_level))
        if change.write_level:
            yield ProcedureStep(phrase("step.write_level", name=name, level=change.write_level))
        if statements := list(self._statements()):
            yield ProcedureStep(phrase("step.cql"), statements)
            yield ProcedureStep(phrase("step.wait_for_schema"), ["nodetool describecluster"])
        if self._needs_repair:
            # An incremental repair skips what was repaired before. With -pr, each range is only repaired once.
            where = phrase("step.repair", names=listed(self._datacenters), nodes=_addresses(self._replicas))
            yield ProcedureStep(where, [f"nodetool repair --full -pr {name}"])
        if interim_level != self.read_level:
            yield ProcedureStep(phrase("step.read_level", name=name, level=self.read_level))

    def risks(self) -> Iterator[Sentence]:
        """Yield what's unsafe between the first step and the last."""
        interim_level = self._interim_read_level
        if self.change.copies:
            yield phrase("risk.empty_copies")
            if self.change.write_level and _spares_no_replica(self.old, self.write_level):
                yield phrase("risk.no_spare", level=self.write_level)
        if interim_level == "ALL":
            yield phrase("risk.all")
        if self._needs_repair:
            if not all(overlaps(self.old, level, interim_level) for level in (self.old.write_level, self.write_level)):
                yield phrase("risk.stale", level=interim_level)
            yield phrase("risk.repair")
        if self.change.grace:
            yield phrase("risk.purged")

    @property
    def _interim_read_level(self) -> ReadLevel:
        """A level that finds both old and new writes as reliably as reads do now."""
        if self.change.copies:
            # The old replicas stay replicas, but any smaller level may only ask the new ones.
            return "ALL"
        old = self.old
        now = _fresh_in(old, old.write_level, old.read_level)
        candidates = (old.read_level,) if self._reads_fewer_replicas else (self.read_level, old.read_level)
        for level in candidates:
            if now <= _fresh_in(old, old.write_level, level) & _fresh_in(old, self.write_level, level):
                return level
        return "ALL"

    @property
    def _reads_fewer_replicas(self) -> bool:
        """If so, a repair comes first. A paste doesn't show empty copies, or the levels that older writes had."""

        def replicas(level: ReadLevel, home: str) -> int:
            return sum(block_for(level, self.old.n, self.old.datacenters, home).values())

        return any(
            replicas(self.read_level, home) < replicas(self.old.read_level, home) for home in copies_in(self.old)
        )

    @property
    def _needs_repair(self) -> bool:
        if self.change.starts_nodes:
            places = self.cluster.layouts[0].datacenters
            # A repair fails if there's no second copy to compare.
            homeless_copies = sum(map(self.cluster.missing_copies, places if self.old.datacenters else places[:1]))
            return self.old.n - homeless_copies > 1
        if self.change.copies or self._reads_fewer_replicas:
            return True
        changes_levels = bool(self.change.write_level or self.change.read_level)
        return changes_levels and self.old.n > 1 and not overlaps(self.old, self.old.write_level, self.read_level)

    @property
    def _datacenters(self) -> list[str]:
        """The names of those that have copies."""
        copies = self.keyspace.copies
        return [name for name in self.cluster.status if name in copies or "" in copies]

    @property
    def _replicas(self) -> list[StatusRow]:
        return [row for name in self._datacenters for row in self.cluster.status[name] if row.has_tokens]

    def _statements(self) -> Iterator[str]:
        keyspace = self.keyspace
        name = keyspace.spellings[keyspace.name]
        options = {_DEFAULTS.repair_option: self.change.read_repair, _DEFAULTS.purge_options: self.change.grace}
        for option, tables in options.items():
            for table in tables:
                subject = "MATERIALIZED VIEW" if table in keyspace.features.get("view", ()) else "TABLE"
                yield f"ALTER {subject} {name}.{keyspace.spellings[table]} WITH {option};"
        if self.change.copies:
            yield f"ALTER KEYSPACE {name} WITH replication = {replication_map(self.change.copies)};"


def _fresh_in(settings: ClusterState, write_level: WriteLevel, read_level: ReadLevel) -> set[tuple[str, ...]]:
    """Return where reads find every write: within single data centers, and () for across all of them."""
    if write_level == "ANY":
        # It promises nothing, but nearly all such writes do reach a replica.
        write_level = "ONE"
    scopes = [(), *((datacenter.name,) for datacenter in settings.datacenters)]
    return {scope for scope in scopes if overlaps(settings, write_level, read_level, scope)}


def _spares_no_replica(settings: ClusterState, level: WriteLevel) -> bool:
    """Return True if a level needs several replicas, including every one in the cluster or in a data center."""
    copies = copies_in(settings)
    for home in copies:
        needs = block_for(level, settings.n, settings.datacenters, home)
        needs_all = any(needed == (copies[name] if name else settings.n) for name, needed in needs.items())
        if needs_all and sum(needs.values()) > 1:
            return True
    return False


def _deadline(grace_s: int) -> Sentence:
    """Say how long nodes may be away, rounded down."""
    days = grace_s * SECOND // DAY
    return phrase("first.in_days", days=days) if days > 1 else phrase("first.in_hours", hours=grace_s // 3_600)


def _addresses(nodes: Iterable[StatusRow]) -> str:
    """Return all addresses or none, because an operator might only visit the listed nodes."""
    addresses = [row.address for row in nodes]
    return listed(addresses) if all(addresses) and len(addresses) <= NAMES_MAX else ""
