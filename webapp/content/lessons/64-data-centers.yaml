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

  - id: local
    kind: do
    controls: [clients]
    tasks:
      - {id: arrived, kind: record, where: {value: apple}, together: true, at_least: 9}
    near:
      - {id: not-apple, kind: operation, where: {type: write, value: {not: apple}}, until: arrived,
         example: [{command: {type: write, client: A, key: x, value: fig}}]}
    script:
      - {at_ms: 0, task: arrived, command: {type: write, client: A, key: x, value: apple}}
    lasts_ms: 85

  - id: cable
    kind: do
    controls: [nodes]
    tasks:
      - {id: cut, kind: link, where: {source: [n1, n4], target: n7, cut: true}, together: true, at_least: 2}
      - {id: plum, kind: operation, where: {type: write, client: A, value: plum, outcome: ok}, after: cut}
      - {id: asks, kind: operation, where: {type: read, client: B, outcome: pending}, after: plum}
    near:
      - {id: wrong-place, kind: link, where: {source: n1, target: n4, cut: true}, together: true,
         example: [{command: {type: partition, groups: [[n4, n5, n6], [n1, n2, n3, n7, n8, n9, A, B]]}}]}
      - {id: too-soon, kind: operation, where: {type: write, value: plum}, until: cut,
         example: [{command: {type: write, client: A, key: x, value: plum}}]}
      - {id: too-early, kind: operation, where: {type: read}, after: arrived, until: plum,
         example: [{command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, task: cut, command: &cut {type: partition, groups: [[n7, n8, n9, B], [n1, n2, n3, n4, n5, n6, A]]}}
      - {at_ms: 1, task: plum, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 11, task: asks, command: {type: read, client: B, key: x}}
    lasts_ms: 11.4
    stops: true

  - id: guess
    kind: predict
    choices: [plum, apple, error]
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
    kind: change
    controls: [quorum]
    tasks:
      - {id: everywhere, kind: cluster, where: {write_level: QUORUM, read_level: QUORUM}}
      - {id: pear, kind: operation, where: {type: write, client: A, value: pear, level: QUORUM, outcome: ok}, after: everywhere}
      - {id: refused, kind: operation, where: {type: read, client: B, code: unavailable}, after: pear}
    near:
      - {id: still-local, kind: operation, where: {level: LOCAL_QUORUM, outcome: pending}, after: stale, until: everywhere,
         example: [{command: {type: write, client: A, key: x, value: pear}}]}
      - {id: each, kind: cluster, where: {write_level: [EACH_QUORUM, ALL]}, together: true,
         example: [{command: {type: configure, write_level: EACH_QUORUM}}]}
    script:
      - {at_ms: 0, task: everywhere, command: {type: configure, write_level: QUORUM, read_level: QUORUM}}
      - {at_ms: 1, task: pear, command: {type: write, client: A, key: x, value: pear}}
      - {at_ms: 86, task: refused, command: {type: read, client: B, key: x}}
    lasts_ms: 89

  - id: none
    kind: number
    select: refused
    numbers:
      - {id: refused-ms, kind: operation, where: {type: read, client: B, code: unavailable}, what: last, of: took_ms, is: 2}

  - id: cap
    kind: claim

  - id: pacelc
    kind: number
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
