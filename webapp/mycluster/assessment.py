"""What a cluster guarantees, which failures it survives, and what its operations cost, from runs."""

import math
from collections import defaultdict

from msgspec import Struct, structs

from engine import Scenario, Simulation
from engine.checks.guarantees import CardRow
from engine.cluster import first_settings
from engine.model.changes import ClusterState, OperationState, operations_in
from engine.model.commands import OperationCommand, Read, Write
from engine.model.sentence import Sentence
from engine.model.units import MS, SECOND
from webapp.guarantees.remedies import Database, database_of
from webapp.i18n.catalog import ENGLISH, sentence
from webapp.mycluster.advice import Advisor, Procedure
from webapp.mycluster.card import FAILS_NOW, SHORT_NAMES, claim_of, real_rows, reason_of
from webapp.mycluster.cluster import MyCluster
from webapp.mycluster.effects import Effect
from webapp.mycluster.failures import Failure, FailureCases, cases_of
from webapp.mycluster.summary import listed, phrase, summary

SAMPLES_MAX = 1_000
# The most samples times replicas. That takes a browser a few seconds.
MESSAGES_MAX = 4_500


class Latency(Struct, frozen=True):
    """How long an operation takes for its client while all nodes are up: the median, and the 99th percentile."""

    p50_ms: float
    p99_ms: float


class Section(Struct, frozen=True):
    """A part of the report. The first row of its ``table`` has the headings."""

    lines: list[Sentence]
    table: list[list[Sentence]] = []

    def text(self, title: str) -> str:
        rows = [[_cell_text(cell) for cell in row] for row in self.table]
        widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
        table = ("  ".join(map(str.ljust, row, widths)).rstrip() for row in rows)
        return "\n  ".join([title, *table, *_texts(self.lines)])


def _texts(lines: list[Sentence]) -> list[str]:
    return [sentence(line.code, line.facts) for line in lines]


def _cell_text(cell: Sentence) -> str:
    is_example = cell.code.startswith("mycluster.case.")
    return ("  " if is_example else "") + sentence(cell.code, cell.facts)


class NamedRow(CardRow, frozen=True, kw_only=True):
    """A row of the guarantees card with a short ``name``, which the Python API promises to keep.

    Unless it holds, ``advice`` explains why. If one of the procedures helps, ``procedure`` is its number, from 1.
    """

    name: str
    advice: list[Sentence]
    procedure: int | None = None


class Assessment(Struct, frozen=True):
    """What can go wrong in a cluster. To read it, print it.

    Attributes:
        scenario: The cluster for a ``Simulation``, with at most 50 nodes. The client is in its first data center.
        settings: Its settings, including the defaults.
        promises: The rows of the guarantees card. Each has its ``guarantee`` and a short ``name`` for it, whether it
            ``holds``, the ``reason``, the names of its exceptions as ``caveats``, ``advice``, and the number of the
            ``procedure`` that helps, from 1.
        failures: Whether ``reads`` and ``writes`` work (yes, failover, maybe, no, or depends) if one ``kind`` of thing
            is down: a node, a zone, or a ``datacenter``. With maybe, a read can be OK and find nothing. With depends,
            the input leaves it open. If the cluster already lacks nodes, the first kind is "now".
        reads: How long a read takes, as ``p50_ms`` and ``p99_ms``. It's None if one of them wasn't OK.
        writes: The same for a write.
        report: What the page and the terminal say: ``summary``, ``failures``, ``costs``, and ``simplified``.
        database: The one that the advice is for: cassandra, scylladb, riak, dynamo, or None.
        datacenters: The names of those in which the client can be. It's in the first one.
        procedures: Changes that help, for Cassandra. Each says what gets ``better`` and ``worse``, what must hold
            ``first``, its ``steps`` with their ``commands``, and what's unsafe ``meanwhile``.
    """

    scenario: Scenario
    settings: ClusterState
    promises: list[NamedRow]
    failures: list[Failure]
    reads: Latency | None
    writes: Latency | None
    report: dict[str, Section]
    database: Database | None = None
    datacenters: list[str] = []
    procedures: list[Procedure] = []

    def __repr__(self) -> str:
        n, w, r = self.settings.quorums
        return f"<Assessment of {self.scenario.title}: n={n}, w={w}, r={r}. To read it, print it.>"

    def __str__(self) -> str:
        parts = [self.report["summary"].text(self.scenario.title), _card_text(self.promises)]
        if advice_lines := [_advice_text(row) for row in self.promises if row.advice]:
            parts.append("\n  ".join([sentence("mycluster.advice"), *advice_lines]))
        parts += [_procedure_text(number, procedure) for number, procedure in enumerate(self.procedures, 1)]
        if self.procedures:
            parts.append(sentence("mycluster.procedure.how"))
        for name, section in self.report.items():
            if name != "summary":
                parts.append(section.text(sentence(f"mycluster.{name}")))
        return "\n\n".join(parts)


def _card_text(rows: list[NamedRow]) -> str:
    """Return the guarantees as a table, with their exceptions below it."""
    table = []
    caveats = []
    for row in rows:
        table.append([phrase(f"holds.{row.holds}"), claim_of(row), reason_of(row)])
        for name in row.caveats:
            title = sentence(f"guarantees.yes.{row.guarantee}")
            caveat = sentence(f"guarantees.caveat.{name}")
            caveats.append(f"{title}. {caveat}")
    return "\n  ".join([Section([], table).text(sentence("guarantees.heading")), *caveats])


def _advice_text(row: NamedRow) -> str:
    claim, *lines = _texts([claim_of(row), *row.advice])
    return " ".join([f"{claim}.", *lines])


def _procedure_text(number: int, procedure: Procedure) -> str:
    steps = []
    for place, step in enumerate(procedure.steps, 1):
        steps.append(f"{place}. {sentence(step.text.code, step.text.facts)}")
        steps += [f"     {command}" for command in step.commands]
    parts = {
        "better": [*map(_effect_text, procedure.better)],
        "worse": [*map(_effect_text, procedure.worse)],
        "first": _texts(procedure.first),
        "meanwhile": _texts(procedure.meanwhile),
        "steps": steps,
    }
    title = sentence("mycluster.procedure", {"number": number, "title": " · ".join(_texts(procedure.title))})
    blocks = ["\n    ".join([sentence(f"mycluster.procedure.{name}"), *part]) for name, part in parts.items() if part]
    return "\n  ".join([title, *blocks])


def _effect_text(effect: Effect) -> str:
    labels = " · ".join(_texts(effect.labels))
    states = " → ".join(_texts(effect.states))
    return ": ".join(filter(None, (labels, states)))


def assess(cluster: MyCluster) -> Assessment:
    """Return what a cluster guarantees, survives, and costs. Raises Refused if its settings conflict."""
    scenario = cluster.scenario
    settings = first_settings(scenario)
    samples = min(SAMPLES_MAX, MESSAGES_MAX // settings.n)
    simulation = Simulation(scenario, 1)
    writes = _latency(simulation, [Write("A", f"k{number}", "apple") for number in range(samples)])
    reads = _latency(simulation, [Read("A", f"k{number}") for number in range(samples)])
    if cluster.refuses_writes(settings):
        writes = None

    cases_by_home = cases_of(cluster, settings)
    homes = list(cases_by_home)
    client_location = [phrase("from", name=cluster.home)] if len(homes) > 1 else []
    costs = [
        [phrase("operation"), phrase("p50"), phrase("p99")],
        [phrase("reads"), *_latency_cells(reads)],
        [phrase("writes"), *_latency_cells(writes)],
    ]
    failures = [failure for failure, _ in cases_by_home[cluster.home]]
    failure_rows = _failure_rows(cluster.home, cases_by_home)
    failure_notes = [*client_location, *_failure_notes(cluster, failure_rows)]
    card = real_rows(cluster, settings, cases_by_home)
    fails_now = any(row.reason == FAILS_NOW for row in card)
    report = {
        "summary": Section(summary(cluster, settings, fails_now=fails_now)),
        "failures": Section(failure_notes, _failure_table(failure_rows)),
        "costs": Section([*client_location, phrase("costs_how", count=samples, latency=settings.latency)], costs),
        "simplified": Section(_simplified(cluster.preset)),
    }
    database = database_of(cluster.preset, settings)
    advisor = Advisor(cluster, settings)
    rows = []
    for row in card:
        advice, number = advisor.advise(row)
        rows.append(NamedRow(**structs.asdict(row), name=SHORT_NAMES[row.guarantee], advice=advice, procedure=number))
    return Assessment(scenario, settings, rows, failures, reads, writes, report, database, homes, advisor.procedures)


def _simplified(preset: str) -> list[Sentence]:
    # We simulate ScyllaDB as Cassandra.
    presets = (preset, "cassandra") if preset == "scylladb" else (preset,)
    return [Sentence(code) for name in presets for code in ENGLISH.words if code.startswith(f"mycluster.{name}.")]


def _failure_rows(home: str, cases_by_home: dict[str, list[FailureCases]]) -> list[tuple[Sentence, Failure]]:
    """Return a labeled row for each failure. Below it are examples if it depends, and results for other clients."""
    rows = []
    for failure, examples in cases_by_home[home]:
        rows.append((phrase(f"down.{failure.kind}", name=failure.datacenter), failure))
        for variants in (examples, _other_homes(failure, cases_by_home)):
            rows += [(label, variant) for variant, label in variants.items()]
    return rows


def _failure_table(rows: list[tuple[Sentence, Failure]]) -> list[list[Sentence]]:
    cells = [[label, phrase(f"works.{failure.reads}"), phrase(f"works.{failure.writes}")] for label, failure in rows]
    return [[phrase("down"), phrase("reads"), phrase("writes")], *cells]


def _failure_notes(cluster: MyCluster, rows: list[tuple[Sentence, Failure]]) -> list[Sentence]:
    """Explain the table of failures, and each special result that it has."""
    results = {result for _, failure in rows for result in (failure.reads, failure.writes)}
    notes = [phrase(f"depends_on.{cluster.unknown}")] if "depends" in results else []
    notes.append(phrase("failures_how"))
    notes += [phrase(f"{result}_how") for result in ("no", "failover", "maybe") if result in results]
    if cluster.scenario.settings.write_level == "ANY" and any(failure.writes != "no" for _, failure in rows):
        notes.append(phrase("any_how"))
    return notes


def _other_homes(own: Failure, cases_by_home: dict[str, list[FailureCases]]) -> dict[Failure, Sentence]:
    """Return the other results that the same failure has for clients elsewhere, each with a label that names them."""
    if own.kind == "datacenter":
        # Its own clients always lose their coordinators.
        return {}
    homes_by_result = defaultdict[Failure, list[str]](list)
    for home, cases in cases_by_home.items():
        for failure, _ in cases:
            if failure.kind == own.kind and failure != own:
                homes_by_result[failure].append(home)
    return {failure: phrase("case.other_homes", names=listed(homes)) for failure, homes in homes_by_result.items()}


def _latency_cells(latency: Latency | None) -> list[Sentence]:
    if latency is None:
        return [phrase("works.no"), phrase("works.no")]
    return [phrase("ms", ms=f"{latency.p50_ms:.1f}"), phrase("ms", ms=f"{latency.p99_ms:.1f}")]


def _latency(simulation: Simulation, commands: list[OperationCommand]) -> Latency | None:
    """Run the operations one after another, and return their percentiles, or None if any of them isn't OK."""
    times_us = []
    for command in commands:
        operation = _run(simulation, command)
        if operation.outcome != "ok" or operation.responded_us is None:
            return None
        times_us.append(operation.responded_us - operation.invoked_us)
    times_us.sort()
    return Latency(*(times_us[math.ceil(share * len(times_us)) - 1] / MS for share in (0.5, 0.99)))


def _run(simulation: Simulation, command: OperationCommand) -> OperationState:
    """Run an operation until it has an outcome, and its last messages have had time to arrive."""
    simulation.apply(command)
    while True:
        simulation.run_until(simulation.now_us + SECOND // 2)
        for operation in operations_in(simulation.take_changes()).values():
            if operation.outcome != "pending":
                return operation
