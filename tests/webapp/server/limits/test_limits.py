"""Rate limits per connection and address, with a fake clock."""

from collections.abc import Callable
from contextlib import nullcontext

import pytest

from engine.model.outcomes import Refused
from webapp.classroom.views import JoinLimits
from webapp.server.limits.rates import Counters, Limits, RateLimit, network
from webapp.settings import SETTINGS, ServerSettings

HERE, ELSEWHERE = "192.0.2.1", "192.0.2.2"
CLASS = range(500)


class Clock:
    def __init__(self) -> None:
        self.now_s = 1_000_000.0

    def __call__(self) -> float:
        return self.now_s


@pytest.fixture
def clock() -> Clock:
    return Clock()


def refused(ask: Callable[[], object]) -> Refused:
    with pytest.raises(Refused) as caught:
        ask()
    return caught.value


def test_a_refusal_says_when_to_try_again(clock: Clock) -> None:
    limits = Limits(ServerSettings(commands="3/10 seconds"), clock=clock)
    for _ in range(3):
        limits.count_event("a", 100)
    clock.now_s += 3.5
    too_fast = refused(lambda: limits.count_event("a", 100))
    assert (too_fast.code, too_fast.facts["max"], too_fast.facts["within_s"]) == ("too_fast", 3, 10)
    assert too_fast.facts["retry_s"] == 7
    clock.now_s += 6.4
    assert refused(lambda: limits.count_event("a", 100)).facts["retry_s"] == 1
    clock.now_s += 0.2
    limits.count_event("a", 100)


def test_limits_do_not_affect_others(clock: Clock) -> None:
    limits = Limits(ServerSettings(commands="3/second"), clock=clock)
    for _ in range(3):
        limits.count_event("a", 100)
    for _ in range(100):
        refused(lambda: limits.count_event("a", 100))
    limits.count_event("b", 100)


def test_every_window_of_a_limit_counts(clock: Clock) -> None:
    limits = Limits(ServerSettings(commands="2/second;3/minute"), clock=clock)
    for _ in range(2):
        limits.count_event("a", 100)
    assert refused(lambda: limits.count_event("a", 100)).facts["within_s"] == 1
    clock.now_s += 1
    limits.count_event("a", 100)
    assert refused(lambda: limits.count_event("a", 100)).facts["within_s"] == 60


def test_bytes_count(clock: Clock) -> None:
    limits = Limits(ServerSettings(kilobytes="10/minute"), clock=clock)
    limits.count_event("a", 9_900)
    too_much = refused(lambda: limits.count_event("a", 101))
    assert (too_much.code, too_much.facts["max"], too_much.facts["retry_s"]) == ("too_much", 10_000, 60)
    limits.count_event("b", 10_000)


def test_a_client_that_ignores_refusals_floods_until_it_disconnects(clock: Clock) -> None:
    limits = Limits(ServerSettings(commands="5/second"), clock=clock)
    for _ in range(5):
        limits.count_event("a", 100)
    for _ in range(10):
        refused(lambda: limits.count_event("a", 100))
    assert not limits.floods("a")
    refused(lambda: limits.count_event("a", 100))
    assert limits.floods("a")
    assert not limits.floods("b")
    limits.forget("a")
    assert not limits.floods("a")
    limits.count_event("a", 100)


def join(limits: JoinLimits, address: str, error: Refused | None = None) -> None:
    with limits.attempt(address):
        limits.check_guess(address, "CDFGHJ")
        if error is not None:
            raise error


def test_only_wrong_codes_count(clock: Clock) -> None:
    limits = JoinLimits("2/minute", Counters(clock), nullcontext())
    for _ in range(10):
        join(limits, HERE)
        assert refused(lambda: join(limits, HERE, Refused("old_code"))).code == "old_code"
    for _ in range(2):
        assert refused(lambda: join(limits, HERE, Refused("unknown_code"))).code == "unknown_code"
    assert refused(lambda: join(limits, HERE)).facts["retry_s"] == 60
    join(limits, ELSEWHERE)
    clock.now_s += 60
    join(limits, HERE)


def test_an_ipv6_address_counts_for_its_network() -> None:
    assert network("2001:db8:1:2:3::4") == network("2001:db8:1:2:ffff:ffff::") != network("2001:db8:1:3:3::4")
    assert network("::ffff:192.0.2.1") == network(HERE) != network(ELSEWHERE)
    # Not an IP address, as with Unix sockets.
    assert network("") == ""
    assert len(network("x" * 1_000)) == 64


def test_zero_means_no_limit(clock: Clock) -> None:
    read = {field: setting.parse("0") for field, setting in SETTINGS.items() if field in WITH_ZERO}
    assert read.keys() == WITH_ZERO
    limits = Limits(ServerSettings(**read), clock=clock)
    wrong_codes = RateLimit("too_many_guesses", read["wrong_codes"], limits.addresses)
    for _ in range(10_000):
        limits.count_event("a", 1_000_000)
        limits.count_created(HERE)
        wrong_codes.hit(HERE)
    assert not limits.floods("a")


WITH_ZERO = {"new_rooms", "commands", "kilobytes", "wrong_codes"}


def test_a_class_behind_one_address_reaches_no_limit(clock: Clock) -> None:
    """Five hundred students share an address and stay within the limits.

    They join within a minute. Then they create copies, act every second, lose their
    connections, and reconnect before the server notices.
    """
    limits = Limits(ServerSettings(), clock=clock)
    for member in CLASS:
        clock.now_s += 60 / len(CLASS)
        limits.count_created(HERE)
        come(limits, f"first-{member}")
    for member in CLASS:
        limits.count_created(HERE)
        limits.count_event(f"first-{member}", 150)
    for _ in range(60):
        clock.now_s += 1
        for member in CLASS:
            limits.count_event(f"first-{member}", 150)
    clock.now_s += 1
    for member in CLASS:
        come(limits, f"again-{member}")
    for member in CLASS:
        limits.forget(f"first-{member}")


def come(limits: Limits, connection: str) -> None:
    """Connect, enter the class, and join the room."""
    for _ in range(3):
        limits.count_event(connection, 300)


def test_holding_down_a_key_reaches_no_limit(clock: Clock) -> None:
    """Holding a key down stays within the limits.

    A keyboard repeats 33 commands per second, for a minute. A teacher's page also reports its view ten times per
    second.
    """
    limits = Limits(ServerSettings(), clock=clock)
    for number in range(60 * 43):
        clock.now_s += 1 / 43
        limits.count_event("teacher", 150 + number % 50)


def test_many_addresses_do_not_fill_the_memory(clock: Clock) -> None:
    counters = Counters(clock, entries_max=100)
    for number in range(10_000):
        counters.incr(f"address-{number}", 60)
        assert len(counters) <= 100
    # The latest addresses still count.
    assert counters.incr("address-9999", 60) == 2
    clock.now_s += 60
    assert counters.get("address-9999") == 0
    assert counters.incr("address-9999", 60) == 1
