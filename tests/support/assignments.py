"""A class with an assignment, and logs to hand in."""

import time
from collections.abc import Iterable
from typing import Any

import msgspec
from msgspec import structs

from engine import ENGINE_VERSION
from engine.model.commands import Command
from tests.support.classroom import new_class
from tests.support.lesson_skeleton import EXPERIMENT, PROSE
from tests.support.server import Server
from webapp.challenges.catalog import BREAK, BUILD
from webapp.lessons.lesson import built_in, cue_us
from webapp.runs.scenarios import RoomStart
from webapp.store.log_file import write_log
from webapp.store.log_store import Entry

SLUG = "sleeping-node"
CHAPTER = "c1"
TICKETS = "tickets-on-call"
TICKETS_ITEM = {"kind": "tickets", "name": "on-call"}
ITEMS: list[dict[str, Any]] = [
    {"kind": "lesson", "name": SLUG, "notes": "Secret"},
    {"kind": "challenge", "name": BREAK[0].slug},
    {"kind": "challenge", "name": BUILD[0].slug},
    {"kind": "exercise", "name": "one-node"},
    {"kind": "question", "name": "newest_reply"},
]
# The keys of these items.
LESSON, ATTACK, DESIGN, EXERCISE, QUESTION = (f"{item['kind']}-{item['name']}" for item in ITEMS)
# A teacher's own exercise. It fails if a server runs it.
OWN_EXERCISE = {"kind": "exercise", "file": '"""../Ada’s log\n\nKeep it."""\nCHECKS = [1 / 0]\n'}
OWN_LESSON: dict[str, Any] = {"kind": "lesson", "title": "Mine", "files": {"html": PROSE, "yaml": EXPERIMENT}}
BEST_ATTACK = {"type": "solution", "solution": msgspec.to_builtins(BREAK[0].best)}


def now_ms() -> int:
    return round(time.time() * 1000)


def log_proof(
    start: RoomStart, steps: Iterable[tuple[int, Command]], engine_version: int = ENGINE_VERSION
) -> dict[str, Any]:
    """Return the log of a room in which commands were sent at these times."""
    row, entries = start.log()
    for at_us, command in steps:
        entries.append(Entry(len(entries) + 1, at_us, "someone", msgspec.json.encode(command).decode()))
    row = structs.replace(row, clock_us=max([row.clock_us, *(entry.at_us for entry in entries)]))
    row = structs.replace(row, engine_version=engine_version)
    return {"type": "log", "log": b"".join(write_log(row, entries)).decode()}


def puzzle(slug: str = SLUG, *, show: bool = False) -> tuple[RoomStart, list[tuple[int, Command]]]:
    """Return the room of a lesson's puzzle, and our solution."""
    lesson = built_in().get(slug)
    step = lesson.experiment.steps[-1]
    steps = [(cue_us(lesson.experiment.puzzle, 0, cue), cue.command) for cue in step.script]
    return lesson.opening(step.id, show=show), steps


class Assigned:
    """A class on a server, whose own chapter ``CHAPTER`` is due in an hour."""

    def __init__(self, server: Server, items: Iterable[dict[str, Any]] = ITEMS) -> None:
        self.known = new_class(server)
        self.known.add_chapter(*items)
        self.set_deadline(now_ms() + 3_600_000)

    def set_deadline(self, due_ms: int | None) -> None:
        self.known.do("assign", chapter=CHAPTER, due_ms=due_ms)

    def hand_in(self, token: str, key: str, proof: object) -> Any:
        return self.known.ask("POST", f"assignments/{CHAPTER}/{key}", {"proof": proof}, token)

    def results(self) -> dict[str, dict[str, dict[str, Any]]]:
        """Return each student's results by their name, and then by the item's key."""
        return {
            student["name"]: student["results"][CHAPTER] for student in self.known.ask("GET", "results")["students"]
        }
