"""The public names."""

from engine import ENGINE_VERSION, SCENARIOS, Refused, Scenario, Scripted
from engine.checks import History, HistoryError, Operation
from engine.counterexamples import InjectedFault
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
    EnterLine,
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
from engine.model.units import MS, SECOND
from quorumscope._checks import Verdict, check, read_histories, write_history
from quorumscope._operations import LiveOperation
from quorumscope._search import Counterexample, SearchResult, find, search
from quorumscope._simulation import Simulation
from quorumscope._staleness import Staleness, staleness
from webapp import __version__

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
    "EnterLine",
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
    "find",
    "search",
    # Staleness
    "Staleness",
    "staleness",
    # Versions
    "ENGINE_VERSION",
    "__version__",
]
