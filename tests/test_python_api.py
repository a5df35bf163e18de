"""What Python programs get from ``import quorumscope``. tests/test_docs.py runs the examples."""

import doctest
import gzip
import os
import pickle
import re
import subprocess
import sys
from pathlib import Path

import pytest
from lxml import html

import engine
import quorumscope as qs
from engine.checks import from_changes
from engine.model.commands import COMMANDS
from tests.support import ROOT
from tests.support.server import CONSOLE
from tools import reference
from webapp.runs.scenarios import row_of
from webapp.store.log_file import write_log


def played(name: str) -> qs.Simulation:
    sim = qs.Simulation(name)
    sim.run()
    return sim


@pytest.mark.parametrize("name", ["Simulation", "check", "find", "staleness"])
def test_the_example_in_a_docstring_works(name: str) -> None:
    example = doctest.DocTestParser().get_doctest(getattr(qs, name).__doc__, {}, name, None, None)
    result = doctest.DocTestRunner(verbose=False).run(example)
    assert result.attempted > 0 and result.failed == 0


def cells(shown: qs.Simulation | qs.Verdict) -> list[list[str]]:
    """Return the rows of the tables that a notebook shows."""
    return [[cell.text_content() for cell in row] for row in html.fromstring(shown._repr_html_()).iter("tr")]


def test_every_command_is_public_and_every_public_name_exists() -> None:
    assert {command.__name__ for command in COMMANDS} <= set(dir(qs))
    assert all(hasattr(qs, name) and name in qs.__all__ for name in set(dir(qs)) - {"lab", "protocol"})
    assert not hasattr(qs, "explained")


def test_every_public_name_has_its_own_docstring_and_is_in_the_reference() -> None:
    headings = set(re.findall(r"^#+ `(.+)`$", (ROOT / "docs" / "reference" / "python.md").read_text(), re.M))
    public = {name: getattr(qs, name) for name in dir(qs)}
    for module in ("lab", "protocol"):
        public |= {f"{module}.{name}": getattr(public[module], name) for name in public[module].__all__}
        del public[module]
    assert [name for name, thing in public.items() if not reference.docstring(name, thing)] == []
    assert public.keys() - headings == set()
    for name, thing in public.items():
        # These are parts of the engine. Their methods without a docstring are overrides, or only for the engine.
        if isinstance(thing, type) and name not in reference.topics()["Your own protocol"]:
            assert {f"{name}.{member}" for member in reference.members(thing)} - headings == set()


@pytest.mark.parametrize(
    "name", ["five-nodes", "same-coordinator", "deleted-value-returns", "last-seat-with-paxos", "cart-siblings"]
)
def test_a_scenario_runs_as_in_the_engine_and_can_be_shown(name: str) -> None:
    sim, plain = played(name), engine.Simulation(qs.SCENARIOS[name], 1)
    plain.run_until(sim.now_us)
    changes = plain.take_changes()
    expected, verdict = engine.check(from_changes(changes)), qs.check(sim)
    if not any(operation.outcome == "ok" for operation in sim.operations.values()):
        expected = engine.checks.Verdict("unknown", "no_answers")
    assert (verdict.word, verdict.code, verdict.witness) == (expected.word, expected.code, expected.witness)
    assert bool(verdict) == (expected.word == "ok")
    assert verdict.sentence in str(verdict)
    assert len(cells(sim)) > sim.settings.nodes
    # Looking at a run takes nothing from it.
    assert (sim.digest(), sim.take_changes()) == (plain.digest(), changes)


def test_a_check_sees_the_whole_run_also_after_its_changes_were_taken_and_in_a_fork() -> None:
    sim = played("leader-dies")
    copy = sim.fork()
    assert sim.take_changes() and not sim.take_changes() and not copy.take_changes()
    # The engine itself forgets all but the last 100 operations.
    copy.apply(qs.Workload(rate=1000, keys=20))
    copy.run_until(copy.now_us + qs.SECOND)
    assert len(copy.operations) > 200 > len(sim.operations)
    assert qs.check(copy).witness == qs.check(sim).witness == ("op3", "op2", "op1")
    assert "The last 20 operations:" in str(copy) and "more" in str(copy) and len(str(copy).splitlines()) < 30


def test_a_check_knows_that_a_value_expired_only_when_time_was_skipped() -> None:
    sim = qs.Simulation(nodes=3, latency="EVEN", versions="clock")
    sim.apply(qs.Write("A", "x", "fig", ttl_us=3600 * qs.SECOND))
    sim.run()
    sim.run_until(10 * qs.MS)
    for command in (*(qs.Link("B", node, cut=True) for node in ("n1", "n2")), qs.Wipe("n3"), qs.Slow("n3", 20)):
        sim.apply(command)
    # The slow read finds nothing. That's only right if fig expired before plum replaced it, and it didn't.
    sim.apply(qs.Read("B", "x", r=1))
    sim.apply(qs.Link("A", "n3", cut=True))
    sim.apply(qs.Write("A", "x", "plum"))
    sim.run_until(15 * qs.MS)
    sim.apply(qs.SkipTime(3600 * qs.SECOND))
    sim.run()
    assert sim.operations["op2"].value is None
    assert qs.check(sim).word == "violated"


def test_a_notebook_shows_tables_and_no_value_becomes_markup() -> None:
    sim = qs.Simulation(nodes=2, w=1, r=1, latency="EVEN")
    sim.apply(qs.Crash("n2"))
    sim.apply(qs.Write("A", "x", "<b>plum"))
    sim.run_until(10_000)
    assert repr(sim) == "<Simulation at 10 ms: 2 nodes, n=2, w=1, r=1, 1 operation>"
    assert cells(sim) == [
        ["Node", "Status", "Stores"],
        ["n1", "up", "x = <b>plum (v1·A)"],
        ["n2", "down", "nothing"],
        ["Time", "Client", "Operation", "Outcome"],
        ["0.000 – 4.000 ms", "client A", "write x = <b>plum", "OK"],
    ]
    for command in (qs.Crash("n1"), qs.Restart("n2"), qs.Read("B", "x")):
        sim.apply(command)
    sim.run_until(20_000)
    verdict = qs.check(sim)
    assert repr(verdict) == f"<Verdict violated (2 operations checked): {verdict.sentence}>"
    assert [row[2] for row in cells(verdict)] == ["Operation", "write x = <b>plum", "read x: nothing"]
    assert "<b>" not in verdict._repr_html_()


def test_each_condition_can_hold_and_be_violated() -> None:
    conditions = ("read_your_writes", "monotonic_reads", "monotonic_writes", "writes_follow_reads")
    conditions += ("linearizability", "convergence")
    sim = qs.Simulation(nodes=2, w=1, r=1)

    def violated(*commands: qs.Command) -> set[str]:
        for command in commands:
            sim.apply(command)
            sim.run_until(sim.now_us + 100 * qs.MS)
        verdicts = {condition: qs.check(sim, condition) for condition in conditions}
        assert all(verdict.sentence in str(verdict) for verdict in verdicts.values())
        return {condition for condition, verdict in verdicts.items() if verdict.word == "violated"}

    assert violated(qs.Write("A", "x", "apple")) == set()
    assert violated(qs.Crash("n2"), qs.Write("B", "x", "pear"), qs.Write("B", "x", "plum")) == {"convergence"}
    assert violated(qs.Read("A", "x"), qs.Crash("n1", "lost")) == {"convergence"}
    assert violated(qs.Restart("n2"), qs.Read("A", "x"), qs.Read("B", "x")) == set(conditions) - {
        "monotonic_writes",
        "writes_follow_reads",
    }
    sim = qs.Simulation(strategy="coordinator", versions="clock")
    assert violated(qs.Skew("n1", qs.SECOND), qs.Write("A", "x", "apple", via="n1"), qs.Read("A", "x")) == set()
    assert violated(qs.Write("A", "x", "pear", via="n2")) == {"monotonic_writes", "writes_follow_reads"}


def test_a_check_that_comes_too_early_says_so() -> None:
    sim = qs.Simulation(nodes=3, w=2, r=2)
    sim.apply(qs.Partition([["A", "n1"], ["B", "n2", "n3"]]))
    sim.apply(qs.Write("A", "x", "plum"))
    sim.apply(qs.Read("B", "x"))
    sim.run_until(50)
    assert not qs.check(sim) and "2 still in progress): No operation has ended with OK" in repr(qs.check(sim))
    sim.run_until(0.1 * qs.SECOND)
    assert "1 still in progress" in repr(qs.check(sim))
    sim.run()
    assert qs.check(sim) and "progress" not in repr(qs.check(sim))
    for text in ("Partition: A, n1 | B, n2, n3", "FAIL: too few nodes answered in time", "read x: nothing"):
        assert text in str(sim)


def test_after_run_the_next_operation_is_not_concurrent_and_a_workload_does_not_keep_it_running() -> None:
    sim = qs.Simulation(latency="EVEN", gossip_every_us=1_000)
    sim.apply(qs.Write("A", "x", "plum"))
    sim.apply(qs.Workload(rate=20_000))
    sim.run()
    assert sim.operations["op1"].responded_us < sim.now_us == 5 * qs.MS


def test_functions_and_errors_can_be_sent_to_other_processes() -> None:
    assert pickle.loads(pickle.dumps(qs.staleness)) is qs.staleness
    for act in (lambda: qs.Simulation(w=9), lambda: qs.read_histories(os.devnull)):
        with pytest.raises((qs.Refused, qs.HistoryError)) as raised:
            act()
        copy = pickle.loads(pickle.dumps(raised.value))
        assert (type(copy), str(copy), vars(copy)) == (raised.type, str(raised.value), vars(raised.value))


def test_a_check_refuses_what_it_cannot_judge() -> None:
    history = qs.check(played("overlap")).history
    with pytest.raises(ValueError, match="Choose from linearizability"):
        qs.check(history, "linearisability")
    with pytest.raises(ValueError, match="Only a simulation"):
        qs.check(history, "monotonic_reads")
    assert qs.check(played("siblings"), "monotonic_reads").word == "unknown"
    for wrong in ("history.edn", "", Path("history.edn"), [history], None):
        with pytest.raises(TypeError, match=r"in qs\.read_histories"):
            qs.check(wrong)


@pytest.mark.parametrize(
    ("act", "message"),
    [
        (lambda: qs.Simulation(nodes=3, w=4), r"^w: 4 is out of range \(1 to 3\)\. .* at most n\.$"),
        (lambda: qs.Simulation(W=1), r"^W: Unknown setting. Did you mean w\?$"),
        (lambda: qs.Simulation(w="1"), "^w: Expected a whole number from 1 to 50, got '1'"),
        (lambda: qs.Simulation("nothing"), "^scenario: Unknown scenario"),
        (lambda: qs.Simulation().apply(qs.Crash("n9")), "^node: Unknown node. Choose from n1"),
        (lambda: qs.Simulation().inspect("n9"), "^node: Unknown node"),
        (lambda: qs.Simulation().run_until(0.5), "^at_us: Expected a whole number, got 0.5. Times are in microseconds"),
        (lambda: qs.find(guarantee="speed"), "^guarantee: Expected one of .*'convergence'"),
        (lambda: qs.find(faults_max=-1), "^faults_max: .* at least 0"),
        (lambda: qs.find(3), "^scenario: Expected a scenario"),
        (lambda: qs.Simulation(3), "as in nodes=3"),
        (lambda: qs.Simulation().apply(qs.Heal), r"Heal\(\)"),
        (lambda: qs.staleness("LNKD-DISK", n=3, r=4), "^r: 4 is out of range"),
    ],
)
def test_a_refusal_is_a_sentence_with_the_field(act, message: str) -> None:
    with pytest.raises(qs.Refused, match=message):
        act()


def test_histories_are_read_from_every_kind_of_file(tmp_path: Path) -> None:
    sim = played("leader-dies")
    qs.write_history(sim, tmp_path / "run.edn")
    qs.write_history(sim, tmp_path / "run.json")
    assert (tmp_path / "run.edn").read_text().startswith("{:")
    (tmp_path / "run.gz").write_bytes(gzip.compress((tmp_path / "run.json").read_bytes()))
    (tmp_path / "room.jsonl").write_bytes(b"".join(write_log(row_of("leader-dies", 1), [])))
    with pytest.raises(ValueError, match="has to end in"):
        qs.write_history(sim, tmp_path / "run.edn.gz")
    for file in tmp_path.iterdir():
        (history,) = qs.read_histories(file)
        assert qs.check(history).code == qs.check(history.operations).code == "lost_write", file


def test_one_bad_history_makes_the_file_an_error(tmp_path: Path) -> None:
    (tmp_path / "drawn.txt").write_text("# good\n|--Wx1--|\n# bad\n|--Q--|\n")
    with pytest.raises(qs.HistoryError, match=r"drawn\.txt, line 4: .*\|--Q--\| isn’t an operation"):
        qs.read_histories(tmp_path / "drawn.txt")


@pytest.mark.parametrize("guarantee", ["linearizability", "monotonic_reads", "no_lost_writes", "convergence"])
def test_a_counterexample_explains_itself(guarantee: str) -> None:
    found = qs.find(w=1, r=1, guarantee=guarantee, faults=("crash", "wipe")).counterexample
    assert found.verdict.word == "violated" and found.verdict.sentence in repr(found)
    assert set(found.verdict.witness) <= set(found.replay().operations)
    assert len(cells(found.verdict)) == 1 + len(found.verdict.witness)


def run(*command: str | Path, cwd: Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, cwd=cwd, capture_output=True, text=True, timeout=60, check=False)


@pytest.mark.slow
def test_the_module_is_also_the_command(tmp_path: Path) -> None:
    assert run(sys.executable, "-m", "quorumscope", "-h", cwd=tmp_path).stdout.startswith("Usage: quorumscope [")


@pytest.mark.parametrize("file", ["engine.py", "webapp/__init__.py"])
def test_a_module_that_hides_ours_is_named_and_not_run(tmp_path: Path, file: str) -> None:
    (tmp_path / file).parent.mkdir(exist_ok=True)
    (tmp_path / file).write_text("print('my own code')")
    expected = f"{tmp_path / Path(file).parts[0]} hides a part of Quorumscope"
    imported = run(sys.executable, "-c", "import quorumscope", cwd=tmp_path)
    assert imported.stdout == "" and imported.stderr.splitlines()[-1].startswith(f"ImportError: {expected}")
    for command in ((sys.executable, "-m", "quorumscope"), ("env", f"PYTHONPATH={tmp_path}", CONSOLE)):
        done = run(*command, "scenarios", cwd=tmp_path)
        assert (done.returncode, done.stdout, done.stderr.count("\n")) == (2, "", 1)
        assert done.stderr.startswith(f"quorumscope: {expected}")
