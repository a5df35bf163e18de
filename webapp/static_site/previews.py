"""The recorded runs that pages play while Python starts (static/js/static_site/preview.js)."""

import msgspec
from msgspec import structs

from engine import ENGINE_VERSION, SCENARIOS, Scenario, Scripted
from engine.commands import Read, Write
from engine.units import MS
from webapp.lessons.lesson import Library
from webapp.rooms import replay
from webapp.rooms.commands import SPEED_DEFAULT, Pace
from webapp.rooms.frames import Frame
from webapp.rooms.scenarios import HOME, text_of
from webapp.static_site import Files
from webapp.store.log_store import RoomRow


def record_previews(lessons: Library) -> Files:
    """Return a run for each cluster that a page starts with, as a single frame with all its changes."""
    clusters = [HOME.scenario, *SCENARIOS.values(), *(lesson.scenario for lesson in lessons)]
    return {f"previews/{cluster.name}.json": msgspec.json.encode(_record(cluster)) for cluster in clusters}


def _record(cluster: Scenario) -> Frame:
    """Run a write and a read without faults. The cluster's own script might give away a lesson's answer."""
    script = Scripted(0, Write(cluster.clients[0], "x", "pear")), Scripted(5 * MS, Read(cluster.clients[-1], "x"))
    scenario = structs.replace(cluster, script=script, goals=(), measures=())
    row = RoomRow(cluster.name, ENGINE_VERSION, text_of(scenario), 1, 10 * MS)
    pace = Pace(running=False, speed=SPEED_DEFAULT)
    return Frame(
        row.id, "", 0, True, row.clock_us, None, 0, pace, changes=list(replay.stream(row, [])), comparison=None
    )
