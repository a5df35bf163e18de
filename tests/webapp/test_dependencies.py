"""Calls go where the imports say: nothing replaces another object's function, and a write takes the expected way."""

import ast
import inspect
import sys
from collections.abc import Iterator
from pathlib import Path
from types import FrameType

import pytest
from flask import Flask

from engine.simulation import Simulation
from tests.support import ROOT
from tests.support.socket_client import socket_client
from webapp.app import create_app
from webapp.classroom.registry import Classes
from webapp.settings import ServerSettings

# The only exception: these attributes of Engine.IO and eventlet have no interface.
LIBRARY_PATCHES = {
    "server/transport/eventlet_backend.py: RFC6455WebSocket._apply_mask",
    "server/transport/eventlet_backend.py: websocket.Message",
}


def last_name(node: ast.AST) -> str:
    return getattr(node, "attr", "") or getattr(node, "id", "") or getattr(node, "arg", "")


def function_names(nodes: list[ast.AST]) -> tuple[set[str], set[str]]:
    """Return the names that are annotated as functions somewhere, and those that never stand for data."""
    typed = [(last_name(node.target), node.annotation, node.value) for node in nodes if isinstance(node, ast.AnnAssign)]
    typed += [(node.arg, node.annotation, None) for node in nodes if isinstance(node, ast.arg) and node.annotation]
    aliases = {name for name, _, value in typed if value and ast.unparse(value).startswith("Callable[")}
    annotated, data = set(), set()
    for name, annotation, _ in typed:
        is_function = ast.unparse(annotation).partition("[")[0] in {"Callable", "Listeners", *aliases}
        (annotated if is_function else data).add(name)
    defined = {name for name, _ in inspect.getmembers(Flask, inspect.isfunction)}
    for node in nodes:
        if isinstance(node, ast.FunctionDef | ast.ClassDef):
            (data if "property" in map(last_name, node.decorator_list) else defined).add(node.name)
    return annotated, (annotated | defined) - data


def replaced_functions(folder: Path) -> Iterator[str]:
    """Yield each assignment of or to a function, unless it's to an attribute of ``self``, and each ``setattr``."""
    files = {file.relative_to(folder): list(ast.walk(ast.parse(file.read_text()))) for file in folder.rglob("*.py")}
    annotated, functions = function_names([node for nodes in files.values() for node in nodes])
    for file, node in ((file, node) for file, nodes in files.items() for node in nodes):
        if isinstance(node, ast.Call) and last_name(node.func) == "setattr":
            yield f"{file}: {ast.unparse(node)}"
        elif isinstance(node, ast.Assign | ast.AnnAssign) and (value := node.value):
            is_wrapped = isinstance(value, ast.Call) and last_name(value.func) in ("partial", "staticmethod")
            is_function = is_wrapped or isinstance(value, ast.Lambda) or last_name(value) in functions
            # Some names, such as ``turn``, also stand for data. Then it depends on whether the value can be a method.
            slots = functions | annotated if isinstance(value, ast.Attribute) else functions
            for target in ast.walk(node):
                is_set = isinstance(target, ast.Attribute) and isinstance(target.ctx, ast.Store)
                if is_set and ast.unparse(target.value) != "self" and (is_function or target.attr in slots):
                    yield f"{file}: {ast.unparse(target)}"


def test_nothing_assigns_to_another_objects_function() -> None:
    assert set(replaced_functions(ROOT / "webapp")) == LIBRARY_PATCHES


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
