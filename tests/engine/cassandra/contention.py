"""Random runs of Paxos."""

import random

from engine.model import commands
from engine.model.changes import Change, MessageState
from engine.model.commands import CompareAndSet, Crash, Drop, Read, Restart, Skew
from engine.model.units import MS
from tests.engine.cassandra.outcomes import Ring
from tests.support.observed_run import ObservedRun
from tests.support.scripts import NO_PROMISE

REQUESTS = ("prepare", "paxos_read", "propose", "commit")
REPLIES = ("promise", "reject", "paxos_value", "accept", "commit_ack")


def random_run(seed: int) -> list[Change]:
    return contended_run(seed).changes


def contended_run(seed: int) -> ObservedRun:
    """Let two or three clients contend for a key, with faults in every phase. Values repeat."""
    rng = random.Random(seed)
    rf = rng.choice(([3], [3], [3], [2], [4], [5], [2, 1]))
    settings = {
        "latency": rng.choice(("EVEN", "UNIFORM", "LNKD-DISK")),
        "write_level": rng.choice(("ANY", "ONE", "QUORUM", "QUORUM", "ALL")),
        "timeout_us": rng.choice((20, 60, 100, 100)) * MS,
        "detect_after_us": rng.choice((0, 1_000 * MS)),
        "retries": rng.choice((0, 1)),
    }
    run = ObservedRun(NO_PROMISE, Ring(rf, **settings).sim.scenario, seed)
    sim, do = run.sim, run.do
    do(commands.AddClient())
    clients, nodes = "ABC"[: rng.choice((2, 3))], [f"n{place + 1}" for place in range(sum(rf))]
    lossy = rng.sample(REQUESTS + REPLIES, rng.randint(0, 2))
    shares = {kind: rng.choice((0, 0, 0.03, 0.1)) for kind in (commands.Duplicate, commands.Hold, Crash)}
    held: list[str] = []
    seen = 0

    def advance(ms: int) -> None:
        nonlocal seen
        for _ in range(ms):
            run.wait(MS)
            new, seen = run.changes[seen:], len(run.changes)
            for change in new:
                if isinstance(sent := change.fields, MessageState) and sent.fate == "in_flight":
                    disturb(change.id, sent)

    def disturb(name: str, sent: MessageState) -> None:
        if rng.random() < shares[commands.Duplicate]:
            do(commands.Duplicate(name))
        if sent.type in ("promise", "accept") and rng.random() < shares[Crash]:
            do(Crash(sent.source), Restart(sent.source))
        if sent.type in lossy and rng.random() < 0.5:
            do(Drop(name))
        elif rng.random() < shares[commands.Hold]:
            do(commands.Hold(name))
            held.append(name)

    do(*(Skew(node, rng.randint(-30 * MS, 30 * MS)) for node in nodes if rng.random() < 0.3))
    for step in range(rng.randint(6, 14)):
        client, node, record = rng.choice(clients), rng.choice(nodes), sim.get("record", f"{rng.choice(nodes)}/x")
        value = f"v{rng.choice((step, step, 0))}"
        change = CompareAndSet(client, "x", value, record.value if record else None, node)
        do(change if rng.random() < 0.75 else Read(client, "x", node, level="SERIAL"))
        advance(rng.choice((0, 1, 3, 6, 12, 12, 25)))
        if rng.random() < 3 * shares[Crash]:
            do(Crash(node := rng.choice(nodes)))
            advance(rng.choice((0, 0, 2, 10)))
            do(Restart(node))
        while held and rng.random() < 0.6:
            do(commands.Deliver(held.pop(rng.randrange(len(held)))))
    do(*map(commands.Release, held), 150 * MS)
    # Different majorities have to agree in the end.
    for node in rng.sample(nodes, 2):
        do(Crash(node), Read("A", "x", level="SERIAL"), 150 * MS, Restart(node))
    return run
