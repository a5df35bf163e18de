scenario:
  nodes: 3
  clients: [B]
  settings: {versions: counter, w: 1, r: 1, latency: LNKD-DISK}
speed: 0.014
steps:
  - id: claim
    kind: claim

  - id: guess
    kind: predict
    choices: [holds, nearly, far]
    right: far
    proof: far-off
    lucky_proof: true  # Chance decides the exact number.

  - id: load
    kind: do
    tasks:
      - {id: begun, kind: workload, where: {rate: {min: 1}}}
      - {id: reads, kind: operation, where: {type: read, outcome: ok}, after: begun, at_least: 100}
    proofs:
      - {id: far-off, kind: operation, where: {type: read, stale: {min: 1}}, after: begun, until: reads, at_least: 15}
    numbers:
      - {id: old-1, kind: operation, where: {type: read, stale: {min: 1}}, after: begun, until: reads, what: count}
      - {id: worst-1, kind: operation, where: {type: read, outcome: ok}, after: begun, until: reads, what: max, of: behind_ms}
    script:
      - {at_ms: 0, task: begun, command: {type: workload, rate: 1000, read_share: 0.8, value: "tray # warm"}}
    lasts_ms: 156
    stops: true

  - id: count
    kind: number
    view: spacetime
    select: far-off
    excerpt: [far-off]

  - id: disks
    kind: change
    controls: ["settings:latency"]
    tasks:
      - {id: flash, kind: cluster, where: {latency: LNKD-SSD}, after: reads}
      - {id: more-reads, kind: operation, where: {type: read, outcome: ok}, after: settled, at_least: 100}
    proofs:
      # Until then, a read can miss a write to the slow disks.
      - {id: settled, kind: operation, where: {type: write, outcome: ok}, after: flash}
      - {id: mostly-fresh, kind: operation, where: {type: read, stale: 0}, after: settled, until: more-reads, at_least: 98}
    numbers:
      - {id: old-2, kind: operation, where: {type: read, stale: {min: 1}}, after: settled, until: more-reads, what: count}
      - {id: worst-2, kind: operation, where: {type: read, outcome: ok}, after: settled, until: more-reads, what: max, of: behind_ms}
    script:
      - {at_ms: 0, task: flash, command: {type: configure, latency: LNKD-SSD}}
    lasts_ms: 155
    stops: true

  - id: fast
    kind: number

  - id: cable
    kind: change
    tasks:
      - {id: nail, kind: link, where: {source: B, target: [n1, n2], loss: 0.5}, at_least: 2, after: more-reads}
      - {id: last-reads, kind: operation, where: {type: read, outcome: ok}, after: nail, at_least: 100}
    proofs:
      - {id: stale-again, kind: operation, where: {type: read, stale: {min: 1}, winner: [n1, n2]}, after: nail, until: last-reads, at_least: 3}
    numbers:
      - {id: old-3, kind: operation, where: {type: read, stale: {min: 1}}, after: nail, until: last-reads, what: count}
      - {id: worst-3, kind: operation, where: {type: read, outcome: ok}, after: nail, until: last-reads, what: max, of: behind_ms}
    script:
      - {at_ms: 0, task: nail, command: {type: link, source: B, target: n1, loss: 0.5}}
      - {at_ms: 0, task: nail, command: {type: link, source: B, target: n2, loss: 0.5}}
    lasts_ms: 150
    stops: true

  - id: price
    kind: number
    view: spacetime
    select: stale-again
    excerpt: [stale-again]

  - id: why
    kind: why

  - id: puzzle
    kind: puzzle
    speed: 0.001
    scenario:
      nodes: 3
      clients: [B]
      settings: {versions: counter, w: 1, r: 1, latency: EVEN}
      prepared:
        - {type: slow, node: n2, factor: 3}
        - {type: slow, node: n3, factor: 3}
        - {type: write, client: B, key: x, value: warm}
    allowed:
      - {type: write, client: B, key: x, value: cold}
      - {type: read, client: B, key: x}
      - {type: crash, node: [n1, n2, n3]}
      - {type: restart, node: [n1, n2, n3]}
    actions: 4
    tasks:
      - {id: cold, kind: operation, where: {type: write, value: cold, outcome: ok}}
      - {id: won, kind: operation, where: {type: read, value: warm, stale: {min: 1}}}
    near:
      - {id: too-early, kind: operation, where: {type: read, value: warm, stale: 0},
         example: [{command: {type: read, client: B, key: x}}]}
      - {id: has-it, kind: record, where: {node: n1, value: cold},
         example: [{command: {type: write, client: B, key: x, value: cold}}]}
      - {id: fresh, kind: operation, where: {type: read, value: cold, outcome: ok},
         example: [{command: {type: crash, node: n1}}, {at_ms: 8, command: {type: write, client: B, key: x, value: cold}}, {at_ms: 16, command: {type: read, client: B, key: x}}]}
    script:
      - {at_ms: 0, command: {type: crash, node: n1}}
      - {at_ms: 1, command: {type: write, client: B, key: x, value: cold}}
      - {at_ms: 9, command: {type: restart, node: n1}}
      - {at_ms: 11, command: {type: read, client: B, key: x}}
    lasts_ms: 19

stated:
  "1": [w, r]
  "99": general
  "100": [reads, more-reads, last-reads]
  "200": general  # a fifth of the workload's rate
  three: nodes
