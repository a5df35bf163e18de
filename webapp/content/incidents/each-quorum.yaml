system: Orleans + Cassandra
source: https://github.com/dotnet/orleans/pull/9171
title: One data center stops the writes in all three
report: >-
  A contributor pointed out that writes at EACH_QUORUM become impossible if a single data center is unreachable. They
  proposed QUORUM for both reads and writes, which is just as consistent.
steps:
  - until_ms: 6
    text: Ada writes apple at EACH_QUORUM, and it’s OK.
  - until_ms: 8
    text: Tokyo goes down. Six of nine replicas are still up.
  - until_ms: 12
    text: Her next write is Unavailable.
also:
  far-coordinator:
    system: Astyanax + Cassandra
    source: https://github.com/Netflix/astyanax/issues/268

nodes: 9
preset: cassandra
settings:
  datacenters:
    - {name: Virginia, n: 3, racks: [[n1, n2, n3]], clients: [A]}
    - {name: Frankfurt, n: 3, racks: [[n4, n5, n6]]}
    - {name: Tokyo, n: 3, racks: [[n7, n8, n9]]}
  write_level: EACH_QUORUM
  read_level: LOCAL_QUORUM
  far_us: 1000
script:
  - {at_ms: 0, command: {type: write, client: A, key: x, value: apple, via: n1}}
  - {at_ms: 8, command: {type: crash, node: n7}}
  - {at_ms: 8, command: {type: crash, node: n8}}
  - {at_ms: 8, command: {type: crash, node: n9}}
  - {at_ms: 10, command: {type: write, client: A, key: x, value: pear, via: n1}}
ends_after_ms: 8

fix:
  title: Write and read at QUORUM
  text: >-
    Any five of the nine replicas are enough. The price is that reads now wait for another data center, too.
  settings: {write_level: QUORUM, read_level: QUORUM}
