system: ScyllaDB
source: https://github.com/scylladb/scylladb/issues/7082
title: A set loses items that it acknowledged
report: >-
  A Jepsen test created a row with a set, and added items to it with timestamps that were off by about a second. Roughly
  a third of the acknowledged items were missing at the end.
text: With accurate timestamps, the test lost nothing.

preset: cassandra
settings: {datatype: set, merge: timestamps}
script:
  - {at_ms: 0, command: {type: skew, actor: A, skew_us: 10000}}
  - {at_ms: 1, command: {type: clear, client: A, key: x, via: n1}}
  - {at_ms: 6, command: {type: add_item, client: B, key: x, value: apple, via: n2}}
  - {at_ms: 12, command: {type: add_item, client: B, key: x, value: plum, via: n2}}
  - {at_ms: 17, command: {type: read, client: B, key: x, via: n2}}

cause:
  asks: Where did the apple go?
  situation: >-
    Ada creates a set, which first clears it with a tombstone. Later, Ben adds apple (t=6) and plum (t=12). Both are
    OK, but he only reads plum.
  ends: ["{plum}"]
  choices:
    overwritten:
      label: The plum replaced it
      why: Here are the same two adds with accurate clocks, and both stay. Each item has its own timestamp.
      without_ms: [0]
    missed:
      label: It didn’t reach every replica
      why: Here, the clocks are accurate, and n1 misses the apple. Ben still reads it, because the quorums overlap.
      without_ms: [0]
      script:
        - {at_ms: 5.5, command: {type: crash, node: n1}}
        - {at_ms: 11, command: {type: restart, node: n1}}
    skew:
      label: The tombstone beat it
      why: >-
        That’s clock skew: Ada’s clock is 10 ms ahead. Her tombstone has t=11, so it beats apple’s t=6, but not plum’s
        t=12.

fix:
  asks: What fixes it?
  situation: Ada’s clock is ahead, so her tombstone beats an item that came after it. Ben should read both items.
  ends: ["{apple, plum}"]
  choices:
    clocks:
      label: Keep the clocks in sync
      why: The tombstone now has t=1, so both items beat it. That only holds while clock skew is less than the gap between writes.
      without_ms: [0]
    all:
      label: Wait for all three replicas
      why: All three replicas already had the apple. On each of them, the tombstone’s t=11 beats its t=6.
      settings: {write_level: ALL, read_level: ALL}
    repair:
      label: Run a repair before the read
      why: The replicas already agree, so the repair changes nothing. The tombstone’s t=11 still beats apple’s t=6.
      without_ms: [17]
      script:
        - {at_ms: 16.5, command: {type: repair}}
        - {at_ms: 24, command: {type: read, client: B, key: x, via: n2}}
