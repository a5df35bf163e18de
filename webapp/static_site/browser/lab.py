"""Answer the lab's page from Python. This runs the learner's code, so only the lab's isolated worker may import it."""

from collections.abc import Callable

import msgspec
from msgspec import Struct

from engine.lab.findings import Findings, Rubric, investigate, outcome_of
from engine.lab.program import Mistake, Program
from engine.lab.recording import Move, Recording, record_live
from engine.lab.replay import problem_of


class CheckRequest(Struct, tag="check"):
    source: str
    exercise: Rubric


class RunRequest(Struct, tag="run"):
    source: str
    exercise: Rubric
    moves: list[Move]


def answer(request: str, progress: Callable[[str], None]) -> str:
    """Answer a request in JSON with a Report (static/js/lab/answers.js). ``progress`` gets the unfinished ones."""
    asked = msgspec.json.decode(request, type=CheckRequest | RunRequest)
    try:
        program = Program(asked.source)
        if isinstance(asked, RunRequest):
            return _report(Findings(), recording=record_live(program, asked.exercise.checks, asked.moves))
        findings = investigate(
            program, asked.exercise, lambda results, states: progress(_report(Findings(results=(*results,)), states))
        )
        return _report(findings, recording=findings.record(program))
    except Mistake as mistake:
        return _report(Findings(problem=problem_of(mistake)))


def _report(findings: Findings, states: int = 0, recording: Recording | None = None) -> str:
    report = msgspec.structs.asdict(findings) | {
        "results": [{"word": result.word, "outcome": outcome_of(result)} for result in findings.results],
        "line": findings.problem.line if findings.problem else 0,
        "states": states,
        "recording": recording,
    }
    return msgspec.json.encode(report).decode()
