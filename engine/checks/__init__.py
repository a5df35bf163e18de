"""Consistency checks: pure functions of a history or a snapshot.

A verdict is ok, violated, or unknown. It comes with a reason, as a code and facts, and with the operations that prove
it.
"""

from engine.checks.history import History, HistoryError, Operation, from_changes
from engine.checks.history_json import from_json, to_json
from engine.checks.linearizability.monitor import (
    LiveVerdict,
    Monitor,
    linearizable,
    linearizable_by_key,
    linearization,
    most_important,
)
from engine.checks.records import converged, durable
from engine.checks.sessions import sessions
from engine.checks.staleness import read_staleness
from engine.checks.verdict import REASONS, Verdict

__all__ = [
    "REASONS",
    "History",
    "HistoryError",
    "LiveVerdict",
    "Monitor",
    "Operation",
    "Verdict",
    "converged",
    "durable",
    "from_changes",
    "from_json",
    "linearizable",
    "linearizable_by_key",
    "linearization",
    "most_important",
    "read_staleness",
    "sessions",
    "to_json",
]
