scenario:
  nodes: 5
  clients: [B]
  settings: {versions: counter, w: 3, r: 3, read_from: one, latency: LNKD-DISK}
  comparison: {read_from: all}
speed: 0.014
steps:
  - id: claim
    kind: claim

  - id: guess
    kind: predict
    choices: [none, some, many]
    right: some
    proof: reads

  - id: count
    kind: do
    tasks:
      - {id: load, kind: workload, where: {rate: {min: 1}}}
      - {id: reads, kind: operation, where: {type: read, outcome: ok}, after: load, at_least: 100}
    proofs:
      - {id: some-old, kind: operation, where: {type: read, stale: {min: 1}}, after: load, until: reads, at_least: 7}
    numbers:
      - {id: old-reads, kind: operation, where: {type: read, stale: {min: 1}}, after: load, until: reads, what: count, is: 9, comparison: 0}
    script:
      - {at_ms: 0, task: load, command: {type: workload, rate: 1000, read_share: 0.8, value: "# sold"}}
    lasts_ms: 156
    stops: true

  - id: stale
    kind: number
    view: spacetime
    cluster: first
    select: some-old
    excerpt: [some-old]
    numbers:
      - {id: requests-per-read, kind: operation, where: {type: read, outcome: ok}, until: reads, what: mean, of: asked.count, is: 1, comparison: 5}

  - id: change
    kind: change
    controls: [nodes]
    allowed:
      - {type: crash, node: [n1, n2, n3, n4, n5]}
    tasks:
      - {id: down, kind: node, where: {status: down}, together: true, after: reads}
      - {id: more-reads, kind: operation, where: {type: read, outcome: [ok, fail]}, after: down, at_least: 50,
         while: [{kind: node, where: {status: down}, at_most: 1}]}
    proofs:
      - {id: no-answer, kind: operation, where: {type: read, outcome: fail}, after: down, until: more-reads, at_least: 2}
    numbers:
      - {id: failed, kind: operation, where: {type: read, outcome: fail}, after: down, until: more-reads, what: count, comparison: 0}
      - {id: crashed, kind: node, where: {status: down}, together: true, until: more-reads, what: list, of: id}
    script:
      - {at_ms: 0, task: down, command: {type: crash, node: n2}}
    lasts_ms: 80
    stops: true

  - id: again
    kind: number
    select: no-answer

  - id: why
    kind: why
    select: some-old

  - id: puzzle
    kind: puzzle
    scenario:
      nodes: 5
      clients: [B]
      settings: {versions: counter, w: 3, r: 1, read_from: one, latency: LNKD-DISK}
    allowed:
      - {type: configure, w: [1, 2, 4, 5]}
      - {type: configure, read_repair: async}
      - {type: workload, rate: 1000, read_share: 0.8, value: "# sold"}
    actions: 2
    tasks:
      - {id: everywhere, kind: operation, where: {type: write, outcome: ok, needed: 5}}
      - {id: won, kind: operation, where: {type: read, stale: 0}, after: everywhere, at_least: 20}
    near:
      - {id: fewer, kind: cluster, where: {w: {max: 2}}, together: true,
         example: [{command: {type: configure, w: 1}}]}
      - {id: nearly, kind: cluster, where: {w: 4}, together: true,
         example: [{command: {type: configure, w: 4}}]}
      - {id: repair, kind: cluster, where: {read_repair: async}, together: true,
         example: [{command: {type: configure, read_repair: async}}]}
      - {id: unchanged, kind: note, where: {code: write_begins, facts.needed: 3, facts.value: 1 sold}, until: everywhere,
         example: [{command: {type: workload, rate: 1000, read_share: 0.8, value: "# sold"}}]}
    script:
      - {at_ms: 0, command: {type: configure, w: 5}}
      - {at_ms: 1, command: {type: workload, rate: 1000, read_share: 0.8, value: "# sold"}}
    lasts_ms: 70
    stops: true

stated:
  "100": reads
  "50": more-reads
  "3": puzzle.w
  "5": puzzle.w
  two: general
  three: [w, comparison.r]
  four: general
  five: [nodes, comparison.requests-per-read]
