system: Redis
source: https://github.com/redis/redis/issues/6062
title: A planned failover turns back a counter
report: >-
  A script counted up once a second while its author started a failover by hand. The old leader kept accepting writes
  and then lost them, so the key fell back by ten seconds without an error.
text: This run isn’t Redis. It only shows an old leader that hasn’t heard of its replacement.

settings: {strategy: leader, w: 1}
script:
  - {at_ms: 0, command: {type: write, client: A, key: x, value: "80", via: n1}}
  - {at_ms: 4, command: {type: partition, groups: [[n1], [n2, n3]]}}
  - {at_ms: 5, command: {type: promote, node: n2}}
  - {at_ms: 8, command: {type: write, client: A, key: x, value: "91", via: n1}}
  - {at_ms: 12, command: {type: heal}}
  - {at_ms: 12, command: {type: gossip, node: n1}}
  - {at_ms: 18, command: {type: read, client: B, key: x, via: n2}}

fix:
  title: Hold writes until the old leader has stepped down
  text: >-
    The write waits until the failover is over, and goes to n2. Redis later added the command FAILOVER, which pauses
    writes for you.
  script:
    - {at_ms: 8, command: {type: heal}}
    - {at_ms: 8, command: {type: gossip, node: n1}}
    - {at_ms: 12, command: {type: write, client: A, key: x, value: "91", via: n2}}
