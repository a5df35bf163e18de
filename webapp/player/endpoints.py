"""Endpoints of the player: the run of an embedded cluster, and a room's run as a file."""

from collections.abc import Callable

from msgspec import Struct

from engine.model.outcomes import Refused
from webapp.i18n.catalog import Language
from webapp.player import jobs
from webapp.player.embed import EmbedRequest
from webapp.player.options import PlaybackOptions
from webapp.rooms.endpoints import readable_log, replays_quickly
from webapp.rooms.requests import Moment
from webapp.runs.endpoints import PACKED_BYTES_MAX
from webapp.runs.run import WORK_MAX
from webapp.server.endpoints import ApiCall, Arguments, Attachment, Endpoints, JobStream, parse_json

endpoints = Endpoints()


class BlankPlayers(Struct, frozen=True):
    """The source of each language's ``BlankPlayer``. A server renders it, and a static site has it as a file."""

    json_for: Callable[[Language], bytes]


class PlayerArguments(PlaybackOptions, frozen=True, forbid_unknown_fields=True):
    until: Moment | None = None


@endpoints.route("POST", "/embed-history")
def embed_history(call: ApiCall, _: Arguments) -> JobStream[jobs.StreamEmbed]:
    """Stream the run of an embedded cluster, with the reader's commands."""
    request = parse_json(call.body(PACKED_BYTES_MAX, Refused("too_long", "run", max=WORK_MAX)), EmbedRequest)
    return JobStream(lambda: jobs.StreamEmbed(request), is_short=True)


@endpoints.route("GET", "/r/<room>/player.html", PlayerArguments)
def player_file(call: ApiCall, query: PlayerArguments, room: str) -> Attachment:
    """Return a room's run as a page that plays offline."""

    def job() -> jobs.ExportPlayer:
        row, entries = readable_log(call, room, query.until, "download")
        return jobs.ExportPlayer(row, entries, query, call.parts[BlankPlayers].json_for(call.language))

    page = call.result(JobStream(job, replays_quickly(call, room)))["page"]
    return Attachment(f"{room}.player.html", page.encode(), "text/html")
