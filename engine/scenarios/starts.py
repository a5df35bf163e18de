"""The clusters that the sandbox offers. None has a script."""

from typing import Any, Literal

from msgspec import Struct
from msgspec.structs import replace

from engine.model.scenario import Scenario
from engine.scenarios.databases import THREE_DATACENTERS
from engine.scenarios.presets import PRESETS, for_watching
from engine.scenarios.quorums import FIVE_NODES

# Without a distance, a write has arrived everywhere before any read after its OK, and no quorum would be too small.
DISTANCE_US = 2_500


class Start(Struct, frozen=True):
    """A starting point. ``view`` is the view that shows its subject; ``None``: the user's own choice stays."""

    scenario: Scenario
    view: Literal["ring"] | None = None


def _start(
    name: str,
    title: str,
    claim: str,
    text: str,
    *,
    nodes: int = 5,
    view: Literal["ring"] | None = None,
    **settings: Any,
) -> Start:
    changed = replace(FIVE_NODES.settings, **settings)
    return Start(Scenario(name=name, title=title, claim=claim, text=text, nodes=nodes, settings=changed), view)


STARTS = (
    Start(FIVE_NODES),
    _start(
        "coordinator",
        "A coordinator",
        "A client talks to one node, and that node collects the quorum.",
        "Crash the coordinator in the middle of a write, and see what the client knows.",
        strategy="coordinator",
    ),
    _start(
        "one-leader",
        "One leader",
        "The leader puts all writes in order, and its followers copy them.",
        "Write a value, and crash the leader. Then promote a follower, and see whether it has the value.",
        nodes=3,
        strategy="leader",
    ),
    _start(
        "ring",
        "A ring",
        "Of eight nodes, only three store each key.",
        "A key’s replicas are the three nodes that follow it on the ring. Write a few keys, and then add a node.",
        nodes=8,
        n=3,
        view="ring",
    ),
    _start(
        "sixteen-nodes",
        "Sixteen nodes",
        "A write goes to one node, and gossip spreads it to the rest.",
        "Write a value, and count the gossip rounds until every node has it.",
        nodes=16,
        w=1,
        r=1,
        write_to="exact",
        gossip_mode="push_pull",
    ),
    Start(
        replace(
            THREE_DATACENTERS,
            name="data-centers",
            title="Three data centers",
            claim="With LOCAL_QUORUM, a write doesn’t wait for the other side of the ocean.",
            text=(
                "Ada is in Virginia, and Ben is in Tokyo. Write as Ada, and read as Ben right after her OK. Unlike in"
                " Cassandra, read repair is off."
            ),
            script=(),
            ends_us=0,
        )
    ),
    *(Start(for_watching(PRESETS[name])) for name in ("dynamo", "cassandra", "riak")),
)


def in_sandbox(scenario: Scenario) -> Scenario:
    """Return a scenario as a new sandbox gets it: a starting point without data centers has a distance.

    The scenarios themselves have none, because stored rooms and links name them.
    """
    if scenario.settings.datacenters or not any(start.scenario == scenario for start in STARTS):
        return scenario
    return replace(scenario, settings=replace(scenario.settings, distance_us=DISTANCE_US))
