"""Check a history from a file, which may also have writes that definitely failed."""

from engine.checks import History, Operation, Verdict, linearizable_by_key
from engine.checks.search import BUDGET


def verdicts_of(history: History, budget: int = BUDGET) -> dict[str, Verdict]:
    """Return the verdict on each key. A key's search stops after ``budget`` steps."""
    return {key: _blame(history, one) for key, one in linearizable_by_key(history.operations, budget).items()}


def _blame(history: History, verdict: Verdict) -> Verdict:
    """Name the failed write if that's where a value from nowhere comes from."""
    if verdict.code == "value_from_nowhere":
        for write in history.failed:
            if (write.key, write.says) == (verdict.facts["key"], verdict.facts["value"]):
                facts = verdict.facts | {"writer": write.client}
                return Verdict("violated", "failed_write", facts, (*verdict.witness, write.id))
    return verdict


def witness_of(history: History, verdict: Verdict) -> list[Operation]:
    """Return the operations that prove a verdict."""
    operations, witness = (*history.operations, *history.failed), set(verdict.witness)
    return [op for op in operations if op.id in witness and op.key == verdict.facts["key"]]
