scenario:
  nodes: 3
  clients: [A]
  settings: {w: 2, r: 2, latency: EVEN}
  prepared:
    - {type: write, client: A, key: x, value: plum}
steps:
  - {id: intro, kind: claim}
  - id: wipe
    kind: goal
    allowed:
      - &wipe {type: wipe, node: [n1, n2, n3]}
    tasks:
      - {id: wiped, kind: note, where: {code: disk_lost}}
    numbers:
      - {id: empty, kind: note, where: {code: disk_lost}, what: last, of: facts.node}
    script:
      - {at_ms: 0, command: {type: wipe, node: n2}}
    lasts_ms: 2
  - id: miss
    kind: goal
    allowed:
      - &read {type: read, client: A, key: x}
    impossible:
      - {id: missed, kind: operation, where: {type: read, saw: nothing}}
    tasks:
      - {id: found, kind: operation, where: {type: read, value: plum}}
    script:
      - {at_ms: 0, command: *read}
    lasts_ms: 6
  - {id: guess, kind: predict, choices: [back, others], right: others}
  - {id: result, kind: claim}
  - id: lose
    kind: puzzle
    allowed: [*wipe, *read]
    actions: 3
    tasks:
      - {id: lost, kind: operation, where: {type: read, saw: nothing}}
    script:
      - {at_ms: 0, command: {type: wipe, node: n1}}
      - {at_ms: 1, command: {type: wipe, node: n2}}
      - {at_ms: 2, command: *read}
    lasts_ms: 7
stated: {three: nodes}
