"""HTTP downloads: runs, logs, histories, node contents, and staleness, and what's refused."""

import json
import re
from collections.abc import Callable
from io import BytesIO
from pathlib import Path
from typing import Any

import msgspec
import pytest
from click.testing import CliRunner

from engine import ENGINE_VERSION
from engine.checks import from_json
from tests.support import ROOT
from tests.support.clients import Client, apply_change, fold, lasting
from tests.support.http_client import fetch
from tests.support.server import Server
from tests.support.shown_runs import unpacked
from tests.support.vocabulary import TRANSLATED
from tools.socket_events import ALL_REFUSALS
from webapp.app import create_app
from webapp.cli import main
from webapp.runs import replay
from webapp.runs.replay import pack
from webapp.settings import ServerSettings
from webapp.store.log_file import read_log
from webapp.store.log_store import Entry, RoomRow

Make = Callable[..., Client]


def played(viewer: Client) -> str:
    """A paused room with some activity."""
    room = viewer.open()
    viewer.do("set_speed", speed=1)
    viewer.do("write", client="A", key="x", value="apple")
    viewer.do("crash", node="n2")
    viewer.do("write", client="B", key="x", value="pear")
    viewer.do("read", client="A", key="x")
    viewer.until(lambda: sum(op["outcome"] == "ok" for op in viewer.operations()) == 3)
    viewer.do("pause")
    return room


def log_of(server: Server, room: str) -> tuple[RoomRow, list[Entry]]:
    return read_log(BytesIO(fetch(server, f"/r/{room}/log.jsonl").content), room)


def as_sent(row: RoomRow, entries: list[Entry]) -> list[dict[str, Any]]:
    sent: list[dict[str, Any]] = msgspec.json.decode(msgspec.json.encode(list(replay.stream(row, entries))))
    return sent


def changes_of(lines: list[dict[str, Any]]) -> list[dict[str, Any]]:
    return [change for line in lines for change in line.get("changes", ())]


@pytest.mark.slow
def test_the_history_of_a_room_leads_to_its_current_state(server: Server, client: Make) -> None:
    viewer = client()
    room = played(viewer)
    answer = fetch(server, f"/r/{room}/history")
    assert answer.headers["content-type"] == "application/x-ndjson"
    *lines, last = answer.lines
    row, entries = log_of(server, room)
    assert changes_of(lines) == as_sent(row, entries)
    assert last["digest"] == replay.replay(row, entries).digest() == viewer.ask("digest", {})["digest"]
    assert last["pace"] == {"running": False, "speed": 1, "stops_left": 0}
    assert last["at_us"] == row.clock_us
    world: dict[tuple[str, str], Any] = {}
    for change in changes_of(lines):
        apply_change(world, change)
    present = fold([viewer.resync()])
    assert lasting(world) == lasting(present)


def test_a_history_can_end_earlier(server: Server, client: Make) -> None:
    room = played(client())
    row, entries = log_of(server, room)
    middle_us = entries[-2].at_us + 1
    *lines, last = fetch(server, f"/r/{room}/history?until={middle_us}").lines
    assert changes_of(lines) == as_sent(msgspec.structs.replace(row, clock_us=middle_us), entries[:-1])
    assert last["at_us"] == middle_us
    # The history never includes the future.
    *_, last = fetch(server, f"/r/{room}/history?until={2**53 - 1}").lines
    assert last["at_us"] == row.clock_us
    *_, last = fetch(server, f"/r/{room}/history?seq=2").lines
    assert last["digest"] == replay.replay(row, entries[:2]).digest()


def test_a_history_includes_the_comparison_cluster(server: Server, client: Make) -> None:
    viewer = client()
    room = played(viewer)
    assert {line["comparison"] is None for line in fetch(server, f"/r/{room}/history").lines[:-1]} == {True}
    viewer.do("compare", settings={"type": "configure", "w": 1, "r": 1})
    lines = fetch(server, f"/r/{room}/history").lines[:-1]
    compared = [change for line in lines for change in line["comparison"] or ()]
    (cluster, *_) = [change for change in compared if change["kind"] == "cluster"]
    assert (cluster["fields"]["w"], cluster["fields"]["r"]) == (1, 1)
    assert max(len(line[of] or ()) for line in lines for of in ("changes", "comparison")) <= 500


def test_a_recording_and_its_packed_log_have_the_same_history(server: Server, client: Make) -> None:
    viewer = client()
    room = played(viewer)
    shared = viewer.ask("share", {})
    *lines, last = fetch(server, "/history", shared["packed"].encode()).lines
    *of_room, _ = fetch(server, f"/r/{room}/history").lines
    assert changes_of(lines) == changes_of(of_room)
    assert last["digest"] == shared["digest"]


def test_a_scenario_has_a_history_without_a_room(server: Server) -> None:
    *_, last = fetch(server, "/scenarios/sleeping-node/history?seed=5").lines
    assert last["digest"] == run_digest("sleeping-node", "--seed", "5")
    assert (last["scenario"], last["seed"]) == ("sleeping-node", 5)
    *_, last = fetch(server, "/scenarios/sleeping-node/history?until=1500").lines
    assert (last["at_us"], last["seed"]) == (1500, 1)


def run_digest(*arguments: str) -> str:
    done = CliRunner().invoke(main, ["run", *arguments, "--digest"])
    assert done.exit_code == 0, done.output
    return done.stdout.strip()


def test_clients_without_compression_get_plain_lines(server: Server) -> None:
    plain = fetch(server, "/scenarios/overlap/history", accept="identity")
    packed = fetch(server, "/scenarios/overlap/history", accept="gzip")
    assert "content-encoding" not in plain.headers
    assert packed.headers["content-encoding"] == "gzip"
    assert plain.content == packed.content
    assert len(packed.body) < len(plain.body) / 4


def test_the_log_file_matches_the_export_and_can_be_replayed(server: Server, client: Make, tmp_path: Any) -> None:
    room = played(client())
    answer = fetch(server, f"/r/{room}/log.jsonl")
    assert answer.headers["content-disposition"] == f"attachment; filename={room}.log.jsonl"
    file = tmp_path / "log.jsonl"
    file.write_bytes(answer.content)
    assert run_digest(str(file)) == fetch(server, f"/r/{room}/history").lines[-1]["digest"]
    row, entries = log_of(server, room)
    cut = fetch(server, f"/r/{room}/log.jsonl?until={entries[1].at_us}")
    row, left = read_log(BytesIO(cut.content), room)
    assert left == [entry for entry in entries if entry.at_us <= entries[1].at_us]
    assert row.clock_us == entries[1].at_us


def test_the_player_file_has_the_chosen_part_in_the_readers_language(server: Server, client: Make) -> None:
    room = played(client())
    answer = fetch(server, f"/r/{room}/player.html?from=1&until=2000&view=both&lang=es")
    assert answer.headers["content-disposition"] == f"attachment; filename={room}.player.html"
    assert '<html lang="es"' in answer.text
    assert "<td>write x = apple</td>" in fetch(server, f"/r/{room}/player.html").text
    boot = unpacked(answer.text)["boot"]
    assert (boot["part"]["from_us"], boot["part"]["to_us"], boot["options"]["view"]) == (1000, 2000, "both")
    assert boot["words"]["share.failed"] == TRANSLATED["es"].words["share.failed"]
    assert fetch(server, f"/r/{room}/player.html?from=3&until=2000").status == 400


def test_the_checker_can_read_the_operations(server: Server, client: Make) -> None:
    room = played(client())
    answer = fetch(server, f"/r/{room}/operations.jsonl")
    (line,) = answer.content.splitlines()
    history = from_json(line)
    assert history.id == room
    assert [operation.kind for operation in history.operations] == ["write", "write", "read"]
    assert len({operation.value for operation in history.operations[:2]}) == 2


def test_a_node_can_be_inspected_now_and_in_the_past(server: Server, client: Make) -> None:
    room = played(client())
    now = json.loads(fetch(server, f"/r/{room}/inspect?node=n1").content)
    row, entries = log_of(server, room)
    assert (now["node"], now["at_us"], now["keys"]) == ("n1", row.clock_us, 1)
    first = json.loads(fetch(server, f"/r/{room}/inspect?node=n1&at_us={entries[1].at_us}").content)
    assert (first["at_us"], first["keys"]) == (entries[1].at_us, 0)


@pytest.mark.slow
def test_staleness_from_the_model_and_from_a_room(server: Server, client: Make) -> None:
    room = played(client())
    answer = fetch(server, f"/staleness?latency=LNKD-SSD&n=4&r=2&w=1&trials=5000&room={room}")
    lines = answer.lines
    assert len([cell for line in lines for cell in line.get("cells", ())]) == 16
    (curve,) = [line["curve"] for line in lines if "curve" in line]
    assert all(0 <= share <= 1 and margin >= 0 for _, share, margin in curve)
    (measured,) = [line["measured"] for line in lines if "measured" in line]
    assert all(set(read) == {"since_us", "fresh", "read"} for read in measured)
    assert lines[-1] == {"done": True}


@pytest.mark.parametrize(
    ("path", "status", "code", "field"),
    [
        ("/r/none/history", 404, "unknown_room", "room"),
        ("/r/none/log.jsonl", 404, "unknown_room", "room"),
        ("/r/none/player.html", 404, "unknown_room", "room"),
        ("/r/none/player.html?view=ring", 400, "invalid", "view"),
        ("/r/none/operations.jsonl", 404, "unknown_room", "room"),
        ("/r/none/inspect?node=n1", 404, "unknown_room", "room"),
        ("/r/{room}/inspect?node=n9", 404, "unknown_node", "node"),
        ("/r/{room}/inspect", 400, "invalid", None),
        ("/r/{room}/inspect?node=n1&at_us=x", 400, "invalid", "at_us"),
        ("/r/none/ring?key=x", 404, "unknown_room", "room"),
        ("/r/{room}/ring?key=", 400, "invalid", "key"),
        ("/r/{room}/ring?key=" + 33 * "x", 400, "invalid", "key"),
        ("/r/{room}/ring?key=x&at_us=-1", 400, "invalid", "at_us"),
        ("/r/{room}/history?seq=-1", 400, "invalid", "seq"),
        ("/r/{room}/history?until=soon", 400, "invalid", "until"),
        ("/r/{room}/history?until=99999999999999999999", 400, "invalid", "until"),
        ("/r/{room}/history?since=1", 400, "invalid", None),
        ("/scenarios/none/history", 404, "unknown_scenario", "scenario"),
        ("/scenarios/overlap/history?seed=-1", 400, "invalid", "seed"),
        ("/scenarios/overlap/history?until=3600000001", 400, "invalid", "until"),
        ("/staleness?n=10", 400, "invalid", "n"),
        ("/staleness?n=3&r=4", 400, "out_of_range", "r"),
        ("/staleness?trials=100001", 400, "invalid", "trials"),
        ("/staleness?latency=NONE", 400, "unknown_latency", "latency"),
        ("/staleness?room=none", 404, "unknown_room", "room"),
    ],
)
def test_errors_have_a_code_a_sentence_and_a_field(
    server: Server, client: Make, path: str, status: int, code: str, field: str | None
) -> None:
    room = client().open() if "{room}" in path else ""
    answer = fetch(server, path.replace("{room}", room))
    assert answer.status == status
    error = answer.error
    assert (error["code"], error["field"]) == (code, field)
    assert error["sentence"].endswith(".")


ROW = RoomRow("log", ENGINE_VERSION, "five-masters", 7, 10_000)
WRONG = pack(ROW, [Entry(1, 0, "a", '{"type":"pause"}'), Entry(2, 5, "a", '{"type":"crash","node":"n9"}')])


@pytest.mark.parametrize(
    ("packed", "code"),
    [
        (b"", "bad_log"),
        (b"not a log", "bad_log"),
        (b"\xff\xfe\x00", "bad_log"),
        ((WRONG or "").encode(), "bad_log"),
        ((WRONG or "")[:-6].encode(), "bad_log"),
        (b"A" * 1_000_001, "too_long"),
    ],
)
def test_an_invalid_packed_log_is_refused(server: Server, packed: bytes, code: str) -> None:
    answer = fetch(server, "/history", packed)
    assert answer.status in (200, 400, 413)
    last = answer.lines[-1]
    assert (last["error"]["code"], last["error"]["field"]) == (code, "packed")


def test_errors_in_a_packed_log_name_the_line(server: Server) -> None:
    assert WRONG is not None
    assert "Line 3" in fetch(server, "/history", WRONG.encode()).lines[-1]["error"]["sentence"]


def test_every_address_is_in_the_docs(tmp_path: Path) -> None:
    app, _ = create_app(ServerSettings(data_dir=tmp_path), "threading")
    docs = (ROOT / "docs" / "reference" / "http.md").read_text().replace("`", " ")
    rules = {rule.rule for rule in app.url_map.iter_rules() if rule.endpoint != "static"}
    assert len(rules) > 60
    assert {rule for rule in rules if f" {rule}" not in docs} == set()


def test_the_docs_have_the_right_codes_for_every_status() -> None:
    rows = re.findall(r"^\| (\d{3}) \|.*\|(.*)\|$", (ROOT / "docs" / "reference" / "http.md").read_text(), re.M)
    listed = {code: int(status) for status, codes in rows for code in re.findall(r"\w+", codes)}
    assert listed.items() <= ALL_REFUSALS.items()
    assert set(listed.values()) == set(ALL_REFUSALS.values())
