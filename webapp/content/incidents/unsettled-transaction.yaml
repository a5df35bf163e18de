system: CassieQ + Cassandra
source: https://github.com/paradoxical-io/cassieq/issues/38
title: It’s empty, and then it’s taken
report: >-
  The authors of a queue noted that a compare-and-set can time out in the middle of Paxos. The client then can’t know
  whether it was applied, and has to retry to find out.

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

cause:
  asks: Where did the apple come from?
  situation: >-
    Ada’s compare-and-set claims x for apple, and times out. She reads x, and it’s empty. Then Ben claims it for pear,
    and hears that it’s already apple.
  ends: [nothing, apple]
  choices:
    finished:
      label: Ben’s claim finished Ada’s
      why: >-
        The replicas had accepted apple, but two replies were lost, so n1 never sent Commit. Paxos finishes such a
        proposal before it starts another.
    missed:
      label: It was committed before her read
      why: Here, apple is committed, and only Ada’s OK is lost. Her read finds it, because the quorums overlap.
      script:
        - {at_ms: 5.5, command: {type: link, source: n1, target: A, loss: 1}}
    promised:
      label: The promises alone reserved x
      why: Here, Ada gets her promises, but no further. A promise holds no value, so Ben’s higher ballot wins x for pear.
      without_ms: [5.5]
      script:
        - {at_ms: 3.5, command: {type: link, source: n2, target: n1, loss: 1}}
        - {at_ms: 3.5, command: {type: link, source: n3, target: n1, loss: 1}}

fix:
  asks: How can Ada find out?
  situation: After the timeout, apple is accepted, but not committed. Ada needs to know what became of it, before Ben comes.
  ends: [apple, apple]
  choices:
    all:
      label: Read from all three replicas
      why: A plain read only sees what’s committed, and no replica has that. Ada still finds nothing.
      script:
        - {at_ms: 20, command: {type: read, client: A, key: x, via: n1, level: ALL}}
    retry:
      label: Send the same claim again
      why: Her retry finishes her first attempt, and reports that x is already apple. Now she knows that it happened.
      script:
        - {at_ms: 20, command: {type: cas, client: A, key: x, value: apple, via: n1}}
    wait:
      label: Wait a while, and then read
      why: The proposal stays unfinished until Paxos runs again for x. Ada still finds nothing.
      without_ms: [20]
      script:
        - {at_ms: 30, command: {type: read, client: A, key: x, via: n1}}
