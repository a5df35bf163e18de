"""Mutation testing: make a small mistake in a rule on purpose, and see whether a test fails.

The mutations come from mutmut. Its own runner isn't used, because it skips functions with a decorator, and each message
handler has one. No file is changed: a mutation only exists in a forked process.
"""
