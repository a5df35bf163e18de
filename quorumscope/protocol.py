"""Write a protocol for the engine, to run it in Python or in the sandbox. See docs/guides/engine-protocol.md."""

from engine.cluster import (
    Client,
    ClientReply,
    ClientRequest,
    ClientRPC,
    GossipTimer,
    Message,
    Node,
    Outbox,
    Protocol,
    Role,
    Storage,
    Timer,
    handles,
    handles_refusal,
    register_protocol,
)
from engine.model.changes import kept_instead
from engine.model.settings import Setting
from engine.model.values import Record, Version

__all__ = [
    "Client",
    "ClientRPC",
    "ClientReply",
    "ClientRequest",
    "GossipTimer",
    "Message",
    "Node",
    "Outbox",
    "Protocol",
    "Record",
    "Role",
    "Setting",
    "Storage",
    "Timer",
    "Version",
    "handles",
    "handles_refusal",
    "kept_instead",
    "register_protocol",
]
