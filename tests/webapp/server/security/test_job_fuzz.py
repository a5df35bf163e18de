"""Random jobs that get past the check of their form. Over HTTP, few do, and a stream fails after its status 200."""

import json
import re
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import msgspec
import pytest
from msgspec.inspect import type_info

from engine import SCENARIOS
from engine.cluster import PROTOCOLS, first_settings
from engine.counterexamples import InjectedFault, SearchSpace, find
from engine.model.commands import Command, Configure, Mishandle, Read, Write
from engine.model.guarantees import Guarantee
from engine.model.outcomes import Refused
from engine.model.units import SECOND
from tests.support.invalid_messages import ODD, Maker
from tests.support.seeds import IS_FUZZING, each_seed
from webapp.challenges.catalog import BREAK, BUILD
from webapp.challenges.jobs import AssessDesign, PlayAttack
from webapp.guarantees.jobs import BreakGuarantee
from webapp.guarantees.searching import FindCounterexample, SearchProgress
from webapp.histories.charts import charts_of
from webapp.histories.jobs import CheckHistories
from webapp.player.jobs import StreamEmbed
from webapp.server.jobs import Job

WRITE, READ = Write("A", "x", "apple"), Read("B", "x")
HISTORIES = (
    "A: |--Wx1--|  |-Rx2-|\nB:   |--Wx2-->\nC: |Rx|",
    "{:process 0 :type :invoke :f :cas :value [1 2]} {:process 0 :type :ok :f :cas :value [1 2]}"
    "{:process 1 :type :invoke :f :read :value nil} {:process 1 :type :ok :f :read :value 3}",
)
ODD_TEXTS = [*(odd.decode() for odd in ODD if len(odd) < 500), "nil", "#{1}", "1/0", "#inst 1", "#uuid 1", "\\a", "1M"]


def settings(maker: Maker) -> dict[str, Any]:
    """Return a few settings, because many would almost always conflict."""
    # Any text has the type of a strategy, but random ones would all be refused before the job starts.
    made = maker.valid(type_info(Configure)) | {"strategy": maker.rng.choice(list(PROTOCOLS))}
    return {
        name: value for name, value in made.items() if name != "type" and value is not None and maker.rng.random() < 0.3
    }


def search(maker: Maker) -> Job:
    space = maker.valid(type_info(SearchSpace)) | {"settings": settings(maker)}
    return FindCounterexample(msgspec.convert(space, SearchSpace), runs_max=5)


def promise(maker: Maker) -> Job:
    space = SearchSpace(settings=msgspec.convert({"w": 1, "r": 1} | settings(maker), Configure))
    return BreakGuarantee(maker.valid(type_info(Guarantee)), first_settings(space.scenario((WRITE,))))


def attack(maker: Maker) -> Job:
    space = msgspec.to_builtins(maker.rng.choice(BREAK).space)
    # Most changes are refused before the job starts, so change only one part at a time.
    part = maker.rng.choice(("settings", "space", "faults"))
    if part == "settings":
        space["settings"] |= settings(maker)
    elif part == "space":
        space |= {
            name: value for name, value in maker.valid(type_info(SearchSpace)).items() if maker.rng.random() < 0.3
        }
    fault = InjectedFault(maker.rng.choice(space["faults"] or ["loss"]), maker.rng.choice(("n1", "m1", "m4")), 0)
    return PlayAttack(msgspec.convert(space, SearchSpace), (fault,) * maker.rng.randrange(2) * (part == "faults"))


def design(maker: Maker) -> Job:
    challenge = maker.rng.choice(BUILD)
    return AssessDesign(challenge.slug, {name: maker.rng.choice(of)[0] for name, of in challenge.prices.items()})


def embedded(maker: Maker) -> Job:
    rng = maker.rng
    pairs = " ".join(f"{name}={json.dumps(value)}" for name, value in settings(maker).items())
    options = {"scenario": rng.choice(list(SCENARIOS)), "to": "10", "settings": pairs}
    if rng.random() < 0.3:
        options |= {"task": "Try it", "goal": f"operation {rng.choice(('value', 'round'))}={rng.choice(ODD_TEXTS)}"}
    maker.known["message"] = ["m1", "m2"]
    commands = [msgspec.to_builtins(READ), maker.valid(type_info(rng.choice((Command, Mishandle))))]
    moves = [{"at_us": 0, "command": command} for command in commands[: rng.randrange(3)]]
    return msgspec.convert({"request": {"options": options, "moves": moves}}, StreamEmbed)


def history(maker: Maker) -> Job:
    words = re.findall(r":?\w+|\W", maker.rng.choice(HISTORIES))
    words[maker.rng.randrange(len(words))] = maker.rng.choice(ODD_TEXTS)
    return CheckHistories("".join(words).encode())


def read_until_a_search_is_slow(line: object) -> None:
    if isinstance(line, SearchProgress):
        raise Refused("busy")


# How many jobs of each kind to try: in the tests, and in each case of `make fuzz`.
COUNTS: dict[Callable[[Maker], Job], tuple[int, int]] = {
    search: (12, 15),
    promise: (0, 2),
    attack: (12, 15),
    design: (0, 3),
    embedded: (20, 60),
    history: (50, 300),
}


@each_seed(1, fuzz=1)
@pytest.mark.parametrize("make", [make for make, counts in COUNTS.items() if counts[IS_FUZZING]])
def test_a_job_is_answered_or_refused(make: Callable[[Maker], Job], seed: int) -> None:
    maker, answered = Maker(seed + 1), 0
    count = COUNTS[make][IS_FUZZING]
    for _ in range(count):
        with suppress(Refused, msgspec.ValidationError):
            msgspec.json.encode(make(maker).run(read_until_a_search_is_slow))
            answered += 1
    assert IS_FUZZING or answered >= count // 4


@pytest.mark.parametrize("value", [r'"\ud800"', r'"\\\ud800"', r"\ud800", "#inst 1", "#uuid 1"])
def test_odd_values_in_a_jepsen_history(value: str) -> None:
    charts, problems = charts_of(f"{{:process {value} :type :invoke :f :write :value {value}}}")
    assert len(json.loads(msgspec.json.encode([*charts, *problems]))) == 1


@pytest.mark.release("server")
def test_one_run_of_a_search_is_limited() -> None:
    leader = Configure(strategy="leader", failover_us=SECOND // 100)
    with pytest.raises(Refused, match="invalid"):
        find(SearchSpace(nodes=50, settings=leader, operations=(WRITE,) * 80), runs_max=1)
