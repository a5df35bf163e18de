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
    kind: goal
    controls: [clients, nodes]
    allowed:
      - &pear {type: write, client: A, key: x, value: pear}
      - &crash {type: crash, node: [n1, n2, n3]}
      - &restart {type: restart, node: [n1, n2, n3]}
    tasks:
      - {id: pear, kind: operation, where: {type: write, value: pear, outcome: ok},
         while: [{kind: record, where: {node: [n1, n2], value: apple}, at_least: 2}]}
    numbers:
      - {id: others, kind: record, where: &spread {node: [n1, n2], value: pear}, together: true, what: list, of: node}
    near:
      - {id: spread, kind: record, where: *spread, together: true,
         example: [{command: *pear}]}
      - {id: no-one, kind: operation, where: {type: write, outcome: fail},
         while: [{kind: record, where: {value: apple}, at_least: 3}],
         example: [{command: {type: crash, node: n1}}, {command: {type: crash, node: n2}},
                   {command: {type: crash, node: n3}}, {command: *pear}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n1}}
      - {at_ms: 0, command: {type: crash, node: n2}}
      - {at_ms: 1, command: *pear}
    lasts_ms: 6

  - id: ask
    kind: do
    tasks:
      - {id: back, kind: node, where: {status: up}, together: true, at_least: 3, after: pear}
      - {id: invoked, kind: operation, where: {type: read, client: B, outcome: pending}, after: back}
    script:
      - {at_ms: 0, task: back, command: {type: restart, node: n1}}
      - {at_ms: 0, task: back, command: {type: restart, node: n2}}
      - {at_ms: 1, task: invoked, command: &read {type: read, client: B, key: x}}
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
      - {id: highest, kind: message, where: {type: get_reply, value: pear}, after: back, until: newest, what: last, of: version.counter}

  - id: price
    kind: goal
    allowed: [*read, *crash, *restart]
    tasks:
      # The node may also crash while the request is in flight.
      - {id: refused, kind: operation, where: {type: read, outcome: fail}, after: newest,
         while: [{kind: node, where: {status: down}, at_least: 0, at_most: 1}]}
    near:
      - {id: answered, kind: operation, where: {type: read, outcome: ok}, after: newest,
         example: [{command: *read}]}
      - {id: overkill, kind: operation, where: {type: read, outcome: fail}, after: newest,
         while: [{kind: node, where: {status: down}, at_least: 2}],
         example: [{command: {type: crash, node: n1}}, {command: {type: crash, node: n2}}, {command: *read}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n1}}
      - {at_ms: 1, command: *read}
    lasts_ms: 6

  - id: change
    kind: goal
    controls: [quorum]
    allowed:
      - {type: configure, r: [1, 2, 3]}
      - *read
      - *crash
      - *restart
    tasks:
      - {id: old, kind: operation, where: &apple {type: read, outcome: ok, value: apple, stale: {min: 1}},
         while: [{kind: node, where: {status: up}, at_least: 3}]}
    near:
      - {id: waited, kind: operation, where: {type: read, outcome: ok, value: pear}, after: refused,
         example: [{command: {type: restart, node: n1}}, {command: *read}]}
      - {id: not-all, kind: operation, where: *apple, while: [{kind: node, where: {status: down}}],
         example: [{command: {type: configure, r: 1}}, {command: *read}]}
      - {id: no-answer, kind: operation, where: {type: read, outcome: fail}, after: refused,
         example: [{command: *read}]}
    script:
      - {at_ms: 0, command: {type: restart, node: n1}}
      - {at_ms: 0, command: {type: configure, r: 1}}
      - {at_ms: 1, command: *read}
    lasts_ms: 6

  - id: again
    kind: number
    view: spacetime
    excerpt: [old]
    numbers:
      - {id: got, kind: operation, where: *apple, until: old, what: last, of: version.counter, is: 1}
      - {id: quick-ms, kind: operation, where: *apple, until: old, what: last, of: took_ms, is: 2}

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
  two: olds
  three: [nodes, r]
  five: general
