"""A whole class hands in together, from one address, next to a live class. The server is killed halfway through."""

import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from http.client import HTTPException
from pathlib import Path

import pytest

from tests.support.assignments import ATTACK, BEST_ATTACK, LESSON, Assigned, log_proof, puzzle
from tests.support.classroom import Person, new_class
from tests.support.server import Server

STUDENTS = 300
HAND_INS_WITHIN_S = 15
# As in static/js/learner/hand_in.js.
RETRY_S = 2
# On a busy machine. A class that had to wait for the replays would take much longer.
ANSWER_WITHIN_S = 2


@pytest.mark.release("workers")
def test_every_hand_in_with_a_receipt_is_there(tmp_path: Path) -> None:
    proofs = {LESSON: log_proof(*puzzle()), ATTACK: BEST_ATTACK}
    with Server(tmp_path) as server:
        assigned, live = Assigned(server), new_class(server)
        live.go_live()
        tokens, listener = [assigned.known.join(f"Student {number}") for number in range(STUDENTS)], live.join("Ada")
        receipts: dict[str, tuple[str, str]] = {}

        def hand_in(number: int) -> None:
            time.sleep(max(0, start_s + HAND_INS_WITHIN_S * number / STUDENTS - time.monotonic()))
            key = list(proofs)[number % 2]
            while time.monotonic() < start_s + 120:
                with suppress(OSError, HTTPException):
                    if receipt := assigned.hand_in(tokens[number], key, proofs[key]).get("receipt"):
                        receipts[f"Student {number}"] = key, receipt
                        return
                time.sleep(RETRY_S)

        def attend_until(count: int) -> float:
            """Return the longest that a student of the live class has waited for the server."""
            waits_s = []
            with closing(Person(server, listener)) as student:
                while len(receipts) < count and time.monotonic() < start_s + 120:
                    asked_s = time.monotonic()
                    student.does("raise_hand", up=len(waits_s) % 2 == 0)
                    waits_s.append(time.monotonic() - asked_s)
                    time.sleep(0.5)
            return max(waits_s)

        with ThreadPoolExecutor(STUDENTS) as students:
            start_s = time.monotonic()
            students.map(hand_in, range(STUDENTS))
            before_s = attend_until(STUDENTS // 2)
            server.kill()
            server.start()
            after_s = attend_until(STUDENTS)
        print(f"Done in {time.monotonic() - start_s:.1f} s. The class waited up to {max(before_s, after_s):.2f} s.")

        results = assigned.results()
        assert len(receipts) == STUDENTS
        assert {name: (key, results[name][key]["receipt"]) for name, (key, _) in receipts.items()} == receipts
        assert sum(result["points"] for own in results.values() for result in own.values()) == STUDENTS
        assert max(before_s, after_s) < ANSWER_WITHIN_S
