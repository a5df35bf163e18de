"""The pictures that links to lessons, challenges, and incidents show, and the essay's stills.

`make pictures` runs this module.
"""

from collections.abc import Sequence

from msgspec import structs

from engine.model.changes import Change, MessageState, operations_in
from engine.model.commands import Read, Write
from engine.model.units import Us
from tests.support.browser.stills import Still, drawing
from tools.essay.clips import Figure
from tools.essay.figures import figures
from webapp.challenges.catalog import BREAK, BUILD
from webapp.challenges.rules import BreakChallenge, BuildChallenge, attack, cluster_of
from webapp.course.incidents import RUNS, SEED
from webapp.lessons.lesson import SHIPPED, Lesson, Library, begins_us
from webapp.paths import STATIC
from webapp.runs.replay import stream
from webapp.runs.run import SPREAD
from webapp.runs.scenarios import log_of

PICTURES = STATIC / "pictures"
FOLDERS = ("lessons", "challenges", "incidents", "essay")


def previews() -> dict[str, Still]:
    """Return all previews by their path below ``PICTURES``."""
    return {
        **{f"lessons/{lesson.slug}.png": _lesson(lesson) for lesson in Library(SHIPPED)},
        **{f"challenges/{challenge.slug}.png": _challenge(challenge) for challenge in BREAK + BUILD},
        **{f"incidents/{name}.png": _outcome(list(stream(*log_of(run, SEED)))) for name, run in RUNS.items()},
        **{f"essay/{name}.png": _figure(figure) for name, figure in figures().items()},
    }


def saved() -> set[str]:
    return {f"{folder}/{file.name}" for folder in FOLDERS for file in (PICTURES / folder).glob("*")}


def _lesson(lesson: Lesson) -> Still:
    """Show the last requests before the first prediction. If it comes first, show the first write after it."""
    experiment, changes = lesson.experiment, lesson.run.changes
    place = next(place for place, step in enumerate(experiment.steps) if step.kind == "predict")
    ready_us, asked_us = begins_us(experiment, 0), begins_us(experiment, place)
    requests = {at_us: request for at_us, request in _requests(changes).items() if at_us > ready_us}
    before = [at_us for at_us in requests if at_us <= asked_us]
    writes = (at_us for at_us, request in requests.items() if request.value or request.type == "client_request")
    at_us = max(before) if before else min(writes)
    hides = {"quorums": experiment.hides_quorums, "threshold": experiment.hides_threshold(place)}
    return Still(changes, at_us, hides=hides, prepared_us=ready_us)


def _challenge(challenge: BreakChallenge | BuildChallenge) -> Still:
    """Show the last operation without any faults. A design has the most expensive settings, which never make par."""
    if isinstance(challenge, BreakChallenge):
        space = challenge.space
    else:
        design = {name: prices[-1][0] for name, prices in challenge.prices.items()}
        cluster = cluster_of({**challenge.fixed, **design})
        space = structs.replace(cluster, operations=(Write("A", "x", "apple"), Read("B", "x")))
    run = attack(space, ())
    return Still(run.changes, max(at_us for at_us in _requests(run.changes) if at_us <= run.ends_us))


def _figure(figure: Figure) -> Still:
    last = clip = figure.pictured()
    changes = clip.changes
    while clip := clip.parent:
        changes = clip.changes + changes
    return Still(changes, last.run.now_us, (1290, 645), "x", {"quorums": not figure.has_quorums}, last.operation)


def _outcome(changes: Sequence[Change]) -> Still:
    *_, last = operations_in(changes).values()
    return Still(changes, last.responded_us or changes[-1].at_us, key=last.key)


def _requests(changes: Sequence[Change]) -> dict[Us, MessageState]:
    """Return requests by a moment when they're in flight. Replies would show what the nodes answer."""
    sent = (
        change.fields
        for change in changes
        if isinstance(change.fields, MessageState) and change.fields.fate == "in_flight"
    )
    return {
        message.sent_us + int(SPREAD * (message.due_us - message.sent_us)): message
        for message in sent
        if message.role == "request"
    }


if __name__ == "__main__":
    stills = previews()
    for name in saved() - stills.keys():
        (PICTURES / name).unlink()
    with drawing() as draw:
        for name, still in stills.items():
            (PICTURES / name).parent.mkdir(parents=True, exist_ok=True)
            (PICTURES / name).write_bytes(draw(still))
