"""The Quorumscope server: pages, sockets, rooms, and their logs."""

__version__ = "1.0.0"
