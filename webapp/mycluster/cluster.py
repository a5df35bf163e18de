"""Turn a preset or a keyspace, and a few choices, into a cluster."""

from typing import Annotated, Literal

from msgspec import Meta, Struct, structs

from engine import Scenario
from engine.cluster import first_settings, protocol_of
from engine.model.changes import ClusterState
from engine.model.commands import Configure
from engine.model.datacenters import DatacenterName, Datacenters, lay_out
from engine.model.outcomes import Refused
from engine.model.sentence import Sentence
from engine.model.settings import NODES_MAX, Count
from engine.model.units import DAY, MS, SECOND
from engine.model.values import Level, ReadLevel, WriteLevel
from engine.protocols.levels import block_for
from engine.scenarios.presets import PRESETS, for_watching
from webapp.mycluster.cql import CqlTable, Keyspace, read_keyspace
from webapp.rooms.commands import SPEED_DEFAULT
from webapp.rooms.scenarios import RoomStart

ZONES_DEFAULT = 3
DISTANCE_MAX_MS = 200
GRACE_MAX_US = 365 * DAY
# The levels that are just a number of replicas, so that any protocol with w and r has them.
PLAIN_LEVELS: tuple[Level, ...] = ("ONE", "TWO", "THREE", "QUORUM", "ALL")
# In the sandbox, a message to another data center takes at most about this many seconds.
CROSSING_S = 4
# As in Cassandra.
_KEYSPACE_NAME_MAX = 48


class Choices(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """What a keyspace doesn't say about a cluster.

    Attributes:
        nodes: How many each data center has. By default, a keyspace gets enough for its copies and zones.
        zones: How many racks or availability zones each data center has. The default is 3.
        distance_ms: How much longer a message takes to another data center, one way.
        datacenter: Where the client is. The default is the first one.
    """

    preset: Literal["essay", "dynamo", "cassandra", "riak"] = "cassandra"
    write_level: WriteLevel = "QUORUM"
    read_level: ReadLevel = "QUORUM"
    nodes: Count | None = None
    zones: Count | None = None
    distance_ms: Annotated[int, Meta(ge=0, le=DISTANCE_MAX_MS)] = 40
    datacenter: DatacenterName | None = None


class MyCluster(Struct, frozen=True):
    """A cluster. If it has data centers, client A is in the first one.

    Attributes:
        places: Its data centers. If it has none, this is one without a name, whose racks don't affect the replicas.
        statements: The CQL that was used.
        notes: What was read, assumed, or left out.
    """

    preset: str
    scenario: Scenario
    places: Datacenters
    statements: str
    notes: list[Sentence]

    def sandbox(self) -> RoomStart:
        """Return a room with this cluster, at a speed at which an operation takes seconds."""
        speed = (self.scenario.settings.far_us or 0) / SECOND / CROSSING_S
        return RoomStart(scenario=for_watching(self.scenario), seed=1, speed=max(SPEED_DEFAULT, speed))


def has_levels(settings: ClusterState) -> bool:
    return "write_level" in protocol_of(settings).settings


def set_up(choices: Choices, cql: str | None = None) -> MyCluster:
    """Return the preset, or the keyspace in ``cql``, with these choices.

    Raises:
        Refused: no_keyspaces, bad_cql, unknown_datacenter, fewer_nodes_than_copies, cluster_too_large, unknown_level,
            or level_too_high.
    """
    preset = PRESETS[choices.preset]
    defaults = first_settings(preset)
    if cql is not None and not has_levels(defaults):
        raise Refused("no_keyspaces", "preset")
    keyspace = None if cql is None else read_keyspace(cql)

    copies = _copies(choices, keyspace, defaults)
    zones = choices.zones or max(ZONES_DEFAULT, keyspace.racks if keyspace else 0)
    nodes = _node_counts(choices, keyspace, copies, zones)
    places = lay_out(copies, nodes=nodes, racks=zones)

    n = sum(copies.values())
    has_datacenters = "" not in copies
    if has_datacenters:
        settings = structs.replace(preset.settings, n=None, datacenters=places)
    else:
        settings = structs.replace(preset.settings, n=n, datacenters=None)
    if len(copies) > 1:
        settings = structs.replace(settings, far_us=choices.distance_ms * MS)
    settings = _with_levels(settings, choices, n, has_levels(defaults))

    title = preset.title
    statements = ""
    notes = []
    if keyspace:
        settings = _with_table(settings, keyspace.weakest)
        statements = "\n".join(keyspace.statements)
        notes = _notes(keyspace)
        if keyspace.name.isprintable():
            title += f": {keyspace.name[:_KEYSPACE_NAME_MAX]}"
    scenario = Scenario(name="my-cluster", title=title, claim="", nodes=sum(nodes), settings=settings)
    return MyCluster(choices.preset, scenario, places, statements, notes)


def _copies(choices: Choices, keyspace: Keyspace | None, defaults: ClusterState) -> dict[str, int]:
    """Return the replication factor of each data center, the client's first. If there are none, its name is empty."""
    if keyspace:
        copies = keyspace.copies
    elif defaults.datacenters:
        copies = {datacenter.name: datacenter.n for datacenter in defaults.datacenters}
    else:
        copies = {"": PRESETS[choices.preset].settings.n or choices.nodes or defaults.n}

    home = choices.datacenter or next(iter(copies))
    if home not in copies:
        raise Refused("unknown_datacenter", "datacenter", name=home)
    return {home: copies[home]} | copies


def _node_counts(choices: Choices, keyspace: Keyspace | None, copies: dict[str, int], zones: int) -> list[int]:
    """Return how many nodes each data center gets. Raises Refused if they're too few or too many."""
    if choices.nodes:
        if choices.nodes < max(copies.values()):
            raise Refused("fewer_nodes_than_copies", "nodes", n=max(copies.values()))
        counts = [choices.nodes] * len(copies)
    elif keyspace:
        counts = [max(n, zones) for n in copies.values()]
    else:
        counts = [PRESETS[choices.preset].nodes] * len(copies)
    if sum(counts) > NODES_MAX:
        raise Refused("cluster_too_large", "nodes", nodes=sum(counts), max=NODES_MAX)
    return counts


def _notes(keyspace: Keyspace) -> list[Sentence]:
    table = keyspace.weakest
    codes = ["tables" if keyspace.tables else "no_tables", *sorted(keyspace.notes)]
    if table.gc_grace_seconds * SECOND > GRACE_MAX_US:
        codes.append("long_grace")
    if keyspace.unused:
        codes.append("unused")
    unused = ", ".join(sorted(keyspace.unused))
    return [Sentence(f"mycluster.note.{code}", {"options": str(table), "unused": unused}) for code in codes]


def _with_table(settings: Configure, table: CqlTable) -> Configure:
    """Return the settings with a table's read repair, and its rule for purging tombstones."""
    mode = table.tombstone_gc
    return structs.replace(
        settings,
        read_repair="off" if table.read_repair == "none" else "blocking",
        tombstone_gc={"disabled": "never", "immediate": "timeout"}.get(mode, mode),
        gc_grace_us=0 if mode == "immediate" else min(table.gc_grace_seconds * SECOND, GRACE_MAX_US),
    )


def _with_levels(settings: Configure, choices: Choices, n: int, has_levels: bool) -> Configure:
    """Set the levels. If the protocol has none, set w and r to what they need."""
    for field, quorum, level in (("write_level", "w", choices.write_level), ("read_level", "r", choices.read_level)):
        if not has_levels and level not in PLAIN_LEVELS:
            raise Refused("unknown_level", field, levels=", ".join(PLAIN_LEVELS))
        needed = block_for(level, n, (), None)[None]
        if needed > n:
            raise Refused("level_too_high", field, level=level, needed=needed, n=n)
        settings = structs.replace(settings, **({field: level} if has_levels else {quorum: needed}))
    return settings
