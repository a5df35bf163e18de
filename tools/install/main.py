"""Install what the first page needs, and start the server."""

import os
import signal
import subprocess
import sys
from concurrent.futures import FIRST_EXCEPTION, Future, ThreadPoolExecutor, wait

from tools.install import ROOT, steps
from tools.install.environment import PYTHON, CannotInstall, Environment, setup_lock
from webapp.paths import LOCKS

DOT_EVERY_S = 2
# What a shell reports after Ctrl+C.
INTERRUPTED = 130


def main(arguments: list[str]) -> int | str:
    """Do what run.py describes. Return the exit status, or a sentence about what went wrong."""
    only_installs = arguments[:1] == ["--install"]
    locks = arguments[1:] if only_installs else []
    known = sorted(file.stem for file in LOCKS.glob("*.txt"))
    if unknown := [name for name in locks if name not in known]:
        return f"There's no {unknown[0]}.txt in requirements, so choose from: {', '.join(known)}."
    # Like the server, also stop at SIGINT if a script has started this in the background, where Python ignores it.
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.default_int_handler)
    try:
        with setup_lock():
            environment = Environment()
            names = sorted({*locks, *steps.earlier_extras()})
            extras = [[step] for name in names for step in steps.extra(environment, name)]
            _install(environment, [*steps.first_page(environment), *extras])
        return 0 if only_installs else _serve(arguments)
    except CannotInstall as error:
        return str(error)
    except OSError as error:
        return f"Can't install Quorumscope here ({error}), so copy this folder to a place that you can write to."
    except KeyboardInterrupt:
        print("Stopped. The same command continues from here.", file=sys.stderr)
        return INTERRUPTED


def _install(environment: Environment, stages: list[list[steps.Step]]) -> None:
    """Run the steps that aren't done yet, and show them. The first failure stops the others."""
    needed = [step for stage in stages for step in stage if not step.is_done()]
    with ThreadPoolExecutor() as pool:
        try:
            for stage in stages:
                if now := [step for step in stage if step in needed]:
                    lines = [f"[{needed.index(step) + 1}/{len(needed)}] {step.title} ..." for step in now]
                    print("\n".join(lines), end="", flush=True)
                    _wait_with_dots({pool.submit(step.run) for step in now})
        finally:
            environment.stop()


def _wait_with_dots(running: set[Future[None]]) -> None:
    try:
        while running:
            finished, running = wait(running, DOT_EVERY_S, FIRST_EXCEPTION)
            for future in finished:
                future.result()
            print("." if running else "", end="", flush=True)
    finally:
        print(flush=True)


def _serve(options: list[str]) -> int:
    """Become the server, so that it gets all signals. Windows can't do that, so wait there for its exit status."""
    background = subprocess.Popen([PYTHON, "-m", "tools.install.background"], cwd=ROOT, stdin=subprocess.PIPE)
    assert background.stdin
    # With -P, the code in this folder runs even if the current folder is another checkout.
    server = [str(PYTHON), "-P", "-u", "-m", "quorumscope", "serve", *options]
    if os.name == "nt":
        # The server gets Ctrl+C, too.
        signal.signal(signal.SIGINT, lambda *_: None)
        with background:
            return subprocess.call(server, stdout=background.stdin)
    os.dup2(background.stdin.fileno(), sys.stdout.fileno())
    return os.execv(PYTHON, server)
