"""Texts that try to make a reader or the checker slow or large. Each function takes the size in bytes, roughly."""

import json
from collections.abc import Callable, Iterable


def _concurrent(*operations: Iterable[tuple[str, object]], last: tuple[str, object] = ("read", -1)) -> str:
    """Return events in which all operations overlap, and then one more."""
    ops = [(f, json.dumps(value)) for some in operations for f, value in some]
    lines = [f"{process} :invoke :{f} {value if f != 'read' else 'nil'}" for process, (f, value) in enumerate(ops)]
    lines += [f"{process} :ok :{f} {value if f == 'read' else 'nil'}" for process, (f, value) in enumerate(ops)]
    return "\n".join([*lines, f"0 :invoke :{last[0]} nil", f"0 :ok :{last[0]} {json.dumps(last[1])}", ""])


def _picture(description: str) -> str:
    operation = {"ClientId": 0, "Start": 0, "End": 1, "Description": description}
    return "<html>\nconst data = " + json.dumps({"Partitions": [{"History": [operation]}]})


def _repeated(start: str, part: str, end: str = "") -> Callable[[int], str]:
    return lambda size: start + part * (size // len(part)) + end


EVENT = "0 :invoke :read nil\n"
MAP = "{:process 0 :type :invoke :f :write :value "

READING: dict[str, Callable[[int], str]] = {
    "separators in a put": lambda size: _picture("put('" + "', '" * (size // 4)),
    "versions in a put": lambda size: _picture("put('" + "', '1') -> ('" * (size // 13)),
    "arrows in a get": lambda size: _picture("get('" + "') -> ('" * (size // 8)),
    "data in a page": _repeated("<", "const data = {"),
    "spaces after the data": _repeated("<const data = {}", " ", "x"),
    "dashes": _repeated("|", "-"),
    "bars": _repeated("|-", "|Wxaaaaaaaa"),
    "a long value in a drawing": _repeated("|-Wx", "a", "-x"),
    "a long client": lambda size: "A" * (size // 2) + ":" + "|Rx|" * (size // 8),
    "titles": _repeated("", "#\n|Rx|\n"),
    "empty lines": _repeated("x", "\n"),
    "spaces in a log": _repeated(EVENT, " ", "x"),
    "one word in a log": _repeated(EVENT + "INFO ", "a-"),
    "loggers": _repeated(EVENT, "jepsen.util"),
    "keywords in a log": _repeated(EVENT, "1 :a "),
    "digits": _repeated(MAP, "9", "}"),
    "quotes": _repeated(MAP + '"', '\\"'),
    "comments": _repeated("", "; \n", "x"),
    "tags": _repeated(MAP, "#a "),
    "discards": _repeated(MAP, "#_ "),
    "brackets": _repeated(MAP, "["),
    "brackets in JSON": _repeated('{"ops": ', "["),
    "events in JSON": _repeated("[", '{"f": 1},\n', "1]"),
    "broken lines of JSON": _repeated("", '{"\n'),
    "keys with violations": lambda size: "".join(
        f"0 :invoke :write [{key} 1]\n0 :fail :write nil\n0 :invoke :read [{key} nil]\n0 :ok :read [{key} 2]\n"
        for key in range(size // 100)
    ),
}

CHECKING: dict[str, Callable[[int], str]] = {
    "equal appends": lambda size: _concurrent(
        [("append", "a" * (size // 41))] * 20, last=("get", "a" * (size // 41) * 20)
    ),
    "appends of all lengths": lambda size: _concurrent(
        (("append", "a" * (size // 2000 + 2**power)) for power in range(16)), last=("get", "a" * (size // 2))
    ),
    # Only values that something asks for make a search large.
    "long writes": lambda size: _concurrent(
        (f, f"{'a' * (size // 50)}{value % 23}") for f in ("write", "read") for value in range(24)
    ),
    "many writes": lambda size: _concurrent(("write", value % 2) for value in range(size // 45)),
    "many reads": lambda size: _concurrent([("write", 1)] * 20, (("read", value) for value in range(size // 50))),
    "many compare-and-sets": lambda size: _concurrent(
        [("write", 0)], (("cas", [value % 7, value % 5]) for value in range(size // 50))
    ),
    "a long proof": lambda size: (
        "0 :invoke :write 0\n0 :ok :write 0\n"
        + "".join(f"0 :invoke :cas [{at} {at + 1}]\n0 :ok :cas nil\n" for at in range(size // 50))
        + "0 :invoke :read nil\n0 :ok :read 0\n"
    ),
}
