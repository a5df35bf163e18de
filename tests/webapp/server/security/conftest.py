"""A server with default settings, and one that knows its public address and is behind a proxy."""

from collections.abc import Iterator

import pytest

from tests.support.classroom import person
from tests.support.foreign_requests import SITE
from tests.support.server import Server

__all__ = ["person"]


@pytest.fixture(scope="package")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with Server(tmp_path_factory.mktemp("data")) as server:
        yield server
        assert server.stop() == 0
        assert "Traceback" not in server.errors, server.errors


@pytest.fixture(scope="package")
def known(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    """A server with a public https address, behind a proxy."""
    settings = {"QUORUMSCOPE_SITE": SITE, "QUORUMSCOPE_PROXIES": "1", "QUORUMSCOPE_CLASS_CREATORS": "everyone"}
    with Server(tmp_path_factory.mktemp("data"), **settings) as server:
        yield server
        assert server.stop() == 0
        assert "Traceback" not in server.errors, server.errors
