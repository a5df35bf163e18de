"""Print random runs in which the nodes and n change, as JSON lines, with the replicas of x at some moments."""

import sys
from contextlib import suppress
from random import Random

import msgspec

from engine import Refused, Scenario, Simulation
from engine.model.commands import AddNode, Command, Configure, Crash, Read, RemoveNode, RestartAll, Write
from engine.model.units import MS

RUNS = 40
MOVES = 12


def _move(random: Random) -> Command:
    node = f"n{random.randint(1, 7)}"
    operations = [Write("A", "x", "apple"), Read("B", "x")]
    changes = [AddNode(), RemoveNode(node), Configure(n=random.randint(2, 4))]
    return random.choice([*operations, *changes, Crash(node), RestartAll()])


def _run(seed: int) -> dict[str, object]:
    random = Random(seed)
    settings = Configure(strategy=random.choice(["client", "coordinator", "cassandra"]), n=3, w=2, r=2)
    sim = Simulation(Scenario(name="", title="", claim="", nodes=5, settings=settings), seed)
    moments = []
    for _ in range(MOVES):
        sim.run_until(sim.now_us + 1)
        with suppress(Refused):
            sim.apply(_move(random))
        sim.run_until(sim.now_us + random.choice([1, 50, 2000]) * MS)
        placements = sim._cluster.topology.placements
        moments.append((sim.now_us, [sorted(placement.replicas("x")) for placement in placements]))
    return {"seed": seed, "changes": sim.take_changes(), "moments": moments}


if __name__ == "__main__":
    sys.stdout.buffer.write(msgspec.json.Encoder().encode_lines(map(_run, range(RUNS))))
