"""A run for the tests of notebooks and standalone pages."""

import quorumscope as qs


def stale_read(value: str = "plum") -> qs.Simulation:
    """Return a run in which A writes a value, and B then reads nothing."""
    sim = qs.Simulation(nodes=3, w=1, r=1, latency="EVEN")
    for command in qs.Partition((("A", "n1"), ("B", "n2", "n3"))), qs.Write("A", "cart", value), qs.Read("B", "cart"):
        sim.apply(command)
        sim.run()
    return sim
