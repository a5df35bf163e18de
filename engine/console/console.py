"""Turn each line into the cluster's commands, wait until their work is done, and turn the outcome into the reply."""

from typing import Any, cast

from msgspec import structs, to_builtins

from engine.cluster.cluster import Cluster
from engine.cluster.node import Node
from engine.cluster.preconditions import check
from engine.cluster.protocol import first_settings
from engine.console import replies
from engine.console.offers import CONNECT, FULL_REPAIR, READ, THREE_COPIES
from engine.console.shapes import NotRun, is_shell, recognize
from engine.kernel.journal import Journal
from engine.kernel.packing import unpacked
from engine.kernel.schedule import SCRIPT, Schedule
from engine.model import commands
from engine.model.changes import ConsoleState, CoordinationState, LineShape, LineState, NoteState, OperationState
from engine.model.operations import visible
from engine.model.outcomes import Refused, validated
from engine.model.scenario import Scenario
from engine.model.units import HOUR, MS, SECOND, Us
from engine.model.values import WriteLevel
from engine.protocols.cassandra.defaults import CONSOLE_SETTINGS
from engine.protocols.quorum.hints import Hints

EPOCH_US = 1_798_794_000 * SECOND
"""When a run begins on the clock of cqlsh: January 1, 2027, at 9:00 UTC."""

NODES = ("n1", "n2", "n3")
CLIENT = "cqlsh"
FIRST_KEY = "ada"
LINES_KEPT = 50
WAITING_MAX = 50
KEYS_MAX = 10

_POLL_US = 1 * MS
# Other commands, such as a workload, can keep the cluster busy forever.
_PATIENCE_US = 50 * MS

# About how long a shape or an outcome takes on a real cluster. All others take a second.
_REAL_DURATIONS_US: dict[str | None, Us] = {"start": 20 * SECOND, "stop": 8 * SECOND, "timeout": 4 * SECOND}
# From this long after a pause, a real failure detector may have noticed it.
_DOUBT_AFTER_US = 15 * SECOND


class Console:
    """A cqlsh and a shell, which run one line at a time. While it waits for the cluster, it's an event in the schedule.

    Attributes:
        line: The line that is running, or else the last one.
        is_busy: Whether another line would have to wait.
    """

    def __init__(self, scenario: Scenario, cluster: Cluster, schedule: Schedule, journal: Journal) -> None:
        """Connect to n1, and write the first row. Raises Refused if the cluster can't do that."""
        self._cluster = cluster
        self._schedule = schedule
        self._journal = journal
        expected = structs.replace(scenario, nodes=len(NODES), settings=CONSOLE_SETTINGS)
        self._is_other_cluster = cluster.settings != first_settings(expected)
        self.line = LineState(prompt="", text="", began_us=0, is_finished=True)
        self._line_count = 0
        self._waiting: list[str] = []
        self._keys = [FIRST_KEY]
        self._columns: list[str] = []
        self._operations: list[str] = []
        self._has_repaired_incrementally = False
        self._needs_full_repair = False
        self._typing_us = 0
        self._paused_us: dict[str, Us] = {}
        self._connect("n1")

        self._do(commands.Write(CLIENT, FIRST_KEY, "apple", via="n1", level="ALL", timestamp_us=EPOCH_US))
        self._wait(_POLL_US)
        self._show()

    # One line after another

    def check(self) -> None:
        """Raise Refused if no more lines can wait."""
        if len(self._waiting) >= WAITING_MAX:
            raise Refused("too_many_pending", client=CLIENT, max=WAITING_MAX)

    def enter(self, text: str) -> None:
        self._waiting.append(text)
        self._continue()

    def notice(self, command: commands.Command) -> None:
        """Stop replying after a command that isn't a line, because only lines were compared with a real cluster."""
        # A class adds clients for its students, which changes no node.
        if not isinstance(command, commands.AddClient):
            self._is_other_cluster = True

    def wake(self) -> None:
        """Finish the running line if the cluster has done its work."""
        if self._has_work() and self._schedule.now_us < self.line.began_us + _PATIENCE_US:
            self._wait(_POLL_US)
            return
        self.is_busy = False
        if not self.line.is_finished:
            self._conclude()
            self._finish()
        self._continue()

    def _continue(self) -> None:
        while self._waiting and not self.is_busy:
            if self._has_just_answered():
                # Otherwise, two operations would count as concurrent, which could hide a stale read.
                self._wait(1)
            else:
                self._begin(self._waiting.pop(0))
        self._show()

    def _wait(self, delay_us: Us) -> None:
        self.is_busy = True
        self._schedule.push(self._schedule.now_us + delay_us, SCRIPT, self)

    def _begin(self, text: str) -> None:
        now_us = self._schedule.now_us
        self._line_count += 1
        if self._line_count > LINES_KEPT:
            self._journal.gone(now_us, "line", f"line{self._line_count - LINES_KEPT}")
        echo = "".join(character if character.isprintable() else "�" for character in text)
        self.line = LineState(prompt="$" if is_shell(text) else self._prompt, text=echo, began_us=now_us)
        self._show_line()
        self._operations = []

        try:
            self._run(text)
        except NotRun as reason:
            self._give_up(reason)
        except Refused:
            self._give_up(NotRun("other_cluster"))
        if not self.is_busy:
            self._finish()

    def _give_up(self, reason: NotRun) -> None:
        self._report(shape="not_run", outcome=None, key=None, value=None, node=None)
        self._report(note=reason.note, facts=reason.facts, offer=reason.offer)

    def _conclude(self) -> None:
        if self._is_other_cluster:
            self._report(reply="", outcome=None, note="no_reply")
        elif self._operations:
            self._conclude_operations()
        elif self.line.shape == "repair":
            self._conclude_repair()

    def _finish(self) -> None:
        line = self.line
        if line.outcome:
            self._typing_us += _REAL_DURATIONS_US.get(line.outcome) or _REAL_DURATIONS_US.get(line.shape, SECOND)
        disks = {node.id: _cake(node, FIRST_KEY) for node in self._nodes}
        self._report(is_finished=True, level=self._level, up=sum(node.listens for node in self._nodes), disks=disks)
        self._show()
        self._show_line()

    def _report(self, **fields: Any) -> None:
        """Add to what the line shows once it's finished."""
        self.line = structs.replace(self.line, **fields)

    def _show_line(self) -> None:
        self._journal.show(self._schedule.now_us, f"line{self._line_count}", self.line)

    def _show(self) -> None:
        is_busy = self.is_busy or bool(self._waiting)
        state = ConsoleState(self._host, self._level, self._prompt, is_busy, self._is_connected)
        if state != self._journal.world.get("console", "console"):
            self._journal.show(self._schedule.now_us, "console", state)

    # The cluster

    @property
    def _nodes(self) -> list[Node[Any]]:
        return list(self._cluster.nodes.values())

    @property
    def _clock_us(self) -> Us:
        return EPOCH_US + self._schedule.now_us + self._cluster.settings.skipped_us + self._typing_us

    def _do(self, *batch: commands.Command) -> None:
        """Run all commands, or raise Refused and run none."""
        for command in batch:
            check(command, self._cluster)
        for command in batch:
            self._cluster.do(command)
            self._cluster.settle()

    def _has_just_answered(self) -> bool:
        names = [*self._operations, f"op{self._cluster.operations}"]
        return any(operation.responded_us == self._schedule.now_us for operation in self._states_of(names))

    def _states_of(self, operations: list[str]) -> list[OperationState]:
        states = (self._journal.world.get("operation", name) for name in operations)
        return [state for state in states if isinstance(state, OperationState)]

    def _has_work(self) -> bool:
        cluster = self._cluster
        return bool(cluster.network.in_flight or cluster.clients[CLIENT].driver.pending) or self._has_hints_due()

    def _has_hints_due(self) -> bool:
        running = {node.id: node for node in self._nodes if node.listens}
        # After a switch of strategy, disks may have no hints.
        hints = (hint for node in running.values() for hint in getattr(node.storage, "hints", ()))
        return any(target in running for target, _ in hints)

    def _check_none_frozen(self) -> None:
        for node in self._nodes:
            if node.frozen:
                raise NotRun("frozen", node=node.id)

    def _unnoticed_pauses(self, observer: Node[Any]) -> list[str]:
        return [node.id for node in self._nodes if node.frozen and node.id not in observer.believed_down]

    def _check_detector(self, observer: Node[Any]) -> None:
        """Make sure that a real node would agree with this one on who's down."""
        for name in self._unnoticed_pauses(observer):
            if self._clock_us - self._paused_us.get(name, self._clock_us) > _DOUBT_AFTER_US:
                raise NotRun("detector", node=name)

    def _reach(self, name: str) -> Node[Any]:
        """Return the node that gets the line."""
        node = self._cluster.nodes[name]
        if not node.listens:
            offers = (CONNECT % {"node": other.id} for other in self._nodes if other.listens)
            raise NotRun("host_down", next(offers, None) if name == self._host else None, node=name)
        self._report(node=name)
        return node

    # The shapes. Each raises NotRun before it changes anything.

    def _run(self, text: str) -> None:
        if self._statement and not is_shell(text):
            text = f"{self._statement} {text}"
            self._statement = ""
        shape, parts = recognize(text)
        if self._is_other_cluster:
            raise NotRun("other_cluster")
        self._report(shape=shape, outcome="ok")
        match shape:
            case "incomplete":
                self._statement = text
                self._report(outcome=None, note="semicolon")
            case "consistency":
                self._consistency(**parts)
            case "select" | "write" | "use" | "describe" | "alter":
                self._send_statement(shape, parts)
            case "connect":
                self._connect(self._reach(parts["node"]).id)
                self._report(reply=replies.CONNECTED % replies.address(self._host))
            case "stop" | "start" | "pause" | "unpause":
                self._docker(shape, parts["nodes"].split())
            case "sleep":
                self._sleep(int(parts["count"]) * (HOUR if parts["unit"] else SECOND))
            case _:
                self._nodetool(shape, self._reach(parts.get("node", self._host)), parts)

    # cqlsh

    @property
    def _prompt(self) -> str:
        if self._statement:
            return "..."
        return "cqlsh:shop>" if self._has_keyspace else "cqlsh>"

    def _connect(self, host: str) -> None:
        self._host = host
        self._level: WriteLevel = "ONE"
        self._is_connected = True
        self._has_keyspace = False
        self._statement = ""

    def _consistency(self, level: str | None = None) -> None:
        if level:
            self._level = cast(WriteLevel, level.upper())
            self._report(reply=replies.LEVEL_SET % self._level, value=self._level)
        else:
            self._report(reply=replies.LEVEL % self._level)

    def _send_statement(self, shape: LineShape, parts: dict[str, str]) -> None:
        host = self._reach(self._host)
        if not self._is_connected:
            raise NotRun("disconnected", CONNECT % {"node": host.id}, node=host.id)
        if shape == "describe":
            self._describe(**parts)
            return
        if parts.pop("table", None) == "orders" and not self._has_keyspace:
            self._report(outcome="error", reply=replies.NO_KEYSPACE)
            return
        match shape:
            case "select":
                self._select(**parts)
            case "write":
                self._write(host, **parts)
            case "alter":
                self._alter(host, **parts)
            case _:
                self._has_keyspace = True

    def _describe(self, what: str | None = None, table: str | None = None) -> None:
        needs_keyspace = table == "orders" or what == "keyspace"
        if needs_keyspace and not self._has_keyspace:
            self._report(outcome="error", reply=replies.NO_KEYSPACE_TO_DESCRIBE if what else replies.NO_SUCH_KEYSPACE)
        elif table:
            self._report(reply=replies.TABLE)
        elif what == "keyspaces":
            self._report(reply=replies.KEYSPACES)
        elif what == "tables":
            self._report(reply=replies.TABLES if self._has_keyspace else replies.ALL_TABLES)
        else:
            copies = str(self._cluster.settings.n)
            self._report(reply=replies.KEYSPACE % copies, value=copies)

    def _select(self, columns: str, key: str | None = None) -> None:
        names = ["name", "cake"] if columns == "*" else columns.replace(" ", "").split(",")
        one_row = READ % {"name": (key or self._keys[-1]).replace("'", "''")}
        if len(set(names)) < len(names):
            raise NotRun("one_table", one_row)
        if key is None and not self._is_scan_like_reads():
            raise NotRun("scan", one_row)
        if self._level == "ANY":
            self._report(outcome="error", reply=replies.READ_AT_ANY)
            return
        # The stage follows the last read, and the lessons are about the first key.
        keys = [key] if key else reversed(self._keys)
        self._operate(*(commands.Read(CLIENT, name, via=self._host, level=self._level) for name in keys))
        self._columns = names
        self._report(key=key)

    def _is_scan_like_reads(self) -> bool:
        """Return True if a scan does what a read of each row does. Otherwise, that depends on a cluster's tokens."""
        return self._cluster.settings.n == len(NODES) and not any(node.frozen for node in self._nodes)

    def _write(self, host: Node[Any], key: str, value: str | None = None, timestamp: str | None = None) -> None:
        is_new = key not in self._keys
        if is_new and len(self._keys) == KEYS_MAX:
            raise NotRun("too_many_rows", max=KEYS_MAX)
        if not host.role(Hints).is_on and self._unnoticed_pauses(host):
            # Unlike ours, a real node drops a write that has waited too long. Only a hint makes up for that.
            self._check_none_frozen()
        timestamp_us = int(timestamp or self._clock_us)
        if value is None:
            self._operate(commands.Delete(CLIENT, key, via=host.id, level=self._level, timestamp_us=timestamp_us))
        else:
            self._operate(commands.Write(CLIENT, key, value, via=host.id, level=self._level, timestamp_us=timestamp_us))
        self._report(key=key, value=value)
        if is_new:
            self._keys.append(key)

    def _operate(self, *batch: commands.OperationCommand) -> None:
        try:
            for command in batch:
                validated(to_builtins(command), type(command))
        except Refused:
            raise NotRun("limits") from None
        self._check_detector(self._cluster.nodes[self._host])
        first = self._cluster.operations + 1
        self._do(*batch)
        self._operations = [f"op{first + place}" for place in range(len(batch))]
        self._wait(_POLL_US)

    def _conclude_operations(self) -> None:
        # All rows of a scan have the same replicas, and so the same outcome.
        name = self._operations[-1]
        operation = self._journal.world.get("operation", name)
        coordination = self._journal.world.get("coordination", f"{name}@{self._host}")
        host = self._cluster.nodes.get(self._host)
        if not (host and isinstance(operation, OperationState) and isinstance(coordination, CoordinationState)):
            self._report(outcome=None, note="no_reply")
            return

        is_read = self.line.shape == "select"
        alive = [replica for replica in host.replicas(operation.key) if replica not in host.believed_down]
        facts = {"level": self._level, "needed": coordination.needed, "have": coordination.have, "up": len(alive)}
        if operation.code == "unavailable":
            reply = replies.UNAVAILABLE % {**facts, "address": replies.address(host.id)}
            self._report(outcome="unavailable", reply=reply)
        elif operation.code == "timeout":
            self._report(outcome="timeout", reply=(replies.READ_TIMEOUT if is_read else replies.WRITE_TIMEOUT) % facts)
        elif operation.outcome != "ok":
            self._report(outcome=None, note="no_reply")
        elif is_read:
            reads = self._states_of(self._operations)
            self._report(value=operation.value, reply=replies.rows(self._columns, reads))
            replicas = [node for node in self._nodes if node.listens and node.id in alive]
            cakes = {tuple(_cake(node, read.key) for read in reads) for node in replicas}
            if coordination.needed == 1 and len(cakes) > 1:
                self._report(note="luck")
            if self.line.key is None and coordination.needed > 1:
                self._report(compared={node: True for node in NODES if self._has_answered_all(node)})

    def _has_answered_all(self, node: str) -> bool:
        """Return True if each of the line's reads has waited for this node's reply."""
        states = (self._journal.world.get("coordination", f"{name}@{self._host}") for name in self._operations)
        return all(
            isinstance(state, CoordinationState) and any(answer.node == node for answer in state.answers)
            for state in states
        )

    def _alter(self, host: Node[Any], option: str, strategy: str, datacenter: str, copies: str) -> None:
        is_our_strategy = (option, strategy, datacenter) == ("class", "NetworkTopologyStrategy", "datacenter1")
        if not is_our_strategy or copies not in ("1", "2", "3"):
            raise NotRun("replication", THREE_COPIES)
        self._check_none_frozen()
        self._report(value=copies)
        before = self._cluster.settings.n
        if host.believed_down:
            self._report(outcome="error", reply=replies.ALTER_WHILE_DOWN % replies.endpoint(host.believed_down))
        elif int(copies) != before:
            self._do(commands.Configure(n=int(copies)))
            self._needs_full_repair = self._has_repaired_incrementally
            self._report(reply=replies.MORE_COPIES if int(copies) > before else "")

    # The shell

    def _nodetool(self, shape: LineShape, node: Node[Any], parts: dict[str, str]) -> None:
        settings = self._cluster.settings
        match shape:
            case "status":
                self._check_detector(node)
                self._report(reply=replies.status(NODES, node.believed_down, settings.n))
            case "repair":
                self._repair(node, is_full="full" in parts)
            case "endpoints":
                reply = "\n".join(map(replies.address, node.replicas(parts["key"])))
                self._report(reply=reply, key=parts["key"], note="tokens" if settings.n < len(NODES) else None)
            case "window":
                self._report(reply=replies.WINDOW % (settings.hint_window_us // MS))
            case "statushandoff":
                self._report(reply=replies.HANDOFF % ("" if node.role(Hints).is_on else "not "))
            case _:
                node.role(Hints).switch(is_on=shape == "enablehandoff")

    def _repair(self, node: Node[Any], *, is_full: bool) -> None:
        """An incremental repair skips what an earlier one has covered. That only matters for new replicas."""
        self._check_none_frozen()
        if self._cluster.settings.n == 1:
            raise NotRun("one_copy")
        if self._needs_full_repair and not is_full:
            raise NotRun("incremental", FULL_REPAIR)
        self._do(commands.Repair(node.id))
        self._has_repaired_incrementally |= not is_full
        self._wait(_POLL_US)

    def _conclude_repair(self) -> None:
        notes = [note.fields for note in map(unpacked, self._journal.world.notes) if note.at_us >= self.line.began_us]
        repairs = [note for note in notes if isinstance(note, NoteState) and note.code.startswith("repair_")]
        match repairs:
            case [*_, NoteState("repair_done")]:
                # With fewer copies, a node's repair leaves out the rows that it doesn't store.
                has_all_rows = self._cluster.settings.n == len(NODES)
                self._report(reply=replies.REPAIR, compared=dict.fromkeys(NODES, True) if has_all_rows else {})
            case [*_, NoteState("repair_refused", {"nodes": str(down)})]:
                self._report(outcome="error", reply=replies.REPAIR_FAILED % replies.endpoint(down.split(", ")))
            case _:
                self._report(outcome=None, note="no_reply")

    def _docker(self, verb: LineShape, names: list[str]) -> None:
        if len(set(names)) < len(names):
            raise NotRun("unknown")
        try:
            self._do(*(command for name in names for command in self._signals(verb, name)))
        except Refused:
            raise NotRun("no_effect") from None
        if verb == "stop" and self._host in names:
            self._is_connected = False
        if verb == "pause":
            self._paused_us |= dict.fromkeys(names, self._clock_us)
        self._report(reply="\n".join(names), node=names[-1], note="hints" if self._has_hints_due() else None)
        is_back = verb in ("start", "unpause")
        self._wait(self._cluster.protocol.recovery_us(self._cluster.settings) if is_back else _POLL_US)

    def _signals(self, verb: LineShape, name: str) -> list[commands.Command]:
        match verb:
            case "start":
                return [commands.Restart(name)]
            case "pause":
                return [commands.Freeze(name)]
            case "unpause":
                return [commands.Thaw(name)]
        stop = commands.Crash(name, announced=True)
        # Docker lets a paused process continue, so that it can shut down.
        return [commands.Thaw(name), stop] if self._cluster.nodes[name].frozen else [stop]

    def _sleep(self, duration_us: Us) -> None:
        settings = self._cluster.settings
        # After that, replies depend on when a real node happens to compact.
        if settings.skipped_us + duration_us >= settings.gc_grace_us:
            raise NotRun("too_late")
        self._do(commands.SkipTime(duration_us))
        if self._cluster.nodes[self._host].frozen:
            self._is_connected = False  # The driver's heartbeat may fail.
        self._report(slept_s=duration_us // SECOND)
        self._wait(_POLL_US)


def _cake(node: Node[Any], key: str) -> str | None:
    records = node.storage.records.get(key)
    return visible(records[-1]) if records else None
