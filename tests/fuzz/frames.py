"""What a viewer knows from its frames, and where that differs from a replay of the room's log.

A class gets a fast-forward as summaries, which lag behind, and omit most operations (``webapp/rooms/summary.py``). Once
it has ended, only whole operations from that time may still be missing.
"""

from collections.abc import Iterable, Iterator
from typing import Any

import msgspec

from engine.model.changes import Change
from tests.support.clients import Entity, apply_change, lasting

OF_AN_OPERATION = ("operation", "coordination", "read_report", "write_report", "stale_read")


class ViewerState:
    """The latest ``frame``, and the ``world`` that the frames since the last keyframe add up to."""

    def __init__(self) -> None:
        self.frame: dict[str, Any] = {}
        self.world: dict[Entity, dict[str, Any]] = {}
        self._joined_us = 0
        self._summaries_us: list[tuple[int, int]] = []

    def take(self, frame: dict[str, Any]) -> None:
        if frame["is_keyframe"]:
            self.world = {}
            self._joined_us = frame["now_us"]
            self._summaries_us = []
        elif frame["is_summary"]:
            self._summaries_us.append((self.frame["now_us"], frame["now_us"]))
        self.frame = frame
        for change in frame["changes"]:
            if not (frame["is_summary"] and self._has_answer(change)):
                apply_change(self.world, change)

    def _has_answer(self, change: dict[str, Any]) -> bool:
        """A summary may bring an answer that a newer keyframe already had. A page skips it."""
        if change["kind"] != "answer":
            return False
        request = self.world.get((change["fields"]["of"], change["id"]))
        return request is not None and change["fields"]["answer"] in request["answers"]

    def differences(self, keyframe: Iterable[Change], history: Iterable[Change]) -> Iterator[str]:
        """Compare all that the viewer has, all that a latecomer gets, and all that has changed since it joined."""
        changes = _as_json(history)
        truth = _world_after(changes)
        known = lasting(self.world)
        present = _world_after(_as_json(keyframe))
        changed = {(change["kind"], change["id"]) for change in changes if change["at_us"] > self._joined_us}

        for entity in sorted({*known, *present, *changed}):
            if entity in present and present[entity] != truth.get(entity):
                yield f"A latecomer gets {entity} as {present[entity]}, but it's {truth.get(entity)}"
            if known.get(entity) != truth.get(entity) and not self._may_lack(entity, truth):
                yield f"The viewer has {entity} as {known.get(entity)}, but it's {truth.get(entity)}"

    def _may_lack(self, entity: Entity, truth: dict[Entity, dict[str, Any]]) -> bool:
        """Return True if an entity belongs to an operation that began and ended in summaries, and that they omit."""
        kind, name = entity
        if kind not in OF_AN_OPERATION or entity in self.world:
            return False
        key = "operation", name.partition("@")[0]
        operation = truth[key]
        if key in self.world or operation["outcome"] == "pending":
            return False
        return self._is_summarized(operation["invoked_us"]) and self._is_summarized(operation["responded_us"])

    def _is_summarized(self, at_us: int) -> bool:
        return any(from_us <= at_us <= until_us for from_us, until_us in self._summaries_us)


def _as_json(changes: Iterable[Change]) -> list[dict[str, Any]]:
    return msgspec.json.decode(msgspec.json.encode(list(changes)))


def _world_after(changes: list[dict[str, Any]]) -> dict[Entity, dict[str, Any]]:
    world: dict[Entity, dict[str, Any]] = {}
    for change in changes:
        apply_change(world, change)
    return lasting(world)
