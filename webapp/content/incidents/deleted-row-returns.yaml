system: ScyllaDB
source: https://github.com/scylladb/scylladb/issues/15243
title: A deleted row comes back
report: >-
  A user described how one of three replicas misses a delete at QUORUM, and the others purge the tombstone after ten
  days. The next repair copies the row back to all three.
steps:
  - until_ms: 10
    text: Ada deletes plum while n3 is down.
  - until_ms: 12
    text: We skip 11 days, so n1 and n2 purge their tombstones.
  - until_ms: 28
    text: Now nothing says that n3’s plum was deleted. The repair spreads it, and Ben reads it.
also:
  flickering-row:
    system: ScyllaDB
    source: https://github.com/scylladb/scylladb/issues/8970
  old-tombstone:
    system: Riak
    source: https://github.com/basho/riak_kv/pull/226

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
