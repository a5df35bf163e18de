"""Offer a protocol for the duration of one test."""

from collections.abc import Iterator
from contextlib import contextmanager
from importlib import import_module

from engine.cluster import PROTOCOLS


@contextmanager
def own_protocols() -> Iterator[None]:
    """Forget the protocols that are registered in this block."""
    before = dict(PROTOCOLS)
    try:
        yield
    finally:
        PROTOCOLS.clear()
        PROTOCOLS.update(before)


@contextmanager
def chain_replication() -> Iterator[None]:
    """Offer the example's strategy, ``chain``."""
    with own_protocols():
        PROTOCOLS["chain"] = import_module("examples.chain_replication").ChainReplication
        yield
