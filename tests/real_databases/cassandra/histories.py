"""Histories from concurrent clients on a real cluster that loses messages, in Jepsen's format."""

from concurrent.futures import ThreadPoolExecutor
from itertools import count
from pathlib import Path
from random import Random

import quorumscope as qs
from engine.model.commands import CompareAndSet, OperationCommand, Read, Write
from tests.real_databases.cassandra.real import VERBS, Cassandra
from tests.real_databases.stories import KEY, Lose, Story

COORDINATORS = ("n1", "n2", "n3", "n4")
LOSS_RATE = 0.1
OPERATIONS_PER_CLIENT = 50
FAILURES = ("timeout", "unavailable", "unknown", "failure")
# For the level of the reads. At SERIAL, every write is a transaction.
EXPECTED_VERDICTS = {"SERIAL": "ok", "ONE": "violated"}


def record_history(cluster: Cassandra, level: str, path: Path) -> qs.History:
    """Let a client for each coordinator read and write one key. Save their history, and return it."""
    cluster.begin(Story("", [], nodes=len(COORDINATORS), settings={"hint_window_us": 0}))
    for message in VERBS:
        cluster.apply(Lose(message, COORDINATORS))
    for node in cluster.nodes:
        node.ask("loss-rate", LOSS_RATE)
    clients = _Clients(cluster, level)
    with ThreadPoolExecutor(len(COORDINATORS)) as pool:
        list(pool.map(clients.run, COORDINATORS))
    for node in cluster.nodes:
        node.ask("loss-rate", 1)
    path.write_text("".join(clients.events))
    return qs.read_histories(path)[0]


class _Clients:
    def __init__(self, cluster: Cassandra, level: str) -> None:
        self.cluster = cluster
        self.level = level
        self.events: list[str] = []
        self._values = count(1)
        self._processes = count()

    def run(self, coordinator: str) -> None:
        random = Random(coordinator)
        process = next(self._processes)
        last_seen = None
        for _ in range(OPERATIONS_PER_CLIENT):
            command = self._next_command(coordinator, last_seen, reads=random.random() < 0.5)
            self._log(process, "invoke", command, command.value)
            answer = self.cluster.request(command)
            if answer in FAILURES:
                self._log(process, "info", command, command.value)
                # For Jepsen, that operation may never end, so its process can't begin another.
                process = next(self._processes)
            elif answer == "not applied":
                self._log(process, "fail", command, command.value)
            else:
                last_seen = None if answer == "nothing" else command.value or answer
                self._log(process, "ok", command, last_seen)

    def _next_command(self, coordinator: str, last_seen: str | None, *, reads: bool) -> OperationCommand:
        if reads:
            return Read("A", KEY, via=coordinator, level=self.level)
        value = str(next(self._values))
        if self.level == "SERIAL":
            return CompareAndSet("A", KEY, value, last_seen, via=coordinator)
        return Write("A", KEY, value, via=coordinator, level=self.level)

    def _log(self, process: int, event_type: str, command: OperationCommand, value: str | None) -> None:
        text = f"[{command.expected or 'nil'} {value}]" if isinstance(command, CompareAndSet) else value or "nil"
        self.events.append(f"{{:process {process}, :type :{event_type}, :f :{command.kind}, :value {text}}}\n")
