"""Random taps in a worksheet."""

import random
from collections.abc import Iterator, Sequence

from engine.worksheets.problem import Problem
from engine.worksheets.worksheet import WorksheetView, work


def offered(view: WorksheetView) -> list[str]:
    return [*view.targets, *(option.target for option in (*view.options, *view.claims))]


def random_tap(view: WorksheetView, luck: random.Random) -> str:
    target = "next" if view.state == "next" else luck.choice(offered(view))
    bars = getattr(view.picture, "bars", None)
    if bars and target.isdecimal():
        return f"{target}-{luck.randint(bars[int(target)].start, bars[int(target)].end)}"
    return target


def tap_at_random(problems: Sequence[Problem], luck: random.Random, *, is_check: bool) -> Iterator[WorksheetView]:
    view = work(problems, "", is_check=is_check)
    while view.state in ("open", "next"):
        view = work(problems, ".".join(filter(None, [view.taps, random_tap(view, luck)])), is_check=is_check)
        yield view
