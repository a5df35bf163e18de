"""The answer of a check: ok, violated, or unknown, with a reason and the operations that prove it."""

from typing import Literal, TypeAlias

from msgspec import Struct

from engine.checks.history import Operation
from engine.model.changes import Fact

Word: TypeAlias = Literal["ok", "violated", "unknown"]

# Only the disks show these violations. Their witnesses may have ended long before.
DISK_VIOLATIONS = frozenset(
    {"diverged", "missing", "lost_from_disk", "outranked_write", "expired_write", "discarded_write", "resurrected"}
)


class Verdict(Struct, frozen=True):
    """The answer of a check. ``code`` is the reason, and ``facts`` complete its sentence, ``check.<code>``.

    ``witness`` has the IDs of the operations that prove a violation, the offending one first. It's empty if the verdict
    is ok. For linearizability and sessions, these operations also violate the condition alone, without the
    rest of the history.
    """

    word: Word
    code: str
    facts: dict[str, Fact] = {}
    witness: tuple[str, ...] = ()

    @property
    def kind(self) -> str:
        """The code without the suffix that only changes the sentence."""
        return self.code.removesuffix("_initial").removesuffix("_by_read").removesuffix("_again")


def initial(code: str, missing: bool) -> str:
    """Return the variant of a code for a read that returned the initial value, which no sentence can name."""
    return f"{code}_initial" if missing else code


def distinct(*operations: str | None) -> tuple[str, ...]:
    """Return the ids in the given order, without None and duplicates."""
    return tuple(dict.fromkeys(operation for operation in operations if operation is not None))


def undecidable(read: Operation) -> Verdict:
    """Return the verdict on a read that returned siblings."""
    return Verdict("unknown", "siblings", {"key": read.key, "reader": read.client, "count": read.siblings}, (read.id,))
