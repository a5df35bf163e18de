"""By default, one address without access adds at most 100 MB, and a class at that address can still hand in."""

import pytest

from tests.webapp.server.security.attack import Target
from tools.programs import needs_linux

pytestmark = [needs_linux, pytest.mark.server]

# All attacks together take about an hour. attack.py says how to run them.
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
