# The cluster. For its `settings`, see /docs/reference/python/#configure on your site.
scenario:
  nodes: 3
  clients: [A]
  settings: {versions: counter, w: 2, r: 2, latency: EVEN}
steps:
  - id: claim
    kind: claim

  - id: guess
    kind: predict
    choices: ["no", "yes"]
    right: "yes"
    proof: written            # the goal that confirms the right choice: the scripts below must meet it

  - id: write
    kind: do
    controls: [clients, nodes]
    tasks:                    # each gets a checkmark when the learner has done it
      - {id: down, kind: node, where: {status: down}}
      - {id: written, kind: operation, where: {type: write, outcome: ok}, after: down}
    script:                   # the moves that the page highlights, and that "Show me" makes
      - {at_ms: 0, task: down, command: {type: crash, node: n1}}
      - {at_ms: 1, task: written, command: {type: write, client: A, key: x, value: apple}}
    lasts_ms: 5
    near:                     # typical mistakes, each with an example
      - {id: early, kind: operation, where: {type: write}, until: down,
         example: [{command: {type: write, client: A, key: x, value: apple}}]}

  - id: count
    kind: number
    numbers:
      - {id: acks, kind: operation, where: {type: write}, what: last, of: acks, is: 2}

  - id: change
    kind: change
    tasks:
      - {id: two-down, kind: node, where: {status: down}, together: true, at_least: 2}
      - {id: failed, kind: operation, where: {type: write, outcome: fail}}
    script:
      - {at_ms: 0, task: two-down, command: {type: crash, node: n2}}
      - {at_ms: 1, task: failed, command: {type: write, client: A, key: x, value: pear}}
    lasts_ms: 5

  - id: why
    kind: why
    select: failed            # show the cluster at the moment when this goal was met

  - id: puzzle                # starts with a new cluster
    kind: puzzle
    allowed:
      - {type: crash, node: [n1, n2, n3]}
      - {type: read, client: A, key: x}
    actions: 3
    tasks:
      - {id: no-read, kind: operation, where: {type: read, outcome: fail}}
    script:                   # a solution
      - {at_ms: 0, command: {type: crash, node: n2}}
      - {at_ms: 1, command: {type: crash, node: n3}}
      - {at_ms: 2, command: {type: read, client: A, key: x}}
    lasts_ms: 6

# The source of each number in the text, in words or digits: "three" is the number of nodes.
stated: {three: nodes}
