"""Compare a large result with the one that's recorded next to its test, so that a change shows up in a diff."""

import os
import re
import zlib
from collections.abc import Iterator
from pathlib import Path

from msgspec import Struct, structs

from engine.model.changes import Change
from engine.model.sentence import Sentence

_WIDTH = 160


def assert_recorded(test_file: str, name: str, result: object) -> None:
    test = Path(test_file)
    file = test.parent / "recorded" / test.stem.removeprefix("test_") / (re.sub(r"\W+", "-", name.lower()) + ".txt")
    text = result if isinstance(result, str) else "\n".join(_outline(_plain(result)))
    if os.environ.get("TEST_RECORD"):
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(f"{text}\n", encoding="utf-8", newline="\n")
    assert f"{text}\n" == file.read_text(encoding="utf-8"), "If that's intended, run this test with TEST_RECORD=1."


def checksum(result: object) -> str:
    """Stand in for a result that's much like one that is recorded in full."""
    return f"{zlib.crc32(_one_line(_plain(result)).encode()):08x}"


def _plain(value: object) -> object:
    """Leave out empty fields, and what has other tests: the words of sentences, and the engine's changes."""
    match value:
        case Sentence():
            return " ".join([value.code, *(f"{name}={fact}" for name, fact in value.facts.items()), *value.nodes])
        case [Change(), *_]:
            return f"changes from {value[0].at_us} to {value[-1].at_us} us"
        case Struct():
            fields = {"type": value.__struct_config__.tag} | structs.asdict(value)
            return {name: _plain(field) for name, field in fields.items() if field}
        case dict():
            return {name: _plain(item) for name, item in value.items()}
        case list() | tuple():
            return [_plain(item) for item in value]
    return value


def _one_line(value: object) -> str:
    if isinstance(value, dict):
        return "{" + ", ".join(f"{name}: {_one_line(item)}" for name, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + "; ".join(map(_one_line, value)) + "]"
    return str(value).replace("\n", r"\n")


def _outline(value: dict | list, indent: str = "") -> Iterator[str]:
    for name, item in value.items() if isinstance(value, dict) else enumerate(value, 1):
        line = f"{indent}{name}: {_one_line(item)}"
        if len(line) > _WIDTH and isinstance(item, dict | list):
            yield f"{indent}{name}:"
            yield from _outline(item, f"{indent}  ")
        else:
            yield line.rstrip()
