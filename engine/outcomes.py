"""The table of outcomes and refusals. Each has a code, and its meaning is stated here once.

Three words reach the screen: OK, FAIL, and UNKNOWN. After most kinds of FAIL, a write may still take effect: a replica
may have stored it, or a delayed request may still arrive. An outcome is only *definite* if it's OK, or if no node has
accepted the request.
"""

import re
from typing import Literal

from msgspec import Struct, ValidationError

Word = Literal["pending", "ok", "fail", "unknown"]


class Outcome(Struct, frozen=True):
    """One state that an operation can be in. If it's ``definite``, the client knows what happened to its write."""

    code: str
    word: Word
    meaning: str
    definite: bool = False


OUTCOMES: dict[str, Outcome] = {
    outcome.code: outcome
    for outcome in (
        Outcome("pending", "pending", "The client is still waiting for answers."),
        Outcome("quorum_reached", "ok", "Enough nodes answered.", definite=True),
        Outcome(
            "quorum_impossible",
            "fail",
            "Too many nodes refused to reach the quorum. Nodes that stored the write keep it.",
        ),
        Outcome(
            "timeout",
            "fail",
            "Too few nodes answered in time. Nodes that stored the write keep it, and more may still store it.",
        ),
        Outcome(
            "leader_changed",
            "fail",
            "The node that accepted the write stopped being the leader before enough followers had it.",
        ),
        Outcome("all_refused", "fail", "Every node that the client asked refused.", definite=True),
        Outcome("no_leader", "fail", "No node that the client asked knew a working leader.", definite=True),
        Outcome(
            "no_answer",
            "unknown",
            "The client got no answer from the node that accepted the operation. A write may still take effect.",
        ),
    )
}

REFUSALS: dict[str, str] = {
    "unknown_node": "The cluster has no node with this name.",
    "unknown_client": "The cluster has no client with this name.",
    "unknown_latency": "No latency profile has this name.",
    "unknown_strategy": "No protocol has this name.",
    "unsupported": "The replication strategy does not offer this.",
    "wrong_node": "In this replication strategy, the node cannot handle the operation.",
    "already_down": "The node is already down.",
    "already_up": "The node is already up.",
    "node_down": "The node is down.",
    "out_of_range": "A number is outside the range that the cluster allows.",
    "too_many_pending": "The client has reached its limit of operations in progress.",
    "nothing_to_change": "The command does not name a setting.",
    "invalid": "A value does not have the required form. The field says which one.",
    "too_late": "This setting can only be changed before the first operation.",
    "unknown_actor": "The cluster has no node or client with this name.",
    "unknown_message": "No such message is in flight.",
    "already_held": "The message is already held.",
    "not_held": "The message is not held.",
    "already_frozen": "The node is already frozen.",
    "not_frozen": "The node is not frozen.",
    "already_leader": "The node is already the leader.",
    "joining": "The node is still joining.",
    "leads": "The node is the leader. Promote another one first.",
    "leaving": "The node is already leaving.",
    "lost_its_log": "The node has lost its disk, and has no log to lead with. Promote one that has kept its disk.",
    "members_changing": "With a single leader, only one node can join or leave at a time.",
    "no_majority": "With a single leader, nodes can only join or leave while a majority is up.",
    "no_working_leader": "With a single leader, nodes can only join or leave while the newest leader is up and leads.",
    "only_copy": "The node is down, and has a value that no other replica has. Restart it, or wipe its disk.",
    "no_leader_here": "The replication strategy has no leader.",
    "too_many_messages": "The cluster has reached its limit of messages in flight.",
    "too_many_nodes": "The cluster has reached its limit of nodes.",
    "too_many_clients": "The cluster has reached its limit of clients.",
    "no_read_quorum": "With a single leader, one node answers a read alone.",
    "no_workload": "No workload is running.",
    "too_few_nodes": "The cluster would have fewer nodes than replicas.",
    "frozen": "The node is frozen. Unfreeze it first.",
    "named_twice": "An actor can only be in one group.",
    "time_runs_forward": "A run cannot go back to an earlier time.",
}


class Refused(Exception):
    """A refused command. Nothing has changed.

    Attributes:
        code: A key of REFUSALS.
        field: The field of the command that is wrong, or None if it isn't a single field.
        facts: The names and numbers that the error message needs.
    """

    def __init__(self, code: str, field: str | None = None, **facts: str | int) -> None:
        super().__init__(code, field, facts)
        self.code = code
        self.field = field
        self.facts = facts

    def __reduce__(self) -> tuple[object, ...]:
        # The arguments of __init__ differ from ``args``, so the default would fail in a process pool.
        return type(self).__new__, (type(self), *self.args), vars(self)


# The parser's paths are short. A longer one is user input that looks like a path.
_AT = re.compile(r"^(?P<reason>.*?)(?: - at `(?P<path>\$[^`]{0,60})`)?$", re.DOTALL)


def invalid(error: ValidationError) -> Refused:
    """Convert a validation error to a refusal that names the invalid field."""
    match = _AT.match(str(error))
    path = (match and match["path"]) or ""
    reason = match["reason"] if match else str(error)
    # Don't repeat long user input in an error message.
    return Refused(
        "invalid", path.removeprefix("$.") or None, reason=reason if len(reason) <= 200 else reason[:197] + "..."
    )
