"""The quiz page, and its questions: you see the right choice only after answering."""

import pytest

from tests.support.http_client import boot, fetch
from tests.support.server import Server
from webapp.lessons.quiz import MAKERS, feedback, question_of


def test_each_visit_offers_another_quiz_to_play_next(server: Server) -> None:
    answers = [fetch(server, f"/lessons/quiz{query}") for query in ("", "?seed=5&beat=7")]
    assert {answer.headers["cache-control"] for answer in answers} == {"no-store"}
    daily, shared = (boot(answer.text)["quiz"] for answer in answers)
    assert daily["next_seed"] != shared["next_seed"]
    assert (daily["seed"], shared["seed"], shared["beat"]) == (None, 5, 7)
    assert {lesson["slug"] for lesson in daily["lessons"]} == set(MAKERS)


def test_the_right_choice_is_revealed_only_after_an_answer(server: Server) -> None:
    question = fetch(server, "/lessons/quiz/question?seed=5&number=3")
    shown = question_of(5, 3)
    assert set(question.lines[0]) == {
        "number",
        "lesson",
        "picture",
        "past",
        "then",
        "has_comparison",
        "asks",
        "choices",
    }
    assert [set(choice) for choice in question.lines[0]["choices"]] == [{"id", "sentence"}] * len(shown.choices)
    for choice in shown.choices:
        answer = fetch(server, f"/lessons/quiz/answer?seed=5&number=3&choice={choice}").lines[0]
        assert answer["right"] == (choice == shown.right)
        assert answer["correct"] == shown.right
        assert answer["why"]["code"] == shown.why.code
    last = fetch(server, "/history", answer["packed"].encode()).lines[-1]
    assert last["done"]
    assert answer["from_us"] < answer["to_us"] <= last["at_us"] == shown.start.scenario.ends_us


@pytest.mark.parametrize(
    ("path", "field"),
    [
        ("question?seed=5&number=0", "number"),
        ("question?seed=5&number=11", "number"),
        ("question?seed=-1&number=1", "seed"),
        ("question?seed=1000000001&number=1", "seed"),
        ("question?seed=99999999999&number=1", "seed"),
        ("answer?seed=5&number=1&choice=nonsense", "choice"),
        (f"answer?seed=5&number=1&choice={'x' * 100}", "choice"),
    ],
)
def test_an_invalid_parameter_is_named(server: Server, path: str, field: str) -> None:
    answer = fetch(server, f"/lessons/quiz/{path}")
    assert (answer.status, answer.error["code"], answer.error["field"]) == (400, "invalid", field)


def test_missing_and_unknown_parameters_are_refused(server: Server) -> None:
    for path in ("question?seed=5", "answer?seed=5&number=1", "question?seed=5&number=1&right=1"):
        assert fetch(server, f"/lessons/quiz/{path}").status == 400
    for path in ("?seed=x", "?seed=-1", "?beat=11", "?nonsense=1"):
        answer = fetch(server, f"/lessons/quiz{path}")
        assert answer.status == 400
        assert "<main" in answer.text


def test_exactly_one_choice_is_right() -> None:
    question = question_of(3, 1)
    assert {choice for choice in question.choices if feedback(question, choice).right} == {question.right}
