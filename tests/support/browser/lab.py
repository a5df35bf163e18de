"""Links to the lab's page."""

import base64
import gzip
import json
from urllib.parse import urlencode


def fragment(content: object) -> str:
    return "#" + urlencode({"gzip": base64.b64encode(gzip.compress(json.dumps(content).encode()))})


def exercise_file(title: str = "Title", text: str = "Text", start: str = "", check: str = "One", rest: str = "") -> str:
    """Return a teacher's exercise with one write and one read. ``rest`` is more of its code."""
    docstring = f"{title}\n\n{text}"
    return f"""{docstring!r}
from quorumscope.lab import Check
CHECKS = [Check({check!r}, ["A write x apple", "B read x"], nodes=1)]
START = {start!r}
{rest}"""
