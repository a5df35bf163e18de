"""Share time and cores among fuzzers, and report what they find.

Cases run in worker processes, so that one that hangs or crashes can't stop the search.
"""

import argparse
import faulthandler
import multiprocessing
import os
import pkgutil
import re
import secrets
import signal
import tempfile
import textwrap
import time
import traceback
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from math import inf
from multiprocessing.connection import Connection, wait
from pathlib import Path

import psutil

POLL_S = 0.25
# How long a case that hangs gets to write its stacks.
STACKS_WITHIN_S = 30
# One bug can fail in many ways. A fuzzer's further kinds of failures only get their command and their first line.
DETAILED_MAX = 2
DETAIL_LINES_MAX = 45
LINE_LENGTH_MAX = 600
SEEDS_LISTED_MAX = 5
# Each worker may start a server and a browser, so a laptop with many cores would run out of memory.
MEMORY_PER_WORKER = 1_000_000_000


class CannotRun(Exception):
    """A fuzzer lacks something, such as a browser. The text follows "because"."""


@dataclass(frozen=True)
class Fuzzer:
    """A function from a seed to a list of problems. Its result must not depend on earlier cases.

    An exception is a problem, too, except for ``CannotRun``. The first line of a problem should say what kind it is.

    Attributes:
        function: Its location, as "module:name". Only the workers import it.
        share: Its part of the time, relative to the others.
        usual_s: About how long a case takes.
        limit_s: A case that takes longer hangs. Waiting for a free core doesn't count.
        depends_on_timing: A case may do something else when it's repeated.
    """

    name: str
    function: str
    share: float
    usual_s: float
    limit_s: float = 15
    depends_on_timing: bool = False


@dataclass
class FuzzerProgress:
    """What a fuzzer has done. ``spent_s`` includes the usual time of each case that's still running."""

    fuzzer: Fuzzer
    cases_max: float
    started: int = 0
    ended: int = 0
    spent_s: float = 0
    failed_seeds: list[int] = field(default_factory=list)
    stopped_seeds: list[int] = field(default_factory=list)
    kinds: set[str] = field(default_factory=set)
    cannot_run: str = ""

    def due(self) -> float:
        """The lowest goes next. So a slow case only starts once its fuzzer's share is large enough for it."""
        return (self.spent_s + self.fuzzer.usual_s) / self.fuzzer.share

    def result(self) -> str:
        if self.failed_seeds:
            words = f"FAILED with {_listed(self.failed_seeds)}"
        elif self.cannot_run:
            words = f"NOT RUN, because {self.cannot_run}"
        else:
            words = "ok" if self.ended else "NOT RUN, because the time was too short"
        return f"{words}; stopped during {_listed(self.stopped_seeds)}" if self.stopped_seeds else words


def _listed(seeds: list[int]) -> str:
    more = ", ..." if len(seeds) > SEEDS_LISTED_MAX else ""
    return f"{'seeds' if seeds[1:] else 'seed'} {', '.join(map(str, seeds[:SEEDS_LISTED_MAX]))}{more}"


def _work(pipe: Connection, stacks_file: Path) -> None:
    """Answer each case with its problems, or with ``CannotRun``. On SIGTERM, write each thread's stack, and end."""
    # After Ctrl+C, the search prints its table, and ends its workers.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    with suppress(EOFError), stacks_file.open("w") as stacks:
        if hasattr(faulthandler, "register"):
            faulthandler.register(signal.SIGTERM, stacks, chain=True)
        while True:
            function, seed = pipe.recv()
            try:
                pipe.send(pkgutil.resolve_name(function)(seed))
            except CannotRun as reason:
                pipe.send(reason)
            except Exception as error:
                summary = f"{type(error).__name__}: {error}".splitlines()[0]
                pipe.send([f"{summary}\n{traceback.format_exc(limit=-6)}"])


class CaseWorker:
    """A process that runs one case at a time. ``active_s`` is how long the case has computed or slept."""

    progress: FuzzerProgress
    seed: int
    began_s: float
    active_s: float

    def __init__(self) -> None:
        context = multiprocessing.get_context("spawn")
        self.pipe, its_pipe = context.Pipe()
        self._folder = tempfile.TemporaryDirectory()
        self._stacks_file = Path(self._folder.name) / "stacks.txt"
        self._stacks_file.touch()
        self._process = context.Process(target=_work, args=(its_pipe, self._stacks_file))
        self._process.start()
        its_pipe.close()
        self._cpu_s: dict[int, float] = {}
        self._measured_s = 0.0

    def begin(self, progress: FuzzerProgress, seed: int) -> None:
        self.progress = progress
        self.seed = seed
        self.began_s = self._measured_s = time.monotonic()
        self.active_s = 0
        self._cpu_s = {}
        self.pipe.send((progress.fuzzer.function, seed))

    def hangs(self) -> bool:
        """Return True if the case is over its limit. While it wants a core, only CPU time counts: load isn't a hang."""
        passed_s = time.monotonic() - self._measured_s
        if passed_s >= POLL_S:
            earlier, self._cpu_s = self._cpu_s, {}
            wants_core = False
            for process in self._family():
                with suppress(psutil.Error):
                    times = process.cpu_times()
                    self._cpu_s[process.pid] = times.user + times.system
                    wants_core |= process.status() in (psutil.STATUS_RUNNING, psutil.STATUS_DISK_SLEEP)
            used_s = sum(cpu_s - earlier.get(pid, cpu_s) for pid, cpu_s in self._cpu_s.items())
            self.active_s += min(used_s, passed_s) if wants_core else passed_s
            self._measured_s += passed_s
        return self.active_s > self.progress.fuzzer.limit_s

    def _family(self) -> list[psutil.Process]:
        try:
            process = psutil.Process(self._process.pid)
            return [process, *process.children(recursive=True)]
        except psutil.Error:
            return []

    def kill(self) -> None:
        """End the process, with the servers and browsers that it has started."""
        self._kill(self._family())

    def kill_with_stack(self) -> str:
        """Like ``kill``, but return where the case was, the latest call first."""
        # Once the process has ended, its children can't be found.
        family = self._family()
        self._process.terminate()
        self._process.join(STACKS_WITHIN_S)
        stacks = self._stacks_file.read_text()
        self._kill(family)
        # The main thread is the last one.
        return stacks.rpartition("(most recent call first):\n")[2]

    def _kill(self, family: list[psutil.Process]) -> None:
        for process in family:
            with suppress(psutil.Error):
                process.kill()
        self._process.join()
        self.pipe.close()
        self._folder.cleanup()


class FuzzSearch:
    """Each fuzzer tries ``first_seed`` and the seeds after it. ``module`` is the one that repeats a case."""

    def __init__(self, progress: list[FuzzerProgress], first_seed: int, module: str) -> None:
        self.progress = progress
        self._first_seed = first_seed
        self._module = module
        self._began_s = time.monotonic()
        self._idle: list[CaseWorker] = []
        self._busy: list[CaseWorker] = []

    def run(self, seconds: float, workers: int) -> None:
        """Start cases until the time is up. Then wait for the last ones, because one that hangs must still fail."""
        end_s = self._began_s + seconds
        try:
            while True:
                while len(self._busy) < workers and (progress := self._next(end_s - time.monotonic())):
                    self._begin(progress)
                if not self._busy:
                    break
                self._collect()
        finally:
            for worker in self._busy:
                worker.progress.stopped_seeds.append(worker.seed)
            for worker in (*self._busy, *self._idle):
                worker.kill()

    def _next(self, left_s: float) -> FuzzerProgress | None:
        waiting = [
            progress
            for progress in self.progress
            if progress.started < progress.cases_max and not progress.cannot_run
            if left_s > (progress.fuzzer.usual_s if progress.started else 0)
        ]
        return min(waiting, key=FuzzerProgress.due, default=None)

    def _begin(self, progress: FuzzerProgress) -> None:
        worker = self._idle.pop() if self._idle else CaseWorker()
        self._busy.append(worker)
        worker.begin(progress, self._first_seed + progress.started)
        progress.started += 1
        progress.spent_s += progress.fuzzer.usual_s

    def _collect(self) -> None:
        ready = wait([worker.pipe for worker in self._busy], POLL_S)
        for worker in list(self._busy):
            if worker.pipe in ready:
                try:
                    self._end(worker, worker.pipe.recv())
                    self._idle.append(worker)
                except EOFError, ConnectionError:
                    worker.kill()
                    self._end(worker, ["The case has ended its process."])
            elif worker.hangs():
                heading = f"The case hangs: it took more than {worker.progress.fuzzer.limit_s:g} s."
                self._end(worker, [f"{heading}\n{worker.kill_with_stack()}"])

    def _end(self, worker: CaseWorker, outcome: list[str] | CannotRun) -> None:
        self._busy.remove(worker)
        progress = worker.progress
        progress.spent_s += time.monotonic() - worker.began_s - progress.fuzzer.usual_s
        if isinstance(outcome, CannotRun):
            progress.cannot_run = str(outcome)
            return
        progress.ended += 1
        if outcome:
            progress.failed_seeds.append(worker.seed)
            self._report(progress, worker.seed, outcome)

    def _report(self, progress: FuzzerProgress, seed: int, problems: list[str]) -> None:
        """Print a failure. If an earlier one began with the same words, only print its command, and only at first."""
        lines = "\n".join(problems).splitlines()
        kind = re.sub(r"\d+", "", lines[0])[:100]
        if kind in progress.kinds:
            if len(progress.failed_seeds) <= SEEDS_LISTED_MAX:
                print(f"\n{progress.fuzzer.name} failed again:\n{self._command(progress.fuzzer, seed)}", flush=True)
            return
        progress.kinds.add(kind)
        shown = lines[: DETAIL_LINES_MAX if len(progress.kinds) <= DETAILED_MAX else 1]
        print(f"\n{progress.fuzzer.name} failed after {time.monotonic() - self._began_s:.0f} s:")
        print(textwrap.indent("\n".join(line[:LINE_LENGTH_MAX] for line in shown), "    "))
        if progress.fuzzer.depends_on_timing:
            print("It depends on timing, so repeating it may take a few tries.")
        print(self._command(progress.fuzzer, seed), flush=True)

    def _command(self, fuzzer: Fuzzer, seed: int) -> str:
        return f".venv/bin/python -m {self._module} {fuzzer.name} --seed {seed} --cases 1"

    def print_table(self) -> None:
        print(f"\n{'Fuzzer':<12}{'Seconds':>8}{'Cases':>8}{'Failures':>10}  Result")
        for progress in self.progress:
            counts = f"{progress.spent_s:>8.0f}{progress.ended:>8}{len(progress.failed_seeds):>10}"
            print(f"{progress.fuzzer.name:<12}{counts}  {progress.result()}")
        if failed := [progress for progress in self.progress if progress.failed_seeds]:
            print("\nTo repeat the first failure of each fuzzer:")
            print(*(self._command(progress.fuzzer, progress.failed_seeds[0]) for progress in failed), sep="\n")

    def has_passed(self) -> bool:
        has_trouble = any(progress.failed_seeds or progress.cannot_run for progress in self.progress)
        return not has_trouble and any(progress.ended for progress in self.progress)


def _positive(text: str) -> int:
    if not text.isdecimal() or int(text) == 0:
        raise argparse.ArgumentTypeError(f"{text!r} isn't a whole number above 0")
    return int(text)


def _parse(fuzzers: Sequence[Fuzzer], module: str, arguments: Sequence[str] | None) -> argparse.Namespace:
    names = [fuzzer.name for fuzzer in fuzzers]
    parser = argparse.ArgumentParser(f"python -m {module}", description="Search for new failures with new seeds.")
    parser.add_argument("names", nargs="*", metavar="FUZZER", help=f"by default, all: {', '.join(names)}")
    parser.add_argument("--seconds", type=_positive, default=600, help="how long to search (default: 600)")
    parser.add_argument("--seed", type=int, default=secrets.randbelow(10**9), help="the first seed (default: random)")
    parser.add_argument("--cases", type=_positive, help="try this many cases of each fuzzer, however long they take")
    options = parser.parse_args(arguments)
    if unknown := [name for name in options.names if name not in names]:
        parser.error(f"there's no fuzzer {unknown[0]}. Choose from: {', '.join(names)}")
    if options.seed < 0:
        parser.error("the seed can't be negative")
    return options


def _workers() -> int:
    cores = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
    return max(1, min(cores, psutil.virtual_memory().total // MEMORY_PER_WORKER))


def main(fuzzers: Sequence[Fuzzer], module: str, arguments: Sequence[str] | None = None) -> int:
    """Search as the command line says. Return 1 if a case has failed, a fuzzer couldn't run, or nothing was tried."""
    options = _parse(fuzzers, module, arguments)
    seconds = inf if options.cases else options.seconds
    chosen = [fuzzer for fuzzer in fuzzers if fuzzer.name in options.names] or fuzzers
    search = FuzzSearch([FuzzerProgress(fuzzer, options.cases or inf) for fuzzer in chosen], options.seed, module)
    print(f"Searching from seed {options.seed}{'' if seconds == inf else f', for {seconds} s'} ...", flush=True)
    # A worker that's killed can't delete its own files.
    with tempfile.TemporaryDirectory(prefix="fuzz-", ignore_cleanup_errors=True) as folder:
        # A bug may depend on the order of a set, and must still be repeatable.
        os.environ.update(TMPDIR=folder, PYTHONHASHSEED="0")
        signal.signal(signal.SIGTERM, signal.default_int_handler)
        try:
            search.run(seconds, _workers())
        except KeyboardInterrupt:
            search.print_table()
            return 130
    search.print_table()
    return 0 if search.has_passed() else 1
