"""Describe the steps of a learner's protocol in sentences, and its data in short labels.

In a step, one node or client handles an event, such as a message. A written value is one that a client has written or
proposed, such as ``apple``.
"""

from collections.abc import Collection, Iterator
from itertools import groupby

from msgspec import Struct

from engine.lab.runtime.api import Message
from engine.lab.runtime.data import encodable, shown
from engine.lab.runtime.exercise import Fault
from engine.lab.runtime.goals import values_in
from engine.lab.runtime.process import Event
from engine.lab.runtime.process_group import ProcessStep
from engine.model.changes import Fact
from engine.model.sentence import Sentence

TEXT_MAX = 300
BRIEF_MAX = 70
SENDS_MAX = 10


class Label(Struct, frozen=True):
    """A summary of some data: the written ``value`` in it if there is exactly one, and the ``rest`` of it."""

    value: str
    rest: str


def label_of(data: object, written: Collection[str], keys: Collection[str]) -> Label:
    """Return the label of some data, given the run's ``written`` values. If the run has only one key, omit it."""
    values = values_in(data, written)
    value = values[0] if len(values) == 1 else ""

    hidden_texts = [repr(value)] if value else []
    if len(keys) == 1:
        hidden_texts += map(repr, keys)

    fields = vars(data).values() if isinstance(data, Message) else [data]
    texts: list[str] = []
    for field in fields:
        texts += _texts_around(value, field, hidden_texts)
    return Label(value, rest=short(" ".join(texts)))


def _texts_around(value: str, data: object, hidden_texts: list[str]) -> Iterator[str]:
    """Take apart the containers that have a value in them, and yield a compact text for each part that isn't hidden.

    If ``'apple'`` is the value and hidden, ``((1, 'A'), 'apple')`` yields ``(1,'A')``.
    """
    text = shown(data)
    if text in hidden_texts:
        return
    has_value = value and repr(value) in text
    may_contain_itself = "…" in text
    if has_value and isinstance(data, dict | list | tuple | set) and not may_contain_itself:
        parts = data.values() if isinstance(data, dict) else data
        for part in parts:
            yield from _texts_around(value, part, hidden_texts)
    else:
        yield text.replace(", ", ",")


def short(text: str, length_max: int = TEXT_MAX) -> str:
    """Return a plain string of limited length, which JSON can hold. It has no backticks, since these mark code."""
    if len(text) > length_max:
        text = f"{text[:length_max]}…"
    return encodable(text).replace("`", "'")


def brief(text: str) -> str:
    """Return a text that fits into a sentence."""
    return short(text, BRIEF_MAX)


def sentences_of(step: ProcessStep) -> Iterator[Sentence]:
    """Yield what happens in a step. A reply gets its sentence when it arrives."""
    for event in step.events:
        yield _event_sentence(event, step.fault)
    if step.disk:
        yield _sentence("disk", disk=short(step.disk))
    if step.fault == "duplicate":
        yield _sentence("duplicate")

    actor = step.events[0].target
    requests = [output for output in step.outputs if output.kind == "request"]
    yield from _send_sentences(actor, requests)
    for output in step.outputs:
        if output.kind == "return":
            outcome = "done" if output.is_acknowledgment else output.outcome
            yield _sentence("returns", source=actor, payload=short(output.payload), line=output.line, outcome=outcome)


def _sentence(code: str, **facts: Fact) -> Sentence:
    return Sentence(f"exercise.step.{code}", facts)


def _event_sentence(event: Event, fault: Fault | None) -> Sentence:
    """Say that an event reaches its process, or is lost."""
    if fault == "loss":
        code = "loss"
    elif event.is_acknowledgment:
        code = "acknowledgment"
    else:
        code = event.kind

    if event.kind == "invoke":
        # As in "write x = apple", or "read x".
        method, *arguments = event.payload.value
        text = f"{method} {' = '.join(arguments)}"
    else:
        text = short(event.payload)
    return _sentence(code, payload=text, line=event.line, source=event.source, target=event.target, fault=fault or "")


def _send_sentences(sender: str, requests: list[Event]) -> Iterator[Sentence]:
    """Yield a sentence for each batch of equal requests from one line. After SENDS_MAX batches, only count the rest."""
    batches = [list(batch) for _, batch in groupby(requests, lambda request: (request.payload, request.line))]
    for batch in batches[:SENDS_MAX]:
        targets = short(", ".join(request.target for request in batch))
        yield _sentence("sends", source=sender, payload=short(batch[0].payload), line=batch[0].line, targets=targets)

    omitted_count = sum(len(batch) for batch in batches[SENDS_MAX:])
    if omitted_count:
        yield _sentence("sends_more", source=sender, count=omitted_count)
