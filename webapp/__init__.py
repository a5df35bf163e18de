"""The Quorumscope server: pages, sockets, rooms, and their logs."""

__version__ = "0.7.0"
