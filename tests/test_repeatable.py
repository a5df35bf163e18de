"""`make test` gives the same result each time, in any order, and on any number of cores."""

import importlib
import random
import secrets
from pathlib import Path

import pytest
from hypothesis import given, seed, settings
from hypothesis import strategies as st


def examples() -> list[str]:
    tried: list[str] = []

    @seed(1)
    @settings(max_examples=10)
    @given(st.lists(st.text(), min_size=30))
    def record(texts: list[str]) -> None:
        tried.extend(texts)

    record()
    return tried


def test_examples_do_not_depend_on_what_other_tests_have_imported(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    before = examples()
    (tmp_path / "imported_late.py").write_text(f"WORDS = {[f'word {number}' for number in range(500)]}")
    monkeypatch.syspath_prepend(tmp_path)
    importlib.import_module("imported_late")
    assert examples() == before


def test_the_seeds_of_new_rooms_and_questions_depend_only_on_the_test(request: pytest.FixtureRequest) -> None:
    assert secrets.randbits(53) == random.Random(request.node.nodeid).getrandbits(53)
