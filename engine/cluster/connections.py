"""The connections between clients and nodes, which deliver each request at most once."""

from collections.abc import Collection
from typing import Any

from engine.cluster.client import Client, ClientRequest
from engine.cluster.node import Node
from engine.kernel.network import Network

# Don't look for requests to forget until there are this many.
KEPT_MIN = 100


class ClientConnections:
    """The requests that have reached each node's host, whether its process got them or the host refused them.

    As with TCP, this state is the host's, so it outlasts the process and its disk. That's what makes a refusal
    definite: no copy of a refused request has reached the process, and none ever will.

    Attributes:
        is_full: Whether it's time for ``forget_finished``.
    """

    def __init__(self) -> None:
        # The latest attempt that has arrived, by operation and node.
        self._attempts: dict[tuple[str, str], int] = {}
        self._kept_max = KEPT_MIN
        self.is_full = False

    def is_copy(self, node: str, request: ClientRequest) -> bool:
        """Return True if a request has arrived before, or if a later attempt has overtaken it."""
        return request.attempt <= self._attempts.get((request.operation, node), 0)

    def admit(self, node: str, request: ClientRequest) -> None:
        """Record that a request has arrived."""
        self._attempts[request.operation, node] = request.attempt
        self.is_full = len(self._attempts) > self._kept_max

    def forget_finished(self, network: Network, nodes: Collection[Node[Any]], clients: Collection[Client]) -> None:
        """Free the memory of operations for which no request can arrive anymore, here and in the nodes.

        Nodes behave as if they remembered every request forever. But a protocol may stop showing late answers, so the
        digest depends on when this is called.
        """
        messages = [envelope.body for envelope in network.envelopes()]
        for node in nodes:
            messages += [message for _, message in node.waiting_messages()]
        unfinished = {message.operation for message in messages if type(message) is ClientRequest}
        for client in clients:
            unfinished.update(client.driver.pending)

        for node in nodes:
            for role in node.roles:
                role.forget_except(unfinished)
        self._attempts = {
            (operation, node): attempt
            for (operation, node), attempt in self._attempts.items()
            if operation in unfinished
        }
        # Waiting for twice as many keeps the cost per request constant.
        self._kept_max = KEPT_MIN + 2 * len(self._attempts)
        self.is_full = False
