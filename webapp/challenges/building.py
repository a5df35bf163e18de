"""Build it: the learner picks the settings, and the search attacks them."""

from collections.abc import Mapping
from itertools import combinations
from typing import Any, TypeAlias

from msgspec import Struct, structs

from engine.checks.guarantees import Guarantee, missing, rules_for
from engine.cluster.configuration import first_settings
from engine.commands import Configure, Read, Write
from engine.counterexamples import InjectedFault, SearchSpace, find
from engine.counterexamples.space import FaultKind, Program
from engine.operations import OperationKind, writes
from engine.outcomes import Refused
from webapp.challenges.playthrough import Playthrough, halfway, old_value, violation
from webapp.rooms.walkthrough import Sentence, Walkthrough, walkthrough

SettingValue: TypeAlias = bool | int | str
Design: TypeAlias = Mapping[str, SettingValue]
"""Values of settings by name. ``nodes`` counts as a setting."""

_WRITE, _READ = Write("A", "x", "apple"), Read("B", "x")


class Availability(Struct, frozen=True, tag_field="kind", tag="availability"):
    """Reads or writes succeed while any ``crashes`` nodes are down."""

    operation: OperationKind
    crashes: int

    def refute(self, cluster: SearchSpace) -> Walkthrough | None:
        """Return a run in which the operation fails, with the fewest crashes."""
        space = structs.replace(cluster, operations=(_WRITE,) if writes(self.operation) else (_WRITE, _READ))
        turn = len(space.operations) - 1
        crashes = [InjectedFault("crash", f"n{place + 1}", turn) for place in range(space.nodes)]
        for count in range(self.crashes + 1):
            for faults in combinations(crashes, count):
                run = Playthrough(space, faults)
                if list(run.operations.values())[turn].outcome != "ok":
                    nodes = tuple(fault.target for fault in faults)
                    return run.walkthrough(Sentence(f"challenges.unavailable.{self.operation}", nodes=nodes))
        return None


class Safety(Struct, frozen=True, tag_field="kind", tag="safety"):
    """A guarantee holds with up to ``faults_max`` of these faults. Its text is ``challenges.requirement.<name>``."""

    name: str
    guarantee: Guarantee
    faults: tuple[FaultKind, ...]
    operations: Program = ()
    faults_max: int = 4

    def is_proven(self, cluster: SearchSpace) -> bool:
        """Return True if the table of guarantees covers it, so that a search would find nothing."""
        settings = first_settings(cluster.scenario((_WRITE,)))
        rule = rules_for(settings)[self.guarantee]
        return not missing(rule, settings) and ("wipe" not in self.faults or "lost_disks" in rule.faults)

    def refute(self, cluster: SearchSpace) -> Walkthrough | None:
        """Return a run that violates the guarantee, with the fewest faults."""
        space = structs.replace(
            cluster,
            guarantee=self.guarantee,
            faults=self.faults,
            operations=self.operations,
            old_value=old_value(self.operations),
        )
        if self.is_proven(cluster) or (found := find(space, self.faults_max).counterexample) is None:
            return None
        return walkthrough(halfway(found.scenario), found.seed, violation(found.verdict))


class BuildChallenge(Struct, frozen=True, tag_field="kind", tag="build"):
    """Meet all requirements at the lowest price. ``best`` does, and its price is the par.

    ``fixed`` has the settings that the learner can't change. For each of the others, ``prices`` has pairs of a value
    and its price in coins.
    """

    slug: str
    fixed: Design
    prices: Mapping[str, tuple[tuple[SettingValue, int], ...]]
    requirements: tuple[Availability | Safety, ...]
    best: Design

    def price(self, design: Design) -> int:
        """Return the price in coins. Raises Refused unless the design has one offered value for each setting."""
        if design.keys() != self.prices.keys():
            raise Refused("invalid", "design", reason=f"Expected {', '.join(self.prices)}")
        for name, value in design.items():
            if not any(value == offered and type(value) is type(offered) for offered, _ in self.prices[name]):
                raise Refused("invalid", f"design.{name}", reason="Expected a value that this challenge offers")
        return sum(dict(self.prices[name])[value] for name, value in design.items())

    def cluster(self, design: Design) -> SearchSpace:
        settings: dict[str, Any] = {"versions": "counter", **self.fixed, **design}
        return SearchSpace(nodes=settings.pop("nodes"), settings=Configure(**settings), faults=())


class Assessment(Struct, frozen=True):
    """How a design did. ``score`` is its price, and it ``met`` this many requirements before one failed.

    The ``walkthrough`` shows that failure, or the cluster at work.
    """

    won: bool
    score: int
    feedback: Sentence
    walkthrough: Walkthrough
    met: int


def assess(challenge: BuildChallenge, design: Design) -> Assessment:
    """Test a design against each requirement in order. Raises Refused if it isn't offered, or its settings conflict."""
    price, cluster = challenge.price(design), challenge.cluster(design)
    for met, requirement in enumerate(challenge.requirements):
        if failure := requirement.refute(cluster):
            return Assessment(False, price, failure.steps[-1].sentences[0], failure, met)
    # Show it with the crashes that it was built for.
    down = {one.operation: one.crashes for one in challenge.requirements if isinstance(one, Availability)}
    space = structs.replace(cluster, operations=(_WRITE, _READ))
    faults = [InjectedFault("crash", f"n{place + 1}", 0) for place in range(down.get("write", 0))]
    faults += [InjectedFault("crash", f"n{space.nodes - place}", 1) for place in range(down.get("read", 0))]
    holds = Sentence("challenges.holds")
    return Assessment(
        True, price, holds, Playthrough(space, tuple(faults)).walkthrough(holds), len(challenge.requirements)
    )
