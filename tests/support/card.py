"""What the tests of the guarantees card share."""

from webapp.guarantees.walkthrough import Walkthrough
from webapp.i18n.catalog import sentence


def sentences_of(run: Walkthrough) -> list[str]:
    return [
        " ".join(
            sentence(part.code, {"nodes": ", ".join(part.nodes), "reason": "…"} | part.facts) for part in step.sentences
        )
        for step in run.steps
    ]
