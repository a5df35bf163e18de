system: Orleans + Cassandra
source: https://github.com/dotnet/orleans/pull/9171
title: One data center stops the writes in all three
report: >-
  A contributor pointed out that writes at EACH_QUORUM become impossible if a single data center is unreachable. They
  proposed QUORUM for both reads and writes, which is just as consistent.

nodes: 9
preset: cassandra
settings:
  datacenters:
    - {name: Virginia, n: 3, racks: [[n1, n2, n3]], clients: [A]}
    - {name: Frankfurt, n: 3, racks: [[n4, n5, n6]], clients: [B]}
    - {name: Tokyo, n: 3, racks: [[n7, n8, n9]]}
  write_level: EACH_QUORUM
  read_level: LOCAL_QUORUM
  far_us: 5000
  timeout_us: 20000
  speculate_after_us: 0
script:
  - {at_ms: 0, command: {type: write, client: A, key: x, value: apple, via: n1}}
  - {at_ms: 16, command: {type: crash, node: n7}}
  - {at_ms: 16, command: {type: crash, node: n8}}
  - {at_ms: 16, command: {type: crash, node: n9}}
  - {at_ms: 18, command: {type: write, client: A, key: x, value: pear, via: n1}}
ends_after_ms: 16

cause:
  asks: Why did the write fail?
  situation: >-
    Tokyo is down, but six of nine replicas are up. Ada’s own data center is fine, and still her write is Unavailable.
  ends: [fail]
  choices:
    majority:
      label: Six of nine are too few for QUORUM
      why: Here, Ada writes at QUORUM, which needs five of nine. It’s OK without Tokyo.
      settings: {write_level: QUORUM}
    each:
      label: It needs a majority in Tokyo, too
      why: Ada writes at EACH_QUORUM, which needs two of three replicas in every data center. Tokyo has none.
    any_three:
      label: Any three crashes would stop it
      why: Here, one node crashes in each data center, and the write is OK. So it matters where they are.
      script:
        - {at_ms: 16, command: {type: crash, node: n3}}
        - {at_ms: 16, command: {type: crash, node: n6}}
        - {at_ms: 16, command: {type: crash, node: n9}}

fix:
  asks: Which levels fix it?
  situation: >-
    Ada’s write must be OK without Tokyo. Ben reads in Frankfurt right after her OK, and his read mustn’t be stale.
  ends: [ok, pear]
  choices:
    quorum:
      label: Write and read at QUORUM
      why: Any five of nine replicas overlap with any other five. The price is that reads now wait for another data center, too.
      settings: {write_level: QUORUM, read_level: QUORUM}
      script:
        - {at_ms: 32.5, command: {type: read, client: B, key: x, via: n4}}
    local:
      label: Write and read at LOCAL_QUORUM
      why: Ada’s OK comes before pear reaches Frankfurt. The two quorums share no replica, so Ben’s read is stale.
      settings: {write_level: LOCAL_QUORUM}
      script:
        - {at_ms: 22.5, command: {type: read, client: B, key: x, via: n4}}
    all:
      label: Write at ALL, and read at ONE
      why: That overlaps, but ALL needs Tokyo, too. Ada’s write is still Unavailable.
      settings: {write_level: ALL, read_level: ONE}
      script:
        - {at_ms: 22.5, command: {type: read, client: B, key: x, via: n4}}
