"""Print runs as JSON lines, for tests/page/rooms/caption_property.test.js.

The arguments are the first seed and the number of random runs, or ``once_wrong`` for the scripts in that module.
"""

import random
import sys
from collections.abc import Iterator

import msgspec
from msgspec import structs

from engine.checks.linearizability.monitor import LiveVerdict
from engine.checks.read_reports import LiveReadReports
from engine.model import commands
from engine.model.changes import ClusterState, MessageState
from engine.model.guarantees import LOST_DISKS, Rule
from engine.model.settings import ROUNDS_MAX
from engine.model.units import MS
from tests.engine.cassandra.contention import random_run
from tests.support.page.once_wrong import ONCE_WRONG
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


def describe(seed: int) -> dict[str, object]:
    """Return a hectic run, in which a learner then takes some actions, and waits for the end of each."""
    mode = MODES[seed % len(MODES)]
    is_merged = seed % MERGED_EVERY == MERGED_EVERY - 1
    if seed % 9 == 1 and not is_merged:
        return {
            "seed": seed,
            "mode": "plain" if mode == "selects_older" else mode,
            "changes": LiveReadReports().watch(random_run(seed)),
            "actions": [],
        }
    rule = WITH_LEVELS if seed % 3 == 2 else ANYTHING
    merge = ("crdt", "siblings", "timestamps", "lww")[seed // 2 % 4]
    fixed = {"datatype": ("counter", "set")[seed % 2], "merge": merge} if is_merged else None
    rule = structs.replace(rule, strategies=("client", "coordinator", "cassandra")) if fixed else rule
    run, rng = Run(rule, seed, skipped=range(STEPS, 50), fixed=fixed), random.Random(f"actions {seed}")
    run.do(commands.Configure(gossip_every_us=0, failover_us=0, latency="EVEN", timeout_us=20 * MS))
    run.do(*(commands.Slow(node, 1) for node in run.nodes), 200 * MS)
    extras = random.Random(f"sessions {seed}")
    run.do(commands.Configure(session=extras.choice(("none", "sticky", "version")), confirmed_reads=seed % 2 == 1), MS)
    actions = []
    for i in range(ACTIONS):
        client, began_us, before = rng.choice(run.clients), run.sim.now_us, len(run.log)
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
            # Each of up to three attempts waits longer if there's a distance.
            run.do(command, 100 * MS + 3 * (1 + ROUNDS_MAX) * run.settings.crossing_us())
            # Over slow links, comparing Merkle trees takes longer.
            while _is_comparing_trees(run):
                run.wait(100 * MS)
        if len(run.log) > before:
            actions.append({"from_us": began_us, "to_us": run.sim.now_us, "command": command})
    return {
        "seed": seed,
        "mode": mode,
        "changes": LiveReadReports().watch(LiveVerdict().watch(run.changes)),
        "actions": actions,
    }


def describe_scripts() -> Iterator[dict[str, object]]:
    for name, script in ONCE_WRONG.items():
        changes = LiveReadReports().watch(LiveVerdict().watch(script.play(ANYTHING).changes))
        for mode in sorted(set(MODES)):
            yield {"seed": name, "mode": mode, "changes": changes, "actions": []}


if __name__ == "__main__":
    if sys.argv[1] == "once_wrong":
        runs = describe_scripts()
    else:
        first, count = map(int, sys.argv[1:])
        runs = map(describe, range(first, first + count))
    for run in runs:
        sys.stdout.buffer.write(msgspec.json.encode(run) + b"\n")
