"""The teacher's page of a lesson, and its requests.

The page has only what learners can read anyway. Notes and right answers need a teacher's access token.
"""

from msgspec import Struct, structs

from engine.model.outcomes import Refused
from engine.model.units import Us
from engine.worksheets.worksheet import solution
from webapp.classroom.own_chapters.own_lessons import class_of
from webapp.classroom.views import allowed, class_page, keep_private, refused
from webapp.content.worksheets import WORKSHEETS
from webapp.lessons.experiment import Kind, LessonStep
from webapp.lessons.lesson import Lesson, Library, begins_us
from webapp.lessons.rendering import render_notes
from webapp.lessons.views import lesson_boot
from webapp.runs.jobs import StreamHistory
from webapp.server.endpoints import JobStream
from webapp.server.feature import Feature, JobResponse
from webapp.server.http.responses import JsonResponse
from webapp.server.site import site

# About how long a step takes in class. The other kinds take one minute.
MINUTES: dict[Kind, int] = {"predict": 2, "goal": 2, "example": 2, "by_hand": 3, "puzzle": 3}


class StepNotes(Struct, frozen=True):
    """What only a teacher gets of a step.

    Attributes:
        notes: Paragraphs of HTML, or "".
        right: The ID of a prediction's right choice.
        taps: The solution of its worksheet, or "".
        still_us: The moment of the scripted run that stands for the step.
    """

    notes: str
    right: str | None
    taps: str
    minutes: int
    still_us: Us


class LessonNotes(Struct, frozen=True):
    """The steps of a lesson, by their IDs."""

    steps: dict[str, StepNotes]


feature = Feature("preparation")
feature.after_request(keep_private)
feature.register_error_handler(Refused, refused)


@feature.get("/classes/<class_id>/lessons/<slug>/runs/<step>")
def run(class_id: str, slug: str, step: str) -> JobResponse[StreamHistory]:
    """Stream the changes that a lesson's scripts make, up to the end of a step. A puzzle has its own run."""
    allowed(class_id, "manage")
    lesson = _lesson_in(class_id, slug)
    part, place = lesson.experiment.part_of(step)
    start = structs.replace(lesson.opening(step, show=True), clock_us=begins_us(part, place + 1), stops=())
    return JobResponse.of(JobStream(lambda: StreamHistory(*start.log())))


@feature.get("/teach/<class_id>/lessons/<slug>")
def lesson(class_id: str, slug: str) -> str:
    """Show all steps of a lesson on one page. Raises Refused("unknown_lesson")."""
    values = lesson_boot(_lesson_in(class_id, slug))
    return class_page("preparation/lesson", class_id, values.pop("boot"), **values)


@feature.get("/classes/<class_id>/lessons/<slug>")
def notes(class_id: str, slug: str) -> JsonResponse[LessonNotes]:
    """Return the notes and the right answers of a lesson's steps."""
    allowed(class_id, "manage")
    lesson = _lesson_in(class_id, slug)
    return JsonResponse(LessonNotes({step.id: _step_notes(lesson, step) for step in lesson.experiment.steps}))


def _lesson_in(class_id: str, slug: str) -> Lesson:
    """Return one of the site's lessons, or of this class's own. Raises Refused("unknown_lesson")."""
    # Students know the slug of their teacher's lesson, and may teach a class themselves.
    if class_of(slug) not in (None, class_id):
        raise Refused("unknown_lesson", "slug")
    return site()[Library].get(slug)


def _step_notes(lesson: Lesson, step: LessonStep) -> StepNotes:
    part, place = lesson.experiment.part_of(step.id)
    return StepNotes(
        notes=render_notes(lesson, step),
        right=step.right,
        taps=solution(WORKSHEETS[step.worksheet]) if step.worksheet else "",
        minutes=MINUTES.get(step.kind, 1),
        # The class votes on what it sees before the run continues.
        still_us=begins_us(part, place if step.kind == "predict" else place + 1),
    )
