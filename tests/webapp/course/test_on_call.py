"""Each ticket can be found and fixed with the console, and rarely by guessing."""

import re
from collections.abc import Callable
from functools import cache
from itertools import product
from random import Random

import pytest
from msgspec import json

from webapp.assignments.hand_ins import TICKETS_MAX
from webapp.course.on_call import STREAK, draw_ticket, judge, look
from webapp.course.tickets import ALL, QUORUM, REPAIR, Ticket, alter, connect, read, tickets, write

pytestmark = pytest.mark.slow

SCAN = "SELECT * FROM shop.orders;"
TICKETS = tickets()
BY_CAUSE: dict[str, Ticket] = {ticket.cause: ticket for ticket in TICKETS}
FIXES = sorted({tuple(ticket.fix) for ticket in TICKETS})

each_ticket = pytest.mark.parametrize("ticket", TICKETS, ids=lambda ticket: ticket.cause)


def shows_clues(ticket: Ticket, suspected: Ticket) -> bool:
    replies = "\n".join(line.reply for line in look(ticket, tuple(suspected.evidence)).lines)
    return bool(re.search(".*".join(map(re.escape, suspected.clues)), replies, re.DOTALL))


@each_ticket
def test_the_drill_shows_the_symptom_until_it_is_fixed(ticket: Ticket) -> None:
    assert judge(ticket, ()).verdict == ticket.symptom
    assert judge(ticket, tuple(ticket.evidence)).verdict == ticket.symptom
    assert judge(ticket, tuple(ticket.fix)).verdict == "closed"
    assert judge(ticket, (*ticket.evidence, *ticket.fix)).verdict == "closed"
    assert ticket.level in look(ticket, ("CONSISTENCY;",)).lines[0].reply


@each_ticket
def test_the_evidence_points_to_one_cause(ticket: Ticket) -> None:
    assert {other.cause for other in TICKETS if shows_clues(ticket, other)} == {ticket.cause}


@pytest.mark.parametrize("cause", ["unrepaired", "milliseconds"])
def test_a_first_read_shows_the_complaint(cause: str) -> None:
    assert look(BY_CAUSE[cause], (read("ada"),)).lines[0].value == "apple"


def test_before_the_drill_only_the_symptom_and_the_replies_differ() -> None:
    views = {json.encode(look(ticket, ("USE shop;", "help"))) for ticket in TICKETS}
    assert len(views) == len({ticket.symptom for ticket in TICKETS})


@pytest.mark.parametrize(
    ("cause", "lines", "verdict"),
    [
        ("all", ["CONSISTENCY TWO;"], "closed"),
        ("one", ["consistency local_quorum", connect("n2")], "closed"),
        ("one", [QUORUM, "SELECT cake"], "closed"),
        ("two", [alter(3)], "closed"),
        ("down", ["docker start n3", "docker start n3"], "closed"),
        ("milliseconds", ["INSERT INTO shop.orders (name, cake) VALUES ('ada', 'plum');"], "closed"),
        ("all", ["docker stop n3", write("ada", "plum"), "docker start n3;", "docker start n3", QUORUM], "closed"),
        ("all", ["docker stop n3", "docker start n3", "docker start n3", QUORUM], "closed"),
        ("one", [write("test", "fig"), QUORUM], "closed"),
        ("down", [REPAIR, "docker start n3", REPAIR], "closed"),
        ("all", [SCAN, QUORUM], "closed"),
        ("milliseconds", [ALL, SCAN, QUORUM, write("ada", "plum")], "closed"),
        ("unrepaired", [ALL, SCAN, QUORUM], "closed"),
        ("unrepaired", [SCAN, "nodetool repair"], "closed"),
        ("unrepaired", [ALL, SCAN, QUORUM, write("ada", "plum")], "too_much"),
        ("all", [QUORUM, "nodetool disablehandoff"], "too_much"),
        # Ada's next order would lose.
        ("milliseconds", [write("ada", "plum", timestamp=4_102_444_800_000_000)], "stale"),
        ("all", ["CONSISTENCY ONE;"], "stale"),
        ("all", ["CONSISTENCY ANY;"], "errors"),
        ("one", [ALL], "errors"),
        ("one", [QUORUM, "docker pause n1"], "errors"),
        ("unrepaired", [write("ada", "plum"), write("ben", "plum")], "stale"),
        ("all", [QUORUM, REPAIR], "too_much"),
        ("unrepaired", [alter(3), REPAIR], "too_much"),
        ("down", ["docker start n2", "docker start n3"], "too_much"),
    ],
)
def test_any_one_change_counts_if_it_lasts(cause: str, lines: list[str], verdict: str) -> None:
    assert judge(BY_CAUSE[cause], tuple(lines)).verdict == verdict


def test_a_new_cqlsh_says_that_the_app_has_another_level() -> None:
    lines = look(BY_CAUSE["all"], (connect("n2"), "CONSISTENCY;", QUORUM)).lines
    assert [(line.note, line.facts) for line in lines] == [("app_level", {"level": "ALL"})] * 2 + [(None, {})]


@cache
def closes(place: int, lines: tuple[str, ...]) -> bool:
    return judge(TICKETS[place], lines).verdict == "closed"


@pytest.mark.release("course")
def test_recipes_and_guesses_rarely_close_three_in_a_row() -> None:
    restarts = ("docker stop n2", "docker start n2", "docker stop n3", "docker start n3")
    moves = [*FIXES, restarts, (ALL, read("ada"), read("ben"), QUORUM), ("CONSISTENCY ONE;",)]
    moves += [(ALL, SCAN, QUORUM), (ALL, SCAN, QUORUM, write("ada", "plum"))]
    recipes = [*moves, *((*move, QUORUM) for move in moves), sum(FIXES, ())]
    draws = ([draw_ticket(seed, number + 1) for number in range(STREAK)] for seed in range(2000))
    shifts = [[tickets(guest).index(ticket) for ticket, guest in drawn] for drawn in draws]
    random = Random(1)

    def pass_rate(**by_symptom: list[tuple[str, ...]]) -> float:
        def is_lucky(place: int) -> bool:
            return closes(place, random.choice(by_symptom[TICKETS[place].symptom]))

        return sum(all(map(is_lucky, shift)) for shift in shifts) / len(shifts)

    plausible = {
        symptom: [tuple(ticket.fix) for ticket in TICKETS if ticket.symptom == symptom]
        for symptom in ("errors", "stale")
    }
    one_recipe = max(pass_rate(errors=[recipe], stale=[recipe]) for recipe in recipes)
    two_recipes = max(pass_rate(errors=[first], stale=[second]) for first, second in product(recipes, repeat=2))
    any_fix = pass_rate(errors=FIXES, stale=FIXES)
    plausible_fix = pass_rate(**plausible)
    print(f"{one_recipe=:.1%} {two_recipes=:.1%} {any_fix=:.1%} {plausible_fix=:.1%}")
    assert one_recipe == 0
    assert any_fix < 0.01
    assert max(two_recipes, plausible_fix) < 0.04


def test_an_assignment_has_enough_tickets_for_slips_but_few_for_guesses() -> None:
    draws = ([draw_ticket(seed, number + 1) for number in range(TICKETS_MAX)] for seed in range(300))
    shifts = [[tickets(guest).index(ticket) for ticket, guest in drawn] for drawn in draws]
    random = Random(1)

    def pass_rate(solves: Callable[[int], bool]) -> float:
        outcomes = ("".join("+" if solves(place) else "-" for place in shift) for shift in shifts)
        return sum("+" * STREAK in outcome for outcome in outcomes) / len(shifts)

    def guess(place: int) -> bool:
        suspects = [ticket for ticket in TICKETS if ticket.symptom == TICKETS[place].symptom]
        return closes(place, tuple(random.choice(suspects).fix))

    by_guessing = pass_rate(guess)
    with_slips = pass_rate(lambda _: random.random() < 0.8)
    print(f"{by_guessing=:.1%} {with_slips=:.1%}")
    assert by_guessing < 0.2
    assert with_slips > 0.9


@each_ticket
def test_the_stage_agrees_with_the_drill_about_a_stale_read(ticket: Ticket) -> None:
    run = judge(ticket, ()).run
    assert run
    assert any(change.kind == "stale_read" for change in run.changes) == (ticket.symptom == "stale")
