"""Every built-in scenario: its form, script, end, and exact transcript."""

import os
import re
import subprocess
import sys

import msgspec
import pytest

from engine import SCENARIOS, Simulation
from engine.checks import converged
from tests.support import ROOT
from tests.support.scenario_transcripts import FOLDER, SEED, Run, transcript_of

RENEW = f"if it is meant, run `{sys.executable} -m tests.engine.scenarios.renew` and read the difference"

# In these scenarios, replicas differ at the end, and that's the point.
APART = {"sticky-client", "failed-write-surfaces", "one-random-node"}

DIGESTS = """
from engine import SCENARIOS
from tests.support.scenario_transcripts import Run
for name in SCENARIOS:
    print(name, Run(name).digest)
"""


def test_scenarios_have_kebab_case_names_and_all_texts() -> None:
    for name, scenario in SCENARIOS.items():
        assert scenario.name == name
        assert re.fullmatch(r"[a-z0-9]+(-[a-z0-9]+)*", name)
        assert scenario.title and scenario.text.endswith("."), name
        assert scenario.claim.endswith(".") and "\n" not in scenario.claim, name
    titles = [scenario.title for scenario in SCENARIOS.values()]
    assert len(set(titles)) == len(titles)


def test_every_scenario_has_a_transcript() -> None:
    assert {path.stem for path in FOLDER.glob("*.txt")} == set(SCENARIOS), RENEW


@pytest.mark.parametrize("name", SCENARIOS)
def test_scripts_are_in_order_and_no_command_is_refused(name: str) -> None:
    scenario = SCENARIOS[name]
    sim = Simulation(msgspec.structs.replace(scenario, script=()), SEED)
    times = [scripted.at_us for scripted in scenario.script]
    assert times == sorted(times)
    for scripted in scenario.script:
        sim.run_until(scripted.at_us)
        sim.apply(scripted.command)
    assert not times or times[-1] < scenario.ends_us


@pytest.mark.parametrize("name", SCENARIOS)
def test_scenarios_end_when_everything_is_settled(name: str) -> None:
    run = Run(name)
    pending = [operation for operation, state in run.operations.items() if state.outcome == "pending"]
    assert pending == []
    under_way = [c.id for c in run.at() if c.kind == "message" and c.fields.fate in ("in_flight", "held")]
    assert under_way == [] or run.scenario.settings.failover_us, "only signs of life never end"
    assert converged(run.at(), run.sim.replicas_of).word == ("violated" if name in APART else "ok")


@pytest.mark.parametrize("name", SCENARIOS)
def test_transcripts_have_not_changed(name: str) -> None:
    golden = transcript_of(name)
    assert golden.exists(), f"there is no transcript of {name}: {RENEW}"
    transcript = Run(name).transcript()
    assert transcript.splitlines() == golden.read_text().splitlines(), f"{name} tells something else now: {RENEW}"


@pytest.mark.slow
def test_digests_are_the_same_in_every_process() -> None:
    printed = {
        subprocess.run(
            [sys.executable, "-c", DIGESTS],
            cwd=ROOT,
            env={**os.environ, "PYTHONHASHSEED": hash_seed},
            capture_output=True,
            text=True,
            check=True,
        ).stdout
        for hash_seed in ("1", "2")
    }
    assert printed == {"".join(f"{name} {Run(name).digest}\n" for name in SCENARIOS)}
