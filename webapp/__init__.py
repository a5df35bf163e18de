"""The Quorumscope server: pages, sockets, rooms, and their logs."""

__version__ = "4.0.0"
