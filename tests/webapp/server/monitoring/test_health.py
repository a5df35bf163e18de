"""The readiness check, with a fake clock and a store that can fail."""

from webapp.server.monitoring import CHECK_STORE_EVERY_S, TICK_S_MAX, Health
from webapp.store.log_store import DiskFull, StoreFailed


class CheckedStore:
    def __init__(self) -> None:
        self.now_s = 100.0
        self.fault: StoreFailed | None = None
        self.checks = 0
        self.health = Health(self._ask, lambda: self.now_s)

    def _ask(self) -> None:
        self.checks += 1
        if self.fault:
            raise self.fault

    def after(self, seconds: float, *, ticking: bool = True) -> list[str]:
        self.now_s += seconds
        if ticking:
            self.health.ticked()
        return list(self.health.faults())


def test_a_working_site_has_no_faults() -> None:
    site = CheckedStore()
    assert site.after(0) == []
    assert site.after(3_600) == []


def test_a_stuck_clock_is_a_fault_until_it_ticks_again() -> None:
    site = CheckedStore()
    assert site.after(TICK_S_MAX, ticking=False) == []
    assert site.after(0.1, ticking=False) == ["not_ticking"]
    assert site.after(0.1) == []


def test_a_failed_store_is_a_fault_until_it_works_again() -> None:
    site = CheckedStore()
    assert site.after(0) == []
    site.fault = StoreFailed("locked")
    assert site.after(CHECK_STORE_EVERY_S) == ["store_failed"]
    site.fault = DiskFull("full")
    assert site.after(CHECK_STORE_EVERY_S) == ["disk_full"]
    site.fault = None
    assert site.after(CHECK_STORE_EVERY_S) == []


def test_the_store_is_checked_at_most_once_a_second() -> None:
    site = CheckedStore()
    for _ in range(1_000):
        site.after(CHECK_STORE_EVERY_S / 500)
    assert site.checks in (2, 3)


def test_a_stopping_server_says_so_with_its_other_faults() -> None:
    site = CheckedStore()
    site.fault = StoreFailed("locked")
    site.health.stopping = True
    assert site.after(60, ticking=False) == ["stopping", "not_ticking", "store_failed"]
