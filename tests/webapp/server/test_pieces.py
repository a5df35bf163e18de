"""Files that are written in pieces are the same as those that are written whole."""

import io
import zipfile

import pytest

from webapp.server.pieces import json_pieces, lazy, zip_pieces


def test_lazy_lists_can_be_nested() -> None:
    value = {"a": 1, "b": lazy([{"c": lazy([])}, None, {}, {"d": 2}])}
    assert b"".join(json_pieces(value)) == b'{"a":1,"b":[{"c":[]},{"d":2}]}'


@pytest.mark.parametrize("count", [0, 3])
def test_a_zip_file_has_the_names_and_texts(count: int) -> None:
    files = [(f"李/Zoë {number}.txt", "é" * number) for number in range(count)]
    with zipfile.ZipFile(io.BytesIO(b"".join(zip_pieces(files)))) as archive:
        assert [(name, archive.read(name).decode()) for name in archive.namelist()] == files


def test_a_zip_file_sends_each_file_before_it_asks_for_the_next() -> None:
    files = iter([("first.py", ""), ("second.py", "")])
    assert b"first.py" in next(zip_pieces(files))
    assert list(files) == [("second.py", "")]


def test_other_tasks_can_run_while_a_zip_file_gets_its_directory() -> None:
    pauses = []
    list(zip_pieces([(f"{number}.py", "") for number in range(20)], lambda: pauses.append("pause")))
    assert len(pauses) >= 20
