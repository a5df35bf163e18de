"""The content of what covers a teacher's stage, if it isn't in the class cluster's run.

The server has computed it for the teacher's page. That page passes it on, so that hundreds of students neither repeat
the work nor get another result.
"""

from hashlib import sha256
from typing import Annotated

from msgspec import Meta, Struct, json

from engine.checks.guarantees import CardRow
from engine.model.changes import Change, ClusterState
from engine.model.outcomes import Refused
from engine.pbs import QuorumStaleness
from webapp.guarantees.counterexamples import Demonstration
from webapp.runs.jobs import StalenessCurve

# Show me takes about 20 kB for each node, and a cluster has up to 50.
CONTENT_BYTES_MAX = 2_000_000


class MeasuredBin(Struct, frozen=True):
    """The `count` reads at about `ms` after a write, the `share` of fresh ones, and its margin of error."""

    ms: float
    count: int
    share: float
    low: float
    high: float


class ChartContent(Struct, frozen=True, tag="chart", tag_field="kind"):
    """How stale a cluster's reads are. The prediction's `curve` is null until it has been computed."""

    cluster: ClusterState
    curve: StalenessCurve | None
    cells: list[QuorumStaleness]
    bins: list[MeasuredBin]
    reads: int
    fresh_reads: int


class ShowMeContent(Struct, frozen=True, tag="show_me", tag_field="kind"):
    """A run that breaks a `row` of the guarantees, or shows its `caveat`, with its changes and those of its fix."""

    row: CardRow
    cluster: ClusterState
    caveat: Annotated[str, Meta(max_length=64)]
    demonstration: Demonstration
    broken_changes: list[Change]
    fixed_changes: list[Change]


class OverlayContent(Struct, frozen=True):
    """What an overlay shows."""

    content: ChartContent | ShowMeContent


class EncodedContent(Struct, frozen=True):
    """An ``OverlayContent`` as JSON. The same content always has the same ``id``."""

    id: str
    text: bytes


def encoded(content: OverlayContent) -> EncodedContent:
    """Raises Refused("large_overlay")."""
    text = json.encode(content)
    if len(text) > CONTENT_BYTES_MAX:
        raise Refused("large_overlay", "content")
    return EncodedContent(sha256(text).hexdigest()[:16], text)
