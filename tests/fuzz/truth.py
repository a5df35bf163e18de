"""Every word on the stage is true: compare the page with the engine's own disks and ring, in a teacher's random runs.

A *claim* is one thing that the page says. A *judge* yields the kind of each claim that it finds, and whether it's true.
A promise, such as "enough to write", is tried on a copy of the run.

To count the claims of some runs, give the first seed and their number: python -m tests.fuzz.truth 0 300
"""

import atexit
import json
import os
import re
import subprocess
import sys
from collections import Counter
from collections.abc import Collection, Iterator
from functools import cache
from typing import Any, NamedTuple, TypeAlias

import msgspec

from engine.cluster import has_siblings
from engine.model.changes import ClusterState, OperationState, PartitionState
from engine.model.commands import Read, Write
from engine.model.operations import TOMBSTONE
from engine.model.values import Record
from tests.fuzz.truth_runs import Ack, Moment, RandomTeacherRun, TeacherRun
from tests.support import ROOT
from tests.support.page import NODE
from webapp.guarantees.endpoints import table_of

PAGE = ROOT / "tests" / "support" / "page" / "truth.js"
NODES = r"((?:n\d+,? (?:and )?)+)"
# What a node's tag says about the cause of its record.
TAGS = {"gossip": "got it from", "read_repair": "repaired by", "hint": r"got(?= n\d+’s hint)", "move": "moved from"}
# The same in a caption.
SENTENCES = {
    "gossip": rf"Gossip brought {NODES}",
    "read_repair": r"read repair has updated ([^.]+)",
    "hint": r"delivered its hint to (n\d+)",
    "move": r"has moved to ([^.]+)",
}

Shown: TypeAlias = dict[str, Any]
Claims: TypeAlias = Iterator[tuple[str, object]]


class Finding(NamedTuple):
    kind: str
    is_true: bool
    context: str


class KeyFacts:
    """What the cluster has of one key at a moment.

    Attributes:
        homes: Its replicas, and the nodes that are becoming one.
        newest_ok: The OK write with the highest version.
    """

    def __init__(self, moment: Moment, key: str) -> None:
        cluster = moment.cluster
        self.moment = moment
        self.key = key
        self.settings = cluster.settings
        self.has_leader = cluster.settings.strategy == "leader"
        self.has_order = not self.has_leader and not has_siblings(cluster.settings)
        self.disks = {name: node.storage.records.get(key, ()) for name, node in cluster.nodes.items()}
        self.hints: dict[str, list[Record]] = {name: [] for name in cluster.nodes}
        for name, node in cluster.nodes.items():
            for (_, hinted_key), records in getattr(node.storage, "hints", {}).items():
                self.hints[name] += records if hinted_key == key else ()
        placed = {node for placement in cluster.topology.placements for node in placement.replicas(key)}
        self.homes = set(self.disks) if self.has_leader else placed
        self.operations = [operation for operation in moment.operations if operation.key == key]
        self.ok_writes: list[Any] = [op for op in self.operations if op.outcome == "ok" and op.type != "read"]
        self.newest_ok: Any = max(self.ok_writes, key=lambda write: write.version, default=None)

    def is_behind(self, node: str) -> bool:
        """Return True if another node has a higher version."""
        highest = max((record.version for records in self.disks.values() for record in records), default=None)
        return highest is not None and not any(record.version == highest for record in self.disks[node])

    def holders(self, *, with_hints: bool) -> set[str]:
        """Return the nodes that have the newest OK write, or a higher version."""
        copies = {node: (*records, *(self.hints[node] if with_hints else ())) for node, records in self.disks.items()}
        return {node for node, records in copies.items() if any(r.version >= self.newest_ok.version for r in records)}

    def is_missing(self, *, with_hints: bool) -> bool:
        """Return True if no node has the newest OK write. After a delete, empty disks alone are right."""
        if not self.has_order or self.newest_ok is None:
            return False
        is_deleted = self.newest_ok.type == "delete" and not any(self.disks.values())
        return not is_deleted and not self.holders(with_hints=with_hints)

    def can_read_stale(self) -> bool:
        """Return True if some read quorum has only older values. After a delete, empty disks alone are right."""
        if self.newest_ok is None:
            return False
        placement = self.moment.cluster.topology.placements[0]
        lacking = (set(placement.replicas(self.key)) & set(self.disks)) - self.holders(with_hints=False)
        needed = placement.r if self.settings.strategy != "cassandra" else self.settings.r
        has_wrong_answer = self.newest_ok.type != "delete" or any(self.disks[node] for node in lacking)
        return len(lacking) >= needed and has_wrong_answer

    def has_few_copies(self) -> bool:
        is_value = self.newest_ok is not None and self.newest_ok.type != "delete"
        return is_value and len(self.holders(with_hints=True)) < self.settings.w

    def has_arrived(self, cause: str, target: str, source: str | None = None, *, of_any_key: bool = False) -> bool:
        """Return True if a message with this cause has changed a node's records."""
        arrivals = (arrival for arrival in self.moment.arrivals if of_any_key or arrival.key == self.key)
        return any((a.cause, a.target) == (cause, target) and source in (None, a.source) for a in arrivals)


def _names(text: str) -> set[str]:
    return set(re.findall(r"\bn\d+\b", text))


def _word(value: str) -> str:
    return value.replace(TOMBSTONE, "tombstone")


def can_write(facts: KeyFacts, client: str, via: str | None = None) -> bool:
    """Return True if a write would be OK now."""
    copy = facts.moment.simulation.fork()
    copy.apply(Write(client, facts.key, "probe", via=via))
    operation = copy.last_operation
    state: Any = copy.get("operation", operation)
    while state.outcome == "pending" and copy.step():
        state = copy.get("operation", operation)
    return state.outcome == "ok"


# Judges


def judge_nodes(facts: KeyFacts, stage: Shown) -> Claims:
    yield "the set of nodes", {node["id"] for node in stage["nodes"]} == set(facts.disks)
    for node in stage["nodes"]:
        name = node["id"]
        records = facts.disks[name]
        yield "node: up or down", node["status"] == facts.moment.cluster.nodes[name]._status()
        if not node["hasMore"]:
            words = sorted(value.split()[0] for value in node["values"])
            yield "node: value", words == sorted(_word(record.value) for record in records)
        if len(records) == 1 and (version := re.match(rf"{name} \w+ v(\d+) ", node["text"])):
            yield "node: version", int(version[1]) == records[0].version.counter
        yield from _judge_tags(facts, name, node["text"])


def _judge_tags(facts: KeyFacts, name: str, text: str) -> Claims:
    is_marked_as_replica = re.search(r"(?<!not a )(?<!no )replica", text) is not None
    if is_marked_as_replica:
        yield "node: replica", name in facts.homes
    if "not a replica" in text:
        yield "node: not a replica", name not in facts.homes
    if "old copy" in text and facts.has_order:
        yield "node: old copy", facts.disks[name] and facts.is_behind(name)
    if "in flight" in text:
        yield "node: write in flight", _awaited_writes(facts, name)
    if re.search(r"\bbehind", text):
        yield "node: behind, as a replica", name in facts.homes
        if facts.has_order:
            yield "node: behind, with a lower version", facts.is_behind(name)
    if "newest" in text and facts.has_order:
        yield "node: newest, with the highest version", not facts.is_behind(name)
        yield "node: newest, and no newer OK write is lost", not facts.is_missing(with_hints=True)
    if not facts.operations and facts.key == "x" and facts.homes < set(facts.disks):
        is_joining = name not in facts.moment.simulation.replicas_of("x") and name in facts.homes
        yield "node: marked before the first write", is_joining or is_marked_as_replica == (name in facts.homes)


def _awaited_writes(facts: KeyFacts, node: str) -> list[Record]:
    """Return the records that are in flight to a node, and that it lacks."""
    bodies: list[Any] = [e.body for e in facts.moment.cluster.network.in_flight.values() if e.target == node]
    records = [record for body in bodies if body.key == facts.key for record in body.records]
    records += [entry.record for body in bodies for entry in getattr(body, "entries", ()) if entry.key == facts.key]
    return [record for record in records if record not in facts.disks[node]]


def judge_clients(facts: KeyFacts, stage: Shown) -> Claims:
    for card in stage["cards"]:
        own = [operation for operation in facts.moment.operations if operation.client == card["id"]]
        if not own or not card.get("outcome") or not card["verb"]:
            continue
        latest = own[-1]
        outcome = "ok" if card["outcome"] in ("stale", "inversion") else card["outcome"]
        yield "client: outcome", outcome == latest.outcome
        if card["values"] and latest.value and len(latest.siblings) < 2:
            yield "client: value", card["values"][0].split()[0] == _word(latest.value)
        is_judged = facts.has_order and facts.settings.versions == "counter" and latest.key == facts.key
        if is_judged and (latest.type, latest.outcome) == ("read", "ok"):
            yield from _judge_read(facts, latest, is_marked=card["outcome"] == "stale")


def _judge_read(facts: KeyFacts, read: OperationState, *, is_marked: bool) -> Claims:
    earlier = [write for write in facts.ok_writes if write.responded_us < read.invoked_us]
    missed = [write for write in earlier if not read.version or write.version > read.version]
    # To find nothing may be right after any delete, whatever has become of it.
    may_be_deleted = read.value is None and any(operation.type == "delete" for operation in facts.operations)
    if not missed or not may_be_deleted:
        yield "client: stale or not", bool(missed) == is_marked


def judge_standings(facts: KeyFacts, stage: Shown) -> Claims:
    caption = stage["caption"]
    if named := re.search(rf"{NODES}(?:is|are) (?:still behind|back, but it missed)", caption):
        yield "caption: behind, as a replica", _names(named[1]) <= facts.homes
    if named := re.search(rf"{NODES}(?:isn’t a replica|aren’t replicas)", caption):
        yield "caption: old copy", all(facts.disks[node] and node not in facts.homes for node in _names(named[1]))
    if re.search("No node is behind|All replicas agree", caption):
        copies = {tuple(record.write for record in facts.disks[node]) for node in facts.homes & set(facts.disks)}
        yield "caption: all agree", len(copies) <= 1
        yield "caption: all agree, and have the newest OK write", not facts.is_missing(with_hints=False)
    if re.search("No node has .*, although|only hints have", caption) and facts.has_order:
        is_lost = "although" in caption
        yield "caption: a write is missing", facts.is_missing(with_hints=is_lost)
    if named := re.search(rf"{NODES}(?:keeps? (?:a\d+|tombstone|what )|kept what)", caption):
        keepers = {ack.node for ack in facts.moment.acks if not set(ack.offered) <= set(ack.after)}
        yield "caption: kept its own", _names(named[1]) <= keepers


def judge_promises(facts: KeyFacts, stage: Shown) -> Claims:
    caption = stage["caption"]
    if "enough for a write quorum" in caption:
        yield "caption: enough for a write", can_write(facts, "A") or can_write(facts, "B")
    if "too few for a write quorum" in caption:
        yield "caption: too few for a write", not (can_write(facts, "A") or can_write(facts, "B"))
    if small := re.search(r"([AB])\w+’s side is too small", caption):
        yield "caption: a side is too small", not can_write(facts, small[1])
    if re.search("some (node|replica) always does", caption):
        sizes = re.search(r"With (\d+) \+ (\d+) out of", caption)
        total = int(sizes[1]) + int(sizes[2]) if sizes else _least_total(facts.settings, caption)
        yield "caption: quorums always overlap", not facts.settings.sloppy or total > facts.settings.nodes


def _least_total(settings: ClusterState, caption: str) -> int:
    """Return the least that two quorums add up to. While a node leaves, a write waits for more than w."""
    in_both = re.search(r"((?:n\d+(?:, and |, | and )?)+) acknowledged .* and replied to the read", caption)
    shared_count = len(re.findall(r"n\d+", in_both[1])) if in_both else 0
    return max(settings.w, shared_count) + max(settings.r, shared_count)


def judge_cut(facts: KeyFacts, stage: Shown) -> Claims:
    partition = facts.moment.simulation.get("partition", "partition")
    if not isinstance(partition, PartitionState):
        return
    if picked := re.search(r"([AB])\w+ picked (n\d+), which is on the other side", stage["caption"]):
        yield "cut: picked a node beyond it", not any({picked[1], picked[2]} <= set(side) for side in partition.groups)
    if len(stage["sides"]) != len(partition.groups):
        return
    nodes = facts.moment.cluster.nodes
    # Ada's side is the first, in the partition and on the stage.
    for client, group, label in zip("AB", partition.groups, stage["sides"], strict=True):
        if "enough to write" in label:
            yield "cut: enough to write", can_write(facts, client)
        elif "enough, with a coordinator on this side" in label:
            coordinators = [node for node in group if node in nodes and nodes[node]._status() == "up"]
            yield "cut: enough via this side", all(can_write(facts, client, via) for via in coordinators)
        elif "too few" in label:
            yield "cut: too few to write", not can_write(facts, client)


def judge_transfers(facts: KeyFacts, stage: Shown) -> Claims:
    for link, cause in stage["arrows"]:
        source, target = link.split(">")
        yield f"transfer: arrow of {cause}", facts.has_arrived(cause, target, source, of_any_key=True)
    for node in stage["nodes"]:
        name = node["id"]
        arrivals = [a for a in facts.moment.arrivals if (a.target, a.key) == (name, facts.key)]
        for cause, words in TAGS.items():
            if tag := re.search(rf"{words} (n\d+|[AB])", node["text"]):
                last = [(arrival.cause, arrival.source) for arrival in arrivals[-1:]]
                is_own = tag[1] == name and last == [("own", name)]
                yield f"transfer: tag of {cause}", is_own or last == [(cause, tag[1])]
        if "dropped its copy" in node["text"]:
            yield "transfer: tag of a drop", not facts.disks[name] and arrivals
    for cause, sentence in SENTENCES.items():
        for target in _names(" ".join(re.findall(sentence, stage["caption"]))):
            # A coordinator repairs its own copy when a reply arrives.
            causes = (cause, "own") if cause == "read_repair" else (cause,)
            yield f"transfer: caption of {cause}", any(facts.has_arrived(c, target, of_any_key=True) for c in causes)


def judge_panel(moment: Moment, panel: Shown, captions: Collection[str]) -> Claims:
    settings = moment.cluster.settings
    if " > " in panel["sum"]:
        can_miss = settings.sloppy and settings.w + settings.r <= settings.nodes
        yield "panel: a large sum names sloppy quorums", ("Sloppy" in panel["sum"]) == can_miss
    if "Sloppy" in panel["sum"] and isinstance(moment.log[-1], Read):
        overlaps = [
            caption
            for caption in captions
            if "the quorums overlap" in caption and _least_total(settings, caption) <= settings.nodes
        ]
        yield "panel: the caption agrees with the sum", all("this time" in caption for caption in overlaps)

    keys = [KeyFacts(moment, key) for key in moment.keys]
    # The disks only tell this judge which write is newer if that's the one with the higher version.
    if not keys[0].has_order or settings.versions == "ask" or settings.datacenters:
        return
    at_risk = {
        "fresh_reads": any(facts.can_read_stale() for facts in keys),
        "no_lost_writes": any(facts.has_few_copies() for facts in keys),
    }
    promised = {row.guarantee for row in table_of(settings).rows if row.holds == "yes"}
    for row in at_risk.keys() & promised:
        sign = panel["signs"][row]
        if sign in ("✓", "?"):
            yield f"panel: {sign} of {row}", at_risk[row] == (sign == "?")


def judge_ack(ack: Ack, words: str) -> Claims:
    has_stored = ack.after != ack.before
    had_all = set(ack.offered) <= set(ack.before)
    if words in ("stored", "repaired", "got the hint"):
        yield "ack: stored", has_stored and set(ack.offered) & set(ack.after)
    elif words == "already had it":
        yield "ack: already had it", not has_stored and had_all
    elif words.startswith("kept"):
        yield "ack: kept", not has_stored and not had_all
        if version := re.fullmatch(r"kept v(\d+)", words):
            yield (
                "ack: the version that it kept",
                any(record.version.counter == int(version[1]) for record in ack.after),
            )


STAGE_JUDGES = (judge_nodes, judge_clients, judge_standings, judge_promises, judge_cut, judge_transfers)


# Running


@cache
def _page() -> subprocess.Popen[bytes]:
    """Return the process that draws. All runs share it, because starting one takes longer than a run."""
    environment = os.environ | {"PYTHON": sys.executable}
    page = subprocess.Popen([*NODE, PAGE], stdin=subprocess.PIPE, stdout=subprocess.PIPE, cwd=ROOT, env=environment)
    atexit.register(page.communicate)
    return page


def shown_of(run: TeacherRun) -> Shown:
    """Return what the page shows of a run."""
    moments = [
        {"at_us": moment.simulation.now_us, "keys": moment.keys, "table": table_of(moment.cluster.settings)}
        for moment in run.moments
    ]
    question = {"changes": run.changes, "moments": moments, "acks": [ack.id for ack in run.acks]}
    page: Any = _page()
    page.stdin.write(msgspec.json.encode(question) + b"\n")
    page.stdin.flush()
    answer = page.stdout.readline()
    if not answer:
        _page.cache_clear()
        raise RuntimeError("The page has crashed. Its error is above.")
    return json.loads(answer)


def findings_of(run: TeacherRun, shown: Shown) -> Iterator[Finding]:
    """Judge every claim that the page makes about a run."""
    for moment, page in zip(run.moments, shown["moments"], strict=True):
        log = f"{run.scenario.name}, at {moment.simulation.now_us} µs, after {list(moment.log)}"
        for stage in page["stages"]:
            facts = KeyFacts(moment, stage["key"])
            context = f"Key {facts.key}: {stage['caption']}\n{[node['text'] for node in stage['nodes']]}\n{log}"
            for judge in STAGE_JUDGES:
                yield from (Finding(kind, bool(is_true), context) for kind, is_true in judge(facts, stage))
        claims = judge_panel(moment, page["panel"], [stage["caption"] for stage in page["stages"]])
        yield from (Finding(kind, bool(is_true), f"{page['panel']}\n{log}") for kind, is_true in claims)
    for ack, words in zip(run.acks, shown["acks"], strict=True):
        yield from (Finding(kind, bool(is_true), f"{words}\n{ack}") for kind, is_true in judge_ack(ack, words))


def findings(seed: int) -> list[Finding]:
    run = RandomTeacherRun(seed)
    return list(findings_of(run, shown_of(run)))


def truth(seed: int) -> list[str]:
    """Return the first false claim of each kind."""
    false = {finding.kind: finding.context for finding in reversed(findings(seed)) if not finding.is_true}
    return [f"The page makes a false claim ({kind}).\n{context}" for kind, context in false.items()]


def main(first: int, count: int) -> bool:
    """Print how many claims of each kind were false, and the shortest example. Return True if there's any."""
    claims: Counter[str] = Counter()
    false: dict[str, list[str]] = {}
    for seed in range(first, first + count):
        for kind, is_true, context in findings(seed):
            claims[kind] += 1
            if not is_true:
                false.setdefault(kind, []).append(f"Seed {seed}: {context}")
    for kind in sorted(claims):
        print(f"{len(false.get(kind, ())):5} of {claims[kind]:7}  {kind}")
    for kind, examples in false.items():
        print(f"\n{kind}\n{min(examples, key=len)}")
    return bool(false)


if __name__ == "__main__":
    raise SystemExit(main(*map(int, sys.argv[1:])))
