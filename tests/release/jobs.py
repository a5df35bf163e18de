"""The jobs of `make test-release`. A test joins one with ``@pytest.mark.release("NAME")``.

Together, they should take at most two hours on two cores.
"""

from collections.abc import Mapping
from typing import NamedTuple


class Job(NamedTuple):
    """One run of pytest.

    Attributes:
        about: What it tests, for the list of jobs.
        programs: The groups in tools/programs.py that it needs.
        cases: How many of each test's cases it runs. None runs all of them, for jobs in which no case stands
            for another.
        is_serial: Its tests measure real time or share a cluster, so only one of them runs at a time.
        prepare: The arguments of a Python command that runs first.
        selection: The arguments that tell pytest which tests to run. By default, those with the job's marker.
        environment: More environment variables for pytest.
    """

    about: str
    programs: tuple[str, ...] = ()
    cases: int | None = 3
    is_serial: bool = False
    prepare: tuple[str, ...] = ()
    selection: tuple[str, ...] = ()
    environment: Mapping[str, str] = {}


_SITE = "dist/site"
# The files of tests/browser whose tests of CI also run on the site without a server.
_PAGES_OF_THE_SITE = ("challenges", "embed", "essay", "four_actions", "incidents", "lessons", "linearizability")


JOBS = {
    # What's made once for a release
    "translations": Job("Spanish and Chinese are complete, and fit", ("fonts",), cases=None),
    "pictures": Job("the previews and stills are current, and the README's animation plays"),
    # More cases of what CI samples
    "engine": Job("the checkers, the lab's runner, and staleness, with large inputs"),
    "random-runs": Job("random terms and gradebooks, and that random runs find some known violations"),
    "counterexamples": Job("the search for counterexamples, for some of the rules"),
    "course": Job("some goals, questions, challenges, and incidents, without a browser"),
    "server": Job("the server with large inputs, and on gevent", cases=None),
    "scripts": Job("the page in Node.js: random runs, the test language, and a site's own lesson"),
    "lessons": Job("each lesson, on a laptop or a phone", cases=None),
    "goals": Job("that the hints lead to a lesson's goals after random moves"),
    "keyboard": Job("the tab stops of some lessons, and the tickets with only keys or taps"),
    "layout": Job("each kind of page in all windows, and with long words", ("fonts",), cases=2),
    "pages": Job("the longest stories of the other pages", ("fonts",), cases=None),
    "lab": Job("the lab, with Python in the browser"),
    # The site without a server
    "static-site": Job("building it, its downloads, and offline use"),
    "static-pages": Job(
        "the main journeys on it",
        prepare=("-m", "quorumscope", "build-site", _SITE),
        selection=("-m", "not release", *(f"tests/browser/test_{name}.py" for name in _PAGES_OF_THE_SITE)),
        environment={"TEST_SITE": _SITE},
    ),
    # Other people's software
    "firefox": Job("the essay, the sandbox, and the lab in Firefox", ("firefox",)),
    "webkit": Job("the main pages in WebKit", ("webkit",)),
    "orca": Job("what a screen reader says", ("orca",)),
    "libreoffice": Job("exported images in LibreOffice and librsvg", ("libreoffice", "librsvg"), cases=None),
    "notebooks": Job("JupyterLab, slides, and PDFs", ("latex",)),
    "tools": Job("our own tools, the workflows, and the Compose file", cases=None),
    "open-edx": Job("LTI, with the code of Open edX", ("open-edx", "services"), cases=None),
    "postgresql": Job("the store and its backups on PostgreSQL", ("open-edx", "services"), cases=None),
    "cassandra": Job("the written stories and the console on a real Cassandra", ("java",), cases=None, is_serial=True),
    "cassandra-stories": Job("four minutes of new random stories on a real Cassandra", ("java",), is_serial=True),
    "garage-swift": Job("the written stories on a real Garage and Swift", cases=None),
    # Installing and operating
    "install": Job("the first start, the wheel, and the locks", cases=None),
    "wine": Job("the wheel on Python for Windows", ("wine",)),
    "systemd": Job("the recipes for a service and a container", ("containers", "services")),
    "proxies": Job("one process behind Caddy and nginx", ("services",)),
    "workers": Job("two workers under faults, and at a deadline", ("services",)),
    "root": Job("full disks, file owners, and a local network. It needs root", ("services",)),
    # Time and memory
    "real-time": Job("the lab's time limits, and a sample of the attacks", cases=None, is_serial=True),
    "benchmarks": Job("a short run of some benchmarks. The log has their figures", is_serial=True),
}
