"""The cluster of the console."""

from msgspec.structs import replace

from engine.model.scenario import Scenario
from engine.model.units import MS, SECOND
from engine.scenarios.presets import CASSANDRA

CONSOLE = Scenario(
    name="console",
    title="A console",
    claim="Each request has its own consistency level, and cqlsh starts at ONE.",
    text="Type a line of CQL, nodetool, or Docker, and watch its messages. The only table is shop.orders.",
    nodes=3,
    clients=("cqlsh",),
    has_console=True,
    # The waits are short enough to watch. The exception is the failure detector, so only `sleep` outlasts it.
    settings=replace(
        CASSANDRA,
        latency="EVEN",
        timeout_us=8 * MS,
        speculate_after_us=3 * MS,
        handoff_every_us=5 * MS,
        detect_after_us=28 * SECOND,
    ),
    ends_us=4 * MS,
)
