"""What all problems have in common.

A problem is a picture with targets, and a tap names one of them. It has no state: its methods get the taps that are
``done``, which are those that it has kept so far. Its texts are ``worksheet.<topic>.*`` in the word catalog.
"""

from collections.abc import Iterable, Sequence
from typing import ClassVar, Literal, TypeAlias

from msgspec import Struct

from engine.kernel.rng import Streams
from engine.model.changes import Fact
from engine.model.sentence import Sentence

# The learner says that there's nothing more to tap.
FINISH = "finish"


class Tap(Struct, frozen=True):
    """A tap on a target. On a bar, it's ``at`` a position."""

    target: str
    at: int | None = None

    def __str__(self) -> str:
        return self.target if self.at is None else f"{self.target}-{self.at}"


Taps: TypeAlias = tuple[Tap, ...]


class Feedback(Struct, frozen=True):
    """The answer to a tap. A wrong one says what would break, and may be ``about`` another target than the tapped one.

    ``kept`` is what the tap adds to those that are done. A check ends with the first wrong tap.
    """

    verdict: Literal["right", "wrong", "neutral"]
    sentence: Sentence | None
    kept: Tap | None = None
    about: str | None = None


class TapOption(Struct, frozen=True):
    """A target that's a button with a label, and not a part of the picture."""

    target: str
    label: Sentence
    is_chosen: bool = False


class Problem(Struct, frozen=True, kw_only=True):
    """One thing to work out. ``lead`` is the end of the code of the text that introduces it."""

    topic: ClassVar[str]
    # Whether its targets are bars, which are tapped at a position.
    has_positions: ClassVar[bool] = False
    # Whether its options are sizes to look at, which can be chosen again after it's solved.
    stays_open: ClassVar[bool] = False
    lead: str = "lead"

    def introduction(self) -> Sentence:
        return self.say(self.lead)

    def asks(self, done: Taps, is_solved: bool) -> Sentence:
        """Return the headline: what to do next, or the result."""
        raise NotImplementedError

    def picture(self, done: Taps, last: Feedback | None, is_check: bool) -> Struct:
        """Return what to draw, after the ``last`` tap. In a check, it has nothing that gives an answer away."""
        raise NotImplementedError

    def targets(self, done: Taps) -> Sequence[str]:
        """Return the parts of the picture that can be tapped."""
        return ()

    def options(self, done: Taps) -> Sequence[TapOption]:
        """Return the answers to choose from."""
        return ()

    def claims(self, done: Taps, is_check: bool) -> Sequence[TapOption]:
        """Return what the learner can say about the whole problem, such as that they've finished."""
        return ()

    def judge(self, done: Taps, tap: Tap, is_check: bool) -> Feedback:
        """Answer a tap on one of the targets, options, or claims."""
        raise NotImplementedError

    def with_tap(self, done: Taps, tap: Tap) -> Taps:
        """Add a tap that's kept. It replaces an earlier position on its bar, or an earlier look at its size."""
        replaces = tap.at is not None or self.stays_open
        return (*(earlier for earlier in done if not (replaces and earlier.target == tap.target)), tap)

    def is_solved(self, done: Taps, is_check: bool) -> bool:
        return Tap(FINISH) in done

    def next_tap(self, done: Taps) -> Tap:
        """Return a tap that leads toward a solution."""
        raise NotImplementedError

    def say(self, code: str, /, **facts: Fact) -> Sentence:
        return Sentence(f"worksheet.{self.topic}.{code}", facts)

    def right(self, tap: Tap, code: str, /, **facts: Fact) -> Feedback:
        return Feedback("right", self.say(code, **facts), tap)

    def wrong(self, code: str, /, about: str | None = None, **facts: Fact) -> Feedback:
        return Feedback("wrong", self.say(code, **facts), about=about)

    def remark(self, code: str, /, kept: Tap | None = None, **facts: Fact) -> Feedback:
        return Feedback("neutral", self.say(code, **facts), kept)


def finish(code: str = "all") -> TapOption:
    return TapOption(FINISH, Sentence(f"worksheet.finish.{code}"))


def numbers(values: Iterable[int], chosen: int | None = None) -> list[TapOption]:
    return [TapOption(str(value), Sentence("worksheet.number", {"number": value}), value == chosen) for value in values]


def targets_in(done: Taps) -> list[str]:
    return [tap.target for tap in done]


class WorksheetDraft:
    """The random numbers for a worksheet's problems. They're the same on any platform."""

    def __init__(self, name: str, seed: int) -> None:
        self._numbers = Streams(seed).endless(("worksheet", name))

    def between(self, low: int, high: int) -> int:
        """Return an integer. It can be either of the two."""
        return low + int(next(self._numbers) * (high - low + 1))

    def choice[T](self, items: Sequence[T]) -> T:
        return items[self.between(0, len(items) - 1)]

    def shuffled[T](self, items: Iterable[T]) -> list[T]:
        return sorted(items, key=lambda _: next(self._numbers))
