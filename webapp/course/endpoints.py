"""The endpoints of the chapters' checks. A question's right choice comes only in a second request."""

from typing import Annotated

from msgspec import Meta

from engine.model.outcomes import Refused
from engine.worksheets.worksheet import TapsText, WorksheetView, work
from webapp.content.worksheets import problems_of
from webapp.course.decisions import Decision
from webapp.course.on_call import WorkTicket
from webapp.course.predictions import Prediction
from webapp.course.question_kinds import KINDS, draw
from webapp.lessons.question import QuestionCard, RightAnswer
from webapp.rooms.registry import Rooms
from webapp.server.endpoints import ApiCall, Arguments, Cost, Endpoints, JobStream, costs, parse_json

TICKET_BYTES_MAX = 100_000

endpoints = Endpoints()


class QuestionArguments(Arguments, frozen=True):
    """URL parameters for a question. The same kind and seed always give the same one."""

    kind: Annotated[str, Meta(max_length=40)]
    seed: Annotated[int, Meta(ge=0, lt=2**32)]


def _requested_question(call: ApiCall, query: QuestionArguments) -> Prediction | Decision:
    if query.kind not in KINDS:
        raise Refused("invalid", "kind", reason=f"one of {', '.join(KINDS)} is expected")
    return draw(query.kind, query.seed, call.parts[Rooms].yield_control)


@endpoints.route("GET", "/question", QuestionArguments)
@costs(Cost.LONG)
def question(call: ApiCall, query: QuestionArguments) -> QuestionCard:
    """Return a question without its answer."""
    return _requested_question(call, query).card


@endpoints.route("GET", "/question/answer", QuestionArguments)
@costs(Cost.LONG)
def answer(call: ApiCall, query: QuestionArguments) -> RightAnswer:
    """Return a question's answer, and the run that shows it."""
    return _requested_question(call, query).answer


class WorksheetArguments(Arguments, frozen=True):
    """URL parameters for a worksheet: one of a lesson, or a kind of question and its ``seed``.

    To make a tap, add a dot and its name to the last answer's ``taps``. With ``is_check``, a wrong tap ends it.
    """

    name: Annotated[str, Meta(max_length=40)]
    seed: Annotated[int, Meta(ge=0, lt=2**32)] = 0
    taps: TapsText = ""
    is_check: bool = False


@endpoints.route("GET", "/worksheet", WorksheetArguments)
@costs(Cost.LONG)
def worksheet(_call: ApiCall, query: WorksheetArguments) -> WorksheetView:
    """Judge the taps in a worksheet, and return what it shows after the last one."""
    return work(problems_of(query.name, query.seed), query.taps, is_check=query.is_check)


@endpoints.route("POST", "/ticket")
def ticket(call: ApiCall, _query: Arguments) -> JobStream[WorkTicket]:
    """Replay a learner's lines in a ticket."""
    too_long = Refused("invalid", reason=f"Expected at most {TICKET_BYTES_MAX} bytes")
    job = parse_json(call.body(TICKET_BYTES_MAX, too_long), WorkTicket)
    return JobStream(lambda: job, is_short=True)
