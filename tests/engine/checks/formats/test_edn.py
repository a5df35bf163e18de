"""Clojure's notation for data."""

import pytest

from engine.checks import HistoryError
from engine.checks.formats.edn import DEPTH_MAX, Other, is_number, read_forms, written


@pytest.mark.parametrize(
    ("text", "again"),
    [
        ('[nil 1N :a "é" b 1.5 ##Inf]', '[nil 1 :a "é" b 1.5 ##Inf]'),
        ("(#{1} #a 2 #:b{:c 3})", "[#{…} 2 {:c 3}]"),
        ('{:a 1 "a" 2 3 4 :b 5}', "{:a 1, :b 5}"),
        ("#_ 1 #_ [2] 3", "3"),
        ("[1 2 #_ 3 #_ #_ 4 5 6]", "[1 2 6]"),
        (r'"\ud83d"', r'"\\ud83d"'),
        ('"a\tb"', r'"a\tb"'),
        ("[{:a [[1] {:b 2}]}]", "[{:a [[…] {…}]}]"),
    ],
)
def test_a_form_is_read_and_written_again(text: str, again: str) -> None:
    ((_, form),) = read_forms(text)
    assert written(form) == again


@pytest.mark.parametrize(
    "fields",
    [
        ':process 12, :type :ok, :f :get, :key "0", :value nil',
        ':a "x, :b y", :c "{é}", :d "\\n", :e -1N, :f false',
        ':a "x :b\ny", :c "", :d :, :e 007, :a 2',
        ":a 1, :b ",
        ":value 1, :f 2, :f 3, :value 4",
    ],
)
@pytest.mark.parametrize("before", ["\n", "#_", "[" * (DEPTH_MAX - 1), "[" * DEPTH_MAX])
def test_a_flat_map_is_read_like_any_other(before: str, fields: str) -> None:
    def outcome(first_space: str) -> object:
        text = f"{before}{{{first_space}{fields}}}{']' * before.count('[')} 1"
        try:
            return [(line, written(form, DEPTH_MAX)) for line, form in read_forms(text)]
        except HistoryError as error:
            return error.line, error.code, error.facts

    assert outcome("") == outcome(" ")


def test_each_form_and_each_map_has_its_first_line() -> None:
    forms = dict(read_forms("\n1\n1\n[1\n1\n{:a\n1}]\n2"))
    assert list(forms) == [2, 3, 4, 8]
    assert forms[4][-1].line == 6


@pytest.mark.parametrize(
    ("text", "line", "code", "facts"),
    [
        ("[\n[\n(1", 3, "not_edn", {"value": "("}),
        ("[\n[\n(\n]", 3, "not_edn", {"value": "]"}),
        *((f"1\n{token}", 2, "not_edn", {"value": token}) for token in ')]}"'),
        ("\n{:a\n}", 2, "odd_map", {}),
        (r'"\q"', 1, "bad_escape", {"value": r'"\q"'}),
        *(
            (f"{{{name} 1 {name} 2}}", 1, "field_twice", {"field": name})
            for name in (":process", ":type", ":f", ":value")
        ),
        ("[" * DEPTH_MAX + "\n[", 2, "too_deep", {}),
    ],
)
def test_an_error_has_its_line(text: str, line: int, code: str, facts: dict[str, str]) -> None:
    with pytest.raises(HistoryError) as refused:
        list(read_forms(text))
    assert (refused.value.line, refused.value.code, refused.value.facts) == (line, code, {"field": ""} | facts)


def test_a_number_has_at_most_20_digits() -> None:
    assert [is_number(form) for form in (10**20 - 1, 10**20, -(10**20), True)] == [True, False, False, False]
    assert [type(form) for _, form in read_forms(f"{10**20 - 1} {10**20}")] == [int, Other]
