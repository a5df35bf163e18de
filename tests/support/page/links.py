"""Pack runs into links for the tests in this folder: a line of JSON in, an address out."""

import json
import sys

import msgspec

from tests.support.browser.runs import packed
from webapp.runs.commands import RoomCommand
from webapp.runs.replay import pack
from webapp.runs.scenarios import log_of

for line in sys.stdin:
    run = json.loads(line)
    commands = [(at_ms, msgspec.convert(command, RoomCommand)) for at_ms, command in run.pop("commands")]
    if "incident" in run:
        from tests.support.incidents import RUNS

        name, is_fixed, _ = run["incident"].partition("/fix")
        print(f"run#{pack(*log_of(RUNS[name][bool(is_fixed)], 1))}", flush=True)
    else:
        print(f"run#{packed(*commands, **run)}", flush=True)
