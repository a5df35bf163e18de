"""Right and wrong protocols for the lab, most of them a solution with one line changed."""

from textwrap import indent

from engine.lab.findings import investigate
from webapp.lab.exercises import exercises

PRIMARY_BACKUP = """\
from quorumscope.lab import Client, Message, Node, Timeout

class Get(Message):
    key: str

class Put(Message):
    key: str
    value: str

class Copy(Put):
    pass

class Replica(Node):
    def on_get(self, key):
        return self.disk.get(key)

    async def on_put(self, key, value):
        backups = self.nodes[self.nodes.index(self.name) + 1 :]
        await self.quorum(Copy(key, value), len(backups), to=backups)
        self.disk[key] = value

    def on_copy(self, key, value):
        self.disk[key] = value

class Shopper(Client):
    async def request(self, message):
        for node in self.nodes:
            try:
                return await self.ask(node, message, timeout=node != self.nodes[-1])
            except Timeout:
                pass

    async def write(self, key, value):
        await self.request(Put(key, value))

    async def read(self, key):
        return await self.request(Get(key))
"""


def solution(name: str, old: str = "", new: str = "") -> str:
    """Return the solution of an exercise, with the last ``old`` replaced."""
    code = exercises()[name].solution
    assert old in code, old
    return new.join(code.rsplit(old, 1)) if old else code


_STORES = "        await self.store(key, version, value)\n"
_FAST_READ = """\
        replies = await self.quorum(Get(key), self.majority)
        version, value = max(replies, key=lambda reply: reply[0])
        if any(other != version for other, _ in replies):
            await self.store(key, version, value)
"""
_RAISES_PROMISE = '        self.disk["promised"] = ballot\n'
_FINDS = "        version, value = await self.newest(key)\n"
_SENDS = "        await self.quorum(Put(key, version, value), self.majority)\n"
_WRITES = "        await self.store(key, (version[0] + 1, self.name), value)\n"
_RETRY_AS_NEW = """\
        try:
            await self.quorum(Put(key, (version[0] + 1, self.name), value), self.majority, timeout=True)
        except Timeout:
            await self.write(key, value)
"""
_REMEMBERS = """\
        self.seen = max(getattr(self, "seen", EMPTY), await self.newest(key), key=lambda record: record[0])
        return self.seen[1]
"""

_CHOOSES = "        value = accepted or value\n"
_SKIPS_ACCEPT = """\
        if accepted and all(other == accepted for _, other in promises):
            return accepted
"""
_COORDINATES = """\
    async def on_write(self, key, value):
        version, _ = max(await self.quorum(Get(key), self.majority))
        await self.quorum(Put(key, (version[0] + 1, value), value), self.majority)

    async def on_read(self, key):
        version, value = max(await self.quorum(Get(key), self.majority))
        await self.quorum(Put(key, version, value), self.majority)
        return value

class Read(Get):
    pass

class Write(Message):
    key: str
    value: str

"""

# After a restart, on_put compares with an empty cache.
LAZY_CACHE = solution("restarts", "dict(self.disk)", "{}").replace(
    "return self.cache.get(key, EMPTY)", "return self.cache.get(key) or self.disk.get(key, EMPTY)"
)
ABD = solution("writing-back").replace("Message, Node", "Failed, Message, Node, Timeout")
FAST_READS = ABD.replace(_FINDS + _STORES, _FAST_READ)
_FAILS_OVER = PRIMARY_BACKUP[PRIMARY_BACKUP.index("class Shopper") :].replace("Put(", "Write(").replace("Get(", "Read(")
# A write that its client repeats at another coordinator gets a second version.
RETRIES_ELSEWHERE = ABD[: ABD.index("class Shopper")] + _COORDINATES + _FAILS_OVER
# It takes equal values in the promises for a decision, even if their ballots differ.
SKIPS_ACCEPT = solution("paxos", _CHOOSES, _SKIPS_ACCEPT + _CHOOSES)

# These take more than one write, one reader, or three nodes to show. Each has its exercise.
SUBTLE_BUGS = {
    "a lazy cache": ("restarts", LAZY_CACHE),
    "every fourth write only in memory": (
        "restarts",
        solution("restarts", "self.disk[key] = version", "if version[0] % 4: self.disk[key] = version"),
    ),
    "one slot for all keys": ("restarts", ABD.replace("disk[key]", "disk['x']").replace("get(key,", "get('x',")),
    "a retry is a new write": ("restarts", ABD.replace(_WRITES, _RETRY_AS_NEW)),
    "the last value in the alphabet": ("versions", solution("versions", "reply[0])", "reply[1] or '')")),
    "versions as text": ("versions", solution("versions", "reply[0])", "str(reply[0]))")),
    "a reader only remembers": ("writing-back", ABD.replace(_FINDS + _STORES, _REMEMBERS)),
    "equal values skip the write-back": (
        "writing-back",
        FAST_READS.replace("other != version for other, _", "other != value for _, other"),
    ),
    "two is a majority": ("writing-back", ABD.replace("self.majority", "2")),
    "acknowledgments of earlier calls": (
        "duplicates",
        solution("duplicates", "acks = set()", "acks = vars(self).setdefault('acks', set())").replace("==", ">="),
    ),
    "quorum after all": ("duplicates", ABD),
    "the oldest write wins": (
        "gossip",
        solution(
            "gossip", "version > self.disk.get(key, EMPTY)[0]", "key not in self.disk or version < self.disk[key][0]"
        ),
    ),
    "Paxos by the alphabet": (
        "paxos",
        solution("paxos", "max(promises)", "max(promises, key=lambda promise: promise[1] or '')"),
    ),
    "a value keeps its first ballot": (
        "paxos",
        solution(
            "paxos", 'self.disk["accepted"] = b', 'if value != self.disk["accepted"][1]: self.disk["accepted"] = b'
        ),
    ),
    "accepting makes no promise": ("paxos", solution("paxos", _RAISES_PROMISE, "")),
}


def exercise_with(checks: str, more: str = "") -> str:
    """Return the file of an exercise."""
    return f'"""Title\n\nText"""\nfrom quorumscope.lab import *\nCHECKS = [{checks}]\n{more}'


def outcomes(source: str, checks: str, more: str = "") -> list[str]:
    """Return the word for each check, or the code of the problem."""
    findings = investigate(source, exercise_with(checks, more))
    words: list[str] = [result.word for result in findings.results if result.word != "violated"]
    return [*words, findings.problem.code] if findings.problem else words


def with_store(code: str, top: str = "") -> str:
    """Return ABD with another body for ``store``."""
    return f"{top}\n" + ABD.replace(_SENDS, indent(code, " " * 8) + "\n")


_NEWER = "if version > self.disk.get(key, EMPTY)[0]:"
_REFUSES = 'if ballot < self.disk["promised"]:'
MUTATIONS = [
    ("one-node", "self.disk[key] = value", "self.disk.setdefault(key, value)"),
    ("one-node", 'await self.ask("n1", Put(key, value))', 'self.send("n1", Put(key, value))'),
    ("write-to-all", "len(self.nodes)", "2"),
    ("write-to-all", "Get(key), 1", "Get(key), 3"),
    ("write-to-all", "Get(key), 1", 'Get(key), 1, to=["n2"]'),
    ("majorities", "Put(key, value), self.majority", "Put(key, value), 1"),
    ("majorities", "Get(key), self.majority", "Get(key), 1"),
    ("majorities", "for value in replies", "for value in replies[1:]"),
    ("versions", _NEWER, "if True:"),
    ("versions", "self.version += 1", "self.version = 1"),
    ("versions", "max(", "min("),
    ("two-writers", "self.name", '""'),
    ("two-writers", "version[0] + 1", "version[0]"),
    ("two-writers", "(version[0] + 1, self.name)", "(1, self.name)"),
    ("two-writers", _NEWER, "if version[0] >= self.disk.get(key, EMPTY)[0][0]:"),
    ("two-writers", "key=lambda reply: reply[0]", "key=lambda reply: reply[0][0]"),
    ("writing-back", _STORES, "        await self.quorum(Put(key, version, value), 1)\n"),
    ("writing-back", _STORES, "        self.broadcast(Put(key, version, value))\n"),
    ("writing-back", _STORES, "        await self.store(key, (version[0] + 1, self.name), value)\n"),
    ("writing-back", _NEWER, "if version != self.disk.get(key, EMPTY)[0]:"),
    ("duplicates", "acks.add(node)", "acks.add(len(acks))"),
    ("duplicates", "len(acks) == self.majority", "len(acks) > self.majority"),
    ("restarts", "dict(self.disk)", "{}"),
    ("restarts", "self.disk[key] = version, value", "pass"),
    ("restarts", "self.disk[key] = version, value", "self.disk[key] = self.cache.get(key, EMPTY)"),
    ("gossip", _NEWER, "if version[0] > self.disk.get(key, EMPTY)[0][0]:"),
    ("gossip", _NEWER, "if True:"),
    ("gossip", "in self.peers", "in self.nodes[:2]"),
    ("gossip", "def on_timer(self)", "def on_time(self)"),
    ("gossip", "self.disk[key] = version, value", "self.disk[key] = version, None"),
    ("paxos", "max(promises)", "min(promises)"),
    ("paxos", "accepted or value", "value"),
    ("paxos", _REFUSES, "if False:"),
    ("paxos", "if all(votes)", "if any(votes)"),
    ("paxos", "return value if all(votes) else None", "return None"),
    ("paxos", 'self.disk.setdefault("promised", NEVER)', 'self.disk["promised"] = NEVER'),
]
