scenario:
  has_console: true
  prepared:
    - {type: line, text: CONSISTENCY QUORUM;}
speed: 0.002
steps:
  - id: claim
    kind: claim

  - id: outage
    kind: do
    tasks:
      - {id: down, kind: line, where: {shape: stop, node: n3}}
      - {id: looked, kind: line, where: {shape: status}, after: down}
      - {id: early, kind: line, where: {shape: write, value: plum, outcome: ok}, after: looked}
    proofs:
      - {id: kept, kind: hint, where: {target: n3, value: plum}}
    script:
      - {at_ms: 0, task: down, command: &stop {type: line, text: docker stop n3}}
      - {at_ms: 3, task: looked, command: &status {type: line, text: nodetool status shop}}
      - {at_ms: 4, task: early, command: &plum {type: line, text: UPDATE shop.orders SET cake = 'plum' WHERE name = 'ada';}}
    lasts_ms: 12

  - id: guess
    kind: predict
    choices: [apple, plum, mango]
    right: plum
    proof: back

  - id: return
    kind: do
    tasks:
      - {id: waited, kind: line, where: {shape: sleep, slept_s: {min: 10801}}, after: early}
      - {id: late, kind: line, where: {shape: write, value: mango, outcome: ok}, after: waited}
      - {id: back, kind: line, where: {shape: start, up: 3, disks.n3: plum}, after: late}
    script:
      - {at_ms: 0, task: waited, command: &sleep {type: line, text: sleep 6h}}
      - {at_ms: 3, task: late, command: {type: line, text: UPDATE shop.orders SET cake = 'mango' WHERE name = 'ada';}}
      - {at_ms: 10, task: back, command: &start {type: line, text: docker start n3}}
    lasts_ms: 22

  - id: count
    kind: number
    numbers:
      - {id: copies, kind: record, where: {value: mango}, together: true, until: back, what: count, is: 2}

  - id: notice
    kind: do
    tasks:
      - {id: window, kind: line, where: {shape: window}, after: back}
      - {id: checked, kind: line, where: {shape: status}, after: window}
    script:
      - {at_ms: 0, task: window, command: {type: line, text: nodetool getmaxhintwindow}}
      - {at_ms: 1, task: checked, command: *status}
    lasts_ms: 2

  - id: catch-up
    kind: goal
    allowed: [{type: line}]
    tasks:
      - {id: repaired, kind: line, where: {compared.n3: true}, after: checked}
    near:
      - {id: one-row, kind: line, where: {key: {not: null}, outcome: ok}, after: checked,
         example: [{command: {type: line, text: SELECT cake FROM shop.orders WHERE name = 'ada';}}]}
      - {id: left-out, kind: line, where: {shape: select, key: null, outcome: ok}, after: checked,
         example: [{command: {type: line, text: CONSISTENCY ONE;}}, {at_ms: 1, command: {type: line, text: SELECT * FROM shop.orders;}}]}
      - {id: waiting, kind: line, where: {shape: sleep}, after: checked,
         example: [{command: *sleep}]}
    script:
      - {command: {type: line, text: nodetool repair --full shop}}
    lasts_ms: 10

  - id: why
    kind: why

  - id: puzzle
    kind: puzzle
    allowed: [{type: line}]
    tasks:
      # A line only finishes once its messages and hints have arrived.
      - {id: behind, kind: line, where: {is_finished: true},
         while: [{kind: node, where: {status: up}, at_least: 3},
                 {kind: record, where: {key: ada, value: apple}, at_most: 2},
                 {kind: line, where: &changes {shape: disablehandoff, outcome: ok}, at_least: 0, at_most: 0}]}
    situation:
      - {id: settings, kind: line, where: *changes, what: list, of: shape}
      - {id: slept, kind: line, where: {shape: sleep}, while: [{kind: node, where: {status: down}}], what: max, of: slept_s}
    near:
      - {id: hinted, kind: line, where: {shape: write}, while: [{kind: hint}, {kind: line, where: {shape: sleep}, at_least: 0, at_most: 0}],
         example: [{command: *stop}, {at_ms: 3, command: *plum}]}
      - {id: changed, kind: line, where: *changes, together: true,
         example: [{command: {type: line, text: nodetool disablehandoff}}]}
    script:
      - {at_ms: 0, command: *stop}
      - {at_ms: 3, command: *sleep}
      - {at_ms: 6, command: *plum}
      - {at_ms: 13, command: *start}
    lasts_ms: 24

stated:
  three: general
  six: general
