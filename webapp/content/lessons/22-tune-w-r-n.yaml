scenario:
  nodes: 3
  clients: [A, B]
  # Versions are clock times, because both clients write.
  settings: {versions: counter, w: 2, r: 1, latency: LNKD-DISK}
speed: 0.014
steps:
  - id: claim
    kind: claim

  - id: guess
    kind: predict
    choices: [fresh, crash, stale]
    right: stale
    proof: some-old

  - id: below
    kind: do
    tasks:
      - {id: load, kind: workload, where: {rate: {min: 1}}}
      - {id: reads, kind: operation, where: {type: read, outcome: ok}, after: load, at_least: 100}
    proofs:
      - {id: some-old, kind: operation, where: {type: read, stale: {min: 1}}, after: load, until: reads, at_least: 5}
    numbers:
      - {id: old-1, kind: operation, where: {type: read, stale: {min: 1}}, after: load, until: reads, what: count}
      - {id: write-1, kind: operation, where: {type: write, outcome: ok}, after: load, until: reads, what: mean, of: took_ms}
      - {id: read-1, kind: operation, where: {type: read, outcome: ok}, after: load, until: reads, what: mean, of: took_ms}
    script:
      - {at_ms: 0, task: load, command: {type: workload, rate: 1000, read_share: 0.8, value: "# sold"}}
    lasts_ms: 156
    stops: true

  - id: count
    kind: number
    select: some-old

  - id: over
    kind: change
    controls: [quorum, guarantees]
    tasks:
      - {id: over, kind: cluster, where: {n: 3, w: 2, r: 2}, after: reads}
      - {id: more-reads, kind: operation, where: {type: read, outcome: ok}, after: over, at_least: 100}
    proofs:
      - {id: shared, kind: operation, where: {type: read, outcome: ok, saw: ok}, after: over, at_least: 20}
    numbers:
      - {id: old-2, kind: operation, where: {type: read, stale: {min: 1}}, after: over, until: more-reads, what: count, is: 0}
      - {id: write-2, kind: operation, where: {type: write, outcome: ok}, after: over, until: more-reads, what: mean, of: took_ms}
      - {id: read-2, kind: operation, where: {type: read, outcome: ok}, after: over, until: more-reads, what: mean, of: took_ms}
    near:
      - {id: too-many, kind: cluster, where: {r: 3}, together: true, after: reads, until: more-reads,
         example: [{command: {type: configure, r: 3}}]}
      - {id: wrong-letter, kind: cluster, where: {w: {not: 2}}, together: true, after: reads, until: more-reads,
         example: [{command: {type: configure, w: 3}}]}
    script:
      - {at_ms: 0, task: over, command: {type: configure, r: 2}}
    lasts_ms: 145
    stops: true

  - id: crossed
    kind: number
    select: shared

  - id: other
    kind: change
    tasks:
      - {id: all-copies, kind: cluster, where: {w: 3, r: 1}, after: more-reads}
      - {id: last-reads, kind: operation, where: {type: read, outcome: ok}, after: settled, at_least: 100}
    proofs:
      # Until then, a node may have missed a write that needed only two acknowledgments.
      - {id: settled, kind: operation, where: {type: write, outcome: ok, needed: 3}, after: all-copies}
      - {id: slow-write, kind: operation, where: {type: write, outcome: ok}, after: settled, at_least: 3}
      - {id: shared-again, kind: operation, where: {type: read, outcome: ok, saw: ok}, after: settled, at_least: 20}
    numbers:
      - {id: old-3, kind: operation, where: {type: read, stale: {min: 1}}, after: settled, until: last-reads, what: count, is: 0}
      - {id: write-3, kind: operation, where: {type: write, outcome: ok}, after: settled, until: last-reads, what: mean, of: took_ms}
      - {id: read-3, kind: operation, where: {type: read, outcome: ok}, after: settled, until: last-reads, what: mean, of: took_ms}
    near:
      - {id: old-deal, kind: cluster, where: {r: 1, overlap: false}, together: true, after: more-reads, until: last-reads,
         example: [{command: {type: configure, r: 1}}]}
    script:
      - {at_ms: 0, task: all-copies, command: {type: configure, w: 3, r: 1}}
    lasts_ms: 165
    stops: true

  - id: price
    kind: number
    select: slow-write

  - id: why
    kind: why
    select: shared-again

  - id: puzzle
    kind: puzzle
    speed: 0.001
    scenario:
      nodes: 5
      settings: {versions: counter, w: 3, r: 3, latency: EVEN}
      prepared:
        - {type: crash, node: n5}
    allowed:
      - {type: configure, w: [1, 2, 4, 5]}
      - {type: configure, r: [1, 2, 4, 5]}
      - {type: write, client: A, key: x, value: buns}
    actions: 3
    tasks:
      - {id: tuned, kind: cluster, where: {w: 4, r: 2}}
      - {id: won, kind: operation, where: {type: write, outcome: ok, needed: 4}}
    near:
      - {id: all-five, kind: cluster, where: {w: 5}, together: true,
         example: [{command: {type: configure, w: 5}}]}
      - {id: one-reply, kind: cluster, where: {r: 1}, together: true,
         example: [{command: {type: configure, r: 1}}]}
      - {id: gap, kind: cluster, where: {overlap: false}, together: true,
         example: [{command: {type: configure, w: 2}}]}
      - {id: more-replies, kind: cluster, where: {r: {min: 4}}, together: true,
         example: [{command: {type: configure, r: 4}}]}
    script:
      - {at_ms: 0, command: {type: configure, w: 4}}
      - {at_ms: 2, command: {type: configure, r: 2}}
      - {at_ms: 4, command: {type: write, client: A, key: x, value: buns}}
    lasts_ms: 9

stated:
  "100": [reads, more-reads, last-reads]
  "1": r
  "2": [w, r]
  "3": [w, puzzle.r]
  "4": puzzle.w
  "5": puzzle.nodes
  two: [w, r]
  three: nodes
  four: general
  five: puzzle.nodes
  six: general
