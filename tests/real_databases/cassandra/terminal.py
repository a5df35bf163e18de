"""Type the console's lines into the real cqlsh and nodetool. The nodes have the stock snitches, and really stop."""

import os
import signal
import time
from pathlib import Path

import pexpect

from engine.model.units import HOUR, MS, SECOND
from tests.real_databases.cassandra.nodes import WITHIN_S, CommandFailed, Node, Ring
from tools import programs

CQLSH_VERSION = "6.2.2"
PROMPT = r"(?<=\n)(cqlsh(:\w+)?>| +\.\.\.) $"
HINT_WINDOW_HOURS = 3


class Terminal(Ring):
    """Three nodes, as in the Compose file, and one cqlsh. Signals stand in for Docker.

    Attributes:
        hurries_hints: Whether a node gets its hints as soon as it's back, as in the console, and not from a timer.
    """

    def __init__(self, folder: Path) -> None:
        super().__init__(folder, cluster_name="Test Cluster", endpoint_snitch="SimpleSnitch")
        self.hurries_hints = True
        self._by_name = {node.name: node for node in self.nodes}
        self._host = self.nodes[0]
        self._cqlsh: pexpect.spawn[str] | None = None
        self.callback(self._quit)

    def reset(self, schema: list[str]) -> None:
        """Start all nodes, create the keyspace again with these lines, and open a new cqlsh on n1."""
        for node in self.running:
            os.kill(node.pid, signal.SIGCONT)
        self._docker("start", [node for node in self.nodes if not node.is_running])
        self._deliver_hints()
        for node in self.nodes:
            node.nodetool("enablehandoff")
        self.change_schema("DROP KEYSPACE IF EXISTS shop")
        for line in schema:
            self.enter(line)
        self._connect(self.nodes[0])

    def enter(self, line: str) -> str | None:
        """Run a line, and return its output. Docker's is None."""
        match line.split():
            case ["docker", "exec", "-it", name, "cqlsh"]:
                return self._connect(self._by_name[name])
            case ["docker", "exec", name, "nodetool", *words]:
                return _nodetool(self._by_name[name], words)
            case ["nodetool", *words]:
                return _nodetool(self._host, words)
            case ["docker", verb, *names]:
                self._docker(verb, [self._by_name[name] for name in names])
                return None
            case ["sleep", duration]:
                self._sleep(duration)
                return ""
        assert self._cqlsh
        self._cqlsh.sendline(line)
        _echo, _, reply = self._until_prompt().partition("\n")
        return reply

    def _docker(self, verb: str, nodes: list[Node]) -> None:
        if verb == "stop":
            self.stop(*nodes)
        elif verb == "start":
            self._set_hint_window(HINT_WINDOW_HOURS * HOUR)
            self.start(*nodes)
            if self.hurries_hints:
                self._deliver_hints()
        else:
            for node in nodes:
                os.kill(node.pid, {"pause": signal.SIGSTOP, "unpause": signal.SIGCONT}[verb])

    def _deliver_hints(self) -> None:
        for node in self.running:
            node.ask("hints")
            node.nodetool("resumehandoff")

    def _sleep(self, duration: str) -> None:
        """Wait. An hour only takes a second, so the hint window shrinks as much, until the next node starts."""
        if duration.endswith("h"):
            self._set_hint_window(HINT_WINDOW_HOURS * SECOND)
        time.sleep(int(duration.removesuffix("h")))

    def _set_hint_window(self, window_us: int) -> None:
        for node in self.running:
            node.nodetool("setmaxhintwindow", window_us // MS)

    def _connect(self, node: Node) -> str:
        self._quit()
        self._host = node
        self._cqlsh = pexpect.spawn(
            programs.cqlsh(CQLSH_VERSION),
            ["--no-color", "--connect-timeout=60", "--request-timeout=60", node.address],
            env={"TERM": "dumb", "HOME": str(self.folder), "LANG": "C.UTF-8"},
            encoding="utf-8",
            timeout=WITHIN_S,
            dimensions=(500, 400),
        )
        return self._until_prompt()

    def _until_prompt(self) -> str:
        assert self._cqlsh
        self._cqlsh.expect(PROMPT)
        return str(self._cqlsh.before).replace("\r", "")

    def _quit(self) -> None:
        if self._cqlsh:
            self._cqlsh.close(force=True)


def _nodetool(node: Node, words: list[str]) -> str:
    try:
        return node.nodetool(*words)
    except CommandFailed as failure:
        return str(failure)
