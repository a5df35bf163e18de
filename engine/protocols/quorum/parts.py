"""Turn an operation on a counter or a set into a part: the client drafts it, and its writer gives it a version.

A *part* is one of the records that make up the value. A WholeNumber or a WholeSet has the whole value. A Shard has the
sum of one writer's increments. An Element or a Cell has one change of a set: "+apple", "-apple", or "-" for all items.
"""

from engine.cluster import Invocation, OperationRole
from engine.model.changes import Fact
from engine.model.commands import OperationCommand
from engine.model.datatypes import (
    PARTS,
    Cell,
    Draft,
    Element,
    Shard,
    WholeNumber,
    WholeSet,
    as_read,
    items_of,
    set_text,
)
from engine.model.operations import OPERATION_TYPES
from engine.model.settings import Settings
from engine.model.units import Us
from engine.model.values import Record, Siblings, Version
from engine.model.vectors import context_of
from engine.protocols.quorum.operation import QuorumOperation
from engine.protocols.quorum.storage import QuorumStorage


class MergingRole(OperationRole):
    """A role whose operations may be on a counter or a set."""

    def note(self, code: str, operation: Invocation, /, **facts: Fact) -> None:
        """Add a note about an operation. For a counter or a set, it names the change, because versions say nothing."""
        if not self.out.has_details:
            return
        if operation.settings.datatype != "register":
            facts["merged"] = "yes"
            if operation.type.writes:
                facts["value"] = operation.type.sign + (operation.value or "*")
        self.out.emit(code, {"client": self.host.id, "operation": operation.id, **facts})


def draft(command: OperationCommand, known: Siblings, settings: Settings, clock_us: Us) -> Draft:
    """Return what a client wants to store, given the parts that it has read or written so far."""
    part_type = PARTS[settings.datatype][settings.merge]
    sign = OPERATION_TYPES[command.kind].sign
    operand = command.value or ""  # An amount, an item, or nothing if the command clears a set.
    before = as_read(known)[0].value if known else None
    superseded = known
    if part_type is WholeNumber:
        value = str(int(before or 0) + int(operand))
    elif part_type is WholeSet:
        others = [item for item in items_of(before) if item != operand] if operand else []
        value = set_text([*others, operand] if sign == "+" else others)
    elif part_type is Element:
        value = sign + operand
        if operand:
            superseded = tuple(change for change in known if change.value[1:] == operand)
    else:
        # What a Shard or a Cell supersedes is up to its writer.
        return Draft(sign + operand, (), clock_us)
    context = context_of(superseded) if settings.versions == "vector" else ()
    return Draft(value, context, clock_us)


def new_part(operation: QuorumOperation, writer: str, storage: QuorumStorage) -> Record:
    """Give a client's draft a version. The writer's disk remembers its counters, and its sum."""
    settings = operation.settings
    key = operation.key
    client_draft = operation.options.draft
    assert client_draft is not None
    part_type = PARTS[settings.datatype][settings.merge]
    value = client_draft.value
    context = client_draft.context
    if settings.versions == "clock":
        return part_type(value, Version(storage.issue(key, client_draft.clock_us), writer), operation.id)
    if part_type is Cell:
        # It supersedes the same change with an earlier timestamp. Everything else is decided when it's read.
        writer = f"{writer} {value}"
        counter = storage.issue(f"{key}/{writer}", client_draft.clock_us)
        return part_type(value, Version(counter, writer), operation.id, ((writer, counter),))
    if part_type is Element:
        # Each item has its own numbers. Otherwise, the other items would leave more and more gaps in its contexts.
        writer = f"{writer} {value[1:] or '*'}"
    counter = storage.issue(f"{key}/{writer}")
    if part_type is Shard:
        storage.sums[key] = storage.sums.get(key, 0) + int(value)
        value = str(storage.sums[key])
        context = ((writer, counter),)
    return part_type(value, Version(counter, writer), operation.id, context)
