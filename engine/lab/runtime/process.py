"""One node or client of a learner's protocol. The same seed and inputs always give the same state and outputs.

A process handles one event in each step, and runs the learner's code until all of it waits. A call is one request to
some nodes, with their replies. A task is a coroutine, which can wait for a call or for other tasks.
"""

import re
import sys
from collections import deque
from collections.abc import Coroutine, Generator, Hashable, Iterable, Sequence
from contextlib import suppress
from copy import deepcopy
from functools import cache
from types import CoroutineType
from typing import Any, Literal, NamedTuple, TypeAlias

from engine.lab.runtime.api import Actor, Failed, Message, Timeout
from engine.lab.runtime.data import Mistake, Opaque, Payload, mutables_in, text_of
from engine.lab.runtime.environment import Environment
from engine.lab.runtime.program import FILENAME, Program
from engine.lab.runtime.tasks import AnyOf, CancelledError

# The attributes that the lab gives to each object of the learner's classes.
WIRING = ("_process", "name", "nodes", "peers", "majority")
NOTHING = Payload(None)
# The result of a write that is OK, or of a handler that never returns a value. It's recognized by its identity, because
# any other None can mean a refusal or an empty read.
ACKNOWLEDGMENT = Payload(None)

Outcome: TypeAlias = Literal["ok", "fail", "unknown", "pending"]


class Event(NamedTuple):
    """Something that happens to ``target``.

    A client's operation begins with ``invoke``, whose payload is its method and arguments, and ends with ``return``,
    which has its ``outcome``. ``call`` numbers the operations of a run, or the calls of a request's sender. ``line`` is
    where the code has sent or returned the payload. ``wake`` ends a sleep, which is a call without requests.
    """

    kind: Literal["invoke", "return", "request", "reply", "timeout", "wake", "timer", "restart", "crash"]
    source: str
    target: str
    call: int = 0
    payload: Payload = NOTHING
    line: int = 0
    outcome: Outcome = "ok"

    @property
    def is_acknowledgment(self) -> bool:
        return self.payload is ACKNOWLEDGMENT

    @property
    def is_message(self) -> bool:
        return self.kind in ("request", "reply")


class Call:
    """A request that waits for the replies of ``need`` different nodes. With None, it takes them one by one.

    Attributes:
        replies: Those that the code hasn't taken yet, as pairs of a node's name and its payload.
        task: The task that is waiting for them, if one is.
        is_open: Whether more replies are wanted.
    """

    def __init__(self, need: int | None, has_timeout: bool, line: int) -> None:
        self.need = need
        self.has_timeout = has_timeout
        self.line = line
        self.replies: list[tuple[str, Payload]] = []
        self.task: Task | None = None
        self.is_open = True

    def __await__(self) -> Generator[Call, Any, Any]:
        return (yield self)

    @property
    def is_ready(self) -> bool:
        return len(self.replies) >= (1 if self.need is None else self.need)

    def take(self) -> object:
        """Return the result of ``await``: the next node with its reply, or a whole quorum, which closes the call."""
        self.task = None
        if self.need is None:
            node, payload = self.replies.pop(0)
            return node, payload.value
        self.is_open = False
        return [payload.value for _, payload in self.replies]


class Task:
    """A coroutine that handles a ``cause``, or that the code has started with asyncio. It acts like asyncio's Task.

    A coroutine can't be copied or compared, so the search compares ``past`` and ``seen`` instead.

    Attributes:
        cause: The request, the ``invoke``, or the timer that it handles. It's None if asyncio has started it.
        call: The last one that it has waited for.
        past: All inputs and memory that it could read so far. These determine its local variables.
        seen: By ID, the mutable objects that were in the actor's attributes while it ran. It may still refer to them,
            and other code can change them while it waits.
        is_gathered: Whether ``gather`` takes its error. It can fail before that has begun to wait.
    """

    def __init__(self, coroutine: Coroutine[Any, Any, Any], cause: Event | None, number: int, line: int) -> None:
        self.coroutine = coroutine
        self.cause = cause
        self.number = number
        self.line = line
        self.past: tuple[Hashable, ...] = (cause,)
        self.seen: dict[int, object] = {}
        self.call: Call | None = None
        self.is_gathered = False
        self.is_done = False
        self.value: object = None
        self.error: BaseException | None = None

    def __hash__(self) -> int:
        """A set of tasks has the same order in every replay."""
        return self.number

    def __await__(self) -> Generator[AnyOf, Any, Any]:
        if not self.is_done:
            yield AnyOf([self])
        return self.result()

    def done(self) -> bool:
        return self.is_done

    def exception(self) -> BaseException | None:
        return self.error

    def result(self) -> object:
        if self.error:
            raise self.error
        return self.value

    def cancel(self) -> None:
        """End it now. Its ``except`` and ``finally`` run, but only up to their first ``await``."""
        if self.is_done:
            return
        self.is_done = True
        self.error = CancelledError()
        if self.call:
            self.call.is_open = False
        with suppress(CancelledError, StopIteration):
            self.coroutine.throw(self.error)
        self.coroutine.close()

    def cancelled(self) -> bool:
        return isinstance(self.error, CancelledError)


class Process:
    """A node or a client. Creating one and each ``step`` can raise Mistake.

    Args:
        seed: Determines its clock and its random numbers. With an odd one, these are unlucky.
        is_comparable: Whether it has a ``fingerprint``. That makes its steps much slower, and they can raise Opaque.

    Attributes:
        actor: The object of the learner's class.
        calls: The requests that still wait for replies, by number.
        call_count: How many calls it has made. A restart doesn't reset it, so an old reply never fits a new call.
    """

    def __init__(
        self, program: Program, name: str, nodes: tuple[str, ...], seed: int = 0, *, is_comparable: bool = False
    ) -> None:
        self.program = program
        self.name = name
        self.nodes = nodes
        self.is_comparable = is_comparable
        self.is_node = name in nodes
        self.disk: dict[Any, Any] = {}
        self.calls: dict[int, Call] = {}
        self.call_count = 0
        self.environment = Environment(seed, name, is_unlucky=seed % 2 == 1)
        self._outputs: list[Event] = []

        self._task_count = 0
        self._has_spawned = False
        # Where the running task or method has started.
        self._start_line = 0
        self._ready_tasks: deque[Task] = deque()
        self._waiting_for_tasks: dict[Task, AnyOf] = {}

        # The first start is like a restart with an empty disk.
        self.step(Event("restart", name, name))

    def step(self, event: Event) -> list[Event]:
        """Handle an event, and return the requests, the replies, the alarms, and the ``return`` that it causes."""
        # All processes share the stand-ins for modules, so point those at this one.
        modules = self.program.modules
        modules.process = self
        modules.environment = self.environment

        self._outputs = []
        self.program.run(self._step, event)
        return self._outputs

    # What the learner's code asks for

    def call(
        self, method: str, message: Message, targets: Sequence[str] | None, need: int | None, has_timeout: bool
    ) -> Call:
        """Send a request to the ``targets``, or with None to all nodes, and return the call that collects the replies.

        ``method`` names the method of Actor that the learner has used. Raises Mistake if its arguments are wrong.
        """
        if not isinstance(message, Message):
            raise Mistake("not_a_message", found=getattr(message, "__name__", repr(message)))
        handler = _handler_of(type(message).__name__)
        if not hasattr(self.program.node, handler):
            raise Mistake("no_handler", message=type(message).__name__, handler=handler)
        nodes = self.nodes if targets is None else self._valid_nodes(targets)
        if need is not None and (type(need) is not int or not 0 <= need <= len(nodes)):
            raise Mistake("impossible_quorum", need=repr(need), most=len(nodes))
        if self.program.on_call:
            self.program.on_call(method, message)

        self.call_count += 1
        payload = self.program.payload(message)
        line = self._current_line()
        for node in nodes:
            self._outputs.append(Event("request", self.name, node, self.call_count, payload, line))
        call = Call(need, has_timeout, line)
        self.calls[self.call_count] = call
        return call

    def set_alarm(self, kind: Literal["wake", "timeout"], name: str) -> Call:
        """Return a call without requests, which only an event of this kind ends. That event is an output, too.

        ``name`` is the function of asyncio that waits for it.
        """
        self.call_count += 1
        line = self._current_line()
        self._outputs.append(Event(kind, self.name, self.name, self.call_count, self.program.payload(name), line))
        call = Call(need=1, has_timeout=kind == "timeout", line=line)
        self.calls[self.call_count] = call
        return call

    def _valid_nodes(self, targets: Sequence[str]) -> list[str]:
        """Turn one name, or several, into a sorted list without repeats. Raises Mistake if one isn't a node's."""
        names = [targets] if isinstance(targets, str) else list(targets)
        for name in names:
            if name not in self.nodes:
                raise Mistake("unknown_node", found=repr(name), nodes=", ".join(self.nodes))
        return sorted(set(names))

    def spawn(self, coroutine: Any) -> Task:
        """Start a task once the current one waits, as ``asyncio.create_task`` does. Raises Mistake if it can't run."""
        if isinstance(coroutine, Task):
            return coroutine
        if not isinstance(coroutine, CoroutineType):
            raise Mistake("not_a_task")
        self._task_count += 1
        self._has_spawned = True
        task = Task(coroutine, cause=None, number=self._task_count, line=self._current_line())
        self._ready_tasks.append(task)
        return task

    def wake_waiters(self, subject: object) -> bool:
        """Let the tasks that wait for a task or a lock continue after the current one. Return whether there are any."""
        waiters = [waiter for waiter, awaited in self._waiting_for_tasks.items() if subject in awaited]
        for waiter in waiters:
            del self._waiting_for_tasks[waiter]
            self._ready_tasks.append(waiter)
        return bool(waiters)

    def _current_line(self) -> int:
        """Return the learner's line that is running, or else the one that has started this task."""
        # Walk up the stack, from above this method's caller to the beginning of the step.
        frame: Any = sys._getframe(2)
        while frame and frame.f_code is not Process._step.__code__:
            if frame.f_code.co_filename == FILENAME:
                return int(frame.f_lineno)
            frame = frame.f_back
        return self._start_line

    # Comparing states

    def fingerprint(self) -> Hashable:
        """Return something that is only equal for processes that will behave the same. Can raise Opaque."""
        # The rest of this covers neither asyncio's tasks, nor random numbers, clocks, and caches.
        if self._has_spawned or self.environment.is_in_use:
            raise Opaque
        open_calls = []
        for number, call in self.calls.items():
            past = call.task.past if call.task else None
            open_calls.append((number, tuple(call.replies), past))
        waiting_tasks = [call.task for call in self.calls.values() if call.task]
        return self.name, self._describe_memory(waiting_tasks), self.call_count, tuple(open_calls)

    def _attributes(self) -> list[tuple[str, object]]:
        return [(name, value) for name, value in vars(self.actor).items() if name != "_process"]

    def _describe_memory(self, tasks: Iterable[Task]) -> Hashable:
        """Describe the attributes and what the tasks have seen: the data, its types, and which parts are one object.

        Raises Opaque if any of it isn't data.
        """
        seen_by_tasks = [list(task.seen.values()) for task in tasks]
        memory = (self._attributes(), seen_by_tasks)
        try:
            text = text_of(memory)
            mutables = list(mutables_in(memory))
        except Mistake, RecursionError:
            raise Opaque from None

        # IDs differ between replays, so number the objects in the order in which they first appear.
        numbers_by_id: dict[int, int] = {}
        identities = []
        for mutable in mutables:
            number = numbers_by_id.setdefault(id(mutable), len(numbers_by_id))
            identities.append((type(mutable).__name__, number))
        return text, tuple(identities)

    def _extend_past(self, task: Task, *inputs: Hashable) -> None:
        """Note everything that a task can see now: the memory, and any ``inputs`` that it's resumed with."""
        task.past += (self._describe_memory([task]), self.call_count, *inputs)
        for mutable in mutables_in(tuple(self._attributes())):
            task.seen[id(mutable)] = mutable

    # Events

    def _step(self, event: Event) -> None:
        """Pass an event to the learner's code, run the tasks that become ready, and forget the closed calls."""
        match event.kind:
            case "request":
                self._run_method(event, _handler_of(event.payload.type.__name__), event.payload.arguments)
            case "reply" | "wake":
                self._receive_reply(event)
            case "invoke":
                method, *arguments = event.payload.value
                if not hasattr(self.actor, method):
                    raise Mistake("no_operation", name=method)
                self._run_method(event, method, arguments)
            case "timer":
                self._run_method(event, "on_timer", ())
            case "timeout":
                call = self.calls[event.call]
                call.is_open = False
                assert call.task is not None
                self._resume(call.task, None, is_timeout=True)
            case "restart":
                self._restart()

        while self._ready_tasks:
            self._resume(self._ready_tasks.popleft(), None)

        if self.is_node:
            # The code may have assigned something else to self.disk.
            disk = getattr(self.actor, "disk", None)
            if not isinstance(disk, dict):
                raise Mistake("disk_replaced")
            self.disk = disk
        if self.calls:
            self.calls = {number: call for number, call in self.calls.items() if call.is_open}

    def _restart(self) -> None:
        """Replace the actor with a new one that only keeps the disk, and run its ``__init__`` and ``start``."""
        self.calls = {}
        self._waiting_for_tasks = {}
        self.environment.restart()

        # The lab's attributes come before __init__, which may use them.
        self.actor: Actor = object.__new__(self.program.node if self.is_node else self.program.client)
        vars(self.actor).update(
            _process=self,
            name=self.name,
            nodes=self.nodes,
            peers=tuple(node for node in self.nodes if node != self.name),
            majority=len(self.nodes) // 2 + 1,
        )
        if self.is_node:
            vars(self.actor)["disk"] = self._copy_of_disk()
        self.actor.__init__()  # type: ignore[misc]

        result: Any = self.actor.start()  # type: ignore[func-returns-value]
        is_async = isinstance(result, CoroutineType)
        if is_async:
            result.close()
        if is_async or self._outputs or self._ready_tasks:
            raise Mistake("sends_in_start", self.actor.start.__code__.co_firstlineno)

    def _copy_of_disk(self) -> dict[Any, Any]:
        """Return the disk after a restart. It no longer shares any object with the old memory."""
        if not self.disk:
            return {}
        # Only data survives. This raises Mistake for anything else.
        text_of(self.disk)
        return deepcopy(self.disk)

    def _receive_reply(self, reply: Event) -> None:
        """Add a reply to its call, if that's still open. Once there are enough, resume the task that waits."""
        call = self.calls.get(reply.call)
        if call is None:
            return
        # A quorum counts each node once, and hides the order in which they have replied.
        if call.need and any(node == reply.source for node, _ in call.replies):
            return
        call.replies.append((reply.source, reply.payload))
        if call.need:
            call.replies.sort()

        task = call.task
        if task and call.is_ready:
            self._resume(task, call.take())

    # Coroutines

    def _run_method(self, cause: Event, name: str, arguments: Iterable[object]) -> None:
        """Call the learner's method for an event. An async one becomes a task, which may end in a later step."""
        method = getattr(self.actor, name)
        self._start_line = method.__code__.co_firstlineno
        # If the arguments don't fit, the error comes from no line of the method, so it gets this one.
        self.program.returned_at = self._start_line

        result = method(*arguments)
        if isinstance(result, CoroutineType):
            self._task_count += 1
            self._resume(Task(result, cause, self._task_count, self._start_line), None)
        else:
            self._respond(cause, result)

    def _resume(self, task: Task, value: object, *, is_timeout: bool = False) -> None:
        """Run a task until it ends or has to wait. Its current ``await`` returns the value, or raises Timeout."""
        self._start_line = task.line
        while not task.is_done:
            if self.is_comparable:
                self._extend_past(task, is_timeout, text_of(value))
            try:
                awaited = task.coroutine.throw(Timeout()) if is_timeout else task.coroutine.send(value)
            except StopIteration as stop:
                self._end_task(task, stop.value, error=None)
                return
            except (Exception, CancelledError) as error:
                # An error that escapes from a handler or an operation is a mistake, unless the operation gives up.
                if task.cause:
                    gives_up = task.cause.kind == "invoke" and isinstance(error, Timeout | Failed)
                    if not gives_up:
                        raise
                self._end_task(task, None, error)
                return

            if isinstance(awaited, AnyOf):
                self._waiting_for_tasks[task] = awaited
                return
            call: Call = awaited
            if not call.is_ready:
                call.task = task
                task.call = call
                if self.is_comparable:
                    self._extend_past(task)
                return

            # The replies have arrived already, so the task continues.
            value = call.take()
            is_timeout = False

    def _end_task(self, task: Task, value: object, error: BaseException | None) -> None:
        """Store a task's result. Respond to the event that has caused it, or else wake the tasks that wait for it."""
        task.is_done = True
        task.value = value
        task.error = error
        if task.cause:
            self._respond(task.cause, value, error)
            return

        has_waiters = self.wake_waiters(task) or task.is_gathered
        # Otherwise, a bug in a background task would go unnoticed.
        if error and not has_waiters and not isinstance(error, Timeout | Failed | CancelledError):
            raise error

    def _respond(self, cause: Event, result: object, error: BaseException | None = None) -> None:
        """Output the result of a method: as the reply to a request, or as the ``return`` of an operation."""
        if cause.kind == "timer":
            return
        payload = self.program.payload(result)
        line = self.program.line_of(error) if error else self.program.returned_at

        if cause.kind == "request":
            if result is None and _handler_of(cause.payload.type.__name__) in self.program.without_return:
                payload = ACKNOWLEDGMENT
            self._outputs.append(Event("reply", self.name, cause.source, cause.call, payload, line))
        else:
            method, *_ = cause.payload.value
            outcome = _outcome_of(method, result, error)
            if method == "write" and outcome == "ok":
                payload = ACKNOWLEDGMENT
            self._outputs.append(Event("return", self.name, self.name, cause.call, payload, line, outcome))


def _outcome_of(method: str, result: object, error: BaseException | None) -> Outcome:
    """Return how an operation has ended, from what the client's method has returned or raised."""
    if method == "write" and (result is False or isinstance(error, Timeout)):
        return "unknown"
    if error or (method == "propose" and result is None):
        return "fail"
    return "ok"


@cache
def _handler_of(message: str) -> str:
    """Return the name of the method that handles a type of message: ``on_put_value`` for ``PutValue``."""
    return "on_" + re.sub(r"(?<=.)(?=[A-Z])", "_", message).lower()
