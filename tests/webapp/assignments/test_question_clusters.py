"""The cluster of each question in a lecture's summary, and its link."""

from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any

import msgspec
import pytest

from engine.model.changes import operations_in
from engine.model.commands import Crash, Read
from tests.support.assignments import now_ms
from tests.support.classroom import Class, Person, new_class
from tests.support.school import Hall, hall
from tests.support.server import Server
from webapp.assignments import lectures, question_clusters
from webapp.assignments.question_clusters import QuestionClusters
from webapp.classroom.model import commands, events
from webapp.classroom.model.chapters import BUILT_IN
from webapp.classroom.model.state import fold
from webapp.rooms.sharing import unchanged
from webapp.runs.replay import pack, stream, unpack
from webapp.runs.scenarios import row_of

__all__ = ["hall"]

pytestmark = pytest.mark.server

READ = {"type": "read", "client": "B", "key": "x"}
KINDS = [item.kind for item in BUILT_IN["replication"].items]
SANDBOX = commands.GoToItem("replication", KINDS.index("sandbox"))


def vote(known: Class, token: str, number: int) -> None:
    command = {"type": "vote", "number": number, "choice": 0}
    assert known.ask("POST", "commands", {"command": command}, token)["accepted"]


def cluster(known: Class, number: object, token: str | None = None) -> Any:
    return known.ask("GET", f"polls/{number}/cluster", token=token)


def down_in(still: dict[str, Any]) -> list[str]:
    return [change["id"] for change in still["changes"] if change["fields"].get("status") == "down"]


def outcomes_in(shared: dict[str, Any]) -> list[str]:
    return [operation.outcome for operation in operations_in(stream(*unpack(shared["packed"]))).values()]


def clusters_of(hall: Hall) -> QuestionClusters:
    return QuestionClusters(hall.site.rooms, unchanged, b"secret")


def test_a_student_gets_the_vote_and_then_its_replay_unless_the_class_votes_again(server: Server) -> None:
    known = new_class(server)
    known.go_live()
    ada, ben = known.join("Ada"), known.join("Ben")
    with Person(server, known.token) as teacher:
        teacher.join(teacher.view["stage"])
        teacher.do("crash", node="n4")
        known.do("ask_question", operation=READ)
        vote(known, ada, 1)
        assert cluster(known, 1, ada)["replay"] is None
        # The answer is shown before the cluster gets there.
        known.do("advance_question", phase="answered")
        teacher.do("crash", node="n5")

    found = cluster(known, 1, ada)
    assert (down_in(found["still"]), found["key"]) == (["n4"], "x")
    (read,) = (change["fields"] for change in found["still"]["changes"] if change["kind"] == "operation")
    assert read["outcome"] == "pending"
    assert outcomes_in(found["replay"]) == ["ok"]
    for number, token in ((1, ben), (0, None), (2, None), ("x", None)):
        assert cluster(known, number, token)["error"]["code"] == "unknown_poll"

    # In a copy, she could try what the class is voting on now.
    known.do("ask_question", operation={**READ, "client": "A"})
    vote(known, ada, 2)
    assert cluster(known, 1, ada)["replay"] is None
    known.do("advance_question", phase="closed")
    answers = known.ask("GET", "lectures/1/answers", token=ada)["questions"]
    assert [(answer["has_cluster"], answer["has_replay"]) for answer in answers] == [(True, True), (True, False)]
    assert cluster(known, 2, ada)["replay"] is None
    assert cluster(known, 2)["replay"] is not None


@pytest.mark.slow
def test_homework_keeps_its_cluster_secret_also_in_a_later_question(server: Server) -> None:
    known = new_class(server)
    ada = known.join("Ada")
    question = {"kind": "question", "packed": pack(row_of("five-nodes", 1, 0), []), "operation": READ}
    live, homework = (known.add_chapter(question) for _ in range(2))
    known.do("go_to_item", chapter=live, place=0)
    vote(known, ada, 1)
    known.do("advance_question", phase="answered")
    known.do("ask_question", text="Why?")
    vote(known, ada, 2)
    key = next(chapter["items"][0]["key"] for chapter in known.ask("GET")["chapters"] if chapter["id"] == homework)
    for due_ms, is_hidden in ((now_ms() + 3_600_000, True), (1, False)):
        known.do("assign", chapter=homework, due_ms=due_ms, extras=[key])
        for number in (1, 2):
            found = cluster(known, number, ada)
            assert (found["still"] is None, found["replay"] is None) == (is_hidden, is_hidden)


def test_erasing_a_student_reaches_a_cluster_that_was_already_shown(server: Server) -> None:
    known = new_class(server)
    known.go_live()
    known.do("set_mode", mode="together")
    with Person(server, known.join("Zelda")) as zelda:
        zelda.takes_place()
        zelda.do("write", client=zelda.own["client"], key="x", value="Hyrule")
    known.do("ask_question", text="Where?")
    assert "Hyrule" in str(cluster(known, 1))
    assert known.call("DELETE", "members/m1").status == 200
    assert "anon_" in str(cluster(known, 1)) and "Hyrule" not in str(cluster(known, 1))


def test_a_typed_question_keeps_the_cluster_from_before_its_answer(hall: Hall) -> None:
    hall.teach(SANDBOX)
    hall.submit(Crash("n1"))
    hall.teach(commands.AskQuestion(text="What if n2 crashes, too?"))
    # The clock hasn't moved, so only the log's length tells the two apart.
    hall.submit(Crash("n2"))
    hall.teach(commands.AdvanceQuestion("answered"))
    hall.restart()
    _, (voted, answered) = lectures.cluster_of(hall.classes.preload(hall.id).state, "1", None, 0)
    assert voted and answered and voted.at_us == answered.at_us
    stills = [msgspec.json.decode(clusters_of(hall).still(moment, 0)) for moment in (voted, answered)]
    assert list(map(down_in, stills)) == [["n1"], ["n1", "n2"]]


def test_a_prediction_has_the_room_in_which_the_class_voted(hall: Hall) -> None:
    hall.teach(commands.GoToItem("replication", 1, "guess"))
    poll = hall.state.live.poll
    assert poll and poll.voted_at and poll.voted_at.room == hall.state.lectures.stage
    voted, answered = (hall.site.rooms.open("five-nodes", 1, hall.id) for _ in range(2))
    hall.teach(commands.SetStage(voted))
    assert poll.voted_at is None
    hall.teach(commands.AdvanceQuestion("running"), commands.SetStage(answered), commands.AdvanceQuestion("answered"))
    _, moments = lectures.cluster_of(hall.state, "1", None, 0)
    assert [moment and moment.room for moment in moments] == [voted, answered]


def test_a_question_has_no_cluster_if_the_class_saw_none_or_its_log_is_older(hall: Hall) -> None:
    typed = commands.AskQuestion(text="Too fast?")
    hall.teach(commands.StartLive("replication"), typed)
    hall.teach(commands.GoToItem("replication", KINDS.index("be_the_node")), typed)
    hall.teach(commands.GoToItem(hall.save({"kind": "question", "title": "Too slow?"}), 0))
    hall.teach(commands.GoToItem("replication", KINDS.index("question")), SANDBOX, typed)
    has_cluster = [lectures.cluster_of(hall.state, str(number), None, 0)[1].still is not None for number in range(1, 6)]
    assert has_cluster == [False, False, False, True, True]

    older = fold([events.LiveChanged(True), events.QuestionAsked(("A", "B")), events.QuestionAdvanced("answered")])
    assert lectures.cluster_of(older, "1", None, 0)[1] == (None, None)


def test_a_room_that_is_gone_or_from_another_engine_has_no_cluster(hall: Hall) -> None:
    hall.site.rooms.create(msgspec.structs.replace(row_of("five-nodes", 1), id="older", engine_version=0))
    clusters = clusters_of(hall)
    for room in ("gone", "older"):
        moment = events.RoomMoment(room, 0, 0)
        assert bytes(clusters.still(moment, 0)) == bytes(clusters.link(moment, 0)) == b"null"


def test_a_whole_class_shares_one_replay(hall: Hall, monkeypatch: pytest.MonkeyPatch) -> None:
    replays = []
    replay_stored = question_clusters.replay_stored
    monkeypatch.setattr(question_clusters, "replay_stored", lambda *log: replays.append(log) or replay_stored(*log))
    hall.teach(SANDBOX, commands.AskQuestion(Read("B", "x")))
    moment = hall.state.lectures.polls[0].voted_at
    with ThreadPoolExecutor(8) as students:
        stills = set(map(bytes, students.map(partial(clusters_of(hall).still, moment), [0] * 50)))
    assert len(stills) == len(replays) == 1


def test_a_long_run_is_stored_once(hall: Hall, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("webapp.rooms.sharing.PACKED_WORK_MAX", -1)
    moment = events.RoomMoment(hall.state.lectures.stage, 0, 0)
    first, after_restart = (msgspec.json.decode(clusters_of(hall).link(moment, 0))["run"] for _ in range(2))
    assert first == after_restart
    assert hall.site.rooms.row(first).realm == hall.id
