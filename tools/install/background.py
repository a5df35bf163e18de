"""Get the lab and the docs while the server runs.

This process reads the server's output, and passes it on. That tells it when the server is up.
"""

import os
import signal
import sys
import threading
from collections.abc import Callable

from tools.install import steps
from tools.install.environment import CannotInstall, Environment, setup_lock
from webapp.paths import lab_runtime

# The first page gets the processor and the network to itself for this long.
HEAD_START_S = 2
CHECK_SERVER_EVERY_S = 0.5


def main() -> None:
    stopping = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: stopping.set())
    server = os.getppid()
    environment = Environment()
    builder = threading.Thread(target=get_lab_and_docs, args=(environment, stopping), daemon=True)
    reader = threading.Thread(target=pass_on_output, args=(builder.start,), daemon=True)
    reader.start()
    # With --open, a browser can keep the output open after the server has ended.
    while reader.is_alive() and os.getppid() == server:
        reader.join(CHECK_SERVER_EVERY_S)
    stopping.set()
    environment.stop()
    reader.join(CHECK_SERVER_EVERY_S)


def pass_on_output(on_server_up: Callable[[], None]) -> None:
    # Python can't exit while a thread waits in a buffered file.
    for line in os.fdopen(sys.stdin.fileno(), "rb", buffering=0, closefd=False):
        sys.stdout.buffer.write(line)
        sys.stdout.flush()
        if line.startswith(b"Quorumscope is at "):
            on_server_up()


def get_lab_and_docs(environment: Environment, stopping: threading.Event) -> None:
    if stopping.wait(HEAD_START_S):
        return
    is_missing = lab_runtime() is None
    if is_missing:
        print("You can start now. The lab and the docs are being set up in the background.", flush=True)
    try:
        with setup_lock():
            for step in steps.extra(environment, "build-site"):
                if not step.is_done():
                    step.run()
    except (CannotInstall, OSError) as error:
        if not stopping.is_set():
            print(f"{error}\nThis only affects the lab and the docs. The next start tries again.", file=sys.stderr)
        return
    if is_missing:
        print("The lab and the docs are ready.", flush=True)


if __name__ == "__main__":
    main()
