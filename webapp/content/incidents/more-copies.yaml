system: ScyllaDB
source: https://github.com/scylladb/scylladb/issues/3766
title: More copies, fewer users
report: >-
  Someone raised the replication factor of the user accounts from one to two, and tried to log in before running a
  repair. Some logins failed, and the error said that the user didn’t exist.
text: Apple stands for an account.

nodes: 2
preset: cassandra
settings: {n: 1, read_level: ONE}
script:
  - {at_ms: 0, command: {type: write, client: A, key: x, value: apple, via: n2}}
  - {at_ms: 5, command: {type: configure, n: 2}}
  - {at_ms: 11, command: {type: read, client: B, key: x, via: n2}}
  - {at_ms: 16, command: {type: read, client: B, key: x, via: n1}}

cause:
  asks: Why does n1 find nothing?
  situation: >-
    The replication factor has gone from 1 to 2, and a read asks one replica. Through n2, Ben reads apple. Through n1, he
    finds nothing.
  ends: [apple, nothing]
  choices:
    not_a_replica:
      label: n1 isn’t a replica of this key
      why: Here, n stays 1, so n1 isn’t a replica. As the coordinator, it asks n2, and Ben reads apple.
      without_ms: [5]
    restarted:
      label: n1 lost its copy in a restart
      why: Here, n1 has a copy from the start, and restarts. The copy is on its disk, so Ben reads apple.
      settings: {n: 2}
      script:
        - {at_ms: 5, command: {type: crash, node: n1}}
        - {at_ms: 7, command: {type: restart, node: n1}}
    empty:
      label: n1 never got the older data
      why: Raising n made n1 a replica, but copied nothing. It answers from its own empty disk.

fix:
  asks: What fixes it?
  situation: n1 has become a replica, but it has no data. Both of Ben’s reads should find apple.
  ends: [apple, apple]
  choices:
    repair:
      label: Run a repair after the change
      why: The repair copies apple to the new replica. Until it’s done, a read from n1 alone can still find nothing.
      script:
        - {at_ms: 6, command: {type: repair}}
    restart:
      label: Restart n1 after the change
      why: n1 comes back with what’s on its disk, and that’s nothing. It can’t tell that it lacks a key.
      script:
        - {at_ms: 6, command: {type: crash, node: n1}}
        - {at_ms: 8, command: {type: restart, node: n1}}
    wait:
      label: Give the nodes a day to catch up
      why: A day passes, and n1 is still empty. Nothing in this cluster copies old data unless someone starts it.
      script:
        - {at_ms: 6, command: {type: skip_time, duration_us: 86400000000}}
