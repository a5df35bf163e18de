"""What people try in Python without the docs either works, or the error says what to write instead."""

import quorumscope as qs


def test_rows_have_the_latency_and_say_which_reads_were_stale() -> None:
    sim = qs.Simulation(nodes=3, w=1, r=1, latency="EVEN", versions="counter")
    sim.apply(qs.Partition((("A", "n1"), ("B", "n2", "n3"))))
    write = sim.apply(qs.Write("A", "x", "apple"))
    assert (write.latency_ms, repr(write)) == (None, "<op1: client A, write x = apple, pending until you call run()>")
    sim.run()
    assert not write.is_stale
    fresh, stale = sim.apply(qs.Read("A", "x")), sim.apply(qs.Read("B", "x"))
    sim.run()
    assert (fresh.is_stale, repr(stale)) == (False, "<op3: client B, read x: nothing, 2 ms, stale, OK>")
    times = {"invoked_us": 3000, "responded_us": 5000, "latency_ms": 2.0}
    result = {"value": None, "outcome": "ok", "code": "quorum_reached", "is_stale": True}
    assert sim.rows()[2] == {"id": "op3", "client": "B", "type": "read", "key": "x", **result, **times}
    assert not sim._journal.has_details
