"""The cluster on the home page. static/js/rooms/bakery.js tells its story."""

from engine import Scenario
from engine.commands import Configure
from webapp.rooms.room_start import RoomStart

BAKERY = RoomStart(
    scenario=Scenario(
        name="bakery",
        title="The bakery",
        claim="A read from one node can miss a write that was OK.",
        nodes=3,
        clients=("Ada", "Ben"),
        settings=Configure(versions="counter", w=2, r=1, read_from="one", latency="EVEN"),
    ),
    # Ben's first reads go to n2, n1, and n3, so he soon finds whichever node the visitor crashed.
    seed=8,
)
