# The course. Every list reads this file. The chapters' texts are `chapter.<name>.*` in words/en/course.json.
#
# A lesson's challenges, incidents, and lab exercises are optional. `questions` has kinds from
# webapp/course/question_kinds.py, each with the lesson that a wrong answer leads to, unless the choice names another.
# Each lesson has at least one, which needs the lesson's rule.
# Only a live class has the `sandbox`, `be_the_node`, and `short_plan`: the lessons for a lecture of 50 minutes.
chapters:
  - name: replication
    sandbox: five-nodes
    be_the_node: true
    short_plan: [five-masters, version-numbers, read-by-majority]
    lessons:
      - {slug: one-leader, exercises: [one-node]}
      - {slug: five-masters, exercises: [write-to-all]}
      - {slug: version-numbers}
      - {slug: sleeping-node, challenges: [beyond_repair]}
      - {slug: read-by-majority, challenges: [slow_mail]}
    questions:
      failover_cause: one-leader
      enough_acks: five-masters
      newest_reply: version-numbers
      after_restart: sleeping-node
      after_ok: read-by-majority
    reading:
      "Dynamo: Amazon’s Highly Available Key-value Store": DeCandia et al., 2007

  - name: quorums
    sandbox: five-nodes
    lessons:
      - {slug: one-random-node}
      - {slug: tune-w-r-n, challenges: [front_page], exercises: [majorities, versions]}
      - {slug: how-stale}
      - {slug: how-many-may-fail, challenges: [amnesia], incidents: [two-copies]}
    questions:
      one_node: one-random-node
      choose_quorums: tune-w-r-n
      stale_reads: how-stale
      crashes: how-many-may-fail
    reading:
      "Weighted Voting for Replicated Data": Gifford, 1979
      "Probabilistically Bounded Staleness for Practical Partial Quorums": Bailis et al., 2012

  - name: failures
    sandbox: coordinator
    lessons:
      - {slug: fail-is-not-undone}
      - {slug: who-fans-out, incidents: [hanging-replica]}
      - {slug: who-is-down, challenges: [coup, succession]}
    questions:
      copies: fail-is-not-undone
      after_unknown: who-fans-out
      frozen_leader: who-is-down
      next_move: fail-is-not-undone
    reading:
      "Unreliable Failure Detectors for Reliable Distributed Systems": Chandra and Toueg, 1996

  - name: conflicts
    sandbox: riak
    lessons:
      - {slug: two-writers, challenges: [double_vision], exercises: [two-writers]}
      - {slug: deletes, challenges: [undead]}
      - {slug: values-that-merge, incidents: [lost-items]}
    questions:
      clock_skew: two-writers
      vectors: two-writers
      after_delete: deletes
      shared_cart: values-that-merge
      conflict_cause: two-writers
    reading:
      "Time, Clocks, and the Ordering of Events in a Distributed System": Lamport, 1978
      "A Comprehensive Study of Convergent and Commutative Replicated Data Types": Shapiro et al., 2011

  - name: consistency
    sandbox: five-nodes
    lessons:
      - slug: new-old-inversion
        challenges: [perfect_crime]
        incidents: [stale-leader]
        exercises: [writing-back, duplicates, restarts]
      - {slug: sessions, challenges: [last_ticket]}
      - {slug: compare-and-set, challenges: [unfinished_business], incidents: [unsettled-transaction], exercises: [paxos]}
    questions:
      second_read: new-old-inversion
      linearizable: new-old-inversion
      with_session: sessions
      two_claims: compare-and-set
      choose_guarantee: compare-and-set
    reading:
      "Linearizability: A Correctness Condition for Concurrent Objects": Herlihy and Wing, 1990
      "Session Guarantees for Weakly Consistent Replicated Data": Terry et al., 1994
      "Paxos Made Simple": Lamport, 2001

  - name: scale
    sandbox: ring
    lessons:
      - {slug: consistent-hashing, incidents: [more-copies]}
      - {slug: sloppy-quorums, challenges: [never_say_no]}
      - {slug: gossip-at-scale, challenges: [night_shift], exercises: [gossip]}
      - {slug: data-centers, challenges: [two_shores], incidents: [each-quorum]}
      - {slug: leader-or-leaderless}
    questions:
      ring_walk: consistent-hashing
      across_partition: sloppy-quorums
      push_or_pull: gossip-at-scale
      merkle_trees: gossip-at-scale
      choose_levels: data-centers
      leader_or_not: leader-or-leaderless
    reading:
      "Consistent Hashing and Random Trees": Karger et al., 1997
      "Epidemic Algorithms for Replicated Database Maintenance": Demers et al., 1987

  - name: cassandra
    sandbox: console
    lessons:
      - {slug: say-it-in-cassandra}
      - {slug: down-for-six-hours}
    questions: {}
    reading:
      "Cassandra: A Decentralized Structured Storage System": Lakshman and Malik, 2010

# Kinds that have left their check. Assignments and teachers' chapters that have them still work.
retired_questions:
  replication_cause: read-by-majority
  slow_nodes: tune-w-r-n
  after_fail: fail-is-not-undone
  coordinator_crashes: who-fans-out
  after_error: fail-is-not-undone
  two_clocks: two-writers
  last_seat: compare-and-set
  across_datacenters: data-centers
  gossip_rounds: gossip-at-scale

# Reports that aren't a case to solve. A lesson's end links to them. Their titles are `course.report.<name>`.
reports:
  missed-write:
    lesson: sleeping-node
    system: Weaviate
    source: https://github.com/weaviate/weaviate/issues/5143
  failed-write:
    lesson: fail-is-not-undone
    system: Qdrant
    source: https://github.com/qdrant/qdrant/issues/4626
  manual-failover:
    lesson: who-is-down
    system: Redis
    source: https://github.com/redis/redis/issues/6062
  same-timestamp:
    lesson: two-writers
    system: Nessie on Cassandra
    source: https://github.com/projectnessie/nessie/pull/6332
  overtaken-write:
    lesson: two-writers
    system: gocql on Cassandra
    source: https://github.com/apache/cassandra-gocql-driver/issues/265
  deleted-row-returns:
    lesson: deletes
    system: ScyllaDB
    source: https://github.com/scylladb/scylladb/issues/15243
  flickering-row:
    lesson: deletes
    system: ScyllaDB
    source: https://github.com/scylladb/scylladb/issues/8970
  old-tombstone:
    lesson: deletes
    system: Riak
    source: https://github.com/basho/riak_kv/pull/226
  counted-twice:
    lesson: values-that-merge
    system: gocql + ScyllaDB
    source: https://github.com/scylladb/gocql/issues/1075
  early-transaction:
    lesson: compare-and-set
    system: ScyllaDB
    source: https://github.com/scylladb/scylladb/issues/7975
  hint-window:
    lesson: sloppy-quorums
    system: Cassandra
    source: https://docs.datastax.com/en/cassandra/2.1/cassandra/dml/dml_about_hh_c.html
  far-coordinator:
    lesson: data-centers
    system: Astyanax on Cassandra
    source: https://github.com/Netflix/astyanax/issues/268
  two-zones:
    lesson: data-centers
    system: Cortex
    source: https://github.com/cortexproject/cortex/issues/2351
