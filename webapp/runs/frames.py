"""A frame: what viewers get to know about a run."""

from typing import Literal, TypeAlias

from msgspec import Struct

from engine.model.changes import Change
from engine.model.units import Us
from webapp.runs.commands import Pace

Stall: TypeAlias = Literal["memory", "log", "store"]
Awaited: TypeAlias = Literal["time", "command", Stall]


class Frame(Struct, frozen=True):
    """Event `frame`: the changes in a room, or its full state if `is_keyframe` is true.

    - `epoch` and `number`: Frames are numbered without gaps. If one is missing, request a `resync`. When the server
      loads the room again, a new epoch starts.
    - `quiet_until_us`: Nothing happens before this time unless someone sends a command. If nothing is scheduled, a
      running clock rests at this time until the next command, and a paused one has null here.
    - `awaits`: What a running clock needs to get past that time. With `time`, another frame follows then, and with
      `command`, it rests. Otherwise, it is stalled: `memory` is short, its `log` is full, or the `store` has failed.
    - `seq`: The number of log entries so far.
    - `comparison`: The changes in the comparison cluster, or null if there is none. After a null, the first frame
      starts its whole history, which the next frames may continue. If the comparison cluster is replaced, there is a
      frame with null in between. A keyframe replaces a very long history.
    - `history`: How much of the history before a keyframe is worth loading right away. After a lot of traffic, that is
      only the `recent` part. In a class, it is then `none`, because each request is a replay.
    - `is_summary`: A class watches a fast-forward, so the frame leaves out messages, notes, and most operations.
    """

    room: str
    epoch: str
    number: int
    is_keyframe: bool
    now_us: Us
    quiet_until_us: Us | None
    seq: int
    pace: Pace
    changes: list[Change]
    comparison: list[Change] | None
    awaits: Awaited = "command"
    history: Literal["all", "recent", "none"] = "all"
    is_summary: bool = False
