"""The rules by which the lab judges a run, each on a small history."""

from typing import Any

import pytest

from engine.lab.runtime.data import Mistake, Payload
from engine.lab.runtime.exercise import Check, Goal
from engine.lab.runtime.goals import (
    ClientHistory,
    ClientOperation,
    LabProblem,
    Undecided,
    judge,
    judge_disks,
    problem_of,
    values_in,
)
from engine.lab.runtime.process import Event, Outcome

pytestmark = pytest.mark.slow


def invoke(text: str, number: int = 0) -> Event:
    client, *call = text.split()
    return Event("invoke", client, client, number, Payload(tuple(call)))


class Clients:
    """A history that is written by hand. Operations count from 1, and operation 2 returns in line 20."""

    def __init__(
        self, goal: Goal = "linearizability", *, had_fault: bool = False, may_wait: tuple[str, ...] = ()
    ) -> None:
        self.history = ClientHistory()
        self._goal: Goal = goal
        self._had_fault = had_fault
        self._check = Check("Test", ["A write x apple"], may_wait=may_wait)

    def begin(self, text: str) -> ClientOperation:
        return self.history.add(invoke(text, len(self.history.operations) + 1))

    def end(self, client: str, result: object = None, outcome: Outcome = "ok") -> LabProblem | None:
        number = self.history.open[client].number
        last = self.history.add(Event("return", client, client, number, Payload(result), 10 * number, outcome))
        return judge(self._goal, self._check, self.history, last, had_fault=self._had_fault)

    def do(self, text: str, result: object = None, outcome: Outcome = "ok") -> LabProblem | None:
        return self.end(self.begin(text).client, result, outcome)

    def disks(self, *entries: object) -> LabProblem | None:
        """Judge nodes that have these entries for x."""
        return judge_disks(self.history, {f"n{number}": {"x": entry} for number, entry in enumerate(entries, 1)})


def after(*operations: str, goal: Goal = "linearizability") -> Clients:
    clients = Clients(goal, had_fault=True)
    for operation in operations:
        assert clients.do(operation) is None
    return clients


def problem(code: str, operation: int, proof: int | None = None, **facts: Any) -> LabProblem:
    return LabProblem(
        f"exercise.{code}",
        facts,
        line=10 * operation,
        operation=operation,
        missing=facts.get("other_value", ""),
        proof=proof,
    )


def test_a_mistake_becomes_a_problem_of_its_line_and_of_no_operation() -> None:
    mistake = Mistake("not_data", kind="Lock")
    mistake.line = 7
    assert problem_of(mistake) == LabProblem(
        "exercise.mistake.not_data", {"kind": "Lock"}, line=7, operation=None, missing="", proof=None
    )


# Histories


def test_a_history_counts_its_events() -> None:
    response = Event("return", "B", "B", 2, Payload("pear"), 7)
    history = ClientHistory([invoke("A write x apple", 1), invoke("B read y", 2), response])
    write = ClientOperation(1, "A", "write", "x", "apple", start=1, end=None, outcome="pending", line=0)
    read = ClientOperation(2, "B", "read", "y", None, start=2, end=3, outcome="ok", result="pear", line=7)
    assert history.operations == {1: write, 2: read}
    assert history.pending == [write]


@pytest.mark.parametrize(
    ("operation", "returned", "result"),
    [
        ("A write x apple", "done", None),
        ("A read x", None, None),
        ("A read x", (1, "apple"), "(1, 'apple')"),
        ("A read x", 0, "0"),
        ("A read x", "\ud800", "\\ud800"),
    ],
)
def test_a_result_is_text_and_a_write_has_none(operation: str, returned: object, result: str | None) -> None:
    clients = Clients()
    clients.do(operation, returned)
    assert clients.history.operations[1].result == result


@pytest.mark.parametrize(("outcome", "retires"), [("ok", False), ("fail", False), ("unknown", True)])
def test_a_client_retires_after_an_unknown_outcome(outcome: Outcome, retires: bool) -> None:
    clients = Clients()
    clients.begin("A write x apple")
    assert not clients.history.has_retired("A")
    clients.end("A", outcome=outcome)
    assert clients.history.pending == []
    assert clients.history.has_retired("A") == retires
    assert clients.history.allows(invoke("A read x"), "all") != retires


@pytest.mark.parametrize(
    ("in_progress", "operation", "allowed_by"),
    [
        ([], "B read x", ["all", "writes", "none"]),
        (["A write x apple"], "B write x pear", ["all", "writes"]),
        (["A write x apple"], "B read x", ["all"]),
        (["A read x"], "B write x pear", ["all"]),
        (["A read x"], "B read x", ["all"]),
        (["A write x apple", "C read x"], "B write x pear", ["all"]),
        (["B write x apple"], "B write x pear", []),
    ],
)
def test_a_check_says_which_operations_may_overlap(
    in_progress: list[str], operation: str, allowed_by: list[str]
) -> None:
    history = ClientHistory(map(invoke, in_progress))
    assert [
        overlap for overlap in ("all", "writes", "none") if history.allows(invoke(operation), overlap)
    ] == allowed_by


# Giving up


@pytest.mark.parametrize("outcome", ["fail", "unknown"])
def test_an_operation_needs_a_reason_to_give_up(outcome: Outcome) -> None:
    gives_up = problem("problem.gives_up", 1, client="A", method="write")
    assert Clients().do("A write x apple", outcome=outcome) == gives_up
    assert Clients(may_wait=("read",)).do("A write x apple", outcome=outcome) == gives_up
    assert Clients(may_wait=("write",)).do("A write x apple", outcome=outcome) is None
    assert Clients(had_fault=True).do("A write x apple", outcome=outcome) is None


@pytest.mark.parametrize(("key", "is_reason"), [("x", True), ("y", False)])
def test_an_operation_in_progress_is_a_reason_if_it_has_the_same_key(key: str, is_reason: bool) -> None:
    clients = Clients()
    clients.do("C write x plum")
    clients.begin(f"B write {key} pear")
    assert (clients.do("A write x apple", outcome="fail") is None) == is_reason


def test_an_operation_that_has_overlapped_is_a_reason() -> None:
    clients = Clients()
    clients.begin("B write x pear")
    clients.begin("A write x apple")
    assert clients.end("B") is None
    assert clients.end("A", outcome="fail") is None


@pytest.mark.parametrize(("outcome", "is_reason"), [("ok", False), ("fail", False), ("unknown", True)])
def test_an_earlier_write_is_only_a_reason_if_it_can_still_take_effect(outcome: Outcome, is_reason: bool) -> None:
    clients = Clients()
    clients.do("B write x pear", outcome=outcome)
    assert (clients.do("A write x apple", outcome="fail") is None) == is_reason


@pytest.mark.parametrize(("proposer", "is_reason"), [("B", True), ("A", False)])
def test_an_earlier_proposal_is_a_reason_if_it_is_from_another_client(proposer: str, is_reason: bool) -> None:
    clients = Clients("agreement")
    clients.do(f"{proposer} propose x pear", "pear")
    assert (clients.do("A propose x apple", outcome="fail") is None) == is_reason


# Linearizability


def test_a_read_returns_the_last_write_of_its_key() -> None:
    clients = after("B read x", "A write x apple", "A write x pear", "A write y plum")
    assert clients.do("B read x", "pear") is None


@pytest.mark.parametrize("result", [None, "apple"])
def test_a_stale_read_names_the_write_that_it_missed(result: str | None) -> None:
    clients = after("A write x apple" if result else "A read x", "C write x pear")
    assert clients.do("B read x", result) == problem(
        "read.stale", 3, proof=2, client="B", key="x", value=str(result), other="C", other_value="pear"
    )


def test_convergence_allows_stale_reads() -> None:
    assert after("A write x apple", goal="convergence").do("B read x", None) is None


def test_a_read_without_a_result_says_nothing() -> None:
    clients = after("A write x apple")
    assert clients.do("B read x", outcome="fail") is None
    assert clients.do("B read x", "pear", outcome="unknown") is None
    clients.begin("C read x")
    assert clients.do("A read x", "apple") is None


def test_an_unknown_write_can_take_effect_late_but_then_it_stays() -> None:
    clients = after()
    clients.do("A write x apple", outcome="unknown")
    assert clients.do("B read x", None) is None
    assert clients.do("B read x", "apple") is None
    assert clients.do("C read x", None) == problem(
        "read.went_back", 4, proof=3, client="C", key="x", value="None", other="B", other_value="apple"
    )


def test_a_write_in_progress_is_not_to_blame_if_a_read_goes_back() -> None:
    clients = after()
    clients.begin("A write x apple")
    clients.do("B read x", "apple")
    assert clients.do("C read x", None).operation == 3


def test_a_write_that_ends_as_unknown_proves_nothing() -> None:
    clients = after()
    clients.begin("A write x apple")
    clients.do("B read x", "apple")
    clients.end("A", outcome="unknown")
    assert clients.do("C read x", None).proof == 2


def test_a_write_that_ends_during_a_read_proves_nothing() -> None:
    clients = after()
    clients.begin("A write x apple")
    clients.do("B read x", "apple")
    clients.begin("C read x")
    clients.end("A")
    assert clients.end("C", None).proof == 2


def test_a_read_cannot_invent_a_value() -> None:
    assert after("A write x apple").do("B read x", "fig") == problem(
        "read.unwritten", 2, client="B", key="x", value="fig"
    )


def test_a_read_cannot_return_a_failed_write() -> None:
    clients = after()
    clients.do("A write x apple", outcome="fail")
    assert clients.do("B read x", None) is None
    assert clients.do("B read x", "apple") == problem("read.failed", 3, client="B", key="x", value="apple")


def test_a_write_that_fails_after_it_was_read_puts_the_blame_on_that_read() -> None:
    clients = after()
    clients.begin("A write x apple")
    assert clients.do("B read x", "apple") is None
    clients.do("C write x pear")
    assert clients.do("C read x", "pear") is None
    assert clients.end("A", outcome="fail") == problem("read.failed", 2, client="B", key="x", value="apple")


def test_a_later_write_of_the_same_value_does_not_explain_a_read() -> None:
    clients = after("C read x")
    clients.do("D write x pear", outcome="unknown")
    clients.begin("A write x apple")
    clients.do("B read x", "apple")
    clients.do("C write x apple")
    assert clients.end("A", outcome="fail") == problem("read.no_order", 4, client="B", key="x", value="apple")


def test_a_write_of_the_value_that_was_read_is_not_what_the_read_missed() -> None:
    clients = after()
    clients.begin("A write x apple")
    clients.do("B read x", "apple")
    clients.do("C write x pear")
    clients.end("A")
    assert clients.do("B read x", "apple").proof == 3


def test_the_proof_is_from_the_witness_even_if_another_operation_ended_later() -> None:
    clients = after("A write x apple", "A write x pear")
    clients.do("C read x", "pear")
    assert clients.do("B read x", "apple").proof == 2


def test_a_history_that_is_too_large_to_search_has_no_verdict(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("engine.checks.linearizability.search.BYTES_MAX", 0)
    # Only a value that is written twice needs a search.
    clients = after("A write x quince", "B write x quince", "A write x pear")
    with pytest.raises(Undecided):
        clients.do("C read x", "quince")


# Agreement


def test_clients_can_agree_on_any_proposal() -> None:
    assert Clients("agreement").do("A propose x apple", "apple") is None
    clients = Clients("agreement")
    clients.begin("A propose x apple")
    assert clients.do("B propose x pear", "apple") is None
    assert clients.end("A", "apple") is None
    assert clients.do("C propose x plum", None) is None


def test_a_decision_must_have_been_proposed_for_its_key() -> None:
    clients = Clients("agreement")
    clients.do("A propose y fig", "fig")
    assert clients.do("B propose x pear", "fig") == problem("problem.not_proposed", 2, client="B", value="fig")


def test_a_second_decision_names_the_first() -> None:
    clients = Clients("agreement")
    clients.do("A propose x apple", "apple")
    assert clients.do("B propose x pear", "pear") == problem(
        "problem.two_decisions", 2, proof=1, client="B", value="pear", other="A", other_value="apple"
    )


# Convergence


def diverged(value: str, other_value: str, missing: str, peer: str = "n2", key: str = "") -> LabProblem:
    facts: dict[str, Any] = {"node": "n1", "value": value, "peer": peer, "other_value": other_value, "key": key}
    return LabProblem("exercise.problem.diverged", facts, line=0, missing=missing)


def outdated(value: str, client: str, missing: str) -> LabProblem:
    return LabProblem(
        "exercise.problem.outdated", {"value": value, "other": client, "other_value": missing}, missing=missing
    )


def test_written_values_are_found_anywhere_in_the_data_and_listed_once() -> None:
    data = {"siblings": [(1, "pear"), (2, "apple")]}
    assert values_in(data, ["apple", None, "fig", "pear", "apple"]) == ["apple", "pear"]


def test_the_order_of_a_dict_does_not_keep_disks_apart() -> None:
    assert after("A write x apple").disks({"value": "apple", "at": 1}, {"at": 1, "value": "apple"}) is None


def test_different_disks_show_their_values_and_the_last_write_that_only_one_has() -> None:
    clients = after("A write x apple", "B write x pear", "C write x plum")
    assert clients.disks((1, "apple"), (1, "apple"), None) == diverged("apple", "None", "apple", peer="n3")
    assert clients.disks(None, (1, "apple")) == diverged("None", "apple", "apple")
    assert clients.disks({"apple", "plum"}, {"pear", "plum"}) == diverged("apple, plum", "pear, plum", "pear")


def test_different_disks_with_the_same_values_show_their_whole_entries() -> None:
    assert after("A write x apple").disks((1, "apple"), (2, "apple")) == diverged("(1, 'apple')", "(2, 'apple')", "")


def test_each_key_is_judged_and_is_named_if_there_are_several() -> None:
    history = after("A write x apple", "A write y pear").history
    complete = {"x": "apple", "y": "pear"}
    assert judge_disks(history, {"n1": complete, "n2": complete | {"clock": 7}}) is None
    assert judge_disks(history, {"n1": complete, "n2": {"x": "apple"}}) == diverged("pear", "None", "pear", key="y")


def test_a_disk_must_be_data() -> None:
    with pytest.raises(Mistake):
        after("A write x apple").disks(object())


def test_any_concurrent_write_can_win_but_one_has_to() -> None:
    clients = after("A write x apple", "B write x pear", "C write x plum")
    assert clients.disks("apple") is None
    assert clients.disks("plum") is None
    assert clients.disks((0, None)) == outdated("(0, None)", "C", "plum")


def test_a_write_supersedes_the_earlier_ones_of_its_client() -> None:
    clients = after("A write x apple", "A write x pear")
    assert clients.disks((2, "pear")) is None
    assert clients.disks((1, "apple")) == outdated("apple", "A", "pear")


def test_a_write_supersedes_what_all_nodes_had_when_it_began() -> None:
    clients = after("A write x apple")
    clients.begin("B write x pear").replaces = ("apple",)
    clients.end("B")
    clients.do("C write x plum")
    assert clients.disks("apple") == outdated("apple", "C", "plum")


def test_an_unknown_write_may_win_but_supersedes_nothing_and_may_be_lost() -> None:
    clients = after("A write x apple")
    clients.do("A write x pear", outcome="unknown")
    assert clients.disks("apple") is None
    assert clients.disks("pear") is None
    assert clients.disks(None) == outdated("None", "A", "apple")


def test_a_failed_write_cannot_win() -> None:
    clients = after()
    clients.do("B write x pear", outcome="fail")
    assert clients.disks(None) is None
    clients.do("A write x apple")
    assert clients.disks("pear") == outdated("'pear'", "A", "apple")


@pytest.mark.parametrize("collection", [set, frozenset, list])
def test_siblings_must_include_all_concurrent_writes(collection: type) -> None:
    clients = after("A write x apple", "B write x pear", "C write x plum")
    assert clients.disks(collection(["apple", "pear", "plum"])) is None
    assert clients.disks(collection([(1, "apple"), (1, "plum")])) == outdated("apple, plum", "B", "pear")


@pytest.mark.parametrize("entry", [["apple"], ("apple", "plum"), [2, "apple", "plum"]], ids=str)
def test_a_single_value_a_tuple_or_a_list_with_a_version_is_not_taken_for_siblings(entry: object) -> None:
    assert after("A write x apple", "B write x pear", "C write x plum").disks(entry) is None
