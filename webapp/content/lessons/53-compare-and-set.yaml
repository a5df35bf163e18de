scenario:
  nodes: 3
  clients: [A, B]
  settings: {strategy: coordinator, versions: clock, latency: EVEN}
# With this seed, Ada's coordinator pauses just long enough for Ben's claim to end.
seed: 172
hides_quorums: true
steps:
  - id: claim
    kind: claim

  - id: race
    kind: do
    controls: [clients]
    tasks:
      - {id: both, kind: operation, where: {type: cas, client: B, outcome: pending}, after: ada-asks, until: first}
    proofs:
      - {id: ada-asks, kind: operation, where: {type: cas, client: A}}
    script:
      - {at_ms: 0, task: both, command: {type: cas, client: A, key: x, value: Mia}}
      - {at_ms: 0, task: both, command: {type: cas, client: B, key: x, value: Lou}}
    lasts_ms: 0.4
    stops: true

  - id: guess
    kind: predict
    choices: [one, both, none]
    right: both
    proof: both-applied
    lasts_ms: 6

  - id: count
    kind: number
    view: spacetime
    excerpt: [first, both-applied]
    proofs:
      - {id: first, kind: operation, where: {type: cas, applied: true}}
      - {id: both-applied, kind: operation, where: {type: cas, applied: true}, at_least: 2}
    numbers:
      - {id: sold, kind: operation, where: {type: cas, applied: true}, until: both-applied, what: count, is: 2}
      - {id: took, kind: operation, where: {type: cas, applied: true}, until: both-applied, what: min, of: took_ms, is: 6}

  - id: change
    kind: change
    tasks:
      - {id: paxos, kind: cluster, where: {strategy: cassandra}}
      - {id: free, kind: operation, where: {type: delete, outcome: ok}, after: paxos}
    script:
      - {at_ms: 0, task: paxos, command: {type: configure, strategy: cassandra}}
      - {at_ms: 1, task: free, command: {type: delete, client: A, key: x}}
    lasts_ms: 6

  - id: again
    kind: do
    tasks:
      # If Ben's higher ballot came first, Ada's would already be rejected in this round.
      - {id: both-again, kind: operation, where: {type: cas, client: B, outcome: pending}, after: ada-again, until: taken}
      - {id: promised, kind: message, where: {type: promise}, after: both-again}
    proofs:
      - {id: ada-again, kind: operation, where: {type: cas, client: A}, after: free}
    script:
      - {at_ms: 0, task: both-again, command: {type: cas, client: A, key: x, value: Mia}}
      - {at_ms: 0, task: both-again, command: {type: cas, client: B, key: x, value: Lou}}
    lasts_ms: 2.4
    stops: true

  - id: check
    kind: do
    tasks:
      - {id: checked, kind: message, where: {type: paxos_value}, after: promised, at_least: 2}
    lasts_ms: 2
    stops: true

  - id: propose
    kind: predict
    choices: [last, first, both]
    right: last
    proof: outbid
    lasts_ms: 2

  - id: commit
    kind: do
    tasks:
      - {id: rejected, kind: note, where: {code: paxos, facts.step: back_off}, after: checked}
    proofs:
      - {id: outbid, kind: message, where: {type: reject}, after: checked}
    lasts_ms: 1
    stops: true

  - id: loser
    kind: predict
    view: spacetime
    excerpt: [[both-again, rejected]]
    choices: [sells, fails, retries]
    right: retries
    proof: too-late
    lucky_proof: true  # Either coordinator can lose.
    lasts_ms: 13

  - id: price
    kind: number
    view: spacetime
    excerpt: [too-late]
    proofs:
      - {id: taken, kind: operation, where: {type: cas, applied: true}, after: free}
      - {id: too-late, kind: operation, where: {type: cas, client: A, applied: false}, after: free}
    numbers:
      - {id: winners, kind: operation, where: {type: cas, applied: true}, after: free, what: count, is: 1}
      - {id: took-paxos, kind: operation, where: {type: cas, applied: true}, after: free, what: min, of: took_ms, is: 10}

  - id: plain
    kind: goal
    allowed:
      - &claim {type: cas, client: A, key: x, value: Mia}
      - &write {type: write, client: A, key: x, value: Mia}
      - &read {type: read, client: B, key: x}
    tasks:
      - {id: forced, kind: operation, where: {type: write, client: A, value: Mia, outcome: ok}, after: too-late}
      - {id: noticed, kind: operation, where: {type: read, client: B, value: Mia, outcome: ok}, after: forced}
    near:
      - {id: still-taken, kind: operation, where: {type: cas, applied: false}, after: too-late, until: forced,
         example: [{command: *claim}]}
      - {id: only-reads, kind: operation, where: {type: read, client: B, outcome: ok}, after: too-late, until: forced,
         example: [{command: *read}]}
    script:
      - {at_ms: 0, command: *write}
      - {at_ms: 5, command: *read}
    lasts_ms: 12

  - id: mixed
    kind: number
    numbers:
      - {id: kept, kind: record, where: {value: Lou}, together: true, what: count, is: 0}
      - {id: quick, kind: operation, where: {type: write, outcome: ok}, what: last, of: took_ms, is: 4}

  - id: why
    kind: why

  - id: puzzle
    kind: puzzle
    scenario:
      nodes: 3
      clients: [A, B]
      # Without hints, n3 doesn't hear about the claim when it restarts.
      settings: {strategy: cassandra, versions: clock, latency: EVEN, hint_window_us: 0}
      prepared:
        - {type: crash, node: n3}
    allowed:
      - {type: cas, client: A, key: x, value: Mia}
      - {type: cas, client: B, key: x, value: Lou}
      - {type: crash, node: [n1, n2, n3]}
      - {type: restart, node: [n1, n2, n3]}
      - {type: wipe, node: n1}
    actions: 5
    tasks:
      - {id: mia, kind: operation, where: {type: cas, client: A, applied: true}}
      - {id: won, kind: operation, where: {type: cas, client: B, applied: true}, after: mia}
    near:
      - {id: taken, kind: operation, where: {type: cas, applied: false},
         example: [{command: {type: cas, client: A, key: x, value: Mia}}, {at_ms: 14, command: {type: cas, client: B, key: x, value: Lou}}]}
      - {id: ben-early, kind: operation, where: {type: cas, client: B}, until: mia,
         example: [{command: {type: cas, client: B, key: x, value: Lou}}]}
      - {id: everywhere, kind: record, where: {value: Mia}, at_least: 3,
         example: [{command: {type: restart, node: n3}}, {at_ms: 1, command: {type: cas, client: A, key: x, value: Mia}}]}
    script:
      - {at_ms: 0, command: {type: cas, client: A, key: x, value: Mia}}
      - {at_ms: 14, command: {type: wipe, node: n1}}
      - {at_ms: 15, command: {type: crash, node: n2}}
      - {at_ms: 16, command: {type: restart, node: n3}}
      - {at_ms: 17, command: {type: cas, client: B, key: x, value: Lou}}
    lasts_ms: 31

stated:
  "1": general
  "2": general
  "3": general
  "4": general
  two: [clients, sold]
  three: nodes
  four: general
