"""A node's internal state, together with its data."""

import reprlib

from msgspec import structs

from engine.model import inspection
from engine.model.changes import RecordState


class Inspection(inspection.Inspection, frozen=True, kw_only=True):
    """A node at one moment. ``values`` has what it stores for each key: a value, or a tuple if there are siblings."""

    values: dict[str, str | tuple[str, ...]]

    def __repr__(self) -> str:
        leader = "" if self.term is None else f", log={self.log}, term={self.term}, leader={self.leader}"
        return f"<Inspection of {self.node}: values={reprlib.repr(self.values)}, hints={self.hints}{leader}>"


def with_values(node: inspection.Inspection, records: list[RecordState]) -> Inspection:
    values = {record.key: tuple(sibling.value for sibling in record.siblings) or record.value for record in records}
    return Inspection(**structs.asdict(node), values=values)
