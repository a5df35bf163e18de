"""What each HTTP request returns, according to the annotations of its view, and of its job."""

import tempfile
from annotationlib import Format, get_annotations
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from types import UnionType
from typing import Any, TypeVar, Union, get_args, get_origin, get_type_hints

from flask import Flask
from msgspec import Struct

from webapp.app import create_app
from webapp.assignments.answers import GradebookReport
from webapp.challenges.rules import AttackResult, DesignResult
from webapp.guarantees.counterexamples import Demonstration
from webapp.histories.charts import CheckedText
from webapp.server.endpoints import Attachment, JobStream
from webapp.server.feature import JobResponse
from webapp.server.http.responses import JsonResponse
from webapp.server.jobs import Job
from webapp.settings import ServerSettings

# Jobs only import these when they run, so get_type_hints wouldn't find them.
_LATE_IMPORTS = {struct.__name__: struct for struct in (AttackResult, DesignResult, CheckedText, Demonstration)}

# These need optional libraries, so the application here doesn't have them.
_GRADEBOOK = ("GET /classes/<class_id>/gradebook", "POST /classes/<class_id>/gradebook")


class HttpAnswer(Struct, frozen=True):
    """The type of a response's ``value``. A stream has it as its last line, after any number of ``parts``."""

    value: Any
    is_stream: bool = False
    parts: Any = None


def http_answers() -> dict[str, HttpAnswer]:
    """Return what the site answers in JSON, by request, such as ``GET /r/<room>/ring``."""
    with tempfile.TemporaryDirectory() as data:
        app, site = create_app(ServerSettings(data_dir=Path(data)), "threading")
        with closing(site):
            answers = {request: answer_of(view) for request, view in views_of(app).items()}
    answers |= dict.fromkeys(_GRADEBOOK, HttpAnswer(GradebookReport))
    return {request: answer for request, answer in answers.items() if answer}


def views_of(app: Flask) -> dict[str, Callable[..., object]]:
    """Return the function that answers each request."""
    return {
        f"{method} {rule}": app.view_functions[rule.endpoint]
        for rule in app.url_map.iter_rules()
        for method in (rule.methods or set()) - {"HEAD", "OPTIONS"}
    }


def answer_of(view: Callable[..., object]) -> HttpAnswer | None:
    """Return the JSON that a view declares, or None if it declares none."""
    returned = get_annotations(view).get("return")
    for option in get_args(returned) if get_origin(returned) in (Union, UnionType) else (returned,):
        if get_origin(option) is JsonResponse:
            return HttpAnswer(*get_args(option))
        if get_origin(option) in (JobStream, JobResponse):
            return _stream_of(*get_args(option))
        if isinstance(option, type) and issubclass(option, Struct) and option not in (Attachment, JobStream):
            return HttpAnswer(option)
    return None


def _stream_of(job: type[Job]) -> HttpAnswer:
    hints = get_type_hints(job.run, localns=_LATE_IMPORTS, format=Format.FORWARDREF)
    (parts,), _ = get_args(hints["emit"])
    emits_nothing = isinstance(parts, TypeVar)
    return HttpAnswer(hints["return"], is_stream=True, parts=None if emits_nothing else parts)
