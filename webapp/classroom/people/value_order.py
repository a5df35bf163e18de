"""Keep the order of a run's values when some are replaced. In Cassandra, the greater value wins a tie."""

import re
from bisect import bisect_left
from collections.abc import Callable, Sequence
from itertools import chain
from string import ascii_letters, digits
from typing import Any

from msgspec import json

from webapp.store.log_store import Entry

_OWN_TIMESTAMP = re.compile(r"\btimestamp\b", re.IGNORECASE)
_PREFIX_SIGNS = sorted(digits + ascii_letters)
# With a longer one, a stand-in may not fit into a key.
_PREFIX_MAX = 14


def may_have_ties(scenario: dict[str, Any], commands: list[dict[str, Any]], entries: Sequence[Entry]) -> bool:
    """Return True if two writes can have the same timestamp, and the greater value then wins.

    Only then do stand-ins keep their order, because that's a hint at how a name begins.
    """
    if all((command.get("settings") or command).get("ties") != "cassandra" for command in (scenario, *commands)):
        return False
    times_us = [entry.at_us for entry in entries if "value" in json.decode(entry.command)]
    return len(set(times_us)) < len(times_us) or any(map(_chooses_time, commands))


def _chooses_time(command: dict[str, Any]) -> bool:
    if command.get("type") == "line":
        return _OWN_TIMESTAMP.search(command["text"]) is not None
    return command.get("type") == "skew" or command.get("timestamp_us") is not None


def prefixes_in_order(values: set[str], stems: dict[str, str], yield_control: Callable[[], None]) -> dict[str, str]:
    """Return a prefix for each value that has a stem, so that the values stay in the same order."""
    staying = sorted(values - stems.keys())
    prefixes: dict[str, str] = {}
    lower = ""
    for value in sorted(values):
        if value in stems:
            yield_control()
            place = bisect_left(staying, value)
            upper = staying[place] if place < len(staying) else None
            prefixes[value] = _prefix_between(lower, upper, stems[value])
            lower = max(lower, prefixes[value] + stems[value])
        else:
            lower = value
    return prefixes


def _prefix_between(lower: str, upper: str | None, stem: str) -> str:
    """Return the shortest prefix that sorts a stem between two texts, or "" if there's none. It's made from ``lower``.

    For example, the prefix between "fig" and "plum" is "g_".
    """
    starts = (lower[:length] for length in range(min(len(lower) + 1, _PREFIX_MAX - 1)))
    for prefix in chain([""], (f"{start}{sign}_" for start in starts for sign in _PREFIX_SIGNS)):
        if lower < prefix + stem and (upper is None or prefix + stem < upper):
            return prefix
    return ""
