"""Traffic, which the page calls “Let it run”, and the strip that shows what happens to many requests.

A *beat* is one write, one read, and usually one node's gossip. The *strip* is the recent past: a *mark* for each
request, or a *bar* for many of them, and a *lane* for each node. A *phase* lasts from one change of the cluster to the
next.

Each part of the strip is an entity that has its own times, and exists as long as it's recent. So the state of one
moment is enough to draw all of it.
"""

from typing import ClassVar, Literal, TypeAlias

from msgspec import Struct

from engine.model.settings import Settings
from engine.model.units import MS, Us

BEAT_US = 7_500
# Two clusters only get the same requests if their beat is long enough for either.
SHARED_BEAT_US = 12_500
# About four hours of watching. Loading a room replays all of them.
BEATS_MAX = 3_000

FAST_BEATS = 100
FAST_SPEEDUP = 60

# At the usual speed, a message would take most of a minute to cross an ocean. So the clock runs faster, until that
# looks like a latency of this length, but not so fast that local messages are invisible.
FAR_LOOKS_LIKE_US = 7 * MS
FAR_SPEEDUP_MAX = 10

Result: TypeAlias = Literal["ok", "stale", "fail", "unknown"]
"""The outcome of a request. A stale read has ended with OK, too."""

Subject: TypeAlias = Literal[
    "strategy", "quorums", "leader", "nodes", "members", "disks", "network", "slow", "settings", "clocks"
]
"""What a change is about. nodes: which are down or frozen. members: how many there are."""


def far_speedup(far_us: Us) -> float:
    """Return how many times as fast to show a cluster whose data centers are this far apart."""
    return min(FAR_SPEEDUP_MAX, max(1, far_us / FAR_LOOKS_LIKE_US))


def beat_for(settings: Settings, usual_us: Us = BEAT_US) -> Us:
    """Return the length of a beat. It grows with the distance between data centers."""
    return usual_us * round(far_speedup(settings.far_us)) if len(settings.datacenters) > 1 else usual_us


class TrafficState(Struct, frozen=True, tag_field="kind", tag="traffic"):
    """The traffic on ``key``. The id is always ``traffic``.

    At the ``steady`` pace, ``beat_us`` is meant to be shown in five seconds, and at the ``fast`` one 60 times as fast.
    If there is a ``shared_beat_us``, beats only begin at its multiples. ``by_hand`` is an operation that the writer
    or the reader was told to run. The traffic waits for it, and a little longer.
    """

    kind: ClassVar[str] = "traffic"
    pace: Literal["steady", "fast"]
    key: str
    writer: str
    reader: str
    beat_us: Us
    shared_beat_us: Us | None = None
    by_hand: str | None = None


class TrafficStopState(Struct, frozen=True, tag_field="kind", tag="traffic_stop"):
    """Why the traffic had to stop: it has had its 3,000 ``beats``, or ``memory`` is short. The id is ``traffic``."""

    kind: ClassVar[str] = "traffic_stop"
    reason: Literal["beats", "memory"]


class Scale(Struct, frozen=True):
    """From ``from_us`` on, ``unit_us`` is as wide as a steady beat. If it ``has_bars``, requests get no marks."""

    from_us: Us
    unit_us: Us
    has_bars: bool


class StripState(Struct, frozen=True, tag_field="kind", tag="strip"):
    """The strip of the traffic or a workload, whose lanes are about ``key``. The id is always ``strip``.

    It reaches back 18 units of its ``scales``. Only plain values have a newest write, so it only ``finds_stale`` copies
    and reads of those.
    """

    kind: ClassVar[str] = "strip"
    key: str
    scales: tuple[Scale, ...]
    finds_stale: bool


class MarkState(Struct, frozen=True, gc=False, tag_field="kind", tag="mark"):
    """A request, with the id of its operation. A stale read's ``replied_us`` is as in its ``read_report``.

    A request that outlasts a fast-forward gets a mark then, and doesn't count for the bar.
    """

    kind: ClassVar[str] = "mark"
    is_read: bool
    from_us: Us
    to_us: Us | None = None
    result: Result | None = None
    replied_us: Us | None = None


class Counts(Struct, frozen=True, gc=False):
    """How many requests have had each result."""

    ok: int = 0
    stale: int = 0
    fail: int = 0
    unknown: int = 0

    @property
    def succeeded(self) -> int:
        return self.ok + self.stale

    @property
    def unsuccessful(self) -> int:
        return self.fail + self.unknown

    @property
    def total(self) -> int:
        return self.succeeded + self.unsuccessful


class BarState(Struct, frozen=True, tag_field="kind", tag="bar"):
    """The requests of one phase while they're too many for marks. ``to_us`` is null until the bar is complete.

    ``stale_percent`` says for how much of that time a node was up and had a stale copy. It leaves out those with 0.
    """

    kind: ClassVar[str] = "bar"
    from_us: Us
    to_us: Us | None = None
    writes: Counts = Counts()
    reads: Counts = Counts()
    stale_percent: dict[str, int] = {}


Copy: TypeAlias = Literal["fresh", "stale", "none", "varies"]
"""What a node stores. stale: it lacks the last OK write, and has no newer one. none: it isn't a replica, or nothing
was written. varies: it's fresh or stale, as the bar of that time says."""


class LaneState(Struct, frozen=True, gc=False, tag_field="kind", tag="lane"):
    """A piece of a node's lane, until the next one begins. A ``gone`` node has left the cluster."""

    kind: ClassVar[str] = "lane"
    node: str
    from_us: Us
    status: Literal["up", "down", "frozen", "gone"]
    copy: Copy


class CutState(Struct, frozen=True, tag_field="kind", tag="cut"):
    """A partition of the network, for the strip. ``to_us`` is null while it lasts."""

    kind: ClassVar[str] = "cut"
    groups: tuple[tuple[str, ...], ...]
    from_us: Us
    to_us: Us | None = None


class Conditions(Struct, frozen=True):
    """What requests meet. ``w`` and ``r`` are how many nodes they need, and ``r`` is null if reads have no quorum.

    ``levels`` has the consistency levels of writes and reads, if the protocol has levels. ``leader`` may be down.
    A node that is leaving is among the ``nodes`` until it's gone.
    """

    strategy: str
    nodes: int
    n: int
    w: int
    r: int | None
    levels: tuple[str, ...]
    leader: str | None
    down: tuple[str, ...]
    frozen: tuple[str, ...]
    slow: tuple[str, ...]
    network: Literal["whole", "faulty_links", "cut"]


class Obstacle(Struct, frozen=True):
    """Why none of a client's requests can succeed.

    too_few_up: only ``count`` of the ``among`` nodes that could answer are up, and it needs more. too_few_reached: it
    only reaches that many.
    """

    code: Literal["leader_down", "leader_cut_off", "too_few_up", "too_few_reached"]
    client: str
    count: int = 0
    among: int = 0
    needed: int = 0


class Effect(Struct, frozen=True):
    """What a phase has cost so far, without a number that keeps changing.

    ``failures`` says which requests didn't succeed: one, some, or all writes, all reads, or all of both. Each of these
    got FAIL, or each got UNKNOWN, or they're ``mixed``. If all writes or all reads fail, ``others_succeed`` says
    whether any of the other kind does. If each stale read ``was_early``, the write hadn't reached the nodes that
    replied. ``sample`` has the reads of the phase's last fast-forward.
    """

    failures: Literal["none", "one", "some", "writes", "reads", "all"]
    outcome: Literal["fail", "unknown", "mixed"] | None
    obstacle: Obstacle | None
    others_succeed: bool
    has_stale_reads: bool
    was_early: bool
    sample: Counts | None


class PhaseState(Struct, frozen=True, tag_field="kind", tag="phase"):
    """The time from one change to the next. The latest two phases always exist.

    Changes in quick succession are one: the first was at ``from_us``, and the last at ``changed_us``. They were about
    these ``subjects``, which the first phase doesn't have. ``settings`` names the other ones that have changed, and
    the first of them is now ``setting_value``. ``wiped`` has the nodes that have lost their disks. The ``effect`` is
    null at first, until there is enough to tell.
    """

    kind: ClassVar[str] = "phase"
    number: int
    from_us: Us
    changed_us: Us
    conditions: Conditions
    subjects: tuple[Subject, ...] = ()
    settings: tuple[str, ...] = ()
    wiped: tuple[str, ...] = ()
    writes: Counts = Counts()
    reads: Counts = Counts()
    effect: Effect | None = None
    setting_value: bool | int | float | str | None = None
