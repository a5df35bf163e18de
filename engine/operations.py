"""The table of operations."""

from typing import Literal, TypeAlias

from msgspec import Struct

from engine.values import Says

OperationKind: TypeAlias = Literal["write", "read"]


class OperationType(Struct, frozen=True, gc=False):
    """What distinguishes an operation from others.

    If it ``writes``, it gives the key a new version. ``quorum`` is the setting with the size of its quorum, and
    ``says`` is the positive answer of a node.
    """

    writes: bool
    quorum: Literal["w", "r"]
    says: Says


OPERATION_TYPES: dict[OperationKind, OperationType] = {
    "write": OperationType(writes=True, quorum="w", says="ack"),
    "read": OperationType(writes=False, quorum="r", says="value"),
}
