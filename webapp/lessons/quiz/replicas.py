"""Questions about what the nodes store in the end: after faults, gossip, and conflicting writes."""

from msgspec.structs import replace

from engine.changes import Fact, MessageState
from engine.commands import Configure, Crash, Gossip, Link, Restart, Skew, Write
from engine.settings import GossipDigestKind
from engine.units import MS
from webapp.i18n.catalog import rounded
from webapp.lessons.quiz.draft import (
    FRUIT,
    KEY,
    Draft,
    Phrase,
    Question,
    QuizRun,
    acks,
    how_many,
    phrase,
    read,
    values,
    write,
)


def _stored(draft: Draft, run: QuizRun, node: str) -> str:
    """Return the choice that matches what a node stores in the end."""
    record = run.records().get(node)
    return "nothing" if record is None else "new" if record.value == draft.new else "old"


def _stored_question(draft: Draft, run: QuizRun, node: str, why: Phrase) -> Question:
    """Ask for the value that a node stores in the end."""
    choices = {
        "new": phrase("choice.holds", value=draft.new),
        "old": phrase("choice.holds", value=draft.old),
        "nothing": phrase("choice.holds_nothing"),
    }
    return Question(
        start=run.start, asks=phrase("holds", node=node), choices=choices, right=_stored(draft, run, node), why=why
    )


def after_restart(draft: Draft) -> Question | None:
    """Ask what a node stores after it missed a write. Its disk may be lost, and gossip or a read may have helped."""
    nodes = draft.nodes(3, 4, 5)
    n = len(nodes)
    node = draft.choice(nodes)
    event = draft.choice(("nothing", "nothing", "read", "repair", "pull", "push", "push"))
    draft.at(0, write("A", draft.old))
    draft.at(5, Crash(node, draft.choice(("kept", "lost"))))
    draft.at(6, write("A", draft.new))
    draft.at(12, Restart(node))
    if event in ("read", "repair"):
        draft.at(14, read("B"))
    elif event != "nothing":
        draft.at(14, Gossip(node))
    settings = Configure(
        w=n // 2 + 1,
        r=n,
        gossip_mode="push" if event == "push" else "pull" if event == "pull" else None,
        read_repair="async" if event == "repair" else "off" if event == "read" else None,
    )
    run = draft.run(nodes, settings, asked_ms=9, ends_ms=24)
    return _stored_question(draft, run, node, phrase(f"wakes.{event}", node=node, value=draft.new))


def hinted_handoff(draft: Draft) -> Question | None:
    """Ask what a node stores after it was down for a write. A fallback may have stored a hint for it."""
    nodes = draft.nodes(4, 5, 6)
    sloppy = draft.random() < 0.8
    settings = Configure(n=3, w=3, r=1, sloppy=sloppy, handoff_every_us=6 * MS if sloppy else None)
    draft.at(0, write("A", draft.old))
    node = draft.choice(draft.run(nodes, settings, asked_ms=0, ends_ms=5).replicas)
    draft.at(5, Crash(node, draft.choice(("kept", "lost"))))
    draft.at(6, write("A", draft.new))
    # Only a run can tell which node stores the hint.
    hints = draft.run(nodes, settings, asked_ms=0, ends_ms=12).hints(node)
    if hints and draft.random() < 0.5:
        draft.at(15, Crash(hints[-1].holder, "lost"))
    draft.at(17, Restart(node))
    run = draft.run(nodes, settings, asked_ms=12, ends_ms=45)
    code = "hint.none" if not hints else "hint.home" if _stored(draft, run, node) == "new" else "hint.lost"
    why = phrase(code, node=node, value=draft.new, holder=hints[-1].holder if hints else "")
    return _stored_question(draft, run, node, why)


def missed_versions(draft: Draft) -> Question | None:
    """Ask which version a node has in the end, if it was down for some of a client's writes."""
    nodes = draft.nodes(3, 4, 5)
    node = draft.choice(nodes)
    writes = draft.randint(3, 6)
    crash = draft.randint(2, writes)
    # In some cases, the node is back before the last write, so it has the latest version like all others.
    restart = draft.randint(crash + 1, writes) if crash < writes and draft.random() < 0.45 else writes + 1
    for number, value in enumerate(draft.sample(FRUIT, writes), start=1):
        draft.at(10 * number, write("A", value))
    draft.at(10 * crash - 3, Crash(node))
    draft.at(10 * restart - 3, Restart(node))
    run = draft.run(nodes, Configure(w=1, r=1), asked_ms=5, ends_ms=10 * writes + 12)
    version = run.records()[node].version.counter
    received = writes - (restart - crash)
    code = "overslept.back_in_time" if version == writes else "overslept.too_late"
    numbers = draft.numbers(version, {writes, crash - 1, received}, range(1, writes + 1))
    why = phrase(code, node=node, version=version, count=received)
    return how_many(run, numbers, version, phrase("choice.version"), phrase("overslept", node=node), why)


def copies(draft: Draft) -> Question | None:
    """Ask how many nodes have a value in the end, whatever outcome the client saw. Some acknowledgments are lost."""
    nodes = draft.nodes(3, 4, 5, 6)
    n = len(nodes)
    down = draft.some(nodes, 0, n)
    up = [node for node in nodes if node not in down]
    w = draft.randint(n // 2 + 1, n)
    draft.at(0, write("A", draft.old))
    draft.at(5, *map(Crash, down))
    if draft.random() < 0.6:
        draft.at(5, *(Link(node, "A", cut=True) for node in draft.some(up, 0, len(up))))
    draft.at(6, write("A", draft.new))
    draft.at(12, *map(Restart, down))
    run = draft.run(nodes, Configure(w=w, r=1, timeout_us=5 * MS), asked_ms=5.5, ends_ms=18)
    last, stored = run.operations[-1], len(run.holders(draft.new))
    numbers = draft.numbers(stored, {0, acks(last), w, n, n - acks(last)}, range(n + 1))
    why = phrase(f"copies.{last.outcome}", count=stored, acks=acks(last), needed=w, value=draft.new)
    return how_many(run, numbers, stored, phrase("choice.copies"), phrase("copies", value=draft.new), why)


def two_clocks(draft: Draft) -> Question | None:
    """Ask which value wins if wall clocks decide, and one of them may be wrong."""
    a_ms, b_ms = draft.choice(((56, 62), (62, 56)))
    draft.at(0, Skew(draft.choice("AB"), draft.choice((-40, -2, 2, 40, 40)) * MS))
    draft.at(a_ms, write("A", draft.old))
    draft.at(b_ms, write("B", draft.new))
    run = draft.run(draft.nodes(3), Configure(versions="clock", w=2, r=2), asked_ms=50, ends_ms=70)
    times = {one.client: rounded(one.version.counter / MS) for one in run.operations if one.version}
    return _two_writers(draft, run, "clocked", a_ms=times["A"], b_ms=times["B"])


def two_versions(draft: Draft) -> Question | None:
    """Ask what remains with version vectors, if one client may have read the other's value first."""
    first, second = draft.sample([("A", draft.old), ("B", draft.new)], 2)
    reads_first = draft.random() < 0.5
    draft.at(6, write(*first, "n1"))
    if reads_first:
        draft.at(13, read(second[0], "n3"))
    draft.at(20, write(*second, draft.choice(("n1", "n2"))))
    settings = Configure(strategy="coordinator", versions="vector", w=2, r=2)
    run = draft.run(draft.nodes(3), settings, asked_ms=3, ends_ms=32)
    return _two_writers(draft, run, "merged.seen" if reads_first else "merged.unseen", client=second[0])


def _two_writers(draft: Draft, run: QuizRun, code: str, **facts: Fact) -> Question | None:
    """Ask whether client A's value remains (``draft.old``), or client B's (``draft.new``), or both."""
    a, b = draft.old, draft.new
    stored = {values(record) for record in run.records().values()}
    if len(stored) != 1:
        return None
    (remaining,) = stored
    return Question(
        start=run.start,
        asks=phrase("writers"),
        choices={
            "a": phrase("choice.holds", value=a),
            "b": phrase("choice.holds", value=b),
            "both": phrase("choice.both_values", value=a, other=b),
        },
        right="both" if len(remaining) > 1 else "a" if remaining == (a,) else "b",
        why=phrase(code, a=a, b=b, value=remaining[0], **facts),
    )


def gossip_rounds(draft: Draft) -> Question | None:
    """Ask how many nodes gossip can reach at most. Peers are random, so only this limit is certain."""
    nodes = draft.nodes(16)
    fanout, rounds = draft.choice(((1, 2), (1, 3), (1, 3), (2, 2), (2, 2)))
    draft.at(0, write("A", draft.new))
    for number in range(rounds):
        draft.at(5 + 6 * number, Gossip())
    settings = Configure(w=1, r=1, write_to="exact", gossip_mode="push", gossip_fanout=fanout)
    run = draft.run(nodes, settings, asked_ms=4, ends_ms=6 * rounds + 8)
    counts = [len(run.holders(draft.new, 5 + 6 * number)) for number in range(rounds + 1)]
    most = counts[-1]
    # The run has to show the best case.
    if most != (1 + fanout) ** rounds:
        return None
    numbers = draft.numbers(most, {1 + fanout * rounds, len(nodes)}, range(2, len(nodes) + 1))
    why = phrase("rumour.why", fanout=fanout, counts=" → ".join(map(str, counts)))
    question = how_many(run, numbers, most, phrase("choice.copies"), phrase("rumour", value=draft.new), why)
    return replace(question, then=(phrase("story.steps", count=rounds),))


def compared_keys(draft: Draft) -> Question | None:
    """Ask how many keys two nodes compare during gossip, with a list of all versions or with a Merkle tree."""
    digest: GossipDigestKind = draft.choice(("versions", "merkle", "merkle"))
    # The picture shows only one key, so that's the first to change.
    keys = [KEY, *(f"k{number}" for number in range(1, draft.randint(12, 24)))]
    missed = keys[: draft.choice((0, 1, 1, 2))]
    for number, key in enumerate(keys):
        draft.at(3 * number, Write("A", key, draft.old))
    crash_ms = 3 * len(keys) + 2
    draft.at(crash_ms, Crash("n2"))
    for number, key in enumerate(missed):
        draft.at(crash_ms + 3 * number + 1, Write("A", key, draft.new))
    restart_ms = crash_ms + 3 * len(missed) + 4
    draft.at(restart_ms, Restart("n2"))
    draft.at(restart_ms + 2, Gossip("n2"))
    settings = Configure(w=1, r=1, gossip_digest=digest, gossip_mode="pull")
    run = draft.run(draft.nodes(2), settings, asked_ms=restart_ms + 1, ends_ms=restart_ms + 20)
    messages = {change.id: change.fields for change in run.changes if isinstance(change.fields, MessageState)}
    compared = sum(message.count or 0 for message in messages.values() if message.type == "gossip_digest")
    return Question(
        start=run.start,
        past=(phrase("story.keys", count=len(keys)), phrase("story.missed", node="n2", count=len(missed))),
        asks=phrase("keys", node="n2", count=len(keys)),
        choices={
            "none": phrase("choice.keys_none"),
            "some": phrase("choice.keys_some"),
            "all": phrase("choice.keys_all", count=len(keys)),
        },
        in_order=True,
        right="none" if compared == 0 else "all" if compared == len(keys) else "some",
        why=phrase(f"keys.{digest}", named=compared, count=len(missed), keys=len(keys)),
    )
