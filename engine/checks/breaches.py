"""What the live checks of the guarantees report to the judge."""

from collections.abc import Collection, Iterable
from typing import ClassVar, NamedTuple

from msgspec import Struct

from engine.checks.forgetting import Needed
from engine.checks.verdict import Verdict
from engine.model.changes import BreachCause, Change
from engine.model.guarantees import JudgedGuarantee
from engine.model.units import Us


class Breach(Struct, frozen=True):
    """One violation. ``value`` is what got missed, lost, or brought back. A check that sees its ``cause`` names it.

    If the witness may have operations that the other checks have forgotten, ``since_us`` is when the first one began.
    """

    verdict: Verdict
    value: str
    cause: BreachCause | None = None
    since_us: Us | None = None

    @property
    def operation(self) -> str:
        """The ID of the operation that shows it."""
        return self.verdict.witness[0]


class BreachUpdate(NamedTuple):
    """A new breach. Without one, it takes back those of its ``subject``, as when a lost write turns up again.

    A subject names what can be taken back as a whole: one write, one session, or all reads.
    """

    guarantee: JudgedGuarantee
    subject: str
    breach: Breach | None


class GuaranteeCheck:
    """A live check of some ``guarantees``. It needs all changes of its ``kinds`` from the start, in order."""

    guarantees: ClassVar[Collection[JudgedGuarantee]]
    kinds: ClassVar[Collection[str]]

    def observe(self, change: Change) -> Iterable[BreachUpdate]:
        """Add a change, and return what it shows."""
        raise NotImplementedError

    def forget(self, needed: Needed) -> None:
        """Forget what no later update depends on, and add the operations that one may name."""
        raise NotImplementedError

    def verdict_without_breach(self, guarantee: JudgedGuarantee) -> Verdict:
        """Return ok, or unknown if the run can't show that the guarantee has held."""
        raise NotImplementedError
