"""Random runs that use every command, and that are nastier than chance would make them.

Clusters are small, each run uses only some kinds of commands (Groce et al., "Swarm Testing", ISSTA 2012), most faults
come in the middle of an operation, and a message may be held for hundreds of operations.

Each setting is drawn from its own stream of random numbers, so a new setting changes nothing else in a run. A new move
does change the runs. So never store a seed: store a script (``tests.support.scripts``).
"""

import random
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from itertools import chain
from typing import Any, TypeAlias, get_args

from msgspec import structs

from engine import Scenario
from engine.checks.guarantees import CAVEATS, caveats, missing
from engine.cluster import PROTOCOLS, first_settings, protocol_of
from engine.model import commands
from engine.model.changes import ClusterState
from engine.model.commands import COMMANDS, Command, Configure
from engine.model.datacenters import Datacenters, datacenter_of, lay_out
from engine.model.guarantees import Guarantee, Rule
from engine.model.operations import TOMBSTONE
from engine.model.settings import SETTINGS as DECLARED
from engine.model.settings import Settings, is_fixed, majority
from engine.model.units import DAY, HOUR, MS, SECOND
from engine.model.values import Level, ReadLevel, WriteLevel
from tests.support.observed_run import KEYS, ObservedRun, Step, has_levels

NODES_MAX = 7
MINUTE = 60 * SECOND
# All settings but n, w, and r.
SETTINGS: dict[str, Sequence[Any]] = {
    "strategy": ("client", "coordinator", "leader"),
    "write_to": ("all", "all", "exact"),
    "read_from": ("all", "exact", "one"),
    "follower_reads": (False, True),
    "versions": ("counter", "ask", "clock", "vector"),
    "read_repair": ("off", "async", "blocking"),
    "sloppy": (False, True),
    "suspect_after_us": (3 * MS, 20 * MS),
    "handoff_every_us": (5 * MS, 20 * MS),
    "gossip_every_us": (0, 0, 20 * MS, 100 * MS),
    "catch_up_on_restart": (False, False, True),
    "gossip_mode": ("pull", "push", "push_pull"),
    "gossip_fanout": (1, 2),
    "gossip_digest": ("versions", "merkle"),
    "failover_us": (0, 20 * MS, 50 * MS),
    "timeout_us": (5 * MS, 50 * MS),
    "retries": (0, 1, 2),
    "latency": ("EVEN", "UNIFORM", "LNKD-DISK"),
    "distance_us": (0, 0, 2_500, 10 * MS),
    "vnodes": (1, 16),
}
# Those that only Cassandra's protocol uses.
CASSANDRA_SETTINGS: dict[str, Sequence[Any]] = {
    "write_level": get_args(WriteLevel),
    "read_level": get_args(ReadLevel),
    "serial_level": ("SERIAL", "LOCAL_SERIAL"),
    "hint_window_us": (0, 10 * MS, 1_000 * MS),
    "detect_after_us": (0, 10 * MS),
    "speculate_after_us": (0, 3 * MS),
    "moves_data": (True, False),
    "far_us": (0, 3 * MS),
}
# Settings that stay off unless a rule needs them, by need.
OPT_IN: dict[str, dict[str, Sequence[Any]]] = {
    "confirmed_reads": {"confirmed_reads": (False, True), "failover_us": (0, *[20 * MS, 50 * MS] * 3)},
    "one_majority": {"versions": ("clock",), "timeout_us": (50 * MS, 200 * MS)},
    "crdt": {"merge": ("crdt", "timestamps", "siblings", "lww")},
    "session": {"session": ("none", "sticky", "version"), "follower_reads": (False, True, True)},
}
# The runs about deletes draw these, and half of the others.
DELETE_SETTINGS: dict[str, Sequence[Any]] = {
    "tombstone_gc": ("never", "timeout", "repair"),
    "gc_grace_us": (0, 10 * MS, 10 * DAY),
    "auto_compaction": (True, True, False),
    "timestamps": ("coordinator", "client"),
    "ties": ("writer", "cassandra"),
}
OPT_IN |= dict.fromkeys(("keeps_tombstones", "purges_after_repair"), DELETE_SETTINGS)
# The chance of each setting to be part of a ``Configure``. That makes one or two in each.
CHANGE_CHANCE = 0.08
# The levels whose quorums contain one of another level, with any number of copies. So does ALL.
STRONGER: dict[Level, tuple[Level, ...]] = {
    "ANY": ("ONE", "LOCAL_QUORUM"),
    "ONE": ("TWO", "LOCAL_ONE", "QUORUM"),
    "TWO": ("THREE",),
    "QUORUM": ("EACH_QUORUM",),
    "LOCAL_ONE": ("LOCAL_QUORUM",),
    "LOCAL_QUORUM": ("EACH_QUORUM",),
}


class SettingStreams(dict[str, random.Random]):
    """A stream of random numbers for each setting, by name. Together, they take a single number from ``rng``."""

    def __init__(self, rng: random.Random) -> None:
        self._seed = rng.getrandbits(64)

    def __missing__(self, name: str) -> random.Random:
        self[name] = random.Random(f"{self._seed} {name}")
        return self[name]

    def draw(self, choices: Mapping[str, Sequence[Any]]) -> dict[str, Any]:
        """Choose a value for each of these settings."""
        return {name: self[name].choice(values) for name, values in choices.items()}


def is_possible(settings: ClusterState) -> bool:
    stated = protocol_of(settings).guarantees
    return stated is None or stated.is_possible(settings)


def datacenters(rng: random.Random, copies: Sequence[int], *, is_local: bool = False) -> Datacenters:
    """Draw the nodes and racks of data centers with these copies. With ``is_local``, all clients are in the first."""
    nodes = [max(1, n + rng.choice((0, 0, 1))) for n in copies]
    names = {f"dc{place + 1}": n for place, n in enumerate(copies)}
    drawn = lay_out(names, nodes=nodes, racks=rng.randint(1, 3), clients=() if is_local else "ABC")
    return tuple(structs.replace(datacenter, gets_hints=rng.random() < 0.9) for datacenter in drawn)


def with_datacenters(drawn: Scenario, places: Datacenters) -> Scenario:
    nodes = sum(len(datacenter.nodes) for datacenter in places)
    return structs.replace(drawn, nodes=nodes, settings=structs.replace(drawn.settings, datacenters=places, n=None))


def _with_levels(rule: Rule, drawn: Scenario, rng: random.Random, streams: SettingStreams) -> Scenario:
    """Add Cassandra's settings to a cluster, and usually data centers."""
    more = streams.draw(CASSANDRA_SETTINGS | {name: DELETE_SETTINGS[name] for name in ("timestamps", "ties")})
    if rng.random() < 0.4:
        more["versions"] = "clock"  # Paxos needs timestamps.
    drawn = structs.replace(drawn, settings=structs.replace(drawn.settings, **more))
    count = rng.choice((2, 3) if rule.is_local else (0, 1, 2, 2, 3))
    copies = [rng.choice((1, 2, 3, 3) if place == 0 else (0, 1, 2, 3, 3)) for place in range(count)]
    return with_datacenters(drawn, datacenters(rng, copies, is_local=rule.is_local)) if copies else drawn


def lacks(guarantee: Guarantee, settings: ClusterState) -> tuple[str, ...] | None:
    """Return the needs that this cluster neither meets nor can do without, or None if only the table can tell."""
    stated = protocol_of(settings).guarantees
    return stated.lacks(guarantee, settings) if stated and guarantee in stated.waivers else None


def is_same_row(rule: Rule, before: ClusterState, after: ClusterState) -> bool:
    """Return True if other settings lack the same needs, can do without the same ones, and add no caveat."""
    # Only levels can tell data centers apart, so no other strategy has a local row.
    if rule.is_local and after.strategy not in rule.strategies:
        return False
    # A leader answers reads from its own disk, and writes nothing back, whatever `read_repair` says.
    if "write_back" in rule.needs and after.strategy == "leader":
        return False
    return (
        missing(rule, before) == missing(rule, after)
        and (lacks(rule.guarantee, before) == ()) == (lacks(rule.guarantee, after) == ())
        and is_possible(before) == is_possible(after)
        and {*caveats(rule.guarantee, after)} <= {*caveats(rule.guarantee, before)}
    )


def scenario(rule: Rule, rng: random.Random, without: str | None = None) -> Scenario:
    """Draw a cluster that has everything a rule needs, except for ``without``."""
    n = rng.choice((1, 2, 2, 3, 3, 3, 4, 5, 5))
    streams = SettingStreams(rng)
    while True:
        settings = streams.draw(SETTINGS)
        if rng.random() < 0.5:
            settings |= streams.draw(DELETE_SETTINGS)
        for need in rule.needs:
            settings |= streams.draw(OPT_IN.get(need, {}))
        # Quorums that are only just large enough leave no room for mistakes.
        w = rng.choice((majority(n), rng.randint(1, n)))
        r = rng.choice((n - w + 1, rng.randint(1, n)))
        settings |= {"strategy": rng.choice(rule.strategies), "n": n, "w": w, "r": r, "datatype": rule.datatype}
        nodes = n if settings["strategy"] == "leader" else n + rng.randint(0, 2)
        drawn = Scenario(name="t", title="", claim="", nodes=nodes, settings=Configure(**settings))
        if has_levels(rule):
            drawn = _with_levels(rule, drawn, rng, streams)
        first = first_settings(drawn)
        if not is_possible(first):
            continue
        unmet = missing(rule, first)
        if unmet == ((without,) if without else ()):
            return drawn
        if without and not unmet:
            n = rng.randint(1, 5)  # A single replica can't lack an overlap, for example.


class Run(ObservedRun):
    """A random run of a cluster that a rule applies to. Its settings never lose anything that the rule needs.

    A rule without needs promises nothing. Its runs do whatever a learner can do.

    Args:
        without: A need that the cluster lacks from the beginning.
        fault: A fault or a caveat that happens although the rule doesn't cover it.
        skipped: Steps to leave out, to make a run shorter.
        fixed: Settings that aren't drawn, such as ``datatype``.
        steps_max: The most moves that it makes.
        values: What clients write. By default, each write has its own value.

    Attributes:
        avoided: The caveats that the run stays clear of.
        rng: Decides the moves.
        places: Decides data centers and levels.
        variants: Decides the kinds of operations, and their values.
        own_share: The share of operations that have their own quorum or level.
    """

    def __init__(
        self,
        rule: Rule,
        seed: int,
        without: str | None = None,
        fault: str | None = None,
        skipped: Iterable[int] = (),
        fixed: dict[str, Any] | None = None,
        steps_max: int = 50,
        values: Sequence[str] = (),
    ) -> None:
        self.rng = rng = random.Random(seed)
        self.places = random.Random(f"places {seed}")
        self.variants = random.Random(f"variants {seed}")
        self.values = values
        super().__init__(rule, self._draw_cluster(rule, without, fault, fixed or {}), seed)
        if fault:
            self.faults.add(fault)

        self._choose_operations()
        moves = self._choose_moves(fault)
        # A later write hides that an earlier one was lost, so some runs have few.
        usual = rng.choice(((_write, _read), (_write, *[_read] * 7)))
        pauses = rng.choice(((0, 500, MS, 3 * MS), (0, MS, 3 * MS, 10 * MS, 60 * MS)))
        self.steps = rng.randint(steps_max // 5, steps_max)
        self.own_share = rng.choice((0, 0, 0.5))
        for step in sorted(set(range(self.steps)).difference(skipped)):
            # Each step has its own random numbers, so leaving one out changes the others as little as possible.
            self.rng = rng = random.Random(seed * 100 + step)
            self.places.seed(f"places {seed} {step}")
            self.variants.seed(f"variants {seed} {step}")
            for part in rng.choice(moves if moves and rng.random() < 0.5 else usual)(self):
                self.do(part)
            self.wait(rng.choice(pauses))
        self.rng = random.Random(-seed)

    def _draw_cluster(self, rule: Rule, without: str | None, fault: str | None, fixed: dict[str, Any]) -> Scenario:
        cluster = scenario(rule, self.rng, without)
        while fault in CAVEATS and fault not in caveats(rule.guarantee, first_settings(cluster)):
            cluster = scenario(rule, self.rng)

        # A cluster with levels already has its data centers. A search for a violation is simpler without any.
        n = cluster.settings.n
        can_spread = "datacenters" in PROTOCOLS[cluster.settings.strategy].settings and not has_levels(rule)
        if can_spread and n and not (without or fault) and self.places.random() < 0.3:
            first = self.places.randint(1, n)
            cluster = with_datacenters(cluster, datacenters(self.places, (first, n - first)))

        possible = caveats(rule.guarantee, first_settings(cluster))
        if "expired_hints" in possible:
            fixed = {"gc_grace_us": 10 * DAY}  # Otherwise, they'd expire without any skipped time.
        if "local_serial_read" in possible and fault != "local_serial_read":
            fixed = {"read_level": "SERIAL"}
        return structs.replace(cluster, settings=structs.replace(cluster.settings, **fixed))

    def _choose_moves(self, fault: str | None) -> list[Move]:
        """Choose some of the moves that the run may make. One that is listed twice is twice as likely."""
        share = self.rng.choice((0.1, 0.2, 0.5))
        moves = []
        for its_fault, move in dict.fromkeys(MOVES.values()):
            is_allowed = its_fault is None or its_fault in self.faults
            is_required = its_fault is not None and its_fault in (fault, "skipped_days")
            if is_allowed and (self.rng.random() < share or is_required):
                moves.append(move)
        if fault == "unmoved_data":
            moves.append(_leave_data)
        if fault == "wrong_clock":
            moves.append(_write_from_the_future)
        if fault in self.caveats:
            moves += [_outage, _late_write, _expiry]
        moves += [move for move in (_maintain, _skip_time, _outage, _late_write, _expiry) if self.rng.random() < share]
        runs_paxos = has_levels(self.rule) and self.settings.versions == "clock" and self.cas_share > 0
        if runs_paxos:
            moves += [_outage, _outage]
        if not self.rule.needs:
            moves += [_missed_write] * (1 + len(moves) // 2)
        return moves

    def _choose_operations(self) -> None:
        """Choose how often a write is a delete, a compare-and-set, or has a TTL, as far as the rule covers that."""
        rng, rule = self.variants, self.rule
        self.caveats = caveats(rule.guarantee, self.settings) if rule.needs else ()
        self.avoided = {*self.caveats} - self.faults
        self.delete_share = rng.choice((0, 0.2, 0.5))
        self.ttl_share = rng.choice((0, 0, 0.3, 0.7))
        self.cas_share = rng.choice((0, 0, 0.3, 0.7))
        # How much time has been skipped in all, and while something was in progress.
        self.skipped_us = self.late_us = 0
        if rule.guarantee == "one_winner":
            self.cas_share = 0.5 if "plain_writes" in self.faults else 1
            self.ttl_share = 0
        if self.avoided & {"racing_conditions", "unfinished_proposal"}:
            self.cas_share = 0
        # Only one guarantee covers purges.
        if rule.needs and rule.guarantee != "stays_deleted" and self.settings.tombstone_gc != "never":
            self.delete_share = self.ttl_share = 0

    # What the moves choose from

    def node(self, *statuses: str) -> str:
        """Choose a node: if possible, one with such a status. Otherwise, a leader is more likely than the others."""
        fitting = [node for node, state in self.nodes.items() if state.status in statuses]
        return self.rng.choice(fitting or [*self.nodes, *self.leaders])

    def coordinator(self) -> str | None:
        """Choose a node for an operation, or leave that to the client. A local rule only covers the first place."""
        via = self.rng.choice((self.node(), None))
        if via and self.rule.is_local and "far_coordinators" not in self.faults:
            return via if via in self.settings.datacenters[0].nodes else None
        return via

    def level(self, usual: Level) -> Any:
        """Sometimes choose an operation's own level. A weaker one would change the row."""
        if not has_levels(self.rule) or self.places.random() >= self.own_share:
            return None
        if usual.endswith("SERIAL") and self.settings.read_repair == "async":
            return None  # A serial read waits for its repair even so, and others don't.
        return self.places.choice((*STRONGER.get(usual, ()), "ALL"))

    def actor(self) -> str:
        return self.rng.choice([*self.clients, *self.nodes])

    def flying(self, *types: str) -> list[str]:
        """Return the messages in flight, or those of some types."""
        flying = {name: message.type for name, message in self.messages.items() if message.fate == "in_flight"}
        return [name for name, kind in flying.items() if not types or kind in types]

    def message(self, *types: str) -> str:
        """Choose a message in flight. Often, start a write first, to choose one from its middle."""
        if not self.messages or self.rng.random() < 0.5:
            self.do(*_write(self), self.rng.choice((0, 0, MS, 2 * MS, 3 * MS)))
        return self.rng.choice(self.flying(*types) or ["m0"])

    def keeps_needs(self, **changed: Any) -> bool:
        return is_same_row(self.rule, self.settings, structs.replace(self.settings, **changed))


# Moves. Each returns commands and pauses.

Steps: TypeAlias = Iterator[Step]


def _operation(run: Run, quorum: int) -> tuple[str, str, str | None, int | None]:
    """Choose a client, a key, a node to go through, and sometimes an own quorum. A smaller one would change the row."""
    rng = run.rng
    own = rng.randint(quorum, run.settings.n) if rng.random() < run.own_share else None
    return rng.choice(run.clients), rng.choice("xxxy"), run.coordinator(), None if has_levels(run.rule) else own


def _write(run: Run) -> Steps:
    """Write or delete. So every fault that comes in the middle of a write also comes in the middle of a delete."""
    has_conditions = protocol_of(run.settings).has_compare_and_set and run.settings.datatype == "register"
    has_conditions &= run.settings.versions in (("clock",) if has_levels(run.rule) else ("counter", "ask", "clock"))
    if has_conditions and run.variants.random() < run.cas_share:
        yield from _compare_and_set(run)
        return
    client, key, via, w = _operation(run, run.settings.w)
    if run.settings.datatype != "register":
        item, amount = run.variants.choice("abc"), run.variants.choice((1, 1, 5, -2))
        counts = [commands.Increment(client, key, amount, via, w)]
        sets = [
            kind(client, key, item, via, w) for kind in (commands.AddItem, commands.AddItem, commands.RemoveItem) * 3
        ]
        yield run.variants.choice(
            counts if run.settings.datatype == "counter" else [*sets, commands.Clear(client, key)]
        )
        return
    rng, write = run.variants, commands.Write(client, key, _value(run), via, w)
    if rng.random() < run.delete_share:
        write = commands.Delete(client, key, via, w)
    elif rng.random() < run.ttl_share and "tombstone_gc" in protocol_of(run.settings).settings:
        write = structs.replace(write, ttl_us=rng.choice((5 * MS, 30 * MS, 20 * SECOND, DAY)))
    if not run.rule.needs and run.settings.versions == "clock" and rng.random() < 0.1:
        write = structs.replace(write, timestamp_us=rng.choice((1, SECOND)))
    yield structs.replace(write, level=run.level(run.settings.write_level))


def _value(run: Run) -> str:
    return run.variants.choice(run.values) if run.values else f"v{len(run.log)}"


def _compare_and_set(run: Run) -> Steps:
    """Expect a value that some node has, or none. Commit at any level, unless the rule relies on that of writes."""
    client, key, via, _ = _operation(run, run.settings.w)
    record = run.sim.get("record", f"{run.node()}/{key}")
    expected = record.value if record and record.value != TOMBSTONE else None
    is_free = has_levels(run.rule) and run.rule.guarantee in ("one_winner", "stays_deleted", "convergence")
    is_free |= "unfinished_proposal" in run.faults
    level = run.variants.choice((None, *["ONE"] * 6, *get_args(WriteLevel))) if is_free else None
    yield commands.CompareAndSet(client, key, _value(run), expected, via, level=level)


def _read(run: Run) -> Steps:
    """Read. Only the guarantees that are about what's stored, and sessions, cover a read from one node."""
    client, key, via, r = _operation(run, run.settings.r)
    relies_on_quorums = run.settings.session != "version" and lacks(run.rule.guarantee, run.settings) == ()
    is_about_sessions = "session" in run.rule.needs and not relies_on_quorums
    is_covered = run.rule.guarantee in ("no_lost_writes", "convergence") or is_about_sessions
    asks_one = is_covered and run.variants.random() < 0.2
    if run.rule.guarantee == "one_winner":
        yield from run.variants.choice(([commands.Read(client, key, via, level="SERIAL")], _compare_and_set(run)))
    elif has_levels(run.rule):
        yield commands.Read(client, key, via, level="ONE" if asks_one else run.level(run.settings.read_level))
    else:
        yield commands.Read(client, key, via, read_from="one") if asks_one else commands.Read(client, key, via, r)


def _workload(run: Run) -> Steps:
    """Run a few operations, or hundreds if that makes a held message very late."""
    if run.rule.guarantee == "one_winner":
        return
    is_late = any(run.messages[name].type == "client_request" for name in run.held) or run.rng.random() < 0.1
    is_short_run = sum(change.kind != "note" for change in run.changes) < 2_500
    count = 400 if is_late and run.rule.needs and run.held and is_short_run else 5
    yield from (commands.Workload(2_000, read_share=0.1), count * MS // 2, commands.Workload(0))


def _traffic(run: Run) -> Steps:
    """Let it run for a beat or two."""
    if run.rule.guarantee != "one_winner":
        yield from (commands.Traffic("steady"), run.rng.choice((4 * MS, 12 * MS)), commands.Traffic("off"))


def _add_client(run: Run) -> Steps:
    if len(run.clients) < 4:
        yield commands.AddClient()


def _crash(run: Run) -> Steps:
    node = run.node()
    disk = run.rng.choice(("kept", "lost")) if "lost_disks" in run.faults else "kept"
    yield commands.Crash(node, disk, announced=run.settings.detect_after_us > 0 and run.rng.random() < 0.3)
    if run.rng.random() < 0.5:
        yield from (run.rng.choice((0, 2 * MS, 10 * MS)), commands.Restart(node))


def _wipe(run: Run) -> Steps:
    """Wipe any node. If reads are confirmed, make it forget a new leader, and let only the old one reach it."""
    if not run.settings.confirmed_reads or len(run.nodes) != 3 or not run.leaders:
        yield commands.Wipe(run.node())
        return
    old, client = run.leaders[0], run.clients[0]
    others = tuple(node for node in run.nodes if node != old)
    yield from (commands.Partition(((old,), others)), 3 * run.settings.failover_us)
    wiped, new = sorted(others, key=run.leaders.__contains__)
    yield from (commands.Write(client, "x", f"v{len(run.log)}", new), 10 * MS, commands.Read(client, "x", new), 10 * MS)
    yield from (commands.Partition(((old, wiped), (new,))), commands.Wipe(wiped), 20 * MS)
    yield from (commands.Read(client, "x", old), 10 * MS)


def _restart(run: Run) -> Steps:
    node = run.node("down")
    yield commands.RestartAll() if run.variants.random() < 0.3 else commands.Restart(node)


def _partition(run: Run) -> Steps:
    """Split the cluster anywhere, or cut off as many followers or replicas as a write can do without."""
    rng = run.rng
    actors = (*run.clients[: rng.randint(0, 4)], *run.nodes)
    spare = [node for node in run.sim.replicas_of("x") if node in run.nodes and node not in run.leaders]
    rng.shuffle(spare)
    cut = rng.choice(([actor for actor in actors if rng.random() < 0.5], spare[: run.settings.n - run.settings.w]))
    if run.settings.datacenters and run.places.random() < 0.4:
        place = run.places.choice(run.settings.datacenters)
        cut = [actor for actor in actors if datacenter_of((place,), actor)]
    yield commands.Partition((tuple(cut), tuple(actor for actor in actors if actor not in cut)))


def _link(run: Run) -> Steps:
    fault = run.rng.choice(({"cut": True}, {"cut": True}, {"loss": 0.5}, {"duplicate": 1.0}, {"reorder": 1.0}))
    source, *targets = run.rng.choice(((run.actor(), run.actor()), (run.node(), *run.nodes)))
    yield from (commands.Link(source, target, **fault) for target in targets if run.rng.random() < 0.8)


def _drop(run: Run) -> Steps:
    """Drop any message, or let a write reach only one replica, and read right afterward."""
    if run.rng.random() < 0.5 or run.settings.strategy == "leader":
        yield commands.Drop(run.message())
        return
    run.do(*_write(run))
    yield from map(commands.Drop, _until_stored(run, *KEYS)[1:])
    yield from (2 * MS, *_read(run), 5 * MS)
    if has_levels(run.rule):
        yield from _reads_in_turn(run)


def _reads_in_turn(run: Run) -> Steps:
    """Let one client read a few times. A coordinator asks few replicas, so it takes several to miss a write."""
    client = run.rng.choice(run.clients)
    for _ in range(3):
        yield from (
            commands.Read(client, "x", run.coordinator()),
            4 * MS + 2 * run.settings.far_us * bool(run.settings.datacenters),
        )


def _duplicate(run: Run) -> Steps:
    """Duplicate a message, and often hold the original, so that it arrives long after its copy."""
    message = run.message()
    yield commands.Duplicate(message)
    if run.rng.random() < 0.7:
        yield commands.Hold(message)


def _mishandle(run: Run) -> Steps:
    mistake = run.rng.choice(("skip_write", "overwrite", "hide_record"))
    if run.settings.datatype != "register":
        # One replica that keeps a change is enough.
        run.do(*_write(run))
        for _ in range(10):
            yield from (*(commands.Mishandle(put, "skip_write") for put in run.flying("put_request")), MS // 2)
    elif has_levels(run.rule) and mistake == "hide_record":
        # Reads ask few replicas, and are soon over.
        run.do(*_reads_in_turn(run), *_read(run))
        for _ in range(10):
            yield from (*(commands.Mishandle(message, mistake) for message in run.flying("get_request")), MS // 2)
    yield commands.Mishandle(run.message("get_request" if mistake == "hide_record" else "put_request"), mistake)


def _change_members(run: Run, changes: Iterable[Command]) -> Steps:
    """Change the members: often while some nodes lack the last write, and with a read right afterward."""
    if run.rng.random() < 0.7:
        yield from run.rng.choice((_link, _partition, _drop))(run)
        yield from (*run.rng.choice((_write, _write, _read))(run), 5 * MS)
    for change in changes:
        nodes = run.settings.nodes + {commands.AddNode: 1, commands.RemoveNode: -1}.get(type(change), 0)
        if run.keeps_needs(nodes=nodes, n=nodes if run.settings.strategy == "leader" else run.settings.n):
            yield change
    yield from (run.rng.choice((0, 0, 3 * MS, 100 * MS)), *_read(run))


def _add_node(run: Run) -> Steps:
    names = [datacenter.name for datacenter in run.settings.datacenters]
    if len(run.nodes) < NODES_MAX + 2 * len(names):
        yield from _change_members(run, [commands.AddNode(run.places.choice(names or [None]))] * run.rng.randint(1, 2))


def _remove_node(run: Run) -> Steps:
    """Remove a few nodes, preferably those that have the newest value."""

    def victims() -> Iterator[Command]:
        records = {node: run.sim.get("record", f"{node}/x") for node in run.nodes}
        counters = {node: record.version.counter if record else 0 for node, record in records.items()}
        nodes = sorted(run.nodes, key=lambda node: -counters[node] + run.rng.gauss(0, 0.3))
        yield from map(commands.RemoveNode, nodes[: run.rng.randint(1, 3)])

    yield from _change_members(run, victims())


def _other_copies(run: Run, n: int) -> list[dict[str, Any]]:
    """Return changes of the number of copies: to n, or in one data center. w and r change with it, but levels stay."""
    places, change = run.settings.datacenters, {}
    if places:
        chosen = run.places.choice(places)
        changed = structs.replace(chosen, n=run.places.randint(chosen is places[0], len(chosen.nodes)))
        change = {"datacenters": tuple(changed if place is chosen else place for place in places)}
        n = run.settings.n - chosen.n + changed.n
    if n == run.settings.n:
        return []
    if has_levels(run.rule):
        return [change | {"n": n}]
    return [change | {"n": n, "w": w, "r": r} for w in range(1, n + 1) for r in range(1, n + 1)]


def _leave_data(run: Run) -> Steps:
    """Change the number of copies as Cassandra does: the data stays where it is."""
    options = _other_copies(run, run.rng.randint(1, run.settings.nodes))
    changes = [Configure(**option, moves_data=False) for option in options if run.keeps_needs(**option)]
    yield from (*_change_members(run, changes), *_write(run))


def _configure(run: Run) -> Steps:
    """Change n with w and r, or another setting. The table doesn't cover other quorums for the same n."""
    rng, n = run.rng, run.rng.randint(1, run.settings.nodes)
    changes_n = "member_changes" in run.faults and n != run.settings.n and run.settings.strategy != "leader"
    # Without moving data, changing n is a separate fault.
    changes_n &= run.settings.moves_data or not has_levels(run.rule)
    if not changes_n:
        yield _other_settings(run)
    elif allowed := [option for option in _other_copies(run, n) if run.keeps_needs(**option)]:
        yield from _change_members(run, [Configure(**rng.choice(allowed))])


def _other_settings(run: Run) -> Configure:
    """Change a few settings. Each one's own stream decides whether it's among them."""
    choices = {name: values for name, values in SETTINGS.items() if not is_fixed(DECLARED[name])}
    if run.settings.failover_us:
        # Without failover, a cluster that has just lost its leader would never get one.
        choices["failover_us"] = [value for value in choices["failover_us"] if value]
    if has_levels(run.rule):
        choices |= {name: values for name, values in CASSANDRA_SETTINGS.items() if not name.endswith("_level")}
        if run.settings.write_level == "ANY":
            del choices["hint_window_us"]  # A write at ANY that is in progress keeps its hints.

    streams = SettingStreams(run.rng)
    # An empty command would be refused. Then a new setting could decide whether the run has this step.
    changed: dict[str, Any] = {"latency": run.settings.latency}
    for name, values in choices.items():
        if streams[name].random() < CHANGE_CHANCE:
            allowed = [value for value in values if run.keeps_needs(**changed | {name: value})]
            if allowed:
                changed[name] = streams[name].choice(allowed)
    return Configure(**changed)


def _maintain(run: Run) -> Steps:
    node = run.rng.choice((None, None, run.node()))
    yield from (run.rng.choice((commands.Repair, commands.Repair, commands.Compact))(node), 5 * MS)


def _skew(run: Run) -> Steps:
    if not (run.ttl_share and "early_expiry" in run.avoided):
        most_us = run.rng.choice((50 * MS, MINUTE))
        yield commands.Skew(run.actor(), run.rng.randint(-most_us, most_us))


def _expiry(run: Run) -> Steps:
    """Read a value before and after some clocks, or all, pass the end of its TTL."""
    if not run.ttl_share:
        return
    client = run.rng.choice(run.clients)
    read = commands.Read(client, "x", run.coordinator())
    yield from (
        commands.Write(client, "x", _value(run), run.coordinator(), ttl_us=20 * SECOND),
        run.rng.choice((MS, 15 * MS)),
        read,
        10 * MS,
    )
    if "early_expiry" in run.avoided or run.rng.random() < 0.3:
        yield from _skip(run, MINUTE)
    else:
        yield from (commands.Skew(node, MINUTE) for node in list(run.nodes) if run.rng.random() < 0.5)
    yield from (read, 10 * MS, *_reads_in_turn(run))


def _skip(run: Run, duration_us: int) -> Steps:
    """Skip time, even in the middle of an operation, unless that leads to a caveat. Two clocks differ by 2 minutes."""
    if "expired_proposal" in run.avoided:
        kept_us = max(run.settings.gc_grace_us, 30 * MINUTE)
        duration_us = min(duration_us, kept_us - 3 * MINUTE - run.skipped_us)
    if "expired_hints" in run.avoided:
        duration_us = min(duration_us, run.settings.gc_grace_us - 3 * MINUTE - run.skipped_us)
    if "late_write" in run.avoided and run.late_us + duration_us > HOUR - 3 * MINUTE:
        yield from (*map(commands.Release, run.held), *map(commands.Thaw, run.nodes), 300 * MS)
        while run.messages:
            yield commands.Drop(next(iter(run.messages)))
    else:
        run.late_us += duration_us
    run.skipped_us += duration_us
    if duration_us:
        yield commands.SkipTime(duration_us)


def _until_stored(run: Run, *keys: str) -> list[str]:
    """Wait until the requests that store a value of these keys are in flight, and return them."""
    for _ in range(40):
        if found := [name for name in run.flying("put_request", "commit") if run.messages[name].key in keys]:
            return found
        run.wait(MS // 2)
    return []


def _on(key: str, steps: Steps) -> Steps:
    """Move operations to another key. If no other move writes it, nothing hides what happens to it."""
    for step in steps:
        yield structs.replace(step, key=key, **{"expected": None} if hasattr(step, "expected") else {})


def _replace(run: Run, client: str, key: str) -> Steps:
    """Read a key, and then delete or write it, if the run has plain writes."""
    via = run.coordinator()
    if run.cas_share < 1 and run.settings.datatype == "register":
        change = (
            commands.Delete(client, key, via) if run.delete_share else commands.Write(client, key, _value(run), via)
        )
        yield from (commands.Read(client, key, via), 10 * MS, change, 15 * MS, commands.Read(client, key, via), 10 * MS)


def _outage(run: Run) -> Steps:
    """Let a write reach only some nodes. Then these, or all replicas, are unavailable for hours or days."""
    rng, client, key = run.rng, run.rng.choice(run.clients), f"k{len(run.log)}"
    away = [*run.sim.replicas_of(key)] if rng.random() < 0.2 else []
    run.do(*map(commands.Crash, away), *_on(key, _write(run)))
    if not away and (messages := _until_stored(run, key)):
        kept = run.messages[messages.pop(rng.randrange(len(messages)))]
        away = [kept.target, *[kept.source] * rng.randint(0, 1)]
        yield from (*map(commands.Drop, messages), 10 * MS, *_replace(run, client, key))
    yield from (5 * MS, *map(commands.Crash, away), 15 * MS)
    yield from _skip(run, rng.choice((MINUTE, 4 * HOUR, 11 * DAY)))
    following = _compare_and_set if run.cas_share and run.settings.datatype == "register" else _write
    yield from (*_on(key, rng.choice((following, following, _read))(run)), 30 * MS, *map(commands.Restart, away))
    yield commands.Read(client, key, run.coordinator())


def _write_from_the_future(run: Run) -> Steps:
    """Let a write from a fast clock reach one node. Crash it, write again, and read before and after its restart."""
    if run.ttl_share:
        return  # A value could expire early, which is another caveat.
    key = f"k{len(run.log)}"
    reader, *_, writer = run.clients
    node = run.rng.choice(run.sim.replicas_of(key))
    via = None if run.settings.strategy == "client" else node
    run.do(commands.Skew(writer, MINUTE), commands.Skew(node, MINUTE), commands.Write(writer, key, _value(run), via))
    yield from (commands.Drop(name) for name in _until_stored(run, key) if run.messages[name].target != node)
    yield from (5 * MS, commands.Crash(node), commands.Write(reader, key, _value(run)), 30 * MS)
    yield from (commands.Read(reader, key), 30 * MS, commands.Restart(node), commands.Read(reader, key, via), 30 * MS)


def _late_write(run: Run) -> Steps:
    """Hold up a write twice on its way, while another overtakes it. No single message is an hour late."""
    key = f"k{len(run.log)}"
    run.do(*_on(key, _write(run)))
    for is_last in (False, True):
        held = _until_stored(run, key)[-1:] if is_last else run.flying("client_request", "get_request")
        yield from map(commands.Hold, held)
        yield from () if is_last else _replace(run, run.rng.choice(run.clients), key)
        yield from _skip(run, run.rng.choice((25, 40, 55)) * MINUTE)
        yield from (commands.Repair(), 10 * MS, commands.Compact(), *map(commands.Release, held))


def _missed_write(run: Run) -> Steps:
    """Let a node miss a write, and read from that node. Sometimes, a write in between finds all nodes down."""
    rng, node, client = run.rng, run.rng.choice(run.sim.replicas_of("x")), run.rng.choice(run.clients)
    read = commands.Read(client, "x")
    others = [other for other in run.nodes if other != node]
    yield from (commands.Crash(node), *_write(run), 12 * MS, read, 8 * MS, *map(commands.Crash, others))
    if rng.random() < 0.3:
        yield from (*_write(run), rng.choice((0, 15 * MS)))
    yield from (commands.Restart(node), *[commands.Promote(node)] * rng.randint(0, 1))
    # Each protocol refuses what it doesn't offer.
    yield from (structs.replace(read, read_from="one", via=node), structs.replace(read, level="ONE", via=node))
    yield from (structs.replace(read, r=1), 10 * MS, commands.RestartAll())


def _skip_time(run: Run) -> Steps:
    """Let hours or days pass, often after a delete that a replica has missed."""
    if run.rng.random() < 0.5 and run.rule.guarantee == "stays_deleted":
        # If all replicas are down, only hints can make it OK.
        down = run.sim.replicas_of("x") if run.settings.write_level == "ANY" else [run.node()]
        yield from (*_write(run), 15 * MS, *map(commands.Crash, down), commands.Delete(run.clients[0], "x"))
        if "broken_rules" in run.faults:
            yield run.variants.choice((0, MS, 3 * MS))
            yield from (commands.Mishandle(message, "skip_write") for message in run.flying("put_request"))
        if "lost_disks" in run.faults:
            yield from (10 * MS, *(commands.Wipe(node) for node, state in run.nodes.items() if state.status == "up"))
        yield 60 * MS
    yield from _skip(run, run.rng.choice((2 * HOUR, DAY, 10 * DAY, 11 * DAY)))
    if run.rng.random() < 0.5:
        yield from _maintain(run)


Move: TypeAlias = Callable[[Run], Iterable[Step]]

# For each command: the fault that it is, if any, and a move that uses it.
MOVES: dict[type[Command], tuple[str | None, Move]] = {
    commands.Write: (None, _write),
    commands.Delete: (None, _write),
    **dict.fromkeys((commands.Increment, commands.AddItem, commands.RemoveItem, commands.Clear), (None, _write)),
    commands.CompareAndSet: (None, _write),
    commands.Read: (None, _read),
    commands.Workload: (None, _workload),
    commands.Traffic: (None, _traffic),
    commands.AddClient: (None, _add_client),
    commands.Gossip: (None, lambda run: [commands.Gossip(run.rng.choice((None, run.node())))]),
    commands.Repair: ("skipped_days", _maintain),
    commands.Compact: ("skipped_days", _maintain),
    commands.SkipTime: ("skipped_days", _skip_time),
    commands.Configure: (None, _configure),
    commands.Crash: ("crashes", _crash),
    commands.Restart: ("restarts", _restart),
    commands.RestartAll: ("restarts", _restart),
    commands.Wipe: ("lost_disks", _wipe),
    commands.Freeze: ("delays", lambda run: [commands.Freeze(run.node())]),
    commands.Thaw: ("delays", lambda run: [commands.Thaw(run.node("frozen"))]),
    commands.Slow: ("delays", lambda run: [commands.Slow(run.node(), run.rng.choice((1, 10, 50)))]),
    commands.Hold: ("delays", lambda run: [commands.Hold(run.message())]),
    commands.Release: ("delays", lambda run: [commands.Release(run.rng.choice(run.held or ["m0"]))]),
    commands.Deliver: ("delays", lambda run: [commands.Deliver(run.rng.choice([run.message(), *run.held]))]),
    commands.Skew: ("clock_skew", _skew),
    commands.Partition: ("partitions", _partition),
    commands.Link: ("partitions", _link),
    commands.Drop: ("partitions", _drop),
    commands.Heal: ("partitions", lambda run: [commands.Heal()]),
    commands.Duplicate: ("duplicates", _duplicate),
    commands.AddNode: ("member_changes", _add_node),
    commands.RemoveNode: ("member_changes", _remove_node),
    commands.Promote: ("promotions", lambda run: [commands.Promote(run.node())]),
    commands.Mishandle: ("broken_rules", _mishandle),
}

_DRAWN = {*SETTINGS, *CASSANDRA_SETTINGS, *chain(*OPT_IN.values()), "n", "w", "r", "datacenters"}
_DRAWN |= {"datatype", "merge"}  # tests/engine/test_datatypes.py fixes them.
# A line only stands for other commands. tests/engine/console has its random runs.
CLUSTER_COMMANDS = [command for command in COMMANDS if command is not commands.EnterLine]
if uncovered := {*CLUSTER_COMMANDS} - {*MOVES} | {*Settings.__struct_fields__} - _DRAWN:
    raise NotImplementedError(f"The random runs don't use {uncovered}. Add it to MOVES or SETTINGS.")
