"""The names and addresses of this computer: for a site that's shared with a network, and to tell who's local."""

import socket
from contextlib import suppress
from functools import cache
from ipaddress import ip_address
from urllib.parse import urlsplit

from flask import request

from webapp.server.site import site

# How the names of some interfaces begin. The first ones only lead to this computer's containers and virtual machines.
_INTERNAL = (
    *("docker", "br-", "podman", "virbr", "lxcbr", "lxdbr", "vboxnet", "vmnet"),
    *("vEthernet (WSL", "vEthernet (Default Switch)", "vEthernet (nat)", "VirtualBox", "VMware"),
)
_TUNNELS = (
    *("tun", "utun", "tap", "wg", "ppp", "ipsec", "tailscale", "zt", "cscotun", "gpd"),
    *("OpenVPN", "Tailscale", "ZeroTier", "NordLynx", "ProtonVPN", "CloudflareWARP"),
)

# What networks add to a computer's name. No stranger can register a name in these domains.
_LOCAL_DOMAINS = ("local", "localdomain", "lan", "home", "home.arpa", "internal", "fritz.box")

# How the names of the headers begin that proxies and tunnels add, as WSGI spells them.
_PROXY_HEADERS = (
    *("HTTP_FORWARDED", "HTTP_VIA", "HTTP_X_FORWARDED", "HTTP_X_ORIGINAL", "HTTP_X_REAL_IP"),
    *("HTTP_CLIENT_IP", "HTTP_X_CLIENT_IP", "HTTP_TRUE_CLIENT_IP", "HTTP_CF_", "HTTP_CDN_LOOP", "HTTP_TAILSCALE"),
)

# Reserved for documentation (RFC 5737), so only the default route leads there.
_FAR_AWAY = ("203.0.113.1", 9)


def network_address() -> str | None:
    """Return this computer's IPv4 address in the local network, or None. It changes when a laptop changes networks."""
    # Most starts don't need this module.
    import psutil

    try:
        connected = {name for name, status in psutil.net_if_stats().items() if status.isup}
        interfaces = psutil.net_if_addrs()
    except OSError:
        return None  # A service may not be allowed to list them.
    routed = _routed_address()
    ranked = []
    for name, entries in interfaces.items():
        if name not in connected or name.startswith(_INTERNAL):
            continue
        for entry in entries:
            if entry.family == socket.AF_INET and not ip_address(entry.address).is_loopback:
                # A VPN often has the default route, but the people in the room aren't in it.
                is_tunnel = name.startswith(_TUNNELS) or entry.ptp is not None
                drawbacks = is_tunnel, ip_address(entry.address).is_link_local, entry.address != routed
                ranked.append((drawbacks, entry.address))
    if not ranked:
        return None
    _, best_address = min(ranked)
    return best_address


def _routed_address() -> str | None:
    """Return the address that the default route uses, if there is one. Connecting a UDP socket sends nothing."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
        try:
            probe.connect(_FAR_AWAY)
        except OSError:
            return None
        return probe.getsockname()[0]


def shared_origin() -> str | None:
    """Return the origin that replaces the request's in links for other devices, or "" while there's no network.

    Return None if the site isn't shared, or if the request isn't from this computer to itself. In a container, it comes
    from outside even if it's for localhost, and the container's own address would help no one.
    """
    if not site().settings.is_shared:
        return None
    if not _is_this_computer(request.remote_addr) or not _is_this_computer(urlsplit(request.host_url).hostname):
        return None
    address = network_address()
    return f"http://{address}:{request.environ['SERVER_PORT']}" if address else ""


def is_forwarded() -> bool:
    """Return True if a request for localhost came through a container's port or a tunnel. ``--share`` won't help."""
    url = urlsplit(request.host_url)
    if not _is_this_computer(url.hostname):
        return False
    has_other_port = url.port is not None and str(url.port) != request.environ["SERVER_PORT"]
    return has_other_port or not _is_this_computer(request.remote_addr)


def is_local() -> bool:
    """Return True if a request comes from someone at this computer.

    The address of a proxy or a tunnel is often this computer's, too. If it adds no headers, the Host header still
    gives it away, because the browser has asked for its address. A script can forge that header, unless the site's
    address is set.
    """
    if site().settings.has_proxy or any(name.startswith(_PROXY_HEADERS) for name in request.environ):
        return False
    # No browser uses HTTP/1.0. But nginx does unless it's told otherwise, and then it adds no header either.
    if request.environ.get("SERVER_PROTOCOL") == "HTTP/1.0":
        return False
    is_direct = leads_here(request.host_url, int(request.environ["SERVER_PORT"]))
    return is_direct and _is_own_address(request.remote_addr or "")


def leads_here(url: str, port: int) -> bool:
    """Return True if an http URL names this computer and this port. Like ``is_own_host``, it looks up no name."""
    parts = urlsplit(url)
    host = (parts.hostname or "").removesuffix(".")
    if (parts.port or 80) != port:
        return False
    return _is_own_address(host) or host in _names_of(socket.gethostname())


def _is_own_address(host: str) -> bool:
    """Return True for localhost, and for the IP addresses of this computer's interfaces."""
    # A socket for IPv6 writes IPv4 addresses this way.
    address = host.removeprefix("::ffff:")
    if _is_this_computer(address):
        return True

    # Most starts don't need this module.
    import psutil

    try:
        interfaces = psutil.net_if_addrs()
    except OSError:
        return False  # A service may not be allowed to list them.
    return any(entry.address == address for entries in interfaces.values() for entry in entries)


def is_own_host(host: str) -> bool:
    """Return True for an IP address, localhost, and this computer's names.

    This never looks up ``host``, because anyone can point their own domain to this computer (DNS rebinding).
    """
    name = host.removesuffix(".")
    with suppress(ValueError):
        ip_address(name)
        return True
    return _is_this_computer(name) or name in _names_of(socket.gethostname())


@cache
def _names_of(hostname: str) -> frozenset[str]:
    """Return all names of this computer. Its ``hostname`` can change with the network."""
    short = hostname.partition(".")[0]
    in_networks = (f"{short}.{domain}" for domain in _LOCAL_DOMAINS)
    return frozenset(name.lower() for name in (hostname, short, socket.getfqdn(), *in_networks))


def _is_this_computer(host: str | None) -> bool:
    try:
        address = ip_address(host or "")
    except ValueError:
        return f".{host}".endswith((".localhost", ".localhost."))
    return address.is_loopback or address.is_unspecified
