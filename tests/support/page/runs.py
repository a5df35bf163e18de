"""Answer the requests of engine.js: a line of JSON in, a line of JSON out."""

import json
import sys
from typing import Any

import msgspec

from engine.model.changes import Change
from engine.model.outcomes import Refused
from tests.support.browser.runs import packed
from webapp.runs.commands import RoomCommand
from webapp.runs.replay import pack, run_of, unpack
from webapp.runs.scenarios import log_of, row_of
from webapp.server.jobs.plugins import described_protocols


def link(commands: list[tuple[float, object]], incident: str = "", **run: Any) -> str | None:
    """Return the packed log of a run. Without ``until_ms``, it's the whole of its scenario or incident."""
    if incident:
        from tests.support.incidents import runs_of

        name, is_fixed, _ = incident.partition("/fix")
        return pack(*log_of(runs_of(name)[bool(is_fixed)], 1))
    if "until_ms" not in run:
        return pack(row_of(run["scenario"], 1), [])
    return packed(*((at_ms, msgspec.convert(command, RoomCommand)) for at_ms, command in commands), **run)


def changes(**run: Any) -> tuple[list[Change], list[Change]]:
    """Return what a page gets for that link: the changes of its cluster, and those of its comparison cluster."""
    first: list[Change] = []
    compared: list[Change] = []
    for batch, compared_batch in run_of(*unpack(link(**run) or "")):
        first += batch
        compared += compared_batch or []
    return first, compared


def judged(function: str, **arguments: Any) -> object:
    # Most tests don't need the generators of random runs, which take a while to load.
    from tests.support.page import judged_runs

    return getattr(judged_runs, function)(**arguments)


ANSWERS = {"link": link, "changes": changes, "protocols": described_protocols, "judged": judged}

if __name__ == "__main__":
    for line in sys.stdin:
        question, arguments = json.loads(line)
        try:
            reply = {"answer": ANSWERS[question](**arguments)}
        except (Refused, msgspec.ValidationError) as error:
            reply = {"error": f"{error!r} in {line}"}
        sys.stdout.buffer.write(msgspec.json.encode(reply) + b"\n")
        sys.stdout.flush()
