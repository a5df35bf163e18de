"""Pack runs into links for the tests in this folder: a line of JSON in, an address out."""

import json
import sys

import msgspec

from tests.support.browser.runs import packed
from webapp.rooms.commands import RoomCommand

for line in sys.stdin:
    run = json.loads(line)
    commands = [(at_ms, msgspec.convert(command, RoomCommand)) for at_ms, command in run.pop("commands")]
    print(f"run#{packed(*commands, **run)}", flush=True)
