scenario:
  nodes: 3
  clients: [A, B]
  settings: {w: 2, r: 2, latency: EVEN, versions: counter, tombstone_gc: timeout, timeout_us: 6000}
  prepared:
    - {type: write, client: A, key: x, value: plum}
hides_quorums: true
steps:
  - id: claim
    kind: claim

  - id: cancel
    kind: goal
    controls: [clients, nodes]
    allowed:
      - &delete {type: delete, client: A, key: x}
      - &crash {type: crash, node: [n1, n2, n3]}
      - &restart {type: restart, node: [n1, n2, n3]}
    tasks:
      - {id: deleted, kind: operation, where: {type: delete, outcome: ok}, while: &one-plum [{kind: record, where: {value: plum}}]}
    numbers:
      - {id: sleeper, kind: record, where: {value: plum}, together: true, until: deleted, what: list, of: node}
      - {id: awake, kind: record, where: {value: ∅}, together: true, until: deleted, what: list, of: node}
      - {id: tombstones, kind: record, where: {value: ∅}, together: true, until: deleted, what: count, is: 2}
    near:
      - {id: all-have-it, kind: record, where: {value: ∅}, together: true, at_least: 3, until: deleted,
         example: [{command: *delete}]}
      - {id: no-quorum, kind: operation, where: {type: delete, outcome: fail},
         example: [{command: {type: crash, node: n1}}, {command: {type: crash, node: n2}}, {at_ms: 1, command: *delete}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n3}}
      - {at_ms: 1, command: *delete}
    lasts_ms: 4

  - id: vacation
    kind: do
    tasks:
      - {id: gone, kind: operation, where: {type: read, client: B, outcome: ok, value: null}, after: deleted}
      - {id: purged, kind: note, where: {code: purged}, at_least: 2, after: gone}
    script:
      - {at_ms: 0, task: gone, command: &read {type: read, client: B, key: x}}
      - {at_ms: 3, task: purged, command: &skip {type: skip_time, duration_us: 950400000000}}
    lasts_ms: 5

  - id: return
    kind: do
    allowed: [*restart]
    tasks:
      - {id: back, kind: node, where: {status: up}, together: true, at_least: 3, after: purged}
      - {id: repairing, kind: note, where: {code: repair_begins}, after: back}
    script:
      - {at_ms: 0, task: back, command: {type: restart, node: n3}}
      - {at_ms: 1, task: repairing, command: &repair {type: repair}}
    lasts_ms: 1.4
    stops: true

  - id: guess
    kind: predict
    choices: [majority, later, copies]
    right: copies
    proof: returns
    lasts_ms: 4.5

  - id: again
    kind: do
    tasks:
      - {id: undead, kind: operation, where: {type: read, client: B, outcome: ok, value: plum}, after: returns}
    proofs:
      - {id: returns, kind: note, where: {code: value_returns}, at_least: 2}
    script:
      - {at_ms: 0, task: undead, command: {type: read, client: B, key: x}}
    lasts_ms: 3

  - id: count
    kind: number
    view: spacetime
    excerpt: [deleted, purged, [repairing, returns], undead]
    numbers:
      - {id: copies, kind: record, where: {value: plum}, together: true, after: repairing, until: undead, what: count, is: 3}

  - id: change
    kind: change
    allowed: [*crash]
    tasks:
      - {id: down-again, kind: node, where: {status: down}, together: true, after: undead}
      - {id: deleted-again, kind: operation, where: {type: delete, outcome: ok}, after: down-again, while: *one-plum}
    numbers:
      - {id: sleeper-again, kind: record, where: {value: plum}, together: true, after: undead, until: deleted-again, what: list, of: node}
    script:
      - {at_ms: 0, task: down-again, command: {type: crash, node: n3}}
      - {at_ms: 1, task: deleted-again, command: *delete}
    lasts_ms: 4

  - id: finish
    kind: goal
    allowed:
      - {type: configure, tombstone_gc: [timeout, repair]}
      - *skip
      - *repair
      - *restart
    tasks:
      - {id: skipped, kind: note, where: {code: time_skipped}, after: deleted-again}
      - {id: clean, kind: node, where: {status: up}, together: true, at_least: 3, after: skipped,
         while: [{kind: record, where: {value: plum}, at_least: 0, at_most: 0}]}
    numbers:
      - {id: left-behind, kind: record, where: {value: plum}, together: true, after: deleted-again, until: skipped, what: count, is: [0, 1]}
    near:
      - {id: unproven, kind: record, where: {value: plum}, together: true, after: skipped,
         while: [{kind: record, where: {value: ∅}, at_least: 0, at_most: 0}],
         example: [{command: *skip}]}
      - {id: absent, kind: note, where: {code: repair_fails}, after: deleted-again,
         example: [{command: *repair}]}
    script:
      - {at_ms: 0, command: {type: configure, tombstone_gc: repair}}
      - {at_ms: 1, command: *skip}
      - {at_ms: 2, command: {type: restart, node: n3}}
      - {at_ms: 3, command: *repair}
    lasts_ms: 10

  - id: price
    kind: number
    numbers:
      - {id: copies-left, kind: record, where: {value: plum}, together: true, what: count, is: 0}

  - id: why
    kind: why

  - id: puzzle
    kind: puzzle
    scenario:
      nodes: 3
      clients: [A, B]
      settings: {w: 2, r: 2, latency: EVEN, versions: counter, tombstone_gc: timeout, timeout_us: 6000}
      prepared:
        - {type: write, client: A, key: x, value: plum}
        - {type: crash, node: n3}
        - {type: delete, client: A, key: x}
        - {type: skip_time, duration_us: 950400000000}
    allowed:
      - {type: restart, node: n3}
      - {type: wipe, node: [n1, n2, n3]}
      - {type: repair}
    actions: 3
    tasks:
      - {id: harmless, kind: note, where: {code: [disk_wiped, disk_lost], facts.node: n3}}
      - {id: won, kind: note, where: {code: repair_done, facts.records: 0}, after: harmless}
    near:
      - {id: returned, kind: note, where: {code: value_returns},
         example: [{command: {type: restart, node: n3}}, {at_ms: 1, command: {type: repair}}]}
      - {id: wrong-disk, kind: note, where: {code: disk_lost, facts.node: [n1, n2]},
         example: [{command: {type: wipe, node: n1}}]}
      - {id: still-down, kind: note, where: {code: repair_fails},
         example: [{command: {type: repair}}]}
    script:
      - {at_ms: 0, command: {type: wipe, node: n3}}
      - {at_ms: 1, command: {type: restart, node: n3}}
      - {at_ms: 2, command: {type: repair}}
    lasts_ms: 6

stated:
  "2": [w, r]
  two: w
  three: nodes
  "10": general
  "11": general
