"""The table of HTTP endpoints that work both with and without a server. docs/HTTP.md describes them."""

from webapp.challenges import endpoints as challenges
from webapp.histories import endpoints as linearizability
from webapp.lessons import endpoints as quiz
from webapp.rooms import endpoints as runs
from webapp.server.endpoints import Route

ROUTES: tuple[Route, ...] = (
    Route("GET", "/r/<room>/history", runs.room_history, runs.HistoryArguments),
    Route("GET", "/scenarios/<name>/history", runs.scenario_history, runs.ScenarioArguments),
    Route("POST", "/history", runs.packed_history),
    Route("POST", "/embed-history", runs.embed_history),
    Route("POST", "/linearizability/check", linearizability.check_histories, linearizability.CheckArguments),
    Route("GET", "/r/<room>/log.jsonl", runs.log_file, runs.UntilArguments),
    Route("GET", "/r/<room>/operations.jsonl", runs.operations_file, runs.UntilArguments),
    Route("GET", "/r/<room>/inspect", runs.inspect, runs.InspectArguments),
    Route("GET", "/guarantees", runs.guarantees, runs.ClusterArguments),
    Route("GET", "/guarantees/counterexample", runs.counterexample, runs.CounterexampleArguments),
    Route("POST", "/search", runs.search),
    Route("POST", "/challenges/attack", challenges.attack),
    Route("POST", "/challenges/design", challenges.design),
    Route("GET", "/staleness", runs.staleness, runs.StalenessArguments),
    Route("GET", "/lessons/quiz/question", quiz.question, quiz.QuestionArguments),
    Route("GET", "/lessons/quiz/answer", quiz.answer, quiz.AnswerArguments),
)
