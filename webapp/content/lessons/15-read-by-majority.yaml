scenario:
  nodes: 5
  clients: [A, B]
  settings: {versions: counter, w: 3, r: 3, latency: EVEN}
  prepared:
    - {type: write, client: A, key: x, value: nut}
steps:
  - id: claim
    kind: claim

  - id: write
    kind: goal
    controls: [clients, nodes]
    allowed:
      - &pear {type: write, client: A, key: x, value: pear}
      - &crash {type: crash, node: [n1, n2, n3, n4, n5]}
      - &restart {type: restart, node: [n1, n2, n3, n4, n5]}
    tasks:
      - {id: fewest, kind: operation, where: {type: write, value: pear, outcome: ok},
         while: [{kind: record, where: {value: nut}, at_least: 2}]}
    numbers:
      - {id: copies, kind: record, where: {value: pear}, together: true, what: count, is: 3}
      - {id: lacking, kind: record, where: {value: nut}, together: true, what: count, is: 2}
      - {id: missed, kind: record, where: {value: nut}, together: true, what: list, of: node}
    near:
      - {id: too-many, kind: record, where: {value: pear}, together: true, at_least: 4,
         example: [{command: *pear}]}
      - {id: too-few, kind: operation, where: {type: write, outcome: fail},
         example: [{command: {type: crash, node: n1}}, {command: {type: crash, node: n2}},
                   {command: {type: crash, node: n3}}, {command: *pear}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n4}}
      - {at_ms: 0, command: {type: crash, node: n5}}
      - {at_ms: 1, command: *pear}
    lasts_ms: 4

  - id: read
    kind: goal
    allowed:
      - &read {type: read, client: B, key: x}
      - *crash
      - *restart
    impossible:
      - {id: nut, kind: operation, where: {type: read, outcome: ok, value: nut}}
    tasks:
      - {id: met, kind: operation, where: &outvoted {type: read, outcome: ok, value: pear, votes: 1}}
    numbers:
      - {id: talker, kind: operation, where: {type: read, outcome: ok}, what: last, of: winner}
    near:
      - {id: talked, kind: operation, where: {type: read, outcome: ok, value: pear},
         example: [{command: *read}]}
      - {id: no-answer, kind: operation, where: {type: read, outcome: fail},
         example: [{command: {type: crash, node: n1}}, {command: *read}]}
    script:
      - {at_ms: 0, command: {type: restart, node: n4}}
      - {at_ms: 0, command: {type: restart, node: n5}}
      - {at_ms: 1, command: {type: crash, node: n1}}
      - {at_ms: 1, command: {type: crash, node: n2}}
      - {at_ms: 2, command: *read}
    lasts_ms: 5

  - id: guess
    kind: predict
    choices: [vote, overlap, catch-up]
    right: overlap

  - id: count
    kind: number
    select: met
    numbers:
      - {id: replies, kind: operation, where: *outvoted, until: met, what: last, of: needed, is: 3}
      - {id: votes, kind: operation, where: *outvoted, until: met, what: last, of: votes, is: 1}
      - {id: witness, kind: operation, where: *outvoted, until: met, what: last, of: winner}
      - {id: still-lacking, kind: record, where: {value: nut}, together: true, what: count, is: 2}

  - id: price
    kind: goal
    allowed: [*read, *crash, *restart]
    tasks:
      # A reply with pear starts the count over, so its read doesn't count, even if it fails.
      - {id: refused, kind: operation, where: {type: read, outcome: fail}, after: met,
         while: [{kind: message, where: {type: get_reply, value: pear, fate: in_flight}, at_least: 0, at_most: 0}]}
    near:
      - {id: leaked, kind: message, where: {type: get_reply, value: pear, fate: delivered}, after: met,
         while: [{kind: node, where: {status: down}, at_least: 3}],
         example: [{command: {type: crash, node: n4}}, {command: {type: crash, node: n5}}, {command: *read}]}
      - {id: another, kind: operation, where: {type: read, outcome: ok, value: pear}, after: met,
         example: [{command: *read}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n3}}
      - {at_ms: 1, command: *read}
    lasts_ms: 4

  - id: again
    kind: number
    select: refused
    numbers:
      - {id: down, kind: node, where: {status: down}, together: true, until: refused, what: count, is: [3, 4, 5]}

  - id: pull
    kind: claim

  - id: why
    kind: why
    select: met

  - id: puzzle
    kind: puzzle
    scenario:
      nodes: 5
      clients: [A, B]
      settings: {versions: counter, w: 3, r: 2, latency: EVEN}
      prepared:
        - {type: write, client: A, key: x, value: nut}
        - {type: crash, node: n3}
        - {type: crash, node: n5}
        - {type: write, client: A, key: x, value: pear}
        - {type: restart, node: n3}
        - {type: restart, node: n5}
    allowed:
      - {type: read, client: B, key: x}
      - {type: crash, node: [n1, n2, n3, n4, n5]}
    actions: 4
    tasks:
      - {id: won, kind: operation, where: {type: read, outcome: ok, value: nut}}
    near:
      - {id: still-pear, kind: operation, where: {type: read, outcome: ok, value: pear},
         example: [{command: {type: read, client: B, key: x}}]}
      - {id: lost-nut, kind: node, where: {id: [n3, n5], status: down}, together: true,
         example: [{command: {type: crash, node: n3}}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n1}}
      - {at_ms: 1, command: {type: crash, node: n2}}
      - {at_ms: 2, command: {type: crash, node: n4}}
      - {at_ms: 3, command: {type: read, client: B, key: x}}
    lasts_ms: 6

stated:
  two: [lacking, puzzle.r]
  "2": puzzle.r
  three: [w, r, replies]
  five: nodes
  six: general
