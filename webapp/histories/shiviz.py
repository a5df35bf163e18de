"""Write a run as a log for ShiViz, which draws what each host could know.

Each event has a vector clock: how many events of every host it can know of. For the format, see
https://github.com/DistributedClocks/shiviz.
"""

from collections import Counter
from collections.abc import Iterable, Iterator

import msgspec

from engine.model.changes import Change, MessageState, OperationState
from webapp.i18n.catalog import sentence

# ShiViz reads the rest of the file with the first line. The second would separate several runs.
HEADER = (r"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)", "")


def write_shiviz(changes: Iterable[Change]) -> Iterator[str]:
    """Write what clients do, and every message that's sent and delivered, line by line."""
    yield from HEADER
    clocks: dict[str, Counter[str]] = {}
    message_clocks: dict[str, Counter[str]] = {}
    outcomes: dict[str, str] = {}

    def event(host: str, text: str, message: str = "") -> Iterator[str]:
        """Advance a host's clock, and yield an event's two lines. A delivered ``message`` brings its sender's clock."""
        clock = clocks[host] = clocks.get(host, Counter()) | message_clocks.get(message, Counter())
        clock[host] += 1
        yield f"{host} {msgspec.json.encode(clock).decode()}"
        yield " ".join(text.split())

    for change in changes:
        state = change.fields
        if isinstance(state, OperationState) and outcomes.get(change.id) != state.outcome:
            outcomes[change.id] = state.outcome
            value = "" if state.value is None else f" = {state.value}"
            outcome = "" if state.outcome == "pending" else f": {state.outcome.upper()}"
            yield from event(state.client, f"{state.type} {state.key}{value}{outcome}")
        elif isinstance(state, MessageState):
            text = sentence(f"message.{state.type}")
            if change.id not in message_clocks:
                yield from event(state.source, f"to {state.target}: {text}")
                message_clocks[change.id] = clocks[state.source].copy()
            if state.fate == "delivered":
                yield from event(state.target, f"from {state.source}: {text}", change.id)
