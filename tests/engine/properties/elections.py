"""Random runs with one election after another. In other runs, two candidates with different logs seldom meet."""

import random
from itertools import count

from engine.checks.guarantees import RULES
from engine.model.commands import Crash, Partition, Read, RestartAll, Write
from engine.model.units import MS
from tests.support.random_runs import Run

WITH_ELECTIONS = [
    rule for rule in RULES if "leader" in rule.strategies and not {"same_leader", "session"} & {*rule.needs}
]


def election_run(seed: int) -> Run:
    """Cut off one leader after another. Each goes on taking writes, and comes back when its successor is cut off."""
    rng = random.Random(f"elections {seed}")
    rule = WITH_ELECTIONS[seed % len(WITH_ELECTIONS)]
    beginnings = (Run(rule, rng.getrandbits(32), steps_max=5) for _ in count())
    run = next(run for run in beginnings if run.settings.failover_us)
    failover_us = run.settings.failover_us
    for _ in range(rng.randint(3, 8)):
        newest = max(run.nodes, key=lambda node: (node in run.leaders, run.nodes[node].term))
        cut_off = {newest, *rng.sample(list(run.nodes), rng.choice((0, 0, 1)))}
        groups = tuple(sorted(cut_off)), tuple(node for node in run.nodes if node not in cut_off)
        run.do(RestartAll(), Partition(groups), *[Crash(newest)] * (rng.random() < 0.2))
        for _ in range(rng.randint(1, 3)):
            for leader in list(run.leaders):
                for _ in range(rng.choice((0, 1, 1, 3))):
                    run.do(Write(rng.choice(run.clients), rng.choice("xxy"), f"v{len(run.log)}", leader))
            run.do(rng.choice((MS, 8 * MS, failover_us, 2 * failover_us)))
            run.do(Read(rng.choice(run.clients), "x", run.node()))
    return run
