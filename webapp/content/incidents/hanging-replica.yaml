system: ScyllaDB
source: https://github.com/scylladb/scylladb/issues/7472
title: Two replicas are fine, and the read times out
report: >-
  Speculative retries add load, so someone proposed turning them off by default. The objection was that reads would then
  time out when a single replica fails.
steps:
  - until_ms: 5
    text: n2 hangs, and n1 hasn’t noticed yet.
  - until_ms: 9
    text: A read at QUORUM asks only two of the three replicas, and n2 is one of them.
  - until_ms: 16
    text: n1 waits for n2 until the timeout.
text: That takes seconds in a real cluster, and 8 ms here.

preset: cassandra
settings: {speculate_after_us: 0, detect_after_us: 60000}
script:
  - {at_ms: 0, command: {type: write, client: A, key: x, value: apple, via: n1}}
  - {at_ms: 5, command: {type: freeze, node: n2}}
  - {at_ms: 6, command: {type: read, client: B, key: x, via: n1}}
ends_after_ms: 12

fix:
  title: Keep speculative retries on
  text: After 3 ms without a reply, n1 also asks n3. The read is slower than usual, but it succeeds.
  settings: {speculate_after_us: 3000}
