"""A plugin for pytest that runs the collected tests against each mutation, until one of them fails."""

import multiprocessing
import os
import signal
import time
from collections import defaultdict
from collections.abc import Generator
from contextlib import closing
from itertools import zip_longest
from multiprocessing.connection import Connection
from pathlib import Path
from typing import NamedTuple

import pytest

from tools.mutations.operators import Mutation

_DURATIONS = "mutations/durations"
# A test is in an endless loop if it needs this many times its usual CPU time, plus some time for its fixtures.
_HANG_FACTOR = 3
_HANG_MARGIN_S = 5
# Each clue that a test is about the mutated file, such as its folder's name, makes it worth this much more time.
_CLUE_WEIGHT = 20


class FinishedTest(NamedTuple):
    """How one test ended."""

    test: pytest.Item
    has_passed: bool
    cpu_s: float


class MutationRunner:
    """Try each mutation, with at most ``budget_s`` seconds of CPU time, and collect the ``survivors``."""

    def __init__(self, mutations: list[Mutation], budget_s: float) -> None:
        self.survivors: list[Mutation] = []
        self._mutations = mutations
        self._budget_s = budget_s
        self._durations_s: dict[str, float] = {}
        # For each source file, the tests that have caught one of its mutations.
        self._killers: defaultdict[Path, set[pytest.Item]] = defaultdict(set)

    def pytest_runtestloop(self, session: pytest.Session) -> bool:
        if session.testsfailed or not session.items:
            pytest.exit("The tests can't be collected.")
        self._time_new_tests(session)
        for mutation in self._mutations:
            if not self._is_caught(mutation, session.items):
                self.survivors.append(mutation)
                print(f"SURVIVED {os.path.relpath(mutation.path)}:{mutation.line} {mutation.describe()}", flush=True)
        return True

    def _time_new_tests(self, session: pytest.Session) -> None:
        self._durations_s = session.config.cache.get(_DURATIONS, {})
        new_tests = [test for test in session.items if test.nodeid not in self._durations_s]
        print(f"Timing {len(new_tests)} new tests, then trying {len(self._mutations)} mutations ...", flush=True)
        for result in self._run(new_tests):
            self._durations_s[result.test.nodeid] = result.cpu_s
        session.config.cache.set(_DURATIONS, self._durations_s)

    def _is_caught(self, mutation: Mutation, tests: list[pytest.Item]) -> bool:
        candidates = list(tests)
        while killer := self._first_failure(mutation, candidates):
            if self._fails_only_with(mutation, killer):
                self._killers[mutation.path].add(killer)
                return True
            candidates.remove(killer)
        return False

    def _fails_only_with(self, mutation: Mutation, test: pytest.Item) -> bool:
        """Confirm a failure. The test could also be broken, slower than it used to be, or upset by an earlier one."""
        if test not in self._killers[mutation.path]:
            [control] = self._run([test])
            if not control.has_passed:
                pytest.exit(f"{test.nodeid} also fails without a mutation.")
            self._durations_s[test.nodeid] = max(self._durations_s[test.nodeid], control.cpu_s)
        [mutated] = self._run([test], mutation)
        return not mutated.has_passed

    def _first_failure(self, mutation: Mutation, tests: list[pytest.Item]) -> pytest.Item | None:
        ordered = sorted(tests, key=lambda test: self._cost(test, mutation.path))
        spent_s = 0.0
        with closing(self._run(ordered, mutation)) as results:
            for result in results:
                if not result.has_passed:
                    return result.test
                spent_s += result.cpu_s
                if spent_s > self._budget_s:
                    break
        return None

    def _cost(self, test: pytest.Item, source: Path) -> float:
        """Rank a test: quick ones come first, and so do the ones that are likely to be about ``source``."""
        source_names = source.relative_to(test.config.rootpath).with_suffix("").parts
        test_file = test.nodeid.partition("::")[0]
        clues = sum(name in test_file for name in source_names)
        if test in self._killers[source]:
            clues += 1
        return self._durations_s[test.nodeid] / _CLUE_WEIGHT**clues

    def _run(self, tests: list[pytest.Item], mutation: Mutation | None = None) -> Generator[FinishedTest, None, None]:
        """Run the tests in a forked process. A test that hangs has failed, and is the last one."""
        receiver, sender = multiprocessing.Pipe(duplex=False)
        process = multiprocessing.get_context("fork").Process(target=self._work, args=(tests, mutation, sender))
        process.start()
        sender.close()
        try:
            for test in tests:
                try:
                    yield FinishedTest(test, *receiver.recv())
                except EOFError:
                    process.join()
                    if process.exitcode != -signal.SIGPROF:
                        pytest.exit(f"The process crashed in or before {test.nodeid}.")
                    yield FinishedTest(test, has_passed=False, cpu_s=0)
                    return
        finally:
            process.kill()
            process.join()

    def _work(self, tests: list[pytest.Item], mutation: Mutation | None, sender: Connection) -> None:
        if mutation:
            mutation.apply()
        for test, next_test in zip_longest(tests, tests[1:]):
            if mutation:
                signal.setitimer(signal.ITIMER_PROF, _HANG_FACTOR * self._durations_s[test.nodeid] + _HANG_MARGIN_S)
            failures_before = test.session.testsfailed
            began_s = time.process_time()
            test.ihook.pytest_runtest_protocol(item=test, nextitem=next_test)
            sender.send((test.session.testsfailed == failures_before, time.process_time() - began_s))

    def pytest_report_teststatus(self) -> tuple[str, str, str]:
        """Print no dots."""
        return "", "", ""
