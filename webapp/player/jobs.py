"""The player's slow work: replaying an embedded cluster, and saving a run as a page."""

from functools import partial
from typing import Literal

import msgspec
from msgspec import structs

from engine.model.commands import Traffic
from engine.model.units import Us
from webapp.player.embed import (
    TRAFFIC_WORK_MAX,
    EmbedOptions,
    EmbedReplay,
    EmbedRequest,
    for_this_engine,
    parse_options,
    times_ahead,
)
from webapp.player.options import PlaybackOptions
from webapp.runs.jobs import HistoryEnd, HistoryPart, history_end
from webapp.runs.replay import pack, replay
from webapp.runs.run import Run
from webapp.server.jobs import Answer, Emit, Job
from webapp.store.log_store import NOBODY, Entry, RoomRow


class EmbedEnd(HistoryEnd, frozen=True):
    """The last line of an embedded run. ``packed`` is the log for a copy, or null if it's a built-in scenario.

    At its end, the player ``stops``, or the traffic ``goes_on`` after another request, or it ``starts_over``.
    """

    options: EmbedOptions
    packed: str | None
    at_end: Literal["stops", "goes_on", "starts_over"]


class StreamEmbed(Job, frozen=True):
    """Return the changes of an embedded cluster, and then its checked options."""

    request: EmbedRequest

    def run(self, emit: Emit[HistoryPart]) -> EmbedEnd:
        options, notes = for_this_engine(parse_options(self.request.options))
        played = EmbedReplay(options, self.request, emit)
        is_built_in = played.row.scenario == options.scenario and not played.entries
        packed = None if is_built_in else pack(played.row, played.entries)
        ending = structs.replace(history_end(played.run), notes=notes)
        return EmbedEnd(**structs.asdict(ending), options=options, packed=packed, at_end=_at_end(played))


def _at_end(played: EmbedReplay) -> Literal["stops", "goes_on", "starts_over"]:
    if not played.has_traffic_ahead:
        return "stops"
    return "goes_on" if played.run.traffic and played.run.work < TRAFFIC_WORK_MAX else "starts_over"


class ExportPlayer(Job, frozen=True):
    """Return a run as a standalone page. ``blank`` is a ``BlankPlayer`` as JSON."""

    row: RoomRow
    entries: list[Entry]
    options: PlaybackOptions
    blank: bytes

    def run(self, emit: Emit) -> Answer:
        # Without a server, every import delays the first picture.
        from webapp.player.standalone import BlankPlayer, Playable

        entries, until_us, options = self.entries, self.row.clock_us, self.options
        if options.running:
            _, end_us = options.range_us(until_us)
            entries, until_us = _with_traffic_ahead(self.row, entries, end_us)
            # A file has no engine, so it starts over much sooner than an embed.
            options = structs.replace(options, to_ms=None, loop=True)
        playable = Playable(self.row, entries, until_us, partial(Run, self.row))
        part = playable.record_both(None, options)
        blank = msgspec.json.decode(self.blank, type=BlankPlayer)
        return {"page": blank.page_of(part, until_us, None, part.table(), options)}


def _with_traffic_ahead(row: RoomRow, entries: list[Entry], end_us: Us) -> tuple[list[Entry], Us]:
    """Return a log whose traffic continues after ``end_us``, and the time to which an embed first plays it."""
    entries = [entry for entry in entries if entry.at_us <= end_us]
    run = replay(row, entries, end_us)
    if not run.traffic:
        entries.append(run.apply(NOBODY, run.as_requested(Traffic("steady"))))
    elif renewal := run.traffic_renewal:
        entries.append(run.apply(NOBODY, renewal))
    for until_us in times_ahead(run):
        replay(row, (), until_us, run=run)
    return entries, run.now_us
