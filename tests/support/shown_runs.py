"""A run for the tests of notebooks and standalone pages."""

import base64
import gzip
import json

from lxml import html

import quorumscope as qs


def unpacked(page: str) -> dict:
    return json.loads(gzip.decompress(base64.b64decode(html.fromstring(page).get_element_by_id("packed").text)))


def stale_read(value: str = "plum") -> qs.Simulation:
    """Return a run in which A writes a value, and B then reads nothing."""
    sim = qs.Simulation(nodes=3, w=1, r=1, latency="EVEN")
    for command in qs.Partition((("A", "n1"), ("B", "n2", "n3"))), qs.Write("A", "cart", value), qs.Read("B", "cart"):
        sim.apply(command)
        sim.run()
    return sim
