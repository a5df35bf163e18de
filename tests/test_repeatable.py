"""`make test` gives the same result each time, in any order, and on any number of cores."""

import importlib
import random
from pathlib import Path

import pytest
from hypothesis import given, seed, settings
from hypothesis import strategies as st

from tests.support.clients import Client
from tests.support.rooms import Site
from tests.support.server import Server
from tools.fork_server import CAN_FORK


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


def test_the_seed_of_a_new_room_depends_only_on_the_test(request: pytest.FixtureRequest, tmp_path: Path) -> None:
    rooms = Site(tmp_path).rooms
    room = rooms.open("five-masters", seed=None)
    assert rooms.row(room).seed == random.Random(request.node.nodeid).getrandbits(53)
    rooms.close()


@pytest.mark.skipif(not CAN_FORK, reason="servers only start from a fork on Linux")
def test_a_server_gives_each_new_room_the_same_seed(tmp_path: Path) -> None:
    with Server(tmp_path) as server, Client(server) as client:
        assert client.ask("open", {})["seed"] == client.ask("open", {})["seed"]
