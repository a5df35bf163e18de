"""The live check of a key that has had a compare-and-set or an expiry.

The zone test treats these as plain writes, so it finds only some violations. After each response that passes, the
search checks the conditions too. That takes longer, so the verdict is unknown if the key has had too many writes.
"""

from engine.checks.history import Operation
from engine.checks.linearizability.search import search
from engine.checks.linearizability.zones import LINEARIZABLE, Register
from engine.checks.verdict import Verdict
from engine.units import Us

# The limits of one search: a few milliseconds.
WRITES_MAX = 200
STEPS_MAX = 200_000


class ConditionalRegister:
    """A key's ``Register`` so far, and from now on also its conditions."""

    def __init__(self, register: Register) -> None:
        self._register = register
        self._searched = LINEARIZABLE
        self._searched_us: Us | None = None
        # Those that began as a write, and ended as a read.
        self._not_applied: set[str] = set()

    @property
    def verdict(self) -> Verdict:
        is_known = self._searched.word != "violated" and self._register.verdict.word != "ok"
        return self._register.verdict if is_known else self._searched

    def begin(self, write: Operation) -> None:
        self._register.begin(write)
        # Times that touch order nothing, so this write may explain a response that has just arrived.
        if self._searched.word == "violated" and self._searched_us == write.start_us:
            self._search(write.key)

    def respond(self, operation: Operation) -> None:
        self._register.respond(operation)
        if operation.reads and self._register.has_write(operation.id):
            self._not_applied.add(operation.id)
        if self.verdict.word == "ok":
            self._searched_us = operation.end_us
            self._search(operation.key)

    def _search(self, key: str) -> None:
        summary = self._register.summary(WRITES_MAX)
        if summary is None:
            self._searched = Verdict("unknown", "too_many_writes", {"key": key, "count": WRITES_MAX})
        else:
            self._searched = search([op for op in summary if op.reads or op.id not in self._not_applied], STEPS_MAX)
