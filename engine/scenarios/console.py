"""The cluster of the console."""

from engine.model.scenario import Scenario
from engine.model.units import MS
from engine.protocols.cassandra.defaults import CONSOLE_SETTINGS

CONSOLE = Scenario(
    name="console",
    title="A console",
    claim="Each request has its own consistency level, and cqlsh starts at ONE.",
    text="Type a line of CQL, nodetool, or Docker, and watch its messages. The only table is shop.orders.",
    nodes=3,
    clients=("cqlsh",),
    has_console=True,
    settings=CONSOLE_SETTINGS,
    ends_us=4 * MS,
)
