"""Check whether the server is ready for visitors, and describe it to `quorumscope doctor`."""

from collections.abc import Callable
from typing import Literal, TypeAlias

from itsdangerous import TimestampSigner
from msgspec import Struct

from webapp.store.log_store import DiskFull, StoreFailed

Fault: TypeAlias = Literal["stopping", "not_ticking", "store_failed", "disk_full"]

# Rooms update 30 times a second. After this time without an update, viewers notice that nothing moves.
TICK_S_MAX = 2.0

# How often to check the store, at most.
CHECK_STORE_EVERY_S = 1.0


class Health:
    """The server's health.

    Args:
        check_store: Tries to write to the store. Raises StoreFailed.
        clock: Returns the time in seconds.
    """

    def __init__(self, check_store: Callable[[], None], clock: Callable[[], float]) -> None:
        self.stopping = False
        self.check_store = check_store
        self._clock = clock
        self._ticked_s = clock()
        self._checked_s = -CHECK_STORE_EVERY_S
        self._store_faults: list[Fault] = []

    def ticked(self) -> None:
        """Note that all rooms have been updated."""
        self._ticked_s = self._clock()

    def faults(self) -> list[Fault]:
        """Return the reasons why this server shouldn't get new visitors. If there are none, it's ready."""
        faults: list[Fault] = []
        if self.stopping:
            faults.append("stopping")
        if self._clock() - self._ticked_s > TICK_S_MAX:
            faults.append("not_ticking")
        return faults + self._faults_of_store()

    def _faults_of_store(self) -> list[Fault]:
        now_s = self._clock()
        if now_s - self._checked_s >= CHECK_STORE_EVERY_S:
            # Set this before the check, so that other requests don't start another one while the store is slow.
            self._checked_s = now_s
            try:
                self.check_store()
                self._store_faults = []
            except StoreFailed as failed:
                self._store_faults = ["disk_full" if isinstance(failed, DiskFull) else "store_failed"]
        return self._store_faults


# The doctor's requests are valid for this long. The clocks of two computers may differ a little.
VALID_S = 300

# The site's secret that signs these requests. It also signs access tokens.
SECRET = "class tokens"


class Diagnosis(Struct):
    """What the server knows.

    Attributes:
        host: The request's Host header.
        forwarded_for: The addresses in its X-Forwarded-For header, one for each proxy.
        open_files: How many files the server can open.
        settings: The settings that differ from their defaults, without secrets.
    """

    version: str
    host: str
    forwarded_for: list[str]
    open_files: int
    settings: dict[str, str]


def doctor_signer(secret: bytes) -> TimestampSigner:
    """Return the signer of the doctor's requests, so that strangers get no answer."""
    return TimestampSigner(secret, salt="doctor")
