"""Protocols that learners write with ``async`` and ``await``, and a search for the shortest run that breaks one.

This package runs the learner's code, so no server may import it (decision 54).
"""
