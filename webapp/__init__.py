"""The Quorumscope server: pages, sockets, rooms, and their logs."""

__version__ = "3.1.0"
