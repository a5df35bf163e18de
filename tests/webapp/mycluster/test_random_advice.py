"""Follow the printed procedures of random clusters: edit the paste as they say, and assess it again."""

import random
import re
from collections import Counter
from typing import Any, get_args

import pytest

import quorumscope as qs
from engine.model.values import ReadLevel, WriteLevel
from tests.support.placements import Host, status_of
from tests.support.procedures import PrintedProcedure

pytestmark = pytest.mark.usefixtures("few_samples")

RESULTS = {"no": "Fail", "failover": "After failover", "yes": "Work"}
KINDS = {"now": "Right now", "node": "Any one node", "zone": "Any one zone", "datacenter": "Data center "}


def random_paste(rng: random.Random) -> tuple[str, dict[str, Any]]:
    names = ["us", "eu", "asia"][: rng.choice((1, 1, 2, 2, 3))]
    states = ["UN"] * 6 + rng.choice([[]] * 6 + [["DN"], ["DN"], ["DN", "UJ", "UL"]])
    hosts: list[Host] = []
    for name in names:
        for rack in rng.choices("abcd"[: rng.randint(1, 4)], k=rng.choice((1, 2, 3, 3, 4, 5, 6))):
            hosts.append(Host(name, rack, len(hosts), rng.choice(states) if hosts else "UN"))

    factors = (1, 1, 2, 2, 3, 3, 3, 5)
    copies = {name: rng.choice(factors) for name in names if name == "us" or rng.random() < 0.9}
    replication = {"class": "NetworkTopologyStrategy", **copies}
    if rng.random() < 0.25:
        replication = {"class": "SimpleStrategy", "replication_factor": rng.choice(factors)}
    keyspace = rng.choice(("shop", '"Shop"'))
    text = status_of(hosts) + f"CREATE KEYSPACE {keyspace} WITH replication = {replication};\n"
    for table in rng.sample(("carts", '"Carts"', '"order"'), rng.randint(0, 3)):
        option = rng.choice(["id = 1"] * 4 + ["read_repair = 'NONE'", "gc_grace_seconds = 0", "gc_grace_seconds = 60"])
        column_type = rng.choice(("int", "int", "counter"))
        text += f"CREATE TABLE {keyspace}.{table} (k int PRIMARY KEY, v {column_type}) WITH {option};\n"

    def level(levels: object) -> str:
        return rng.choice([*get_args(levels), "ONE", "LOCAL_ONE", "QUORUM", "LOCAL_QUORUM"])

    return text, {"write_level": level(WriteLevel), "read_level": level(ReadLevel), "datacenter": rng.choice(names)}


def claims(answer: qs.Assessment) -> dict[str, str]:
    printed = re.findall(r"^  [✓⚠?]  (.*?)  ", str(answer), re.MULTILINE)
    return dict(zip((row.name for row in answer.promises), printed, strict=True))


def scores(answer: qs.Assessment) -> dict[str, tuple[int, int, int]]:
    """Return each row's sign, how mild its title is, and its number. More is better."""
    titles = claims(answer)
    found = {}
    for row in answer.promises:
        is_acute = bool(re.search("already|every node up|short outage", titles[row.name]))
        is_remote = row.reason in ("other_datacenter", "changes_datacenter")
        found[row.name] = ["no", "unproven", "yes"].index(row.holds), is_remote - is_acute, row.count
    return found


def cells(answer: qs.Assessment) -> dict[tuple[str, str], str]:
    found = {(KINDS["now"], "reads"): "yes", (KINDS["now"], "writes"): "yes"}
    for failure in answer.failures:
        for operation in ("reads", "writes"):
            found[KINDS[failure.kind] + failure.datacenter, operation] = getattr(failure, operation)
    return found


def follow(procedure: PrintedProcedure, text: str, choices: dict[str, Any], before: qs.Assessment) -> qs.Assessment:
    """Return the assessment after the last step. On the way, no request may stop, and no read may become stale."""
    answer = before
    has_empty_copies = False
    for step in procedure.steps:
        previous = text, choices
        choices = choices | step.levels
        if step.text.startswith("Start Cassandra"):
            for address in step.addresses:
                text = text.replace(f"DN  {address} ", f"UN  {address} ")
        for command in step.commands:
            assert not re.search(r"^(D.|.[JL]) ", text, re.MULTILINE), "Cassandra would refuse this"
            if command.startswith("ALTER"):
                text += f"{command}\n"
                has_empty_copies |= command.startswith("ALTER KEYSPACE")
            elif command.startswith("nodetool repair --full"):
                has_empty_copies = False
        assert choices["read_level"] == "ALL" or not has_empty_copies

        if (text, choices) != previous:
            answer = qs.assess(text, **choices)
            for cell in ((KINDS["now"], "reads"), (KINDS["now"], "writes")):
                assert cells(answer)[cell] == "yes" or cells(before)[cell] != "yes"
            if "fresh" in scores(before):
                assert scores(answer)["fresh"][:2] >= scores(before)["fresh"][:2]
    assert not has_empty_copies
    return answer


def check_rows(procedure: PrintedProcedure, before: qs.Assessment, after: qs.Assessment) -> None:
    old_scores, new_scores = scores(before), scores(after)
    old_claims, new_claims = claims(before), claims(after)
    for name, old in old_scores.items():
        new = new_scores[name]
        assert (f"{old_claims[name]} → {new_claims[name]}" in procedure.better) == (new[:2] > old[:2]), name
        if new < old:
            assert any(new_claims[name] in line for line in procedure.worse), name


def check_failures(procedure: PrintedProcedure, before: qs.Assessment, after: qs.Assessment) -> None:
    home = before.datacenters[0]
    for (label, operation), old in cells(before).items():
        new = cells(after)[label, operation]
        pattern = re.compile(
            rf"{label}.* · [\w ]*{operation}[\w ]*(?: · for clients in .*{home}.*)?: (.*)", re.IGNORECASE
        )
        gain = list(RESULTS).index(new) - list(RESULTS).index(old)
        for lines, is_expected in ((procedure.better, gain > 0), (procedure.worse, gain < 0)):
            said = [match[1] for match in map(pattern.fullmatch, lines) if match]
            assert said == ([f"{RESULTS[old]} → {RESULTS[new]}"] if is_expected else [])


@pytest.mark.parametrize(
    "count", [8, pytest.param(100, marks=pytest.mark.slow), pytest.param(1000, marks=pytest.mark.release("server"))]
)
def test_advice_improves_its_row_and_names_every_row_that_gets_worse(count: int) -> None:
    seen = Counter[str]()
    for rng in map(random.Random, range(4 * count)):
        text, choices = random_paste(rng)
        try:
            before = qs.assess(text, **choices)
        except qs.Refused as refused:
            if refused.code in ("level_too_high", "unknown_datacenter"):
                continue
            raise
        for number in range(1, len(before.procedures) + 1):
            procedure = PrintedProcedure(before, number)
            try:
                after = follow(procedure, text, choices, before)
                rows = [row.name for row in before.promises if row.procedure == number]
                assert rows and all(scores(after)[name][:2] > scores(before)[name][:2] for name in rows)
                check_rows(procedure, before, after)
                check_failures(procedure, before, after)
            except AssertionError as error:
                error.add_note(f"{text}{choices}\n{procedure.text}")
                raise
        seen.update(clusters=1, advised=bool(before.procedures), procedures=len(before.procedures))
        if seen["advised"] == count:
            break
    print(seen)
    assert seen["advised"] == count
