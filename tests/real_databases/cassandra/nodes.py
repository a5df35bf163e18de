"""Unchanged Cassandra nodes on loopback, from the project's own jars. They need Linux, a JDK 17, and Maven."""

import fcntl
import hashlib
import importlib.util
import json
import logging
import secrets
import socket
import sys
import time
import warnings
from collections.abc import Sequence
from contextlib import ExitStack
from functools import cache
from pathlib import Path
from typing import Any

import pytest

from tests.real_databases.cluster import Process, eventually, run
from tests.real_databases.stories import VERSIONS
from tests.support.services import free_port
from tools import programs

HERE = Path(__file__).parent
JARS = Path(sys.prefix) / f"cassandra-{VERSIONS['cassandra']}"
COPY_JARS = "org.apache.maven.plugins:maven-dependency-plugin:2.8:copy-dependencies"
CONTROL_PORT = 7100
# Six nodes on two busy cores need minutes to start.
WITHIN_S = 600
OPENED_PACKAGES = (
    *(f"java.base/java.{name}" for name in ("io", "lang", "lang.reflect", "nio", "util", "util.concurrent")),
    "java.base/java.util.concurrent.atomic",
    "java.base/jdk.internal.misc",
    "java.base/jdk.internal.ref",
    "java.base/sun.nio.ch",
    "java.management/com.sun.jmx.remote.security",
    "java.management.rmi/com.sun.jmx.remote.internal.rmi",
    "java.rmi/sun.rmi.registry",
    "java.rmi/sun.rmi.server",
    "jdk.management/com.sun.management.internal",
)
LOGBACK = """<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d %p %m%n</pattern></encoder>
  </appender>
  <root level="INFO"><appender-ref ref="out"/></root>
</configuration>"""


class CommandFailed(Exception):
    """A command of Node.java, such as nodetool, has failed. The message is its output."""


@cache
def install() -> None:
    """Download the jars if any is missing, check their hashes, and compile Node.java. Without Java, skip the test."""
    if missing := [name for name in programs.GROUPS["java"] if not programs.find(name)]:
        pytest.skip(f"{programs.MISSING}{missing[0]}. Cassandra needs a JDK 17 and Maven")
    if not (version := run("javac", "--version").strip()).startswith("javac 17"):
        pytest.skip(f"{programs.MISSING}JDK 17 first in PATH, but {version}. Cassandra needs that one")
    if not importlib.util.find_spec("cassandra"):
        pytest.skip(f"{programs.MISSING}driver for Cassandra. It needs Linux, and Python 3.14 or older")

    # Only one process installs at a time.
    with (HERE / "jars.sha256").open() as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        pinned = {name: digest for digest, name in map(str.split, lock)}
        if not all((JARS / name).exists() for name in pinned):
            options = (f"-DoutputDirectory={JARS}", "-DincludeScope=runtime")
            run(
                "mvn",
                "--quiet",
                "--batch-mode",
                "--file",
                str(HERE / "pom.xml"),
                COPY_JARS,
                *options,
                within_s=WITHIN_S,
            )
        found = {jar.name: hashlib.sha256(jar.read_bytes()).hexdigest() for jar in JARS.glob("*.jar")}
        if differing := sorted(dict(found.items() ^ pinned.items())):
            pytest.fail(f"These jars don't match jars.sha256: {', '.join(differing)}. Delete {JARS}.", pytrace=False)
        source, compiled = HERE / "Node.java", JARS / "Node.class"
        if not compiled.exists() or compiled.stat().st_mtime < source.stat().st_mtime:
            run("javac", "-proc:none", "-cp", f"{JARS}/*", "-d", str(JARS), str(source))


class Node(Process):
    """One node. ``settings`` (for cassandra.yaml) and ``properties`` (-Dcassandra.*) apply from its next start."""

    def __init__(self, folder: Path, address: str, place: str, settings: dict[str, Any]) -> None:
        super().__init__(folder, free_port(), ["java"])
        self.name = folder.name
        self.address = address
        self.datacenter, _, rack = place.partition("/")
        self.rack = rack or "rack1"
        self.settings = {"listen_address": address, "rpc_address": address} | settings
        self.properties: dict[str, object] = {
            "storagedir": folder,
            "logdir": folder,
            "jmx.local.port": self.port,
            "clock": "Node$ShiftedClock",
            "ring_delay_ms": 3000,
            "skip_wait_for_gossip_to_settle": 0,
            "superuser_setup_delay_ms": 0,
            "shutdown_announce_in_ms": 200,
        }
        self.clock_ahead_us = 0
        self._session: Any = None

    def command(self) -> list[str]:
        return [
            *super().command(),
            *("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
            *("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"),
            f"-javaagent:{next(JARS.glob('jamm-*.jar'))}",
            *(f"--add-opens={package}=ALL-UNNAMED" for package in OPENED_PACKAGES),
            *(f"-Dcassandra.{name}={value}" for name, value in self.properties.items()),
            *("-Dcassandra-foreground=yes", f"-Djava.io.tmpdir={self.folder}"),
            *(f"-Dnode.port={CONTROL_PORT}", f"-Dnode.ahead_ms={self.clock_ahead_us // 1000}"),
            *("-cp", f"{self.folder}:{JARS}:{JARS}/*", "Node"),
        ]

    def launch(self) -> None:
        self.disconnect()
        settings = {name: value for name, value in self.settings.items() if value is not None}
        (self.folder / "cassandra.yaml").write_text(json.dumps(settings))
        (self.folder / "cassandra-rackdc.properties").write_text(f"dc={self.datacenter}\nrack={self.rack}\n")
        (self.folder / "logback.xml").write_text(LOGBACK)
        super().launch()

    @property
    def is_running(self) -> bool:
        return self._process is not None

    def is_ready(self) -> bool:
        try:
            return bool(self.ask("live"))
        except OSError:
            return False

    def ask(self, *words: object) -> str:
        """Send a command of Node.java, and return its output. Raise CommandFailed if it fails."""
        with socket.create_connection((self.address, CONTROL_PORT), WITHIN_S) as connection:
            connection.sendall(" ".join(map(str, words)).encode() + b"\n")
            output = connection.makefile(encoding="utf-8").read()
        if not output.endswith("ok"):
            raise CommandFailed(output)
        return output.removesuffix("ok")

    def nodetool(self, *words: object) -> str:
        return self.ask("nodetool", *words)

    def set_clock(self, ahead_us: int) -> None:
        self.clock_ahead_us = ahead_us
        if self.is_running:
            self.ask("clock", ahead_us // 1000)

    def cql(self, statement: str, level: str = "ONE", serial_level: str = "SERIAL") -> list[Any]:
        """Run a statement with this node as its coordinator, and return its rows. It's never retried.

        A write without USING TIMESTAMP gets the time of the node's clock. Errors are the driver's.
        """
        # The driver is only installed where it has a wheel, but every run of pytest imports this module.
        from cassandra import ConsistencyLevel
        from cassandra.query import SimpleStatement

        levels = ConsistencyLevel.name_to_value
        query = SimpleStatement(
            statement, consistency_level=levels[level], serial_consistency_level=levels[serial_level]
        )
        self._session = self._session or self._connect()
        return list(self._session.execute(query))

    def _connect(self) -> Any:
        # The driver imports eventlet if it's there, and that warns a lot.
        with warnings.catch_warnings(action="ignore"):
            from cassandra.cluster import EXEC_PROFILE_DEFAULT, Cluster, ExecutionProfile
        from cassandra.policies import FallthroughRetryPolicy, WhiteListRoundRobinPolicy

        logging.getLogger("cassandra").setLevel(logging.CRITICAL)
        only_this_node = WhiteListRoundRobinPolicy([self.address])
        profile = ExecutionProfile(only_this_node, FallthroughRetryPolicy(), request_timeout=WITHIN_S)
        driver = Cluster(
            [self.address],
            protocol_version=5,
            execution_profiles={EXEC_PROFILE_DEFAULT: profile},
            timestamp_generator=lambda: time.time_ns() // 1000 + self.clock_ahead_us,
            schema_metadata_enabled=False,
            token_metadata_enabled=False,
            max_schema_agreement_wait=0,
            idle_heartbeat_interval=0,
            connect_timeout=60,
            control_connection_timeout=60,
        )
        return driver.connect()

    def disconnect(self) -> None:
        if self._session:
            self._session.cluster.shutdown()
        self._session = None


class Ring(ExitStack):
    """The nodes n1, n2, and so on. Call ``start`` in a ``with`` block, and they end with it.

    Args:
        folder: Where they keep their data and logs.
        places: Each node's data center, or its data center and rack: "dc1/rack2".
        settings: For cassandra.yaml. None leaves a setting out.
    """

    def __init__(self, folder: Path, places: Sequence[str] = ("dc1",) * 3, **settings: Any) -> None:
        super().__init__()
        install()
        self.folder = folder
        self.nodes: list[Node] = []
        # All nodes use the same ports, so each cluster gets its own part of the loopback network.
        self._network = f"127.{1 + secrets.randbelow(250)}.{secrets.randbelow(250)}"
        self._settings = {
            "partitioner": "Murmur3Partitioner",
            "num_tokens": 16,
            "endpoint_snitch": "GossipingPropertyFileSnitch",
            "commitlog_sync": "periodic",
            "commitlog_sync_period": "10s",
            "auto_snapshot": False,
        } | settings
        for place in places:
            self._add(place)

    def _add(self, place: str) -> None:
        """Add a node, but don't start it."""
        number = len(self.nodes) + 1
        # A node that is its own seed doesn't bootstrap, and it starts even if the others are down.
        seeds = ",".join(f"{self._network}.{seed}" for seed in sorted({1, 2, number}))
        provider = {"class_name": "org.apache.cassandra.locator.SimpleSeedProvider", "parameters": [{"seeds": seeds}]}
        settings = self._settings | {"seed_provider": [provider], "auto_bootstrap": False}
        node = Node(self.folder / f"n{number}", f"{self._network}.{number}", place, settings)
        self.nodes.append(node)
        self.callback(node.disconnect)
        self.callback(node.kill)

    @property
    def running(self) -> list[Node]:
        return [node for node in self.nodes if node.is_running]

    def start(self, *nodes: Node) -> None:
        """Start these nodes, or all that aren't running. Wait until the others know."""
        starting = nodes or [node for node in self.nodes if not node.is_running]
        for node in starting:
            node.launch()
        for node in starting:
            node.wait_until_ready(WITHIN_S)
        self.wait_for_gossip()

    def stop(self, *nodes: Node) -> None:
        """Stop nodes cleanly, with SIGTERM. Wait until the others know."""
        for node in nodes:
            node.stop()
        self.wait_for_gossip()

    def wait_for_gossip(self) -> None:
        addresses = {node.address for node in self.running}
        agrees = eventually(lambda: all(set(node.ask("live").split()) == addresses for node in self.running))
        assert agrees, "The nodes don't agree on who is up."

    def change_schema(self, statement: str) -> None:
        """Run a statement, and wait until all running nodes have its change."""
        self.running[0].cql(statement)
        query = "SELECT schema_version FROM system.local"
        agrees = eventually(lambda: len({node.cql(query)[0] for node in self.running}) == 1)
        assert agrees, "The nodes don't agree on the schema."
