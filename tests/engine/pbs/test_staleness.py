"""Compare the staleness model with the published table, closed formulas, and the engine."""

import json
import math

import pytest
from hypothesis import given
from hypothesis import strategies as st

from engine import Scenario, Simulation
from engine.kernel.latency import PROFILES, Constant, Exponential, Profile
from engine.model.changes import OperationState, operations_in
from engine.model.commands import Configure, Read, Write
from engine.model.outcomes import Refused
from engine.pbs import QuorumStaleness, Staleness, cells, k_staleness, staleness
from tests.support.data import DATA

PAPER = json.loads((DATA / "pbs_table4.json").read_text())
CELLS = [(profile, cell) for profile, row in PAPER["table4"].items() for cell in row]
ONLY_W_VARIES = Profile("", Exponential(1.0), Constant(0.0), Constant(0.0), Constant(0.0))


def test_the_table_has_24_cells() -> None:
    assert len(CELLS) == 24


def check_against_the_paper(profile: str, cell: str, found: Staleness | QuorumStaleness) -> None:
    paper = PAPER["table4"][profile][cell]
    assert found.read_ms == pytest.approx(paper["read_p999_ms"], rel=0.05), cell
    assert found.write_ms == pytest.approx(paper["write_p999_ms"], rel=0.05), cell
    if paper["t_visibility_999_ms"]:
        assert found.t_visibility_ms == pytest.approx(paper["t_visibility_999_ms"], rel=0.20), cell
    else:
        assert found.t_visibility_ms == 0, cell


@pytest.mark.slow
def test_a_cell_of_table_4_of_the_paper() -> None:
    profile, cell = CELLS[0]
    r, w = (int(part.split("=")[1]) for part in cell.split(","))
    check_against_the_paper(profile, cell, staleness(profile, n=3, r=r, w=w, trials=100_000))


@pytest.mark.release("engine")
@pytest.mark.parametrize("profile", PAPER["table4"])
def test_all_of_table_4_of_the_paper(profile: str) -> None:
    found = {f"R={cell.r},W={cell.w}": cell for cell in cells(profile, n=3, trials=1_000_000)}
    for cell in PAPER["table4"][profile]:
        check_against_the_paper(profile, cell, found[cell])


def measured(profile: str, r: int, w: int, at_ms: float, trials: int) -> float:
    """Return the share of reads in a live run that see a write which was committed ``at_ms`` earlier."""
    usual = Configure(n=3, r=r, w=w, latency=profile, timeout_us=60_000_000)
    readers = tuple(f"R{number}" for number in range(20))
    scenario = Scenario(name="live", title="", claim="", nodes=3, clients=("A", *readers), settings=usual)
    sim = Simulation(scenario, seed=5)
    seen, reads = 0, {}
    for trial in range(trials):
        sim.apply(Write("A", f"k{trial}", "new"))
        write = f"op{2 * trial + 1}"
        committed = False
        while not committed:
            assert sim.step()
            for change in sim.take_changes():
                if isinstance(change.fields, OperationState):
                    committed |= change.id == write and change.fields.outcome == "ok"
                    reads[change.id] = change.fields
        sim.run_until(sim.now_us + round(at_ms * 1000))
        sim.apply(Read(readers[trial % 20], f"k{trial}"))
    sim.run_until(sim.now_us + 60_000_000)
    reads |= operations_in(sim.take_changes())
    for trial in range(trials):
        read = reads[f"op{2 * trial + 2}"]
        assert read.outcome == "ok"
        seen += read.write == f"op{2 * trial + 1}"
    return seen / trials


@pytest.mark.parametrize("trials", [100, pytest.param(4_000, marks=pytest.mark.release("engine"))])
@pytest.mark.parametrize(("profile", "r", "w", "at_ms"), [("LNKD-DISK", 1, 1, 5), ("YMMR", 2, 1, 1)])
def test_the_engine_is_as_stale_as_the_model_predicts(profile: str, r: int, w: int, at_ms: float, trials: int) -> None:
    model = staleness(profile, n=3, r=r, w=w, trials=50 * trials, at_ms=[at_ms]).consistent_at[str(at_ms)]
    share = measured(profile, r, w, at_ms, trials)
    # 99.9% of such measurements are this close. The model's own uncertainty is much smaller.
    assert abs(share - model) < 3.29 * math.sqrt(model * (1 - model) / trials) + 0.001, (share, model)


quorums = st.integers(1, 6).flatmap(lambda n: st.tuples(st.just(n), st.integers(1, n), st.integers(1, n)))


@given(quorums, st.sampled_from(sorted(PROFILES)), st.integers(0, 99))
def test_reads_get_fresher_with_time_and_are_always_fresh_if_quorums_overlap(
    quorum: tuple[int, int, int], profile: str, seed: int
) -> None:
    n, r, w = quorum
    found = staleness(profile, n=n, r=r, w=w, trials=300, seed=seed, at_ms=[0, 1, 10, 100])
    shares = list(found.consistent_at.values())
    assert shares == sorted(shares)
    if r + w > n:
        assert (shares[0], found.t_visibility_ms) == (1.0, 0.0)
        assert k_staleness(n, r, w, 1) == 1.0
    again = staleness(profile, n=n, r=r, w=w, trials=300, seed=seed, at_ms=[0, 1, 10, 100])
    assert again == found


def test_latencies_follow_closed_forms() -> None:
    # With constant latency, a round trip takes 2 ms, and all replicas have the write at the commit.
    even = staleness("EVEN", n=3, r=1, w=1, trials=1_000)
    assert (even.read_ms, even.write_ms, even.consistent_at["0"]) == (2.0, 2.0, 1.0)
    found = staleness(ONLY_W_VARIES, n=3, r=1, w=1, trials=20_000, at_ms=[0, 1])
    # The replica that answers has the write with probability 1/3, or gets it after an exponential delay.
    expected = 1 / 3 + 2 / 3 * (1 - math.exp(-1))
    assert found.consistent_at["1"] == pytest.approx(expected, abs=found.margin["1"])


def test_k_staleness_follows_the_closed_form() -> None:
    # Section 3.1 has these results for N = 3, R = W = 1: one of the last 3 versions, then 5.
    assert k_staleness(3, 1, 1, 3) == pytest.approx(0.703, abs=0.001)
    assert k_staleness(3, 1, 1, 5) == pytest.approx(0.868, abs=0.001)
    assert k_staleness(3, 2, 1, 1) == pytest.approx(2 / 3)


@pytest.mark.parametrize(
    ("field", "change"),
    [
        ("n", {"n": 0}),
        ("n", {"n": 51}),
        ("n", {"n": 2.5}),
        ("r", {"r": 4}),
        ("r", {"r": 0}),
        ("w", {"w": 4}),
        ("w", {"w": True}),
        ("trials", {"trials": 0}),
        ("trials", {"trials": 1e3}),
        ("seed", {"seed": -1}),
        ("at_ms", {"at_ms": [-1]}),
        ("at_ms", {"at_ms": [math.nan]}),
        ("at_ms", {"at_ms": ["soon"]}),
        ("profile", {"profile": ["LNKD-SSD"]}),
        ("profile", {"profile": "FAST"}),
    ],
)
def test_an_argument_out_of_range_is_named(field: str, change: dict) -> None:
    arguments = {"profile": "LNKD-SSD", "n": 3, "r": 1, "w": 1, "trials": 10} | change
    with pytest.raises(Refused) as refused:
        staleness(arguments.pop("profile"), **arguments)
    assert refused.value.field == field
    if refused.value.code == "out_of_range":
        assert {"min", "max", "value"} <= set(refused.value.facts)
