"""Each fuzzer can still be started. Those that need no other process also get a sample."""

import pkgutil
from pathlib import Path

import pytest

from tests.fuzz import reruns, simulations
from tests.fuzz.__main__ import FUZZERS
from tests.fuzz.events import event_fuzz
from tests.fuzz.lab import lab


def test_each_fuzzer_can_be_imported() -> None:
    assert all(callable(pkgutil.resolve_name(fuzzer.function)) for fuzzer in FUZZERS)
    assert reruns.SIGKILL.exists()


@pytest.mark.parametrize("name", ["captions", "reads", "gossip", "strip", "jobs", "links", "seeds", "hypothesis"])
def test_a_rerun_names_tests_that_exist(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reruns, "rerun", lambda tests, _seed: tests)
    file, _, test = getattr(reruns, name)(0).partition("::")
    assert f"def {test or 'test_'}" in Path(file).read_text(encoding="utf-8")


@pytest.mark.parametrize("name", ["guarantees", "elections", "verdicts", "card", "one_judge"])
def test_a_run_has_no_problem(name: str) -> None:
    assert getattr(simulations, name)(500) == []


def test_a_case_of_the_lab_has_no_problem() -> None:
    assert lab(0) == []


def test_a_few_events_have_no_problem() -> None:
    with event_fuzz(1) as fuzz:
        fuzz.run(60)
    assert fuzz.accepted.total() > 20
