"""Push and pull: who learns in a round, where each mode can stall, and how the rounds grow with the nodes.

A real cluster runs each round. Its seed decides the calls, which are the same in every mode.
"""

from functools import lru_cache
from typing import Literal, TypeAlias

from msgspec import Struct

from engine.model.changes import NoteState, TransferState
from engine.model.commands import Configure, Crash, Gossip, Restart, Write
from engine.model.scenario import Scenario, timed
from engine.model.sentence import Sentence
from engine.model.units import MS
from engine.simulation import Simulation
from engine.worksheets.problem import (
    FINISH,
    Feedback,
    Problem,
    Tap,
    TapOption,
    Taps,
    WorksheetDraft,
    finish,
    numbers,
    targets_in,
)

Mode: TypeAlias = Literal["push", "pull", "push_pull"]

NODES = tuple(f"n{number}" for number in range(1, 9))
MODES: tuple[Mode, ...] = ("push", "pull", "push_pull")
SIZES = (16, 256, 4096)

_ROUND_MS = 5


class Round(Struct, frozen=True):
    """The peer that each node ``calls``, and the source of the news for each node that learns it."""

    calls: dict[str, str]
    learned_from: dict[str, str]


@lru_cache(maxsize=256)
def run_round(seed: int, mode: Mode, knowing: tuple[str, ...]) -> Round:
    """Run one round. All messages take the same time, so no node passes on what it learns in it."""
    others = [node for node in NODES if node not in knowing]
    writing = [
        *((0, Crash(node)) for node in others),
        (0, Write("A", "x", "nuts")),
        *((3, Restart(node)) for node in others),
    ]
    scenario = Scenario(
        name="round",
        title="",
        claim="",
        nodes=len(NODES),
        settings=Configure(w=1, r=1, versions="counter", latency="EVEN", gossip_mode=mode),
        script=timed(*(writing if knowing else ()), (_ROUND_MS, Gossip())),
    )
    simulation = Simulation(scenario, seed)
    simulation.run_until(2 * _ROUND_MS * MS)
    calls = {}
    learned_from = {}
    for change in simulation.take_changes():
        if isinstance(change.fields, NoteState) and change.fields.code == "gossip_asks":
            calls[str(change.fields.facts["node"])] = str(change.fields.facts["peer"])
        elif isinstance(change.fields, TransferState):
            learned_from[change.id] = str(change.fields.source)
    return Round(calls, learned_from)


class GossipNode(Struct, frozen=True):
    """A node, and the one that it ``calls``, unless that's hidden. ``has_news``: the news has traveled on that call."""

    id: str
    state: Literal["knows", "learns", "lacks"]
    calls: str | None
    has_news: bool


class RoundPicture(Struct, frozen=True, tag="round"):
    nodes: list[GossipNode]


def _caller(result: Round, learner: str, mode: Mode) -> str:
    """Return the node whose call has brought the news to a learner."""
    source = result.learned_from[learner]
    return learner if mode != "push" and result.calls[learner] == source else source


def _picture(result: Round, mode: Mode, knowing: tuple[str, ...], learners: list[str]) -> RoundPicture:
    callers = {_caller(result, learner, mode) for learner in learners}
    return RoundPicture(
        [
            GossipNode(
                node,
                "knows" if node in knowing else "learns" if node in learners else "lacks",
                result.calls.get(node),
                node in callers,
            )
            for node in NODES
        ]
    )


class RunRound(Problem, frozen=True):
    """Tap each node that learns the news in a round."""

    topic = "round"
    seed: int
    mode: Mode
    knowing: tuple[str, ...]

    @property
    def _round(self) -> Round:
        return run_round(self.seed, self.mode, self.knowing)

    def introduction(self) -> Sentence:
        return self.say(self.lead, mode=self.mode)

    def asks(self, done: Taps, is_solved: bool) -> Sentence:
        if is_solved:
            return self.say("solved", before=len(self.knowing), after=len(self.knowing) + len(self._round.learned_from))
        return self.say(f"asks.{self.mode}")

    def picture(self, done: Taps, last: Feedback | None, is_check: bool) -> RoundPicture:
        return _picture(self._round, self.mode, self.knowing, [node for node in targets_in(done) if node in NODES])

    def targets(self, done: Taps) -> tuple[str, ...]:
        return NODES

    def claims(self, done: Taps, is_check: bool) -> list[TapOption]:
        return [finish()]

    def judge(self, done: Taps, tap: Tap, is_check: bool) -> Feedback:
        node = tap.target
        if node == FINISH:
            missed = self.next_tap(done).target
            if missed == FINISH:
                return self.right(tap, f"complete.{self.mode}")
            return self.wrong(f"missed.{self._way(missed)}", missed, node=missed, peer=self._round.learned_from[missed])
        if node in self.knowing or tap in done:
            return self.remark("again", node=node)
        if node in self._round.learned_from:
            return self.right(tap, self._way(node), node=node, peer=self._round.learned_from[node])
        return self._why_not(node)

    def _way(self, learner: str) -> str:
        return "pulled" if _caller(self._round, learner, self.mode) == learner else "pushed"

    def _why_not(self, node: str) -> Feedback:
        calls = self._round.calls
        callers = [caller for caller in NODES if calls[caller] == node]
        if calls[node] in self.knowing:
            return self.wrong("never_asks", node=node, peer=calls[node])
        if knowing := [caller for caller in callers if caller in self.knowing]:
            return self.wrong("never_tells", node=node, peer=knowing[0])
        sources = {"push": callers, "pull": [calls[node]]}.get(self.mode, [calls[node], *callers])
        if learners := [source for source in sources if source in self._round.learned_from]:
            return self.wrong("too_soon", node=node, peer=learners[0])
        return self.wrong("no_news", node=node, peer=calls[node])

    def next_tap(self, done: Taps) -> Tap:
        learners = (Tap(node) for node in NODES if node in self._round.learned_from)
        return next((tap for tap in learners if tap not in done), Tap(FINISH))


class AvoidStall(Problem, frozen=True):
    """Choose the mode that's sure to spread the news, if one node differs from all others.

    With its ``seed``, no one calls that node. So the round shows how the other mode stalls.
    """

    topic = "stall"
    seed: int
    phase: Literal["start", "end"]

    @property
    def _lone(self) -> str:
        called = run_round(self.seed, "push", ()).calls.values()
        return next(node for node in NODES if node not in called)

    @property
    def _knowing(self) -> tuple[str, ...]:
        return (self._lone,) if self.phase == "start" else tuple(node for node in NODES if node != self._lone)

    def _sure_mode(self) -> Mode:
        (mode,) = (mode for mode in MODES[:2] if run_round(self.seed, mode, self._knowing).learned_from)
        return mode

    def introduction(self) -> Sentence:
        return self.say(f"{self.lead}.{self.phase}", node=self._lone)

    def asks(self, done: Taps, is_solved: bool) -> Sentence:
        return self.say(f"{'solved' if is_solved else 'asks'}.{self.phase}")

    def picture(self, done: Taps, last: Feedback | None, is_check: bool) -> RoundPicture:
        mode = self._sure_mode()
        result = run_round(self.seed, mode, self._knowing) if done or last else Round({}, {})
        return _picture(result, mode, self._knowing, list(result.learned_from) if done else [])

    def options(self, done: Taps) -> list[TapOption]:
        return [TapOption(name, self.say(f"option.{name}"), Tap(name) in done) for name in ("push", "pull", "either")]

    def judge(self, done: Taps, tap: Tap, is_check: bool) -> Feedback:
        if tap == self.next_tap(done):
            return self.right(tap, f"sure.{self.phase}", node=self._lone)
        return self.wrong(f"stalls.{self.phase}", node=self._lone)

    def is_solved(self, done: Taps, is_check: bool) -> bool:
        return bool(done)

    def next_tap(self, done: Taps) -> Tap:
        return Tap(self._sure_mode())


def expected_spread(nodes: int, mode: Mode) -> list[int]:
    """Return about how many nodes know after each round, until all do. One knows at the start.

    No cluster here can be this large. So this follows the expected values, as Demers et al. 1987 do (section 1.3).
    """
    lacking = nodes - 1.0
    counts = []
    while round(lacking) > 0:
        is_not_called = (1 - 1 / (nodes - 1)) ** (nodes - lacking)
        calls_in_vain = max(0.0, lacking - 1) / (nodes - 1)
        lacking *= (1 if mode == "pull" else is_not_called) * (1 if mode == "push" else calls_in_vain)
        counts.append(nodes - round(lacking))
    return counts


class Spread(Struct, frozen=True):
    """How many nodes know after each round."""

    mode: Mode
    counts: list[int]


class GrowthPicture(Struct, frozen=True, tag="growth"):
    """The three modes with this many ``nodes``. No size takes more than ``rounds_max``."""

    nodes: int
    rounds_max: int
    spreads: list[Spread]


class GrowCluster(Problem, frozen=True):
    """Guess the rounds of a larger cluster, and then go through the sizes."""

    topic = "growth"
    stays_open = True

    def _size(self, done: Taps) -> int:
        return SIZES[0] if not done else SIZES[1] if len(done) == 1 else int(done[-1].target)

    def _rounds(self) -> dict[str, int]:
        sizes = zip(("small", "medium", "large"), SIZES, strict=True)
        return {name: len(expected_spread(size, "push_pull")) for name, size in sizes}

    def asks(self, done: Taps, is_solved: bool) -> Sentence:
        if is_solved:
            return self.say("solved")
        return self.say("asks.size" if done else "asks", **self._rounds())

    def picture(self, done: Taps, last: Feedback | None, is_check: bool) -> GrowthPicture:
        size = self._size(done)
        rounds_max = max(len(expected_spread(SIZES[-1], mode)) for mode in MODES)
        return GrowthPicture(size, rounds_max, [Spread(mode, expected_spread(size, mode)) for mode in MODES])

    def options(self, done: Taps) -> list[TapOption]:
        if done:
            return [TapOption(str(size), self.say("size", nodes=size), size == self._size(done)) for size in SIZES]
        rounds = self._rounds()
        return numbers((rounds["medium"], 5 * rounds["small"], rounds["small"] * SIZES[1] // SIZES[0]))

    def judge(self, done: Taps, tap: Tap, is_check: bool) -> Feedback:
        if done:
            return self.remark(f"about.{tap.target}", tap, **self._rounds())
        if tap == self.next_tap(done):
            return self.right(tap, "called_it", **self._rounds())
        return self.wrong("too_many")

    def is_solved(self, done: Taps, is_check: bool) -> bool:
        return Tap(str(SIZES[-1])) in done

    def next_tap(self, done: Taps) -> Tap:
        return Tap(str(SIZES[-1] if done else self._rounds()["medium"]))


def draw_rounds(draft: WorksheetDraft) -> list[Problem]:
    """Return a round with push and one with pull, and then the start or the end of a rumor."""
    rounds = [_draw_round(draft, mode) for mode in draft.shuffled(MODES[:2])]
    return [*rounds, AvoidStall(_draw_seed(draft), draft.choice(("start", "end")))]


def _draw_round(draft: WorksheetDraft, mode: Mode) -> RunRound:
    """Return a round in which push and pull each reach a node that the other doesn't."""
    seed = _draw_seed(draft)
    while True:
        knowing = tuple(sorted(draft.shuffled(NODES)[:3]))
        pushed, pulled = (run_round(seed, other, knowing).learned_from.keys() for other in MODES[:2])
        if pushed - pulled and pulled - pushed:
            return RunRound(seed, mode, knowing)


def _draw_seed(draft: WorksheetDraft) -> int:
    """Return a seed that gives arrows that are easy to follow, and leaves some node without a call."""
    while True:
        seed = draft.between(0, 2**32)
        calls = run_round(seed, "push", ()).calls
        called = list(calls.values())
        is_mutual = any(calls[peer] == node for node, peer in calls.items())
        if not is_mutual and max(map(called.count, NODES)) == 2:
            return seed
