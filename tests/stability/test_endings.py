"""A log of engine 10 always ends the same, also with Let it run. Never change or regenerate the samples.

Each log in ``running`` comes from a sandbox with traffic and faults, and most also have a workload. The text file next
to it has its ending. ``static_site`` has what a site without a server has left in a browser, and that browser's export.
"""

import json
from pathlib import Path

import pytest

from engine.model.changes import Change, OperationState
from engine.protocols import BUILT_IN
from tests.support.protocols import chain_replication
from tests.support.stability import VERSION_4, lines, samples
from webapp.runs.replay import run_of, unpack
from webapp.runs.run import Run
from webapp.static_site.browser.host import BrowserHost
from webapp.store.log_file import read_log
from webapp.store.log_store import Entry, RoomRow

LOGS = samples("running/*.jsonl")
STATIC_SITE = VERSION_4 / "static_site"


def ending(row: RoomRow, entries: list[Entry]) -> list[str]:
    """Replay a log. For each of its clusters, return the strategy, the digest, and the result of every operation."""
    run = Run(row)
    first, comparison = [], []
    for changes, comparison_changes in run_of(row, entries, run=run):
        first += changes
        comparison += comparison_changes or []

    found = []
    for cluster, changes in zip(run.clusters, (first, comparison), strict=False):
        found.append(f"cluster {cluster.simulation.settings.strategy} {cluster.simulation.digest()}")
        found += results(changes)
    return found


def results(changes: list[Change]) -> list[str]:
    latest = {change.id: change.fields for change in changes if isinstance(change.fields, OperationState)}
    return [
        f"{operation.invoked_us} {operation.responded_us} {operation.client} {operation.type} {operation.key}"
        f" {operation.value} {operation.outcome}"
        for operation in latest.values()
    ]


@pytest.mark.parametrize("log", LOGS, ids=lambda log: log.stem)
def test_a_log_with_traffic_ends_the_same(log: Path) -> None:
    with chain_replication(), log.open("rb") as file:
        assert ending(*read_log(file, log.name)) == lines(log.with_suffix(".txt"))


def test_a_link_to_a_comparison_with_traffic_ends_the_same() -> None:
    (link,) = lines(VERSION_4 / "running" / "comparison.link")
    assert ending(*unpack(link.removeprefix("run#"))) == lines(VERSION_4 / "running" / "comparison.txt")


def test_every_strategy_has_a_log() -> None:
    headings = [lines(log.with_suffix(".txt"))[0] for log in LOGS]
    assert {heading.split()[1] for heading in headings} >= set(BUILT_IN)


def rooms_in_the_database() -> list[str]:
    browser = json.loads((STATIC_SITE / "browser.json").read_bytes())
    return [record["json"] for record in browser["indexedDB"]["rooms"]]


def rooms_in_the_export() -> list[str]:
    export = json.loads((STATIC_SITE / "progress.json").read_bytes())
    return [json.dumps(room) for room in export["rooms"]]


@pytest.mark.parametrize("read_rooms", [rooms_in_the_database, rooms_in_the_export])
def test_a_room_of_a_static_site_and_its_branch_end_the_same(read_rooms) -> None:
    host = BrowserHost(lambda name: b"[]", lambda *event: None)

    def ask(event: str, **request: str) -> dict:
        return json.loads(host.on_request(1, "en", event, json.dumps(request)))

    for room in read_rooms():
        host.restore(room)
    for room, digest in json.loads((STATIC_SITE / "digests.json").read_bytes()).items():
        assert ask("join", room=room)["notes"] == []
        assert ask("digest")["digest"] == digest
    assert [branch["name"] for branch in ask("branches")["branches"]] == [None, "Without n1"]
