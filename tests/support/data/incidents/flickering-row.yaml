system: ScyllaDB
source: https://github.com/scylladb/scylladb/issues/8970
title: Now it’s deleted, now it isn’t
report: >-
  A row was deleted, and no full repair ran within the grace period. After that, reads at QUORUM sometimes returned the
  row and sometimes didn’t.
text: >-
  n3 misses the delete, and we skip 11 days. n1 purges its tombstone, but n2 hasn’t compacted yet. A read that asks n2
  finds nothing, and any other finds plum. Read repair doesn’t pass on a tombstone that old.

preset: cassandra
# Our cassandra leaves an old tombstone out of its replies, and ScyllaDB didn't.
settings: {strategy: coordinator, r: 2, auto_compaction: false}
script:
  - {at_ms: 0, command: {type: write, client: A, key: x, value: plum, via: n1}}
  - {at_ms: 5, command: {type: crash, node: n3}}
  - {at_ms: 6, command: {type: delete, client: A, key: x, via: n1}}
  - {at_ms: 11, command: {type: skip_time, duration_us: 950400000000}}  # 11 days
  - {at_ms: 13, command: {type: compact, node: n1}}
  - {at_ms: 15, command: {type: restart, node: n3}}
  - {at_ms: 21, command: {type: link, source: n2, target: n3, cut: true}}  # So n3 hears from n1.
  - {at_ms: 22, command: {type: read, client: B, key: x, via: n2}}
  - {at_ms: 29, command: {type: read, client: B, key: x, via: n3}}
  - {at_ms: 36, command: {type: read, client: B, key: x, via: n2}}
  - {at_ms: 43, command: {type: read, client: B, key: x, via: n3}}

fix:
  title: Run a full repair
  text: >-
    ScyllaDB’s repair also sends old tombstones, so all reads agree again. That only works while a replica still has
    one.
  script:
    - {at_ms: 16, command: {type: repair, node: n2}}
