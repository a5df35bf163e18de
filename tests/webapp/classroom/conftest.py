"""One server for all modules, people who connect to it, and a class without a server."""

from collections.abc import Iterator

import pytest

from tests.support.classroom import person
from tests.support.fixtures import serve
from tests.support.school import hall
from tests.support.server import UNLIMITED, Server

__all__ = ["hall", "person"]


@pytest.fixture(scope="package")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    """Its tests send more requests than the rate limits allow."""
    yield from serve(tmp_path_factory.mktemp("data"), **UNLIMITED)
