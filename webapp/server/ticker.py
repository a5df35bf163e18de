"""Update all rooms and classes about 30 times a second."""

import logging
import time
from collections.abc import Callable, Sequence

_log = logging.getLogger(__name__)

TICK_S = 0.03
# The minimum pause between two updates, so that other tasks can run even if the updates are late.
REST_S = 0.01


def tick_forever(
    ticks: Sequence[Callable[[], None]],
    ticked: Callable[[], None],
    late: Callable[[float], None],
    sleep: Callable[[float], object],
) -> None:
    """Run the update loop.

    Args:
        ticks: Functions to call for each update.
        ticked: Called after each successful update.
        late: Called before each update with its delay in seconds.
    """
    due_s = time.monotonic()
    while True:
        now_s = time.monotonic()
        late(max(0.0, now_s - due_s))
        try:
            for tick in ticks:
                tick()
            ticked()
        except Exception:
            # Keep going: the next update may work again.
            _log.exception("cannot update the rooms' clocks")
        # Subtract the update's duration from the pause.
        due_s = max(now_s + TICK_S, time.monotonic() + REST_S)
        sleep(due_s - time.monotonic())
