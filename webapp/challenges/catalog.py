"""The built-in challenges, made from their definitions in webapp/content/challenges.py."""

from typing import Any

from msgspec import structs

from webapp.challenges.rules import Availability, BreakChallenge, BuildChallenge, Safety, cluster_of, with_operations
from webapp.content.challenges import BREAK_IT, BUILD_IT


def _break_challenge(slug: str, definition: dict[str, Any]) -> BreakChallenge:
    """Return a challenge that offers the kinds of faults in its best solution."""
    best = definition["best"]
    fault_kinds = tuple(dict.fromkeys(fault.kind for fault in best))
    cluster = cluster_of(definition["settings"])
    space = structs.replace(cluster, guarantee=definition["guarantee"], faults=fault_kinds)
    return BreakChallenge(slug, with_operations(space, definition["operations"]), best)


def _build_challenge(slug: str, definition: dict[str, Any]) -> BuildChallenge:
    availability = [Availability(operation, crashes) for operation, crashes in definition["crashes"].items()]
    return BuildChallenge(
        slug,
        fixed=definition["fixed"],
        prices={setting: tuple(offers.items()) for setting, offers in definition["prices"].items()},
        requirements=(*availability, Safety(**definition["safety"])),
        best=definition["best"],
    )


BREAK = tuple(_break_challenge(slug, definition) for slug, definition in BREAK_IT.items())
BUILD = tuple(_build_challenge(slug, definition) for slug, definition in BUILD_IT.items())
