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
    view: spacetime
    select: some-old
    excerpt: [some-old]

  # Luck can give 100 fresh reads with any settings, so these goals ask for the settings. Right after a change, a read
  # can still miss a write from before it, so the counts of stale reads have no `is`.
  - id: over
    kind: goal
    allowed:
      - &w {type: configure, w: [1, 2, 3]}
      - &r {type: configure, r: [1, 2, 3]}
    tasks:
      - {id: more-reads, kind: operation, where: {type: read, outcome: ok}, after: reads, at_least: 100,
         while: [{kind: cluster, where: {overlap: true, w: {max: 2}}}]}
    numbers:
      - {id: w-2, kind: cluster, together: true, until: more-reads, what: last, of: w, is: [1, 2]}
      - {id: r-2, kind: cluster, together: true, until: more-reads, what: last, of: r, is: [2, 3]}
      - {id: old-2, kind: operation, where: {type: read, stale: {min: 1}}, after: reads, until: more-reads, while: &each-try [{kind: cluster}], what: count}
      - {id: tried, kind: operation, where: {type: read}, after: reads, until: more-reads, what: count}
      - {id: reads-2, kind: operation, where: {type: read, outcome: ok}, after: reads, until: more-reads, while: *each-try, what: count}
      - {id: write-2, kind: operation, where: {type: write, outcome: ok}, after: reads, until: more-reads, while: *each-try, what: mean, of: took_ms}
      - {id: read-2, kind: operation, where: {type: read, outcome: ok}, after: reads, until: more-reads, while: *each-try, what: mean, of: took_ms}
    near:
      - {id: hot-tray, kind: cluster, where: {w: 3}, together: true, after: reads, until: more-reads,
         example: [{command: {type: configure, w: 3}}]}
      - {id: room, kind: cluster, where: {overlap: false}, together: true, after: reads, until: more-reads,
         example: [{command: {type: configure, w: 1}}]}
    script:
      - {at_ms: 0, command: {type: configure, r: 2}}
    lasts_ms: 145
    stops: true

  - id: other
    kind: goal
    allowed: [*w, *r]
    tasks:
      # Until then, a node may have missed a write that needed fewer acknowledgments.
      - {id: settled, kind: operation, where: {type: write, outcome: ok, needed: 3}, after: more-reads,
         while: &first-reply [{kind: cluster, where: {overlap: true, r: 1}}]}
      - {id: last-reads, kind: operation, where: {type: read, outcome: ok}, after: settled, at_least: 100, while: *first-reply}
    numbers:
      - {id: w-3, kind: cluster, together: true, until: last-reads, what: last, of: w, is: 3}
      - {id: write-3, kind: operation, where: {type: write, outcome: ok}, after: settled, until: last-reads, while: *first-reply, what: mean, of: took_ms}
      - {id: read-3, kind: operation, where: {type: read, outcome: ok}, after: settled, until: last-reads, while: *first-reply, what: mean, of: took_ms}
    near:
      - {id: old-deal, kind: cluster, where: {r: 1, overlap: false}, together: true, after: more-reads, until: last-reads,
         example: [{command: {type: configure, r: 1}}]}
    script:
      - {at_ms: 0, command: {type: configure, w: 3}}
      - {at_ms: 0, command: {type: configure, r: 1}}
    lasts_ms: 165
    stops: true

  - id: price
    kind: goal
    controls: [nodes]
    allowed:
      - {type: crash, node: [n1, n2, n3]}
      - {type: restart, node: [n1, n2, n3]}
      - *w
    impossible:
      - {id: both, kind: operation, where: {type: write, outcome: ok}, after: last-reads,
         while: &one-down [{kind: cluster, where: {overlap: true}}, {kind: node, where: {status: down}}]}
    tasks:
      - {id: refused, kind: operation, where: {type: write, outcome: fail, needed: 3}, after: last-reads, while: *one-down}
    near:
      - {id: gap-again, kind: cluster, where: {overlap: false}, together: true, after: last-reads,
         example: [{command: {type: configure, w: 2}}]}
      - {id: no-ok, kind: operation, where: {type: write, outcome: fail}, after: last-reads, while: *one-down,
         example: [{command: {type: crash, node: n3}}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n3}}
    lasts_ms: 30

  - id: reason
    kind: predict
    choices: [crash, slow, all]
    right: all

  - id: why
    kind: why
    controls: [quorum, guarantees]
    select: refused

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
  "100": reads
  "1": r
  "2": [w, r]
  "3": puzzle.r
  "4": puzzle.w
  "5": puzzle.nodes
  two: [w, r]
  three: nodes
  five: puzzle.nodes
  six: general
