scenario:
  nodes: 9
  clients: [A, B]
  settings:
    strategy: cassandra
    datacenters: &places
      - {name: Virginia, n: 3, racks: [[n1, n2, n3]], clients: [A]}
      - {name: Frankfurt, n: 3, racks: [[n4, n5, n6]]}
      - {name: Tokyo, n: 3, racks: [[n7, n8, n9]], clients: [B]}
    write_level: LOCAL_QUORUM
    read_level: LOCAL_QUORUM
    versions: counter
    latency: EVEN
    far_us: 40000
    timeout_us: 100000
    # Hints would crowd the nodes, and the cut never heals here.
    hint_window_us: 0
speed: 0.006
steps:
  - id: claim
    kind: claim

  - id: cable
    kind: do
    controls: [clients, nodes]
    tasks:
      - {id: arrived, kind: record, where: {value: apple}, together: true, at_least: 9}
      - {id: cut, kind: link, where: {source: [n1, n4], target: n7, cut: true}, together: true, at_least: 2, after: arrived}
      - {id: plum, kind: operation, where: {type: write, client: A, value: plum, outcome: ok}, after: cut}
      - {id: asks, kind: operation, where: {type: read, client: B, outcome: pending}, after: plum}
    near:
      - {id: wrong-place, kind: link, where: {source: n1, target: n4, cut: true}, together: true,
         example: [{command: {type: partition, groups: [[n4, n5, n6], [n1, n2, n3, n7, n8, n9, A, B]]}}]}
    script:
      - {at_ms: 0, task: arrived, command: {type: write, client: A, key: x, value: apple}}
      - {at_ms: 85, task: cut, command: &cut {type: partition, groups: [[n7, n8, n9, B], [n1, n2, n3, n4, n5, n6, A]]}}
      - {at_ms: 86, task: plum, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 96, task: asks, command: &read {type: read, client: B, key: x}}
    lasts_ms: 96.4
    stops: true

  - id: guess
    kind: predict
    choices: [apple, plum, error]
    right: apple
    proof: stale
    lasts_ms: 4.6

  - id: old
    kind: number
    select: stale
    proofs:
      - {id: stale, kind: operation, where: {type: read, client: B, outcome: ok, value: apple, stale: {min: 1}}, after: plum}
    numbers:
      - {id: near-ms, kind: operation, where: {type: write, client: A, value: plum, outcome: ok}, until: stale, what: last, of: took_ms, is: 4}
      - {id: read, kind: operation, where: {type: read, client: B, outcome: ok}, until: stale, what: last, of: value, is: apple}

  - id: change
    kind: goal
    allowed:
      - &write-level {type: configure, write_level: [LOCAL_QUORUM, QUORUM, EACH_QUORUM]}
      - &read-level {type: configure, read_level: [LOCAL_QUORUM, QUORUM]}
      - &pear {type: write, client: A, key: x, value: pear}
      - *read
    tasks:
      - {id: closed, kind: operation, where: {code: unavailable}, after: stale, while: &safe [{kind: cluster, where: {overlap: true}}]}
    numbers:
      - {id: ben-pays, kind: operation, where: {type: read, code: unavailable}, until: closed, while: *safe, what: count, is: [0, 1]}
      - {id: ada-pays, kind: operation, where: {type: write, code: unavailable}, until: closed, while: *safe, what: count, is: [0, 1]}
    near:
      - {id: still-stale, kind: operation, where: {type: read, outcome: ok}, after: stale,
         while: &unsafe [{kind: cluster, where: {overlap: false}}],
         example: [{command: *read}]}
      - {id: lucky, kind: operation, where: {type: read, code: unavailable}, after: stale, while: *unsafe,
         example: [{command: {type: configure, read_level: QUORUM}}, {at_ms: 1, command: *read}]}
      - {id: from-before, kind: operation, where: {type: read, outcome: ok}, after: stale, while: *safe,
         example: [{command: {type: configure, write_level: EACH_QUORUM}}, {at_ms: 1, command: *read}]}
    script:
      - {at_ms: 0, command: {type: configure, write_level: QUORUM}}
      - {at_ms: 0, command: {type: configure, read_level: QUORUM}}
      - {at_ms: 1, command: *read}
    lasts_ms: 5

  - id: none
    kind: goal
    allowed:
      - *write-level
      - *read-level
      - &cherry {type: write, client: A, key: x, value: cherry}
      - *read
    impossible:
      - {id: both-open, kind: operation, where: {type: read, outcome: ok, value: cherry}}
    tasks:
      - {id: worldwide, kind: operation, where: {type: write, value: cherry, level: QUORUM, outcome: ok}}
      - {id: refused, kind: operation, where: {type: read, code: unavailable}, after: worldwide}
    near:
      - {id: old-news, kind: operation, where: {type: read, outcome: ok}, after: closed,
         example: [{command: {type: configure, read_level: LOCAL_QUORUM}}, {at_ms: 1, command: *read}]}
      - {id: no-news, kind: operation, where: {type: read, code: unavailable}, after: closed,
         example: [{command: *read}]}
      - {id: no-cherries, kind: operation, where: {type: write, code: unavailable}, after: closed,
         example: [{command: {type: configure, write_level: EACH_QUORUM}}, {at_ms: 1, command: *cherry}]}
    script:
      - {at_ms: 0, command: *cherry}
      - {at_ms: 85, command: *read}
    lasts_ms: 89

  - id: reason
    kind: predict
    choices: [levels, minority, cut]
    right: cut

  - id: cap
    kind: claim
    select: refused

  - id: pacelc
    kind: number
    view: spacetime
    select: worldwide
    excerpt: [plum, worldwide]
    numbers:
      - {id: far-ms, kind: operation, where: {type: write, client: A, level: QUORUM, outcome: ok}, what: last, of: took_ms, is: 84}

  - id: why
    kind: why

  - id: puzzle
    kind: puzzle
    speed: 0.012
    scenario:
      nodes: 9
      clients: [A, B]
      settings: {strategy: cassandra, datacenters: *places, write_level: QUORUM, read_level: LOCAL_QUORUM, versions: counter,
                 latency: EVEN, far_us: 40000, timeout_us: 90000, hint_window_us: 0, detect_after_us: 10000000}
      prepared:
        - {type: write, client: A, key: x, value: apple}
    allowed:
      - *cut
      - {type: write, client: A, key: x, value: plum}
      - {type: write, client: B, key: x, value: fig}
      - {type: read, client: B, key: x}
    actions: 3
    tasks:
      - {id: won, kind: operation, where: {type: read, client: B, outcome: ok, saw: fail}}
    near:
      - {id: no-cut, kind: operation, where: {type: write, value: fig, outcome: ok},
         example: [{command: {type: write, client: B, key: x, value: fig}}]}
      - {id: ada, kind: operation, where: {type: write, value: plum},
         example: [{command: {type: write, client: A, key: x, value: plum}}]}
      - {id: nothing-yet, kind: operation, where: {type: read, value: apple},
         example: [{command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, command: *cut}
      - {at_ms: 1, command: {type: write, client: B, key: x, value: fig}}
      - {at_ms: 94, command: {type: read, client: B, key: x}}
    lasts_ms: 99

stated:
  three: general
  five: general
  nine: nodes
  "40": general
