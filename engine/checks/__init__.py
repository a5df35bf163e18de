"""Consistency checks: pure functions of a history or a snapshot.

A verdict is ok, violated, or unknown. It comes with a reason, as a code and facts, and with the operations that prove
it. To ask whether a run has kept a guarantee, use ``judge``.
"""

from engine.checks.convergence import converged
from engine.checks.history import History, HistoryError, Operation, from_json, to_json
from engine.checks.linearizability.monitor import linearizable
from engine.checks.recorder import from_changes
from engine.checks.sessions import sessions
from engine.checks.verdict import Verdict

__all__ = [
    "History",
    "HistoryError",
    "Operation",
    "Verdict",
    "converged",
    "from_changes",
    "from_json",
    "linearizable",
    "sessions",
    "to_json",
]
