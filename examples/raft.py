"""Raft’s log

These nodes elect a leader, which copies its log to the others (Ongaro and Ousterhout 2014). But three of Raft’s rules
are missing: for votes, for late messages, and for what counts as committed. Add them.

The checks read `self.leads`, `self.commit` (how many entries are committed), `self.disk["term"]`, and
`self.disk["log"]`, so keep these.
"""

from quorumscope.lab import Hint, LongRuns


def one_leader_per_term(run):
    leaders = run.notes.setdefault("leaders", {})
    for node in run.nodes:
        if node.leads:
            term = node.disk["term"]
            first = leaders.setdefault(term, node.name)
            assert first == node.name, f"{first} and {node.name} both became the leader of term {term}."


def committed(run):
    """Return the longest log that any node has committed so far, and the term in which that happened."""
    for node in run.nodes:
        if node.commit > len(run.notes.get("log", [])):
            run.notes["log"] = node.disk["log"][: node.commit]
            run.notes["term"] = node.disk["term"]
    return run.notes.get("log", []), run.notes.get("term", 0)


def first_missing(node, log):
    """Name the first entry of a log that a node doesn't have, if there is one."""
    own = node.disk["log"]
    if own[: len(log)] == log:
        return None
    place, entry = next((place, entry) for place, entry in enumerate(log) if own[place : place + 1] != [entry])
    *_, value = entry
    return f"entry {place + 1} ({value or 'a read'})"


def leaders_have_committed_entries(run):
    log, term = committed(run)
    for node in run.nodes:
        if node.leads and node.disk["term"] >= term:
            entry = first_missing(node, log)
            assert not entry, f"{node.name} leads without the committed {entry}."


def a_majority_has_committed_entries(run):
    log, _ = committed(run)
    lacking = [entry for node in run.nodes if (entry := first_missing(node, log))]
    assert 2 * len(lacking) < len(run.nodes), f"No majority has the committed {lacking[0]}."


INVARIANTS = [one_leader_per_term, leaders_have_committed_entries, a_majority_has_committed_entries]


def few_writes():
    return ["A write x apple", "B write x plum", "C write x pear"]


CHECKS = [
    LongRuns("Reads and writes", faults=["restart", "duplicate", "timeout"], faults_max=30, steps=100_000),
    LongRuns("Many elections", workload=few_writes, nodes=3, faults=["timeout"], faults_max=30, steps=300_000),
]

HINTS = [
    Hint(
        ["Can a late Append make a log shorter?", "Keep your log if it begins with the leader’s."], when=["overwritten"]
    ),
    Hint(
        [
            "Who voted for this leader, and what did that node have in its log?",
            "Only vote for a candidate whose last term, and then length, is at least yours (section 5.4.1).",
            "A leader can only commit by counting copies of an entry from the current term (figure 8).",
        ],
        when=["withheld"],
    ),
]

START = """\
from quorumscope.lab import Client, Message, Node, Timeout


class Submit(Message):
    entry: tuple


class Vote(Message):
    term: int
    candidate: str
    last: tuple


class Append(Message):
    term: int
    log: list


class Server(Node):
    # To keep it short, Append has the whole log. An entry is (term, id, key, value), and a read has the value None.

    def start(self):
        self.disk.setdefault("term", 0)
        self.disk.setdefault("vote", None)
        self.disk.setdefault("log", [])
        self.leads, self.heard, self.commit = False, False, 0

    def last(self):
        log = self.disk["log"]
        return (log[-1][0] if log else 0), len(log)

    def see(self, term):
        if term > self.disk["term"]:
            self.disk["term"], self.disk["vote"], self.leads = term, None, False

    async def on_timer(self):
        if self.leads:
            await self.replicate()
        elif self.heard:
            self.heard = False
        else:
            await self.campaign()

    async def campaign(self):
        self.see(term := self.disk["term"] + 1)
        self.disk["vote"], self.heard = self.name, True
        votes = {self.name}
        async for node, (theirs, granted) in self.broadcast(Vote(term, self.name, self.last()), to=self.peers):
            self.see(theirs)
            if self.disk["term"] != term:
                return
            if granted:
                votes.add(node)
            if len(votes) >= self.majority:
                self.leads = True
                return await self.replicate()

    def on_vote(self, term, candidate, last):
        self.see(term)
        granted = term == self.disk["term"] and self.disk["vote"] in (None, candidate)
        if granted:
            self.disk["vote"], self.heard = candidate, True
        return self.disk["term"], granted

    async def replicate(self):
        term, log = self.disk["term"], list(self.disk["log"])
        for theirs in await self.quorum(Append(term, log), self.majority - 1, to=self.peers):
            self.see(theirs)
        if self.disk["term"] != term:
            return False
        if log:
            self.commit = max(self.commit, len(log))
        return True

    def on_append(self, term, log):
        self.see(term)
        if term == self.disk["term"]:
            self.heard = True
            self.disk["log"] = log
        return self.disk["term"]

    def value_at(self, key, end):
        firsts = {}
        for _, name, its, value in self.disk["log"][:end]:
            if its == key and value is not None:
                firsts.setdefault(name, value)
        return list(firsts.values())[-1] if firsts else None

    async def on_submit(self, entry):
        if not self.leads:
            return None
        self.disk["log"].append((self.disk["term"], *entry))
        end = len(self.disk["log"])
        if await self.replicate():
            return [self.value_at(entry[1], end)]


class Shopper(Client):
    def start(self):
        self.count = self.leader = 0

    async def submit(self, key, value):
        self.count += 1
        entry = (self.name, self.count), key, value
        while True:
            try:
                if reply := await self.ask(self.nodes[self.leader], Submit(entry), timeout=True):
                    return reply[0]
            except Timeout:
                pass
            self.leader = (self.leader + 1) % len(self.nodes)

    async def write(self, key, value):
        await self.submit(key, value)

    async def read(self, key):
        return await self.submit(key, None)
"""
