"""Import and export histories in other formats, and check their verdicts."""

import json
import re
import shutil
import subprocess
import sys
import tarfile
from collections import Counter
from pathlib import Path

import pytest

from engine import ENGINE_VERSION, SCENARIOS
from engine.checks import History, HistoryError, from_changes, linearizable
from engine.checks.formats import read_histories
from engine.checks.formats.jepsen import write_edn
from engine.checks.linearizability.monitor import linearizable_by_key
from engine.model.changes import Change
from tests.support.data import DATA
from tests.support.history_files import PICTURE, READ_1, READ_2, READ_NIL, WRITE_1, edn, picture, read
from tests.webapp.histories import recorded_histories
from webapp.histories.shiviz import HEADER, write_shiviz
from webapp.histories.verdicts import describe_operation, violation_sentence
from webapp.runs import replay
from webapp.store.log_store import RoomRow

pytestmark = pytest.mark.slow


def verdict(text: str) -> str:
    return linearizable(read(text).operations).word


def test_a_key_that_is_a_number_is_called_a_key() -> None:
    events = "{:process 1 :type :invoke :f :read :value [8 nil]} {:process 1 :type :ok :f :read :value [8 253]}"
    operations = read(events).operations
    assert describe_operation(operations[0]) == "read key 8 = 253"
    assert violation_sentence(linearizable(operations)).startswith("Client 1 read key 8 = 253, but")


# Known verdicts


def test_a_folder_of_histories_is_compared_with_its_known_verdicts(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    def summary() -> tuple[bool, str]:
        return recorded_histories.check(tmp_path), capsys.readouterr().out.splitlines()[-1]

    assert summary() == (False, "Histories: 0 as expected, 0 not, and 0 without an expected verdict.")
    shutil.copy(DATA / "drawings.txt", tmp_path)
    stale = tmp_path / "stale.edn"
    stale.write_text(edn(*WRITE_1, *READ_NIL))
    with tarfile.open(tmp_path / "more.tar.gz", "w:gz") as archive:
        archive.add(stale, "inside/stale.edn")
    (tmp_path / "known.json").write_text('{"inside/stale.edn": false}')
    assert summary() == (True, "Histories: 11 as expected, 0 not, and 1 without an expected verdict.")
    (tmp_path / "known.json").write_text('{"inside/stale.edn": true, "gone.edn": true}')
    stale.write_text("Dear diary,")
    assert summary() == (False, "Histories: 10 as expected, 3 not, and 0 without an expected verdict.")


def test_a_missing_folder_of_histories_is_an_error(tmp_path: Path) -> None:
    command = [sys.executable, "-m", "tests.webapp.histories.recorded_histories", tmp_path / "nothing"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 2
    assert f"there is no folder {tmp_path / 'nothing'}" in done.stderr


# Jepsen


@pytest.mark.parametrize(
    ("events", "word"),
    [
        ([*WRITE_1, *READ_1], "ok"),
        ([*WRITE_1, *READ_NIL], "violated"),
        ([*WRITE_1, "2 invoke write 2", "2 fail write 2", *READ_2], "violated"),
        ([*WRITE_1, "2 invoke write 2", "2 info write :timed-out", *READ_2], "ok"),
        ([*WRITE_1, "2 invoke write 2", "2 info write :timed-out", *READ_1], "ok"),
        ([*WRITE_1, "2 invoke write 2", *READ_2, *READ_1], "violated"),
        ([*WRITE_1, "2 invoke cas [1 2]", "2 ok cas [1 2]", *READ_2], "ok"),
        ([*WRITE_1, "2 invoke cas [2 1]", "2 ok cas [2 1]"], "violated"),
        ([*WRITE_1, ":nemesis info kill nil", ":nemesis info kill [:n1 :n2]", *READ_1], "ok"),
        # Several keys, from jepsen.independent.
        (["0 invoke write [7 1]", "0 ok write [7 1]", "1 invoke read [8 nil]", "1 ok read [8 nil]"], "ok"),
        (["0 invoke write [7 1]", "0 ok write [7 1]", "1 invoke read [7 nil]", "1 ok read [7 nil]"], "violated"),
        (["0 invoke cas [7 [1 2]]", "0 ok cas [7 [1 2]]"], "violated"),
    ],
)
def test_histories_from_jepsen(events: list[str], word: str) -> None:
    text = edn(*events)
    assert verdict(text) == word
    assert verdict(f"[{text}]") == word
    tagged = text.replace("{:process", "#jepsen.history.Op{:process").replace("\n", "\r\n")
    assert verdict(f"; a comment\n({tagged})") == word


def test_a_log_from_jepsen() -> None:
    log = "INFO  jepsen.core - Running test\n" + "\n".join(
        "INFO  jepsen.util - " + "\t".join((process, f":{how}", f":{f}", value))
        for process, how, f, value in (event.split(maxsplit=3) for event in (*WRITE_1, *READ_NIL))
    )
    assert verdict(log) == "violated"
    assert verdict(log.replace("jepsen.util - ", "jepsen.util ")) == "violated"


def test_a_history_without_indexes_and_times_follows_the_same_rules() -> None:
    for events, word in (
        ([*READ_NIL, *WRITE_1, *READ_1], "ok"),
        ([*WRITE_1, *READ_NIL], "violated"),
        (["1 invoke read nil", "1 ok read 0", *WRITE_1], "violated"),
    ):
        assert verdict("[" + re.sub(r", :index \d+", "", edn(*events)) + "]") == word


def test_times_count_only_if_they_agree_with_the_order() -> None:
    def timed(*times: int) -> History:
        events = edn(*WRITE_1, *READ_1).splitlines()
        return read("\n".join(f"{event[:-1]}, :time {time}}}" for event, time in zip(events, times, strict=True)))

    agrees, contradicts = timed(10, 20, 30, 40), timed(10, 50, 30, 40)
    assert [(op.start_us, op.end_us) for op in agrees.operations] == [(10, 20), (30, 40)]
    assert [(op.start_us, op.end_us) for op in contradicts.operations] == [(0, 1), (2, 3)]
    assert (agrees.unit, contradicts.unit) == ("ns", None)


# Porcupine


def test_a_picture_from_porcupine() -> None:
    words = {key: verdict.word for key, verdict in linearizable_by_key(read(PICTURE).operations).items()}
    assert words == {"lost": "violated", "fine": "ok", "twice": "violated"}


@pytest.mark.parametrize(
    ("descriptions", "word"),
    [
        (["get('k') -> ''", "put('k', 'it's')", "append('k', '\n')", "get('k') -> 'it's\n'"], "ok"),
        (["put('k', 'a')", "get('k') -> ''"], "violated"),
        (["put('k', 'a', '5') -> ('ErrNoKey')", "put('k', 'a', '0') -> ('OK')"], "ok"),
        (["put('k', 'a', '0') -> ('OK')", "put('k', 'b', '5') -> ('ErrNoKey')"], "violated"),
        (["put('k', 'a', '0') -> ('OK')", "get('k') -> ('a', '1', 'ErrNoKey')"], "violated"),
        (["get('k') -> ('', '0', 'ErrNoKey')", "put('k', 'a', '0') -> ('OK')", "get('k') -> ('a', '1', 'OK')"], "ok"),
        (["put('k', 'a', '0') -> ('OK')", "put('k', 'b', '0') -> ('OK')"], "violated"),
        (
            ["put('k', 'a', '0') -> ('OK')", "put('k', 'b', '0') -> ('ErrVersion')", "get('k') -> ('a', '1', 'OK')"],
            "ok",
        ),
        (["put('k', 'a', '0') -> ('ErrMaybe')", "get('k') -> ('a', '1', 'OK')"], "ok"),
        (["put('k', 'a', '0') -> ('OK')", "get('k') -> ('a', '2', 'OK')"], "violated"),
    ],
)
def test_pictures_from_porcupine(descriptions: list[str], word: str) -> None:
    assert verdict(picture(*descriptions)) == word


def test_a_different_picture() -> None:
    with pytest.raises(HistoryError, match="unknown_description") as refused:
        read(picture("enqueue('a')"))
    assert refused.value.field == "Partitions[0].History[0].Description"


# Diagrams


@pytest.mark.parametrize(
    ("drawing", "word"),
    [
        ("|--Wx1--|  |--Rx1--|", "ok"),
        ("|--Wx1--|  |--Rx--|", "violated"),
        ("A: |--Wx1--|\nB:         |--Rx--|", "ok"),
        ("|--Wx1--|  |--Ry--|", "ok"),
        ("|--Wx12-->\n   |-Rx12-| |-Rx-|", "violated"),
        ("|--Wx12--\n   |-Rx-| |-Rx12-|", "ok"),
        ("\t|-Wxa-|\n\t        |-Rxa-|", "ok"),
    ],
)
def test_drawings(drawing: str, word: str) -> None:
    assert verdict(drawing) == word


def test_an_unclear_drawing_is_refused_and_the_next_one_is_read() -> None:
    lines = "# one\n|--Wx1--|  |--Q--|\n# two\n|--Wx--|\n# three\n|--Rx--|\n".splitlines(keepends=True)
    (third_line, third), (first_line, first), (second_line, second) = read_histories(lines, "it")
    assert (first_line, second_line, third_line) == (2, 4, 5)
    assert isinstance(first, HistoryError) and first.facts == {"field": "", "value": "|--Q--|"}
    assert isinstance(second, HistoryError) and second.code == "write_of_nothing"
    assert isinstance(third, History) and third.id == "three"


def test_json_on_several_lines() -> None:
    history = {"id": 1, "ops": [{"client": 0, "op": "w", "value": 1, "start": 0, "end": 1}]}
    for text in (json.dumps(history, indent=2), json.dumps([history], indent=2), json.dumps([history])):
        assert read("\n" + text).id == 1
    found = read_histories(json.dumps([history] * 3).splitlines(), "it")
    assert [linearizable(history.operations).word for _, history in found] == ["ok"] * 3


# Exports


def changes(scenario: str) -> list[Change]:
    return list(replay.stream(RoomRow("r", ENGINE_VERSION, scenario, 1, SCENARIOS[scenario].ends_us), []))


def test_a_run_exported_for_jepsen_keeps_its_verdict() -> None:
    words = Counter[str]()
    for scenario in SCENARIOS:
        history = from_changes(changes(scenario))
        if not history:
            continue
        before, after = linearizable(history), linearizable(read("\n".join(write_edn(history))).operations)
        assert (after.word, after.code) == (before.word, before.code), scenario
        words[before.word] += 1
    assert {"ok", "violated", "unknown"} == set(words)


def test_a_log_for_shiviz_has_correct_vector_clocks() -> None:
    """Each host counts its own events from 1, and knows only events that have happened."""
    lines = list(write_shiviz(changes("leader-dies")))
    assert tuple(lines[:2]) == HEADER
    parser = re.compile(HEADER[0].replace("(?<", "(?P<"), re.MULTILINE)
    events = list(parser.finditer("\n".join(lines)))
    assert len(events) == len(lines[2:]) / 2 > 40
    counts = Counter[str]()
    for event in events:
        clock = json.loads(event["clock"])
        counts[event["host"]] += 1
        assert clock[event["host"]] == counts[event["host"]]
        assert all(count <= counts[host] for host, count in clock.items())
    assert any(len(json.loads(event["clock"])) > 2 for event in events)
