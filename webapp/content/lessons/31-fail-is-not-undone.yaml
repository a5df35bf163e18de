scenario:
  nodes: 3
  clients: [A, B]
  settings: {versions: counter, w: 2, r: 3, latency: EVEN}
  prepared:
    - {type: write, client: A, key: x, value: no eggs}
steps:
  - id: claim
    kind: claim

  - id: fuse
    kind: goal
    controls: [clients, nodes]
    allowed:
      - &eggs {type: write, client: A, key: x, value: 200 eggs}
      - &crash {type: crash, node: [n1, n2, n3]}
      - &restart {type: restart, node: [n1, n2, n3]}
    tasks:
      - {id: failed, kind: operation, where: {type: write, outcome: fail, copies: 1},
         while: [{kind: record, where: {value: no eggs}, at_least: 2}]}
    numbers:
      - {id: keeper, kind: record, where: {value: 200 eggs}, together: true, until: failed, what: list, of: node}
      - {id: dark, kind: node, where: {status: down}, together: true, until: failed, what: list, of: id}
    near:
      - {id: too-early, kind: operation, where: {type: write, value: 200 eggs, outcome: ok},
         example: [{command: *eggs}]}
      - {id: all-dark, kind: operation, where: {type: write, outcome: fail}, while: [{kind: node, where: {status: down}, at_least: 3}],
         example: [{command: {type: crash, node: n1}}, {command: {type: crash, node: n2}},
                   {command: {type: crash, node: n3}}, {command: *eggs}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n2}}
      - {at_ms: 0, command: {type: crash, node: n3}}
      - {at_ms: 1, command: *eggs}
    lasts_ms: 4

  - id: phone
    kind: do
    allowed: [*restart]
    tasks:
      - {id: light, kind: node, where: {status: up}, together: true, at_least: 3, after: failed}
      - {id: invoked, kind: operation, where: {type: read, client: B, outcome: pending}, after: light}
    script:
      - {at_ms: 0, task: light, command: {type: restart, node: n2}}
      - {at_ms: 0, task: light, command: {type: restart, node: n3}}
      - {at_ms: 1, task: invoked, command: &read {type: read, client: B, key: x}}
    lasts_ms: 1.4
    stops: true

  - id: guess
    kind: predict
    choices: [new, old, error]
    right: new
    proof: surfaces
    hides_threshold: true
    lasts_ms: 3

  - id: count
    kind: number
    view: spacetime
    select: surfaces
    excerpt: [failed, surfaces]
    proofs:
      - {id: surfaces, kind: operation, where: {type: read, client: B, outcome: ok, value: 200 eggs, saw: fail}, after: light}
    numbers:
      - {id: seen, kind: operation, where: {type: read, client: B, outcome: ok}, until: surfaces, what: last, of: value, is: 200 eggs}
      - {id: copies, kind: operation, where: {type: write, outcome: fail}, until: surfaces, what: last, of: copies, is: 1}

  - id: change
    kind: change
    allowed: [*crash]
    tasks:
      - {id: dark-again, kind: node, where: {status: down}, together: true, at_least: 2, after: surfaces}
      - {id: first-try, kind: operation, where: {type: write, client: A, value: sugar, outcome: fail, copies: 1}, after: dark-again}
    script:
      - {at_ms: 0, task: dark-again, command: {type: crash, node: n2}}
      - {at_ms: 0, task: dark-again, command: {type: crash, node: n3}}
      - {at_ms: 1, task: first-try, command: &sugar {type: write, client: A, key: x, value: sugar}}
    lasts_ms: 4

  - id: retry
    kind: goal
    allowed: [*sugar, *read, *restart]
    tasks:
      - {id: sure, kind: operation, where: {type: write, value: sugar, outcome: ok}}
      - {id: once, kind: operation, where: {type: read, outcome: ok, value: sugar}, after: sure}
    near:
      - {id: failed-again, kind: operation, where: {type: write, outcome: fail}, after: first-try, until: sure,
         example: [{command: *sugar}]}
      - {id: peeks, kind: operation, where: {type: read, outcome: ok}, after: first-try, until: sure,
         example: [{command: {type: restart, node: n2}}, {command: {type: restart, node: n3}}, {command: *read}]}
      - {id: still-dark, kind: operation, where: {type: read, outcome: fail}, after: first-try,
         while: [{kind: node, where: {status: down}}],
         example: [{command: *read}]}
    script:
      - {at_ms: 0, command: {type: restart, node: n2}}
      - {at_ms: 0, command: {type: restart, node: n3}}
      - {at_ms: 1, command: *sugar}
      - {at_ms: 4, command: *read}
    lasts_ms: 7

  - id: price
    kind: number
    select: once
    numbers:
      - {id: tries, kind: operation, where: {type: write, value: sugar}, what: count}

  - id: why
    kind: why

  - id: puzzle
    kind: puzzle
    scenario:
      nodes: 3
      clients: [A, B]
      settings: {versions: counter, w: 2, r: 2, latency: EVEN}
      prepared:
        - {type: write, client: A, key: x, value: no eggs}
        - {type: crash, node: n2}
        - {type: crash, node: n3}
        - {type: write, client: A, key: x, value: 200 eggs}
        - {type: restart, node: n2}
        - {type: restart, node: n3}
    allowed:
      - {type: read, client: B, key: x}
      - {type: crash, node: [n1, n2, n3]}
      - {type: restart, node: [n1, n2, n3]}
    actions: 4
    tasks:
      - {id: hidden, kind: operation, where: {type: read, outcome: ok, value: no eggs}}
      - {id: won, kind: note, where: {code: read_ok, facts.value: 200 eggs}, after: hidden}
    near:
      - {id: found-early, kind: operation, where: {type: read, outcome: ok, value: 200 eggs}, until: hidden,
         example: [{command: {type: read, client: B, key: x}}]}
      - {id: no-secret, kind: node, where: {id: [n2, n3], status: down}, together: true, until: won,
         example: [{command: {type: crash, node: n2}}]}
      - {id: still-hidden, kind: operation, where: {type: read, outcome: ok, value: no eggs}, at_least: 2, until: won,
         example: [{command: {type: crash, node: n1}}, {at_ms: 1, command: {type: read, client: B, key: x}}, {at_ms: 4, command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n1}}
      - {at_ms: 1, command: {type: read, client: B, key: x}}
      - {at_ms: 4, command: {type: restart, node: n1}}
      - {at_ms: 5, command: {type: read, client: B, key: x}}
    lasts_ms: 8

stated:
  "200": general
  "400": general
  two: [w, puzzle.r]
  three: [nodes, r]
