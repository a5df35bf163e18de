scenario:
  nodes: 5
  clients: [A, B]
  settings: {versions: counter, w: 3, r: 3, latency: EVEN}
  prepared:
    - {type: write, client: A, key: x, value: nut}
steps:
  - id: claim
    kind: claim

  - id: write
    kind: do
    controls: [clients, nodes]
    tasks:
      - {id: two-down, kind: node, where: {id: [n4, n5], status: down}, together: true, at_least: 2}
      - {id: second, kind: operation, where: {type: write, client: A, value: pear, outcome: ok}, after: two-down}
    near:
      - {id: wrong-node, kind: node, where: {id: [n1, n2, n3], status: down}, together: true, until: second,
         example: [{command: {type: crash, node: n1}}]}
      - {id: too-early, kind: operation, where: {type: write, value: pear}, until: two-down,
         example: [{command: {type: write, client: A, key: x, value: pear}}]}
      - {id: not-pear, kind: operation, where: {type: write, value: {not: pear}}, after: two-down, until: second,
         example: [{command: {type: crash, node: n4}},
                   {command: {type: crash, node: n5}},
                   {at_ms: 1, command: {type: write, client: A, key: x, value: fig}}]}
    script:
      - {at_ms: 0, task: two-down, command: {type: crash, node: n4}}
      - {at_ms: 0, task: two-down, command: {type: crash, node: n5}}
      - {at_ms: 1, task: second, command: {type: write, client: A, key: x, value: pear}}
    lasts_ms: 4

  - id: read
    kind: do
    tasks:
      - {id: back, kind: node, where: {id: [n4, n5], status: up}, together: true, at_least: 2, after: second}
      - {id: others-down, kind: node, where: {id: [n1, n2], status: down}, together: true, at_least: 2, after: back}
      - {id: invoked, kind: operation, where: {type: read, client: B, outcome: pending}, after: others-down}
    near:
      - {id: not-yet, kind: node, where: {id: n3, status: down}, together: true, after: second, until: invoked,
         example: [{command: {type: crash, node: n3}}]}
      - {id: too-kind, kind: operation, where: {type: read}, after: second, until: others-down,
         example: [{command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, task: back, command: {type: restart, node: n4}}
      - {at_ms: 0, task: back, command: {type: restart, node: n5}}
      - {at_ms: 1, task: others-down, command: {type: crash, node: n1}}
      - {at_ms: 1, task: others-down, command: {type: crash, node: n2}}
      - {at_ms: 2, task: invoked, command: {type: read, client: B, key: x}}
    lasts_ms: 2.4
    stops: true

  - id: guess
    kind: predict
    choices: [old, new, fastest]
    right: new
    proof: met
    lasts_ms: 3

  - id: count
    kind: number
    select: met
    proofs:
      - {id: met, kind: operation, where: {type: read, client: B, outcome: ok, value: pear, winner: n3}, after: others-down}
    numbers:
      - {id: replies, kind: operation, where: {type: read, outcome: ok}, after: others-down, until: met, what: last, of: acks, is: 3}
      - {id: both, kind: message, where: {type: get_reply, value: pear}, after: others-down, until: met, what: count, is: 1}
      - {id: lacking, kind: record, where: {value: nut}, together: true, until: met, what: count, is: 2}

  - id: change
    kind: change
    tasks:
      - {id: third-down, kind: node, where: {id: n3, status: down}, together: true, after: met}
      - {id: swapped, kind: node, where: {id: n1, status: up}, together: true, after: third-down}
      - {id: met-again, kind: operation, where: {type: read, client: B, outcome: ok, value: pear, winner: n1}, after: swapped}
    near:
      - {id: short, kind: operation, where: {type: read, outcome: fail}, after: met, until: met-again,
         example: [{command: {type: crash, node: n3}}, {at_ms: 1, command: {type: read, client: B, key: x}}]}
      - {id: other-witness, kind: node, where: {id: n2, status: up}, together: true, after: met, until: met-again,
         example: [{command: {type: restart, node: n2}}]}
    script:
      - {at_ms: 0, task: third-down, command: {type: crash, node: n3}}
      - {at_ms: 1, task: swapped, command: {type: restart, node: n1}}
      - {at_ms: 2, task: met-again, command: {type: read, client: B, key: x}}
    lasts_ms: 5

  - id: price
    kind: do
    tasks:
      - {id: none-left, kind: node, where: {id: n1, status: down}, together: true, after: met-again}
      - {id: refused, kind: operation, where: {type: read, client: B, outcome: fail}, after: none-left}
    near:
      - {id: witness, kind: operation, where: {type: read, outcome: ok, value: pear}, after: met-again, until: refused,
         example: [{command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, task: none-left, command: {type: crash, node: n1}}
      - {at_ms: 1, task: refused, command: {type: read, client: B, key: x}}
    lasts_ms: 4

  - id: again
    kind: number
    select: refused
    numbers:
      - {id: down, kind: node, where: {status: down}, together: true, until: refused, what: count, is: 3}

  - id: pull
    kind: claim

  - id: why
    kind: why
    select: met

  - id: puzzle
    kind: puzzle
    scenario:
      nodes: 5
      clients: [A, B]
      settings: {versions: counter, w: 3, r: 2, latency: EVEN}
      prepared:
        - {type: write, client: A, key: x, value: nut}
        - {type: crash, node: n3}
        - {type: crash, node: n5}
        - {type: write, client: A, key: x, value: pear}
        - {type: restart, node: n3}
        - {type: restart, node: n5}
    allowed:
      - {type: read, client: B, key: x}
      - {type: crash, node: [n1, n2, n3, n4, n5]}
    actions: 4
    tasks:
      - {id: won, kind: operation, where: {type: read, outcome: ok, value: nut}}
    near:
      - {id: still-pear, kind: operation, where: {type: read, outcome: ok, value: pear},
         example: [{command: {type: read, client: B, key: x}}]}
      - {id: lost-nut, kind: node, where: {id: [n3, n5], status: down}, together: true,
         example: [{command: {type: crash, node: n3}}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n1}}
      - {at_ms: 1, command: {type: crash, node: n2}}
      - {at_ms: 2, command: {type: crash, node: n4}}
      - {at_ms: 3, command: {type: read, client: B, key: x}}
    lasts_ms: 6

stated:
  two: [lacking, puzzle.r]
  "2": puzzle.r
  three: [w, r, replies]
  five: nodes
  six: general
