"""The child process. It reads the code of the protocols and then jobs from stdin, and writes JSON lines to stdout.

``python -m webapp.server.jobs.worker MEGABYTES SECONDS NICENESS LIFELINE`` starts it with the limits for each job.
The first field of a job's last line is ``done`` or ``error``.

The kernel enforces the limits, because Python can't: one call into C can run for hours, and no other thread runs until
it returns.
"""

import os
import sys

import msgspec

from webapp import system
from webapp.server.jobs import last_line
from webapp.server.jobs.plugins import run_source
from webapp.server.jobs.pool import OUT_OF_MEMORY


def main(megabytes: int, processor_s: int, niceness: int, lifeline: int) -> None:
    """Run jobs until the server ends."""
    system.become_worker(lifeline, niceness)
    system.limit_memory(megabytes)
    system.prepare_streams()
    # Redirect all other output, so that the pipe only contains answers.
    out = os.fdopen(os.dup(sys.stdout.fileno()), "wb")
    os.dup2(sys.stderr.fileno(), sys.stdout.fileno())

    def emit(answer: object) -> None:
        try:
            out.write(msgspec.json.encode(answer) + b"\n")
            out.flush()
        except OSError:
            os._exit(0)

    try:
        for file, source in msgspec.json.decode(sys.stdin.buffer.readline() or b"{}").items():
            run_source(file, source)
        for line in sys.stdin.buffer:
            system.limit_processor_time(processor_s)
            emit(last_line(line, emit))
    except MemoryError:
        # Exit, because even writing an error needs memory. The server starts a new process.
        os._exit(OUT_OF_MEMORY)


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
