"""What a step of a learner's protocol says and shows."""

from collections.abc import Collection, Iterator
from itertools import groupby

from msgspec import Struct, structs

from engine.changes import Fact
from engine.lab.api import Message
from engine.lab.check import KEY, Sentence
from engine.lab.program import text_of
from engine.lab.replay import Step

TEXT_MAX = 300


class Label(Struct, frozen=True):
    """Some data in few letters: the written ``value`` in it if there is exactly one, and the ``rest`` of it.

    The key is left out, because there is only one.
    """

    value: str
    rest: str


def label_of(data: object, written: Collection[str]) -> Label:
    values = [value for value in written if repr(value) in text_of(data)]
    value = values[0] if len(values) == 1 else ""
    parts = structs.astuple(data) if isinstance(data, Message) else (data,)
    return Label(value, " ".join(text for part in parts for text in _around(value, part))[:TEXT_MAX])


def _around(value: str, data: object) -> Iterator[str]:
    """Yield the texts of everything that is next to a value."""
    text = text_of(data)
    if text in (repr(KEY), repr(value) if value else None):
        return
    if value and repr(value) in text and isinstance(data, dict | list | tuple):
        for part in data.values() if isinstance(data, dict) else data:
            yield from _around(value, part)
    else:
        yield text.replace(", ", ",")


def short(text: str) -> str:
    """Return a text of limited length. It's never a Payload, which JSON can't hold."""
    return str(text) if len(text) <= TEXT_MAX else f"{text[:TEXT_MAX]}…"


def sentences_of(step: Step) -> Iterator[Sentence]:
    """Yield what happens in a step. A reply gets its sentence when it arrives."""

    def says(code: str, **facts: Fact) -> Sentence:
        return Sentence(f"exercise.step.{code}", facts)

    for event in step.events:
        payload = short(event.payload)
        if event.kind == "invoke":
            method, _, *value = event.payload.value
            payload = " ".join((method, *value))
        facts = {"source": event.source, "target": event.target, "fault": step.fault or ""}
        yield says("loss" if step.fault == "loss" else event.kind, payload=payload, line=event.line, **facts)
    if step.fault == "duplicate":
        yield says("duplicate")
    if step.disk:
        yield says("disk", disk=short(step.disk))
    actor = step.events[0].target
    for (kind, text, line), alike in groupby(step.outputs, lambda one: (one.kind, one.payload, one.line)):
        if kind != "reply":
            targets = ", ".join(one.target for one in alike)
            yield says(
                "returns" if kind == "return" else "sends",
                source=actor,
                payload=short(text),
                line=line,
                targets=targets,
            )
