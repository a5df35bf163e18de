"""The table of operations: what each one means for quorums, histories, checks, permissions, and labels.

Code asks this table, and never compares the name of an operation. Looking up an unknown one raises KeyError.
docs/contribute/extending.md says how to add one.
"""

from functools import partial
from typing import Literal, TypeAlias

from msgspec import Struct

from engine.model.values import Record, ReplyKind

OperationKind: TypeAlias = Literal["read", "write", "delete", "cas", "increment", "add_item", "remove_item", "clear"]
Datatype: TypeAlias = Literal["register", "counter", "set"]

TOMBSTONE = "∅"
"""The value that a delete stores. No client can write it, and a read that finds it returns nothing."""


def visible(record: Record | None) -> str | None:
    """Return the value that a client sees in a record, or None if there is no record, or it is a tombstone."""
    return record.value if record and record.value != TOMBSTONE else None


class OperationType(Struct, frozen=True, kw_only=True, gc=False):
    """One row of the table. The operation's name is also that of its command, and its ``:f`` in Jepsen's histories.

    Attributes:
        writes: It gives the key a new version. If it doesn't end with OK, it may still take effect at any later time.
        reads: It returns what the key has. If it doesn't end with OK, it says nothing, and the checks leave it out.
        compares: It only writes if the key has the value ``expected``. Otherwise, it ends as a read: see
            ``OperationState.effect``.
        takes_value: Its command has a ``value``.
        quorum: The setting with the size of its quorum.
        reply_kind: The positive answer of a node.
        letter: Its short name in diagrams and in JSON histories.
        is_basic: Each client has a button for it. Other operations are among the further controls.
        permission: What a student needs for it. With "operate", they can use it on their own client.
        datatype: The only kind of value that it works on, or None if it works on all.
        sign: Whether it puts items into a set (+), or takes them out (-).
    """

    writes: bool = False
    reads: bool = False
    compares: bool = False
    takes_value: bool = False
    quorum: Literal["w", "r"]
    reply_kind: ReplyKind
    letter: str
    is_basic: bool = False
    permission: Literal["operate", "break", "arrange"] = "operate"
    datatype: Datatype | None = "register"
    sign: Literal["", "+", "-"] = ""

    def __post_init__(self) -> None:
        if self.writes == self.reads:
            raise NotImplementedError("An operation begins as a read or as a write. One that does both compares.")


_change = partial(OperationType, writes=True, quorum="w", reply_kind="ack")

OPERATION_TYPES: dict[OperationKind, OperationType] = {
    "read": OperationType(reads=True, quorum="r", reply_kind="value", letter="r", is_basic=True, datatype=None),
    "write": OperationType(writes=True, takes_value=True, quorum="w", reply_kind="ack", letter="w", is_basic=True),
    "delete": OperationType(writes=True, quorum="w", reply_kind="ack", letter="d"),
    "increment": _change(takes_value=True, letter="i", is_basic=True, datatype="counter"),
    "add_item": _change(takes_value=True, letter="a", is_basic=True, datatype="set", sign="+"),
    "remove_item": _change(takes_value=True, letter="x", is_basic=True, datatype="set", sign="-"),
    "clear": _change(letter="e", datatype="set", sign="-"),
    "cas": OperationType(writes=True, compares=True, takes_value=True, quorum="w", reply_kind="ack", letter="cas"),
}


def writes(kind: OperationKind) -> bool:
    """Return True if the operation gives its key a new version."""
    return OPERATION_TYPES[kind].writes


def reads(kind: OperationKind) -> bool:
    """Return True if the operation returns what its key has."""
    return OPERATION_TYPES[kind].reads
