"""Charts keep what matters about a history, and their proofs hold."""

from itertools import product

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from engine import ENGINE_VERSION, SCENARIOS
from engine.checks import Operation, from_changes, to_json
from engine.checks.linearizability.search import search
from tests.support.brute_force import explained, is_linearization
from tests.support.history_files import PICTURE
from webapp.histories.charts import BARS_MAX, CONTEXT, HISTORIES_MAX, HistoryChart, charts_of
from webapp.runs import replay
from webapp.store.log_file import write_log
from webapp.store.log_store import RoomRow


def chart_of(history: list[Operation] | str) -> HistoryChart:
    (chart,), problems = charts_of(history if isinstance(history, str) else to_json("it", history).decode())
    assert not problems
    return chart


@st.composite
def histories(draw: st.DrawFn) -> list[Operation]:
    """Reads and writes of two keys. Each value is written once."""
    history: list[Operation] = []
    for number in range(draw(st.integers(1, 8))):
        client, key, start = draw(st.sampled_from("AB")), draw(st.sampled_from("xxy")), draw(st.integers(0, 12))
        end = draw(st.sampled_from([*range(start, start + 9), None]))
        value = draw(st.sampled_from([number, *(op.value for op in history if op.key == key), None]))
        kind = "write" if value == number else "read"
        history.append(Operation(f"ops[{number}]", client, kind, key, value, start, end))
    return history


@given(histories())
@example([Operation("ops[0]", "A", "write", "x", 0, 0, None)])
def test_a_chart_shows_the_history_and_proves_its_verdict(history: list[Operation]) -> None:
    chart = chart_of(history)
    shown = [next(op for op in history if op.id == bar.source) for bar in chart.bars]
    assert set(shown) == set(history)
    for (bar, op), (next_bar, next_op) in product(zip(chart.bars, shown, strict=True), repeat=2):
        precedes = bar.end is not None and bar.end < next_bar.start
        assert precedes == (op.end_us is not None and op.end_us < next_op.start_us)
        assert precedes or bar is next_bar or bar.lane != next_bar.lane or next_bar.start < bar.start
        assert chart.lanes[bar.lane] == op.client
    if all(op.end_us is None for op in history):
        assert chart.verdict.word == "unknown"
    elif chart.verdict.word == "ok":
        assert is_linearization([shown[index] for index in chart.verdict.order], history)
    else:
        assert not explained([shown[index] for index in chart.verdict.witness])


def test_a_drawing_keeps_its_columns_and_gets_two_arrows() -> None:
    chart = chart_of("A: |Wx1| |Wx2>\nB:        |Rx2| |Rx1|")
    assert [(bar.start, bar.end) for bar in chart.bars] == [(0, 4), (6, None), (7, 11), (13, 17)]
    assert sorted(chart.verdict.arrows) == [(0, 1), (2, 3)]
    assert chart.is_drawable


def test_a_long_history_shows_the_start_of_the_order_or_the_proof() -> None:
    writes = [Operation("", "A", "write", "x", value, 2 * value, 2 * value + 1) for value in range(5000)]
    chart = chart_of(writes)
    assert (chart.verdict.order, chart.omitted, chart.is_drawable) == ([*range(BARS_MAX)], 5000 - BARS_MAX, False)
    chart = chart_of([*writes, Operation("", "B", "read", "x", 7, 8000, 8001)])
    assert [chart.bars[index].value for index in chart.verdict.witness] == ["7", "3999", "7"]
    assert len(chart.bars) == 3 + CONTEXT


def test_a_failed_write_is_shown_if_someone_read_it() -> None:
    chart = chart_of("""{:process 0 :type :invoke :f :write :value 3} {:process 0 :type :fail :f :write :value 3}
        {:process 1 :type :invoke :f :read :value nil} {:process 1 :type :ok :f :read :value 3}""")
    assert [chart.bars[index].kind for index in chart.verdict.witness] == ["read", "failed"]
    assert not chart.is_drawable


def test_a_porcupine_picture_names_all_violated_keys() -> None:
    assert chart_of(PICTURE).verdict.violated == ["lost", "twice"]


def test_a_log_is_replayed() -> None:
    row = RoomRow("it", ENGINE_VERSION, "overlap", 1, SCENARIOS["overlap"].ends_us)
    chart = chart_of(b"".join(write_log(row, [])).decode())
    assert [bar.value for bar in chart.bars] == [op.shown for op in from_changes(replay.stream(row, []))] != []


@pytest.mark.parametrize(
    ("text", "checked", "code"),
    [
        ("#\n|-Wx1-|\n#\n|-Q-|", 1, "not_drawn"),
        ("#\n|-Wx1-|\n" * (HISTORIES_MAX + 5), HISTORIES_MAX, "too_many"),
        ('{"quorumscope_log": 1}', 0, "not_a_log"),
        ("{:a " + "[" * 50_000, 0, "too_deep"),
        (f"|-Wx{'1' * 5000}-|", 0, "too_many_digits"),
    ],
    ids=["typo", "too many", "broken log", "deep brackets", "long number"],
)
def test_problems_are_reported_and_the_rest_is_checked(text: str, checked: int, code: str) -> None:
    charts, (problem,) = charts_of(text)
    assert (len(charts), problem.code) == (checked, code)


def test_the_budget_also_limits_a_search_with_thousands_of_pending_operations() -> None:
    # This takes few steps, but each of them checks all reads.
    history = [Operation(f"w{n}", "A", "write", "x", 1, 0, 5) for n in range(8)]
    history += [Operation(f"r{n}", "B", "read", "x", 2, 0, 9) for n in range(2_000)]
    assert search(history, 20_000).code == "undecided"


def test_a_hard_key_gets_the_steps_that_easy_ones_leave(monkeypatch: pytest.MonkeyPatch) -> None:
    hard = [Operation(f"w{n}", f"W{n}", "write", "x", n % 3, 0, 5) for n in range(6)]
    hard += [Operation(f"r{n}", f"R{n}", "read", "x", n, 0, 9) for n in range(3)]
    easy = [Operation(f"e{n}", "E", "write", f"k{n}", 1, 10 + 2 * n, 11 + 2 * n) for n in range(199)]
    assert search(hard, 100).code == "undecided"
    monkeypatch.setattr("webapp.histories.charts.BUDGET", 100 * 200)
    (chart,), _ = charts_of(to_json("it", hard + easy).decode())
    assert chart.verdict.word == "ok"
