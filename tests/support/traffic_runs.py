"""Random runs in which the traffic or a workload is on, while someone uses every command."""

import random
from collections.abc import Iterator
from typing import Any

from msgspec import structs

from engine import Scenario
from engine.model import commands
from engine.model.commands import Configure, Traffic, as_new
from engine.model.guarantees import LOST_DISKS, Rule
from engine.model.traffic import BEAT_US, SHARED_BEAT_US, beat_for
from engine.scenarios.starts import STARTS, in_sandbox
from tests.support.observed_run import Step
from tests.support.random_runs import MOVES, Run

STRATEGIES = ("client", "coordinator", "leader", "cassandra")
FAULTS = (*LOST_DISKS, "promotions", "broken_rules", "member_changes", "skipped_days", "clock_skew")
# In beats. Changes within 0.6 are one.
PAUSES = (0, 0.1, 0.5, 0.7, 1, 2, 3, 5)
MOVES_MAX = 10


class TrafficRun(Run):
    """Most runs begin at one of the sandbox's starting points. ``compared`` has the settings of a second cluster."""

    def __init__(self, seed: int) -> None:
        rng = random.Random(f"traffic {seed}")
        start = rng.choice((STARTS[0], rng.choice(STARTS)))
        self._start = in_sandbox(start.scenario) if rng.random() < 0.6 else None
        if self._start and not self._start.settings.datacenters and rng.random() < 0.05:
            self._start = structs.replace(self._start, nodes=rng.choice((9, 12, 50)))
        strategy = self._start.settings.strategy or "client" if self._start else rng.choice(STRATEGIES)
        fixed: dict[str, Any] = {}
        if not self._start and strategy != "leader" and rng.random() < 0.3:
            fixed = {"datatype": rng.choice(("counter", "set")), "merge": rng.choice(("crdt", "siblings", "lww"))}
        super().__init__(Rule("convergence", (strategy,), (), FAULTS), seed, fixed=fixed, steps_max=0)
        self.rng = rng
        others = (Configure(w=1, r=1), Configure(strategy="leader"), Configure(strategy="coordinator"))
        self.compared = rng.choice(others) if rng.random() < 0.2 else None

        moves = [move for _, move in dict.fromkeys(MOVES.values()) if rng.random() < 0.4]
        usual = (_small_quorums, _move_sliders, _crash_some, _end_faults, _switch_strategy, _change_pace, _by_hand)
        self.do(*_small_quorums(self) if rng.random() < 0.3 else ())
        self.do(*_turn_on(self), self.beats(rng.choice(PAUSES)))
        for _ in range(rng.randint(1, min(MOVES_MAX, 100 // len(self.nodes)))):
            for step in rng.choice(moves if moves and rng.random() < 0.5 else usual)(self):
                self.do(step)
            if not self.sim.traffic and not self.sim.get("workload", "workload"):
                self.do(*_turn_on(self))
            self.wait(self.beats(rng.choice(PAUSES)))
        self.wait(self.beats(rng.choice((1, 4, 4, 22))))

    def _draw_cluster(self, *arguments: Any) -> Scenario:
        return self._start or super()._draw_cluster(*arguments)

    def beats(self, count: float) -> int:
        return round(count * beat_for(self.settings, BEAT_US))

    def traffic(self, pace: Any) -> Traffic:
        """Return the command as a room would pass it on."""
        return as_new(Traffic(pace, shared_beat_us=beat_for(self.settings, SHARED_BEAT_US) if self.compared else None))


def _turn_on(run: TrafficRun) -> Iterator[Step]:
    if run.rng.random() < 0.85:
        yield run.traffic("steady")
    else:
        yield commands.Workload(run.rng.choice((1, 2, 5)) * 750_000 // run.beats(1) + 1, keys=run.rng.choice((1, 1, 3)))


def _change_pace(run: TrafficRun) -> Iterator[Step]:
    """Fast-forward, but seldom to the end, which takes long. Or go on steadily, or with a workload."""
    if run.rng.random() < 0.6:
        yield from (run.traffic("fast"), run.beats(run.rng.choice((3, 3, 10, 10, 30, 110))))
    if run.rng.random() < 0.7:
        yield from _turn_on(run)


def _small_quorums(run: Run) -> Iterator[Step]:
    if run.settings.strategy == "cassandra":
        yield Configure(write_level=run.rng.choice(("ONE", "QUORUM")), read_level="ONE")
    elif run.settings.strategy == "leader":
        yield Configure(w=1, follower_reads=True)
    else:
        yield Configure(w=run.rng.choice((1, 1, run.settings.w)), r=1)


def _move_sliders(run: TrafficRun) -> Iterator[Step]:
    for name in run.rng.choices("wr", k=3):
        yield Configure(**{name: run.rng.choice((1, run.settings.n, run.rng.randint(1, run.settings.n)))})
        yield run.beats(run.rng.choice((0.1, 0.3, 0.5)))


def _crash_some(run: Run) -> Iterator[Step]:
    for _ in range(run.rng.randint(1, 3)):
        yield from (commands.Crash(run.node()), run.rng.choice((0, 1_000, 4_000)))
    if run.rng.random() < 0.3:
        yield from (run.rng.choice((0, 3_000, 20_000)), commands.Restart(run.node("down")))


def _end_faults(run: Run) -> Iterator[Step]:
    yield from (
        commands.RestartAll(),
        commands.Heal(),
        *map(commands.Thaw, run.nodes),
        *map(commands.Release, run.held),
    )
    yield from [commands.Slow(node, 1) for node, state in run.nodes.items() if state.slow > 1]


def _switch_strategy(run: Run) -> Iterator[Step]:
    if run.rng.random() < 0.3:
        strategy = run.rng.choice(STRATEGIES)
        yield Configure(strategy=strategy)
        run.rule = structs.replace(run.rule, strategies=(run.settings.strategy,))


def _by_hand(run: Run) -> Iterator[Step]:
    _, move = MOVES[run.rng.choice((commands.Write, commands.Read, *[commands.Promote] * 2 * len(run.leaders)))]
    yield from move(run)
