system: ScyllaDB
source: https://github.com/scylladb/scylladb/issues/7472
title: Two replicas are fine, and the read times out
report: >-
  Speculative retries add load, so someone proposed turning them off by default. The objection was that reads would then
  time out when a single replica fails.
text: A timeout takes seconds in a real cluster, and 8 ms here.

preset: cassandra
settings: {speculate_after_us: 0, detect_after_us: 60000}
script:
  - {at_ms: 0, command: {type: write, client: A, key: x, value: apple, via: n1}}
  - {at_ms: 5, command: {type: freeze, node: n2}}
  - {at_ms: 6, command: {type: read, client: B, key: x, via: n1}}
ends_after_ms: 12

cause:
  asks: Why did the read time out?
  situation: >-
    n2 is frozen, and the other two replicas are fine. Ben’s read needs only two replies, but it ends with a timeout.
  ends: [fail]
  choices:
    asked_two:
      label: n1 never asked n3
      why: To save work, the coordinator asks only two replicas, itself and n2. It can’t tell that n2 is frozen, so it waits.
    any_frozen:
      label: Any frozen replica stops a read
      why: Here, n3 is frozen instead, and the read is OK. So it matters which replica hangs.
      script:
        - {at_ms: 5, command: {type: freeze, node: n3}}
    slow:
      label: n3’s reply came too late
      why: Here, n3 is very slow, and n2 is fine. The read takes no longer than usual, because it doesn’t wait for n3.
      script:
        - {at_ms: 5, command: {type: slow, node: n3, factor: 20}}

fix:
  asks: What fixes it?
  situation: The coordinator asks only two replicas, and one of them hangs. Ben needs an answer while n2 is frozen.
  ends: [apple]
  choices:
    longer:
      label: Make the timeout longer
      why: n1 still only waits for n2. Ben gets the same error, but later.
      settings: {timeout_us: 10000}
    speculate:
      label: Ask another replica after a while
      why: That’s a speculative retry. After 3 ms without a reply, n1 also asks n3. The price is an extra request.
      settings: {speculate_after_us: 3000}
    all:
      label: Make reads wait for all three replicas
      why: Now n3 replies, too. But the read also needs n2, so any one replica can stop it.
      settings: {read_level: ALL}
