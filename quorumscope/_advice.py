"""Advice that only fits one object or argument. The tables are like ``TOPICS``, which has the general advice."""

from quorumscope._topics import DATACENTERS, LATENCY, LEVELS, ROWS, WAIT

ENDLESS_WORKLOAD = f"run() doesn't wait for a workload, which never ends. Write {WAIT}."
IN_FLIGHT = f"Messages may still be in flight. To let them arrive, write {WAIT}, and check again."
MAIN_SETTINGS = "nodes, seed, n, w, r, latency, strategy, versions, read_repair, sloppy, timeout_us"
OTHER_SETTINGS = 'help(qs.Configure) has the others. Faults are commands, as in sim.apply(qs.Crash("n1")).'

# By argument: what to add if its value is wrong.
WRONG_VALUE = {
    "nodes": "Nodes are always called n1, n2, and so on. Give their number, as in nodes=3.",
    "clients": "Clients are always called A, B, and so on. Give their number, as in clients=3.",
    "node": "For several nodes, apply a command for each.",
    "key value": "Convert anything else to a short text with str.",
    "seed": "For example, write seed=7. The same seed gives the same run.",
    "message": 'To lose a share of all messages on a link, write sim.apply(qs.Link("A", "n1", loss=0.1)).',
    "keyspace": 'This takes CQL, or a preset, as in qs.assess(preset="dynamo"). For a simulation, write qs.find(sim).',
    "w r": LEVELS,
    "latency": LATENCY,
    "datacenters": DATACENTERS,
}

# By the code of a refusal: what a program can do about it. The refusal's own sentence is written for the page.
REMEDIES = {
    "no_leader_here": 'For one with a leader, write qs.Simulation(strategy="leader").',
    "nodes_without_rack": DATACENTERS,
    "time_runs_forward": f"Times are microseconds since the start. To wait, write {WAIT}.",
    "too_many_pending": "To wait, call sim.run().",
    "unknown_client": (
        'For more clients, write qs.Simulation(clients=5), or sim.apply(qs.AddClient()). To pick a node, add via="n1".'
    ),
    "unknown_message": "The IDs of messages are in sim.take_changes().",
    "unknown_node": "Letters, such as A and B, are clients, not nodes.",
    "unsupported": 'Choose another strategy. For levels, write qs.Simulation(strategy="cassandra").',
    "wrong_datatype": 'For another one, write qs.Simulation(datatype="counter"), or choose "register" or "set".',
}

ASSESS = {
    "n rf replicas replication replication_factor": "The keyspace or the preset says that. See help(qs.assess).",
    "w r quorum": (
        'This takes levels, as in qs.assess(nodes=5, write_level="QUORUM", read_level="ONE").'
        " To try numbers, write qs.find(nodes=5, w=3, r=3, faults_max=1)."
    ),
}

OPERATION = {
    "wait join run then callback": "To wait for it, write sim.run(). Then it has op.outcome and op.value.",
    "ok success succeeded failed status done ready": "Write op.outcome, which is pending, ok, fail, or unknown.",
    "result get one data": "After sim.run(), write op.value, or op.outcome.",
    "error exception reason": "An operation raises nothing. Write op.outcome, and op.code for the reason.",
    "duration elapsed": "Write op.latency_ms.",
    "start end time": "Write op.invoked_us, or op.responded_us.",
    "dict json": ROWS,
}

VERDICT = {
    "ok passed valid valid? holds success linearizable consistent violated result status": (
        "Write verdict.word, which is ok, violated, or unknown. Only an ok verdict is truthy."
    ),
    "reason message explain explanation why": "Write verdict.sentence.",
    "violation counterexample anomalies": "Write verdict.witness, which has the IDs of the operations.",
    "plot draw visualize render": "Write verdict.show().",
}

INSPECTION = {"data store storage state get items records": 'The data is a dict: write sim.inspect("n1").values.'}

COUNTEREXAMPLE = {
    "plot draw visualize render": "To watch it, call its show().",
    "history operation op row step trace run sim simulation": "Its replay() returns a simulation, which has rows().",
}

STALENESS = {
    "probability p stale fresh consistent plot curve dataframe": (
        "Its consistent_at is a dict from ms after a write to the chance of a fresh read. You can plot that."
    ),
}

SEARCH_RESULT = {
    "found ok success": "Write `if result:`, or result.status.",
    "faults verdict replay scenario steps": "That belongs to result.counterexample, which is None if none was found.",
    "plot draw visualize render": "Write result.show().",
}
