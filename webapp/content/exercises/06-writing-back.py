"""Never let a read go back in time

In exercises 2 to 5, no read overlapped a write. Now it can. While the write is in progress, a read may return the old
value or the new one. But once a read has returned the new one, no later read of any client may return the old one.

Change `read` until every check passes. The result is the algorithm of Attiya, Bar-Noy, and Dolev (1995).
"""

from quorumscope.lab import Check, Hint, LongRuns

CHECKS = [
    Check("Two readers", ["A write x apple", "B read x", "C read x"]),
    Check("A node stays down", ["A write x apple", "B read x", "B read x"], faults=["crash"]),
    Check("Two writes", ["A write x pear", "A write x apple", "B read x", "C read x"], faults=["timeout"]),
    Check("Two writers", ["A write x apple", "B write x pear", "C read x", "C read x"]),
    Check("The same value", ["A write x apple", "B write x apple", "B read x"]),
    Check("Five nodes", ["A write x apple", "B read x", "C read x"], nodes=5, steps=10_000),
    Check("A value returns", ["A write x apple", "A write x pear", "A write x apple", "B read x", "C read x"]),
    Check("Four nodes", ["A write x apple", "B read x", "C read x"], nodes=4, steps=10_000),
    LongRuns(nodes=[3, 3, 3, 4, 5], faults=["crash"]),
]


def has_two_versions(run):
    """A value was sent with two different versions."""
    puts = [delivery.message for delivery in run.deliveries if hasattr(delivery.message, "version")]
    return any(a.value == b.value and a.version != b.version for a in puts for b in puts)


HINTS = [
    Hint(
        [
            "This run has four nodes. How many replies does your code wait for? Can two such groups miss each other?",
            "Half of the nodes isn’t a majority. `self.majority` is more than half.",
        ],
        when=["Four nodes", "too_few"],
    ),
    Hint(
        [
            "A node that is down never replies. How many replies can you always count on?",
            "Send to all nodes, and only wait for `self.majority` of them.",
        ],
        when=["stuck", "crash"],
    ),
    Hint(
        [
            "A request that times out can still arrive, even after its retry. Does a node give it a new version then?",
            "Each write needs one version, however often it’s sent. Choose it once, and send it with every attempt.",
        ],
        when=["timeout", has_two_versions],
    ),
    Hint(
        [
            "A Put can arrive after a newer one. What should the node do with it then?",
            "Compare its version with the one that the node has, and only store a higher one.",
        ],
        when=["overwritten"],
    ),
    Hint(
        [
            "The reader got the right value in one of its replies. How does it choose among them?",
            "Return the value of the reply with the highest version. Compare only the versions, never the values.",
        ],
        when=["ignored", "stale"],
    ),
    Hint(
        [
            "The reader didn’t hear from any node that had the value. How can you make sure that it does?",
            "Any two majorities share a node. So both writes and reads have to wait for `self.majority` nodes.",
        ],
        when=["too_few", "stale"],
    ),
    Hint(
        [
            "A node answered a Put without storing it. Does Python think that the later write’s version is higher?",
            "A write has to count on from the highest version of a majority, and compare numbers before names.",
        ],
        when=["not_stored"],
    ),
    Hint(
        [
            "Compare the versions of the writes. Is the later write’s really higher?",
            "A write has to count on from the highest version of a majority, and compare numbers before names.",
        ],
        when=["outranked"],
    ),
    Hint(
        [
            "A read can see a value that only one node has. What does the next reader see, if it asks the other nodes?",
            "Before a read returns, it has to make sure that a majority has what it found.",
            "Store the value again, with its own version, and wait. Do that even if all replies have that value.",
        ],
        when=["went_back"],
    ),
]

SOLUTION = """\
from quorumscope.lab import Client, Message, Node

EMPTY = (0, ""), None


class Get(Message):
    key: str


class Put(Message):
    key: str
    version: tuple
    value: str


class Replica(Node):
    def on_get(self, key):
        return self.disk.get(key, EMPTY)

    def on_put(self, key, version, value):
        if version > self.disk.get(key, EMPTY)[0]:
            self.disk[key] = version, value


class Shopper(Client):
    async def newest(self, key):
        replies = await self.quorum(Get(key), self.majority)
        return max(replies, key=lambda reply: reply[0])

    async def store(self, key, version, value):
        await self.quorum(Put(key, version, value), self.majority)

    async def write(self, key, value):
        version, _ = await self.newest(key)
        await self.store(key, (version[0] + 1, self.name), value)

    async def read(self, key):
        version, value = await self.newest(key)
        await self.store(key, version, value)
        return value
"""
