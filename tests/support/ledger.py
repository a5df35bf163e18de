"""What a class should have, by the rules in the teacher's guide. It shares no code with the site."""

from dataclasses import dataclass, field
from typing import Any
from uuid import UUID, uuid4


@dataclass(eq=False)
class Record:
    """A student's row. One person can have several, until they're merged ``into`` one."""

    id: str
    name: str
    claim: Record | None = None
    into: Record | None = None
    is_removed: bool = False
    is_erased: bool = False
    was_link_replaced: bool = False
    # Stands for the current link, whose token we may not have seen yet.
    link_id: UUID = field(default_factory=uuid4)

    def replace_link(self) -> None:
        self.was_link_replaced = True
        self.link_id = uuid4()

    @property
    def merged(self) -> Record:
        return self.into.merged if self.into else self


@dataclass
class Work:
    """A hand-in.

    Attributes:
        on_time: The chapters whose assignment was open when it arrived, or hadn't been given yet.
        counted: The chapters in which the teacher counts it anyway.
    """

    author: Record
    key: str
    is_right: bool
    at_ms: int
    on_time: set[str]
    is_after_answer: bool
    counted: set[str] = field(default_factory=set)


@dataclass
class Homework:
    keys: set[str]
    due_ms: int | None
    is_deleted: bool = False


@dataclass
class Ledger:
    """Everything that a backup has.

    Attributes:
        tokens: The students' tokens that haven't been replaced.
        joins: The token for each idempotency key.
        work: By receipt, the earliest first.
        versions: The items of each saved version of the teacher's own chapter, by their keys.
        shown: The teacher's own questions whose answer a student could see.
    """

    teacher: str
    former_teachers: list[str] = field(default_factory=list)
    records: list[Record] = field(default_factory=list)
    tokens: dict[str, Record] = field(default_factory=dict)
    joins: dict[str, str] = field(default_factory=dict)
    work: dict[str, Work] = field(default_factory=dict)
    homework: dict[str, Homework] = field(default_factory=dict)
    versions: list[dict[str, Any]] = field(default_factory=list)
    shown: set[str] = field(default_factory=set)

    @property
    def students(self) -> list[Record]:
        return [record for record in self.records if not (record.is_removed or record.into)]

    @property
    def assigned(self) -> dict[str, Homework]:
        return {chapter: given for chapter, given in self.homework.items() if given.due_ms and not given.is_deleted}

    @property
    def answered(self) -> set[str]:
        return {work.key for work in self.work.values()}

    def named(self, name: str) -> Record | None:
        return next((record for record in self.students if record.name == name), None)

    def free_name(self, name: str) -> str:
        names = [name, *(f"{name} {number}" for number in range(2, len(self.records) + 2))]
        return next(numbered for numbered in names if not self.named(numbered))

    def opened_by(self, token: str) -> Record | None:
        record = self.tokens.get(token)
        return record.merged if record and not record.merged.is_removed else None

    def open_chapters(self, at_ms: int) -> set[str]:
        """A deleted chapter keeps its deadline, for when it's restored."""
        return {chapter for chapter, given in self.homework.items() if at_ms <= (given.due_ms or 0)}

    def attempts(self, student: Record, key: str) -> list[Work]:
        return [work for work in self.work.values() if work.key == key and work.author.merged is student]

    def is_late(self, work: Work, chapter: str) -> bool:
        return work.is_after_answer or chapter not in work.on_time | self.open_chapters(work.at_ms)

    def cell(self, student: Record, chapter: str, key: str) -> str:
        attempts = self.attempts(student, key)
        if not attempts:
            return ""
        # The first answer decides. If merged students have both given it, it counts if either of theirs does.
        word = "Solved" if attempts[0].is_right else "Wrong"
        for work in attempts:
            if work.is_right != attempts[0].is_right:
                continue
            if not self.is_late(work, chapter):
                return word
            if chapter in work.counted:
                return f"{word}, late but counted"
        return f"{word}, late"

    def points(self, student: Record, chapter: str) -> int:
        cells = [self.cell(student, chapter, key) for key in self.homework[chapter].keys]
        return cells.count("Solved") + cells.count("Solved, late but counted")
