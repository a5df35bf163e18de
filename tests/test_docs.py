"""Run the docs' examples, and check that what the docs mention exists."""

import doctest
import re
from pathlib import Path

from webapp.cli import COMMANDS

ROOT = Path(__file__).parents[1]


def test_the_python_examples_work() -> None:
    text = (ROOT / "docs" / "PYTHON.md").read_text()
    example = doctest.DocTestParser().get_doctest(text, {}, "PYTHON.md", "docs/PYTHON.md", 0)
    assert len(example.examples) > 20
    results = doctest.DocTestRunner(verbose=False).run(example)
    assert results.failed == 0


def test_the_readme_lists_every_command() -> None:
    named = set(re.findall(r"^ {4}quorumscope ([\w-]+)", (ROOT / "README.md").read_text(), re.M))
    assert named == set(COMMANDS) - {"serve"}


def test_contributing_names_files_and_functions_that_exist() -> None:
    steps = re.findall(r"^\| `(.+?)` \| `(\w+)` \|", (ROOT / "CONTRIBUTING.md").read_text(), re.M)
    assert len(steps) > 10
    for file, function in steps:
        defined = rf"^ *(?:def |async |export function )?{function}\((?:.*[:{{(])?$"
        assert re.search(defined, (ROOT / file).read_text(), re.M), f"{file} has no {function}"


def test_every_link_and_path_in_the_docs_leads_somewhere() -> None:
    for page in [ROOT / "README.md", ROOT / "CONTRIBUTING.md", *(ROOT / "docs").rglob("*.md")]:
        text = page.read_text()
        for link in re.findall(r"\]\((?!http|#)([^)#]+)", text):
            assert (page.parent / link).exists(), f"{page.name} links to {link}"
        for path in re.findall(r"`((?:engine|webapp|static|templates)/[\w./-]+)`", text):
            assert (ROOT / path).exists(), f"{page.name} mentions {path}"
