"""Answer the lab's page from Python. This runs untrusted code, so only the lab's isolated worker may import it."""

from collections.abc import Callable

import msgspec
from msgspec import Struct

from engine.lab.explain.recording import TimedCommand, record_live
from engine.lab.findings import Findings, bounds_of, investigate, outcome_of
from engine.lab.runtime.data import Mistake
from engine.lab.runtime.exercise import LongRuns, Rubric
from engine.lab.runtime.goals import problem_of
from engine.lab.runtime.program import Program
from webapp.lab.exercises import read_exercise


class DescribeRequest(Struct, tag="describe"):
    file: str


class CheckRequest(Struct, tag="check"):
    source: str
    file: str


class RunRequest(Struct, tag="run"):
    source: str
    file: str
    moves: list[TimedCommand]


def answer(request_json: str, progress: Callable[[str], None]) -> str:
    """Answer a request in JSON (static/js/lab/answers.js). ``progress`` gets the unfinished reports of a check."""
    request = msgspec.json.decode(request_json, type=DescribeRequest | CheckRequest | RunRequest)
    if isinstance(request, DescribeRequest):
        return _description(request.file)
    if isinstance(request, CheckRequest):
        return _report(
            investigate(request.source, request.file, lambda findings, percent: progress(_report(findings, percent)))
        )
    try:
        return _report(Findings(recording=record_live(Program(request.source), Rubric(request.file), request.moves)))
    except Mistake as mistake:
        return _report(Findings(problem=problem_of(mistake)))


def _description(file: str) -> str:
    texts = dict.fromkeys(("title", "text", "start", "solution", "error"), "")
    try:
        exercise = read_exercise(file)
        texts |= {name: getattr(exercise, name, "") for name in texts}
    except ValueError as error:
        texts["error"] = str(error)
    return msgspec.json.encode(texts).decode()


def _report(findings: Findings, percent: int = 100) -> str:
    report = {name: getattr(findings, name) for name in ("problem", "costs", "best", "charts", "recording")} | {
        "checks": [{"name": check.name, "is_long": isinstance(check, LongRuns)} for check in findings.checks],
        "results": [
            {"word": result.word, "outcome": outcome_of(result), "bounds": [*bounds_of(result.check)]}
            for result in findings.results
        ],
        "percent": percent,
        "line": findings.problem.line if findings.problem else 0,
        "hints": [findings.hint, *findings.more_hints] if findings.hint else [],
    }
    return msgspec.json.encode(report).decode()
