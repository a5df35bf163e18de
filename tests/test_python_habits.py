"""What people try in Python without the docs either works, or the error says what to write instead."""

import inspect
import pickle
import re
import traceback
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
import pytest

import quorumscope as qs
from quorumscope import _advice, protocol


def evaluated(expression: str) -> Any:
    """Run a line as in a notebook, where ``op`` has written x = apple in ``sim``."""
    sim = qs.Simulation(nodes=3, w=1, r=1, latency="EVEN")
    op = sim.apply(qs.Write("A", "x", "apple"))
    sim.run()
    return eval(expression, {"qs": qs, "np": np, "pd": pd, "protocol": protocol, "sim": sim, "op": op})


def test_rows_have_the_latency_and_say_which_reads_were_stale() -> None:
    sim = qs.Simulation(nodes=3, w=1, r=1, latency="EVEN", versions="counter")
    sim.apply(qs.Partition((("A", "n1"), ("B", "n2", "n3"))))
    write = sim.apply(qs.Write("A", "x", "apple"))
    assert (write.latency_ms, repr(write)) == (None, "<op1: client A, write x = apple, pending until you call run()>")
    sim.run()
    assert not write.is_stale
    fresh, stale = sim.apply(qs.Read("A", "x")), sim.apply(qs.Read("B", "x"))
    sim.run()
    assert (fresh.is_stale, repr(stale)) == (False, "<op3: client B, read x: nothing, 2 ms, stale, OK>")
    times = {"invoked_us": 3000, "responded_us": 5000, "latency_ms": 2.0}
    result = {"value": None, "outcome": "ok", "code": "quorum_reached", "is_stale": True}
    assert sim.rows()[2] == {"id": "op3", "client": "B", "type": "read", "key": "x", **result, **times}
    assert [line.endswith("OK, but stale") for line in str(sim).splitlines()[-3:]] == [False, False, True]
    assert not sim._run.cluster.has_details
    assert pd.DataFrame(sim.operations.values()).equals(pd.DataFrame(sim.rows()))
    assert pickle.loads(pickle.dumps(stale)).is_stale


def test_numpy_and_lists_give_the_same_run_as_plain_numbers_and_tuples() -> None:
    plain = qs.Simulation(seed=7, nodes=3, clients=3, w=1, sloppy=True, latency="WAN", timeout_us=4_100_000)
    plain.apply(qs.Partition((("A", "n1"), ("n2", "n3"))))
    plain.apply(qs.Link("A", "n1", loss=0.5))
    plain.apply(qs.Write("C", "x", "apple", w=2))
    plain.run_until(4_100_000)

    one, two, three = np.arange(1, 4)
    settings = {"w": one, "sloppy": np.True_, "latency": np.str_("WAN"), "timeout_us": 4.1 * qs.SECOND}
    sim = qs.Simulation(seed=np.int32(7), nodes=np.float64(3), clients=three, **settings)
    sim.apply(qs.Partition([np.array(["A", "n1"]), {"n3", "n2"}]))
    sim.apply(qs.Link("A", "n1", loss=np.linspace(0, 1, 3)[1]))
    sim.apply(qs.Write(*np.array(["C", "x", "apple"]), w=two))
    sim.run_until(np.int64(50_000))
    sim.run_until(4.1 * qs.SECOND)
    assert repr(sim._run.log) == repr(plain._run.log) and (sim.now_us, sim.digest()) == (plain.now_us, plain.digest())


@pytest.mark.parametrize(
    "claim",
    [
        "list(qs.staleness(n=np.int8(3), at_ms=np.linspace(0, 5, 3), trials=1e2).consistent_at) == [0, 2.5, 5]",
        "qs.staleness(w=2, r=2, trials=100).consistent_at[10] == 1",
        "qs.find(w=np.int64(1), r=1, faults=np.array(['crash']), faults_max=np.int64(1))",
        "qs.find(sim) and not qs.find(sim, w=3, r=3, faults_max=0)",
        "qs.find('leader-dies', follower_reads=True).counterexample.replay().settings.strategy == 'leader'",
        "qs.find(n=5, w=1, r=1).counterexample.scenario.nodes == 5",
        "qs.find('leader-dies', nodes=5, follower_reads=True).counterexample.replay().settings.n == 5",
        "sim.inspect('n1').values == {'x': 'apple'}",
        "repr(qs.Configure(w=1)) == 'Configure(w=1)'",
        "not hasattr(sim, 'xyzzy') and 'latency_ms' in dir(op)",
    ],
)
def test_a_first_guess_works(claim: str) -> None:
    assert evaluated(claim)


@pytest.mark.parametrize(
    ("guess", "advice"),
    [
        ("qs.Cluster", "help(quorumscope.Simulation)"),
        ("qs.write", "Did you mean Write?"),
        ("qs.Simulation(3, 2, 2)", "Simulation(nodes=3, w=2, r=2)"),
        ("qs.Simulation(N=3)", "N: Unknown setting. Did you mean n?"),
        ("qs.Simulation(num_nodes=3)", "Did you mean nodes?"),
        ("qs.Simulation(timeout=3)", "Did you mean timeout_us?"),
        ("qs.Simulation(read_repair=True)", "read_repair: Expected one of 'async', 'blocking', 'off', got True."),
        ("qs.Simulation(latency=5)", "latency: Expected one of 'LNKD-DISK'"),
        ("qs.Simulation(latency='wan')", "Did you mean WAN"),
        ("qs.Simulation('leader_dies')", "Did you mean leader-dies?"),
        ("sim.apply(qs.Partition(['n1', 'n2']))", "groups: Expected a list of lists"),
        ("sim.apply(qs.Write('A', 'x', 1))", "value: Expected text of 1 to 64 characters, got 1. Write '1'."),
        ("sim.apply(qs.Write('Ada', 'x', 'pear'))", "Did you mean A instead of Ada?"),
        ("sim.apply(qs.Crash(1))", "node: Expected a node, such as 'n1', got 1."),
        ("sim.apply([qs.Heal()])", "Expected a command, got list"),
        ("sim.run(until=5)", "sim.run_until("),
        ("sim.run_untill", "Did you mean run_until?"),
        ("sim.crash_node", "Did you mean crash?"),
        ("sim.add_node", "sim.apply(qs.AddNode())"),
        ("sim.get('A', 'x')", "sim.read("),
        ("sim.check()", "qs.check(sim)"),
        ("setattr(sim, 'w', 2)", "qs.Configure(w=2)"),
        ("sim.operations[0]", '"op1"'),
        ("pd.DataFrame(sim.operations)", "sim.rows()"),
        ("sim.apply(qs.Write('A', 'x', b'pear'))", "value: Expected text"),
        ("qs.Simulation(strategy='leaderless')", "Did you mean client"),
        ("op.latency", "Did you mean latency_ms?"),
        ("qs.check(sim, 'linearizable')", "Did you mean linearizability?"),
        ("qs.check(sim, guarantee='convergence', condition='one_winner')", "There's no argument condition."),
        ("qs.find(sim, 'convergence')", 'guarantee="convergence"'),
        ("qs.find(max_faults=1)", "Did you mean faults_max?"),
        ("qs.find(faults=['crashes'])", "Did you mean 'crash'?"),
        ("qs.staleness('disk')", "Did you mean LNKD-DISK"),
        ("qs.lab.check(qs.lab.Node)", "%%writefile"),
        ("sim.get_rows", "Did you mean rows?"),
        ("sim.save('run.pdf')", "end in .png, .svg, .gif, or .html"),
        ("sim.w", "Did you mean sim.settings.w?"),
        ("sim.save_html('run.png')", 'save("run.png")'),
        ("qs.Simulation(sloppy_quorum=True)", "Did you mean sloppy?"),
        ("qs.find('stale read', n=3)", 'guarantee="fresh_reads"'),
        ("qs.find('leader_dies')", "Did you mean leader-dies?"),
        ("sim.write('x')", 'sim.write(key="x", value="apple")'),
        ("sim.write('x', val='apple')", "There's no argument val. Did you mean value?"),
        ("sim.write('x', None)", "value: Expected text"),
        ("sim.read('A', 'x', client='B')", "Too many positional arguments"),
        ("sim.read('x', client='Ben')", "Did you mean B instead of Ben?"),
        ("sim.restart('n1')", "n1"),
        ("sim.partition(['n1'])", "at least two groups"),
        ("sim.partition('n1', 'n2')", "Expected a list of lists"),
        # If no name is near, nothing is guessed.
        ("sim.load_balancer", "load_balancer. Choose from apply"),
        ("qs.check(sim, 'serializable')", "Choose from linearizability"),
        ("qs.Simulation(xyzzy=1)", "help(qs.Configure) has the others"),
        # A value that belongs elsewhere
        ("qs.Simulation(nodes=['tokyo', 'paris'])", "nodes=3"),
        ("qs.Simulation(w='quorum')", 'write_level="QUORUM"'),
        ("qs.Simulation(latency=(5, 50))", "qs.Slow("),
        ("qs.Simulation(strategy='blocking')", 'qs.Simulation(read_repair="blocking")'),
        ("qs.Simulation(versions='lww')", "'clock'"),
        ("qs.Simulation(datacenters=[{'name': 'us', 'n': 1, 'racks': [['n1']]}])", "nodes=4"),
        ("sim.apply(qs.Crash('B'))", "are clients"),
        ("qs.SCENARIOS['leader_dies']", "Did you mean leader-dies?"),
    ],
)
def test_an_error_says_what_to_write_and_has_a_short_traceback(guess: str, advice: str) -> None:
    with pytest.raises((qs.Refused, AttributeError, KeyError, TypeError, ValueError)) as raised:
        evaluated(guess)
    assert advice in str(raised.value)
    frames = traceback.extract_tb(raised.tb)
    assert len([frame for frame in frames if frame.filename not in (__file__, "<string>")]) <= 2
    assert raised.value.__context__ is None or raised.value.__suppress_context__


@pytest.mark.parametrize(
    ("guarantee", "options"),
    [
        ("linearizability", {"w": 1, "r": 1}),
        ("monotonic_reads", {"w": 1, "r": 1}),
        ("read_your_writes", {"w": 1, "r": 1}),
        ("no_lost_writes", {"w": 1, "faults": ["crash", "wipe"]}),
        ("no_lost_writes", {"versions": "clock", "strategy": "coordinator"}),
        ("no_lost_writes", {"strategy": "leader", "w": 1, "failover_us": 50 * qs.MS}),
        ("stays_deleted", {"strategy": "cassandra", "tombstone_gc": "timeout"}),
        ("one_winner", {}),
        ("changes_count_once", {"strategy": "coordinator", "datatype": "counter", "retries": 2}),
        ("convergence", {}),
    ],
)
def test_check_agrees_with_find_and_needs_no_details(guarantee: Any, options: dict[str, Any]) -> None:
    found = qs.find(guarantee=guarantee, **options).counterexample
    sim = found.replay()
    verdict = qs.check(sim, guarantee)
    assert (verdict.word, verdict.code) == ("violated", found.verdict.code)
    assert not sim._run.cluster.has_details


def test_a_write_that_loses_to_a_fast_clock_is_lost_even_if_no_one_reads_it() -> None:
    sim = qs.Simulation(nodes=3, versions="clock")
    sim.apply(qs.Skew("A", qs.SECOND))
    for command in (qs.Write("B", "x", "plum"), qs.Write("A", "x", "apple"), qs.Write("B", "x", "pear")):
        assert qs.check(sim, "no_lost_writes").word != "violated"
        sim.apply(command)
        sim.run()
    assert qs.check(sim, "no_lost_writes").witness == ("op3",)


def test_a_counter_is_only_checked_after_a_read_of_all_replicas() -> None:
    sim = qs.Simulation(nodes=3, datatype="counter")
    sim.apply(qs.Increment("A", "x"))
    sim.run()
    verdict = qs.check(sim, "changes_count_once")
    assert verdict.word == "unknown" and "read of all replicas" in verdict.sentence
    sim.apply(qs.Read("B", "x", r=3))
    sim.run()
    assert qs.check(sim, "changes_count_once").code == "complete_read"


def test_a_read_of_one_key_does_not_hide_a_lost_write_of_another() -> None:
    sim = qs.Simulation(nodes=3, versions="clock")
    sim.apply(qs.Skew("A", qs.SECOND))
    for command in (qs.Write("A", "y", "apple"), qs.Write("B", "y", "pear"), qs.Write("B", "x", "plum")):
        sim.apply(command)
        sim.run()
    for key in "xyx":
        sim.apply(qs.Read("B", key, r=3))
        sim.run()
        verdict = qs.check(sim, "no_lost_writes")
        assert (verdict.word, verdict.facts["key"]) == ("violated", "y")


def test_asking_for_ok_gets_the_comparison_to_write() -> None:
    sim = qs.Simulation()
    op = sim.write("x", "apple")
    sim.run()
    names = {"op": op, "verdict": qs.check(sim)}
    for name in names:
        with pytest.raises(AttributeError, match="Write ") as caught:
            eval(f"{name}.ok", {}, names)
        assert eval(str(caught.value).partition("Write ")[2].rstrip("."), {}, names) is True


def test_via_warns_if_there_is_no_coordinator() -> None:
    with pytest.warns(UserWarning, match="via has no effect") as caught:
        qs.Simulation().write("x", "apple", via="n1")
    assert [warning.filename for warning in caught] == [__file__]


@pytest.mark.filterwarnings("error")
@pytest.mark.parametrize("strategy", ["coordinator", "leader", "cassandra"])
def test_via_picks_the_node_that_gets_a_request(strategy: str) -> None:
    assert qs.Simulation(strategy=strategy).write("x", "apple", via="n1").via == "n1"


def test_run_waits_for_a_gossip_round() -> None:
    sim = qs.Simulation(nodes=3, latency="EVEN")
    sim.crash("n3")
    sim.write("x", "apple")
    sim.run()
    sim.restart("n3")
    sim.gossip()
    began_us = sim.now_us
    sim.run()
    assert qs.check(sim, "convergence")
    assert sim.now_us - began_us == 3 * qs.MS


def test_one_winner_needs_a_compare_and_set() -> None:
    with pytest.raises(ValueError, match="no compare-and-set"):
        qs.check(qs.Simulation(), "one_winner")


def test_a_key_is_text() -> None:
    for ask in (qs.Simulation().replicas_of, qs.Simulation().walk_ring):
        with pytest.raises(qs.Refused, match="key"):
            ask(1)


def calls_in(text: str) -> Iterator[str]:
    """Yield the code in a text. Each piece starts with a known name, and ends at a space outside of brackets."""
    end = 0
    for start in re.finditer(r"(\w+ = )?(\[|\b(print|list)\(|\b(qs|sim|op|verdict|pandas)\.(?=\w))", text):
        if start.start() < end:
            continue
        end = start.end()
        while end < len(text) and (text[end] != " " or is_open(text[start.start() : end])):
            end += 1
        yield text[start.start() : end].rstrip(".,:")


def is_open(code: str) -> bool:
    return sum(map(code.count, "([")) > sum(map(code.count, ")]"))


def all_advice() -> list[str]:
    tables = [table for name, table in vars(_advice).items() if name.isupper()]
    texts = [text for table in tables for text in (table.values() if isinstance(table, dict) else [table])]
    return sorted(set(texts))


@pytest.mark.slow
@pytest.mark.parametrize("text", all_advice(), ids=lambda text: text[:40])
def test_each_suggested_call_can_be_pasted(text: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(qs.Simulation, "_open_in_browser", lambda _: True)
    sim = qs.Simulation(nodes=3, w=1, r=1)
    op = sim.apply(qs.Write("A", "x", "apple"))
    sim.run()
    names = {"qs": qs, "pandas": pd, "sim": sim, "op": op, "verdict": qs.check(sim)}
    assert not re.search(r"(?<![.\w])(MS|SECOND|[A-Z]\w+\(|run_until\()", text)
    for call in calls_in(text.replace("help(qs", "print(qs")):
        exec(call, names)


@pytest.mark.parametrize(
    ("call", "command"),
    [
        ("write('x', 1)", qs.Write("A", "x", "1")),
        ("write('x', np.float64(0.5), client='B', w=2)", qs.Write("B", "x", "0.5", w=2)),
        ("write('B', 'x', 'pear', via='n2', level='ONE')", qs.Write("B", "x", "pear", via="n2", level="ONE")),
        ("write('B', key='x', value='pear', ttl_us=5)", qs.Write("B", "x", "pear", ttl_us=5)),
        ("write('x', value='pear', timestamp_us=7)", qs.Write("A", "x", "pear", timestamp_us=7)),
        ("read('x', read_from='one')", qs.Read("A", "x", read_from="one")),
        ("read('x', client='B', r=3)", qs.Read("B", "x", r=3)),
        ("read('B', 'x', via='n2', level='ALL')", qs.Read("B", "x", via="n2", level="ALL")),
        ("delete('x', w=2, timestamp_us=7)", qs.Delete("A", "x", w=2, timestamp_us=7)),
        ("delete('B', 'x', via='n2', level='ONE')", qs.Delete("B", "x", via="n2", level="ONE")),
        ("crash('n1')", qs.Crash("n1")),
        ("crash('n1', disk='lost')", qs.Crash("n1", disk="lost")),
        ("restart('n3')", qs.Restart("n3")),
        ("partition(['A', 'n1'], {'n3', 'n2'})", qs.Partition((("A", "n1"), ("n2", "n3")))),
        ("partition([['A', 'n1'], ['n2']])", qs.Partition((("A", "n1"), ("n2",)))),
        ("heal()", qs.Heal()),
        ("gossip()", qs.Gossip()),
        ("gossip('n1')", qs.Gossip("n1")),
    ],
)
def test_a_method_only_applies_its_command(call: str, command: qs.Command) -> None:
    sim = qs.Simulation(nodes=3, strategy="cassandra" if "level" in call else "coordinator", versions="clock")
    sim.crash("n3")
    other = sim.fork()
    assert eval(f"sim.{call}", {"sim": sim, "np": np}) == other.apply(command)
    assert (sim.now_us, sim._run.log) == (0, other._run.log)
    method = getattr(sim, call.partition("(")[0])
    assert set(inspect.signature(method).parameters) == set(command.__struct_fields__)


def test_a_violation_of_convergence_says_if_messages_may_still_arrive() -> None:
    sim = qs.Simulation(nodes=3, w=1, r=1)
    sim.apply(qs.Write("A", "x", "apple"))
    sim.run()
    assert "in flight" in qs.check(sim, "convergence").sentence and not sim._run.cluster.has_details
    sim.run_until(sim.now_us + qs.SECOND)
    assert qs.check(sim, "convergence")
    sim.apply(qs.Wipe("n3"))
    sim.run_until(sim.now_us + qs.SECOND)
    verdict = qs.check(sim, "convergence")
    assert verdict.word == "violated" and "in flight" not in verdict.sentence


def test_a_wrong_import_says_what_to_write() -> None:
    with pytest.raises(ImportError, match="Simulation"):
        exec("from quorumscope import Cluster", {})


def test_an_error_in_the_users_own_code_keeps_its_traceback() -> None:
    with pytest.raises(TypeError) as raised:
        qs.staleness(trials=1_000, progress=lambda trials: len(trials))
    assert raised.traceback[-1].name == "<lambda>"


@pytest.mark.parametrize(
    ("guess", "advice"),
    [
        ("sim.apply(qs.Workload(rate=100)), sim.run()", "run_until"),
        ("setattr(sim, 'loss', 0.1)", "no effect"),
        ("qs.Simulation(write_level='ONE')", 'strategy="cassandra"'),
        ("qs.Simulation(strategy='cassandra', w=1)", "write_level"),
    ],
)
def test_a_call_without_an_effect_warns(guess: str, advice: str) -> None:
    with pytest.warns(UserWarning, match=advice) as warned:
        evaluated(guess)
    assert [warning.filename for warning in warned] == ["<string>"]


def test_each_repr_is_short() -> None:
    sim = qs.Simulation("leader-dies")
    sim.apply(qs.Workload(rate=1_000, keys=50))
    sim.run_until(100 * qs.MS)
    things = [sim, sim.settings, sim.operations, sim.inspect("n1"), qs.check(sim).history, *sim.take_changes()]
    things += [qs.staleness(trials=10, at_ms=None), *qs.SCENARIOS.values()]
    things += [entry.command for scenario in qs.SCENARIOS.values() for entry in scenario.script]
    assert [repr(thing) for thing in things if len(repr(thing)) > 240] == []
