system: CassieQ + Cassandra
source: https://github.com/paradoxical-io/cassieq/issues/38
title: A transaction times out, and happens later
report: >-
  The authors of a queue noted that a compare-and-set can time out in the middle of Paxos. The client then can’t know
  whether it was applied, and has to retry to find out.
steps:
  - until_ms: 18
    text: The replicas accept Ada’s apple, but two of their replies are lost, so it times out.
  - until_ms: 24
    text: Her plain read finds nothing.
  - until_ms: 49
    text: Ben tries to set pear, and his transaction first finishes hers.

preset: cassandra
settings: {timeout_us: 16000, detect_after_us: 60000}
script:
  - {at_ms: 0, command: {type: cas, client: A, key: x, value: apple, via: n1}}
  - {at_ms: 5.5, command: {type: link, source: n2, target: n1, loss: 1}}
  - {at_ms: 5.5, command: {type: link, source: n3, target: n1, loss: 1}}
  - {at_ms: 19, command: {type: heal}}
  - {at_ms: 20, command: {type: read, client: A, key: x, via: n1}}
  - {at_ms: 35, command: {type: cas, client: B, key: x, value: pear, via: n2}}
ends_after_ms: 16

fix:
  title: Retry until you get an answer
  text: >-
    Ada’s retry finishes her first attempt, and reports that x is already apple. Now she knows that it happened.
  script:
    - {at_ms: 20, command: {type: cas, client: A, key: x, value: apple, via: n1}}
