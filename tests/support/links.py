"""Logs that are packed into links by hand, so that they can be invalid."""

import base64
import json
import zlib
from typing import Any

from engine import ENGINE_VERSION

HEADER = {"quorumscope_log": 1, "engine_version": ENGINE_VERSION, "scenario": "five-masters", "seed": 1, "clock_us": 0}


def packed(data: bytes) -> str:
    return base64.urlsafe_b64encode(zlib.compress(data, 9)).rstrip(b"=").decode()


def log(*lines: Any, **header: Any) -> str:
    """Pack a log of these entries, which are commands or complete lines."""
    written = [HEADER | header]
    for seq, line in enumerate(lines, start=1):
        whole = line if "command" in line else {"command": line}
        written.append({"seq": seq, "at_us": 0, "actor": "t"} | whole)
    return packed(b"".join(json.dumps(line).encode() + b"\n" for line in written))
