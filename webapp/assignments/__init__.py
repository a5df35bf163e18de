"""Assignments, and the results of a class."""
