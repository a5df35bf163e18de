"""The clock that the meter reads at every switch between tasks."""

import time

from webapp.server.limits.meter import EXACT_EVERY_S, ProcessorClock


def test_the_clock_stays_close_to_the_exact_processor_time_through_work_and_sleep() -> None:
    clock = ProcessorClock()
    readings = []
    for step in range(300):
        if step % 3:
            sum(range(5_000))
        else:
            time.sleep(0.000_5)
        before_s = time.thread_time()
        readings.append(clock())
        assert before_s - EXACT_EVERY_S <= readings[-1] <= time.thread_time() + EXACT_EVERY_S
    assert readings == sorted(readings)
