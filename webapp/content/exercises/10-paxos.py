"""Paxos

Several clients propose a value, and only one value may ever be decided. `propose` returns the decision, or None to give
up because someone else was in the way.

The two rounds of Paxos (Lamport 2001) are there, but not its rules. In Paxos, a ballot numbers an attempt. A node that
answers `Prepare` promises to refuse all lower ballots, and reports what it has accepted. Accepting a ballot makes the
same promise. A client proposes the accepted value with the highest ballot, and only its own if there is none.

Change `on_prepare`, `on_accept`, and `propose`.
"""

from quorumscope.lab import Check, Hint, LongRuns

GOAL = "agreement"

CHECKS = [
    Check("Proposers take turns", ["A propose x pear", "B propose x apple"], overlap="none", faults=["crash"]),
    Check("Two proposers", ["A propose x apple", "B propose x pear", "A propose x plum"]),
    Check("A restart", ["A propose x apple", "B propose x pear"], faults=["restart"]),
    Check("Three proposers", ["A propose x pear", "B propose x apple", "C propose x plum"]),
    Check(
        "Four proposers",
        [f"{client} propose x {value}" for client, value in zip("ABCD", ["plum", "pear", "apple", "fig"], strict=True)],
    ),
    Check(
        "Five proposers",
        ["A propose x fig", "B propose x pear", "C propose x apple", "D propose x plum", "E propose x mango"],
    ),
    Check("Four nodes", ["A propose x apple", "B propose x pear"], nodes=4, steps=10_000),
    LongRuns(nodes=[3, 3, 3, 4, 5], faults=["restart", "duplicate", "timeout", "crash"]),
]


def with_ballots(run):
    return [delivery for delivery in run.deliveries if hasattr(delivery.message, "ballot")]


def ballots_tie(run):
    """Two proposers, or two values, have used the same ballot."""
    uses = [
        (delivery.message.ballot, delivery.source, getattr(delivery.message, "value", None))
        for delivery in with_ballots(run)
    ]
    return any(a[0] == b[0] and (a[1] != b[1] or (a[2] and b[2] and a[2] != b[2])) for a in uses for b in uses)


def answer_of(delivery):
    """Return True for a reply that clearly agrees, False for one that clearly refuses, and None for any other."""
    reply = delivery.reply
    fields = reply if isinstance(reply, dict) else getattr(reply, "__dict__", {})
    match fields.get("ok", reply):
        case bool(answer) | [bool(answer), *_]:
            return answer
        # A promise with what the node has accepted.
        case [ballot, None | str()] if type(ballot) is type(getattr(delivery.message, "ballot", None)):
            return True
    return None


def agreed_to_lower(run, earlier_type):
    """A node has agreed to a ballot, although it had agreed to a higher one in this type of message."""
    agreed = [delivery for delivery in with_ballots(run) if answer_of(delivery)]
    return any(
        earlier.target == later.target and earlier.message.ballot > later.message.ballot
        for place, earlier in enumerate(agreed)
        for later in agreed[place + 1 :]
        if type(earlier.message).__name__ == earlier_type
    )


def reports_other_ballot(run):
    """A node has replied with a value, but with no ballot in which it was asked to accept that."""
    ballots = {}
    for delivery in with_ballots(run):
        if hasattr(delivery.message, "value"):
            ballots.setdefault((delivery.target, delivery.message.value), []).append(delivery.message.ballot)
            continue
        text = repr(delivery.reply)
        for (node, value), used in ballots.items():
            if node == delivery.target and repr(value) in text and all(repr(ballot) not in text for ballot in used):
                return True
    return False


def not_refused(run):
    return [delivery for delivery in with_ballots(run) if answer_of(delivery) is not False]


def accepts_without_promises(run):
    """An Accept was sent, although no majority had promised its ballot."""
    promises = [delivery for delivery in not_refused(run) if not hasattr(delivery.message, "value")]
    return any(
        2 * len({other.target for other in promises if other.message.ballot == accept.message.ballot}) <= len(run.nodes)
        for accept in with_ballots(run)
        if hasattr(accept.message, "value")
    )


def decides_without_majority(run):
    """A value was decided, although no majority had accepted it."""
    accepts = [delivery for delivery in run.deliveries if hasattr(delivery.message, "value")]
    accepted = {(accept.message.value, accept.target) for accept in accepts if answer_of(accept) is not False}
    decided = [operation.result for operation in run.operations if operation.result]
    return any(2 * sum(value == result for value, _ in accepted) <= len(run.nodes) for result in decided)


def decides_across_ballots(run):
    """A majority has accepted a decided value, but not in the same ballot."""
    accepts = [delivery for delivery in not_refused(run) if hasattr(delivery.message, "value")]

    def are_majority(deliveries):
        return 2 * len({delivery.target for delivery in deliveries}) > len(run.nodes)

    for operation in run.operations:
        votes = [accept for accept in accepts if accept.message.value == operation.result]
        by_ballot = [[other for other in votes if other.message.ballot == vote.message.ballot] for vote in votes]
        if are_majority(votes) and not any(map(are_majority, by_ballot)):
            return True
    return False


HINTS = [
    Hint(
        [
            "A node that is down never replies. How many replies can you always count on?",
            "Send to all nodes, and only wait for `self.majority` of them.",
        ],
        when=["stuck", "crash"],
    ),
    Hint(
        [
            "No other proposer was in the way. Did a node refuse, or never reply? Did it have a reason?",
            "A node only refuses a ballot below its promise. Both rounds go to all nodes, and need a majority.",
        ],
        when=["gives_up"],
    ),
    Hint(
        [
            "Compare the ballots in this run. Can a node tell the attempts apart?",
            "Each attempt needs its own ballot: count up, and add `self.name` to break ties.",
        ],
        when=[ballots_tie],
    ),
    Hint(
        [
            "What did the node know before its restart, and not after it?",
            "Both the promise and what it has accepted belong on the disk.",
        ],
        when=["restart"],
    ),
    Hint(
        [
            "A node agreed to a ballot after it had promised a higher one. What is its promise worth then?",
            "Store every promise that you give. Refuse both kinds of message if their ballot is below it.",
        ],
        when=[lambda run: agreed_to_lower(run, "Prepare")],
    ),
    Hint(
        [
            "A node accepted a ballot, and later agreed to a lower one. When does it raise its promise?",
            "Accepting a ballot is a promise, too.",
        ],
        when=[lambda run: agreed_to_lower(run, "Accept")],
    ),
    Hint(
        [
            "Count the promises for the ballot of each Accept. Are they a majority?",
            "A refusal isn’t a promise, and neither is a promise for an earlier ballot.",
        ],
        when=[accepts_without_promises],
    ),
    Hint(
        [
            "A majority has accepted the value that was decided. Compare the ballots in which they did.",
            "A value is only decided once a majority has accepted it in the same ballot.",
        ],
        when=[decides_across_ballots],
    ),
    Hint(
        [
            "The proposer heard about the decided value. How does it choose what to propose?",
            "Among the promises, take the accepted value with the highest ballot. Only use your own if there is none.",
        ],
        when=["ignored"],
    ),
    Hint(
        [
            "Look at the ballot in each promise. Is it the one in which that node accepted its value?",
            "A node needs two ballots: the highest that it has promised, and that of the value it has accepted.",
        ],
        when=[reports_other_ballot],
    ),
    Hint(
        [
            "Were both values really decided? Count the nodes that accepted each.",
            "A value is only decided once a majority has accepted it.",
        ],
        when=[decides_without_majority],
    ),
    Hint(
        [
            "How could the second proposer have found out about the first decision?",
            "A promise has to report what the node has accepted, with its ballot.",
            "Propose the accepted value with the highest ballot. Only use your own if there is none.",
        ],
        when=["two_decisions"],
    ),
]

START = """\
from quorumscope.lab import Client, Message, Node

NEVER = 0, ""


class Prepare(Message):
    ballot: tuple


class Accept(Message):
    ballot: tuple
    value: str


class Acceptor(Node):
    def start(self):
        self.disk.setdefault("promised", NEVER)
        self.disk.setdefault("accepted", (NEVER, None))

    def on_prepare(self, ballot):
        # Return False to refuse.
        return True

    def on_accept(self, ballot, value):
        self.disk["accepted"] = ballot, value
        return True


class Proposer(Client):
    def start(self):
        self.round = 0

    async def propose(self, key, value):
        self.round += 1
        ballot = self.round, self.name
        promises = await self.quorum(Prepare(ballot), self.majority)
        if not all(promises):
            return None
        votes = await self.quorum(Accept(ballot, value), self.majority)
        return value if all(votes) else None
"""

SOLUTION = """\
from quorumscope.lab import Client, Message, Node

NEVER = 0, ""


class Prepare(Message):
    ballot: tuple


class Accept(Message):
    ballot: tuple
    value: str


class Acceptor(Node):
    def start(self):
        self.disk.setdefault("promised", NEVER)
        self.disk.setdefault("accepted", (NEVER, None))

    def on_prepare(self, ballot):
        if ballot < self.disk["promised"]:
            return False
        self.disk["promised"] = ballot
        return self.disk["accepted"]

    def on_accept(self, ballot, value):
        if ballot < self.disk["promised"]:
            return False
        self.disk["promised"] = ballot
        self.disk["accepted"] = ballot, value
        return True


class Proposer(Client):
    def start(self):
        self.round = 0

    async def propose(self, key, value):
        self.round += 1
        ballot = self.round, self.name
        promises = await self.quorum(Prepare(ballot), self.majority)
        if not all(promises):
            return None
        _, accepted = max(promises)
        value = accepted or value
        votes = await self.quorum(Accept(ballot, value), self.majority)
        return value if all(votes) else None
"""
