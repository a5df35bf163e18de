"""Linearizability: put a point into each operation's bar, so that every read returns the last write before it.

If that can't be done, the learner proves it with the reads that no points can satisfy. Any such reads will do.
"""

from functools import lru_cache
from itertools import combinations, pairwise

from msgspec import Struct, structs

from engine.checks.history import INITIAL, ONLY_KEY, Operation
from engine.checks.linearizability.monitor import linearizable, linearization
from engine.model.sentence import Sentence
from engine.worksheets.problem import (
    FINISH,
    Feedback,
    Problem,
    Tap,
    TapOption,
    Taps,
    WorksheetDraft,
    finish,
    targets_in,
)

# Times are steps from 0 to this one. A point lies between the ends of its bar, and no two are at the same time.
END = 40
FIRST_VALUE = "pear"
IMPOSSIBLE = "impossible"

# How far apart the points of a solution must be able to lie, so that a finger can place them.
_GAP = 3
_BAR_MIN = 10


class HistoryBar(Struct, frozen=True):
    """A write or a read, from its request to its answer. Its target is its position in the history."""

    client: str
    writes: bool
    value: str
    start: int
    end: int


class DrawnBar(HistoryBar, frozen=True):
    """A bar with its ``point``, if it has one. For a read, ``fits`` says whether one copy has its value there."""

    point: int | None
    fits: bool | None
    is_in_proof: bool


class ValueSpan(Struct, frozen=True):
    start: int
    end: int
    value: str


class HistoryPicture(Struct, frozen=True, tag="history"):
    """The bars from 0 to ``end``, and what one copy would have. ``spans`` is empty while that's hidden."""

    end: int
    first_value: str
    bars: list[DrawnBar]
    spans: list[ValueSpan]
    is_proving: bool


def _operations(bars: dict[int, HistoryBar]) -> list[Operation]:
    """Return bars as a history for the checker, after a write of the first value."""
    operations = [Operation(INITIAL, INITIAL, "write", ONLY_KEY, FIRST_VALUE, 0, 0)]
    for place, bar in bars.items():
        # Widened bars can begin before 0.
        start, end = bar.start + END, bar.end + END
        operations.append(
            Operation(str(place), bar.client, "write" if bar.writes else "read", ONLY_KEY, bar.value, start, end)
        )
    return operations


def _is_linearizable(bars: dict[int, HistoryBar]) -> bool:
    return linearizable(_operations(bars)).word == "ok"


def _widened(bars: tuple[HistoryBar, ...], steps: int) -> tuple[HistoryBar, ...]:
    return tuple(structs.replace(bar, start=bar.start - steps, end=bar.end + steps) for bar in bars)


def _at_points(bars: tuple[HistoryBar, ...], points: dict[int, int]) -> dict[int, HistoryBar]:
    return {place: structs.replace(bars[place], start=point, end=point) for place, point in points.items()}


@lru_cache(maxsize=64)
def _proofs(bars: tuple[HistoryBar, ...]) -> tuple[frozenset[int], ...]:
    """Return each set of reads that the writes can't satisfy, and that has no read to spare."""
    if _is_linearizable(dict(enumerate(bars))):
        return ()
    reads = [place for place, bar in enumerate(bars) if not bar.writes]
    proofs: list[frozenset[int]] = []
    for size in range(1, len(reads) + 1):
        for chosen in map(frozenset, combinations(reads, size)):
            part = {place: bar for place, bar in enumerate(bars) if bar.writes or place in chosen}
            if not any(proof <= chosen for proof in proofs) and not _is_linearizable(part):
                proofs.append(chosen)
    return tuple(proofs)


@lru_cache(maxsize=64)
def _solution(bars: tuple[HistoryBar, ...]) -> dict[int, int] | None:
    """Return points that work, in their order, or None if the checker's order leaves too little room between them."""
    history = _operations(dict(enumerate(_widened(bars, -2))))
    order = [int(operation.id) for operation in linearization(history) or () if operation.id != INITIAL]
    earliest: dict[int, int] = {}
    point = -_GAP
    for place in order:
        point = earliest[place] = max(point + _GAP, bars[place].start + 1)
    latest: dict[int, int] = {}
    point = END + _GAP
    for place in reversed(order):
        point = latest[place] = min(point - _GAP, bars[place].end - 1)
    if not order or any(earliest[place] > latest[place] for place in order):
        return None
    return {place: (earliest[place] + latest[place]) // 2 for place in order}


class JudgeHistory(Problem, frozen=True):
    """Place the points, or prove that it can't be done. Each value is written once.

    Attributes:
        given: The points that are there at the start, one for each bar.
        first_try: What an example tries before it gives up.
    """

    topic = "history"
    has_positions = True
    bars: tuple[HistoryBar, ...]
    given: tuple[int, ...] = ()
    first_try: Tap | None = None

    def _points(self, done: Taps) -> dict[int, int]:
        return dict(enumerate(self.given)) | {int(tap.target): tap.at for tap in done if tap.at is not None}

    def _proof(self, done: Taps) -> set[int]:
        return {int(tap.target) for tap in done if tap.target.isdecimal() and tap.at is None}

    def _spans(self, points: dict[int, int]) -> list[ValueSpan]:
        writes = sorted((point, self.bars[place].value) for place, point in points.items() if self.bars[place].writes)
        changes = [(0, FIRST_VALUE), *writes, (END, "")]
        return [ValueSpan(start, end, value) for (start, value), (end, _) in pairwise(changes)]

    def _fits(self, points: dict[int, int], place: int) -> bool | None:
        """Return whether a read returns the last write before it. None: it or its write has no point yet."""
        read = self.bars[place]
        writes = {other: bar for other, bar in enumerate(self.bars) if bar.writes}
        lacks_write = any(bar.value == read.value and other not in points for other, bar in writes.items())
        if read.writes or place not in points or lacks_write:
            return None
        relevant = {other: point for other, point in points.items() if other in writes or other == place}
        return _is_linearizable(_at_points(self.bars, relevant))

    def _misfits(self, points: dict[int, int]) -> list[int]:
        return [place for place in points if self._fits(points, place) is False]

    def asks(self, done: Taps, is_solved: bool) -> Sentence:
        is_proving = Tap(IMPOSSIBLE) in done
        if is_solved:
            return self.say("solved.no" if is_proving else "solved.yes")
        return self.say("asks.proof" if is_proving else "asks")

    def picture(self, done: Taps, last: Feedback | None, is_check: bool) -> HistoryPicture:
        is_proving = Tap(IMPOSSIBLE) in done
        points: dict[int, int] = {} if is_proving else self._points(done)
        shows_values = not (is_check or is_proving)
        bars = [
            DrawnBar(
                *structs.astuple(bar),
                point=points.get(place),
                fits=self._fits(points, place) if shows_values else None,
                is_in_proof=place in self._proof(done),
            )
            for place, bar in enumerate(self.bars)
        ]
        return HistoryPicture(END, FIRST_VALUE, bars, self._spans(points) if shows_values else [], is_proving)

    def targets(self, done: Taps) -> list[str]:
        return [str(place) for place in range(len(self.bars))]

    def claims(self, done: Taps, is_check: bool) -> list[TapOption]:
        if Tap(IMPOSSIBLE) in done:
            return [finish()]
        impossible = TapOption(IMPOSSIBLE, self.say("impossible"))
        return [impossible, finish("done")] if is_check else [impossible]

    def judge(self, done: Taps, tap: Tap, is_check: bool) -> Feedback:
        if Tap(IMPOSSIBLE) in done:
            return self._judge_proof(done) if tap.target == FINISH else self._judge_witness(done, int(tap.target))
        if tap.target == IMPOSSIBLE:
            return self._judge_claim()
        points = self._points(done)
        if tap.target != FINISH:
            return self._judge_point(points, int(tap.target), tap.at, is_check)
        if len(points) < len(self.bars):
            return self.remark("needs_points")
        misfits = self._misfits(points)
        return self._clash(points, misfits[0]) if misfits else self.right(tap, "linearizable")

    def _judge_point(self, points: dict[int, int], place: int, at: int | None, is_check: bool) -> Feedback:
        bar = self.bars[place]
        wanted = (bar.start + bar.end) // 2 if at is None else at
        taken = {point for other, point in points.items() if other != place}
        # On a taken position, a point moves on in its direction. So the arrow keys get it past another.
        direction = 1 if wanted >= points.get(place, wanted) else -1
        free = [point for point in range(bar.start + 1, bar.end) if point not in taken]
        point = min(free, key=lambda point: (abs(point - wanted), -direction * point))
        tap = Tap(str(place), point)
        if is_check:
            return Feedback("neutral", None, tap)

        points = points | {place: point}
        if misfits := self._misfits(points):
            return structs.replace(self._clash(points, place if place in misfits else misfits[0]), kept=tap)
        if len(points) == len(self.bars):
            return self.right(tap, "linearizable")
        if bar.writes:
            return self.remark("write", tap, value=bar.value)
        if self._fits(points, place):
            return self.right(tap, "fits", client=bar.client, value=bar.value)
        return self.remark("needs_write", tap, value=bar.value)

    def _clash(self, points: dict[int, int], place: int) -> Feedback:
        read = self.bars[place]
        (stored,) = (span.value for span in self._spans(points) if span.start < points[place] < span.end)
        return self.wrong("clash", str(place), client=read.client, value=read.value, stored=stored)

    def _judge_claim(self) -> Feedback:
        if _proofs(self.bars):
            return self.remark("prove", Tap(IMPOSSIBLE))
        first, *later = (self.bars[place].value for place in _solution(self.bars) or () if self.bars[place].writes)
        return self.wrong("possible.order", value=first, later=later[0]) if later else self.wrong("possible.move")

    def _judge_witness(self, done: Taps, place: int) -> Feedback:
        bar = self.bars[place]
        if bar.writes:
            return self.remark("is_write")
        if place in self._proof(done):
            return self.remark("again")
        if not any(place in proof for proof in _proofs(self.bars)):
            return self.wrong("innocent")
        return self.right(Tap(str(place)), "witness", client=bar.client, value=bar.value)

    def _judge_proof(self, done: Taps) -> Feedback:
        chosen = self._proof(done)
        proof = next((proof for proof in _proofs(self.bars) if proof <= chosen), None)
        if proof is None:
            return self.wrong("incomplete", count=len(chosen))
        first, *others = sorted((self.bars[place] for place in proof), key=lambda bar: bar.start)
        tap = Tap(FINISH)
        if not others:
            is_early = any(bar.writes and bar.value == first.value and bar.start > first.end for bar in self.bars)
            code = "proved.early" if is_early else "proved.stale"
            return self.right(tap, code, client=first.client, value=first.value)
        second = others[0]
        if len(others) > 1 or second.start <= first.end or first.value in (FIRST_VALUE, second.value):
            return self.right(tap, "proved.together")
        return self.right(
            tap, "proved.inversion", client=first.client, value=first.value, other=second.client, later=second.value
        )

    def is_solved(self, done: Taps, is_check: bool) -> bool:
        if is_check or Tap(IMPOSSIBLE) in done:
            return Tap(FINISH) in done
        points = self._points(done)
        return len(points) == len(self.bars) and not self._misfits(points)

    def next_tap(self, done: Taps) -> Tap:
        if self.first_try and not done:
            return self.first_try
        if proofs := _proofs(self.bars):
            if IMPOSSIBLE not in targets_in(done):
                return Tap(IMPOSSIBLE)
            missing = min((proof - self._proof(done) for proof in proofs), key=len)
            return Tap(str(min(missing)) if missing else FINISH)
        points = self._points(done)
        moves = [
            Tap(str(place), point)
            for place, point in (_solution(self.bars) or {}).items()
            if points.get(place) != point
        ]
        # Another point may have to make room first.
        return min(moves, key=lambda tap: tap.at in points.values(), default=Tap(FINISH))


def draw_histories(draft: WorksheetDraft) -> list[Problem]:
    """Return two histories. Either of them is as likely to be linearizable as not."""
    return [_draw_history(draft, is_linearizable=draft.choice((True, False))) for _ in range(2)]


def _draw_history(draft: WorksheetDraft, *, is_linearizable: bool) -> JudgeHistory:
    # Most proofs would be a single stale read, which is the easier kind.
    proof_size = draft.choice((1, 2, 2))
    while True:
        bars = _draw_bars(draft)
        if bars and (_needs_thought(bars) if is_linearizable else _has_clear_proof(bars, proof_size)):
            return JudgeHistory(bars)


def _draw_bars(draft: WorksheetDraft) -> tuple[HistoryBar, ...]:
    """Return two writes and four reads of three or four clients, or nothing if a read is obviously too early."""
    spans = []
    for client, count in zip("ABCD", draft.shuffled(draft.choice(((2, 2, 2), (2, 2, 1, 1)))), strict=False):
        start = draft.between(0, 8 if count > 1 else END - 2 * _BAR_MIN)
        for _ in range(count):
            end = min(END, start + _BAR_MIN + draft.between(0, 6))
            spans.append((client, start, end))
            start = end + draft.between(2, 6)

    roles = draft.shuffled([(True, "plum"), (True, "fig"), *((False, _draw_value(draft)) for _ in range(4))])
    bars = tuple(HistoryBar(client, *role, start, end) for (client, start, end), role in zip(spans, roles, strict=True))
    written_at = {bar.value: bar.start for bar in bars if bar.writes}
    reads = [bar for bar in bars if not bar.writes]
    is_early = any(written_at.get(read.value, 0) > read.end - _GAP for read in reads)
    return () if is_early or len({read.value for read in reads}) < 2 else bars


def _draw_value(draft: WorksheetDraft) -> str:
    return draft.choice((FIRST_VALUE, "plum", "plum", "fig", "fig"))


def _needs_thought(bars: tuple[HistoryBar, ...]) -> bool:
    """Return True if there's a solution, but it isn't the same spot in each bar."""
    if not _solution(bars):
        return False
    for share in (0, 0.5, 1):
        points = {place: round(bar.start + share * (bar.end - bar.start)) for place, bar in enumerate(bars)}
        rough = _widened(tuple(_at_points(bars, points).values()), 1)
        if _is_linearizable(dict(enumerate(rough))):
            return False
    return True


def _has_clear_proof(bars: tuple[HistoryBar, ...], size: int) -> bool:
    """Return True if a proof needs this many reads, tapping all of them isn't one, and no close call decides it."""
    proofs = _proofs(bars)
    if not proofs or len(proofs[0]) != size or len(frozenset.union(*proofs)) > 3:
        return False
    return proofs == _proofs(_widened(bars, 1)) == _proofs(_widened(bars, -1))
