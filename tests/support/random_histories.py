"""Random histories with repeated values, compare-and-set, and appends."""

import random

from hypothesis import strategies as st

from engine.checks import Operation

NUMBERS = st.integers(0, 2)
LETTERS = st.sampled_from("ab")
VERSIONS = st.integers(0, 2)
# The operations of each data type, with their values and expected values.
SERVICES = {
    "register": [
        st.tuples(st.just("write"), NUMBERS, st.none()),
        st.tuples(st.just("cas"), NUMBERS, NUMBERS),
        st.tuples(st.just("read"), st.none() | NUMBERS, st.none()),
    ],
    "text": [
        st.tuples(st.just("write"), LETTERS, st.none()),
        st.tuples(st.just("append"), LETTERS, st.none()),
        st.tuples(st.just("read"), st.none() | st.text("ab", min_size=1, max_size=3), st.none()),
    ],
    "numbers and text": [
        st.tuples(st.sampled_from(["write", "append"]), st.sampled_from([1, "1"]), st.none()),
        st.tuples(st.just("cas"), st.sampled_from([1, "1"]), st.sampled_from([1, "1", "11"])),
        st.tuples(st.just("read"), st.sampled_from([None, 1, 11, "1", "11"]), st.none()),
    ],
    "versions": [
        st.tuples(st.sampled_from(["put", "put", "refused", "maybe"]), LETTERS, VERSIONS),
        st.tuples(st.just("read"), LETTERS, VERSIONS | st.none()),
        st.tuples(st.just("read"), st.none(), st.just(0)),
    ],
}


@st.composite
def histories(draw: st.DrawFn, service: str, count_max: int = 6) -> list[Operation]:
    history: list[Operation] = []
    for number in range(draw(st.integers(1, count_max))):
        kind, value, expected = draw(st.one_of(SERVICES[service]))
        start_us = draw(st.integers(0, 12))
        end_us = draw(st.one_of(st.none(), *[st.integers(start_us, start_us + 6)] * 5))
        history.append(Operation(f"op{number}", "A", kind, "x", value, start_us, end_us, expected=expected))
    return history


def overlapping_appends(seed: int) -> list[Operation]:
    """Return a short history of appends, writes, and reads, most with their own letter. Some reads are stale."""
    lots = random.Random(seed)
    texts = [""]
    history: list[Operation] = []
    for at_us, letter in enumerate("abcdefg"):
        kind = lots.choice(("append", "append", "append", "write", "read", "read"))
        if kind == "read":
            value = lots.choice([texts[-1], *texts[-3:]]) or None
        else:
            value = lots.choice((letter, letter, letter, "a"))
            texts.append(texts[-1] + value if kind == "append" else value)
        end_us = at_us + lots.randrange(4) if lots.random() < 0.9 else None
        history.append(Operation(letter, "A", kind, "x", value, at_us - lots.randrange(4), end_us))
    return history
