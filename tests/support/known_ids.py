"""Values for the paths of all endpoints."""

from collections.abc import Iterator
from contextlib import contextmanager

from tests.support.assignments import CHAPTER, QUESTION, Assigned
from tests.support.clients import Client
from tests.support.server import Server


@contextmanager
def known_ids(server: Server) -> Iterator[dict[str, str]]:
    """Provide IDs that exist, so that some requests find something, and the tokens of a teacher and a student."""
    own_class = Assigned(server, [{"kind": "question", "name": "newest_reply"}]).known
    own_class.go_live()
    with Client(server) as client:
        ids = {
            "member": "m1",
            "room": client.open(),
            "class_id": own_class.id,
            "code": own_class.code,
            "name": "five-masters",
        }
        tokens = {"teacher": own_class.token, "student": own_class.join("Anna")}
        yield ids | tokens | {"chapter": CHAPTER, "chapter_id": CHAPTER, "key": QUESTION, "lecture": "1", "number": "1"}
