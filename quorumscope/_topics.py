"""What to write in Python for things that people know by other names. Tests run every call in these texts."""

APPLY = 'sim.apply(qs.Write("A", "x", "apple"))'
READ = 'To read a key, write op = sim.apply(qs.Read("B", "x")), then sim.run(), and then op.value.'
WAIT = "sim.run_until(sim.now_us + qs.SECOND)"
ROWS = "For a table of the operations, with latency_ms and is_stale, write pandas.DataFrame(sim.rows())."
CHECK = 'To check a run, write qs.check(sim), or qs.check(sim, "no_lost_writes").'
LEVELS = (
    "w and r are numbers, as in qs.Simulation(nodes=3, w=2, r=2). For named levels, write"
    ' qs.Simulation(strategy="cassandra", write_level="QUORUM", read_level="ONE").'
)
LATENCY = (
    'Latencies come from a profile, as in qs.Simulation(latency="WAN"), and not from your own numbers or function.'
    ' With "EVEN", each message takes 1 ms, so sim.apply(qs.Slow("n1", factor=20)) makes those of n1 take 20 ms.'
    " How long operations took is in sim.rows()."
)
DATACENTERS = (
    "Data centers list all nodes, so give their number, too: qs.Simulation(nodes=4, datacenters=["
    '{"name": "us", "n": 2, "racks": [["n1", "n2"]]}, {"name": "eu", "n": 2, "racks": [["n3", "n4"]]}]).'
)
IMAGES = 'Write sim.save_html("run.html") for a page that plays the run. There are no images, such as PNG.'
PROCESSES = (
    "There are no processes, callbacks, or coroutines. Your own code takes turns with the simulation:"
    f" {APPLY}, then sim.run() or {WAIT}, and so on."
)
OVERVIEW = (
    f"Create a cluster with sim = qs.Simulation(nodes=3, w=2, r=2), send commands such as {APPLY}, and wait with"
    " sim.run(). Then use print(sim), sim.rows(), qs.check(sim), or sim.show(). help(qs) has more."
)

# Each key lists words, with spaces between them. If a name has words of several topics, the first topic wins.
# So nouns come before verbs: set_latency is about latency.
TOPICS = {
    # Results
    "latencies read_latency write_latency percentile p50 p99 throughput stats statistics metric score": ROWS,
    "stale staleness pbs wars": f"{ROWS} For a model's estimate, write qs.staleness(n=3, w=1, r=1, trials=10_000).",
    "converged converge convergence eventual diverged divergence agree in_sync synced": (
        f'To see whether all replicas agree, let messages arrive with {WAIT}, and write qs.check(sim, "convergence").'
    ),
    "counterexample violation anomaly anomalies find search fuzz explore model_check": (
        "To look for a counterexample to a guarantee, write qs.find(nodes=3, w=1, r=1), or qs.find(sim)."
    ),
    "causal sequential": (
        'The closest guarantees are linearizability and those of a session, as in qs.check(sim, "monotonic_reads").'
    ),
    "serializable serializability transaction txn multi pipeline batch commit elle": (
        f"Each operation has one key, so there are no transactions or checks across keys. {CHECK}"
    ),
    "linearizable linearizability consistent checker knossos porcupine verify verdict analyze valid": CHECK,
    "availability available uptime tolerance tolerate survive reliability durability": (
        'To see which failures a cluster survives, write print(qs.assess(preset="cassandra", write_level="QUORUM")).'
        " There's no formula for probabilities: crash nodes in a simulation, and count the outcomes in sim.rows()."
    ),
    "png svg pdf jpg gif image picture screenshot format savefig figure video": IMAGES,
    "url share permalink": "For a link that opens the run in the sandbox, write sim.link().",
    "edn jepsen load": 'Write qs.write_history(sim, "history.edn"), and qs.read_histories("history.edn").',
    "plot draw visualize render display animate show diagram timeline": "To watch the run, write sim.show().",
    "explain why describe summary report": "Write print(sim), and for a verdict, print(qs.check(sim)).",
    # Faults
    "skew drift offset": (
        'To set a clock ahead, write sim = qs.Simulation(versions="clock"), and sim.apply(qs.Skew("A", qs.SECOND)).'
    ),
    "delay": f"To apply a command later, first write {WAIT}. {LATENCY}",
    "latency slow lag jitter rtt bandwidth": LATENCY,
    "loss lossy lose drop packet unreliable flaky": (
        'To lose a share of the messages from A to n1, write sim.apply(qs.Link("A", "n1", loss=0.1)). For a whole'
        " network, do that for each pair, in both directions."
    ),
    "heal reconnect rejoin unpartition": "To end all faults of the network, write sim.apply(qs.Heal()).",
    "partition isolate split netsplit disconnect cut": (
        'To split the network, write sim.apply(qs.Partition([["A", "n1"], ["B", "n2", "n3"]])).'
    ),
    "edge graph networkx topology neighbor connected": (
        'Everyone is connected to everyone. To cut one direction, write sim.apply(qs.Link("n1", "n2", cut=True)).'
    ),
    "recover revive restart reboot up": 'After sim.apply(qs.Crash("n1")), write sim.apply(qs.Restart("n1")).',
    "crash kill fail stop down": 'To stop a node, write sim.apply(qs.Crash("n1")).',
    "pause suspend resume freeze thaw": 'Write sim.apply(qs.Freeze("n1")), and later sim.apply(qs.Thaw("n1")).',
    "wipe disk corrupt": 'To erase the disk of a node, write sim.apply(qs.Wipe("n1")).',
    "hold release deliver mishandle": "There are commands for a single message in flight. See help(qs.Hold).",
    "duplicate reorder": 'Write sim.apply(qs.Link("A", "n1", duplicate=0.1, reorder=0.1)).',
    "nemesis chaos fault failure inject byzantine": (
        'Faults are commands, such as sim.apply(qs.Crash("n1")) or sim.apply(qs.Link("A", "n2", loss=0.1)).'
        " Nodes never lie. To try many faults, write qs.find(sim)."
    ),
    # Settings
    "conflict resolution resolver vector vclock sibling lww last_write_wins lamport": (
        'Versions decide conflicts. Write qs.Simulation(versions="vector") to keep concurrent values, or'
        ' qs.Simulation(versions="clock") to let the last write win.'
    ),
    "sloppy hint hinted handoff": (
        "For sloppy quorums with hinted handoff, write sim = qs.Simulation(nodes=5, n=3, sloppy=True). To see the hints"
        ' of a node, write sim.inspect("n1").hints.'
    ),
    "ring preference token hash shard owner placement": (
        'To spread keys over a ring, write sim = qs.Simulation(nodes=5, n=3). sim.replicas_of("x") says where a key is.'
    ),
    "quorum majority level one all local_one consistency": f"{LEVELS} {CHECK}",
    "datacenter dc region zone rack": DATACENTERS,
    "leader promote primary master follower raft paxos consensus election": (
        'For a single leader, write sim = qs.Simulation(strategy="leader"). To see who leads, write print(sim).'
    ),
    "gossip sync entropy": "Write sim.apply(qs.Gossip()), or qs.Simulation(gossip_every_us=100 * qs.MS).",
    "repair": 'Write sim.apply(qs.Repair()), or for read repair, qs.Simulation(read_repair="blocking").',
    "compact compaction tombstone": "To purge old tombstones, write sim.apply(qs.Compact()).",
    "keyspace cql statement": f"There are no queries, only commands such as {APPLY}. For CQL, see help(qs.assess).",
    "increment decrement incr incrby decr counter crdt": (
        'Write sim = qs.Simulation(datatype="counter"), and sim.apply(qs.Increment("A", "likes")).'
    ),
    "add_item remove_item sadd srem smembers": (
        'Write sim = qs.Simulation(datatype="set"), and sim.apply(qs.AddItem("A", "cart", "tea")).'
    ),
    "compare_and_set cas setnx lwt swap lock": 'Write sim.apply(qs.CompareAndSet("A", "x", "pear", expected="apple")).',
    "expire expiry ttl setex ex": (
        'Write sim = qs.Simulation(strategy="cassandra"), and sim.apply(qs.Write("A", "x", "apple", ttl_us=qs.SECOND)).'
    ),
    "workload rate traffic generate generator benchmark ops": (
        f"For 100 random operations, write sim.apply(qs.Workload(rate=100, read_share=0.5)), and {WAIT}. {ROWS}"
    ),
    "sweep grid experiment compare": (
        "Make a simulation for each value, as in [qs.Simulation(nodes=3, w=w) for w in (1, 2, 3)], run each, and"
        " collect its rows."
    ),
    "message event log trace": (
        'For a table of what happened to messages, write pandas.DataFrame({"at_us": c.at_us, "id": c.id,'
        ' "source": c.fields.source, "target": c.fields.target, "fate": c.fields.fate}'
        ' for c in sim.take_changes() if c.kind == "message" and c.fields).'
        " Each message has a row for its start, and one for its end."
    ),
    "dataframe df pandas frame csv json dict numpy table history result op": ROWS,
    "save export html dump": f'{IMAGES} To save the operations, write qs.write_history(sim, "history.edn").',
    "scenario preset example demo": (
        'For a built-in scenario, write qs.Simulation("leader-dies"). list(qs.SCENARIOS) has their names. For the'
        ' settings of a database, write qs.Simulation(qs.assess(preset="dynamo").scenario).'
    ),
    "config configure configuration setting param option": (
        "Give each setting as a keyword, as in qs.Simulation(w=1). To change one later, write"
        " sim.apply(qs.Configure(w=1)). sim.settings has the current ones."
    ),
    # Time
    "process spawn resource task async await gather callback subscribe thread coroutine loop future on": PROCESSES,
    "schedule at after later timer": f"A command runs when you apply it. To get to a later time, first write {WAIT}.",
    "duration": (
        f'A fault or a workload lasts until a command ends it: sim.apply(qs.Crash("n1")), then {WAIT}, and then'
        ' sim.apply(qs.Restart("n1")).'
    ),
    "timeout": f"To let time pass, write {WAIT}. For how long clients wait, write qs.Simulation(timeout_us=qs.SECOND).",
    "skip skip_time": "To move all clocks ahead, write sim.apply(qs.SkipTime(3600 * qs.SECOND)).",
    "peek next": "sim.next_event_us is the time of the next event, and sim.step() goes there.",
    "run advance wait sleep tick until start play fit idle settle flush drain": (
        f"To wait for the operations in progress, write sim.run(). To let time pass, write {WAIT}."
    ),
    "now time clock us millisecond second minute hour day": (
        "Times are in microseconds, as in 20 * qs.MS or qs.SECOND. The current one is sim.now_us."
    ),
    # The cluster and its operations
    "add_node remove_node add_replica remove_replica join leave bootstrap decommission scale resize": (
        'To change the size, write sim.apply(qs.AddNode()), or sim.apply(qs.RemoveNode("n1")).'
    ),
    "initial preload populate": f"A cluster starts empty. To fill it, write {APPLY}, and then sim.run().",
    "pending outstanding inflight": "sim.in_progress has the IDs of the operations without an outcome.",
    "node n1 n2 n3 replica state status value key data store": (
        "The nodes of qs.Simulation(nodes=3) are n1, n2, and n3. To see what they store, write print(sim), or"
        ' sim.inspect("n1").values. Their number is sim.settings.nodes.'
    ),
    "add_client new_client": "Write sim.apply(qs.AddClient()), or qs.Simulation(clients=3).",
    "client session connect connection cursor host port contact ping": (
        f"There's nothing to connect to. The clients are A, B, and so on, and each operation names one: {APPLY}."
    ),
    "cluster sim simulator simulate environment env system network database db redis": (
        f"Create a cluster with sim = qs.Simulation(nodes=3, w=2, r=2), and use it with {APPLY} and sim.run()."
    ),
    "close shutdown quit verbose debug summary describe report info": (
        "A simulation needs no closing, and logs nothing. To see its state, write print(sim)."
    ),
    "copy clone undo rewind back rollback restore checkpoint replay": (
        "Time only runs forward. To come back to a moment, keep a copy of it: saved = sim.fork()."
    ),
    "serve launch gui ui dashboard": "To watch a run, write sim.show(). For the whole site, run `quorumscope serve`.",
    "reset clear flushall flushdb": (
        "Make a new qs.Simulation(seed=1). With the same arguments, it starts the same way."
    ),
    "check": CHECK,
    "delete del remove": 'To delete a key, write sim.apply(qs.Delete("A", "x")).',
    "read get mget hget select query fetch exists predict": READ,
    "write put set mset hset insert update": f"To write a key, write {APPLY}, and then sim.run().",
    "execute send submit do add invoke prepare": f"Operations and faults are commands, as in {APPLY}.",
}
