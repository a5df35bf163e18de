"""The protocols of this process, as the pages see them."""

from typing import Any

from engine.cluster import PROTOCOLS


def described_protocols() -> list[dict[str, Any]]:
    """Return what each protocol has, for static/js/lib/protocols.js. The default comes first."""
    fields = ("name", "has_leader", "has_coordinator", "can_change_members")
    return [
        {field: getattr(protocol, field) for field in fields}
        | {"settings": ["strategy", "latency", *protocol.settings]}
        for protocol in PROTOCOLS.values()
    ]
