"""Operations and faults that can run with any settings. A log can't, because it names messages by their IDs."""

import builtins
from collections.abc import Iterable
from typing import TypeAlias

from msgspec import Struct, structs

from engine.model.commands import Command, Drop, Hold, OperationCommand, Read, Release, Wipe, Write
from engine.model.units import MS, Us


class Intercept(Struct, frozen=True):
    """From now on, hold, drop, or release the messages of this type to this target. No ``operation`` means any."""

    action: builtins.type[Hold | Drop | Release]
    type: str
    target: str
    operation: str | None = None


class Gap(Struct, frozen=True):
    """Wait until this long after the last command."""

    us: Us


class Overlapping(Struct, frozen=True):
    """Start an operation, but don't wait for its outcome."""

    operation: OperationCommand


PlanStep: TypeAlias = Command | Intercept | Gap | Overlapping
Plan: TypeAlias = list[PlanStep]

# What most plans are made of.
OLD = Write("A", "x", "apple")
NEW = Write("A", "x", "pear")
READ = Read("B", "x")
# Long enough for a write to reach the replicas, also through a coordinator.
STORED = Gap(7 * MS)


def via[Operation: OperationCommand](operation: Operation, node: str) -> Operation:
    """Return an operation that its client sends to this node."""
    return structs.replace(operation, via=node)


def intercept(action: type[Hold | Drop], kind: str, nodes: Iterable[str], operation: str | None) -> list[Intercept]:
    """Hold or drop a type of message to these nodes, in one operation or in all."""
    return [Intercept(action, kind, node, operation) for node in nodes]


def wipe_all(guarantee: str, replicas: Iterable[str]) -> list[Plan]:
    """Return the plans in which all replicas lose their disks. Shrinking leaves the wipes that the quorums call for."""
    wipes = [Wipe(node) for node in replicas]
    if guarantee == "monotonic_reads":
        return [[NEW, READ, *wipes, READ]]
    if guarantee == "fresh_reads":
        return [[NEW, *wipes, READ]]
    # In the second plan, the later write knows nothing of the earlier one.
    return [[NEW, *wipes], [OLD, *wipes, NEW]]


def released(held: Iterable[Intercept]) -> list[Intercept]:
    """Release what these steps hold."""
    return [structs.replace(hold, action=Release) for hold in held]
