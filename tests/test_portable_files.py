"""Files mean the same on every system: their names, their encoding, and their line ends."""

import ast
import io
import json
import re
import subprocess
from collections import Counter
from collections.abc import Callable
from pathlib import Path

import pytest

import quorumscope.lab
from tests.support import ROOT
from tests.support.lab_protocols import solution
from tests.support.project import project_files
from tests.support.protocol_files import CHAIN
from tests.support.server import CONSOLE
from webapp.i18n.translations import read_all
from webapp.lessons.lesson import SHIPPED, Lesson
from webapp.lessons.maps import saved_hints
from webapp.settings import read_settings
from webapp.store.log_file import LogFileError, read_log

NOT_ON_WINDOWS = re.compile(r'[<>:"\\|?*\x00-\x1f]|[. ]$|^(con|prn|aux|nul|com\d|lpt\d)(\.|$)', re.I)


def test_every_file_can_be_checked_out_on_windows_and_macos() -> None:
    paths = {path for file in project_files() for path in (file, *file.parents)}
    assert [path for path in paths if NOT_ON_WINDOWS.search(path.name) or (ROOT / path).is_symlink()] == []
    assert [path for path, count in Counter(str(path).casefold() for path in paths).items() if count > 1] == []


def text_options(call: ast.Call) -> set[str]:
    """Return the options that a call needs, because their defaults depend on the system."""
    owner, _, name = ast.unparse(call.func).rpartition(".")
    if name == "write_text":
        return {"encoding", "newline"}
    if name == "read_text" and owner and not call.args:
        return {"encoding"}
    if name in ("run", "Popen", "check_output", "node", "npm"):
        return {"encoding" for keyword in call.keywords if keyword.arg == "text"}
    if name not in ("open", "fdopen") or owner == "tarfile":
        return set()

    mode = re.search(r"'([rwxa][bt+]*)'", ast.unparse(call))
    is_file = mode or owner == "" or name == "fdopen" or not call.args
    if not is_file or (mode and "b" in mode[1]):
        return set()
    return {"encoding", "newline"} if mode and mode[1] != "r" else {"encoding"}


def left_to_the_system(call: ast.Call) -> set[str]:
    return text_options(call) - {keyword.arg for keyword in call.keywords}


@pytest.mark.parametrize(
    ("code", "missing"),
    [
        ("path.read_text()", {"encoding"}),
        ("path.write_text(text, encoding='utf-8')", {"newline"}),
        ("path.open()", {"encoding"}),
        ("open(name, mode='w')", {"encoding", "newline"}),
        ("subprocess.run(command, text=True)", {"encoding"}),
        ("path.open('rb')", set()),
        ("webbrowser.open(address)", set()),
    ],
)
def test_calls_that_depend_on_the_system_are_recognized(code: str, missing: set[str]) -> None:
    assert left_to_the_system(ast.parse(code, mode="eval").body) == missing


@pytest.mark.slow
def test_no_code_leaves_an_encoding_or_line_ends_to_the_system() -> None:
    """Ruff has such a rule, but it only finds paths whose type it can tell."""
    files = [file for file in project_files() if file.suffix == ".py" and file.parts[0] != "tests"]
    found = [
        f"{file}:{node.lineno}: {missing}"
        for file in files
        for node in ast.walk(ast.parse((ROOT / file).read_bytes()))
        if isinstance(node, ast.Call) and (missing := left_to_the_system(node))
    ]
    assert found == []


@pytest.fixture
def save(tmp_path: Path) -> Callable[[str, str], Path]:
    """Save a text like an editor on Windows: with a byte order mark, and with CRLF."""

    def save(name: str, text: str) -> Path:
        file = tmp_path / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text, encoding="utf-8-sig", newline="\r\n")
        return file

    return save


def test_a_lesson_from_windows_is_the_same_and_keeps_its_hints(save: Callable) -> None:
    original = Lesson(SHIPPED / "11-one-leader.html")
    for file in SHIPPED.glob("11-one-leader.*"):
        copy = save(file.name, file.read_text())
    lesson = Lesson(copy.with_name("11-one-leader.html"))
    assert not lesson.prose.problems
    assert [*lesson.prose.root.itertext()] == [*original.prose.root.itertext()]
    assert saved_hints(lesson) == saved_hints(original) is not None


def test_settings_from_windows(save: Callable) -> None:
    file = save("settings.env", "PORT=81\nQUORUMSCOPE_DATA='Zoë, 王'\n")
    settings = read_settings({"QUORUMSCOPE_SETTINGS": str(file)})
    assert (settings.port, settings.data_dir.name) == (81, "Zoë, 王")


def test_a_translation_from_windows(save: Callable, tmp_path: Path) -> None:
    save("de/LC_MESSAGES/messages.po", 'msgctxt "app.name"\nmsgid "Quorumscope"\nmsgstr "Quörum"\n')
    (german,) = read_all(tmp_path)
    assert german.language.words["app.name"] == "Quörum"


@pytest.mark.parametrize(
    "text",
    [
        '{"id": 1, "ops": [{"client": 0, "op": "w", "value": "é", "start": 0, "end": 5}]}\n' * 2,
        '{:process 0, :type :invoke, :f :write, :value "é"}\n{:process 0, :type :ok, :f :write, :value "é"}\n',
        (ROOT / "tests/stability/version_2.0.0/room.jsonl").read_text(),
    ],
    ids=["json", "edn", "log"],
)
def test_a_history_from_windows_is_the_same(save: Callable, text: str) -> None:
    file = save("history", text)
    histories = quorumscope.read_histories(file)
    file.write_bytes(text.encode())
    assert [history.operations for history in histories] == [
        history.operations for history in quorumscope.read_histories(file)
    ]


def test_a_log_with_blank_lines_sorted_keys_and_indents_is_the_same(save: Callable) -> None:
    original = ROOT / "tests/stability/version_2.0.0/room.jsonl"
    values = [json.loads(line) for line in original.read_text().splitlines()]
    file = save("log", "".join(f"\n{json.dumps(value, sort_keys=True, indent=2)}\n\n" for value in values))
    ((history,), (expected,)) = map(quorumscope.read_histories, (file, original))
    assert history.operations == expected.operations != []
    # A stored log has one line for each entry.
    _, entries = read_log(io.BytesIO(file.read_bytes()), "log")
    assert not any("\n" in entry.command for entry in entries)
    with pytest.raises(LogFileError, match="line 1: not text in UTF-8"):
        read_log(io.BytesIO(original.read_text().encode("utf-16")), "log")


@pytest.mark.slow
def test_a_lab_file_and_a_protocol_from_windows(save: Callable) -> None:
    assert quorumscope.lab.check(save("mine.py", f"# Exercise: one-node\n# ✓\n{solution('one-node')}"))
    subprocess.run([CONSOLE, "run", "five-nodes", "--protocol", save("chain.py", CHAIN.read_text())], check=True)
