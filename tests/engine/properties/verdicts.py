"""Compare every check with the second judge, on small random runs with every command and protocol.

A check may only answer "unknown" for one of the reasons in ``UNDECIDABLE``. Those answers are counted separately.
``one_judge`` does the same for lost writes, deletes, and the other rows of the card.
"""

import random
from collections import Counter
from collections.abc import Iterator

from engine import checks
from engine.checks import Verdict
from engine.checks.formats import read_histories
from engine.checks.formats.jepsen import write_edn
from engine.checks.linearizability.monitor import LiveVerdict
from engine.checks.sessions import LiveSessions
from engine.checks.stale_reads import LiveStaleReads
from engine.cluster import has_siblings
from engine.model.commands import Repair
from engine.model.guarantees import LOST_DISKS, Rule
from engine.model.units import MS
from tests.judge import disks, sessions
from tests.judge.linearizability import is_linearizable
from tests.judge.observations import observe
from tests.support.observed_run import ObservedRun
from tests.support.protocols import chain_replication
from tests.support.random_runs import Run

STRATEGIES = ("client", "coordinator", "cassandra", "leader", "chain")
UNDECIDABLE = ("siblings", "within_bounds", "maybe_purged")


def small_run(seed: int) -> Run:
    """Return a run of a cluster that needn't guarantee anything. Some end while operations are in progress."""
    rng = random.Random(f"small {seed}")
    (strategy,) = rng.choices(STRATEGIES, weights=(4, 4, 6, 2, 1))
    fixed = {"strategy": strategy, "session": rng.choice(("none", "none", "none", "sticky", "version"))}
    if strategy in STRATEGIES[:3] and rng.random() < 0.15:
        fixed |= {
            "datatype": rng.choice(("counter", "set")),
            "merge": rng.choice(("crdt", "timestamps", "siblings", "lww")),
        }
    elif strategy == "cassandra" and rng.random() < 0.5:
        fixed["versions"] = "clock"
    rule = Rule("convergence", (strategy.replace("chain", "leader"),), (), (*LOST_DISKS, "promotions", "broken_rules"))
    with chain_replication():
        run = Run(rule, seed, fixed=fixed, steps_max=14, values=rng.choice(("", "ab", "abc")))
        if rng.random() < 0.5:
            run.end_faults()
            run.do(Repair(), 20 * MS)
    return run


def comparisons(run: ObservedRun) -> Iterator[tuple[str, Verdict, bool]]:
    """Yield the name of each check, its verdict, and whether the second judge finds that its condition holds."""
    keys, history, snapshot = observe(run.changes), checks.from_changes(run.changes), run.sim.snapshot()
    replicas, has_vectors = run.sim.replicas_of, has_siblings(run.settings)
    monitor = LiveVerdict()
    watched = monitor.watch(LiveSessions().watch(LiveStaleReads().watch(run.changes)))
    live = {(change.kind, change.id): change.fields for change in watched}

    holds = all(is_linearizable(key.calls, run.settings.datatype) for key in keys.values())
    yield "linearizability", checks.linearizable(history), holds
    yield "linearizability, live", monitor.verdict, holds
    for name, text in (("JSON", checks.to_json("", history).decode()), ("EDN", "\n".join(write_edn(history)))):
        for _, saved in read_histories([text], name) if history else ():
            yield f"linearizability, as {name}", checks.linearizable(saved.operations), holds
    holds = all(disks.have_converged(key, replicas(name)) for name, key in keys.items())
    yield "convergence", checks.converged(snapshot, replicas), holds
    if run.settings.datatype != "register":
        return
    for key in keys.values():
        for read in (call for call in key.calls if not call.writes and not call.versions[1:]):
            if (is_stale := sessions.is_stale(read, key.calls)) is not None:
                yield "stale reads, live", _marked(("stale_read", read.name) in live), not is_stale
    if has_vectors:
        return
    for name, verdict in checks.sessions(history).items():
        holds = all(getattr(sessions, name)(key.calls) for key in keys.values())
        yield name, verdict, holds
        if name in ("read_your_writes", "monotonic_reads") and verdict.word != "unknown":
            yield (
                f"{name}, live",
                _marked(any(live.get(("session", f"{client}/{name}")) for client in run.clients)),
                holds,
            )


def _marked(is_marked: bool) -> Verdict:
    return Verdict("violated" if is_marked else "ok", "")


def compare(seed: int) -> tuple[Counter[tuple[str, str]], list[str]]:
    """Return how often a run has each verdict, command, and protocol, and a line for each disagreement."""
    run = small_run(seed)
    counts = Counter(
        [("protocol", run.settings.strategy), *(("command", type(command).__name__) for _, command in run.log)]
    )
    wrong = []
    with chain_replication():
        for name, verdict, holds in comparisons(run):
            counts[name, verdict.word] += 1
            if verdict.word != (right := "ok" if holds else "violated") and verdict.code not in UNDECIDABLE:
                wrong.append(f"{name}: {verdict.word} {verdict.code}, but the second judge says {right}")
    return counts, wrong
