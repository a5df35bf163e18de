"""A file's content decides its format, and each history and error has its line."""

import pytest

from engine.checks import History, HistoryError
from engine.checks.formats import parse_value, read_histories
from engine.checks.history import Note
from tests.support.history_files import WRITE_1, edn, error_in, picture, read

OURS = '{"id": 1, "ops": [{"client": 0, "op": "w", "value": 1, "start": 0, "end": 1}]}'
EVENT = '{"process": 0, "type": "invoke", "f": "write", "value": 1}'
LOG = '{"logger_name": "jepsen.util", "message": "0 :invoke :write 1"}'
ON_TWO_LINES = OURS.replace(", ", ",\n", 1)


@pytest.mark.parametrize(
    ("text", "lines", "name"),
    [
        (f"\n{OURS}\n\n{OURS}\n", [2, 4], 1),
        (f"\n\n{ON_TWO_LINES}", [3], 1),
        (f"[\n{ON_TWO_LINES},\n\n{ON_TWO_LINES}, {OURS}]", [2, 5, 6], 1),
        (f"{OURS}\r\n{OURS}\r{OURS}", [1, 2, 3], 1),
        (EVENT, [1], "it"),
        (f" [{EVENT}]", [1], "it"),
        (EVENT.replace("1", '"ops"'), [1], "it"),
        (LOG, [1], "it"),
        (edn(*WRITE_1), [1], "it"),
        ("0 :invoke :write 1", [1], "it"),
        ("<14>host jepsen.util - 0 :invoke :write 1", [1], "it"),
        ("[0 :invoke :write 1]\n[0 :ok :write 1]", [1], "it"),
        ("; a run\n[(:nemesis :info :start nil)\n [0, :invoke, :write, 1] [0 :info :write 1 :timeout]]", [1], "it"),
        ('["a" :invoke :write 1]', [1], "it"),
        (f"#jepsen/op {edn(*WRITE_1)}", [1], "it"),
        (edn(*WRITE_1).replace("{", "{ ; an event\n"), [1], "it"),
        (edn('0 invoke write 1 "type" :other'), [1], "it"),
        (f"{ON_TWO_LINES}\n{ON_TWO_LINES}", [1, 3], 1),
        (picture("put('k', 'a')").replace('{"Partitions": ', "").replace("}\n", "\n"), [1], "it"),
        (picture("put('k', 'a')"), [1], "it"),
        ("|-Wx1-|", [1], "line 1"),
    ],
)
def test_each_format_is_recognized_and_takes_an_initial_value(text: str, lines: list[int], name: str | int) -> None:
    histories = dict(read_histories(text.splitlines(keepends=True), "it", initial=7))
    assert list(histories) == lines
    for history in histories.values():
        initial, write = history.operations
        assert (history.id, initial.value, write.kind) == (name, 7, "write")


@pytest.mark.parametrize(
    ("text", "error"),
    [
        (" \n", "1: empty"),
        ("\nhello", "2: unknown_format"),
        ('[{"client": "A", "op": "w", "value": 1, "start": 0, "end": 1}]', "1: bare_operations"),
        ("<history><write/></history>", "1: unknown_format"),
        ("INFO jepsen.util - [0 :invoke :write 1]", "1: unknown_format"),
        ('"0 :invoke :write 1"', "1: unknown_format"),
        ("jepsen,0,invoke,write,1", "1: unknown_format"),
        (f"[{EVENT}]\n[{EVENT}]", "1: unknown_format"),
        ("INFO jepsen.core - Running test", "1: no_operations"),
        ("[0 :invoke :write 1]\n[0 :ok :write 1", "2: not_edn value=["),
        ("[0 :invoke :write 1]\n[0 :ok :write]", "2: not_an_event value=[0 :ok :write]"),
        ("[0 :invoke :write 1 2]", "1: not_an_event value=[0 :invoke :write 1 2]"),
        ("[[0 :invoke :write 1]\n [1 :ok :write 1]]", "2: not_invoked process=1"),
        ("[]", "1: no_operations"),
        ('{"id": 1, "ops": []}', "1: no_operations"),
        ('{"id": 1}', "1: missing ops"),
        ('["ops"]', "1: not_a_history"),
        ('[{"id": 1, "ops": [{"f": 1}]}]', "1: unknown_field ops[0].f"),
        (f"[\n{EVENT}\n{EVENT}\n]", "3: not_json"),
        (f"[\n{EVENT},\n{EVENT}\n\n", "3: not_json"),
        ('{"ops": [\n {"client": 0}\n', "2: not_json"),
        ('{"id":\n1', "2: not_json"),
        (f"{EVENT}\n{{\n", "2: not_json"),
        (f"{EVENT}\n1e999", "2: too_many_digits JSON max=20"),
        (f"{LOG}\n{{", "2: not_json"),
        (f"{LOG}\n[]", "2: missing logger_name"),
        ('{"logger_name": "a", "message": 1}', "1: missing message"),
        ('{"ops": [], "a": 1}\n{"ops": [], "b": 1}', "1: unknown_field a (2 times)"),
        ('{"ops": [3]}\n' + OURS.replace("]", ", 3]"), "1: not_an_object ops[0] (2 times)"),
    ],
)
def test_an_error_has_its_line(text: str, error: str) -> None:
    assert error_in(text) == error


def test_errors_come_last_and_differ_by_their_field() -> None:
    lines = ['{"ops": []}', '{"id": 1}', OURS]
    assert [line for line, _ in read_histories(lines, "it")] == [3, 1, 2]


def test_lines_of_json_are_read_one_at_a_time() -> None:
    lines = iter([OURS, "unread"])
    next(read_histories(lines, "it"))
    assert list(lines) == ["unread"]


@pytest.mark.parametrize(
    ("text", "value"),
    [
        (" -7 ", -7),
        ("9" * 21, "9" * 21),
        ("", None),
        ("nil", None),
        ("null", None),
        ('"7"', "7"),
        ('""', ""),
        ('"', '"'),
        ('"a', '"a'),
        ('"ab"', "ab"),
        ("aba", "aba"),
    ],
)
def test_a_typed_value(text: str, value: object) -> None:
    assert parse_value(text) == value


def test_one_history_in_an_array_makes_it_our_format() -> None:
    results = read_histories([f"[{OURS}, {EVENT}]"], "it")
    assert [type(result) for _, result in results] == [History, HistoryError]


def test_a_message_in_a_json_log_can_have_several_lines() -> None:
    history = read(LOG.replace("write 1", r"write 1\nhello"))
    assert history.notes[0] == Note("skipped_lines", {"count": 1, "line": 1, "value": "hello"})
