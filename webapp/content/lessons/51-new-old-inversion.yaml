scenario:
  nodes: 3
  clients: [A, B]
  # Ada's write has to stay open, however long the learner thinks.
  settings: {w: 2, r: 2, latency: EVEN, versions: counter, timeout_us: 60000000}
  prepared:
    - {type: write, client: B, key: x, value: pear}
    - {type: link, source: A, target: n1, cut: true}
    - {type: link, source: A, target: n3, cut: true}
steps:
  - id: claim
    kind: claim

  - id: slow
    kind: goal
    controls: [clients, nodes]
    allowed:
      - &plum {type: write, client: A, key: x, value: plum}
      - &read {type: read, client: B, key: x}
      - &crash {type: crash, node: [n1, n2, n3]}
      - &restart {type: restart, node: [n1, n2, n3]}
    tasks:
      - {id: newer, kind: operation, where: {type: read, outcome: ok, value: plum, saw: pending}}
    proofs:
      - {id: open, kind: operation, where: {type: write, value: plum, acks: 1}}
    near:
      - {id: too-early, kind: operation, where: &reads-pear {type: read, outcome: ok, value: pear},
         example: [{command: *read}]}
      - {id: too-few, kind: operation, where: {type: read, outcome: fail},
         example: [{command: {type: crash, node: n1}}, {command: {type: crash, node: n3}}, {command: *read}]}
    script:
      - {at_ms: 0, command: *plum}
      - {at_ms: 3, command: *read}
    lasts_ms: 6

  - id: guess
    kind: predict
    choices: [new, old, error]
    right: old
    proof: older

  - id: fuse
    kind: goal
    allowed: [*read, *crash, *restart]
    tasks:
      - {id: older, kind: operation, where: *reads-pear, after: newer}
    near:
      - {id: still-up, kind: operation, where: &reads-plum {type: read, outcome: ok, value: plum}, after: newer,
         example: [{command: *read}]}
      - {id: no-answer, kind: operation, where: {type: read, outcome: fail}, after: newer,
         example: [{command: {type: crash, node: n1}}, {command: {type: crash, node: n2}}, {command: *read}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n2}}
      - {at_ms: 1, command: *read}
    lasts_ms: 4

  - id: count
    kind: number
    view: spacetime
    select: older
    excerpt: [open, newer, older]
    controls: [verdict]
    numbers:
      - {id: copies, kind: record, where: {value: plum}, together: true, until: older, what: count, is: 1}
      - {id: word, kind: verdict, what: last, of: code, is: new_old_inversion}
      - {id: careless-ms, kind: operation, where: *reads-plum, until: newer, what: last, of: took_ms, is: 2}

  - id: change
    kind: goal
    allowed:
      - &blocking {type: configure, read_repair: blocking}
      - *read
      - *crash
      - *restart
    impossible:
      - {id: back-again, kind: operation, where: *reads-pear, after: careful}
    tasks:
      - {id: careful, kind: operation, where: *reads-plum, while: &is-blocking [{kind: cluster, where: {read_repair: blocking}}]}
      - {id: still, kind: operation, where: *reads-plum, after: careful, while: [{kind: node, where: {id: n2, status: down}}]}
    near:
      - {id: not-blocking, kind: operation, where: {type: read, outcome: ok}, after: older,
         while: [{kind: cluster, where: {read_repair: "off"}}],
         example: [{command: *read}]}
      - {id: not-back, kind: operation, where: *reads-pear, until: careful, while: *is-blocking,
         example: [{command: *blocking}, {at_ms: 1, command: *read}]}
      - {id: plum-again, kind: operation, where: *reads-plum, after: careful,
         example: [{command: *blocking}, {command: {type: restart, node: n2}}, {at_ms: 1, command: *read}, {at_ms: 6, command: *read}]}
    script:
      - {at_ms: 0, command: *blocking}
      - {at_ms: 1, command: {type: restart, node: n2}}
      - {at_ms: 2, command: *read}
      - {at_ms: 8, command: {type: crash, node: n2}}
      - {at_ms: 9, command: *read}
    lasts_ms: 14

  - id: reason
    kind: predict
    choices: [memory, copied, finished]
    right: copied

  - id: why
    kind: why
    select: careful
    numbers:
      - {id: copies-now, kind: record, where: {value: plum}, together: true, until: careful, what: count, is: 2}
      - {id: careful-ms, kind: operation, where: *reads-plum, after: older, until: careful, what: last, of: took_ms, is: 4}
      - {id: oks, kind: operation, where: {type: write, client: A, outcome: {not: pending}}, what: count, is: 0}

  - {id: one-computer, kind: example, worksheet: history-example}
  - {id: puzzle, kind: by_hand, worksheet: history-by-hand}

former_puzzle:
  id: puzzle
  kind: puzzle
  allowed:
    - {type: write, client: A, key: x, value: plum}
    - {type: read, client: B, key: x}
    - {type: freeze, node: [n1, n2, n3]}
  actions: 4
  tasks:
    - {id: seen, kind: operation, where: {type: read, client: B, outcome: ok, value: plum}}
    - {id: won, kind: verdict, where: {code: new_old_inversion}}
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
  "4": careful-ms
  "2": careless-ms
  two: [w, r, copies-now]
  three: nodes
