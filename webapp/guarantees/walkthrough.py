"""Describe a short run step by step. Every sentence comes from the run's changes, whatever has caused them.

A *moment* has all changes with the same time. An operation's *fan-out* is the state that has the replicas' answers:
that of its coordinator, or the operation's own if the client contacts the replicas.
"""

from collections.abc import Iterable, Iterator
from itertools import groupby

from msgspec import Struct

from engine import Scenario
from engine.model.changes import (
    Change,
    ClusterState,
    CoordinationState,
    Fact,
    MessageState,
    NoteState,
    OperationState,
    RecordState,
    StaleReadState,
    is_logged_again,
    with_full_states,
)
from engine.model.operations import OPERATION_TYPES, reads, writes
from engine.model.sentence import Sentence
from engine.model.units import Us
from webapp.runs.replay import pack, stream
from webapp.runs.scenarios import log_of

_MESSAGE_FAULTS = ("held", "dropped", "released")
# These notes keep their own sentences.
_TURNING_POINTS = frozenset(
    {"node_down", "node_up", "node_frozen", "node_thawed", "node_slow", "disk_lost", "disk_wiped", "skewed"}
    | {"partitioned", "healed", "link_cut", "link_restored", "leads", "write_lost", "hint_delivered"}
    | {"time_skipped", "repair_done", "repair_fails", "repair_refused", "hint_expired"}
)


class WalkthroughStep(Struct, frozen=True):
    """What happens up to a moment. The picture marks the quorum of ``operation``."""

    until_us: Us
    sentences: tuple[Sentence, ...]
    operation: str | None = None


class Walkthrough(Struct, frozen=True):
    """A run as a packed log (None if it's too long), and its steps."""

    packed: str | None
    steps: tuple[WalkthroughStep, ...]


def walkthrough(scenario: Scenario, seed: int, *conclusion: Sentence) -> Walkthrough:
    """Describe a scenario's run. Each fault and each outcome ends a step, and the conclusion is the last."""
    log = log_of(scenario, seed)
    narrator = _Narrator()
    for at_us, changes in groupby(with_full_states(stream(*log)), key=lambda change: change.at_us):
        narrator.add_moment(at_us, list(changes))
    steps = narrator.steps
    if conclusion:
        steps.append(WalkthroughStep(scenario.ends_us, conclusion, steps[-1].operation if steps else None))
    return Walkthrough(pack(*log), tuple(steps))


class _Narrator:
    """Follows a run moment by moment, and collects the ``steps`` that describe it."""

    def __init__(self) -> None:
        self.steps: list[WalkthroughStep] = []
        # The beginnings of operations don't end a step. They wait here for the next one.
        self._beginnings: list[Sentence] = []
        # The cluster's current settings.
        self._r = 0
        self._read_level = ""
        self._write_level = ""
        # By operation.
        self._outcomes: dict[str, str] = {}
        self._coordinations: dict[str, CoordinationState] = {}
        # By node and key.
        self._records: dict[tuple[str, str], RecordState] = {}
        self._operation_by_message: dict[Fact, str | None] = {}
        self._mentioned_faults: set[tuple[Fact | None, ...]] = set()

    def add_moment(self, at_us: Us, changes: list[Change]) -> None:
        """Describe one moment. It ends a step if it has a fault or an outcome."""
        notes = _notes_to_mention(changes)
        sentences: list[Sentence] = []
        ended_operation = None
        # In order, because a node that crashes right after its reply must not seem to reply while it's down.
        for change in changes:
            match change.fields:
                case NoteState() as note if note.code in _TURNING_POINTS and note in notes:
                    sentences.append(Sentence(f"note.{note.code}", note.facts))
                case StaleReadState(reason="outranked", value=value):
                    sentences.append(Sentence("walkthrough.outranked", {"value": value}))
                case OperationState() as operation if self._outcomes.get(change.id) != operation.outcome:
                    self._outcomes[change.id] = operation.outcome
                    if operation.outcome == "pending":
                        self._beginnings += _beginning(operation)
                    else:
                        ended_operation = change.id
                        sentences += self._ending(change.id, operation)
                case _:
                    self._remember(change)

        sentences += self._in_groups(notes)
        if sentences:
            self.steps.append(WalkthroughStep(at_us, (*self._beginnings, *sentences), ended_operation))
            self._beginnings = []

    def _remember(self, change: Change) -> None:
        """Keep what later sentences need to know about a change."""
        match change.fields:
            case ClusterState() as cluster:
                self._r = cluster.r
                self._read_level = cluster.read_level
                self._write_level = cluster.write_level
            case MessageState() as message:
                self._operation_by_message[change.id] = message.operation
            case RecordState() as record:
                self._records[record.node, record.key] = record
            case None if change.kind == "record":
                node, _, key = change.id.partition("/")
                self._records.pop((node, key), None)
            case CoordinationState() as coordination:
                # Answers that arrive after the outcome didn't count.
                earlier = self._coordinations.get(coordination.operation)
                if earlier is None or earlier.outcome == "pending":
                    self._coordinations[coordination.operation] = coordination

    def _ending(self, operation_id: str, operation: OperationState) -> Iterator[Sentence]:
        """Describe how an operation ends. First say so if it needed other replies than the cluster's settings say."""
        fan_out = self._coordinations.get(operation_id, operation)
        if operation.level:
            if reads(operation.type) and operation.level != self._read_level:
                yield Sentence("walkthrough.own_level", {"level": operation.level})
            elif writes(operation.type) and operation.level != self._write_level:
                yield Sentence("walkthrough.own_write_level", {"level": operation.level})
        elif reads(operation.type) and fan_out.round == 1 and fan_out.needed > self._r:
            yield Sentence("walkthrough.read_more", {"needed": fan_out.needed})

        outcome = _outcome(operation, fan_out)
        yield outcome
        yield from self._superseded(operation, outcome.nodes)

    def _superseded(self, operation: OperationState, nodes: tuple[str, ...]) -> Iterator[Sentence]:
        """Say so if all nodes that acknowledged a write keep another value, because the picture shows that one."""
        replaces_value = writes(operation.effect.type) and OPERATION_TYPES[operation.type].datatype == "register"
        if not replaces_value or not operation.version:
            return

        records = []
        for node in nodes:
            record = self._records.get((node, operation.key))
            if record is None or record.siblings:
                return
            records.append(record)

        all_agree = len({record.write for record in records}) == 1
        if all_agree and records[0].version > operation.version:
            yield Sentence("walkthrough.superseded", {"value": records[0].value, "count": len(nodes)}, nodes)

    def _in_groups(self, notes: Iterable[NoteState]) -> Iterator[Sentence]:
        """Yield one sentence for all nodes that the same thing happens to. Skip messages that are only sent again."""
        nodes_by_event: dict[tuple[str, Fact], list[str]] = {}
        for note in notes:
            facts = note.facts
            if note.code in _MESSAGE_FAULTS:
                fault = note.code, facts["type"], facts["target"], self._operation_by_message[facts["message"]]
                if fault not in self._mentioned_faults:
                    self._mentioned_faults.add(fault)
                    nodes_by_event.setdefault((note.code, facts["type"]), []).append(str(facts["target"]))
            elif note.code in ("expired", "purged", "value_returns"):
                nodes_by_event.setdefault((note.code, ""), []).append(str(facts["node"]))
            elif note.code in ("write_fallback", "read_fallback"):
                nodes_by_event.setdefault(("fallback", ""), []).append(str(facts["node"]))
        for (code, message_type), nodes in nodes_by_event.items():
            yield Sentence(f"walkthrough.{code}", {"type": message_type, "count": len(nodes)}, tuple(nodes))


def _notes_to_mention(changes: list[Change]) -> list[NoteState]:
    """Return a moment's notes, except those that would be false.

    A wiped node isn't back "with the data on its disk", and a write isn't lost if its retry has arrived.
    """
    notes = [change.fields for change in changes if isinstance(change.fields, NoteState)]
    notes = [note for note in notes if not is_logged_again(note, changes)]
    wiped_nodes = {note.facts["node"] for note in notes if note.code == "disk_lost"}
    return [note for note in notes if not (note.code == "node_up" and note.facts["node"] in wiped_nodes)]


def _beginning(operation: OperationState) -> Iterator[Sentence]:
    facts: dict[str, Fact] = {"client": operation.client, "value": operation.value or "", "via": operation.via or ""}
    variant = "_via" if operation.via else ""
    yield Sentence(f"walkthrough.{operation.type}{variant}", facts)
    if operation.ttl_us:
        yield Sentence("walkthrough.ttl", {"ttl_us": operation.ttl_us})


def _outcome(operation: OperationState, fan_out: OperationState | CoordinationState) -> Sentence:
    """Describe how an operation ends. ``fan_out`` has the answers that counted."""
    value = " + ".join(sibling.value for sibling in operation.siblings) or operation.value or ""
    facts: dict[str, Fact] = {"client": operation.client, "value": value}
    if operation.outcome != "ok":
        return Sentence(f"walkthrough.{operation.outcome}", facts | {"code": operation.code})
    if operation.applied is False:
        return Sentence("walkthrough.not_applied", facts | {"found": operation.found or ""})
    code, nodes = _success(operation, fan_out, has_value=bool(value))
    return Sentence(f"walkthrough.{code}", facts | {"count": len(nodes)}, tuple(nodes))


def _success(
    operation: OperationState, fan_out: OperationState | CoordinationState, *, has_value: bool
) -> tuple[str, list[str]]:
    """Return the code of the sentence for a successful operation, and the nodes whose answers it mentions."""
    acks = [answer for answer in fan_out.answers if answer.reply_kind == "ack"]
    if writes(operation.type):
        nodes = [ack.node for ack in acks if ack.round == fan_out.round]
        code = "acknowledged" if nodes else "only_hint"
        return code, nodes

    # Except in Paxos, which has steps, a read only needs another round to repair replicas.
    if fan_out.round > 1 and not getattr(fan_out, "steps", ()):
        return "repaired", [ack.node for ack in acks]

    replies = [answer for answer in fan_out.answers if answer.reply_kind == "value"]
    # Paxos reads again after each rejection.
    nodes = [reply.node for reply in replies if reply.round == replies[-1].round]
    if has_value:
        return "answered", nodes
    code = "tombstone" if operation.version else "empty"
    return code, nodes
