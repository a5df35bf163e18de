scenario:
  nodes: 5
  clients: [A, B]
  settings: {versions: counter, w: 3, r: 3, latency: EVEN}
hides_quorums: true
steps:
  - id: claim
    kind: claim

  - id: write
    kind: do
    controls: [clients, nodes]
    allowed:
      - &crash {type: crash, node: [n1, n2, n3, n4, n5]}
    tasks:
      - {id: first, kind: operation, where: {type: write, client: A, value: apple, outcome: ok}}
      - {id: two-down, kind: node, where: {status: down}, together: true, at_least: 2, after: first}
      - {id: sent, kind: operation, where: {type: write, client: A, value: pear, outcome: pending}, after: two-down,
         while: &three-up [{kind: node, where: {status: up}, at_least: 3, at_most: 3}]}
    near:
      - {id: blackout, kind: node, where: {status: down}, together: true, at_least: 3, until: sent,
         example: [{command: {type: crash, node: n1}}, {command: {type: crash, node: n2}}, {command: {type: crash, node: n3}}]}
    script:
      - {at_ms: 0, task: first, command: {type: write, client: A, key: x, value: apple}}
      - {at_ms: 4, task: two-down, command: {type: crash, node: n1}}
      - {at_ms: 4, task: two-down, command: {type: crash, node: n2}}
      - {at_ms: 5, task: sent, command: &pear {type: write, client: A, key: x, value: pear}}
    lasts_ms: 5.4
    stops: true

  - id: guess
    kind: predict
    choices: ["no", "yes", reads]
    right: "yes"
    proof: still
    lasts_ms: 3

  - id: count
    kind: number
    select: still
    proofs:
      - {id: still, kind: operation, where: {type: write, client: A, value: pear, outcome: ok}, after: two-down}
    numbers:
      - {id: acks, kind: operation, where: {type: write, outcome: ok}, after: two-down, until: still, what: last, of: acks, is: 3}
      - {id: down, kind: node, where: {status: down}, together: true, until: still, what: count, is: 2}
      - {id: requests, kind: operation, where: {type: write}, after: two-down, until: still, what: last, of: asked.count, is: 5}
      - {id: behind, kind: record, where: {value: apple}, together: true, until: still, what: count, is: 2}
      - {id: missed, kind: record, where: {value: apple}, together: true, until: still, what: list, of: node}

  - id: change
    kind: goal
    # Another fruit would make the map ten times as large.
    allowed:
      - *pear
      - *crash
      - {type: restart, node: [n1, n2, n3, n4, n5]}
    impossible:
      - {id: stopped, kind: operation, where: {type: write, outcome: fail}, after: still,
         while: [{kind: node, where: {status: up}, at_least: 3}]}
    tasks:
      - {id: any, kind: operation, where: {type: write, outcome: ok}, after: still, while: *three-up}
    near:
      - {id: enough, kind: operation, where: {type: write, outcome: ok}, after: still,
         example: [{command: *pear}]}
      - {id: too-many, kind: operation, where: {type: write, outcome: fail}, after: still,
         example: [{command: {type: crash, node: n3}}, {at_ms: 1, command: *pear}]}
    script:
      - {at_ms: 0, command: {type: restart, node: n1}}
      - {at_ms: 0, command: {type: restart, node: n2}}
      - {at_ms: 1, command: {type: crash, node: n4}}
      - {at_ms: 1, command: {type: crash, node: n5}}
      - {at_ms: 2, command: *pear}
    lasts_ms: 5

  - id: reason
    kind: predict
    choices: [any, heir, saved]
    right: any

  - id: why
    kind: why
    select: any

  - id: puzzle
    kind: puzzle
    allowed:
      - {type: write, client: A, key: x, value: fig}
      - {type: read, client: B, key: x}
      - {type: crash, node: [n1, n2, n3, n4, n5]}
    actions: 4
    tasks:
      - {id: failed, kind: operation, where: {type: write, outcome: fail}}
    near:
      - {id: went-through, kind: operation, where: {type: write, outcome: ok},
         example: [{command: {type: write, client: A, key: x, value: fig}}]}
      - {id: only-read, kind: operation, where: {type: read},
         example: [{command: {type: read, client: B, key: x}}]}
      - {id: overkill, kind: node, where: {status: down}, together: true, at_least: 4,
         example: [{command: {type: crash, node: n1}},
                   {command: {type: crash, node: n2}},
                   {command: {type: crash, node: n3}},
                   {command: {type: crash, node: n4}}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n1}}
      - {at_ms: 1, command: {type: crash, node: n2}}
      - {at_ms: 2, command: {type: crash, node: n3}}
      - {at_ms: 3, command: {type: write, client: A, key: x, value: fig}}
    lasts_ms: 6

stated:
  two: down
  three: [w, acks]
  "3": w
  "4": general
  five: nodes
