scenario:
  nodes: 3
  clients: [A, B]
  settings: {w: 1, r: 1, versions: counter, session: sticky, latency: EVEN, timeout_us: 12000}
  prepared:
    - {type: write, client: A, key: x, value: pear}
    - {type: crash, node: n2}
    - {type: crash, node: n3}
# With this seed, Ada's app happens to try n1 first.
seed: 1
hides_quorums: true
steps:
  - id: claim
    kind: claim

  - id: post
    kind: do
    controls: [clients]
    tasks:
      - {id: posted, kind: operation, where: {type: write, client: A, value: plum, outcome: ok}}
      - {id: checked, kind: operation, where: {type: read, client: A, value: plum, outcome: ok}, after: posted}
    near:
      - {id: other-fruit, kind: operation, where: {type: write, client: A, value: {not: plum}}, at_least: 2, until: posted,
         example: [{command: {type: write, client: A, key: x, value: fig}}]}
      - {id: ben-writes, kind: operation, where: {type: write, client: B}, until: posted,
         example: [{command: {type: write, client: B, key: x, value: plum}}]}
      - {id: ben-reads, kind: operation, where: {type: read, client: B}, until: checked,
         example: [{command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, task: posted, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 3, task: checked, command: {type: read, client: A, key: x}}
    lasts_ms: 7

  - id: loyal
    kind: do
    controls: [nodes]
    tasks:
      - {id: back, kind: node, where: {id: [n1, n2, n3], status: up}, together: true, at_least: 3, after: checked}
      - {id: again, kind: operation, where: {type: read, client: A, value: plum, outcome: ok}, after: back}
    near:
      - {id: not-yet, kind: node, where: {id: n1, status: down}, together: true, after: checked, until: again,
         example: [{command: {type: crash, node: n1}}]}
    script:
      - {at_ms: 0, task: back, command: {type: restart, node: n2}}
      - {at_ms: 0, task: back, command: {type: restart, node: n3}}
      - {at_ms: 1, task: again, command: {type: read, client: A, key: x}}
    lasts_ms: 4

  - id: fuse
    kind: do
    tasks:
      - {id: down, kind: node, where: {id: n1, status: down}, together: true, after: again}
      - {id: invoked, kind: operation, where: {type: read, client: A, outcome: pending}, after: others-up}
    proofs:
      - {id: others-up, kind: node, where: {id: [n2, n3], status: up}, together: true, at_least: 2, after: down}
    near:
      - {id: wrong-node, kind: node, where: {id: [n2, n3], status: down}, together: true, after: again, until: invoked,
         example: [{command: {type: crash, node: n2}}]}
      - {id: still-up, kind: operation, where: {type: read, client: A, outcome: ok}, after: again, until: down,
         example: [{command: {type: read, client: A, key: x}}]}
    script:
      - {at_ms: 0, task: down, command: {type: crash, node: n1}}
      - {at_ms: 1, task: invoked, command: {type: read, client: A, key: x}}
    lasts_ms: 1.4
    stops: true

  - id: guess
    kind: predict
    choices: [new, old, error]
    right: old
    proof: older
    lasts_ms: 5

  - id: count
    kind: number
    proofs:
      - {id: older, kind: operation, where: {type: read, client: A, outcome: ok, value: pear}, after: down}
    numbers:
      - {id: seen, kind: operation, where: {type: read, client: A, outcome: ok}, until: older, what: last, of: value, is: pear}

  - id: backward
    kind: number
    controls: [sessions]
    numbers:
      - {id: broken, kind: session, where: {client: A}, what: count, is: 2}

  - id: change
    kind: change
    controls: ["settings:session"]
    tasks:
      - {id: cure, kind: cluster, where: {session: version}, together: true}
      - {id: refused, kind: operation, where: {type: read, client: A, code: too_old}, after: cure}
      - {id: fixed, kind: node, where: {id: n1, status: up}, together: true, after: refused}
      - {id: found, kind: operation, where: {type: read, client: A, outcome: ok, value: plum}, after: fixed}
    near:
      - {id: no-session, kind: cluster, where: {session: none}, together: true, until: cure,
         example: [{command: {type: configure, session: none}}]}
      - {id: too-soon, kind: node, where: {id: n1, status: up}, together: true, after: older, until: refused,
         example: [{command: {type: restart, node: n1}}]}
    script:
      - {at_ms: 0, task: cure, command: {type: configure, session: version}}
      - {at_ms: 1, task: refused, command: {type: read, client: A, key: x}}
      - {at_ms: 5, task: fixed, command: {type: restart, node: n1}}
      - {at_ms: 6, task: found, command: {type: read, client: A, key: x}}
    lasts_ms: 10

  - id: price
    kind: number
    numbers:
      - {id: failed, kind: operation, where: {type: read, code: too_old}, until: refused, what: count, is: 1}
      - {id: nodes-left, kind: node, where: {status: up}, together: true, until: refused, what: count, is: 2}

  - id: why
    kind: why

  - id: puzzle
    kind: puzzle
    scenario:
      nodes: 3
      clients: [A, B]
      settings: {w: 1, r: 1, versions: counter, session: version, latency: EVEN, timeout_us: 12000}
      prepared:
        - {type: write, client: A, key: x, value: pear}
        - {type: crash, node: n2}
        - {type: crash, node: n3}
    allowed:
      - {type: write, client: A, key: x, value: plum}
      - {type: read, client: B, key: x}
      - {type: crash, node: [n1, n2, n3]}
      - {type: restart, node: [n1, n2, n3]}
    actions: 5
    tasks:
      - {id: won, kind: operation, where: {type: read, client: B, code: too_old}}
    near:
      - {id: content, kind: operation, where: {type: read, client: B, outcome: ok, value: pear},
         example: [{command: {type: read, client: B, key: x}}]}
      - {id: spread, kind: record, where: {value: plum}, at_least: 2,
         example: [{command: {type: restart, node: n2}}, {command: {type: write, client: A, key: x, value: plum}}]}
      - {id: no-one, kind: operation, where: {type: read, code: quorum_impossible},
         example: [{command: {type: crash, node: n1}}, {command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 3, command: {type: read, client: B, key: x}}
      - {at_ms: 6, command: {type: crash, node: n1}}
      - {at_ms: 7, command: {type: restart, node: n2}}
      - {at_ms: 8, command: {type: read, client: B, key: x}}
    lasts_ms: 12

stated:
  two: nodes-left
