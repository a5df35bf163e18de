scenario:
  nodes: 5
  clients: [A, B]
  settings: {versions: counter, w: 3, r: 3, latency: EVEN}
  prepared:
    - {type: write, client: A, key: x, value: nut}
hides_quorums: true
steps:
  - id: claim
    kind: claim

  - id: sleep
    kind: do
    controls: [clients, nodes]
    tasks:
      - {id: asleep, kind: node, where: {id: n2, status: down}, together: true}
      - {id: missed, kind: operation, where: {type: write, client: A, value: pear, outcome: ok}, after: asleep}
    near:
      - {id: wrong-node, kind: node, where: {id: [n1, n3, n4, n5], status: down}, together: true, until: missed,
         example: [{command: {type: crash, node: n1}}]}
      - {id: too-early, kind: operation, where: {type: write, value: pear}, until: asleep,
         example: [{command: {type: write, client: A, key: x, value: pear}}]}
      - {id: not-pear, kind: operation, where: {type: write, value: {not: pear}}, after: asleep, until: missed,
         example: [{command: {type: crash, node: n2}}, {at_ms: 1, command: {type: write, client: A, key: x, value: fig}}]}
    script:
      - {at_ms: 0, task: asleep, command: {type: crash, node: n2}}
      - {at_ms: 1, task: missed, command: {type: write, client: A, key: x, value: pear}}
    lasts_ms: 4

  - id: wake
    kind: do
    tasks:
      - {id: awake, kind: node, where: {id: n2, status: up}, together: true, after: missed}
      - {id: invoked, kind: operation, where: {type: read, client: B, outcome: pending}, after: awake}
    near:
      - {id: still-down, kind: operation, where: {type: read}, after: missed, until: awake,
         example: [{command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, task: awake, command: {type: restart, node: n2}}
      - {at_ms: 1, task: invoked, command: {type: read, client: B, key: x}}
    lasts_ms: 1.4
    stops: true

  - id: guess
    kind: predict
    choices: [new, corrected, old]
    right: old
    proof: behind
    lasts_ms: 3

  - id: count
    kind: number
    proofs:
      - {id: read-ok, kind: operation, where: {type: read, client: B, outcome: ok, value: pear}, after: awake}
      - {id: behind, kind: record, where: {node: n2, value: nut}, together: true, after: read-ok}
    numbers:
      - {id: current, kind: record, where: {value: pear}, together: true, until: behind, what: count, is: 4}

  - id: ask
    kind: change
    controls: [gossip]
    # A round is over when every node has its answer.
    tasks:
      - {id: caught-up, kind: note, where: {code: [gossip_pulled, gossip_same]}, at_least: 5, after: behind}
      - {id: idle, kind: note, where: {code: gossip_same}, at_least: 5, after: caught-up}
    proofs:
      - {id: all-same, kind: record, where: {value: pear}, together: true, at_least: 5}
    numbers:
      - {id: questions, kind: note, where: {code: gossip_asks}, after: behind, until: caught-up, what: count, is: 5}
      - {id: had-news, kind: note, where: {code: gossip_pulled}, after: behind, until: caught-up, what: count, is: 1}
      - {id: questions-again, kind: note, where: {code: gossip_asks}, after: caught-up, until: idle, what: count, is: 5}
      - {id: no-news, kind: note, where: {code: gossip_pulled}, after: caught-up, until: idle, what: count, is: 0}
    near:
      - {id: absent, kind: node, where: {status: down}, together: true, after: behind, until: idle,
         example: [{command: {type: crash, node: n2}}]}
    script:
      - {at_ms: 0, task: caught-up, command: {type: gossip}}
      - {at_ms: 3, task: idle, command: {type: gossip}}
    lasts_ms: 6

  - id: change
    kind: do
    controls: ["settings:read_repair"]
    tasks:
      - {id: repairs, kind: cluster, where: {read_repair: async}, together: true, after: idle}
      - {id: asleep-again, kind: node, where: {id: n2, status: down}, together: true, after: repairs}
      - {id: missed-again, kind: operation, where: {type: write, client: A, value: cherry, outcome: ok}, after: asleep-again}
      - {id: awake-again, kind: node, where: {id: n2, status: up}, together: true, after: missed-again}
      - {id: repaired, kind: record, where: {node: n2, value: cherry}, together: true, after: reader}
    proofs:
      - {id: reader, kind: operation, where: {type: read, client: B, outcome: ok, value: cherry}, after: awake-again}
    near:
      - {id: blocking, kind: cluster, where: {read_repair: blocking}, together: true, until: repaired,
         example: [{command: {type: configure, read_repair: blocking}}]}
      - {id: gossiped, kind: note, where: {code: gossip_pulled, facts.node: n2}, after: awake-again, until: repaired,
         example: [{command: {type: configure, read_repair: async}},
                   {command: {type: crash, node: n2}},
                   {command: {type: write, client: A, key: x, value: cherry}},
                   {at_ms: 3, command: {type: restart, node: n2}},
                   {at_ms: 4, command: {type: gossip}}]}
      - {id: not-missed, kind: operation, where: {type: write}, after: idle, until: asleep-again,
         example: [{command: {type: write, client: A, key: x, value: cherry}}]}
    script:
      - {at_ms: 0, task: repairs, command: {type: configure, read_repair: async}}
      - {at_ms: 1, task: asleep-again, command: {type: crash, node: n2}}
      - {at_ms: 2, task: missed-again, command: {type: write, client: A, key: x, value: cherry}}
      - {at_ms: 5, task: awake-again, command: {type: restart, node: n2}}
      - {at_ms: 6, task: repaired, command: {type: read, client: B, key: x}}
    lasts_ms: 11

  - id: price
    kind: number
    numbers:
      - {id: fixes, kind: message, where: {type: repair_request}, after: awake-again, until: repaired, what: count, is: 1}
      - {id: current-now, kind: record, where: {value: cherry}, together: true, until: repaired, what: count, is: 5}

  - id: why
    kind: why

  - id: puzzle
    kind: puzzle
    scenario:
      nodes: 5
      clients: [A, B]
      settings: {versions: counter, w: 3, r: 3, latency: EVEN}
      prepared:
        - {type: write, client: A, key: x, value: nut}
        - {type: crash, node: n2}
        - {type: write, client: A, key: x, value: pear}
    allowed:
      - {type: read, client: B, key: x}
      - {type: write, client: A, key: x, value: [nut, pear]}
      - {type: restart, node: n2}
    actions: 2
    tasks:
      - {id: won, kind: record, where: {value: pear}, together: true, at_least: 5}
    # The prepared writes count, too, so a mistake is the second of its kind.
    near:
      - {id: only-reading, kind: operation, where: {type: read},
         example: [{command: {type: restart, node: n2}}, {at_ms: 1, command: {type: read, client: B, key: x}}]}
      - {id: nuts, kind: operation, where: {type: write, value: nut}, at_least: 2,
         example: [{command: {type: write, client: A, key: x, value: nut}}]}
      - {id: missed-twice, kind: message, where: {target: n2, value: pear, fate: refused}, at_least: 2,
         example: [{command: {type: write, client: A, key: x, value: pear}}]}
    script:
      - {at_ms: 0, command: {type: restart, node: n2}}
      - {at_ms: 1, command: {type: write, client: A, key: x, value: pear}}
    lasts_ms: 4

stated:
  three: [w, r]
  four: current
  five: nodes
