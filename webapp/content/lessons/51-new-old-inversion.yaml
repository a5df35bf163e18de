scenario:
  nodes: 3
  clients: [A, B]
  # Versions are clock times. Ada can't ask the other nodes for the latest number, but her clock still gives her a newer one.
  settings: {w: 2, r: 2, latency: EVEN, versions: counter, timeout_us: 60000000}
  prepared:
    - {type: write, client: B, key: x, value: pear}
    - {type: link, source: A, target: n1, cut: true}
    - {type: link, source: A, target: n3, cut: true}
steps:
  - id: claim
    kind: claim

  - id: slow
    kind: do
    controls: [clients]
    tasks:
      - {id: open, kind: operation, where: {type: write, client: A, value: plum, acks: 1}}
      - {id: newer, kind: operation, where: {type: read, client: B, outcome: ok, value: plum}, after: open}
    near:
      - {id: other-fruit, kind: operation, where: {type: write, client: A, value: {not: plum}}, until: open,
         example: [{command: {type: write, client: A, key: x, value: fig}}]}
      - {id: ben-writes, kind: operation, where: {type: write, client: B}, at_least: 2, until: newer,
         example: [{command: {type: write, client: B, key: x, value: plum}}]}
      - {id: ada-reads, kind: operation, where: {type: read, client: A}, until: newer,
         example: [{command: {type: read, client: A, key: x}}]}
      - {id: too-early, kind: operation, where: {type: read, client: B, outcome: ok, value: pear}, until: newer,
         example: [{command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, task: open, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 3, task: newer, command: {type: read, client: B, key: x}}
    lasts_ms: 6

  - id: fuse
    kind: do
    controls: [nodes]
    tasks:
      - {id: down, kind: node, where: {id: n2, status: down}, together: true, after: newer}
      - {id: invoked, kind: operation, where: {type: read, client: B, outcome: pending}, after: others-up}
    proofs:
      - {id: others-up, kind: node, where: {id: [n1, n3], status: up}, together: true, at_least: 2, after: down}
    near:
      - {id: wrong-node, kind: node, where: {id: [n1, n3], status: down}, together: true, after: newer, until: invoked,
         example: [{command: {type: crash, node: n1}}]}
      - {id: still-up, kind: operation, where: {type: read, client: B, outcome: ok}, after: newer, until: down,
         example: [{command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, task: down, command: {type: crash, node: n2}}
      - {at_ms: 1, task: invoked, command: {type: read, client: B, key: x}}
    lasts_ms: 1.4
    stops: true

  - id: guess
    kind: predict
    choices: [new, old, error]
    right: old
    proof: older
    lasts_ms: 4

  - id: count
    kind: number
    view: spacetime
    select: older
    controls: [verdict]
    proofs:
      - {id: older, kind: operation, where: {type: read, client: B, outcome: ok, value: pear}, after: down}
    numbers:
      - {id: copies, kind: operation, where: {type: write, client: A}, until: cure, what: last, of: copies, is: 1}
      - {id: word, kind: verdict, what: last, of: code, is: new_old_inversion}

  - id: change
    kind: change
    controls: ["settings:read_repair"]
    tasks:
      - {id: cure, kind: cluster, where: {read_repair: blocking}}
      - {id: back, kind: node, where: {id: n2, status: up}, after: older}
      - {id: careful, kind: operation, where: {type: read, client: B, outcome: ok, value: plum}, after: cure}
      - {id: down-again, kind: node, where: {id: n2, status: down}, after: careful}
      - {id: still, kind: operation, where: {type: read, client: B, outcome: ok, value: plum}, after: down-again}
    near:
      - {id: background, kind: cluster, where: {read_repair: async}, together: true, until: cure,
         example: [{command: {type: configure, read_repair: async}}]}
      - {id: not-back, kind: operation, where: {type: read, client: B, outcome: ok, value: pear}, after: cure, until: careful,
         example: [{command: {type: configure, read_repair: blocking}}, {at_ms: 1, command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, task: cure, command: {type: configure, read_repair: blocking}}
      - {at_ms: 1, task: back, command: {type: restart, node: n2}}
      - {at_ms: 2, task: careful, command: {type: read, client: B, key: x}}
      - {at_ms: 8, task: down-again, command: {type: crash, node: n2}}
      - {at_ms: 9, task: still, command: {type: read, client: B, key: x}}
    lasts_ms: 13

  - id: price
    kind: number
    controls: [verdict]
    numbers:
      - {id: copies-now, kind: operation, where: {type: write, client: A}, until: careful, what: last, of: copies, is: 2}
      - {id: careful-ms, kind: operation, where: {type: read, outcome: ok}, after: cure, what: max, of: took_ms, is: 4}
      - {id: careless-ms, kind: operation, where: {type: read, outcome: ok}, until: cure, what: last, of: took_ms, is: 2}

  - id: why
    kind: why

  - id: puzzle
    kind: puzzle
    allowed:
      - {type: write, client: A, key: x, value: plum}
      - {type: read, client: B, key: x}
      - {type: freeze, node: [n1, n2, n3]}
    actions: 4
    tasks:
      - {id: seen, kind: operation, where: {type: read, client: B, outcome: ok, value: plum}}
      - {id: won, kind: verdict, where: {code: new_old_inversion}}
    near:
      - {id: pear-first, kind: operation, where: {type: read, client: B, outcome: ok, value: pear}, until: seen,
         example: [{command: {type: read, client: B, key: x}}]}
      - {id: plum-twice, kind: operation, where: {type: read, client: B, outcome: ok, value: plum}, after: seen,
         example: [{command: {type: write, client: A, key: x, value: plum}}, {at_ms: 3, command: {type: read, client: B, key: x}}, {at_ms: 6, command: {type: read, client: B, key: x}}]}
      - {id: wrong-freeze, kind: node, where: {id: [n1, n3], status: frozen}, together: true, until: won,
         example: [{command: {type: freeze, node: n1}}]}
      - {id: too-soon, kind: node, where: {id: n2, status: frozen}, until: seen,
         example: [{command: {type: freeze, node: n2}}]}
    script:
      - {at_ms: 4, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 7, command: {type: read, client: B, key: x}}
      - {at_ms: 10, command: {type: freeze, node: n2}}
      - {at_ms: 11, command: {type: read, client: B, key: x}}
    lasts_ms: 16

stated:
  "252": general
  "253": general
  four: general
  "80": general
  two: [w, r]
  three: nodes
