"""The player's slow work: replaying an embedded cluster, and saving a run as a page."""

from functools import partial

import msgspec
from msgspec import structs

from webapp.player.embed import EmbedOptions, EmbedRequest, embed_log, for_this_engine, parse_options
from webapp.player.options import PlayerOptions
from webapp.runs.jobs import HistoryEnd, HistoryPart, emit_history
from webapp.runs.replay import numbering_refusals, pack
from webapp.runs.run import WORK_MAX, Run
from webapp.server.jobs import Answer, Emit, Job
from webapp.store.log_store import Entry, RoomRow


class EmbedEnd(HistoryEnd, frozen=True):
    """The last line of an embedded run. ``packed`` is the log for a copy, or null if it's a built-in scenario."""

    options: EmbedOptions
    packed: str | None


class StreamEmbed(Job, frozen=True):
    """Return all changes of an embedded cluster, and then its checked options."""

    request: EmbedRequest

    def run(self, emit: Emit[HistoryPart]) -> EmbedEnd:
        options, notes = for_this_engine(parse_options(self.request.options))
        row, entries = embed_log(options, self.request.moves)
        with numbering_refusals(entries) as numbered:
            ending = emit_history(row, numbered, emit, WORK_MAX)
        is_built_in = row.scenario == options.scenario and not entries
        packed = None if is_built_in else pack(row, entries)
        return EmbedEnd(**structs.asdict(structs.replace(ending, notes=notes)), options=options, packed=packed)


class ExportPlayer(Job, frozen=True):
    """Return a run as a standalone page. ``blank`` is a ``BlankPlayer`` as JSON."""

    row: RoomRow
    entries: list[Entry]
    options: PlayerOptions
    blank: bytes

    def run(self, emit: Emit) -> Answer:
        # Without a server, every import delays the first picture.
        from webapp.player.standalone import BlankPlayer, Playable

        until_us = self.row.clock_us
        part = Playable(self.row, self.entries, until_us, partial(Run, self.row)).record_with(None, self.options)
        blank = msgspec.json.decode(self.blank, type=BlankPlayer)
        return {"page": blank.page_of(part, until_us, None, part.table(), self.options)}
