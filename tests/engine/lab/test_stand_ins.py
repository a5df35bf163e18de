"""The lab's versions of standard modules act like the real ones, with the chance and the clock of one process."""

import datetime
import random

import pytest

from engine.lab.runtime.api import Message
from engine.lab.runtime.data import Mistake
from engine.lab.runtime.environment import BAD_LUCK_BITS, EPOCH_S, BadLuck, Environment, UnluckyRandom
from engine.lab.runtime.modules import Modules

pytestmark = pytest.mark.slow


@pytest.fixture
def modules() -> Modules:
    return Modules(print)


@pytest.mark.parametrize(("high_rate", "extreme"), [(0, 0), (1, 2**16 - 1)])
def test_bad_luck_runs_out(high_rate: int, extreme: int) -> None:
    generator = UnluckyRandom("seed", BadLuck(1, high_rate, 4))
    assert [generator.getrandbits(16) == extreme for _ in range(4)] == [True, True, True, False]
    assert generator.bits_used == BAD_LUCK_BITS


def test_an_unlucky_float_is_close_to_0_or_1() -> None:
    low, high = (UnluckyRandom("seed", BadLuck(1, high_rate, 10)).random() for high_rate in (0, 1))
    assert 0 < low < 2**-10
    assert high == pytest.approx(1 - 2**-10 + low)


@pytest.mark.parametrize("clock", ["time", "monotonic", "perf_counter"])
def test_a_clock_counts_each_sleep_and_never_goes_back(modules: Modules, clock: str) -> None:
    time = modules.load("time")
    time.sleep(100)
    assert not modules.environment.is_in_use
    first_s = getattr(time, clock)()
    assert modules.environment.is_in_use
    assert 100 < first_s - EPOCH_S < 111
    time.sleep(-5)
    assert 0 < getattr(time, f"{clock}_ns")() / 1e9 - first_s < 0.11


def test_dates_come_from_the_same_clock(modules: Modules) -> None:
    dates = modules.load("datetime")
    assert dates.date.today() == dates.datetime.utcnow().date() == datetime.date(2030, 1, 1)
    assert dates.datetime.now().tzinfo is None
    tokyo = dates.datetime.now(datetime.timezone(datetime.timedelta(hours=9)))
    assert (tokyo.hour, tokyo.tzname()) == (9, "UTC+09:00")


def test_only_the_run_seeds_the_shared_generator(modules: Modules) -> None:
    chance = modules.load("random")
    assert chance.Random(5).random() == random.Random(5).random()
    assert chance.seed(5) is None
    assert not modules.environment.is_in_use
    assert chance.Random().random() == Environment(0, "").random.random()
    assert modules.environment.is_in_use and not modules.environment.had_bad_luck


def test_tokens_have_their_usual_form(modules: Modules) -> None:
    secrets = modules.load("secrets")
    assert (len(secrets.token_bytes()), len(secrets.token_hex(4))) == (32, 8)
    assert {modules.load("uuid").uuid4().version for _ in range(9)} == {4}


def test_a_cache_belongs_to_one_process_until_it_restarts(modules: Modules) -> None:
    cached = modules.load("functools").lru_cache(lambda _: object())
    first = cached(1)
    assert cached(1) is first and modules.environment.is_in_use
    assert cached.cache_info() == (1, 1, 128, 1)
    for forget in (cached.cache_clear, modules.environment.restart):
        before = cached(1)
        forget()
        assert cached(1) is not before
    modules.environment = Environment(0, "n2")
    assert cached.cache_info().currsize == 0


@pytest.mark.parametrize("level", ["debug", "info", "warning", "error", "exception", "critical"])
def test_each_level_of_logging_prints(modules: Modules, level: str, capsys: pytest.CaptureFixture[str]) -> None:
    logging = modules.load("logging")
    logging.basicConfig(level=logging.INFO + 1)
    log = getattr(logging.getLogger("mine"), level)
    log("%d replies", 2)
    log("100%")
    modules.load("pprint").pp("done")
    assert capsys.readouterr().out == "2 replies\n100%\ndone\n"


def test_a_dataclass_keeps_its_options_and_a_message_stays_as_it_is(modules: Modules) -> None:
    dataclass = modules.load("dataclasses").dataclass

    class Ballot:
        round: int

    class Put(Message):
        key: str

    ordered = dataclass(order=True)(Ballot)
    assert ordered(1) < ordered(2)
    assert dataclass(slots=True)(Put) is Put


@pytest.mark.parametrize("name", ["asyncio", "random", "secrets", "sys", "time"])
def test_a_name_that_a_stand_in_lacks_is_a_mistake(modules: Modules, name: str) -> None:
    module = modules.load(name)
    assert not hasattr(module, "__path__")
    with pytest.raises(Mistake) as raised:
        _ = module.missing
    assert raised.value.facts["name"] == f"{name}.missing"
