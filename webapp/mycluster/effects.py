"""What gets better and what gets worse from one cluster to another: on the card, in the failures, and in the costs."""

from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple, get_args

from msgspec import Struct

from engine.checks.guarantees import CardRow, card_rows
from engine.cluster import first_settings
from engine.model.sentence import Sentence
from engine.model.values import Level
from engine.protocols.levels import block_for, is_local
from webapp.mycluster.card import FAILS_NOW, SHORT_GRACE, SHORT_NAMES, claim_of, real_rows
from webapp.mycluster.cluster import MyCluster, copies_in
from webapp.mycluster.failures import Failure, FailureKind, Survival, cases_of
from webapp.mycluster.summary import listed, phrase

# Among the rows that don't hold, these reasons are worse or better than the others.
_REASON_GRADES = {FAILS_NOW: -1, "never": -1, SHORT_GRACE: -1, "other_datacenter": 1, "changes_datacenter": 1}


class Effect(Struct, frozen=True):
    """Something that a change makes better or worse.

    Attributes:
        row: The short name of a guarantee, a kind of failure, or "costs".
        labels: What it's about, unless its states say that.
        states: The old and the new one, or none if the labels say it all.
    """

    row: str
    labels: list[Sentence]
    states: list[Sentence] = []


class FailureCell(NamedTuple):
    """A place in the table of failures, for the clients in ``home``."""

    kind: FailureKind
    datacenter: str
    home: str
    operation: str


def grade(row: CardRow) -> tuple[int, int]:
    """Return how well a guarantee holds. More is better."""
    return ("no", "unproven", "yes").index(row.holds), _REASON_GRADES.get(row.reason, 0)


class Standing:
    """The card and the failures of a cluster that has only one possible layout."""

    def __init__(self, cluster: MyCluster) -> None:
        self.cluster = cluster
        self.settings = first_settings(cluster.scenario)
        cases_by_home = cases_of(cluster, self.settings)
        self.rows = {row.guarantee: row for row in real_rows(cluster, self.settings, cases_by_home)}
        self.homes = list(cases_by_home)
        self.cells: dict[FailureCell, str] = {}
        for home, cases in cases_by_home.items():
            # The cases leave out the present if all is well.
            for failure in (Failure("now", "", "yes", "yes"), *(case.common for case in cases)):
                self.cells[FailureCell(failure.kind, failure.datacenter, home, "reads")] = failure.reads
                self.cells[FailureCell(failure.kind, failure.datacenter, home, "writes")] = failure.writes

    @property
    def has_short_grace(self) -> bool:
        return any(row.reason == SHORT_GRACE for row in self.rows.values())

    @property
    def ignores_datacenters(self) -> bool:
        return not self.settings.datacenters and len(self.homes) > 1

    def local_copies(self, home: str) -> int:
        """Return the fewest copies that a key has in a data center."""
        if self.settings.datacenters:
            return copies_in(self.settings).get(home, 0)
        nodes_elsewhere = self.cluster.nodes_in("") - self.cluster.nodes_in(home)
        return max(0, self.settings.n - nodes_elsewhere)

    def rows_below(self, other: "Standing") -> list[CardRow]:
        return [row for name, row in self.rows.items() if grade(row) < grade(other.rows.get(name, row))]

    def cells_below(self, other: "Standing") -> list[FailureCell]:
        severity = get_args(Survival).index
        return [cell for cell, result in self.cells.items() if severity(result) > severity(other.cells[cell])]


def gains(before: Standing, after: Standing) -> list[Effect]:
    rows = [_claims(old, after.rows[old.guarantee]) for old in before.rows_below(after)]
    return [*rows, *_failure_effects(before.cells_below(after), before, after)]


def losses(before: Standing, after: Standing) -> list[Effect]:
    rows = [effect for name, new in after.rows.items() for effect in _row_losses(before.rows.get(name, new), new)]
    rows += _fewer_spares(before, after)
    return [*rows, *_failure_effects(after.cells_below(before), before, after), *_longer_waits(before, after)]


def _fewer_spares(before: Standing, after: Standing) -> Iterator[Effect]:
    """Yield the loss that the card hides with SimpleStrategy in several data centers, where it only counts to 1."""
    if before.ignores_datacenters and before.rows["availability"].holds == "yes":
        old, new = (card_rows(standing.settings)["availability"].count for standing in (before, after))
        if new < old:
            yield Effect("available", [phrase("margin.available", old=old, new=new)])


def _claims(old: CardRow, new: CardRow) -> Effect:
    return Effect(SHORT_NAMES[new.guarantee], [], [claim_of(old), claim_of(new)])


def _row_losses(old: CardRow, new: CardRow) -> Iterator[Effect]:
    """Yield how a row gets worse. Even with the same sign, it can have a smaller margin, or another exception."""
    name = SHORT_NAMES[new.guarantee]
    if grade(new) < grade(old) or (name == "available" and new.count < old.count):
        yield _claims(old, new)
    elif grade(new) == grade(old):
        if new.count < old.count:
            yield Effect(name, [claim_of(new), phrase(f"margin.{name}", old=old.count, new=new.count)])
        for caveat in new.caveats:
            if caveat not in old.caveats:
                yield Effect(name, [claim_of(new), Sentence(f"guarantees.caveat.{caveat}")])


def _failure_effects(cells: list[FailureCell], before: Standing, after: Standing) -> Iterator[Effect]:
    """Yield one effect for all operations and clients that a failure affects in the same way."""
    operations = defaultdict[tuple[str, ...], list[str]](list)
    for cell in cells:
        operations[cell.home, cell.kind, cell.datacenter, before.cells[cell], after.cells[cell]].append(cell.operation)
    homes = defaultdict[tuple[str, ...], list[str]](list)
    for (home, *difference), names in operations.items():
        homes["_and_".join(names), *difference].append(home)

    for (operation, kind, datacenter, old, new), names in homes.items():
        labels = [phrase(f"if_down.{kind}", name=datacenter), phrase(operation)]
        if len(names) < len(before.homes):
            labels.append(phrase("case.other_homes", names=listed(names)))
        yield Effect(kind, labels, [phrase(f"works.{old}"), phrase(f"works.{new}")])


def _longer_waits(before: Standing, after: Standing) -> Iterator[Effect]:
    for operation, field in (("reads", "read_level"), ("writes", "write_level")):
        old_waits, new_waits = (
            [_wait(standing, getattr(standing.settings, field), home) for home in before.homes]
            for standing in (before, after)
        )
        longer = [(old, new) for old, new in zip(old_waits, new_waits, strict=True) if new > old]
        if longer:
            # With SimpleStrategy, even ONE is far for some keys, but a higher level is for more of them.
            becomes_far = any(new.is_far and (before.ignores_datacenters or not old.is_far) for old, new in longer)
            yield Effect("costs", [phrase(f"price.{'far' if becomes_far else 'slow'}_{operation}")])


class _Wait(NamedTuple):
    is_far: bool
    replicas: int


def _wait(standing: Standing, level: Level, home: str) -> _Wait:
    """Return how many replicas a level waits for, and whether some have to be in another data center."""
    settings = standing.settings
    needs = block_for(level, settings.n, settings.datacenters, home)
    replicas = sum(needs.values())
    needs_others = replicas > standing.local_copies(home) or not needs.keys() <= {None, home}
    return _Wait(needs_others and not is_local(level), replicas)
