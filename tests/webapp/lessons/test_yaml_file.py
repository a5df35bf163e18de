"""Experiment files use the core schema of YAML 1.2 and nothing else. Every error has a line."""

import math
from pathlib import Path
from typing import Any

import pytest

from webapp.lessons.experiment import LEVELS_MAX, BrokenLesson, Experiment, YamlFile, read_yaml
from webapp.lessons.lesson import SHIPPED


def load(text: str) -> Any:
    return YamlFile("22-mine.yaml", text).load()


def refused(text: str) -> tuple[int, str]:
    with pytest.raises(BrokenLesson) as caught:
        load(text)
    (problem,) = caught.value.problems
    assert "\n" not in problem.reason and len(problem.reason) < 200
    return problem.line, problem.reason


def nested(levels: int) -> str:
    return "[" * levels + "]" * levels


def doubled(times: int) -> str:
    """Return a list, followed by lists that contain the previous one twice."""
    lists = "\n".join(f"a{n}: &a{n} [*a{n - 1}, *a{n - 1}]" for n in range(1, times))
    return f"a0: &a0 [x]\n{lists}"


@pytest.mark.parametrize(
    ("words", "meaning"),
    [
        ("true, True, TRUE, false, False, FALSE", [True] * 3 + [False] * 3),
        ("off, on, yes, No, y, n, tRUE", ["off", "on", "yes", "No", "y", "n", "tRUE"]),
        ("~, null, Null, NULL, nULL, ''", [None] * 4 + ["nULL", ""]),
        ("0, 1, -1, +1, 010, 08, 0o17, 0x1F", [0, 1, -1, 1, 10, 8, 15, 31]),
        ("1_000, 0b11, -0o7, +0x1, 0o8, 0X1", ["1_000", "0b11", "-0o7", "+0x1", "0o8", "0X1"]),
        ("1:30, 190:20:30, 2001-01-01, 1.2.3", ["1:30", "190:20:30", "2001-01-01", "1.2.3"]),
        ("1., .5, -.5, +.5e1, 1e3, 12E-1", [1.0, 0.5, -0.5, 5.0, 1000.0, 1.2]),
        (".inf, -.Inf, +.INF", [math.inf, -math.inf, math.inf]),
        ("inf, nan, -.nan, ., 1e, =, <<", ["inf", "nan", "-.nan", ".", "1e", "=", "<<"]),
        ("'12', \"true\", !!str 12, !!int '12', !!float 1", ["12", "true", "12", 12, 1.0]),
    ],
)
def test_scalars_follow_the_core_schema(words: str, meaning: list[Any]) -> None:
    # Compare as text, because 1 == 1.0 == True.
    assert repr(load(f"[{words}]")) == repr(meaning)


def test_nan_is_a_number() -> None:
    assert all(math.isnan(value) for value in load("[.nan, .NaN, .NAN]"))


@pytest.mark.parametrize(
    ("text", "data"),
    [
        ("", None),
        ("# nothing\n", None),
        ("---\n...\n", None),
        ("a:\nb: ~", {"a": None, "b": None}),
        ("\ufeffa: 1", {"a": 1}),
        ("a:\tx\t# said", {"a": "x"}),
        ("%YAML 1.2\n---\na: off", {"a": "off"}),
        ("a: &x {b: 1}\nc: {<<: *x}", {"a": {"b": 1}, "c": {"<<": {"b": 1}}}),
        ("1: x\n2.5: y\nnull: z", {1: "x", 2.5: "y", None: "z"}),
        ("a: '\U0001f600 é'\nb: \"\\u2028\"", {"a": "\U0001f600 é", "b": "\u2028"}),
        ('{"a":1, b: http://x/?y}', {"a": 1, "b": "http://x/?y"}),
    ],
)
def test_a_file_is_read(text: str, data: Any) -> None:
    assert load(text) == data


@pytest.mark.parametrize(
    ("text", "line", "reason"),
    [
        ("a: 1\nb: 2\na: 3", 3, 'found duplicate key "a"'),
        ("a:\n  b: 1\n  'b': 2", 3, 'found duplicate key "b"'),
        ("true: 1\n1: 2", 2, 'found duplicate key "1"'),
        ("a: 1\n? [x]\n: 2", 2, "found a sequence as a key"),
        ("a: 1\n? {x: y}\n: 2", 2, "found a mapping as a key"),
        ("a: 1\nb: !!python/object/apply:os.system [id]", 2, "a sequence can't have the tag"),
        ("a: 1\nb: !mine x", 2, "a scalar can't have the tag '!mine'"),
        ("a: 1\nb: !!binary aGk=", 2, "a scalar can't have the tag"),
        ("a: 1\nb: !!set {x}", 2, "a mapping can't have the tag"),
        ("a: 1\nb: !!seq {x: 1}", 2, "a mapping can't have the tag"),
        ("a: 1\nb: !!int [1]", 2, "a sequence can't have the tag"),
        ("a: 1\nb: !" + "x" * 500 + " 1", 2, "a scalar can't have the tag"),
        ("a: 1\nb: !!int x", 2, "found 'x', which isn't a valid int"),
        ("a: 1\nb: !!bool yes", 2, "found 'yes', which isn't a valid bool"),
        ("a: 1\nb: " + "9" * 5_000, 2, "too long"),
        ("a: 1\nb: [1,\n2\n", 4, "while parsing a flow sequence (line 2), did not find expected ',' or ']'"),
        ("a: 1\nb: {", 2, "did not find expected node content"),
        ("a: 1\nb: c: d", 2, "mapping values are not allowed"),
        ("a:\n\tb: 1", 2, "cannot start any token"),
        ("a: 1\nb: *x", 2, "undefined alias"),
        ("a: 1\n---\nb: 2", 2, "but found another document"),
        ("%YAML 2.0\n---\na: 1", 1, "incompatible"),
        ("é: 1\nb: x\x00y", 2, "found the character U+0000"),
        ("é: 1\nb: x\x07y", 2, "found the character U+0007"),
        ("a: x\u2028y\nb: [", 1, "found the character U+2028"),
        ("a: 1\nb: \ud800", 2, "found the character U+D800"),
    ],
)
def test_every_error_has_a_line(text: str, line: int, reason: str) -> None:
    found, message = refused(text)
    assert (found, reason in message) == (line, True), message


@pytest.mark.parametrize("part", ["[", "[\n", "{a: ", "- ", "? ", "{? "])
def test_deep_nesting_is_refused(part: str) -> None:
    assert "nesting" in (reason := refused(part * 100_000)[1]) or "levels" in reason


def test_nesting_is_limited() -> None:
    assert load(nested(LEVELS_MAX))
    assert refused("\n" + nested(LEVELS_MAX + 1)) == (2, f"found more than {LEVELS_MAX} levels")
    # Lists that have ended don't count.
    assert len(load("\n".join(f"- {nested(LEVELS_MAX - 1)}" for _ in range(3)))) == 3


@pytest.mark.parametrize("text", ["a: 1\nb: &x [*x]", "a: 1\nb: &x {c: *x}"])
def test_an_alias_cannot_contain_itself(text: str) -> None:
    assert refused(text) == (2, f"found more than {LEVELS_MAX} levels")


def test_nested_aliases_cannot_expand_to_many_values() -> None:
    assert load(doubled(3))["a2"] == [[["x"], ["x"]], [["x"], ["x"]]]
    assert "values" in refused(doubled(60))[1]


def test_an_alias_is_a_copy() -> None:
    data = load("a: &x [1]\nb: *x")
    data["a"].append(2)
    assert data["b"] == [1]


@pytest.mark.parametrize(
    ("content", "line"),
    [
        (b"", 1),
        (b"seed: 1\nseed: 2\n", 2),
        (b"seed: 1\n\nsteps: \xff\n", 3),
        (b"seed: 1\nsteps: \x00\n", 2),
        ("seed: 1".encode("utf-16"), 1),
        (b"[" * 100_000, 1),
        (b"seed: 1\r\nsteps: &x [*x]\r\n", 2),
        (b"seed: 1\n1: 2\n", 1),
        (b"seed: 1\n<<: {speed: 1}\n", 2),
    ],
)
def test_an_invalid_file_is_a_broken_lesson(tmp_path: Path, content: bytes, line: int) -> None:
    (tmp_path / "22-mine.yaml").write_bytes(content)
    with pytest.raises(BrokenLesson) as caught:
        read_yaml(tmp_path / "22-mine.yaml", Experiment)
    (problem,) = caught.value.problems
    assert (problem.file, problem.line) == ("22-mine.yaml", line), problem


@pytest.mark.slow
def test_every_built_in_experiment_is_valid() -> None:
    files = sorted(SHIPPED.glob("*.yaml"))
    assert len(files) > 10
    for file in files:
        _, yaml = read_yaml(file, Experiment)
        stands = file.read_text().splitlines()
        assert stands[yaml.problem("$.steps[1]", "").line - 1].startswith("  - "), file
        assert stands[yaml.problem("$.steps", "").line - 1] == "steps:", file
