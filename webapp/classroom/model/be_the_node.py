"""Be the node: each student is one of five replicas, and decides what to do with each message. Pure."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from math import ceil
from typing import Literal, TypeAlias

from msgspec import Struct, structs

from engine import Scenario, Scripted, Simulation
from engine.checks.stale_reads import LiveStaleReads
from engine.model.changes import MessageState, OperationState, RecordState, StaleReadState
from engine.model.commands import Command, Configure, Drop, Duplicate, Hold, Mishandle, Read, Release, Write
from engine.model.operations import OperationKind
from engine.model.outcomes import Refused, Word
from engine.model.units import MS, Us
from webapp.classroom.model.events import ActivityAdvanced, GroupJoined, MessageAnswered, Reply
from webapp.i18n.catalog import sentence

Status: TypeAlias = Literal[Word, "stale", "overwritten"]
NodeStatus: TypeAlias = Literal["waiting", "answered", "silent", "lost"]

SEED = 1
KEY = "x"
NODES = ("n1", "n2", "n3", "n4", "n5")


class Versioned(Struct, frozen=True):
    """A value with the counter of its version."""

    value: str
    version: int


class IncomingMessage(Struct, frozen=True):
    """A message in Be the node. A `late` one is a copy of an old write.

    - `lost`: The nodes that it never reaches.
    - `oldest_first`: The replies wait until all nodes have decided. Then the oldest values arrive first.
    """

    type: Literal["write", "read", "late"]
    record: Versioned | None = None
    lost: tuple[str, ...] = ()
    oldest_first: bool = False


class OperationResult(Struct, frozen=True):
    """An operation in Be the node. `nodes` made up its quorum, in order. A `stale` read has `missed` a newer value."""

    type: OperationKind
    status: Status
    value: str | None
    nodes: tuple[str, ...]
    needed: int
    missed: str | None


class Lie(Struct, frozen=True):
    """The `reply` of a `node` that made a read in its `group` stale, although the node had acknowledged `missed`."""

    group: int
    node: str
    reply: Reply
    missed: str


class ActivityView(Struct, frozen=True):
    """Be the node, for everyone.

    - `step`: 0 is the introduction. Then come the `messages`, and the results.
    - `groups`: How each group is doing, starting with group 1.
    - `versions`: For each group, the version that each of its nodes stores. `values` has their values, from v1 on.
    - `lies`: The cause in each group whose status is `stale`.
    - `is_waiting`: Whether nodes are still deciding.
    """

    step: int
    message: IncomingMessage | None
    messages: int
    groups: tuple[Status, ...]
    versions: tuple[tuple[int, ...], ...]
    values: tuple[str, ...]
    lies: tuple[Lie, ...]
    is_waiting: bool


class NodeView(Struct, frozen=True):
    """Be the node at a `step`, for the student who is `node`.

    - `names`: The student who is each node of the `group`, or null.
    - `record` and `had`: What the node stores now, and what it stored when the message arrived.
    - `choices`: The possible answers. There are none if the node has no message to handle.
    - `reply`: The student's answer, or null if there is none or the algorithm answered.
    - `nodes`: What each node did with the message, as far as the others can tell.
    - `agreed`: How many of the node's `decided` answers were the same as the algorithm's.
    """

    step: int
    group: int
    names: tuple[str | None, ...]
    node: str
    record: Versioned
    had: Versioned
    choices: tuple[Reply, ...]
    reply: Reply | None
    nodes: dict[str, NodeStatus]
    operation: OperationResult | None
    agreed: int
    decided: int


_FIRST = Versioned("apple", 1)

# By step. A read follows each write, so that a lie has its consequence one message later. The last read gets the worst
# quorum: n4, n5, and one more node. So its result depends on the overlap, and not on who taps first.
MESSAGES = {
    1: IncomingMessage("write", Versioned("pear", 2)),
    2: IncomingMessage("read"),
    3: IncomingMessage("late", _FIRST),
    4: IncomingMessage("read"),
    5: IncomingMessage("write", Versioned("plum", 3), lost=("n4", "n5")),
    6: IncomingMessage("read", oldest_first=True),
}

_VALUES = (_FIRST.value, *(sent.record.value for sent in MESSAGES.values() if sent.record and sent.type == "write"))

_CHOICES: dict[str, tuple[Reply, ...]] = {
    "write": ("correct", "skip_write", "silent"),
    "read": ("correct", "hide_record", "silent"),
    "late": ("overwrite", "correct"),
}

# A request is held just before it arrives. An answer takes the rest of its way, and the way back.
_HELD_AFTER_US = MS * 3 // 4
_ANSWER_US = 2 * MS - _HELD_AFTER_US

# A group's answers to one message, by node and in order. None is an answer by the algorithm.
_Answers: TypeAlias = dict[str, Reply | None]


class GroupRun:
    """A cluster in which each request is held in front of its node until there's an answer. A message takes 1 ms.

    It records its commands as a script, so that an ordinary room can replay the same run.

    Attributes:
        operations: The latest state of each operation, in order.
        stale_reads: The checker's findings, by operation.
        had: Each node's record when the latest message was sent.
        lie: The cause of the latest stale read.
    """

    def __init__(self, group: int) -> None:
        self._group = group
        # With one writer, a write doesn't need to ask for the latest version first.
        settings = Configure(timeout_us=(len(NODES) + 1) * _ANSWER_US, versions="counter", latency="EVEN")
        title = sentence("activity.title")
        scenario = Scenario(name="be_the_node", title=title, claim="", nodes=len(NODES), settings=settings)
        self._simulation = Simulation(scenario, SEED)
        self._checker = LiveStaleReads()
        self._script: list[Scripted] = []
        self.operations: dict[str, OperationState] = {}
        self.stale_reads: dict[str, StaleReadState] = {}

        # Every node gets the first value. A copy of each request is held back, to arrive later as the late message.
        requests = self._do(Write("A", KEY, _FIRST.value))
        self._late = {node: self._do(Duplicate(request))[node] for node, request in requests.items()}
        for message in self._late.values():
            self._do(Hold(message))
        self._settle()
        self.had = {node: self.record(node) for node in NODES}
        self._step = 0
        # By node: the ID of the message that waits in front of it.
        self._held: dict[str, str] = {}
        # By node: the values that it has acknowledged, and the reply with which it last dropped one.
        self._acknowledged = {node: {_FIRST.value} for node in NODES}
        self._dropped_by: dict[str, Reply] = {}
        self.lie: Lie | None = None

    @property
    def scenario(self) -> Scenario:
        """The scenario that repeats this run, with SEED."""
        return structs.replace(self._simulation.scenario, script=tuple(self._script), ends_us=self._simulation.now_us)

    @property
    def versions(self) -> tuple[int, ...]:
        return tuple(self.record(node).version for node in NODES)

    def record(self, node: str) -> Versioned:
        record = self._simulation.get("record", f"{node}/{KEY}")
        assert isinstance(record, RecordState)
        return Versioned(record.value, record.version.counter)

    def latest(self) -> OperationResult:
        """Return the latest operation."""
        operation_id, operation = next(reversed(self.operations.items()))
        stale_read = self.stale_reads.get(operation_id)
        repliers = tuple(answer.node for answer in operation.answers if answer.reply_kind in ("ack", "value"))
        return OperationResult(
            type=operation.type,
            status="stale" if stale_read else operation.outcome,
            value=operation.value,
            nodes=repliers[: operation.needed],
            needed=operation.needed,
            missed=stale_read.value if stale_read else None,
        )

    def catch_up(self, step: int, answers: Mapping[int, _Answers]) -> None:
        """Run the answers that are new. The algorithm handles what's left of the messages before ``step``."""
        while True:
            answers_of_step = answers.get(self._step, {})
            new_answers = {node: reply for node, reply in answers_of_step.items() if node in self._held}
            if self._step < step:
                for node in sorted(self._held, reverse=True):
                    new_answers.setdefault(node, None)
            for node in self._arriving(new_answers):
                self._answer(node, new_answers[node])

            if self._step >= step:
                return
            self._step += 1
            if self._step in MESSAGES:
                self._send(MESSAGES[self._step])

    def _arriving(self, answers: _Answers) -> list[str]:
        """Return the nodes whose answers the network delivers now, in order."""
        if not answers or not MESSAGES[self._step].oldest_first:
            return list(answers)
        if len(answers) < len(self._held):
            return []  # Some nodes are still deciding.

        def version_in_reply(node: str) -> int:
            return 0 if answers[node] == "hide_record" else self.had[node].version

        return sorted(answers, key=version_in_reply)

    def _send(self, message: IncomingMessage) -> None:
        """Send a step's message, and hold it in front of each node that it reaches."""
        self.had = {node: self.record(node) for node in NODES}
        if message.type == "late":
            self._held = self._late
            return
        self._held = self._do(Write("A", KEY, message.record.value) if message.record else Read("B", KEY))
        self._wait(_HELD_AFTER_US)
        for node in NODES:
            if node in message.lost:
                self._do(Drop(self._held.pop(node)))
            else:
                self._do(Hold(self._held[node]))

    def _answer(self, node: str, reply: Reply | None) -> None:
        message = self._held.pop(node)
        match reply:
            case "correct" | None:
                self._do(Release(message))
            case "silent":
                self._do(Drop(message))
            case _:
                self._do(Mishandle(message, reply))
        self._wait(_ANSWER_US)
        if not self._held:
            self._settle()
        self._note_lie(node, reply)

    def _note_lie(self, node: str, reply: Reply | None) -> None:
        """Keep track of what a node has promised. If a read is stale, find the node in both quorums: it has lied."""
        message = MESSAGES[self._step]
        if message.type == "write" and message.record and reply != "silent":
            self._acknowledged[node].add(message.record.value)
        if reply == "skip_write" or (reply == "overwrite" and self.had[node] != _FIRST):
            self._dropped_by[node] = reply

        read = self.latest()
        if message.type != "read" or read.missed is None:
            return
        liar = next(replier for replier in read.nodes if read.missed in self._acknowledged[replier])
        still_has_it = _VALUES.index(self.had[liar].value) >= _VALUES.index(read.missed)
        lie = "hide_record" if still_has_it else self._dropped_by[liar]
        self.lie = Lie(self._group, liar, lie, read.missed)

    def _do(self, command: Command) -> dict[str, str]:
        """Run a command now. Return the IDs of the messages that it sent, by target."""
        self._simulation.apply(command)
        self._script.append(Scripted(self._simulation.now_us, command))
        return self._observe()

    def _wait(self, duration_us: Us) -> None:
        self._simulation.run_until(self._simulation.now_us + duration_us)
        self._observe()

    def _settle(self) -> None:
        """Run until nothing is scheduled, and a little longer, so that the next operation isn't concurrent."""
        while self._simulation.step():
            pass
        self._wait(MS)

    def _observe(self) -> dict[str, str]:
        """Note the operations and stale reads since the last call. Return the IDs of messages in flight, by target."""
        sent = {}
        for change in self._checker.watch(self._simulation.take_changes()):
            match change.fields:
                case OperationState() as operation:
                    self.operations[change.id] = operation
                case StaleReadState() as stale:
                    self.stale_reads[change.id] = stale
                case MessageState(fate="in_flight", target=target):
                    sent[target] = change.id
        return sent


class BeTheNode:
    """The state of the activity. Applying events only notes the moves. A cluster runs when someone needs its result.

    Attributes:
        players: Each student's group and position.
        groups: The students of each group, by node.
    """

    def __init__(self) -> None:
        self.step = 0
        self.players: dict[str, GroupJoined] = {}
        self.groups: dict[int, dict[str, str]] = {}
        # No one joins a group after its first move. So only the students who share a result can see or change it.
        self._closed: set[int] = set()
        # By group and step.
        self._answers: defaultdict[int, defaultdict[int, _Answers]] = defaultdict(lambda: defaultdict(dict))
        self._runs: dict[int, GroupRun] = {}

    @property
    def is_over(self) -> bool:
        return self.step > len(MESSAGES)

    def apply(self, event: ActivityAdvanced | GroupJoined | MessageAnswered) -> None:
        match event:
            case ActivityAdvanced():
                self.step += 1
            case GroupJoined(member, group, position):
                self.players[member] = event
                self.groups.setdefault(group, {})[NODES[position]] = member
            case MessageAnswered(group, node, reply):
                self._answers[group][self.step][node] = reply
                if reply is not None:
                    self._closed.add(group)

    def remove(self, member: str) -> None:
        if player := self.players.pop(member, None):
            del self.groups[player.group][NODES[player.position]]

    def run(self, group: int) -> GroupRun:
        """Return the run of a group so far. Group 0 has only the algorithm's answers."""
        if group not in self._runs:
            self._runs[group] = GroupRun(group)
        self._runs[group].catch_up(self.step, self._answers[group])
        return self._runs[group]

    def _waiting(self, group: int) -> list[str]:
        """Return the nodes that haven't handled the message, in the order in which the algorithm answers for them."""
        if self.step not in MESSAGES:
            return []
        handled_or_lost = {*self._answers[group][self.step], *MESSAGES[self.step].lost}
        return [node for node in reversed(NODES) if node not in handled_or_lost]

    # What happens next

    def answer(self, member: str, step: int, reply: Reply) -> list[MessageAnswered]:
        """Return the events that a student's answer causes. Raises Refused: not_now or unknown_choice."""
        if (player := self.players.get(member)) is None:
            raise Refused("not_now")
        node = NODES[player.position]
        if self._answers[player.group].get(step, {}).get(node) == reply:
            return []
        if step != self.step or node not in self._waiting(player.group):
            raise Refused("not_now", "step")
        if reply not in _CHOICES[MESSAGES[step].type]:
            raise Refused("unknown_choice", "reply")
        return [MessageAnswered(player.group, node, reply)]

    def advance(self, step: int) -> Sequence[MessageAnswered | ActivityAdvanced]:
        """Return the algorithm's answers for all nodes that are still deciding, or else the move to the next step."""
        if step != self.step or self.is_over:
            return []
        missing_answers = [MessageAnswered(group, node) for group in self.groups for node in self._waiting(group)]
        return missing_answers or [ActivityAdvanced()]

    def due(self, here: Sequence[str]) -> Sequence[GroupJoined | MessageAnswered]:
        """Return what happens without a command: students who are ``here`` join groups, and the algorithm answers.

        It answers last. Otherwise, a small group would have its quorum before any student taps.
        """
        newcomers = [member for member in here if member not in self.players]
        if newcomers and not self.is_over:
            return self._grouped(newcomers)

        answers = []
        for group, students_by_node in self.groups.items():
            waiting_nodes = self._waiting(group)
            if not any(node in students_by_node for node in waiting_nodes):
                answers += [MessageAnswered(group, node) for node in waiting_nodes]
        return answers

    def _grouped(self, newcomers: Sequence[str]) -> list[GroupJoined]:
        """Put students into the smallest open groups, and add as few as possible: 11 students become 4, 4, and 3."""
        free_nodes: dict[int, list[str]] = {}
        for group, students_by_node in self.groups.items():
            if group not in self._closed:
                free_nodes[group] = [node for node in NODES if node not in students_by_node]

        nodes_missing = len(newcomers) - sum(len(nodes) for nodes in free_nodes.values())
        first_new_group = len(self.groups) + 1
        for offset in range(ceil(nodes_missing / len(NODES))):
            free_nodes[first_new_group + offset] = list(NODES)

        joins = []
        for member in newcomers:
            smallest_group = max(free_nodes, key=lambda group: len(free_nodes[group]))
            node = free_nodes[smallest_group].pop(0)
            joins.append(GroupJoined(member, smallest_group, NODES.index(node)))
        return joins

    # What people see

    def view(self) -> ActivityView:
        statuses = tuple(map(self._status, self.groups))
        runs = [self.run(group) for group in self.groups]
        return ActivityView(
            step=self.step,
            message=MESSAGES.get(self.step),
            messages=len(MESSAGES),
            groups=statuses,
            versions=tuple(run.versions for run in runs),
            values=_VALUES,
            lies=tuple(run.lie for run, status in zip(runs, statuses, strict=True) if run.lie and status == "stale"),
            is_waiting=any(map(self._waiting, self.groups)),
        )

    def _status(self, group: int) -> Status:
        """Return how the current message has turned out for a group. At the end, return its worst result."""
        run = self.run(group)
        if self.is_over:
            if run.stale_reads:
                return "stale"
            has_failed = any(operation.outcome != "ok" for operation in run.operations.values())
            return "fail" if has_failed else "ok"
        if self.step not in MESSAGES:
            return "pending"
        if MESSAGES[self.step].type != "late":
            return run.latest().status
        if any(run.record(node) != had for node, had in run.had.items()):
            return "overwritten"
        return "pending" if self._waiting(group) else "ok"

    def node_view(self, player: GroupJoined, names: tuple[str | None, ...]) -> NodeView:
        run = self.run(player.group)
        node = NODES[player.position]
        message = MESSAGES.get(self.step)
        answers = self._answers[player.group][self.step]
        all_replies = [answers_of_step.get(node) for answers_of_step in self._answers[player.group].values()]
        decisions = [reply for reply in all_replies if reply is not None]

        def status(other: str) -> NodeStatus:
            if other in answers:
                return "silent" if answers[other] == "silent" else "answered"
            return "lost" if message and other in message.lost else "waiting"

        return NodeView(
            step=self.step,
            group=player.group,
            names=names,
            node=node,
            record=run.record(node),
            had=run.had[node],
            choices=_CHOICES[message.type] if message and status(node) == "waiting" else (),
            reply=answers.get(node),
            nodes={other: status(other) for other in NODES},
            operation=run.latest() if message and message.type != "late" else None,
            agreed=decisions.count("correct"),
            decided=len(decisions),
        )
