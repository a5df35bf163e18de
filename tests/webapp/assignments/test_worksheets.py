"""Assigned worksheets: the server judges the taps, and the one that decides a question is final."""

import json
from typing import Any

import pytest

from engine.worksheets.worksheet import solution
from tests.support import ROOT
from tests.support.assignments import CHAPTER, Assigned
from tests.support.server import UNLIMITED, Server
from webapp.content.worksheets import WORKSHEETS

pytestmark = pytest.mark.slow

SETTINGS = UNLIMITED

PUZZLES = {
    "new-old-inversion": "history-by-hand",
    "consistent-hashing": "ring-by-hand",
    "gossip-at-scale": "merkle-by-hand",
}
RING = "question-ring_walk"


def points(work: Assigned, name: str) -> dict[str, int]:
    return {key: result["points"] for key, result in work.results()[name].items()}


def test_a_worksheet_earns_its_lessons_point_and_so_does_a_saved_solution_to_the_former_puzzle(server: Server) -> None:
    work = Assigned(server, [{"kind": "lesson", "name": slug} for slug in PUZZLES])
    ada, ben = work.known.join("Ada"), work.known.join("Ben")
    saved = json.loads((ROOT / "tests/stability/version_3.1.0/term/site.json").read_text())["unsent"]
    for slug, name in PUZZLES.items():
        key = f"lesson-{slug}"
        taps = solution(WORKSHEETS[name])
        assert work.hand_in(ada, key, {"type": "taps", "taps": taps.rpartition(".")[0]})["receipt"] is None
        assert work.hand_in(ada, key, {"type": "taps", "taps": "solved"})["error"]["field"] == "taps"
        assert work.hand_in(ada, key, {"type": "taps", "taps": taps})["receipt"]
        work.hand_in(ben, key, next(entry["proof"] for entry in saved if entry["key"] == key))
    assert points(work, "Ada") == points(work, "Ben") == {f"lesson-{slug}": 1 for slug in PUZZLES}


def test_taps_solve_no_other_puzzle(server: Server) -> None:
    work = Assigned(server, [{"kind": "lesson", "name": "two-writers"}])
    proof = {"type": "taps", "taps": solution(WORKSHEETS["vectors-by-hand"])}
    assert work.hand_in(work.known.join("Ada"), "lesson-two-writers", proof)["error"]["code"] == "wrong_proof"


def replica_places(picture: dict[str, Any]) -> list[str]:
    racks = [place["rack"] for place in picture["places"]]
    return [str(racks.index(rack)) for rack in dict.fromkeys(racks)]


def test_the_tap_that_decides_a_question_is_final(server: Server) -> None:
    work = Assigned(server, [{"kind": "question", "name": "ring_walk"}])

    def send(token: str, *taps: str) -> Any:
        return work.known.ask("POST", f"worksheets/{CHAPTER}/{RING}", {"taps": ".".join(taps)}, token)["worksheet"]

    ada, ben = work.known.join("Ada"), work.known.join("Ben")
    first = replica_places(send(ada)["picture"])
    second = send(ada, *first, "next")
    assert (second["next_tap"], points(work, "Ada")) == (None, {})
    assert send(ada, *first, "next", *replica_places(second["picture"]))["state"] == "solved"

    picture = send(ben)["picture"]
    right = replica_places(picture)
    replicas = {picture["places"][int(place)]["node"] for place in right}
    wrong = next(str(number) for number, place in enumerate(picture["places"]) if place["node"] not in replicas)
    # A tap that can't be made doesn't save him from the wrong one before it.
    assert send(ben, wrong, "x")["state"] == "failed"
    assert send(ben, *right)["taps"] == wrong
    assert work.hand_in(ben, RING, {"type": "choice", "choice": ".".join(right)})["error"]["code"] == "wrong_proof"
    assert (points(work, "Ada"), points(work, "Ben")) == ({RING: 1}, {RING: 0})
