scenario:
  nodes: 16
  clients: [A]
  settings: {versions: counter, w: 1, r: 1, gossip_mode: push_pull, latency: EVEN}
  prepared:
    - {type: write, client: A, key: bagel, value: sesame}
    - {type: write, client: A, key: bread, value: rye}
    - {type: write, client: A, key: bun, value: cinnamon}
    - {type: write, client: A, key: cake, value: plum}
    - {type: write, client: A, key: muffin, value: cherry}
    - {type: write, client: A, key: pie, value: apple}
    - {type: write, client: A, key: scone, value: raisin}
    - {type: write, client: A, key: tart, value: pear}
    - {type: configure, write_to: exact}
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
      - {id: calls, kind: note, where: {code: gossip_asks}, until: all-have, what: count, is: 48}

  - id: change
    kind: change
    controls: ["settings:gossip_digest"]
    tasks:
      - {id: one-more, kind: message, where: {type: gossip_digest, fate: delivered}, after: all-have, at_least: 16}
      - {id: tree, kind: cluster, where: {gossip_digest: merkle}, together: true, after: one-more}
      - {id: hashes, kind: message, where: {type: merkle_differs, fate: delivered}, after: tree, at_least: 16}
    numbers:
      - {id: digest-bytes, kind: message, where: {type: gossip_digest}, after: all-have, until: one-more, what: last, of: bytes}
      - {id: hash-bytes, kind: message, where: {type: merkle_hashes}, after: tree, until: hashes, what: last, of: bytes}
    script:
      - {at_ms: 0, task: one-more, command: {type: gossip}}
      - {at_ms: 3, task: tree, command: {type: configure, gossip_digest: merkle}}
      - {at_ms: 4, task: hashes, command: {type: gossip}}
    lasts_ms: 7

  - id: fewer
    kind: number
    select: all-have  # a record, so the page draws its node's tree
    numbers:
      - {id: listed, kind: message, where: {type: gossip_digest}, after: all-have, until: one-more, what: last, of: count, is: 9}

  - id: news
    kind: do
    tasks:
      - {id: rewritten, kind: operation, where: {type: write, key: x, value: pecans, outcome: ok}, after: hashes}
      - {id: found, kind: record, where: {key: x, value: pecans}, together: true, at_least: 2, after: rewritten}
    proofs:
      - {id: last-round, kind: note, where: {code: gossip_asks}, after: rewritten}
      - {id: handed-over, kind: message, where: {type: [gossip_delta, gossip_push], count: {min: 1}, fate: delivered}, after: last-round}
    numbers:
      # With this seed, the nuts go to n7, and the pecans to n2.
      - {id: list-questions, kind: message, where: {type: gossip_digest, source: n7}, until: second-round, what: count, is: 1}
      - {id: tree-questions, kind: message, where: {type: [merkle_hashes, gossip_digest], source: n2}, after: rewritten, until: found, what: count, is: 5}
    script:
      - {at_ms: 0, task: rewritten, command: {type: write, client: A, key: x, value: pecans}}
      - {at_ms: 3, task: found, command: {type: gossip}}
    lasts_ms: 15

  - id: why
    kind: why
    view: spacetime
    excerpt: [[last-round, handed-over]]

  - id: puzzle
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
    near:
      - {id: too-few, kind: cluster, where: {gossip_fanout: {max: 8}}, together: true, after: answered,
         example: [{command: {type: configure, gossip_fanout: 4}}, {at_ms: 8, command: {type: gossip}}]}
      - {id: smaller, kind: cluster, where: {gossip_digest: merkle}, together: true,
         example: [{command: {type: configure, gossip_digest: merkle}}]}
    script:
      - {at_ms: 0, command: {type: configure, gossip_fanout: 15}}
      - {at_ms: 1, command: {type: gossip}}
    lasts_ms: 5

stated:
  "15": general
  "16": nodes
  "48": calls
  "50": general
  "240": puzzle.called
  three: rounds
  sixteen: nodes
