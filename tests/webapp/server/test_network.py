"""Which of this computer's addresses the people in the room get."""

import socket
from types import SimpleNamespace

import pytest

from webapp.server.http import network

ADDRESSES = {
    "lo": "127.0.0.1",
    "docker0": "172.17.0.1",
    "unplugged": "10.0.0.2",
    "only6": "fd00::1",
    "tun0": "10.8.0.2",
    "peer": "10.9.0.2",
    "cable": "169.254.0.2",
    "eth0": "192.168.1.2",
    "wlan0": "192.168.2.2",
}


@pytest.mark.parametrize(
    ("names", "routed", "chosen"),
    [
        ("lo docker0 unplugged only6", None, None),
        ("lo docker0 eth0 wlan0", "wlan0", "wlan0"),
        ("tun0 cable wlan0", "tun0", "wlan0"),
        ("peer cable", "peer", "cable"),
        ("lo tun0", "tun0", "tun0"),
    ],
)
def test_the_local_network_goes_before_tunnels_and_containers(
    monkeypatch: pytest.MonkeyPatch, names: str, routed: str | None, chosen: str | None
) -> None:
    addresses, statuses = {}, {}
    for name in names.split():
        family = socket.AF_INET6 if name == "only6" else socket.AF_INET
        other_end = "10.9.0.1" if name == "peer" else None
        addresses[name] = [SimpleNamespace(family=family, address=ADDRESSES[name], ptp=other_end)]
        statuses[name] = SimpleNamespace(isup=name != "unplugged")
    monkeypatch.setattr("psutil.net_if_addrs", lambda: addresses)
    monkeypatch.setattr("psutil.net_if_stats", lambda: statuses)
    monkeypatch.setattr(network, "_routed_address", lambda: ADDRESSES.get(routed))
    assert network.network_address() == ADDRESSES.get(chosen)
