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
    kind: do
    controls: [clients, nodes]
    tasks:
      - {id: dark, kind: node, where: {id: [n2, n3], status: down}, together: true, at_least: 2}
      - {id: failed, kind: operation, where: {type: write, client: A, value: 200 eggs, outcome: fail, copies: 1}}
    near:
      - {id: wrong-node, kind: node, where: {id: n1, status: down}, together: true, until: failed,
         example: [{command: {type: crash, node: n1}}]}
      - {id: too-early, kind: operation, where: {type: write, value: 200 eggs, outcome: ok}, until: failed,
         example: [{command: {type: write, client: A, key: x, value: 200 eggs}}]}
      - {id: other-order, kind: operation, where: {type: write, value: {not: 200 eggs}}, at_least: 2, until: failed,
         example: [{command: {type: write, client: A, key: x, value: fig}}]}
    script:
      - {at_ms: 0, task: dark, command: {type: crash, node: n2}}
      - {at_ms: 0, task: dark, command: {type: crash, node: n3}}
      - {at_ms: 1, task: failed, command: {type: write, client: A, key: x, value: 200 eggs}}
    lasts_ms: 4

  - id: phone
    kind: do
    tasks:
      - {id: light, kind: node, where: {status: up}, together: true, at_least: 3, after: failed}
      - {id: invoked, kind: operation, where: {type: read, client: B, outcome: pending}, after: light}
    near:
      - {id: still-dark, kind: operation, where: {type: read, client: B}, after: failed, until: light,
         example: [{command: {type: read, client: B, key: x}}]}
      - {id: ada-reads, kind: operation, where: {type: read, client: A}, after: failed, until: invoked,
         example: [{command: {type: read, client: A, key: x}}]}
    script:
      - {at_ms: 0, task: light, command: {type: restart, node: n2}}
      - {at_ms: 0, task: light, command: {type: restart, node: n3}}
      - {at_ms: 1, task: invoked, command: {type: read, client: B, key: x}}
    lasts_ms: 1.4
    stops: true

  - id: guess
    kind: predict
    choices: [old, error, new]
    right: new
    proof: surfaces
    hides_threshold: true
    lasts_ms: 3

  - id: count
    kind: number
    select: surfaces
    proofs:
      - {id: surfaces, kind: operation, where: {type: read, client: B, outcome: ok, value: 200 eggs, saw: fail}, after: light}
    numbers:
      - {id: seen, kind: operation, where: {type: read, client: B, outcome: ok}, until: surfaces, what: last, of: value, is: 200 eggs}
      - {id: copies, kind: operation, where: {type: write, outcome: fail}, until: surfaces, what: last, of: copies, is: 1}

  - id: change
    kind: change
    tasks:
      - {id: dark-again, kind: node, where: {id: [n2, n3], status: down}, together: true, at_least: 2, after: surfaces}
      - {id: first-try, kind: operation, where: {type: write, client: A, value: sugar, outcome: fail}, after: surfaces}
      - {id: second-try, kind: operation, where: {type: write, client: A, value: sugar, outcome: fail}, at_least: 2, after: surfaces}
    near:
      - {id: no-fuse, kind: operation, where: {type: write, value: sugar, outcome: ok}, after: surfaces, until: first-try,
         example: [{command: {type: write, client: A, key: x, value: sugar}}]}
      - {id: not-sugar, kind: operation, where: {type: write, value: {not: sugar}}, after: surfaces, until: second-try,
         example: [{command: {type: write, client: A, key: x, value: fig}}]}
    script:
      - {at_ms: 0, task: dark-again, command: {type: crash, node: n2}}
      - {at_ms: 0, task: dark-again, command: {type: crash, node: n3}}
      - {at_ms: 1, task: first-try, command: {type: write, client: A, key: x, value: sugar}}
      - {at_ms: 4, task: second-try, command: {type: write, client: A, key: x, value: sugar}}
    lasts_ms: 7

  - id: retry
    kind: do
    tasks:
      - {id: light-again, kind: node, where: {status: up}, together: true, at_least: 3, after: second-try}
      - {id: third-try, kind: operation, where: {type: write, client: A, value: sugar, outcome: ok}, after: second-try}
      - {id: once, kind: operation, where: {type: read, client: B, outcome: ok, value: sugar}, after: third-try}
    near:
      - {id: failed-again, kind: operation, where: {type: write, outcome: fail}, after: second-try, until: third-try,
         example: [{command: {type: write, client: A, key: x, value: sugar}}]}
      - {id: peeks, kind: operation, where: {type: read}, after: second-try, until: third-try,
         example: [{command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, task: light-again, command: {type: restart, node: n2}}
      - {at_ms: 0, task: light-again, command: {type: restart, node: n3}}
      - {at_ms: 1, task: third-try, command: {type: write, client: A, key: x, value: sugar}}
      - {at_ms: 4, task: once, command: {type: read, client: B, key: x}}
    lasts_ms: 7

  - id: price
    kind: number
    select: once
    numbers:
      - {id: tries, kind: operation, where: {type: write, client: A, value: sugar}, what: count, is: 3}
      - {id: fails, kind: operation, where: {type: write, client: A, value: sugar, outcome: fail}, what: count, is: 2}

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
