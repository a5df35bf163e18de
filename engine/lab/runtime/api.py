"""The classes that a learner builds on. There is no asyncio: ``await`` passes a call to the process."""

from collections.abc import AsyncIterator, Sequence
from dataclasses import dataclass
from typing import Any, dataclass_transform


class Timeout(TimeoutError):
    """Too few replies came in time. Only a call with ``timeout=True`` or ``asyncio.wait_for`` raises it.

    If a write lets it escape, or returns False, it doesn't know whether it has taken effect.
    """


class Failed(Exception):
    """Raise this from an operation that has had no effect, and never will."""


@dataclass_transform(frozen_default=True)
class Message:
    """A request. Subclass it, with any fields.

    ``class PutValue(Message)`` goes to a node's method ``on_put_value``, with its fields as arguments. Whatever that
    returns is the reply. Requests and replies are copies, and can be late, overtake each other, or arrive twice.
    """

    def __init_subclass__(cls) -> None:
        dataclass(frozen=True)(cls)


class Actor:
    """What nodes and clients have in common.

    Attributes:
        name: Its own name, such as ``n1`` or ``A``.
        nodes: The names of all nodes.
        peers: The names of all nodes but itself.
        majority: The smallest number that is more than half of the nodes.
    """

    name: str
    nodes: tuple[str, ...]
    peers: tuple[str, ...]
    majority: int
    _process: Any

    def start(self) -> None:
        """Set up the attributes. This runs at the beginning, and again after each crash."""

    async def quorum(
        self, message: Message, need: int, to: Sequence[str] | None = None, timeout: bool = False
    ) -> list[Any]:
        """Send a request to all nodes, or to those in ``to``, and wait until ``need`` different ones have replied.

        Returns:
            These replies, in the order of the nodes' names.

        Raises:
            Timeout: With ``timeout=True``, the replies took too long. The request may still arrive.
        """
        replies: list[Any] = await self._process.call("quorum", message, to, need, timeout)
        return replies

    async def ask(self, node: str, message: Message, timeout: bool = False) -> Any:
        """Send a request to one node, and return its reply. See ``quorum`` for ``timeout``.

        Raises:
            Timeout: With ``timeout=True``, the reply took too long.
        """
        replies = await self._process.call("ask", message, [node], need=1, has_timeout=timeout)
        return replies[0]

    def send(self, node: str, message: Message) -> None:
        """Send a request to one node, and don't wait for its reply."""
        call = self._process.call("send", message, [node], need=1, has_timeout=False)
        call.is_open = False

    def broadcast(self, message: Message, to: Sequence[str] | None = None) -> AsyncIterator[tuple[str, Any]]:
        """Send a request to all nodes, or to those in ``to``.

        ``async for node, reply in self.broadcast(...)`` gets each reply as it arrives, including duplicates. The loop
        only ends with ``break`` or ``return``.
        """
        return _Replies(self._process.call("broadcast", message, to, need=None, has_timeout=False))


class Node(Actor):
    """A replica. It has a method ``on_...`` for each message, with ``def`` or ``async def``.

    If it has a method ``on_timer``, that's called repeatedly, at any time.

    Attributes:
        disk: A dict that survives a crash. No other attribute does.
    """

    disk: dict[Any, Any]


class Client(Actor):
    """A client. It has ``async def write(self, key, value)`` and ``async def read(self, key)``.

    For consensus, it has ``async def propose(self, key, value)`` instead, which returns the decision, or None to give
    up.
    """


class _Replies:
    """The iterator of a broadcast. Each turn of the loop awaits the same call again, and gets its next reply."""

    def __init__(self, call: Any) -> None:
        self._call = call

    def __aiter__(self) -> _Replies:
        return self

    def __anext__(self) -> Any:
        return self._call

    def __del__(self) -> None:
        # The loop has ended. Replies that no one waits for would multiply the states of the search.
        self._call.is_open = False
