"""The base of nodes and clients. An actor handles one message at a time, and acts only through its outbox.

An actor consists of roles. Each role lists the messages, refusals, and timers that it handles, and no two roles handle
the same one.
"""

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any, ClassVar

from msgspec import Struct

from engine.changes import Fact, State
from engine.cluster.hash_ring import Placement
from engine.cluster.messages import Refusal
from engine.cluster.storage import Storage
from engine.journal import Journal
from engine.kernel.network import Body, Network
from engine.kernel.rng import Streams
from engine.kernel.schedule import TIMER, Schedule
from engine.settings import Settings
from engine.snapshot import without
from engine.units import Us


class Timer(Struct, frozen=True, gc=False):
    """Something that an actor wants to be reminded of."""


class Wake(Struct, frozen=True, gc=False):
    """The event of a timer that is due. A crash increases the owner's incarnation, which makes its old timers void."""

    owner: str
    incarnation: int
    timer: Timer


class Outbox:
    """An actor's only connection to the outside."""

    def __init__(self, owner: "Actor", schedule: Schedule, streams: Streams, network: Network, journal: Journal):
        self._owner = owner
        self._schedule = schedule
        self._streams = streams
        self._journal = journal
        self.send = partial(network.send, owner.id)

    @property
    def now_us(self) -> Us:
        """The true time, to record when things happened. An actor must not base decisions on it."""
        return self._schedule.now_us

    @property
    def clock_us(self) -> Us:
        """The time on the owner's wall clock, which may be skewed."""
        return max(0, self._schedule.now_us + self._owner.skew_us)

    def wake_after(self, delay_us: Us, timer: Timer) -> None:
        event = Wake(self._owner.id, self._owner.incarnation, timer)
        self._schedule.push(self._schedule.now_us + delay_us, TIMER, event)

    def pick(self, bound: int, purpose: str) -> int:
        """Return a random integer in [0, bound) from this actor's own stream for the purpose."""
        return self._streams.below(bound, (purpose, self._owner.id))

    def sample(self, population: Sequence[str], count: int, purpose: str) -> tuple[str, ...]:
        """Return ``count`` random members of the population, in their original order, or all if there aren't more."""
        if count >= len(population):
            return tuple(population)
        left = list(population)
        drawn = {left.pop(self.pick(len(left), purpose)) for _ in range(count)}
        return tuple(one for one in population if one in drawn)

    def show(self, entity: str, state: State) -> None:
        self._journal.lines.append((self._schedule.now_us, entity, state))

    def gone(self, kind: str, entity: str) -> None:
        self._journal.gone(self._schedule.now_us, kind, entity)

    def note(self, code: str, /, **facts: Fact) -> None:
        """Add a line to the log panel. Its facts must be those that NOTES lists."""
        self.tell(code, facts)

    def tell(self, code: str, facts: dict[str, Fact]) -> None:
        """Add a note whose facts are already in a dict."""
        self._journal.lines.append((self._schedule.now_us, code, facts))


class Role:
    """One duty of an actor, with its state. ``out`` is the actor's outbox."""

    handlers: ClassVar[dict[type[Body], Callable[[Any, str, Any], None]]] = {}
    refusals: ClassVar[dict[type[Body], Callable[[Any, str, Any], None]]] = {}
    timers: ClassVar[dict[type[Timer], Callable[[Any, Any], None]]] = {}

    out: Outbox

    def __init__(self, host: "Actor") -> None:
        self.host = host

    def expects(self, timer: Any) -> bool:
        """Return False if a timer is void. It then doesn't count as an event."""
        raise NotImplementedError

    def start(self) -> None:
        """Start with the actor's process, for the first time or after a crash."""

    def stop(self) -> None:
        """Stop with the actor's process. Everything that isn't on its disk is lost."""

    def configured(self, before: Settings) -> None:
        """React to new settings or placements. Operations in progress keep the settings that they began with."""

    def __getstate__(self) -> dict[str, object]:
        """Leave out what the actor's ``attach`` adds."""
        return without(self, "out")


class Actor:
    """A node or a client. It never blocks, and it uses no real clock and no global state.

    Attributes:
        placements: Where keys are stored. While that changes, there are two: the old replicas, which answer reads, and
            the new ones.
    """

    def __init__(self, actor_id: str, placements: tuple[Placement, ...], settings: Settings) -> None:
        self.id = actor_id
        self.placements = placements
        self.settings = settings
        self.incarnation = 0
        self.skew_us: Us = 0
        # Whether messages reach its process. They don't while a node is down or frozen.
        self.listens = True
        self.storage = Storage()
        self.roles: tuple[Role, ...] = ()

    @property
    def members(self) -> tuple[str, ...]:
        """The nodes that answer requests."""
        return self.placements[0].members

    def is_member(self, node: str) -> bool:
        """Return True if a node belongs to the cluster, even if it's still joining or already leaving."""
        return any(node in placement.members for placement in self.placements)

    def replicas(self, key: str) -> tuple[str, ...]:
        """Return the nodes that store a key, including those that are about to."""
        replicas = self.placements[0].replicas(key)
        if len(self.placements) == 1:
            return replicas
        return tuple(dict.fromkeys(replicas + self.placements[1].replicas(key)))

    def attach(self, out: Outbox) -> None:
        """Connect the actor to the simulation, and find the role that handles each message and timer."""
        self.out = out
        roles = self.roles
        for role in roles:
            role.out = out
        self._handlers = {kind: take.__get__(role) for role in roles for kind, take in role.handlers.items()}
        self._refusals = {kind: take.__get__(role) for role in roles for kind, take in role.refusals.items()}
        self._timers = {kind: (role, take.__get__(role)) for role in roles for kind, take in role.timers.items()}

    def __getstate__(self) -> dict[str, object]:
        """Leave out what ``attach`` adds."""
        return without(self, "out", "_handlers", "_refusals", "_timers")

    def end(self) -> None:
        """Break the reference cycles between the actor and its roles, so that their memory is freed right away."""
        for role in self.roles:
            role.__dict__.clear()
        self.__dict__.clear()

    def receive(self, source: str, body: Body) -> None:
        take = self._handlers.get(type(body))
        if take is not None:
            take(source, body)
        elif isinstance(body, Refusal):
            take = self._refusals.get(type(body.request))
            if take is not None:
                take(source, body.request)

    def expects(self, timer: Timer) -> bool:
        return bool(self._timers[type(timer)][0].expects(timer))

    def on_timer(self, timer: Timer) -> None:
        self._timers[type(timer)][1](timer)

    def configure(self, settings: Settings, placements: tuple[Placement, ...]) -> None:
        before, self.settings, self.placements = self.settings, settings, placements
        for role in self.roles:
            role.configured(before)
