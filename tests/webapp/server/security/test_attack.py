"""By default, one address without access adds at most 100 MB, and a class at that address can still hand in."""

from pathlib import Path

import pytest

from tests.release.jobs import ATTACK_JOBS
from tests.webapp.server.security.attack import Target
from tools.programs import needs_linux

pytestmark = [needs_linux, pytest.mark.server]

# All attacks together take about an hour.
PARTS = len(ATTACK_JOBS)
SAMPLE = (
    "WebSocket: Socket.IO 0",
    "GET /lessons/<slug>",
    "GET /static/<version>/<path:filename>",
    "made-up students with access: idle",
)


@pytest.fixture(scope="module")
def target(tmp_path_factory: pytest.TempPathFactory) -> Target:
    return Target(tmp_path_factory.mktemp("target"))


@pytest.mark.release("real-time")
@pytest.mark.parametrize("name", SAMPLE)
def test_a_sample_of_the_attacks_does_no_harm(target: Target, name: str) -> None:
    outcome = target.run(name)
    assert not outcome.problem, outcome


@pytest.mark.parametrize("async_mode", ["eventlet", "gevent"])
@pytest.mark.parametrize(
    "part", [pytest.param(part, marks=pytest.mark.release(job)) for part, job in enumerate(ATTACK_JOBS)]
)
def test_no_attack_does_harm(tmp_path: Path, async_mode: str, part: int) -> None:
    target = Target(tmp_path, async_mode=async_mode)
    outcomes = {name: target.run(name) for name in list(target.attacks)[part::PARTS]}
    assert {name: outcome for name, outcome in outcomes.items() if outcome.problem} == {}
