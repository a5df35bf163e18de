"""Play stories on a real Cassandra.

A node takes long to start, so all stories share one cluster, and each gets a new key. n1 to n4 are in dc1, and n5 and
n6 in dc2. A story with fewer nodes doesn't use the others.
"""

import os
import signal
import time
from contextlib import suppress
from itertools import count
from pathlib import Path

from engine.model import commands
from engine.model.commands import OperationCommand
from engine.model.units import MS, SECOND
from tests.real_databases.cassandra.nodes import CommandFailed, Node, Ring
from tests.real_databases.simulated import SETTINGS, simulation_for
from tests.real_databases.stories import Action, DeliverHints, EvictCaches, Lose, Step, Story, Wait, result_of

# Cassandra's names for our messages.
VERBS = {
    "put_request": ("MUTATION_REQ", "COUNTER_MUTATION_REQ"),
    "put_ack": ("MUTATION_RSP", "COUNTER_MUTATION_RSP"),
    "get_request": ("READ_REQ",),
    "repair_request": ("READ_REPAIR_REQ",),
    "prepare": ("PAXOS_PREPARE_REQ",),
    "propose": ("PAXOS_PROPOSE_REQ",),
    "accept": ("PAXOS_PROPOSE_RSP",),
    "commit": ("PAXOS_COMMIT_REQ",),
}
# The owners of the tokens. As with many virtual nodes, each node of a data center is next to each other one somewhere.
RING = ("n1", "n2", "n3", "n4", "n5", "n6", "n1", "n3", "n2", "n4", "n5", "n6")
FIRST_TOKEN = -(2**62)
COLUMN_TYPES = {"register": "text", "counter": "counter", "set": "set<text>"}
TIMEOUTS = ("read_request_timeout", "write_request_timeout", "counter_write_request_timeout", "cas_contention_timeout")
# Thresholds of the failure detector: its default, and one that it never reaches.
DEFAULT_PHI, UNREACHABLE_PHI = 8, 1e9


class Cassandra(Ring):
    """A cluster that takes the engine's commands.

    A crash that isn't announced is SIGKILL, and a freeze is SIGSTOP. In an announced one, the node is only cut off and
    marked as down, which is a hundred times as fast as stopping it.
    """

    def __init__(self, folder: Path) -> None:
        super().__init__(
            folder,
            ["dc1"] * 4 + ["dc2"] * 2,
            num_tokens=2,
            # So a coordinator that has a copy asks itself first, as ours does.
            dynamic_snitch=False,
            # Otherwise, a node whose clock is ahead discards every message as too late.
            internode_timeout=False,
            **dict.fromkeys(TIMEOUTS, f"{SETTINGS['cassandra']['timeout_us'] // MS}ms"),
        )
        for node in self.nodes:
            places = [place for place, name in enumerate(RING) if name == node.name]
            node.settings["initial_token"] = ",".join(str(FIRST_TOKEN + place * 2**60) for place in places)
        self._by_name = {node.name: node for node in self.nodes}
        self._numbers = count(1)
        self._keyspaces: dict[tuple[str, str], str] = {}
        self._hint_windows_us: dict[Node, int] = {}
        self._frozen: set[Node] = set()

    def play(self, story: Story) -> Story:
        """Return the story with the results that it has here."""
        self.begin(story)
        steps = [Step(step.command, result_of(self.apply(step.command), self.disks())) for step in story.steps]
        return story._replace(steps=steps)

    # Setting up

    def begin(self, story: Story) -> None:
        """Undo the faults of the last story, and set up this one."""
        from cassandra.metadata import Murmur3Token

        self._story = story
        self._engine_settings = simulation_for("cassandra", story).settings
        self._cut_off: set[Node] = set()
        self._groups: tuple[tuple[str, ...], ...] = ()
        self._lost: set[Lose] = set()
        self._client_skews_us: dict[str, int] = {}
        for node in list(self._frozen):
            self._thaw(node)
        # Ballots never go back, so no clock may.
        self._skipped_us = max(node.clock_ahead_us for node in self.nodes)
        for node in self.nodes:
            node.set_clock(self._skipped_us)
        self._connect()
        self._start(*(node for node in self.nodes if not node.is_running))
        self._use_table()

        self._key = next(key for key in map(str, self._numbers) if Murmur3Token.hash_fn(key.encode()) < FIRST_TOKEN)
        for node in self.nodes:
            # An old hint would count toward this story's hint window.
            node.ask("expire")
            node.ask("hints")
        if any(isinstance(step.command, commands.Repair) for step in story.steps):
            # A repair streams whole ranges, so other keys could take this one along.
            for node in self.nodes:
                node.ask("truncate", self._keyspace, "t")

    def _start(self, *nodes: Node) -> None:
        """Start these nodes, and give all nodes the story's settings."""
        if nodes:
            self.start(*nodes)
        window_us = self._engine_settings.hint_window_us
        for node in self._awake():
            node.ask("phi", DEFAULT_PHI if self._engine_settings.detect_after_us else UNREACHABLE_PHI)
            if node in nodes or self._hint_windows_us.get(node) != window_us:
                node.nodetool("pausehandoff")
                node.nodetool("enablehandoff" if window_us else "disablehandoff")
                node.nodetool("setmaxhintwindow", window_us // MS)
                self._hint_windows_us[node] = window_us

    def _use_table(self) -> None:
        """Create a table with the story's settings, unless an earlier story had the same."""
        settings = self._engine_settings
        replication = _replication({place.name: place.n for place in settings.datacenters} or {"dc1": settings.n})
        patience = f"{settings.speculate_after_us // MS}ms" if settings.speculate_after_us else "NEVER"
        table = f"""(k text PRIMARY KEY, v {COLUMN_TYPES[settings.datatype]})
            WITH speculative_retry = '{patience}' AND additional_write_policy = '{patience}'
            AND compaction = {{'class': 'SizeTieredCompactionStrategy', 'enabled': false}}"""
        # Otherwise, the table has Cassandra's defaults, so the stories check that ours are the same.
        if "gc_grace_us" in self._story.settings:
            table += f" AND gc_grace_seconds = {settings.gc_grace_us // SECOND}"
        if self._story.settings.get("read_repair") == "off":
            table += " AND read_repair = 'NONE'"
        self._schema = (replication, table)
        if self._schema not in self._keyspaces:
            name = self._keyspaces[self._schema] = f"shop{next(self._numbers)}"
            self.change_schema(f"CREATE KEYSPACE {name} WITH replication = {replication}")
            self.change_schema(f"CREATE TABLE {name}.t {table}")
        self._keyspace = self._keyspaces[self._schema]

    def warm_up(self) -> None:
        """Run each kind of request through each node. The first ones load so much code that they time out."""
        self.begin(Story("", []))
        for node in self.nodes:
            self.request(commands.Write("A", "", "apple", via=node.name, level="ALL"))
            self.request(commands.CompareAndSet("A", "", "pear", "apple", via=node.name, level="ALL"))
            self.request(commands.Read("A", "", via=node.name, level="ALL"))

    # Commands

    def apply(self, command: Action) -> str | None:
        """Run a command, and wait for what it sets off. If it's an operation, return the client's answer."""
        if not isinstance(command, OperationCommand):
            self._maintain(command)
            return None
        answer = self.request(command)
        self._settle()
        if self._lost or len(self._awake()) < len(self.nodes):
            for node in self._awake():
                node.ask("expire")
            self._settle()
        return answer

    def _maintain(self, command: Action) -> None:
        match command:
            case commands.Crash():
                self._crash(self._by_name[command.node], is_announced=command.announced)
            case commands.Restart():
                self._restart(self._by_name[command.node])
            case commands.Freeze():
                self._freeze(self._by_name[command.node])
            case commands.Thaw():
                self._thaw(self._by_name[command.node])
                self._settle()
            case commands.Partition():
                self._groups = command.groups
                self._connect()
            case Lose():
                self._lost.add(command)
                self._connect()
            case commands.Heal():
                self._groups = ()
                self._lost.clear()
                self._connect()
            case commands.Skew() if command.actor in self._by_name:
                self._by_name[command.actor].set_clock(self._skipped_us + command.skew_us)
            case commands.Skew():
                self._client_skews_us[command.actor] = command.skew_us
            case commands.SkipTime():
                self._skipped_us += command.duration_us
                for node in self.nodes:
                    node.set_clock(node.clock_ahead_us + command.duration_us)
            case EvictCaches():
                for node in self._awake():
                    node.ask("evict")
            case Wait():
                time.sleep(command.duration_us / SECOND)
            case DeliverHints():
                for node in self._up():
                    node.ask("hints")
            case commands.Compact():
                for node in [self._by_name[command.node]] if command.node else self._up():
                    node.nodetool("flush", self._keyspace)
                    node.nodetool("compact", self._keyspace)
            case commands.Repair(node=str(name)):
                self._repair(self._by_name[name])
            case commands.Configure(n=int(n)):
                self._keyspaces.pop(self._schema, None)
                self.change_schema(f"ALTER KEYSPACE {self._keyspace} WITH replication = {_replication({'dc1': n})}")
            case _:
                raise NotImplementedError(command)

    def _repair(self, node: Node) -> None:
        """Run a full repair. It may fail while a node is down. Then the disks show what it has done."""
        expected_errors = [CommandFailed] if len(self._up()) < self._story.nodes else []
        with suppress(*expected_errors):
            node.nodetool("repair", "--full", self._keyspace)

    # Faults

    def _crash(self, node: Node, *, is_announced: bool) -> None:
        if not is_announced:
            node.kill()
        else:
            self._cut_off.add(node)
            self._connect()

    def _restart(self, node: Node) -> None:
        self._cut_off.discard(node)
        if not node.is_running:
            self._start(node)
        self._connect()

    def _freeze(self, node: Node) -> None:
        os.kill(node.pid, signal.SIGSTOP)
        os.waitpid(node.pid, os.WUNTRACED)
        self._frozen.add(node)

    def _thaw(self, node: Node) -> None:
        os.kill(node.pid, signal.SIGCONT)
        self._frozen.remove(node)

    def _connect(self) -> None:
        """Tell each node which messages to lose, and which of the running nodes are down."""
        awake = self._awake()
        cuts = {node: {peer.address for peer in awake if self._is_cut(node, peer)} for node in awake}
        for node in awake:
            verbs = [verb for loss in self._lost if node.name in loss.targets for verb in VERBS[loss.message]]
            node.ask("lose", *cuts[node], *verbs)
        for node in awake:
            node.ask("down", *cuts[node])
            node.ask("up", *{peer.address for peer in awake} - cuts[node])

    def _is_cut(self, node: Node, peer: Node) -> bool:
        sides = [group for group in self._groups if node.name in group or peer.name in group]
        return node is not peer and (len(sides) == 2 or node in self._cut_off or peer in self._cut_off)

    def _awake(self) -> list[Node]:
        return [node for node in self.running if node not in self._frozen]

    def _up(self) -> list[Node]:
        """Return the story's nodes that are up."""
        return [node for node in self.nodes[: self._story.nodes] if node in self._awake() and node not in self._cut_off]

    # Requests and results

    def request(self, command: OperationCommand) -> str:
        """Send a client's request, and return its answer. Several threads may call this at the same time."""
        import cassandra

        node = self._by_name[command.via] if command.via else self._up()[0]
        options = command.options
        try:
            rows = node.cql(self._statement(command), options.level or "QUORUM", options.serial_level or "SERIAL")
        except cassandra.Unavailable:
            return "unavailable"
        except cassandra.Timeout:
            return "timeout"
        except cassandra.CoordinationFailure:
            return "failure"
        except cassandra.InvalidRequest:
            return "refused"
        except Exception as error:
            # The driver has no class for this one.
            if "CAS operation result is unknown" in repr(error):
                return "unknown"
            raise
        if isinstance(command, commands.CompareAndSet):
            return "applied" if rows[0].applied else "not applied"
        if not isinstance(command, commands.Read):
            return "ok"
        if not rows:
            return "nothing"
        return _set_text(rows[0].v) if self._engine_settings.datatype == "set" else str(rows[0].v)

    def _statement(self, command: OperationCommand) -> str:
        options = command.options
        clock_us = time.time_ns() // 1000 + self._skipped_us + self._client_skews_us.get(command.client, 0)
        using = f"USING TIMESTAMP {options.timestamp_us or clock_us}"
        table, where = f"{self._keyspace}.t", f"WHERE k = '{self._key}'"
        match command:
            case commands.Read():
                return f"SELECT v FROM {table} {where}"
            case commands.Write():
                ttl_s = (command.ttl_us or 0) // SECOND
                return f"UPDATE {table} {using} AND TTL {ttl_s} SET v = '{command.value}' {where}"
            case commands.Delete() | commands.Clear():
                return f"DELETE v FROM {table} {using} {where}"
            case commands.CompareAndSet():
                expected = f"'{command.expected}'" if command.expected else "null"
                return f"UPDATE {table} SET v = '{command.value}' {where} IF v = {expected}"
            case commands.Increment():
                return f"UPDATE {table} SET v = v + {command.amount} {where}"
            case commands.AddItem():
                return f"UPDATE {table} {using} SET v = v + {{'{command.value}'}} {where}"
            case commands.RemoveItem():
                return f"UPDATE {table} {using} SET v = v - {{'{command.value}'}} {where}"

    def _settle(self) -> None:
        """Wait until a whole round over the nodes finds them idle, without any new message."""
        nodes = self._up()
        addresses = [node.address for node in nodes]
        counts = None
        while counts != (counts := [node.ask("settle", *addresses) for node in nodes]):
            pass

    def disks(self) -> list[str]:
        return [self._disk(node) if node in self._up() else "." for node in self.nodes[: self._story.nodes]]

    def _disk(self, node: Node) -> str:
        cells = node.ask("cells", self._keyspace, "t", self._key).split()
        values = [cell for cell in cells if cell != "tombstone"]
        if not cells:
            return "-"
        if self._engine_settings.datatype == "set":
            return _set_text(values)
        return values[0] if values else "∅"


def _replication(copies: dict[str, int]) -> str:
    return str({"class": "NetworkTopologyStrategy", **copies})


def _set_text(items: list[str]) -> str:
    return "{" + ", ".join(sorted(items)) + "}"
