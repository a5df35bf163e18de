"""Lightweight transactions: Paxos for one key at a time, as in Cassandra's first version of it (CASSANDRA-5062).

A compare-and-set takes four round trips: prepare, read, propose, and commit. The rules are those of ``doPaxos`` and
``beginAndRepairPaxos`` in StorageProxy.java, and of Lamport, "Paxos Made Simple" (2001). This package has no strategy
of its own. A protocol subclasses the two roles to say who the replicas are, and how records are stored.
"""
# ruff: noqa: F401

from engine.protocols.paxos.acceptor import Acceptor, PaxosStorage
from engine.protocols.paxos.proposer import Proposer, Transaction
