"""A job that gives another one a little processor time, and then interrupts it. That keeps the process usable."""

import _thread
import signal
import threading
import time

from msgspec import Struct

from webapp.server.jobs import Answer, Emit, Job, decoded

# The only field of the answer if the time wasn't enough.
UNFINISHED = "unfinished"

# No real signal is sent: ``interrupt_main`` only calls its handler. Every system has this one, and it's unused here.
_SIGNAL = signal.SIGABRT


class _TimeIsUp(BaseException):
    """It isn't an ``Exception``, so that the job doesn't catch it."""


class FirstTry(Job, frozen=True):
    """An encoded job, which may use this many ``seconds`` once its module is imported. Only run it in a child."""

    job: str
    seconds: float

    def run(self, emit: Emit) -> Struct | Answer:
        job = decoded(self.job.encode())
        is_over = threading.Event()

        def interrupt(*_: object) -> None:
            if not is_over.is_set():
                raise _TimeIsUp

        signal.signal(_SIGNAL, interrupt)
        timer = threading.Thread(target=self._wait, args=(is_over,), daemon=True)
        timer.start()
        try:
            try:
                return job.run(emit)
            finally:
                is_over.set()
        except _TimeIsUp:
            return {UNFINISHED: True}
        finally:
            # Otherwise, it might interrupt the next job.
            timer.join()

    def _wait(self, is_over: threading.Event) -> None:
        until_s = time.process_time() + self.seconds
        while not is_over.wait(max(0, until_s - time.process_time())):
            if time.process_time() >= until_s:
                _thread.interrupt_main(_SIGNAL)
                return
