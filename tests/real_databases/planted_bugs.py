"""Bugs for the engine, each with the story in which a real database then disagrees with it."""

import inspect
import textwrap
from collections.abc import Callable
from typing import Any, NamedTuple

import pytest

from engine.protocols.cassandra.coordinator import CassandraCoordinator
from engine.protocols.paxos import Proposer
from engine.protocols.quorum import tombstones
from engine.protocols.quorum.hints import Hints
from engine.protocols.quorum.request import QuorumRequest


class Bug(NamedTuple):
    """A change to the source of a method. Without a ``right`` and a ``wrong`` text, the method does nothing.

    ``witness`` is a database, and how the title of its story begins.
    """

    name: str
    witness: str
    method: Callable[..., Any]
    right: str = ""
    wrong: str = ""

    def plant(self, monkeypatch: pytest.MonkeyPatch) -> None:
        """Replace the method's code, so that tables of handlers get the bug, too."""
        source = textwrap.dedent(inspect.getsource(self.method))
        if self.right:
            assert source.count(self.right) == 1, f"The code has changed. Plant this bug again: {self.name}"
            source = source.replace(self.right, self.wrong)
        else:
            source = f"def {self.method.__name__}(*_, **__): pass"
        names = dict(self.method.__globals__)
        exec(source, names)
        monkeypatch.setattr(self.method, "__code__", names[self.method.__name__].__code__)


BEHIND = "garage: A read finds a replica that's behind"
BOTH_BEHIND = "garage: A coordinator repairs both other replicas"
HINTS = "swift: Fallback nodes deliver their hints"
REPAIR = QuorumRequest._repair
LAGGING = "filter(operation.lags, nodes)"

BUGS = [
    Bug("reads don't repair", BEHIND, REPAIR),
    Bug("a repair sends the old value", BEHIND, REPAIR, "records=operation.found", "records=operation.replies[node]"),
    Bug("the wrong nodes are repaired", BEHIND, REPAIR, LAGGING, f"set(nodes) - set({LAGGING})"),
    Bug("a coordinator only repairs itself", BOTH_BEHIND, REPAIR, LAGGING, f"{{self.host.id}} & set({LAGGING})"),
    Bug(
        "late replies get no repair",
        BOTH_BEHIND,
        QuorumRequest.on_get_reply,
        "self._repair(operation, (node,))",
        "pass",
    ),
    Bug(
        "tombstones get no repair",
        "garage: A read finds a missed delete",
        QuorumRequest._may_repair,
        "return not",
        "return all(record.value != '∅' for record in operation.found) and not",
    ),
    Bug("hints aren't stored", HINTS, Hints.store),
    Bug("hints aren't delivered", HINTS, Hints._start_timer),
    Bug("hints aren't removed", HINTS, Hints._remove),
]

CASSANDRA_BUGS = [
    Bug("a read doesn't wait for its repair", "cassandra: Seed 3010", QuorumRequest._reached, '== "blocking"', '== ""'),
    Bug("a read never speculates", "cassandra: Seed 3284", CassandraCoordinator._speculate),
    Bug(
        "EACH_QUORUM speculates",
        "cassandra: A read at EACH_QUORUM",
        CassandraCoordinator.patience_us,
        '"EACH_QUORUM"',
        '""',
    ),
    Bug(
        "a hint counts for every level",
        "cassandra: Seed 3015",
        CassandraCoordinator._keep_hints,
        ' and operation.level == "ANY"',
        "",
    ),
    Bug("a write leaves no hints", "cassandra: Seed 3005", CassandraCoordinator._keep_hints),
    Bug("an old tombstone still hides a value", "cassandra: Seed 3002", tombstones.is_omitted),
    Bug("a delete loses a tie", "cassandra: Seed 3004", tombstones.with_tie, "rank = 2", "rank = -1"),
    Bug(
        "the commit's level is checked first",
        "cassandra: Seed 3001",
        Proposer.begin,
        "transaction.serial_level):",
        "transaction.serial_level) or self._is_unavailable(transaction, transaction.commit_level):",
    ),
    Bug(
        "a commit ignores its level",
        "cassandra: Seed 3008",
        Proposer._commit,
        "transaction.commit_level",
        "transaction.serial_level",
    ),
    Bug(
        "a proposal is never finished",
        "cassandra: Seed 3008",
        Proposer.promised,
        "if accepted.records and",
        "if False and",
    ),
    Bug(
        "a missed commit isn't repeated", "cassandra: Seed 3001", Proposer.promised, "elif behind and", "elif False and"
    ),
    Bug("a proposal never expires", "cassandra: Seed 3067", Proposer._has_expired),
    Bug("a transaction doesn't repair", "cassandra: Seed 3021", Proposer._repair, "if behind and", "if False and"),
    Bug(
        "a condition always holds",
        "cassandra: Seed 3001",
        Proposer.compare,
        "transaction.allows(transaction.found)",
        "True",
    ),
]
