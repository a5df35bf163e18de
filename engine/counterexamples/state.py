"""The state of a cluster between two operations: everything that can affect what happens next.

That's the memory and disk of each actor, the timers and messages that are on their way, and the position in each random
stream. The time isn't part of it, unless versions come from clocks. Neither are the IDs of messages, or ended
operations that no timer or message refers to. So runs that got there in different ways have the same state.
"""

from collections.abc import Sequence
from hashlib import blake2b

import msgspec
from msgspec import structs

from engine.cluster.actor import Role, Wake
from engine.cluster.cluster import Cluster
from engine.kernel.network import Envelope
from engine.kernel.rng import Streams
from engine.kernel.schedule import Schedule
from engine.protocols.quorum.operation import QuorumOperation
from engine.protocols.quorum.request import QuorumRequest

# These attributes connect the parts, or never change in a search. Any other attribute counts, including future ones.
_WIRING = {"host", "out", "_handlers", "settings", "_froze_with", "placements", "_voters"}
# Void timers are already left out, so it makes no difference how many there were.
_WIRING |= {"generation", "canceled"}


def fingerprint(cluster: Cluster, schedule: Schedule, streams: Streams, held: Sequence[Envelope]) -> bytes:
    """Return a hash of the state. ``held`` has the messages that will be released."""
    events = [(at_us - schedule.now_us, event) for at_us, event in schedule.upcoming() if cluster.is_expected(event)]
    events += [(message.due_us - message.sent_us, message) for message in held]
    referred: set[str | None] = set()

    def of_event(event: object) -> object:
        if isinstance(event, Wake):
            referred.add(getattr(event.timer, "operation", None))
            return event.owner, repr(event.timer)
        assert isinstance(event, Envelope)
        referred.add(event.body.operation)
        is_cut = cluster.network.links.is_cut(event.source, event.target, event.sent_us)
        return event.source, event.target, repr(event.body), is_cut

    def of_part(part: object) -> object:
        fields = {
            name: value for name, value in vars(part).items() if name not in _WIRING and not isinstance(value, Role)
        }
        if isinstance(part, QuorumRequest):
            relevant = (one for one in part.operations.values() if one.pending or one.id in referred)
            fields["operations"] = [_of_operation(operation, schedule.now_us) for operation in relevant]
        return fields

    is_even = cluster.settings.latency == "EVEN"
    state = (
        [(in_us, of_event(event)) for in_us, event in events],
        cluster.actors,
        cluster.network.links.groups,
        sorted(stream for stream in streams.positions() if not (is_even and stream[0][0] == "latency")),
        cluster.settings.versions == "clock" and schedule.now_us,
    )
    return blake2b(msgspec.msgpack.encode(state, enc_hook=of_part), digest_size=16).digest()


def _of_operation(operation: QuorumOperation, now_us: int) -> object:
    if operation.pending:
        return structs.replace(operation, placements=()), now_us
    # A late answer can still cause a repair or a hint, but it doesn't matter who answered when.
    return operation.id, operation.code, operation.phase, operation.round, operation.tally, operation.result
