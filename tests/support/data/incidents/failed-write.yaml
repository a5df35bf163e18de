system: Qdrant
source: https://github.com/qdrant/qdrant/issues/4626
title: The write failed, and there it is
report: >-
  Writes that failed during a node’s restart stayed on some of the replicas. The maintainers explained that Qdrant
  doesn’t undo them, and expects the client to send them again.
text: This run only models the rule.

settings: {strategy: coordinator, w: 3, r: 1, versions: counter}
script:
  - {at_ms: 0, command: {type: write, client: A, key: x, value: apple, via: n1}}
  - {at_ms: 5, command: {type: crash, node: n3}}
  - {at_ms: 6, command: {type: write, client: A, key: x, value: pear, via: n1}}
  - {at_ms: 12, command: {type: restart, node: n3}}
  - {at_ms: 19, command: {type: read, client: B, key: x, via: n1}}

fix:
  title: Send a failed write again
  text: When n3 is back, Ada repeats her write. It’s OK, and all three nodes agree.
  script:
    - {at_ms: 13, command: {type: write, client: A, key: x, value: pear, via: n1}}
