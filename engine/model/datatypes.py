"""Counters and sets: what their records mean, and how several of them merge into one value.

A key's state is a set of *parts*. They're siblings, so hints, gossip, and read repair treat them like any other record,
and merging two states is commutative, associative, and idempotent. That makes them state-based CRDTs (Shapiro et al.,
"A comprehensive study of convergent and commutative replicated data types", 2011).
"""

from collections.abc import Iterable
from typing import ClassVar, Literal, TypeAlias

from msgspec import Struct

from engine.model.units import Us
from engine.model.values import Context, Record, Siblings

Merge: TypeAlias = Literal["crdt", "timestamps", "siblings", "lww"]

# Merging takes time that grows with the square of the parts.
ITEMS_MAX = 12


def set_text(items: Iterable[str]) -> str:
    """Return a set as a value, such as ``{apple, plum}``."""
    return "{" + ", ".join(sorted(set(items))) + "}"


def items_of(text: str | None) -> list[str]:
    """Return the items of a value from ``set_text``. Without a value, there are none."""
    return text[1:-1].split(", ") if text and text != "{}" else []


class Draft(Struct, frozen=True, gc=False):
    """What a client wants to store: a part that has no version yet, and the time on the client's clock."""

    value: str
    context: Context
    clock_us: Us


class Part(Record, frozen=True, gc=False):
    """A record of a counter or a set.

    Attributes:
        is_whole: It holds the whole value, so the client reads it, changes it, and writes it back. The nodes can't
            merge such records.
    """

    is_whole: ClassVar[bool] = False

    @staticmethod
    def combine(parts: Siblings) -> str:
        """Return the value that these parts have together."""
        raise NotImplementedError


class Shard(Part, frozen=True, gc=False):
    """The sum of all increments of one writer. It supersedes that writer's earlier sums.

    This is a PN-counter whose two sums share a version, like the shards of Cassandra's CounterContext.java. There, a
    replica keeps the shard. Here, the coordinator does, or the client if there is none.
    """

    @staticmethod
    def combine(parts: Siblings) -> str:
        return str(sum(int(part.value) for part in parts))


class Element(Part, frozen=True, gc=False):
    """A change of an observed-remove set, as in Riak: ``+apple``, ``-apple``, or ``-`` for all items.

    It supersedes the changes of its item that its client has seen. So an add wins over a concurrent remove.
    """

    @staticmethod
    def combine(parts: Siblings) -> str:
        return set_text(part.value[1:] for part in parts if part.value[0] == "+")


class Cell(Part, frozen=True, gc=False):
    """A change of a last-write-wins element set, as in Cassandra and ScyllaDB. Its value is like an Element's.

    An item is in the set if an add has a later timestamp than every removal. In a tie, the tombstone wins (Cells.java).
    """

    @staticmethod
    def combine(parts: Siblings) -> str:
        # Parts are sorted by version, so the latest of each change counts.
        timestamps = {part.value: part.version.counter for part in parts}
        items = []
        for change, added_us in timestamps.items():
            if change.startswith("+"):
                item = change.removeprefix("+")
                removals_us = [timestamps[removal] for removal in ("-", f"-{item}") if removal in timestamps]
                if all(removed_us < added_us for removed_us in removals_us):
                    items.append(item)
        return set_text(items)


class WholeNumber(Part, frozen=True, gc=False):
    """A counter as a plain value. Siblings don't say how much they have in common, so the largest one wins."""

    is_whole = True

    @staticmethod
    def combine(parts: Siblings) -> str:
        return str(max(int(part.value) for part in parts))


class WholeSet(Part, frozen=True, gc=False):
    """A set as a plain value. Siblings merge by union, like Dynamo's shopping cart (DeCandia et al. 2007, 4.4)."""

    is_whole = True

    @staticmethod
    def combine(parts: Siblings) -> str:
        return set_text(item for part in parts for item in items_of(part.value))


PARTS: dict[str, dict[Merge, type[Part]]] = {
    "counter": {"crdt": Shard, "timestamps": Shard, "siblings": WholeNumber, "lww": WholeNumber},
    "set": {"crdt": Element, "timestamps": Cell, "siblings": WholeSet, "lww": WholeSet},
}
"""The records of a cluster, by its settings ``datatype`` and ``merge``."""


def as_read(records: Siblings) -> Siblings:
    """Return records as a client reads them: parts become one record, with the version of the last."""
    if not records:
        return records
    last = records[-1]
    # This runs for every reply, and comparing the type is several times faster than isinstance.
    if type(last) is Record or not isinstance(last, Part):
        return records
    return (Record(last.combine(records), last.version, last.write),)


def as_shown(records: Siblings) -> Siblings:
    """Return records as the picture shows them on a node or a message. Whole values remain siblings."""
    last = records[-1] if records else None
    if type(last) is not Record and isinstance(last, Part) and not last.is_whole:
        return as_read(records)
    return records
