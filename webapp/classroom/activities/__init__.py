"""Activities that a class plays in groups: Be the node, Break it, and Design it (docs/decisions/0037).

The rest of a class uses ``handlers`` to turn commands into events, ``kinds`` to apply them, and ``host`` for everything
that depends on time, connections, or rooms.
"""
