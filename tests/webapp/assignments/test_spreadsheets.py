"""A spreadsheet neither runs nor converts a text in a CSV file."""

import pytest

from webapp.assignments.spreadsheets import safe_cell

FORMULAS = ["=1", "+1", "-1", "@a", "\ta", "＝1", '"=1']
NUMBERS = ["007", "12E345", "1e5", "20240012345678901", "123456789012", "1.10", "1,5", "1 000", "(12)", "5%", "$5"]
DATES = ["3/5", "1-2", "12.03.2004", "1:30 PM", "2024-01-05T10:00", "MARCH1", "Sept-2", "Jan 2", "1 ago", "3月5日"]
CONSTANTS = ["True", "FALSCH", "#N/A"]


@pytest.mark.parametrize("text", [*FORMULAS, *NUMBERS, *DATES, *CONSTANTS])
def test_a_text_that_would_change_is_marked(text: str) -> None:
    assert safe_cell(text) == f"'{text}"


@pytest.mark.parametrize("text", ["", "0", "20240012345", "S-1001", "abc123", "e1234567", "May", "Maria 2", "a=1"])
def test_other_texts_stay_as_they_are(text: str) -> None:
    assert safe_cell(text) == text


def test_no_formula_begins_after_the_other_separator() -> None:
    assert safe_cell("a;=1") == "a;'=1"
