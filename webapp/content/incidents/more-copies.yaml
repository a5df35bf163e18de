system: ScyllaDB
source: https://github.com/scylladb/scylladb/issues/3766
title: More copies, fewer users
report: >-
  Someone raised the replication factor of the user accounts from one to two, and tried to log in before running a
  repair. Some logins failed, and the error said that the user didn’t exist.
steps:
  - until_ms: 2
    text: Only n2 stores apple.
  - until_ms: 5
    text: n1 becomes its second replica, but gets no data.
  - until_ms: 18
    text: A read there finds nothing.
text: Apple stands for an account.

nodes: 2
preset: cassandra
settings: {n: 1, read_level: ONE}
script:
  - {at_ms: 0, command: {type: write, client: A, key: x, value: apple, via: n2}}
  - {at_ms: 5, command: {type: configure, n: 2}}
  - {at_ms: 11, command: {type: read, client: B, key: x, via: n2}}
  - {at_ms: 16, command: {type: read, client: B, key: x, via: n1}}

fix:
  title: Repair right after you add copies
  text: The repair copies apple to the new replica. After that, both reads find it.
  script:
    - {at_ms: 6, command: {type: repair}}
