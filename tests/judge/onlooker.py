"""What someone knows who follows a run from outside: the clients' results, the disks, and what commands have done."""

from collections import defaultdict
from dataclasses import dataclass
from math import inf
from typing import Any

from tests.judge.copies import Writes

FACTS = ("record", "node", "client", "cluster", "replicas", "partition", "link", "traffic", "workload")
DISK_NOTES = ("disk_lost", "disk_wiped")
QUORUMS = ("n", "w", "r", "write_level", "read_level")
# These fields of a cluster follow from others, or have a subject of their own.
NO_SETTINGS = (
    *QUORUMS,
    "strategy",
    "nodes",
    "overlap",
    "thresholds",
    "earlier_operations",
    "skipped_us",
    "datacenters",
)


@dataclass(eq=False)
class Request:
    """``results`` is empty while it's pending, and has both ok and stale if an onlooker can't tell."""

    name: str
    op: Any
    is_read: bool
    results: tuple[str, ...] = ()
    # When the last write before it began, if that one ended with OK.
    last_write_us: float = inf
    # When someone first dropped one of its messages by hand.
    dropped_us: float = inf


class Onlooker:
    """``facts`` has the current states, by kind and ID."""

    def __init__(self) -> None:
        self.facts: dict[str, dict[str, Any]] = {kind: {} for kind in FACTS}
        self.requests: dict[str, Request] = {}
        self.writes: dict[str, Writes] = defaultdict(Writes)
        self.lost_disks: list[str] = []
        self._answers: dict[tuple[str, str], list[Any]] = defaultdict(list)
        self._versions_have_order = True
        self._operations_by_message: dict[str, str] = {}

    def see(self, change: Any) -> Request | None:
        """Take any change. Return the request that it begins or ends."""
        state = change.fields
        if change.kind == "operation" and state:
            return self._see_operation(change.id, state)
        if change.kind == "answer":
            self._answers[change.id.partition("@")[0], state.of].append(state.answer)
        if change.kind == "note" and state.code in DISK_NOTES:
            self.lost_disks.append(state.facts["node"])
        if change.kind == "message" and state:
            self._operations_by_message[change.id] = state.operation
        if change.kind == "note" and state.code == "dropped":
            request = self.requests.get(self._operations_by_message[state.facts["message"]])
            if request:
                request.dropped_us = min(request.dropped_us, change.at_us)
        if change.kind not in FACTS:
            return None
        if state:
            self.facts[change.kind][change.id] = state
        else:
            self.facts[change.kind].pop(change.id, None)
        if change.kind == "record" and state and self.has_plain_values:
            self.writes[state.key].add_stored(state)
        if change.kind == "cluster":
            # Neither the counters of two leaders nor version vectors can be compared.
            self._versions_have_order &= state.strategy != "leader" and state.versions != "vector"
        return None

    def _see_operation(self, name: str, op: Any) -> Request | None:
        is_new = name not in self.requests
        request = self.requests.setdefault(name, Request(name, op, is_read=op.type == "read"))
        if request.results:
            return None
        request.op = op
        last_write = next(reversed(self.writes[op.key].by_name.values()), None)
        if is_new and last_write and last_write.acknowledged < inf:
            request.last_write_us = last_write.start
        if not request.is_read:
            self.writes[op.key].add(name, op)
        if op.outcome == "pending":
            return request if is_new else None

        request.results = (op.outcome,)
        if op.outcome == "ok" and self.has_plain_values and (request.is_read or op.applied is False):
            is_stale = self._is_stale(op.key, op, op.invoked_us) if request.is_read else None
            request.results = {True: ("stale",), False: ("ok",), None: ("ok", "stale")}[is_stale]
            self.writes[op.key].add_read(op)
        return request

    def _is_stale(self, key: str, found: Any, since: float) -> bool | None:
        return self.writes[key].is_stale(found, since, versions_have_order=self._versions_have_order)

    @property
    def cluster(self) -> Any:
        return self.facts["cluster"]["cluster"]

    @property
    def nodes(self) -> dict[str, Any]:
        return self.facts["node"]

    @property
    def has_plain_values(self) -> bool:
        return self.cluster.datatype == "register"

    @property
    def traffic(self) -> Any:
        return self.facts["traffic"].get("traffic")

    @property
    def is_running(self) -> bool:
        return bool(self.traffic or self.facts["workload"])

    @property
    def leader(self) -> str | None:
        terms = {name: node.term for name, node in self.nodes.items() if node.role == "leader"}
        return max(terms, key=terms.__getitem__, default=None)

    @property
    def quorums(self) -> tuple[int, int, int | None, tuple[str, ...]]:
        """n, w, r, and the levels, as far as they apply."""
        cluster = self.cluster
        if cluster.strategy == "cassandra":
            return cluster.n, cluster.w, cluster.r, (cluster.write_level, cluster.read_level)
        r = None if cluster.strategy == "leader" else 1 if cluster.read_from == "one" else cluster.r
        return cluster.n, cluster.w, r, ()

    def possible_results(self) -> set[str]:
        """Return what can happen to requests. It only rules something out if that takes no more than counting."""
        cluster, (n, w, r, _) = self.cluster, self.quorums
        possible = {"ok writes", "ok reads", "failed writes", "failed reads", "stale"}
        # While data moves, the old quorums still apply.
        is_everywhere = n == len(self.nodes) and not any(listed.pending for listed in self.facts["replicas"].values())
        if r is None or cluster.strategy == "cassandra" or cluster.sloppy or not is_everywhere:
            return possible
        if w + r > n:
            possible.remove("stale")
        up = n - len(self.nodes_that_are("down", "frozen"))
        asks_all = (cluster.strategy, cluster.write_to, cluster.read_from) == ("client", "all", "all")
        is_smooth = asks_all and not self.facts["link"] and all(node.slow == 1 for node in self.nodes.values())
        for row, needed in (("writes", w), ("reads", r)):
            if up < needed:
                possible.remove(f"ok {row}")
            elif is_smooth and up >= max(w, r):
                possible.remove(f"failed {row}")
        return possible

    def answers(self, request: Request) -> list[Any]:
        """Return what the replicas have answered."""
        return self._answers[request.name, "coordination" if request.op.via else "operation"]

    def nodes_that_are(self, *statuses: str) -> set[str]:
        return {name for name, node in self.nodes.items() if node.status in statuses}

    def replicas(self, key: str) -> set[str]:
        listed = self.facts["replicas"].get(key)
        return {*listed.nodes} if listed else {*self.nodes}

    def copies(self, node: str, key: str) -> tuple[str, ...]:
        """Return what a lane may call the copy of a node."""
        record = self.facts["record"].get(f"{node}/{key}")
        if node not in self.replicas(key):
            return ("none",)
        if not self.has_plain_values:
            return ("fresh", "none")
        if not self.writes[key].acknowledged:
            return ("fresh", "none") if record else ("none",)
        fresh = "fresh" if record else "none"
        return {True: ("stale",), False: (fresh,), None: (fresh, "stale")}[self._is_stale(key, record, inf)]

    def circumstances(self) -> dict[str, Any]:
        """Return everything that a change can be about, by its subject."""
        cluster, actors = self.cluster, self.nodes | self.facts["client"]
        return {
            "strategy": cluster.strategy,
            "quorums": (self.quorums, [datacenter.n for datacenter in cluster.datacenters]),
            "leader": self.leader,
            "nodes": (self.nodes_that_are("down"), self.nodes_that_are("frozen")),
            "members": len(self.nodes),
            "disks": len(self.lost_disks),
            "network": dict(self.facts["link"]),
            "slow": {name: node.slow for name, node in self.nodes.items() if node.slow > 1},
            "settings": {name: getattr(cluster, name) for name in cluster.__struct_fields__ if name not in NO_SETTINGS},
            "clocks": (cluster.skipped_us, {name: actor.skew_us for name, actor in actors.items() if actor.skew_us}),
        }
