"""A file from Share plays like the embed from the same dialog."""

from typing import Any

import msgspec
import pytest

from engine import ENGINE_VERSION
from engine.model.units import MS
from tests.support.embedded import EmbeddedRun
from tests.support.shown_runs import unpacked
from webapp.i18n.catalog import ENGLISH
from webapp.player.files import blank_player_json
from webapp.player.jobs import ExportPlayer
from webapp.player.options import PlaybackOptions
from webapp.runs.replay import pack
from webapp.store.log_store import Entry, RoomRow

pytestmark = pytest.mark.slow

ROW = RoomRow("room", ENGINE_VERSION, "five-nodes", 1, 30 * MS)
WRITE = 1, '{"type":"write","client":"A","key":"x","value":"pear"}'
CRASH = 12, '{"type":"crash","node":"n1"}'
TRAFFIC = 13, '{"type":"traffic","pace":"steady"}'
COMPARE = 20, '{"type":"compare","settings":{"type":"configure","w":5}}'
COMPARE_EARLIER = 2, '{"type":"compare","settings":{"type":"configure","w":1}}'


def log_of(*steps: tuple[int, str]) -> list[Entry]:
    return [Entry(seq, at_ms * MS, "t", command) for seq, (at_ms, command) in enumerate(steps, 1)]


def saved(entries: list[Entry], **options: Any) -> dict[str, Any]:
    job = ExportPlayer(ROW, entries, PlaybackOptions(**options), blank_player_json(ENGLISH))
    return unpacked(job.run(lambda _: None)["page"])["boot"]


def plain(changes: object) -> Any:
    return msgspec.json.decode(msgspec.json.encode(changes))


@pytest.mark.parametrize("steps", [(WRITE, CRASH, COMPARE), (WRITE, COMPARE_EARLIER, CRASH, TRAFFIC, COMPARE)])
def test_a_file_has_both_clusters_of_the_embed(steps: tuple[tuple[int, str], ...]) -> None:
    entries = log_of(*steps)
    embedded = EmbeddedRun({"run": pack(ROW, entries) or ""})
    # The embed's test helper also keeps a comparison that was replaced.
    compared = plain(embedded.compared)
    part = saved(entries)["part"]
    assert part["changes"] == plain(embedded.changes)
    changes = part["comparison"]["changes"]
    assert len(changes) > 30 and changes == compared[-len(changes) :]

    later = saved(entries, from_ms=11)["part"]["comparison"]
    assert later["changes"] == [change for change in changes if change["at_us"] > 11 * MS]
    assert [change["fields"]["w"] for change in later["keyframe"] if change["kind"] == "cluster"] == [5]


def test_a_file_that_ends_before_the_comparison_has_one_cluster() -> None:
    assert saved(log_of(WRITE, COMPARE), to_ms=15)["part"]["comparison"] is None


@pytest.mark.parametrize("steps", [(WRITE,), (WRITE, TRAFFIC)])
def test_a_file_runs_as_far_ahead_as_the_embed_and_then_starts_over(steps: tuple[tuple[int, str], ...]) -> None:
    entries = log_of(*steps)
    embedded = EmbeddedRun({"run": pack(ROW, entries) or "", "running": "1", "to": "30"})
    boot = saved(entries, running=True, to_ms=30)
    assert boot["part"]["changes"] == plain(embedded.changes)
    assert (boot["part"]["to_us"], boot["options"]["loop"], boot["note"]) == (embedded.ending.at_us, True, "")
