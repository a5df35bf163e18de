"""The console's replies and disks, compared with sessions that were recorded on a real cluster."""

import json
from collections import Counter
from pathlib import Path

from engine import SCENARIOS, Simulation
from engine.model.operations import TOMBSTONE
from tests.support.replies import is_same_reply

SESSIONS = json.loads(Path(__file__).with_name("cqlsh_transcripts.json").read_text(encoding="utf-8"))["sessions"]


def replay(session: dict) -> int:
    """Check a session, and return how many of its recorded replies the console gave."""
    sim = Simulation(SCENARIOS["console"], 1)
    for text in session["setup"]:
        assert sim.enter(text).outcome == "ok"
    compared = 0
    for real in session["lines"]:
        line = sim.enter(real["line"])
        if line.shape == "not_run" and real is session["lines"][-1]:
            return compared
        if line.shape != "not_run" and real["reply"] is not None:
            assert is_same_reply(line, real["reply"]), (line, real)
            assert getattr(sim.get("console", "console"), "prompt", None) == real["prompt"]
            compared += 1

    for number, real_disk in enumerate(session["disks"], 1):
        record = sim.get("record", f"n{number}/{session.get('key', 'ada')}")
        assert real_disk in (None, getattr(record, "value", "").replace(TOMBSTONE, "tombstone")), session["name"]
    return compared


def test_no_recorded_line_gets_a_wrong_reply() -> None:
    compared: Counter[str] = Counter()
    for session in SESSIONS:
        compared["beginner" if session["name"] == "beginner" else "stories"] += replay(session)
    assert compared == {"stories": 156, "beginner": 27}
