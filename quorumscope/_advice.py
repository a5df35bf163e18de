"""What to write instead of names that people know from other libraries. Each table is for ``advice_on``."""

ROWS = "For a table of the operations, write pandas.DataFrame(sim.rows())."
_RUN = "To wait for the operations in progress, write sim.run(). To wait for a time, write sim.run_until(20 * qs.MS)."
CHECK = 'To check a run, write qs.check(sim), or qs.check(sim, "no_lost_writes").'
READ = 'To read a key, write sim.apply(qs.Read("B", "x"))'
ENDLESS_WORKLOAD = "run() doesn't wait for a workload, which never ends. Write sim.run_until(sim.now_us + qs.SECOND)."

PACKAGE = {
    "cluster sim simulator simulate environment system network database run": "Write qs.Simulation(nodes=3, w=2, r=2).",
    "put set insert update": 'Write qs.Write("A", "x", "apple").',
    "get select": 'Write qs.Read("B", "x").',
    "kill fail stop failure": 'Write qs.Crash("n1").',
    "recover revive start": 'Write qs.Restart("n1").',
    "cas": 'Write qs.CompareAndSet("A", "x", "pear", expected="apple").',
    "delay latency": 'Write qs.Slow("n1", factor=10), or qs.Simulation(latency="WAN").',
    "config settings": "Write qs.Simulation(nodes=3, w=2, r=2). To change a setting later, apply qs.Configure(w=1).",
    "quorum one all consistencylevel": 'Write qs.Simulation(strategy="cassandra", write_level="QUORUM").',
    "is_linearizable linearizable verify": CHECK,
    "show plot draw visualize": "Write sim.show().",
    "sweep grid_search": "Make a qs.Simulation(w=w, r=r) for each pair in a loop, and collect each sim.rows().",
    "us millisecond milliseconds seconds minute hour day": "Times are in microseconds. Use qs.MS or qs.SECOND.",
}

SIMULATION = {
    "put insert": 'Write sim.apply(qs.Write("A", "x", "apple")).',
    "set update": 'Write sim.apply(qs.Write("A", "x", "apple")), or for a setting, sim.apply(qs.Configure(w=1)).',
    "read_latency read_latencies write_latency write_latencies": ROWS,
    "kill fail stop": 'Write sim.apply(qs.Crash("n1")).',
    "recover revive": 'Write sim.apply(qs.Restart("n1")).',
    "isolate split disconnect": 'Write sim.apply(qs.Partition([["A", "n1"], ["B", "n2", "n3"]])).',
    "execute send submit do process add": 'Write sim.apply(command), as in sim.apply(qs.Write("A", "x", "apple")).',
    "schedule at": "To apply a command later, first write sim.run_until(20 * qs.MS).",
    "advance wait sleep tick run_for start simulate play": _RUN,
    "now time clock": "Write sim.now_us. It's in microseconds.",
    "to_dataframe to_pandas to_df to_frame dataframe df to_csv to_dict to_json": ROWS,
    "history ops results result stats latency latencies stale staleness": ROWS,
    "nodes node replicas state status value values leader data store": (
        'The nodes are n1, n2, and so on. Write print(sim), sim.inspect("n1").values, or sim.settings.nodes.'
    ),
    "clients client": 'The clients are A, B, and so on. Name one in a command: sim.apply(qs.Read("B", "x")).',
    "events log trace messages": "Write sim.take_changes().",
    "check linearizable linearizability consistent consistency verify verdict": CHECK,
    "find search": "Write qs.find(sim).",
    "summary describe report": "Write print(sim).",
    "plot draw visualize render display animate": "Write sim.show().",
    "save export html": 'Write sim.save_html("run.html"), or qs.write_history(sim, "history.edn").',
    "copy clone": "Write sim.fork().",
    "reset": "Make a new qs.Simulation. With the same arguments, it starts the same way.",
    "config params get_params": "Write sim.settings.",
}

SETTINGS = {
    "loss packet_loss loss_rate drop_rate message_loss": 'To lose messages, apply qs.Link("A", "n1", loss=0.1).',
    "settings config": "Give each setting as a keyword, as in w=1.",
    "duration until": _RUN,
    "workload rate": "Apply qs.Workload(rate=100).",
}

ASSESS = {"n rf replicas replication replication_factor": "The keyspace or the preset says that. See help(qs.assess)."}

OPERATION = {
    "ok success succeeded failed status done": "Write op.outcome, which is pending, ok, fail, or unknown.",
    "result": "Write op.value, or op.outcome.",
    "duration elapsed": "Write op.latency_ms.",
    "start start_us end end_us time": "Write op.invoked_us, or op.responded_us.",
    "wait": "Write sim.run().",
}

VERDICT = {
    "ok is_ok passed valid is_valid holds success linearizable is_linearizable consistent violated result status": (
        "Write verdict.word, which is ok, violated, or unknown. Only an ok verdict is truthy."
    ),
    "reason message explain explanation why": "Write verdict.sentence.",
    "violations counterexample": "Write verdict.witness, which has the IDs of the operations.",
}

SEARCH_RESULT = {
    "found ok success": "Write `if result:`, or result.status.",
    "faults verdict replay scenario steps": "That belongs to result.counterexample, which is None if none was found.",
}
