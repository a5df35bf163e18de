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
    kind: do
    controls: [clients, nodes]
    tasks:
      - {id: down, kind: node, where: {id: n3, status: down}}
      - {id: deleted, kind: operation, where: {type: delete, client: A, outcome: ok}, after: down}
      - {id: gone, kind: operation, where: {type: read, client: B, outcome: ok, value: null}, after: deleted}
    near:
      - {id: all-have-it, kind: record, where: {node: n3, value: ∅}, until: gone,
         example: [{command: {type: delete, client: A, key: x}}]}
      - {id: wrong-node, kind: node, where: {id: [n1, n2], status: down}, together: true, until: gone,
         example: [{command: {type: crash, node: n1}}]}
    script:
      - {at_ms: 0, task: down, command: {type: crash, node: n3}}
      - {at_ms: 1, task: deleted, command: {type: delete, client: A, key: x}}
      - {at_ms: 4, task: gone, command: {type: read, client: B, key: x}}
    lasts_ms: 7

  - id: vacation
    kind: do
    tasks:
      - {id: purged, kind: note, where: {code: purged}, at_least: 2, after: gone}
    script:
      - {at_ms: 0, task: purged, command: {type: skip_time, duration_us: 950400000000}}
    lasts_ms: 2

  - id: return
    kind: do
    tasks:
      - {id: back, kind: note, where: {code: node_up, facts.node: n3}, after: purged}
      - {id: repairing, kind: note, where: {code: repair_begins}, after: back}
    script:
      - {at_ms: 0, task: back, command: {type: restart, node: n3}}
      - {at_ms: 1, task: repairing, command: {type: repair}}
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
    numbers:
      - {id: copies, kind: record, where: {value: plum}, together: true, after: repairing, until: careful, what: count, is: 3}

  - id: change
    kind: change
    controls: ["settings:tombstone_gc"]
    tasks:
      - {id: careful, kind: cluster, where: {tombstone_gc: repair}}
      - {id: down-again, kind: note, where: {code: node_down, facts.node: n3}, after: returns}
      - {id: deleted-again, kind: operation, where: {type: delete, client: A, outcome: ok}, after: down-again}
      - {id: skipped, kind: note, where: {code: time_skipped}, after: deleted-again}
    script:
      - {at_ms: 0, task: careful, command: {type: configure, tombstone_gc: repair}}
      - {at_ms: 1, task: down-again, command: {type: crash, node: n3}}
      - {at_ms: 2, task: deleted-again, command: {type: delete, client: A, key: x}}
      - {at_ms: 5, task: skipped, command: {type: skip_time, duration_us: 950400000000}}
    lasts_ms: 6

  - id: finish
    kind: do
    tasks:
      - {id: back-again, kind: note, where: {code: node_up, facts.node: n3}, after: skipped}
      - {id: clean, kind: note, where: {code: purged}, at_least: 3, after: back-again}
      - {id: stays-gone, kind: operation, where: {type: read, client: B, outcome: ok, value: null}, after: clean}
    script:
      - {at_ms: 0, task: back-again, command: {type: restart, node: n3}}
      - {at_ms: 1, task: clean, command: {type: repair}}
      - {at_ms: 8, task: stays-gone, command: {type: read, client: B, key: x}}
    lasts_ms: 11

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
  three: nodes
  "10": general
  "11": general
