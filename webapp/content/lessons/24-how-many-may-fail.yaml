scenario:
  nodes: 5
  clients: [A, B]
  settings: {versions: counter, w: 4, r: 2, latency: EVEN}
  prepared:
    - {type: write, client: A, key: x, value: pear}
steps:
  - id: claim
    kind: claim

  - id: down
    kind: do
    controls: [clients, nodes]
    tasks:
      - {id: one-down, kind: node, where: {id: n5, status: down}, together: true}
      - {id: one-ok, kind: operation, where: {type: write, client: A, value: fig, outcome: ok}, after: one-down}
    near:
      - {id: wrong-node, kind: node, where: {id: {not: n5}, status: down}, together: true, until: one-ok,
         example: [{command: {type: crash, node: n1}}]}
      - {id: other-fruit, kind: operation, where: {type: write, value: {not: fig}}, after: one-down, until: one-ok,
         example: [{command: {type: crash, node: n5}}, {at_ms: 8, command: {type: write, client: A, key: x, value: apple}}]}
    script:
      - {at_ms: 0, task: one-down, command: {type: crash, node: n5}}
      - {at_ms: 1, task: one-ok, command: {type: write, client: A, key: x, value: fig}}
    lasts_ms: 4

  - id: second
    kind: do
    tasks:
      - {id: two-down, kind: node, where: {id: n4, status: down}, together: true, after: one-ok}
      - {id: still-reads, kind: operation, where: {type: read, client: B, value: fig, outcome: ok}, after: two-down}
      - {id: sent, kind: operation, where: {type: write, client: A, value: plum, outcome: pending}, after: still-reads}
    near:
      - {id: other-node, kind: node, where: {id: [n1, n2, n3], status: down}, together: true, after: one-ok, until: sent,
         example: [{command: {type: crash, node: n3}}]}
      - {id: too-early, kind: operation, where: {type: write, value: {not: fig}}, after: one-ok, until: still-reads,
         example: [{command: {type: write, client: A, key: x, value: plum}}]}
    script:
      - {at_ms: 0, task: two-down, command: {type: crash, node: n4}}
      - {at_ms: 1, task: still-reads, command: {type: read, client: B, key: x}}
      - {at_ms: 4, task: sent, command: {type: write, client: A, key: x, value: plum}}
    lasts_ms: 4.4
    stops: true

  - id: guess
    kind: predict
    choices: [fail, ok, wait]
    right: fail
    proof: write-fails
    lasts_ms: 3

  - id: count
    kind: number
    select: write-fails
    proofs:
      - {id: write-fails, kind: operation, where: {type: write, client: A, value: plum, code: quorum_impossible}, after: still-reads}
    numbers:
      - {id: needed, kind: operation, where: {type: write, outcome: fail}, until: swapped, what: last, of: needed, is: 4}
      - {id: up, kind: node, where: {status: up}, together: true, until: write-fails, what: count, is: 3}

  - id: swap
    kind: change
    controls: [quorum, guarantees]
    tasks:
      - {id: swapped, kind: cluster, where: {n: 5, w: 2, r: 4}, after: write-fails}
      - {id: writes-again, kind: operation, where: {type: write, client: A, value: plum, outcome: ok}, after: swapped}
      - {id: read-fails, kind: operation, where: {type: read, client: B, outcome: fail}, after: writes-again}
    numbers:
      - {id: replies, kind: operation, where: {type: read, outcome: fail}, after: swapped, until: shared, what: last, of: needed, is: 4}
    near:
      - {id: gap, kind: cluster, where: {overlap: false}, together: true, after: write-fails, until: read-fails,
         example: [{command: {type: configure, w: 2}}]}
    script:
      - {at_ms: 0, task: swapped, command: {type: configure, w: 2, r: 4}}
      - {at_ms: 1, task: writes-again, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 4, task: read-fails, command: {type: read, client: B, key: x}}
    lasts_ms: 7

  - id: share
    kind: change
    tasks:
      - {id: shared, kind: cluster, where: {n: 5, w: 3, r: 3}, after: read-fails}
      - {id: both-write, kind: operation, where: {type: write, client: A, value: apple, outcome: ok}, after: shared}
      - {id: both-read, kind: operation, where: {type: read, client: B, value: apple, outcome: ok}, after: both-write}
    near:
      - {id: still-four, kind: operation, where: {type: read, outcome: fail, needed: {min: 4}}, after: read-fails, until: shared,
         example: [{command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, task: shared, command: {type: configure, w: 3, r: 3}}
      - {at_ms: 1, task: both-write, command: {type: write, client: A, key: x, value: apple}}
      - {at_ms: 4, task: both-read, command: {type: read, client: B, key: x}}
    lasts_ms: 7

  - id: price
    kind: number
    select: both-read
    numbers:
      - {id: read, kind: operation, where: {type: read, client: B, outcome: ok}, after: both-write, what: last, of: value, is: apple}
      - {id: waits, kind: operation, where: {type: read, client: B, outcome: ok}, after: both-write, what: last, of: needed, is: 3}

  # tests/webapp/lessons/test_lessons.py recomputes the table.
  - id: nines
    kind: claim

  - id: odd
    kind: claim

  - id: why
    kind: why

  - id: puzzle
    kind: puzzle
    scenario:
      nodes: 3
      clients: [A]
      settings: {versions: counter, w: 2, r: 2, latency: EVEN}
      prepared:
        - {type: write, client: A, key: x, value: pear}
    allowed:
      - {type: configure, w: [1, 3]}
      - {type: write, client: A, key: x, value: plum}
      - {type: crash, node: [n1, n2, n3]}
      - {type: wipe, node: n1}
    actions: 5
    tasks:
      # A second write also takes the first one's copies away, so the disks have to be checked, too.
      - {id: promised, kind: operation, where: {type: write, value: plum, outcome: ok, needed: 1, copies: 0}}
      - {id: never-copied, kind: record, where: {node: [n2, n3], value: pear}, together: true, at_least: 2, after: promised}
      - {id: won, kind: note, where: {code: [disk_wiped, disk_lost]}}
    near:
      - {id: no-ok, kind: operation, where: {type: write, outcome: fail, needed: {min: 2}},
         example: [{command: {type: crash, node: n2}}, {at_ms: 8, command: {type: crash, node: n3}}, {at_ms: 16, command: {type: write, client: A, key: x, value: plum}}]}
      - {id: copied, kind: record, where: {node: [n2, n3], value: plum},
         example: [{command: {type: write, client: A, key: x, value: plum}}]}
      - {id: safer, kind: cluster, where: {w: 3}, together: true,
         example: [{command: {type: configure, w: 3}}]}
      - {id: wiped-early, kind: record, where: {node: n1, value: plum}, after: won,
         example: [{command: {type: configure, w: 1}}, {at_ms: 8, command: {type: crash, node: n2}}, {at_ms: 16, command: {type: crash, node: n3}}, {at_ms: 24, command: {type: wipe, node: n1}}, {at_ms: 32, command: {type: write, client: A, key: x, value: plum}}]}
    script:
      - {at_ms: 0, command: {type: configure, w: 1}}
      - {at_ms: 1, command: {type: crash, node: n2}}
      - {at_ms: 2, command: {type: crash, node: n3}}
      - {at_ms: 3, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 6, command: {type: wipe, node: n1}}
    lasts_ms: 7

stated:
  "1": puzzle.w
  "2": [w, r, puzzle.w]
  "3": [w, r]
  "4": [w, r]
  "5": nodes
  "98.01": general
  "99": general
  "99.94": general
  "99.97": general
  "99.999": general
  two: r
  three: [up, puzzle.nodes]
  four: w
  five: nodes
