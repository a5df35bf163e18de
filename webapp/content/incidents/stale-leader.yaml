system: etcd
source: https://github.com/etcd-io/etcd/issues/741
title: Consistent reads that weren’t
report: >-
  A Jepsen test showed that etcd could return an old value after a newer write, for a moment while the leader changed. A
  node that believed it was the leader answered reads from its own state.
text: This run only models the rule, with three nodes and a promotion by hand.

settings: {strategy: leader, w: 2, timeout_us: 5000}
script:
  - {at_ms: 0, command: {type: write, client: A, key: x, value: apple, via: n1}}
  - {at_ms: 5, command: {type: partition, groups: [[B, n1], [A, n2, n3]]}}
  - {at_ms: 7, command: {type: promote, node: n2}}
  - {at_ms: 10, command: {type: write, client: A, key: x, value: pear, via: n2}}
  - {at_ms: 16, command: {type: read, client: B, key: x, via: n1}}
ends_after_ms: 9

cause:
  asks: Why did Ben read apple?
  situation: >-
    After a failover, Ada writes pear, and a majority stores it. Only leaders answer reads. Still, Ben’s later read is
    stale.
  ends: [ok, apple]
  choices:
    one_missed:
      label: One node missed the pear
      why: Here, n1 misses the pear, but Ben asks the new leader, and gets it. An old copy does no harm until it’s read.
      script:
        - {at_ms: 5, command: {type: partition, groups: [[n1], [A, B, n2, n3]]}}
        - {at_ms: 16, command: {type: read, client: B, key: x, via: n2}}
    two_leaders:
      label: n1 thinks that it still leads
      why: That’s split brain. n1 is cut off, so it hasn’t heard of n2’s term. It answers Ben from its own copy.
    lost:
      label: A second failover lost the pear
      why: Here, n2 crashes after the OK, and n3 takes over. It was in the majority that stored pear, so Ben reads that.
      script:
        - {at_ms: 5, command: {type: partition, groups: [[n1], [A, B, n2, n3]]}}
        - {at_ms: 15, command: {type: crash, node: n2}}
        - {at_ms: 16, command: {type: promote, node: n3}}
        - {at_ms: 18, command: {type: read, client: B, key: x, via: n3}}

fix:
  asks: What fixes it?
  situation: >-
    The old leader is cut off, and answers from its own copy. Ada’s write must still be OK. Ben may get an error, but no
    stale value.
  ends: [ok, fail]
  choices:
    all:
      label: Make writes wait for all three nodes
      why: Now Ada gets no OK while any node is cut off. That trades Ben’s problem for hers.
      settings: {w: 3}
    gossip:
      label: Let n1 gossip before the read
      why: n1 can’t reach another node, so it learns nothing. Ben’s read is still stale.
      script:
        - {at_ms: 14, command: {type: gossip, node: n1}}
    confirm:
      label: Confirm each read with a majority
      why: n1 can’t reach a majority, so Ben’s read fails instead of being stale. The price is one more round trip per read.
      settings: {confirmed_reads: true}
