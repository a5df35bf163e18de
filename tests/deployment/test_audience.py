"""With two workers, PostgreSQL, and Redis, viewers of a class can use a worker that doesn't run the class."""

import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest
from sqlalchemy import text

from tests.support.classroom import new_class
from tests.support.deployment.line import Line
from tests.support.server import UNLIMITED, Server
from tests.support.services import Postgres, Redis
from webapp.settings import ServerSettings
from webapp.store.opening import open_database

pytestmark = pytest.mark.deploy

WITHIN_S = 120.0


class RelayedSite:
    def __init__(self, folder: Path, stack: ExitStack) -> None:
        self.postgres = stack.enter_context(Postgres(folder / "postgres"))
        self.redis = stack.enter_context(Redis(folder / "redis"))
        shared = UNLIMITED | {"DATABASE_URL": self.postgres.url, "REDIS_URL": self.redis.url}
        self.a, self.b = (
            stack.enter_context(Server(folder / sign, **shared, QUORUMSCOPE_WORKER=sign)) for sign in "ab"
        )

    def owners(self) -> set[tuple[str, str | None]]:
        database = open_database(ServerSettings(database_url=self.postgres.url))
        try:
            with database.connect() as connection:
                found = connection.execute(text("SELECT id, owner FROM rooms UNION SELECT id, owner FROM classes"))
                return {(row.id, row.owner) for row in found}
        finally:
            database.close()


class Reached:
    """A worker without its proxy."""

    trust = None

    def __init__(self, server: Server) -> None:
        self.address = server.address


class Person:
    """A connection in a class, with the latest messages and all frames. Frames must have no gaps."""

    def __init__(self, server: Server, at: str, token: str) -> None:
        self.latest: dict[str, Any] = {}
        self.frames: list[dict[str, Any]] = []
        self.gaps = 0
        self.line = Line(Reached(server), at, self.hear)
        self.entered = self.line.ask("enter", {"token": token})

    def hear(self, event: str, value: dict[str, Any]) -> None:
        self.latest[event] = value
        if event == "frame":
            before = self.frames[-1] if self.frames else None
            follows = before and before["epoch"] == value["epoch"] and before["number"] + 1 == value["number"]
            self.gaps += not value["is_keyframe"] and not follows
            self.frames.append(value)
        elif event == "request_seen":
            last = self.frames[-1]
            self.line.emit("seen", {"epoch": last["epoch"], "number": last["number"]})

    @property
    def stands(self) -> tuple[str, str, int] | None:
        """The last frame's room, epoch, and number."""
        last = self.frames[-1] if self.frames else None
        return last and (last["room"], last["epoch"], last["number"])


def until(people: list[Person], holds: Callable[[], object]) -> None:
    deadline = time.monotonic() + WITHIN_S
    while not holds():
        assert time.monotonic() < deadline, [(person.latest, len(person.frames)) for person in people]
        for person in people:
            person.line.listen(0.01)


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RelayedSite]:
    with ExitStack() as stack:
        site = RelayedSite(tmp_path_factory.mktemp("audience"), stack)
        yield site
        for server in (site.a, site.b):
            assert server.is_running
            assert "Traceback" not in server.errors, server.errors


def test_viewers_can_watch_from_another_worker(site: RelayedSite) -> None:
    made = new_class(site.a)
    class_id = made.id
    assert class_id[0] == "a"
    made.go_live()
    teacher = Person(site.a, class_id, made.token)
    stage = teacher.latest["class"]["stage"]

    def command(fields: dict[str, Any]) -> dict[str, Any]:
        return teacher.line.ask("command", {"command": fields})

    def in_class(fields: dict[str, Any]) -> dict[str, Any]:
        return teacher.line.ask("class", {"command": fields})

    assert teacher.line.ask("join", {"room": stage})["accepted"]
    token = made.projector
    viewers = [Person(site.b, "", token) for _ in range(3)]
    people = [teacher, *viewers]

    def all_stand_with_the_teacher() -> bool:
        return all(viewer.stands == teacher.stands for viewer in viewers)

    # They see the current state: the class, their role, and the class cluster.
    assert {viewer.entered["role"] for viewer in viewers} == {"viewer"}
    until(people, lambda: all(viewer.frames for viewer in viewers))
    assert all(viewer.frames[0]["is_keyframe"] and viewer.latest["own_view"]["role"] == "viewer" for viewer in viewers)
    joined = [viewer.line.ask("join", {"room": stage}) for viewer in viewers]
    assert {(answer["room"], answer["scenario"]) for answer in joined} == {(stage, "five-nodes")}
    owners = site.owners()
    assert (stage, None) not in owners

    # Everyone gets all changes of the cluster and the class, without gaps.
    for value in ("x", "y", "z"):
        assert command({"type": "write", "client": "A", "key": "k", "value": value})["accepted"]
    assert in_class({"type": "share_view", "key": "k"})["accepted"]
    assert in_class({"type": "rename_class", "title": "Monday"})["accepted"]
    until(
        people,
        lambda: all(
            person.latest["class"]["title"] == "Monday" and "teacher_view" in person.latest for person in people
        ),
    )
    until(people, all_stand_with_the_teacher)
    assert sum(viewer.gaps for viewer in viewers) == 0
    refused = viewers[0].line.ask("command", {"command": {"type": "write", "client": "A", "key": "k", "value": "w"}})
    assert refused["error"]["code"] == "viewers_cannot_act"
    assert viewers[0].line.ask("peek", {"room": stage})["error"]["code"] == "wrong_worker"

    other = teacher.line.ask("open", {"seed": 1})["room"]
    until(people, lambda: all(person.latest["class"]["stage"] == other for person in people))
    assert all(viewer.line.ask("join", {"room": other})["accepted"] for viewer in viewers)
    until(people, lambda: all(viewer.frames[-1]["room"] == other for viewer in viewers))
    assert viewers[0].line.ask("join", {"room": stage})["error"]["code"] == "not_your_room"
    assert command({"type": "write", "client": "A", "key": "k", "value": "x"})["accepted"]
    until(people, lambda: teacher.frames[-1]["seq"] == 1 and all_stand_with_the_teacher())

    # After a short failure of Redis, they get a keyframe with what they missed.
    before = [len(viewer.frames) for viewer in viewers]
    site.redis.restart()
    assert in_class({"type": "rename_class", "title": "Tuesday"})["accepted"]
    until(people, lambda: all(viewer.latest["class"]["title"] == "Tuesday" for viewer in viewers))
    until(people, lambda: all(len(viewer.frames) > n for viewer, n in zip(viewers, before, strict=True)))
    until(people, all_stand_with_the_teacher)
    assert not any("reconnect" in viewer.latest for viewer in viewers)

    # Worker b owns nothing.
    mine = dict(owners)[class_id]
    assert {owner for _, owner in site.owners() if owner} == {mine}

    # This ends the teacher's own connection to the class, too.
    new_token = made.do("replace_link")["token"]
    assert teacher.line.ask("enter", {"token": new_token})["accepted"]
    assert teacher.line.ask("join", {"room": other})["accepted"]
    until(people, lambda: all("access_ended" in viewer.latest for viewer in viewers))
    assert {viewer.latest["access_ended"]["code"] for viewer in viewers} == {"revoked"}
    ended = [len(viewer.frames) for viewer in viewers]
    assert command({"type": "write", "client": "A", "key": "k", "value": "y"})["accepted"]
    until(people, lambda: teacher.frames[-1]["seq"] == 2)
    assert viewers[0].line.ask("enter", {"token": token})["error"]["code"] == "revoked"
    assert [len(viewer.frames) for viewer in viewers] == ended
    for person in people:
        person.line.close()


@pytest.mark.long
def test_if_the_worker_of_the_class_is_down_its_viewers_move(site: RelayedSite) -> None:
    made = new_class(site.a)
    teacher = Person(site.a, made.id, made.token)
    token = made.projector
    viewer = Person(site.b, "", token)
    until([viewer], lambda: viewer.frames)
    site.a.kill()
    until([viewer], lambda: "reconnect" in viewer.latest)
    # The proxy uses this to route. If worker a doesn't answer, b takes over its classes.
    assert viewer.latest["reconnect"]["at"] == made.id
    back = Person(site.b, made.id, token)
    assert back.entered["role"] == "viewer"
    assert back.line.ask("join", {"room": back.latest["class"]["stage"]})["accepted"]
    assert back.frames[0]["is_keyframe"]
    site.a.start()
    for person in (teacher, viewer, back):
        person.line.close()
