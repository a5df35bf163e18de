system: Weaviate
source: https://github.com/weaviate/weaviate/issues/5143
title: A node comes back without the new object
report: >-
  In a cluster of three, a node was down while an object was written at QUORUM, and didn’t have it afterward. The advice
  was to read the object at ALL, so that read repair copies it.
text: This run only models the rule.

preset: cassandra
script:
  - {at_ms: 0, command: {type: crash, node: n3}}
  - {at_ms: 1, command: {type: write, client: A, key: x, value: apple, via: n1}}
  - {at_ms: 6, command: {type: restart, node: n3}}
  - {at_ms: 16, command: {type: read, client: B, key: x, via: n3, level: ONE}}

fix:
  title: Read it at ALL
  text: The read at ALL returns apple and repairs n3. From then on, n3 can answer alone.
  script:
    - {at_ms: 8, command: {type: read, client: B, key: x, via: n3, level: ALL}}
