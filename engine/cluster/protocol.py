"""The interface between a cluster and its replication protocol, and the protocols that ``strategy`` can name."""

import re
from collections.abc import Collection, Iterable, Mapping
from typing import Any, ClassVar

from msgspec import UNSET, structs

from engine.cluster.actor import Actor, Role, Storage
from engine.cluster.client import Client, ClientRole, ClientRPC
from engine.cluster.node import Node
from engine.cluster.placement import Topology
from engine.kernel.latency import PROFILES
from engine.kernel.network import Message, Network
from engine.model.changes import ClusterState, Thresholds
from engine.model.commands import Command, OperationCommand, ProtocolCommand
from engine.model.datacenters import check_datacenters
from engine.model.guarantees import Guarantees
from engine.model.outcomes import Refused
from engine.model.scenario import Scenario
from engine.model.settings import SETTINGS, Setting, Settings, majority, named, timeout_for_distance
from engine.model.units import Us
from engine.model.values import Record

_NAME = re.compile("[a-z][a-z0-9_]{0,31}")
# These are next to the settings in a command, a cluster's state, or the arguments of ``quorumscope.Simulation``.
_RESERVED = {*ClusterState.__struct_fields__, "type", "kind", "scenario", "seed"}


class Protocol:
    """A replication protocol. A subclass needs only a ``name`` and ``node_roles`` (docs/guides/engine-protocol.md).

    The class attributes say what the protocol has. Everything else, including the page, asks them instead of comparing
    names. Each cluster creates one instance, which sees all nodes. That's for a learner's commands: what the nodes do
    by themselves belongs in roles.

    Attributes:
        name: The value of the setting ``strategy``: up to 32 lowercase letters, digits, and underscores.
        settings: The settings that have an effect, besides ``strategy``, ``latency``, and ``distance_us``. Without
            ``n``, every node stores every key. Without ``w`` or ``r``, there is no such quorum. Without
            ``gossip_every_us``, there is no gossip.
        own_settings: The settings that it adds. They get a control on the page, and work wherever the others do.
        has_leader: Whether one node leads, and a learner can ``promote`` another.
        has_coordinator: Whether a client sends each operation to one node, and not to the replicas.
        can_change_members: Whether nodes can join and leave. See ``rebalance``.
        has_compare_and_set: Whether it can run an operation that ``compares``.
        has_dates: Whether its data ages. A write can then have a ``ttl_us``, a learner can skip time, and roles are
            ``configured`` when their clock is set.
        gossips_data: Whether its real system exchanges data in the background. If not, traffic starts no gossip.
        is_portable: Whether a cluster with data can switch between it and another such protocol. See ``take_over``.
        commands: The further commands that it offers, such as ``Repair``. See ``run``.
        storage: The class of the disks.
        archived: The classes of entries that only matter again if ``revivable`` says so, such as those of a log. It's
            only needed to save memory: the live checks remember each write that's anywhere else in the cluster.
        guarantees: Its rows of the table of guarantees, or None if it promises nothing.
        words: English texts that aren't in the catalog, by key, such as ``note.<code>`` and ``message.<type>``.
        network: The messages in flight, for a command that names one. It isn't available in ``__init__``.
    """

    name: ClassVar[str]
    settings: ClassVar[tuple[str, ...]] = ("timeout_us", "retries")
    own_settings: ClassVar[tuple[Setting, ...]] = ()
    has_leader: ClassVar[bool] = False
    has_coordinator: ClassVar[bool] = True
    can_change_members: ClassVar[bool] = False
    has_compare_and_set: ClassVar[bool] = False
    has_dates: ClassVar[bool] = False
    gossips_data: ClassVar[bool] = True
    is_portable: ClassVar[bool] = False
    commands: ClassVar[tuple[type[ProtocolCommand], ...]] = ()
    storage: ClassVar[type[Storage]] = Storage
    archived: ClassVar[tuple[type, ...]] = ()
    guarantees: ClassVar[Guarantees | None] = None
    words: ClassVar[Mapping[str, str]] = {}

    network: Network

    def __init__(self, nodes: Mapping[str, Node[Any]], topology: Topology) -> None:
        self.nodes = nodes
        self.topology = topology
        # The highest version number that anyone has issued for each key. It outlasts a switch, so that none repeats.
        self.shared_counter: dict[str, int] = {}

    @classmethod
    def derive(cls, settings: ClusterState) -> ClusterState:
        """Return the settings with everything filled in that follows from others."""
        return structs.replace(
            settings, overlap=settings.w + settings.r > settings.n, thresholds=cls.thresholds(settings)
        )

    @classmethod
    def thresholds(cls, settings: ClusterState) -> Thresholds:
        """Return how many nodes it takes with these settings. The page shows that, and computes none of it."""
        asks_first = "versions" in cls.settings and settings.versions == "ask"
        largest_quorum = max(settings.w, settings.r)
        return Thresholds(
            majority=majority(settings.n),
            write=largest_quorum if asks_first else settings.w,
            nodes_min=settings.n if "n" in cls.settings else largest_quorum,
        )

    def obstacle_to_hand_over(self, after: Settings) -> str | None:
        """Return the code for why a protocol with these settings can't continue from its disks, if there's a reason."""
        return None

    @classmethod
    def obstacle_to_take_over(cls, previous: Protocol, after: Settings) -> str | None:
        """Return the code for why it can't continue from another protocol's disks as they are, if there's a reason."""
        return None

    def take_over(self, previous: Protocol, actors: Iterable[Actor[Any]]) -> None:
        """Set up its own state after a switch, before any role exists. It must leave all records as they are."""

    def node_roles(self, node: Node[Any]) -> tuple[Role, ...]:
        """Create the roles of a node."""
        raise NotImplementedError(f"{type(self).__name__} has no node_roles")

    def client_role(self, client: Client) -> ClientRole:
        """Create the role of a client. By default, it sends each operation to a random node."""
        return ClientRPC(client)

    def check(self, command: Command) -> None:
        """Raise Refused if a command that the cluster allows can't run in this protocol now. Change nothing."""

    def promote(self, node: Node[Any]) -> None:
        """Make a node the leader. Only for a protocol that ``has_leader``."""
        raise NotImplementedError

    def run(self, command: ProtocolCommand) -> None:
        """Run one of its ``commands``."""
        raise NotImplementedError

    def admit(self, command: OperationCommand) -> None:
        """React to an operation that is about to begin, such as to count it toward a limit in ``check``."""

    def recovery_us(self, settings: Settings) -> Us:
        """Return how long a node must be back before the others end its outage. Only with ``detect_after_us``."""
        return 0

    def revivable(self, messages: Iterable[Message]) -> Collection[Record]:
        """Return the ``archived`` records that a node may store again because of these undelivered messages."""
        return ()

    # Changes of members

    @property
    def has_state(self) -> bool:
        """Whether a change of members has to wait for ``is_rebalanced``, even before the first operation."""
        return False

    def rebalance(self) -> None:
        """React to new placements in the ``topology``: a change has begun, ended, or was undone."""

    def is_rebalanced(self) -> bool:
        """Return True if the change in progress is done, so that the new placement can answer reads."""
        return True

    def decommission(self, node: Node[Any]) -> bool:
        """Prepare a node's removal. Return False to remove it immediately, or True if it is ``leaving``."""
        return False

    def is_needed(self, node: Node[Any]) -> bool:
        """Return True if a leaving node has to stay, although it's no longer a member."""
        return False


PROTOCOLS: dict[str, type[Protocol]] = {}
"""All protocols by name. Use ``register_protocol`` to add one."""


def register_protocol(protocol: type[Protocol]) -> type[Protocol]:
    """Offer a protocol as a value of ``strategy``, in this process. It returns the class, so it works as a decorator.

    Raises:
        ValueError: A name is invalid or already taken, a setting doesn't exist, or a method is missing.
    """
    name = getattr(protocol, "name", None)
    if not isinstance(name, str) or not _NAME.fullmatch(name):
        raise ValueError(f"{protocol.__name__} needs a name of up to 32 lowercase letters, digits, and underscores")
    if isinstance(protocol.settings, str) or isinstance(protocol.own_settings, Setting):
        raise ValueError(f"the settings of {protocol.__name__} must be a tuple. With only one, it needs a comma")
    if protocol.has_leader and protocol.promote is Protocol.promote:
        raise ValueError(f"{protocol.__name__} has a leader, so it needs the method promote")
    _check_setting_names(protocol)
    # A notebook defines its classes again whenever their cell runs.
    if PROTOCOLS.get(name, protocol).__module__ != protocol.__module__:
        raise ValueError(f"another protocol is already called {name}")
    PROTOCOLS[name] = protocol
    return protocol


def _check_setting_names(protocol: type[Protocol]) -> None:
    """Raise ValueError if a protocol uses a setting that doesn't exist, or adds one with an invalid or taken name."""
    if unknown := set(protocol.settings) - set(SETTINGS):
        raise ValueError(f"{protocol.__name__} names settings that don't exist: {', '.join(sorted(unknown))}")

    others = [other for other in PROTOCOLS.values() if other.name != protocol.name]
    declared = {setting.name: setting for other in others for setting in other.own_settings}
    for setting in protocol.own_settings:
        if not _NAME.fullmatch(setting.name):
            raise ValueError("a setting needs a name of up to 32 lowercase letters, digits, and underscores")
        # Protocols can share a setting if they declare it in the same way.
        first_declaration = declared.setdefault(setting.name, setting)
        if setting.name in _RESERVED or first_declaration != setting:
            raise ValueError(f"{setting.name} is already taken by a built-in setting or another protocol's. Rename it")


def protocol_of(settings: Settings) -> type[Protocol]:
    """Return the protocol that the settings name. Raises Refused("unknown_strategy")."""
    if settings.strategy not in PROTOCOLS:
        raise Refused("unknown_strategy", "strategy", name=settings.strategy, strategies=", ".join(PROTOCOLS))
    return PROTOCOLS[settings.strategy]


def own_settings() -> dict[str, Setting]:
    """Return the settings that protocols have added, by name."""
    return {setting.name: setting for protocol in PROTOCOLS.values() for setting in protocol.own_settings}


def declared_settings() -> dict[str, Any]:
    """Return the declarations of all settings, as in ``SETTINGS``: the built-in ones, then those of protocols."""
    return SETTINGS | {name: setting.declaration for name, setting in own_settings().items()}


def check_declared(names: Iterable[str]) -> None:
    """Raise Refused("invalid") for a name that isn't a setting."""
    for name in names:
        declared = declared_settings()
        if name not in declared:
            raise Refused("invalid", name, reason=f"Expected one of the settings {', '.join(declared)}")


def has_siblings(settings: Settings) -> bool:
    """Return True if a key can have several concurrent values. Its versions then have no single order."""
    return settings.versions == "vector" and "versions" in protocol_of(settings).settings


def first_settings(scenario: Scenario) -> ClusterState:
    """Return a scenario's initial settings. Raises Refused if they conflict."""
    changes = named(scenario.settings)
    n = changes.get("n") or sum(datacenter.n for datacenter in changes.get("datacenters", ())) or scenario.nodes
    defaults = ClusterState(nodes=scenario.nodes, overlap=False, n=n, w=majority(n), r=majority(n))
    return changed_settings(defaults, changes, [f"n{place + 1}" for place in range(scenario.nodes)])


def changed_settings(settings: ClusterState, changes: Mapping[str, Any], nodes: Collection[str]) -> ClusterState:
    """Return the settings of a cluster of these nodes after a change. Raises Refused if they conflict."""
    changes = {**changes, **timeout_for_distance(structs.asdict(settings), changes)}
    after = structs.replace(settings, **{name: value for name, value in changes.items() if name in SETTINGS})
    after = _with_own(after, {name: value for name, value in changes.items() if name not in SETTINGS})
    check_datacenters(after.datacenters, nodes)
    if after.datacenters:
        if "datacenters" not in protocol_of(after).settings:
            raise Refused("unsupported", "datacenters", strategy=after.strategy)
        n = sum(datacenter.n for datacenter in after.datacenters)
        if changes.get("n", n) != n:
            raise Refused("copies_by_datacenter", "n", n=n)
        after = structs.replace(after, n=n)
    if after.datatype != "register" and "datatype" not in protocol_of(after).settings:
        raise Refused("unsupported", "datatype", strategy=after.strategy)
    after = protocol_of(after).derive(after)
    check_settings(after)
    return after


def _with_own(settings: ClusterState, changes: Mapping[str, Any]) -> ClusterState:
    """Change the settings that protocols have added, and fill in the defaults of this cluster's protocol."""
    defaults = {setting.name: setting.default for setting in protocol_of(settings).own_settings}
    check_declared(changes)
    for name, value in changes.items():
        own_settings()[name].check(value)
    # The digest depends on their order.
    own = dict(sorted({**defaults, **(settings.own or {}), **changes}.items()))
    return structs.replace(settings, own=own or UNSET)


def check_settings(settings: ClusterState) -> None:
    """Raise Refused if these settings conflict."""
    if settings.latency not in PROFILES:
        raise Refused("unknown_latency", "latency", profiles=", ".join(PROFILES))
    n_min = 1 if "n" in protocol_of(settings).settings else settings.nodes
    if not n_min <= settings.n <= settings.nodes:
        raise Refused("out_of_range", "n", min=n_min, max=settings.nodes, value=settings.n)
    for field, value in (("w", settings.w), ("r", settings.r)):
        if value > settings.n:
            raise Refused("out_of_range", field, min=1, max=settings.n, value=value)
