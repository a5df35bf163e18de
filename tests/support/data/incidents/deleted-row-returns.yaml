system: ScyllaDB
source: https://github.com/scylladb/scylladb/issues/15243
title: A deleted row comes back
report: >-
  A user described how one of three replicas misses a delete at QUORUM, and the others purge the tombstone after ten
  days. The next repair copies the row back to all three.

preset: cassandra
script:
  - {at_ms: 0, command: {type: write, client: A, key: x, value: plum, via: n1}}
  - {at_ms: 5, command: {type: crash, node: n3}}
  - {at_ms: 6, command: {type: delete, client: A, key: x, via: n1}}
  - {at_ms: 12, command: {type: skip_time, duration_us: 950400000000}}  # 11 days
  - {at_ms: 15, command: {type: restart, node: n3}}
  - {at_ms: 17, command: {type: repair, node: n3}}
  - {at_ms: 24, command: {type: read, client: B, key: x, via: n1}}

fix:
  title: Purge tombstones only after a repair
  text: >-
    ScyllaDB can wait for a repair before it purges a tombstone. After 11 days, n1 and n2 still have theirs, so the
    repair deletes plum on n3, too.
  settings: {tombstone_gc: repair}
