"""The real server, with one more route that tells how long it has kept everyone waiting.

It measures that itself, so that a fault in the server's own meter can't hide a stall.
"""

import faulthandler
import gc
import os
import signal
import sys
import time
from collections import Counter
from importlib import import_module
from types import FrameType
from typing import Any

import greenlet

ROUTE = "/longest-stretch"

SAMPLE_EVERY_S = 0.01
CALLERS_SHOWN = 4
# The last line that the server prints after SIGUSR1.
END_OF_TASKS = "No other task is waiting."


class Stopwatch:
    """The longest processor time between two switches of green threads, and where most of it was spent."""

    def __init__(self) -> None:
        self._is_running = False
        self._longest: dict[str, Any] = {"seconds": 0, "place": ""}
        self._places = Counter[str]()
        self._began_s = self._collection_began_s = 0.0

    def take(self) -> dict[str, Any]:
        """Return the longest stretch since the last call. The first call starts the measurement."""
        if not self._is_running:
            self._start()
        longest, self._longest = self._longest, {"seconds": 0, "place": ""}
        return longest

    def _start(self) -> None:
        self._is_running = True
        self._began_s = time.thread_time()
        self._servers_trace = greenlet.settrace(self._switch)
        gc.callbacks.append(self._time_collection)
        if hasattr(signal, "setitimer"):
            signal.signal(signal.SIGPROF, self._sample)
            signal.setitimer(signal.ITIMER_PROF, SAMPLE_EVERY_S, SAMPLE_EVERY_S)

    def _switch(self, event: Any, tasks: Any) -> None:
        now_s = time.thread_time()
        if now_s - self._began_s > self._longest["seconds"]:
            place = max(self._places, key=self._places.__getitem__, default="")
            self._longest = {"seconds": now_s - self._began_s, "place": place}
        self._places.clear()
        self._began_s = now_s
        if self._servers_trace:
            self._servers_trace(event, tasks)

    def _sample(self, _signal: int, frame: FrameType | None) -> None:
        self._places[_place_of(frame)] += 1

    def _time_collection(self, phase: str, _info: object) -> None:
        if phase == "start":
            self._collection_began_s = time.thread_time()
        else:
            seconds = time.thread_time() - self._collection_began_s
            self._places["garbage collection"] += round(seconds / SAMPLE_EVERY_S)


def _place_of(frame: FrameType | None) -> str:
    callers = []
    while frame and len(callers) < CALLERS_SHOWN:
        module = frame.f_globals.get("__name__", "")
        if module.startswith(("engine.", "webapp.")):
            callers.append(f"{module}.{frame.f_code.co_name}")
        frame = frame.f_back
    return " < ".join(callers)


def _print_waiting_tasks(_signal: int, _frame: FrameType | None) -> None:
    tasks = (task for task in gc.get_objects() if issubclass(type(task), greenlet.greenlet))
    places = Counter(_place_of(task.gr_frame) for task in tasks)
    lines = [f"{count} waiting in {place}" for place, count in places.items() if place]
    print(*lines, END_OF_TASKS, sep="\n", file=sys.stderr)


def main() -> None:
    # The backend patches the standard library, so it comes before all other imports of the server.
    backend = import_module("webapp.server.transport.eventlet_backend").serve
    from webapp.app import create_app
    from webapp.server.lifecycle import run
    from webapp.settings import from_environment

    def create_timed_app(*arguments: Any) -> Any:
        app, site = create_app(*arguments)
        app.add_url_rule(ROUTE, view_func=Stopwatch().take)
        return app, site

    if hasattr(faulthandler, "register"):
        signal.signal(signal.SIGUSR1, _print_waiting_tasks)
        # Unlike a handler in Python, this also works during a long call into C.
        faulthandler.register(signal.SIGUSR1, all_threads=False, chain=True)
    run(from_environment(os.environ), backend, create_timed_app, print)


if __name__ == "__main__":
    main()
