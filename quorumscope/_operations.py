"""The operations of a simulation, as objects that follow its progress."""
# ruff: noqa: RUF009 (the defaults of the dataclass are properties)

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, fields
from typing import Any, NoReturn

from engine.model.changes import OperationState
from engine.model.operations import OperationKind
from engine.model.outcomes import Word
from engine.model.units import MS, Us
from quorumscope._errors import unknown_attribute
from quorumscope._run import LoggedRun
from webapp.runs.operation_rows import run_rows

# The fields that each answer changes.
_DETAILS = {"answers", "have", "needed", "effect"}
_OPERATIONS_SHOWN = 3


def _computed(read: Callable[[LiveOperation], object]) -> Any:
    """Return a field that's computed whenever it's read."""
    return property(read)


def _current(name: str) -> Any:
    """Return a field that follows the operation's state."""
    return _computed(lambda op: getattr(op._run.operations()[op.id], name))


def _latency_ms(op: LiveOperation) -> float | None:
    return None if op.responded_us is None else (op.responded_us - op.invoked_us) / MS


# It's a dataclass so that pandas makes a column of each field.
@dataclass(init=False, repr=False, eq=False)
class LiveOperation:
    """An operation of a simulation. Its fields, such as ``outcome`` and ``value``, change as the simulation runs.

    It also has the other fields of its ``state``, such as ``version`` and ``answers``.

    Attributes:
        id: op1, op2, and so on, in the order in which operations start.
        type: read, write, delete, cas, increment, add_item, remove_item, or clear.
        value: What it writes, or has read. That's None if a read is pending, or has found nothing.
        outcome: pending, ok, fail, or unknown. ``code`` says why.
        invoked_us: When it started. ``responded_us`` is when it got its outcome, or None.
        latency_ms: How long its client waited for the outcome, or None if it's pending.
        is_stale: Whether it's a read that was OK, but missed a write that was acknowledged before the read began.
            It's None for counters and sets, which have no newest value.
    """

    id: str
    client: str = _current("client")
    type: OperationKind = _current("type")
    key: str = _current("key")
    value: str | None = _current("value")
    outcome: Word = _current("outcome")
    code: str = _current("code")
    invoked_us: Us = _current("invoked_us")
    responded_us: Us | None = _current("responded_us")
    latency_ms: float | None = _computed(_latency_ms)
    is_stale: bool | None = _computed(lambda op: op._run.cluster.is_stale(op.id))

    def __init__(self, run: LoggedRun, operation_id: str) -> None:
        self._run = run
        self.id = operation_id

    @property
    def state(self) -> OperationState:
        """All fields as they are now. This doesn't change afterward."""
        self._run.with_details()
        return self._run.operations()[self.id]

    def __getattr__(self, name: str) -> Any:
        if name == "ok":
            raise AttributeError('LiveOperation has no attribute ok. Write op.outcome == "ok".')
        if name not in _FIELDS:
            raise unknown_attribute(self, name)
        state = self.state if name in _DETAILS else self._run.operations()[self.id]
        return getattr(state, name)

    def __dir__(self) -> list[str]:
        return [*_FIELDS, "state"]

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, LiveOperation) or self.id != other.id:
            return False
        return self._run is other._run or self.state == other.state

    def __hash__(self) -> int:
        return hash(self.id)

    def __repr__(self) -> str:
        [(_, client, request, outcome)] = run_rows([self._run.operations()[self.id]])
        if self.outcome == "pending":
            return f"<{self.id}: {client}, {request}, pending until you call run()>"
        stale = ", stale" if self.is_stale else ""
        return f"<{self.id}: {client}, {request}, {self.latency_ms:g} ms{stale}, {outcome}>"


COLUMNS = tuple(column.name for column in fields(LiveOperation))
_FIELDS = {*COLUMNS, *OperationState.__struct_fields__, *_DETAILS, "kind"}


class Operations(Mapping[str, LiveOperation]):
    """The operations that a simulation has started so far, by ID."""

    def __init__(self, run: LoggedRun) -> None:
        self._run = run
        self._count = len(run.operations())

    def __getitem__(self, operation_id: str) -> LiveOperation:
        if not isinstance(operation_id, str):
            raise KeyError('Expected an ID, such as "op1". By position, write list(sim.operations.values())[0].')
        is_known = operation_id in self._run.operations()
        if not is_known or int(operation_id.removeprefix("op")) > self._count:
            raise KeyError(operation_id)
        return LiveOperation(self._run, operation_id)

    def __iter__(self) -> Iterator[str]:
        return (f"op{number}" for number in range(1, self._count + 1))

    def __len__(self) -> int:
        return self._count

    def __array__(self, *_: object, **__: object) -> NoReturn:
        # Otherwise, pandas would silently make a table of the IDs.
        raise TypeError("For a table of the operations, write pandas.DataFrame(sim.rows()).")

    def __repr__(self) -> str:
        shown = [repr(self[f"op{number}"]) for number in range(1, min(self._count, _OPERATIONS_SHOWN) + 1)]
        more = [f"and {self._count - len(shown):,} more"] if self._count > len(shown) else []
        return f"<Operations: {', '.join(shown + more) or 'none'}>"
