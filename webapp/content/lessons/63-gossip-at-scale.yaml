scenario:
  nodes: 16
  clients: [A]
  settings: {versions: counter, w: 1, r: 1, write_to: exact, gossip_mode: push_pull, latency: EVEN}
speed: 0.0015
steps:
  - id: claim
    kind: claim

  - id: first-write
    kind: do
    controls: [clients]
    tasks:
      - {id: written, kind: operation, where: {type: write, key: x, value: nuts, outcome: ok}}
    script:
      - {at_ms: 0, task: written, command: {type: write, client: A, key: x, value: nuts}}
    lasts_ms: 3

  - id: guess
    kind: predict
    choices: [few, fifteen, many]
    right: few
    proof: all-have
    lucky_proof: true  # It can take another round.

  - id: spread
    kind: do
    controls: [gossip]
    tasks:
      - {id: all-have, kind: record, where: {key: x, value: nuts}, together: true, at_least: 16}
    proofs:
      - {id: second-round, kind: note, where: {code: gossip_asks, facts.node: n1}, at_least: 2}
      - {id: third-round, kind: note, where: {code: gossip_asks, facts.node: n1}, at_least: 3}
    numbers:
      - {id: holders, kind: record, where: {key: x, value: nuts}, what: count, is: 16}
      - {id: rounds, kind: note, where: {code: gossip_asks, facts.node: n1}, until: all-have, what: count, is: 3}
    script:
      - {at_ms: 0, task: all-have, command: {type: gossip}}
      - {at_ms: 4, task: all-have, command: {type: gossip}}
      - {at_ms: 8, task: all-have, command: {type: gossip}}
    lasts_ms: 12

  - id: count
    kind: number
    numbers:
      - {id: after-1, kind: record, where: {key: x, value: nuts}, until: second-round, what: count}
      - {id: after-2, kind: record, where: {key: x, value: nuts}, until: third-round, what: count}

  - {id: tell-or-ask, kind: example, worksheet: gossip-example}
  - {id: round, kind: by_hand, worksheet: gossip-by-hand}
  - {id: worldwide, kind: by_hand, worksheet: gossip-growth}
  - {id: why, kind: why, worksheet: gossip-growth}
  - {id: which-recipe, kind: example, worksheet: merkle-example}
  - {id: puzzle, kind: by_hand, worksheet: merkle-by-hand}

former_puzzle:
  id: puzzle
  kind: puzzle
  scenario:
    nodes: 16
    clients: [A]
    settings: {versions: counter, w: 1, r: 1, write_to: exact, gossip_mode: push_pull, latency: EVEN}
    prepared:
      - {type: write, client: A, key: x, value: nuts}
  allowed:
    - {type: configure, gossip_fanout: [2, 4, 8, 15]}
    - {type: configure, gossip_digest: merkle}
    - {type: gossip}
  actions: 2
  tasks:
    - {id: answered, kind: message, where: {type: gossip_delta, fate: delivered}}
    - {id: called, kind: note, where: {code: gossip_asks}, at_least: 240}
    - {id: won, kind: record, where: {key: x, value: nuts}, together: true, at_least: 16}
  script:
    - {at_ms: 0, command: {type: configure, gossip_fanout: 15}}
    - {at_ms: 1, command: {type: gossip}}
  lasts_ms: 5

stated:
  "15": general
  "16": nodes
  "50": general
  three: rounds
  sixteen: nodes
