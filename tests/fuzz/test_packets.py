"""A long run of the fuzzer ``packets``."""

from pathlib import Path

import pytest

from tests.fuzz.packets import WITHOUT_LIMITS, attack
from tests.support.server import Server


@pytest.mark.release("server")
def test_the_server_does_not_grow_over_many_messages(tmp_path: Path) -> None:
    """Each case of the fuzzer has a new server, and is too short to show a slow leak."""
    with Server(tmp_path, **WITHOUT_LIMITS) as server:
        attack(server, 1, 100_000)
