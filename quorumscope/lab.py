"""Write a replication protocol as in a textbook, and search for a run that breaks it. See docs/guides/lab.md."""

import os
from pathlib import Path

from engine.lab.runtime.api import Client, Failed, Message, Node, Timeout
from engine.lab.runtime.exercise import Check, Hint, LongRuns
from quorumscope._errors import explained
from webapp.lab.feedback import Report, report_on
from webapp.text_files import file_text

__all__ = ["Check", "Client", "Failed", "Hint", "LongRuns", "Message", "Node", "Report", "Timeout", "check"]


@explained('check("mine.py", exercise="majorities")')
def check(file: str | os.PathLike[str], exercise: str | int | os.PathLike[str] | None = None) -> Report:
    """Search for a run that breaks the protocol in a file. This runs the file's code in your process.

    Args:
        exercise: The name, number, or file of the exercise with the checks. By default, the file's first line names it.

    Returns:
        A report, which is true if all checks pass. So in a test, ``assert (report := check(file)), str(report)`` shows
        the run that fails.

    Raises:
        TypeError: The file isn't a path. The lab needs the code's text, so it can't check a class.
        OSError: The file can't be read.
        ValueError: There is no such exercise, or the file isn't UTF-8.
    """
    if not isinstance(file, str | os.PathLike) or "\n" in str(file):
        raise TypeError(
            f"file: Expected a path, got {type(file).__name__}. In a notebook, put the whole protocol in a cell that"
            ' begins with %%writefile mine.py, and then write lab.check("mine.py", exercise="majorities").'
        )
    name = None if exercise is None else str(exercise)
    return report_on(file_text(Path(file)), name, Path(file).parent)
