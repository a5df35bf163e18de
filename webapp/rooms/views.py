"""Pages with a cluster: sandboxes, rooms, and recordings."""

import time
from collections.abc import Iterable
from functools import cache, partial
from typing import Annotated, Any, cast, get_args

import msgspec
from flask import redirect, request, url_for
from msgspec import Meta, Struct
from msgspec import inspect as shapes
from msgspec.structs import replace
from werkzeug.wrappers import Response as AnyResponse

from engine import SCENARIOS
from engine.cluster import PROTOCOLS, declared_settings, first_settings
from engine.kernel.latency import PROFILES
from engine.model.commands import AddNode, Configure, RemoveNode
from engine.model.scenario import Scenario
from engine.model.settings import SETTINGS, named
from engine.scenarios.starts import STARTS, in_sandbox
from engine.simulation import SEED_MAX
from webapp.rooms.broadcast import Broadcaster
from webapp.rooms.clock import RoomTicker
from webapp.rooms.endpoints import endpoints
from webapp.rooms.quotas import Quotas
from webapp.rooms.registry import Rooms
from webapp.rooms.requests import ROOM_REQUESTS
from webapp.rooms.sockets import RoomSockets
from webapp.runs.commands import SPEED_DEFAULT, SPEED_MAX, SPEED_MIN
from webapp.runs.replay import first_frame
from webapp.runs.scenarios import RoomStart, built_in
from webapp.runs.views import scenario_summary
from webapp.server.feature import Feature
from webapp.server.http.responses import SERVERLESS, page
from webapp.server.limits.retention import RetentionRule
from webapp.server.limits.usage import visitor_address, visitor_principal
from webapp.server.site import Site, arguments, site
from webapp.settings import ServerSettings
from webapp.store.sql_store import SqlLogStore

feature = Feature("rooms", endpoints, ROOM_REQUESTS)

# The run is in the URL after the ``#``, so the server never gets it.
PACKED = "packed"

# How many expired items to delete at a time.
ROOMS_AT_ONCE = 20


@feature.setup
def _set_up(site: Site) -> None:
    settings = site.settings
    feeds = Broadcaster(site.metrics, site.interrupts.yield_if_due)
    rooms = Rooms(
        store=site.monitored(site.store),
        publish=feeds.publish,
        clock=time.monotonic,
        yield_control=site.long_work.yield_control,
        yield_now=site.processor.urgent_time_slice,
        quotas=Quotas(site.long_work.turn, visitor_address, visitor_principal, site.memory, site.socketio.sleep),
        lock=site.lock,
        admit_storage=site.storage.admit_to_room,
        interruptible=site.interrupts.allowed,
    )
    site.add(rooms)
    site.add(RoomSockets(site, rooms, feeds))

    ticker = RoomTicker(rooms, settings.unload_after_s, site.processor)
    site.ticks.append(ticker.tick)
    site.closing.callback(rooms.close)
    site.metrics.gauge("rooms_loaded", "Rooms in memory.", lambda: len(rooms.loaded))
    site.retention.rules += retention_rules(settings, site.store, rooms)
    site.boot["speed"] = {"min": SPEED_MIN, "max": SPEED_MAX, "default": SPEED_DEFAULT}
    site.boot["kept_days"] = {"rooms": settings.keep_rooms_days, "recordings": settings.keep_recordings_days}
    site.public_pages += ["sandbox", "console"]
    site.unlinked_pages += ["run", *(f"scenario/{name}" for name in SCENARIOS)]


def retention_rules(settings: ServerSettings, logs: SqlLogStore, rooms: Rooms) -> list[RetentionRule]:
    """Return the rules for deleting rooms and recordings."""

    def rule(name: str, days: int, *, is_recording: bool) -> RetentionRule:
        unused = partial(logs.unused, is_recording=is_recording)

        def delete(before_ms: int, room_ids: list[str]) -> int:
            # Someone may have opened a room in the meantime, here or in another process.
            expired = [room for room in unused(before_ms, room_ids) if not rooms.is_loaded(room)]
            logs.delete_rooms(expired)
            return len(expired)

        return RetentionRule(name, days, unused, delete, ROOMS_AT_ONCE, rooms.lock)

    return [
        rule("rooms", settings.keep_rooms_days, is_recording=False),
        rule("recordings", settings.keep_recordings_days, is_recording=True),
    ]


class NewRoom(Struct, frozen=True, forbid_unknown_fields=True):
    """URL parameters for a new room."""

    seed: Annotated[int, Meta(ge=0, le=SEED_MAX)] | None = None
    # The page's script reads this one.
    running: str | None = None


@feature.get("/sandbox")
def sandbox() -> str:
    """Show a private sandbox. Its room is created when the visitor acts, and the URL then changes to the room's."""
    # From here, only starting points can be opened. But without a server, this page also shows all other runs.
    scenarios = SCENARIOS.values() if request.environ.get(SERVERLESS) else [start.scenario for start in STARTS]
    may_show_console = any(scenario.has_console for scenario in scenarios)
    return _sandbox(may_show_console=may_show_console, first_frame=_first_frame(), scenarios=_described(scenarios))


@cache
def _first_frame() -> Any:
    return first_frame(RoomStart(scenario=in_sandbox(STARTS[0].scenario), seed=0))


@feature.get("/r/<room_id>")
def room(room_id: str) -> str | AnyResponse:
    """Show an existing room. Recordings and rooms of realms have their own pages."""
    row = site()[Rooms].row(room_id)
    if row.is_recording:
        return redirect(url_for("rooms.recording", run_id=room_id))
    realm_page = None if row.realm is None else site().policy.page_of(row.realm)
    if realm_page:
        return redirect(realm_page)
    return _sandbox(room=room_id)


@feature.get("/scenario/<name>")
def scenario(name: str) -> str:
    """Show a new room with this scenario."""
    return _sandbox(scenario=built_in(name).name, seed=arguments(NewRoom).seed)


@feature.get("/console")
def console() -> str:
    """Show a new room whose cluster takes lines of cqlsh and nodetool."""
    return page("rooms/console", sandbox_boot(scenario="console"), script="sandbox/sandbox")


@feature.get("/run")
def packed_run() -> str:
    return _sandbox(run=PACKED)


@feature.get("/run/<run_id>")
def recording(run_id: str) -> str:
    """Show a recording. No one can change it, but anyone can copy it."""
    site()[Rooms].row(run_id)
    return _sandbox(run=run_id)


def _sandbox(*, may_show_console: bool = True, **boot: Any) -> str:
    return page("rooms/sandbox", sandbox_boot(**boot), script="sandbox/sandbox", may_show_console=may_show_console)


def sandbox_boot(**boot: Any) -> dict[str, Any]:
    """Return the initial data for the sandbox's scripts."""
    defaults = {"room": None, "scenario": next(iter(SCENARIOS)), "seed": None, "run": None}
    return {**defaults, "scenarios": _described(SCENARIOS.values()), "settings": settings(), **boot}


def _described(scenarios: Iterable[Scenario]) -> list[dict[str, Any]]:
    return [scenario_summary(scenario) | _setup(scenario) for scenario in scenarios]


def _setup(scenario: Scenario) -> dict[str, Any]:
    """Return whether the sandbox offers a scenario, its view if it has one, and the settings that its texts rely on."""
    start = next((start for start in STARTS if start.scenario == scenario), None)
    return {"is_start": start is not None, "view": start and start.view, "relies_on": _lasting_settings(scenario)}


def _lasting_settings(scenario: Scenario) -> dict[str, Any]:
    """Return a scenario's size, quorums, strategy, and own settings, except for those that its script changes."""
    sizes = {"nodes", "n", "w", "r", "datacenters"}
    names = {"strategy", *sizes, *named(scenario.settings)}
    for step in scenario.script:
        if isinstance(step.command, Configure):
            names -= named(step.command).keys()
        elif isinstance(step.command, AddNode | RemoveNode):
            names -= sizes
    return {name: value for name, value in msgspec.to_builtins(first_settings(scenario)).items() if name in names}


def settings() -> list[dict[str, Any]]:
    """Return all cluster settings as they're declared, with ``choices``, ``min`` and ``max``, or ``switch``.

    The built-in ones also have ``defaults``: their value in the engine, and in a new sandbox.
    """
    first = STARTS[0].scenario
    clusters = [first_settings(replace(first, settings=Configure())), first_settings(in_sandbox(first))]
    descriptions = []
    for name, declaration in declared_settings().items():
        # A declaration is ``Annotated[type, ..., Meta]``.
        meta = get_args(declaration)[-1]
        defaults = [getattr(cluster, name) for cluster in clusters if name in SETTINGS]
        descriptions.append({"name": name, "defaults": defaults} | meta.extra | _range(name, declaration))
    return descriptions


def _range(name: str, declaration: Any) -> dict[str, Any]:
    """Return the values that a setting's control offers, by the type of the setting."""
    shape = cast(shapes.Metadata, shapes.type_info(declaration)).type
    match shape:
        case shapes.LiteralType():
            # In the order of the source, which is also the order in lessons. msgspec sorts them alphabetically.
            return {"choices": list(get_args(get_args(declaration)[0]))}
        case shapes.BoolType():
            return {"switch": True}
        case shapes.IntType(ge=low, le=high):
            return {"min": low, "max": high}
        case shapes.VarTupleType():
            return {}  # The data centers have their own controls.
        case shapes.StrType():
            return {"choices": list({"latency": PROFILES, "strategy": PROTOCOLS}[name])}
    raise TypeError(f"no control for {name}: {shape}")
