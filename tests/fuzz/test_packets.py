"""A short run of the fuzzer ``packets``."""

from pathlib import Path

import pytest

from tests.fuzz.packets import WITHOUT_LIMITS, attack
from tests.support.invalid_messages import EVENTS, Maker
from tests.support.server import Server
from tools.socket_events import ALL_REFUSALS

MESSAGES = 3_000


@pytest.mark.slow
def test_malicious_messages_get_answers_and_leave_the_server_unharmed(tmp_path: Path) -> None:
    with Server(tmp_path, **WITHOUT_LIMITS) as server:
        fuzz = attack(server, 7, MESSAGES)
    # Many messages get past the format checks, and some are even accepted.
    assert fuzz.answers["accepted"] > MESSAGES / 20
    assert fuzz.answers["invalid"] > MESSAGES / 5
    assert len(fuzz.answers.keys() & ALL_REFUSALS.keys()) > 20


@pytest.mark.release("server")
def test_the_server_does_not_grow_over_many_messages(tmp_path: Path) -> None:
    """Each case of the fuzzer has a new server, and is too short to show a slow leak."""
    with Server(tmp_path, **WITHOUT_LIMITS) as server:
        attack(server, 1, 100_000)


def test_equal_seeds_give_equal_messages_of_every_kind() -> None:
    def made(seed: int) -> list[str | bytes]:
        maker = Maker(seed)
        return [maker.packet(number).data for number in range(2_000)]

    assert made(3) == made(3) != made(4)
    text = "\n".join(packet for packet in made(3) if isinstance(packet, str))
    assert all(f'["{event}"' in text for event in EVENTS)
    assert any(isinstance(packet, bytes) for packet in made(3))
