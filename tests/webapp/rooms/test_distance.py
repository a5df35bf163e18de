"""A new sandbox has a distance, and so has everything that's made from it. A link with a seed has none."""

from pathlib import Path
from typing import Any

from engine.model.changes import ClusterState
from engine.model.commands import Configure, Write
from tests.support.rooms import Site
from webapp.player.embed import EmbedRequest
from webapp.player.jobs import StreamEmbed
from webapp.runs.commands import Compare


def distances_us(site: Site, room: str) -> set[int]:
    """Return the distance of a room's cluster, and of its comparison."""
    changes, comparison = site.rooms.current_run(room).present()
    states = [change.fields for change in (*changes, *(comparison or ()))]
    return {state.distance_us for state in states if isinstance(state, ClusterState)}


def test_a_name_and_a_seed_still_mean_the_same_run(tmp_path: Path) -> None:
    site = Site(tmp_path)
    assert distances_us(site, site.rooms.open("five-nodes", 1)) == {0}


def test_whatever_is_made_from_a_sandbox_has_its_distance_and_its_title(tmp_path: Path) -> None:
    site = Site(tmp_path)
    room = site.rooms.open("coordinator", None)
    site.rooms.submit(room, "t", Compare(Configure(w=1)))
    site.rooms.submit(room, "t", Write("A", "x", "apple"))
    site.pass_time(1)
    packed = site.sharing.share(room, None).packed
    assert packed
    branch = site.sharing.fork(room, "t", 500)
    new_start, _ = site.sharing.start_over(room, "t")

    for other in (room, branch, new_start, site.sharing.unpack(packed, "t")):
        assert distances_us(site, other) == {2_500}
        joined = site.rooms.join(other, lambda frame: None)
        assert (joined.scenario, joined.title) == ("coordinator", "A coordinator")


def test_an_embed_has_a_distance_if_it_asks_for_one() -> None:
    def distance_us(**options: str) -> int:
        parts: list[Any] = []
        StreamEmbed(EmbedRequest({"scenario": "five-nodes", **options}, ())).run(parts.append)
        states = [change.fields for part in parts for change in part.changes]
        return next(state.distance_us for state in states if isinstance(state, ClusterState))

    assert distance_us(controls="write") == 0
    assert distance_us(controls="write", settings="distance_us=2500") == 2_500
