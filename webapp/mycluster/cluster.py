"""Turn a preset, or a pasted keyspace and status, and a few choices into a cluster."""

from typing import Annotated, Literal, TypeAlias, TypeVar

from msgspec import Meta, Struct, structs

from engine import Scenario
from engine.cluster import first_settings, protocol_of
from engine.model.changes import ClusterState
from engine.model.commands import Configure
from engine.model.datacenters import DATACENTERS_MAX, DatacenterName, Datacenters
from engine.model.outcomes import Refused
from engine.model.settings import NODES_MAX
from engine.model.units import DAY, MS, SECOND
from engine.model.values import Level, ReadLevel, WriteLevel
from engine.protocols.levels import block_for
from engine.scenarios.presets import PRESETS, for_watching
from webapp.guarantees.remedies import has_read_level
from webapp.mycluster.cql import CqlTable, Keyspace, check_length, mentions_schema, read_keyspace
from webapp.mycluster.layout import (
    RealDatacenter,
    RealLayout,
    extreme_layouts,
    layouts_from_status,
    to_simulate,
    with_even_racks,
)
from webapp.mycluster.status import REAL_NODES_MAX, Status, StatusRow, read_status, storing, write_status
from webapp.runs.commands import SPEED_DEFAULT
from webapp.runs.scenarios import RoomStart

LEVEL_DEFAULT = "QUORUM"
# Only for the simulation. No answer about failures relies on it.
EXAMPLE_ZONES = 3
DISTANCE_MAX_MS = 200
GRACE_MAX_US = 365 * DAY
# The levels that are just a number of replicas, so that any protocol with w and r has them.
PLAIN_LEVELS: tuple[Level, ...] = ("ONE", "TWO", "THREE", "QUORUM", "ALL")
# In the sandbox, a message to another data center takes at most about this many seconds.
CROSSING_S = 4
# As in Cassandra.
_KEYSPACE_NAME_MAX = 48

_Settings = TypeVar("_Settings", Configure, ClusterState)
RealCount: TypeAlias = Annotated[int, Meta(ge=1, le=REAL_NODES_MAX)]


class Choices(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """What a keyspace doesn't say about a cluster. None means that we weren't told.

    Attributes:
        write_level: The default is QUORUM, as for ``read_level``.
        nodes: How many each data center has. A status overrides this and ``zones``.
        zones: How many racks or availability zones each data center has.
        distance_ms: How much longer a message takes to another data center, one way.
        datacenter: Where the client is. The default is the first one.
    """

    preset: Literal["essay", "dynamo", "cassandra", "scylladb", "riak"] = "cassandra"
    write_level: WriteLevel | None = None
    read_level: ReadLevel | None = None
    nodes: RealCount | None = None
    zones: RealCount | None = None
    distance_ms: Annotated[int, Meta(ge=0, le=DISTANCE_MAX_MS)] = 40
    datacenter: DatacenterName | None = None


class MyCluster(Struct, frozen=True):
    """What we were told about a cluster, and the scenario that stands for it. Client A is in its first data center.

    Attributes:
        preset: That of the choices, unless the keyspace is clearly for the other database.
        status: It's empty if the text has none.
        layouts: The real one, or those that it may have. The first one has the nodes that store data now.
    """

    choices: Choices
    preset: str
    keyspace: Keyspace | None
    status: Status
    layouts: list[RealLayout]
    scenario: Scenario

    @property
    def home(self) -> str:
        """The name of the client's data center."""
        return self.layouts[0].datacenters[0].name

    @property
    def unknown(self) -> Literal["keyspace", "changes", "nodes_and_zones", "nodes", "zones", "racks"]:
        """What an answer can depend on. "changes" means joining or leaving nodes, and "racks" their sizes."""
        if self.status:
            return "changes" if self.keyspace else "keyspace"
        if self.choices.nodes:
            return "racks" if self.choices.zones else "zones"
        return "nodes" if self.choices.zones else "nodes_and_zones"

    @property
    def nodes(self) -> list[StatusRow]:
        """All rows of the status."""
        return [row for rows in self.status.values() for row in rows]

    def nodes_in(self, datacenter: str) -> int:
        """Return how many nodes store data in a data center. The name "" stands for all of them."""
        return sum(place.nodes for place in self.layouts[0].datacenters if datacenter in ("", place.name))

    @property
    def has_down_nodes(self) -> bool:
        return not all(row.is_up for row in self.nodes)

    def refuses_writes(self, settings: ClusterState) -> bool:
        """Return True if no table can be written at this level (``validateCounterForWrite``)."""
        return settings.write_level == "ANY" and self.keyspace is not None and self.keyspace.has_only_counters

    @property
    def lacks_nodes(self) -> bool:
        """Whether a node is down, or some copies have no node."""
        return any(place.down or self.missing_copies(place) for place in self.layouts[0].datacenters)

    def missing_copies(self, place: RealDatacenter) -> int:
        """Return how many copies in a data center have no node. With SimpleStrategy, that's for the whole cluster."""
        copies = self.keyspace.copies if self.keyspace else {}
        if "" in copies:
            return max(0, copies[""] - self.nodes_in(""))
        room = sum(rack.gets_copies for rack in place.racks) if place.has_rack_list else place.nodes
        return max(0, copies.get(place.name, 0) - room)

    @property
    def text(self) -> str:
        """A text that gives the same cluster, without addresses, and without the names and columns of tables."""
        statements = self.keyspace.statements if self.keyspace else []
        return "\n".join([*statements, write_status(self.status)]).rstrip()

    def sandbox(self) -> RoomStart:
        """Return a room with this cluster, at a speed at which an operation takes seconds."""
        speed = (self.scenario.settings.far_us or 0) / SECOND / CROSSING_S
        return RoomStart(scenario=for_watching(self.scenario), seed=1, speed=max(SPEED_DEFAULT, speed))


def has_levels(settings: ClusterState) -> bool:
    return "write_level" in protocol_of(settings).settings


def copies_in(settings: ClusterState) -> dict[str, int]:
    """Return the replication factor of each data center. If replicas ignore data centers, the only name is ""."""
    return {datacenter.name: datacenter.n for datacenter in settings.datacenters} or {"": settings.n}


def set_up(choices: Choices, text: str | None = None) -> MyCluster:
    """Return the preset with these choices, and with the keyspace and the output of ``nodetool status`` in a text.

    Raises:
        Refused: no_keyspaces, bad_cql, unknown_datacenter, fewer_nodes_than_copies, fewer_zones_than_listed,
            cluster_too_large, too_many_datacenters, unknown_level, no_each_quorum, or level_too_high.
    """
    if text is None:
        return cluster_of(choices, None, {})
    if not has_levels(first_settings(PRESETS[choices.preset])):
        raise Refused("no_keyspaces", "preset")
    return cluster_of(choices, *_read(text))


def cluster_of(choices: Choices, keyspace: Keyspace | None, status: Status) -> MyCluster:
    """Do the same as ``set_up``, for a text that has been read."""
    defaults = first_settings(PRESETS[choices.preset])
    dialects = keyspace.dialects if keyspace else ()
    name = next(iter(dialects)) if len(dialects) == 1 else choices.preset
    preset = PRESETS[name]
    if not has_read_level(name, choices.read_level):
        raise Refused("no_each_quorum", "read_level")
    if preset.settings.n is None and not defaults.datacenters:
        # Every node stores every key, so this preset has its own size.
        choices = structs.replace(choices, nodes=choices.nodes or preset.nodes)

    copies = _copies_for(choices, keyspace, status, defaults)
    names = _datacenter_names(choices, copies, status)
    if "" not in copies:
        # The client's data center comes first, even if it has no copies.
        copies = {names[0]: 0} | copies
    _check_size(copies)

    if status:
        layouts = layouts_from_status(status, names, keyspace.rack_lists if keyspace else {})
        places = to_simulate(layouts[0].datacenters, copies)
    else:
        layouts = _possible_layouts(choices, copies, keyspace)
        places = _example(choices, copies, None if keyspace else preset.nodes)

    settings = _with_places(preset.settings, places, choices.distance_ms)
    settings = _with_levels(settings, choices, sum(copies.values()), has_levels(defaults))
    title = preset.title
    if keyspace:
        settings = with_table(settings, keyspace.weakest)
        if keyspace.name.isprintable():
            title += f": {keyspace.name[:_KEYSPACE_NAME_MAX]}"
    nodes = sum(len(place.nodes) for place in places)
    scenario = Scenario(name=f"my-{name}", title=title, claim="", nodes=nodes, settings=settings)
    return MyCluster(choices, name, keyspace, status, layouts, scenario)


def _read(text: str) -> tuple[Keyspace | None, Status]:
    """Return the keyspace and the status in a text. It needs at least one of them."""
    check_length(text)
    status, cql = read_status(text)
    if status and not mentions_schema(cql):
        return None, status
    return read_keyspace(cql, storing(status)), status


def _copies_for(choices: Choices, keyspace: Keyspace | None, status: Status, defaults: ClusterState) -> dict[str, int]:
    """Return the replication factors of the keyspace, or else usual ones, in the form of ``copies_in``."""
    if keyspace:
        return keyspace.copies
    if status:
        return {name: min(defaults.n, len(status[name])) for name in storing(status)}
    if defaults.datacenters:
        return copies_in(defaults)
    return {"": PRESETS[choices.preset].settings.n or choices.nodes or defaults.n}


def _datacenter_names(choices: Choices, copies: dict[str, int], status: Status) -> list[str]:
    """Return the names of all data centers, the client's first. It must have nodes."""
    with_nodes = storing(status) or list(copies)
    # A status has the real names, so SimpleStrategy's "" isn't needed.
    in_keyspace = [name for name in copies if name] if status else list(copies)
    names = in_keyspace + with_nodes
    home = choices.datacenter or next(name for name in names if name in with_nodes)
    if home not in with_nodes:
        raise Refused("unknown_datacenter", "datacenter", name=home)
    return [*dict.fromkeys([home, *names])]


def _check_size(copies: dict[str, int]) -> None:
    """Raise Refused unless the engine has room for these data centers, with a node for each copy."""
    if len(copies) > DATACENTERS_MAX:
        raise Refused("too_many_datacenters", "keyspace", max=DATACENTERS_MAX)
    nodes = sum(max(1, n) for n in copies.values())
    if nodes > NODES_MAX:
        raise Refused("cluster_too_large", "nodes", nodes=nodes, max=NODES_MAX)


def _possible_layouts(choices: Choices, copies: dict[str, int], keyspace: Keyspace | None) -> list[RealLayout]:
    """Return the extremes of what the choices allow. Raises Refused if they're too few for the keyspace."""
    rack_lists = keyspace.rack_lists if keyspace else {}
    most_copies = max(copies.values())
    most_racks = max(map(len, rack_lists.values()), default=0)
    if choices.nodes and choices.nodes < most_copies:
        raise Refused("fewer_nodes_than_copies", "nodes", n=most_copies)
    if choices.zones and choices.zones < most_racks:
        raise Refused("fewer_zones_than_listed", "zones", racks=most_racks)
    return extreme_layouts(copies, choices.nodes, choices.zones, rack_lists)


def _example(choices: Choices, copies: dict[str, int], preset_nodes: int | None) -> Datacenters:
    """Return data centers to simulate, with even racks, and with usual numbers for those that we weren't told."""
    zones = choices.zones or EXAMPLE_ZONES
    real = []
    for name, n in copies.items():
        nodes = choices.nodes or max(n, zones, preset_nodes or 0)
        real.append(with_even_racks(name, nodes, zones))
    return to_simulate(real, copies)


def _with_places(settings: Configure, places: Datacenters, distance_ms: int) -> Configure:
    if not places[0].name:
        return structs.replace(settings, n=places[0].n, datacenters=None)
    far_us = distance_ms * MS if len(places) > 1 else settings.far_us
    return structs.replace(settings, n=None, datacenters=places, far_us=far_us)


def with_table(settings: _Settings, table: CqlTable) -> _Settings:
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
    for field, quorum in (("write_level", "w"), ("read_level", "r")):
        level = getattr(choices, field) or LEVEL_DEFAULT
        if not has_levels and level not in PLAIN_LEVELS:
            raise Refused("unknown_level", field, levels=", ".join(PLAIN_LEVELS))
        needed = block_for(level, n, (), None)[None]
        if needed > n:
            raise Refused("level_too_high", field, level=level, needed=needed, n=n)
        settings = structs.replace(settings, **({field: level} if has_levels else {quorum: needed}))
    return settings
