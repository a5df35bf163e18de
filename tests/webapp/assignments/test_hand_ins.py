"""Assignments on a real server: only what the server can replay gets a point."""

import csv
import io
import re
from base64 import b64decode
from contextlib import closing
from pathlib import Path
from typing import Any
from urllib.parse import unquote
from zipfile import ZipFile

import msgspec
import pytest
from msgspec import structs

from engine import ENGINE_VERSION
from engine.model.commands import Configure, Gossip, Read
from tests.support.assignments import (
    ATTACK,
    BEST_ATTACK,
    CHAPTER,
    DESIGN,
    EXERCISE,
    ITEMS,
    LESSON,
    QUESTION,
    Assigned,
    log_proof,
    now_ms,
    puzzle,
)
from tests.support.school import School
from tests.support.server import UNLIMITED, Server
from webapp.assignments.hand_ins import HandIns
from webapp.challenges.catalog import BREAK, BUILD
from webapp.classroom.model.chapters import ClassChapter, QuestionItem
from webapp.classroom.model.commands import Assign
from webapp.classroom.people.admission import JoinRequest
from webapp.lab.exercises import exercises
from webapp.lab.feedback import report_on
from webapp.lessons.lesson import built_in
from webapp.lessons.puzzle import puzzle_of
from webapp.runs.replay import pack
from webapp.runs.scenarios import row_of, with_settings
from webapp.server.jobs import Answer, Job, last_line
from webapp.store.log_file import read_log

pytestmark = pytest.mark.slow

SETTINGS = UNLIMITED

START, STEPS = puzzle()
SOLVED = log_proof(START, STEPS)


def code(source: str, passes: bool = True) -> dict[str, Any]:
    return {"type": "code", "source": source, "passes": passes}


def choice(text: str) -> dict[str, str]:
    return {"type": "choice", "choice": text}


@pytest.mark.parametrize("slug", [lesson.slug for lesson in built_in() if lesson.experiment.has_puzzle])
def test_each_puzzle_is_solved_by_its_solution_but_not_by_waiting_or_watching(slug: str) -> None:
    rules, (start, steps) = puzzle_of(built_in().get(slug)), puzzle(slug)
    proofs = log_proof(start, steps), log_proof(start, []), log_proof(puzzle(slug, show=True)[0], [])
    attempts = [rules.judge(*read_log(io.BytesIO(proof["log"].encode()), "log")) for proof in proofs]
    assert [attempt.is_solved for attempt in attempts] == [True, False, False]


def test_the_results_have_what_the_students_did(server: Server) -> None:
    work = Assigned(server, ITEMS[:4])
    known, (ada, ben, _) = work.known, map(work.known.join, ("Ada", "Ben", "Cleo"))
    right = {
        LESSON: SOLVED,
        ATTACK: BEST_ATTACK,
        DESIGN: {"type": "solution", "solution": BUILD[0].best},
        EXERCISE: code(exercises()["one-node"].solution),
    }
    receipts = {key: work.hand_in(ada, key, proof)["receipt"] for key, proof in right.items()}
    assert {key: result["receipt"] for key, result in work.results()["Ada"].items()} == receipts
    assert work.hand_in(ada, LESSON, SOLVED)["receipt"] == receipts[LESSON]
    known.do("edit_member", member="m1", name="Ada", student_id="=1/../1")
    work.hand_in(ben, EXERCISE, code("# Exercise: 1\n1 +"))
    work.set_deadline(now_ms() - 1)
    work.hand_in(ben, ATTACK, BEST_ATTACK)

    table = known.call("GET", "results.csv?decimal=comma").content.decode("utf-8-sig")
    heads, *rows = csv.reader(io.StringIO(table), delimiter=";")
    assert heads[:3] == ["Name", "Student ID", "Total (of 3)"]
    assert [row[:-3] for row in rows] == [
        ["Ada", "'=1/../1", "3", "3", "Solved", "Solved", "Solved", "Passes (self-reported)"],
        ["Ben", "", "0", "0", "", "Solved, late", "", "Passes (self-reported)"],
        ["Cleo", "", "0", "0", "", "", "", ""],
    ]
    with ZipFile(io.BytesIO(known.call("GET", "code.zip").content)) as files:
        sources = {name: files.read(name).decode() for name in files.namelist()}
    assert sources.keys() == {"hand-ins/c1-one-node/Ada-1-1-m1.py", "hand-ins/c1-one-node/Ben-m2.py"}
    assert exercises()["one-node"].solution in sources["hand-ins/c1-one-node/Ada-1-1-m1.py"]
    assert report_on(sources["hand-ins/c1-one-node/Ben-m2.py"]).word == "cannot_run"
    link = known.ask("GET", "members/m2/results")["token"]
    assert known.ask("GET", "assignments", token=link)["name"] == "Ben"


def from_old_engine(proof: dict[str, str]) -> dict[str, str]:
    return proof | {"log": re.sub(r'"engine_version":\d+', '"engine_version":1', proof["log"], count=1)}


def test_moves_from_an_earlier_version_of_a_puzzle_are_judged_on_the_current_one(server: Server) -> None:
    work = Assigned(server)
    reworded = structs.replace(START, scenario=structs.replace(START.scenario, name="old", title="Old", goals=()))
    earlier_steps = [(at_us - STEPS[0][0], command) for at_us, command in STEPS]
    # Its own script solves this one.
    solved_already = structs.replace(puzzle(show=True)[0].scenario, clients=("A", "B", "C", "D"))
    attempts = [
        (log_proof(reworded, STEPS), True),
        (log_proof(reworded, earlier_steps), True),
        (from_old_engine(log_proof(structs.replace(START, seed=99), STEPS)), True),
        (log_proof(reworded, STEPS[:-1]), False),
        (from_old_engine(log_proof(structs.replace(START, scenario=solved_already), [])), False),
    ]
    for number, (proof, is_solved) in enumerate(attempts):
        answer = work.hand_in(work.known.join(f"Student {number}"), LESSON, proof)
        assert (answer["receipt"] is not None) == is_solved, number


def test_forged_results_get_no_credit(server: Server) -> None:
    work = Assigned(server)
    eve, _ = map(work.known.join, ("Eve", "Ada"))
    easier = structs.replace(START, scenario=with_settings(START.scenario, Configure(read_repair="blocking")))
    last_us = STEPS[-1][0]
    reads = [(last_us - 9 + number, Read("B", "x")) for number in range(9)]
    for key, proof, expected in (
        (LESSON, SOLVED | {"points": 1}, "invalid"),
        (LESSON, code(""), "wrong_proof"),
        (LESSON, choice("ok"), "wrong_proof"),
        (LESSON, log_proof(*puzzle("fail-is-not-undone")), "other_cluster"),
        (LESSON, log_proof(easier, STEPS), "other_cluster"),
        (LESSON, log_proof(structs.replace(START, seed=99), STEPS), "other_cluster"),
        (LESSON, from_old_engine(log_proof(easier, [(last_us, Gossip())])), "forbidden_action"),
        (LESSON, log_proof(START, [(STEPS[0][0], Configure(w=1, r=1)), *STEPS]), "forbidden_action"),
        (LESSON, log_proof(START, [STEPS[0], (last_us, Gossip())]), "forbidden_action"),
        (LESSON, log_proof(START, [(0, STEPS[0][1]), *STEPS[1:]]), "forbidden_action"),
        (LESSON, log_proof(START, [*STEPS[:-1], *reads, STEPS[-1]]), "forbidden_action"),
        (LESSON, {"type": "log", "log": "solved"}, "bad_log"),
        (ATTACK, {"type": "solution", "solution": msgspec.to_builtins(BREAK[1].best)}, "invalid"),
        (DESIGN, {"type": "solution", "solution": {**BUILD[0].best, "w": 40}}, "invalid"),
        (DESIGN, {"type": "solution", "solution": {"nodes": 9, "latency": "EVEN"}}, "invalid"),
        (DESIGN, BEST_ATTACK, "wrong_proof"),
        (QUESTION, choice("right"), "unknown_choice"),
        (QUESTION, BEST_ATTACK, "wrong_proof"),
        (EXERCISE, SOLVED, "wrong_proof"),
        (EXERCISE, code("\ud800"), "invalid"),
        (f"challenge-{BREAK[1].slug}", BEST_ATTACK, "not_assigned"),
    ):
        assert work.hand_in(eve, key, proof)["error"]["code"] == expected, proof
    for claim in ({"member": "m2"}, {"at_ms": 1}):
        answer = work.known.call("POST", f"assignments/{CHAPTER}/{LESSON}", {"proof": SOLVED, **claim}, eve)
        assert answer.error["code"] == "invalid"
    for key, proof in (
        (LESSON, log_proof(START, STEPS[:-1])),
        (LESSON, log_proof(START, [(10**15, STEPS[0][1])])),
        (ATTACK, {"type": "solution", "solution": []}),
    ):
        assert not work.hand_in(eve, key, proof).get("receipt")
    assert work.results() == {"Ada": {}, "Eve": {}}
    assert work.hand_in(eve, EXERCISE, code("\0"))["result"]["points"] == 0


def test_each_student_gets_their_own_question_and_one_try(server: Server) -> None:
    work, path = Assigned(server, ITEMS[4:]), f"assignments/{CHAPTER}/{QUESTION}"
    tokens = [work.known.join(name) for name in ("Ada", "Ben", "Cleo")]
    posed = [work.known.ask("GET", path, token=token) for token in tokens]
    assert len({str(question["card"]) for question in posed}) > 1
    assert [question["answer"] for question in posed] == [None] * 3
    (first, _), (second, _), *_ = posed[0]["card"]["choices"]
    result = work.hand_in(tokens[0], QUESTION, choice(first))["result"]
    assert work.hand_in(tokens[0], QUESTION, choice(second))["error"]["code"] == "already_answered"
    shown = work.known.ask("GET", path, token=tokens[0])
    assert (shown["card"], shown["choice"]) == (posed[0]["card"], first)
    assert result["points"] == (shown["answer"]["right"] == first)


def test_the_answer_to_a_teachers_question_stays_hidden_until_the_deadline(server: Server) -> None:
    write = {"type": "write", "client": "A", "key": "x", "value": "pear"}
    item = {"kind": "question", "notes": "Secret", "packed": pack(row_of("five-nodes", 1, 0), []), "operation": write}
    work = Assigned(server, [item])
    known, tokens = work.known, {text: work.known.join(text) for text in ("ok", "fail")}
    key = known.ask("GET")["chapters"][-1]["items"][0]["key"]
    path = f"assignments/{CHAPTER}/{key}"
    for text, token in tokens.items():
        result = work.hand_in(token, key, choice(text))["result"]
        assert (result["word"], result["points"]) == ("answered", 0)
        hidden = known.call("GET", "assignments", token=token).text + known.call("GET", path, token=token).text
        assert not [secret for secret in ('"right"', "Secret", "solved", "wrong", known.code) if secret in hidden]
    work.set_deadline(now_ms() - 1)
    assert known.ask("GET", path, token=tokens["fail"])["answer"]["right"] == "ok"
    sheets = [known.ask("GET", "assignments", token=token)["assignments"][0] for token in tokens.values()]
    assert [sheet["results"][key]["points"] for sheet in sheets] == [1, 0]


def test_a_question_about_a_run_from_another_version_says_so(server: Server) -> None:
    old_row = structs.replace(row_of("five-nodes", 1, 0), engine_version=ENGINE_VERSION - 1)
    item = {"kind": "question", "packed": pack(old_row, []), "operation": {"type": "read", "client": "A", "key": "x"}}
    known = Assigned(server, [item]).known
    key = known.ask("GET")["chapters"][-1]["items"][0]["key"]
    question = known.ask("GET", f"assignments/{CHAPTER}/{key}", token=known.join("Ada"))
    assert [note["code"] for note in question["notes"]] == ["other_engine"]


def test_students_get_the_par_of_a_challenge_but_not_its_solution(server: Server) -> None:
    custom = {"kind": "challenge", "custom": msgspec.to_builtins(BREAK[0])}
    known = Assigned(server, [ITEMS[1], ITEMS[2], custom]).known
    ada = known.join("Ada")
    link = known.ask("GET", "assignments", token=ada)["assignments"][0]["items"][-1]["path"]
    sent = [msgspec.json.decode(b64decode(unquote(link.partition("=")[2])))]
    for place in range(3):
        known.do("go_to_item", chapter=CHAPTER, place=place)
        sent.append(known.ask("GET", "item", token=ada)["challenge"])
    assert all(challenge["par"] > 0 and "best" not in challenge for challenge in sent)


def test_a_question_about_a_sandbox_is_only_worked_out_once(tmp_path: Path) -> None:
    jobs = []

    def run(job: Job) -> Answer:
        jobs.append(job)
        return last_line(job.encode(), print)

    read = {"type": "read", "client": "A", "key": "x"}
    item = QuestionItem(packed=pack(row_of("five-nodes", 1, 0), []), operation=read)
    with closing(School(tmp_path)) as school:
        row, token = school.classes.create("Quorums", chapters=[(CHAPTER, ClassChapter(1, "Mine", (item,)))])
        school.classes.do(school.classes.access(token), Assign(CHAPTER, 2**50))
        hand_ins = HandIns(school.classes, run, b"secret")
        students = [school.classes.access(school.classes.join(row.id, JoinRequest(name))) for name in ("Ada", "Ben")]
        first, second = (hand_ins.question(student, CHAPTER, item.key)[0] for student in students)
    assert first["card"] == second["card"]
    assert len(jobs) == 1
