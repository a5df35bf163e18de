"""The questions that ask for a decision or a cause. Each choice continues the same paused cluster in its own run.

The runs decide which choice is right: the decision that meets the goal in the worst case, or the cause that leads to
the symptom. tests/webapp/course/test_decisions.py checks that each run does what its explanation says.
"""

from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from engine.model import commands
from engine.model.changes import Fact
from engine.model.commands import Command, Configure, Crash, Restart
from engine.model.datatypes import items_of
from engine.model.operations import writes
from engine.model.scenario import timed
from engine.model.sentence import Sentence
from engine.model.units import DAY, MS, SECOND, Us
from webapp.course.drafts import DATACENTERS, FAR_US, QuestionDraft, cut_off, names, read, write
from webapp.lessons.question import KEY, MARGIN_US, FinishedRun, QuestionCard, RightAnswer, WrongChoice, read_result
from webapp.runs.scenarios import RoomStart


class Option(Struct, frozen=True):
    """A choice, and its run.

    Attributes:
        name: The end of the code of its label.
        lesson: As in ``WrongChoice``.
        result: The end of the code of its explanation. The default is its name.
        facts: For its label and its explanation, in addition to those of the question.
    """

    name: str
    run: FinishedRun
    lesson: str | None = None
    result: str = ""
    facts: dict[str, Fact] = {}

    @property
    def until_us(self) -> Us:
        """The end of its replay."""
        last_command_us = self.run.start.scenario.script[-1].at_us
        results_us = [change.at_us for change in self.run.changes if change.kind in ("record", "operation")]
        return max(last_command_us, *results_us) + MARGIN_US


class Decision(Struct, frozen=True):
    """A question whose texts are ``question.<topic>.*``. Its ``options`` are in the order in which they're shown."""

    topic: str
    facts: dict[str, Fact]
    options: list[Option]
    right: Option

    @property
    def start(self) -> RoomStart:
        return self.right.run.start

    @property
    def card(self) -> QuestionCard:
        paused_us = self.start.clock_us
        return QuestionCard(
            at_us=paused_us,
            changes=[change for change in self.right.run.changes if change.at_us <= paused_us],
            quorums={},
            rules=(),
            past=(),
            then=(),
            asks=Sentence(f"question.{self.topic}.asks", self.facts),
            situation=Sentence(f"question.{self.topic}.situation", self.facts),
            choices=[(option.name, self._label(option)) for option in self.options],
        )

    @property
    def answer(self) -> RightAnswer:
        right = self.right
        wrong = {
            option.name: WrongChoice(self._why(option), option.run.changes, option.until_us, option.lesson)
            for option in self.options
            if option is not right
        }
        return RightAnswer(right.name, self._why(right), right.run.changes, right.until_us, wrong=wrong)

    def _label(self, option: Option) -> Sentence:
        # Choices that only differ in their facts share a text.
        code = "choice" if option.facts else f"choice.{option.name}"
        return Sentence(f"question.{self.topic}.{code}", self.facts | option.facts)

    def _why(self, option: Option) -> Sentence:
        return Sentence(f"question.{self.topic}.why.{option.result or option.name}", self.facts | option.facts)


def decide(
    draft: QuestionDraft, topic: str, options: Sequence[Option], is_right: Callable[[Option], bool], **facts: Fact
) -> Decision:
    """Return a question with shuffled choices. Raises ValueError unless exactly one of them is right."""
    (right,) = filter(is_right, options)
    return Decision(topic, {"old": draft.old, "new": draft.new} | facts, draft.sample(options, len(options)), right)


def continued(paused: RoomStart, *steps: Command | Iterable[Command], every_ms: float = 5) -> FinishedRun:
    """Continue a cluster from its pause. Each step is one or more commands, and has ``every_ms`` to finish."""
    script = list(paused.scenario.script)
    at_ms = paused.clock_us / MS + 1
    for step in steps:
        together = step if isinstance(step, Iterable) else [step]
        script += timed(*((at_ms, command) for command in together))
        at_ms += every_ms
    scenario = replace(paused.scenario, script=tuple(script), ends_us=round(at_ms * MS))
    return FinishedRun(replace(paused, scenario=scenario))


def pause(draft: QuestionDraft, nodes: Sequence[str], settings: Configure, at_ms: float) -> RoomStart:
    """Return the cluster that all choices continue."""
    return draft.start(nodes, settings, asked_ms=at_ms, ends_ms=at_ms)


def write_without(draft: QuestionDraft, down: Sequence[str]) -> None:
    """Let Ada write the new value while some nodes are down. They're back at 10 ms."""
    draft.at(5, *map(Crash, down))
    draft.at(6, write("A", draft.new))
    draft.at(10, *map(Restart, down))


def others(nodes: Sequence[str], *excluded: str) -> list[str]:
    return [node for node in nodes if node not in excluded]


def reads(value: str) -> Callable[[Option], bool]:
    """Return a test of whether a choice's run ends with a read that has this result."""
    return lambda option: read_result(option.run.last) == value


def write_then_read(run: FinishedRun) -> Literal["write_fails", "read_fails", "stale", "works"]:
    """Return what goes wrong first in a run's last two operations, which are a write and a read."""
    last_write, last_read = run.operations[-2:]
    if last_write.outcome != "ok":
        return "write_fails"
    if last_read.outcome != "ok":
        return "read_fails"
    return "works" if last_read.value == last_write.value else "stale"


# 1. Replication


def failover_cause(draft: QuestionDraft) -> Decision:
    """Ask for the w and the followers that explain what Ada saw, and what Ben reads after a failover."""
    ending = draft.variant("stale", "works", "write_fails")
    nodes = draft.nodes_with_old(3)
    heir, other = draft.sample(nodes[1:], 2)
    paused = pause(draft, nodes, Configure(strategy="leader", timeout_us=6 * MS), 8)
    followers = {"heir": [heir], "other": [other], "both": nodes[1:]}

    def option(w: int, absent: str) -> Option:
        down = followers[absent]
        run = continued(
            paused,
            [Configure(w=w), *map(Crash, down)],
            write("A", draft.new, "n1"),
            # A follower that came back any earlier would catch up.
            [Crash("n1"), *map(Restart, down)],
            commands.Promote(heir),
            read("B"),
            every_ms=10,
        )
        return Option(f"w{w}-{absent}", run, result=write_then_read(run), facts={"w": w, "down": names(down)})

    options = [
        option(*draft.choice(((1, "both"), (2, "heir")))),
        option(draft.randint(1, 2), "other"),
        option(2, "both"),
    ]
    facts = {"ending": ending, "heir": heir, "other": other}
    return decide(draft, "failover", options, lambda option: option.result == ending, **facts)


def replication_cause(draft: QuestionDraft) -> Decision:
    return draft.variant(_stale_read, _caught_up, _failed_read)(draft)


def _after_majority_write(draft: QuestionDraft) -> tuple[RoomStart, list[str]]:
    """Return five nodes, and the three of them that have Ada's write."""
    nodes = draft.nodes_with_old(5)
    missed = draft.some(nodes, 2)
    write_without(draft, missed)
    return pause(draft, nodes, Configure(w=3, r=3), 11), others(nodes, *missed)


def _stale_read(draft: QuestionDraft) -> Decision:
    paused, holders = _after_majority_write(draft)
    worst_majority = continued(paused, map(Crash, holders[1:]), read("B"))
    options = [
        Option("outvoted", worst_majority, "version-numbers"),
        Option("two_replies", continued(paused, [Configure(r=2), *map(Crash, holders)], read("B"))),
        Option("no_gossip", worst_majority),
    ]
    return decide(draft, "stale_read", options, reads(draft.old))


def _caught_up(draft: QuestionDraft) -> Decision:
    nodes = draft.nodes_with_old(3)
    node = draft.choice(nodes)
    write_without(draft, [node])
    paused = pause(draft, nodes, Configure(w=2, r=3), 11)
    options = [
        Option("restarted", continued(paused, Crash(node), Restart(node)), "sleeping-node"),
        Option("read", continued(paused, read("B")), "sleeping-node"),
        Option("gossiped", continued(paused, commands.Gossip(node))),
    ]
    return decide(draft, "caught_up", options, lambda option: node in option.run.holders(draft.new), node=node)


def _failed_read(draft: QuestionDraft) -> Decision:
    paused, holders = _after_majority_write(draft)
    options = [
        Option("disagreed", continued(paused, Crash(holders[0]), read("B")), "version-numbers"),
        Option("two_down", continued(paused, map(Crash, holders[1:]), read("B"))),
        Option("three_down", continued(paused, map(Crash, holders), read("B"))),
    ]
    return decide(draft, "failed_read", options, reads("fail"))


# 2. Quorums


def choose_quorums(draft: QuestionDraft) -> Decision:
    """Ask for the w and r that make one kind of operation fastest, while the other has to survive crashes."""
    n, crashes, fast = draft.variant((7, 2, "read"), (5, 1, "write"), (6, 1, "read"), (7, 2, "write"))
    nodes = draft.nodes_with_old(n)
    paused = pause(draft, nodes, Configure(), 4)

    def option(small: int, large: int) -> Option:
        w, r = (large, small) if fast == "read" else (small, large)
        # The fast operation gets no more nodes than it needs, and the two share as few as possible.
        down_for_write = nodes[: crashes if fast == "read" else n - w]
        down_for_read = nodes[r if fast == "read" else n - crashes :]
        run = continued(
            paused,
            [Configure(w=w, r=r), *map(Crash, down_for_write)],
            write("A", draft.new),
            [*map(Restart, down_for_write), *map(Crash, down_for_read)],
            read("B"),
        )
        result = write_then_read(run)
        lesson = "how-many-may-fail" if result.endswith("fails") else None
        return Option(f"w{w}r{r}", run, lesson, result, {"w": w, "r": r})

    def waits_for(option: Option) -> int:
        return option.run.operations[-1 if fast == "read" else -2].needed

    up = n - crashes
    options = [option(1, n), option(crashes, up), option(crashes + 1, up), option(crashes + 2, up - 1)]
    fewest = min(waits_for(option) for option in options if option.result == "works")
    options = [
        replace(option, result="slower") if option.result == "works" and waits_for(option) > fewest else option
        for option in options
    ]
    facts = {"n": n, "up": up, "fast": fast, "fewest": fewest}
    return decide(draft, "quorums_for", options, lambda option: option.result == "works", **facts)


# 3. Failures


def next_move(draft: QuestionDraft) -> Decision:
    """Ask for the least that Ada has to do after an error. That depends on what she knows, and on what she wants."""
    keeps_old = draft.random() < 0.5
    return draft.variant(
        partial(_settle, error="unknown", keeps_old=keeps_old),
        _already_stored,
        partial(_settle, error="fail", keeps_old=keeps_old),
        _find_out,
    )(draft)


def after_error(draft: QuestionDraft) -> Decision:
    return _settle(draft, *draft.variant(("unknown", False), ("fail", True), ("fail", False), ("unknown", True)))


def _after_partial_write(draft: QuestionDraft, error: str, r: int) -> tuple[RoomStart, list[str]]:
    """Return a cluster in which Ada's write has ended with an error, and its nodes. Only the first has stored it."""
    nodes = draft.nodes(3)
    holder, second, third = draft.sample(nodes, 3)
    draft.at(0, write("A", draft.old, holder))
    draft.at(6, Crash(second), Crash(third))
    draft.at(7, write("A", draft.new, holder))
    if error == "unknown":
        draft.at(9, Crash(holder))
        draft.at(30, Restart(holder))
    draft.at(30, Restart(second), Restart(third))
    paused = pause(draft, nodes, Configure(strategy="coordinator", w=2, r=r, timeout_us=8 * MS), 31)
    return paused, [holder, second, third]


def _settle(draft: QuestionDraft, error: str, keeps_old: bool) -> Decision:
    """Ask how Ada can be sure of the order, if a read can miss the node that has her write."""
    wanted, unwanted = (draft.old, draft.new) if keeps_old else (draft.new, draft.old)
    paused, (holder, second, third) = _after_partial_write(draft, error, r=2)

    def finding(value: str, client: str) -> list[Command]:
        """Return the steps of a read whose majority has this value, unless Ada has written again."""
        absent = third if value == draft.new else holder
        return [Crash(absent), commands.Read(client, KEY, second), Restart(absent)]

    ben_reads = finding(unwanted, "B")[:-1]
    lesson = "who-fans-out" if error == "unknown" else None
    options = [
        Option("nothing", continued(paused, *ben_reads)),
        Option("read", continued(paused, *finding(wanted, "A"), *ben_reads), lesson),
        Option("write", continued(paused, write("A", wanted, second), *ben_reads)),
    ]
    facts = {"error": error.upper(), "wanted": wanted, "unwanted": unwanted, "node": holder}
    return decide(draft, "error", options, reads(wanted), **facts)


def _already_stored(draft: QuestionDraft) -> Decision:
    """Ask the same if a read can't miss it. Every choice works, so the one with the fewest operations is right."""
    paused, (holder, second, _third) = _after_partial_write(draft, "fail", r=3)
    ben_reads = commands.Read("B", KEY, second)
    options = [
        Option("nothing", continued(paused, ben_reads), result="enough"),
        Option("read", continued(paused, commands.Read("A", KEY, second), ben_reads), result="needless"),
        Option("write", continued(paused, write("A", draft.new, second), ben_reads), result="needless"),
    ]
    least = min(filter(reads(draft.new), options), key=lambda option: len(option.run.operations))
    return decide(draft, "error", options, lambda option: option is least, case="stored", wanted=draft.new, node=holder)


def _find_out(draft: QuestionDraft) -> Decision:
    """Ask how Ada can learn that a write without an answer has arrived."""
    paused, (holder, second, _third) = _after_partial_write(draft, "unknown", r=3)
    options = [
        Option("nothing", continued(paused, commands.SkipTime(60 * SECOND)), "who-fans-out", "silence"),
        Option("read", continued(paused, commands.Read("A", KEY, second)), result="found"),
        Option("write", continued(paused, write("A", draft.new, second)), "who-fans-out", "hidden"),
    ]

    def finds_it(option: Option) -> bool:
        return not writes(option.run.last.type) and read_result(option.run.last) == draft.new

    return decide(draft, "error", options, finds_it, case="arrived", wanted=draft.new, node=holder)


# 4. Conflicts


def conflict_cause(draft: QuestionDraft) -> Decision:
    return draft.variant(_lost_write, _deleted_value_returns, _removed_item_returns)(draft)


def _lost_write(draft: QuestionDraft) -> Decision:
    paused = pause(draft, draft.nodes(3), Configure(versions="clock", tombstone_gc="timeout"), 1)
    writes = [write("A", draft.old), write("B", draft.new)]
    purge = [commands.Delete("A", KEY), commands.SkipTime(11 * DAY)]
    options = [
        Option("ada_ahead", continued(paused, commands.Skew("A", 60 * SECOND), *writes)),
        Option("ben_ahead", continued(paused, commands.Skew("B", 60 * SECOND), *writes)),
        Option("purged", continued(paused, *purge, *writes), "deletes"),
    ]
    return decide(draft, "lost_write", options, lambda option: not option.run.holders(draft.new))


def _deleted_value_returns(draft: QuestionDraft) -> Decision:
    nodes = draft.nodes_with_old(3)
    node = draft.choice(nodes)
    draft.at(5, Crash(node))
    draft.at(6, commands.Delete("A", KEY))
    paused = pause(draft, nodes, Configure(tombstone_gc="timeout"), 9)
    early, late = draft.randint(2, 9), draft.randint(11, 20)

    def repaired_after(days: int, *faults: Command) -> FinishedRun:
        return continued(paused, [*faults, Restart(node)], commands.SkipTime(days * DAY), commands.Repair(), every_ms=8)

    options = [
        Option("early", repaired_after(early), "deletes"),
        Option("late", repaired_after(late)),
        Option("wiped", repaired_after(late, commands.Wipe(node)), "deletes"),
    ]
    facts = {"node": node, "early": early, "late": late}
    return decide(draft, "undeleted", options, lambda option: bool(option.run.holders(draft.old)), **facts)


def _removed_item_returns(draft: QuestionDraft) -> Decision:
    nodes = draft.nodes(3)
    node = draft.choice(nodes)
    draft.at(0, commands.AddItem("A", KEY, draft.old))
    draft.at(4, read("B"))
    paused = pause(draft, nodes, Configure(versions="vector", datatype="set", merge="siblings"), 8)
    remove = commands.RemoveItem("A", KEY, draft.old)
    add_and_read = [commands.AddItem("B", KEY, draft.new), read("A")]
    options = [
        Option("unseen", continued(paused, remove, *add_and_read)),
        Option("clock", continued(paused, commands.Skew("B", 60 * SECOND), remove, read("B"), *add_and_read)),
        Option(
            "missed",
            continued(paused, Crash(node), remove, Restart(node), read("B"), *add_and_read),
            "values-that-merge",
        ),
    ]
    return decide(draft, "unremoved", options, lambda option: draft.old in items_of(option.run.last.value), node=node)


# 5. Consistency


def choose_guarantee(draft: QuestionDraft) -> Decision:
    return draft.variant(_unique_name, _own_write, _no_going_back)(draft)


def _unique_name(draft: QuestionDraft) -> Decision:
    paused = pause(draft, draft.nodes(3), Configure(strategy="coordinator", versions="clock"), 1)
    claims = [commands.CompareAndSet("A", KEY, "Lou", via="n1"), commands.CompareAndSet("B", KEY, "Mia", via="n3")]

    def raced(settings: Configure, lasts_ms: int) -> FinishedRun:
        return continued(paused, [settings, *claims], every_ms=lasts_ms)

    def has_one_winner(option: Option) -> bool:
        return sum(operation.applied is True for operation in option.run.operations) == 1

    options = [
        Option("blocking", raced(Configure(read_repair="blocking"), 15)),
        Option("session", raced(Configure(session="version"), 15), "sessions"),
        Option("paxos", raced(Configure(strategy="cassandra"), 200)),
    ]
    return decide(draft, "unique", options, has_one_winner)


def _own_write(draft: QuestionDraft) -> Decision:
    nodes = draft.nodes_with_old(3)
    holder = draft.choice(nodes)
    paused = pause(draft, nodes, Configure(w=1, r=1), 4)

    def run_with(settings: Configure) -> FinishedRun:
        down = others(nodes, holder)
        return continued(
            paused,
            [settings, *map(Crash, down)],
            write("A", draft.new),
            [*map(Restart, down), Crash(holder)],
            read("A"),
        )

    options = [
        Option("sticky", run_with(Configure(session="sticky")), "sessions"),
        Option("repair", run_with(Configure(read_repair="async")), "sessions"),
        Option("session", run_with(Configure(session="version"))),
    ]
    return decide(draft, "own_write", options, lambda option: option.run.last.value != draft.old, node=holder)


def _no_going_back(draft: QuestionDraft) -> Decision:
    nodes = draft.nodes_with_old(3)
    holder, second, third = draft.sample(nodes, 3)
    write_without(draft, [second, third])
    paused = pause(draft, nodes, Configure(w=2, r=2), 11)

    def run_with(settings: Configure) -> FinishedRun:
        return continued(paused, [settings, Crash(third)], read("B"), [Restart(third), Crash(holder)], read("A"))

    options = [
        Option("majorities", run_with(Configure(read_repair="off")), "new-old-inversion"),
        Option("session", run_with(Configure(session="version")), "sessions"),
        Option("blocking", run_with(Configure(read_repair="blocking"))),
    ]
    return decide(draft, "no_going_back", options, reads(draft.new), node=holder)


# 6. Scale


def choose_levels(draft: QuestionDraft) -> Decision:
    """Ask for the levels of Virginia's writes and Tokyo's reads, given what the app can do without during a cut."""
    local = ("LOCAL_QUORUM", "LOCAL_QUORUM")
    majorities = ("QUORUM", "QUORUM")
    local_reads = ("QUORUM", "LOCAL_QUORUM")
    everywhere = ("EACH_QUORUM", "LOCAL_QUORUM")
    accepted, offered = draft.variant(
        ("write_fails", (majorities, local_reads, everywhere)),
        ("stale", (majorities, everywhere, local)),
        ("read_fails", (local_reads, everywhere, majorities)),
    )
    nodes = draft.nodes_with_old(9)
    draft.at(100, cut_off(DATACENTERS[-1]))
    settings = Configure(
        strategy="cassandra", versions="clock", datacenters=DATACENTERS, far_us=FAR_US, hint_window_us=0
    )
    paused = pause(draft, nodes, settings, 100)

    def option(write_level: str, read_level: str) -> Option:
        levels = Configure(write_level=write_level, read_level=read_level)
        run = continued(paused, [levels, write("A", draft.new)], read("B"), every_ms=100)
        facts: dict[str, Fact] = {"writes": write_level, "reads": read_level}
        return Option(f"{write_level}-{read_level}", run, result=write_then_read(run), facts=facts)

    options = [option(*levels) for levels in offered]
    return decide(draft, "levels", options, lambda option: option.result == accepted, accepted=accepted)


DECISIONS: dict[str, Callable[[QuestionDraft], Decision]] = {
    make.__name__: make
    for make in (
        failover_cause,
        replication_cause,
        choose_quorums,
        next_move,
        after_error,
        conflict_cause,
        choose_guarantee,
        choose_levels,
    )
}
