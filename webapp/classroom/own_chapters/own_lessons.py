"""A teacher's own lessons. Their files are in the items of a chapter, and so in the log of its class.

Anyone can send such files. The server's own process only parses them after ``CheckLesson`` has found no problem.
"""

import re
import threading
from collections.abc import Iterator
from hashlib import sha256
from pathlib import Path

from msgspec import Struct, json, structs

from webapp.classroom.model.memory import size_of
from webapp.classroom.own_chapters.pictures import ReadPicture, text_with_pictures
from webapp.lessons.checking import check
from webapp.lessons.experiment import BrokenLesson, LessonProblem
from webapp.lessons.lesson import Lesson, LessonFiles
from webapp.server.jobs import Emit, Job
from webapp.server.locks import LocksByKey

# In bytes of JSON. YAML's aliases can make an experiment much larger than its file.
EXPERIMENT_MAX = 100_000
ELEMENTS_MAX = 2_000
PROBLEMS_MAX = 100
# In characters. A problem's reason can quote the teacher's file.
REASON_MAX = 1_000

# For all parsed lessons together. One like those of the course takes about 100 kB.
PARSED_BYTES_MAX = 5_000_000
# What lxml needs for a tag with the texts around it, or for an attribute.
_NODE_BYTES = 400

_SLUG = re.compile(r"own-((?:[2-7][0-9a-f])+)-[0-9a-f]{16}")


def slug_in(class_id: str, chapter_id: str, key: str) -> str:
    """Return the slug for an item. It names the class, so that any worker can find the lesson."""
    item_hash = sha256(f"{chapter_id}/{key}".encode()).hexdigest()[:16]
    return f"own-{class_id.encode().hex()}-{item_hash}"


def class_of(slug: str) -> str | None:
    """Return the ID of the class that a slug names, if it names one."""
    match = _SLUG.fullmatch(slug)
    return bytes.fromhex(match[1]).decode() if match else None


def parsed(slug: str, files: LessonFiles) -> Lesson:
    """Return the lesson in these files. Raises BrokenLesson."""
    return Lesson(Path(f"00-{slug}"), files)


class ParsedLessons:
    """The lessons that were used last. They hold no runs, because the server's own process never runs them."""

    def __init__(self) -> None:
        # Each with its size in bytes, the most recently used last.
        self._lessons: dict[tuple[str, LessonFiles], tuple[Lesson, int]] = {}
        self._lock = threading.Lock()
        self._parsing = LocksByKey()

    def get(self, slug: str, files: LessonFiles, read_picture: ReadPicture) -> Lesson:
        """Return the lesson in the files of a saved item. Raises BrokenLesson."""
        key = slug, files
        if key not in self._lessons:
            html = text_with_pictures(files.html, read_picture)
            # Parsing may be interrupted, and a whole class asks at the same time.
            with self._parsing[key]:
                if key not in self._lessons:
                    return self._keep(key, *_parsed_with_size(slug, files, html))
        return self._keep(key, *self._lessons[key])

    def _keep(self, key: tuple[str, LessonFiles], lesson: Lesson, size: int) -> Lesson:
        with self._lock:
            self._lessons.pop(key, None)
            self._lessons[key] = lesson, size
            while sum(size for _, size in self._lessons.values()) > PARSED_BYTES_MAX:
                del self._lessons[next(iter(self._lessons))]
        return lesson


def _parsed_with_size(slug: str, files: LessonFiles, html: str) -> tuple[Lesson, int]:
    lesson = parsed(slug, structs.replace(files, html=html))
    nodes = sum(1 + len(element.attrib) for element in lesson.prose.elements())
    # The parser's buffers grow by doubling.
    tree_bytes = 2 * len(html.encode()) + _NODE_BYTES * nodes
    return lesson, tree_bytes + size_of((files, lesson.experiment, lesson.title, lesson.prose.claim))


class UsableLesson(Struct, frozen=True):
    """What a chapter needs to know about a teacher's own lesson."""

    title: str
    has_puzzle: bool


class CheckedLesson(Struct, frozen=True):
    """A lesson's ``problems``, with warnings last. Unless all are warnings, there's no ``lesson``."""

    problems: list[LessonProblem]
    lesson: UsableLesson | None


class CheckLesson(Job, frozen=True):
    """Check a teacher's own lesson."""

    files: LessonFiles

    def run(self, emit: Emit) -> CheckedLesson:
        summary = None
        try:
            # As long as a real slug, because it counts toward the size of a scenario.
            lesson = Lesson(Path(f"00-{slug_in('x' * 12, '', '')}"), self.files)
            problems = [*_excesses(lesson)] or check(lesson, is_quick=True).problems
        except BrokenLesson as broken:
            problems = [*broken.problems]
        if all(problem.is_warning for problem in problems):
            summary = UsableLesson(lesson.title, lesson.experiment.is_graded)
        errors_first = sorted(problems, key=lambda problem: problem.is_warning)
        shortened = [
            structs.replace(problem, file=Path(problem.file).suffix, reason=problem.reason[:REASON_MAX])
            for problem in errors_first[:PROBLEMS_MAX]
        ]
        return CheckedLesson(shortened, summary)


def _excesses(lesson: Lesson) -> Iterator[LessonProblem]:
    """Yield what would keep the server's own process busy whenever it shows the lesson."""
    prose = lesson.prose
    experiment = lesson.experiment
    if len(json.encode(experiment)) > EXPERIMENT_MAX:
        yield lesson.yaml.problem("$", f"the experiment is too large. The limit is {EXPERIMENT_MAX} bytes as JSON")
    if sum(1 for _ in prose.elements()) > ELEMENTS_MAX:
        yield prose.problem(prose.root, f"the text has too many tags. The limit is {ELEMENTS_MAX}")
    numbers = {number.id: number for step in experiment.steps for number in step.numbers}
    for mark in prose.elements("q-run"):
        number = numbers.get(mark.get("of"))
        expected = None
        if number is not None:
            expected = number.expected_in_comparison if mark.get("side") else number.expected
        if not isinstance(expected, float | str):
            yield prose.problem(
                mark, "in a chapter, <q-run> needs a number with its expected value: `is` or `comparison`"
            )
