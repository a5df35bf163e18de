"""One node or client of a learner's protocol. The same seed and inputs always give the same state and outputs."""

import re
import sys
from collections import deque
from collections.abc import Coroutine, Generator, Hashable, Iterable, Sequence
from copy import deepcopy
from functools import cache
from types import CoroutineType
from typing import Any, Literal, NamedTuple, TypeAlias

from engine.lab.runtime.api import Actor, Failed, Message, Timeout
from engine.lab.runtime.data import Mistake, Opaque, Payload, mutables_in, text_of
from engine.lab.runtime.modules import AnyOf, CancelledError
from engine.lab.runtime.program import FILENAME, Program

WIRING = ("_process", "name", "nodes", "peers", "majority")
NOTHING = Payload(None)
# What a write returns, or a handler without a result. From another handler, None can be a refusal, or an empty read.
ACKNOWLEDGMENT = Payload(None)

Outcome: TypeAlias = Literal["ok", "fail", "unknown", "pending"]


class Event(NamedTuple):
    """Something that happens to ``target``.

    A client's operation begins with ``invoke``, whose payload is its method and arguments, and ends with ``return``,
    which has its ``outcome``. ``call`` numbers the operations of a run, or the calls of a request's sender. ``line`` is
    where the code has sent or returned the payload.
    """

    kind: Literal["invoke", "return", "request", "reply", "timeout", "timer", "restart", "crash"]
    source: str
    target: str
    call: int = 0
    payload: Payload = NOTHING
    line: int = 0
    outcome: Outcome = "ok"

    @property
    def is_acknowledgment(self) -> bool:
        return self.payload is ACKNOWLEDGMENT


class Call:
    """A request that waits for the replies of ``need`` different nodes. With None, it takes them one by one."""

    def __init__(self, need: int | None, has_timeout: bool, line: int) -> None:
        self.need, self.has_timeout, self.line = need, has_timeout, line
        self.replies: list[tuple[str, Payload]] = []
        self.task: Task | None = None
        self.is_open = True

    def __await__(self) -> Generator["Call", Any, Any]:
        return (yield self)

    @property
    def is_ready(self) -> bool:
        return len(self.replies) >= (1 if self.need is None else self.need)

    def take(self) -> object:
        self.task = None
        if self.need is None:
            node, payload = self.replies.pop(0)
            return node, payload.value
        self.is_open = False
        return [payload.value for _, payload in self.replies]


class Task:
    """A coroutine that handles a ``cause``, or that the code has started with asyncio. It has the methods of those.

    A coroutine can't be copied or compared. Its ``past`` determines it: everything that it could see. It may still hold
    any object that it has ``seen`` in an attribute, and others can change that while it waits.
    """

    def __init__(self, coroutine: Coroutine[Any, Any, Any], cause: Event | None, number: int, line: int) -> None:
        self.coroutine, self.cause, self.number, self.line = coroutine, cause, number, line
        self.past: tuple[Hashable, ...] = (cause,)
        self.seen: dict[int, object] = {}
        self.is_done = False
        self.value: object = None
        self.error: Exception | None = None

    def __hash__(self) -> int:
        """A set of tasks has the same order in every replay."""
        return self.number

    def __await__(self) -> Generator[AnyOf, Any, Any]:
        if not self.is_done:
            yield AnyOf([self])
        return self.result()

    def done(self) -> bool:
        return self.is_done

    def exception(self) -> Exception | None:
        return self.error

    def result(self) -> object:
        if self.error:
            raise self.error
        return self.value

    def cancel(self) -> None:
        if not self.is_done:
            self.is_done, self.error = True, CancelledError()
            self.coroutine.close()

    def cancelled(self) -> bool:
        return isinstance(self.error, CancelledError)


class Process:
    """A node or a client. Creating one and each ``step`` can raise Mistake.

    Args:
        seed: Determines the numbers that its code gets from ``random``.
        is_comparable: Whether it has a ``fingerprint``. That makes its steps much slower, and they can raise Opaque.

    Attributes:
        actor: The object of the learner's class.
        calls: The requests that still wait for replies, by number.
        count: How many calls it has made. A restart doesn't reset it, so an old reply never fits a new call.
    """

    def __init__(
        self, program: Program, name: str, nodes: tuple[str, ...], seed: int = 0, *, is_comparable: bool = False
    ) -> None:
        self.program, self.name, self.nodes, self.is_comparable = program, name, nodes, is_comparable
        self.is_node = name in nodes
        self.count = self._tasks = self._line = 0
        self.disk: dict[Any, Any] = {}
        self.calls: dict[int, Call] = {}
        self._random = program.modules.generator(f"{seed} {name}")
        self._outputs: list[Event] = []
        self._ready: deque[Task] = deque()
        self._waiting: dict[Task, AnyOf] = {}
        self.step(Event("restart", name, name))

    def fingerprint(self) -> Hashable:
        """Return something that is only equal for processes that will behave the same."""
        calls = tuple((number, tuple(one.replies), one.task and one.task.past) for number, one in self.calls.items())
        return self.name, self._memory(call.task for call in self.calls.values() if call.task), self.count, calls

    def step(self, event: Event) -> list[Event]:
        """Handle an event, and return the requests, the replies, and the ``return`` that it causes."""
        modules, self._outputs = self.program.modules, []
        modules.process, modules.random = self, self._random or modules.random
        self.program.run(self._step, event)
        return self._outputs

    def call(
        self, method: str, message: Message, targets: Sequence[str] | None, need: int | None, has_timeout: bool
    ) -> Call:
        """Send a request, for the methods of Actor."""
        if not isinstance(message, Message):
            raise Mistake("not_a_message", found=getattr(message, "__name__", repr(message)))
        if not hasattr(self.program.node, handler := _handler_of(type(message).__name__)):
            raise Mistake("no_handler", message=type(message).__name__, handler=handler)
        if targets is None:
            targets = self.nodes
        else:
            targets = [targets] if isinstance(targets, str) else list(targets)
            if unknown := [target for target in targets if target not in self.nodes]:
                raise Mistake("unknown_node", found=repr(unknown[0]), nodes=", ".join(self.nodes))
            targets = sorted(set(targets))
        if need is not None and (type(need) is not int or not 0 <= need <= len(targets)):
            raise Mistake("impossible_quorum", need=repr(need), most=len(targets))
        if self.program.on_call:
            self.program.on_call(method, message)
        self.count += 1
        payload, line = self.program.payload(message), self._current_line()
        self._outputs += [Event("request", self.name, node, self.count, payload, line) for node in targets]
        call = self.calls[self.count] = Call(need, has_timeout, line)
        return call

    def spawn(self, coroutine: Any) -> Task:
        """Start a task once the current one waits, as ``asyncio.create_task`` does."""
        if isinstance(coroutine, Task):
            return coroutine
        if not isinstance(coroutine, CoroutineType):
            raise Mistake("not_a_task")
        self._tasks += 1
        self._ready.append(task := Task(coroutine, None, self._tasks, self._current_line()))
        return task

    def _current_line(self) -> int:
        """Return the learner's line that is running, or else the one that has started this task."""
        frame: Any = sys._getframe(2)
        while frame and frame.f_code is not Process._step.__code__:
            if frame.f_code.co_filename == FILENAME:
                return int(frame.f_lineno)
            frame = frame.f_back
        return self._line

    def _attributes(self) -> list[object]:
        return [item for item in vars(self.actor).items() if item[0] != "_process"]

    def _memory(self, tasks: Iterable[Task]) -> Hashable:
        """Describe the attributes and what the tasks have seen: the data, its types, and which parts are one object."""
        data, numbers = (self._attributes(), [list(task.seen.values()) for task in tasks]), dict[int, int]()
        try:
            text, parts = text_of(data), list(mutables_in(data))
        except (Mistake, RecursionError):
            raise Opaque from None
        return text, tuple((type(one).__name__, numbers.setdefault(id(one), len(numbers))) for one in parts)

    def _show(self, task: Task, *news: Hashable) -> None:
        task.past += (self._memory([task]), self.count, *news)
        task.seen |= {id(one): one for one in mutables_in(tuple(self._attributes()))}

    # Events

    def _step(self, event: Event) -> None:
        match event.kind:
            case "request":
                self._begin(event, _handler_of(event.payload.type.__name__), event.payload.arguments)
            case "reply":
                self._reply(event)
            case "invoke":
                method, *arguments = event.payload.value
                if not hasattr(self.actor, method):
                    raise Mistake("no_operation", name=method)
                self._begin(event, method, arguments)
            case "timer":
                self._begin(event, "on_timer", ())
            case "timeout":
                call = self.calls[event.call]
                call.is_open = False
                assert call.task is not None
                self._resume(call.task, None, is_timeout=True)
            case "restart":
                self._restart()
        while self._ready:
            self._resume(self._ready.popleft(), None)
        if self.is_node:
            if not isinstance(disk := getattr(self.actor, "disk", None), dict):
                raise Mistake("disk_replaced")
            self.disk = disk
        if self.calls:
            self.calls = {number: call for number, call in self.calls.items() if call.is_open}

    def _restart(self) -> None:
        self.calls, self._waiting = {}, {}
        self.actor: Actor = object.__new__(self.program.node if self.is_node else self.program.client)
        peers = tuple(node for node in self.nodes if node != self.name)
        vars(self.actor).update(
            zip(WIRING, (self, self.name, self.nodes, peers, len(self.nodes) // 2 + 1), strict=True)
        )
        if self.is_node:
            # Only data survives. In memory, an attribute may be the same object as one on the disk, but not afterward.
            vars(self.actor)["disk"] = deepcopy(self.disk) if self.disk and text_of(self.disk) else {}
        self.actor.__init__()  # type: ignore[misc]
        started: object = self.actor.start()  # type: ignore[func-returns-value]
        if isinstance(started, CoroutineType):
            started.close()
        if isinstance(started, CoroutineType) or self._outputs or self._ready:
            raise Mistake("sends_in_start", self.actor.start.__code__.co_firstlineno)

    def _reply(self, event: Event) -> None:
        call = self.calls.get(event.call)
        if call is None or (call.need and any(node == event.source for node, _ in call.replies)):
            return
        call.replies.append((event.source, event.payload))
        if call.need:
            call.replies.sort()
        if (task := call.task) and call.is_ready:
            self._resume(task, call.take())

    # Coroutines

    def _begin(self, cause: Event, name: str, arguments: Iterable[object]) -> None:
        method = getattr(self.actor, name)
        # If the arguments don't fit, the error comes from no line of the method.
        self.program.returned_at = self._line = method.__code__.co_firstlineno
        result = method(*arguments)
        if isinstance(result, CoroutineType):
            self._tasks += 1
            self._resume(Task(result, cause, self._tasks, self._line), None)
        else:
            self._finish(cause, result)

    def _resume(self, task: Task, value: object, *, is_timeout: bool = False) -> None:
        self._line = task.line
        while not task.is_done:
            if self.is_comparable:
                self._show(task, is_timeout, text_of(value))
            try:
                awaited = task.coroutine.throw(Timeout()) if is_timeout else task.coroutine.send(value)
            except StopIteration as stop:
                return self._end(task, stop.value, None)
            except Exception as error:
                # An error that no one handles is a mistake, unless an operation gives up with it.
                if not (task.cause is None or (task.cause.kind == "invoke" and isinstance(error, Timeout | Failed))):
                    raise
                return self._end(task, None, error)
            if isinstance(awaited, AnyOf):
                self._waiting[task] = awaited
                return None
            if not awaited.is_ready:
                awaited.task = task
                return self._show(task) if self.is_comparable else None
            value, is_timeout = awaited.take(), False
        return None

    def _end(self, task: Task, value: object, error: Exception | None) -> None:
        task.is_done, task.value, task.error = True, value, error
        if task.cause:
            return self._finish(task.cause, value, error)
        waiters = [one for one, awaited in self._waiting.items() if task in awaited]
        if error and not waiters and not isinstance(error, Timeout | Failed):
            raise error
        for waiter in waiters:
            del self._waiting[waiter]
        return self._ready.extend(waiters)

    def _finish(self, cause: Event, result: object, error: Exception | None = None) -> None:
        if cause.kind == "timer":
            return
        payload, line = self.program.payload(result), self.program.returned_at
        if cause.kind == "request":
            if result is None and _handler_of(cause.payload.type.__name__) in self.program.without_return:
                payload = ACKNOWLEDGMENT
            self._outputs.append(Event("reply", self.name, cause.source, cause.call, payload, line))
            return
        method, outcome = cause.payload.value[0], "ok"
        if method == "write" and (result is False or isinstance(error, Timeout)):
            outcome = "unknown"
        elif error or (method == "propose" and result is None):
            outcome = "fail"
        elif method == "write":
            payload = ACKNOWLEDGMENT
        line = self.program.line_of(error) if error else line
        self._outputs.append(Event("return", self.name, self.name, cause.call, payload, line, outcome))


@cache
def _handler_of(message: str) -> str:
    """Return the name of the method that handles a type of message."""
    return "on_" + re.sub(r"(?<=.)(?=[A-Z])", "_", message).lower()
