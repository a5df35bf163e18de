"""``quorumscope check``: its output, errors, and exit status."""

import gzip
import json
import subprocess
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

import quorumscope as qs
from engine import ENGINE_VERSION
from tests.support.history_files import WRITE_1, edn
from tests.support.server import CONSOLE
from webapp.cli.check import check
from webapp.histories.jobs import CheckHistories
from webapp.store.log_file import write_log
from webapp.store.log_store import Entry, RoomRow

pytestmark = pytest.mark.slow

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
    assert (result.exit_code, result.stderr, result.stdout) == (1, "", ANSWER)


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


@pytest.mark.parametrize("pack", [bytes, gzip.compress])
def test_standard_input(pack: type[bytes]) -> None:
    command = [str(CONSOLE), "check", "-"]
    done = subprocess.run(command, input=pack((OK + VIOLATED).encode()), capture_output=True, timeout=60, check=False)
    assert (done.returncode, done.stdout.decode()) == (1, ANSWER)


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
    assert (result.exit_code, result.stderr, result.stdout) == (1, f"quorumscope: {file}, {expected}\n", ANSWER)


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
            ":f is :txn. The checker only knows these operations:",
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


# Folders and encodings


def events(read: bytes = b"1", prefix: bytes = b"") -> bytes:
    """Return a history.txt that's linearizable if the read returns 1. With a prefix, it's a log."""
    lines = (b"0 :invoke :write 1", b"0 :ok :write 1", b"1 :invoke :read nil", b"1 :ok :read " + read)
    return b"".join(prefix + line + b"\n" for line in lines)


LOGGER = b"INFO jepsen.util - "
NOT_FOUND = "找不到文件".encode("gbk")


@pytest.fixture
def store(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    for name, content in {
        "kv/1/history.txt": events(b"2"),
        "kv/1/jepsen.log": events(b"2", LOGGER),
        "kv/1/independent/0/history.txt": events(),
        "kv/1/independent/1/history.txt": events(b"2"),
        "kv/1/node-logs/n1.log": b"Started",
        "kv/2/jepsen.log": events(prefix=LOGGER),
        "register/3/history.edn.gz": gzip.compress(edn(*WRITE_1).encode()),
        "register/3/history.txt": events(),
    }.items():
        Path("store", name).parent.mkdir(parents=True, exist_ok=True)
        Path("store", name).write_bytes(content)
    for link, target in {"current": "kv/2", "latest": "kv/2", "kv/latest": "2", "kv/up": "..", "gone": "kv/0"}.items():
        Path("store", link).symlink_to(target)
    return Path("store")


ALL_RUNS = {"kv/1/history.txt": "violated", "kv/2/jepsen.log": "ok", "register/3/history.edn.gz": "ok"}


@pytest.mark.parametrize(
    ("folder", "verdicts"),
    [
        (".", ALL_RUNS),
        ("latest", {"latest/jepsen.log": "ok"}),
        ("kv/1", {"kv/1/history.txt": "violated"}),
        ("kv/1/independent", {"kv/1/independent/0/history.txt": "ok", "kv/1/independent/1/history.txt": "violated"}),
    ],
)
def test_each_run_in_a_folder_is_checked_once(store: Path, folder: str, verdicts: dict[str, str]) -> None:
    expected = [(str(store / name), word) for name, word in verdicts.items()]
    answers = map(json.loads, run(store / folder, "--json").stdout.splitlines())
    assert [(answer["id"], answer["verdict"]) for answer in answers] == expected
    assert [(history.id, qs.check(history).word) for history in qs.read_histories(store / folder)] == expected


def test_a_stray_file_does_not_hide_the_runs_below_it(store: Path) -> None:
    (store / "history.txt").write_bytes(events())
    assert run(store).exit_code == 1


def test_an_empty_history_does_not_hide_the_log_of_its_run(store: Path) -> None:
    (store / "kv/1/history.txt").write_bytes(b"")
    assert run(store / "kv/1").stdout.startswith(f"{store / 'kv/1/jepsen.log'}: violated")


def test_a_folder_without_a_run_is_an_error(store: Path) -> None:
    result = run(store / "kv/1/node-logs", store / "latest")
    assert (result.exit_code, result.stdout.count(": ok")) == (2, 1)
    assert result.stderr.startswith(f"quorumscope: {store / 'kv/1/node-logs'}: There’s no run in this folder.")
    with pytest.raises(FileNotFoundError, match="no run"):
        qs.read_histories(store / "kv/1/node-logs")


@pytest.mark.parametrize(
    ("content", "line"),
    [
        (events(b'"\xe9"'), 4),
        (events(prefix=LOGGER) + NOT_FOUND, 5),
        (events().decode().encode("utf-16"), 1),
        (events().decode().encode("utf-16-le"), 1),
    ],
)
def test_another_encoding_is_refused_with_its_line_and_the_fix(file: Path, content: bytes, line: int) -> None:
    file.write_bytes(content)
    result = run(file)
    reason = "This isn’t text in UTF-8. Save the file with the encoding UTF-8, or delete the line if it’s damaged."
    assert (result.exit_code, result.stdout, result.stderr) == (2, "", f"quorumscope: {file}, line {line}: {reason}\n")
    (problem,) = CheckHistories(content).run(lambda _: None).problems
    assert (problem.line, problem.code) == (line, "not_utf8")


@pytest.mark.parametrize(
    "text",
    [
        "0 :invoke :write 1\n0 :fail :write 1\n1 :invoke :read nil\n1 :fail :read nil\n",
        "0 :invoke :cas [1 2]\n0 :fail :cas [1 2]\n1 :invoke :write 1\n1 :info :write 1\n",
        '{"id": 1, "ops": [{"client": 0, "op": "refused", "value": 1, "version": 3, "start": 0, "end": 1}]}',
    ],
)
def test_a_history_in_which_nothing_succeeded_is_unknown(file: Path, text: str) -> None:
    file.write_text(text)
    result = run(file)
    assert result.exit_code == 3
    assert "No operation has ended with OK" in result.stdout


def test_a_key_on_which_nothing_succeeded_is_unknown_and_the_others_decide(file: Path) -> None:
    endings = {"x": "ok", "y": "fail", "z": "info"}
    lines = [
        f'{{:process 0 :type :{event} :f :write :key "{key}" :value 1}}'
        for key, end in endings.items()
        for event in ("invoke", end)
    ]
    file.write_text("\n".join(lines))
    answer = json.loads(run(file, "--json").stdout)
    assert (answer["verdict"], answer["keys"]) == ("ok", {"x": "ok", "y": "unknown", "z": "unknown"})
    assert answer["notes"][0].startswith("On 2 keys, no operation has ended with OK")
