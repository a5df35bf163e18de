"""One node

A client sends a message, and a node answers it. `Put(key, value)` goes to the node’s `on_put`, and `Get(key)` to
`on_get`. What these return is the reply, even if that’s None. The client sends with `await self.ask(...)`: `await`
means “wait here for the reply,” and only works in an `async def`.

Complete `on_get` and `on_put`, so that a read returns what was last written to its key, or None if nothing was. Then
press “Break it” to test your code.
"""

from quorumscope.lab import Check, Hint, LongRuns

CHECKS = [
    Check("A write and a read", ["A write x apple", "B read x"], nodes=1),
    Check("Two writes", ["A write x pear", "A write x apple", "B read x"], nodes=1),
    Check("A restart", ["A write x apple", "A write x pear", "B read x"], nodes=1, faults=["restart"]),
    LongRuns(nodes=[1], faults=["restart"], steps=20_000),
]

HINTS = [
    Hint(["A crash erases everything but `self.disk`. Where was the value?"], when=["restart"]),
    Hint(["The second write has to replace the first."], when=["Two writes"]),
    Hint(
        [
            "`on_put` has to keep the value somewhere, and `on_get` has to return it from there.",
            "Store the value in `self.disk[key]`, and look it up with `self.disk.get(key)`.",
        ]
    ),
]

START = """\
from quorumscope.lab import Client, Message, Node


class Get(Message):
    key: str


class Put(Message):
    key: str
    value: str


class Replica(Node):
    def on_get(self, key):
        # What you return is the reply.
        return None

    def on_put(self, key, value):
        # self.disk is a dict that survives a crash.
        pass


class Shopper(Client):
    async def write(self, key, value):
        await self.ask("n1", Put(key, value))

    async def read(self, key):
        return await self.ask("n1", Get(key))
"""

SOLUTION = """\
from quorumscope.lab import Client, Message, Node


class Get(Message):
    key: str


class Put(Message):
    key: str
    value: str


class Replica(Node):
    def on_get(self, key):
        return self.disk.get(key)

    def on_put(self, key, value):
        self.disk[key] = value


class Shopper(Client):
    async def write(self, key, value):
        await self.ask("n1", Put(key, value))

    async def read(self, key):
        return await self.ask("n1", Get(key))
"""
