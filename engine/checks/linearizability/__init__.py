"""Linearizability: ``monitor`` is the entry point, ``zones`` the fast check, and ``search`` the general one."""
