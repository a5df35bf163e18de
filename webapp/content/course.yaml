# The course. Every list reads this file. The chapters' texts are `chapter.<name>.*` in words/en/course.json.
#
# A lesson's challenges, incidents, and lab exercises are optional. `questions` has kinds from
# webapp/course/question_kinds.py, each with the lesson that a wrong answer leads to, unless the choice names another.
# Only a live class has the `sandbox` and `be_the_node`.
chapters:
  - name: replication
    sandbox: five-nodes
    be_the_node: true
    lessons:
      - {slug: one-leader, incidents: [manual-failover], exercises: [one-node]}
      - {slug: five-masters, exercises: [write-to-all]}
      - {slug: version-numbers}
      - {slug: sleeping-node, challenges: [beyond_repair], incidents: [missed-write]}
      - {slug: read-by-majority, challenges: [slow_mail]}
    questions:
      newest_reply: version-numbers
      after_restart: sleeping-node
      after_ok: read-by-majority
      replication_cause: read-by-majority
    reading:
      "Dynamo: Amazon’s Highly Available Key-value Store": DeCandia et al., 2007

  - name: quorums
    sandbox: five-nodes
    lessons:
      - {slug: one-random-node}
      - {slug: tune-w-r-n, challenges: [front_page], exercises: [majorities, versions]}
      - {slug: how-stale, incidents: [hanging-replica]}
      - {slug: how-many-may-fail, challenges: [amnesia], incidents: [two-copies]}
    questions:
      slow_nodes: tune-w-r-n
      stale_reads: how-stale
      crashes: how-many-may-fail
      choose_quorums: tune-w-r-n
    reading:
      "Weighted Voting for Replicated Data": Gifford, 1979
      "Probabilistically Bounded Staleness for Practical Partial Quorums": Bailis et al., 2012

  - name: failures
    sandbox: coordinator
    lessons:
      - {slug: fail-is-not-undone, incidents: [failed-write]}
      - {slug: who-fans-out, incidents: [counted-twice]}
      - {slug: who-is-down, challenges: [coup, succession]}
    questions:
      after_fail: fail-is-not-undone
      copies: fail-is-not-undone
      coordinator_crashes: who-fans-out
      frozen_leader: who-is-down
      after_error: fail-is-not-undone
    reading:
      "Unreliable Failure Detectors for Reliable Distributed Systems": Chandra and Toueg, 1996

  - name: conflicts
    sandbox: riak
    lessons:
      - {slug: two-writers, challenges: [double_vision], incidents: [lost-items], exercises: [two-writers]}
      - {slug: deletes, challenges: [undead], incidents: [deleted-row-returns]}
      - {slug: values-that-merge}
    questions:
      two_clocks: two-writers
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
      with_session: sessions
      last_seat: compare-and-set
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
      across_partition: sloppy-quorums
      across_datacenters: data-centers
      choose_levels: data-centers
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
  gossip_rounds: gossip-at-scale

# Addresses of earlier versions, and where they lead now.
moved:
  lessons: course
  lessons/quiz: course
  incidents: course?q=incidents
  my-cluster: scenario/cassandra

  challenges/two_against_four: lessons/read-by-majority
  challenges/one_spare: lessons/tune-w-r-n
  challenges/fire_drill: lessons/how-many-may-fail
  challenges/two_captains: lessons/who-is-down
  challenges/wrong_clock: lessons/two-writers
  challenges/double_count: lessons/values-that-merge
  challenges/now_you_see_it: lessons/new-old-inversion
  challenges/no_way_back: lessons/new-old-inversion
  challenges/sticky: lessons/sessions
  challenges/own_post: lessons/sessions
  challenges/refresh: lessons/sessions
  challenges/understudies: lessons/sloppy-quorums

  incidents/flickering-row: incidents/deleted-row-returns
  incidents/flickering-row/fix: incidents/deleted-row-returns
  incidents/old-tombstone: incidents/deleted-row-returns
  incidents/old-tombstone/fix: incidents/deleted-row-returns
  incidents/same-timestamp: incidents/lost-items
  incidents/same-timestamp/fix: incidents/lost-items
  incidents/overtaken-write: incidents/lost-items
  incidents/overtaken-write/fix: incidents/lost-items
  incidents/early-transaction: incidents/lost-items
  incidents/early-transaction/fix: incidents/lost-items
  incidents/hint-window: incidents/missed-write
  incidents/hint-window/fix: incidents/missed-write
  incidents/far-coordinator: incidents/each-quorum
  incidents/far-coordinator/fix: incidents/each-quorum
  incidents/two-zones: incidents/two-copies
  incidents/two-zones/fix: incidents/two-copies

  scenario/smallest-quorums: lessons/tune-w-r-n
  scenario/slow-node: lessons/tune-w-r-n
  scenario/wiped-node: lessons/how-many-may-fail
  scenario/same-write-again: lessons/fail-is-not-undone
  scenario/one-way-cut: lessons/fail-is-not-undone
  scenario/last-seat: lessons/compare-and-set
  scenario/hint-lost: lessons/sloppy-quorums
  scenario/ask-first: lessons/version-numbers
  scenario/second-round: lessons/version-numbers
  scenario/written-twice: lessons/version-numbers
  scenario/written-once: lessons/version-numbers
