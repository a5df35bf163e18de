"""Make the page in the docs from the results that the tests expect."""

from collections.abc import Iterable

from tests.real_databases import stories
from tests.real_databases.cassandra import stories as cassandra_stories
from tests.real_databases.cassandra.claims import NOT_TRIED
from tests.real_databases.cassandra.recordings import read_recordings
from tests.real_databases.planted_bugs import BUGS, CASSANDRA_BUGS

PAGE = """\
# Compared with real databases

<!-- `make generate` generates this page from tests/real_databases. Don't edit it. -->

A story sends the same commands to the engine and a real database. After each command, we compare the
client's answer, and the disk of every node that's up, unless a race decides it.

## Apache Cassandra {cassandra}

{cassandra_results}

**Random stories** mix levels, transactions, outages, lost messages, hints, repairs, old tombstones, and data centers.
If a story can only end one way, the engine must agree with every seed. If the result depends on which replica is
asked, it must agree with at least one seed.
`make test` compares {recordings} recordings. They notice all {cassandra_bugs} bugs that we plant in the engine.

**With concurrent clients** and lost messages, our checker passes transactions with SERIAL reads, and finds a violation
at ONE.

Cassandra's code is unchanged, but stories shift its clocks, and say when hints go out. Their clean stops only cut a
node off and mark it as down.

### Not tried

{not_tried}

## Garage {garage} and OpenStack Swift {swift}

These object stores run with n = 3, w = 2, and r = 2. A crash is SIGKILL, and a freeze is SIGSTOP. The stories find
{bugs} planted bugs in read repair and hints.

{store_results}

No real database has confirmed our leaders, sessions, siblings, random gossip, or joining and leaving nodes. When nodes
join or leave, Cassandra is [less safe than the engine](simplifications.md#cassandra).

## Run it yourself

On Linux:

    make test-release JOBS="cassandra cassandra-stories garage-swift"

They install the databases into `.venv`. Cassandra needs a JDK 17, Maven, and 5 GB of memory. Garage needs micromamba,
mamba, or conda.
"""


def page() -> str:
    """Return the text of docs/ideas/real-databases.md."""
    return PAGE.format(
        **stories.VERSIONS,
        cassandra_results=_results(cassandra_stories.STORIES),
        store_results=_results(stories.STORIES),
        recordings=len(read_recordings()),
        cassandra_bugs=len(CASSANDRA_BUGS),
        bugs=len(BUGS),
        not_tried=_bullets(NOT_TRIED),
    )


def _results(written: list[stories.Story]) -> str:
    agreeing = [story.title for story in written if not story.why]
    differing = [f"**{story.title}.** {story.why}" for story in written if story.why]
    summary = f"**{len(agreeing)} of {len(written)} written stories agree:** {'. '.join(agreeing)}."
    return f"{summary}\n\nThese differ:\n\n{_bullets(differing)}"


def _bullets(lines: Iterable[str]) -> str:
    return "\n".join(f"- {line}" for line in lines)
