scenario:
  nodes: 3
  clients: [A, B]
  settings: {w: 2, r: 2, latency: EVEN, versions: clock}
steps:
  - id: claim
    kind: claim

  - id: once
    kind: do
    controls: [clients]
    tasks:
      - {id: both, kind: operation, where: {type: write, client: B, value: pear, outcome: pending}, after: plums, until: ada-ok}
    proofs:
      - {id: plums, kind: operation, where: {type: write, client: A, value: plum}}
    near:
      - {id: one-by-one, kind: operation, where: {type: write, value: [plum, pear], outcome: ok}, until: both,
         example: [{command: {type: write, client: A, key: x, value: plum}}]}
    script:
      - {at_ms: 0, task: both, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 0, task: both, command: {type: write, client: B, key: x, value: pear}}
    lasts_ms: 0.4
    stops: true

  - id: guess
    kind: predict
    choices: [ok, fail, wait]
    right: ok
    proof: both-ok
    lasts_ms: 3

  - id: count
    kind: number
    view: spacetime
    select: overwritten
    excerpt: [ada-ok, ben-ok]
    proofs:
      - {id: ada-ok, kind: operation, where: {type: write, client: A, value: plum, outcome: ok}}
      - {id: ben-ok, kind: operation, where: {type: write, client: B, value: pear, outcome: ok}}
      - {id: both-ok, kind: operation, where: {type: write, outcome: ok}, at_least: 2}
      - {id: overwritten, kind: operation, where: {type: write, client: A, value: plum, outcome: ok, copies: 0}}
    numbers:
      - {id: oks, kind: operation, where: {type: write, outcome: ok}, until: both-ok, what: count, is: 2}
      - {id: copies, kind: operation, where: {type: write, client: A, value: plum}, until: both-ok, what: last, of: copies, is: 0}

  - id: why
    kind: why

  - {id: vectors, kind: example, worksheet: vectors-example}
  - {id: more-cakes, kind: by_hand, worksheet: vectors-by-hand}
  - {id: vector-rule, kind: why, worksheet: vectors-rule}

  - id: puzzle
    kind: puzzle
    scenario:
      nodes: 3
      clients: [A, B]
      settings: {w: 2, r: 2, latency: EVEN, versions: clock}
    allowed:
      - {type: write, client: A, key: x, value: plum}
      - {type: write, client: B, key: x, value: pear}
      - {type: skew, actor: [A, B], skew_us: 60000000}
      - {type: skew, actor: [A, B], skew_us: -60000000}
    actions: 3
    tasks:
      - {id: ada-first, kind: operation, where: {type: write, client: A, outcome: ok}}
      # Each write of Ada's starts this over. Otherwise, she could simply overwrite Ben's order.
      - {id: won, kind: operation, where: {type: write, client: B, outcome: ok, copies: 0}, after: ada-first,
         while: [{kind: operation, where: {type: write, client: A, outcome: pending}, at_least: 0, at_most: 0}]}
    # An order keeps the time from before its writer's clock was set.
    situation:
      - {id: from-the-future, kind: record, where: {version.counter: {min: 60000000}}, together: true, what: count}
    near:
      - {id: ben-early, kind: operation, where: {type: write, client: B}, until: ada-first,
         example: [{command: {type: write, client: B, key: x, value: pear}}]}
      - {id: not-last, kind: operation, where: {type: write, client: B, outcome: ok, copies: 0},
         example: [{command: {type: write, client: B, key: x, value: pear}}, {at_ms: 3, command: {type: write, client: A, key: x, value: plum}}]}
      - {id: ben-ahead, kind: client, where: {id: B, skew_us: {min: 1}},
         example: [{command: {type: skew, actor: B, skew_us: 60000000}}]}
      - {id: ada-behind, kind: client, where: {id: A, skew_us: {max: -1}},
         example: [{command: {type: skew, actor: A, skew_us: -60000000}}]}
      - {id: ben-wins, kind: operation, where: {type: write, client: B, copies: {min: 1}}, after: ada-first,
         example: [{command: {type: write, client: A, key: x, value: plum}}, {at_ms: 3, command: {type: write, client: B, key: x, value: pear}}]}
    script:
      - {at_ms: 0, command: {type: skew, actor: A, skew_us: 60000000}}
      - {at_ms: 1, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 4, command: {type: write, client: B, key: x, value: pear}}
    lasts_ms: 7

stated:
  two: [clients, oks]
  three: nodes
