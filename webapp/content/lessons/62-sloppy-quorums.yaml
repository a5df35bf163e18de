scenario:
  nodes: 5
  clients: [A, B]
  settings: {n: 3, w: 2, r: 2, latency: EVEN, versions: counter, timeout_us: 6000, suspect_after_us: 3000, handoff_every_us: 5000}
  prepared:
    - {type: partition, groups: [[A, n3, n4, n5], [B, n1, n2]]}
steps:
  - id: claim
    kind: claim

  - id: storm
    kind: do
    controls: [clients]
    tasks:
      - {id: buns, kind: operation, where: {type: write, client: B, value: buns, outcome: ok}}
      - {id: invoked, kind: operation, where: {type: write, client: A, value: soup, outcome: pending}, after: buns}
    script:
      - {at_ms: 0, task: buns, command: {type: write, client: B, key: x, value: buns}}
      - {at_ms: 3, task: invoked, command: &soup {type: write, client: A, key: x, value: soup}}
    lasts_ms: 3.4
    stops: true

  - id: guess
    kind: predict
    choices: [fail, ok, locked]
    right: fail
    proof: failed
    lasts_ms: 6.5

  - id: count
    kind: number
    select: failed
    proofs:
      - {id: failed, kind: operation, where: {type: write, client: A, value: soup, outcome: fail}, after: buns}
      - {id: only-replica, kind: record, where: {node: n4, value: soup}}
    numbers:
      - {id: acks, kind: operation, where: {type: write, client: A, outcome: fail}, until: failed, what: last, of: acks, is: 1}

  - id: change
    kind: goal
    allowed:
      - &patience {type: configure, timeout_us: 9000}
      - &sloppy {type: configure, sloppy: true}
      - *soup
    tasks:
      - {id: soup, kind: operation, where: {type: write, client: A, value: soup, outcome: ok}}
    near:
      - {id: still-strict, kind: operation, where: {type: write, outcome: fail, took_ms: {max: 6}}, after: failed,
         example: [{command: *soup}]}
      - {id: patient, kind: operation, where: {type: write, outcome: fail, took_ms: {min: 9}},
         example: [{command: *patience}, {at_ms: 1, command: *soup}]}
    script:
      - {at_ms: 0, command: *sloppy}
      - {at_ms: 1, command: *soup}
    lasts_ms: 11

  - id: price
    kind: do
    controls: [hash-ring]
    tasks:
      - {id: misses, kind: operation, where: {type: read, client: B, outcome: ok, value: buns, stale: {min: 1}}, after: soup}
    numbers:
      - {id: hints, kind: hint, where: {holder: [n3, n5], target: [n1, n2], value: soup}, together: true, until: misses, what: count, is: 2}
    script:
      - {at_ms: 0, task: misses, command: &read {type: read, client: B, key: x}}
    lasts_ms: 3

  - id: heal
    kind: goal
    allowed:
      - {type: configure, r: [2, 3]}
      - {type: heal}
      - *read
    tasks:
      - {id: home, kind: record, where: {node: [n1, n2, n4], value: soup}, together: true, at_least: 3}
      - {id: fresh, kind: operation, where: {type: read, client: B, outcome: ok, value: soup}}
    proofs:
      - {id: whole, kind: note, where: {code: healed}}
    near:
      - {id: not-home, kind: operation, where: {type: read, outcome: ok, value: buns}, after: misses, until: home,
         example: [{command: *read}]}
      - {id: too-far, kind: operation, where: {type: read, outcome: fail}, until: whole,
         example: [{command: {type: configure, r: 3}}, {at_ms: 1, command: *read}]}
    script:
      - {at_ms: 0, command: {type: heal}}
      # With r = 2, a hasty read could beat the hints.
      - {at_ms: 1, command: {type: configure, r: 3}}
      - {at_ms: 7, command: *read}
    lasts_ms: 10

  - id: why
    kind: why
    view: spacetime
    excerpt: [soup, [whole, home], fresh]

  - id: puzzle
    kind: puzzle
    scenario:
      nodes: 5
      clients: [A, B]
      settings: {n: 3, w: 2, r: 2, latency: EVEN, versions: counter, sloppy: true, timeout_us: 6000, suspect_after_us: 3000}
      prepared:
        - {type: partition, groups: [[A, n3, n4, n5], [B, n1, n2]]}
    allowed:
      - {type: write, client: A, key: x, value: soup}
      - {type: write, client: B, key: x, value: buns}
      - {type: crash, node: [n1, n2, n3, n4, n5]}
    actions: 2
    tasks:
      - {id: uncopied, kind: operation, where: {type: write, client: A, outcome: ok, copies: 0}}
      # Without this goal, a write that the next one has replaced would count.
      - {id: won, kind: node, where: {id: n4, status: down}, together: true, after: uncopied}
    near:
      - {id: at-home, kind: record, where: {node: n4, value: soup},
         example: [{command: {type: write, client: A, key: x, value: soup}}]}
      - {id: no-neighbors, kind: operation, where: {type: write, client: B},
         example: [{command: {type: write, client: B, key: x, value: buns}}]}
      - {id: neighbor-down, kind: node, where: {id: [n3, n5], status: down},
         example: [{command: {type: crash, node: n3}}]}
      - {id: far-side, kind: node, where: {id: [n1, n2], status: down},
         example: [{command: {type: crash, node: n1}}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n4}}
      - {at_ms: 1, command: {type: write, client: A, key: x, value: soup}}
    lasts_ms: 7

stated:
  "2": [w, r]
  two: [w, hints]
  three: n
  five: nodes
