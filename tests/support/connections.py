"""Stand-ins for what's around a server's connection: its socket, and the clock."""

from webapp.server.limits.meter import Meter
from webapp.server.limits.scheduling import HALF_LIFE_S, Processor
from webapp.server.limits.tcp import TcpConnection
from webapp.server.limits.usage import Usage
from webapp.server.memory import Memory
from webapp.server.monitoring import Metrics


class NotingSocket:
    def __init__(self, arrived: bytes = b"") -> None:
        self.timeouts: list[float | None] = []
        self.is_shut_down = False
        self.arrived = arrived

    def settimeout(self, seconds: float | None) -> None:
        self.timeouts.append(seconds)

    def recv(self, size: int, _flags: int) -> bytes:
        return self.arrived[:size]

    def shutdown(self, _how: int) -> None:
        self.is_shut_down = True


class ManualTime:
    """Replaces the module ``time``. Its clocks only move when a test moves them."""

    def __init__(self) -> None:
        self.now_s = 100.0
        self.sleeps: list[float] = []

    def monotonic(self) -> float:
        return self.now_s

    process_time = monotonic

    def sleep(self, seconds: float) -> None:
        self.sleeps.append(seconds)


def idle_processor() -> Processor:
    """Return a processor whose turns end immediately."""
    usage = Usage(HALF_LIFE_S)
    return Processor(usage, Meter(usage, Metrics()), lambda function, *arguments: function(*arguments))


def new_connection(memory: Memory | None = None, network: str = "here") -> TcpConnection:
    return TcpConnection(NotingSocket(), memory or Memory(), network, idle_processor())
