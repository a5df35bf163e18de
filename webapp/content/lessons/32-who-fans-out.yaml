scenario:
  nodes: 5
  clients: [A, B]
  # A client waits 1.5 times the timeout for its coordinator.
  settings: {versions: counter, strategy: coordinator, w: 3, r: 3, latency: EVEN, timeout_us: 5000}
  comparison: {strategy: client}
steps:
  - id: claim
    kind: claim

  - id: watch
    kind: do
    controls: [clients]
    tasks:
      - {id: calm, kind: operation, where: {type: write, client: A, value: pear, outcome: ok}}
    numbers:
      - {id: requests, kind: message, where: {source: A, role: request}, until: calm, what: count, is: 1, comparison: 5}
      - {id: calm-ms, kind: operation, where: {type: write, outcome: ok}, until: calm, what: last, of: took_ms, is: 4, comparison: 2}
    script:
      - {at_ms: 0, task: calm, command: {type: write, client: A, key: x, value: pear, via: n3}}
    lasts_ms: 5

  - id: order
    kind: do
    cluster: first
    tasks:
      - {id: sent, kind: coordination, where: {node: n3, type: write, value: plum, outcome: pending}, after: ordered}
    proofs:
      - {id: ordered, kind: operation, where: {type: write, client: A, value: plum, via: n3}, after: calm}
    script:
      - {at_ms: 0, task: sent, command: {type: write, client: A, key: x, value: plum, via: n3}}
    lasts_ms: 1.3
    stops: true

  - id: fuse
    kind: do
    cluster: first
    controls: [nodes]
    tasks:
      - {id: down, kind: node, where: {id: n3, status: down}, together: true, after: sent}
    script:
      - {at_ms: 0, task: down, command: {type: crash, node: n3}}
    lasts_ms: 0
    stops: true

  - id: guess
    kind: predict
    cluster: first
    choices: [unknown, ok, fail]
    right: unknown
    proof: unheard
    lasts_ms: 6.5

  - id: count
    kind: number
    view: spacetime
    select: unheard
    excerpt: [unheard]
    proofs:
      - {id: unheard, kind: operation, where: {type: write, client: A, value: plum, outcome: unknown}}
    numbers:
      - {id: unknowns, kind: operation, where: {type: write, outcome: unknown}, what: count, is: 1, comparison: 0}
      - {id: oks, kind: operation, where: {type: write, value: plum, outcome: ok}, what: count, is: 0, comparison: 1}
      - {id: others, kind: node, where: {status: up}, together: true, what: count, is: 4}

  - id: change
    kind: goal
    cluster: first
    allowed:
      - &again {type: write, client: A, key: x, value: plum, via: n3}
      - {type: read, client: A, key: x, via: n3}
      - &ben-reads {type: read, client: B, key: x, via: n5}
      - &restart {type: restart, node: n3}
    tasks:
      - {id: there, kind: operation, where: {type: read, outcome: ok, value: plum, saw: unknown}, after: unheard}
    # Both writes say plum.
    situation:
      - {id: rewritten, kind: operation, where: {type: write, outcome: ok}, after: unheard, what: last, of: value}
    near:
      - {id: restarted, kind: node, where: {id: n3, status: up}, together: true, after: unheard,
         example: [{command: *restart}]}
      - {id: rewrites, kind: operation, where: {type: write, outcome: ok}, after: unheard,
         example: [{command: *again}]}
    script:
      - {at_ms: 0, command: *ben-reads}
    lasts_ms: 5

  - id: price
    kind: number
    cluster: first
    select: there
    numbers:
      - {id: seen, kind: operation, where: {type: read, outcome: ok}, until: there, what: last, of: value, is: plum}
      - {id: copies, kind: operation, where: {type: write, value: plum}, until: there, what: last, of: copies, is: 5}
      - {id: silent-ms, kind: operation, where: {type: write, value: plum}, until: there, what: last, of: took_ms, is: 7.5, comparison: 2}
      - {id: check-ms, kind: operation, where: {type: read, outcome: ok}, until: there, what: last, of: took_ms, is: [4, 6]}

  - id: why
    kind: why

  - id: puzzle
    kind: puzzle
    scenario:
      nodes: 5
      clients: [A, B]
      settings: {versions: counter, strategy: coordinator, w: 3, r: 3, latency: EVEN, timeout_us: 5000}
      prepared:
        - {type: write, client: A, key: x, value: pear, via: n1}
    allowed:
      - {type: write, client: A, key: x, value: plum, via: n1}
      - {type: read, client: B, key: x, via: n3}
      - {type: crash, node: n1}
      - {type: freeze, node: [n1, n2]}
      - {type: thaw, node: [n1, n2]}
    actions: 4
    tasks:
      - {id: nowhere, kind: operation, where: {type: write, value: plum, outcome: unknown, copies: 0}}
      - {id: awake, kind: note, where: {code: node_thawed, facts.node: n1}, after: nowhere}
      - {id: won, kind: operation, where: {type: read, outcome: ok, value: plum, saw: unknown}}
    near:
      - {id: answered, kind: operation, where: {type: write, value: plum, outcome: ok},
         example: [{command: {type: write, client: A, key: x, value: plum, via: n1}}]}
      - {id: crashed, kind: node, where: {id: n1, status: down}, until: won,
         example: [{command: {type: crash, node: n1}}]}
      - {id: stored, kind: operation, where: {type: write, outcome: unknown, copies: {min: 1}}, until: nowhere,
         example: [{command: {type: write, client: A, key: x, value: plum, via: n1}}, {at_ms: 1.5, command: {type: freeze, node: n1}}]}
      - {id: only-pear, kind: operation, where: {type: read, outcome: ok, value: pear}, until: won,
         example: [{command: {type: read, client: B, key: x, via: n3}}]}
    script:
      - {at_ms: 0, command: {type: freeze, node: n1}}
      - {at_ms: 1, command: {type: write, client: A, key: x, value: plum, via: n1}}
      - {at_ms: 9, command: {type: thaw, node: n1}}
      - {at_ms: 12, command: {type: read, client: B, key: x, via: n3}}
    lasts_ms: 17

stated:
  three: w
  four: others
  five: nodes
