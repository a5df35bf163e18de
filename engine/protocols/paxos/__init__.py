"""Lightweight transactions: Paxos for one key at a time, as with Cassandra's default, ``paxos_variant: v1``.

A compare-and-set takes four round trips: prepare, read, propose, and commit. It follows ``doPaxos`` and
``beginAndRepairPaxos`` in StorageProxy.java, and Lamport, "Paxos Made Simple" (2001). This package isn't a strategy.
It has two roles that a leaderless protocol with consistency levels can add to its nodes.
"""
# ruff: noqa: F401

from engine.protocols.paxos.acceptor import Acceptor, PaxosStorage
from engine.protocols.paxos.proposer import Proposer, Transaction
