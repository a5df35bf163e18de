"""Packed logs from strangers are replayed completely, or refused with the line and the reason."""

import base64
import json
import random
import zlib
from collections.abc import Callable
from typing import Any

import pytest

from engine.model.outcomes import Refused
from tests.support.clients import Client
from tests.support.links import HEADER, log, packed
from tests.support.rooms import Site, busy_room
from webapp.runs.replay import UNPACKED_BYTES_MAX, pack, unpack
from webapp.runs.run import LOG_MAX


def refusal(site: Site, text: str) -> tuple[str, str | None, dict[str, Any]]:
    """Return the error for a packed log, and check that nothing was stored."""
    with pytest.raises(Refused) as caught:
        site.sharing.unpack(text, "guest")
    assert site.count("rooms") == 0
    assert site.rooms.owned == {}
    return caught.value.code, caught.value.field, caught.value.facts


def test_a_link_cannot_hide_characters() -> None:
    scenario = {"name": "a", "title": "Official\u202e", "claim": "b", "text": "Two\nlines"}
    row, [entry] = unpack(
        log({"type": "write", "client": "A", "key": "x", "value": "pa\u200bid"}, scenario=json.dumps(scenario))
    )
    assert json.loads(row.scenario) == scenario | {"title": "Official�"}
    assert json.loads(entry.command)["value"] == "pa�id"


GOSSIP = {"type": "gossip"}
LINES: list[tuple[str, int, str]] = [
    (log(GOSSIP, {"command": GOSSIP, "seq": 3}), 3, "seq is 3"),
    (log({"command": GOSSIP, "at_us": 5}, {"command": GOSSIP, "at_us": 4}), 3, "before the line above"),
    (log({"command": GOSSIP, "at_us": -1}), 2, ">= 0"),
    (log({"command": GOSSIP, "at_us": 2**60}), 2, "<="),
    (log({"command": GOSSIP, "at_us": 1.5}), 2, "Expected `int`"),
    (log({"command": GOSSIP, "actor": "a" * 65}), 2, "length <= 64"),
    (log({"command": GOSSIP, "more": 1}), 2, "unknown field"),
    (log(GOSSIP, {"type": "sing"}), 3, "Invalid value 'sing'"),
    (log(GOSSIP, {"type": "write", "client": "A", "key": "x"}), 3, "missing required field"),
    (log(GOSSIP, {"type": "crash", "node": "n6"}), 3, "Unknown node"),
    (log({"type": "crash", "node": "n1"}, {"type": "crash", "node": "n1"}), 3, "already down"),
    (log({"type": "run"}), 2, "already running"),
    (log({"type": "compare"}), 2, "no comparison cluster"),
    (log({"type": "compare", "settings": {"w": 6}}), 2, "out of range"),
    (log({"type": "compare", "settings": {}}), 2, "setting"),
    (log(clock_us=-1), 1, ">= 0"),
    (log(seed=-1), 1, ""),
    (log(seed=2**53), 1, ""),
    (log(quorumscope_log=2), 1, "log format 2"),
    (log(more=1), 1, "unknown field"),
    (packed(b""), 1, "empty"),
    (packed(b"\n" * 900_000), 1, "empty"),
    (packed(b"[]\n"), 1, "not the header"),
    (packed(b"\xff\xfe\n"), 1, "UTF-8"),
    (packed(json.dumps(HEADER).encode() + b"\n\xff\n"), 2, "UTF-8"),
    (packed(json.dumps(HEADER).encode() + b"\n" + b"[" * 500_000), 2, ""),
    (packed(json.dumps(HEADER).encode() + b'\n{"seq":1,"at_us":0,"actor":"t","command":' + b"[" * 9_000), 2, ""),
    ("not base64!", 1, "not a valid packed log"),
    ("ünïcödé", 1, "not a valid packed log"),
    ("a", 1, "not a valid packed log"),
    ("AAAA", 1, "not a valid packed log"),
    (log(GOSSIP)[:-8], 1, "not a valid packed log"),
    (base64.urlsafe_b64encode(zlib.compress(b"") + b"more").rstrip(b"=").decode(), 1, "not a valid packed log"),
]


@pytest.mark.parametrize(("text", "line", "reason"), LINES, ids=[str(n) for n in range(len(LINES))])
def test_an_invalid_log_is_refused_with_the_line(site: Site, text: str, line: int, reason: str) -> None:
    code, field, facts = refusal(site, text)
    assert (code, field, facts["line"]) == ("bad_log", "packed", line), facts
    assert reason in str(facts["reason"])
    assert len(str(facts["reason"])) <= 200


@pytest.mark.parametrize(
    ("text", "code"),
    [
        (log({"type": "configure", "gossip_every_us": 1}, clock_us=2**53 - 1, engine_version=1), "too_long"),
        (log(scenario="no-such"), "unknown_scenario"),
        (packed(b"x" * (UNPACKED_BYTES_MAX + 1)), "too_long"),
        (log({"type": "configure", "gossip_every_us": 1}, clock_us=2**53 - 1), "too_long"),
        (log({"type": "compare", "settings": {"gossip_every_us": 1}}, clock_us=2**53 - 1), "too_long"),
    ],
    ids=["other engine", "unknown scenario", "large", "much for ever", "much in the second"],
)
def test_logs_that_are_too_long_or_have_no_scenario_are_refused(
    site: Site, monkeypatch: pytest.MonkeyPatch, text: str, code: str
) -> None:
    monkeypatch.setattr("webapp.runs.replay.WORK_MAX", 10_000)
    monkeypatch.setattr("webapp.runs.run.WORK_MAX", 10_000)
    assert refusal(site, text)[:2] == (code, "packed")


def test_fifty_megabytes_in_a_small_link_are_refused(site: Site) -> None:
    # Compress it here in pieces, because every test process imports this module.
    compressor = zlib.compressobj(6)
    pieces = [compressor.compress(bytes(1_000_000)) for _ in range(50)] + [compressor.flush()]
    bomb = base64.urlsafe_b64encode(b"".join(pieces)).rstrip(b"=").decode()
    assert refusal(site, bomb)[:2] == ("too_long", "packed")


def test_a_log_with_too_many_entries_is_refused(site: Site) -> None:
    line = b'{"seq":%d,"at_us":0,"actor":"","command":{}}\n'
    lines = b"".join(line % seq for seq in range(1, LOG_MAX + 2))
    assert len(lines) < UNPACKED_BYTES_MAX
    assert refusal(site, packed(json.dumps(HEADER).encode() + b"\n" + lines))[0] == "too_long"


def test_an_unpacked_log_equals_the_original(site: Site) -> None:
    row, entries = site.rooms.log(busy_room(site))
    text = pack(row, entries)
    assert text is not None
    came, unpacked = unpack(text)
    assert [(entry.at_us, entry.command) for entry in unpacked] == [(entry.at_us, entry.command) for entry in entries]
    assert (came.scenario, came.seed, came.clock_us) == (row.scenario, row.seed, row.clock_us)


def test_commands_are_stored_in_the_normal_form(site: Site) -> None:
    line = b'{ "seq":1, "at_us":0, "actor":"t", "command":{  "node":null, "type":"gossip"  } }'
    room = site.sharing.unpack(packed(json.dumps(HEADER).encode() + b"\n" + line), "guest")
    assert site.store.entries(room)[0].command == '{"type":"gossip"}'


def test_idle_time_costs_nothing(site: Site) -> None:
    room = site.sharing.unpack(log(GOSSIP, clock_us=2**53 - 1), "guest")
    assert site.rooms.digest(room).at_us == 2**53 - 1


def test_random_damage_is_refused_or_harmless(site: Site) -> None:
    rng, codes = random.Random(9), set()
    row, entries = site.rooms.log(busy_room(site))
    whole = pack(row, entries) or ""
    plain = zlib.decompress(base64.urlsafe_b64decode(whole + "=" * (-len(whole) % 4)))
    for _ in range(50):
        if rng.random() < 0.3:
            text = list(whole)
            text[rng.randrange(len(text))] = rng.choice("AZaz09-_=/+ é")
            damaged = "".join(text)
        else:
            data = bytearray(plain)
            for _ in range(rng.randint(1, 3)):
                data[rng.randrange(len(data))] = rng.choice(b'{}[]",:0129xn\n\xff')
            damaged = packed(bytes(data))
        try:
            site.sharing.unpack(damaged, "guest")
        except Refused as refused:
            codes.add(refused.code)
    assert "bad_log" in codes
    assert codes <= {"bad_log", "too_long", "unknown_scenario"}


def test_over_the_network(client: Callable[..., Client]) -> None:
    viewer = client()
    room = viewer.open()
    for text, line, _ in LINES[:6]:
        error = viewer.ask("unpack", {"packed": text})["error"]
        assert (error["code"], error["field"]) == ("bad_log", "packed")
        assert f"Line {line}" in error["sentence"]
    error = viewer.ask("unpack", {"packed": packed(b"x" * (UNPACKED_BYTES_MAX + 1))})["error"]
    assert error["code"] == "too_long"
    assert viewer.ask("unpack", {"packed": "A" * 70_000})["error"]["code"] == "invalid"
    assert viewer.resync()["room"] == room
