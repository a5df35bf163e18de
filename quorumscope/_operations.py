"""The operations of a simulation, as objects that follow its progress."""

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any

from engine.model.changes import OperationState

if TYPE_CHECKING:
    from quorumscope._simulation import Simulation

# The fields that each answer changes.
_DETAILS = {"answers", "have", "needed", "effect"}


class LiveOperation:
    """An operation of a simulation. Its fields, such as ``outcome`` and ``value``, change as the simulation runs.

    Attributes:
        id: op1, op2, and so on, in the order in which operations start.
    """

    def __init__(self, simulation: "Simulation", operation_id: str) -> None:
        self._simulation = simulation
        self.id = operation_id

    @property
    def state(self) -> OperationState:
        """All fields as they are now. This doesn't change afterward."""
        self._simulation._add_details()
        return self._simulation._operation_states()[self.id]

    def __getattr__(self, name: str) -> Any:
        # Unpickling looks for special methods before there is a simulation.
        if name.startswith("_"):
            raise AttributeError(name)
        state = self.state if name in _DETAILS else self._simulation._operation_states()[self.id]
        return getattr(state, name)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, LiveOperation) and (self.id, self.state) == (other.id, other.state)

    def __hash__(self) -> int:
        return hash(self.id)

    def __repr__(self) -> str:
        return f"<{self.id}: {self.client} {self.type} {self.key} = {self.value}, {self.outcome}>"


class Operations(Mapping[str, LiveOperation]):
    """The operations that a simulation has started so far, by ID."""

    def __init__(self, simulation: "Simulation") -> None:
        self._simulation = simulation
        self._count = len(simulation._operation_states())

    def __getitem__(self, operation_id: str) -> LiveOperation:
        is_known = operation_id in self._simulation._operation_states()
        if not is_known or int(operation_id.removeprefix("op")) > self._count:
            raise KeyError(operation_id)
        return LiveOperation(self._simulation, operation_id)

    def __iter__(self) -> Iterator[str]:
        return (f"op{number}" for number in range(1, self._count + 1))

    def __len__(self) -> int:
        return self._count
