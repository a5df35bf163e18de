"""What can be known about an exercise without running its file. ``engine.lab`` runs it, but no server may."""

import ast
import re
from collections.abc import Callable
from functools import cache
from textwrap import fill

from msgspec import Struct, structs

from webapp.paths import CONTENT

# A learner's file begins with this, and the name or the path of its exercise.
HEADER = "# Exercise: "
FILE_MAX = 100_000
_WIDTH = 100
_COMMENT = re.compile(r"(?<=  # ).+")


class Exercise(Struct, frozen=True):
    """An exercise's ``file``, which is Python code, and the texts in it. Its ``solution`` can be empty."""

    name: str
    title: str
    text: str
    start: str
    solution: str
    file: str

    def file_with(self, code: str) -> str:
        """Return a learner's file: the exercise's name and text, and then the code."""
        paragraphs = (self.title, *self.text.split("\n\n"))
        text = "\n#\n".join(
            fill(paragraph, _WIDTH, initial_indent="# ", subsequent_indent="# ") for paragraph in paragraphs
        )
        return f"{HEADER}{self.name}\n#\n{text}\n\n{code}"

    def translated(self, translate: Callable[[str], str]) -> Exercise:
        """Return the exercise with its title, its text, and the comments in its code in another language."""
        text = "\n\n".join(translate(" ".join(paragraph.split())) for paragraph in self.text.split("\n\n"))
        start = _COMMENT.sub(lambda comment: translate(comment[0]), self.start)
        return structs.replace(self, title=translate(self.title), text=text, start=start)


def read_exercise(file: str, name: str = "") -> Exercise:
    """Parse the text of an exercise's file. Raises ValueError, with a sentence, if it isn't one."""
    if len(file) > FILE_MAX:
        raise ValueError(f"An exercise can have at most {FILE_MAX:,} characters.")
    try:
        tree = ast.parse(file)
    except SyntaxError as error:
        advice = "If the code in START has docstrings, put it between three single quotes."
        raise ValueError(f"Python can’t read line {error.lineno or 1} of the exercise: {error.msg}. {advice}") from None
    except ValueError, RecursionError, MemoryError:
        raise ValueError("Python can’t read this exercise.") from None
    values = {}
    for statement in tree.body:
        match statement:
            case ast.Assign([ast.Name(constant)], value) | ast.AnnAssign(ast.Name(constant), _, value):
                values[constant] = value
    title, _, text = (ast.get_docstring(tree) or "").partition("\n")
    if not title or "CHECKS" not in values:
        raise ValueError("An exercise needs a docstring with its title and its text, and a list named CHECKS.")

    def code(constant: str) -> str:
        match values.get(constant, ast.Constant("")):
            case ast.Constant(str() as source):
                return source.lstrip("\n")
        raise ValueError(f"{constant} has to be a plain string, because it’s read without running the exercise.")

    fields = title, text.strip(), code("START"), code("SOLUTION"), file
    # A string in Python can have half of a surrogate pair, which JSON can't encode.
    return Exercise(name, *(field.encode(errors="replace").decode() for field in fields))


@cache
def exercises() -> dict[str, Exercise]:
    """Return the course's exercises by name, in their order. One without a START continues from the one before."""
    by_name: dict[str, Exercise] = {}
    previous_solution = ""
    for path in sorted((CONTENT / "exercises").glob("*.py")):
        exercise = read_exercise(path.read_text(encoding="utf-8"), path.stem.partition("-")[2])
        by_name[exercise.name] = structs.replace(exercise, start=exercise.start or previous_solution)
        previous_solution = exercise.solution
    return by_name


@cache
def quoted_texts() -> list[str]:
    """Return what a report can quote from the course's exercises: names of checks, hints, and failed assertions."""
    texts = ["Long runs"]
    nodes = (node for exercise in exercises().values() for node in ast.walk(ast.parse(exercise.file)))
    for node in nodes:
        match node:
            case ast.Call(ast.Name("Check"), [ast.Constant(str(text)), *_]) | ast.Assert(_, ast.Constant(str(text))):
                texts.append(text)
            case ast.Call(ast.Name("Hint"), [steps, *_]):
                texts += ast.literal_eval(steps)
    return texts
