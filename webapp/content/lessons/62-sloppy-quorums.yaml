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
    near:
      - {id: ada-first, kind: operation, where: {type: write, client: A}, until: buns,
         example: [{command: {type: write, client: A, key: x, value: soup}}]}
      - {id: not-buns, kind: operation, where: {type: write, client: B, value: {not: buns}}, until: buns,
         example: [{command: {type: write, client: B, key: x, value: fig}}]}
      - {id: not-soup, kind: operation, where: {type: write, client: A, value: {not: soup}}, after: buns, until: invoked,
         example: [{command: {type: write, client: B, key: x, value: buns}}, {at_ms: 3, command: {type: write, client: A, key: x, value: fig}}]}
    script:
      - {at_ms: 0, task: buns, command: {type: write, client: B, key: x, value: buns}}
      - {at_ms: 3, task: invoked, command: {type: write, client: A, key: x, value: soup}}
    lasts_ms: 3.4
    stops: true

  - id: guess
    kind: predict
    choices: [ok, fail, locked]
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
    kind: change
    controls: ["settings:sloppy"]
    tasks:
      - {id: sloppy, kind: cluster, where: {sloppy: true}}
      - {id: soup, kind: operation, where: {type: write, client: A, value: soup, outcome: ok}, after: sloppy}
      - {id: misses, kind: operation, where: {type: read, client: B, outcome: ok, value: buns, stale: {min: 1}}, after: soup}
    near:
      - {id: still-strict, kind: operation, where: {type: write, client: A}, after: failed, until: sloppy,
         example: [{command: {type: write, client: A, key: x, value: soup}}]}
      - {id: other-dish, kind: operation, where: {type: write, value: {not: soup}}, after: failed, until: soup,
         example: [{command: {type: configure, sloppy: true}}, {at_ms: 1, command: {type: write, client: A, key: x, value: fig}}]}
      - {id: too-early, kind: operation, where: {type: read, client: B, outcome: ok, stale: 0}, after: failed, until: misses,
         example: [{command: {type: configure, sloppy: true}}, {at_ms: 1, command: {type: write, client: A, key: x, value: soup}}, {at_ms: 2, command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, task: sloppy, command: {type: configure, sloppy: true}}
      - {at_ms: 1, task: soup, command: {type: write, client: A, key: x, value: soup}}
      - {at_ms: 7, task: misses, command: {type: read, client: B, key: x}}
    lasts_ms: 10

  - id: price
    kind: number
    select: misses
    controls: [hash-ring]
    numbers:
      - {id: hints, kind: hint, where: {holder: [n3, n5], target: [n1, n2], value: soup}, together: true, until: whole, what: count, is: 2}
      - {id: before, kind: operation, where: {type: read, client: B, outcome: ok}, until: misses, what: last, of: value, is: buns}

  - id: heal
    kind: do
    controls: [conditions]
    tasks:
      - {id: whole, kind: note, where: {code: healed}, after: misses}
      - {id: home, kind: record, where: {node: [n1, n2], value: soup}, at_least: 2, after: whole}
      - {id: fresh, kind: operation, where: {type: read, client: B, outcome: ok, value: soup}, after: whole}
    numbers:
      - {id: hints-left, kind: hint, together: true, after: whole, what: count, is: 0}
      - {id: afterward, kind: operation, where: {type: read, client: B, outcome: ok}, after: whole, what: last, of: value, is: soup}
    near:
      - {id: not-home, kind: operation, where: {type: read, client: B, outcome: ok, value: buns}, after: misses, until: fresh,
         example: [{command: {type: read, client: B, key: x}}]}
      - {id: new-order, kind: operation, where: {type: write}, after: misses, until: home,
         example: [{command: {type: write, client: A, key: x, value: soup}}]}
    script:
      - {at_ms: 0, task: whole, command: {type: heal}}
      - {at_ms: 7, task: fresh, command: {type: read, client: B, key: x}}
    lasts_ms: 10

  - id: why
    kind: why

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
      # Without this goal, a write that the next one has replaced would count.
      - {id: away, kind: node, where: {id: n4, status: down}}
      - {id: won, kind: operation, where: {type: write, client: A, outcome: ok, copies: 0}}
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
