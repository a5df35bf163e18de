scenario:
  nodes: 4
  clients: [A, B]
  settings: &settings {versions: counter, n: 2, w: 2, r: 2, vnodes: 1, latency: EVEN}
  # These names are spread around the ring.
  prepared: &orders
    - {type: write, client: A, key: Sam, value: fig}
    - {type: write, client: A, key: Pia, value: lemon}
    - {type: write, client: A, key: Lou, value: cherry}
    - {type: write, client: A, key: Finn, value: apple}
    - {type: write, client: A, key: Zoe, value: mango}
    - {type: write, client: A, key: x, value: pear}
hides_quorums: true
steps:
  - id: claim
    kind: claim

  - id: find
    kind: do
    controls: [clients]
    tasks:
      - {id: ordered, kind: operation, where: {type: write, client: A, value: plum, outcome: ok}}
      - {id: found, kind: operation, where: {type: read, client: B, value: plum, outcome: ok}, after: ordered}
    proofs:
      - {id: homes, kind: record, where: {key: x, value: plum, node: [n2, n3]}, together: true, at_least: 2}
    script:
      - {at_ms: 0, task: ordered, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 3, task: found, command: {type: read, client: B, key: x}}
    lasts_ms: 6

  - id: ring
    kind: number
    view: ring
    numbers:
      - {id: asked, kind: record, where: {key: x}, together: true, until: found, what: count, is: 2}
      - {id: copies, kind: record, together: true, until: found, what: count, is: 12}
      - {id: orders, kind: operation, where: {type: write, value: {not: plum}}, what: count, is: 6}

  - id: guess
    kind: predict
    view: ring
    choices: [none, few, most]
    right: few
    proof: fetched

  - id: join
    kind: do
    view: ring
    tasks:
      - {id: joined, kind: note, where: {code: node_joined}, after: found}
    proofs:
      - {id: fetched, kind: record, where: {node: n5}, at_least: 2}
    script:
      - {at_ms: 0, task: joined, command: {type: add_node}}
    lasts_ms: 5

  - id: count
    kind: number
    view: ring
    numbers:
      - {id: moved, kind: record, where: {node: n5}, until: joined, what: count, is: 2}

  - id: change
    kind: goal
    view: ring
    allowed:
      - {type: remove_node, node: [n1, n2, n3, n4, n5]}
    tasks:
      - {id: left, kind: note, where: {code: node_gone}, after: joined,
         while: [{kind: record, where: &elsewhere {key: x, node: [n1, n3, n4]}, at_least: 0, at_most: 0}]}
    numbers:
      - {id: stayed, kind: record, where: {key: x}, together: true, until: left, what: list, of: node, is: n2 n5}
    near:
      - {id: touched, kind: record, where: *elsewhere, after: joined,
         example: [{command: {type: remove_node, node: n2}}]}
    script:
      - {at_ms: 0, command: {type: remove_node, node: n4}}
    lasts_ms: 5

  - id: why
    kind: why
    view: ring

  - {id: places, kind: example, worksheet: ring-example}
  - {id: puzzle, kind: by_hand, worksheet: ring-by-hand}

former_puzzle:
  id: puzzle
  kind: puzzle
  scenario: {nodes: 5, clients: [A, B], settings: *settings, prepared: *orders}
  allowed:
    - {type: remove_node, node: [n3, n4, n5]}
    - {type: add_node}
  actions: 2
  tasks:
    - {id: won, kind: record, where: {node: n1, key: x}}
  script:
    - {at_ms: 0, command: {type: remove_node, node: n5}}
    - {at_ms: 5, command: {type: remove_node, node: n3}}
  lasts_ms: 10

stated:
  "2": n
  "12": copies
  two: n
  four: nodes
  five: nodes
  six: orders
