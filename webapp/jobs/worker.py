"""The child process (``python -m webapp.jobs.worker``). It reads jobs from stdin, and writes JSON lines to stdout.

The first field of a job's last line is ``done`` or ``error``. When stdin closes, the process ends immediately, even
during a job. So it never outlives the server.
"""

import os
import queue
import signal
import sys
import threading

import msgspec

import webapp.jobs.password_tasks  # noqa: F401 (it registers its jobs)
from webapp.jobs.tasks import Answer, last_line

# A lower priority than the server's, because frames are more urgent.
_NICENESS = 10

_jobs: queue.SimpleQueue[bytes] = queue.SimpleQueue()


def main() -> None:
    # Ctrl+C also reaches this process, but the server decides when it ends.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    os.nice(_NICENESS)
    # Redirect all other output, so that the pipe only contains answers.
    out = os.fdopen(os.dup(sys.stdout.fileno()), "wb")
    os.dup2(sys.stderr.fileno(), sys.stdout.fileno())
    threading.Thread(target=_listen, daemon=True).start()

    def emit(answer: Answer) -> None:
        try:
            out.write(msgspec.json.encode(answer) + b"\n")
            out.flush()
        except BrokenPipeError:
            os._exit(0)

    while True:
        emit(last_line(_jobs.get(), emit))


def _listen() -> None:
    """Queue new jobs, and exit when the server ends."""
    for line in sys.stdin.buffer:
        _jobs.put(line)
    os._exit(0)


if __name__ == "__main__":
    main()
