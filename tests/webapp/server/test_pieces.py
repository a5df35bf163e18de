"""Files that are written in pieces are the same as those that are written whole."""

import io
import struct
import time
import zipfile
from types import SimpleNamespace

import pytest

from webapp.server import pieces
from webapp.server.pieces import json_pieces, lazy, zip_pieces


def test_lazy_lists_can_be_nested() -> None:
    value = {"a": 1, "b": lazy([{"c": lazy([])}, None, {}, {"d": 2}])}
    assert b"".join(json_pieces(value)) == b'{"a":1,"b":[{"c":[]},{"d":2}]}'


@pytest.mark.parametrize("count", [0, 3, 4, 5])
def test_a_zip_file_has_the_names_texts_and_times(monkeypatch: pytest.MonkeyPatch, count: int) -> None:
    now = time.struct_time((2031, 11, 23, 13, 47, 59, 0, 0, 0))
    monkeypatch.setattr(pieces, "time", SimpleNamespace(localtime=lambda: now))
    monkeypatch.setattr(pieces, "_RECORDS_AT_ONCE", 2)
    monkeypatch.setattr(pieces, "_FILES_MAX", 4)
    files = [(f"Zoë {number}.txt", "é" * number) for number in range(count)]
    content = b"".join(zip_pieces(files))

    with zipfile.ZipFile(io.BytesIO(content)) as archive:
        assert [(name, archive.read(name).decode()) for name in archive.namelist()] == files
        for entry in archive.infolist():
            assert entry.date_time == (2031, 11, 23, 13, 47, 58)
            assert (entry.create_system, entry.create_version, entry.external_attr >> 16) == (3, 20, 0o100600)
        # Python's reader doesn't need these fields, but others do.
        assert struct.unpack("<2H4xI2x", content[-14:]) == (min(count, 4), min(count, 4), archive.start_dir)
    zip64_locator = b"PK\6\7" + struct.pack("<4xqI", content.find(b"PK\6\6"), 1)
    assert (zip64_locator in content) == (count >= 4)
