system: etcd
source: https://github.com/etcd-io/etcd/issues/741
title: Consistent reads that weren’t
report: >-
  A Jepsen test showed that etcd could return an old value after a newer write, for a moment while the leader changed. A
  node that believed it was the leader answered reads from its own state.
steps:
  - until_ms: 7
    text: n1 is cut off, and n2 becomes the leader.
  - until_ms: 14
    text: Ada writes pear through n2.
  - until_ms: 18
    text: Then n1 gives Ben the old apple.
text: This run only models the rule, with three nodes and a promotion by hand.

settings: {strategy: leader, w: 2, timeout_us: 5000}
script:
  - {at_ms: 0, command: {type: write, client: A, key: x, value: apple, via: n1}}
  - {at_ms: 5, command: {type: partition, groups: [[B, n1], [A, n2, n3]]}}
  - {at_ms: 7, command: {type: promote, node: n2}}
  - {at_ms: 10, command: {type: write, client: A, key: x, value: pear, via: n2}}
  - {at_ms: 16, command: {type: read, client: B, key: x, via: n1}}
ends_after_ms: 9

fix:
  title: Confirm each read with a majority
  text: >-
    n1 can’t reach a majority, so Ben’s read fails instead of being stale. The price is one more round trip for each
    read.
  settings: {confirmed_reads: true}
