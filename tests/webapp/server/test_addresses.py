"""What 1.0.0 had built in is still there, or leads to what has replaced it."""

import pytest

from tests.support.http_client import fetch
from tests.support.server import UNLIMITED, Server

SETTINGS = UNLIMITED

INCIDENTS = """
deleted-row-returns flickering-row old-tombstone same-timestamp overtaken-write early-transaction lost-items
counted-twice unsettled-transaction hint-window more-copies hanging-replica two-copies failed-write missed-write
each-quorum far-coordinator two-zones manual-failover stale-leader
"""
CHALLENGES = """
slow_mail two_against_four wrong_clock own_post double_count amnesia beyond_repair undead two_captains understudies
refresh double_vision coup unfinished_business sticky now_you_see_it perfect_crime one_spare front_page night_shift
fire_drill succession never_say_no two_shores no_way_back last_ticket
"""
SCENARIOS = """
five-nodes five-masters smallest-quorums just-misses overlap one-random-node slow-node failed-write-surfaces
same-write-again new-old-inversion write-back partition one-way-cut wiped-node coordinator-dies sleeping-node
read-repair hinted-handoff hint-lost sloppy-quorum rumor merkle-tree second-round ask-first written-twice written-once
skewed-clock siblings same-coordinator leader-dies semi-synchronous split-brain stale-follower frozen-node election
three-of-eight node-joins node-leaves deleted-value-returns three-datacenters sticky-client last-seat
last-seat-with-paxos cart-siblings dynamo cassandra riak
"""


@pytest.mark.slow
def test_every_challenge_incident_and_scenario_still_leads_to_a_page(server: Server) -> None:
    paths = [f"/challenges/{slug}" for slug in CHALLENGES.split()]
    paths += [f"/incidents/{name}{run}" for name in INCIDENTS.split() for run in ("", "/fix")]
    paths += [f"/scenario/{name}" for name in SCENARIOS.split()]
    assert len(paths) == 26 + 2 * 20 + 47
    lost = []
    for path in ("/challenges", "/incidents", *paths):
        if (answer := fetch(server, path)).status == 301:
            answer = fetch(server, answer.headers["Location"])
        lost += [path] * (answer.status != 200)
    assert lost == []
