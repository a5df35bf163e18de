scenario:
  nodes: 3
  clients: [A, B]
  settings: {strategy: leader, w: 2, latency: EVEN}
  comparison: {strategy: client, versions: vector, w: 2, r: 2}
steps:
  - id: claim
    kind: claim

  - id: guess
    kind: predict
    choices: [one-each, one-or-two, two-each]
    right: one-or-two
    proof: ada-reads
    lucky_proof: true  # Either write can reach the leader last.

  - id: once
    kind: do
    controls: [clients]
    tasks:
      - {id: both, kind: operation, where: {type: write, client: B, value: pear, outcome: ok}, after: plums}
      - {id: ada-reads, kind: operation, where: {type: read, client: A, outcome: ok, value: pear}, after: both}
    proofs:
      - {id: plums, kind: operation, where: {type: write, client: A, value: plum}}
    script:
      - {at_ms: 0, task: both, command: {type: write, client: A, key: x, value: plum, via: n1}}
      - {at_ms: 0, task: both, command: {type: write, client: B, key: x, value: pear, via: n1}}
      - {at_ms: 5, task: ada-reads, command: {type: read, client: A, key: x}}
    lasts_ms: 8

  - id: answers
    kind: number
    select: ada-reads
    numbers:
      - {id: last, kind: operation, where: {type: read, client: A, outcome: ok}, until: ada-reads, what: last, of: value, is: pear}
      - {id: values, kind: operation, where: {type: read, client: A, outcome: ok}, until: ada-reads, what: last, of: siblings.count, is: 0, comparison: 2}

  - id: fuse
    kind: goal
    controls: [nodes]
    allowed:
      - &plum {type: write, client: A, key: x, value: plum}
      - {type: crash, node: [n1, n2, n3]}
      - {type: restart, node: [n1, n2, n3]}
    tasks:
      # The node may also crash while the request is in flight.
      - {id: refused, kind: operation, where: {type: write, outcome: fail},
         while: [{kind: node, where: {status: down}, at_least: 0, at_most: 1}]}
    near:
      - {id: both-ok, kind: operation, where: {type: write, outcome: ok}, after: ada-reads,
         example: [{command: {type: crash, node: n2}}, {at_ms: 1, command: *plum}]}
      - {id: both-fail, kind: operation, where: {type: write, outcome: [fail, unknown]},
         while: [{kind: node, where: {status: down}, at_least: 2}],
         example: [{command: {type: crash, node: n1}}, {command: {type: crash, node: n2}}, {at_ms: 1, command: *plum}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n1}}
      - {at_ms: 1, command: *plum}
    lasts_ms: 6.4

  - id: count
    kind: number
    select: refused
    numbers:
      - {id: down, kind: node, where: {status: down}, together: true, what: list, of: id, is: n1, comparison: n1}
      - {id: up, kind: node, where: {status: up}, together: true, what: count, is: 2, comparison: 2}
      - {id: ending, kind: operation, where: {type: write}, what: last, of: outcome, is: fail, comparison: ok}
      - {id: copies, kind: operation, where: {type: write}, until: refused, what: last, of: copies, is: 0, comparison: 2}

  - id: change
    kind: goal
    allowed:
      - {type: promote, node: [n2, n3]}
      - *plum
      - &read {type: read, client: B, key: x}
    tasks:
      - {id: checked, kind: operation, where: {type: read, client: B, outcome: ok, value: plum}}
    near:
      - {id: no-leader, kind: operation, where: {code: no_leader}, after: refused, until: crowned,
         example: [{command: *plum}]}
      - {id: not-yet, kind: operation, where: {type: read, client: B, outcome: ok, value: pear},
         example: [{command: {type: promote, node: n2}}, {at_ms: 3, command: *read}]}
    proofs:
      - {id: crowned, kind: node, where: {id: [n2, n3], role: leader}}
    script:
      - {at_ms: 0, command: {type: promote, node: n2}}
      - {at_ms: 3, command: *plum}
      - {at_ms: 12, command: *read}
    lasts_ms: 19

  - id: price
    kind: number
    view: spacetime
    excerpt: [refused, crowned, checked]
    numbers:
      - {id: cake, kind: operation, where: {type: read, client: B, outcome: ok, siblings.count: 0}, what: last, of: value, is: plum, comparison: plum}
      - {id: fails, kind: operation, where: {type: write, outcome: fail}, what: count}

  - id: why
    kind: why

  - id: puzzle
    kind: puzzle
    scenario:
      nodes: 3
      clients: [A, B]
      settings: {w: 1, r: 1, latency: EVEN, versions: counter}
      prepared:
        - {type: write, client: A, key: x, value: pear}
        - {type: crash, node: n1}
    allowed:
      - {type: configure, w: [2, 3]}
      - {type: configure, r: [2, 3]}
      - {type: configure, read_repair: [async, blocking]}
      - {type: write, client: A, key: x, value: plum}
      - {type: read, client: B, key: x}
    actions: 5
    tasks:
      - {id: safe, kind: cluster, where: {w: 2, r: 2, read_repair: blocking}}
      - {id: promised, kind: operation, where: {type: write, value: plum, outcome: ok, needed: 2, copies: 2}}
      - {id: won, kind: operation, where: {type: read, client: B, outcome: ok, value: plum}, after: safe}
    near:
      - {id: all-write, kind: cluster, where: {w: 3}, together: true,
         example: [{command: {type: configure, w: 3}}]}
      - {id: all-read, kind: cluster, where: {r: 3}, together: true,
         example: [{command: {type: configure, r: 3}}]}
      - {id: background, kind: cluster, where: {read_repair: async}, together: true,
         example: [{command: {type: configure, read_repair: async}}]}
      - {id: one-copy, kind: operation, where: {type: write, value: plum, needed: 1},
         example: [{command: {type: write, client: A, key: x, value: plum}}]}
      - {id: unsafe, kind: operation, where: {type: read, outcome: ok, value: plum}, until: safe,
         example: [{command: {type: configure, w: 2}}, {at_ms: 1, command: {type: write, client: A, key: x, value: plum}}, {at_ms: 4, command: {type: read, client: B, key: x}}]}
      - {id: pear-again, kind: operation, where: {type: read, outcome: ok, value: pear},
         example: [{command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, command: {type: configure, w: 2}}
      - {at_ms: 1, command: {type: configure, r: 2}}
      - {at_ms: 2, command: {type: configure, read_repair: blocking}}
      - {at_ms: 3, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 6, command: {type: read, client: B, key: x}}
    lasts_ms: 9

stated:
  "1": [puzzle.w, puzzle.r]
  "3": puzzle.nodes
  two: [w, comparison.values, puzzle.w]
  three: nodes
