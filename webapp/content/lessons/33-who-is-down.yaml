scenario:
  nodes: 3
  clients: [A, B]
  # Ada's write has to outlast the pause, however long the learner thinks.
  settings: {strategy: leader, w: 1, failover_us: 12000, timeout_us: 60000000, latency: EVEN}
  comparison: {w: 2}
  prepared:
    - {type: write, client: A, key: x, value: pear, via: n1}
speed: 0.002
hides_quorums: true
steps:
  - id: claim
    kind: claim
    cluster: first

  - id: pause
    kind: do
    cluster: first
    tasks:
      - {id: frozen, kind: node, where: {id: n1, status: frozen}}
    script:
      - {at_ms: 0, task: frozen, command: {type: freeze, node: n1}}
    lasts_ms: 0.1
    stops: true

  - id: guess
    kind: predict
    cluster: first
    choices: [wait, ask, elect]
    right: elect
    proof: elected
    lucky_proof: true  # The election can take longer.

  - id: order
    kind: do
    cluster: first
    controls: [clients]
    tasks:
      - {id: sent, kind: operation, where: {type: write, client: A, value: plum, outcome: pending}, after: frozen}
      # Chance decides which follower wins.
      - {id: elected, kind: node, where: {id: [n2, n3], role: leader}, after: frozen}
    script:
      - {at_ms: 0, task: sent, command: {type: write, client: A, key: x, value: plum}}
    lasts_ms: 16
    stops: true

  - id: count
    kind: number
    view: spacetime
    excerpt: [[frozen, elected]]
    cluster: first
    numbers:
      - {id: crowns, kind: node, where: {role: leader}, together: true, until: elected, what: count, is: 2}

  - id: answer
    kind: predict
    cluster: first
    choices: [ok, passed, fail]
    right: ok
    proof: trusted

  - id: wake
    kind: do
    cluster: first
    tasks:
      - {id: trusted, kind: operation, where: {type: write, client: A, value: plum, via: n1, outcome: ok}}
      - {id: gone, kind: operation, where: {type: read, client: B, outcome: ok, value: pear, stale: {min: 1}}, after: trusted}
    script:
      - {at_ms: 0, task: trusted, command: {type: thaw, node: n1}}
      - {at_ms: 5, task: gone, command: {type: read, client: B, key: x}}
    lasts_ms: 11

  - id: lost
    kind: number
    view: spacetime
    excerpt: [trusted, gone]
    cluster: first
    numbers:
      - {id: read, kind: operation, where: {type: read, outcome: ok}, after: trusted, until: gone, what: last, of: value, is: pear}
      - {id: crashes, kind: node, where: {status: down}, until: gone, what: count, is: 0}
      - {id: oks, kind: operation, where: {type: write, value: plum, outcome: ok}, until: gone, what: count, is: 1, comparison: 0}

  - id: change
    kind: change
    cluster: comparison
    tasks:
      - {id: retried, kind: operation, where: {type: write, client: A, value: plum, outcome: ok}, after: gone}
      - {id: kept, kind: operation, where: {type: read, client: B, outcome: ok, value: plum}, after: retried}
    script:
      - {at_ms: 0, task: retried, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 8, task: kept, command: {type: read, client: B, key: x}}
    lasts_ms: 13

  - id: price
    kind: number
    cluster: comparison
    numbers:
      - {id: cake, kind: operation, where: {type: read, outcome: ok}, what: last, of: value, is: plum, comparison: plum}

  - id: why
    kind: why
    cluster: comparison

  - id: puzzle
    kind: puzzle
    speed: 0.001
    scenario:
      nodes: 3
      clients: [A, B]
      # No elections: a write can fail by chance while one is going on.
      settings: {strategy: leader, w: 2, timeout_us: 4000, latency: EVEN}
      prepared:
        - {type: write, client: A, key: x, value: pear, via: n1}
    allowed:
      - &plum {type: write, client: B, key: x, value: plum, via: n2}
      - {type: read, client: A, key: x}
      - {type: crash, node: n1}
      - {type: freeze, node: n1}
      - &cut {type: partition, groups: [[A, n1], [B, n2, n3]]}
      - {type: promote, node: n2}
    actions: 4
    tasks:
      - {id: replaced, kind: operation, where: {type: write, client: B, outcome: ok}}
      - {id: won, kind: operation, where: {type: read, client: A, outcome: ok, value: pear}, after: replaced}
    near:
      - {id: crashed, kind: node, where: {id: n1, status: down}, example: [{command: {type: crash, node: n1}}]}
      - {id: asleep, kind: node, where: {id: n1, status: frozen}, example: [{command: {type: freeze, node: n1}}]}
      - {id: deposed, kind: note, where: {code: steps_down}, example: [{command: {type: promote, node: n2}}]}
      - {id: told, kind: record, where: {node: n1, value: plum}, example: [{command: *plum}]}
      - {id: no-leader, kind: operation, where: {type: write, outcome: [fail, unknown]},
         example: [{command: *cut}, {at_ms: 1, command: *plum}]}
      - {id: still-true, kind: operation, where: {type: read, outcome: ok, value: pear, stale: 0},
         example: [{command: {type: read, client: A, key: x}}]}
    script:
      - {at_ms: 0, command: *cut}
      - {at_ms: 1, command: {type: promote, node: n2}}
      - {at_ms: 4, command: *plum}
      - {at_ms: 9, command: {type: read, client: A, key: x}}
    lasts_ms: 12

stated:
  "1": w
  "2": [comparison.w, puzzle.w]
  "3": general
  two: crowns
  three: nodes
