"""The questions that ask what a cluster does next. Each kind is a function that sets up a random cluster.

It returns None if the question wouldn't be fair, and is then called again. The answer must follow from what the
question states: it can't depend on the run's seed, or on which of two messages that take equally long arrives first.
tests/webapp/course/test_questions.py checks that.

A student's answer is only stored with its seed, so a seed keeps its right choice. To change a kind's answers, add a new
kind, and move the old one to ``retired_questions`` in course.yaml.
"""

from collections.abc import Callable

from msgspec import Struct
from msgspec.structs import replace

from engine.model import commands
from engine.model.changes import Fact
from engine.model.commands import Configure
from engine.model.datatypes import set_text
from engine.model.operations import TOMBSTONE
from engine.model.sentence import Sentence
from engine.model.settings import ReadRepair
from engine.model.units import DAY, MS
from webapp.course.drafts import DATACENTERS, FAR_US, FRUIT, QuestionDraft, cut_off, names, read, why, write
from webapp.i18n.catalog import rounded
from webapp.lessons.question import (
    KEY,
    Asks,
    Question,
    QuestionCard,
    RightAnswer,
    StoryEvent,
    answer_of,
    ask,
    card_of,
)
from webapp.runs.scenarios import RoomStart


class Prediction(Struct, frozen=True):
    """A question, and ``why`` its answer is right. A ``summary`` replaces a long list of what happens next."""

    question: Question
    why: Sentence
    summary: Sentence | None = None

    @property
    def start(self) -> RoomStart:
        return self.question.run.start

    @property
    def card(self) -> QuestionCard:
        card = card_of(self.question)
        return replace(card, then=(StoryEvent(None, self.summary),)) if self.summary else card

    @property
    def answer(self) -> RightAnswer:
        return answer_of(self.question, self.why)


Predict = Callable[[QuestionDraft], Prediction | None]

PREDICTIONS: dict[str, Predict] = {}


def kind(make: Predict) -> Predict:
    """Register a kind of question under its function's name, which course.yaml uses."""
    PREDICTIONS[make.__name__] = make
    return make


# 1. Replication


@kind
def enough_acks(draft: QuestionDraft) -> Prediction:
    """Ask how many of three writes are OK, if other nodes are down for each."""
    nodes = draft.nodes(5, 6, 7)
    w = draft.randint(2, len(nodes) - 2)
    spare = len(nodes) - w
    ok_count = draft.randint(0, 3)
    down_counts = draft.sample([spare] * ok_count + [spare + 1] * (3 - ok_count), 3)
    outages = [draft.some(nodes, count) for count in down_counts]
    for number, (down, value) in enumerate(zip(outages, draft.sample(FRUIT, 3), strict=True)):
        draft.at(6 * number + 1, *map(commands.Crash, down))
        draft.at(6 * number + 2, write("A", value))
        draft.at(6 * number + 6, *map(commands.Restart, down))
    question = ask(draft.run(nodes, Configure(w=w, r=w), asked_ms=0, ends_ms=20), "accepted", choices=range(4))
    facts: dict[str, Fact] = dict(zip(("first", "second", "third"), map(names, outages), strict=True))
    ups = names(str(len(nodes) - count) for count in down_counts)
    return Prediction(question, why("acks", w=w, ups=ups), Sentence("question.event.three_writes", facts))


@kind
def newest_reply(draft: QuestionDraft) -> Prediction:
    """Ask what a read returns if few nodes have the latest version, and exactly these nodes reply."""
    nodes = draft.nodes_with_old(3, 5)
    down = draft.some(nodes, len(nodes) // 2, len(nodes) - 1)
    r = draft.randint(2, len(nodes) - 1)
    up = draft.still_up(nodes, down, r)
    draft.at(5, *map(commands.Crash, down))
    draft.at(6, write("A", draft.new))
    draft.at(10, *map(commands.Restart, down))
    draft.at(12, *(commands.Crash(node) for node in nodes if node not in up))
    draft.at(13, read("B"))
    question = ask(draft.run(nodes, Configure(w=1, r=r), asked_ms=12, ends_ms=20), "read")
    replies = [f"{answer.value}" for answer in question.run.last.answers if answer.version is not None]
    facts = {"replies": names(replies), "value": draft.new, "needed": r, "count": len(replies)}
    return Prediction(question, why(f"newest.{draft.age(question)}", **facts))


@kind
def after_restart(draft: QuestionDraft) -> Prediction:
    """Ask what a node stores after it missed a write. Gossip or a read may have helped."""
    nodes = draft.nodes_with_old(3, 4, 5)
    node = draft.choice(nodes)
    event = draft.choice(("nothing", "read", "repair", "pull"))
    draft.at(5, commands.Crash(node))
    draft.at(6, write("A", draft.new))
    draft.at(12, commands.Restart(node))
    settings = Configure(w=len(nodes) // 2 + 1, r=len(nodes))
    if event == "pull":
        draft.at(14, commands.Gossip(node))
    elif event != "nothing":
        draft.at(14, read("B"))
        settings = replace(settings, read_repair="async" if event == "repair" else "off")
    question = ask(draft.run(nodes, settings, asked_ms=9, ends_ms=24), "stored", node)
    return Prediction(question, why(f"restart.{event}", node=node, value=draft.new))


@kind
def after_ok(draft: QuestionDraft) -> Prediction:
    """Ask about a read of nodes that were down for a write. It may ask a majority, or fewer."""
    nodes = draft.nodes_with_old(5, 5, 7)
    n = len(nodes)
    w = len(nodes) // 2 + 1
    r = draft.choice((w, w - 1))
    down = draft.some(nodes, n - w)
    up_to_date = [node for node in nodes if node not in down]
    replying = {*down, *draft.sample(up_to_date, r - len(down))}
    draft.at(5, *map(commands.Crash, down))
    draft.at(6, write("A", draft.new))
    draft.at(10, *map(commands.Restart, down))
    draft.at(12, *(commands.Crash(node) for node in nodes if node not in replying))
    draft.at(13, read("B"))
    question = ask(draft.run(nodes, Configure(w=w, r=r), asked_ms=11, ends_ms=20), "read")
    facts = {"repliers": names(sorted(replying)), "value": draft.new, "w": w, "r": r, "n": n}
    return Prediction(question, why(f"after.{draft.age(question)}", **facts))


# 2. Quorums


@kind
def one_node(draft: QuestionDraft) -> Prediction:
    """Ask how many nodes can give a stale answer right after an OK, if a read asks only one."""
    nodes = draft.nodes_with_old(4, 5, 6, 7)
    n = len(nodes)
    w = draft.randint(2, n)
    late = draft.some(nodes, n - w)
    draft.at(5, *(commands.Link("A", node, reorder=1.0) for node in late))
    draft.at(6, write("A", draft.new))
    # The OK arrives at 8 ms, and the replay ends before the late copies arrive at 11 ms.
    draft.at(8.5, *(commands.Read("B", KEY, read_from=node) for node in nodes))
    run = draft.run(nodes, Configure(w=w, r=1), asked_ms=4, ends_ms=16)
    question = draft.numbers(ask(run, "stale", draft.old), {0, w, n - w}, range(n + 1))
    summary = Sentence("question.event.each_node", {"value": draft.new})
    return Prediction(question, why("one_node", count=int(question.right), w=w, value=draft.new), summary)


@kind
def slow_nodes(draft: QuestionDraft) -> Prediction:
    """Ask how long an operation takes if some nodes are slow or very slow."""
    nodes = draft.nodes_with_old(4, 5, 6, 7)
    factors = (1, draft.randint(2, 4), draft.randint(6, 10))
    shuffled_nodes = draft.sample(nodes, len(nodes))
    # At least one node has each factor.
    factor_of = dict(zip(shuffled_nodes, [*factors, *draft.choices(factors, k=4)], strict=False))
    needed = draft.randint(1, len(nodes))
    is_read = draft.random() < 0.5
    for factor in factors[1:]:
        draft.at(5, *(commands.Slow(node, factor) for node in nodes if factor_of[node] == factor))
    draft.at(6, read("B") if is_read else write("A", draft.new))
    settings = Configure(w=1, r=needed) if is_read else Configure(w=needed, r=1)
    run = draft.run(nodes, settings, asked_ms=5, ends_ms=40)
    question = ask(run, "took", choices=[2 * factor for factor in factors])
    trips = names(str(2 * factor) for factor in sorted(factor_of.values()))
    return Prediction(question, why(f"slow.{run.last.type}", needed=needed, ms=question.right, trips=trips))


@kind
def stale_reads(draft: QuestionDraft) -> Prediction:
    """Ask how many of three reads miss a write that is still in flight to the reader's nodes."""
    nodes = draft.nodes_with_old(3)
    w, r = draft.choice(((1, 1), (1, 1), (1, 2), (2, 1), (2, 2)))
    order = draft.sample(nodes, 3)
    # Only the first w nodes are near the writer, and only the last r are near the reader.
    draft.at(5, *(commands.Link("A", node, reorder=1.0) for node in order[w:]))
    draft.at(5, *(commands.Link("B", node, reorder=1.0) for node in order[:-r]))
    draft.at(10, write("A", draft.new))
    # Not at 14 ms: that read would arrive together with the write.
    for ms in draft.sample((11, 12, 13, 15, 16), 3):
        draft.at(ms, read("B"))
    run = draft.run(nodes, Configure(w=w, r=r), asked_ms=5, ends_ms=24)
    question = ask(run, "stale", draft.old, range(4))
    arrived_us = max(change.at_us for change in run.changes if change.kind == "record")
    facts = {"nodes": names(sorted(order[-r:])), "value": draft.new, "at_us": arrived_us, "sum": w + r, "n": 3}
    return Prediction(question, why("stale.overlap" if w + r > 3 else "stale.late", count=int(question.right), **facts))


@kind
def crashes(draft: QuestionDraft) -> Prediction:
    """Ask how many nodes can crash before reads or writes fail."""
    nodes = draft.nodes_with_old(3, 4, 5, 6, 7)
    n = len(nodes)
    w = draft.randint(1, n if draft.random() < 0.4 else n - 1)
    r = draft.randint(1, n if draft.random() < 0.4 else n - 1)
    crashing = draft.sample(nodes, n - 1)
    for number, node in enumerate(crashing, start=1):
        draft.at(10 * number, commands.Crash(node))
        draft.at(10 * number + 1, write("A", FRUIT[number]), read("B"))
    run = draft.run(nodes, Configure(w=w, r=r), asked_ms=5, ends_ms=10 * n + 5)
    question = draft.numbers(ask(run, "tolerated"), {n - w, n - r, n - 1, n // 2}, range(n))
    summary = Sentence("question.event.one_by_one", {"nodes": names(crashing)})
    return Prediction(
        question, why("crashes", count=int(question.right), w=w, r=r, up=n - int(question.right)), summary
    )


# 3. Failures


@kind
def after_fail(draft: QuestionDraft) -> Prediction:
    """Ask what a client reads after a write failed, its nodes came back, and others crashed."""
    nodes = draft.nodes_with_old(3, 4, 5)
    w = len(nodes) // 2 + 1
    down = draft.some(nodes, len(nodes) - w + 1, len(nodes) - 1)
    r = draft.randint(1, w)
    up = draft.still_up(nodes, down, r)
    draft.at(5, *map(commands.Crash, down))
    draft.at(6, write("A", draft.new))
    draft.at(11, *map(commands.Restart, down))
    draft.at(13, *(commands.Crash(node) for node in nodes if node not in up))
    draft.at(14, read("B"))
    run = draft.run(nodes, Configure(w=w, r=r), asked_ms=10, ends_ms=22)
    question = ask(run, "read")
    facts = {"holding": names(run.holders(draft.new, 10)), "repliers": names(up), "needed": r, "count": len(up)}
    return Prediction(question, why(f"after_fail.{draft.age(question)}", value=draft.new, **facts))


@kind
def copies(draft: QuestionDraft) -> Prediction:
    """Ask how many nodes have a value in the end, whatever outcome the client saw. Some acknowledgments are lost."""
    nodes = draft.nodes_with_old(3, 4, 5, 6)
    n = len(nodes)
    down = draft.some(nodes, 1, n - 1)
    w = draft.randint(n // 2 + 1, n)
    unheard = draft.some([node for node in nodes if node not in down], 0, n - len(down))
    draft.at(5, *map(commands.Crash, down), *(commands.Link(node, "A", cut=True) for node in unheard))
    draft.at(6, write("A", draft.new))
    draft.at(12, *map(commands.Restart, down))
    run = draft.run(nodes, Configure(w=w, r=1, timeout_us=5 * MS), asked_ms=4, ends_ms=18)
    acks = n - len(down) - len(unheard)
    question = draft.numbers(ask(run, "copies", draft.new), {0, acks, w, n}, range(n + 1))
    return Prediction(question, why(f"copies.{run.last.outcome}", count=int(question.right), acks=acks, needed=w))


@kind
def coordinator_crashes(draft: QuestionDraft) -> Prediction:
    """Ask about a write whose coordinator crashes before, during, or after the operation."""
    nodes = draft.nodes(3, 4, 5)
    via = draft.choice(nodes)
    # With w = 1, the coordinator would answer immediately, before it can crash.
    w = draft.randint(2, len(nodes))
    draft.at(0, write("A", draft.old, via))
    crash_ms = draft.choice((0, 2, 5, 5))
    # A client that has to try other nodes picks them at random, so they all have to be up.
    if crash_ms > 0 and draft.random() < 0.6:
        others = [node for node in nodes if node != via]
        draft.at(7, *map(commands.Crash, draft.some(others, 1, len(others))))
    draft.at(9, write("A", draft.new, via))
    draft.at(9 + crash_ms, commands.Crash(via))
    run = draft.run(nodes, Configure(strategy="coordinator", w=w, r=1, timeout_us=8 * MS), asked_ms=8, ends_ms=34)
    tried_another = run.last.outcome == "ok" and any(answer.reply_kind == "refused" for answer in run.last.answers)
    code = "elsewhere" if tried_another else run.last.outcome
    facts = {"node": via, "value": draft.new, "count": len(run.holders(draft.new)), "needed": w}
    return Prediction(ask(run, "outcome"), why(f"coordinator.{code}", **facts))


@kind
def after_unknown(draft: QuestionDraft) -> Prediction:
    """Ask how many nodes have a write in the end, after its coordinator has gone silent in one of four ways."""
    nodes = draft.nodes(3, 4, 5)
    w = len(nodes) // 2 + 1
    via = draft.choice(nodes)
    fate = draft.choices(("passed_on", "thawed", "cut_off", "dropped"), weights=(2, 2, 3, 3))[0]
    draft.at(0, write("A", draft.old, via))
    if fate in ("thawed", "dropped"):
        draft.at(8, commands.Freeze(via))
        draft.at(30, commands.Thaw(via) if fate == "thawed" else commands.Crash(via))
    else:
        draft.at(11, commands.Crash(via))
    if fate == "cut_off":
        draft.at(8, *(commands.Link(via, node, cut=True) for node in nodes if node != via))
    draft.at(9, write("A", draft.new, via))
    run = draft.run(nodes, Configure(strategy="coordinator", w=w, r=w, timeout_us=8 * MS), asked_ms=7, ends_ms=36)
    question = ask(run, "copies", draft.new, (0, 1, w, len(nodes)))
    facts: dict[str, Fact] = {"fate": fate, "node": via, "value": draft.new}
    return Prediction(question, why("unknown", **facts), Sentence("question.event.unknown", facts))


@kind
def frozen_leader(draft: QuestionDraft) -> Prediction:
    """Ask about a write that waits at a frozen leader. The followers may have replaced it by then."""
    nodes = draft.nodes(3, 5)
    w = draft.choice((1, len(nodes) // 2 + 1))
    asks: Asks = draft.choice(("read", "outcome"))
    draft.at(0, write("A", draft.old, "n1"))
    draft.at(10, commands.Freeze("n1"))
    draft.at(11, write("A", draft.new, "n1"))
    draft.at(draft.choice((14, 90, 90)), commands.Thaw("n1"))
    if asks == "read":
        draft.at(120, read("B"))
    settings = Configure(strategy="leader", w=w, failover_us=12 * MS, timeout_us=150 * MS)
    run = draft.run(nodes, settings, asked_ms=9, ends_ms=130)
    code = "kept" if run.holders(draft.new) else f"discarded_{run.operations[1].outcome}"
    return Prediction(ask(run, asks), why(f"frozen.{code}", value=draft.new, w=w))


# 4. Conflicts


@kind
def two_clocks(draft: QuestionDraft) -> Prediction:
    """Ask which value wins if wall clocks decide, and one of them may be wrong."""
    a_ms, b_ms = draft.choice(((56, 62), (62, 56)))
    draft.at(51, commands.Skew(draft.choice("AB"), draft.choice((-40, -2, 2, 40, 40)) * MS))
    draft.at(a_ms, write("A", draft.old))
    draft.at(b_ms, write("B", draft.new))
    run = draft.run(draft.nodes(3), Configure(versions="clock", w=2, r=2), asked_ms=50, ends_ms=70)
    values = sorted([draft.old, draft.new])
    times = {
        operation.client: rounded(operation.version.counter / MS) for operation in run.operations if operation.version
    }
    question = ask(run, "stored", "n1", [*values, set_text(values)])
    return Prediction(question, why("clocks", a=draft.old, b=draft.new, a_ms=times["A"], b_ms=times["B"]))


@kind
def clock_skew(draft: QuestionDraft) -> Prediction | None:
    """Ask like ``two_clocks``, but let the earlier write win about as often as the later one."""
    prediction = two_clocks(draft)
    later_wins = prediction and prediction.question.right == prediction.question.run.last.value
    return None if later_wins and draft.random() < 0.6 else prediction


@kind
def after_delete(draft: QuestionDraft) -> Prediction:
    """Ask what a node stores in the end if it missed a delete. The repair may come after the grace period."""
    nodes = draft.nodes_with_old(3, 4, 5)
    node = draft.choice(nodes)
    is_wiped = draft.random() < 0.25
    days_down, days_to_repair = draft.choice(((2, 3), (4, 5), (7, 1), (3, 9), (8, 4), (6, 6), (12, 1)))
    draft.at(5, commands.Crash(node, "lost" if is_wiped else "kept"))
    draft.at(6, commands.Delete("A", KEY))
    draft.at(10, commands.SkipTime(days_down * DAY))
    draft.at(12, commands.Restart(node))
    draft.at(14, commands.SkipTime(days_to_repair * DAY))
    draft.at(16, commands.Repair())
    run = draft.run(nodes, Configure(tombstone_gc="timeout"), asked_ms=9, ends_ms=24)
    question = ask(run, "stored", node, [draft.old, TOMBSTONE, "nothing"])
    code = "tombstone" if question.right == TOMBSTONE else draft.age(question)
    return Prediction(question, why(f"deleted.{code}", node=node, value=draft.old, days=days_down + days_to_repair))


@kind
def shared_cart(draft: QuestionDraft) -> Prediction:
    """Ask whether a removed item is back after another client has added one, with or without reading first."""
    merge = draft.choice(("siblings", "siblings", "crdt", "lww"))
    reads_first = draft.random() < 0.3
    draft.at(0, commands.AddItem("A", KEY, draft.old))
    draft.at(4, read("B"))
    # The last write only loses the added item if it's the removal.
    draft.at(19 if merge == "lww" else 9, commands.RemoveItem("A", KEY, draft.old))
    if reads_first:
        draft.at(13, read("B"))
    draft.at(16, commands.AddItem("B", KEY, draft.new))
    draft.at(23, read("A"))
    settings = Configure(versions="clock" if merge == "lww" else "vector", datatype="set", merge=merge)
    run = draft.run(draft.nodes(3), settings, asked_ms=8, ends_ms=27)
    question = ask(run, "read", choices=map(set_text, ([], [draft.new], [draft.old, draft.new])))
    return Prediction(question, why(f"cart.{'seen' if reads_first and merge == 'siblings' else merge}", old=draft.old))


# 5. Consistency


@kind
def second_read(draft: QuestionDraft) -> Prediction:
    """Ask what a second read returns, while a write is in progress and a first read has already seen it."""
    nodes = draft.nodes_with_old(3)
    holder, other, third = draft.sample(nodes, 3)
    frozen_later = draft.choice((holder, holder, holder, other))
    draft.at(5, *(commands.Link("A", node, cut=True) for node in nodes if node != holder))
    draft.at(6, write("A", draft.new))
    draft.at(8, commands.Freeze(third))
    draft.at(9, read("B"))
    draft.at(17, commands.Thaw(third))
    draft.at(19, commands.Freeze(frozen_later))
    draft.at(20, read("B"))
    repair: ReadRepair = draft.choice(("off", "off", "blocking"))
    run = draft.run(nodes, Configure(w=2, r=2, read_repair=repair, timeout_us=40 * MS), asked_ms=16, ends_ms=30)
    question = ask(run, "read")
    code = f"new_{repair}" if question.right == draft.new else "old"
    return Prediction(question, why(f"second.{code}", node=holder, value=draft.new))


@kind
def with_session(draft: QuestionDraft) -> Prediction:
    """Ask what a client with a session reads, if only one node has the latest write, and that node may be down."""
    nodes = draft.nodes_with_old(3, 4)
    holder = draft.choice(nodes)
    client = draft.choice("ABB")
    others = [node for node in nodes if node != holder]
    is_sticky = draft.random() < 0.4
    has_read = is_sticky or (client == "B" and draft.random() < 0.5)
    draft.at(4, *map(commands.Crash, others))
    draft.at(5, write("A", draft.new))
    if has_read:
        draft.at(9, read(client))
    draft.at(19, *map(commands.Restart, others))
    # If the client knows nothing and all nodes are up, the answer would be luck.
    is_down = draft.random() < 0.6 or not (has_read or client == "A")
    draft.at(21, commands.Crash(holder if is_down else draft.choice(others)))
    draft.at(22, read(client))
    settings = Configure(w=1, r=1, session="sticky" if is_sticky else "version")
    question = ask(draft.run(nodes, settings, asked_ms=20, ends_ms=30), "read")
    code = f"session.{settings.session}_{draft.age(question)}"
    return Prediction(question, why(code, client=client, node=holder, value=draft.new))


@kind
def last_seat(draft: QuestionDraft) -> Prediction:
    """Ask whose compare-and-set is applied, with quorums alone or with Paxos. Only without Paxos, they may overlap."""
    has_paxos = draft.random() < 0.4
    first, second = draft.sample("AB", 2)
    draft.at(2, commands.CompareAndSet(first, KEY, draft.old, via="n1"))
    second_ms = 14 if has_paxos else draft.choice((2, 2, 14))
    draft.at(second_ms, commands.CompareAndSet(second, KEY, draft.new, via="n3"))
    settings = Configure(strategy="cassandra" if has_paxos else "coordinator", versions="clock")
    run = draft.run(draft.nodes(3), settings, asked_ms=1, ends_ms=50)
    question = ask(run, "applied", "paxos" if has_paxos else "", ("A", "B", "AB"))
    return Prediction(question, why("seat.both" if question.right == "AB" else "seat.first", value=draft.old))


@kind
def two_claims(draft: QuestionDraft) -> Prediction | None:
    """Ask how many of two compare-and-sets are applied. They usually race, with quorums alone or with Paxos."""
    case = draft.choices(("both", "paxos", "first"), weights=(10, 7, 3))[0]
    nodes = draft.nodes(3, 5)
    first, second = draft.sample("AB", 2)
    first_node, second_node = draft.sample(nodes, 2)
    draft.at(2, commands.CompareAndSet(first, KEY, draft.old, via=first_node))
    # Two ballots from the same moment often interrupt each other.
    second_ms = {"both": 2, "paxos": 3, "first": 14}[case]
    draft.at(second_ms, commands.CompareAndSet(second, KEY, draft.new, via=second_node))
    settings = Configure(strategy="cassandra" if case == "paxos" else "coordinator", versions="clock")
    subject = "paxos" if case == "paxos" else ""
    question = ask(draft.run(nodes, settings, asked_ms=1, ends_ms=100), "sold", subject, range(3))
    # An interrupted claim can still be applied, but its client's card wouldn't show that.
    if any(claim.outcome != "ok" for claim in question.run.operations):
        return None
    return Prediction(question, why(f"seat.{case}", value=draft.old))


# 6. Scale


@kind
def across_partition(draft: QuestionDraft) -> Prediction | None:
    """Ask about a read on the other side of a network partition, with or without a sloppy quorum."""
    nodes = draft.nodes_with_old(5)
    sloppy = draft.random() < 0.75
    heals = draft.random() < 0.4
    w, r = draft.choice(((2, 2), (2, 2), (1, 2), (2, 1), (3, 1)))
    writer_side = draft.some(nodes, 1, 4)
    reader_side = [node for node in nodes if node not in writer_side]
    draft.at(6, commands.Partition((("A", *writer_side), ("B", *reader_side))))
    draft.at(7, write("A", draft.new))
    if heals:
        draft.at(20, commands.Heal())
    draft.at(40 if heals else 20, read("B"))
    settings = Configure(n=3, w=w, r=r, sloppy=sloppy, timeout_us=10 * MS)
    if sloppy:
        settings = replace(settings, suspect_after_us=3 * MS, handoff_every_us=6 * MS)
    question = ask(draft.run(nodes, settings, asked_ms=6, ends_ms=56), "read")
    holder_count = len(question.run.holders(draft.new, question.run.last.invoked_us / MS))
    # If enough nodes can answer but too few have the value, the result depends on which replies come first.
    if (heals and 0 < holder_count <= 3 - r) or question.right == "nothing":
        return None
    return Prediction(question, why(f"other_side.{draft.age(question)}", value=draft.new, count=holder_count, needed=r))


@kind
def gossip_rounds(draft: QuestionDraft) -> Prediction | None:
    """Ask how many nodes gossip reaches if no node hears the news twice."""
    nodes = draft.nodes(16)
    fanout, rounds = draft.choice(((1, 2), (1, 3), (1, 3), (2, 2), (2, 2)))
    draft.at(0, write("A", draft.new))
    for number in range(rounds):
        draft.at(5 + 6 * number, commands.Gossip())
    settings = Configure(w=1, r=1, write_to="exact", gossip_mode="push", gossip_fanout=fanout)
    run = draft.run(nodes, settings, asked_ms=4, ends_ms=6 * rounds + 8)
    counts = [len(run.holders(draft.new, 5 + 6 * number)) for number in range(rounds + 1)]
    # Peers are random, and the question says that this run is lucky.
    if counts[-1] != (1 + fanout) ** rounds:
        return None
    question = draft.numbers(ask(run, "copies", draft.new), {1 + fanout * rounds, 16}, range(2, 17))
    summary = Sentence("question.event.rounds", {"count": rounds})
    return Prediction(question, why("gossip", fanout=fanout, counts=" → ".join(map(str, counts))), summary)


@kind
def across_datacenters(draft: QuestionDraft) -> Prediction:
    """Ask what a client reads after a write in another data center, while one of three data centers is cut off."""
    nodes = draft.nodes_with_old(9)
    isolated = draft.choice(DATACENTERS)
    draft.at(100, cut_off(isolated))
    draft.at(110, write("A", draft.new))
    draft.at(220, read("B"))
    settings = Configure(
        strategy="cassandra",
        versions="clock",
        datacenters=DATACENTERS,
        far_us=FAR_US,
        write_level=draft.choice(("LOCAL_QUORUM", "LOCAL_QUORUM", "QUORUM", "QUORUM", "EACH_QUORUM")),
        read_level=draft.choice(("LOCAL_QUORUM", "QUORUM")),
    )
    question = ask(draft.run(nodes, settings, asked_ms=100, ends_ms=320), "read")
    is_unsent = question.right == draft.old and question.run.operations[1].outcome != "ok"
    code = "unsent" if is_unsent else draft.age(question)
    return Prediction(
        question, why(f"far.{code}", value=draft.new, place=isolated.name, level=f"{settings.write_level}")
    )


@kind
def leader_or_not(draft: QuestionDraft) -> Prediction:
    """Ask what a read finds after a crash and two writes that race, with a leader or without one."""
    nodes = draft.nodes(3)
    has_leader = draft.random() < 0.6
    first, second = draft.sample("AB", 2)
    draft.at(2, commands.Crash(draft.choice(("n1", "n1", "n2", "n3"))))
    # A client that looked for the leader first could be overtaken.
    via = "n1" if has_leader else None
    draft.at(4, write(first, draft.old, via))
    draft.at(5, write(second, draft.new, via))
    draft.at(15, read("A"))
    if has_leader:
        settings = Configure(strategy="leader", w=2, failover_us=0)
    else:
        settings = Configure(strategy="client", versions="vector", w=2, r=2)
    values = sorted([draft.old, draft.new])
    question = ask(draft.run(nodes, settings, asked_ms=1, ends_ms=30), "read", "", [*values, set_text(values), "fail"])
    code = draft.age(question) if has_leader else "both"
    return Prediction(question, why(f"design.{code}", value=draft.new))
