scenario:
  nodes: 3
  clients: [A, B]
  settings: {strategy: leader, w: 2, latency: EVEN}
  comparison: {strategy: client, versions: vector, w: 2, r: 2}
steps:
  - id: claim
    kind: claim

  - id: once
    kind: do
    controls: [clients]
    tasks:
      - {id: both, kind: operation, where: {type: write, client: B, value: pear, outcome: ok}, after: plums}
      - {id: ada-reads, kind: operation, where: {type: read, client: A, outcome: ok, value: pear}, after: both}
    proofs:
      - {id: plums, kind: operation, where: {type: write, client: A, value: plum}}
    near:
      - {id: too-early, kind: operation, where: {type: read}, until: both,
         example: [{command: {type: read, client: A, key: x}}]}
      - {id: other-cake, kind: operation, where: {type: write, client: A, value: {not: plum}}, until: ada-reads,
         example: [{command: {type: write, client: A, key: x, value: fig}}]}
      - {id: ben-first, kind: record, where: {node: n1, value: plum, version.counter: {min: 2}}, together: true, until: ada-reads,
         example: [{command: {type: write, client: B, key: x, value: pear}}, {at_ms: 7, command: {type: write, client: A, key: x, value: plum}}]}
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
    kind: do
    controls: [nodes]
    tasks:
      - {id: down, kind: node, where: {id: n1, status: down}, together: true, after: ada-reads}
      - {id: invoked, kind: operation, where: {type: write, client: A, value: plum, outcome: pending}, after: down}
    near:
      - {id: wrong-node, kind: node, where: {id: [n2, n3], status: down}, together: true, until: invoked,
         example: [{command: {type: crash, node: n2}}]}
      - {id: still-up, kind: operation, where: {type: write}, after: ada-reads, until: down,
         example: [{command: {type: write, client: A, key: x, value: plum}}]}
      - {id: not-plum, kind: operation, where: {type: write, value: {not: plum}}, after: down, until: invoked,
         example: [{command: {type: crash, node: n1}}, {at_ms: 1, command: {type: write, client: A, key: x, value: pear}}]}
    script:
      - {at_ms: 0, task: down, command: {type: crash, node: n1}}
      - {at_ms: 1, task: invoked, command: {type: write, client: A, key: x, value: plum}}
    lasts_ms: 1.4
    stops: true

  - id: guess
    kind: predict
    choices: [both, leader, leaderless]
    right: leaderless
    proof: refused
    lasts_ms: 5

  - id: count
    kind: number
    select: refused
    proofs:
      - {id: refused, kind: operation, where: {type: write, client: A, value: plum, outcome: fail}, after: down}
    numbers:
      - {id: fails, kind: operation, where: {type: write, outcome: fail}, after: down, what: count, is: 1, comparison: 0}
      - {id: oks, kind: operation, where: {type: write, outcome: ok}, after: down, what: count, is: 0, comparison: 1}
      - {id: copies, kind: operation, where: {type: write, value: plum}, after: down, until: refused, what: last, of: copies, is: 0, comparison: 2}

  - id: change
    kind: change
    tasks:
      - {id: crowned, kind: node, where: {id: n2, role: leader}, after: refused}
      - {id: saved, kind: operation, where: {type: write, client: A, value: plum, outcome: ok}, after: refused}
      - {id: checked, kind: operation, where: {type: read, client: B, outcome: ok, value: plum}, after: saved}
    near:
      - {id: no-leader, kind: operation, where: {type: write, code: no_leader}, after: refused, until: saved,
         example: [{command: {type: write, client: A, key: x, value: plum}}]}
      - {id: other-leader, kind: node, where: {id: n3, role: leader}, together: true, until: crowned,
         example: [{command: {type: promote, node: n3}}]}
      - {id: not-yet, kind: operation, where: {type: read, client: B}, after: refused, until: saved,
         example: [{command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, task: crowned, command: {type: promote, node: n2}}
      - {at_ms: 3, task: saved, command: {type: write, client: A, key: x, value: plum, via: n2}}
      - {at_ms: 8, task: checked, command: {type: read, client: B, key: x, via: n2}}
    lasts_ms: 11

  - id: price
    kind: number
    select: checked
    numbers:
      - {id: cake, kind: operation, where: {type: read, client: B, outcome: ok, siblings.count: 0}, after: down, what: last, of: value, is: plum, comparison: plum}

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
      - {id: unsafe, kind: operation, where: {type: read, outcome: ok, value: plum},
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
