system: Grafana Mimir
source: https://github.com/grafana/mimir/issues/4993
title: One node stops, and writes fail
report: >-
  A team ran three nodes with a replication factor of two, and stopped one of them. Writes failed, because they needed
  two live replicas.
text: This run only models the rule.

settings: {n: 2, w: 2, r: 2, versions: counter}
script:
  - {at_ms: 0, command: {type: write, client: A, key: x, value: apple}}
  - {at_ms: 5, command: {type: crash, node: n2}}
  - {at_ms: 7, command: {type: write, client: A, key: x, value: pear}}
  - {at_ms: 12, command: {type: read, client: B, key: x}}

cause:
  asks: Why did they fail?
  situation: >-
    Reads and writes each wait for a majority of the copies. Two of three nodes are up, but Ada’s write and Ben’s read
    both fail.
  ends: [fail, fail]
  choices:
    any_crash:
      label: Any crash stops this cluster
      why: Here, n3 crashes instead, and both are OK. So it matters which node is down.
      script:
        - {at_ms: 5, command: {type: crash, node: n3}}
    two_copies:
      label: Only two nodes keep a copy
      why: The replicas are n1 and n2, and a majority of two is two. n3 is up, but it doesn’t count.
    slow:
      label: n3 is too slow to answer
      why: Here, n3 is very slow, and no node is down. Both are OK, because no one asks n3.
      script:
        - {at_ms: 5, command: {type: slow, node: n3, factor: 20}}

fix:
  asks: What fixes it?
  situation: With n = 2, a majority is both replicas. Ada and Ben both need to go on while n2 is down.
  ends: [ok, pear]
  choices:
    one_ack:
      label: Set w = 1, and keep r = 2
      why: Ada’s write is OK now. But Ben’s read still needs both replicas, so it fails.
      settings: {w: 1, r: 2}
    one_reply:
      label: Set r = 1, and keep w = 2
      why: Ben gets an answer now. But Ada’s write still needs both replicas, so it fails.
      settings: {w: 2, r: 1}
    three_copies:
      label: Keep three copies
      why: A majority of three is still two, so any one node can be down. The price is a third copy.
      settings: {n: 3}
