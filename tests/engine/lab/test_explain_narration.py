"""The short labels of messages, and the limits of texts."""

import pytest

from engine.lab.explain.narration import label_of, short
from engine.lab.runtime.api import Message
from engine.lab.runtime.data import LEARNER_MODULE

pytestmark = pytest.mark.slow


class Pair(Message):
    __module__ = LEARNER_MODULE

    first: object
    second: object


@pytest.mark.parametrize(
    ("fields", "keys", "text"),
    [
        (("x", "fig"), "x", "fig"),
        (("x", "fig"), "xy", "fig 'x'"),
        ((7, {"x": (1, "fig")}), "x", "fig 7, 1"),
        ((7, {"y": "fig"}), "x", "7, {'y': 'fig'}"),
        ((7, {}), "xy", "7, {}"),
        (("x", [1, "fig"]), "x", "[1, 'fig']"),
        (("x", (1, "fig", 2)), "x", "(1, 'fig', 2)"),
        (("fig", (1, 2)), "x", "fig (1, 2)"),
        (("", (1, "")), "x", "'', (1, '')"),
    ],
)
def test_a_label_leaves_out_the_only_key_and_says_the_value_once(fields: tuple, keys: str, text: str) -> None:
    assert str(label_of(Pair(*fields), ["fig"], list(keys))) == text


def test_a_short_text_has_no_backticks() -> None:
    assert [short("`a`", length) for length in (2, 3)] == ["'a…", "'a'"]
