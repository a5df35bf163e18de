"""A learner's protocol as one of the engine's, so that it has the usual network, faults, and commands."""

from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager
from typing import Any

from engine.cluster import (
    PROTOCOLS,
    Client,
    ClientRole,
    Message,
    Node,
    Protocol,
    Role,
    Timer,
    handles,
    register_protocol,
)
from engine.lab.runtime.data import Payload
from engine.lab.runtime.process import Event
from engine.lab.runtime.process_group import ProcessGroup, ProcessStep
from engine.model.commands import OperationCommand
from engine.model.outcomes import Refused
from engine.model.units import Us

STRATEGY = "lab"


class Packet(Message, frozen=True, kw_only=True):
    """A request or a reply. Its ``operation`` is its index in ``Adapter.sent``, so the changes say which one it is."""

    # In the lab, a node that is down is silent. Its host would refuse a message with the leg of a request.
    leg = "A"


class CallDue(Timer, frozen=True):
    call: int


class Adapter:
    """Connects the processes of a run to the nodes and clients of a simulation.

    Coroutines can't be copied, so that simulation can't be forked. To go back in time, run its commands again.

    Args:
        on_step: Is called after each event that a process has handled.
        timeout_us: When a call with ``timeout=True`` gives up. With None, it only does when it gets that event.

    Attributes:
        sent: All requests and replies so far.
    """

    def __init__(self, run: ProcessGroup, on_step: Callable[[ProcessStep], None], timeout_us: Us | None) -> None:
        self.run, self.on_step, self.timeout_us = run, on_step, timeout_us
        self.sent: list[Event] = []
        self.roles: dict[str, ProcessRole] = {}

    @contextmanager
    def registered(self) -> Iterator[None]:
        """Offer the protocol as the ``strategy`` STRATEGY."""
        adapter = self

        @register_protocol
        class LabProtocol(Protocol):
            name = STRATEGY
            settings = ("gossip_every_us",)
            has_coordinator = False

            def node_roles(self, node: Node[Any]) -> tuple[Role, ...]:
                return (NodeProcess(node, adapter),)

            def client_role(self, client: Client) -> ClientRole:
                return ClientProcess(client, adapter)

        try:
            yield
        finally:
            del PROTOCOLS[STRATEGY]


class ProcessRole(Role):
    """Give a process its events, and send its outputs."""

    def __init__(self, host: Node[Any] | Client, adapter: Adapter) -> None:
        super().__init__(host)
        self.adapter, self.process = adapter, adapter.run.process(host.id)
        adapter.roles[host.id] = self

    def handle(self, event: Event) -> None:
        adapter, count = self.adapter, self.process.count
        # After a mistake, the process is in the middle of a step.
        if adapter.run.problem:
            return
        step = adapter.run.step(event)
        for output in step.outputs:
            if output.kind != "return":
                self.out.send(output.target, Packet(operation=str(len(adapter.sent))))
                adapter.sent.append(output)
        for number, call in self.process.calls.items():
            if number > count and call.has_timeout and adapter.timeout_us:
                self.out.wake_after(adapter.timeout_us, CallDue(number))
        adapter.on_step(step)

    def own(self, kind: Any, call: int = 0) -> Event:
        """Return an event that comes from no other process."""
        return Event(kind, self.host.id, self.host.id, call)

    @handles(Packet)
    def on_packet(self, _source: str, packet: Packet) -> None:
        self.handle(self.adapter.sent[int(str(packet.operation))])

    def expects(self, timer: CallDue) -> bool:
        return timer.call in self.process.calls

    @handles(CallDue)
    def on_call_due(self, timer: CallDue) -> None:
        self.handle(self.own("timeout", timer.call))


class NodeProcess(ProcessRole):
    has_crashed = False

    def stop(self) -> None:
        self.has_crashed = True
        self.adapter.on_step(self.adapter.run.step(self.own("crash")))

    def start(self) -> None:
        if self.has_crashed:
            self.handle(self.own("restart"))

    def gossip(self) -> None:
        if self.process.program.has_timer:
            self.handle(self.own("timer"))


class ClientProcess(ProcessRole, ClientRole):
    """In a check of agreement, a write is a proposal."""

    @property
    def pending(self) -> Collection[str]:
        return [str(one.number) for one in self.adapter.run.history.pending if one.client == self.host.id]

    def check(self, command: OperationCommand) -> None:
        if self.pending:
            raise Refused("too_many_pending", "client", client=self.host.id, max=1)

    def begin(self, operation: str, command: OperationCommand) -> None:
        run = self.adapter.run
        payload = Payload(
            (run.rubric.methods[0], command.key, command.value) if command.value else ("read", command.key)
        )
        self.handle(self.own("invoke", len(run.history.operations))._replace(payload=payload))
