"""The quorum workload in SimPy, in two styles. Neither has faults, or records anything.

Both run one client's operations one after another, and return the number of messages delivered. As in the engine, a
write first asks a quorum for its versions, and then sends the value.
"""

import random
from collections.abc import Callable

import simpy

NODES = 5
NEEDED = 3
TIMEOUT_MS = 200


def latency_ms(rng: random.Random) -> float:
    if rng.random() < 0.9122:
        return 0.235 * (1 - rng.random()) ** -0.1
    return rng.expovariate(1.66)


def client(env: simpy.Environment, quorum: Callable, operations: int):
    for operation in range(operations):
        deadline = env.timeout(TIMEOUT_MS)
        version, _ = yield from quorum("get", operation, 0, deadline)
        if operation % 4 < 2:
            yield from quorum("put", operation, version + 1, deadline)


def plain(operations: int, seed: int = 1) -> int:
    """Use one process for each request and its reply, and one event for the quorum."""
    env = simpy.Environment()
    rng = random.Random(seed)
    disks = [{"x": (0, "")} for _ in range(NODES)]
    delivered = 0

    def exchange(disk: dict, kind: str, record: tuple, replies: list, reached: simpy.Event):
        nonlocal delivered
        yield env.timeout(latency_ms(rng))
        delivered += 1
        if kind == "put":
            disk["x"] = max(disk["x"], record)
        reply = disk["x"]
        yield env.timeout(latency_ms(rng))
        delivered += 1
        replies.append(reply)
        if len(replies) == NEEDED:
            reached.succeed()

    def quorum(kind: str, operation: int, version: int, deadline: simpy.Event):
        replies: list[tuple[int, str]] = []
        reached = env.event()
        for disk in disks:
            env.process(exchange(disk, kind, (version, str(operation)), replies, reached))
        yield reached | deadline
        return max(replies, default=(0, ""))

    env.process(client(env, quorum, operations))
    env.run()
    return delivered


def with_inboxes(operations: int, seed: int = 1) -> int:
    """Use a process for each node and each message, and a store for each inbox."""
    env = simpy.Environment()
    rng = random.Random(seed)
    inboxes = [simpy.Store(env) for _ in range(NODES)]
    answers: simpy.Store = simpy.Store(env)
    delivered = 0

    def carry(store: simpy.Store, message: tuple):
        nonlocal delivered
        yield env.timeout(latency_ms(rng))
        delivered += 1
        store.put(message)

    def node(inbox: simpy.Store):
        held: dict[str, tuple[int, str]] = {}
        while True:
            kind, request, key, version, value = yield inbox.get()
            if kind == "put":
                if key not in held or held[key][0] < version:
                    held[key] = (version, value)
                env.process(carry(answers, (request, version, value)))
            else:
                found_version, found = held.get(key, (0, ""))
                env.process(carry(answers, (request, found_version, found)))

    def quorum(kind: str, operation: int, version: int, deadline: simpy.Event):
        """Send a request to all nodes, and return the newest of the first answers."""
        request = operation, kind
        for inbox in inboxes:
            env.process(carry(inbox, (kind, request, "x", version, str(operation))))
        have, newest = 0, (0, "")
        while have < NEEDED:
            answer = answers.get()
            yield answer | deadline
            if deadline.processed:
                break
            answered, version, value = answer.value
            if answered == request:
                have += 1
                newest = max(newest, (version, value))
        return newest

    for inbox in inboxes:
        env.process(node(inbox))
    env.process(client(env, quorum, operations))
    env.run()
    return delivered
