scenario:
  nodes: 3
  clients: [A]
  settings: {w: 2, r: 2, latency: EVEN}
  prepared:
    - {type: write, client: A, key: x, value: plum}
steps:
  - {id: intro, kind: claim}
  - {id: guess, kind: predict, choices: [nothing, plum], right: plum, proof: found}
  - id: try
    kind: do
    controls: [clients]
    tasks:
      - {id: wiped, kind: note, where: {code: [disk_lost, disk_wiped], facts.node: n2}}
      - {id: found, kind: operation, where: {type: read, value: plum}, after: wiped}
    script:
      - {at_ms: 0, task: wiped, command: {type: wipe, node: n2}}
      - {at_ms: 1, task: found, command: {type: read, client: A, key: x}}
    lasts_ms: 6
  - id: result
    kind: number
    numbers:
      - {id: copies, kind: record, where: {value: plum}, together: true, what: count, is: 2}
stated: {three: nodes}
