"""What the tests of the guarantees card share."""

from typing import Any

import pytest

from webapp.guarantees.walkthrough import Walkthrough
from webapp.i18n.catalog import sentence


def seeds(short: int, long: int) -> list[Any]:
    return [*range(short), *(pytest.param(seed, marks=pytest.mark.release("card")) for seed in range(short, long))]


def sentences_of(run: Walkthrough) -> list[str]:
    return [
        " ".join(
            sentence(part.code, {"nodes": ", ".join(part.nodes), "reason": "…"} | part.facts) for part in step.sentences
        )
        for step in run.steps
    ]
