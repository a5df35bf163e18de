"""The table of permissions covers every request, and the server follows it for every role and place."""

from collections.abc import Callable
from itertools import product
from typing import Any, get_args

import pytest
from msgspec import Struct, structs

from engine.model.operations import OPERATION_TYPES
from tests.support.classroom import Person, call, new_class
from tests.support.server import Server
from tools.socket_events import ALL_REFUSALS, REQUESTS
from webapp.classroom.model.commands import CLASS_COMMANDS
from webapp.classroom.model.events import Mode
from webapp.classroom.people.permissions import TABLE, YES, Hold, Role, Situation, Where, why_not
from webapp.runs.commands import ROOM_COMMANDS

# All requests to a room, with their arguments.
ROOM_ASKS: dict[str, dict[str, Any]] = {
    "crash": {"node": "n1"},
    "restart": {"node": "n1"},
    "wipe": {"node": "n1"},
    "freeze": {"node": "n1"},
    "thaw": {"node": "n1"},
    "slow": {"node": "n1", "factor": 2},
    "skew": {"actor": "n1", "skew_us": 10},
    "partition": {"groups": [["n1"], ["n2"]]},
    "link": {"source": "n1", "target": "n2", "cut": True},
    "heal": {},
    "restart_all": {},
    "hold": {"message": "none"},
    "release": {"message": "none"},
    "drop": {"message": "none"},
    "duplicate": {"message": "none"},
    "deliver": {"message": "none"},
    "mishandle": {"message": "none", "mistake": "overwrite"},
    "gossip": {},
    "repair": {},
    "compact": {},
    "line": {"text": "sleep 1"},
    "skip_time": {"duration_us": 1},
    "promote": {"node": "n1"},
    "workload": {"rate": 0},
    "traffic": {"pace": "off"},
    "add_client": {},
    "add_node": {},
    "remove_node": {"node": "n99"},
    "configure": {"w": 50},
    "compare": {"settings": {"w": 50}},
    "run": {},
    "pause": {},
    "step": {},
    "set_speed": {"speed": 0.001},
    "set_stops": {"stops": []},
}

INSIDE: dict[str, dict[str, Any]] = {
    "resync": {},
    "branches": {},
    "digest": {},
    "share": {"at_us": 0},
    "open": {"scenario": "no-such"},
    "lesson": {"slug": "no-such-lesson", "step": "x"},
    "unpack": {"packed": "eJw"},
    "fork": {"at_us": 0, "command": {"type": "restart", "node": "n1"}},
    "start_over": {},
    "rewind": {"at_us": 0, "running": False},
    "rename": {"room": "nosuchroom", "name": "x"},
}
ELSEWHERE = ("join", "peek", "copy")
OVER_HTTP = ("history", "download", "item", "manage", "share_overlay", "identify", "review", "hand_in")

# All answers that the table can give.
SITUATIONS = [
    Situation(mode, where, False, hold, is_live)
    for mode, where, hold, is_live in product(get_args(Mode), get_args(Where), get_args(Hold), (True, False))
]
CODES = {why_not(role, action, now) for role in get_args(Role) for action in TABLE for now in SITUATIONS} - {YES}


def test_the_table_covers_every_request() -> None:
    # Position reports aren't requests.
    events = {event for event in REQUESTS if event not in ("enter", "class", "command", "seen")}
    events |= {f"command.{command.__struct_config__.tag}" for command in ROOM_COMMANDS}
    events |= {f"class.{command.__struct_config__.tag}" for command in CLASS_COMMANDS}
    assert set(TABLE) == events | set(OVER_HTTP)
    assert all(set(rules) == set(get_args(Role)) for rules in TABLE.values())
    assert set(ALL_REFUSALS) >= CODES


def test_these_tests_cover_every_request() -> None:
    tried = {f"command.{kind}" for kind in (*ROOM_ASKS, *OPERATION_TYPES)}
    assert tried | set(INSIDE) | set(ELSEWHERE) | set(OVER_HTTP) == {
        action for action in TABLE if "class." not in action
    }


class Place(Struct):
    """A connection, and its place as the table names it."""

    person: Person
    where: str


class Trial:
    """Send every request of one role in one situation, from several places."""

    def __init__(self, role: Role, now: Situation, rooms: dict[str, str]) -> None:
        self.role, self.now, self.rooms = role, now, rooms

    def check(self, action: str, answer: dict[str, Any], **more: Any) -> None:
        now = structs.replace(self.now, **more)
        expected = why_not(self.role, action, now)
        got = YES if answer["accepted"] else answer["error"]["code"]
        if expected == YES:
            assert got not in CODES | {"invalid", "internal"}, (self.role, action, now, got)
        else:
            assert got == expected, (self.role, action, now, got)

    def inside(self, place: Place, client: str | None) -> None:
        for event, arguments in INSIDE.items():
            # Nothing else can refuse these, so they would change the situation. test_live.py has the allowed ones.
            is_allowed = why_not(self.role, event, structs.replace(self.now, where=place.where)) == YES
            if not (event in ("rewind", "start_over") and is_allowed):
                self.check(event, place.person.ask(event, arguments), where=place.where)
        for kind, fields in ROOM_ASKS.items():
            self.check(f"command.{kind}", place.person.command(kind, **fields), where=place.where)
        for mine in (True, False):
            who = client if mine else ("B" if client == "A" else "A")
            if who is not None:
                more = {"where": place.where, "is_mine": mine}
                for kind, row in OPERATION_TYPES.items():
                    value = {"value": "v"} if row.takes_value and row.datatype != "counter" else {}
                    self.check(f"command.{kind}", place.person.command(kind, client=who, key="x", **value), **more)

    def elsewhere(self, person: Person, token: str | None) -> None:
        for where, room in self.rooms.items():
            self.check("peek", person.ask("peek", {"room": room}), where=where)
            self.check("join", person.ask("join", {"room": room}), where=where)
            for action, path in (("history", "history"), ("download", "log.jsonl"), ("download", "player.html")):
                answer = call(person.server, "GET", f"r/{room}/{path}", token=token)
                received = {"accepted": answer.status == 200} | (
                    {} if answer.status == 200 else {"error": answer.error}
                )
                self.check(action, received, where=where)


Make = Callable[..., Person]


@pytest.mark.slow
def test_students_can_do_what_the_table_says(server: Server, person: Make) -> None:
    own_class = new_class(server)
    own_class.go_live()
    token, teacher = own_class.join("Anna"), person(own_class.token)
    stage = teacher.join(teacher.view["stage"])["room"]
    teacher.mode("solo")
    student = person(own_class.join("Ben"))
    other, student = student.takes_place(), person(token)
    for mode in get_args(Mode):
        teacher.mode(mode)
        student.until(lambda mode=mode: student.own["mode"] == mode)
        own = student.takes_place()
        trial = Trial("student", Situation(mode), {"other": other, "stage": stage})
        if own != stage:
            trial.inside(Place(student, "own"), "A")
            trial.rooms["own"] = own
        trial.elsewhere(student, token)
        student.join(stage)
        trial.inside(Place(student, "stage"), student.own["client"] or "A")
        assert student.ask("copy", {"room": other})["error"]["code"] == "not_your_room"
        trial.check("copy", student.ask("copy", {"room": stage}))
    assert teacher.view["stage"] == stage


@pytest.mark.parametrize("hold", ["none", "voting"])
@pytest.mark.parametrize("role", ["teacher", "viewer"])
def test_teachers_and_viewers_can_do_what_the_table_says(server: Server, person: Make, role: Role, hold: Hold) -> None:
    own_class = new_class(server)
    own_class.go_live()
    own_class.do("set_mode", mode="solo")
    copy, token = (
        person(own_class.join("Anna")).takes_place(),
        own_class.token if role == "teacher" else own_class.projector,
    )
    if hold == "voting":
        own_class.do("ask_question", operation={"type": "read", "client": "B", "key": "x"})
    asker = person(token)
    trial = Trial(role, Situation(asker.view["mode"], hold=hold), {"other": copy, "stage": asker.view["stage"]})
    trial.elsewhere(asker, token)
    trial.inside(Place(asker, "stage"), "A")
