"""Give the page's judges their runs: random ones, and the scripts in once_wrong.py. judged_runs.js asks for them.

Each kind of run has a module. Its ``random_run`` returns a run and the options for its ``describe``, which returns what
the judge needs. A script stores both, so it reaches the judge in the same way.
"""

from tests.support.page import gossip_runs, judged_reads, judged_strips, random_changes
from tests.support.page.once_wrong import ONCE_WRONG
from tests.support.scripts import script_of

KINDS = {"captions": random_changes, "gossip": gossip_runs, "reads": judged_reads, "strip": judged_strips}


def script_names(kind: str) -> list[str]:
    return list(ONCE_WRONG[kind])


def stored_run(kind: str, name: str) -> object:
    script = ONCE_WRONG[kind][name]
    return KINDS[kind].describe(script.play(), **script.options)


def random_run(kind: str, seed: int) -> object:
    run, options = KINDS[kind].random_run(seed)
    return KINDS[kind].describe(run, **options)


def random_script(kind: str, seed: int) -> str:
    """Return a random run as code for once_wrong.py."""
    run, options = KINDS[kind].random_run(seed)
    return str(script_of(run, **options))
