system: ScyllaDB
source: https://github.com/scylladb/scylladb/issues/7082
title: A set loses items that it acknowledged
report: >-
  A Jepsen test created a row with a set, and added items to it with timestamps that were off by about a second. Roughly
  a third of the acknowledged items were missing at the end.
steps:
  - until_ms: 5
    text: Ada creates a set, which first clears it with a tombstone. Her clock is 10 ms ahead.
  - until_ms: 10
    text: Ben adds apple, which gets an earlier timestamp than the tombstone.
  - until_ms: 21
    text: He adds plum and reads the set. Only plum is left.
also:
  same-timestamp:
    system: Nessie + Cassandra
    source: https://github.com/projectnessie/nessie/pull/6332
  overtaken-write:
    system: gocql + Cassandra
    source: https://github.com/apache/cassandra-gocql-driver/issues/265
  early-transaction:
    system: ScyllaDB
    source: https://github.com/scylladb/scylladb/issues/7975

preset: cassandra
settings: {datatype: set, merge: timestamps}
script:
  - {at_ms: 0, command: {type: skew, actor: A, skew_us: 10000}}
  - {at_ms: 1, command: {type: clear, client: A, key: x, via: n1}}
  - {at_ms: 6, command: {type: add_item, client: B, key: x, value: apple, via: n2}}
  - {at_ms: 12, command: {type: add_item, client: B, key: x, value: plum, via: n2}}
  - {at_ms: 17, command: {type: read, client: B, key: x, via: n2}}

fix:
  title: Keep the clocks in sync
  text: With accurate timestamps, the test lost nothing. Here, too, both items come after the tombstone.
  script:
    - {at_ms: 0, command: {type: skew, actor: A, skew_us: 0}}
