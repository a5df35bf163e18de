"""Algorithms to work by hand. The cluster's own code judges each tap. ``worksheet`` is the entry point."""
