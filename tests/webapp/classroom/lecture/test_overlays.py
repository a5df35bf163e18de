"""The content of a teacher's overlay reaches their class, and no one else."""

import json
from typing import Any

import pytest

from engine.model.commands import Crash
from engine.model.outcomes import Refused
from tests.support.classroom import CHART, call, new_class
from tests.support.http_client import fetch
from tests.support.school import SANDBOX, Hall
from tests.support.server import Server
from webapp.classroom.lecture.overlays import CONTENT_BYTES_MAX, EncodedContent


def lines_of(content: bytes) -> list[dict[str, Any]]:
    return [json.loads(line) for line in content.splitlines()]


@pytest.mark.server
def test_the_class_gets_the_latest_content_while_it_is_live(server: Server) -> None:
    known = new_class(server)
    student = known.join("Anna")
    assert known.call("POST", "overlays", {"content": CHART}).error["code"] == "not_live"
    known.go_live()
    assert known.call("POST", "overlays", {"content": CHART}, student).error["code"] == "teachers_only"
    assert known.call("POST", "overlays", {"content": CHART | {"reads": "<b>"}}).error["code"] == "invalid"

    first, latest = (known.ask("POST", "overlays", {"content": CHART | {"reads": reads}})["id"] for reads in (1, 2))
    for token in (student, known.projector):
        assert known.ask("GET", f"overlays/{latest}", token=token)["content"]["reads"] == 2
    assert known.call("GET", f"overlays/{first}", token=student).error["code"] == "unknown_overlay"
    assert known.call("GET", f"overlays/{latest}", token=new_class(server).token).error["code"] == "bad_token"

    point = [1 / 3] * 3
    curve = {"curve": [point] * (CONTENT_BYTES_MAX // 55), "t_visibility_ms": 1, "read_ms": 1, "write_ms": 1}
    too_large = CHART | {"curve": curve}
    assert known.call("POST", "overlays", {"content": too_large}).error["code"] == "large_overlay"
    assert "content" in known.ask("GET", f"overlays/{latest}")
    known.do("end_live")
    assert known.call("GET", f"overlays/{latest}", token=student).error["code"] == "unknown_overlay"


@pytest.mark.server
@pytest.mark.slow
def test_show_me_arrives_as_the_teachers_page_got_it(server: Server) -> None:
    nodes = 5
    known = new_class(server)
    known.go_live()
    quorums = {"n": nodes, "w": nodes // 2 + 1, "r": nodes // 2 + 1}
    query = "&".join(f"{name}={size}" for name, size in quorums.items())
    rows = json.loads(call(server, "GET", f"guarantees?{query}").content)["rows"]
    row = next(row for row in rows if row["guarantee"] == "monotonic_reads")
    found = lines_of(call(server, "GET", f"guarantees/counterexample?guarantee=monotonic_reads&{query}").content)[-1]

    def changes_of(run: dict[str, Any]) -> list[Any]:
        history = lines_of(fetch(server, "history", run["packed"].encode()).content)
        return [change for line in history for change in line.get("changes", ())]

    changes = {"broken_changes": changes_of(found["broken"]), "fixed_changes": changes_of(found["fix"]["run"])}
    cluster = {"kind": "cluster", "nodes": nodes, "overlap": True, **quorums}
    content = {"kind": "show_me", "row": row, "cluster": cluster, "caveat": "", "demonstration": found, **changes}
    saved = known.ask("POST", "overlays", {"content": content})
    received = known.ask("GET", f"overlays/{saved['id']}")["content"]
    assert {name: received[name] for name in changes} == changes
    assert received["demonstration"]["broken"] == found["broken"]


def test_a_content_counts_as_the_classs_memory(hall: Hall) -> None:
    hall.teach(SANDBOX)
    classroom = hall.classes.read(hall.id)
    before = classroom.memory_bytes
    hall.classes.share_overlay(hall.teacher, EncodedContent("id", bytes(500_000)))
    assert classroom.memory_bytes == before + 500_000


def test_the_class_can_replay_a_branch_of_its_cluster_but_not_enter_it(hall: Hall) -> None:
    anna = hall.join("Anna")
    hall.teach(SANDBOX)
    branch = hall.site.sharing.fork(hall.state.lectures.stage, "teacher", 0, Crash("n1"))
    for access in (anna, hall.viewer):
        hall.classes.allow(access, "history", branch)
        for action, room in (("join", branch), ("download", branch), ("history", hall.site.rooms.open("ring", 1))):
            with pytest.raises(Refused, match="not_your_room"):
                hall.classes.allow(access, action, room)
