"""A pool of child processes. It only uses pipes and locks, so it works with both normal and green threads."""

import contextlib
import logging
import os
import subprocess
import threading
import time
from collections.abc import Callable, Generator, Iterator
from typing import IO, cast

import msgspec
from msgspec import Struct, structs

from engine.model.outcomes import Refused
from webapp import system
from webapp.server.jobs import DONE, ERROR, Answer, Job, JobFailure, first
from webapp.server.jobs.first_try import UNFINISHED, FirstTry
from webapp.server.jobs.plugins import SOURCES
from webapp.server.limits.scheduling import CHECK_EVERY_S, FairQueue, Turn
from webapp.server.limits.usage import SERVER, Sender, Usage

# How many long jobs can run at a time. Short jobs have a separate queue, with one place more. So one address can run
# two kinds of short jobs at the same time, and a flood of one kind doesn't delay the other.
CHILDREN = 2

# How many requests can wait for a child process. That's enough for a class that opens the same page. Beyond this limit,
# the server says that it's busy.
WAITING_MAX = 200

# A job is charged for as long as it has a process. Jobs can take many seconds, so their usage fades more slowly than
# that of the server's own process.
HALF_LIFE_S = 30.0

# The processor time that ``quick_result`` first gives a job. Hand-ins take a few hundredths of a second.
QUICK_S = 0.2

# Jobs that take longer are stopped. That includes the time that their visitor needs to read the answer.
JOB_S_MAX = 60.0
PROCESSOR_S_MAX = 30
# Limit for the address space of a child process. On Windows, it's for the committed memory.
MEGABYTES_MAX = 480
# Limit for one line of a job's output, because the server holds it in memory.
LINE_MEGABYTES_MAX = 16

# The exit code of a child process that has reached MEGABYTES_MAX.
OUT_OF_MEMORY = 12

# Each of malloc's arenas would take 64 MB of the address space.
_ENVIRONMENT = {"MALLOC_ARENA_MAX": "1"}

_log = logging.getLogger(__name__)


class JobLimits(Struct, frozen=True):
    """What one job may cost."""

    wall_s: float = JOB_S_MAX
    processor_s: int = PROCESSOR_S_MAX
    megabytes: int = MEGABYTES_MAX
    line_megabytes: int = LINE_MEGABYTES_MAX
    # A lower priority than the server's, because frames are more urgent.
    niceness: int = 10


class Child:
    """A child process. It runs one job at a time. ``stopped`` says why the server has killed it."""

    def __init__(self, limits: JobLimits) -> None:
        self.stopped: JobFailure | None = None
        self._limits = limits
        arguments = map(str, (limits.megabytes, limits.processor_s, limits.niceness))
        self.process, self._close_lifeline = system.start_worker(
            # -P keeps modules in the current folder from replacing installed ones.
            ["-P", "-m", "webapp.server.jobs.worker", *arguments],
            os.environ | _ENVIRONMENT,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            bufsize=-1,
        )
        self._in, self._out = cast(tuple[IO[bytes], IO[bytes]], (self.process.stdin, self.process.stdout))
        self._preamble = msgspec.json.encode(SOURCES) + b"\n"

    def send(self, job: Job) -> None:
        with contextlib.suppress(OSError):
            self._in.write(self._preamble + job.encode() + b"\n")
            self._preamble = b""
            self._in.flush()

    def lines(self) -> Iterator[bytes]:
        """Yield the lines of its output. If the process ends, so does the output."""
        bytes_max = self._limits.line_megabytes * 1_000_000
        while (line := self._out.readline(bytes_max)).endswith(b"\n"):
            yield line
        if len(line) == bytes_max:
            self.stop(JobFailure("too_much_memory", {"megabytes": self._limits.line_megabytes}))

    def stop(self, reason: JobFailure | None = None) -> None:
        self.stopped = self.stopped or reason
        with contextlib.suppress(ProcessLookupError):
            self.process.kill()

    def failure(self) -> JobFailure:
        """Wait for the process to end, and return why its output has ended early."""
        code = self.process.wait()
        if self.stopped:
            return self.stopped
        if code == OUT_OF_MEMORY:
            return JobFailure("too_much_memory", {"megabytes": self._limits.megabytes})
        if code in system.OUT_OF_PROCESSOR_TIME:
            return JobFailure("took_too_long", {"seconds": str(self._limits.processor_s)})
        _log.error("a child process ended during a job, with code %d", code)
        return JobFailure("internal", {})

    def end(self) -> None:
        """Kill the process, and clean up."""
        self.stop()
        self.process.wait()
        self._close_lifeline()
        for pipe in (self._in, self._out):
            # Ignore data that couldn't be written.
            with contextlib.suppress(OSError):
                pipe.close()


class Pool:
    """The child processes. They start when they're needed, or with ``warm``."""

    def __init__(
        self, children: int = CHILDREN, waiting_max: int = WAITING_MAX, limits: JobLimits | None = None
    ) -> None:
        self._usage = Usage(HALF_LIFE_S)
        self._long = FairQueue(self._usage, children, waiting_max)
        self._short = FairQueue(self._usage, children + 1, waiting_max)
        self._lock = threading.Lock()
        self._idle: list[Child] = []
        self._working: set[Child] = set()
        self._children = children
        self._limits = limits or JobLimits()
        self._closed = False

    @property
    def pids(self) -> set[int]:
        """The IDs of all current processes."""
        with self._lock:
            return {child.process.pid for child in (*self._idle, *self._working)}

    @property
    def waiting(self) -> int:
        """The number of requests that are waiting for a process."""
        return self._long.waiting + self._short.waiting

    def warm(self, extra: int = 0) -> None:
        """Start a process for each long job now, and some ``extra`` ones, so that no one has to wait for them later."""
        with self._lock:
            while not self._closed and len(self._idle) + len(self._working) < self._children + extra:
                self._idle.append(Child(self._limits))

    def run(
        self, make_job: Callable[[], Job], visitor: Sender | None = None, *, is_short: bool = False
    ) -> Generator[bytes]:
        """Run a job, and yield its output as lines of JSON. The first field of the last line is ``done`` or ``error``.

        If the generator is closed early, or the visitor leaves, the job stops.

        Args:
            make_job: Returns the job. It's called when a process is free, so that waiting jobs need no memory.
            is_short: The job takes a few seconds at most. Then it never waits for long ones.

        Raises:
            Refused: Too many jobs wait (busy), or ``make_job`` has refused. This happens before the first line.
        """
        queue = self._short if is_short else self._long
        turn = queue.wait(visitor or SERVER)
        try:
            job = make_job()
            child = self._acquire()
        except BaseException:
            queue.end(turn)
            raise
        began_s = time.monotonic()
        is_over = threading.Event()
        threading.Thread(target=self._watch, args=(child, queue, turn, is_over), daemon=True).start()
        ended = False
        try:
            child.send(job)
            # Free the job now. It may hold a whole log, and its visitor may never read the output.
            del job
            for line in child.lines():
                ended = line.startswith((DONE, ERROR))
                yield line
                if ended:
                    return
            yield msgspec.json.encode({"error": child.failure()}) + b"\n"
        finally:
            with self._lock:
                is_over.set()
            self._usage.charge(turn.visitor, time.monotonic() - began_s)
            self._release(child, usable=ended and not child.stopped)
            queue.end(turn)

    def result(self, make_job: Callable[[], Job], visitor: Sender | None = None, *, is_short: bool = False) -> Answer:
        """Run a job whose output is a single line, and return it. Raises Refused."""
        with contextlib.closing(self.run(make_job, visitor, is_short=is_short)) as lines:
            return msgspec.json.decode(first(lines))

    def quick_result(self, job: Job, visitor: Sender | None) -> Answer:
        """Like ``result``, for a job that's usually quick. If it isn't, it starts over with the long ones.

        So a quick job never waits for a slow one, even if a visitor's input makes jobs slow. Each person
        is a separate group in the queue, so people take turns.
        """
        sender = structs.replace(visitor, group=visitor.principal) if visitor else None
        first_try = FirstTry(job.encode().decode(), QUICK_S)
        answer = self.result(lambda: first_try, sender, is_short=True)
        if not answer.get(UNFINISHED):
            return answer
        self.warm(extra=1)
        return self.result(lambda: job, sender)

    def _acquire(self) -> Child:
        """Return an idle process that's still alive, or else a new one. Raises Refused("busy") after ``close``."""
        with self._lock:
            if self._closed:
                raise Refused("busy")
            child = self._idle.pop() if self._idle else Child(self._limits)
            if child.process.poll() is not None:
                child.end()
                child = Child(self._limits)
            self._working.add(child)
            return child

    def _watch(self, child: Child, queue: FairQueue, turn: Turn, is_over: threading.Event) -> None:
        """Stop a job if its time is up, or if its visitor has left."""
        until_s = time.monotonic() + self._limits.wall_s
        while not is_over.wait(CHECK_EVERY_S):
            if time.monotonic() >= until_s:
                reason = JobFailure("took_too_long", {"seconds": f"{self._limits.wall_s:g}"})
            elif turn.visitor.has_left():
                reason = JobFailure("canceled", {})
            else:
                continue
            with self._lock:
                # The job may have just ended. Then the process already belongs to someone else.
                if is_over.is_set():
                    return
                child.stop(reason)
                # The client may never read the rest. Don't let others wait for that.
                self._working.discard(child)
            queue.end(turn)
            return

    def _release(self, child: Child, usable: bool) -> None:
        """Keep a process for the next job, or replace it if it isn't usable anymore."""
        if not usable:
            child.end()
            with self._lock:
                self._working.discard(child)
            self.warm()
            return

        with self._lock:
            self._working.discard(child)
            if self._closed:
                child.end()
            else:
                self._idle.append(child)

    def close(self) -> None:
        """End all processes. The pool can't run jobs after this."""
        self._long.close()
        self._short.close()
        with self._lock:
            self._closed = True
            idle = self._idle
            self._idle = []
            for child in self._working:
                # This ends the output, and then the reader cleans up.
                child.stop(JobFailure("busy", {}))
        for child in idle:
            child.end()
