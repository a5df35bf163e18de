"""What 1.0.0 had built in is still there, or leads to what has replaced it."""

from tests.support.http_client import fetch
from tests.support.server import UNLIMITED, Server
from tests.support.stability import lines

SETTINGS = UNLIMITED

INCIDENTS = """
deleted-row-returns flickering-row old-tombstone same-timestamp overtaken-write early-transaction lost-items
counted-twice unsettled-transaction hint-window more-copies hanging-replica two-copies failed-write missed-write
each-quorum far-coordinator two-zones manual-failover stale-leader
"""
CHALLENGES = [line.split()[1] for line in lines("names.txt") if line.startswith("challenge ")]


def test_every_challenge_incident_and_scenario_still_leads_to_a_page(server: Server) -> None:
    paths = [f"/challenges/{slug}" for slug in CHALLENGES]
    paths += [f"/incidents/{name}{run}" for name in INCIDENTS.split() for run in ("", "/fix")]
    paths += [f"/scenario/{line.split()[0]}" for line in lines("scenarios.txt")]
    assert len(paths) == 26 + 2 * 20 + 47
    lost = []
    for path in ("/challenges", "/incidents", *paths):
        if (answer := fetch(server, path)).status == 301:
            answer = fetch(server, answer.headers["Location"])
        lost += [path] * (answer.status != 200)
    assert lost == []
