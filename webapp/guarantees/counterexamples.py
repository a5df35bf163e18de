"""The card's "Show me": a run that breaks a guarantee, and the same faults again with the cheapest fix."""

from msgspec import Struct, structs

from engine import Scenario
from engine.checks.guarantees import Fix, card_rows, fixes
from engine.counterexamples import Claim
from engine.counterexamples.claim import KNOWN, breach
from engine.counterexamples.fault_plan import PlannedRun, faults_in, plan_of
from engine.model.operations import writes
from engine.model.sentence import Sentence
from webapp.guarantees.remedies import Database, fixes_in, in_own_words, remedies
from webapp.guarantees.searching import SearchProgress, search_in_time
from webapp.guarantees.walkthrough import Walkthrough, WalkthroughStep, walkthrough
from webapp.server.jobs import Emit

# Each fix takes a run to try, and the cheapest come first.
FIXES_TRIED = 40
# In a large cluster, a known violation has faults for most nodes. The limits of runs and time still hold.
SHOWN_FAULTS_MAX = 1_000


class ShownFix(Fix, frozen=True):
    """A fix, and the ``run`` with the same faults. ``step`` is the first one that it changes, from 0.

    In a real database, ``spelled`` has the fix in its own words.
    """

    run: Walkthrough
    step: int
    spelled: str


class Demonstration(Struct, frozen=True):
    """The ``broken`` run, or null if none of the ``runs`` that were tried is. ``fix`` is null if no setting helps.

    In a real database, ``remedies`` say where settings end. ``has_fewest_faults`` is null if there are no faults,
    or if the search has no check for what the run shows.
    """

    runs: int
    broken: Walkthrough | None = None
    fix: ShownFix | None = None
    remedies: list[Sentence] = []
    has_fewest_faults: bool | None = None


def break_guarantee(claim: Claim, emit: Emit[SearchProgress], database: Database | None = None) -> Demonstration:
    """Return a run that breaks a row of the card, or that shows its caveat. In a ``database``, only offer its fixes.

    Raises:
        Refused: The row has no such caveat ("invalid"), or the run is "too_long".
    """
    result = search_in_time(claim, emit, SHOWN_FAULTS_MAX)
    counterexample = result.counterexample
    if counterexample is None:
        return Demonstration(result.runs)
    scenario = counterexample.scenario
    seed = counterexample.seed
    other_remedies = remedies(database, claim.guarantee, claim.settings) if database else []
    if claim.caveat:
        conclusion = Sentence(f"walkthrough.because.{claim.caveat}", {"guarantee": claim.guarantee})
        shown = walkthrough(scenario, seed, conclusion)
        # The remedies don't help with other exceptions, such as a TTL.
        return Demonstration(result.runs, shown, remedies=other_remedies if claim.caveat == "wrong_clock" else [])

    verdict = counterexample.verdict
    code = f"guarantees.broken.{claim.guarantee}" if verdict.code == KNOWN else f"check.{verdict.code}"
    broken = walkthrough(scenario, seed, Sentence(code, verdict.facts))
    shown_fix = None
    if cheapest := _cheapest_fix(claim, database, scenario, seed):
        fix, fixed = cheapest
        spelled = in_own_words(database, fix, claim.settings) if database else ""
        shown_fix = ShownFix(fix.settings, fix.price, fixed, _first_difference(broken, fixed), spelled)
        if database:
            other_remedies.append(Sentence("guarantees.remedy.simulated"))
    has_faults = bool(counterexample.faults or faults_in(plan_of(scenario, seed)))
    has_fewest_faults = counterexample.has_fewest_faults if has_faults and claim.space else None
    return Demonstration(result.runs, broken, shown_fix, other_remedies, has_fewest_faults)


def _first_difference(broken: Walkthrough, fixed: Walkthrough) -> int:
    """Return the first step in which the fix changes what happens, and not just which nodes take part."""

    def what_happens(step: WalkthroughStep) -> list[tuple[str, object]]:
        return [(sentence.code, sentence.facts.get("value")) for sentence in step.sentences]

    pairs = enumerate(zip(broken.steps, fixed.steps, strict=False))
    return next(place for place, (before, after) in pairs if what_happens(before) != what_happens(after))


def _cheapest_fix(
    claim: Claim, database: Database | None, broken: Scenario, seed: int
) -> tuple[Fix, Walkthrough] | None:
    """Return the cheapest fix whose run shows that it helps, if possible without reviving a failed write."""
    guarantee = claim.guarantee
    settings = claim.settings
    candidates = fixes_in(database, guarantee, settings) if database else fixes(guarantee, settings)
    plan = plan_of(broken, seed)
    best = None
    for fix in candidates[:FIXES_TRIED]:
        cluster = structs.replace(broken, settings=structs.replace(broken.settings, **fix.settings))
        run = PlannedRun(cluster, seed, plan)
        if _revives_a_failed_write(run):
            # Only use this one if no later fix is clearer.
            best = best or (fix, run, "revived")
        elif breach(guarantee, run) is None:
            has_failed = any(operation.outcome in ("fail", "unknown") for operation in run.operations.values())
            best = fix, run, "by_failing" if has_failed else guarantee
            break
    if best is None:
        return None
    fix, run, how_it_helps = best
    row = card_rows(settings).get(guarantee)
    facts = {"reason": row.reason} if row else {}
    conclusion = Sentence(f"guarantees.fixed.{how_it_helps}", {**facts})
    return fix, walkthrough(run.scenario, seed, conclusion)


def _revives_a_failed_write(run: PlannedRun) -> bool:
    """Return True if the first write fails, but wins in the end. That's allowed, but looks just like the problem."""
    first, *later = run.operations.values()
    was_replaced = any(writes(operation.type) and operation.outcome == "ok" for operation in later)
    return first.outcome != "ok" and was_replaced and later[-1].write == first.write
