"""A plugin for pytest that tries each mutation with the tests that reach it, until one of them fails."""

import functools
import multiprocessing
import pickle
import time
import zlib
from collections import defaultdict
from collections.abc import Callable, Generator, Iterable
from contextlib import closing, suppress
from itertools import zip_longest
from multiprocessing.connection import Connection
from pathlib import Path
from types import FunctionType
from typing import NamedTuple

import psutil
import pytest

from tools.mutations import hang_limit_s
from tools.mutations.operators import Mutation, loaded_functions
from tools.mutations.probes import Probes, Statement

# Each clue that a test is about the mutated file, such as its folder's name, makes it worth this much more time.
_CLUE_WEIGHT = 20


class FinishedTest(NamedTuple):
    """How one test ended, and which statements it has reached."""

    has_passed: bool
    duration_s: float = 0
    reached: int = 0
    file_checksum: int = 0


class MutationRunner:
    """Give each mutation up to ``budget_s`` seconds of tests, and ``report`` each survivor with a remark.

    ``sources`` must not be imported yet. The file ``cache`` remembers what each test reaches in them.
    """

    def __init__(
        self,
        mutations: list[Mutation],
        sources: Iterable[Path],
        budget_s: float,
        report: Callable[[Mutation, str], None],
        cache: Path,
        scratch: Path,
    ) -> None:
        self._mutations = mutations
        self._budget_s = budget_s
        self._report = report
        self._cache = cache
        self._numbers: dict[Statement, int] = {}
        # By test ID, the result without a mutation.
        self._baseline: dict[str, FinishedTest] = {}
        if cache.exists():
            self._numbers, self._baseline = pickle.loads(cache.read_bytes())
        self._probes = Probes(sources, self._numbers, scratch)
        self._reached_by_fixture: defaultdict[str, int] = defaultdict(int)
        self._reached_by_test = 0
        self._loaded: list[FunctionType] = []
        # For each source file, the tests that have caught one of its mutations.
        self._killers: defaultdict[Path, set[pytest.Item]] = defaultdict(set)

    def pytest_runtestloop(self, session: pytest.Session) -> bool:
        if session.testsfailed or not session.items:
            pytest.exit("The tests can't be collected.")
        self._loaded = loaded_functions(session.config.rootpath)
        reached_by_imports = self._probes.take_reached()
        self._update_baseline(session.items)
        passing = [test for test in session.items if self._baseline[test.nodeid].has_passed]
        for mutation in self._mutations:
            statement = self._probes.statement_at(mutation.path, mutation.line)
            tests = [test for test in passing if self._baseline[test.nodeid].reached & statement]
            tried = self._within_budget(tests, mutation.path)
            if not self._is_caught(mutation, tried):
                remark = f"{len(tried)} of the {len(tests)} tests that reach it ran" if tests else "no test reaches it"
                if statement & reached_by_imports:
                    remark += "; imports also run it, but before it's mutated"
                self._report(mutation, remark)
        return True

    def _update_baseline(self, tests: list[pytest.Item]) -> None:
        outdated = [test for test in tests if not self._has_baseline(test)]
        print(f"Finding out what {len(outdated):,} new or affected tests reach ...", flush=True)
        try:
            for test, result in self._run(outdated):
                self._baseline[test.nodeid] = result
                if not result.has_passed:
                    print(f"{test.nodeid} also fails without a mutation, so it's left out.", flush=True)
        finally:
            self._cache.write_bytes(pickle.dumps((self._numbers, self._baseline)))

    def _has_baseline(self, test: pytest.Item) -> bool:
        result = self._baseline.get(test.nodeid)
        if result is None or not result.has_passed:
            return False
        return result.file_checksum == _checksum(test.path) and not result.reached & self._probes.outdated

    def _within_budget(self, tests: list[pytest.Item], source: Path) -> list[pytest.Item]:
        chosen = []
        total_s = 0.0
        for test in sorted(tests, key=lambda test: self._cost(test, source)):
            if total_s > self._budget_s:
                break
            chosen.append(test)
            total_s += self._baseline[test.nodeid].duration_s
        # The tests of a file share fixtures, so they stay together.
        files = list(dict.fromkeys(test.path for test in chosen))
        return sorted(chosen, key=lambda test: files.index(test.path))

    def _cost(self, test: pytest.Item, source: Path) -> float:
        """Rank a test: quick ones come first, and so do the ones that are likely to be about ``source``."""
        source_names = source.relative_to(test.config.rootpath).with_suffix("").parts
        test_file = test.nodeid.partition("::")[0]
        clues = sum(name.lstrip("_") in test_file for name in source_names)
        if test in self._killers[source]:
            clues += 1
        return self._baseline[test.nodeid].duration_s / _CLUE_WEIGHT**clues

    def _is_caught(self, mutation: Mutation, tests: list[pytest.Item]) -> bool:
        while tests and (killer := self._first_failure(tests, mutation)):
            # The test could also be slower than it used to be, or upset by an earlier one.
            fails_alone = killer is tests[0] or self._first_failure([killer], mutation)
            if fails_alone and (killer in self._killers[mutation.path] or not self._first_failure([killer])):
                self._killers[mutation.path].add(killer)
                return True
            tests = tests[tests.index(killer) + 1 :]
        return False

    def _first_failure(self, tests: list[pytest.Item], mutation: Mutation | None = None) -> pytest.Item | None:
        with closing(self._run(tests, mutation, may_hang=True)) as results:
            return next((test for test, result in results if not result.has_passed), None)

    def _run(
        self, tests: list[pytest.Item], mutation: Mutation | None = None, may_hang: bool = False
    ) -> Generator[tuple[pytest.Item, FinishedTest]]:
        """Run the tests in a forked process. If they ``may_hang``, a test that takes too long has failed."""
        mutated_file = self._probes.store("mutated", mutation.path, mutation.code) if mutation else None
        receiver, sender = multiprocessing.Pipe(duplex=False)
        process = multiprocessing.get_context("fork").Process(target=self._work, args=(tests, mutation, sender))
        process.start()
        sender.close()
        try:
            for test in tests:
                limit_s = hang_limit_s(self._baseline[test.nodeid].duration_s) if may_hang else None
                try:
                    yield test, receiver.recv() if receiver.poll(limit_s) else FinishedTest(has_passed=False)
                except EOFError:
                    pytest.exit(f"The process crashed in or before {test.nodeid}.")
        finally:
            # A test that's cut off doesn't stop its servers.
            for descendant in psutil.Process(process.pid).children(recursive=True):
                with suppress(psutil.NoSuchProcess):
                    descendant.kill()
            process.kill()
            process.join()
            if mutated_file:
                mutated_file.unlink()

    def _work(self, tests: list[pytest.Item], mutation: Mutation | None, sender: Connection) -> None:
        if mutation:
            mutation.apply(self._loaded)
        for test, next_test in zip_longest(tests, tests[1:]):
            failures_before = test.session.testsfailed
            self._reached_by_test = 0
            began_s = time.monotonic()
            test.ihook.pytest_runtest_protocol(item=test, nextitem=next_test)
            duration_s = time.monotonic() - began_s

            reached = self._reached_by_test | self._probes.take_reached()
            for name in getattr(test, "fixturenames", ()):
                reached |= self._reached_by_fixture[name]
            has_passed = test.session.testsfailed == failures_before
            sender.send(FinishedTest(has_passed, duration_s, reached, _checksum(test.path)))

    @pytest.hookimpl(wrapper=True)
    def pytest_fixture_setup(self, fixturedef: pytest.FixtureDef[object]) -> Generator[None, object, object]:
        """Remember what a fixture reaches, for the later tests that share it."""
        self._reached_by_test |= self._probes.take_reached()
        try:
            return (yield)
        finally:
            self._reached_by_fixture[fixturedef.argname] = self._probes.take_reached()
            self._reached_by_test |= self._reached_by_fixture[fixturedef.argname]

    def pytest_report_teststatus(self) -> tuple[str, str, str]:
        """Print no dots."""
        return "", "", ""


@functools.cache
def _checksum(file: Path) -> int:
    return zlib.crc32(file.read_bytes())
