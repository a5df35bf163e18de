"""How fast is the Python API next to SimPy? And the engine with JSON, in replays, and when forking? (``make bench``)

With ``--baseline``, it also compares the path with JSON with that of another checkout.
"""

import argparse
import random
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from functools import partial
from itertools import pairwise
from pathlib import Path

import msgspec

import quorumscope as qs
from engine import ENGINE_VERSION, Scenario, Simulation
from engine.model.changes import MessageState
from engine.model.commands import Command, Configure, Crash, Gossip, Read, Restart, Write
from tests.bench import quorum_simpy
from tests.support import ROOT
from webapp.runs.replay import replay
from webapp.store.log_store import Entry, RoomRow

# Sizes of logs and runs, to show how the time grows.
SIZES = (1_250, 2_500, 5_000, 10_000)
LOOP_SIZES = (1_000, 100_000)
OPERATIONS = 1_000
ROUNDS = 9


def seconds(work: Callable[[], object]) -> float:
    """Return the CPU time of some work."""
    start = time.process_time()
    work()
    return time.process_time() - start


def cluster(nodes: int = 5, **settings: object) -> Scenario:
    usual = {"latency": "LNKD-SSD"} | settings
    return Scenario(name="bench", title="", claim="", nodes=nodes, settings=Configure(**usual))


def operation_of(number: int) -> Write | Read:
    """Return two writes, then two reads, and so on."""
    return Write("A", "x", str(number)) if number % 4 < 2 else Read("A", "x")


def ours(operations: int, drain: bool = False) -> Simulation:
    """Run a client's operations one after another, with w = r = 3 of 5."""
    sim = Simulation(cluster(), seed=1)
    for operation in range(operations):
        sim.apply(operation_of(operation))
        sim.run_until(sim.now_us + 200_000)
        if drain:
            msgspec.json.encode(sim.take_changes())
    return sim


def public(operations: int) -> qs.Simulation:
    """Run the same operations with the public API, and read each result."""
    sim = qs.Simulation(nodes=5, w=3, r=3, latency="LNKD-SSD")
    for number in range(operations):
        operation = sim.apply(operation_of(number))
        sim.run()
        if operation.outcome != "ok" or operation.value is None:
            raise SystemExit(f"An operation has failed: {operation}")
    return sim


def delivered(sim: Simulation) -> int:
    """Count the messages that a run has delivered, once the last one has arrived."""
    sim.run_until(sim.now_us + 200_000)
    return sum(
        isinstance(change.fields, MessageState) and change.fields.fate == "delivered" for change in sim.take_changes()
    )


def fastest(*contenders: Callable[[], float]) -> list[float]:
    """Return each one's best time. They take turns, so that a busy moment doesn't count against only one of them."""
    rounds = [[contender() for contender in contenders] for _ in range(ROUNDS)]
    return [min(times) for times in zip(*rounds, strict=True)]


def compare(operations: int) -> None:
    counts = [delivered(public(operations)), delivered(ours(operations))]
    counts += [quorum_simpy.plain(operations), quorum_simpy.with_inboxes(operations)]
    if len(set(counts)) > 1:
        raise SystemExit(f"The workloads differ: the API, the engine, and SimPy deliver {counts} messages.")
    contenders = {
        "apply and run, reading each result": partial(public, operations),
        "plain SimPy": partial(quorum_simpy.plain, operations),
        "SimPy with an inbox for each node": partial(quorum_simpy.with_inboxes, operations),
        "the engine, recording every change": partial(ours, operations),
        "the engine, with the changes as JSON": partial(ours, operations, drain=True),
    }
    times = fastest(*(partial(seconds, work) for work in contenders.values()))
    print(f"operations a second: {operations:,} on 5 nodes, w = r = 3, {counts[0]:,} messages on each side")
    for name, took in zip(contenders, times, strict=True):
        print(f"  {name:38} {operations / took:7,.0f}   {times[1] / took:5.2f} x plain SimPy")


def growth(sizes: Sequence[int]) -> None:
    print("the cost of an operation with apply and run")
    for size in sizes:
        # Each size gets the same work, so that all of them meet busy moments.
        runs = max(sizes) // size
        took = sum(seconds(partial(public, size)) for _ in range(runs))
        print(f"  {size:7,} operations: {took / (runs * size) * 1e6:.0f} µs")


def sizes_of_changes() -> None:
    print("the changes of one write, as JSON")
    for nodes in (5, 10, 25, 50):
        sim = Simulation(cluster(nodes), seed=1)
        sim.take_changes()
        sim.apply(Write("A", "x", "apple"))
        sim.run_until(200_000)
        size_kb = len(msgspec.json.encode(sim.take_changes())) / 1000
        print(f"  {nodes:2} nodes: {size_kb:4.0f} kB, or {size_kb / nodes:.1f} for each")


def profile(operations: int) -> None:
    """Print where the time goes on the path with JSON."""
    sim = Simulation(cluster(), seed=1)
    parts = dict.fromkeys(("simulating", "making changes, the snapshot, and the digest", "encoding"), 0.0)
    for number in range(operations):
        times = [time.perf_counter()]
        sim.apply(operation_of(number))
        sim.run_until(sim.now_us + 200_000)
        times.append(time.perf_counter())
        changes = sim.take_changes()
        times.append(time.perf_counter())
        msgspec.json.encode(changes)
        times.append(time.perf_counter())
        for name, (start, end) in zip(parts, pairwise(times), strict=True):
            parts[name] += end - start
    print("the path with JSON")
    for name, took in parts.items():
        print(f"  {took / sum(parts.values()):3.0%} {name}")


def seconds_with_json(checkout: Path, operations: int) -> float:
    """Return the CPU time that a checkout's own benchmark takes with JSON."""
    program = f"from tests.bench.engine import *; print(seconds(lambda: ours({operations}, drain=True)))"
    return float(subprocess.check_output([sys.executable, "-c", program], cwd=checkout))


def compare_with(baseline: Path, operations: int) -> None:
    before, now = fastest(*(partial(seconds_with_json, checkout, operations) for checkout in (baseline, ROOT)))
    print(f"with the changes as JSON: {before / now:.2f} times as fast as {baseline}")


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
    options.add_argument("--baseline", type=Path, help="the folder of another checkout")
    arguments = options.parse_args()
    shrink = 50 if arguments.short else 1
    compare(OPERATIONS // shrink)
    if arguments.baseline:
        compare_with(arguments.baseline, OPERATIONS // shrink)
    profile(OPERATIONS // shrink)
    growth([size // shrink for size in LOOP_SIZES])
    sizes_of_changes()
    replays([size // shrink for size in SIZES])
    forks(200 // shrink)


if __name__ == "__main__":
    main()
