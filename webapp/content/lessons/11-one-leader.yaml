scenario:
  nodes: 3
  clients: [A, B]
  settings: {strategy: leader, w: 1, timeout_us: 6000, latency: EVEN}
# With this seed, clients that look for the leader happen to try the right node first.
seed: 139
hides_quorums: true
hides_impossible: true
steps:
  - id: claim
    kind: claim

  - id: order
    kind: do
    controls: [clients]
    tasks:
      - {id: ordered, kind: operation, where: {type: write, client: A, value: pear, outcome: ok}}
      - {id: checked, kind: operation, where: {type: read, client: B, value: pear, outcome: ok}, after: ordered}
    proofs:
      - {id: same, kind: record, where: {value: pear}, together: true, at_least: 3}
    near:
      - {id: empty, kind: note, where: {code: result_empty}, until: ordered,
         example: [{command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, task: ordered, command: {type: write, client: A, key: x, value: pear}}
      - {at_ms: 4, task: checked, command: {type: read, client: B, key: x}}
    lasts_ms: 7

  - id: away
    kind: do
    controls: [nodes]
    tasks:
      - {id: alone, kind: node, where: {id: [n2, n3], status: down}, together: true, at_least: 2, after: checked}
      - {id: promised, kind: operation, where: {type: write, client: A, value: plum, outcome: ok}, after: alone}
    script:
      - {at_ms: 0, task: alone, command: {type: crash, node: n2}}
      - {at_ms: 0, task: alone, command: {type: crash, node: n3}}
      - {at_ms: 1, task: promised, command: {type: write, client: A, key: x, value: plum}}
    lasts_ms: 5

  - id: dies
    kind: do
    tasks:
      - {id: leader-down, kind: node, where: {id: n1, status: down}, together: true, after: promised}
      - {id: back, kind: node, where: {id: n2, status: up}, together: true, after: leader-down}
      - {id: replaced, kind: node, where: {id: n2, role: leader, status: up}, together: true, after: back}
      - {id: invoked, kind: operation, where: {type: read, client: B, outcome: pending}, after: replaced}
    script:
      - {at_ms: 0, task: leader-down, command: {type: crash, node: n1}}
      - {at_ms: 1, task: back, command: {type: restart, node: n2}}
      - {at_ms: 4, task: replaced, command: {type: promote, node: n2}}
      - {at_ms: 7, task: invoked, command: {type: read, client: B, key: x}}
    lasts_ms: 7.4
    stops: true

  - id: guess
    kind: predict
    choices: [still, new, old]
    right: old
    proof: gone
    hides_threshold: true
    lasts_ms: 5

  - id: count
    kind: number
    select: gone
    proofs:
      - {id: gone, kind: operation, where: {type: read, client: B, outcome: ok, value: pear, stale: {min: 1}}, after: replaced}
    numbers:
      - {id: written, kind: operation, where: {type: write, outcome: ok}, after: alone, until: promised, what: last, of: value, is: plum}
      - {id: had-it, kind: coordination, where: {type: write, outcome: ok}, after: alone, until: promised, what: last, of: acks, is: 1}
      - {id: read, kind: operation, where: {type: read, outcome: ok}, after: replaced, until: gone, what: last, of: value, is: pear}

  - id: change
    kind: goal
    controls: [quorum]
    allowed:
      - {type: configure, w: [1, 2, 3]}
      - &fig {type: write, client: B, key: x, value: fig}
      - {type: crash, node: n3}
      - &wake {type: restart, node: n3}
    tasks:
      - {id: safe, kind: operation, where: {type: write, value: fig, outcome: ok}, while: [{kind: cluster, where: {w: 2}}]}
    near:
      - {id: unsafe, kind: operation, where: {type: write, value: fig, outcome: ok},
         while: [&hasty {kind: cluster, where: {w: 1}}, {kind: node, where: {id: n3, status: down}}],
         example: [{command: *fig}]}
      - {id: late, kind: operation, where: {type: write, value: fig, outcome: ok},
         while: [*hasty, {kind: node, where: {id: n3, status: up}}],
         example: [{command: *wake}, {at_ms: 3, command: *fig}]}
      - {id: no-ok, kind: operation, where: {type: write, outcome: fail},
         example: [{command: {type: configure, w: 2}}, {command: *fig}]}
    script:
      - {at_ms: 0, command: {type: configure, w: 2}}
      - {at_ms: 1, command: *wake}
      - {at_ms: 4, command: *fig}
    lasts_ms: 14

  - id: price
    kind: goal
    allowed:
      - &read {type: read, client: A, key: x}
      - {type: crash, node: n2}
      - {type: restart, node: n2}
      - {type: promote, node: n3}
    tasks:
      - {id: survived, kind: operation, where: {type: read, outcome: ok, value: fig}, after: safe,
         while: [{kind: node, where: {id: n2, status: down}}]}
    numbers:
      - {id: have-it, kind: coordination, where: {type: write, outcome: ok}, until: safe, what: last, of: acks, is: 2}
    near:
      - {id: no-crash, kind: operation, where: {type: read, outcome: ok}, after: safe,
         example: [{command: *read}]}
      - {id: no-heir, kind: operation, where: {type: read, outcome: [fail, unknown]}, after: safe,
         example: [{command: {type: crash, node: n2}}, {at_ms: 1, command: *read}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n2}}
      - {at_ms: 1, command: {type: promote, node: n3}}
      - {at_ms: 3, command: *read}
    lasts_ms: 10

  - id: why
    kind: why
    select: survived

  - id: puzzle
    kind: puzzle
    scenario:
      nodes: 3
      clients: [A, B]
      settings: {strategy: leader, w: 2, timeout_us: 6000, latency: EVEN}
      prepared:
        - {type: write, client: A, key: x, value: pear}
    allowed:
      - {type: write, client: A, key: x, value: plum}
      - {type: read, client: B, key: x}
      - {type: crash, node: [n1, n2, n3]}
      - {type: restart, node: [n2, n3]}
      - {type: promote, node: [n2, n3]}
    actions: 6
    # A node that was down during a promotion doesn't know whom to ask for a copy.
    situation:
      - {id: follow-n1, kind: node, where: {leader: n1}, together: true, what: list, of: id}
      - {id: follow-n2, kind: node, where: {leader: n2}, together: true, what: list, of: id}
    tasks:
      - {id: trusted, kind: operation, where: {type: write, value: plum, outcome: ok}}
      - {id: won, kind: operation, where: {type: read, value: pear, outcome: ok}, after: trusted}
    near:
      - {id: everywhere, kind: record, where: {value: plum}, at_least: 3,
         example: [{command: {type: write, client: A, key: x, value: plum}}]}
      - {id: no-promise, kind: operation, where: {type: write, outcome: [fail, unknown]}, until: trusted,
         example: [{command: {type: crash, node: n2}},
                   {command: {type: crash, node: n3}},
                   {command: {type: write, client: A, key: x, value: plum}}]}
      - {id: found, kind: operation, where: {type: read, value: plum, outcome: ok},
         example: [{command: {type: crash, node: n3}},
                   {command: {type: write, client: A, key: x, value: plum}},
                   {at_ms: 5, command: {type: read, client: B, key: x}}]}
      - {id: no-leader, kind: operation, where: {type: read, outcome: [fail, unknown]},
         example: [{command: {type: crash, node: n1}}, {command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n3}}
      - {at_ms: 1, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 6, command: {type: crash, node: n1}}
      - {at_ms: 7, command: {type: restart, node: n3}}
      - {at_ms: 9, command: {type: promote, node: n3}}
      - {at_ms: 11, command: {type: read, client: B, key: x}}
    lasts_ms: 18

stated:
  "1": w
  "2": [w, puzzle.w]
  two: puzzle.w
  three: nodes
