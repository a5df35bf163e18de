"""A server for each module, and people who connect to it."""

from tests.support.classroom import person
from tests.support.fixtures import server

__all__ = ["person", "server"]
