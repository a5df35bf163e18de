"""A few lines of cqlsh, nodetool, and Docker, for one table. This must never grow into a database.

``shapes`` recognizes a line, ``console`` turns it into commands, and ``replies`` has what Cassandra prints.
``offers`` finds a line to try instead.
A new shape needs a lesson and a recording. If we can't tell what Cassandra would print, the line isn't run.
"""

from engine.console.console import EPOCH_US, Console

__all__ = ["EPOCH_US", "Console"]
