"""Links, embedded clusters, challenges, and chapters in which one part has grown as far as it can.

Each reader must accept or refuse them, within limits for processor time and memory.
"""

import base64
import json
import random
import time
import tracemalloc
import zlib
from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Any

import msgspec
import pytest

from engine import ENGINE_VERSION
from engine.model.outcomes import Refused
from tests.support.invalid_messages import ODD
from tests.support.seeds import IS_FUZZING, each_seed
from webapp.challenges.catalog import BREAK
from webapp.challenges.jobs import PlayAttack
from webapp.classroom.model.chapters import ClassChapter
from webapp.classroom.own_chapters.checking import checked
from webapp.i18n import text_validation
from webapp.lessons.lesson import built_in
from webapp.player.embed import EmbedReplay, EmbedRequest, parse_options
from webapp.rooms.requests import Unpack
from webapp.runs.replay import numbering_refusals, pack, replay, unpack
from webapp.server.endpoints import JSON_BYTES_MAX, parse_json
from webapp.server.jobs import Answer, Job
from webapp.server.requests import invalid, parse
from webapp.store.log_store import RoomRow

# Tracing memory makes everything several times as slow. Quadratic time would take minutes.
SECONDS_MAX = 10
BYTES_MAX = 100_000_000

MARKS = "a" + "\u0301" * 200_000 + "\u0316" * 200_000
# These are JSON already.
GROWN = [
    json.dumps(MARKS, ensure_ascii=False),
    json.dumps("\u0f73" * 200_000, ensure_ascii=False),
    *(json.dumps(piece * (900_000 // len(piece))) for piece in (" ", "a", "1", " then ", "a=[", " - at `$", "#")),
    json.dumps({"k" * 400_000: {str(number): "" for number in range(40_000)}}),
    *("[" * depth + "]" * depth for depth in (400, 700, 950, 400_000)),
    *('{"a":' * depth + "1" + "}" * depth for depth in (400, 700, 950)),
    json.dumps([[]] * 200_000),
    "9" * 900_000,
    "0." + "1" * 900_000,
    "1e999999999",
]
VALUES = GROWN + [odd.decode() for odd in ODD if odd.isascii()]
_HOLE = "\0hole"

WRITE = {"type": "write", "client": "A", "key": "x", "value": "pear"}
SCENARIO = {
    "name": "own",
    "title": "Own",
    "claim": "It holds.",
    "nodes": 5,
    "settings": {"w": 2},
    "script": [{"at_us": 0, "command": WRITE}],
    "goals": [{"id": "done", "kind": "operation", "where": {"outcome": "ok"}}],
}
HEADER = {"quorumscope_log": 1, "engine_version": ENGINE_VERSION, "scenario": "five-masters", "seed": 1, "clock_us": 9}
ENTRY = {"seq": 1, "at_us": 0, "actor": "a", "command": WRITE}
EMBED = {
    "options": {"scenario": "five-masters", "to": "5", "settings": "w=1", "task": "Do it", "goal": "stale_read"},
    "moves": [{"at_us": 0, "command": WRITE}],
}
CHAPTER = {
    "quorumscope_chapter": 1,
    "title": "Quorums",
    "items": [
        {"kind": "sandbox", "name": "five-masters", "title": "Welcome", "notes": "Wait"},
        {"kind": "challenge", "custom": msgspec.to_builtins({"space": BREAK[0].space, "best": BREAK[0].best})},
        {"kind": "lesson", "name": "one-leader"},
        # This takes longest, so it comes last. Then it's not checked again for each case that's refused before it.
        {"kind": "question", "packed": pack(RoomRow("", ENGINE_VERSION, "five-masters", 1), []), "operation": WRITE},
    ],
}


def with_holes(value: Any) -> Iterator[Any]:
    """Yield copies of a JSON value, each with a hole in another place. That includes a new field in each object."""
    yield _HOLE
    if isinstance(value, dict):
        yield value | {"more": _HOLE}
        for name, inner in value.items():
            yield from (value | {name: variant} for variant in with_holes(inner))
    elif isinstance(value, list):
        for place, inner in enumerate(value):
            yield from ([*value[:place], variant, *value[place + 1 :]] for variant in with_holes(inner))


def read_link(*lines: str) -> None:
    packed = base64.urlsafe_b64encode(zlib.compress("\n".join(lines).encode(), 1)).rstrip(b"=").decode()
    row, entries = unpack(parse(Unpack, ({"packed": packed},)).packed)
    with numbering_refusals(entries) as numbered:
        replay(row, numbered, work_max=1_000)


def read_embed(text: str) -> None:
    request = parse_json(text.encode(), EmbedRequest)
    EmbedReplay(parse_options(request.options), request, lambda _part: None)


def read_challenge(text: str) -> None:
    parse_json(text.encode()[:JSON_BYTES_MAX], PlayAttack).run(lambda _part: None)


def run_job(job: Job) -> Answer:
    try:
        return msgspec.to_builtins(job.run(lambda _part: None))
    except msgspec.ValidationError as error:
        # A job's own process does the same.
        raise invalid(error) from None


def read_chapter(text: str) -> None:
    checked(parse_json(text.encode(), ClassChapter), built_in().get, run_job)


READERS: dict[str, tuple[Any, Callable[[str], None]]] = {
    "header": (HEADER, read_link),
    "entry": (ENTRY, lambda text: read_link(json.dumps(HEADER), text)),
    "scenario": (SCENARIO, lambda text: read_link(json.dumps(HEADER | {"scenario": text}, ensure_ascii=False))),
    "embedded": (EMBED, read_embed),
    "challenge": (msgspec.to_builtins({"space": BREAK[0].space, "faults": BREAK[0].best}), read_challenge),
    "chapter": (CHAPTER, read_chapter),
}


def check_cost(read: Callable[[], object], name: str) -> None:
    tracemalloc.start()
    try:
        began_s = time.process_time()
        with suppress(Refused):
            read()
        assert time.process_time() - began_s < SECONDS_MAX, name
        assert tracemalloc.get_traced_memory()[1] < BYTES_MAX, name
    finally:
        tracemalloc.stop()


@pytest.mark.slow
@each_seed(1, fuzz=1)
@pytest.mark.parametrize("name", READERS)
def test_a_reader_accepts_or_refuses_within_its_limits(name: str, seed: int) -> None:
    valid, read = READERS[name]
    read(json.dumps(valid))
    cases = [(json.dumps(shape), value) for shape in with_holes(json.loads(json.dumps(valid))) for value in VALUES]
    for shape, value in random.Random(seed).sample(cases, 12 if IS_FUZZING else 3):
        text = shape.replace(json.dumps(_HOLE), value)
        check_cost(lambda: read(text), f"{shape} with {value[:40]}")  # noqa: B023 (it's called immediately)


@pytest.mark.slow
@pytest.mark.parametrize(
    "read",
    [
        lambda: read_chapter(json.dumps(CHAPTER | {"title": MARKS})),
        lambda: text_validation.name("\u0f73" * 400_000, 20),
        lambda: text_validation.each_text({"k" * 4_000_000: dict.fromkeys(map(str, range(50_000)))}, lambda a, _: a),
    ],
    ids=["marks in a chapter", "marks in a name", "long path"],
)
def test_texts_take_linear_time(read: Callable[[], object]) -> None:
    check_cost(read, "")
