"""Twenty histories with a violation, in every format, and ten ways to damage one of their lines."""

import json
import random
import re
from collections.abc import Callable, Iterator
from typing import NamedTuple


class Op(NamedTuple):
    process: int
    f: str
    key: str
    value: int | None


def operations(seed: int) -> list[Op]:
    """Return operations that follow each other. Only the last one is wrong, so losing it hides the violation."""
    rng = random.Random(seed)
    keys = "ab" if seed % 2 else "x"
    ops: list[Op] = []
    for value in range(1, rng.randint(3, 5)):
        key = rng.choice(keys)
        ops += [Op(rng.randrange(3), "write", key, value), Op(rng.randrange(3), "read", key, value)]
    older = [op.value for op in ops if op.key == ops[-1].key and op.value != ops[-1].value]
    return [*ops, Op(3, "read", ops[-1].key, rng.choice([None, *older]))]


def _events(ops: list[Op]) -> Iterator[dict[str, object]]:
    for op in ops:
        for how in ("invoke", "ok"):
            value = None if (op.f, how) == ("read", "invoke") else op.value
            yield {"process": op.process, "type": how, "f": op.f, "value": value if op.key == "x" else [op.key, value]}


def _columns(ops: list[Op]) -> Iterator[tuple[object, ...]]:
    for event in _events(ops):
        value = json.dumps(event["value"]).replace("null", "nil").replace(",", "")
        yield event["process"], f":{event['type']}", f":{event['f']}", value


def _log(prefix: str, gap: str = "\t") -> Callable[[list[Op]], list[str]]:
    return lambda ops: [prefix + gap.join(map(str, columns)) for columns in _columns(ops)]


def _edn(ops: list[Op]) -> list[str]:
    return ["{{:process {}, :type {}, :f {}, :value {}}}".format(*columns) for columns in _columns(ops)]


def _array(items: list[object], start: str = "[", end: str = "]") -> list[str]:
    return [start, *",\n".join(map(json.dumps, items)).split("\n"), end]


def _ours(ops: list[Op]) -> list[str]:
    items = [
        {"client": op.process, "op": op.f[0], "key": op.key, "value": op.value, "start": 2 * at, "end": 2 * at + 1}
        for at, op in enumerate(ops)
    ]
    return _array([*items], '{"id": "it", "ops": [', "]}")


def _drawing(ops: list[Op]) -> list[str]:
    return [f"C{at}: {' ' * 9 * at}|-{op.f[0].upper()}{op.key}{op.value or ''}-|" for at, op in enumerate(ops)]


def _picture(ops: list[Op]) -> list[str]:
    texts = [
        f"put('{op.key}', '{op.value}')" if op.f == "write" else f"get('{op.key}') -> '{op.value or ''}'" for op in ops
    ]
    items = [{"ClientId": 0, "Start": 2 * at, "End": 2 * at + 1, "Description": text} for at, text in enumerate(texts)]
    return _array([*items], '<script>const data = {"Partitions": [{"History": [', "]}]}")


# Each returns lines. The last one with a read in it is the violation.
FORMATS: dict[str, Callable[[list[Op]], list[str]]] = {
    "jepsen.log": _log("2024-01-01 10:00:00,001{GMT}\tINFO\t[jepsen worker 0] jepsen.util: "),
    "old log": _log("INFO  jepsen.util - ", "  "),
    "history.txt": _log(""),
    "history.edn": _edn,
    "Knossos": lambda ops: ["[", *(line.replace(":process ", ":process :p") for line in _edn(ops)), "]"],
    "JSON events": lambda ops: _array([*_events(ops)]),
    "JSON lines of events": lambda ops: [json.dumps(event) for event in _events(ops)],
    "JSON": _ours,
    "drawing": _drawing,
    "Porcupine": _picture,
}


def _without(*patterns: str) -> Callable[[str], str]:
    return lambda line: re.sub("|".join(patterns), "", line, count=1)


DAMAGES: dict[str, Callable[[str], str]] = {
    "an unknown type": lambda line: re.sub(r'\b(ok|invoke)\b|(?<="op": ")\w|(?<=-)[RW]|get|put', "Done", line),
    "an unknown function": lambda line: re.sub(r'read|write|(?<="op": ")\w|(?<=-)[RW]|get|put', "peek", line),
    "no process": _without(r":process \S+", r'"(process|client|ClientId)": \d+,', r"\d+\s+(?=:)", r"^C\d+"),
    "no type": _without(r":type \S+", r'"(type|op|End)": \S+', r":(ok|invoke)\s", r"(?<=-)[RW]"),
    "no value": _without(
        r", :value [^}]+",
        r', "value": (\[.*\]|\w+)',
        r"(?<=:read)\s.*|(?<=:write)\s.*",
        r"(?<=-[RW])\w+",
        r"'\w*'(?=\)?\")",
    ),
    "another prefix": lambda line: f"node1 | {line.replace('jepsen.util', 'my.client')}",
    "a comment sign": lambda line: f"{';' if line.startswith('{:') else '#'} {line}",
    "cut off in the middle": lambda line: line[: len(line) // 2],
    "cut off near the end": lambda line: line[:-2],
    "garbage": lambda line: "\0" * len(line),
}


def text_of(name: str, lines: list[str]) -> str:
    return ("" if name == "Porcupine" else "\n").join(lines) + "\n"


def histories() -> Iterator[tuple[str, list[str]]]:
    """Yield the format and the lines of each history."""
    for seed, name in enumerate(name for name in FORMATS for _ in range(2)):
        yield name, FORMATS[name](operations(seed))


def damaged(*, everywhere: bool = False) -> Iterator[tuple[str, str]]:
    """Yield a name and a text for each history and damage: in the line of the violation, or in each line in turn."""
    for name, lines in histories():
        places = [place for place, line in enumerate(lines) if re.search(r'read|write|"op"|\|-|Description', line)]
        for damage, apply in DAMAGES.items():
            for place in places if everywhere else places[-1:]:
                line = apply(lines[place])
                assert line != lines[place], (name, damage, line)
                yield f"{name}, {damage}: {line}", text_of(name, [*lines[:place], line, *lines[place + 1 :]])
