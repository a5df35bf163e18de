"""What a row of the guarantees card says about a cluster, and where to look for a run that breaks it."""

from collections.abc import Iterator
from functools import cached_property
from itertools import count
from typing import Any

from msgspec import Struct, structs

from engine.checks import Verdict
from engine.checks.guarantees import card_rows, promised_by, winner
from engine.checks.judge import verdict_of
from engine.cluster import first_settings, protocol_of
from engine.counterexamples.attempts import KnownViolation, PlanPlayer, recipients_in
from engine.counterexamples.fault_plan import PlannedRun, PlayedRun, Replay, faults_in, plan_of
from engine.counterexamples.space import FAULT_KINDS, Program, SearchSpace
from engine.counterexamples.trial import Counterexample
from engine.model.changes import ClusterState, Fact
from engine.model.commands import Configure, Read
from engine.model.datacenters import datacenter_of
from engine.model.guarantees import Guarantee
from engine.model.outcomes import Refused
from engine.model.plans import NEW, READ, Plan, PlanStep
from engine.model.scenario import Scenario
from engine.model.settings import SETTINGS
from engine.model.units import MS

# The code of a known violation's verdict.
KNOWN = "known_violation"
# How long to look for a simpler run than a known violation. Someone waits for it, maybe with Python in a browser.
IMPROVING_EFFORT_MAX = 8_000

# A run takes its steps one after another, which a timeout that was chosen for watching may not allow.
TIMEOUT_MIN_US = 200 * MS
TIMEOUT_MIN_FAR_HOPS = 20
# Data centers are either near or far. At a middle distance, a write would arrive just after a read has missed it, and
# the picture wouldn't show why.
NEAR_US = 3 * MS
FAR_MIN_US = 20 * MS
FAR_MAX_US = 100 * MS

_PROGRAMS: dict[Guarantee, Program] = {"fresh_reads": (NEW, READ), "monotonic_reads": (NEW, READ, READ)}


def breach(name: Guarantee, run: PlayedRun) -> dict[str, Fact] | None:
    """Return the facts of how a run breaks a row of the card, such as ``client`` and ``value``, or None."""
    if name == "availability":
        # If there are several operations, the first one shows that the cluster had worked.
        *earlier, last = run.operations.values()
        has_worked = not earlier or earlier[0].outcome == "ok"
        return {"client": last.client} if last.outcome != "ok" and has_worked else None
    for guarantee in promised_by(name, first_settings(run.scenario)):
        verdict = verdict_of(guarantee, run.changes, run.simulation)
        if verdict.word == "violated":
            return verdict.facts | {"client": run.operations[verdict.witness[0]].client}
    return None


class Claim(Struct, frozen=True):
    """A guarantee of a cluster with these settings. If the card says that it holds, name one of its caveats."""

    guarantee: Guarantee
    settings: ClusterState
    caveat: str | None = None

    @property
    def space(self) -> SearchSpace | None:
        """The runs to search, or None if the guarantee has no check, or if only a known run can show the caveat."""
        if self.caveat or self.guarantee == "availability":
            return None
        operations = _PROGRAMS.get(self.guarantee, ())
        space = structs.replace(_with_even_latency(self.settings), guarantee=self.guarantee, operations=operations)
        row = card_rows(self.settings).get(self.guarantee)
        # That's the only row that counts on a lost disk.
        has_one_copy = row is not None and (row.holds, row.reason) == ("no", "one_copy")
        return structs.replace(space, faults=FAULT_KINDS) if has_one_copy else space

    @property
    def cluster(self) -> Scenario:
        """The cluster in which known violations run."""
        if self.guarantee != "availability":
            return _with_even_latency(self.settings).scenario((NEW, READ))
        # The levels need the same replicas for any value.
        settings = structs.replace(_with_clients_everywhere(self.settings), datatype="register")
        local_reads = [Read(datacenter.clients[0], "x") for datacenter in settings.datacenters if datacenter.clients]
        return _with_even_latency(settings).scenario((NEW, READ, *local_reads))

    def known_violation(self) -> KnownViolation | None:
        """Return a run from the protocol's plans. It lists no ``faults``. Raises Refused if there's no such caveat."""
        name = self.guarantee
        caveat = self.caveat
        row = winner(self.settings) if name == "one_winner" else card_rows(self.settings).get(name)
        if caveat and not (row and caveat in row.caveats):
            raise Refused("invalid", "caveat", reason="Expected one of this guarantee's caveats with these settings")
        if row is None:
            return None
        # The search finds a race, or a wrong merge, with its first runs.
        is_left_to_search = row.holds != "no" or name in ("one_winner", "changes_count_once")
        if is_left_to_search and not caveat:
            return None

        run = CardPlayer(self.cluster, name).best_run(name, row.reason, caveat)
        if run is None:
            return None
        seed = run.simulation.seed
        facts = breach(name, Replay(run.scenario, seed))
        if facts is None:
            return None
        verdict = Verdict("violated", KNOWN, facts | {"reason": row.reason})
        counterexample = Counterexample(run.scenario, seed, (), verdict)
        # The plan was written to be watched, so it beats a run of the search with as many faults.
        return KnownViolation(counterexample, run.fault_count, run.fault_count - 1, IMPROVING_EFFORT_MAX)


class CardRun(PlannedRun):
    """The run of a plan as it's written."""

    def __init__(self, name: Guarantee, cluster: Scenario, seed: int, plan: Plan) -> None:
        super().__init__(cluster, seed, plan)
        self._name = name
        self.effort = len(self.changes)

    @cached_property
    def plan(self) -> Plan:
        """The steps that had an effect."""
        return plan_of(self.scenario, self.simulation.seed)

    @property
    def planned(self) -> list[PlanStep]:
        return faults_in(self.plan)

    @property
    def fault_count(self) -> int:
        return len(self.planned)

    @property
    def is_violation(self) -> bool:
        return breach(self._name, self) is not None

    def without(self, fault: object) -> CardRun:
        shorter_plan = [step for step in self.plan if step != fault]
        return CardRun(self._name, self.scenario, self.simulation.seed, shorter_plan)


class CardPlayer(PlanPlayer[CardRun]):
    """Plays plans as they're written. The card can choose the seed, so each attempt has its own."""

    def __init__(self, cluster: Scenario, name: Guarantee) -> None:
        super().__init__(cluster)
        self._name = name

    def replicas(self, number: int) -> tuple[str, ...]:
        return self._rehearse(number, []).simulation.replicas_of("x")

    def recipients(self, number: int, plan: Plan, kind: str, operation: str) -> list[str]:
        return recipients_in(self._rehearse(number, plan).changes, kind, operation)

    def play(self, number: int, plan: Plan) -> Iterator[CardRun]:
        yield CardRun(self._name, self.cluster, number, plan)

    def _rehearse(self, seed: int, plan: Plan) -> PlannedRun:
        run = PlannedRun(self.cluster, seed, plan)
        self.effort += len(run.changes)
        return run


def _with_even_latency(settings: ClusterState) -> SearchSpace:
    """Return a cluster with even latency. Any latency allows the same orders, and that's the easiest to follow."""
    if settings.datacenters and "read_level" not in protocol_of(settings).settings:
        far_us = 0  # Without levels, a far replica counts like any other.
    elif settings.far_us >= FAR_MIN_US:
        far_us = min(settings.far_us, FAR_MAX_US)
    else:
        far_us = min(settings.far_us, NEAR_US)

    timeout_us = max(settings.timeout_us, TIMEOUT_MIN_US)
    if len(settings.datacenters) > 1:
        timeout_us = max(timeout_us, TIMEOUT_MIN_FAR_HOPS * far_us)

    fields: dict[str, Any] = {field: getattr(settings, field) for field in SETTINGS}
    fields.update(own=settings.own or None, latency="EVEN", timeout_us=timeout_us, far_us=far_us, distance_us=0)
    return SearchSpace(nodes=settings.nodes, settings=Configure(**fields))


def _with_clients_everywhere(settings: ClusterState) -> ClusterState:
    """Give each data center with copies a client. What stops a cluster may only stop the clients of one of them."""
    names = (f"C{number}" for number in count(1))
    free_names = (name for name in names if not datacenter_of(settings.datacenters, name))
    datacenters = []
    for datacenter in settings.datacenters:
        if datacenter.n and not datacenter.clients:
            datacenters.append(structs.replace(datacenter, clients=(next(free_names),)))
        else:
            datacenters.append(datacenter)
    return structs.replace(settings, datacenters=tuple(datacenters))
