system: Grafana Mimir
source: https://github.com/grafana/mimir/issues/4993
title: Two copies survive no failure
report: >-
  A team ran three nodes with a replication factor of two, and stopped one of them. Writes failed, because they needed
  two live replicas.
steps:
  - until_ms: 4
    text: Apple has two copies, and a majority of two is two.
  - until_ms: 5
    text: n2 stops, with one of the copies.
  - until_ms: 9
    text: Ada’s next write fails. So would a write of any other key on n2.
text: This run only models the rule.
also:
  two-zones:
    system: Cortex
    source: https://github.com/cortexproject/cortex/issues/2351

preset: cassandra
settings: {n: 2}
script:
  - {at_ms: 0, command: {type: write, client: A, key: x, value: apple, via: n1}}
  - {at_ms: 5, command: {type: crash, node: n2}}
  - {at_ms: 7, command: {type: write, client: A, key: x, value: pear, via: n1}}

fix:
  title: Keep three copies
  text: A majority of three is still two, so one node can be down.
  settings: {n: 3}
