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
    controls: [clients, nodes]
    tasks:
      - {id: posted, kind: operation, where: {type: write, client: A, value: plum, outcome: ok}}
      - {id: checked, kind: operation, where: &plum {type: read, client: A, value: plum, outcome: ok}, after: posted}
      - {id: back, kind: node, where: {status: up}, together: true, at_least: 3, after: checked}
    script:
      - {at_ms: 0, task: posted, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 3, task: checked, command: &read {type: read, client: A, key: x}}
      - {at_ms: 7, task: back, command: {type: restart, node: n2}}
      - {at_ms: 7, task: back, command: {type: restart, node: n3}}
    lasts_ms: 8

  - id: fuse
    kind: goal
    allowed:
      - *read
      - &crash {type: crash, node: [n1, n2, n3]}
    tasks:
      # n1 may also crash while the request is in flight.
      - {id: invoked, kind: message, where: {type: get_request, target: [n2, n3]}, after: back,
         while: [&n1-down {kind: node, where: {id: n1, status: down}}, {kind: node, where: {status: up}}]}
    near:
      - {id: still-up, kind: operation, where: *plum, after: back,
         example: [{command: *read}]}
      - {id: all-down, kind: node, where: {status: down}, together: true, at_least: 3,
         example: [{command: {type: crash, node: n1}}, {command: {type: crash, node: n2}}, {command: {type: crash, node: n3}}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n1}}
      - {at_ms: 1, command: *read}
    lasts_ms: 3.4
    stops: true

  - id: guess
    kind: predict
    choices: [new, old, behind]
    right: old
    proof: older
    lasts_ms: 3

  - id: count
    kind: number
    view: spacetime
    excerpt: [posted, older]
    proofs:
      - {id: older, kind: operation, where: &pear {type: read, client: A, outcome: ok, value: pear}}
    numbers:
      - {id: new-home, kind: operation, where: *pear, until: older, what: last, of: winner, is: [n2, n3]}
      - {id: broken, kind: session, where: {client: A}, what: count, is: 2}

  - id: change
    kind: goal
    allowed:
      - {type: configure, session: [sticky, version]}
      - *read
      - &restart {type: restart, node: [n1, n2, n3]}
    tasks:
      - {id: found, kind: operation, where: *plum, after: older}
    numbers:
      - {id: cure, kind: cluster, together: true, what: last, of: session, is: version}
    near:
      - {id: still-gone, kind: operation, where: *pear, after: older, while: [*n1-down],
         example: [{command: *read}]}
      - {id: moved-on, kind: operation, where: *pear, after: older, while: [{kind: node, where: {id: n1, status: up}}],
         example: [{command: {type: restart, node: n1}}, {at_ms: 1, command: *read}]}
      - {id: out-of-reach, kind: operation, where: &too-old {type: read, code: too_old}, while: [*n1-down],
         example: [{command: {type: configure, session: version}}, {at_ms: 1, command: *read}]}
    script:
      - {at_ms: 0, command: {type: configure, session: version}}
      - {at_ms: 1, command: {type: restart, node: n1}}
      - {at_ms: 2, command: *read}
    lasts_ms: 6

  - id: again
    kind: goal
    allowed: [*read, *crash, *restart]
    impossible:
      - {id: pear-again, kind: operation, where: *pear, after: found}
    tasks:
      - {id: refused, kind: operation, where: *too-old, after: found}
    near:
      - {id: plum-again, kind: operation, where: *plum, after: found,
         example: [{command: *read}]}
      - {id: turned-down, kind: operation, where: *too-old, after: found,
         example: [{command: {type: crash, node: n1}}, {at_ms: 1, command: *read}]}
      - {id: silence, kind: operation, where: {type: read, code: quorum_impossible}, after: found,
         example: [{command: {type: crash, node: n1}}, {command: {type: crash, node: n2}},
                   {command: {type: crash, node: n3}}, {at_ms: 1, command: *read}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n1}}
      - {at_ms: 1, command: *read}
    lasts_ms: 5

  - id: reason
    kind: predict
    choices: [knows, quiet, spread]
    right: knows

  - id: price
    kind: number
    select: refused
    numbers:
      - {id: known, kind: operation, where: *too-old, what: last, of: at_least.counter, is: 2}
      - {id: offered, kind: record, where: {value: pear}, together: true, what: max, of: version.counter, is: 1}
      - {id: pears, kind: record, where: {value: pear}, together: true, what: count, is: 2}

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
    # What Ben's app remembers.
    situation:
      - {id: has-seen, kind: operation, where: {type: read, outcome: ok, value: plum}, what: last, of: value}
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
  "1": r
