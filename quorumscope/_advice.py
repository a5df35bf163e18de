"""What to write after a refusal, a wrong value, or a call without an effect. Tests run every call in these texts."""

WAIT = "sim.run_until(sim.now_us + qs.SECOND)"
READ = 'To read a key, write op = sim.read("x"), then sim.run(), and then op.value.'
LEVELS = (
    "w and r are numbers, as in qs.Simulation(nodes=3, w=2, r=2). For named levels, write"
    ' qs.Simulation(strategy="cassandra", write_level="QUORUM", read_level="ONE").'
)
LATENCY = (
    'Latencies come from a profile, as in qs.Simulation(latency="WAN"), and not from your own numbers or function.'
    ' With "EVEN", each message takes 1 ms, so sim.apply(qs.Slow("n1", factor=20)) makes those of n1 take 20 ms.'
)
DATACENTERS = (
    "Data centers list all nodes, so give their number, too: qs.Simulation(nodes=4, datacenters=["
    '{"name": "us", "n": 2, "racks": [["n1", "n2"]]}, {"name": "eu", "n": 2, "racks": [["n3", "n4"]]}]).'
)
ENDLESS_WORKLOAD = f"run() doesn't wait for a workload, which never ends. Write {WAIT}."
IN_FLIGHT = f"Messages may still be in flight. To let them arrive, write {WAIT}, and check again."
MAIN_SETTINGS = "nodes, seed, n, w, r, latency, strategy, versions, read_repair, sloppy, timeout_us"
OTHER_SETTINGS = 'help(qs.Configure) has the others. Faults are commands, as in sim.crash("n1").'

# By argument: what to add if its value is wrong.
WRONG_VALUE = {
    "nodes": "Nodes are always called n1, n2, and so on. Give their number, as in nodes=3.",
    "clients": "Clients are always called A, B, and so on. Give their number, as in clients=3.",
    "node": "For several nodes, make a call for each.",
    "key value": "Convert anything else to a short text with str.",
    "seed": "For example, write seed=7. The same seed gives the same run.",
    "message": 'To lose a share of all messages on a link, write sim.apply(qs.Link("A", "n1", loss=0.1)).',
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
