"""What a step of a learner's protocol says and shows."""

from collections.abc import Collection, Iterator
from itertools import groupby

from msgspec import Struct

from engine.lab.runtime.api import Message
from engine.lab.runtime.data import encodable, shown
from engine.lab.runtime.goals import values_in
from engine.lab.runtime.process_group import ProcessStep
from engine.model.changes import Fact
from engine.model.sentence import Sentence

TEXT_MAX = 300
BRIEF_MAX = 70
SENDS_MAX = 10


class Label(Struct, frozen=True):
    """Some data in few letters: the written ``value`` in it if there is exactly one, and the ``rest`` of it."""

    value: str
    rest: str


def label_of(data: object, written: Collection[str], keys: Collection[str]) -> Label:
    """If a run has only one of these ``keys``, its label leaves that out."""
    values = values_in(data, written)
    value = values[0] if len(values) == 1 else ""
    parts = vars(data).values() if isinstance(data, Message) else (data,)
    hidden = [repr(one) for one in (value, *(keys if len(keys) == 1 else ())) if one]
    return Label(value, short(" ".join(text for part in parts for text in _around(value, part, hidden))))


def _around(value: str, data: object, hidden: list[str]) -> Iterator[str]:
    """Yield the texts of everything that is next to a value."""
    text = shown(data)
    if text in hidden:
        return
    if value and repr(value) in text and isinstance(data, dict | list | tuple | set) and "…" not in text:
        for part in data.values() if isinstance(data, dict) else data:
            yield from _around(value, part, hidden)
    else:
        yield text.replace(", ", ",")


def short(text: str, most: int = TEXT_MAX) -> str:
    """Return a plain string of limited length, which JSON can hold. It has no backticks, since these mark code."""
    return encodable(text if len(text) <= most else f"{text[:most]}…").replace("`", "'")


def brief(text: str) -> str:
    """Return a text that fits into a sentence."""
    return short(text, BRIEF_MAX)


def sentences_of(step: ProcessStep) -> Iterator[Sentence]:
    """Yield what happens in a step. A reply gets its sentence when it arrives."""

    def says(code: str, **facts: Fact) -> Sentence:
        return Sentence(f"exercise.step.{code}", facts)

    for event in step.events:
        payload = short(event.payload)
        if event.kind == "invoke":
            method, key, *value = event.payload.value
            payload = " ".join((method, " = ".join((key, *value))))
        facts = {"source": event.source, "target": event.target, "fault": step.fault or ""}
        kind = "loss" if step.fault == "loss" else "acknowledgment" if event.is_acknowledgment else event.kind
        yield says(kind, payload=payload, line=event.line, **facts)
    if step.disk:
        yield says("disk", disk=short(step.disk))
    if step.fault == "duplicate":
        yield says("duplicate")
    actor = step.events[0].target
    requests = [one for one in step.outputs if one.kind == "request"]
    sends = [list(alike) for _, alike in groupby(requests, lambda one: (one.payload, one.line))]
    for alike in sends[:SENDS_MAX]:
        targets = short(", ".join(one.target for one in alike))
        yield says("sends", source=actor, payload=short(alike[0].payload), line=alike[0].line, targets=targets)
    if more := sum(map(len, sends[SENDS_MAX:])):
        yield says("sends_more", source=actor, count=more)
    for one in step.outputs:
        if one.kind == "return":
            outcome = "done" if one.is_acknowledgment else one.outcome
            yield says("returns", source=actor, payload=short(one.payload), line=one.line, outcome=outcome)
