"""Calls go where the imports say: a write takes the expected way."""

import inspect
import sys
from pathlib import Path
from types import FrameType

import pytest

from engine.simulation import Simulation
from tests.support import ROOT
from tests.support.socket_client import socket_client
from webapp.app import create_app
from webapp.classroom.registry import Classes
from webapp.settings import ServerSettings


@pytest.mark.parametrize("package", ["runs", "rooms", "player", "guarantees"])
def test_rooms_do_not_know_that_classes_exist(package: str) -> None:
    for file in (ROOT / "webapp" / package).rglob("*.py"):
        assert not [word for word in ("class_id", "classroom") if word in file.read_text().lower()], file


@pytest.mark.parametrize("in_class", [False, True], ids=["sandbox", "class"])
def test_the_call_stack_of_a_write(tmp_path: Path, in_class: bool) -> None:
    """docs/contribute/guide.md shows the same way. With ``-s``, this prints it."""
    _, site = create_app(ServerSettings(data_dir=tmp_path), "threading")
    line = socket_client(site)
    if in_class:
        assert line.emit("enter", {"token": site[Classes].create("Quorums")[1]}, callback=True)["role"]
    assert line.emit("open", {}, callback=True)["accepted"]
    touched: set[str] = set()
    stack: list[tuple[str, str]] = []

    def record(frame: FrameType, _event: str, _argument: object) -> None:
        touched.add(frame.f_code.co_filename.removeprefix(f"{ROOT}/"))
        if frame.f_code is Simulation.apply.__code__ and not stack:
            calls = [
                (call.filename.removeprefix(f"{ROOT}/"), call.function) for call in inspect.getouterframes(frame, 0)
            ]
            stack.extend(call for call in reversed(calls) if call[0].startswith(("webapp/", "engine/")))

    write = {"command": {"type": "write", "client": "A", "key": "x", "value": "pear"}}
    sys.setprofile(record)
    try:
        assert line.emit("command", write, callback=True)["accepted"]
    finally:
        sys.setprofile(None)
        site.close()
    print("", *(f"{file} {function}" for file, function in stack), sep="\n")
    assert list(dict.fromkeys(file for file, _ in stack)) == [
        "webapp/server/transport/sockets.py",
        *(["webapp/classroom/policy.py"] if in_class else []),
        *(f"webapp/rooms/{name}.py" for name in ("sockets", "requests", "registry", "room")),
        "webapp/runs/run.py",
        "engine/simulation.py",
    ]
    assert any(file.startswith("webapp/classroom/") for file in touched) == in_class
