"""Version vectors: a writer builds one, and a node compares two.

The writers are clients, so their vectors have no gaps, and the numbers say everything.
"""

from typing import Literal

from msgspec import Struct

from engine.model.sentence import Sentence
from engine.model.values import Context, Record, Version
from engine.model.vectors import context_of, has_seen, joined
from engine.protocols.quorum.merge import merge
from engine.worksheets.problem import Feedback, Problem, Tap, TapOption, Taps, WorksheetDraft, numbers

NUMBER_MAX = 7
_WRITERS = ("A", "B", "C")
_CAKES = ("apple", "plum", "mango", "pear", "berry", "cocoa", "lemon", "fig", "peach", "kiwi")


class Order(Struct, frozen=True):
    """A write of a value. Just before it, its ``writer`` has ``read`` some of the earlier values."""

    writer: str
    value: str
    read: tuple[str, ...] = ()


class VectorRow(Struct, frozen=True):
    """A value with one number for each writer, or null where that's still open. The ``marked`` writers decide."""

    role: Literal["seen", "unseen", "written", "stored", "arriving", "kept", "dropped"]
    value: str
    numbers: list[int | None]
    marked: list[str]


class VectorsPicture(Struct, frozen=True, tag="vectors"):
    """Vectors, one below the other. ``writer`` is the client that builds a new one, if any."""

    writers: list[str]
    rows: list[VectorRow]
    writer: str | None


def _records_of(orders: tuple[Order, ...]) -> dict[str, Record]:
    """Return each order's record by its value. Like any client, a writer remembers what it has read and written."""
    records: dict[str, Record] = {}
    seen: dict[str, Context] = {}
    for order in orders:
        read = tuple(records[value] for value in order.read)
        context = joined(seen.get(order.writer, ()), context_of(read))
        version = Version(dict(context).get(order.writer, 0) + 1, order.writer)
        record = records[order.value] = Record(order.value, version, order.value, context)
        seen[order.writer] = context_of((record,))
    return records


def _number(record: Record, writer: str) -> int:
    return dict(context_of((record,))).get(writer, 0)


def _writers_of(orders: tuple[Order, ...]) -> list[str]:
    return sorted({order.writer for order in orders})


class BuildVector(Problem, frozen=True):
    """Give the last of the ``orders`` its vector, number by number. The picture has the ``shown`` earlier values."""

    topic = "build"
    orders: tuple[Order, ...]
    shown: tuple[str, ...]

    @property
    def _writer(self) -> str:
        return self.orders[-1].writer

    def _split(self) -> tuple[Record, list[Record], list[Record]]:
        """Return the new record, and the shown ones that its writer has and hasn't seen."""
        records = _records_of(self.orders)
        new = records[self.orders[-1].value]
        shown = [records[value] for value in self.shown]
        seen = [record for record in shown if has_seen(new.context or (), record.version)]
        return new, seen, [record for record in shown if record not in seen]

    def introduction(self) -> Sentence:
        return self.say(self.lead, writer=self._writer, value=self.orders[-1].value)

    def asks(self, done: Taps, is_solved: bool) -> Sentence:
        if is_solved:
            return self.say("solved", writer=self._writer)
        return self.say("asks", client=_writers_of(self.orders)[len(done)])

    def picture(self, done: Taps, last: Feedback | None, is_check: bool) -> VectorsPicture:
        writers = _writers_of(self.orders)
        new, seen, unseen = self._split()
        sources = {writer: max(seen, key=lambda record: _number(record, writer)) for writer in writers[: len(done)]}
        rows = [
            VectorRow(
                "seen" if record in seen else "unseen",
                record.value,
                [_number(record, writer) for writer in writers],
                [writer for writer, source in sources.items() if source is record],
            )
            for record in (*seen, *unseen)
        ]
        entered = [int(tap.target) for tap in done]
        blanks = [None] * (len(writers) - len(done))
        return VectorsPicture(writers, [*rows, VectorRow("written", new.value, [*entered, *blanks], [])], self._writer)

    def options(self, done: Taps) -> list[TapOption]:
        return numbers(range(NUMBER_MAX + 1))

    def judge(self, done: Taps, tap: Tap, is_check: bool) -> Feedback:
        column = _writers_of(self.orders)[len(done)]
        new, seen, unseen = self._split()
        entered = int(tap.target)
        is_own = column == self._writer
        highest = max(_number(record, column) for record in seen)
        facts: dict[str, str | int] = {"writer": self._writer, "client": column, "highest": highest}
        if entered == _number(new, column):
            return self.right(tap, "own" if is_own else "copied", number=entered, **facts)

        # What the learner takes the writer to have seen.
        assumed = entered - is_own
        if entered < highest:
            mistake = "forgets"
        elif entered == highest:
            mistake = "not_counted"
        elif any(_number(record, column) == assumed for record in unseen):
            mistake = "unseen"
        elif assumed == sum(_number(record, column) for record in seen):
            mistake = "added"
        elif not is_own and entered == highest + 1:
            mistake = "invents"
        else:
            mistake = "too_high"
        return self.wrong(mistake, None, **facts)

    def is_solved(self, done: Taps, is_check: bool) -> bool:
        return len(done) == len(_writers_of(self.orders))

    def next_tap(self, done: Taps) -> Tap:
        new, _, _ = self._split()
        return Tap(str(_number(new, _writers_of(self.orders)[len(done)])))


class CompareVectors(Problem, frozen=True):
    """Decide what a node does that has the value ``stored``, when the value ``arriving`` gets there."""

    topic = "compare"
    orders: tuple[Order, ...]
    stored: str
    arriving: str

    def _pair(self) -> tuple[Record, Record]:
        records = _records_of(self.orders)
        return records[self.stored], records[self.arriving]

    def _remaining(self) -> list[str]:
        stored, arriving = self._pair()
        return [record.value for record in merge((stored,), arriving)]

    def _ahead(self, record: Record, other: Record) -> list[str]:
        return [writer for writer in _writers_of(self.orders) if _number(record, writer) > _number(other, writer)]

    def asks(self, done: Taps, is_solved: bool) -> Sentence:
        return self.say(f"solved.{done[0].target}" if is_solved else "asks")

    def picture(self, done: Taps, last: Feedback | None, is_check: bool) -> VectorsPicture:
        writers = _writers_of(self.orders)
        stored, arriving = self._pair()

        def row(role: Literal["stored", "arriving"], record: Record, other: Record) -> VectorRow:
            fate: Literal["kept", "dropped"] = "kept" if record.value in self._remaining() else "dropped"
            marked = self._ahead(record, other) if done or last else []
            vector: list[int | None] = [_number(record, writer) for writer in writers]
            return VectorRow(fate if done else role, record.value, vector, marked)

        return VectorsPicture(writers, [row("stored", stored, arriving), row("arriving", arriving, stored)], None)

    def options(self, done: Taps) -> list[TapOption]:
        return [
            TapOption(name, self.say(f"option.{name}"), Tap(name) in done) for name in ("replace", "both", "ignore")
        ]

    def judge(self, done: Taps, tap: Tap, is_check: bool) -> Feedback:
        stored, arriving = self._pair()
        is_right = tap == self.next_tap(done)
        if is_right and tap.target == "both":
            first, second = self._ahead(stored, arriving)[0], self._ahead(arriving, stored)[0]
            return self.right(tap, "siblings", client=first, other=second)
        if is_right:
            return self.right(tap, f"right.{tap.target}")
        if tap.target == "both":
            return self.wrong("no_siblings.stored" if self._ahead(arriving, stored) else "no_siblings.arriving")

        lost, kept = (stored, arriving) if tap.target == "replace" else (arriving, stored)
        writer = self._ahead(lost, kept)[0]
        return self.wrong(f"loses.{tap.target}", writer=writer, more=_number(lost, writer), fewer=_number(kept, writer))

    def is_solved(self, done: Taps, is_check: bool) -> bool:
        return bool(done)

    def next_tap(self, done: Taps) -> Tap:
        remaining = self._remaining()
        if len(remaining) > 1:
            return Tap("both")
        return Tap("ignore" if remaining == [self.stored] else "replace")


def draw_vectors(draft: WorksheetDraft) -> list[Problem]:
    """Return a vector to build, and two pairs to compare. They come from one history, so they can really occur."""
    while True:
        *cakes, last_cake = draft.shuffled(_CAKES)
        orders = tuple(_draw_order(draft, cake, cakes[:place]) for place, cake in enumerate(cakes))
        first, second, *compared = draft.shuffled(cakes[2:])
        new = Order(draft.choice(_WRITERS), last_cake, (first, second))
        build = BuildVector((*orders, new), (first, second))
        pairs = [CompareVectors(orders, *draft.shuffled(compared)[:2]) for _ in range(2)]
        if _is_worth_building(build) and _are_worth_comparing(*pairs):
            return [build, *pairs]


def _draw_order(draft: WorksheetDraft, cake: str, earlier: list[str]) -> Order:
    has_read = earlier and draft.between(0, 2)
    return Order(draft.choice(_WRITERS), cake, (draft.choice(earlier),) if has_read else ())


def _is_worth_building(problem: BuildVector) -> bool:
    """Return True if the shown values are siblings that both matter, and the writer knows nothing else."""
    records = _records_of(problem.orders)
    first, second = (records[value] for value in problem.shown)
    new = records[problem.orders[-1].value]
    are_siblings = len(merge((first,), second)) == 2
    is_all_shown = new.context == context_of((first, second))
    fits = all(1 <= _number(new, writer) <= NUMBER_MAX for writer in _WRITERS)
    # Otherwise, adding the two vectors would work.
    shares_writes = any(_number(first, writer) and _number(second, writer) for writer in _WRITERS)
    return are_siblings and is_all_shown and fits and shares_writes


def _are_worth_comparing(first: CompareVectors, second: CompareVectors) -> bool:
    return first.next_tap(()) != second.next_tap(()) and len(_writers_of(first.orders)) == len(_WRITERS)
