"""The built-in challenges, from easy to hard. Their texts are ``challenge.<slug>.*`` in the word catalog.

tests/webapp/challenges proves that each ``best`` wins, and that nothing with a lower score does.
"""

from typing import Any

from engine.commands import Configure, Read, Write
from engine.counterexamples import InjectedFault, SearchSpace
from engine.counterexamples.space import FaultKind, Program
from engine.guarantees import Guarantee
from engine.units import MS
from webapp.challenges.rules import Availability, BreakChallenge, BuildChallenge, Safety, old_value

_ADA_WRITES, _BEN_WRITES = Write("A", "x", "pear"), Write("B", "x", "plum")
_ADA_READS, _BEN_READS = Read("A", "x"), Read("B", "x")
_ONE_READ = (_ADA_WRITES, _BEN_READS)
_OWN_READ = (_ADA_WRITES, _ADA_READS)
_TWO_READS = (_ADA_WRITES, _BEN_READS, _BEN_READS)
_FAILOVER_US = 20 * MS


def _space(
    operations: Program, *faults: FaultKind, guarantee: Guarantee = "linearizability", nodes: int = 3, **settings: Any
) -> SearchSpace:
    # Asking for the version first would add a round of messages to each write, and nothing to these puzzles.
    settings.setdefault("versions", "counter")
    return SearchSpace(
        nodes=nodes,
        settings=Configure(**settings),
        guarantee=guarantee,
        operations=operations,
        old_value=old_value(operations),
        faults=faults,
    )


def _each(kind: FaultKind, targets: str, turn: int) -> tuple[InjectedFault, ...]:
    return tuple(InjectedFault(kind, target, turn) for target in targets.split())


BREAK = (
    BreakChallenge("slow_mail", _space(_ONE_READ, "delay", w=1, r=1), _each("delay", "m7", 2)),
    BreakChallenge("two_against_four", _space(_ONE_READ, "crash", nodes=4, w=2, r=2), _each("crash", "n1 n2", 0)),
    BreakChallenge(
        "wrong_clock",
        _space((_BEN_WRITES, _ADA_WRITES, _BEN_READS), "skew", "crash", versions="clock"),
        _each("skew", "B", 0),
    ),
    BreakChallenge(
        "own_post",
        _space(_OWN_READ, "delay", guarantee="read_your_writes", strategy="leader", follower_reads=True),
        _each("delay", "m9", 2),
    ),
    BreakChallenge("amnesia", _space(_ONE_READ, "wipe", nodes=5, write_to="exact"), _each("wipe", "n4", 0)),
    BreakChallenge(
        "beyond_repair",
        _space(_ONE_READ, "loss", guarantee="convergence", read_repair="async"),
        _each("loss", "m7", 0) + _each("loss", "m18", 1),
    ),
    BreakChallenge(
        "two_captains",
        _space((_ADA_WRITES, _BEN_WRITES, _ADA_READS), "partition", strategy="leader", failover_us=_FAILOVER_US),
        _each("partition", "n1", 1),
    ),
    BreakChallenge(
        "understudies", _space(_ONE_READ, "crash", nodes=6, n=3, w=3, r=3, sloppy=True), _each("crash", "n1 n2 n6", 0)
    ),
    BreakChallenge(
        "refresh",
        _space(
            _TWO_READS, "delay", "reroute", guarantee="monotonic_reads", strategy="leader", w=1, follower_reads=True
        ),
        (InjectedFault("delay", "m9", 3), InjectedFault("reroute", "n1", 1)),
    ),
    BreakChallenge(
        "double_vision",
        _space((_ADA_WRITES, _BEN_READS, _BEN_WRITES, _ADA_READS), "crash", versions="vector"),
        _each("crash", "n1 n2", 1),
    ),
    BreakChallenge(
        "coup",
        _space(
            (_ADA_WRITES,),
            "partition",
            guarantee="no_lost_writes",
            nodes=5,
            strategy="leader",
            w=2,
            failover_us=_FAILOVER_US,
        ),
        _each("partition", "n1 n2", 0),
    ),
    BreakChallenge(
        "now_you_see_it",
        _space(_TWO_READS, "crash", guarantee="monotonic_reads"),
        _each("crash", "n1 n2", 0) + _each("crash", "n1", 1),
    ),
    BreakChallenge(
        "perfect_crime",
        _space(_TWO_READS, "loss", guarantee="monotonic_reads", read_repair="async"),
        _each("loss", "m7 m8", 0) + _each("loss", "m11 m16", 1),
    ),
)


def _counts(least: int, most: int, price: int = 1) -> tuple[tuple[int, int], ...]:
    return tuple((count, count * price) for count in range(least, most + 1))


_FRESH = Safety("fresh", "read_your_writes", ("delay",), _OWN_READ)
_REPAIR = (("off", 0), ("async", 1), ("blocking", 3))
_SLOPPY = ((False, 0), (True, 2))

BUILD = (
    BuildChallenge(
        "one_spare",
        fixed={},
        prices={"nodes": _counts(1, 4), "w": _counts(1, 4), "r": _counts(1, 4)},
        requirements=(Availability("write", 1), Availability("read", 1), _FRESH),
        best={"nodes": 3, "w": 2, "r": 2},
    ),
    BuildChallenge(
        "front_page",
        fixed={"nodes": 5},
        prices={"w": _counts(1, 5), "r": _counts(1, 5, price=3)},
        requirements=(Availability("write", 1), _FRESH),
        best={"w": 4, "r": 2},
    ),
    BuildChallenge(
        "night_shift",
        fixed={"nodes": 4, "n": 3, "r": 2},
        prices={
            "w": _counts(1, 3),
            "read_repair": _REPAIR,
            "sloppy": _SLOPPY,
            "gossip_every_us": ((0, 0), (50 * MS, 4)),
        },
        requirements=(Safety("converges", "convergence", ("crash", "wipe")),),
        best={"w": 1, "read_repair": "off", "sloppy": False, "gossip_every_us": 50 * MS},
    ),
    BuildChallenge(
        "fire_drill",
        fixed={"write_to": "exact"},
        prices={"nodes": _counts(2, 5), "w": _counts(1, 5), "r": _counts(1, 3)},
        requirements=(
            Safety("two_disks", "no_lost_writes", ("wipe",), faults_max=2),
            Availability("read", 3),
            Safety("fresh", "read_your_writes", ("crash",), _OWN_READ),
        ),
        best={"nodes": 4, "w": 4, "r": 1},
    ),
    BuildChallenge(
        "succession",
        fixed={"strategy": "leader"},
        prices={"nodes": _counts(3, 5), "w": _counts(1, 4), "failover_us": ((0, 0), (_FAILOVER_US, 2))},
        requirements=(Availability("write", 2), Safety("durable", "no_lost_writes", ("partition",))),
        best={"nodes": 5, "w": 3, "failover_us": _FAILOVER_US},
    ),
    BuildChallenge(
        "never_say_no",
        fixed={"nodes": 5, "w": 2, "r": 2},
        prices={"n": _counts(2, 5), "sloppy": _SLOPPY, "versions": (("clock", 0), ("ask", 1), ("vector", 3))},
        requirements=(Availability("write", 3), Safety("durable", "no_lost_writes", ("crash", "skew"))),
        best={"n": 2, "sloppy": True, "versions": "vector"},
    ),
    BuildChallenge(
        "no_way_back",
        fixed={"nodes": 3},
        prices={"w": _counts(1, 3), "r": _counts(1, 3), "read_repair": _REPAIR},
        requirements=(Availability("read", 1), Safety("monotonic", "monotonic_reads", ("loss",), _TWO_READS)),
        best={"w": 1, "r": 2, "read_repair": "blocking"},
    ),
    BuildChallenge(
        "last_ticket",
        fixed={"nodes": 3},
        prices={"w": _counts(1, 3), "r": _counts(1, 3), "versions": (("clock", 0), ("ask", 2)), "read_repair": _REPAIR},
        requirements=(
            Availability("write", 1),
            Availability("read", 1),
            Safety("linearizable", "linearizability", ("loss", "skew")),
        ),
        best={"w": 2, "r": 2, "versions": "ask", "read_repair": "blocking"},
    ),
)
