"""Compare the strip of a run with what an onlooker knows, after each moment."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from itertools import groupby, pairwise, product
from math import inf
from typing import Any

from tests.judge.onlooker import DISK_NOTES, FACTS, Onlooker, Request

PARTS = ("strip", "mark", "bar", "lane", "cut", "phase")
CONDITIONS = ("cluster", "node", "client", "link")
SUMS = ({"ok", "stale"}, {"stale"}, {"fail"}, {"unknown"})
REACH_UNITS = 18
# Three seconds, because a steady beat takes five.
TOGETHER_BEATS = 0.6

Problems = Iterator[str]


@dataclass(eq=False)
class Tally:
    """What the judge remembers about a phase or a bar.

    Attributes:
        state: The last one that was shown.
        settled_us: When the last of the changes was that began it.
        before: The circumstances before a phase, if they're known.
        touched: The subjects of a phase's changes.
        allows: The results that were possible at any time in a phase. ``finally_allows`` has those after its changes.
        least_us, most_us: How long each node was up with a stale copy during a bar.
    """

    state: Any
    settled_us: int = 0
    before: dict[str, Any] | None = None
    touched: set[str] = field(default_factory=set)
    allows: set[str] = field(default_factory=set)
    finally_allows: set[str] = field(default_factory=set)
    least_us: Counter[str] = field(default_factory=Counter)
    most_us: Counter[str] = field(default_factory=Counter)


def judge(changes: Iterable[Any]) -> tuple[Counter[str], list[str]]:
    """Return how many comparisons of each kind a run has, and the problems of the first moment that has any."""
    strip = StripJudge()
    for at_us, moment in groupby(changes, key=lambda change: change.at_us):
        if problems := [f"{problem}, at {at_us} µs" for problem in strip.check(at_us, moment)]:
            return strip.compared, problems
    return strip.compared, []


def _differences(before: dict[str, Any], after: dict[str, Any]) -> set[str]:
    return {name for name, value in after.items() if value != before.get(name)}


def _has_overlap(phase: Any) -> bool:
    conditions = phase.conditions
    return conditions.r is None or conditions.w + conditions.r > conditions.n


def _during(tallies: list[Tally], request: Request) -> list[Tally]:
    """Return the phases or bars in which a request ran. A stale read begins with the write before it."""
    start_us = request.op.invoked_us
    if "stale" in request.results:
        start_us = min(start_us, request.last_write_us)
    begun = [tally for tally in tallies if tally.state.from_us <= request.op.responded_us]
    settled = [place for place, tally in enumerate(begun) if tally.settled_us < start_us]
    return begun[max(settled, default=0) :]


def _miscounts(kind: str, tallies: list[Tally], requests: list[tuple[Request, list[Tally]]]) -> Problems:
    """Compare the counts with the requests, each of which counts for one of some tallies."""
    groups = Counter((request.is_read, request.results, tuple(sides)) for request, sides in requests)
    for is_read, results, among in product((False, True), SUMS, [tallies, *([tally] for tally in tallies)]):
        least = most = 0
        for (its_row, its_results, sides), count in groups.items():
            if its_row == is_read and results.intersection(its_results):
                least += count * (results.issuperset(its_results) and all(side in among for side in sides))
                most += count * any(side in among for side in sides)
        rows = [tally.state.reads if is_read else tally.state.writes for tally in among]
        shown = sum(getattr(row, result) for row in rows for result in results)
        if not least <= shown <= most:
            yield f"A {kind} has a wrong count: {least} to {most} are {results}, not {rows}"


class StripJudge:
    """``seen`` has the facts, and ``shown`` the parts of the strip that exist, by kind and ID."""

    def __init__(self) -> None:
        self.compared: Counter[str] = Counter()
        self.seen = Onlooker()
        self.shown: dict[str, dict[str, Any]] = {kind: {} for kind in PARTS}
        self.now_us = 0
        self._circumstances: dict[str, Any] = {}
        # The requests that were followed by a change in the moment when they began.
        self._before_change: set[Request] = set()
        self._begin()

    def _begin(self) -> None:
        """Forget an earlier strip."""
        self._began_us = self.now_us
        self._earlier = {*self.seen.requests}
        self._marked: set[Request] = set()
        self._recent: list[Request] = []
        self._ended: list[Request] = []
        self._phases: dict[str, Tally] = {}
        self._bars: dict[str, Tally] = {}
        self._copies: dict[str, tuple[str, ...]] = {}
        # By node: each time from which it had another status or copy.
        self._lanes: dict[str, list[tuple[int, str, str]]] = defaultdict(list)
        self._cuts: list[list[Any]] = []

    def check(self, at_us: int, moment: Iterable[Any]) -> Problems:
        self._pass_time(at_us)
        before = self._circumstances
        kinds, requests, touched = set(), {}, set()
        for change in moment:
            if change.kind in PARTS:
                self._show(change)
            elif request := self.seen.see(change):
                requests[request.name] = request
            elif not self.seen.facts["cluster"]:
                continue
            elif change.kind in CONDITIONS or (change.kind == "note" and change.fields.code in DISK_NOTES):
                earlier, self._circumstances = self._circumstances, self.seen.circumstances()
                differences = _differences(earlier, self._circumstances)
                touched |= differences
                if differences:
                    self._before_change |= {other for other in requests.values() if other.op.invoked_us == at_us}
            elif change.kind not in FACTS:
                continue
            kinds.add(change.kind)
        if not kinds:
            return

        if not self.seen.is_running:
            yield from (f"A {kind} is left over" for kind in PARTS if self.shown[kind])
            return
        if not self.shown["strip"]:
            yield "There's no strip"
            return
        begun = [request for request in requests.values() if request.name not in self._earlier]
        self._ended += [request for request in begun if request.results]
        yield from self._check_scale()
        yield from self._check_change(before, touched)
        yield from self._check_conditions()
        yield from self._check_marks(begun)
        if begun or kinds & {"phase", "bar"}:
            yield from self._check_counts()
        yield from self._check_lanes()
        yield from self._check_cuts()
        yield from self._check_reach()
        if any(request.op.invoked_us == self.now_us for request in begun):
            yield from self._check_bounds()

    def _show(self, change: Any) -> None:
        if change.kind == "strip" and change.fields and not self.shown["strip"]:
            self._begin()
        if change.fields:
            self.shown[change.kind][change.id] = change.fields
        else:
            del self.shown[change.kind][change.id]

    @property
    def strip(self) -> Any:
        return self.shown["strip"]["strip"]

    @property
    def phase(self) -> Any:
        return max(self.shown["phase"].values(), key=lambda phase: phase.number)

    @property
    def _start_us(self) -> float:
        """How far the strip has to reach back."""
        units, until_us = REACH_UNITS, self.now_us
        first, *later = self.strip.scales
        for scale in reversed(later):
            if until_us - units * scale.unit_us >= scale.from_us:
                return until_us - units * scale.unit_us
            units -= (until_us - scale.from_us) / scale.unit_us
            until_us = scale.from_us
        return until_us - units * first.unit_us

    def _beats_since(self, at_us: int) -> float:
        """In a workload, a beat is the time of two requests."""
        traffic = self.seen.traffic
        beat_us = traffic.beat_us if traffic else 2e6 / self.seen.facts["workload"]["workload"].rate
        return (self.now_us - at_us) / beat_us

    def _check_scale(self) -> Problems:
        traffic, scale = self.seen.traffic, self.strip.scales[-1]
        is_fast = not traffic or traffic.pace == "fast"
        if scale.has_bars != is_fast:
            yield f"The scale doesn't fit the pace: {scale}"
        if not is_fast and scale.unit_us != traffic.beat_us:
            yield f"A unit isn't a beat: {scale}"
        if self.strip.finds_stale != self.seen.has_plain_values:
            yield "The strip is wrong about finding stale reads"
        first_us = self.strip.scales[0].from_us
        if first_us > self._began_us and first_us > self._start_us + 1:
            yield "The scales don't reach back"

    # Phases

    def _check_change(self, before: dict[str, Any], touched: set[str]) -> Problems:
        """Each change begins a phase, or extends one that has just begun. Nothing else does."""
        phase, now = self.phase, self._circumstances
        name = next(name for name, state in self.shown["phase"].items() if state is phase)
        subjects = _differences(before, now)
        is_first = self.now_us == self._began_us
        previous = [*self._phases.values()][-1] if self._phases else None
        # Commands in the same moment can also change the length of a beat, or go to the phase before.
        has_same_beat = self.strip.scales[-1].from_us < self.now_us
        is_only_change = sum(state.changed_us == self.now_us for state in self.shown["phase"].values()) == 1
        if name not in self._phases:
            self._phases[name] = Tally(phase, before=before if is_only_change and not is_first else None)
            is_soon = (
                has_same_beat
                and previous
                and previous.before
                and self._beats_since(previous.state.from_us) < TOGETHER_BEATS
            )
            # Quorums that overlap mustn't get the stale reads of those in between.
            if is_soon and not (_has_overlap(phase) and not _has_overlap(previous.state)):
                yield "Two changes within 3 s have two phases"
            if phase.from_us != self.now_us:
                yield "A phase doesn't begin with its change"
        elif subjects and has_same_beat and previous and self._beats_since(previous.state.changed_us) > TOGETHER_BEATS:
            yield f"A change of {sorted(subjects)} has no phase"
        if is_first:
            return
        if subjects and phase.changed_us != self.now_us:
            yield f"A phase doesn't know its change of {sorted(subjects)}"
        tally = self._phases[name]
        tally.touched |= touched
        self.compared["changes"] += bool(subjects)
        if tally.before:
            lasting = _differences(tally.before, now)
            if not lasting <= {*phase.subjects}:
                yield f"A phase lacks the subjects {sorted(lasting - {*phase.subjects})}"
            if {*phase.wiped} != {*self.seen.lost_disks[tally.before["disks"] :]}:
                yield f"A phase has the wrong lost disks: {phase.wiped}"
            changed = _differences(tally.before["settings"], now["settings"])
            if not changed <= {*phase.settings}:
                yield f"A phase lacks the settings {sorted(changed - {*phase.settings})}"

    def _check_conditions(self) -> Problems:
        seen, cluster, conditions = self.seen, self.seen.cluster, self.phase.conditions
        links = seen.facts["link"].values()
        n, w, r, levels = seen.quorums
        expected = {
            "strategy": cluster.strategy,
            "nodes": len(seen.nodes),
            "n": n,
            "w": w,
            "r": r,
            "levels": levels,
            "leader": seen.leader,
            "down": seen.nodes_that_are("down"),
            "frozen": seen.nodes_that_are("frozen"),
            "slow": {*self._circumstances["slow"]},
            "network": "whole" if not links else "cut" if seen.facts["partition"] else "faulty_links",
        }
        for name, value in expected.items():
            shown = getattr(conditions, name)
            if ({*shown} if isinstance(value, set) else shown) != value:
                yield f"A phase has the wrong {name}: {shown}, not {value}"
        latest = [*self._phases.values()][-1]
        latest.finally_allows = seen.possible_results()
        latest.allows |= latest.finally_allows
        if not {*self.phase.subjects} <= latest.touched and latest.before:
            yield f"A phase has subjects that haven't changed: {self.phase.subjects}"

    # Requests

    def _check_marks(self, requests: Iterable[Request]) -> Problems:
        scale = self.strip.scales[-1]
        for request in requests:
            mark, op = self.shown["mark"].get(request.name), request.op
            needs_mark = not scale.has_bars and scale.from_us < self.now_us
            if (mark or needs_mark) and request not in self._marked:
                self._marked.add(request)
                self._recent.append(request)
            if not mark:
                continue
            self.compared[f"marks: {mark.result}"] += 1
            if (mark.is_read, mark.from_us, mark.to_us) != (request.is_read, op.invoked_us, op.responded_us):
                yield f"A mark has the wrong times: {mark}"
            if mark.result not in (request.results or (None,)):
                yield f"A mark has the wrong result: {request.name} is {request.results}, not {mark.result}"
            if mark.result == "stale" and request.is_read:
                yield from self._check_stale_read(request, mark.replied_us)

    def _check_stale_read(self, request: Request, replied_us: int | None) -> Problems:
        """While it was running, the lane of a node that answered wasn't fresh."""
        read = request.op
        if replied_us is not None and not read.invoked_us <= replied_us <= read.responded_us:
            yield "A stale read's node replied at another time"
        if read.key != self.strip.key or read.invoked_us <= self._began_us:
            return
        for answer in self.seen.answers(request):
            pieces = self._lanes[answer.node]
            first_us = max((at_us for at_us, _, _ in pieces if at_us < read.invoked_us), default=inf)
            copies = {copy for at_us, _, copy in pieces if first_us <= at_us <= answer.at_us}
            # An answer only names one of its siblings, and another one may be the write that the read has missed.
            record = self.seen.facts["record"].get(f"{answer.node}/{read.key}")
            is_same = answer.version == read.version and not (record and record.siblings)
            if read.version and is_same and copies:
                self.compared["lanes of stale reads"] += 1
                if copies == {"fresh"}:
                    yield f"A stale read came from a fresh lane: {answer.node}"

    def _check_counts(self) -> Problems:
        """Each request adds one to a phase in which it ran. Without a mark, it also adds one to a bar."""
        for kind, tallies in (("phase", self._phases), ("bar", self._bars)):
            for name, state in self.shown[kind].items():
                tallies.setdefault(name, Tally(state)).state = state
        phases, bars = [*self._phases.values()], [*self._bars.values()]
        for tally in (*phases, *bars):
            from_us = tally.state.from_us
            changes_us = [phase.state.changed_us for phase in phases if phase.state.from_us <= from_us]
            tally.settled_us = max(from_us, *changes_us)
        yield from _miscounts("phase", phases, [(request, self._sides(request)) for request in self._ended])
        unmarked = [request for request in self._ended if request not in self._marked]
        yield from _miscounts("bar", bars, [(request, _during(bars, request)) for request in unmarked])

    def _sides(self, request: Request) -> list[Tally]:
        """Return the phases that a request may count for: of those in which it ran, the ones that explain it."""
        sides = _during([*self._phases.values()], request)
        # In a pause, a change and a request have the same time, so their order decides.
        if "stale" not in request.results and request not in self._before_change:
            settled = [place for place, side in enumerate(sides) if side.settled_us <= request.op.invoked_us]
            sides = sides[max(settled, default=0) :]
        if len(sides) == 1 or any(side.touched - {"nodes", "network", "slow", "quorums"} for side in sides[1:]):
            return sides
        row = "reads" if request.is_read else "writes"
        if request.results == ("stale",):
            return [side for side in sides if "stale" in side.allows] or sides
        if request.results == ("ok",):
            return [side for side in sides if f"ok {row}" in side.finally_allows] or sides
        if "ok" in request.results or not any(f"ok {row}" not in side.finally_allows for side in sides):
            return sides
        # A message that's dropped by hand can fail a request under any conditions.
        begun = [side for side in sides if side.state.from_us <= request.dropped_us < inf]
        return [side for side in sides if f"failed {row}" in side.allows or side in begun[-1:]]

    # Lanes

    def _pass_time(self, at_us: int) -> None:
        for name, bar in self.shown["bar"].items():
            for node, copies in self._copies.items() if bar.to_us is None and name in self._bars else ():
                if self.seen.nodes[node].status not in ("down", "frozen"):
                    self._bars[name].least_us[node] += (at_us - self.now_us) * (copies == ("stale",))
                    self._bars[name].most_us[node] += (at_us - self.now_us) * ("stale" in copies)
        self.now_us = at_us

    def _check_lanes(self) -> Problems:
        seen = self.seen
        self._copies = {node: seen.copies(node, self.strip.key) for node in seen.nodes}
        latest = {piece.node: piece for piece in sorted(self.shown["lane"].values(), key=lambda piece: piece.from_us)}
        for node in latest.keys() | seen.nodes.keys():
            piece, state = latest.get(node), seen.nodes.get(node)
            status = "gone" if not state else state.status if state.status in ("down", "frozen") else "up"
            if not piece or piece.status != status:
                yield f"A lane has the wrong status: {node} is {status}, not {piece}"
                continue
            copies = self._copies.get(node, ("none",))
            may_vary = self.strip.scales[-1].has_bars and status == "up"
            if piece.copy not in copies and not (piece.copy == "varies" and may_vary):
                yield f"A lane has the wrong copy: {node} is {copies}, not {piece.copy}"
            if (piece.from_us, status, piece.copy) not in self._lanes[node][-1:]:
                self._lanes[node].append((self.now_us, status, piece.copy))
                self.compared[f"lanes: {piece.copy}"] += 1
                if piece.from_us != self.now_us:
                    yield f"A lane changes at the wrong time: {piece}"

        for name, bar in self.shown["bar"].items():
            if bar.to_us == self.now_us > bar.from_us:
                tally, length_us = self._bars[name], bar.to_us - bar.from_us
                for node in {*tally.most_us, *bar.stale_percent}:
                    least, most = (100 * spent[node] / length_us for spent in (tally.least_us, tally.most_us))
                    self.compared["stale shares"] += 1
                    if not least - 1 <= bar.stale_percent.get(node, 0) <= most + 1:
                        yield f"A bar has the wrong stale share: {node} has {least} to {most}, not {bar}"

    def _check_cuts(self) -> Problems:
        partition = self.seen.facts["partition"].get("partition")
        groups = partition and partition.groups
        current = self._cuts[-1] if self._cuts and self._cuts[-1][2] is None else None
        if current and current[0] != groups:
            current[2] = self.now_us
        if groups and (not current or current[0] != groups):
            self._cuts.append([groups, self.now_us, None])
            self.compared["cuts"] += 1
        shown = [[cut.groups, cut.from_us, cut.to_us] for cut in self.shown["cut"].values() if cut.from_us != cut.to_us]
        needed = [cut for cut in self._cuts if cut[2] is None or cut[2] > self._start_us + 1]
        if any(cut not in self._cuts for cut in shown) or any(cut not in shown for cut in needed):
            yield f"The cuts are wrong: {shown}, not {self._cuts}"

    def _check_reach(self) -> Problems:
        """Whatever is recent still exists."""
        shown = self.shown
        start_us = self._start_us + 1
        self._recent = [request for request in self._recent if (request.op.responded_us or inf) > start_us]
        yield from (f"A mark is missing: {mark.name}" for mark in self._recent if mark.name not in shown["mark"])
        for name, bar in self._bars.items():
            if name not in shown["bar"] and bar.state.to_us > start_us:
                yield f"A bar is missing: {name}"
        for (name, _), (_, following) in pairwise(self._phases.items()):
            if name not in shown["phase"] and (following.state is self.phase or following.state.from_us > start_us):
                yield f"A phase is missing: {name}"
        pieces = {(piece.node, piece.from_us) for piece in shown["lane"].values()}
        for node, history in self._lanes.items():
            while len(history) > 1 and history[1][0] <= start_us:
                del history[0]
            if any((node, at_us) not in pieces for at_us, status, _ in history if status != "gone"):
                yield f"A piece of a lane is missing: {node}"

    def _check_bounds(self) -> Problems:
        """When a request begins, nothing is left that has ended before the strip begins."""
        shown = self.shown
        ends = [part.to_us for kind in ("mark", "bar", "cut") for part in shown[kind].values() if part.to_us]
        starts = defaultdict(list)
        for piece in shown["lane"].values():
            starts[piece.node].append(piece.from_us)
        ends += [end for its_starts in starts.values() for end in its_starts[1:]]
        ends += [phase.from_us for phase in shown["phase"].values() if phase.from_us < self.now_us][1:-1]
        ends += [scale.from_us for scale in self.strip.scales[1:]]
        if min(ends, default=inf) < self._start_us - 1:
            yield "An old part is left"
