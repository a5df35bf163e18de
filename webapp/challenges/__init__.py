"""Puzzles in which the learner breaks a cluster with the fewest faults, or builds the cheapest one that holds."""
