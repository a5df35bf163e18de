"""The HTML picture of a failed Porcupine test."""

import json

import pytest

from engine.checks import HistoryError, Operation
from tests.support.history_files import error_in, picture, read

FIRST = "Partitions[0].History[0]"
PUT = picture("put('k', 'a')")


@pytest.mark.parametrize(
    ("description", "kind", "value", "version"),
    [
        ("get('k') -> 'a\nb'", "read", "a\nb", None),
        ("put('k', 'a', 'b')", "write", "a', 'b", None),
        ("append('k', 'a')", "append", "a", None),
        ("get('k') -> ('a', '3', 'OK')", "read", "a", 3),
        ("get('k') -> ('a', '3', 'ErrNoKey')", "read", "", 0),
        ("put('k', 'a', '2') -> ('OK')", "put", "a", 2),
        ("put('k', 'a', '2') -> ('ErrVersion')", "refused", "a", 2),
        ("put('k', 'a', '2') -> ('ErrMaybe')", "maybe", "a", 2),
        ("put('k', 'a', '2') -> ('ErrNoKey')", "read", "", 0),
    ],
)
def test_a_description_becomes_an_operation(description: str, kind: str, value: str, version: int | None) -> None:
    initial, operation = read(picture(description).replace("}\n", "}; \n")).operations
    assert initial.value == ""
    assert operation == Operation(FIRST, "0", kind, "k", value, 0, 1, expected=version)


def with_times(start: str | None, end: str | None, page: str = PUT) -> str:
    """Add the original times to a page's first operation."""
    return page.replace(
        '"Start"', f'"OriginalStart": {json.dumps(start)}, "OriginalEnd": {json.dumps(end)}, "Start"', 1
    )


def test_the_original_times_count_if_all_operations_have_them() -> None:
    def times(page: str) -> tuple[int, int | None]:
        operation = read(page).operations[1]
        return operation.start_us, operation.end_us

    assert times(with_times("50", "70")) == (50, 70)
    assert times(with_times("50", None)) == times(with_times(None, "70")) == (0, 1)
    assert times(with_times("50", "70", picture("put('k', 'a')", "put('k', 'b')"))) == (0, 1)


ERRORS = {
    "not_a_picture": "<html>",
    "several_pictures": PUT + PUT,
    "not_json": PUT.replace("]}]}", ""),
    f"not_a_number {FIRST}.OriginalStart": with_times("soon", "70"),
    f"not_a_number {FIRST}.OriginalEnd": with_times("50", "7.5"),
    f"unknown_op {FIRST}.Description value=Oops": picture("get('k') -> ('a', '3', 'Oops')", "pop('k')"),
    f"unknown_description {FIRST}.Description value=put('k', 'a', '2') (2 times)": picture(
        "put('k', 'a', '2')", "pop('k', 'a')"
    ),
}


@pytest.mark.parametrize("error", ERRORS)
def test_a_damaged_picture_is_refused(error: str) -> None:
    assert error_in(ERRORS[error]) == f"1: {error}"


@pytest.mark.parametrize(
    ("description", "known"),
    [
        ("get('k') -> ('a', '3', 'Oops')", "OK, ErrNoKey"),
        ("pop('k')", "get('k') -> 'v', put('k', 'v'), append('k', 'v')"),
    ],
)
def test_an_error_says_what_would_be_understood(description: str, known: str) -> None:
    with pytest.raises(HistoryError) as refused:
        read(picture(description))
    assert refused.value.facts["known"] == known
