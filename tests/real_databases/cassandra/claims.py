"""What the course says about Cassandra, and which story tries it. A test finds the sentences that are missing here.

A claim is a code of the catalog, the name of an incident, a part of a sentence in the essay or in a lesson, or the
label of a point in docs/ideas/simplifications.md.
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
    "ONE is stale, and gossip carries no data": [
        "faq.gossip.answer",
        "Gossip",
        "Cassandra’s gossip carries no rows",
    ],
    "A read waits for its repair": ["Cassandra’s read repair is blocking by default"],
    "Speculative retries": ["hanging-replica", "Cassandra’s coordinator asks another node"],
    "Local quorums miss far writes": ["each-quorum", "its majorities only overlap within one data center"],
    "New copies are empty": ["setting.moves_data.means", "more-copies"],
    "A stop is announced, but a kill isn't": ["Failure detection"],
    "Only ANY counts a hint": [
        "faq.hinted-handoff.answer",
        "term.hinted-handoff.means",
        "Cassandra counts hints only at level ANY",
    ],
    "Hints expire with the grace period": ["setting.gc_grace_us.means"],
    "An old tombstone stops working": ["term.grace-period.means", "setting.auto_compaction.means"],
    "A deleted value comes back": ["setting.tombstone_gc.timeout"],
    "Ties between timestamps": ["term.tie.means"],
    "A wrong clock loses a write": [
        "faq.read-your-writes.answer",
        "Cassandra uses timestamps",
        "in Cassandra, clocks can put writes in the wrong order",
    ],
    "A wrong clock expires a value early": ["guarantees.caveat.early_expiry"],
    "A wrong clock loses a set's item": ["setting.merge.timestamps", "lost-items"],
    "A repeated increment counts twice": ["guarantees.why.retried"],
    "One transaction wins, despite wrong clocks": ["faq.compare-and-set.answer"],
    "A transaction needs four rounds": ["term.paxos.means", "The database Cassandra uses Paxos"],
    "An Unavailable transaction still happens": ["term.unavailable.means"],
    "A timed-out transaction happens later": ["unsettled-transaction", "guarantees.caveat.unfinished_proposal"],
    "A proposal expires": ["guarantees.caveat.expired_proposal"],
    "LOCAL_SERIAL misses a far transaction": ["guarantees.caveat.local_serial_read"],
    "A cached proposal doesn't expire": ["Cached proposals"],
    "A kill loses new hints": ["Hint timer"],
    "An increment doesn't reach any replica": ["Counters"],
    "More copies than nodes": ["More copies than nodes"],
}

# By the words that the generated page lists them with.
NOT_TRIED = {
    "The drivers' defaults: levels, timestamps, routing, failover, and retries of increments": [
        "Cassandra’s Python driver retries increments",
        "setting.timestamps.client",
        "Choice of coordinator",
    ],
    "What's inside digests and gossip": ["Digests", "nodes pass each other’s heartbeats around"],
    "The dynamic snitch, the default speculative retry, and late requests": [
        "Choice of replicas",
        "Speculative retry",
        "Late requests",
    ],
    "Power failures and lost disks": [
        "Commit log",
        "Lost disks",
    ],
    "Paxos v2, batches, and ties between TTLs": [
        "Paxos variant",
        "One cell",
        "Whole seconds",
    ],
    "Distance, single lost messages, and SimpleStrategy between data centers": [
        "Distance",
    ],
    "Joining and leaving nodes, except by hand": [
        "Removing a dead node",
        "Former replicas",
        "guarantees.real_members",
    ],
    "ScyllaDB, including its purges after a repair": ["Old tombstones"],
}

# Labels and history, with nothing to run.
NO_CLAIMS = [
    "caption.note.switched.strategy=cassandra",
    "faq.dynamodb.answer",
    "faq.local-quorum.also",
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
