"""Questions about the outcome of a write: enough acknowledgments, how long they take, and what faults change."""

from msgspec.structs import replace

from engine.commands import Configure, Crash, Freeze, Partition, Slow, Thaw
from engine.units import MS
from webapp.i18n.catalog import rounded
from webapp.lessons.quiz.draft import FRUIT, Draft, Question, acks, how_many, names, phrase, read, took_ms, write
from webapp.lessons.quiz.reads import LEADER


def some_unreachable(draft: Draft) -> Question | None:
    """Ask about a write while some nodes are down or frozen."""
    nodes = draft.nodes(3, 4, 5, 6, 7)
    w = draft.randint(1, len(nodes))
    missing = draft.some(nodes, 1, len(nodes) - 1)
    draft.at(0, write("A", draft.old))
    draft.at(6, write("A", draft.new))
    if draft.random() < 0.6:
        draft.at(5, *map(Freeze, missing))
        draft.at(16, *map(Thaw, missing))
    else:
        draft.at(5, *map(Crash, missing))
    settings = Configure(w=w, r=1, timeout_us=(30 if draft.random() < 0.8 else 8) * MS)
    run = draft.run(nodes, settings, asked_ms=5.5, ends_ms=40)
    last = run.operations[-1]
    took = took_ms(last)
    right = "fail" if last.outcome != "ok" else "soon" if took <= 2 else "late"
    return Question(
        start=run.start,
        asks=phrase("missing", client="A", value=draft.new),
        choices={choice: phrase(f"choice.write_{choice}") for choice in ("soon", "late", "fail")},
        right=right,
        why=phrase(f"missing.{right}", acks=acks(last), count=w, needed=w, ms=rounded(took), missing=names(missing)),
    )


def slow_nodes(draft: Draft) -> Question | None:
    """Ask how long an operation takes if some nodes are slow or very slow."""
    nodes = draft.nodes(4, 5, 6, 7)
    factors = (1, draft.randint(2, 4), draft.randint(6, 10))
    factor_of = dict(zip(draft.sample(nodes, len(nodes)), [*factors, *draft.choices(factors, k=4)], strict=False))
    needed = draft.randint(1, len(nodes))
    draft.at(0, write("A", draft.old))
    for factor in factors[1:]:
        draft.at(5, *(Slow(node, factor) for node in nodes if factor_of[node] == factor))
    if draft.random() < 0.5:
        what, settings = "read", Configure(w=1, r=needed)
        draft.at(6, read("B"))
    else:
        what, settings = "write", Configure(w=needed, r=1)
        draft.at(6, write("A", draft.new))
    run = draft.run(nodes, settings, asked_ms=5.5, ends_ms=40)
    last = run.operations[-1]
    round_trips = sorted(2 * factor for factor in factor_of.values())
    return Question(
        start=run.start,
        asks=phrase(f"slow.{what}", client=last.client, value=draft.new, needed=needed),
        choices={f"trip-{place}": phrase("choice.takes", ms=2 * factor) for place, factor in enumerate(factors)},
        in_order=True,
        right=f"trip-{factors.index(round(took_ms(last) / 2))}",
        why=phrase(
            f"slow.{what}_why", needed=needed, ms=rounded(took_ms(last)), trips=", ".join(map(str, round_trips))
        ),
    )


def crashes(draft: Draft) -> Question | None:
    """Ask how many nodes can crash before reads or writes fail."""
    nodes = draft.nodes(3, 4, 5, 6, 7)
    n = len(nodes)
    w, r = (draft.randint(1, n if draft.random() < 0.4 else n - 1) for _ in "wr")
    crashing = draft.sample(nodes, n - 1)
    draft.at(0, write("A", draft.old))
    for number, node in enumerate(crashing, start=1):
        draft.at(10 * number, Crash(node))
        draft.at(10 * number + 1, write("A", FRUIT[number]), read("B"))
    run = draft.run(nodes, Configure(w=w, r=r), asked_ms=5, ends_ms=10 * n + 5)
    # After each crash, there's a write and a read.
    pairs = zip(run.operations[1::2], run.operations[2::2], strict=True)
    survived = sum(written.outcome == found.outcome == "ok" for written, found in pairs)
    numbers = draft.numbers(survived, {n - w, n - r, n - 1, n // 2}, range(n))
    why = phrase("crashes.why", count=survived, w=w, r=r, up=n - survived)
    question = how_many(run, numbers, survived, phrase("choice.down"), phrase("crashes"), why)
    failed_us = next((one.responded_us for one in run.operations if one.outcome != "ok"), None)
    return replace(question, then=(phrase("story.one_by_one", nodes=names(crashing)),), decided_us=failed_us)


def coordinator_crashes(draft: Draft) -> Question | None:
    """Ask about a write whose coordinator crashes before, during, or after the operation."""
    nodes = draft.nodes(3, 4, 5)
    n = len(nodes)
    coordinator = draft.choice(nodes)
    # With w = 1, the answer would depend on how fast the coordinator reaches itself.
    w = draft.randint(2, n)
    draft.at(0, write("A", draft.old, coordinator))
    if draft.random() < 0.4:
        draft.at(7, *map(Crash, draft.some([node for node in nodes if node != coordinator], 1, n - 1)))
    draft.at(9, write("A", draft.new, coordinator))
    draft.at(9 + draft.choice((0.5, 1.5, 5)), Crash(coordinator))
    settings = Configure(strategy="coordinator", w=w, r=1, timeout_us=8 * MS)
    run = draft.run(nodes, settings, asked_ms=8, ends_ms=34)
    last = run.operations[-1]
    tried_another = last.outcome == "ok" and any(answer.says == "refused" for answer in last.answers)
    return Question(
        start=run.start,
        asks=phrase("coordinator", client="A", value=draft.new, node=coordinator),
        choices={outcome: phrase(f"choice.told_{outcome}") for outcome in ("ok", "fail", "unknown")},
        right=last.outcome,
        why=phrase(
            "coordinator.elsewhere" if tried_another else f"coordinator.{last.outcome}",
            node=coordinator,
            value=draft.new,
            count=len(run.holders(draft.new)),
            needed=w,
        ),
    )


def leader_or_leaderless(draft: Draft) -> Question | None:
    """Ask whether a write succeeds with a leader, and without one, if the same faults happen."""
    nodes = draft.nodes(3, 4, 5)
    n = len(nodes)
    w = draft.randint(1, n - 1)
    if draft.random() < 0.6:
        # If the client can reach the leader but not the other nodes, the leader makes the difference.
        lost = draft.some(nodes[1:] if draft.random() < 0.7 else nodes, 1, n - 1)
        draft.at(0, Partition((("A",), tuple(lost))))
    else:
        lost = draft.some(nodes, 1, n - 1)
        draft.at(0, *map(Crash, lost))
    draft.at(1, write("A", draft.new, LEADER))
    settings = Configure(strategy="leader", w=w, timeout_us=8 * MS)
    leaderless = Configure(strategy="client")
    led = draft.run(nodes, settings, asked_ms=0.5, ends_ms=24)
    free = draft.run(nodes, replace(settings, strategy="client"), asked_ms=0.5, ends_ms=24)
    right = {(True, True): "both", (True, False): "led", (False, True): "free", (False, False): "neither"}[
        led.operations[-1].outcome == "ok", free.operations[-1].outcome == "ok"
    ]
    return Question(
        start=replace(led.start, beside=leaderless),
        asks=phrase("both_ways", value=draft.new, needed=w, count=w),
        choices={choice: phrase(f"choice.{choice}") for choice in ("both", "led", "free", "neither")},
        right=right,
        why=phrase(f"both_ways.{right}", needed=w, acks=acks(free.operations[-1]), nodes=names(lost)),
        decided_us=max(led.decided_us(), free.decided_us()),
    )
