"""The checks agree with the second judge, and ignore what must not matter."""

import gzip
import json
import re
from collections import Counter
from math import inf
from pathlib import Path
from random import Random

import pytest
from msgspec import UNSET, structs

from engine import checks
from engine.checks.linearizability.monitor import LiveVerdict
from engine.checks.sessions import LiveSessions
from engine.checks.stale_reads import LiveStaleReads
from engine.cluster import has_siblings
from engine.model.changes import Change, OperationState, operations_in
from engine.model.commands import (
    CompareAndSet,
    Configure,
    Crash,
    Delete,
    Drop,
    Read,
    RestartAll,
    Skew,
    SkipTime,
    Write,
)
from engine.model.guarantees import Rule
from engine.model.operations import TOMBSTONE, writes
from engine.model.units import MS, SECOND
from tests import judge
from tests.engine.properties.verdicts import STRATEGIES, UNDECIDABLE, compare, comparisons, small_run
from tests.judge.linearizability import is_linearizable
from tests.judge.observations import Call
from tests.support.data import DATA
from tests.support.random_runs import CLUSTER_COMMANDS
from tests.support.scripts import Script
from tests.support.seeds import with_seeds


def test_the_second_judge_imports_nothing_from_the_product() -> None:
    for file in Path(judge.__file__).parent.glob("*.py"):
        assert not re.search(r"(from|import) (engine|webapp|quorumscope|tests\.(?!judge))", file.read_text()), file


def test_the_second_judge_agrees_with_porcupine() -> None:
    lines = gzip.decompress((DATA / "register_histories.jsonl.gz").read_bytes()).splitlines()
    for history in map(json.loads, lines):
        calls = []
        for op in history["ops"]:
            kind, value = {"r": "read", "w": "write"}[op["op"]], None if op["value"] is None else str(op["value"])
            calls.append(
                Call(str(len(calls)), "", kind, "x", value, op["start"], inf if op["end"] is None else op["end"])
            )
        assert is_linearizable(calls) == history["linearizable"], history["id"]


@pytest.mark.slow
def test_both_judges_agree() -> None:
    assert [line for seed in range(60) for line in compare(seed)[1]] == []


ONCE_MISJUDGED = {
    "a write in progress": Script(
        nodes=2,
        settings={
            "versions": "counter",
            "sloppy": True,
            "handoff_every_us": 5 * MS,
            "timeout_us": 50 * MS,
            "retries": 1,
        },
        steps=[
            Write("B", "x", "apple"),
            Drop("put_request B>n2"),
            Read("A", "x"),
            5 * MS,
            Configure(n=1, w=1, r=1),
            6 * MS,
            Crash("n2"),
            Write("A", "x", "pear"),
            12 * MS,
            Read("B", "x"),
            18 * MS,
            RestartAll(),
            1 * MS,
            Read("B", "x"),
            10 * MS,
        ],
    ),
    "a write that fails after a read has found its value": Script(
        nodes=6,
        settings={
            "latency": "LNKD-DISK",
            "strategy": "cassandra",
            "n": 5,
            "session": "sticky",
            "versions": "clock",
            "vnodes": 1,
        },
        steps=[
            CompareAndSet("B", "x", "a"),
            CompareAndSet("B", "k47", "c", via="n6", level="LOCAL_ONE"),
            20 * MS,
            Drop("commit n6>n4"),
            Drop("commit n6>n5"),
            Drop("commit n6>n3"),
            Read("A", "k47", via="n3"),
            Write("A", "k47", "a", via="n3"),
            Crash("n2"),
            Crash("n6"),
            CompareAndSet("B", "k47", "c"),
            30 * MS,
            Read("A", "k47"),
            10 * MS,
        ],
        seed=8983,
    ),
    "a value that comes back after its expiry": Script(
        nodes=5,
        settings={"r": 4, "read_from": "exact", "versions": "counter", "vnodes": 1},
        steps=[
            Write("A", "x", "a", ttl_us=20 * SECOND),
            Read("A", "x"),
            10 * MS,
            SkipTime(60 * SECOND),
            Read("A", "x"),
            Read("B", "x"),
            10 * MS,
            Write("B", "x", "b", ttl_us=20 * SECOND),
            Skew("n2", 60 * SECOND),
            Read("A", "x"),
            10 * MS,
            Read("A", "x"),
            Read("A", "x"),
            10 * MS,
        ],
        seed=10400,
    ),
    "a delete is purged while its client still waits": Script(
        nodes=3,
        settings={"versions": "clock", "tombstone_gc": "timeout", "gc_grace_us": 0, "retries": 1},
        steps=[Write("A", "x", "a"), Crash("n2"), Delete("A", "x", w=3), 10 * MS, Read("A", "x"), 10 * MS],
    ),
}


@pytest.mark.parametrize("case", ONCE_MISJUDGED)
def test_both_judges_agree_where_they_once_did_not(case: str) -> None:
    run = ONCE_MISJUDGED[case].play(Rule("convergence", ("client", "cassandra"), needs=()))
    for name, verdict, holds in comparisons(run):
        assert verdict.word == ("ok" if holds else "violated") or verdict.code in UNDECIDABLE, name


def words(changes: list[Change]) -> list[object]:
    """Return what the checks of clients say about a run, offline and live."""
    history = checks.from_changes(changes)
    watched = LiveVerdict().watch(LiveSessions().watch(LiveStaleReads().watch(changes)))
    live = {(change.kind, change.id): change.fields for change in watched}
    verdicts = [checks.linearizable(history), live["verdict", "verdict"], *checks.sessions(history).values()]
    stale = {name for kind, name in live if kind == "stale_read"}
    missed = sorted(state.guarantee for (kind, _), state in live.items() if kind == "session" and state)
    return [*(verdict.word for verdict in verdicts), stale, missed]


def with_refused_writes(changes: list[Change], rng: Random) -> list[Change]:
    """Add a copy of each write that begins at any moment, and is refused at any later one."""
    states = operations_in(changes)
    changes = list(changes)
    for name, state in ((f"{name}'", state) for name, state in states.items() if writes(state.type)):
        start, end = sorted(rng.choices(range(1, len(changes)), k=2))
        start_us, end_us = changes[start].at_us, changes[end].at_us
        begun = structs.replace(state, outcome="pending", invoked_us=start_us, version=None, write=name, applied=UNSET)
        refused = structs.replace(begun, outcome="fail", code="unavailable", responded_us=end_us)
        changes.insert(end, Change(end_us, "operation", name, refused))
        changes.insert(start, Change(start_us, "operation", name, begun))
    return changes


def renamed(change: Change) -> Change:
    """Reverse the order of the names of clients and values. Some values then look like the IDs of writes."""
    if not isinstance(state := change.fields, OperationState):
        return change
    values = {field: getattr(state, field) for field in ("value", "expected", "found")}
    names = {"a": "op3", "b": "op2", "c": "op1", TOMBSTONE: TOMBSTONE}
    new = {field: names.get(value, value[::-1]) for field, value in values.items() if value}
    return structs.replace(change, fields=structs.replace(state, client="DCBA"["ABCD".index(state.client)], **new))


@pytest.mark.release("random-runs")
def test_the_small_runs_use_every_command_and_protocol_and_many_are_not_linearizable() -> None:
    runs = 500
    counts = Counter[tuple[str, str]]()
    for seed in range(runs):
        its_counts, wrong = compare(seed)
        assert not wrong
        counts.update(its_counts)
    assert [command for command in CLUSTER_COMMANDS if not counts["command", command.__name__]] == []
    assert [strategy for strategy in STRATEGIES if not counts["protocol", strategy]] == []
    assert counts["linearizability", "violated"] >= 0.2 * runs


@pytest.mark.slow
@with_seeds(20, fuzz=200)
def test_refused_writes_and_names_change_no_verdict(seeds: range) -> None:
    for seed in seeds:
        if (run := small_run(seed)).settings.strategy == "chain":
            continue
        expected = words(run.changes)
        assert words(with_refused_writes(run.changes, Random(seed))) == expected, seed
        if run.settings.datatype == "register" and not has_siblings(run.settings):
            assert words(list(map(renamed, run.changes))) == expected, seed
