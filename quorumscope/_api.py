"""The public names."""

from engine import ENGINE_VERSION, SCENARIOS, Refused, Scenario, Scripted, pbs
from engine.checks import History, HistoryError, Operation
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
from engine.counterexamples import InjectedFault, SearchSpace
from engine.model.changes import Change
from engine.model.commands import (
    AddClient,
    AddItem,
    AddNode,
    Clear,
    Command,
    Compact,
    CompareAndSet,
    Configure,
    Crash,
    Delete,
    Deliver,
    Drop,
    Duplicate,
    Freeze,
    Gossip,
    Heal,
    Hold,
    Increment,
    Link,
    Mishandle,
    Partition,
    Promote,
    Read,
    Release,
    RemoveItem,
    RemoveNode,
    Repair,
    Restart,
    RestartAll,
    Skew,
    SkipTime,
    Slow,
    Thaw,
    Wipe,
    Workload,
    Write,
)
from engine.model.settings import Setting
from engine.model.units import MS, SECOND
from engine.model.values import Record, Version
from engine.pbs import Staleness
from quorumscope._checks import Verdict, check, read_histories, write_history
from quorumscope._mycluster import assess
from quorumscope._operations import LiveOperation
from quorumscope._search import Counterexample, SearchResult, find, search
from quorumscope._simulation import Simulation
from quorumscope._text import explained
from webapp import __version__
from webapp.mycluster.assessment import Assessment

staleness = explained()(pbs.staleness)
# Process pools find a function by its module and name.
staleness.__module__ = __name__

__all__ = [  # noqa: RUF022 (sorted by topic)
    # Simulations
    "MS",
    "SECOND",
    "SCENARIOS",
    "Change",
    "LiveOperation",
    "Refused",
    "Scenario",
    "Scripted",
    "Simulation",
    # Commands
    "AddClient",
    "AddNode",
    "Command",
    "Configure",
    "Crash",
    "AddItem",
    "Clear",
    "CompareAndSet",
    "Delete",
    "Increment",
    "RemoveItem",
    "Deliver",
    "Drop",
    "Duplicate",
    "Freeze",
    "Gossip",
    "Repair",
    "Compact",
    "SkipTime",
    "Heal",
    "Hold",
    "Link",
    "Mishandle",
    "Partition",
    "Promote",
    "Read",
    "Release",
    "RemoveNode",
    "Restart",
    "RestartAll",
    "Skew",
    "Slow",
    "Thaw",
    "Wipe",
    "Workload",
    "Write",
    # Checks and history files
    "History",
    "HistoryError",
    "Operation",
    "Verdict",
    "check",
    "read_histories",
    "write_history",
    # The search for counterexamples
    "Counterexample",
    "InjectedFault",
    "SearchResult",
    "SearchSpace",
    "find",
    "search",
    # Your own cluster
    "Assessment",
    "assess",
    # Your own protocol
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
    "register_protocol",
    # Staleness
    "Staleness",
    "staleness",
    # Versions
    "ENGINE_VERSION",
    "__version__",
]
