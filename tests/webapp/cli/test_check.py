"""``quorumscope check``: its output, errors, and exit status."""

import gzip
import json
import subprocess
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from engine import ENGINE_VERSION
from tests.support.server import CONSOLE
from webapp.cli.check import check
from webapp.store.log_file import write_log
from webapp.store.log_store import Entry, RoomRow

OK = '{"id": "h1", "ops": [{"client": 0, "op": "w", "value": 7, "start": 0, "end": 5}]}\n'
VIOLATED = (
    '{"id": 2, "ops": [{"client": 0, "op": "w", "value": 7, "start": 0, "end": 5},'
    ' {"client": 1, "op": "r", "value": null, "start": 6, "end": 9}]}\n'
)
REASON = (
    "Client 1 read x and got nothing, but client 0 had already written 7. That write ended before this read started. "
    "No read has returned 7."
)
ANSWER = f"""\
h1: ok (1 operation checked)
2: violated (2 operations checked)

  {REASON}
    0 – 5  client 0  write x = 7
    6 – 9  client 1  read x: nothing
"""


def run(*arguments: str | Path) -> Result:
    return CliRunner().invoke(check, [str(argument) for argument in arguments])


@pytest.fixture
def file(tmp_path: Path) -> Path:
    return tmp_path / "histories.jsonl"


def test_a_violation_comes_with_the_operations_that_prove_it(file: Path) -> None:
    file.write_text(OK + "\n" + VIOLATED)
    result = run(file)
    assert (result.exit_code, result.stderr, result.stdout) == (0, "", ANSWER)


def test_a_read_of_a_failed_write(file: Path) -> None:
    file.write_text(VIOLATED.replace('"end": 5', '"end": 5, "type": "fail"').replace("null", "7"))
    expected = "Client 1 read x = 7, but client 0’s write of 7 had failed, so it should never have taken effect."
    table = "    0 – 5  client 0  write x = 7: failed\n    6 – 9  client 1  read x = 7\n"
    first = "2: violated (2 operations checked, including 1 failed)"
    hint = "With the initial value 7, the operations on x would be linearizable. To check that, add --initial 7"
    assert run(file).stdout == f"{first}\n  {hint}\n\n  {expected}\n{table}"


def test_large_times_count_from_the_first_operation(file: Path) -> None:
    """They're Unix times in nanoseconds."""
    history = json.loads(VIOLATED)
    for op in history["ops"]:
        op |= {name: 1_734_637_823_123_456_789 + 500_000 * op[name] for name in ("start", "end")}
    file.write_text(json.dumps(history))
    assert "    +3.000 – +4.500 ms  client 1  read x: nothing\n" in run(file).stdout


def test_json_has_the_same_content(file: Path) -> None:
    file.write_text(OK + VIOLATED)
    first, second = (json.loads(line) for line in run(file, "--json").stdout.splitlines())
    assert first == {
        "id": "h1",
        "verdict": "ok",
        "reason": "A single copy of the data could have given all of these answers.",
        "operations": 1,
        "failed": 0,
        "unanswered": 0,
        "notes": [],
        "keys": {"x": "ok"},
        "witness": [],
    }
    assert (second["verdict"], second["reason"], second["keys"]) == ("violated", REASON, {"x": "violated"})
    assert [(op["id"], op["start"], op["end"]) for op in second["witness"]] == [("ops[0]", 0, 5), ("ops[1]", 6, 9)]


def test_exit_code_reports_a_violation_for_ci(file: Path) -> None:
    file.write_text(OK)
    assert run(file, "--exit-code").exit_code == 0
    file.write_text(VIOLATED + OK)
    assert run(file, "--exit-code").exit_code == 1
    file.write_text(VIOLATED + "{\n")
    assert run(file, "--exit-code").exit_code == 2


@pytest.mark.parametrize("pack", [bytes, gzip.compress])
def test_standard_input(pack: type[bytes]) -> None:
    command = [str(CONSOLE), "check", "-"]
    done = subprocess.run(command, input=pack((OK + VIOLATED).encode()), capture_output=True, timeout=60, check=True)
    assert done.stdout.decode() == ANSWER


def test_compressed_files_are_recognized_by_content(tmp_path: Path) -> None:
    for name, data in (("h.gz", (OK + VIOLATED).encode()), ("h", gzip.compress((OK + VIOLATED).encode()))):
        (tmp_path / name).write_bytes(data)
    assert run(tmp_path / "h.gz", tmp_path / "h").stdout == ANSWER * 2


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (OK + "{\n" + VIOLATED, "line 2: This isn’t valid JSON. It may be cut off."),
        ("{\n" + OK + VIOLATED, "line 1: This isn’t valid JSON. It may be cut off."),
        (
            OK + "\n" + OK.replace("5", "-5") + VIOLATED,
            "line 3: ops[0].end is -5, before the start at 0. It must be null or at least 0.",
        ),
        (OK.replace("0,", "true,", 1) + OK + VIOLATED, "line 1: ops[0].client must be a whole number or text."),
    ],
)
def test_histories_after_a_bad_line_are_still_checked(file: Path, text: str, expected: str) -> None:
    file.write_text(text)
    result = run(file)
    assert (result.exit_code, result.stderr, result.stdout) == (2, f"quorumscope: {file}, {expected}\n", ANSWER)


def test_a_file_without_histories_is_an_error(tmp_path: Path) -> None:
    whole = gzip.compress((OK * 50).encode())
    for name, content, expected in (
        ("a", b"", "The file is empty."),
        ("b", b"\n \n", "The file is empty."),
        ("c", b"Dear diary,\n", "Unknown format."),
        ("d", b"<html></html>", "not a picture from Porcupine"),
        ("e", b"\xff\n", "isn’t text in UTF-8"),
        ("f", whole[:-20], "damaged or cut off"),
        ("g", b"\x1f\x8bnonsense", "damaged or cut off"),
        ("h", b"[{:process 0, :type}]", "isn’t valid EDN"),
        ("i", b"[1 2]", "Unknown format."),
        (
            "j",
            b"[{:process 0, :type :invoke, :f :txn, :value []}]",
            ":f is :txn, so this history isn’t about registers.",
        ),
    ):
        (tmp_path / name).write_bytes(content)
        (tmp_path / "good").write_text(OK)
        result = run(tmp_path / name, tmp_path / "good")
        assert result.exit_code == 2, name
        assert result.stderr.startswith(f"quorumscope: {tmp_path / name}, line ")
        assert expected.lower() in result.stderr.lower()
        assert result.stdout.endswith("h1: ok (1 operation checked)\n")


def test_a_missing_file(tmp_path: Path) -> None:
    result = run(tmp_path / "none.jsonl")
    assert result.exit_code == 2
    assert "none.jsonl" in result.stderr


def test_the_log_of_a_room(file: Path) -> None:
    commands = [
        (0, {"type": "write", "client": "A", "key": "x", "value": "apple"}),
        (900_000, {"type": "read", "client": "B", "key": "x"}),
    ]
    entries = [Entry(seq, at_us, "u", json.dumps(command)) for seq, (at_us, command) in enumerate(commands, start=1)]
    row = RoomRow("r", ENGINE_VERSION, "five-masters", 1, 2_000_000)
    file.write_bytes(b"".join(write_log(row, entries)))
    result = run(file)
    assert (result.exit_code, result.stderr, result.stdout) == (0, "", f"{file}: ok (2 operations checked)\n")


def test_an_invalid_log(file: Path) -> None:
    file.write_text('{"quorumscope_log": "one"}')
    result = run(file)
    assert result.exit_code == 2
    assert result.stderr.startswith(
        f"quorumscope: {file}, line 1: Couldn’t read this room’s log: not the header of a log"
    )


def test_the_help_explains_the_formats() -> None:
    text = run("--help").stdout
    assert "linearizable" in text and "Exit status" in text and '"end": 9}]}' in text
