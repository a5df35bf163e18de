scenario: {has_console: true}
speed: 0.002
steps:
  - id: claim
    kind: claim

  - id: keyspace
    kind: do
    tasks:
      - {id: described, kind: line, where: {shape: describe, value: "3"}}
    script:
      - {task: described, command: {type: line, text: DESCRIBE KEYSPACE shop;}}
    lasts_ms: 1

  - id: level
    kind: do
    tasks:
      - {id: asked, kind: line, where: {shape: consistency}, after: described}
      - {id: first-read, kind: line, where: {shape: select, outcome: ok}, after: asked}
    script:
      - {at_ms: 0, task: asked, command: {type: line, text: CONSISTENCY;}}
      - {at_ms: 1, task: first-read, command: &read {type: line, text: SELECT cake FROM shop.orders WHERE name = 'ada';}}
    lasts_ms: 8

  - id: error
    kind: goal
    allowed: [{type: line}]
    tasks:
      - {id: refused, kind: line, where: {shape: write, outcome: unavailable, up: 2}, after: first-read,
         while: [{kind: node, where: {id: n3, status: down}}]}
    near:
      - {id: written, kind: line, where: {shape: write, outcome: ok}, after: first-read,
         example: [{command: &plum {type: line, text: UPDATE shop.orders SET cake = 'plum' WHERE name = 'ada';}}]}
      - {id: other-node, kind: node, where: {id: [n1, n2], status: [down, frozen]}, together: true,
         example: [{command: &stop-n2 {type: line, text: docker stop n2}}]}
    script:
      - {at_ms: 0, command: {type: line, text: CONSISTENCY ALL;}}
      - {at_ms: 2, command: &stop {type: line, text: docker stop n3}}
      - {at_ms: 5, command: *plum}
    lasts_ms: 10

  - id: hang
    kind: do
    tasks:
      - {id: quorum, kind: line, where: {shape: consistency, level: QUORUM}, after: refused}
      - {id: frozen, kind: line, where: {shape: pause, node: n2}, after: quorum}
    script:
      - {at_ms: 0, task: quorum, command: &quorum {type: line, text: CONSISTENCY QUORUM;}}
      - {at_ms: 1, task: frozen, command: {type: line, text: docker pause n2}}
    lasts_ms: 4

  - id: guess
    kind: predict
    choices: [unavailable, undone, stays]
    right: stays
    proof: stayed

  - id: try
    kind: do
    tasks:
      - {id: timed-out, kind: line, where: {shape: write, value: pear, outcome: timeout}, after: frozen}
      - {id: thawed, kind: line, where: {shape: unpause}, after: timed-out}
      - {id: stayed, kind: line, where: {shape: select, value: pear}, after: thawed}
    script:
      - {at_ms: 0, task: timed-out, command: {type: line, text: UPDATE shop.orders SET cake = 'pear' WHERE name = 'ada';}}
      - {at_ms: 14, task: thawed, command: {type: line, text: docker unpause n2}}
      - {at_ms: 24, task: stayed, command: *read}
    lasts_ms: 34

  - id: count
    kind: number
    numbers:
      - {id: copies, kind: record, where: {value: pear}, together: true, until: stayed, what: count, is: 2}

  - id: recover
    kind: do
    tasks:
      - {id: back, kind: line, where: {shape: start, disks.n3: pear}, after: stayed}
      - {id: one, kind: line, where: {shape: consistency, level: ONE}, after: back}
    script:
      - {at_ms: 0, task: back, command: &start {type: line, text: docker start n3}}
      - {at_ms: 10, task: one, command: {type: line, text: CONSISTENCY ONE;}}
    lasts_ms: 12

  - id: behind
    kind: change
    tasks:
      - {id: no-hints, kind: line, where: {shape: disablehandoff, node: n1}, after: one}
      - {id: away, kind: line, where: {shape: stop, node: n3}, after: no-hints}
      - {id: missed, kind: line, where: {shape: write, value: mango, outcome: ok}, after: away}
      - {id: returned, kind: line, where: {shape: start, up: 3, disks.n3: pear}, after: missed}
    script:
      - {at_ms: 0, task: no-hints, command: &no-hints {type: line, text: nodetool disablehandoff}}
      - {at_ms: 1, task: away, command: *stop}
      - {at_ms: 4, task: missed, command: &mango {type: line, text: UPDATE shop.orders SET cake = 'mango' WHERE name = 'ada';}}
      - {at_ms: 10, task: returned, command: *start}
    lasts_ms: 20

  - id: stale
    kind: goal
    allowed: [{type: line}]
    tasks:
      # With another replica running, a real coordinator might ask that one.
      - {id: old, kind: line, where: {shape: select, value: pear, disks.n1: {not: pear}}, after: returned,
         while: [{kind: node, where: {status: up}, at_most: 1}]}
    near:
      - {id: lucky, kind: line, where: {shape: select, value: pear}, after: returned,
         example: [{command: &connect {type: line, text: docker exec -it n3 cqlsh}}, {at_ms: 1, command: *read}]}
      - {id: fresh, kind: line, where: {shape: select, value: mango, disks.n3: pear}, after: returned,
         example: [{command: *read}]}
      - {id: caught-up, kind: record, where: {node: n3, key: ada, value: {not: pear}}, together: true, after: returned,
         example: [{command: *mango}]}
    script:
      - {at_ms: 0, command: *stop-n2}
      - {at_ms: 2, command: &stop-n1 {type: line, text: docker stop n1}}
      - {at_ms: 4, command: *connect}
      - {at_ms: 5, command: *read}
    lasts_ms: 12

  - id: why
    kind: why

  - id: puzzle
    kind: puzzle
    scenario:
      has_console: true
      prepared: [*no-hints, *stop, *plum, *start, *stop-n2, *stop-n1, *connect]
    allowed: [{type: line}]
    tasks:
      # The one write is the prepared one.
      - {id: healed, kind: line, where: {shape: select, disks.n3: plum},
         while: [{kind: line, where: &changes {shape: [write, repair], key: [ada, null], outcome: [ok, timeout]},
                  at_least: 0, at_most: 1}]}
    situation:
      - {id: writers, kind: line, where: *changes, what: list, of: node}
    near:
      - {id: alone, kind: line, where: {shape: select, value: apple},
         example: [{command: *read}]}
      - {id: too-few, kind: line, where: {shape: select, outcome: unavailable},
         example: [{command: *quorum}, {at_ms: 1, command: *read}]}
      - {id: no-select, kind: line, where: *changes, together: true, at_least: 2,
         example: [{command: *plum}]}
    script:
      - {at_ms: 0, command: {type: line, text: docker start n2}}
      - {at_ms: 4, command: *quorum}
      - {at_ms: 7, command: *read}
    lasts_ms: 20

stated:
  "3": nodes
  two: general
  three: nodes
