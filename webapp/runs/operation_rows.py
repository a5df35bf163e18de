"""A run's operations as rows of English text, for terminals, notebooks, and pages without scripts."""

from collections.abc import Iterable

from engine.model.changes import OperationState
from engine.model.operations import OPERATION_TYPES, reads
from webapp.i18n.catalog import key_name, sentence


def run_rows(states: Iterable[OperationState]) -> list[tuple[str, ...]]:
    """Return the operations of a run as rows, with their outcomes."""
    rows: list[tuple[str, ...]] = []
    for op in states:
        end = "?" if op.responded_us is None else f"{op.responded_us / 1000:,.3f}"
        reason = f": {sentence(f'reason.{op.code}')}" if op.outcome == "fail" else ""
        outcome = sentence(f"operation.{op.outcome}") + reason
        rows.append((f"{op.invoked_us / 1000:,.3f} – {end} ms", f"client {op.client}", _request(op), outcome))
    return rows


def _request(op: OperationState) -> str:
    """Describe an operation of a run, such as ``read x = plum or pear``."""
    key = key_name(op.key)
    if OPERATION_TYPES[op.type].compares:
        result = f": not applied, saw {op.found or 'nothing'}" if op.applied is False else ""
        return f"change {key} from {op.expected or 'nothing'} to {op.value}{result}"
    if not (reads(op.type) or OPERATION_TYPES[op.type].takes_value):
        return f"{op.type} {key}"
    if op.value is None and not op.siblings:
        return f"{op.type} {key}{': nothing' if op.outcome == 'ok' else ''}"
    values = [sibling.value for sibling in op.siblings] or [op.value]
    return f"{op.type} {key} = {' or '.join(map(str, values))}"
