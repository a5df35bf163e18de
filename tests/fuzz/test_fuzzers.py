"""Samples of the fuzzers. Those that run other tests again have those tests as their samples."""

import pkgutil
import sys
from typing import Any

import pytest

from engine.model.outcomes import Refused
from engine.protocols.leader.election import NO_BALLOT, Election
from tests.fuzz import reruns, simulations, stalls, timed_server
from tests.fuzz.__main__ import FUZZERS
from tests.fuzz.events import event_fuzz, events
from tests.fuzz.sigkills import sigkills
from tests.fuzz.slow_inputs import Input, Step
from webapp.rooms.sharing import Sharing
from webapp.runs.scenarios import SCRIPT_MAX


def test_each_fuzzer_exists() -> None:
    assert all(callable(pkgutil.resolve_name(fuzzer.function)) for fuzzer in FUZZERS)
    assert all(file.exists() for file in (reruns.PAGE, reruns.JOBS, reruns.LINKS, reruns.SIGKILL))


@pytest.mark.parametrize("name", ["guarantees", "elections", "verdicts", "card", "one_judge"])
def test_a_few_runs_have_no_problem(name: str) -> None:
    assert [problem for seed in range(500, 503) for problem in getattr(simulations, name)(seed)] == []


@pytest.mark.slow
def test_elections_finds_a_voter_that_only_compares_lengths(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Election, "_log_end", lambda role: (NO_BALLOT, len(role.host.storage.log)))
    assert any(map(simulations.elections, range(300)))


def test_events_lets_a_class_miss_the_operations_of_a_fast_forward() -> None:
    assert events(416609900) == []


def test_a_seed_gives_the_same_events_and_answers_again() -> None:
    def sent(seed: int) -> list[str]:
        with event_fuzz(seed) as fuzz:
            fuzz.run(60)
        assert fuzz.accepted.total() > 20
        return fuzz.sent

    assert sent(1) == sent(1)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("error", "report"), [(KeyError("planted"), "KeyError('planted')"), (Refused("busy"), "that's refused keeps")]
)
def test_events_finds_a_handler_that_fails_after_a_change(
    error: Exception, report: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    fork = Sharing.fork

    def failing_fork(*arguments: Any) -> str:
        fork(*arguments)
        raise error

    monkeypatch.setattr(Sharing, "fork", failing_fork)
    assert report in next(problem for seed in range(5) for problem in events(seed))


@pytest.mark.slow
def test_stalls_finds_a_slow_command() -> None:
    with stalls.target(**{timed_server.PLANTED: "gossip"}) as target:
        # A busy machine may add findings, but can't hide this one.
        findings = (stretch for stretch, _ in stalls.search(target, seed=1, seconds=300))
        found = next(stretch for stretch in findings if stretch.seconds >= timed_server.PLANTED_S)
    assert found.step == "command gossip"


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="Windows has no signal to ask for a stack")
def test_stalls_says_where_a_server_hangs(monkeypatch: pytest.MonkeyPatch) -> None:
    with stalls.target(**{timed_server.PLANTED_HANG: "yes"}) as target:
        monkeypatch.setattr(stalls, "ANSWER_WITHIN_S", 5)
        with pytest.raises(AssertionError, match=r"(?s)doesn't answer.* in _hang\n.* waiting in webapp.server"):
            target.measure(Input("five-nodes", ()))


def test_stalls_only_makes_the_commands_that_fit_into_a_script(monkeypatch: pytest.MonkeyPatch) -> None:
    made = []
    monkeypatch.setattr(stalls, "numbered", lambda text, number: made.append(number) or text)
    step = Step("command", {"command": {"type": "gossip"}}, times=20_000, way="script")
    assert stalls.link_of(Input({"name": "slow", "title": "", "claim": ""}, (step,)))
    assert len(made) == SCRIPT_MAX


@pytest.mark.slow
def test_a_class_survives_kills() -> None:
    assert sigkills(0) == []


@pytest.mark.slow
def test_a_rerun_takes_new_seeds_and_reports_the_test_that_fails() -> None:
    planted = str(reruns.TESTS / "fuzz" / "planted_tests.py")
    assert reruns.rerun(planted, 1) == []
    (problem,) = reruns.rerun(planted, 2)
    assert "test_with_a_bad_seed[range(20, 30)]" in problem


def test_events_leaves_out_what_is_too_deep_for_its_own_client(monkeypatch: pytest.MonkeyPatch) -> None:
    deep: object = 1
    for _ in range(5_000):
        deep = {"a": deep}
    monkeypatch.setattr("tests.fuzz.requests.SPOILT_CHANCE", 1)
    monkeypatch.setattr("tests.fuzz.requests.RequestMaker.spoilt", lambda *_: {"command": deep})
    with event_fuzz(0) as fuzz:
        fuzz.run(10)
    assert len(fuzz.sent) > 10
