"""What the course says about Cassandra, and which story tries it. A test finds the sentences that are missing here.

A claim is a code of the catalog, the name of an incident, or a part of a sentence in the essay or in a lesson.
"""

# By the title of the story.
TRIED = {
    "Levels with one node down": [
        "term.consistency-level.means",
        "term.unavailable.means",
        "outcome.unavailable_write",
        "question.rule.strategy.strategy=cassandra",
        "Cassandra works this way",
        "Cassandra calls a majority QUORUM",
        "In Cassandra, you ask for ONE, QUORUM, or ALL",
    ],
    "Two copies spare no node": ["two-copies"],
    "ONE is stale, and gossip carries no data": [
        "faq.gossip.answer",
        "mycluster.cassandra.7",
        "missed-write",
        "Cassandra’s gossip carries no rows",
    ],
    "A read waits for its repair": ["Cassandra’s read repair is blocking by default"],
    "Speculative retries": ["hanging-replica", "Cassandra’s coordinator asks another node"],
    "Local quorums miss far writes": ["each-quorum", "its majorities only overlap within one data center"],
    "New copies are empty": ["setting.moves_data.means", "more-copies", "mycluster.note.new_replicas"],
    "A stop is announced, but a kill isn't": ["mycluster.cassandra.2"],
    "Only ANY counts a hint": [
        "faq.hinted-handoff.answer",
        "term.hinted-handoff.means",
        "Cassandra counts hints only at level ANY",
    ],
    "ANY loses a write": ["mycluster.any_how"],
    "Hints expire with the grace period": ["setting.gc_grace_us.means"],
    "An old tombstone stops working": ["term.grace-period.means", "setting.auto_compaction.means"],
    "A deleted value comes back": ["setting.tombstone_gc.timeout", "deleted-row-returns"],
    "Ties between timestamps": ["term.tie.means"],
    "A wrong clock loses a write": [
        "faq.read-your-writes.answer",
        "Cassandra uses timestamps",
        "in Cassandra, clocks can put writes in the wrong order",
    ],
    "A wrong clock expires a value early": ["guarantees.caveat.early_expiry"],
    "A wrong clock loses a set's item": ["setting.merge.timestamps", "lost-items"],
    "A repeated increment counts twice": ["counted-twice", "mycluster.note.counter", "mycluster.note.counter_at_any"],
    "One transaction wins, despite wrong clocks": ["faq.compare-and-set.answer"],
    "A transaction needs four rounds": ["term.paxos.means", "The database Cassandra uses Paxos"],
    "An Unavailable transaction still happens": ["term.unavailable.means"],
    "A timed-out transaction happens later": ["unsettled-transaction", "guarantees.caveat.unfinished_proposal"],
    "A proposal expires": ["guarantees.caveat.expired_proposal"],
    "LOCAL_SERIAL misses a far transaction": ["guarantees.caveat.local_serial_read"],
    "A cached proposal doesn't expire": ["mycluster.cassandra.16"],
    "A kill loses new hints": ["mycluster.cassandra.11"],
    "An increment doesn't reach any replica": ["mycluster.cassandra.12"],
    "More copies than nodes": ["mycluster.cassandra.14", "mycluster.note.missing_copies"],
}

# test_procedures.py tries these.
PROCEDURES = [
    "mycluster.none.database",
    "mycluster.procedure.how",
    "mycluster.step.start",
    "mycluster.step.start.nodes=",
]

# By the words that the generated page lists them with.
NOT_TRIED = {
    "The drivers' defaults: levels, timestamps, routing, failover, and retries of increments": [
        "Cassandra’s Python driver retries increments",
        "setting.timestamps.client",
        "mycluster.failover_how",
        "mycluster.note.no_level",
        "mycluster.cassandra.6",
    ],
    "What's inside digests and gossip": ["mycluster.cassandra.1", "nodes pass each other’s heartbeats around"],
    "The dynamic snitch, the default speculative retry, and late requests": [
        "mycluster.cassandra.3",
        "mycluster.cassandra.5",
        "mycluster.cassandra.10",
    ],
    "Power failures, `durable_writes`, and lost disks": [
        "mycluster.cassandra.8",
        "mycluster.note.not_durable",
        "mycluster.cassandra.17",
    ],
    "Paxos v2, views, batches, and ties between TTLs": [
        "mycluster.cassandra.15",
        "mycluster.note.view",
        "mycluster.cassandra.4",
        "mycluster.cassandra.13",
    ],
    "Distance, single lost messages, and SimpleStrategy between data centers": [
        "mycluster.cassandra.9",
        "mycluster.note.one_datacenter",
    ],
    "Logins without `system_auth`, and transactions while two nodes join": [
        "mycluster.note.auth",
        "mycluster.note.two_pending",
    ],
    "ScyllaDB, including its purges after a repair": ["mycluster.scylladb.1"],
}

# Labels and history, with nothing to run.
NO_CLAIMS = [
    "caption.note.switched.strategy=cassandra",
    "faq.dynamodb.answer",
    "faq.local-quorum.also",
    "mycluster.note.is_cassandra",
    "mycluster.preset.cassandra",
    "nav.console",
    "terminal.simulated",
    "setting.strategy.is_cassandra",
    "setting.ties.is_cassandra",
    "sides.with.strategy.cassandra",
    "strategy.cassandra.means",
    "Cassandra, ScyllaDB, and Riak are built on it",
    "Cassandra’s page on",
    "Switch to Cassandra",
    "chapter.cassandra.about",
    "Cassandra calls n the replication factor",
    "Say it in Cassandra",
    "The bakery has moved to Cassandra",
]
