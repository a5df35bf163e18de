"""Make socket events that fit the state of a room and a class, so that many get past the first checks."""

from collections.abc import Sequence
from typing import Any

import msgspec
from msgspec import inspect as shapes
from socketio.packet import Packet

from engine.cluster import PROTOCOLS
from engine.model.changes import Change, MessageState, NodeState
from tests.support.invalid_messages import SHAPES, Maker
from webapp.classroom.model.chapters import BUILT_IN
from webapp.classroom.model.lectures import Live
from webapp.classroom.model.state import ClassState
from webapp.lessons.lesson import built_in

STUDENT_COMMANDS = ("set_student_id", "request_place", "hand_in_goal", "vote", "raise_hand", "answer_message")
LIVE_COMMANDS = ("go_to_item", "set_mode", "set_stage", "ask_question", "show_run", "set_what_if", "send_run")
OWN_CHAPTER = "own1"
USUAL_COMMANDS = ("write", "write", "read", "read", "run", "step", "configure", "crash", "restart_all")
CONSOLE_LINES = (
    *("SELECT * FROM t WHERE k = 'x';", "INSERT INTO t (k, v) VALUES ('x', 'pear');", "DELETE FROM t WHERE k = 'x';"),
    *("CONSISTENCY ALL", "CONSISTENCY ONE", "nodetool status", "nodetool repair", "help"),
)

# How often each role sends a command to its room, a command to the class, or another event.
KINDS = ("command", "class", "other")
WEIGHTS = {"teacher": (2, 6, 2), "student": (3, 4, 2), "viewer": (1, 1, 2), "": (10, 0.2, 9)}
SPOILT_CHANCE = 0.1
# Otherwise, a field gets any value of its type, such as the largest number.
FITTING_CHANCE = 0.9


def _by_tag(event: str) -> dict[str, shapes.StructType]:
    request: Any = SHAPES[event]
    return {command.tag: command for command in request.fields[0].type.types}


def _is_stopped(change: Change) -> bool:
    return isinstance(change.fields, NodeState) and change.fields.status != "up"


def _commands_of_the_moment(role: str, live: Live) -> list[str]:
    """Return what a teacher or a student would most likely send now."""
    if live.activity:
        now = "advance_activity", "answer_message"
    elif live.poll and live.poll.phase != "closed":
        now = "advance_question", "vote"
    elif live.step:
        now = "go_to_step", "hand_in_goal" if live.copies else "request_place"
    else:
        now = "ask_question", "request_place"
    return [*LIVE_COMMANDS, *4 * now[:1]] if role == "teacher" else [*STUDENT_COMMANDS, *6 * now[1:]]


ROOM_COMMANDS = _by_tag("command")
CLASS_COMMANDS = _by_tag("class")
OTHER_EVENTS = [event for event in SHAPES if event not in ("command", "class")]


class RequestMaker(Maker):
    """``fitting`` has likely values by field name. Update it with ``see_room`` and ``see_class``."""

    def __init__(self, seed: int) -> None:
        super().__init__(seed)
        self.fitting: dict[str, Sequence[Any]] = {
            **dict.fromkeys(("n", "w", "r", "seq", "keys", "retries", "factor", "gossip_fanout"), (1, 2, 3, 5)),
            **dict.fromkeys(("right", "group", "amount"), (0, 0, 1, 1, 2, 3, 4)),
            **dict.fromkeys(("value", "expected", "name", "student_id"), ("apple", "pear", "Anna", "梨 🍐")),
            "strategy": list(PROTOCOLS),
            "own": [{}],
            "rate": (0, 10, 300),
            "speed": (0.001, 0.01, 0.1),
            "text": CONSOLE_LINES,
            "choices": ((), ("Yes", "No"), ("A", "B", "C")),
        }

    def valid(self, shape: shapes.Type, name: str = "") -> Any:
        if self.fitting.get(name) and self.rng.random() < FITTING_CHANCE:
            return self.rng.choice(self.fitting[name])
        return super().valid(shape, name)

    def see_room(self, snapshot: Sequence[Change], now_us: int) -> None:
        nodes = [change.id for change in snapshot if change.kind == "node"]
        some = self.rng.randint(0, len(nodes))
        self.fitting |= dict.fromkeys(("node", "source", "target", "via", "actor"), nodes)
        # Otherwise, few commands would be about a node that's down.
        self.fitting["node"] = [*nodes, *3 * [change.id for change in snapshot if _is_stopped(change)]]
        self.fitting |= {
            "client": [change.id for change in snapshot if change.kind == "client"],
            "message": [change.id for change in snapshot if isinstance(change.fields, MessageState)],
            "groups": [[nodes[:some], nodes[some:]]],
            "at_us": (0, now_us, now_us + 1, now_us + 10**6, now_us // 2, self.rng.randint(0, now_us)),
        }

    def see_class(self, state: ClassState) -> None:
        members = list(state.people.members)
        self.fitting |= {
            "member": members,
            "into": members,
            "members": [[member] for member in members],
            "chapter": [*BUILT_IN, *3 * [OWN_CHAPTER]],
            "number": [state.live.poll.number] if state.live.poll else [],
            # One more than there are.
            "choice": range(len(state.live.poll.asked.choices) + 1) if state.live.poll else [],
            "after": [state.live.started],
        }

    def event(self, role: str, state: ClassState) -> tuple[str, Any]:
        """Return an event, and its argument as JSON would give it."""
        self.optional_chance = self.rng.choice((0, 0.1, 0.5, 0.9))
        (kind,) = self.rng.choices(KINDS, WEIGHTS[role])
        if kind == "command":
            event, argument = kind, {"command": self._room_command()}
        elif kind == "class":
            event, argument = kind, {"command": self._class_command(role, state)}
        else:
            event = self.rng.choice(OTHER_EVENTS)
            argument = self._other(event)
        if self.rng.random() < SPOILT_CHANCE:
            try:
                spoilt = msgspec.json.decode(msgspec.json.encode(self.spoilt(argument)))
                Packet(data=[event, spoilt])
            except msgspec.DecodeError, RecursionError:
                pass  # The test client can't send it. The fuzzer `packets` sends those as text.
            else:
                return event, spoilt
        return event, msgspec.json.decode(msgspec.json.encode(argument))

    def _room_command(self) -> dict[str, Any]:
        tag = self.rng.choice(USUAL_COMMANDS if self.rng.random() < 0.4 else list(ROOM_COMMANDS))
        if tag in ("configure", "compare"):
            # Many settings would almost always conflict.
            self.optional_chance = 0.5 if self.rng.random() < 0.1 else 0.05
        command = self.valid(ROOM_COMMANDS[tag])
        if tag == "compare" and self.rng.random() < 0.6:
            command["settings"] = {self.rng.choice("wr"): self.rng.randint(1, 3)}
        return command

    def _class_command(self, role: str, state: ClassState) -> dict[str, Any]:
        usual = _commands_of_the_moment(role, state.live)
        tag = self.rng.choice(usual if self.rng.random() < 0.6 else list(CLASS_COMMANDS))
        if tag == "go_to_item":
            return self.any_item() | ({"is_detour": True} if self.rng.random() < 0.2 else {})
        live = state.live
        if tag == "set_stage":
            self.fitting["room"] = [state.lectures.stage, *live.copies.values(), *self.fitting["room"][:2]]
        if tag in ("advance_activity", "answer_message"):
            self.fitting["step"] = [live.activity.step] if live.activity else [0]
        else:
            self._see_lesson(live.item.key.removeprefix("lesson-") if live.item else "")
            self.fitting["step"] = [live.step] if tag == "hand_in_goal" and live.step else self.fitting["step"]
        return self.valid(CLASS_COMMANDS[tag])

    def any_item(self) -> dict[str, Any]:
        """Return a command that goes to an item. There are few items of some kinds, so choose the kind first."""
        places: dict[type, list[dict[str, Any]]] = {}
        for name, chapter in BUILT_IN.items():
            for place, item in enumerate(chapter.items):
                places.setdefault(type(item), []).append({"type": "go_to_item", "chapter": name, "place": place})
        return self.rng.choice(self.rng.choice(list(places.values())))

    def _other(self, event: str) -> dict[str, Any]:
        if event == "lesson":
            self._see_lesson(self.rng.choice([lesson.slug for lesson in built_in()]))
        argument = self.valid(SHAPES[event])
        if event == "fork" and argument.get("command"):
            argument["command"] = self._room_command()
        return argument

    def _see_lesson(self, slug: str) -> None:
        steps = [step.id for lesson in built_in() if lesson.slug == slug for step in lesson.experiment.steps]
        self.fitting |= {"slug": [slug], "step": steps}
