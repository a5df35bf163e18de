"""After all faults have ended, compare the logs with what people were promised and what they see."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import Any

import msgspec

from engine.model.changes import Change
from tests.support.clients import Entity, apply_change, lasting
from tests.support.deployment.visitors import AcceptedCommand, Visitor
from webapp.runs.commands import RoomCommand
from webapp.runs.replay import run_of
from webapp.runs.run import Run
from webapp.store.log_store import LogStore


def writes(who: str) -> Iterator[dict[str, Any]]:
    """Yield a visitor's commands. Each is different, so the log shows where it is."""
    yield {"type": "set_speed", "speed": 1.0}
    number = 0
    while True:
        number += 1
        yield {"type": "write", "client": "AB"[number % 2], "key": "xyz"[number % 3], "value": f"{who}-{number}"}


def typed(command: dict[str, Any]) -> RoomCommand:
    """Fill in the defaults that the log includes."""
    return msgspec.convert(command, RoomCommand)


def check_rooms(store: LogStore, visitors: Iterable[Visitor], late: Iterable[AcceptedCommand] = ()) -> int:
    """Check every log, and return the number of commands.

    A log has no gaps. It has every accepted command in its place, and nothing that wasn't sent. Each visitor ends up
    with the state that a replay gives. The rooms must be paused.

    Args:
        late: Accepted commands of people who aren't among the visitors.
    """
    of_room: dict[str, list[Visitor]] = defaultdict(list)
    for visitor in visitors:
        assert visitor.faults == []
        of_room[visitor.room].append(visitor)
    total = 0
    for room, there in of_room.items():
        row = store.room(room)
        assert row is not None
        entries = store.entries(room)
        total += len(entries)
        assert [entry.seq for entry in entries] == list(range(1, len(entries) + 1)), room
        assert [entry.at_us for entry in entries] == sorted(entry.at_us for entry in entries), room
        log = [(entry.at_us, msgspec.json.decode(entry.command, type=RoomCommand)) for entry in entries]
        promises = [promise for visitor in there for promise in visitor.promises]
        promises += [promise for promise in late if promise.room == room]
        for promise in promises:
            assert log[promise.seq - 1] == (promise.at_us, typed(promise.command)), promise
        assert len({promise.seq for promise in promises}) == len(promises), "two commands were promised one place"
        doubtful = [typed(command) for visitor in there for command in visitor.doubtful]
        promised_seqs = {promise.seq for promise in promises}
        for entry, (_, command) in zip(entries, log, strict=True):
            assert entry.seq in promised_seqs or command in doubtful, f"no one sent {command}"
        # Visitors who came earlier may know more than new ones. All of it must be true.
        ever: dict[Entity, dict[str, Any]] = {}
        run = Run(row)
        for changes, _ in run_of(row, entries, run=run):
            _take(ever, changes)
        present: dict[Entity, dict[str, Any]] = {}
        _take(present, run.present()[0])
        for visitor in there:
            seen = lasting(visitor.world)
            wrong = {key: (fields, ever.get(key)) for key, fields in seen.items() if fields != ever.get(key)}
            assert wrong == {}, f"{room}: what is seen, and what was replayed: {wrong}"
            assert lasting(present).keys() <= seen.keys(), (
                f"{room}: {lasting(present).keys() - seen.keys()} is not seen"
            )
    return total


def _take(world: dict[Entity, dict[str, Any]], changes: Iterable[Change]) -> None:
    for change in changes:
        apply_change(world, msgspec.to_builtins(change))
