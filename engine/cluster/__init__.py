"""Nodes, clients, faults, and placement. This package knows no protocol, and exports what protocols are made of."""

from engine.cluster.actor import Actor, Outbox, Role, Storage, Timer, handles, handles_refusal
from engine.cluster.client import Client, ClientReply, ClientRequest, ClientRole, ClientRPC, Invocation, Request
from engine.cluster.node import GossipTimer, Node
from engine.cluster.placement import Placement, Topology
from engine.cluster.protocol import (
    PROTOCOLS,
    Protocol,
    all_notes,
    check_settings,
    first_settings,
    has_siblings,
    protocol_of,
    register_protocol,
)
from engine.kernel.network import Message

__all__ = [
    "PROTOCOLS",
    "Actor",
    "Client",
    "ClientRPC",
    "ClientReply",
    "ClientRequest",
    "ClientRole",
    "GossipTimer",
    "Invocation",
    "Message",
    "Node",
    "Outbox",
    "Placement",
    "Protocol",
    "Request",
    "Role",
    "Storage",
    "Timer",
    "Topology",
    "all_notes",
    "check_settings",
    "first_settings",
    "handles",
    "handles_refusal",
    "has_siblings",
    "protocol_of",
    "register_protocol",
]
