scenario:
  nodes: 3
  clients: [A, B]
  settings: {w: 2, r: 2, latency: EVEN, versions: clock}
  comparison: {versions: vector}
steps:
  - id: claim
    kind: claim
    cluster: first

  - id: once
    kind: do
    cluster: first
    controls: [clients]
    tasks:
      - {id: both, kind: operation, where: {type: write, client: B, value: pear, outcome: pending}, after: plums, until: ada-ok}
    proofs:
      - {id: plums, kind: operation, where: {type: write, client: A, value: plum}}
    near:
      - {id: one-by-one, kind: operation, where: {type: write, value: [plum, pear], outcome: ok}, until: both,
         example: [{command: {type: write, client: A, key: x, value: plum}}]}
      - {id: other-cake, kind: operation, where: {type: write, client: A, value: {not: plum}}, until: both,
         example: [{command: {type: write, client: A, key: x, value: fig}}]}
    script:
      - {at_ms: 0, task: both, command: {type: write, client: A, key: x, value: plum}}
      - {at_ms: 0, task: both, command: {type: write, client: B, key: x, value: pear}}
    lasts_ms: 0.4
    stops: true

  - id: guess
    kind: predict
    cluster: first
    choices: [ok, fail, wait]
    right: ok
    proof: both-ok
    lasts_ms: 3

  - id: count
    kind: number
    cluster: first
    select: overwritten
    proofs:
      - {id: ada-ok, kind: operation, where: {type: write, client: A, value: plum, outcome: ok}}
      - {id: both-ok, kind: operation, where: {type: write, outcome: ok}, at_least: 2}
      - {id: overwritten, kind: operation, where: {type: write, client: A, value: plum, outcome: ok, copies: 0}}
    numbers:
      - {id: oks, kind: operation, where: {type: write, outcome: ok}, until: both-ok, what: count, is: 2}
      - {id: copies, kind: operation, where: {type: write, client: A, value: plum}, until: both-ok, what: last, of: copies, is: 0, comparison: 3}

  - id: change
    kind: change
    cluster: comparison
    tasks:
      - {id: ben-reads, kind: operation, where: {type: read, client: B, outcome: ok, value: pear}, after: both-ok}
    near:
      - {id: ada-reads, kind: operation, where: {type: read, client: A}, after: both-ok, until: ben-reads,
         example: [{command: {type: read, client: A, key: x}}]}
      - {id: blind, kind: operation, where: {type: write}, after: both-ok, until: ben-reads,
         example: [{command: {type: write, client: B, key: x, value: fig}}]}
    script:
      - {at_ms: 0, task: ben-reads, command: {type: read, client: B, key: x}}
    lasts_ms: 3

  - id: merge
    kind: do
    cluster: comparison
    tasks:
      - {id: merged, kind: operation, where: {type: write, client: B, value: plum and pear, outcome: ok}, after: ben-reads}
      - {id: one, kind: operation, where: {type: read, client: A, value: plum and pear, outcome: ok}, after: merged}
    numbers:
      - {id: values, kind: operation, where: {type: read, client: B, outcome: ok}, until: ben-reads, what: last, of: siblings.count, is: 0, comparison: 2}
    near:
      - {id: not-both, kind: operation, where: {type: write, client: B, value: {not: plum and pear}}, after: ben-reads, until: merged,
         example: [{command: {type: write, client: B, key: x, value: fig}}]}
      - {id: ada-merges, kind: operation, where: {type: write, client: A}, after: ben-reads, until: one,
         example: [{command: {type: write, client: A, key: x, value: plum and pear}}]}
      - {id: too-early, kind: operation, where: {type: read}, after: ben-reads, until: merged,
         example: [{command: {type: read, client: A, key: x}}]}
    script:
      - {at_ms: 0, task: merged, command: {type: write, client: B, key: x, value: plum and pear}}
      - {at_ms: 3, task: one, command: {type: read, client: A, key: x}}
    lasts_ms: 6

  - id: price
    kind: number
    cluster: comparison
    select: one
    numbers:
      - {id: final, kind: operation, where: {type: read, client: A, outcome: ok, siblings.count: 0}, until: one, what: last, of: value, comparison: plum and pear}
      - {id: writes, kind: operation, where: {type: write}, until: one, what: count, comparison: 3}

  - id: why
    kind: why
    cluster: comparison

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
    actions: 3
    tasks:
      # Without this goal, Ada could simply overwrite Ben's order.
      - {id: ahead, kind: client, where: {id: A, skew_us: {min: 1}}}
      - {id: ada-first, kind: operation, where: {type: write, client: A, outcome: ok}}
      - {id: won, kind: operation, where: {type: write, client: B, outcome: ok, copies: 0}, after: ada-first}
    near:
      - {id: ben-early, kind: operation, where: {type: write, client: B}, until: ada-first,
         example: [{command: {type: write, client: B, key: x, value: pear}}]}
      - {id: not-last, kind: operation, where: {type: write, client: B, outcome: ok, copies: 0},
         example: [{command: {type: write, client: B, key: x, value: pear}}, {at_ms: 3, command: {type: write, client: A, key: x, value: plum}}]}
      - {id: ben-ahead, kind: client, where: {id: B, skew_us: {min: 1}},
         example: [{command: {type: skew, actor: B, skew_us: 60000000}}]}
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
