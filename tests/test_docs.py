"""Run the docs' examples, and check that what the docs mention exists."""

import doctest
import inspect
import json
import re
import subprocess
import sys
from importlib import import_module
from operator import attrgetter
from pathlib import Path

import click
import pytest

import quorumscope as qs
from tests.support import ROOT
from tests.support.protocols import own_protocols
from webapp.cli import COMMANDS, main
from webapp.i18n.catalog import ENGLISH

DOCS = ROOT / "docs"
README = (ROOT / "README.md").read_text()
PAGES = [ROOT / "README.md", ROOT / "CONTRIBUTING.md", *(ROOT / "docs").rglob("*.md")]


def test_the_docs_name_the_oldest_browsers_that_the_build_supports() -> None:
    oldest = json.loads((ROOT / "webapp" / "browsers.json").read_text())
    assert (oldest["edge"], oldest["ios"]) == (oldest["chrome"], oldest["safari"])
    sentence = "Chrome and Edge {chrome}, Firefox {firefox}, and Safari and iOS {safari}.".format_map(oldest)
    assert sentence in (DOCS / "reference" / "platforms.md").read_text()


def labels_in(markdown: str) -> set[str]:
    """Return the buttons, menu entries, and fields that a page names: its italics that start with a capital letter."""
    prose = re.sub(r"```.*?```|`[^`]*`|\*\*", "", markdown, flags=re.S)
    return {" ".join(label.split()) for label in re.findall(r"(?<!\w)\*([A-Z][^*]*)\*", prose)}


def unknown_labels(markdown: str) -> set[str]:
    """Guides leave out a label's note in parentheses, and scripts add the "…" if a dialog follows."""
    known = {" ".join(re.sub(r"( \(.*\)|…)$", "", text).split()) for text in ENGLISH.words.values()}
    return {label for label in labels_in(markdown) if label.removesuffix("…") not in known}


@pytest.mark.slow
def test_every_button_that_the_docs_name_exists() -> None:
    assert len({label for page in PAGES for label in labels_in(page.read_text())}) > 60
    assert [(page.name, label) for page in PAGES for label in unknown_labels(page.read_text())] == []


def test_a_wrong_name_of_a_button_is_found() -> None:
    guide = (DOCS / "guides" / "class.md").read_text()
    assert unknown_labels(guide.replace("*Create class*", "*Create\nclassroom*")) == {"Create classroom"}
    assert unknown_labels("**Then click *Assign for*,** not `*Code*` or a *term*.") == {"Assign for"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("page", "examples_min"), [("guides/python.md", 21), ("guides/engine-protocol.md", 10), ("start/python.md", 3)]
)
def test_the_python_examples_work(
    page: str, examples_min: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    text = (ROOT / "docs" / page).read_text()
    example = doctest.DocTestParser().get_doctest(text, {"__name__": "__main__"}, page, f"docs/{page}", 0)
    assert len(example.examples) >= examples_min
    with own_protocols():
        assert doctest.DocTestRunner(verbose=False).run(example).failed == 0


def test_the_sample_history_is_violated(tmp_path: Path) -> None:
    (sample,) = re.findall(r"```json\n(.*?)```", (DOCS / "guides/histories.md").read_text(), re.S)
    (file := tmp_path / "history.json").write_text(sample)
    assert [qs.check(history).word for history in qs.read_histories(file)] == ["violated"]


def test_examples_import_only_the_public_name() -> None:
    examples = "".join(block for page in PAGES for block in re.findall(r"```python(.*?)```", page.read_text(), re.S))
    public = {"quorumscope", "quorumscope.lab"}
    assert set(re.findall(r"^(?:>>> )?(?:from|import) ([\w.]+)", examples, re.M)) == public


def test_the_docs_list_every_command() -> None:
    named = {name for page in PAGES for name in re.findall(r"^ {4}quorumscope ([\w-]+)", page.read_text(), re.M)}
    assert named == set(COMMANDS)
    text = "".join(page.read_text() for page in PAGES)
    for name in COMMANDS:
        if isinstance(group := main.get_command(click.Context(main), name), click.Group):
            assert set(re.findall(rf"quorumscope {name} ([a-z][\w-]*)", text)) == set(group.commands)


def test_the_help_lists_every_target_and_the_docs_name_only_these() -> None:
    makefile = (ROOT / "Makefile").read_text()
    targets = set(re.findall(r"^([a-z-]+):", makefile, re.M))
    assert set(re.findall(r'@echo "make (\S+)', makefile)) == targets - {"help"}
    (benchmarks,) = map(str.split, re.findall(r"^BENCHMARKS := (.*)", makefile, re.M))
    assert all((ROOT / "tests" / "bench" / f"{name}.py").exists() for name in benchmarks)
    for page in PAGES:
        for target, name in re.findall(r"(?:`|^ {4})make ([a-z-]+)(?: NAME=(\w+))?", page.read_text(), re.M):
            assert target in {*targets, "help"} and name in (*benchmarks, ""), f"{page.name}: make {target} {name}"


@pytest.mark.release("tools")
def test_the_workflows_are_valid_and_test_the_oldest_and_the_newest_python() -> None:
    file = ROOT / ".github" / "workflows" / "tests.yml"
    command = [sys.executable, "-m", "check_jsonschema", "--builtin-schema", "vendor.github-workflows"]
    subprocess.run([*command, *file.parent.glob("*.yml")], check=True)
    versions = re.findall(r"Python :: (3\.\d+)", (ROOT / "pyproject.toml").read_text())
    assert f'python: ["{versions[0]}", "{versions[-1]}"]' in file.read_text()


def test_contributing_names_files_and_functions_that_exist() -> None:
    steps = re.findall(r"^\| `(.+?)` \| `(\w+)` \|", (ROOT / "docs" / "contribute" / "guide.md").read_text(), re.M)
    assert len(steps) > 10
    for file, function in steps:
        defined = rf"^ *(?:def |async |export function )?{function}\((?:.*[:{{(])?$"
        assert re.search(defined, (ROOT / file).read_text(), re.M), f"{file} has no {function}"


def source_of(file: str, name: str) -> str:
    """Return the code of a class, function, or method. Raises AttributeError if the file doesn't define it."""
    module = import_module(file.removesuffix(".py").replace("/", "."))
    definition = attrgetter(name)(module)
    if isinstance(definition, property):
        definition = definition.fget
    assert definition.__module__ == module.__name__, f"{file} only imports {name}"
    return inspect.getsource(definition)


def test_the_readme_leads_from_each_idea_to_its_code() -> None:
    places = re.findall(r"\| \[`(\S+)`\]\((\S+)\) \|$", README, re.M)
    sources = {name: source_of(file, name) for name, file in places}
    assert len(sources) == 7
    assert "# A write becomes OK" in sources["Tally.verdict"]
    assert "# The higher version wins" in sources["merge"]
    assert "w + r > n" in sources["QuorumTracker.overlap"]


@pytest.mark.parametrize("rule", ["A write becomes OK", "The higher version wins"])
def test_the_readme_leads_to_the_lines_of_the_example_that_decide(rule: str) -> None:
    (method,) = re.findall(rf"{rule} in\s`\w+\.(\w+)`", README, re.I)
    _, _, rest = (ROOT / "examples" / "leaderless.py").read_text().partition(f"def {method}(")
    assert f"# {rule}" in rest.partition("def ")[0]


def test_every_link_and_path_in_the_docs_leads_somewhere() -> None:
    for page in PAGES:
        text = page.read_text()
        # `make check` finds broken links between pages of the site, but not those to other files.
        for link in re.findall(r"\]\((?!http|#)([^)#]+)", text):
            target = (page.parent / link).resolve()
            assert target.exists(), f"{page.name} links to {link}"
            assert target.is_relative_to(DOCS) or not page.is_relative_to(DOCS), f"{page.name}: the site has no {link}"
        for path in re.findall(r"`((?:engine|webapp|static|templates)/[\w./-]+)`", text):
            assert (ROOT / path).exists(), f"{page.name} mentions {path}"
