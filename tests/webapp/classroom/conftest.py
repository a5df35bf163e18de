"""A server for each module, and people who connect to it."""

from collections.abc import Callable, Iterator

import pytest

from tests.support.classroom import Person
from tests.support.fixtures import server
from tests.support.server import Server

__all__ = ["person", "server"]


@pytest.fixture
def person(server: Server) -> Iterator[Callable[..., Person]]:
    """Connect people, and disconnect them at the end."""
    made: list[Person] = []

    def make(key: str | None = None) -> Person:
        made.append(Person(server, key))
        return made[-1]

    yield make
    for one in made:
        one.close()
