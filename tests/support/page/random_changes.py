"""Runs for the checks of captions (caption_checks.js)."""

import random
from itertools import pairwise
from typing import Any

from msgspec import structs

from engine.checks.linearizability.monitor import LiveVerdict
from engine.checks.read_reports import LiveReadReports
from engine.checks.write_reports import LiveWriteReports
from engine.model import commands
from engine.model.changes import ClusterState, MessageState
from engine.model.guarantees import LOST_DISKS, Rule
from engine.model.settings import ROUNDS_MAX
from engine.model.units import MS
from tests.engine.cassandra.contention import contended_run
from tests.support.observed_run import ObservedRun
from tests.support.random_runs import SETTINGS, Run

# It needs nothing, so the runs have all settings, and everything that can go wrong with them.
ANYTHING = Rule("convergence", tuple(SETTINGS["strategy"]), (), (*LOST_DISKS, "promotions"))
WITH_LEVELS = structs.replace(ANYTHING, strategies=("cassandra",))
STEPS = 16
ACTIONS = 6
# Some runs hide the threshold, as during a prediction. In others, an older operation is selected before the actions.
MODES = ("plain", "plain", "plain", "hides_threshold", "selects_older")
# The last of this many runs has a counter or a set.
MERGED_EVERY = 7


def _is_comparing_trees(run: Run) -> bool:
    messages = (change.fields for change in run.sim.snapshot() if isinstance(change.fields, MessageState))
    return any(message.type.startswith("merkle") and message.fate == "in_flight" for message in messages)


def random_run(seed: int) -> tuple[ObservedRun, dict[str, Any]]:
    """Return a hectic run, in which a learner then takes some actions, and waits for the end of each."""
    mode = MODES[seed % len(MODES)]
    is_merged = seed % MERGED_EVERY == MERGED_EVERY - 1
    if seed % 9 == 1 and not is_merged:
        return contended_run(seed), {"mode": "plain" if mode == "selects_older" else mode}
    rule = WITH_LEVELS if seed % 3 == 2 else ANYTHING
    merge = ("crdt", "siblings", "timestamps", "lww")[seed // 2 % 4]
    fixed = {"datatype": ("counter", "set")[seed % 2], "merge": merge} if is_merged else None
    rule = structs.replace(rule, strategies=("client", "coordinator", "cassandra")) if fixed else rule
    run, rng = Run(rule, seed, skipped=range(STEPS, 50), fixed=fixed), random.Random(f"actions {seed}")
    run.do(commands.Configure(gossip_every_us=0, failover_us=0, latency="EVEN", timeout_us=20 * MS))
    run.do(*(commands.Slow(node, 1) for node in run.nodes), 200 * MS)
    extras = random.Random(f"sessions {seed}")
    run.do(commands.Configure(session=extras.choice(("none", "sticky", "version")), confirmed_reads=seed % 2 == 1), MS)
    hectic_commands = len(run.log)
    for i in range(ACTIONS):
        client, before = rng.choice(run.clients), len(run.log)
        groups = tuple(run.nodes)[:1], tuple(run.nodes)[1:]
        cluster = next(change.fields for change in reversed(run.changes) if isinstance(change.fields, ClusterState))
        if places := [datacenter for datacenter in cluster.datacenters if 0 < len(datacenter.nodes) < len(run.nodes)]:
            alone = (*(place := rng.choice(places)).nodes, *place.clients)
            groups = alone, tuple(actor for actor in (*run.nodes, *run.clients) if actor not in alone)
        command = rng.choice(
            (
                commands.Write(client, "x", f"w{i}"),
                commands.Read(client, "x"),
                commands.Read(client, "x", read_from="one"),
                commands.Gossip(),
                commands.Crash(run.node("up")),
                commands.Restart(run.node("down")),
                rng.choice((commands.RestartAll(), commands.Heal(), commands.Partition(groups))),
            )
        )
        if isinstance(command, commands.Write) and i % 2:
            command = commands.CompareAndSet(client, "x", f"w{i}", f"w{i - 1}" if seed % 2 else None)
        # If no node could ask another one, the page says so, and sends no command.
        can_ask = any(node.status == "up" and node.role != "leader" for node in run.nodes.values())
        if can_ask or not isinstance(command, commands.Gossip):
            run.do(command)
        if len(run.log) > before:
            # Each of up to three attempts waits longer if there's a distance.
            run.wait(100 * MS + 3 * (1 + ROUNDS_MAX) * run.settings.crossing_us())
            # Over slow links, comparing Merkle trees takes longer.
            while _is_comparing_trees(run):
                run.wait(100 * MS)
    return run, {"mode": mode, "actions": len(run.log) - hectic_commands}


def describe(run: ObservedRun, mode: str = "plain", actions: int = 0) -> dict[str, object]:
    """``actions`` says how many of the last commands are a learner's. Each must end with its own sentence."""
    moments = [*run.log[len(run.log) - actions :], (run.sim.now_us, None)]
    return {
        "mode": mode,
        "changes": LiveWriteReports().watch(LiveReadReports().watch(LiveVerdict().watch(run.changes))),
        "actions": [
            {"from_us": from_us, "to_us": to_us, "command": command}
            for (from_us, command), (to_us, _) in pairwise(moments)
        ],
    }
