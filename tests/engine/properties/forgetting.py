"""Compare checks that forget all the time with checks that never do, on random runs with every command.

The limits of the checks are made small, so that short runs go beyond them.
"""

import random
from collections.abc import Iterator
from contextlib import contextmanager
from importlib import import_module

import pytest

from engine import Simulation
from engine.checks import read_reports, stale_reads
from engine.checks.linearizability import register
from engine.checks.monitored import MonitoredCluster
from engine.model.changes import Change
from engine.model.commands import Read, Write
from engine.model.guarantees import LOST_DISKS, Rule
from engine.model.units import MS
from tests.engine.properties.verdicts import STRATEGIES
from tests.support.observed_run import ObservedRun
from tests.support.protocols import chain_replication
from tests.support.random_runs import Move, Run, Steps


class Remembering(MonitoredCluster):
    def forget(self) -> None:
        pass


def _beats(run: Run) -> Steps:
    """Write and read without a new fault. That leaves many old writes behind."""
    for _ in range(run.rng.randint(3, 12)):
        value = run.rng.choice(run.values or "abcdefgh")
        yield from (Write("A", "x", value), 6 * MS, Read(run.rng.choice("AB"), "x"), 4 * MS)


class _RunWithBeats(Run):
    def _choose_moves(self, fault: str | None) -> list[Move]:
        moves = super()._choose_moves(fault)
        if self.rng.random() < 0.5:
            self.do(*_beats(self))
        return moves + [_beats] * (1 + len(moves) // 4)


def long_run(seed: int) -> Run:
    """Return a run of any cluster. In most, values repeat."""
    rng = random.Random(f"forgetting {seed}")
    (strategy,) = rng.choices(STRATEGIES, weights=(4, 4, 5, 4, 1))
    fixed = {"strategy": strategy, "session": rng.choice(("none", "none", "none", "sticky", "version"))}
    if strategy in STRATEGIES[:3] and rng.random() < 0.15:
        fixed["datatype"] = rng.choice(("counter", "set"))
        fixed["merge"] = rng.choice(("crdt", "timestamps", "siblings", "lww"))
    elif strategy == "cassandra" and rng.random() < 0.5:
        fixed["versions"] = "clock"
    rule = Rule("convergence", (strategy.replace("chain", "leader"),), (), (*LOST_DISKS, "promotions", "broken_rules"))
    run = _RunWithBeats(
        rule, seed, fixed=fixed, steps_max=50, values=rng.choice(("", "a", "ab", "ab", "abc", "abcdef"))
    )
    run.end_faults()
    return run


@contextmanager
def small_limits(rng: random.Random) -> Iterator[None]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(stale_reads, "OPERATIONS_KEPT", rng.choice((2, 5, 100)))
        patch.setattr(read_reports, "WRITES_KEPT", rng.choice((3, 10, 500)))
        patch.setattr(import_module("engine.checks.sessions"), "_LATEST", rng.choice((2, 3, 6)))
        patch.setattr(register, "OPERATIONS_MAX", rng.choice((15, 60)))
        patch.setattr(register, "PACK_MIN", 2)
        yield


def reports(run: ObservedRun, kind: type[MonitoredCluster], rng: random.Random) -> list[Change]:
    """Play a run again, and often tell the checks to forget. Return all changes, and then the present."""
    cluster = kind(Simulation(run.scenario, run.sim.seed))
    for at_us, command in [*run.log, (run.sim.now_us, None)]:
        for _ in cluster.advance(at_us):
            if rng.random() < 0.3:
                cluster.forget()
        if command:
            cluster.simulation.apply(command)
    assert cluster.simulation.digest() == run.sim.digest()
    return cluster.drain() + cluster.present()


def compare(seed: int) -> list[str]:
    """Return the first difference that forgetting makes, if any."""
    rng = random.Random(seed)
    with chain_replication(), small_limits(rng):
        run = long_run(seed)
        expected = reports(run, Remembering, rng)
        found = reports(run, MonitoredCluster, rng)
    for right, wrong in zip([*expected, None], [*found, None], strict=False):
        if right != wrong:
            return [f"Forgetting changes a report.\nSeed {seed}: {right} became {wrong}"]
    return []
