"""The table of operations, and the code that has to follow it."""

import io
import random
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from typing import Any, get_args

import pytest

from engine import Refused, Scenario, Simulation
from engine.checks import HistoryError, Operation, from_changes, linearizable, sessions, to_json
from engine.checks.formats import read_histories
from engine.checks.formats.jepsen import write_edn
from engine.checks.linearizability.monitor import LiveVerdict, Monitor
from engine.checks.linearizability.search import search
from engine.checks.stale_reads import LiveStaleReads
from engine.cluster.protocol import PROTOCOLS
from engine.model.changes import Change, NoteState, StaleReadState, VerdictState
from engine.model.commands import Configure, Crash, Heal, OperationCommand, Options, Partition, Restart
from engine.model.operations import OPERATION_TYPES, TOMBSTONE, OperationKind, OperationType, reads, writes
from engine.model.units import MS
from tests.support.protocols import chain_replication
from tests.support.seeds import IS_FUZZING, with_seeds
from webapp.i18n.catalog import ENGLISH, narrate, sentence

COMMANDS = {command.kind: command for command in get_args(OperationCommand)}
# test_datatypes.py has the others.
ON_REGISTERS = [kind for kind, row in OPERATION_TYPES.items() if row.datatype in (None, "register")]
TEXTS = ("operation.{}", "clients.{}", "move.{}", "move.{}_key", "history.kind.{}")
TEXTS += ("walkthrough.{}", "walkthrough.{}_via", "card.{}.pending", "card.{}.ok", "card.{}.tried")


def test_each_operation_has_one_row_one_command_and_its_own_letter() -> None:
    assert set(get_args(OperationKind)) == set(OPERATION_TYPES) == set(COMMANDS)
    assert len({row.letter for row in OPERATION_TYPES.values()}) == len(OPERATION_TYPES)


@pytest.mark.parametrize("kind", OPERATION_TYPES)
def test_its_command_and_its_texts_fit_its_row(kind: OperationKind) -> None:
    row, command = OPERATION_TYPES[kind], COMMANDS[kind]
    assert command.__struct_config__.tag == kind
    optional = [*["amount" if row.datatype == "counter" else "value"] * row.takes_value, *["read_from"] * row.reads]
    assert {*command.__struct_fields__} - {*Options.__struct_fields__} == {
        "client",
        "key",
        "via",
        row.quorum,
        *optional,
    }
    texts = TEXTS if row.is_basic else (*TEXTS, "operation.{}.about")
    assert [text.format(kind) for text in texts if text.format(kind) not in ENGLISH.words] == []


def test_an_unknown_operation_is_an_error_and_not_a_read() -> None:
    unknown: Any = "multiply"
    for ask in (reads, writes):
        with pytest.raises(KeyError):
            ask(unknown)
    with pytest.raises(HistoryError, match="unknown_op"):
        Operation("op1", "A", unknown, "x", 1, 0, 1)
    with pytest.raises(NotImplementedError):
        OperationType(writes=True, reads=True, quorum="w", reply_kind="ack", letter="i")


def test_the_live_check_refuses_what_only_the_search_can_judge() -> None:
    append = Operation("op1", "A", "append", "x", "a", 0, 1)
    for add in (Monitor().begin, Monitor().observe):
        with pytest.raises(HistoryError, match="unknown_op"):
            add(append)


@pytest.fixture
def strategies() -> Iterator[list[str]]:
    with chain_replication():
        yield list(PROTOCOLS)


def random_run(strategy: str, seed: int) -> list[Change]:
    """Run all operations of the table on one key, with faults, and with quorums that are often too small."""
    rng = random.Random(seed)
    choices = {
        "w": (1, 1, 1, 2),
        "r": (1, 1, 1, 2),
        "versions": ("counter", "ask", "clock", "vector"),
        "read_repair": ("off", "async", "blocking"),
        "follower_reads": (False, True),
        "latency": ("EVEN", "UNIFORM"),
    }
    settings = Configure(strategy=strategy, timeout_us=8 * MS, **{name: rng.choice(of) for name, of in choices.items()})
    sim = Simulation(Scenario(name="t", title="", claim="", nodes=3, settings=settings), seed)
    for step in range(30):
        kind, node = rng.choice(ON_REGISTERS), f"n{rng.randint(1, 3)}"
        value = [f"v{step}"] * OPERATION_TYPES[kind].takes_value
        if OPERATION_TYPES[kind].compares:
            stored = sim.get("record", f"{node}/x")
            # The same text is written more than once, so that several writes can meet a condition.
            value = [f"v{rng.randint(0, step)}", stored.value if stored and stored.value != TOMBSTONE else None]
        apart = Partition((("B", node), ("A", *sorted({"n1", "n2", "n3"} - {node}))))
        fault = rng.choice((Crash(node), Restart(node), Restart(node), apart, apart, Heal()))
        with suppress(Refused):
            sim.apply(fault if step == 0 or rng.random() < 0.25 else COMMANDS[kind](rng.choice("AB"), "x", *value))
        # With whole milliseconds, operations often begin at the very moment when others end.
        sim.run_until(sim.now_us + rng.choice((0, 1, 2, 4, 9)) * MS)
    return sim.take_changes()


@pytest.mark.slow
@with_seeds(25, fuzz=60)
def test_the_live_verdict_and_the_full_check_agree(strategies: list[str], seeds: range) -> None:
    """They also agree with the search, which works differently, and with the exports after reading them back."""
    words: Counter[str] = Counter()
    for strategy in strategies:
        succeeded: set[str] = set()
        for seed in seeds:
            changes = random_run(strategy, seed)
            watched = [change.fields for change in LiveStaleReads().watch(LiveVerdict().watch(changes))]
            live = [state for state in watched if isinstance(state, VerdictState)][-1]
            history = from_changes(changes)
            word = linearizable(history).word
            assert live.word == word == search(history).word, (strategy, seed)
            # If everything failed, there's nothing to export: a file without operations is refused.
            for text in (to_json("h", history).decode(), "\n".join(write_edn(history))) if history else ():
                ((_, read_back),) = read_histories(io.StringIO(text), "h", None)
                assert linearizable(read_back.operations).word == word, (strategy, seed)
            if strategy == "chain":
                assert word == "ok" and not any(isinstance(state, StaleReadState) for state in watched), seed
            notes = [state for state in watched if isinstance(state, NoteState) and strategy != "chain"]
            texts = [narrate(note.code, note.facts) for note in notes]
            texts += [
                sentence(f"check.{verdict.code}", verdict.facts) for verdict in (live, *sessions(history).values())
            ]
            assert [text for text in texts if "  " in text or " ." in text or " ," in text] == []
            succeeded |= {operation.kind for operation in history if operation.end_us is not None}
            words[word] += 1
        offered = {
            kind
            for kind in ON_REGISTERS
            if PROTOCOLS[strategy].has_compare_and_set or not OPERATION_TYPES[kind].compares
        }
        assert IS_FUZZING or succeeded == offered, strategy
    assert IS_FUZZING or min(words["ok"], words["violated"], words["unknown"]) >= len(seeds) / 5, words
