"""The servers and the browser that tests share, the order of the tests, and the report on those that didn't run."""

import gc
import os
import secrets
from collections import Counter, defaultdict
from collections.abc import Generator, Iterator
from contextlib import suppress
from itertools import chain, groupby
from random import Random
from typing import TYPE_CHECKING

import pytest
from flask import Flask
from hypothesis import HealthCheck, Phase, settings
from hypothesis.internal.conjecture import providers
from hypothesis.internal.constants_ast import Constants
from jinja2 import FileSystemBytecodeCache

from tests.release.jobs import JOBS
from tests.support import pseudo
from tests.support.server import UNLIMITED, Server
from tools import chromium, programs
from webapp import __version__

if TYPE_CHECKING:
    from playwright.sync_api import Browser

# While tests are imported, there's no garbage.
gc.disable()

# `make test` uses the same examples each time, so it never fails for a reason that was there before.
settings.register_profile(
    "sample",
    max_examples=30,
    stateful_step_count=40,
    derandomize=True,
    # These would fail on a busy machine.
    deadline=None,
    suppress_health_check=[HealthCheck.too_slow],
)
# `make fuzz` takes new ones from its seed. Shrinking one can take so long that it would look like a hang.
settings.register_profile(
    "fuzz",
    settings.get_profile("sample"),
    max_examples=60,
    derandomize=False,
    database=None,
    phases=[Phase.generate],
    suppress_health_check=list(HealthCheck),
)
settings.load_profile("sample")

# Each worker has its own browser and servers, so a laptop with many cores would run out of memory.
WORKERS_MAX = 8
# The default in pyproject.toml.
QUICK_TESTS = "not (slow or release)"


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--job", choices=JOBS, metavar="JOB", help="run the tests of one job of `make test-release`")
    parser.addoption("--cases", type=int, help="run at most this many of each test's cases")


# Last, so that Hypothesis has loaded the profile from the command line.
@pytest.hookimpl(trylast=True)
def pytest_configure(config: pytest.Config) -> None:
    """Also run the slow tests of someone who asks for certain files or names, unless they chose markers with ``-m``."""
    has_chosen_markers = "-m" in config.invocation_params.args or config.option.markexpr != QUICK_TESTS
    names_files = all(argument.partition("::")[0].endswith(".py") for argument in config.args)
    if config.option.job:
        config.option.markexpr = "release"
    elif (names_files or config.option.keyword) and not has_chosen_markers:
        config.option.markexpr = "not release"
    if settings().derandomize:
        # Hypothesis also draws constants from our imported modules. Which ones those are depends on the earlier tests.
        providers._get_local_constants = Constants


def pytest_xdist_auto_num_workers(config: pytest.Config) -> int:
    """Use one worker for each core, and half as many again if the slow tests run, which spend some time waiting."""
    cores = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
    extra = 0 if config.option.markexpr == QUICK_TESTS else (cores + 1) // 2
    return min(cores + extra, WORKERS_MAX)


@pytest.hookimpl(wrapper=True)
def pytest_pycollect_makeitem() -> Generator[None, object, object]:
    """Refuse a release test that no job would run."""
    made = yield
    for item in made if isinstance(made, list) else [made]:
        for marker in item.iter_markers("release") if isinstance(item, pytest.Item) else ():
            if len(marker.args) != 1 or marker.args[0] not in JOBS:
                raise pytest.Collector.CollectError(
                    f"{item.name}: release(...) needs the name of one job in tests/release/jobs.py"
                )
    return made


def job_of(item: pytest.Item) -> str | None:
    """Return a test's only job. Of several markers, its function's wins, then its case's, then its file's."""
    marker = item.get_closest_marker("release")
    return marker.args[0] if marker else None


def pytest_itemcollected(item: pytest.Function) -> None:
    """Mark the tests that get a server or start one.

    Also mark the tests that get PostgreSQL, directly or as one of two databases, and those with a browser.
    """
    parameters = item.callspec.params if hasattr(item, "callspec") else {}
    places = (parameters.get("empty"), parameters.get("place"))
    if "postgres" in item.fixturenames or "postgresql" in places:
        item.add_marker(pytest.mark.release("postgresql"))
    if {"server", "abroad", "below_path", "lessons", "Server"} & {*item.fixturenames, *item.function.__code__.co_names}:
        item.add_marker("server")
    browser = item.get_closest_marker("browser")
    if browser and not browser.kwargs.get("quick"):
        item.add_marker("slow")


# Last, because the parts are only equal if no tests are removed or moved afterward.
@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    if job := config.option.job:
        keep_only({item for item in items if job_of(item) == job}, config, items)
    if cases := config.option.cases:
        keep_only(sample_of(items, cases), config, items)
    order_for_workers(config, items)


def keep_only(kept: set[pytest.Item], config: pytest.Config, items: list[pytest.Item]) -> None:
    config.hook.pytest_deselected(items=[item for item in items if item not in kept])
    items[:] = [item for item in items if item in kept]


def sample_of(items: list[pytest.Item], count: int) -> set[pytest.Item]:
    """Draw this many cases of each test. One version always draws the same ones, and the next version others."""
    cases_by_test = defaultdict(list)
    for item in items:
        cases_by_test[item.nodeid.partition("[")[0]].append(item)
    return {
        case
        for test, cases in cases_by_test.items()
        for case in Random(f"{__version__} {test}").sample(cases, min(count, len(cases)))
    }


def order_for_workers(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Let each worker begin with what takes long, so that all end at the same time.

    Workers get equal parts of the list, and later take tests from the end of another's part.
    """
    workers = getattr(config, "workerinput", {}).get("workercount", 1)
    folders = {item: item.path.relative_to(config.rootpath / "tests").parts[0] for item in items}
    # The engine's tests need no server.
    short = [item for item in items if folders[item] == "engine"]
    # Files share a server, so they stay together. Only the page's tests take too long for that.
    files = groupby(
        sorted((item for item in items if folders[item] != "engine"), key=lambda item: folders[item] != "page"),
        key=lambda item: item if folders[item] == "page" else item.path,
    )
    parts: list[list[pytest.Item]] = [[] for _ in range(workers)]
    for _, file in files:
        min(parts, key=len).extend(file)
    for item in short:
        min(parts, key=len).append(item)
    # If the tests can't be divided evenly, the last workers get one more.
    items[:] = chain(*sorted(parts, key=len))


def pytest_collection_finish() -> None:
    """From here on, search for garbage, but seldom, and never among the tests themselves. This saves a tenth."""
    gc.freeze()
    gc.set_threshold(100_000, 20, 20)
    gc.enable()


# First, so that it ends last, after pytest's own summary.
@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_sessionfinish(session: pytest.Session) -> Generator[None]:
    """Say how many tests didn't run, and why. In CI, a missing program is a failure."""
    yield
    terminal = session.config.pluginmanager.get_plugin("terminalreporter")
    if terminal is None or hasattr(session.config, "workerinput"):
        return
    if session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and terminal.stats.get("deselected"):
        terminal.line("To include the tests that take long or need services, add: -m ''", yellow=True)

    reasons = Counter(report.longrepr[2].removeprefix("Skipped: ") for report in terminal.stats.get("skipped", ()))
    for reason, count in reasons.items():
        terminal.line(f"{count} {'test' if count == 1 else 'tests'} didn't run, because {reason}.", yellow=True)
    is_ci = os.environ.get("CI", "").lower() in ("true", "1")
    if is_ci and any(reason.startswith(programs.MISSING) for reason in reasons):
        terminal.line("CI is set, so that's a failure.", red=True)
        session.exitstatus = session.exitstatus or pytest.ExitCode.TESTS_FAILED


@pytest.fixture(autouse=True)
def same_seeds(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """Give the rooms and questions that a test creates in its own process the same seeds each time."""
    monkeypatch.setattr(secrets, "randbits", Random(request.node.nodeid).getrandbits)


@pytest.fixture(scope="session", autouse=True)
def compiled_templates(tmp_path_factory: pytest.TempPathFactory) -> None:
    """Compile each template only once, not in each test's app."""
    Flask.jinja_options = {"bytecode_cache": FileSystemBytecodeCache(str(tmp_path_factory.mktemp("templates")))}


# No server stays until the end of all tests, because even an idle one needs CPU time.
@pytest.fixture(scope="module")
def below_path(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    """A server whose site is below a path."""
    from tests.support.services import free_port

    port = free_port()
    site = {"PORT": str(port), "QUORUMSCOPE_SITE": f"http://127.0.0.1:{port}/quorumscope"}
    with Server(tmp_path_factory.mktemp("data"), **site, **UNLIMITED) as server:
        yield server


@pytest.fixture(scope="module")
def abroad(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    """A server with the test language."""
    translations = tmp_path_factory.mktemp("translations")
    pseudo.write_translation(translations)
    with Server(tmp_path_factory.mktemp("data"), QUORUMSCOPE_TRANSLATIONS=str(translations)) as server:
        yield server


@pytest.fixture(scope="session")
def built_lab() -> None:
    """Give all servers of this checkout the lab's current files. `make test` has built them already."""
    from webapp.static_site.runtime import save_lab

    save_lab()


@pytest.fixture(scope="session")
def browser() -> Iterator[Browser]:
    """Playwright can start only once per process, so all tests share one browser."""
    from playwright.sync_api import sync_playwright

    with sync_playwright() as playwright, suppress(chromium.NoChromium):
        browser, program = chromium.launch(playwright.chromium)
        # Images from Python use the same one.
        os.environ["BROWSER_PATH"] = program or ""
        yield browser
        browser.close()
        return
    pytest.skip(programs.NO_BROWSER)
