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
    tasks:
      - {id: first, kind: operation, where: {type: write, client: A, value: apple, outcome: ok}}
      - {id: two-down, kind: node, where: {id: [n1, n2], status: down}, together: true, at_least: 2, after: first}
      - {id: sent, kind: operation, where: {type: write, client: A, value: pear, outcome: pending}, after: two-down}
    near:
      - {id: not-apple, kind: operation, where: {type: write, client: A, value: {not: apple}}, until: first,
         example: [{command: {type: write, client: A, key: x, value: fig}}]}
      - {id: ben-writes, kind: operation, where: {type: write, client: B}, until: sent,
         example: [{command: {type: write, client: B, key: x, value: apple}}]}
      - {id: wrong-node, kind: node, where: {id: [n3, n4, n5], status: down}, together: true, until: sent,
         example: [{command: {type: crash, node: n3}}]}
    script:
      - {at_ms: 0, task: first, command: {type: write, client: A, key: x, value: apple}}
      - {at_ms: 4, task: two-down, command: {type: crash, node: n1}}
      - {at_ms: 4, task: two-down, command: {type: crash, node: n2}}
      - {at_ms: 5, task: sent, command: {type: write, client: A, key: x, value: pear}}
    lasts_ms: 5.4
    stops: true

  - id: guess
    kind: predict
    choices: ["no", "yes", reads]
    right: "yes"
    proof: still
    hides_threshold: true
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
      - {id: apple-ms, kind: operation, where: {type: write, outcome: ok}, until: first, what: last, of: took_ms, is: 2}
      - {id: pear-ms, kind: operation, where: {type: write, outcome: ok}, after: two-down, until: still, what: last, of: took_ms, is: 2}

  - id: change
    kind: change
    tasks:
      - {id: back, kind: node, where: {id: [n1, n2], status: up}, together: true, at_least: 2, after: still}
      - {id: others-down, kind: node, where: {id: [n4, n5], status: down}, together: true, at_least: 2, after: back}
      - {id: any, kind: operation, where: {type: write, client: A, value: plum, outcome: ok}, after: others-down}
      - {id: all-up, kind: node, where: {status: up}, together: true, at_least: 5, after: any}
    near:
      - {id: middle, kind: node, where: {id: n3, status: down}, together: true, after: still, until: all-up,
         example: [{command: {type: crash, node: n3}}]}
      - {id: too-early, kind: operation, where: {type: write}, after: still, until: others-down,
         example: [{command: {type: write, client: A, key: x, value: plum}}]}
    script:
      - {at_ms: 0, task: back, command: {type: restart, node: n1}}
      - {at_ms: 0, task: back, command: {type: restart, node: n2}}
      - {at_ms: 1, task: others-down, command: {type: crash, node: n4}}
      - {at_ms: 1, task: others-down, command: {type: crash, node: n5}}
      - {at_ms: 2, task: any, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 5, task: all-up, command: {type: restart, node: n4}}
      - {at_ms: 5, task: all-up, command: {type: restart, node: n5}}
    lasts_ms: 6

  - id: again
    kind: number
    numbers:
      - {id: acks-again, kind: operation, where: {type: write, outcome: ok}, after: others-down, until: any, what: last, of: acks, is: 3}
      - {id: copies, kind: record, where: {value: plum}, together: true, until: all-up, what: count, is: 3}
      - {id: behind, kind: record, where: {value: pear}, together: true, until: all-up, what: count, is: 2}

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
