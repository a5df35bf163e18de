"""Questions about what a client reads, and whether the latest write is in the replies that it gets."""

from msgspec.structs import replace

from engine.commands import Configure, Crash, Freeze, Heal, Link, Partition, Promote, Restart, Thaw
from engine.operations import reads
from engine.settings import ReadRepair
from engine.units import MS
from webapp.lessons.quiz.draft import Draft, Phrase, Question, QuizRun, how_many, names, phrase, read, took_ms, write

LEADER = "n1"


def _read_result(draft: Draft, run: QuizRun) -> str:
    """Return the choice that matches the last read."""
    last = run.operations[-1]
    return "fail" if last.outcome != "ok" else "new" if last.value == draft.new else "old"


def _read_question(draft: Draft, run: QuizRun, asks: Phrase, why: Phrase) -> Question:
    """Ask for the value that the last read returns."""
    choices = {
        "new": phrase("choice.reads", value=draft.new),
        "old": phrase("choice.reads", value=draft.old),
        "fail": phrase("choice.read_fails"),
    }
    return Question(start=run.start, asks=asks, choices=choices, right=_read_result(draft, run), why=why)


def after_failover(draft: Draft) -> Question | None:
    """Ask what a follower returns after its leader crashed. The leader's last write happened during a partition."""
    nodes = draft.nodes(3, 4, 5)
    followers = nodes[1:]
    near = draft.some(followers, 0, len(followers) - 1)
    follower = draft.choice(followers)
    draft.at(0, write("A", draft.old, LEADER))
    draft.at(6, Partition(((LEADER, *near), tuple(node for node in followers if node not in near))))
    draft.at(7, write("A", draft.new, LEADER))
    draft.at(13, Crash(LEADER))
    draft.at(14, Heal())
    if draft.random() < 0.8:
        draft.at(15, Promote(follower))
    draft.at(20, read("B", follower))
    settings = Configure(strategy="leader", w=draft.randint(1, len(nodes)), timeout_us=5 * MS)
    run = draft.run(nodes, settings, asked_ms=6, ends_ms=32)
    old = "heir.lost" if run.operations[1].outcome == "ok" else "heir.missed"
    code = {"fail": "heir.nobody", "new": "heir.has", "old": old}[_read_result(draft, run)]
    why = phrase(code, node=follower, value=draft.new, old=draft.old)
    return _read_question(draft, run, phrase("heir", client="B", node=follower), why)


def after_ok(draft: Draft) -> Question | None:
    """Ask about a read right after a write was OK. Each client has slow links to some nodes."""
    nodes = draft.nodes(3, 4, 5, 6)
    n = len(nodes)
    w, r = (draft.randint(1, n if draft.random() < 0.3 else n // 2) for _ in "wr")
    draft.at(0, write("A", draft.old))
    draft.at(5, *(Link("A", node, reorder=1.0) for node in draft.some(nodes, n - w)))
    draft.at(5, *(Link("B", node, reorder=1.0) for node in draft.some(nodes, n - r)))
    draft.at(12, write("A", draft.new))
    if draft.random() < 0.2:
        draft.at(14.2, *(Crash(node) for node in draft.some(nodes, min(n - 1, n - r + 1))))
    draft.at(14.4, read("B"))
    run = draft.run(nodes, Configure(w=w, r=r), asked_ms=14.1, ends_ms=30)
    if took_ms(run.operations[1]) != 2:
        return None
    last, right = run.operations[-1], _read_result(draft, run)
    replies = [answer for answer in last.answers if answer.says == "value"][: last.needed]
    why = phrase(
        "after.fail" if right == "fail" else f"after.{right}_{'overlap' if w + r > n else 'luck'}",
        heard=names(reply.node for reply in replies),
        count=sum(reply.value == draft.new for reply in replies),
        value=draft.new,
        sum=w + r,
        n=n,
        needed=r,
    )
    return _read_question(draft, run, phrase("after", client="B"), why)


def newest_reply(draft: Draft) -> Question | None:
    """Ask what a read returns if few nodes have the latest version, and exactly these nodes reply."""
    nodes = draft.nodes(3, 5)
    n = len(nodes)
    down = draft.some(nodes, n // 2, n - 1)
    r = draft.randint(2, n - 1)
    up = _still_up(draft, nodes, down, r)
    draft.at(0, write("A", draft.old))
    draft.at(5, *map(Crash, down))
    draft.at(6, write("A", draft.new))
    draft.at(10, *map(Restart, down))
    draft.at(12, *(Crash(node) for node in nodes if node not in up))
    draft.at(13, read("B"))
    run = draft.run(nodes, Configure(w=1, r=r), asked_ms=12.5, ends_ms=20)
    versions = [f"{answer.version.counter}" for answer in run.operations[-1].answers if answer.version is not None]
    code = f"newest.{_read_result(draft, run)}"
    why = phrase(code, versions=", ".join(versions), value=draft.new, needed=r, count=len(versions))
    return _read_question(draft, run, phrase("newest", client="B", needed=r), why)


def after_fail(draft: Draft) -> Question | None:
    """Ask what a client reads after a write failed, its nodes came back, and others crashed."""
    nodes = draft.nodes(3, 4, 5)
    n = len(nodes)
    w = n // 2 + 1
    down = draft.some(nodes, n - w + 1, n - 1)
    r = draft.randint(1, w)
    up = _still_up(draft, nodes, down, r)
    draft.at(0, write("A", draft.old))
    draft.at(5, *map(Crash, down))
    draft.at(6, write("A", draft.new))
    draft.at(11, *map(Restart, down))
    draft.at(13, *(Crash(node) for node in nodes if node not in up))
    draft.at(14, read("B"))
    run = draft.run(nodes, Configure(w=w, r=r), asked_ms=10, ends_ms=22)
    if run.operations[1].outcome != "fail":
        return None
    heard = [answer.node for answer in run.operations[-1].answers if answer.says == "value"]
    why = phrase(
        f"surfaces.{_read_result(draft, run)}",
        value=draft.new,
        holding=names(run.holders(draft.new, 10)),
        heard=names(heard),
        needed=r,
        count=len(heard),
    )
    return _read_question(draft, run, phrase("surfaces", client="B"), why)


def _still_up(draft: Draft, nodes: list[str], outdated: list[str], r: int) -> list[str]:
    """Return the nodes that can answer the last read: usually r, and often only outdated ones."""
    count = r if draft.random() < 0.85 else r - 1
    return draft.some(outdated if len(outdated) >= count and draft.random() < 0.5 else nodes, count)


def second_read(draft: Draft) -> Question | None:
    """Ask what a second read returns, while a write is in progress and a first read has already seen it."""
    nodes = draft.nodes(3, 3, 5)
    r = len(nodes) // 2 + 1
    reached = draft.some(nodes, 1, r - 1)
    rest = [node for node in nodes if node not in reached]
    first = {reached[0], *draft.some([node for node in nodes if node != reached[0]], r - 1)}
    second = _still_up(draft, nodes, rest, r)
    draft.at(0, write("A", draft.old))
    draft.at(5, *(Link("A", node, cut=True) for node in rest))
    draft.at(6, write("A", draft.new))
    draft.at(8.2, *(Freeze(node) for node in nodes if node not in first))
    draft.at(9, read("B"))
    draft.at(17, *(Thaw(node) for node in second if node not in first))
    draft.at(19, *(Freeze(node) for node in nodes if node in first and node not in second))
    draft.at(20, read("B"))
    repair: ReadRepair = draft.choice(("off", "off", "async", "blocking", "blocking"))
    run = draft.run(nodes, Configure(w=r, r=r, read_repair=repair, timeout_us=40 * MS), asked_ms=16, ends_ms=75)
    if run.operations[2].value != draft.new or took_ms(run.operations[2]) > 7:
        return None
    right = _read_result(draft, run)
    code = f"second.new_{repair}" if right == "new" else f"second.{right}"
    why = phrase(code, count=len(run.holders(draft.new, 20)), value=draft.new)
    return _read_question(draft, run, phrase("second", client="B", value=draft.new), why)


def across_partition(draft: Draft) -> Question | None:
    """Ask about a read on the other side of a network partition, with or without a sloppy quorum."""
    nodes = draft.nodes(5)
    sloppy = draft.random() < 0.75
    w, r = draft.choice(((2, 2), (2, 2), (1, 2), (2, 1), (3, 1)))
    near = draft.some(nodes, 1, 4)
    heals = draft.random() < 0.4
    draft.at(0, write("A", draft.old))
    draft.at(6, Partition((("A", *near), ("B", *(node for node in nodes if node not in near)))))
    draft.at(7, write("A", draft.new))
    if heals:
        draft.at(20, Heal())
    draft.at(40 if heals else 20, read("B"))
    settings = Configure(n=3, w=w, r=r, sloppy=sloppy, timeout_us=10 * MS)
    if sloppy:
        settings = replace(settings, suspect_after_us=3 * MS, handoff_every_us=6 * MS)
    run = draft.run(nodes, settings, asked_ms=6.5, ends_ms=56)
    held = len(run.holders(draft.new, run.operations[-1].invoked_us / MS))
    # If enough nodes can answer but too few have the value, the result depends on which replies come first. That's not
    # a fair question.
    if heals and 0 < held <= 3 - r:
        return None
    # If only fallback nodes reply, the read finds no value, and that isn't one of the choices.
    if run.operations[-1].outcome == "ok" and run.operations[-1].value is None:
        return None
    why = phrase(f"other_side.{_read_result(draft, run)}", value=draft.new, count=held, needed=r)
    return _read_question(draft, run, phrase("other_side", client="B"), why)


READS = 10


def random_replica(draft: Draft) -> Question | None:
    """Ask how likely a read is stale if it asks one random node, and only some nodes have the latest write."""
    nodes = draft.nodes(4, 5, 6)
    n = len(nodes)
    reached = draft.some(nodes, 1, n - 1)
    lacking = [node for node in nodes if node not in reached]
    draft.at(0, write("A", draft.old))
    draft.at(5, Partition((("A", *reached), tuple(lacking))))
    draft.at(6, write("A", draft.new))
    for number in range(READS):
        draft.at(12 + 3 * number, read("B"))
    settings = Configure(w=draft.randint(1, len(reached)), read_from="one")
    run = draft.run(nodes, settings, asked_ms=11.5, ends_ms=12 + 3 * READS)
    stale = sum(reads(operation.type) and operation.value == draft.old for operation in run.operations)
    outdated = len(run.holders(draft.old))
    numbers = draft.numbers(outdated, {0, n - outdated}, range(n + 1))
    why = phrase("one_of.why", count=stale, of=READS, lacking=outdated, n=n, old=draft.old)
    question = how_many(run, numbers, outdated, phrase("choice.chance", of=n), phrase("one_of", old=draft.old), why)
    return replace(question, then=(phrase("story.many_reads", client="B", count=READS),))


def stale_reads(draft: Draft) -> Question | None:
    """Ask how many of three reads are stale, while a write that was OK is still in flight to the reader's nodes."""
    nodes = draft.nodes(3)
    w, r = draft.choice(((1, 1), (1, 1), (1, 2), (2, 1), (2, 2)))
    order = draft.sample(nodes, 3)
    draft.at(0, write("A", draft.old))
    draft.at(5, *(Link("A", node, reorder=1.0) for node in order[w:]))
    draft.at(5, *(Link("B", node, reorder=1.0) for node in order[:-r]))
    draft.at(10, write("A", draft.new))
    # Not at 14 ms: that read would arrive together with the write.
    for ms in draft.sample((12.5, 13, 13.5, 14.5, 16), 3):
        draft.at(ms, read("B"))
    run = draft.run(nodes, Configure(w=w, r=r), asked_ms=6, ends_ms=24)
    stale = sum(operation.value == draft.old for operation in run.operations[2:])
    near = sorted(order[-r:])
    arrived_us = max(change.at_us for change in run.changes if change.kind == "record")
    code = "commit.overlap" if w + r > len(nodes) else "commit.why"
    why = phrase(code, count=stale, nodes=names(near), value=draft.new, at_us=arrived_us, sum=w + r, n=len(nodes))
    question = how_many(run, range(4), stale, phrase("choice.stale"), phrase("commit", old=draft.old), why)
    # The stale reads come first. Stop at the last of them.
    return replace(question, decided_us=run.operations[1 + stale].responded_us if stale else None)
