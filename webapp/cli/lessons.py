"""``quorumscope lessons``: create a lesson, and check it."""

import shutil
import sys
from pathlib import Path

import click
import msgspec

from webapp.cli.console import fail, json_option, warn
from webapp.cli.status import Status, overall, status_help
from webapp.lessons import checking
from webapp.lessons.experiment import BrokenLesson, LessonProblem
from webapp.lessons.lesson import SHIPPED, Lesson, lesson_files, number_and_slug

_FOLDER = click.Path(file_okay=False, path_type=Path)


@click.group()
def lessons() -> None:
    """Create and check your own lessons. See /docs/guides/lessons/."""


@lessons.command()
@click.argument("name", metavar="NN-SLUG")
@click.option("--folder", type=_FOLDER, default=Path(), help="The folder for its two files. [default: the current one]")
def new(name: str, folder: Path) -> None:
    """Create a small lesson to start from.

    It's complete, so you can change it step by step. NN is its place among your site's lessons, and SLUG is its name
    in links, as in 22-my-lesson.
    """
    try:
        number_and_slug(name)
    except BrokenLesson as broken:
        fail(f"{name!r}: {broken.problems[0].reason}")
    try:
        folder.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        fail(f"cannot create {folder}: {error.strerror}")
    files = [folder / f"{name}.{suffix}" for suffix in ("html", "yaml")]
    for path in files:
        if path.exists():
            fail(f"{path} already exists")
    for path in files:
        shutil.copyfile(SHIPPED / f"skeleton{path.suffix}", path)
    click.echo(f"Wrote {' and '.join(map(str, files))}. Next: quorumscope lessons check {folder / name}.html")


@lessons.command(epilog=status_help(ok="all lessons are right, apart from warnings", violated="a lesson has a mistake"))
@click.argument("paths", metavar="[FILE|FOLDER]...", nargs=-1, type=click.Path(exists=True, path_type=Path))
@click.option("--write-hints", is_flag=True, help="Save each lesson's hints next to it, as NN-slug.hints.json.")
@json_option
def check(paths: tuple[Path, ...], write_hints: bool, as_json: bool) -> None:
    """Check lessons for mistakes. Their scripts, and all allowed moves, must give the results that the text claims.

    A lesson has two files, NN-slug.html and NN-slug.yaml. Name one of them, or a folder to check all lessons in it.
    Without arguments, this checks the built-in lessons.

    Each problem is printed with its file and line.
    """
    files: list[Path] = []
    statuses: set[Status] = set()
    for path in paths or (SHIPPED,):
        found = lesson_files(path) if path.is_dir() else [path]
        if not found:
            warn(f"no lessons found in {path}. A lesson has two files, NN-slug.html and NN-slug.yaml.")
            statuses.add(Status.BAD_INPUT)
        files += found
    problems: list[LessonProblem] = []
    for file in files:
        try:
            lesson = Lesson(file)
        except BrokenLesson as broken:
            problems += broken.problems
            statuses.add(Status.BAD_INPUT)
            continue
        report = checking.check(lesson)
        is_ok = all(problem.is_warning for problem in report.problems)
        if write_hints and is_ok and lesson.hints_file:
            lesson.hints_file.write_bytes(msgspec.json.encode(report.hints) + b"\n")
        mistakes = [*report.problems, *checking.hint_problems(lesson, report)]
        if not all(mistake.is_warning for mistake in mistakes):
            statuses.add(Status.VIOLATED)
        problems += mistakes
        if is_ok and not as_json:
            counts = f"Goals: {len(lesson.experiment.goals)}, numbers: {len(lesson.experiment.measures)}"
            if report.moves:
                counts += f", moves: {report.moves}, endings: {report.endings}"
            click.echo(f"{file.stem}: OK. {counts}, digest: {lesson.run.digest}")
    if as_json:
        for problem in problems:
            click.echo(msgspec.json.encode(problem))
    elif problems:
        click.echo("\n".join(map(str, problems)), err=True)
    sys.exit(overall(statuses))
