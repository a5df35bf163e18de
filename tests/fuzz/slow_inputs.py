"""Make inputs that may be slow, and change and combine them. Their fields and limits come from the types."""

import re
from typing import Any, Literal

import msgspec
from msgspec import Struct, structs
from msgspec import inspect as shapes

from engine import SCENARIOS
from engine.console.offers import EXAMPLES
from engine.model.datacenters import DATACENTERS_MAX, lay_out
from engine.model.settings import CLIENTS_MAX, NODES_MAX
from tests.fuzz.requests import CLASS_COMMANDS, OTHER_EVENTS, ROOM_COMMANDS, RequestMaker
from tests.support import history_files
from tests.support.assignments import ITEMS, OWN_EXERCISE, OWN_LESSON
from tests.support.classroom import chapter_of
from tests.support.invalid_messages import SHAPES
from tests.support.openapi import ENDPOINTS
from webapp.lessons.lesson import SHIPPED, lesson_files
from webapp.runs.scenarios import ByValue

STEPS_MAX = 24
TIMES = (1, 1, 1, 1, 2, 12, 50, 300, 1_000, 20_000)
# For texts and lists whose type has no limit. The server must have one.
LENGTHS = (1, 60, 2_000, 100_000, 1_000_000)
CHARACTERS = "xx1 梨🍐ﷺ\u0301\n<&\"'([{*\\"
# No request can be larger.
BYTES_MAX = 4_000_000

# An input without data or nodes is rarely slow.
USUAL_COMMANDS = ("write", "write", "write", "configure", "configure", "configure", "add_node", "workload", "gossip")

_FORMS = {f"{endpoint.method.upper()} {endpoint.path}": endpoint for endpoint in ENDPOINTS}
_COUNTER = re.compile(r"§(\d{1,5}|A)")


class Step(Struct, frozen=True, omit_defaults=True):
    """An event, a route such as ``GET /search``, or a ``wait``, sent several times.

    In its ``value`` and ``query``, §50 counts from 1 to 50, and §A through the clients. Names such as <room> stand for
    what exists when it's sent.

    Attributes:
        way: A command can also be in the log or the script of the link that opens the input's room.
        gap_us: The virtual time after each command in a link.
        is_stranger: Whether it's sent to a route without a token.
    """

    action: str
    value: Any = None
    query: dict[str, Any] = {}
    times: int = 1
    way: Literal["socket", "log", "script"] = "socket"
    gap_us: int = 0
    is_stranger: bool = False

    @property
    def name(self) -> str:
        command = self.value.get("command") if self.action in ("command", "class") else None
        return f"{self.action} {command.get('type')}" if isinstance(command, dict) else self.action


class Input(Struct, frozen=True):
    """A room's scenario, and what happens next. If it's ``in_class``, a teacher opens the room."""

    scenario: Any
    steps: tuple[Step, ...]
    in_class: bool = False


def numbered(text: str, number: int) -> str:
    """Return a step's text as it's sent the time with this number."""

    def count(counter: re.Match[str]) -> str:
        return chr(ord("A") + number % CLIENTS_MAX) if counter[1] == "A" else str(number % (int(counter[1]) or 1) + 1)

    return _COUNTER.sub(count, text)


class InputMaker(RequestMaker):
    """A maker that prefers the limits of each type. ``examples`` has each route, with a valid body if one is known."""

    def __init__(self, seed: int, examples: dict[str, Any]) -> None:
        super().__init__(seed)
        self._examples = examples
        self._bytes_left = BYTES_MAX
        self._nodes = NODES_MAX
        del self.fitting["rate"], self.fitting["speed"], self.fitting["keys"], self.fitting["gossip_fanout"]
        self.fitting |= {
            **dict.fromkeys(("node", "source", "target", "via", "actor"), ("n1", "n2", "n§3", "n§50", "n§50")),
            **{name: [f"<{name}>"] for name in ("room", "packed", "token", "code", "member", "chapter", "slug")},
            "client": ("A", "§A", "§A"),
            "key": ("x", "k§12", "k§300", "k§300", "梨" * 28 + "§300"),
            "value": ("v", "v§12", "v§99999", "🍐" * 12 + "§12", "🍐" * 58 + "§99999"),
            "name": ("Student §99999",),
            "message": ("m§99999",),
            "at_us": (0, 1_000, 2**53 - 1),
            "text": EXAMPLES,
        }

    def valid(self, shape: shapes.Type, name: str = "") -> Any:
        rng = self.rng
        if name == "datacenters" and isinstance(shape, shapes.VarTupleType):
            return self._datacenters()
        if name in ("n", "w", "r"):
            return rng.choice((1, 3, self._nodes // 2 + 1, max(1, self._nodes - 1), self._nodes))
        if isinstance(shape, shapes.UnionType) and shape.includes_none:
            shape = rng.choice([kind for kind in shape.types if not isinstance(kind, shapes.NoneType)])
            return self.valid(shape, name)
        is_known = name in self.fitting or name in self.known
        match shape:
            case shapes.StrType(max_length=most) if not is_known or rng.random() < 0.1:
                return rng.choice(CHARACTERS) * self._length(most, 1)
            case (
                shapes.VarTupleType(item_type=item, max_length=most) | shapes.ListType(item_type=item, max_length=most)
            ):
                return self._list(item, name, most)
            case shapes.FloatType(le=float() | int() as most) if rng.random() < 0.5:
                return most
            case shapes.AnyType() | shapes.RawType():
                return {}
        return super().valid(shape, name)

    def _length(self, most: int | None, item_bytes: int) -> int:
        length = self.rng.choice((1, most, most) if most else LENGTHS)
        length = max(1, min(length, self._bytes_left // item_bytes))
        self._bytes_left -= length * item_bytes
        return length

    def _list(self, item: shapes.Type, name: str, most: int | None) -> list[Any]:
        kinds = [self.valid(item, name.removesuffix("s")) for _ in range(self.rng.randint(1, 3))]
        return _cycled(kinds, self._length(most, len(msgspec.json.encode(kinds))))

    def _datacenters(self) -> Any:
        count = self.rng.randint(1, min(DATACENTERS_MAX, self._nodes))
        sizes = [len(range(place, self._nodes, count)) for place in range(count)]
        copies = {f"dc{place}": self.rng.choice((1, size // 2 + 1, size)) for place, size in enumerate(sizes)}
        return msgspec.to_builtins(lay_out(copies, nodes=sizes, racks=self.rng.choice((1, 3, NODES_MAX))))

    # New inputs

    def input(self) -> Input:
        """Return an input that's mostly about a room, or mostly about routes."""
        rng = self.rng
        scenario = self._scenario()
        if rng.random() < 0.4:
            return Input(scenario, tuple(self._other_step() for _ in range(8)), in_class=True)
        # Some settings can only change before the first operation.
        steps = [self._command("configure", way="log") for _ in range(rng.randint(0, 8))]
        steps += [self._step() for _ in range(rng.randint(4, 12))]
        return Input(scenario, tuple(steps), in_class=rng.random() < 0.2)

    def _scenario(self) -> Any:
        rng = self.rng
        if rng.random() < 0.2:
            scenario = SCENARIOS[rng.choice(("console", rng.choice(list(SCENARIOS))))]
            self._nodes = scenario.nodes
            return scenario.name
        self._nodes = rng.choice((5, 12, NODES_MAX, NODES_MAX))
        clients = [numbered("§A", number) for number in range(rng.choice((2, CLIENTS_MAX, CLIENTS_MAX)))]
        scenario = {"name": "slow", "title": "", "claim": "", "nodes": self._nodes, "clients": clients}
        if rng.random() < 0.3:
            field = rng.choice(structs.fields(ByValue))
            scenario[field.name] = self._new(shapes.type_info(field.type), field.name)
        return scenario

    def _new(self, shape: shapes.Type, name: str = "") -> Any:
        self._bytes_left = self.rng.choice((4_000, 100_000, BYTES_MAX))
        self.optional_chance = self.rng.choice((0, 0, 0.2, 0.8))
        return self.valid(shape, name)

    def _step(self) -> Step:
        rng = self.rng
        if rng.random() < 0.25:
            return self._other_step()
        tag = rng.choice(USUAL_COMMANDS if rng.random() < 0.5 else list(ROOM_COMMANDS))
        return self._command(tag, way=rng.choice(("socket", "socket", "socket", "log", "log", "script")))

    def _command(self, tag: str, way: Any) -> Step:
        rng = self.rng
        if tag in ("configure", "compare"):
            # Many settings at once would almost always conflict.
            fields = rng.sample(ROOM_COMMANDS["configure"].fields, rng.choice((1, 1, 2)))
            settings = {field.name: self._new(field.type, field.name) for field in fields}
            command = {"type": tag} | ({"settings": settings} if tag == "compare" else settings)
            return Step("command", {"command": command}, way=way)
        command = self._new(ROOM_COMMANDS[tag])
        times = rng.choice(TIMES)
        return Step("command", {"command": command}, times=times, way=way, gap_us=rng.choice((0, 0, 500, 20_000)))

    def _other_step(self) -> Step:
        rng = self.rng
        (kind,) = rng.choices(("wait", "event", "class", "route", "form", "lesson"), (2, 3, 2, 4, 4, 1))
        if kind == "wait":
            return Step("wait")
        if kind == "event":
            event = rng.choice(OTHER_EVENTS)
            return Step(event, self._new(SHAPES[event]))
        if kind == "class":
            command = self._new(rng.choice(list(CLASS_COMMANDS.values())))
            return Step("class", {"command": command}, times=rng.choice(TIMES))
        if kind == "lesson":
            return Step("POST /classes/<class_id>/chapters/<chapter_id>", self._chapter())
        routes = [route for route in self._examples if kind == "route" or route.startswith("POST")]
        return self._route(rng.choice(routes))

    def _route(self, route: str) -> Step:
        rng = self.rng
        form = _FORMS.get(route)
        body = self._examples[route]
        if form and form.body == "text":
            body = rng.choice(("<packed>", history_files.PICTURE, history_files.EVENTS))
        elif form and form.body and (body is None or rng.random() < 0.4):
            body = self._new(shapes.type_info(form.body))
        query = self._new(shapes.type_info(form.arguments)) if form and form.arguments else {}
        body = self._inflated(body) if rng.random() < 0.5 else body
        times = rng.choice(TIMES) if route.startswith("POST") else 1
        return Step(route, body, query, times, is_stranger=rng.random() < 0.1)

    def _chapter(self) -> Any:
        """Return a chapter that ends with an own lesson, which is an inflated copy of a built-in one."""
        path = self.rng.choice(lesson_files(SHIPPED))
        files = {suffix: path.with_suffix(f".{suffix}").read_text(encoding="utf-8") for suffix in ("html", "yaml")}
        files = self.rng.choice((files, OWN_LESSON["files"]))
        return chapter_of(*ITEMS, OWN_EXERCISE, OWN_LESSON | {"files": self._inflated(files)})

    # Changes

    def changed(self, parent: Input, other: Input) -> Input:
        """Return a variation of an input. It may get steps of the other one."""
        rng = self.rng
        self._nodes = parent.scenario["nodes"] if isinstance(parent.scenario, dict) else 5
        steps = list(parent.steps)
        for _ in range(rng.randint(1, 4)):
            place = rng.randrange(len(steps))
            step = steps[place]
            match rng.randrange(7):
                case 0:
                    steps[place:place] = other.steps[rng.randrange(len(other.steps)) :]
                case 1:
                    steps.insert(0, self._command("configure", way="log"))
                case 2:
                    steps.insert(place + 1, self._step())
                case 3:
                    steps[place] = structs.replace(step, times=rng.choice(TIMES))
                case 4:
                    steps[place] = structs.replace(step, value=self._inflated(step.value))
                case 5:
                    steps.append(step)
                case _ if len(steps) > 1:
                    del steps[place]
        while len(steps) > STEPS_MAX:
            del steps[rng.randrange(len(steps))]
        scenario = rng.choice((*4 * [parent.scenario], other.scenario, self._scenario()))
        return Input(scenario, tuple(steps), parent.in_class)

    def _inflated(self, value: Any) -> Any:
        """Return a value in which one list, or a part of one text, is repeated."""
        rng = self.rng
        if isinstance(value, dict) and (names := [name for name in value if name not in ("type", "kind")]):
            name = rng.choice(names)
            return value | {name: self._inflated(value[name])}
        if isinstance(value, list | tuple) and value:
            if rng.random() < 0.5:
                return [*value[:-1], self._inflated(value[-1])]
            return _cycled(list(value), min(rng.choice(TIMES), 1 + BYTES_MAX // len(msgspec.json.encode(value))))
        if not isinstance(value, str) or not value:
            return value
        parts = rng.choice((value.splitlines(keepends=True), re.split(r"(?=[ <])", value), list(value)))
        start = rng.randrange(len(parts))
        repeated = "".join(parts[start : start + rng.choice((1, 1, 2, 5))])
        parts.insert(start, repeated * (rng.choice((*LENGTHS, 10_000, 30_000)) // max(1, len(repeated))))
        return "".join(parts)[:BYTES_MAX]


def _cycled(items: list[Any], length: int) -> list[Any]:
    return (items * (length // len(items) + 1))[:length]
