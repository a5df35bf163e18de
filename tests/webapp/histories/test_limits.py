"""No text makes a reader crash, or take more than linear time. The checker stays within its budget."""

import json
import random
import re
import time
import tracemalloc
from collections.abc import Callable

import msgspec
import pytest

from engine.checks.formats import read_histories
from engine.checks.linearizability import search
from tests.support.check_codes import NOTES, REFUSED
from tests.support.history_attacks import CHECKING, READING
from tests.support.history_damage import histories, text_of
from tests.support.history_files import ANALYSIS, CRASH, EVENTS, PREFIXES, picture, read
from tests.support.seeds import with_seeds
from webapp.histories.charts import charts_of
from webapp.histories.verdicts import judge
from webapp.i18n.catalog import sentence

ODD = [
    *'{}[]()"\\#;:,|-<\n\r\t\0²٣\u2028',
    *("nil", "null", "true", "#_", "#{", "1e999", "1.5", "-1", "[1 2]", "[1, 2]", "[[1]]", "{}", '""', r'"\ud800"'),
    *(":nemesis", "cas", "append", "get", "fail", "info", '"ops"', '"logger_name"', "jepsen.util", "INFO"),
    *("9" * 30, "9" * 5000, str(1 - 2**63), "[" * 2000),
]


def processor_s(act: Callable[[], object]) -> float:
    began_s = time.process_time()
    act()
    return time.process_time() - began_s


def peak_bytes(act: Callable[[], object]) -> int:
    tracemalloc.start()
    try:
        act()
        return tracemalloc.get_traced_memory()[1]
    finally:
        tracemalloc.stop()


@pytest.mark.slow
@pytest.mark.parametrize("name", READING)
def test_reading_takes_linear_time(name: str) -> None:
    def seconds(size: int) -> float:
        lines = READING[name](size).splitlines(keepends=True)
        return processor_s(lambda: list(read_histories(lines, "it")))

    # Quadratic time would be 400 times as long. A busy machine gets more tries.
    assert any(seconds(40_000) < 80 * seconds(2_000) + 0.005 for _ in range(3))


@pytest.mark.slow
@pytest.mark.parametrize("name", CHECKING)
def test_the_checker_stays_within_its_bytes(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(search, "BYTES_MAX", 1_000_000)
    history = read(CHECKING[name](800_000 if "append" in name or name == "long writes" else 20_000))
    assert peak_bytes(lambda: judge(history, 200_000)) < 1_500_000


def test_equal_appends_need_no_search() -> None:
    assert judge(read(CHECKING["equal appends"](800_000)), 20_000).verdict.word == "ok"


def test_too_much_memory_is_unknown(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(search, "BYTES_MAX", 1_000_000)
    verdict = judge(read(CHECKING["long writes"](1000))).verdict
    assert (verdict.word, verdict.code, verdict.facts["megabytes"]) == ("unknown", "too_large", 1)


@pytest.mark.slow
@with_seeds(400, fuzz=3_000)
def test_random_changes_give_a_verdict_or_a_sentence(seeds: range) -> None:
    rng = random.Random(seeds.stop)
    texts = [text_of(name, lines) for name, lines in histories()]
    texts.append("\n".join([*(PREFIXES[0] + event for event in EVENTS), *CRASH, *ANALYSIS]))
    texts.append("\n".join(json.dumps({"logger_name": "jepsen.util", "message": event}) for event in EVENTS))
    texts.append(picture("put('k', 'a', '0') -> ('OK')", "append('k', 'b')", "get('k') -> ('ab', '2', 'OK')"))
    texts.append(CHECKING["equal appends"](50))
    words = [re.findall(r'"\w*"|:?\w+|\W', text) for text in texts]
    checked = 0

    def attempt(text: str) -> None:
        nonlocal checked
        charts, problems = charts_of(text, rng.choice([None, None, 0, "1"]))
        assert (charts or problems) and len(msgspec.json.encode([charts, problems])) < 20 * len(text) + 2000
        for problem in problems:
            assert set(problem.facts) == set(REFUSED[problem.code])
            assert len(sentence(f"check.refused.{problem.code}", problem.facts)) < 300
        for verdict in (chart.verdict for chart in charts):
            assert sentence(f"check.{verdict.code}", verdict.facts)
            assert all(set(note.facts) == set(NOTES[note.code]) for note in verdict.notes)
        checked += bool(charts)

    for number in seeds:
        parts = list(rng.choice(words))
        for _ in range(rng.choice([1, 1, 2, 5])):
            place = rng.randrange(len(parts))
            parts[place : place + rng.choice([0, 1, 1, 3])] = [rng.choice([rng.choice(ODD), rng.choice(parts), ""])]
        text = "".join(parts)
        # Tracing is slow, so only some are traced.
        if number % 20:
            assert processor_s(lambda: attempt(text)) < 2, text  # noqa: B023
        else:
            assert peak_bytes(lambda: attempt(text)) < 5_000_000, text  # noqa: B023
    assert checked > len(seeds) // 20
