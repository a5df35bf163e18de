"""The built-in protocols. Each is a package, made of what ``engine.cluster`` exports, as anyone else's would be."""

from engine.cluster import PROTOCOLS, register_protocol
from engine.protocols.cassandra import Cassandra
from engine.protocols.leader import SingleLeader
from engine.protocols.quorum import ClientFanOut, Coordinated

for _protocol in (ClientFanOut, Coordinated, SingleLeader, Cassandra):
    register_protocol(_protocol)

BUILT_IN = tuple(PROTOCOLS)
"""Their names."""

OWN_DEFAULTS = {setting.name: setting.default for protocol in PROTOCOLS.values() for setting in protocol.own_settings}
"""The defaults of their own settings. Unlike those in an operator's file, they only change with ENGINE_VERSION."""
