"""Counters and sets: how they merge, what goes wrong with each way, and the check of their reads."""

import io
import random
from collections import Counter
from dataclasses import replace
from itertools import permutations
from math import inf
from typing import Any

import pytest

from engine import Refused
from engine.checks import Operation, converged, from_changes, linearizable, to_json
from engine.checks.formats import read_histories
from engine.checks.formats.jepsen import write_edn
from engine.checks.linearizability.monitor import LiveVerdict
from engine.checks.stale_reads import LiveStaleReads
from engine.model.changes import StaleReadState, VerdictState
from engine.model.commands import (
    AddItem,
    Clear,
    Configure,
    Crash,
    Delete,
    Gossip,
    Increment,
    Link,
    Read,
    RemoveItem,
    Workload,
    Write,
)
from engine.model.datatypes import ITEMS_MAX, as_read, set_text
from engine.model.guarantees import KEPT_DISKS, Rule
from engine.model.units import MS
from engine.protocols.cassandra.defaults import CASSANDRA
from engine.protocols.quorum.merge import merge_all
from engine.scenarios.presets import DYNAMO, RIAK
from tests.judge.disks import has_right_items, has_right_sum
from tests.judge.observations import observe
from tests.support.engine import Story, story_of
from tests.support.random_runs import Run
from tests.support.seeds import IS_FUZZING, with_seeds
from webapp.i18n.catalog import sentence

STRATEGIES = ("client", "coordinator", "cassandra")


def read(story: Story) -> str | None:
    story.play(Read("A", "x"))
    return story.last_operation().value


@pytest.mark.parametrize("strategy", STRATEGIES)
@pytest.mark.parametrize(
    ("merge", "cart", "count"),
    [("crdt", "{plum}", "4"), ("timestamps", "{plum}", "4"), ("siblings", "{apple, plum}", "5"), ("lww", "{}", "0")],
)
def test_two_concurrent_changes(strategy: str, merge: str, cart: str, count: str) -> None:
    for datatype, first, earlier, later, expected in (
        ("set", AddItem("A", "x", "apple"), AddItem("B", "x", "plum"), RemoveItem("A", "x", "apple"), cart),
        ("counter", Increment("A", "x"), Increment("B", "x", 4), Increment("A", "x", -1), count),
    ):
        story = story_of(3, strategy=strategy, datatype=datatype, merge=merge)
        story.play(first, Read("B", "x"), earlier, later)
        assert read(story) == expected


@pytest.mark.parametrize(
    ("preset", "cart", "count"), [(CASSANDRA, "{}", "2"), (RIAK, "{fig}", "2"), (DYNAMO, "{fig}", "1")]
)
def test_a_preset_merges_like_its_system(preset: Configure, cart: str, count: str) -> None:
    """B hasn't seen A's change."""
    for datatype, steps, expected in (
        ("set", (AddItem("A", "x", "fig"), RemoveItem("B", "x", "fig")), cart),
        ("counter", (Increment("A", "x"), Increment("B", "x")), count),
    ):
        story = story_of(3, strategy=preset.strategy, merge=preset.merge, datatype=datatype)
        story.play(*steps)
        assert read(story) == expected


def test_a_remove_only_undoes_the_adds_that_its_client_has_seen() -> None:
    story = story_of(3, datatype="set")
    story.play(
        AddItem("A", "x", "fig"), AddItem("B", "x", "fig"), AddItem("B", "x", "kiwi"), RemoveItem("A", "x", "fig")
    )
    assert read(story) == "{fig, kiwi}"
    story.play(AddItem("B", "x", "plum"), Clear("A", "x"))
    assert read(story) == "{plum}"


def test_with_timestamps_a_removal_wins_a_tie() -> None:
    story = story_of(3, strategy="cassandra", datatype="set", merge="timestamps")
    story.play(Clear("A", "x", timestamp_us=7), RemoveItem("A", "x", "fig", timestamp_us=9))
    story.play(*(AddItem("B", "x", item, timestamp_us=at_us) for item, at_us in (("kiwi", 7), ("fig", 9), ("plum", 8))))
    assert read(story) == "{plum}"


@pytest.mark.parametrize(("strategy", "count"), [("client", "1"), ("coordinator", "2"), ("cassandra", "2")])
def test_a_retry_counts_twice_unless_the_client_keeps_the_sum(strategy: str, count: str) -> None:
    story = story_of(3, strategy=strategy, datatype="counter", retries=1, timeout_us=10 * MS)
    story.do(*(Link(node, "B", loss=1) for node in ("n1", "n2", "n3")))
    story.play(Increment("B", "x"))
    assert story.last_operation().attempt == 2
    assert read(story) == count


def test_unavailable_is_not_definite_after_a_retry() -> None:
    story = story_of(3, strategy="cassandra", datatype="counter", retries=1, timeout_us=10 * MS)
    story.do(Link("n1", "A", loss=1), Increment("A", "x", via="n1", level="ALL"))
    story.wait(5)
    story.play(Crash("n1"))
    assert story.last_operation().code == "quorum_impossible"
    assert read(story) == "1"


def test_a_workload_skips_what_a_client_would_refuse() -> None:
    story = story_of(3, strategy="cassandra", datatype="counter", write_level="ANY", read_level="SERIAL")
    story.do(Workload(1_000))
    story.wait(20)
    assert story.sim.get("operation", "op1") is None
    story.do(Configure(write_level="ONE"))
    story.wait(20)
    assert story.last_operation().type == "increment"


def test_what_does_not_fit_is_refused() -> None:
    register, counter = story_of(3), story_of(3, strategy="cassandra", datatype="counter")
    assert register.refusal(Increment("A", "x")) == register.refusal(AddItem("A", "x", "fig")) == "wrong_datatype"
    assert {counter.refusal(command) for command in (Write("A", "x", "1"), Delete("A", "x"), Clear("A", "x"))} == {
        "wrong_datatype"
    }
    assert counter.refusal(Increment("A", "x", level="ANY")) == "counter_level"
    assert counter.refusal(Read("A", "x", level="SERIAL")) == "not_serial"
    assert counter.refusal(Configure(strategy="leader")) == "unsupported"
    counter.do(Increment("A", "x"))
    assert counter.refusal(Configure(merge="lww")) == "too_late"
    cart = story_of(3, datatype="set")
    assert {cart.refusal(AddItem("A", "x", item)) for item in ("", "a,b", "{", "∅", "a" * 17)} == {"invalid"}
    cart.do(*(AddItem("A", "x", f"i{number}") for number in range(ITEMS_MAX)))
    assert (cart.refusal(AddItem("B", "x", "fig")), cart.refusal(RemoveItem("B", "x", "i1"))) == (
        "too_many_items",
        None,
    )
    with pytest.raises(Refused, match="unsupported"):
        story_of(3, strategy="leader", datatype="set")


@pytest.mark.parametrize("datatype", ["counter", "set"])
def test_a_workload_does_not_make_the_state_grow(datatype: str) -> None:
    story = story_of(3, strategy="coordinator", datatype=datatype)
    story.do(Workload(1_000))
    story.wait(80)
    story.play(Workload(0), Gossip())
    parts = story.sim._cluster.nodes["n1"].storage.records["x"]
    assert 3 <= len(parts) <= 12 and max(len(part.context) for part in parts) <= 8


def random_run(seed: int, **settings: Any) -> Run:
    """Return a run with all faults that keep the disks, after the nodes have gossiped."""
    run = Run(
        Rule("convergence", STRATEGIES, needs=("gossip",), faults=KEPT_DISKS),
        seed,
        fixed=settings | {"tombstone_gc": "never"},
    )
    run.end_faults()
    for _ in range(30):
        if converged(run.sim.snapshot(), run.sim.replicas_of).word == "ok":
            return run
        run.wait(200 * MS)
    raise AssertionError(seed)


@pytest.mark.slow
@with_seeds(4, fuzz=30)
def test_a_counter_converges_to_its_increments(seeds: range) -> None:
    """Each acknowledged increment counts. One can only count more often if it was sent more often."""
    for seed in seeds:
        run = random_run(seed, datatype="counter")
        retries = {
            change.id: change.fields.attempt - 1
            for change in run.changes
            if change.kind == "operation" and change.fields.via
        }
        for name, key in observe(run.changes).items():
            key.calls += [replace(call, end=inf) for call in key.calls for _ in range(retries.get(call.name, 0))]
            assert has_right_sum(key, run.stored(name)), seed


@with_seeds(4, fuzz=30)
def test_a_set_converges_to_the_adds_that_no_remove_has_seen(seeds: range) -> None:
    for seed in seeds:
        run = random_run(seed, datatype="set")
        assert all(has_right_items(key, run.stored(name)) for name, key in observe(run.changes).items()), seed


@with_seeds(1, fuzz=10)
@pytest.mark.parametrize(("datatype", "merge"), [("counter", "crdt"), ("set", "crdt"), ("set", "timestamps")])
def test_merging_is_commutative_associative_and_idempotent(datatype: str, merge: str, seeds: range) -> None:
    for seed in seeds:
        story = story_of(3, strategy="coordinator", datatype=datatype, merge=merge, w=1, r=1, write_to="exact")
        rng, states = random.Random(seed), [()]
        for _ in range(30):
            client, item = rng.choice("AB"), rng.choice("abc")
            changes = (
                AddItem(client, "x", item),
                AddItem(client, "x", item),
                RemoveItem(client, "x", item),
                Clear(client, "x"),
            )
            change = rng.choice(changes) if datatype == "set" else Increment(client, "x", rng.randint(-3, 3))
            story.do(rng.choice((change, change, Read(client, "x"), Gossip())))
            story.wait(rng.choice((0, 5)))
            states += [node.storage.records.get("x", ()) for node in story.sim._cluster.nodes.values()]
        for _ in range(40):
            a, b, c = rng.choices(states, k=3)
            assert merge_all(a, b) == merge_all(b, a)
            assert merge_all(merge_all(a, b), c) == merge_all(a, merge_all(b, c))
            assert merge_all(a, a) == a
            assert as_read(merge_all(merge_all(a, b), b)) == as_read(merge_all(a, b))


@pytest.mark.slow
@with_seeds(8, fuzz=24)
def test_the_live_verdict_and_the_exports_agree(seeds: range) -> None:
    for seed in seeds:
        merge = ("crdt", "timestamps", "siblings", "lww")[seed // 2 % 4]
        changes = random_run(seed, datatype=("counter", "set")[seed % 2], merge=merge).changes
        watched = [change.fields for change in LiveStaleReads().watch(LiveVerdict().watch(changes))]
        assert not any(isinstance(state, StaleReadState) for state in watched)
        live = [state for state in watched if isinstance(state, VerdictState)][-1]
        sentence(f"check.{live.code}", live.facts)
        history = from_changes(changes)
        word = linearizable(history).word
        # A history doesn't say that a change began after a read had ended, if both were at the same moment.
        assert word in (live.word, "unknown"), seed
        for text in (to_json("h", history).decode(), "\n".join(write_edn(history))) if history else ():
            ((_, read_back),) = read_histories(io.StringIO(text), "h", None)
            assert linearizable(read_back.operations).word == word, seed


def has_order(history: list[Operation], is_set: bool) -> bool:
    """Try every order. A change without an end can come last, which is the same as never."""
    for order in permutations(history):
        if any(b.end_us is not None and b.end_us < a.start_us for i, a in enumerate(order) for b in order[i:]):
            continue
        count, items = 0, set()
        for operation in order:
            if operation.reads and operation.value != (set_text(items) if is_set else str(count)):
                break
            count += int(operation.value) if operation.kind == "increment" else 0
            items = {
                "add_item": items | {operation.value},
                "remove_item": items - {operation.value},
                "clear": set(),
            }.get(operation.kind, items)
        else:
            return True
    return False


@with_seeds(400, fuzz=2_000)
def test_no_verdict_is_wrong(seeds: range) -> None:
    rng, words = random.Random(seeds.start + 1), Counter()
    sets = (
        ("add_item", "a"),
        ("add_item", "b"),
        ("remove_item", "a"),
        ("clear", None),
        *(("read", value) for value in ("{}", "{a}", "{a, b}")),
    )
    counters = ("increment", "+1"), ("increment", "+2"), ("increment", "-1"), *(("read", value) for value in "012")
    for number in seeds:
        choices, history = sets if number % 2 else counters, []
        for place, (kind, value) in enumerate([choices[0], *rng.choices(choices, k=rng.randint(1, 4))]):
            start = rng.randint(0, 12)
            end = None if kind != "read" and rng.random() < 0.2 else start + rng.randint(0, 3)
            history.append(Operation(f"op{place}", "A", kind, "x", value, start, end))
        word = linearizable(history).word
        assert word in ("unknown", "ok" if has_order(history, choices is sets) else "violated"), history
        words[word] += 1
    assert IS_FUZZING or min(words["ok"], words["violated"]) > len(seeds) / 5, words


@pytest.mark.parametrize(("change", "found"), [(("add_item", 1), 1), (("increment", "a"), 1), (("increment", 1), "b")])
def test_values_of_other_tools_get_no_verdict(change: tuple[Any, Any], found: Any) -> None:
    history = [Operation("a", "A", change[0], "x", change[1], 0, 1), Operation("b", "A", "read", "x", found, 2, 3)]
    assert linearizable(history).code == "not_merged"
