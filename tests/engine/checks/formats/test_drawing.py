"""Histories that are drawn as text."""

import pytest

from engine.checks import Operation
from engine.checks.formats import read_histories
from engine.checks.history import Note
from tests.support.history_files import error_in, read


def test_columns_are_times_and_rows_are_clients() -> None:
    history = read("A: |-Wx1-| |-Wyb->\n\n\t|Rx|")
    assert history.notes == []
    assert history.operations == [
        Operation("1:4", "A", "write", "x", 1, 3, 9),
        Operation("1:12", "A", "write", "y", "b", 11, None),
        Operation("3:9", "2", "read", "x", None, 8, 11),
    ]


def test_a_title_begins_another_drawing() -> None:
    text = "|-Wx1-|\n# nothing\n # second\n|-Wx2-|\n#\n|-Wx3-|"
    drawings = [(line, history.id, len(history.operations)) for line, history in read_histories([text], "it")]
    assert drawings == [(1, "line 1", 1), (3, "second", 1), (5, "line 5", 1)]


def test_what_looks_cut_off_gets_a_note() -> None:
    assert read("A: |-Wx1-\nB: \nC: |-Rx").notes == [
        Note("no_end", {"count": 2, "line": 1, "value": "|-Wx1-"}),
        Note("empty_row", {"count": 1, "line": 2, "value": "B:"}),
    ]


@pytest.mark.parametrize(
    ("text", "error"),
    [
        ("|-Wx1-|\n# |-Rx-|", "2: not_drawn value=#"),
        ("|-Wx1-| oops\n|-Wx-|\n?", "1: not_drawn value=oops (2 times)"),
        (f"|Wx{10**20}|", f"1: too_many_digits |Wx{10**20}| max=20"),
    ],
)
def test_anything_else_in_a_row_is_an_error(text: str, error: str) -> None:
    assert error_in(text) == error


@pytest.mark.parametrize("value", [10**19, "a" * 21])
def test_a_long_value_is_fine(value: int | str) -> None:
    assert read(f"|Wx{value}|").operations[0].value == value
