system: gocql + ScyllaDB
source: https://github.com/scylladb/gocql/issues/1075
title: One increment counts twice
report: >-
  After a write timeout, the driver retried queries that weren’t safe to repeat. If the first attempt had been applied,
  a counter could go up twice.
text: "In the report, no answer is lost: the server sends the timeout."

preset: cassandra
settings: {datatype: counter, timeout_us: 5000, retries: 1}
script:
  - {at_ms: 0, command: {type: link, source: n1, target: A, loss: 1}}
  - {at_ms: 1, command: {type: increment, client: A, key: x, via: n1}}
  - {at_ms: 7, command: {type: heal}}
  - {at_ms: 16, command: {type: read, client: B, key: x, via: n2}}

fix:
  title: Don’t retry an increment
  text: Ben reads 1. The price is that Ada never learns whether her increment counted.
  settings: {retries: 0}
