"""Compare a reply of the console with one of a real cluster."""

import re

from engine.model.changes import LineState

# The network and the clock differ from one real run to the next.
_VARYING = r"127\.\d+\.\d+|\b[12]\d{15}"


def is_same_reply(line: LineState, real_reply: str) -> bool:
    """Return True if they're the same, apart from what the console has cut with "…"."""
    pattern = ".*".join(map(re.escape, _comparable(line.reply, line.shape).split("…")))
    return re.fullmatch(pattern, _comparable(real_reply, line.shape), re.DOTALL) is not None


def _comparable(reply: str, shape: str | None) -> str:
    lines = [line.rstrip() for line in re.sub(_VARYING, "#", reply).strip("\n").splitlines()]
    if shape in ("status", "endpoints"):  # The order of nodes follows their random tokens.
        lines = sorted(" ".join(line.split()) for line in lines)
    return "\n".join(lines)
