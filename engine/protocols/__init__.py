"""The built-in protocols. Each is a package, made of what ``engine.cluster`` exports, as anyone else's would be."""

from engine.cluster import register_protocol
from engine.protocols.cassandra import Cassandra
from engine.protocols.leader import SingleLeader
from engine.protocols.quorum import ClientFanOut, Coordinated

for _protocol in (ClientFanOut, Coordinated, SingleLeader, Cassandra):
    register_protocol(_protocol)
