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
    kind: goal
    controls: [clients, nodes]
    allowed:
      - &pear {type: write, client: A, key: x, value: pear}
      - {type: crash, node: [n1, n2, n3, n4, n5]}
      - &restart {type: restart, node: [n1, n2, n3, n4, n5]}
    tasks:
      # The node may also crash while the pears are in flight.
      - {id: missed, kind: record, where: {value: pear}, together: true, at_least: 4, after: written,
         while: [{kind: node, where: {status: down}, at_most: 1}, {kind: record, where: {value: nut}}]}
    proofs:
      - {id: written, kind: operation, where: &written {type: write, value: pear, outcome: ok},
         while: [{kind: node, where: {status: up}, at_least: 4}, {kind: record, where: {value: nut}}]}
    numbers:
      - {id: sleeper, kind: node, where: {status: down}, together: true, until: missed, what: list, of: id}
      - {id: nuts-left, kind: record, where: {value: nut}, together: true, what: list, of: node}
      - {id: nut-copies, kind: record, where: {value: nut}, together: true, what: count, is: 1}
    near:
      - {id: everywhere, kind: record, where: {value: pear}, together: true, at_least: 5,
         example: [{command: *pear}]}
      - {id: several, kind: operation, where: *written, while: [{kind: record, where: {value: nut}, at_least: 2}],
         example: [{command: {type: crash, node: n1}}, {command: {type: crash, node: n2}}, {command: *pear}]}
      - {id: too-few, kind: operation, where: {type: write, outcome: fail},
         example: [{command: {type: crash, node: n1}}, {command: {type: crash, node: n2}},
                   {command: {type: crash, node: n3}}, {command: *pear}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n2}}
      - {at_ms: 1, command: *pear}
    lasts_ms: 4

  - id: wake
    kind: do
    allowed: [*restart]
    tasks:
      - {id: awake, kind: node, where: {status: up}, together: true, at_least: 5, after: missed}
      - {id: invoked, kind: operation, where: {type: read, client: B, outcome: pending}, after: awake}
    script:
      - {at_ms: 0, task: awake, command: {type: restart, node: n2}}
      - {at_ms: 1, task: invoked, command: &read {type: read, client: B, key: x}}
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
      - {id: behind, kind: record, where: {value: nut}, together: true, after: read-ok}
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
    script:
      - {at_ms: 0, task: caught-up, command: {type: gossip}}
      - {at_ms: 3, task: idle, command: {type: gossip}}
    lasts_ms: 6

  - id: change
    kind: goal
    allowed:
      - &repair {type: configure, read_repair: async}
      - &cherry {type: write, client: A, key: x, value: cherry}
      - *read
      - &sleep {type: crash, node: n2}
      - &wake {type: restart, node: n2}
    tasks:
      - {id: missed-again, kind: operation, where: {type: write, value: cherry, outcome: ok},
         while: [&behind {kind: record, where: {node: n2, value: pear}}]}
      - {id: repaired, kind: record, where: &fixed {node: n2, value: cherry}, together: true, after: reader}
    proofs:
      - {id: reader, kind: operation, where: &answered {type: read, outcome: ok, value: cherry},
         while: [*behind, &awake {kind: node, where: {id: n2, status: up}}, {kind: cluster, where: {read_repair: async}}]}
    near:
      - {id: not-missed, kind: record, where: *fixed, together: true, until: reader,
         example: [{command: *cherry}]}
      - {id: silent, kind: operation, where: *answered, while: [*behind, {kind: node, where: {id: n2, status: down}}],
         example: [{command: *sleep}, {command: *cherry}, {at_ms: 3, command: *read}]}
      - {id: ignored, kind: operation, where: *answered, while: [*behind, *awake, {kind: cluster, where: {read_repair: "off"}}],
         example: [{command: *sleep}, {command: *cherry}, {at_ms: 3, command: *wake}, {at_ms: 4, command: *read}]}
    script:
      - {at_ms: 0, command: *sleep}
      - {at_ms: 1, command: *cherry}
      - {at_ms: 4, command: *wake}
      - {at_ms: 5, command: *repair}
      - {at_ms: 6, command: *read}
    lasts_ms: 11

  - id: price
    kind: number
    view: spacetime
    excerpt: [[reader, repaired]]
    numbers:
      - {id: fixes, kind: message, where: {type: repair_request}, until: repaired, what: count, is: 1}
      - {id: current-now, kind: record, where: {value: cherry}, together: true, until: repaired, what: count, is: 5}

  # It comes after read repair, which would otherwise find nothing to fix.
  - id: return
    kind: change
    controls: [catch-up]
    tasks:
      - {id: automatic, kind: cluster, where: {catch_up_on_restart: true}, together: true, after: repaired}
      - {id: unplugged, kind: node, where: {id: n2, status: down}, together: true, after: automatic}
      - {id: missed-plum, kind: operation, where: {type: write, value: plum, outcome: ok}, after: unplugged}
      - {id: pulled, kind: note, where: {code: gossip_pulled, facts.node: n2}, after: missed-plum}
    script:
      - {at_ms: 0, task: automatic, command: {type: configure, catch_up_on_restart: true}}
      - {at_ms: 1, task: unplugged, command: *sleep}
      - {at_ms: 2, task: missed-plum, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 5, task: pulled, command: *wake}
    lasts_ms: 8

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
