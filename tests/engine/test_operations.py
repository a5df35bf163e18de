"""The table of operations, and the code that has to follow it."""

from typing import Any, get_args

import pytest

from engine.checks import HistoryError, Monitor, Operation
from engine.commands import OperationCommand
from engine.operations import OPERATION_TYPES, OperationKind, OperationType, reads, writes
from webapp.i18n.catalog import ENGLISH

COMMANDS = {command.kind: command for command in get_args(OperationCommand)}
TEXTS = ("operation.{}", "operation.doing.{}", "action.{}", "move.{}", "move.{}_key", "history.kind.{}")
TEXTS += ("walkthrough.{}", "walkthrough.{}_via")


def test_each_operation_has_one_row_one_command_and_its_own_letter() -> None:
    assert set(get_args(OperationKind)) == set(OPERATION_TYPES) == set(COMMANDS)
    assert len({row.letter for row in OPERATION_TYPES.values()}) == len(OPERATION_TYPES)


@pytest.mark.parametrize("kind", OPERATION_TYPES)
def test_its_command_and_its_texts_fit_its_row(kind: OperationKind) -> None:
    row, command = OPERATION_TYPES[kind], COMMANDS[kind]
    assert command.__struct_config__.tag == kind
    assert set(command.__struct_fields__) == {"client", "key", "via", row.quorum, *["value"] * row.takes_value}
    texts = TEXTS if row.is_basic else (*TEXTS, "operation.{}.about")
    assert [text.format(kind) for text in texts if text.format(kind) not in ENGLISH.words] == []


def test_an_unknown_operation_is_an_error_and_not_a_read() -> None:
    unknown: Any = "increment"
    for ask in (reads, writes):
        with pytest.raises(KeyError):
            ask(unknown)
    with pytest.raises(HistoryError, match="unknown_op"):
        Operation("op1", "A", unknown, "x", 1, 0, 1)
    with pytest.raises(NotImplementedError):
        OperationType(writes=True, reads=True, quorum="w", says="ack", letter="i")


def test_the_live_check_refuses_what_only_the_search_can_judge() -> None:
    append = Operation("op1", "A", "append", "x", "a", 0, 1)
    for add in (Monitor().begin, Monitor().observe):
        with pytest.raises(HistoryError, match="unknown_op"):
            add(append)
