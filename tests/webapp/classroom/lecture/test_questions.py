"""Live questions: the right answer is what the class cluster then does, and no one learns it early."""

import itertools
import random
from collections.abc import Callable
from contextlib import suppress

import msgspec
import pytest

from engine import SCENARIOS
from engine.model import commands as e
from engine.model.changes import ClientState, MessageState, NodeState, OperationState, operations_in
from engine.model.datatypes import items_of
from engine.model.operations import TOMBSTONE
from engine.model.outcomes import Refused
from tests.support.classroom import Person, call, code_of, new_class
from tests.support.school import SANDBOX, Hall
from tests.support.seeds import IS_FUZZING, each_seed
from tests.support.server import Server
from webapp.assignments.hand_ins import ChoiceProof
from webapp.classroom.model import commands as c
from webapp.classroom.model.events import Mode
from webapp.classroom.people.permissions import TABLE
from webapp.course.decisions import Decision
from webapp.course.question_kinds import KINDS, draw
from webapp.lessons.question import DEPENDS, RESULTS, FinishedRun, NextOperation
from webapp.runs.commands import SPEED_MAX, SPEED_MIN, Compare, Pause, RoomCommand, RunClock, SetSpeed, Step
from webapp.runs.replay import pack
from webapp.static_site.browser.host import routes
from webapp.store.log_store import StoreFailed

READ = c.AskQuestion(e.Read("B", "x"))
RUN_IT = c.AdvanceQuestion("running")


def watch(hall: Hall) -> None:
    """A clock only runs while someone watches."""
    hall.classes.arrive(hall.teacher, "teacher")
    hall.site.rooms.join(hall.state.lectures.stage, lambda _: None)


def wait_for_answer(hall: Hall, step_s: float = 0.3) -> str:
    """Return the choice that the class sees as the right one."""
    watch(hall)
    for _ in range(500):
        if (poll := hall.sees(hall.viewer).poll).phase == "answered":
            return poll.choices[poll.tally.right]
        hall.wait(step_s)
    pytest.fail("the answer was never shown")


def operations(hall: Hall) -> dict[str, OperationState]:
    return operations_in(hall.run.first.present())


def random_operation(rng: random.Random, client: str) -> NextOperation:
    value = f"v{rng.randrange(100)}"
    usual = [e.Read(client, "x"), e.Read(client, "x"), e.Write(client, "x", value)] * 2
    return rng.choice([*usual, e.Increment(client, "k"), e.Read(client, "k"), e.AddItem(client, "s", value)])


def stir(hall: Hall, rng: random.Random) -> list[str]:
    """Send random commands to the class cluster, and return its clients."""
    present = hall.run.first.present()
    nodes, clients = (
        [change.id for change in present if isinstance(change.fields, kind)] for kind in (NodeState, ClientState)
    )
    for _ in range(rng.randrange(4, 16)):
        node, other, client = rng.choice(nodes), rng.choice(nodes), rng.choice(clients)
        faults: list[RoomCommand] = [
            e.Crash(node), e.Restart(node), e.Freeze(node), e.Slow(node, 5), e.Gossip(), e.Workload(300),
            e.Link(client, node, loss=0.5, duplicate=0.3, reorder=0.3), e.Partition(((node, client), (other,))),
            e.Configure(w=1, r=1), e.Configure(gossip_every_us=3_000), Compare(e.Configure(timeout_us=9_000)),
            Pause(), RunClock(), Step(),
        ]  # fmt: skip
        with suppress(Refused):
            hall.submit(rng.choice(faults) if rng.random() < 0.5 else random_operation(rng, client))
        hall.wait(rng.random() * 3)
    return clients


SOME_SCENARIOS = ["five-nodes", "coordinator", "one-leader", "siblings", "cart-siblings", "partition", "just-misses"]


@pytest.mark.slow
@each_seed(1, fuzz=1)
def test_the_right_answer_is_what_the_class_cluster_does(hall: Hall, seed: int) -> None:
    rng, seen = random.Random(seed), list[str]()
    names = SCENARIOS if IS_FUZZING else SOME_SCENARIOS
    for name in names:
        hall.teach(c.StartLive(room=hall.site.rooms.open(name, rng.randrange(1000))))
        watch(hall)
        operation = random_operation(rng, rng.choice(stir(hall, rng)))
        if name == "just-misses":
            # Random faults rarely make an operation fail for sure.
            operation = e.Read(operation.client, "x")
            for node in ("n1", "n2", "n3", "n4", "n5"):
                with suppress(Refused):
                    hall.submit(e.Crash(node))
        try:
            hall.teach(c.AskQuestion(operation))
        except Refused:
            assert hall.state.live.poll is None
            hall.site.rooms.leave(hall.state.lectures.stage)
            continue
        earlier = operations(hall)
        asked = next(name for name in reversed(earlier) if earlier[name].client == operation.client)
        hall.wait(5)
        assert operations(hall)[asked].outcome == "pending", name
        for command in (c.AdvanceQuestion("voting_again"), RUN_IT):
            if rng.random() < 0.15:
                hall.restart()
            hall.teach(command)
        assert operations(hall).keys() <= earlier.keys()
        hall.submit(SetSpeed(0.02))
        shown = wait_for_answer(hall)
        frames = (frame for frame in hall.site.frames if frame.room == hall.state.lectures.stage)
        done = operations_in([change for frame in frames for change in frame.changes])[asked]
        if shown == DEPENDS:
            assert len(hall.sees(hall.viewer).poll.possible) > 1 and done.outcome != "pending", name
        elif done.type != "read":
            assert shown == done.outcome, name
        elif done.outcome != "ok":
            assert shown == "fail" and done.outcome != "pending", name
        elif len(done.siblings) > 1:
            assert {*items_of(shown)} == {sibling.value for sibling in done.siblings}, name
        else:
            assert shown == ("nothing" if done.value in (None, TOMBSTONE) else done.value), name
        seen.append(shown)
        hall.submit(Pause())
    assert IS_FUZZING or len(seen) > len(names) // 2
    assert {"ok", "fail", "nothing"} < {*seen}


@pytest.mark.slow
@each_seed(1, fuzz=1)
@pytest.mark.parametrize("kind", KINDS if IS_FUZZING else list(KINDS)[::4])
def test_the_class_cluster_shows_the_answer_to_a_question_of_the_course(
    hall: Hall, monkeypatch: pytest.MonkeyPatch, kind: str, seed: int
) -> None:
    monkeypatch.setattr("secrets.randbits", lambda _: seed)
    hall.teach(c.GoToItem(hall.save({"kind": "question", "name": kind}), 0))
    watch(hall)
    hall.wait(10)
    card = hall.sees(hall.viewer).poll.card
    assert hall.run.now_us == card.at_us
    hall.restart()
    hall.site.rooms.join(hall.state.lectures.stage, hall.site.frames.append)
    hall.teach(RUN_IT)
    shown = wait_for_answer(hall, 1.0)
    assert hall.site.wall_s < 30

    # Judge what the room has shown so far, instead of a run to the end.
    played = FinishedRun.__new__(FinishedRun)
    played.changes = [change for frame in hall.site.frames for change in frame.changes]
    played.operations = list(operations_in(played.changes).values())
    played.last, played.start = played.operations[-1], hall.run
    question = draw(kind, seed)
    if isinstance(question, Decision):
        right = question.right
        assert (shown, played.stored()) == (right.name, right.run.stored())
        assert [(one.outcome, one.value) for one in played.operations] == [
            (one.outcome, one.value) for one in right.run.operations
        ]
    else:
        assert shown == str(RESULTS[question.question.asks](played, card.asks.facts["subject"]))


def test_students_cannot_look_up_a_question_by_a_number_that_they_know(hall: Hall) -> None:
    chapter, found = hall.save({"kind": "question", "name": "newest_reply"}), 0
    for _ in range(5):
        hall.teach(c.GoToItem(chapter, 0))
        view = hall.sees(hall.viewer)
        guess = draw("newest_reply", view.item.started - 1).card
        found += (guess.past, guess.then) == (view.poll.card.past, view.poll.card.then)
    assert found < 5


@pytest.mark.parametrize("speed", [SPEED_MIN, SPEED_MAX])
def test_the_answer_comes_at_any_speed(hall: Hall, speed: float) -> None:
    hall.teach(SANDBOX)
    hall.submit(SetSpeed(speed))
    hall.teach(c.AskQuestion(e.Write("A", "x", "pear")), RUN_IT)
    assert wait_for_answer(hall, 5) == "ok"


def test_a_prepared_question_has_the_same_answer_live_and_in_an_assignment(hall: Hall) -> None:
    hall.teach(SANDBOX)
    hall.submit(e.Crash("n1"), e.Crash("n2"), e.Crash("n3"))
    item = {"kind": "question", "title": "Well?", "packed": pack(*hall.site.rooms.log(hall.state.lectures.stage))}
    chapter = hall.save(item | {"operation": e.Read("B", "x")})
    hall.teach(c.Assign(chapter, 2**41), c.GoToItem(chapter, 0), RUN_IT)
    posed, _ = hall.hand_ins.question(hall.join("Anna"), chapter, hall.sees(hall.viewer).item.key)
    assert wait_for_answer(hall, 5) == posed["answer"]["right"] == "fail"
    assert [operation.outcome for operation in operations(hall).values()] == ["fail"]


def test_a_race_depends_live_and_in_an_assignment(hall: Hall) -> None:
    hall.teach(SANDBOX)
    hall.submit(e.Configure(r=1), e.Write("A", "x", "pear"))
    item = {"kind": "question", "title": "Well?", "packed": pack(*hall.site.rooms.log(hall.state.lectures.stage))}
    chapter = hall.save(item | {"operation": e.Read("B", "x")})
    hall.teach(c.Assign(chapter, 2**41))
    (key,) = hall.state.coursework.assigned(chapter)
    hand_ins = [hall.hand_in(hall.join(choice), chapter, key, ChoiceProof(choice)) for choice in ("pear", DEPENDS)]
    assert [hand_in and hand_in.outcome for hand_in in hand_ins] == ["wrong", "solved"]

    hall.teach(c.GoToItem(chapter, 0))
    assert hall.sees(hall.viewer).poll.possible == ()
    hall.teach(RUN_IT)
    assert wait_for_answer(hall, 5) == DEPENDS
    assert {label.facts["value"] for label in hall.sees(hall.viewer).poll.possible} == {"pear", "nothing"}


@pytest.mark.parametrize("is_prepared", [False, True])
def test_the_messages_of_a_question_wait_on_their_way(hall: Hall, is_prepared: bool) -> None:
    hall.teach(SANDBOX)
    item = {
        "kind": "question",
        "packed": pack(*hall.site.rooms.log(hall.state.lectures.stage)),
        "operation": READ.operation,
    }
    hall.teach(c.GoToItem(hall.save(item), 0) if is_prepared else READ)
    watch(hall)
    hall.wait(60)
    messages = [change.fields for change in hall.run.first.present() if isinstance(change.fields, MessageState)]
    assert [(message.source, message.fate) for message in messages] == [("B", "in_flight")] * 5
    assert all(message.sent_us < hall.run.now_us < message.due_us for message in messages)
    assert not hall.run.pace.running


def test_the_class_sees_the_votes_and_then_the_answer(hall: Hall) -> None:
    anna, ben, cleo = hall.fill(3)
    hall.teach(SANDBOX, c.AskQuestion(e.Write("A", "x", "pear")))
    for student, choice in ((anna, 2), (anna, 1), (ben, 1), (cleo, 2)):
        hall.do(student, c.Vote(1, choice))
    assert [hall.refused(anna, vote) for vote in (c.Vote(1, 4), c.Vote(2, 0))] == ["unknown_choice", "poll_closed"]
    hall.teach(c.AdvanceQuestion("voting_again"))
    hall.do(ben, c.Vote(1, 0))
    for access in (anna, hall.viewer):
        events = dict(hall.classes.read(hall.id).overview(access))
        assert (events.keys(), hall.sees(access).poll.tally) == ({"class", "own_view"}, None)
        assert b'"right"' not in msgspec.json.encode(events)
    assert hall.sees(hall.teacher, "roster").tally.right == 0
    assert hall.sees(anna).poll.votes == 1

    hall.teach(RUN_IT, c.AdvanceQuestion("voting_again"))
    assert msgspec.structs.astuple(hall.sees(anna).poll.tally) == ([1, 1, 1, 0], [0, 2, 1, 0], None)
    # Anna and Cleo haven't voted again, but their first votes count.
    assert hall.sees(anna).poll.votes == 3
    assert [row.voted for row in hall.sees(hall.teacher, "roster").rows] == [True] * 3
    # A vote that counted can be resent, but there are no new ones.
    hall.do(ben, c.Vote(1, 0))
    assert hall.refused(anna, c.Vote(1, 0)) == "poll_closed"
    assert wait_for_answer(hall) == "ok"
    hall.teach(c.RemoveMembers(("m3",)))
    assert hall.sees(anna).poll.tally.counts == [1, 1, 1, 0]


def test_a_teachers_right_choice_is_secret_until_the_answer(hall: Hall) -> None:
    anna = hall.join("Anna")
    hall.teach(SANDBOX, c.AskQuestion(text="Who wins?", choices=(" Ada ", "Ben"), right=0))
    hall.do(anna, c.Vote(1, 1))
    assert hall.refused(hall.teacher, c.AskQuestion(choices=("Ada",))) == "bad_choices"
    assert hall.refused(hall.teacher, c.AskQuestion(READ.operation, right=0)) == "invalid"
    assert hall.sees(anna).poll.tally is None

    for phase, right in (("running", None), ("answered", 0)):
        hall.teach(c.AdvanceQuestion(phase))
        for access in (anna, hall.viewer):
            poll = hall.sees(access).poll
            assert (poll.choices, poll.tally.counts, poll.tally.right) == (("Ada", "Ben"), [0, 1], right)


def test_a_text_has_no_right_answer_and_removed_students_lose_their_vote(hall: Hall) -> None:
    students = hall.fill(2)
    assert hall.refused(hall.teacher, READ) == "not_live"
    hall.teach(SANDBOX, c.AskQuestion(text="Is w + r > n?\nWhy? <b>"))
    for student in students:
        hall.do(student, c.Vote(1, 3))
    hall.submit(e.Crash("n1"))
    hall.teach(c.RemoveMembers(("m2",)), c.AdvanceQuestion("answered"))
    poll = hall.sees(hall.viewer).poll
    assert (poll.text, poll.tally.counts, poll.tally.right) == ("Is w + r > n? Why? <b>", [0, 0, 0, 1], None)


@pytest.mark.parametrize("mode", ["solo", "together"])
def test_nothing_changes_the_cluster_before_the_answer(hall: Hall, mode: Mode) -> None:
    anna = hall.join("Anna")
    hall.teach(SANDBOX, c.SetMode(mode))
    hall.place(anna)
    hall.teach(READ)
    actions = [action for action in TABLE if action.startswith("command.") or action == "fork"]
    for possible in (set(), {"run", "pause", "step", "set_speed", "set_stops", "compare"}):
        allowed, seq = set(), hall.run.seq
        for access, action in ((access, action) for access in (hall.teacher, anna, hall.viewer) for action in actions):
            with suppress(Refused):
                hall.classes.allow(access, action, hall.state.lectures.stage, "A")
                allowed.add((access.role, action))
        assert allowed == {("teacher", f"command.{kind}") for kind in possible}
        for command in (READ, c.SetMode("solo"), c.SetMode("together")):
            assert hall.refused(hall.teacher, command) == "not_now"
        hall.do(hall.fill(1)[0], c.RequestPlace())
        assert hall.run.seq == seq
        hall.teach(RUN_IT)
    wait_for_answer(hall)
    hall.submit(e.Crash("n1"))


def test_a_question_ends_a_fast_forward(hall: Hall) -> None:
    hall.teach(SANDBOX)
    hall.submit(e.Traffic("fast"))
    hall.teach(READ)
    assert hall.run.traffic
    assert (hall.run.traffic.pace, hall.run.traffic.by_hand is not None) == ("steady", True)


def test_a_command_that_arrives_while_the_copy_runs_ahead_cancels_the_question(hall: Hall) -> None:
    hall.teach(SANDBOX)
    crashes = [e.Crash("n1")]
    hall.site.rooms.yield_control = lambda: hall.submit(crashes.pop()) if crashes else None
    assert hall.refused(hall.teacher, READ) == "not_now"
    assert hall.run.pace.running


@pytest.mark.parametrize("step", range(1, 6))
def test_a_question_survives_a_crash_before_each_of_its_steps(
    hall: Hall, monkeypatch: pytest.MonkeyPatch, step: int
) -> None:
    hall.teach(SANDBOX)
    hall.submit(Pause())
    watch(hall)
    writes = itertools.count()

    def crashing(write: Callable[..., None]) -> Callable[..., None]:
        def once_more(*arguments: object) -> None:
            if next(writes) == step:
                raise StoreFailed("crash")
            write(*arguments)

        return once_more

    for store, name in ((hall.site.store, "append"), (hall.classes.store, "append_to_class")):
        monkeypatch.setattr(store, name, crashing(getattr(store, name)))
    with pytest.raises(StoreFailed):
        hall.teach(c.AskQuestion(e.Write("A", "x", "pear")), RUN_IT)
    hall.restart()
    watch(hall)
    hall.wait(60)
    assert "ok" not in [operation.outcome for operation in operations(hall).values()]
    # The teacher's page shows either the vote, or a paused clock.
    if hall.sees(hall.teacher).poll.phase == "voting":
        hall.teach(RUN_IT)
    else:
        hall.submit(RunClock())
    assert wait_for_answer(hall) == "ok"
    assert [operation.outcome for operation in operations(hall).values()] == ["ok"]


def test_a_question_ends_with_its_cluster_and_a_canceled_one_lets_it_run(hall: Hall) -> None:
    hall.teach(SANDBOX, READ, c.AdvanceQuestion("closed"))
    watch(hall)
    hall.wait(60)
    assert [operation.outcome for operation in operations(hall).values()] == ["ok"]
    hall.teach(READ, c.SetStage(hall.site.rooms.open("ring", 1, hall.id)), RUN_IT)
    assert (operations(hall), hall.sees(hall.viewer).poll) == ({}, None)
    assert hall.refused(hall.teacher, c.AskQuestion(e.Read("Z", "x"))) == "unknown_client"


# The endpoints about a room that stay open during a vote, with their arguments. Pages need them to show the past.
LOOKING_BACK = {"/r/<room>/history": "until=", "/r/<room>/inspect": "node=n1&at_us=", "/r/<room>/ring": "key=x&at_us="}


def test_no_request_gives_a_copy_or_the_future_during_a_vote(server: Server, person: Callable[..., Person]) -> None:
    week = new_class(server)
    week.go_live()
    token = week.join("Anna")
    teacher, anna = person(week.token), person(token)
    stage = teacher.join(teacher.view["stage"])["room"]
    teacher.do("write", client="A", key="x", value="in flight")
    teacher.does("ask_question", operation={"type": "read", "client": "B", "key": "x"})
    # The clock stops once the read's messages are on their way.
    teacher.until(lambda: any(frame["pace"]["stops_left"] for frame in teacher.frames))
    teacher.until(lambda: not teacher.frames[-1]["pace"]["running"] and not teacher.frames[-1]["pace"]["stops_left"])
    packed, now_us = teacher.ask("share", {})["packed"], anna.join(stage)["now_us"]
    for path, query in LOOKING_BACK.items():
        address = f"{path.replace('<room>', stage)}?{query}"
        now, later = (call(server, "GET", f"{address}{at_us}", token=token) for at_us in (now_us, 10**9))
        assert (later.status, later.content) == (200, now.content)
    for used in (token, week.projector):
        for route in (route for route in routes() if "<room>" in route.path and route.path not in LOOKING_BACK):
            answer = call(server, route.method, route.path.replace("<room>", stage), token=used)
            assert answer.error["code"] == "predict_first", route.path
    assert code_of(anna.ask("share", {})) == code_of(anna.ask("share", {"at_us": 0})) == "predict_first"
    for event, request in (("fork", {"at_us": 0}), ("copy", {"room": stage}), ("unpack", {"packed": packed})):
        assert code_of(anna.ask(event, request)) == "watch_only"
    # Anna has her own class, too.
    mine = new_class(server)
    assert code_of(person(mine.token).asks("start_live", room=stage)) == "invalid"
    assert mine.call("POST", "sandbox", {"room": stage}).error["code"] == "other_class"
    teacher.does("advance_question", phase="running")
    assert anna.ask("share", {})["accepted"]
