"""One node or client of a learner's protocol. The same inputs always give the same state and outputs."""

import re
import sys
from collections.abc import Callable, Coroutine, Generator, Hashable, Iterable, Sequence
from copy import deepcopy
from inspect import iscoroutine
from typing import Any, Literal, NamedTuple

from msgspec import structs

from engine.lab.api import Actor, Message, Timeout
from engine.lab.program import FILENAME, Mistake, Program, mutables_in, text_of

_WIRING = ("_process", "name", "nodes", "peers", "majority")


class Payload(str):
    """The text of some data, with a private copy of it as ``value``. So processes never share an object."""

    value: Any

    def __new__(cls, value: object) -> "Payload":
        payload = super().__new__(cls, text_of(value))
        payload.value = deepcopy(value)
        return payload


class Event(NamedTuple):
    """Something that happens to ``target``.

    A client's operation begins with ``invoke``, whose payload is its method and arguments, and ends with ``return``.
    ``call`` numbers the operations of a client, or the calls of a request's sender. ``line`` is where the code
    has sent or returned the payload.
    """

    kind: Literal["invoke", "return", "request", "reply", "timeout", "timer", "restart", "crash"]
    source: str
    target: str
    call: int = 0
    payload: Payload = Payload(None)
    line: int = 0


class Call:
    """A request that waits for the replies of ``need`` different nodes. With None, it takes them one by one."""

    def __init__(self, need: int | None, has_timeout: bool, line: int) -> None:
        self.need, self.has_timeout, self.line = need, has_timeout, line
        self.replies: list[tuple[str, Payload]] = []
        self.task: Task | None = None
        self.is_open = True

    def __await__(self) -> Generator["Call", Any, Any]:
        return (yield self)


class Task:
    """A coroutine, which can't be copied or compared. Its ``past`` determines it: everything that it could see.

    It may still hold any object that it has ``seen`` in an attribute, and others can change that while it waits.
    """

    def __init__(self, coroutine: Coroutine[Call, Any, Any], cause: Event) -> None:
        self.coroutine, self.cause = coroutine, cause
        self.past: tuple[Hashable, ...] = (cause,)
        self.seen: dict[int, object] = {}


class Process:
    """A node or a client. Creating one and each ``step`` can raise Mistake.

    Attributes:
        calls: The requests that still wait for replies, by number.
        count: How many calls it has made. A restart doesn't reset it, so an old reply never fits a new call.
    """

    def __init__(self, program: Program, name: str, nodes: tuple[str, ...]) -> None:
        self.program, self.name, self.nodes = program, name, nodes
        self.count = 0
        self.disk: dict[Any, Any] = {}
        self.calls: dict[int, Call] = {}
        self._outputs: list[Event] = []
        self.step(Event("restart", name, name))

    def fingerprint(self) -> Hashable:
        """Return something that is only equal for processes that will behave the same."""
        calls = tuple((number, tuple(one.replies), one.task and one.task.past) for number, one in self.calls.items())
        return self.name, self._data, self.count, calls

    def step(self, event: Event, *, is_known: bool = False) -> list[Event]:
        """Handle an event, and return the requests, the replies, and the ``return`` that it causes.

        A step that ``is_known`` was taken before. It skips the guards, and leaves no valid fingerprint.
        """
        handlers: dict[str, Callable[[Event], None]] = {
            "restart": self._restart,
            "invoke": self._invoke,
            "request": self._request,
            "reply": self._reply,
            "timeout": self._timeout,
            "timer": self._timer,
        }
        self._outputs = []
        with self.program.running():
            handlers[event.kind](event)
            if self.name in self.nodes:
                if not isinstance(disk := getattr(self._actor, "disk", None), dict):
                    raise Mistake("disk_replaced")
                self.disk = disk
            self.calls = {number: call for number, call in self.calls.items() if call.is_open}
            if not is_known:
                self._data = self._memory(call.task for call in self.calls.values() if call.task)
                self.program.check_shared()
        return self._outputs

    def call(self, message: Message, targets: Sequence[str] | None, need: int | None, has_timeout: bool) -> Call:
        """Send a request, for the methods of Actor."""
        frame: Any = sys._getframe()
        while frame.f_code.co_filename != FILENAME:
            frame = frame.f_back
        if not isinstance(message, Message):
            raise Mistake("not_a_message", found=getattr(message, "__name__", repr(message)))
        if not hasattr(self.program.node, handler := _handler_of(message)):
            raise Mistake("no_handler", message=type(message).__name__, handler=handler)
        targets = self.nodes if targets is None else [targets] if isinstance(targets, str) else list(targets)
        if unknown := [target for target in targets if target not in self.nodes]:
            raise Mistake("unknown_node", found=repr(unknown[0]), nodes=", ".join(self.nodes))
        targets = sorted(set(targets))
        if need is not None and (type(need) is not int or not 0 <= need <= len(targets)):
            raise Mistake("impossible_quorum", need=repr(need), most=len(targets))
        self.count += 1
        payload = Payload(message)
        self._outputs += [Event("request", self.name, node, self.count, payload, frame.f_lineno) for node in targets]
        self.calls[self.count] = Call(need, has_timeout, frame.f_lineno)
        return self.calls[self.count]

    def _attributes(self) -> list[object]:
        return [item for item in vars(self._actor).items() if item[0] != "_process"]

    def _memory(self, tasks: Iterable[Task]) -> Hashable:
        """Describe the attributes and what the tasks have seen: the data, its types, and which parts are one object."""
        data = self._attributes(), [list(task.seen.values()) for task in tasks]
        text, numbers = text_of(data), dict[int, int]()
        return text, tuple(
            (type(one).__name__, numbers.setdefault(id(one), len(numbers))) for one in list(mutables_in(data))
        )

    def _show(self, task: Task) -> None:
        task.seen |= {id(one): one for one in mutables_in(tuple(self._attributes()))}

    # Events

    def _restart(self, _: Event) -> None:
        is_node = self.name in self.nodes
        self.calls = {}
        self._actor: Actor = (self.program.node if is_node else self.program.client)()
        peers = tuple(node for node in self.nodes if node != self.name)
        wiring = (self, self.name, self.nodes, peers, len(self.nodes) // 2 + 1)
        # In memory, an attribute may be the same object as one on the disk. After a crash, it no longer is.
        vars(self._actor).update(
            zip(_WIRING, wiring, strict=True), **({"disk": deepcopy(self.disk)} if is_node else {})
        )
        started: object = self._actor.start()  # type: ignore[func-returns-value]
        if iscoroutine(started):
            started.close()
        if iscoroutine(started) or self._outputs:
            raise Mistake("sends_in_start", self._actor.start.__code__.co_firstlineno)

    def _invoke(self, event: Event) -> None:
        method, *arguments = event.payload.value
        if not hasattr(self._actor, method):
            raise Mistake("no_operation", name=method)
        self._begin(event, method, *arguments)

    def _request(self, event: Event) -> None:
        message = deepcopy(event.payload.value)
        self._begin(event, _handler_of(message), *structs.astuple(message))

    def _timer(self, event: Event) -> None:
        self._begin(event, "on_timer")

    def _reply(self, event: Event) -> None:
        call = self.calls.get(event.call)
        if call is None or (call.need and any(node == event.source for node, _ in call.replies)):
            return
        call.replies.append((event.source, event.payload))
        if call.need:
            call.replies.sort()
        if call.task and self._is_ready(call):
            self._resume(call.task, self._take(call))

    def _timeout(self, event: Event) -> None:
        call = self.calls[event.call]
        call.is_open = False
        assert call.task is not None
        self._resume(call.task, None, is_timeout=True)

    # Coroutines

    def _begin(self, cause: Event, name: str, *arguments: object) -> None:
        method = getattr(self._actor, name)
        # If the arguments don't fit, the error comes from no line of the method.
        self.program.returned_at = method.__code__.co_firstlineno
        result = method(*arguments)
        if iscoroutine(result):
            self._resume(Task(result, cause), None)
        else:
            self._finish(cause, result)

    def _is_ready(self, call: Call) -> bool:
        return len(call.replies) >= (1 if call.need is None else call.need)

    def _take(self, call: Call) -> object:
        call.task = None
        if call.need is None:
            node, payload = call.replies.pop(0)
            return node, deepcopy(payload.value)
        call.is_open = False
        return [deepcopy(payload.value) for _, payload in call.replies]

    def _resume(self, task: Task, value: object, *, is_timeout: bool = False) -> None:
        while True:
            task.past += (self._memory([task]), self.count, is_timeout, text_of(value))
            self._show(task)
            try:
                call = task.coroutine.throw(Timeout()) if is_timeout else task.coroutine.send(value)
            except StopIteration as stop:
                self._finish(task.cause, stop.value)
                return
            if not self._is_ready(call):
                call.task = task
                self._show(task)
                return
            value, is_timeout = self._take(call), False

    def _finish(self, cause: Event, result: object) -> None:
        if cause.kind != "timer":
            kind: Literal["return", "reply"] = "return" if cause.kind == "invoke" else "reply"
            line = self.program.returned_at
            self._outputs.append(Event(kind, self.name, cause.source, cause.call, Payload(result), line))


def _handler_of(message: Message) -> str:
    return "on_" + re.sub(r"(?<=.)(?=[A-Z])", "_", type(message).__name__).lower()
