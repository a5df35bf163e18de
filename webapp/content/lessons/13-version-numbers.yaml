scenario:
  nodes: 3
  clients: [A, B]
  settings: {versions: counter, w: 1, r: 3, latency: EVEN}
  prepared:
    - {type: write, client: A, key: x, value: apple}
    # So that learners can see which reply comes first.
    - {type: slow, node: n3, factor: 2}
hides_quorums: true
steps:
  - id: claim
    kind: claim

  - id: differ
    kind: do
    controls: [clients, nodes]
    tasks:
      - {id: two-down, kind: node, where: {id: [n1, n2], status: down}, together: true, at_least: 2}
      - {id: pear, kind: operation, where: {type: write, client: A, value: pear, outcome: ok}, after: two-down}
    near:
      - {id: wrong-node, kind: node, where: {id: n3, status: down}, together: true, until: pear,
         example: [{command: {type: crash, node: n3}}]}
      - {id: too-early, kind: operation, where: {type: write, value: pear}, until: two-down,
         example: [{command: {type: write, client: A, key: x, value: pear}}]}
      - {id: not-pear, kind: operation, where: {type: write, value: {not: pear}}, after: two-down, until: pear,
         example: [{command: {type: crash, node: n1}},
                   {command: {type: crash, node: n2}},
                   {at_ms: 1, command: {type: write, client: A, key: x, value: fig}}]}
    script:
      - {at_ms: 0, task: two-down, command: {type: crash, node: n1}}
      - {at_ms: 0, task: two-down, command: {type: crash, node: n2}}
      - {at_ms: 1, task: pear, command: {type: write, client: A, key: x, value: pear}}
    lasts_ms: 6

  - id: ask
    kind: do
    tasks:
      - {id: back, kind: node, where: {status: up}, together: true, at_least: 3, after: pear}
      - {id: invoked, kind: operation, where: {type: read, client: B, outcome: pending}, after: back}
    near:
      - {id: still-down, kind: operation, where: {type: read}, after: pear, until: back,
         example: [{command: {type: read, client: B, key: x}}]}
      - {id: ada-reads, kind: operation, where: {type: read, client: A}, after: back, until: invoked,
         example: [{command: {type: restart, node: n1}},
                   {command: {type: restart, node: n2}},
                   {at_ms: 1, command: {type: read, client: A, key: x}}]}
    script:
      - {at_ms: 0, task: back, command: {type: restart, node: n1}}
      - {at_ms: 0, task: back, command: {type: restart, node: n2}}
      - {at_ms: 1, task: invoked, command: {type: read, client: B, key: x}}
    lasts_ms: 1.4
    stops: true

  - id: guess
    kind: predict
    choices: [new, most, error]
    right: new
    proof: newest
    lasts_ms: 5

  - id: count
    kind: number
    select: newest
    proofs:
      - {id: newest, kind: operation, where: {type: read, client: B, outcome: ok, value: pear, winner: n3}, after: back}
    numbers:
      - {id: olds, kind: message, where: {type: get_reply, value: apple}, after: back, until: newest, what: count, is: 2}
      - {id: news, kind: message, where: {type: get_reply, value: pear}, after: back, until: newest, what: count, is: 1}
      - {id: lowest, kind: message, where: {type: get_reply, value: apple}, after: back, until: newest, what: last, of: version.counter, is: 1}
      - {id: highest, kind: message, where: {type: get_reply, value: pear}, after: back, until: newest, what: last, of: version.counter, is: 2}

  - id: price
    kind: do
    tasks:
      - {id: one-down, kind: node, where: {id: n1, status: down}, together: true, after: newest}
      - {id: refused, kind: operation, where: {type: read, client: B, outcome: fail}, after: one-down}
    near:
      - {id: other-node, kind: node, where: {id: [n2, n3], status: down}, together: true, after: newest, until: refused,
         example: [{command: {type: crash, node: n2}}]}
    script:
      - {at_ms: 0, task: one-down, command: {type: crash, node: n1}}
      - {at_ms: 1, task: refused, command: {type: read, client: B, key: x}}
    lasts_ms: 6

  - id: change
    kind: change
    controls: [quorum, guarantees]
    tasks:
      - {id: r-one, kind: cluster, where: {r: 1}, together: true, after: refused}
      - {id: old, kind: operation, where: {type: read, client: B, outcome: ok, value: apple, winner: n2, stale: {min: 1}}, after: r-one}
    near:
      - {id: r-two, kind: cluster, where: {r: 2}, together: true, until: old,
         example: [{command: {type: configure, r: 2}}]}
      - {id: same-r, kind: operation, where: {type: read}, after: refused, until: r-one,
         example: [{command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, task: r-one, command: {type: configure, r: 1}}
      - {at_ms: 1, task: old, command: {type: read, client: B, key: x}}
    lasts_ms: 6

  - id: again
    kind: number
    select: old
    numbers:
      - {id: got, kind: operation, where: {type: read, outcome: ok}, after: r-one, until: old, what: last, of: version.counter, is: 1}
      - {id: quick-ms, kind: operation, where: {type: read, outcome: ok}, after: r-one, until: old, what: last, of: took_ms, is: 2}
      - {id: careful-ms, kind: operation, where: {type: read, outcome: ok}, until: newest, what: last, of: took_ms, is: 4}

  - id: why
    kind: why
    select: newest

  - id: puzzle
    kind: puzzle
    scenario:
      nodes: 3
      clients: [A, B]
      settings: {versions: counter, w: 1, r: 3, latency: EVEN}
      prepared:
        - {type: write, client: A, key: x, value: apple}
        - {type: crash, node: n1}
        - {type: write, client: A, key: x, value: pear}
    allowed:
      - {type: write, client: A, key: x, value: plum}
      - {type: read, client: B, key: x}
      - {type: crash, node: [n2, n3]}
      - {type: restart, node: [n1, n2, n3]}
    actions: 5
    # Replies count only once a node has plum. That leaves no action for a second read.
    tasks:
      - {id: stored, kind: record, where: {value: plum}}
      - {id: apple-reply, kind: message, where: {type: get_reply, value: apple, fate: in_flight}, after: stored}
      - {id: pear-reply, kind: message, where: {type: get_reply, value: pear, fate: in_flight}, after: stored}
      - {id: won, kind: operation, where: {type: read, outcome: ok, value: plum}}
    near:
      - {id: no-apple, kind: record, where: {node: n1, value: plum},
         example: [{command: {type: restart, node: n1}},
                   {command: {type: crash, node: n2}},
                   {command: {type: write, client: A, key: x, value: plum}}]}
      - {id: no-pear, kind: record, where: {node: [n2, n3], value: plum}, at_least: 2,
         example: [{command: {type: write, client: A, key: x, value: plum}}]}
      - {id: too-few, kind: operation, where: {type: read, outcome: fail},
         example: [{command: {type: read, client: B, key: x}}]}
      - {id: no-plum, kind: operation, where: {type: read, outcome: ok, value: pear},
         example: [{command: {type: restart, node: n1}}, {command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n2}}
      - {at_ms: 1, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 4, command: {type: restart, node: n1}}
      - {at_ms: 5, command: {type: restart, node: n2}}
      - {at_ms: 6, command: {type: read, client: B, key: x}}
    lasts_ms: 9

stated:
  "1": r
  "2": general
  two: olds
  three: [nodes, r]
  five: general
