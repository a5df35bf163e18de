"""Messages between actors. The journal records each one from sending to delivery or loss.

Every pair of actors has one link in each direction. Each message has its own latency, so messages can overtake each
other. An actor has no link to itself: see ``Network.loopback``.
"""

import re
from collections.abc import Collection, Mapping
from itertools import islice
from typing import ClassVar, Literal

import msgspec
from msgspec import UNSET, Struct, UnsetType
from msgspec.structs import replace

from engine.kernel.copying import without
from engine.kernel.journal import Journal
from engine.kernel.latency import PROFILES, Leg, Profile, as_mixture, without_ties
from engine.kernel.links import Links
from engine.kernel.rng import Streams
from engine.kernel.schedule import DELIVERY, Schedule
from engine.model.changes import Fate, Kept, MessageState, TransferCause
from engine.model.datatypes import as_shown
from engine.model.distance import End, are_apart, crossing_us
from engine.model.units import Us
from engine.model.values import Siblings, Version

_encoder = msgspec.json.Encoder()

# Limit for messages in flight or held. Messages beyond it are lost as they are sent.
MESSAGES_MAX = 20_000

# How many of a batch's keys its state names. Viewers get every state, so it has to stay small.
NAMED_KEYS_MAX = 16

# A reordered message is delayed by this many times its latency.
REORDER_DELAY = 4


class Message(Struct, frozen=True, gc=False, kw_only=True):
    """The content of a message. Subclass it, with any fields that JSON can hold. Never change one after sending it.

    The name of the class determines its ``type``: PutAck is a put_ack. The picture shows the ``key`` and the last of
    the ``records``, in the color of the ``operation``. The ``leg`` determines its latency and its role: W for a request
    that writes, A for its acknowledgment, R for a request that reads, and S for its response.
    """

    type: ClassVar[str]
    role: ClassVar[Literal["request", "reply"]]
    leg: ClassVar[Leg] = "W"
    # The field whose length the picture shows, if the message carries a batch of something other than ``records``.
    counted: ClassVar[str] = ""
    # Whether it skips the network if an actor sends it to itself.
    loops_back: ClassVar[bool] = True

    operation: str | None = None
    key: str | None = None
    records: Siblings = ()
    # If an acknowledgment's sender has stored nothing: why. It's only for the picture, so it adds nothing to the size.
    kept: Kept | UnsetType = UNSET

    def __init_subclass__(cls) -> None:
        cls.type = re.sub(r"(?<=.)(?=[A-Z])", "_", cls.__name__).lower()
        cls.role = "request" if cls.leg in ("W", "R") else "reply"

    def shown(self) -> tuple[str | None, Version | None]:
        """Return the value and the version that the picture shows."""
        if not self.records:
            return None, None
        record = as_shown(self.records)[-1]
        return record.value, record.version

    def crossing_us(self, distance_us: Us) -> Us:
        """Return how much longer it takes to the cluster's other end. No fault multiplies that."""
        return crossing_us(distance_us, only_reads=self.leg == "R") if self.role == "request" else 0

    def objection(self) -> str | None:
        """Return the code for why a reply turns its request down, if it does."""
        return None

    def batch_keys(self) -> tuple[Collection[str], Collection[str]]:
        """Return the keys whose records a batch carries, and those that it asks for."""
        return (), ()

    def batch_cause(self) -> TransferCause | None:
        """Return what a batch is for, if its type suggests something else."""
        return None

    def count(self) -> int | None:
        """Return the number of records, versions, or hashes in the message, or None if it has at most one record."""
        if self.counted:
            return len(getattr(self, self.counted))
        return len(self.records) if len(self.records) > 1 and len(as_shown(self.records)) > 1 else None


class Envelope(Struct, frozen=True, gc=False):
    """A message in flight. In the schedule, it is the event of its arrival.

    ``slowdown`` is the factor of its slower end, at the time of sending. ``distance_us`` is the part of its latency
    that comes from crossing the cluster.
    """

    id: str
    source: str
    target: str
    body: Message
    sent_us: Us
    due_us: Us
    slowdown: int = 1
    distance_us: Us = 0

    def state(self, fate: Fate, earlier: MessageState | None = None) -> MessageState:
        """Return the message in the form that's shown. With an ``earlier`` state of it, that's several times faster."""
        if earlier is not None:
            return replace(earlier, sent_us=self.sent_us, due_us=self.due_us, fate=fate)
        body = self.body
        value, version = body.shown()
        carried, requested = body.batch_keys() if body.counted else ((), ())
        return MessageState(
            body.type,
            body.role,
            self.source,
            self.target,
            body.operation,
            body.key,
            value,
            version,
            body.count(),
            len(_encoder.encode(replace(body, kept=UNSET) if body.kept else body)),
            self.sent_us,
            self.due_us,
            fate,
            body.objection() or UNSET,
            tuple(islice(carried, NAMED_KEYS_MAX)) if carried else UNSET,
            tuple(islice(requested, NAMED_KEYS_MAX)) if requested else UNSET,
            self.distance_us or UNSET,
            (body.counted and body.batch_cause()) or UNSET,
            body.kept,
        )


class Network:
    """All messages in flight or held.

    Attributes:
        loopback: The messages that actors have just sent to themselves, each after its actor. They are never in flight,
            so they take no time, no fault can reach them, and the journal doesn't have them.
        slow: The factor of each slow actor.
        places: The data center of each actor, if there are several. The default is 0.
        far_us: How much longer a message takes between data centers.
        ends: The end of the cluster that each actor is at, if there's a distance between the ends.
        distance_us: How much longer a write takes from one end to the other.
    """

    def __init__(self, latency: str) -> None:
        self._in_flight: dict[str, Envelope] = {}
        # Held messages, and when each was held.
        self._held: dict[str, tuple[Envelope, Us]] = {}
        self._sent = 0
        self.loopback: list[tuple[str, Message]] = []
        self.links = Links()
        self.slow: dict[str, int] = {}
        self.places: dict[str, int] = {}
        self.far_us: Us = 0
        self.ends: dict[str, End] = {}
        self.distance_us: Us = 0
        self.profile = PROFILES[latency]

    def attach(self, schedule: Schedule, streams: Streams, journal: Journal) -> None:
        """Connect the network to the simulation, before the first message."""
        self._schedule = schedule
        self._streams = streams
        # Bound once, because these three are called for every message.
        self._pair = streams.pair
        self._push = schedule.push
        self._write = journal.lines.append
        self._has_details = journal.has_details
        self._use(self.profile)

    def use(self, latency: str) -> None:
        """Use another latency profile for messages sent from now on."""
        self._use(PROFILES[latency])

    def break_ties(self) -> None:
        """From now on, let the random streams order the messages that would arrive together."""
        self._use(without_ties(self.profile))

    def _use(self, profile: Profile) -> None:
        self.profile = profile
        self._has_sites = self.profile.sites > 1
        self._mixtures = {leg: as_mixture(getattr(self.profile, leg)) for leg in ("W", "A", "R", "S")}

    def send(self, source: str, target: str, body: Message, is_copy: bool = False) -> None:
        """Send a message. A faulty link may duplicate it, unless it's a copy already."""
        if source == target and body.loops_back:
            self.loopback.append((source, body))
            return
        self._sent += 1
        now_us = self._schedule.now_us
        slowdown = max(self.slow.get(source, 1), self.slow.get(target, 1)) if self.slow else 1
        distance_us = body.crossing_us(self.distance_us) if self.ends and are_apart(self.ends, source, target) else 0
        due_us = now_us + self._latency_us(source, target, body, slowdown) + distance_us

        name = f"m{self._sent}"
        envelope = Envelope(name, source, target, body, now_us, due_us, slowdown, distance_us)
        if len(self._in_flight) + len(self._held) >= MESSAGES_MAX:
            self._record(envelope, "lost")
        else:
            self._in_flight[name] = envelope
            self._push(due_us, DELIVERY, envelope)
            if self._has_details:
                self._write((now_us, envelope, "in_flight"))
        if self.links.faulty and not is_copy and self._happens("duplicate", source, target):
            self.send(source, target, body, is_copy=True)

    @property
    def is_full(self) -> bool:
        """Whether the next message would be lost, because of ``MESSAGES_MAX``."""
        return len(self._in_flight) + len(self._held) >= MESSAGES_MAX

    def redrawn_us(self, envelope: Envelope) -> Us:
        """Return when a message in flight would arrive with a new random latency. That's never in the past."""
        latency_us = self._latency_us(envelope.source, envelope.target, envelope.body, envelope.slowdown)
        return max(envelope.sent_us + latency_us + envelope.distance_us, self._schedule.now_us + 1)

    def _latency_us(self, source: str, target: str, body: Message, slowdown: int) -> Us:
        """Draw a message's latency."""
        leg = body.leg
        choice, quantile = self._pair(("latency", source, target, leg))
        # Choosing the model here saves a call for every message.
        mixture = self._mixtures[leg]
        model = mixture.first if choice < mixture.weight else mixture.second
        latency_ms = model.sample_ms(choice, quantile)
        if self.links.faulty or slowdown != 1 or self._has_sites or self.places:
            latency_ms = self._delayed_ms(latency_ms, source, target, body, slowdown)
        return round(latency_ms * 1000) or 1  # No message arrives in the moment of its sending.

    def _delayed_ms(self, ms: float, source: str, target: str, body: Message, slowdown: int) -> float:
        """Add the effects of data centers, slow actors, and reordering to a latency."""
        profile = self.profile
        if self.places:
            if self.places.get(source, 0) != self.places.get(target, 0):
                ms += self.far_us / 1000
        elif profile.sites > 1 and self._site(source, body.operation) != self._site(target, body.operation):
            ms += profile.far_ms
        ms *= slowdown
        if self.links.faults and self._happens("reorder", source, target):
            ms *= 1 + REORDER_DELAY
        return ms

    def _happens(self, fault: Literal["loss", "duplicate", "reorder"], source: str, target: str) -> bool:
        """Draw whether a fault of a link affects a message."""
        probability = getattr(self.links.faults.get((source, target)), fault, 0)
        return self._streams.happens(probability, (fault, source, target))

    def _site(self, actor: str, operation: str | None) -> int:
        """Return an actor's site. Nodes have a fixed one, and each client operation gets a random one."""
        if actor[0] == "n" and actor[1:].isdigit():
            return (int(actor[1:]) - 1) % self.profile.sites
        return int(self._streams.fixed(("site", operation or actor)) * self.profile.sites)

    # The end of a message

    def is_due(self, envelope: Envelope) -> bool:
        """Return False if the message was held, dropped, or delivered by hand, so that this arrival is void."""
        return self._in_flight.get(envelope.id) is envelope

    def arrive(self, envelope: Envelope, fate: Fate) -> bool:
        """End a message with the fate that it meets at its target.

        Returns:
            False if it doesn't get there, because it is no longer in flight, or because its link loses it.
        """
        if self._in_flight.get(envelope.id) is not envelope:
            return False
        del self._in_flight[envelope.id]
        is_lost = self.links.faulty and self._is_lost(envelope)
        if self._has_details:
            self._write((self._schedule.now_us, envelope, "lost" if is_lost else fate))
        return not is_lost

    def _is_lost(self, envelope: Envelope) -> bool:
        source, target = envelope.source, envelope.target
        return self.links.is_cut(source, target, since_us=envelope.sent_us) or self._happens("loss", source, target)

    def _record(self, envelope: Envelope, fate: Fate) -> None:
        if self._has_details:
            self._write((self._schedule.now_us, envelope, fate))

    # Control by hand

    @property
    def in_flight(self) -> Mapping[str, Envelope]:
        """A live view of the messages in flight, by ID. Held messages are not in it."""
        return self._in_flight

    def envelopes(self) -> list[Envelope]:
        """Return all messages that can still arrive: those in flight, and those that are held."""
        return [*self._in_flight.values(), *(envelope for envelope, _ in self._held.values())]

    def find(self, message: str) -> Envelope | None:
        """Return a message that is in flight or held."""
        return self._held[message][0] if message in self._held else self._in_flight.get(message)

    def is_held(self, message: str) -> bool:
        return message in self._held

    def hold(self, message: str) -> None:
        """Stop a message until ``release``. Its arrival stays in the schedule, but is void."""
        envelope = self._in_flight.pop(message)
        self._held[message] = (envelope, self._schedule.now_us)
        self._record(envelope, "held")

    def release(self, message: str) -> None:
        """Release a held message. Its times move forward by as long as it was held."""
        now_us = self._schedule.now_us
        old, held_at_us = self._held.pop(message)
        held_us = now_us - held_at_us
        envelope = replace(old, sent_us=old.sent_us + held_us, due_us=old.due_us + held_us)
        self._in_flight[message] = envelope
        self._schedule.push(envelope.due_us, DELIVERY, envelope)
        self._record(envelope, "in_flight")

    def drop(self, message: str) -> None:
        self._record(self._remove(message), "lost")

    def duplicate(self, message: str) -> None:
        """Send a copy of a message from its source, with its own latency."""
        envelope = self.find(message)
        assert envelope is not None
        self.send(envelope.source, envelope.target, envelope.body, is_copy=True)

    def pull_forward(self, message: str) -> Envelope:
        """Make a message due now, and return it. The caller delivers it."""
        envelope = replace(self._remove(message), due_us=self._schedule.now_us)
        self._in_flight[message] = envelope
        return envelope

    def _remove(self, message: str) -> Envelope:
        held = self._held.pop(message, None)
        return held[0] if held else self._in_flight.pop(message)

    def __getstate__(self) -> dict[str, object]:
        """Leave out what ``attach`` and ``use`` create."""
        return without(self, "_schedule", "_streams", "_pair", "_push", "_write", "_mixtures")
