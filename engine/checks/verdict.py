"""The answer of a check: ok, violated, or unknown, with a reason and the operations that prove it."""

from typing import Literal, TypeAlias

from msgspec import Struct

from engine.changes import Fact

Word: TypeAlias = Literal["ok", "violated", "unknown"]

# The codes of all reasons, with the facts for their sentences. The sentence is `check.<code>` in the word catalog.
REASONS: dict[str, tuple[str, ...]] = {
    "linearizable": (),
    "stale_read": ("key", "reader", "value", "newer", "writer"),
    "stale_read_initial": ("key", "reader", "newer", "writer"),
    "lost_write": ("key", "reader", "value", "newer", "writer"),
    "lost_write_initial": ("key", "reader", "newer", "writer"),
    "new_old_inversion": ("key", "reader", "value", "newer", "writer", "other"),
    "new_old_inversion_initial": ("key", "reader", "newer", "writer", "other"),
    "new_old_inversion_by_read": ("key", "reader", "value", "newer", "writer", "other", "last"),
    "disagreement": ("key", "reader", "value", "newer", "writer", "other"),
    "value_from_nowhere": ("key", "reader", "value"),
    "other_type": ("key", "reader", "value", "other"),
    "failed_write": ("key", "reader", "value", "writer"),
    "changed_back": ("key", "reader", "value", "newer"),
    "changed_back_initial": ("key", "reader", "newer"),
    "missing_append": ("key", "reader", "value", "newer", "writer"),
    "missing_append_initial": ("key", "reader", "newer", "writer"),
    "same_version": ("key", "writer", "other", "version"),
    "unexplained_read": ("key", "client", "value"),
    "unexplained_read_initial": ("key", "client"),
    "unexplained_cas": ("key", "client", "value", "expected"),
    "unexplained_put": ("key", "client", "value", "expected"),
    "unexplained_refused": ("key", "client", "value", "expected"),
    "nothing_after_initial": ("key", "client", "newer"),
    "undecided": ("key", "count"),
    "too_large": ("key", "megabytes"),
    "no_answers": (),
    "siblings": ("key", "reader", "count"),
    "session": (),
    "no_versions": ("key", "client", "operation"),
    "read_your_writes": ("key", "client", "value", "own"),
    "read_your_writes_initial": ("key", "client", "own"),
    "monotonic_reads": ("key", "client", "value", "before"),
    "monotonic_reads_initial": ("key", "client", "before"),
    "monotonic_writes": ("key", "client", "value", "before"),
    "writes_follow_reads": ("key", "client", "value", "before"),
    "converged": (),
    "diverged": ("key", "nodes", "others"),
    "missing": ("key", "nodes", "others"),
    "durable": (),
    "lost_from_disk": ("key", "writer", "value", "operation"),
}


class Verdict(Struct, frozen=True):
    """The answer of a check. ``code`` is the reason, a key of REASONS, and ``facts`` complete its sentence.

    ``witness`` has the IDs of the operations that prove a violation, the offending one first. It's empty if the verdict
    is ok. For linearizability, sessions, and durability, these operations also violate the condition alone, without the
    rest of the history.
    """

    word: Word
    code: str
    facts: dict[str, Fact] = {}
    witness: tuple[str, ...] = ()

    @property
    def kind(self) -> str:
        """The code without the suffix that only changes the sentence."""
        return self.code.removesuffix("_initial").removesuffix("_by_read")


def initial(code: str, missing: bool) -> str:
    """Return the variant of a code for a read that returned the initial value, which no sentence can name."""
    return f"{code}_initial" if missing else code


def distinct(*operations: str | None) -> tuple[str, ...]:
    """Return the ids in the given order, without None and duplicates."""
    return tuple(dict.fromkeys(operation for operation in operations if operation is not None))
