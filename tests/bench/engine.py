"""How fast is the engine, compared with SimPy and a bare heap, in replays, and when forking? (``make bench``)"""

import argparse
import heapq
import random
import time
from collections.abc import Callable, Sequence

import msgspec

import quorumscope as qs
from engine import ENGINE_VERSION, Scenario, Simulation
from engine.model.changes import MessageState
from engine.model.commands import Command, Configure, Crash, Gossip, Read, Restart, Write
from tests.bench import quorum_simpy
from webapp.rooms.replay import replay
from webapp.store.log_store import Entry, RoomRow

# Sizes of runs and logs, to show how the time grows.
SIZES = (1_250, 2_500, 5_000, 10_000)
OPERATIONS = 5_000
ROUNDS = 3


def seconds(work: Callable[[], object]) -> float:
    """Return the CPU time of some work."""
    start = time.process_time()
    work()
    return time.process_time() - start


def cluster(nodes: int = 5, **settings: object) -> Scenario:
    usual = {"latency": "LNKD-SSD"} | settings
    return Scenario(name="bench", title="", claim="", nodes=nodes, settings=Configure(**usual))


def ours(operations: int, drain: bool = False) -> Simulation:
    """Run a client's operations one after another, with w = r = 3 of 5."""
    sim = Simulation(cluster(), seed=1)
    for operation in range(operations):
        sim.apply(Write("A", "x", str(operation)) if operation % 4 < 2 else Read("A", "x"))
        sim.run_until(sim.now_us + 200_000)
        if drain:
            msgspec.json.encode(sim.take_changes())
    return sim


def public(operations: int) -> int:
    """Run the same operations with the guide's loop, and read each result. Return how many were OK."""
    sim = qs.Simulation(nodes=5, w=3, r=3, latency="LNKD-SSD")
    succeeded = 0
    for number in range(operations):
        operation = sim.apply(qs.Write("A", "x", str(number)) if number % 4 < 2 else qs.Read("A", "x"))
        sim.run()
        succeeded += operation.outcome == "ok" and operation.value is not None
    return succeeded


def delivered(sim: Simulation) -> int:
    """Count the messages that a run has delivered."""
    return sum(
        isinstance(change.fields, MessageState) and change.fields.fate == "delivered" for change in sim.take_changes()
    )


def heap(messages: int) -> None:
    """Push and pop an event for each message, which is the least that any simulation does."""
    queue: list[tuple[float, int]] = []
    for number in range(messages):
        heapq.heappush(queue, (number * 0.7 % 13, number))
        if len(queue) > 10:
            heapq.heappop(queue)


def compare(operations: int, sizes: Sequence[int]) -> None:
    messages, in_simpy = delivered(ours(operations)), quorum_simpy.run(operations)
    if messages != in_simpy:
        raise SystemExit(f"The workloads differ: the engine delivers {messages:,} messages, and SimPy {in_simpy:,}.")
    contenders = (
        lambda: ours(operations),
        lambda: ours(operations, drain=True),
        lambda: quorum_simpy.run(operations),
        lambda: heap(messages),
    )
    # They take turns, so that a busy moment of the machine doesn't count against only one of them.
    rounds = [[seconds(work) for work in contenders] for _ in range(ROUNDS)]
    recorded, streamed, simpy, bare = (messages / min(took) for took in zip(*rounds, strict=True))
    print(f"messages a second: {operations:,} operations on 5 nodes, w = r = 3, {messages:,} messages on each side")
    print(f"  engine, every change recorded            {recorded:10,.0f}   {recorded / simpy:5.2f} x SimPy")
    print(f"  engine, every change encoded as JSON too {streamed:10,.0f}   {streamed / simpy:5.2f} x SimPy")
    print(f"  the same workload in SimPy, no record    {simpy:10,.0f}")
    print(f"  a bare heap                              {bare:10,.0f}   engine: {recorded / bare:.3f} of it")
    for size in sizes:
        took = seconds(lambda count=size: ours(count))
        print(f"  growth: {size:6,} operations in {took:.2f} s")


def hour(commands: int) -> tuple[RoomRow, list[Entry]]:
    """Return a class's log: this many commands in an hour, one in ten about faults."""
    rng, entries, down = random.Random(7), [], False
    for seq in range(1, commands + 1):
        choice = rng.random()
        command: Command
        if choice < 0.1:
            command = Restart("n2") if down else Crash("n2")
            down = not down
        elif choice < 0.2:
            command = Gossip()
        elif choice < 0.6:
            command = Write(rng.choice("AB"), rng.choice("xyz"), f"v{seq}")
        else:
            command = Read(rng.choice("AB"), rng.choice("xyz"))
        at_us = seq * 3_600_000_000 // commands
        entries.append(Entry(seq, at_us, "bench", msgspec.json.encode(command).decode()))
    return RoomRow("bench", ENGINE_VERSION, "five-masters", 1, 3_600_000_000), entries


def replays(sizes: Sequence[int]) -> None:
    print("replay of a class's log of an hour")
    for commands in sizes:
        row, entries = hour(commands)
        print(f"  {commands:6,} commands in {seconds(lambda r=row, e=entries: replay(r, e)):.2f} s")


def forks(count: int) -> None:
    print("fork of a simulation of 9 nodes")
    for operations in (1, 6, 11, 22):
        sim = Simulation(cluster(9, n=9, w=5, r=5, latency="EVEN"), seed=1)
        for warm in range(50):
            sim.apply(Write("A", f"k{warm % 10}", "v"))
            sim.run_until(sim.now_us + 10_000)
        for number in range(operations):
            sim.apply(Write("AB"[number % 2], f"k{number % 10}", "w"))
        sim.take_changes()
        flying = sum(change.kind == "message" for change in sim.snapshot())
        took = min(seconds(lambda s=sim: [s.fork() for _ in range(count)]) for _ in range(ROUNDS)) / count
        print(f"  {flying:4} messages in flight: {took * 1000:.2f} ms")


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--short", action="store_true", help="only check that the benchmark works")
    shrink = 50 if options.parse_args().short else 1
    sizes = [size // shrink for size in SIZES]
    compare(OPERATIONS // shrink, sizes)
    replays(sizes)
    forks(200 // shrink)


if __name__ == "__main__":
    main()
