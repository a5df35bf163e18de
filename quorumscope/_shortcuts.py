"""The most common commands, as methods of a simulation. Each one builds its command, and calls ``apply``."""

import inspect
import warnings
from collections.abc import Callable, Iterable
from functools import wraps
from numbers import Real
from typing import Any, Concatenate, Literal, Protocol, cast, overload

from engine import Refused
from engine.cluster import protocol_of
from engine.model.changes import ClusterState
from engine.model.commands import Command, Crash, Delete, Gossip, Heal, Partition, Read, Restart, Write
from engine.model.values import ReadLevel, WriteLevel
from quorumscope._errors import explained
from quorumscope._operations import LiveOperation
from webapp.arguments import plain

_IGNORED_VIA = 'via has no effect, because clients talk to the replicas themselves. Try strategy="coordinator".'
_PARTITION = 'sim.partition(["A", "n1"], ["B", "n2", "n3"])'


class _OperationMethod[**P](Protocol):
    @overload
    def __call__(self, *args: P.args, **kwargs: P.kwargs) -> LiveOperation: ...
    @overload
    def __call__(self, client: str, /, *args: P.args, **kwargs: P.kwargs) -> LiveOperation: ...


def _client_may_come_first[**P](method: Callable[Concatenate[Any, P], LiveOperation]) -> _OperationMethod[P]:
    """Also accept the order of the command's fields: ``read("B", "x")`` is ``read("x", client="B")``."""
    _self, *required = inspect.getfullargspec(inspect.unwrap(method)).args

    @wraps(method)
    def call(self: object, *args: Any, **kwargs: Any) -> LiveOperation:
        positional = [name for name in required if name not in kwargs]
        if len(args) > len(positional) and "client" not in kwargs:
            kwargs["client"] = args[0]
            args = args[1:]
        return method(self, *args, **kwargs)

    return cast(_OperationMethod[P], call)


class Shortcuts:
    """A base of ``Simulation``. Like ``apply``, these methods don't advance the clock, and can raise Refused."""

    def apply(self, command: Command) -> Any:
        raise NotImplementedError

    @property
    def settings(self) -> ClusterState:
        raise NotImplementedError

    def _start(self, command: Write | Read | Delete) -> LiveOperation:
        if command.via and not protocol_of(self.settings).has_coordinator:
            warnings.warn(_IGNORED_VIA, stacklevel=5)
        return self.apply(command)

    @_client_may_come_first
    @explained()
    def write(
        self,
        key: str,
        value: str | float,
        *,
        client: str = "A",
        via: str | None = None,
        w: int | None = None,
        level: WriteLevel | None = None,
        timestamp_us: int | None = None,
        ttl_us: int | None = None,
    ) -> LiveOperation:
        """Start a ``Write``. A number becomes text.

        After ``run``, the operation has its ``outcome``. The client can also come first: ``write("B", "x", "plum")``.
        """
        text: Any = str(value) if isinstance(value, Real) else value
        return self._start(Write(client, key, text, via, w, level, timestamp_us, ttl_us))

    @_client_may_come_first
    @explained()
    def read(
        self,
        key: str,
        *,
        client: str = "A",
        via: str | None = None,
        r: int | None = None,
        read_from: str | None = None,
        level: ReadLevel | None = None,
    ) -> LiveOperation:
        """Start a ``Read``.

        After ``run``, the operation has its ``value``. The client can also come first: ``read("B", "x")``.
        """
        return self._start(Read(client, key, via, r, read_from, level))

    @_client_may_come_first
    @explained()
    def delete(
        self,
        key: str,
        *,
        client: str = "A",
        via: str | None = None,
        w: int | None = None,
        level: WriteLevel | None = None,
        timestamp_us: int | None = None,
    ) -> LiveOperation:
        """Start a ``Delete``.

        After ``run``, the operation has its ``outcome``. The client can also come first: ``delete("B", "x")``.
        """
        return self._start(Delete(client, key, via, w, level, timestamp_us))

    @explained()
    def crash(self, node: str, disk: Literal["kept", "lost"] = "kept", announced: bool = False) -> None:
        """Crash a node."""
        self.apply(Crash(node, disk, announced))

    @explained()
    def restart(self, node: str) -> None:
        """Restart a crashed node."""
        self.apply(Restart(node))

    @explained(_PARTITION)
    def partition(self, *groups: Iterable[str] | Iterable[Iterable[str]]) -> None:
        """Split the network.

        Give two or more groups, as in ``partition(["A", "n1"], ["B", "n2", "n3"])``, or one list of them. Nodes and
        clients that are in no group can still reach everyone.
        """
        sides = plain(groups[0] if len(groups) == 1 else groups)
        if isinstance(sides, tuple) and len(sides) < 2:
            # The command accepts that, but it wouldn't cut anyone off.
            raise Refused("invalid", reason=f"Expected at least two groups, as in {_PARTITION}")
        self.apply(Partition(sides))

    @explained()
    def heal(self) -> None:
        """End the partition and all faults of links."""
        self.apply(Heal())

    @explained()
    def gossip(self, node: str | None = None) -> None:
        """Start a gossip round.

        Without a ``node``, every node that is up starts one. Peers are random, so it may take several rounds.
        """
        self.apply(Gossip(node))
