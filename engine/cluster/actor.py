"""The base of nodes and clients. An actor handles one message at a time, and acts only through its outbox.

An actor consists of the roles that its protocol gives it. No two of them handle the same message, refusal, or timer.
"""

from collections.abc import Callable, Collection, Iterator, Sequence
from functools import partial
from typing import Any, ClassVar

from msgspec import Struct

from engine.cluster.placement import Placement
from engine.kernel.copying import without
from engine.kernel.journal import Journal
from engine.kernel.network import Message, Network
from engine.kernel.rng import Streams
from engine.kernel.schedule import TIMER, Schedule
from engine.model.changes import ClusterState, Fact, NoteState, State
from engine.model.datacenters import Datacenter, datacenter_of
from engine.model.outcomes import ProtocolError
from engine.model.settings import Settings
from engine.model.units import Us
from engine.model.values import Siblings, Version


class Timer(Struct, frozen=True, gc=False):
    """Something that a role wants to be reminded of. Subclass it, with any fields. A crash cancels all timers."""


class Wake(Struct, frozen=True, gc=False):
    """The event of a timer that is due. It's void if timers of its type were canceled after its ``generation``.

    If its time is random, ``window_us`` has the times that it could have had.
    """

    owner: str
    generation: int
    timer: Timer
    window_us: range | None = None


class Refusal(Message, frozen=True, gc=False, kw_only=True):
    """The node's process is down, so its host refuses a request."""

    leg = "A"
    request: Message


class Storage:
    """A node's disk. It survives a crash, unless it is lost. To store more than records, subclass it.

    Attributes:
        records: The records of each key. There are several only if they are siblings.
        disk: The number of disks that the node has had, starting at 1.
        kinds: The kinds of ``entities`` that it can hold.
    """

    kinds: ClassVar[tuple[str, ...]] = ("record",)

    def __init__(self) -> None:
        self.disk = 1
        self.clear()

    def clear(self) -> None:
        """Set up an empty disk. A subclass creates its own attributes here."""
        self.records: dict[str, Siblings] = {}

    def entities(self, node: str) -> Iterator[tuple[str, str]]:
        """Yield the kind and ID of each entity that is gone if this node loses its disk."""
        return (("record", f"{node}/{key}") for key in self.records)

    def versions(self) -> dict[str, tuple[Version, ...]]:
        return {key: tuple(record.version for record in records) for key, records in self.records.items()}


class Outbox:
    """An actor's only connection to the outside.

    Attributes:
        send: ``send(target, message)`` sends a message to a node or client. It may be late, lost, or duplicated.
            One to the actor itself arrives as soon as the current handler has returned.
        has_details: Whether anyone reads the progress of operations: their notes, and each answer as it arrives.
    """

    def __init__(self, owner: Actor, schedule: Schedule, streams: Streams, network: Network, journal: Journal):
        self._owner = owner
        self._schedule = schedule
        self._streams = streams
        self._write = journal.lines.append
        self._keys_to_compare = journal.keys_to_compare
        self.has_details = journal.has_details
        self.send: Callable[[str, Message], None] = partial(network.send, owner.id)

    @property
    def now_us(self) -> Us:
        """The true time, to record when things happened. An actor must not base decisions on it."""
        return self._schedule.now_us

    @property
    def clock_us(self) -> Us:
        """The time on the owner's wall clock, which may be skewed."""
        return max(0, self._schedule.now_us + self._owner.skew_us)

    @property
    def date_us(self) -> Us:
        """The owner's wall clock plus all time that was skipped. It tells how old something is."""
        settings = self._owner.settings
        assert isinstance(settings, ClusterState)
        return self.clock_us + settings.skipped_us

    def compare_copies(self, key: str, records: Siblings) -> None:
        """Note that these records were stored or removed. With version vectors, that can outdate other copies."""
        if self.has_details and records and records[0].context is not None:
            self._keys_to_compare[key] = None

    def wake_after(self, delay_us: Us, timer: Timer) -> None:
        """Call the timer's handler after this many microseconds. That must be a positive integer.

        Raises:
            ProtocolError: The delay isn't one, or the timer isn't an instance of ``Timer``.
        """
        if type(delay_us) is not int or delay_us < 1:
            raise ProtocolError("a timer's delay must be a positive integer of microseconds")
        if not isinstance(timer, Timer):
            raise ProtocolError("wake_after needs an instance of a Timer, such as MyTimer() with its parentheses")
        event = Wake(self._owner.id, self._owner.generation, timer)
        self._schedule.push(self._schedule.now_us + delay_us, TIMER, event)

    def wake_within(self, least_us: Us, spread_us: Us, timer: Timer, purpose: str) -> None:
        """Call the timer's handler after ``least_us``, plus a random time below ``spread_us``. Both are positive."""
        earliest_us = self._schedule.now_us + least_us
        window_us = range(earliest_us, earliest_us + spread_us)
        event = Wake(self._owner.id, self._owner.generation, timer, window_us)
        self._schedule.push(window_us[self.pick(spread_us, purpose)], TIMER, event)

    def cancel(self, *kinds: type[Timer]) -> None:
        """Cancel the owner's timers of these types."""
        owner = self._owner
        owner.generation += 1
        for kind in kinds:
            owner.canceled[kind] = owner.generation

    def pick(self, bound: int, purpose: str) -> int:
        """Return a random integer in [0, bound) from this actor's own stream for the purpose."""
        return self._streams.below(bound, (purpose, self._owner.id))

    def choose(self, population: Sequence[str], purpose: str) -> str:
        """Return a random one of these nodes."""
        return self._streams.choice(population, (purpose, self._owner.id))

    def sample(self, population: Sequence[str], count: int, purpose: str) -> tuple[str, ...]:
        """Return ``count`` random members of the population, in their original order, or all if there aren't more."""
        if count >= len(population):
            return tuple(population)
        remaining = list(population)
        for _ in range(count):
            remaining.remove(self.choose(remaining, purpose))
        return tuple(member for member in population if member not in remaining)

    def show(self, entity: str, state: State) -> None:
        """Report the new state of an entity."""
        self._write((self._schedule.now_us, entity, state))

    def gone(self, kind: str, entity: str) -> None:
        """Report that an entity no longer exists."""
        self._write((self._schedule.now_us, entity, kind))

    def note(self, code: str, /, **facts: Fact) -> None:
        """Add a line to the log panel. The facts fill in its sentence, ``note.<code>``."""
        self._write((self._schedule.now_us, "", NoteState(code, facts)))

    def emit(self, code: str, facts: dict[str, Fact]) -> None:
        """Add a note whose facts are already in a dict. That's faster than unpacking it for ``note``."""
        self._write((self._schedule.now_us, "", NoteState(code, facts)))


def handles[Handler: Callable[..., None]](*kinds: type[Message | Timer]) -> Callable[[Handler], Handler]:
    """Make a role's method the handler of these messages, ``(source, message)``, or of these timers, ``(timer)``."""
    return partial(_mark, kinds)


def handles_refusal[Handler: Callable[..., None]](*kinds: type[Message]) -> Callable[[Handler], Handler]:
    """Call a role's method with ``(node, request)`` if a node that is down refuses one of these requests."""
    return partial(_mark, tuple((Refusal, kind) for kind in kinds))


def _mark[Handler: Callable[..., None]](events: tuple[object, ...], handler: Handler) -> Handler:
    """Add events to those that a method handles. ``Role`` collects them when a subclass is defined."""
    vars(handler)["events"] = (*getattr(handler, "events", ()), *events)
    return handler


class Role:
    """One duty of a node or client, with what it keeps in memory. Mark its handlers with ``handles``.

    Its attributes must be plain data, because forks copy them. In a crash, it must forget them: see
    ``stop``.

    Attributes:
        host: The node or client.
        out: The host's outbox. It isn't available in ``__init__``.
    """

    # The name of the method for each message, refusal, and timer.
    handlers: ClassVar[dict[object, str]] = {}

    host: Any
    out: Outbox

    def __init__(self, host: Actor) -> None:
        self.host = host

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        cls.handlers = {}
        # Base classes come first, so that a subclass can replace their handlers.
        for base in reversed(cls.__mro__):
            for name, method in vars(base).items():
                for event in getattr(method, "events", ()):
                    cls.handlers[event] = name

    def start(self) -> None:
        """Start with the node's process, for the first time or after a crash."""

    def after_restart(self) -> None:
        """Catch up after a crash, once all roles have started."""
        if self.host.settings.gossip_every_us:
            self.gossip()

    def stop(self) -> None:
        """Stop with the node's process. Forget everything that isn't on its disk."""

    def configured(self, before: Settings) -> None:
        """React to new settings or placements. Operations in progress keep the settings that they began with."""

    def expects(self, timer: Any) -> bool:
        """Return False if a timer has become pointless. It then doesn't count as an event."""
        return True

    def gossip(self) -> None:
        """Catch up with other nodes now, because a learner or the ``GossipTimer`` asks for it."""

    def forget_except(self, operations: Collection[str]) -> None:
        """Free the memory of all other operations. No client's request for one of them can arrive anymore."""

    def tidy(self, awaited: Collection[str]) -> None:
        """Free memory. No message, timer, or retry can come for an operation that isn't ``awaited``.

        Unlike ``forget_except``, this is called at different times in each replay, so it must change nothing in a run.
        """

    def describe(self) -> dict[str, Any]:
        """Return what the picture shows on the node: its ``role``, ``term``, or ``leader``. See ``Node.show``."""
        return {}

    def inspect(self) -> dict[str, Any]:
        """Return this role's fields of the node's ``Inspection``."""
        return {}

    def __getstate__(self) -> dict[str, object]:
        """Leave out what the actor's ``attach`` adds."""
        return without(self, "out")


class Actor[S: Storage]:
    """A node or a client. It never blocks, and it uses no real clock and no global state.

    Attributes:
        id: Its name, such as ``n1`` or ``A``.
        settings: The cluster's current settings.
        storage: Its disk.
        placements: Where keys are stored. While that changes, there are two: the old replicas, which answer reads, and
            the new ones.
    """

    def __init__(self, actor_id: str, placements: tuple[Placement, ...], settings: Settings) -> None:
        self.id = actor_id
        self.placements = placements
        self.settings = settings
        self.skew_us: Us = 0
        # Whether messages reach its process. They don't while a node is down or frozen.
        self.listens = True
        # The number of times that it has canceled timers, and what that number was after the last time for each type.
        self.generation = 0
        self.canceled: dict[object, int] = {}
        self.storage: S
        self.roles: tuple[Role, ...] = ()
        # The role that handles each message, refusal, and timer.
        self._handlers: dict[object, Role] = {}

    @property
    def members(self) -> tuple[str, ...]:
        """The nodes that answer requests, in the order in which they joined."""
        return self.placements[0].members

    @property
    def datacenter(self) -> Datacenter | None:
        """Its data center, or None if the cluster has none. A node that is leaving stays in its own."""
        for placement in reversed(self.placements):
            if own := datacenter_of(placement.datacenters, self.id):
                return own
        return next(iter(self.settings.datacenters), None)

    def is_member(self, node: str) -> bool:
        """Return True if a node belongs to the cluster, even if it's still joining or already leaving."""
        return any(node in placement.members for placement in self.placements)

    def replicas(self, key: str) -> tuple[str, ...]:
        """Return the nodes that store a key, including those that are about to."""
        replicas = self.placements[0].replicas(key)
        if len(self.placements) == 1:
            return replicas
        return tuple(dict.fromkeys(replicas + self.placements[1].replicas(key)))

    def role[R: Role](self, kind: type[R]) -> R:
        """Return its role of this class. Raises LookupError if it has none."""
        for role in self.roles:
            if isinstance(role, kind):
                return role
        raise LookupError(f"{self.id} has no role {kind.__name__}")

    def attach(self, out: Outbox) -> None:
        """Connect the actor to the simulation, and find the handler of each message and timer.

        Raises:
            ProtocolError: Two roles handle the same one.
        """
        self.out = out
        self._handlers = {}
        for role in self.roles:
            role.out = out
            for event in role.handlers:
                if event in self._handlers:
                    raise ProtocolError(f"two roles of {self.id} handle {event}")
                self._handlers[event] = role

    @property
    def handler_count(self) -> int:
        """How many kinds of messages and timers it handles."""
        return len(self._handlers)

    def __getstate__(self) -> dict[str, object]:
        """Leave out what ``attach`` adds."""
        return without(self, "out", "_handlers")

    def end(self) -> None:
        """Break the reference cycles between the actor and its roles, so that their memory is freed right away."""
        for role in self.roles:
            role.__dict__.clear()
        self.__dict__.clear()

    def receive(self, source: str, message: Message) -> None:
        """Handle a message. Raises ProtocolError if no role does. Only refusals may go unhandled."""
        kind = type(message)
        role = self._handlers.get(kind)
        if role is not None:
            getattr(role, role.handlers[kind])(source, message)
        elif not isinstance(message, Refusal):
            raise ProtocolError(f"no role of {self.id} handles {kind.__name__}")
        elif role := self._handlers.get(refusal := (Refusal, type(message.request))):
            getattr(role, role.handlers[refusal])(source, message.request)

    def expects(self, wake: Wake) -> bool:
        """Return False if a timer is void. Raises ProtocolError if no role handles it."""
        kind = type(wake.timer)
        if wake.generation < self.canceled.get(kind, 0):
            return False
        if kind not in self._handlers:
            raise ProtocolError(f"no role of {self.id} handles {kind.__name__}")
        return bool(self._handlers[kind].expects(wake.timer))

    def wake(self, wake: Wake) -> None:
        kind = type(wake.timer)
        role = self._handlers[kind]
        getattr(role, role.handlers[kind])(wake.timer)

    def cancel_timers(self) -> None:
        self.out.cancel(*(kind for kind in self._handlers if isinstance(kind, type) and issubclass(kind, Timer)))

    def configure(self, settings: Settings, placements: tuple[Placement, ...]) -> None:
        before = self.settings
        self.settings = settings
        self.placements = placements
        for role in self.roles:
            role.configured(before)
