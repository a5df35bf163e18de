"""Locks by key."""

import weakref

from webapp.server.locks import LocksByKey


def test_a_lock_only_keeps_out_its_own_key() -> None:
    locks = LocksByKey()
    with locks["kitchen"]:
        assert locks["kitchen"].locked()
        assert not locks["cellar"].locked()
    assert not locks["kitchen"].locked()


def test_a_lock_that_no_one_needs_is_forgotten() -> None:
    locks = LocksByKey()
    reference = weakref.ref(locks["kitchen"])
    assert reference() is None
